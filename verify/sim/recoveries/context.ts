/** What the operator's steps share. */
import type { Random } from '../../../base/random.ts';
import type { GroupSimulation } from '../groups/simulation.ts';
import type { Clients } from './clients.ts';
import type { Commands } from './commands.ts';
import type { LossModel } from './model.ts';
import type { Copy, Sites } from './sites.ts';

export type StepContext = {
  readonly world: GroupSimulation;
  readonly random: Random;
  readonly sites: Sites;
  readonly model: LossModel;
  readonly commands: Commands;
  readonly clients: Clients;
  /** Oldest first. */
  readonly copies: Copy[];
};
