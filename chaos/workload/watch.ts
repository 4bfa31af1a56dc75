/** Watches of the accounts between which `bank.ts` moves money, each of which begins at another node and goes on by itself when that fails. */
import { setTimeout as pause } from 'node:timers/promises';
import { KvU64 } from '../../client/index.ts';
import type { Kv, KvEntryMaybe } from '../../client/index.ts';
import { WatchCheck } from '../checks/watch.ts';
import type { WatchedAccount } from '../checks/watch.ts';
import type { CheckResult } from '../record.ts';
import { accounts, bankTotal } from './bank.ts';
import { insist, retryPauseMs } from './pacing.ts';
import type { CallObserver } from './timed-store.ts';

const keys = accounts.map((account) => [account]);

type Watched = Pick<Kv, 'watch' | 'getMany'>;

export class WatchLoad {
  readonly #kvs: ReadonlyMap<string, Watched>;
  readonly #observer: CallObserver;
  readonly #check = new WatchCheck(bankTotal);
  readonly #stopping = new AbortController();
  readonly #running: Promise<unknown>;

  /** One watch for each of `kvs`. */
  constructor(kvs: readonly Watched[], observer: CallObserver) {
    this.#kvs = new Map(kvs.map((kv, number) => [`watch ${number + 1}`, kv]));
    this.#observer = observer;
    this.#running = Promise.all(
      Array.from(this.#kvs, async ([name, kv]) => await this.#watch(name, kv)),
    );
  }

  /** Only when nobody moves money any more. */
  async judge(): Promise<CheckResult> {
    const [kv] = this.#kvs.values();
    const names = [...this.#kvs.keys()];
    try {
      const last = await insist('the accounts', async () => {
        const entries = await kv?.getMany(keys).catch(() => undefined);
        return entries?.map(toAccount);
      });
      const haveAllSeen = async (): Promise<true | undefined> =>
        await Promise.resolve(names.every((name) => this.#check.hasSeen(name, last)) || undefined);
      // Who was not told in time misses something, and is judged so.
      await insist('the watches', haveAllSeen).catch(() => undefined);
      return this.#check.result(names, last);
    } finally {
      this.#stopping.abort();
      await this.#running;
    }
  }

  async #watch(name: string, kv: Watched): Promise<void> {
    const { signal } = this.#stopping;
    const { now, onCall } = this.#observer;
    while (!signal.aborted) {
      const at = now();
      this.#check.onBegin(name);
      try {
        for await (const state of kv.watch(keys, { signal })) {
          this.#check.onState(name, state.map(toAccount));
        }
        if (!this.#stopping.signal.aborted) this.#check.onSilentEnd(name);
        return;
      } catch {
        // It goes on by itself unless every node has refused it.
        const failure = { kind: 'watch', transport: 'client', outcome: 'failed' } as const;
        onCall({ ...failure, at, tookMs: now() - at });
        await pause(retryPauseMs);
      }
    }
  }
}

function toAccount({ value, versionstamp }: KvEntryMaybe<unknown>): WatchedAccount {
  return { balance: value instanceof KvU64 ? Number(value.value) : 0, versionstamp };
}
