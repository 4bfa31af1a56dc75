/**
 * Cancels and purges messages. The node that got the request searches its own state, and acknowledges what it finds, a
 * page for each log entry. So apply never scans, and enqueues maintain no index.
 *
 * A retry moves a message to a later key. The search therefore misses none if it goes back to the first message whose
 * acknowledgement failed.
 */
import { DatabaseMovingError, OutcomeUnknownError, queueLimits } from '../../api/index.ts';
import type { PageOf, ReadView, StoredMessage } from '../../storage/index.ts';
import { attemptsOfMessage, encodeDelivery, readMessages } from '../../storage/index.ts';

const page = { countMax: queueLimits.settledMax, bytesMax: queueLimits.queuePageBytesMax };

/** Once a message is removed, both reject with `OutcomeUnknownError`, whose cause is the step's own error. */
export type RemovalPorts = {
  /** Reads this node's state. With `isStrong`, that has every acknowledged write. */
  readonly read: (
    isStrong: boolean,
    read: (view: ReadView, slot: number) => Promise<PageOf<StoredMessage>>,
  ) => Promise<PageOf<StoredMessage>>;
  /** Returns the positions of the stale deliveries. */
  readonly acknowledge: (deliveries: readonly Uint8Array[]) => Promise<readonly number[]>;
};

export type Removal = {
  readonly topic: string;
  /** The key to start at; empty for the first. */
  readonly from: string;
  readonly matches: (key: string) => boolean;
  /** Asked after each page, with the number of messages removed so far. */
  readonly shouldStop: (count: number) => boolean;
};

/** `next` is the key at which to continue; undefined at the end of the queue. */
export type Removed = { readonly count: number; readonly next: string | undefined };

export async function removeMessages(removal: Removal, ports: RemovalPorts): Promise<Removed> {
  const { topic, matches, shouldStop } = removal;
  let count = 0;
  let next: string | undefined = removal.from;
  let isStrong = true;
  try {
    do {
      const from: string = next;
      const { items, hasMore } = await ports.read(
        isStrong,
        async (view, database) => await readMessages(view, { database, topic }, { from, ...page }),
      );
      const found = items.filter(({ key }) => matches(key));
      const deliveries = found.map(({ key, record }) =>
        encodeDelivery({ key, attempts: attemptsOfMessage(record) }),
      );
      const stale = found.length === 0 ? [] : await ports.acknowledge(deliveries);
      count += found.length - stale.length;
      isStrong = stale.length > 0;
      if (stale[0] !== undefined) next = found[stale[0]]?.key;
      else next = hasMore ? `${items.at(-1)?.key}\0` : undefined;
    } while (next !== undefined && !shouldStop(count));
  } catch (error) {
    // The step that met a seal changed nothing, so the caller can continue at the next owner.
    if (!(error instanceof OutcomeUnknownError && error.cause instanceof DatabaseMovingError))
      throw error;
  }
  return { count, next };
}
