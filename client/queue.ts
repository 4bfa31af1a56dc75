import type { Timer } from '../base/clock.ts';
import { isError } from '../base/realms.ts';
import type { Calls } from './internal/calls.ts';
import { checkArguments } from './internal/signatures.ts';
import type { Scope } from './internal/arguments.ts';
import { BadResource } from './errors.ts';
import { concurrencyOf, leaseOf, tickOf } from './queue-fields.ts';
import type { BeginCommit, KvMessage } from './queue-listener.ts';
import { QueueRequests, type QueueDeps } from './queue-requests.ts';
import type { KvCallOptions, KvListenOptions } from './types.ts';
import { notApplied } from './core/errors.ts';
import { disconnected, failedWith, type MessageOutcome } from './core/queue/outcome.ts';
import type { QueueMessage } from './core/queue/listen-call.ts';

/** How long a message that arrives with no `receive` pending is buffered before it is released to other consumers. */
const bufferMsMax = 5000;

/** A message from `KvQueue.receive`. Settle it with `accept`, `reject` or a commit of `atomic`. */
export type KvReceivedMessage<T> = KvMessage & {
  /** The value that was enqueued. */
  readonly value: T;
  /** Acknowledges the message. Returns false if it was already settled, or redelivered because its lease expired. */
  readonly accept: (options?: KvCallOptions) => Promise<boolean>;
  /** Rejects the message. It is redelivered on its backoff schedule, or becomes a dead letter with this `error`. */
  readonly reject: (error?: unknown) => void;
};

/** `settle` resolves the handler that was passed to `CoreClient.listen`. */
type Arrived = {
  readonly message: QueueMessage;
  readonly delivery: Uint8Array;
  readonly settle: (outcome: MessageOutcome) => void;
  /** Commits in flight that acknowledge it. */
  commitCount: number;
};

type Waiting = {
  readonly take: (arrived: Arrived) => void;
  readonly fail: (error: unknown) => void;
};

/** A queue, from `Kv.queue`. `receive` holds each message until the program settles it or closes the queue. */
export class KvQueue<T = unknown> extends QueueRequests<T> {
  readonly #calls: Calls;
  readonly #begin: BeginCommit;
  readonly #scope: Scope;
  readonly #subscription: { topic: string; inFlightMax: number; leaseMs?: number | undefined };
  #isClosed = false;
  readonly #signal: AbortSignal | undefined;
  #link: AbortController | undefined;
  readonly #waiting = new Set<Waiting>();
  /** Unsettled messages. */
  readonly #held = new Set<Arrived>();
  /** The subset of `#held` that `receive` has not returned yet. */
  readonly #buffered = new Map<Arrived, Timer>();
  #request: (count: number) => void = () => undefined;
  #listening: Promise<void> | undefined;

  /** @internal */
  constructor(options: KvListenOptions, deps: QueueDeps) {
    super(options, deps);
    const { topic = '', signal } = options;
    this.#calls = deps.calls;
    this.#begin = deps.begin;
    this.#scope = deps.calls.scope;
    this.#subscription = { topic, inFlightMax: concurrencyOf(options), ...leaseOf(options) };
    this.#signal = signal;
  }

  /**
   * Aborts when the queue or the database closes, or with the user's signal. Created on first use, because its
   * listener keeps the queue in memory, and one that never receives is never closed.
   */
  get #end(): AbortSignal {
    if (this.#link === undefined) {
      this.#link = this.#calls.link(this.#signal);
      if (this.#isClosed) this.#link.abort();
      this.#link.signal.addEventListener('abort', () => this.#onClose());
    }
    return this.#link.signal;
  }

  /**
   * Waits for the next message, without a time limit by default. None arrives while `concurrency` messages are
   * unsettled. Rejects with the signal's reason, with the code `DEADLINE_EXCEEDED` after `timeoutMs`, or with
   * `BadResource` once the queue is closed.
   */
  async receive(options: KvCallOptions = {}): Promise<KvReceivedMessage<T>> {
    checkArguments('queue.receive', arguments, this.#scope);
    const { signal } = options;
    if (this.#end.aborted) throw this.#endReason();
    signal?.throwIfAborted();
    const [buffered] = this.#buffered.keys();
    if (buffered === undefined)
      return this.#toReceived(await this.#calls.holdProcess(this.#next(options)));
    this.#buffered.get(buffered)?.cancel();
    this.#buffered.delete(buffered);
    return this.#toReceived(buffered);
  }

  /** Receives one message per iteration. Leaving the loop closes the queue. */
  async *[Symbol.asyncIterator](): AsyncGenerator<KvReceivedMessage<T>, void, undefined> {
    try {
      while (!this.#end.aborted) yield await this.receive();
    } catch (error) {
      if (!this.#end.aborted) throw error;
    } finally {
      await this.close();
    }
  }

  /** Closes the queue, and waits until unsettled messages have been returned for redelivery. Idempotent. */
  async close(): Promise<void> {
    checkArguments('queue.close', arguments, this.#scope);
    this.#isClosed = true;
    this.#link?.abort();
    if (this.#listening !== undefined) await this.#calls.holdProcess(this.#listening);
  }

  /** Closes the queue at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #next({ signal, timeoutMs = Infinity }: KvCallOptions): Promise<Arrived> {
    return new Promise<Arrived>((resolve, reject) => {
      let timer: Timer | undefined;
      const release = (): void => {
        this.#waiting.delete(waiting);
        signal?.removeEventListener('abort', onAbort);
        timer?.cancel();
      };
      const waiting: Waiting = {
        take: (arrived) => {
          release();
          resolve(arrived);
        },
        fail: (error) => {
          release();
          reject(isError(error) ? error : new Error('aborted', { cause: error }));
        },
      };
      const cancel = (error: unknown): void => {
        waiting.fail(error);
        this.#request(0);
        if (this.#waiting.size > 0) this.#request(this.#waiting.size);
      };
      const onAbort = (): void => cancel(signal?.reason);
      this.#calls.share(signal);
      signal?.addEventListener('abort', onAbort);
      if (timeoutMs < Infinity) {
        timer = this.#calls.clock.after(timeoutMs, () =>
          cancel(notApplied('DEADLINE_EXCEEDED', `no message arrived within ${timeoutMs} ms`)),
        );
      }
      this.#waiting.add(waiting);
      if (this.#listening === undefined) this.#listen();
      else this.#request(1);
    });
  }

  #listen(): void {
    const listening = this.#calls.client.listen({
      ...this.#subscription,
      signal: this.#end,
      pull: {
        count: () => this.#waiting.size,
        onNode: (request) => {
          this.#request = request;
        },
      },
      releasedAtExit: () => Array.from(this.#buffered.keys(), ({ message }) => message.id),
      handle: (message, delivery) =>
        new Promise((settle) => this.#onArrived({ message, delivery, settle, commitCount: 0 })),
    });
    this.#listening = this.#calls.trackConsumer(listening).catch((error: unknown) => {
      // The next `receive` reconnects.
      this.#listening = undefined;
      for (const { fail } of this.#waiting) fail(error);
    });
  }

  #onArrived(arrived: Arrived): void {
    this.#calls.time?.onDelivery();
    this.#held.add(arrived);
    const [first] = this.#waiting;
    if (first !== undefined) {
      first.take(arrived);
      return;
    }
    const giveBack = (): void => {
      this.#buffered.delete(arrived);
      this.#settle(arrived, 'released');
    };
    this.#buffered.set(arrived, this.#calls.clock.after(bufferMsMax, giveBack));
  }

  #toReceived(arrived: Arrived): KvReceivedMessage<T> {
    const { message, delivery } = arrived;
    const { id, attempt, payload } = message;
    const atomic: KvMessage['atomic'] = () =>
      this.#begin(delivery, {
        begun: () => {
          arrived.commitCount += 1;
        },
        ended: (isSettled) => {
          arrived.commitCount -= 1;
          if (isSettled) this.#settle(arrived, 'acknowledged');
          else if (this.#end.aborted) this.#rejectOnClose(arrived);
        },
      });
    try {
      return {
        id,
        attempt,
        ...tickOf(message.tickMs),
        ...(message.orderingKey !== undefined && { orderingKey: message.orderingKey }),
        // The caller asserts the type.
        value: this.#calls.codec.deserialize(payload) as T,
        atomic,
        accept: async (...args) => {
          checkArguments('message.accept', args, this.#scope);
          return (await atomic().commit(...args)).ok;
        },
        reject: (...args) => {
          checkArguments('message.reject', args, this.#scope);
          const [error = ''] = args;
          this.#settle(arrived, failedWith(error));
        },
      };
    } catch (error) {
      this.#settle(arrived, failedWith(error));
      throw error;
    }
  }

  #settle(arrived: Arrived, outcome: MessageOutcome): void {
    this.#held.delete(arrived);
    arrived.settle(outcome);
  }

  /** Rejects a message after the queue has closed, unless a commit in flight may still acknowledge it. */
  #rejectOnClose(arrived: Arrived): void {
    if (this.#held.has(arrived) && arrived.commitCount === 0) this.#settle(arrived, disconnected);
  }

  #onClose(): void {
    for (const { fail } of this.#waiting) fail(this.#endReason());
    for (const [arrived, timer] of this.#buffered) {
      timer.cancel();
      this.#settle(arrived, 'released');
    }
    this.#buffered.clear();
    for (const arrived of this.#held) this.#rejectOnClose(arrived);
  }

  #endReason(): unknown {
    const isClosed = this.#isClosed || this.#calls.isClosed;
    return isClosed ? new BadResource() : this.#end.reason;
  }
}
