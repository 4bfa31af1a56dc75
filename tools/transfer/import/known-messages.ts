/**
 * Recognizes the messages that an import must not enqueue again. A consumer may have handled such a message long ago, so
 * the database has an import record for each imported message. The record's id is the message's `importId`.
 */
import { createHash } from 'node:crypto';
import { kvMethods } from '../../../api/methods.ts';
import type { Database } from '../database.ts';
import { toBase64 } from '../definitions.ts';
import { invalidSource } from '../errors.ts';
import type { Item, Message, Pages } from '../item.ts';
import { readMessages } from '../messages.ts';

/** Each takes about 100 bytes of memory. */
const distinctMessagesMax = 5_000_000;
const callsAtOnce = 100;
const record = Uint8Array.of(1);

/** Gives each message its `importId`. Equal messages are numbered, because a source may have a job twice. */
export async function* identifyMessages(pages: Pages): Pages {
  const counts = new Map<string, number>();
  const identify = (item: Item): Item =>
    item.kind === 'message' ? { ...item, importId: nextIdOf(item, counts) } : item;
  for await (const page of pages) {
    yield page.map(identify);
    if (counts.size > distinctMessagesMax)
      throw invalidSource(`it has over ${distinctMessagesMax} queued messages`);
  }
}

export async function recordMessages({ kv }: Database, ids: readonly string[]): Promise<void> {
  await callEach(ids, async (id) => await kv.call(kvMethods.SetImportRecord, { id, record }));
}

export class KnownMessages {
  readonly #database: Database;
  #queued: ReadonlySet<string> | undefined;

  constructor(database: Database) {
    this.#database = database;
  }

  /** Returns the messages to enqueue, and the ids to record once that is committed. */
  async sift(
    messages: readonly Message[],
  ): Promise<{ readonly messages: readonly Message[]; readonly unrecorded: readonly string[] }> {
    if (messages.length === 0) return { messages, unrecorded: [] };
    const queued = (this.#queued ??= await this.#loadQueued());
    const found = await callEach(
      messages,
      async ({ importId: id }) => await this.#database.kv.call(kvMethods.GetImportRecord, { id }),
    );
    const unrecorded = messages.filter((_, at) => found[at]?.record.length === 0);
    return {
      messages: unrecorded.filter(({ importId = '' }) => !queued.has(importId)),
      unrecorded: unrecorded.map(({ importId = '' }) => importId),
    };
  }

  /** A queued message has no record if the source is an export of this very database. */
  async #loadQueued(): Promise<ReadonlySet<string>> {
    const [ids, counts] = [new Set<string>(), new Map<string, number>()];
    for await (const { messages } of readMessages(this.#database, new Uint8Array(), new Set())) {
      for (const message of messages) ids.add(nextIdOf(message, counts));
      if (ids.size >= distinctMessagesMax) break;
    }
    return ids;
  }
}

/** Stored records have these ids, so a change would enqueue their messages again. */
function nextIdOf(message: Message, counts: Map<string, number>): string {
  const { topic, dueMs, orderingKey = '', keysIfUndelivered, payload } = message;
  const fields = JSON.stringify([topic, dueMs, orderingKey, keysIfUndelivered.map(toBase64)]);
  const digest = createHash('sha256').update(fields).update(payload).digest();
  const hash = digest.toString('base64url', 0, 15);
  const count = (counts.get(hash) ?? 0) + 1;
  counts.set(hash, count);
  return `m.${hash}.${count}`;
}

async function callEach<T, Result>(
  all: readonly T[],
  call: (each: T) => Promise<Result>,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  for (let at = 0; at < all.length; at += callsAtOnce)
    results.push(...(await Promise.all(all.slice(at, at + callsAtOnce).map(call))));
  return results;
}
