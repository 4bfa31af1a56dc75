/** Runs bursts of concurrent transactions on one show, through the real `Kv` and any node's whole front end. */
import type { Random } from '../../../base/random.ts';
import { OutcomeUnknownError, type Kv } from '../../../client/internal/index.ts';
import type { World } from '../groups/world.ts';
import { chance, exponential, pick, streamOf } from '../seeded-random.ts';
import { bytesOf, type User } from '../workload/client.ts';
import { ignoreTransient, openRealKv, timeoutMs } from '../workload/real-clients.ts';
import { receiptKey, type BookingModel } from './booking-model.ts';
import {
  createBookingIndex,
  describeReadings,
  isIndexed,
  shows,
  transact,
} from './booking-script.ts';

const burstMs = 600;
const burstSize = 3;
/** No burst begins while this many transactions are pending, as during an outage. */
const pendingMax = 6;
const pausesMs = [0, 0, 5, 200];

type Deps = Pick<World, 'seed' | 'cluster' | 'spawn'> & {
  readonly count: (name: 'transactions committed' | 'transactions validated') => void;
};

export function hasBookings(seed: number): boolean {
  return chance(streamOf(seed, 'bookings: present'), 0.5);
}

export class BookingUsers implements User {
  readonly #model: BookingModel;
  readonly #deps: Deps;
  readonly #random: Random;
  readonly #kvs: readonly Kv[];
  #count = 0;
  #pendingCount = 0;
  #hasIndex = false;
  #isRunning = false;

  constructor(database: number, model: BookingModel, deps: Deps) {
    const random = streamOf(deps.seed, 'bookings');
    this.#model = model;
    this.#deps = deps;
    this.#random = random;
    this.#kvs = [undefined, undefined, 'booking'].map((keyPrefix) =>
      openRealKv({ database, random, keyPrefix }, deps),
    );
  }

  get isIdle(): boolean {
    return this.#pendingCount === 0;
  }

  start(): void {
    this.#isRunning = true;
    this.#deps.spawn(this.#repeat());
  }

  stop(): void {
    this.#isRunning = false;
  }

  async #repeat(): Promise<void> {
    while (this.#isRunning) {
      if (this.#pendingCount < pendingMax) this.#burst(pick(this.#random, shows));
      await this.#deps.cluster.scheduler.sleep(exponential(this.#random, burstMs));
    }
  }

  #burst(show: number): void {
    const pickKv = (): Kv => pick(this.#random, this.#kvs);
    if (isIndexed(show) && !this.#hasIndex)
      this.#launch(createBookingIndex(pickKv()).then(() => (this.#hasIndex = true)));
    else for (let at = 0; at < burstSize; at += 1) this.#launch(this.#transact(pickKv(), show));
  }

  #launch(task: Promise<unknown>): void {
    this.#pendingCount += 1;
    this.#deps.spawn(task.catch(ignoreTransient).finally(() => (this.#pendingCount -= 1)));
  }

  async #transact(kv: Kv, show: number): Promise<void> {
    const [model, random, { cluster, count }] = [this.#model, this.#random, this.#deps];
    const id = `t${(this.#count += 1)}`;
    const transaction = model.begin();
    try {
      const last = await transact(
        kv,
        { id, show, timeoutMs },
        {
          random,
          pause: async () => await cluster.scheduler.sleep(pick(random, pausesMs)),
          sign: (tx, attempt) => {
            model.onSigned(transaction, attempt);
            tx.set(receiptKey, bytesOf(attempt.id));
          },
        },
      );
      cluster.trace(undefined, () => `${last.id} returns: ${describeReadings(last.readings)}`);
      model.onReturned(transaction, last);
      count(last.hasWritten ? 'transactions committed' : 'transactions validated');
    } catch (error) {
      cluster.trace(undefined, () => `${id} fails: ${String(error)}`);
      if (!(error instanceof OutcomeUnknownError)) model.onAborted(transaction);
      throw error;
    }
  }
}
