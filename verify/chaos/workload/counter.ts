/** Increments one counter through the Kvorum client, which retries a write until it gets a response. */
import { KvU64 } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { checkCounter } from '../checks/counter.ts';
import type { CheckResult } from '../record.ts';
import { resultOf } from './client-store.ts';
import { repeat } from './pacing.ts';
import { observed } from './timed-store.ts';
import type { CallObserver } from './timed-store.ts';

const key = ['counter'];
const pauseMs = 20;

export class CounterWorkload {
  readonly #kvs: readonly Kv[];
  readonly #stopping = new AbortController();
  readonly #running: Promise<unknown>;
  #acknowledged = 0;
  #unknown = 0;

  /** Starts one loop per client in `kvs`. */
  constructor(kvs: readonly Kv[], observer: CallObserver) {
    this.#kvs = kvs;
    const { signal } = this.#stopping;
    this.#running = Promise.all(
      kvs.map(
        async (kv) => await repeat(async () => await this.#add(kv, observer), { pauseMs, signal }),
      ),
    );
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async check(): Promise<CheckResult> {
    const [kv] = this.#kvs;
    const entry = await waitFor(
      'the counter',
      async () => await kv?.get(key).catch(() => undefined),
    );
    const value = entry.value instanceof KvU64 ? Number(entry.value.value) : 0;
    return checkCounter({ acknowledged: this.#acknowledged, unknown: this.#unknown, value });
  }

  async #add(kv: Kv, observer: CallObserver): Promise<void> {
    const commit = resultOf(kv.atomic().sum(key, 1n).commit());
    const { kind } = await observed(commit, { kind: 'write', transport: 'client' }, observer);
    if (kind === 'committed') this.#acknowledged += 1;
    if (kind === 'unknown') this.#unknown += 1;
  }
}
