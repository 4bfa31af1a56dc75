import type { AtomicOutcome, AtomicWrite, ClientEntry } from '../core/codec/kv-codec.ts';
import type { Fence } from '../order/turn.ts';
import type { GetBatcher } from './get-batcher.ts';
import type { PacedCall } from './pacer.ts';
import type { WriteBatcher } from './write-batcher.ts';

type SendLimits = Omit<PacedCall<unknown>, 'bytes' | 'start'>;

/** How the calls of a `Kv` reach the core client. Without the optional parts, each is a request that starts at once. */
export type Sender = {
  /** Commits at most once. Calls `onSent` once the write may have been sent. */
  commit(
    write: AtomicWrite,
    limits: SendLimits,
    onSent: (fence: Fence) => void,
  ): Promise<AtomicOutcome>;
  /** These two join calls that have no options. */
  readonly gets?: GetBatcher;
  readonly writes?: WriteBatcher | undefined;
  readonly pacing?: {
    /** Starts a read when it is its turn. A range has no `keyCount`. */
    read<T>(
      consistency: 'strong' | 'eventual',
      keyCount: number | undefined,
      limits: SendLimits,
      start: PacedCall<T>['start'],
    ): Promise<T>;
    onEntries(entries: readonly ClientEntry[]): void;
    /** Returns the callback for the pages of one range, and then for its end. */
    onRange(): (page?: readonly ClientEntry[]) => void;
    /** Fails the waiting calls, and closes the sessions. */
    close(): Promise<void>;
  };
};
