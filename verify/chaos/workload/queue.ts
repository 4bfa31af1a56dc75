/**
 * Enqueues and handles messages through the Kvorum client. A handler increments the message's counter in the commit
 * that acknowledges it, so the counters show how often each message was handled.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { SystemClock } from '../../../base/system.ts';
import type { Kv, KvMessage } from '../../../client/index.ts';
import { AdminClient, QueueClient } from '../../../client/core/index.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { checkQueue } from '../checks/queue.ts';
import type { CheckResult } from '../record.ts';
import { resultOf } from './client-store.ts';
import { repeat, retryPauseMs } from './pacing.ts';
import { listAll, rangeOf } from './store.ts';
import type { Store } from './store.ts';
import { observed } from './timed-store.ts';
import type { CallObserver } from './timed-store.ts';

const topic = 'chaos';
const pauseMs = 40;
const concurrency = 10;
/** Five intervals, the most that a client may give, so that faults do not exhaust the attempts. */
const backoffSchedule = [500, 1000, 5000, 10_000, 10_000];
/** The last messages may have to wait for a redelivery. */
const drainMsMax = 60_000;

export type QueueOptions = {
  /** Each client both enqueues and handles. */
  readonly kvs: readonly Kv[];
  /** Used for the final read of the counters. */
  readonly stores: readonly Store[];
  readonly endpoints: readonly string[];
  readonly token: string;
};

export class QueueWorkload {
  readonly #options: QueueOptions;
  readonly #observer: CallObserver;
  readonly #sending = new AbortController();
  readonly #handling = new AbortController();
  readonly #senders: Promise<unknown>;
  readonly #handlers: Promise<unknown>;
  readonly #unknown = new Set<number>();
  readonly #notSent = new Set<number>();
  #count = 0;

  constructor(options: QueueOptions, observer: CallObserver) {
    this.#options = options;
    this.#observer = observer;
    const { signal } = this.#sending;
    const { kvs } = options;
    this.#senders = Promise.all(
      kvs.map(async (kv) => await repeat(async () => await this.#send(kv), { pauseMs, signal })),
    );
    this.#handlers = Promise.all(kvs.map(async (kv) => await this.#listen(kv)));
  }

  /** Stops enqueuing. The handlers run until `check`. */
  async stop(): Promise<void> {
    this.#sending.abort();
    await this.#senders;
  }

  async check(): Promise<CheckResult> {
    const { endpoints, token, stores } = this.#options;
    const clock = new SystemClock();
    const options = { endpoints, token, timeoutMs: 10_000 };
    const admin = new AdminClient(options, { clock });
    const queues = new QueueClient(options, { admin, clock });
    try {
      const isEmpty = async (): Promise<true | undefined> => {
        const stats = await queues.stats().catch(() => undefined);
        if (stats === undefined) return undefined;
        const own = stats.find((queue) => queue.topic === topic);
        return (own?.messages ?? 0) === 0 ? true : undefined;
      };
      await waitFor('the queue to be empty', isEmpty, { timeoutMs: drainMsMax });
      this.#handling.abort();
      await this.#handlers;
      const deadLetters = (await queues.deadLetters(topic)).length;
      const effects = new Map<number, number>();
      for await (const { key, value } of listAll(stores, rangeOf('handled/'))) {
        effects.set(Number(key.slice('handled/'.length)), Number(value));
      }
      const [count, unknown, notSent] = [this.#count, this.#unknown, this.#notSent];
      return checkQueue({ count, unknown, notSent, effects, deadLetters });
    } finally {
      this.#handling.abort();
      admin.close();
    }
  }

  async #send(kv: Kv): Promise<void> {
    const message = this.#count++;
    // Unknown until the response arrives.
    this.#unknown.add(message);
    const commit = resultOf(kv.atomic().enqueue(message, { topic, backoffSchedule }).commit());
    const { kind } = await observed(commit, { kind: 'queue', transport: 'client' }, this.#observer);
    if (kind === 'unknown') return;
    this.#unknown.delete(message);
    if (kind !== 'committed') this.#notSent.add(message);
  }

  async #listen(kv: Kv): Promise<void> {
    const { signal } = this.#handling;
    const handler = async (number: number, message: KvMessage): Promise<void> =>
      await this.#handle(number, message);
    // Restarts after any failure, because every fault heals eventually.
    const listen = async (): Promise<void> =>
      await kv.listenQueue<number>(handler, { topic, concurrency, signal }).catch(() => undefined);
    await repeat(listen, { pauseMs: retryPauseMs, signal });
  }

  /**
   * Retries until the commit succeeds or conflicts. A conflict means that an earlier attempt succeeded or another
   * handler has the message.
   */
  async #handle(number: number, message: KvMessage): Promise<void> {
    while (!this.#handling.signal.aborted) {
      const commit = resultOf(
        message
          .atomic()
          .sum([`handled/${number}`], 1n)
          .commit(),
      );
      const { kind } = await observed(
        commit,
        { kind: 'queue', transport: 'client' },
        this.#observer,
      );
      if (kind === 'committed' || kind === 'conflict') return;
      await pause(retryPauseMs);
    }
    throw new Error('the workload has stopped');
  }
}
