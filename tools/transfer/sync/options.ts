import type { Clock } from '../../../base/clock.ts';
import type { Rewrites } from '../import/import.ts';
import type { Notes } from '../item.ts';
import type { Settings } from './account.ts';

export type SyncOptions = Rewrites & {
  readonly prefix: Uint8Array;
  /** A dry run is refused like a pass that writes. */
  readonly mode: 'write' | 'dryRun';
  readonly deletes: boolean;
  readonly allowsMassDelete?: boolean;
  readonly discardsChanges: boolean;
  /** What the pass remembers for the next pass. */
  readonly settings?: Settings;
  readonly notes: Notes;
  readonly clock: Clock;
  readonly onProgress: (
    phase: 'sorting' | 'comparing',
    counts: { readonly entries: number; readonly messages: number },
  ) => void;
  /** Called before the pass waits to see whether another pass is still running. */
  readonly onWait?: () => void;
  /** Called before each commit. */
  readonly onWrite: () => void;
};
