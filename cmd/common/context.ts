/** What the commands that talk to a cluster get from the program. */
import type { Command } from 'commander';
import type { Clock } from '../../base/clock.ts';
import type { ClusterClient, KvorumClientOptions } from '../../client/core/index.ts';
import type { RandomBytes } from '../access-token.ts';
import type { CommandIo } from './command-io.ts';
import type { Change } from './errors.ts';
import type { GlobalOptions } from './global-options.ts';
import type { Output } from './output.ts';

export type OpenClient = (options: KvorumClientOptions) => ClusterClient;

export type Context = {
  /** Connects on first use, so a command that needs no cluster ignores it. */
  readonly client: ClusterClient;
  readonly output: Output;
  readonly options: GlobalOptions;
  readonly io: CommandIo;
  readonly clock: Clock;
  readonly randomBytes: RandomBytes;
  /** Sends commits through a session. */
  readonly exactlyOnce: boolean;
  /** Call it before a request that changes something. From then on, a failure may leave the outcome unknown. */
  readonly onSending: (change: Change) => void;
};

/** Opens a client, runs `action`, whose result becomes the exit code, and closes the client. */
export type Run = (
  command: Command,
  action: (context: Context) => Promise<number>,
  how?: {
    /** Handles Ctrl-C, which is otherwise a failure. Returns the exit code, or undefined to keep running. */
    readonly onInterrupt?: () => number | undefined;
  },
) => Promise<void>;
