/**
 * Cancels and purges messages. The node that got the request searches its own state, and acknowledges what it finds, a
 * page for each log entry. So apply never scans, and enqueues maintain no index.
 *
 * A retry moves a message to a later key. The search therefore misses none if it goes back to the first message whose
 * acknowledgement failed. A release moves a held message among the others, so those are searched last.
 */
import type { Slot } from '../../base/brand.ts';
import { DatabaseMovingError, OutcomeUnknownError, queueLimits } from '../../api/index.ts';
import type { QueueName, ReadView, StoredMessage } from '../../storage/index.ts';
import {
  attemptsOfMessage,
  encodeDelivery,
  isHeldKey,
  messagesRange,
  readHeldMessages,
  readMessages,
} from '../../storage/index.ts';

const page = { countMax: queueLimits.settledMax, bytesMax: queueLimits.queuePageBytesMax };

type Page = {
  readonly items: readonly StoredMessage[];
  /** Undefined at the end of the search. */
  readonly next: string | undefined;
  /** Where to search again. Before `keptDueTimes`, skewed clocks can make a retry move a message to an earlier key. */
  readonly repeatFrom?: string;
  /** Where the other messages start, if more held messages follow. */
  readonly headsFrom?: string;
};

/** Once a message is removed, both reject with `OutcomeUnknownError`, whose cause is the step's own error. */
export type RemovalPorts = {
  /** Reads this node's state. With `isStrong`, that has every acknowledged write. */
  readonly read: (
    isStrong: boolean,
    read: (view: ReadView, slot: Slot) => Promise<Page>,
  ) => Promise<Page>;
  /** Returns the positions of the stale deliveries. */
  readonly acknowledge: (deliveries: readonly Uint8Array[]) => Promise<readonly number[]>;
};

export type Removal = {
  readonly topic: string;
  /** The key to start at; empty for the first. */
  readonly from: string;
  /** Also searches the other messages after one page of held ones, to find a stuck head without reading its backlog. */
  readonly triesHeadsEarly?: boolean;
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
  let mayDetour = removal.triesHeadsEarly === true;
  let afterDetour: string | undefined;
  try {
    do {
      const from: string = next;
      const {
        items,
        next: afterPage,
        repeatFrom,
        headsFrom,
      } = await ports.read(
        isStrong,
        async (view, slot) => await readPage(view, { slot, topic }, from),
      );
      const found = items.filter(({ key }) => matches(key));
      const deliveries = found.map(({ key, record }) =>
        encodeDelivery({ key, attempts: attemptsOfMessage(record) }),
      );
      const stale = found.length === 0 ? [] : await ports.acknowledge(deliveries);
      count += found.length - stale.length;
      isStrong = stale.length > 0;
      if (stale[0] !== undefined) next = repeatFrom ?? found[stale[0]]?.key;
      else if (mayDetour && headsFrom !== undefined) {
        mayDetour = false;
        afterDetour = afterPage;
        next = headsFrom;
      } else if (afterPage === undefined) {
        next = afterDetour;
        afterDetour = undefined;
      } else next = afterPage;
    } while (next !== undefined && !shouldStop(count));
  } catch (error) {
    // The step that met a seal changed nothing, so the caller can continue at the next owner.
    if (!(error instanceof OutcomeUnknownError && error.cause instanceof DatabaseMovingError))
      throw error;
  }
  return { count, next };
}

async function readPage(view: ReadView, queue: QueueName, from: string): Promise<Page> {
  if (from === '' || isHeldKey(from)) {
    const { start } = messagesRange(queue);
    const { items, hasMore } = await readHeldMessages(view, queue, { from, ...page });
    if (hasMore) return { items, next: keyAfter(items), headsFrom: start };
    return items.length > 0 ? { items, next: start } : await readPage(view, queue, start);
  }
  const { items, hasMore } = await readMessages(view, queue, { from, ...page });
  return { items, next: hasMore ? keyAfter(items) : undefined, repeatFrom: from };
}

function keyAfter(items: readonly StoredMessage[]): string {
  return `${items.at(-1)?.key}\0`;
}
