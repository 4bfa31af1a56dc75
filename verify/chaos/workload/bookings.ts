/** Each round runs concurrent booking transactions on one show. Each transaction counts its commits under its own key. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../../base/random.ts';
import { KvorumCallError, OutcomeUnknownError, type Kv } from '../../../client/exports.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import {
  bookingsPrefix,
  createBookingIndex,
  pick,
  seededRandom,
  shows,
  transact,
} from '../../sim/index.ts';
import { checkBookings, findBookingViolation, type BookingOutcome } from '../checks/bookings.ts';
import type { CheckResult } from '../record.ts';
import { Loops } from './pacing.ts';

const effectsPrefix = [bookingsPrefix, 'effects'];
const roundSize = 3;
const timeoutMs = 5000;
const violationsMax = 10;
/** One show of each pair. */
const pairs = shows.filter((show) => show % 2 === 0);

type Options = {
  readonly kvs: readonly Kv[];
  readonly seed: number;
  /** Between rounds. */
  readonly pauseMs?: number;
};

export class BookingWorkload extends Loops {
  readonly violations: string[] = [];
  readonly #outcomes: BookingOutcome[] = [];
  readonly #kvs: readonly Kv[];
  readonly #random: Random;

  private constructor({ kvs, seed }: Options) {
    super();
    this.#kvs = kvs;
    this.#random = seededRandom(seed);
  }

  /** The cluster must be healthy. */
  static async start(options: Options): Promise<BookingWorkload> {
    const workload = new BookingWorkload(options);
    await workload.#retry('the index of bookings', async (kv) => {
      await createBookingIndex(kv);
      return true;
    });
    await workload.#forEachPair('moveGuest');
    workload.repeat(async () => await workload.#round(), options.pauseMs ?? 200);
    return workload;
  }

  async check(): Promise<CheckResult> {
    await this.#forEachPair('audit');
    const effects = await this.#retry('the effects of bookings', async (kv) => {
      const counts = new Map<number, number>();
      for await (const { key, value } of kv.list({ prefix: effectsPrefix }))
        counts.set(Number(key.at(-1)), Number(value));
      return counts;
    });
    return checkBookings({ outcomes: this.#outcomes, effects, violations: this.violations });
  }

  async #round(): Promise<void> {
    const show = pick(this.#random, shows);
    const kvs = Array.from({ length: roundSize }, () => pick(this.#random, this.#kvs));
    await Promise.all(kvs.map(async (kv) => await this.#transact(kv, { show })));
  }

  async #forEachPair(action: 'moveGuest' | 'audit'): Promise<void> {
    for (const show of pairs)
      await this.#retry(
        `the transaction ${action}`,
        async (kv) => (await this.#transact(kv, { show, action })) || undefined,
      );
  }

  /** Returns false if the transaction fails. */
  async #transact(
    kv: Kv,
    request: Pick<Parameters<typeof transact>[1], 'show' | 'action'>,
  ): Promise<boolean> {
    const random = this.#random;
    const number = this.#outcomes.push('unknown') - 1;
    try {
      const { hasWritten, readings } = await transact(
        kv,
        { id: `t${number}`, timeoutMs, ...request },
        {
          random,
          pause: async () => await pause(pick(random, [0, 0, 20])),
          sign: (tx) => void tx.sum([...effectsPrefix, number], 1n),
        },
      );
      this.#outcomes[number] = hasWritten ? 'committed' : 'validated';
      this.#report(findBookingViolation(readings));
      return true;
    } catch (error) {
      if (error instanceof OutcomeUnknownError) return false;
      this.#outcomes[number] = 'failed';
      if (!(error instanceof KvorumCallError)) this.#report(`a transaction threw ${String(error)}`);
      return false;
    }
  }

  async #retry<T>(what: string, probe: (kv: Kv) => Promise<T | undefined>): Promise<T> {
    return await waitFor(
      what,
      async () => await probe(pick(this.#random, this.#kvs)).catch(() => undefined),
    );
  }

  #report(violation: string | undefined): void {
    if (violation !== undefined && this.violations.length < violationsMax)
      this.violations.push(violation);
  }
}
