/** Watches the accounts of bank.ts. Each watch starts on a different node and fails over by itself. */
import { setTimeout as pause } from 'node:timers/promises';
import { KvU64 } from '../../../client/index.ts';
import type { Kv, KvEntryMaybe } from '../../../client/index.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { WatchChecker } from '../checks/watch.ts';
import type { WatchedAccount } from '../checks/watch.ts';
import type { CheckResult } from '../record.ts';
import { accounts, bankTotal } from './bank.ts';
import { retryPauseMs } from './pacing.ts';
import type { CallObserver } from './timed-store.ts';

const keys = accounts.map((account) => [account]);

type Watched = Pick<Kv, 'watch' | 'getMany'>;

export class WatchWorkload {
  readonly #kvs: ReadonlyMap<string, Watched>;
  readonly #observer: CallObserver;
  readonly #checker = new WatchChecker(bankTotal);
  readonly #stopping = new AbortController();
  readonly #running: Promise<unknown>;

  /** Starts one watch per client in `kvs`. */
  constructor(kvs: readonly Watched[], observer: CallObserver) {
    this.#kvs = new Map(kvs.map((kv, number) => [`watch ${number + 1}`, kv]));
    this.#observer = observer;
    this.#running = Promise.all(
      Array.from(this.#kvs, async ([name, kv]) => await this.#watch(name, kv)),
    );
  }

  get violations(): readonly string[] {
    return this.#checker.violations;
  }

  /** Call it only after the transfers have stopped. */
  async check(): Promise<CheckResult> {
    const [kv] = this.#kvs.values();
    const names = [...this.#kvs.keys()];
    try {
      const last = await waitFor('the accounts', async () => {
        const entries = await kv?.getMany(keys).catch(() => undefined);
        return entries?.map(toAccount);
      });
      const haveAllSeen = (): true | undefined =>
        names.every((name) => this.#checker.hasSeen(name, last)) || undefined;
      // On a timeout, the checker reports the watch that missed the final state.
      await waitFor('the watches', haveAllSeen).catch(() => undefined);
      return this.#checker.result(names, last);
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
      this.#checker.onBegin(name);
      try {
        for await (const state of kv.watch(keys, { signal })) {
          this.#checker.onState(name, state.map(toAccount));
        }
        if (!this.#stopping.signal.aborted) this.#checker.onSilentEnd(name);
        return;
      } catch {
        // The client fails over by itself, so every node has rejected the call.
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
