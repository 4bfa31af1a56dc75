/** Increments one counter through clients that retry a write until they get a response. */
import { KvU64 } from '../../../client/exports.ts';
import type { Kv } from '../../../client/exports.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { checkCounter } from '../checks/counter.ts';
import type { CheckResult } from '../record.ts';
import { commitAndRecord } from './client-store.ts';
import { Loops } from './pacing.ts';
import type { WriteResult } from './store.ts';
import type { CallObserver } from './timed-store.ts';

const pauseMs = 20;

/** Adds 1 to the counter at `[key]`. Never rejects. */
export type Adder = (key: string) => Promise<Pick<WriteResult, 'kind'>>;

export function sessionAdders(kvs: readonly Kv[], observer: CallObserver): readonly Adder[] {
  return kvs.map((kv) => (key) => commitAndRecord(kv.atomic().sum([key], 1n), 'write', observer));
}

export class CounterWorkload extends Loops {
  readonly #key: string;
  #acknowledged = 0;
  #unknown = 0;

  /** Starts one loop per adder. */
  constructor(key: string, adders: readonly Adder[], slowdown = 1) {
    super();
    this.#key = key;
    for (const add of adders) this.repeat(async () => await this.#add(add), slowdown * pauseMs);
  }

  async check(kv: Kv | undefined): Promise<CheckResult> {
    const entry = await waitFor(
      'the counter',
      async () => await kv?.get([this.#key]).catch(() => undefined),
    );
    const value = entry.value instanceof KvU64 ? Number(entry.value.value) : 0;
    return checkCounter({ acknowledged: this.#acknowledged, unknown: this.#unknown, value });
  }

  async #add(add: Adder): Promise<void> {
    const { kind } = await add(this.#key);
    if (kind === 'committed') this.#acknowledged += 1;
    if (kind === 'unknown') this.#unknown += 1;
  }
}
