/** Paged reads of queues from a view. */
import { asSlot, type Slot } from '../../../base/brand.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  asBuffer,
  bytesOfText,
  lastSlot,
  queuesPrefix,
  queuesPrefixBytes,
} from '../model/keyspace.ts';
import type { QueueName } from './queue-keys.ts';
import {
  deadLetterKey,
  deadLettersPrefix,
  heldRange,
  messagesRange,
  numberOfDeadLetter,
  queueSummaryKey,
} from './queue-keys.ts';
import type { QueueSummary, StoredDeadLetter } from './queue-records.ts';
import { decodeDeadLetter, decodeQueueSummary, diedAtOf } from './queue-records.ts';
import type { ReadView } from '../read/reader.ts';
import type { RecordText } from '../model/record.ts';
import { firstPageOf } from '../scan/range-scan.ts';

type StoredView = Pick<ReadView, 'scanStored'>;

export type Page = {
  /** At least 1. */
  readonly countMax: number;
  /** The page ends once its keys and records reach this size. */
  readonly bytesMax: number;
};

/** `hasMore` is false only if this is known to be the last page. */
export type PageOf<Item> = { readonly items: readonly Item[]; readonly hasMore: boolean };

/** A raw message; queue-keys.ts and queued-message.ts decode its parts. */
export type StoredMessage = { readonly key: KeyText; readonly record: RecordText };

/** Reads a queue's messages that are not held, in due order, starting at the key `from`. */
export async function readMessages(
  view: StoredView,
  queue: QueueName,
  { from, ...page }: Page & { readonly from?: KeyText },
): Promise<PageOf<StoredMessage>> {
  const { start, end } = messagesRange(queue);
  return await read(view, { start: from === undefined || from < start ? start : from, end }, page);
}

/** Reads a queue's held messages in the order of their enqueues, starting at the key `from`. */
export async function readHeldMessages(
  view: StoredView,
  queue: QueueName,
  { from = '', ...page }: Page & { readonly from?: KeyText },
): Promise<PageOf<StoredMessage>> {
  const { start, end } = heldRange(queue);
  return await read(view, { start: from < start ? start : from, end }, page);
}

/** Reads the held messages after the others, so that the messages of each ordering key come in order. */
export async function readAllMessages(
  view: StoredView,
  queue: QueueName,
  page: Page & { readonly from?: KeyText },
): Promise<PageOf<StoredMessage>> {
  const first = await readMessages(view, queue, page);
  if (first.hasMore) return first;
  const { items, hasMore } = await readHeldMessages(view, queue, {
    ...page,
    countMax: page.countMax - first.items.length,
    bytesMax: page.bytesMax - bytesOf(first.items),
  });
  return { items: [...first.items, ...items], hasMore };
}

/** Reads a database's queue summaries in name order, starting after the topic `after`; or that of `only`. */
export async function readSummaries(
  view: ReadView,
  {
    slot,
    after,
    only,
  }: {
    readonly slot: Slot;
    readonly after?: string | undefined;
    readonly only?: string | undefined;
  },
  page: Page,
): Promise<PageOf<{ readonly topic: string; readonly summary: QueueSummary }>> {
  const first = queueSummaryKey({ slot, topic: only ?? '' });
  const start = after === undefined ? first : `${queueSummaryKey({ slot, topic: after })}\0`;
  const range =
    only === undefined ? { start, end: `${first}\u007F` } : { start: first, end: `${first}\0` };
  const found = await read(view, range, page);
  const items = found.items.map(({ key, record }) => ({
    topic: key.slice(queuesPrefixBytes + 1),
    summary: decodeQueueSummary(record),
  }));
  return { ...found, items };
}

/** Returns the lowest slot, from `first` on, that has queue records. Its database may have been dropped. */
export async function findSlotWithQueues(view: ReadView, first: Slot): Promise<Slot | undefined> {
  const range = { start: queuesPrefix(first), end: queuesPrefix(lastSlot) };
  const [found] = (await read(view, range, { countMax: 1, bytesMax: 1 })).items;
  return (
    found && asSlot(asBuffer(bytesOfText(found.key.slice(1, queuesPrefixBytes))).readUInt32BE())
  );
}

/** Reads a queue's dead letters with numbers above `after`, in order. */
export async function readDeadLetters(
  view: ReadView,
  { queue, after }: { readonly queue: QueueName; readonly after: number },
  page: Page,
): Promise<PageOf<StoredDeadLetter & { readonly number: number }>> {
  const start = `${deadLetterKey(queue, after)}\0`;
  const end = `${deadLettersPrefix(queue)}\u007F`;
  const found = await read(view, { start, end }, page);
  const items = found.items.map(({ key, record }) => ({
    number: numberOfDeadLetter(key),
    ...decodeDeadLetter(record),
  }));
  return { ...found, items };
}

/** Returns the log time at which the newest of a queue's dead letters died. */
export async function readLastDeathMs(
  view: StoredView,
  queue: QueueName,
): Promise<number | undefined> {
  const start = deadLettersPrefix(queue);
  const scan = view.scanStored({ start, end: `${start}\u007F`, reverse: true });
  const [last] = await firstPageOf(scan, { countMax: 1, bytesMax: 1 });
  return last && diedAtOf(last.record);
}

async function read(
  view: StoredView,
  range: { readonly start: KeyText; readonly end: KeyText },
  page: Page,
): Promise<PageOf<StoredMessage>> {
  if (range.start >= range.end) return { items: [], hasMore: false };
  const scan = view.scanStored(range);
  const items = await firstPageOf(scan, page);
  return { items, hasMore: items.length >= page.countMax || bytesOf(items) >= page.bytesMax };
}

function bytesOf(items: readonly StoredMessage[]): number {
  let bytes = 0;
  for (const { key, record } of items) bytes += key.length + record.length;
  return bytes;
}
