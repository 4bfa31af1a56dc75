/**
 * Keeps the messages of each ordering key in order. Only a key's first message, its head, is among the messages
 * that the dispatcher reads. The others are held in a range of their own.
 *
 * Apply cannot scan, and any message can be cancelled, so a key's messages form a circular, doubly linked list. The
 * links are separate records, so that no change rewrites a neighbor's payload. The head's link exists exactly while the
 * key has a message.
 */
import type { FindRecord } from '../effects.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { MessageId, Place, QueueName } from './queue-keys.ts';
import {
  decodeQueueKey,
  headPlace,
  heldKey,
  isHeldKey,
  linkKey,
  placeAt,
  placeOf,
  queueSummaryKey,
} from './queue-keys.ts';
import { decodeLink, decodeQueueSummary, encodeLink, type Link } from './queue-records.ts';
import { orderingKeyOfMessage } from './queued-message.ts';

type Records = {
  /** Also sees `writes`. */
  readonly find: FindRecord;
  readonly writes: Map<KeyText, RecordText | undefined>;
};

/** The list of one ordering key. It tolerates missing records, which a salvage may have skipped. */
export class OrderedList {
  readonly #queue: QueueName;
  readonly #orderingKey: string;
  readonly #records: Records;

  constructor(queue: QueueName, orderingKey: string, records: Records) {
    this.#queue = queue;
    this.#orderingKey = orderingKey;
    this.#records = records;
  }

  /** Adds a message. Returns the key under which to hold it, or undefined if it is the head. */
  append(id: MessageId, now: number): KeyText | undefined {
    const last = this.#get(headPlace)?.previous;
    if (last === undefined) {
      this.#set(headPlace, { previous: headPlace, next: headPlace });
      return undefined;
    }
    let place = placeAt(now, id);
    // A restored message has the time and id of another log, and a scan must still find the list's order.
    if (place <= last)
      place = placeAt(decodeQueueKey(heldKey(this.#queue, last)).deadlineMs + 1, id);
    this.#set(place, { previous: last, next: headPlace });
    this.#redirect(last, 'next', headPlace, place);
    this.#redirect(headPlace, 'previous', last, place);
    return heldKey(this.#queue, place);
  }

  /** Returns the message after the head. */
  findNext(): { readonly key: KeyText; readonly record: RecordText } | undefined {
    const next = this.#get(headPlace)?.next ?? headPlace;
    if (next === headPlace) return undefined;
    const key = heldKey(this.#queue, next);
    const record = this.#records.find(key);
    return record === undefined ? undefined : { key, record };
  }

  /** Takes a held message out of the list. */
  unlink(key: KeyText): void {
    const place = placeOf(key);
    const link = this.#get(place);
    if (link === undefined) return;
    this.#set(place, undefined);
    this.#redirect(link.previous, 'next', place, link.next);
    this.#redirect(link.next, 'previous', place, link.previous);
  }

  /** Call when the key's last message is gone. */
  delete(): void {
    this.#set(headPlace, undefined);
  }

  #redirect(place: Place, side: keyof Link, from: Place, to: Place): void {
    const link = this.#get(place);
    if (link?.[side] === from) this.#set(place, { ...link, [side]: to });
  }

  #get(place: Place): Link | undefined {
    const record = this.#records.find(linkKey(this.#queue, this.#orderingKey, place));
    return record === undefined ? undefined : decodeLink(record);
  }

  #set(place: Place, link: Link | undefined): void {
    const key = linkKey(this.#queue, this.#orderingKey, place);
    this.#records.writes.set(key, link && encodeLink(link));
  }
}

/** Returns the size of the held message that is stored again when the message under `key` is deleted; 0 if none is. */
export function releaseSize(key: KeyText, find: FindRecord): number {
  if (isHeldKey(key)) return 0;
  const queue = decodeQueueKey(key);
  const summary = find(queueSummaryKey(queue));
  if (summary === undefined || decodeQueueSummary(summary).held === undefined) return 0;
  const orderingKey = orderingKeyOfMessage(find(key) ?? '');
  if (orderingKey === undefined) return 0;
  const list = new OrderedList(queue, orderingKey, { find, writes: new Map() });
  return list.findNext()?.record.length ?? 0;
}
