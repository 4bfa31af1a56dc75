/** The methods of a `KvQueue` that are plain requests: they leave nothing running, and need no `close`. */
import type { MessageState } from '../api/message-states.ts';
import {
  messageIdPattern,
  queuePageDefault,
  receiveWaitMsDefault,
  receiveWaitMsMin,
} from '../api/queue-limits.ts';
import { hexOf } from '../base/byte-arrays.ts';
import type { QueueCalls } from './core/queue/queue-calls.ts';
import { errorText } from './core/queue/error-text.ts';
import type { Calls } from './internal/calls.ts';
import { checkArguments } from './internal/signatures.ts';
import type { Scope } from './internal/arguments.ts';
import { concurrencyMax, leaseOf, tickOf, within } from './queue-fields.ts';
import type { BeginCommit, KvMessage } from './queue-listener.ts';
import { withQueueCalls } from './with-queue-calls.ts';
import type { KvCallOptions, KvListenOptions, KvPageOptions, KvReceiveOptions } from './types.ts';

/** A message from `peek`. */
export type KvQueuedMessage<T> = {
  /** Identifies the message. */
  readonly id: string;
  /** The value that was enqueued, or undefined if this runtime cannot decode it. */
  readonly value: T | undefined;
  /** The number of the current or next delivery, starting at 1. */
  readonly attempt: number;
  /** The time from which the message may be delivered. */
  readonly dueAt: Date;
  /**
   * A `due` message waits for a consumer, a `delayed` message for `dueAt`, and a `held` message for an earlier message
   * with its `orderingKey`. A consumer has a lease on a `running` message. `unknown`: the leader could not say.
   */
  readonly state: MessageState;
  /** Whether the queue has a consumer; see `KvQueue.hasConsumer`. */
  readonly hasConsumer: boolean | null;
  /** The time of the tick, if a schedule enqueued the message. */
  readonly tick?: Date;
  /** The `orderingKey` with which the message was enqueued, if any. */
  readonly orderingKey?: string;
};

/** A message whose attempts all failed. */
export type KvDeadLetter<T> = Pick<KvQueuedMessage<T>, 'id' | 'value' | 'tick' | 'orderingKey'> & {
  /** Identifies the dead letter for `retryDeadLetters` and `purgeDeadLetters`. */
  readonly number: number;
  /** How many deliveries failed. */
  readonly attempts: number;
  /** Why the last attempt failed, with the error's causes; empty if its consumer gave no reason. */
  readonly error: string;
  /** When the message became a dead letter. */
  readonly diedAt: Date;
};

/**
 * A message from `receiveMany`. `accept`, `reject` and `extend` return false if the message was already settled or
 * cancelled, or if its lease has ended.
 */
export type KvLeasedMessage<T> = KvMessage & {
  /** The value that was enqueued. */
  readonly value: T;
  /** Acknowledges the message, which removes it from the queue. */
  readonly accept: (options?: KvCallOptions) => Promise<boolean>;
  /** Fails this delivery. If no retry remains, the message becomes a dead letter with the text of `error`. */
  readonly reject: (error?: unknown, options?: KvCallOptions) => Promise<boolean>;
  /** Restarts the lease. */
  readonly extend: (options?: KvCallOptions) => Promise<boolean>;
};

/** Dead letters or their numbers. */
type Letters = readonly (number | { readonly number: number })[];

type Received = Awaited<ReturnType<QueueCalls['receive']>>['messages'][number];

export type QueueDeps = { readonly calls: Calls; readonly begin: BeginCommit };

const ignore = (): void => undefined;

export class QueueRequests<T> {
  readonly #calls: Calls;
  readonly #begin: BeginCommit;
  readonly #topic: string;
  readonly #scope: Scope;
  readonly #lease: Pick<KvListenOptions, 'leaseMs'>;

  /** @internal */
  constructor(options: KvListenOptions, { calls, begin }: QueueDeps) {
    const { topic = '' } = options;
    // Anything else would select the unnamed queue, and `purge` would empty that.
    if (typeof options !== 'object' || Array.isArray(options) || typeof topic !== 'string') {
      throw new TypeError("A queue's name must be a string");
    }
    this.#calls = calls;
    this.#begin = begin;
    this.#topic = topic;
    this.#scope = calls.scope;
    this.#lease = leaseOf(options);
  }

  /** Counts the messages that are due, delayed or in flight. */
  async length(options: KvCallOptions = {}): Promise<number> {
    checkArguments('queue.length', arguments, this.#scope);
    return await this.#run(options, (queues) => queues.length(this.#topic));
  }

  /** Returns the first messages by due time, without delivering them. */
  async peek(options: KvPageOptions = {}): Promise<KvQueuedMessage<T>[]> {
    checkArguments('queue.peek', arguments, this.#scope);
    const found = await this.#run(options, (queues) => queues.peek(this.#topic, limitOf(options)));
    return found.map(
      ({ id, payload, attempt, dueMs, state, hasConsumer, tickMs, orderingKey }) => ({
        id,
        value: this.#tryDecode(payload),
        attempt,
        dueAt: new Date(dueMs),
        state,
        hasConsumer,
        ...(orderingKey !== undefined && { orderingKey }),
        ...tickOf(tickMs),
      }),
    );
  }

  /** Whether a consumer listens on any node, or has polled in the last 3 s. Null if the leader could not say. */
  async hasConsumer(options: KvCallOptions = {}): Promise<boolean | null> {
    checkArguments('queue.hasConsumer', arguments, this.#scope);
    return await this.#run(options, (queues) => queues.hasConsumer(this.#topic));
  }

  /**
   * Deletes a message, and returns false if it is not in this queue. A handler that already has it runs on, but can
   * no longer settle it. It takes time in proportion to the messages that are due earlier.
   */
  async cancel(id: string, options: KvCallOptions = {}): Promise<boolean> {
    checkArguments('queue.cancel', arguments, this.#scope);
    if (!messageIdPattern.test(id))
      throw new TypeError(`A message id has 24 hex digits: received ${id}`);
    return await this.#run(options, (queues) => queues.cancel(this.#topic, id), true);
  }

  /** Cancels all messages that were enqueued before the call, and returns how many. Dead letters stay. */
  async purge(options: KvCallOptions = {}): Promise<number> {
    checkArguments('queue.purge', arguments, this.#scope);
    return await this.#run(options, (queues) => queues.purge(this.#topic), true);
  }

  /** Returns the oldest dead letters. */
  async deadLetters(options: KvPageOptions = {}): Promise<KvDeadLetter<T>[]> {
    checkArguments('queue.deadLetters', arguments, this.#scope);
    const found = await this.#run(options, (queues) =>
      queues.deadLetters(this.#topic, limitOf(options)),
    );
    return found.map(({ number, id, payload, attempts, error, diedMs, tickMs, orderingKey }) => ({
      number,
      id,
      value: this.#tryDecode(payload),
      attempts,
      error,
      diedAt: new Date(diedMs),
      ...(orderingKey !== undefined && { orderingKey }),
      ...tickOf(tickMs),
    }));
  }

  /** Enqueues these dead letters, or all, as new messages, and returns how many. `skipIfQueued` can hold ticks back. */
  async retryDeadLetters(letters?: Letters, options: KvCallOptions = {}): Promise<number> {
    checkArguments('queue.retryDeadLetters', arguments, this.#scope);
    return await this.#change('retry', letters, options);
  }

  /** Deletes these dead letters, or all. Returns how many there were. */
  async purgeDeadLetters(letters?: Letters, options: KvCallOptions = {}): Promise<number> {
    checkArguments('queue.purgeDeadLetters', arguments, this.#scope);
    return await this.#change('purge', letters, options);
  }

  /**
   * Leases the messages that are due, or returns an empty array after `waitMs`. This suits serverless functions,
   * because the lease lasts for `leaseMs` even if the process freezes or exits. A message that is not settled by then
   * counts as rejected.
   */
  async receiveMany(options: KvReceiveOptions = {}): Promise<KvLeasedMessage<T>[]> {
    checkArguments('queue.receiveMany', arguments, this.#scope);
    const { limit = 1, waitMs = receiveWaitMsDefault } = options;
    const { clock } = this.#calls;
    const until = clock.monotonic() + countOf('waitMs', waitMs, 0);
    const request = {
      topic: this.#topic,
      limit: within('limit', limit, 1, concurrencyMax),
      ...this.#lease,
      ...leaseOf(options),
    };
    const leased: KvLeasedMessage<T>[] = [];
    do {
      // Short requests, so that a dead node is soon left, and an abandoned request takes few messages.
      const leftMs = Math.min(Math.ceil(until - clock.monotonic()), receiveWaitMsDefault);
      const { messages } = await this.#run(options, (queues) =>
        queues.receive({
          waitMs: Math.max(leftMs, receiveWaitMsMin),
          repeats: true,
          ...request,
        }),
      );
      for (const message of messages) {
        try {
          leased.push(this.#toLeased(message));
        } catch (error) {
          await this.#reject(message.delivery, error, options);
        }
      }
    } while (leased.length === 0 && clock.monotonic() < until);
    return leased;
  }

  #toLeased({ id, attempt, payload, delivery, tickMs, orderingKey }: Received): KvLeasedMessage<T> {
    const atomic: KvMessage['atomic'] = () =>
      this.#begin(delivery, { begun: ignore, ended: ignore });
    return {
      id: hexOf(id),
      attempt,
      ...tickOf(tickMs),
      ...(orderingKey !== undefined && { orderingKey }),
      value: this.#decode(payload),
      atomic,
      accept: async (...args) => {
        checkArguments('message.accept', args, this.#scope);
        return (await atomic().commit(...args)).ok;
      },
      reject: async (...args) => {
        checkArguments('leasedMessage.reject', args, this.#scope);
        const [error = '', options = {}] = args;
        return await this.#reject(delivery, error, options);
      },
      extend: async (...args) => {
        checkArguments('leasedMessage.extend', args, this.#scope);
        const [options = {}] = args;
        return await this.#run(options, (queues) => queues.extend(delivery));
      },
    };
  }

  async #reject(delivery: Uint8Array, error: unknown, options: KvCallOptions): Promise<boolean> {
    const text = errorText(error);
    return await this.#run(options, (queues) => queues.reject(delivery, text), true);
  }

  async #change(
    change: 'retry' | 'purge',
    letters: Letters | undefined,
    options: KvCallOptions,
  ): Promise<number> {
    const chosen: Letters =
      letters ?? (await this.#run(options, (queues) => queues.deadLetters(this.#topic)));
    const given: unknown = chosen;
    if (!Array.isArray(given)) throw new TypeError('Pass an array of dead letters');
    const numbers = chosen.map((letter) =>
      within(
        "A dead letter's number",
        typeof letter === 'object' ? letter.number : letter,
        1,
        Infinity,
      ),
    );
    const ids = chosen.map((letter) =>
      typeof letter === 'object' && 'id' in letter ? String(letter.id) : '',
    );
    const knownIds = ids.every((id) => messageIdPattern.test(id)) ? ids : [];
    return await this.#run(
      options,
      (queues) => queues.changeDeadLetters(change, this.#topic, numbers, knownIds),
      true,
    );
  }

  #run<Result>(
    options: KvCallOptions,
    work: (queues: QueueCalls) => Promise<Result>,
    isWrite?: boolean,
  ): Promise<Result> {
    return withQueueCalls(this.#calls, options, work, isWrite);
  }

  #decode(payload: Uint8Array): T {
    // The caller asserts the type.
    return this.#calls.codec.deserialize(payload) as T;
  }

  /** One bad payload must not hide a whole listing. */
  #tryDecode(payload: Uint8Array): T | undefined {
    try {
      return this.#decode(payload);
    } catch {
      return undefined;
    }
  }
}

function limitOf({ limit = queuePageDefault }: KvPageOptions): number {
  return countOf('limit', limit, 1);
}

function countOf(name: string, count: number, min: number): number {
  return count === Infinity ? count : within(name, count, min, Infinity);
}
