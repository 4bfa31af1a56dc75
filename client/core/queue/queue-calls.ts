/** Sends, inspects and deletes queue messages. Any node serves these calls, which reject with `KvorumCallError`. */
import { messageStateOf, type MessageState } from '../../../api/message-states.ts';
import { kvMethods } from '../../../api/methods.ts';
import { queueMethods } from '../../../api/queue-methods.ts';
import { wireTopicOf } from '../../../api/ordering-key.ts';
import { decodeRunRequested, type RunRequested } from '../../../api/schedule-runs.ts';
import { bytesOfHex, hexOf } from '../../../base/byte-arrays.ts';
import type * as wire from '../../../protos/gen/queue.ts';
import type { CoreClient } from '../client.ts';
import { KvorumCallError } from '../errors.ts';
import { collect, paginate } from '../pages.ts';
import { toMessage, type QueueMessage } from './listen-call.ts';

const pageSize = 1000;

export type SentMessage = {
  /** A V8-serialized value. */
  readonly payload: Uint8Array;
  readonly topic: string;
  readonly delayMs: number;
  /** Empty disables deduplication. */
  readonly deduplicationKey: Uint8Array;
  readonly orderingKey?: string | undefined;
};

type PeekedMessage = QueueMessage & {
  readonly state: MessageState;
  /** Of its queue; null if that is unknown. */
  readonly hasConsumer: boolean | null;
};

export type DeadLetter = Omit<wire.DeadLetter, 'id'> & { readonly id: string };

export class QueueCalls {
  readonly #client: Pick<CoreClient, 'call'>;

  constructor(client: Pick<CoreClient, 'call'>) {
    this.#client = client;
  }

  receive(request: wire.IReceiveRequest): Promise<wire.PollResponse> {
    return this.#client.call(queueMethods.Receive, request);
  }

  /** Restarts a lease. Returns false if the delivery is over. */
  async extend(delivery: Uint8Array): Promise<boolean> {
    const extend = { deliveries: [delivery] };
    return (await this.#client.call(queueMethods.Extend, { extend })).failed.length === 0;
  }

  /** Fails a leased delivery. Returns false if the delivery is over. */
  async reject(delivery: Uint8Array, error: string): Promise<boolean> {
    const settle = { reject: [delivery], errors: [error] };
    const { settled } = await this.#client.call(queueMethods.Settle, { settle });
    return settled?.failedReject.length === 0;
  }

  async send(message: SentMessage): Promise<{ versionstamp: Uint8Array; isDuplicate: boolean }> {
    const enqueues = [{ ...message, topic: wireTopicOf(message.topic, message.orderingKey) }];
    const { committed } = await this.#client.call(kvMethods.Atomic, { enqueues });
    const { versionstamp = new Uint8Array(), duplicates = [] } = committed ?? {};
    return { versionstamp, isDuplicate: duplicates.length > 0 };
  }

  /** Returns the first `limit` messages by due time. */
  async peek(topic: string, limit: number): Promise<readonly PeekedMessage[]> {
    let after: Uint8Array | undefined;
    const pages = paginate<PeekedMessage>(async (_, wanted) => {
      const request = { topic, after, limit: Math.min(pageSize, wanted) };
      const {
        messages,
        more,
        hasConsumer = null,
      } = await this.#client.call(queueMethods.Peek, request);
      after = messages.at(-1)?.delivery;
      const page = messages.map((message) => {
        const { delivery: _delivery, ...fields } = toMessage(message);
        return Object.assign(fields, { state: messageStateOf(message.state), hasConsumer });
      });
      return [page, more];
    }, limit);
    return await collect(pages);
  }

  /** Returns null if that is unknown. */
  async hasConsumer(topic: string): Promise<boolean | null> {
    return (await this.#client.call(queueMethods.Peek, { topic, limit: 1 })).hasConsumer ?? null;
  }

  /** Yields the messages of `peek` without their states. Each page is read from a snapshot of its own. */
  pages(topic: string, limit = Infinity): AsyncGenerator<readonly wire.Message[]> {
    return paginate<wire.Message>(async (last, wanted) => {
      const request = {
        topic,
        after: last?.delivery,
        limit: Math.min(pageSize, wanted),
        storedOnly: true,
      };
      const { messages, more } = await this.#client.call(queueMethods.Peek, request);
      return [messages, more];
    }, limit);
  }

  /** Lists the queues that hold messages or have had dead letters. Stops after the page that reaches `limit`. */
  async stats(limit = Infinity, how?: wire.IStatsRequest): Promise<readonly wire.QueueStats[]> {
    const pages = paginate<wire.QueueStats>(async (last) => {
      const { queues, more } = await this.#client.call(queueMethods.Stats, {
        after: last?.topic,
        ...how,
      });
      return [queues, more];
    }, limit);
    return await collect(pages);
  }

  /** Reads one page of the queues. */
  async statsPage(request: wire.IStatsRequest): Promise<readonly wire.QueueStats[]> {
    return (await this.#client.call(queueMethods.Stats, request)).queues;
  }

  /** Counts the messages that are due, delayed or in flight. */
  async length(topic: string): Promise<number> {
    const { queues, more } = await this.#client.call(queueMethods.Stats, {
      topic,
      storedOnly: true,
    });
    // The web client cannot refuse a node that is too old, which lists all queues.
    const all = more ? await this.stats() : queues;
    return all.find((queue) => queue.topic === topic)?.messages ?? 0;
  }

  /** Returns false if the message is not in the queue. `id` must match `messageIdPattern`. */
  async cancel(topic: string, id: string): Promise<boolean> {
    return (await this.#client.call(queueMethods.Cancel, { topic, id: bytesOfHex(id) })).cancelled;
  }

  /** Deletes the messages that were enqueued before the call, and returns how many. */
  async purge(topic: string): Promise<number> {
    let count = 0;
    let cursor: Uint8Array | undefined;
    do {
      const step = await afterChanges(
        count,
        this.#client.call(queueMethods.Purge, { topic, cursor }),
      );
      count += step.count;
      cursor = step.cursor;
    } while (cursor.length > 0);
    return count;
  }

  /** Lists the queue's oldest `limit` dead letters. */
  async deadLetters(topic: string, limit = Infinity): Promise<readonly DeadLetter[]> {
    const pages = paginate<DeadLetter>(async (last, wanted) => {
      const request = { topic, after: last?.number, limit: Math.min(pageSize, wanted) };
      const { deadLetters, more } = await this.#client.call(queueMethods.ListDeadLetters, request);
      return [deadLetters.map((letter) => ({ ...letter, id: hexOf(letter.id) })), more];
    }, limit);
    return await collect(pages);
  }

  /** Returns the time of its next tick. */
  async setSchedule(schedule: wire.ISchedule): Promise<number> {
    const { topic = '' } = schedule;
    // A listed schedule has an empty key in place of none.
    const orderingKey = schedule.orderingKey === '' ? undefined : schedule.orderingKey;
    const request = { schedule: { ...schedule, topic: wireTopicOf(topic, orderingKey) } };
    return (await this.#client.call(queueMethods.SetSchedule, request)).nextTickMs;
  }

  /** Returns false if there is no such schedule. */
  async deleteSchedule(name: string): Promise<boolean> {
    return (await this.#client.call(queueMethods.DeleteSchedule, { name })).existed;
  }

  async runSchedule(name: string): Promise<RunRequested> {
    return decodeRunRequested(await this.#client.call(queueMethods.RunSchedule, { name }));
  }

  async schedules(request: wire.IListSchedulesRequest = {}): Promise<readonly wire.Schedule[]> {
    return (await this.#client.call(queueMethods.ListSchedules, request)).schedules;
  }

  /** Requeues or deletes dead letters, and returns how many were affected. `ids` is empty, or has the id for each number. */
  async changeDeadLetters(
    change: 'retry' | 'purge',
    topic: string,
    numbers: readonly number[],
    ids: readonly string[] = [],
  ): Promise<number> {
    const method =
      change === 'retry' ? queueMethods.RetryDeadLetters : queueMethods.PurgeDeadLetters;
    let count = 0;
    for (let start = 0; start < numbers.length; start += pageSize) {
      const request = {
        topic,
        numbers: numbers.slice(start, start + pageSize),
        ids: ids.slice(start, start + pageSize).map((id) => bytesOfHex(id)),
      };
      count += (await afterChanges(count, this.#client.call(method, request))).count;
    }
    return count;
  }
}

/** Once earlier calls have made `count` changes, a failure must not claim that nothing was applied. */
function afterChanges<T>(count: number, call: Promise<T>): Promise<T> {
  return call.catch((error: unknown) => {
    throw count > 0 && error instanceof KvorumCallError ? error.withOutcome('unknown') : error;
  });
}
