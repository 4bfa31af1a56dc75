import type { Clock } from '../../../base/clock.ts';
import type { Rewrites } from '../import/import.ts';
import type { Notes } from '../item.ts';

export type SyncOptions = Rewrites & {
  readonly prefix: Uint8Array;
  /** A dry run is refused like a pass that writes. A verification is never refused. */
  readonly mode: 'write' | 'dryRun' | 'verify';
  readonly deletes: boolean;
  readonly discardsChanges: boolean;
  readonly notes: Notes;
  readonly clock: Clock;
  readonly onProgress: (
    phase: 'sorting' | 'comparing',
    counts: { readonly entries: number; readonly messages: number },
  ) => void;
  /** Called before each commit. */
  readonly onWrite: () => void;
};
