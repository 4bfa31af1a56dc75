import type { AtomicOutcome, AtomicWrite, ClientEntry } from '../core/codec/kv-codec.ts';
import type { Send } from '../order/commit.ts';
import type { Deadline } from './deadline.ts';
import type { GetBatcher } from './get-batcher.ts';
import type { WriteBatcher } from './write-batcher.ts';

/** How the calls of a `Kv` reach the core client. Without the optional parts, each is a request that starts at once. */
export type Sender = {
  /** Commits at most once. */
  commit(write: AtomicWrite, deadline: Deadline, send: Send): Promise<AtomicOutcome>;
  /** These two join calls that have no options. */
  readonly gets?: GetBatcher | undefined;
  readonly writes?: WriteBatcher | undefined;
  readonly pacing?: {
    /** Starts a read when the pacer has room. A range has no `keyCount`. */
    read<T>(
      consistency: 'strong' | 'eventual',
      keyCount: number | undefined,
      deadline: Deadline,
      start: () => Promise<T>,
    ): Promise<T>;
    onEntries(entries: readonly ClientEntry[]): void;
    /** Returns the callback for the pages of one range, and then for its end. */
    onRange(): (page?: readonly ClientEntry[]) => void;
    /** Fails the waiting calls, and closes the sessions. */
    close(): Promise<void>;
  };
};
