/** Increments one counter through the Kvorum client, which retries a write until it gets a response. */
import { KvU64 } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { checkCounter } from '../checks/counter.ts';
import type { CheckResult } from '../record.ts';
import { commitAndRecord } from './client-store.ts';
import { Loops } from './pacing.ts';
import type { CallObserver } from './timed-store.ts';

const key = ['counter'];
const pauseMs = 20;

export class CounterWorkload extends Loops {
  readonly #kvs: readonly Kv[];
  #acknowledged = 0;
  #unknown = 0;

  /** Starts one loop per client in `kvs`. */
  constructor(kvs: readonly Kv[], observer: CallObserver) {
    super();
    this.#kvs = kvs;
    for (const kv of kvs) this.repeat(async () => await this.#add(kv, observer), pauseMs);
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
    const { kind } = await commitAndRecord(kv.atomic().sum(key, 1n), 'write', observer);
    if (kind === 'committed') this.#acknowledged += 1;
    if (kind === 'unknown') this.#unknown += 1;
  }
}
