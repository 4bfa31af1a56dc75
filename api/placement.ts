/** Regions, zones, and what the operator has chosen for them. */
import type { LogIndex } from '../base/brand.ts';
import type { Placement } from '../base/region.ts';

/** An absent list stays as it is, and an empty one means none. */
export type PlacementChange = { readonly kind: 'setPlacement' } & Partial<Placement>;

export type PlacementRequest = Partial<Placement> & {
  /** The index of the membership that the caller saw (M-7). */
  readonly basedOn?: LogIndex;
  /** Accepts regions that have no member yet. */
  readonly force?: boolean;
};

export type PlacementResult = { readonly membershipIndex: LogIndex; readonly placement: Placement };
