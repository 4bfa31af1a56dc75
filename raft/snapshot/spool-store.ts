import type { LogIndex, Term } from '../../base/brand.ts';
import type { Entry } from '../core/types.ts';

/** Consecutive entries that were committed in `term` or earlier. */
export type SpoolBatch = { readonly term: Term; readonly entries: readonly Entry[] };

/** Keeps a spool on disk (S-30). Calls must not overlap. After a `KvorumError`, only `clear` may follow. */
export interface SpoolStore {
  /** The entries in (after, last] are durable. Undefined if there is no spool. */
  readonly range: { readonly after: LogIndex; readonly last: LogIndex } | undefined;
  /** Keeps the entries that directly follow `index`, if any, and frees space before them. */
  startAfter(index: LogIndex): Promise<void>;
  /** Adds entries after the last. Returns false if the disk is too full for them. */
  append(batch: SpoolBatch): Promise<boolean>;
  /** Returns a few MiB of entries that include entry `index`. */
  read(index: LogIndex): Promise<SpoolBatch>;
  clear(): Promise<void>;
  /** Calls `listener` when another write of the node finds no space. */
  onShortage(listener: () => void): void;
}
