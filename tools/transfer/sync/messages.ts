/** Matches the source's queued messages with the database's, so that no pass enqueues a message again. */
import { createHash } from 'node:crypto';
import { hexOf } from '../../../base/byte-arrays.ts';
import type { Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import type { Message } from '../item.ts';

/** Each takes about 200 bytes of memory. */
const messagesMax = 1_000_000;

/** The digest of empty queues. */
export const noMessages = '0';

type Queued = { readonly topic: string; readonly id: string };

export class HeldMessages {
  /** The messages that no message of the source has matched yet, by their hashes. */
  readonly #unmatched = new Map<bigint, Queued[]>();
  #sum = 0n;

  static async load({ queues }: Database): Promise<HeldMessages> {
    const held = new HeldMessages();
    let count = 0;
    for (const topic of new Set(['', ...(await queues.stats()).map((queue) => queue.topic)])) {
      for await (const page of queues.pages(topic)) {
        if ((count += page.length) > messagesMax)
          throw new TransferError(
            'INVALID_TARGET',
            `the database has over ${messagesMax} messages`,
          );
        for (const { id, payload, orderingKey } of page) {
          const hash = hashOf({ topic, payload, orderingKey });
          const equals = held.#unmatched.get(hash) ?? [];
          equals.push({ topic, id: hexOf(id) });
          held.#unmatched.set(hash, equals);
          held.#sum += hash;
        }
      }
    }
    return held;
  }

  /** Stands for the database's messages, with those that `match` did not find and without those that were removed. */
  get digest(): string {
    return this.#sum.toString(16);
  }

  get unmatchedCount(): number {
    return [...this.#unmatched.values()].reduce((sum, { length }) => sum + length, 0);
  }

  /** Returns false if the message must be enqueued. */
  match(message: Message): boolean {
    const hash = hashOf(message);
    // Consumers take the oldest of equal messages first.
    if (this.#unmatched.get(hash)?.pop() !== undefined) return true;
    this.#sum += hash;
    return false;
  }

  async removeUnmatched({ queues }: Database): Promise<void> {
    for (const [hash, messages] of this.#unmatched) {
      for (const { topic, id } of messages) {
        await queues.cancel(topic, id);
        this.#sum -= hash;
      }
    }
  }
}

/** Leaves out the due time and the retries, which change when the source's consumer fails to handle the message. */
function hashOf({
  topic,
  payload,
  orderingKey,
}: Pick<Message, 'topic' | 'payload' | 'orderingKey'>): bigint {
  const hash = createHash('sha256').update(JSON.stringify([topic, orderingKey ?? null]));
  return BigInt(`0x${hash.update(payload).digest('hex').slice(0, 32)}`);
}
