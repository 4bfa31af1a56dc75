/** Sends, inspects and consumes queue messages. Any node serves these calls, and a consumer fails over to the next. */
import { hexOf } from '../../../base/byte-arrays.ts';
import type { Clock } from '../../../base/clock.ts';
import * as kvWire from '../../../protos/gen/kv.ts';
import * as wire from '../../../protos/gen/queue.ts';
import type { AdminClient } from './admin-client.ts';
import { Channel } from '../../transport/channel.ts';
import { ClusterPin } from '../../transport/cluster-pin.ts';
import type { ListenOptions } from '../queue/queue-handlers.ts';
import { toMessage } from '../queue/listen-call.ts';
import type { Delivered, QueueMessage } from '../queue/listen-call.ts';
import { listenToQueue } from '../queue/listen.ts';
import type { ClientChannel } from '../transport.ts';
import type { KvorumClientOptions } from '../../transport/client.ts';

const service = '/kvorum.queue.v1.Queue';
const pageSize = 1000;

export type SentMessage = {
  /** A V8-serialized value. */
  readonly payload: Uint8Array;
  readonly topic: string;
  readonly delayMs: number;
  /** Empty disables deduplication. */
  readonly deduplicationKey: Uint8Array;
};

export type QueueStats = {
  readonly topic: string;
  readonly messages: number;
  readonly deadLetters: number;
  readonly firstDueMs: number | undefined;
};

export type DeadLetter = {
  readonly number: number;
  readonly id: string;
  readonly attempts: number;
  readonly payload: Uint8Array;
  readonly diedMs: number;
};

/** All calls reject with `KvorumCallError`. */
export class QueueClient {
  readonly #options: KvorumClientOptions;
  readonly #admin: Pick<AdminClient, 'call'>;
  readonly #clock: Clock;
  readonly #openChannel: (endpoint: string) => ClientChannel;

  constructor(
    options: KvorumClientOptions,
    deps: {
      readonly admin: Pick<AdminClient, 'call'>;
      readonly clock: Clock;
      /** The same pin as `admin` has. Default: a new pin. */
      readonly pin?: ClusterPin;
      /** Opens the channels for `listen`. Default: a gRPC `Channel`. */
      readonly openChannel?: ((endpoint: string) => ClientChannel) | undefined;
    },
  ) {
    const { admin, clock, pin = new ClusterPin(options.endpoints) } = deps;
    this.#options = options;
    this.#admin = admin;
    this.#clock = clock;
    this.#openChannel =
      deps.openChannel ?? ((endpoint) => new Channel(endpoint, options, { clock, pin }));
  }

  /** Returns the versionstamp of the commit. */
  async send(message: SentMessage): Promise<Uint8Array> {
    const { AtomicRequest, AtomicResponse } = kvWire;
    const request = AtomicRequest.encode({ enqueues: [message] }).finish();
    const response = await this.#admin.call(
      '/kvorum.kv.v1.KV/Atomic',
      request,
      ({ retryable, outcome }) => retryable && outcome === 'not-applied',
    );
    return AtomicResponse.decode(response).committed?.versionstamp ?? new Uint8Array();
  }

  /** Returns the first `limit` messages by due time. */
  async peek(topic: string, limit: number): Promise<readonly QueueMessage[]> {
    const found: Delivered[] = [];
    for (;;) {
      const after = found.at(-1)?.delivery ?? new Uint8Array();
      const wanted = Math.min(pageSize, limit - found.length);
      const request = wire.PeekRequest.encode({ topic, after, limit: wanted }).finish();
      const { messages, more } = wire.PeekResponse.decode(await this.#read('Peek', request));
      found.push(...messages.map(toMessage));
      if (more && messages.length > 0 && found.length < limit) continue;
      return found.map(({ id, attempt, payload, dueMs }) => ({ id, attempt, payload, dueMs }));
    }
  }

  /** Yields all messages by due time, in pages. Each page is read from a snapshot of its own. */
  async *pages(topic: string): AsyncGenerator<readonly wire.IMessage[]> {
    for (let after: Uint8Array = new Uint8Array(); ;) {
      const request = wire.PeekRequest.encode({ topic, after, limit: pageSize }).finish();
      const { messages, more } = wire.PeekResponse.decode(await this.#read('Peek', request));
      yield messages;
      const last = messages.at(-1)?.delivery;
      if (!more || !last) return;
      after = last;
    }
  }

  /** Lists the queues that hold messages or have had dead letters. Stops after the page that reaches `limit`. */
  async stats(limit = Infinity): Promise<readonly QueueStats[]> {
    const found: QueueStats[] = [];
    for (;;) {
      const after = found.at(-1)?.topic;
      const request = wire.StatsRequest.encode(after === undefined ? {} : { after }).finish();
      const { queues, more } = wire.StatsResponse.decode(await this.#read('Stats', request));
      for (const { topic, messages, deadLetters, firstDueMs } of queues) {
        found.push({
          topic: topic ?? '',
          messages: messages ?? 0,
          deadLetters: deadLetters ?? 0,
          firstDueMs: firstDueMs ?? undefined,
        });
      }
      if (!more || queues.length === 0 || found.length >= limit) return found;
    }
  }

  /** Lists the queue's oldest `limit` dead letters. */
  async deadLetters(topic: string, limit = Infinity): Promise<readonly DeadLetter[]> {
    const found: DeadLetter[] = [];
    for (;;) {
      const after = found.at(-1)?.number ?? 0;
      const params = { topic, after, limit: Math.min(pageSize, limit - found.length) };
      const request = wire.ListDeadLettersRequest.encode(params).finish();
      const response = wire.ListDeadLettersResponse.decode(
        await this.#read('ListDeadLetters', request),
      );
      for (const { number, id, attempts, payload, diedMs } of response.deadLetters) {
        found.push({
          number: number ?? 0,
          id: hexOf(id),
          attempts: attempts ?? 0,
          payload: payload ?? new Uint8Array(),
          diedMs: diedMs ?? 0,
        });
      }
      if (!response.more || response.deadLetters.length === 0 || found.length >= limit)
        return found;
    }
  }

  /** Requeues or deletes dead letters, and returns how many were affected. */
  async changeDeadLetters(
    change: 'retry' | 'purge',
    topic: string,
    numbers: readonly number[],
  ): Promise<number> {
    const method = change === 'retry' ? 'RetryDeadLetters' : 'PurgeDeadLetters';
    let count = 0;
    for (let start = 0; start < numbers.length; start += pageSize) {
      const some = numbers.slice(start, start + pageSize);
      const request = wire.ChangeDeadLettersRequest.encode({ topic, numbers: some }).finish();
      const response = await this.#admin.call(
        `${service}/${method}`,
        request,
        ({ retryable, outcome }) => retryable && outcome === 'not-applied',
      );
      count += wire.ChangeDeadLettersResponse.decode(response).count;
    }
    return count;
  }

  /** See `listenToQueue`. */
  listen(params: ListenOptions): Promise<void> {
    return listenToQueue(params, {
      ...this.#options,
      clock: this.#clock,
      openChannel: this.#openChannel,
    });
  }

  async #read(method: string, request: Uint8Array): Promise<Uint8Array> {
    return await this.#admin.call(`${service}/${method}`, request, ({ retryable }) => retryable);
  }
}
