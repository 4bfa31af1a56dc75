/** Gives the database the source's queued messages, each once, and those of an ordering key in their order. */
import { createHash } from 'node:crypto';
import { queueLimits, queueMethods } from '../../../api/index.ts';
import { hexOf } from '../../../base/byte-arrays.ts';
import type { Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import { batchBytesMax, bytesOf } from '../import/batches.ts';
import { recordMessages } from '../import/known-messages.ts';
import type { Message } from '../item.ts';
import { Spool } from '../spool.ts';

/** Each takes about 500 bytes of memory. */
const messagesMax = 1_000_000;
/** Beyond this size, the missing messages wait in a temporary file. */
const missingBytesMax = 16 * 1024 * 1024;
const messageOverheadBytes = 256;
/** How often a queue is searched for the messages to cancel. */
const scansMax = 3;

/** What a message is, apart from its due time and retries. These change when a consumer fails to handle the message. */
type Content = Pick<Message, 'topic' | 'payload' | 'orderingKey' | 'keysIfUndelivered'>;

type TargetMessage = {
  readonly topic: string;
  readonly id: string;
  readonly hash: bigint;
  /** Ascends in the order in which the messages of an ordering key are delivered. */
  readonly position: number;
  /** The digest omits the messages from schedules, or each tick would look like another client's write. */
  readonly isTick: boolean;
};

export type MessageWriter = {
  /** Also cancels the messages that the source lacks. */
  readonly deletes: boolean;
  /** Called before each request that cancels messages. */
  readonly onCancel: () => Promise<void>;
  /** Resolves once the messages are committed, in their order. */
  readonly enqueue: (messages: readonly Message[]) => Promise<void>;
};

export class TargetMessages {
  /** The sum of the hashes of the database's messages, as the pass changes them. */
  digest = 0n;
  /** Of the database before the pass, and of the source so far. A delayed message is not yet due. */
  readonly counts = { all: 0, delayed: 0, delayedInSource: 0 };
  readonly #database: Database;
  readonly #nowMs: number;
  readonly #unmatched = new Set<TargetMessage>();
  /** By hash, due time and retries. The last of each list is matched first. */
  readonly #candidates = new Map<string, TargetMessage[]>();
  /** For each queue and ordering key, the position of the last match; infinite once a message was missing. */
  readonly #positions = new Map<string, number>();
  /** By hash. */
  readonly #missingCounts = new Map<bigint, number>();
  readonly #missing = new Spool<Message>('the new messages', missingBytesMax);
  #page: Message[] = [];
  #pageBytes = 0;

  private constructor(database: Database, nowMs: number) {
    this.#database = database;
    this.#nowMs = nowMs;
  }

  /** The caller must `close` the result. */
  static async load(database: Database, nowMs: number): Promise<TargetMessages> {
    const { queues } = database;
    const messages = new TargetMessages(database, nowMs);
    const ordered = new Set<TargetMessage[]>();
    for (const topic of new Set(['', ...(await queues.stats()).map((queue) => queue.topic)])) {
      for await (const page of queues.pages(topic)) {
        for (const { id, payload, orderingKey, dueMs, retries, tickMs } of page) {
          const keysIfUndelivered = retries?.keysIfUndelivered ?? [];
          const hash = hashOf({ topic, payload, orderingKey, keysIfUndelivered });
          const position = messages.#unmatched.size;
          const target = { topic, id: hexOf(id), hash, position, isTick: tickMs !== undefined };
          const name = messages.#nameOf(hash, dueMs, retries?.backoffMs ?? []);
          const equal = messages.#candidates.getOrInsertComputed(name, () => []);
          equal.push(target);
          if (orderingKey !== undefined) ordered.add(equal);
          messages.#unmatched.add(target);
          if (!target.isTick) messages.digest += hash;
          messages.counts.all += 1;
          if (dueMs > nowMs) messages.counts.delayed += 1;
        }
        if (messages.#unmatched.size > messagesMax)
          throw new TransferError(
            'INVALID_TARGET',
            `the database has over ${messagesMax} messages`,
          );
      }
    }
    // The earliest match leaves the most of a sequence in place. Without an order, consumers have taken the oldest.
    for (const equal of ordered) equal.reverse();
    return messages;
  }

  /** Takes the source's messages in their order. Returns false for one that `write` will enqueue. */
  async match(message: Message): Promise<boolean> {
    const hash = hashOf(message);
    if (message.dueMs > this.#nowMs) this.counts.delayedInSource += 1;
    const target = this.#take(message, hash);
    if (target !== undefined) return this.#unmatched.delete(target);
    this.#missingCounts.set(hash, (this.#missingCounts.get(hash) ?? 0) + 1);
    this.#page.push(message);
    this.#pageBytes += bytesOf(message) + messageOverheadBytes;
    if (this.#pageBytes >= batchBytesMax) await this.#endPage();
    return false;
  }

  /** Counts the messages that no message of the source has matched. The source has the moved ones at another time or place. */
  countUnmatched(): { readonly movedMessages: number; readonly extraMessages: number } {
    const movedMessages = this.#findMoved().length;
    return { movedMessages, extraMessages: this.#unmatched.size - movedMessages };
  }

  /** Cancels first. In the other order, a pass that is killed would leave a moved message twice. */
  async write({ deletes, onCancel, enqueue }: MessageWriter): Promise<void> {
    const cancelled = deletes ? this.#unmatched : this.#findMoved();
    for (const [topic, all] of Map.groupBy(cancelled, (target) => target.topic)) {
      await this.#cancel(topic, new Set(all.map(({ id }) => id)), onCancel);
      for (const { hash, isTick } of all) if (!isTick) this.digest -= hash;
    }
    await this.#endPage();
    for await (const page of this.#missing.read()) {
      await enqueue(page);
      // A plain import must skip these messages.
      await recordMessages(
        this.#database,
        page.flatMap(({ importId }) => importId ?? []),
      );
    }
    for (const [hash, count] of this.#missingCounts) this.digest += hash * BigInt(count);
  }

  async close(): Promise<void> {
    await this.#missing.close();
  }

  /** A new message joins the end of its ordering key, so all that follow it in the source must be enqueued again. */
  #take(
    { topic, orderingKey, dueMs, backoffMs }: Message,
    hash: bigint,
  ): TargetMessage | undefined {
    const equal = this.#candidates.get(this.#nameOf(hash, dueMs, backoffMs));
    let target = equal?.pop();
    if (orderingKey === undefined) return target;
    const sequence = `${topic} ${orderingKey}`;
    const last = this.#positions.get(sequence) ?? -1;
    while (target !== undefined && target.position < last) target = equal?.pop();
    this.#positions.set(sequence, target?.position ?? Infinity);
    return target;
  }

  #findMoved(): readonly TargetMessage[] {
    const counts = new Map(this.#missingCounts);
    return [...this.#unmatched].filter(({ hash }) => {
      const count = counts.get(hash) ?? 0;
      if (count > 0) counts.set(hash, count - 1);
      return count > 0;
    });
  }

  /** Acknowledges the deliveries that one scan finds, because a node scans the queue for each `Cancel`. */
  async #cancel(
    topic: string,
    ids: ReadonlySet<string>,
    onCancel: MessageWriter['onCancel'],
  ): Promise<void> {
    const { kv, queues } = this.#database;
    for (let scan = 1; scan <= scansMax; scan += 1) {
      const deliveries: Uint8Array[] = [];
      for await (const page of queues.pages(topic))
        for (const { id, delivery } of page)
          // A copy, because the delivery shares the memory of its page.
          if (ids.has(hexOf(id))) deliveries.push(Buffer.from(delivery));
      // The end of an ordering key's first message gives the next message another delivery.
      deliveries.reverse();
      let staleCount = 0;
      for (let at = 0; at < deliveries.length; at += queueLimits.settledMax) {
        await onCancel();
        const acknowledge = deliveries.slice(at, at + queueLimits.settledMax);
        const { settled } = await kv.call(queueMethods.Settle, { settle: { acknowledge } });
        staleCount += settled?.failedAcknowledge.length ?? 0;
      }
      if (staleCount === 0) return;
    }
    throw new TransferError(
      'TARGET_CHANGED',
      'the pass stopped, because a consumer is handling the messages that the pass must cancel',
    );
  }

  async #endPage(): Promise<void> {
    const page = this.#page;
    [this.#page, this.#pageBytes] = [[], 0];
    await this.#missing.add(page);
  }

  /** All past times are alike. */
  #nameOf(hash: bigint, dueMs: number, backoffMs: readonly number[]): string {
    return `${hash.toString(32)} ${dueMs > this.#nowMs ? dueMs : 0} ${backoffMs.join()}`;
  }
}

export function hashOf({ topic, payload, orderingKey, keysIfUndelivered }: Content): bigint {
  const fields = [topic, orderingKey ?? null, keysIfUndelivered.map((key) => hexOf(key))];
  const hash = createHash('sha256').update(JSON.stringify(fields)).update(payload);
  return BigInt(`0x${hash.digest('hex').slice(0, 32)}`);
}
