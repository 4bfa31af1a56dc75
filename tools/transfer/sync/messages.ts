/** Matches the source's queued messages with the database's, so that no pass doubles a message. */
import { createHash } from 'node:crypto';
import { hexOf } from '../../../base/byte-arrays.ts';
import type { Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import type { Message } from '../item.ts';

/** Each takes about 500 bytes of memory. */
const messagesMax = 1_000_000;

/** What a message is, apart from its due time and retries. These change when a consumer fails to handle the message. */
type Content = Pick<Message, 'topic' | 'payload' | 'orderingKey' | 'keysIfUndelivered'>;

/** The database's messages of one content that no message of the source has matched. */
type Unmatched = {
  readonly topic: string;
  readonly idsByDue: Map<number, string[]>;
  /** How many the source has with another due time. They are enqueued anew, so as many of the old must go. */
  movedCount: number;
};

export class HeldMessages {
  /** The sum of the hashes of the database's messages, as the pass changes them. */
  digest = 0n;
  readonly #unmatched = new Map<bigint, Unmatched>();
  /** The ids of the messages from schedules. The digest omits them, or each tick would look like another client's write. */
  readonly #ticks = new Set<string>();
  readonly #nowMs: number;

  private constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  static async load({ queues }: Database, nowMs: number): Promise<HeldMessages> {
    const held = new HeldMessages(nowMs);
    let count = 0;
    for (const topic of new Set(['', ...(await queues.stats()).map((queue) => queue.topic)])) {
      for await (const page of queues.pages(topic)) {
        if ((count += page.length) > messagesMax)
          throw new TransferError(
            'INVALID_TARGET',
            `the database has over ${messagesMax} messages`,
          );
        for (const { id, payload, orderingKey, dueMs, retries, tickMs } of page) {
          if (tickMs !== undefined) held.#ticks.add(hexOf(id));
          const keysIfUndelivered = retries?.keysIfUndelivered ?? [];
          held.#add({ topic, payload, orderingKey, keysIfUndelivered, dueMs }, hexOf(id));
        }
      }
    }
    return held;
  }

  /** Returns false if the message must be enqueued. */
  match(message: Message): boolean {
    const hash = hashOf(message);
    const unmatched = this.#unmatched.get(hash);
    // Consumers take the oldest of equal messages first.
    if (unmatched?.idsByDue.get(this.#dueOf(message))?.pop() !== undefined) return true;
    if (unmatched) unmatched.movedCount += 1;
    this.digest += hash;
    return false;
  }

  /** Yields the messages that the source lacks. With `isMoved`, the source has the message with another due time. `hash` is its share of the digest. */
  *findExtra(): Generator<{ topic: string; id: string; hash: bigint; isMoved: boolean }> {
    for (const [hash, { topic, idsByDue, movedCount }] of this.#unmatched)
      for (const [at, id] of [...idsByDue.values()].flat().entries())
        yield { topic, id, hash: this.#ticks.has(id) ? 0n : hash, isMoved: at < movedCount };
  }

  #add(message: Content & Pick<Message, 'dueMs'>, id: string): void {
    const [hash, due] = [hashOf(message), this.#dueOf(message)];
    const unmatched: Unmatched = this.#unmatched.get(hash) ?? {
      topic: message.topic,
      idsByDue: new Map(),
      movedCount: 0,
    };
    const ids = unmatched.idsByDue.get(due) ?? [];
    ids.push(id);
    unmatched.idsByDue.set(due, ids);
    this.#unmatched.set(hash, unmatched);
    if (!this.#ticks.has(id)) this.digest += hash;
  }

  /** All past times are alike. An ordered message keeps its time, because enqueuing it anew would change the order. */
  #dueOf({ dueMs, orderingKey }: Pick<Message, 'dueMs' | 'orderingKey'>): number {
    return dueMs > this.#nowMs && orderingKey === undefined ? dueMs : 0;
  }
}

export function hashOf({ topic, payload, orderingKey, keysIfUndelivered }: Content): bigint {
  const fields = [topic, orderingKey ?? null, keysIfUndelivered.map((key) => hexOf(key))];
  const hash = createHash('sha256').update(JSON.stringify(fields)).update(payload);
  return BigInt(`0x${hash.digest('hex').slice(0, 32)}`);
}
