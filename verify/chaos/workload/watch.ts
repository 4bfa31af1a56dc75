/** Watches the accounts of bank.ts. Each watch starts on a different node and fails over by itself. */
import { KvU64 } from '../../../client/exports.ts';
import type { Kv, KvEntryMaybe } from '../../../client/exports.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { WatchChecker } from '../checks/watch.ts';
import type { WatchedAccount } from '../checks/watch.ts';
import type { CheckResult } from '../record.ts';
import { accounts, bankTotal } from './bank.ts';
import { Loops } from './pacing.ts';
import { followStream } from './timed-store.ts';
import type { CallObserver } from './timed-store.ts';

const keys = accounts.map((account) => [account]);

type Watched = Pick<Kv, 'watch' | 'getMany'>;

export class WatchWorkload extends Loops {
  readonly #kvs: ReadonlyMap<string, Watched>;
  readonly #checker = new WatchChecker(bankTotal);

  /** Starts one watch per client in `kvs`. */
  constructor(kvs: readonly Watched[], observer: CallObserver) {
    super();
    this.#kvs = new Map(kvs.map((kv, number) => [`watch ${number + 1}`, kv]));
    for (const [name, kv] of this.#kvs) {
      this.track(followStream(async () => await this.#watch(name, kv), this.signal, observer));
    }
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
      await this.stop();
    }
  }

  async #watch(name: string, kv: Watched): Promise<void> {
    this.#checker.onBegin(name);
    for await (const state of kv.watch(keys, { signal: this.signal })) {
      this.#checker.onState(name, state.map(toAccount));
    }
    if (!this.signal.aborted) this.#checker.onSilentEnd(name);
  }
}

function toAccount({ value, versionstamp }: KvEntryMaybe<unknown>): WatchedAccount {
  return { balance: value instanceof KvU64 ? Number(value.value) : 0, versionstamp };
}
