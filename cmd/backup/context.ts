/** What the `backup` commands get from the program. */
import type { Command } from 'commander';
import type { Context } from '../common/context.ts';

export type BackupContext = Context & {
  /** Aborted by Ctrl-C, with an `InterruptedError`. The action cleans up and throws; a second Ctrl-C does not wait. */
  readonly signal: AbortSignal;
};

/** Runs `action`, whose result becomes the exit code. */
export type RunBackup = (
  command: Command,
  action: (context: BackupContext) => Promise<number>,
) => Promise<void>;
