/** Runs bursts of concurrent transactions on one show, through the real `Kv` and any node's whole front end. */
import { deserializeOrThrow, serialize } from '../../../api/values/index.ts';
import type { Random } from '../../../base/random.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import { Calls, Kv, OutcomeUnknownError, sessionSender } from '../../../client/internal/index.ts';
import type { Sender } from '../../../client/internal/index.ts';
import { openClient } from '../groups/channel.ts';
import type { World } from '../groups/world.ts';
import { chance, exponential, pick, streamOf } from '../seeded-random.ts';
import { clientClock } from '../workload/client-channel.ts';
import { bytesOf, type User } from '../workload/client.ts';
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
const timeoutMs = 4000;
const pausesMs = [0, 0, 5, 200];
/** Any other error that is not retryable is a finding. */
const transientCodes: ReadonlySet<string> = new Set([
  'DEADLINE_EXCEEDED',
  'DISK_FULL',
  'GRPC',
  'INDEX_NOT_READY',
  'OUTCOME_UNKNOWN',
  'TRANSACTION_CONFLICT',
  'UPGRADE_REQUIRED',
]);

type Deps = Pick<World, 'seed' | 'cluster' | 'spawn'> & {
  readonly count: (name: 'transactions committed' | 'transactions validated') => void;
};

/** After a late upgrade, a run would show little but the version gate. */
export function hasBookings(seed: number, upgradeAtMs: number): boolean {
  return upgradeAtMs <= 5000 && chance(streamOf(seed, 'bookings: present'), 0.5);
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
    const { hosts, scheduler } = deps.cluster;
    const clock = clientClock(scheduler);
    const codec = { serialize, deserialize: deserializeOrThrow };
    const inSessions = (calls: Calls): Sender => sessionSender(calls, (task) => clock.soon(task));
    this.#model = model;
    this.#deps = deps;
    this.#random = random;
    this.#kvs = [inSessions, inSessions, withKeys].map((sender) => {
      const client = openClient({ database, random, hosts }, deps);
      return new Kv(new Calls({ timeoutMs }, { client, codec, clock, random, sender }));
    });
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

/** Like the sender of the web client, whose keys are random. */
function withKeys({ client }: Calls): Sender {
  let count = 0;
  return {
    commit: async (write, limits, onSent) => {
      onSent();
      return await client.atomicOnce(write, bytesOf(`booking ${(count += 1)}`), limits);
    },
  };
}

function ignoreTransient(error: unknown): void {
  const isTransient =
    error instanceof KvorumCallError && (error.retryable || transientCodes.has(error.code));
  if (!isTransient && !(error instanceof OutcomeUnknownError)) throw error;
}
