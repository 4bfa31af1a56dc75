/** Clients that add 1 to one counter through the package's client, which sends a write again until it has an answer. */
import { KvU64 } from '../../client/index.ts';
import type { Kv } from '../../client/index.ts';
import { judgeCounter } from '../checks/counter.ts';
import type { CheckResult } from '../record.ts';
import { answerOf } from './client-store.ts';
import { insist, repeat } from './pacing.ts';
import { observed } from './timed-store.ts';
import type { CallObserver } from './timed-store.ts';

const key = ['counter'];
const pauseMs = 20;

export class CounterLoad {
  readonly #kvs: readonly Kv[];
  readonly #stopping = new AbortController();
  readonly #running: Promise<unknown>;
  #acknowledged = 0;
  #unknown = 0;

  /** One client for each of `kvs`. */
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

  async judge(): Promise<CheckResult> {
    const [kv] = this.#kvs;
    const entry = await insist(
      'the counter',
      async () => await kv?.get(key).catch(() => undefined),
    );
    const value = entry.value instanceof KvU64 ? Number(entry.value.value) : 0;
    return judgeCounter({ acknowledged: this.#acknowledged, unknown: this.#unknown, value });
  }

  async #add(kv: Kv, observer: CallObserver): Promise<void> {
    const commit = answerOf(kv.atomic().sum(key, 1n).commit());
    const { kind } = await observed(commit, { kind: 'write', transport: 'client' }, observer);
    if (kind === 'committed') this.#acknowledged += 1;
    if (kind === 'unknown') this.#unknown += 1;
  }
}
