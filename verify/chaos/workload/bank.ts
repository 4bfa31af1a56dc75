/** The bank workload: clients transfer money between accounts with checked commits, and read all balances. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../../base/random.ts';
import { seededRandom } from '../../sim/index.ts';
import type { Mutation } from '../../sim/linearizability/index.ts';
import { BankChecker } from '../checks/bank.ts';
import type { CheckResult } from '../record.ts';
import { checkFor, pickTwo } from './key-space.ts';
import { Loops } from './pacing.ts';
import { listWithRetry, rangeOf } from './store.ts';
import type { Store } from './store.ts';
import { pickStore } from './timed-store.ts';
import type { TimedStore } from './timed-store.ts';

export const accounts: readonly string[] = Array.from(
  { length: 8 },
  (_, number) => `bank/${number}`,
);
const openingBalance = 100;
export const bankTotal = accounts.length * openingBalance;
const tellers = 3;
const pauseMs = 20;

type Options = {
  readonly stores: readonly TimedStore[];
  readonly seed: number;
  readonly slowdown?: number;
};

export class BankWorkload extends Loops {
  readonly #stores: readonly TimedStore[];
  readonly #checker = new BankChecker({ accounts: accounts.length, total: bankTotal });

  constructor({ stores, seed, slowdown = 1 }: Options) {
    super();
    this.#stores = stores;
    this.track(this.#run(seed, slowdown));
  }

  get violations(): readonly string[] {
    return this.#checker.violations;
  }

  async check(): Promise<CheckResult> {
    for (const store of this.#stores) this.#onScan(await listWithRetry([store], rangeOf('bank/')));
    return this.#checker.result();
  }

  async #run(seed: number, slowdown: number): Promise<void> {
    const random = seededRandom(seed);
    while (!this.signal.aborted && !(await this.#open(pickStore(random, this.#stores))))
      await pause(pauseMs);
    for (let teller = 0; teller < tellers; teller += 1) {
      const own = seededRandom(seed * 1000 + teller);
      this.repeat(async () => await this.#work(own), slowdown * pauseMs);
    }
  }

  /** Returns true once the accounts exist. */
  async #open(store: Store): Promise<boolean> {
    const result = await store.atomic({
      checks: accounts.map((key) => ({ key })),
      mutations: accounts.map((key) => ({ kind: 'set', key, value: openingBalance })),
    });
    // A conflict means that an earlier attempt with an unknown outcome succeeded.
    return result.kind === 'committed' || result.kind === 'conflict';
  }

  async #work(random: Random): Promise<void> {
    const store = pickStore(random, this.#stores);
    if (random.next() < 0.5) {
      const result = await store.list(rangeOf('bank/'));
      if (result.kind === 'read') this.#onScan(result.entries);
    } else await this.#transfer(store, random);
  }

  async #transfer(store: Store, random: Random): Promise<void> {
    const [from, to] = pickTwo(random, accounts);
    const result = await store.get([from, to]);
    if (result.kind === 'failed') return;
    const balance = Number(result.entries.find(({ key }) => key === from)?.value ?? 0);
    const amount = Math.floor(random.next() * (balance + 1));
    const mutations: readonly Mutation[] = [
      { kind: 'set', key: from, value: balance - amount },
      { kind: 'sum', key: to, operand: amount },
    ];
    // Only the debited account needs a check, because the credit is a sum.
    const { kind } = await store.atomic({ checks: [checkFor(from, result.entries)], mutations });
    if (kind === 'committed') this.#checker.onTransfer();
  }

  #onScan(entries: readonly { readonly value: string | number }[]): void {
    this.#checker.onScan(entries.map(({ value }) => Number(value)));
  }
}
