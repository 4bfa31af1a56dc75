/**
 * Enqueues and handles messages through the Kvorum client. A handler increments the message's counter in the commit
 * that acknowledges it, so the counters show how often each message was handled. Some messages have an ordering key,
 * and that commit also records their turn.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { SystemClock } from '../../../base/system.ts';
import type { Kv, KvMessage } from '../../../client/exports.ts';
import { AdminClient, QueueClient } from '../../../client/core/index.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { checkQueueOrder, type Handled } from '../checks/queue-order.ts';
import { checkQueue } from '../checks/queue.ts';
import type { CheckResult } from '../record.ts';
import { commitAndRecord } from './client-store.ts';
import { Loops, retryPauseMs } from './pacing.ts';
import { listAll, rangeOf } from './store.ts';
import type { Store } from './store.ts';
import type { CallObserver } from './timed-store.ts';

const topic = 'chaos';
const pauseMs = 40;
const concurrency = 10;
/** Five intervals, the most that a client may give, so that faults do not exhaust the attempts. */
const backoffSchedule = [500, 1000, 5000, 10_000, 10_000];
/** The last messages may have to wait for a redelivery. */
const drainMsMax = 60_000;
/** In each round of messages, the first few share an ordering key. The very first is delayed, so the others could overtake it. */
const ordered = { round: 16, count: 4, keys: 16, delayMs: 300 };

export type QueueOptions = {
  /** Each client both enqueues and handles. */
  readonly kvs: readonly Kv[];
  /** Used for the final read of the counters. */
  readonly stores: readonly Store[];
  readonly endpoints: readonly string[];
  readonly token: string;
  /** Multiplies the pause between the messages of one client. */
  readonly slowdown?: number;
};

/** `stop` ends the enqueuing. The handlers run until `check`. */
export class QueueWorkload extends Loops {
  readonly #options: QueueOptions;
  readonly #observer: CallObserver;
  readonly #handling = new Loops();
  readonly #unknown = new Set<number>();
  readonly #notSent = new Set<number>();
  #count = 0;

  constructor(options: QueueOptions, observer: CallObserver) {
    super();
    this.#options = options;
    this.#observer = observer;
    for (const kv of options.kvs) {
      this.repeat(async () => await this.#send(kv), (options.slowdown ?? 1) * pauseMs);
      // Restarts after any failure, because every fault heals eventually.
      this.#handling.repeat(async () => await this.#listen(kv), retryPauseMs);
    }
  }

  async check(): Promise<CheckResult> {
    const { endpoints, token, stores } = this.#options;
    let deadLetters: number;
    try {
      deadLetters = await drainQueue({ endpoints, token }, topic, drainMsMax);
    } finally {
      await this.#handling.stop();
    }
    const [count, unknown, notSent] = [this.#count, this.#unknown, this.#notSent];
    return checkQueue({ count, unknown, notSent, effects: await readEffects(stores), deadLetters });
  }

  /** Call after `check`. */
  async checkOrder(): Promise<CheckResult> {
    const handled: Handled[] = [];
    for await (const { key, versionstamp = '' } of listAll(
      this.#options.stores,
      rangeOf('turn/'),
    )) {
      const [, orderingKey = '', id = ''] = key.split('/');
      handled.push({ orderingKey, id, versionstamp });
    }
    return checkQueueOrder(handled);
  }

  async #send(kv: Kv): Promise<void> {
    const message = this.#count++;
    // Unknown until the response arrives.
    this.#unknown.add(message);
    const operation = kv.atomic().enqueue(message, { topic, backoffSchedule, ...orderOf(message) });
    const { kind } = await commitAndRecord(operation, 'queue', this.#observer);
    if (kind === 'unknown') return;
    this.#unknown.delete(message);
    if (kind !== 'committed') this.#notSent.add(message);
  }

  async #listen(kv: Kv): Promise<void> {
    const { signal } = this.#handling;
    const handler = async (number: number, message: KvMessage): Promise<void> =>
      await this.#handle(number, message);
    await kv.listenQueue<number>(handler, { topic, concurrency, signal }).catch(() => undefined);
  }

  /**
   * Retries until the commit succeeds or conflicts. A conflict means that an earlier attempt succeeded or another
   * handler has the message.
   */
  async #handle(number: number, message: KvMessage): Promise<void> {
    while (!this.#handling.signal.aborted) {
      const operation = message.atomic().sum([`handled/${number}`], 1n);
      const order = orderOf(number);
      if (order !== undefined) operation.sum([`turn/${order.orderingKey}/${message.id}`], 1n);
      const { kind } = await commitAndRecord(operation, 'queue', this.#observer);
      if (kind === 'committed' || kind === 'conflict') return;
      await pause(retryPauseMs);
    }
    throw new Error('the workload has stopped');
  }
}

function orderOf(
  number: number,
): { readonly orderingKey: string; readonly delay: number } | undefined {
  const position = number % ordered.round;
  if (position >= ordered.count) return undefined;
  const orderingKey = `k${Math.floor(number / ordered.round) % ordered.keys}`;
  return { orderingKey, delay: position === 0 ? ordered.delayMs : 0 };
}

/** Waits until the queue `name` is empty, and returns the number of its dead letters. */
export async function drainQueue(
  target: { readonly endpoints: readonly string[]; readonly token?: string },
  name: string,
  timeoutMs: number,
): Promise<number> {
  const clock = new SystemClock();
  const options = { ...target, timeoutMs: 10_000 };
  const admin = new AdminClient(options, { clock });
  const queues = new QueueClient(options, { admin, clock });
  const isEmpty = async (): Promise<true | undefined> => {
    const stats = await queues.stats().catch(() => undefined);
    return stats?.every(({ messages }) => messages === 0) === true || undefined;
  };
  try {
    await waitFor('the queue to be empty', isEmpty, { timeoutMs });
    return (await queues.deadLetters(name)).length;
  } finally {
    admin.close();
  }
}

/** Returns how often each message was handled. */
export async function readEffects(stores: readonly Store[]): Promise<ReadonlyMap<number, number>> {
  const effects = new Map<number, number>();
  for await (const { key, value } of listAll(stores, rangeOf('handled/'))) {
    effects.set(Number(key.slice('handled/'.length)), Number(value));
  }
  return effects;
}
