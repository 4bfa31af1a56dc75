/**
 * Looks for stale reads under read leases. The registers of key-space.ts nearly always have a write in flight, so a
 * holder waits before it reads them. These counters are written rarely enough to be read at once.
 *
 * Each node is asked for a counter at a steady rate, and all nodes as soon as an increment is acknowledged.
 */
import { pick, seededRandom } from '../../sim/index.ts';
import { checkFreshReads } from '../checks/fresh-reads.ts';
import type { CheckResult } from '../record.ts';
import { Loops } from './pacing.ts';
import type { Store } from './store.ts';

const counterCount = 8;
const writerCount = 3;
const writePauseMs = 100;
const readPauseMs = 50;
const staleReportsMax = 10;

type Counter = {
  readonly key: string;
  acknowledged: number;
  /** The highest value that the counter is known to have reached. */
  known: number;
};

export class FreshReadsWorkload extends Loops {
  readonly #nodes: readonly Store[];
  readonly violations: string[] = [];
  #reads = 0;

  /** `nodes` has one store per node, without failover. */
  constructor(nodes: readonly Store[], seed: number) {
    super();
    this.#nodes = nodes;
    const random = seededRandom(seed);
    const counters = Array.from({ length: counterCount }, (_, at): Counter => {
      return { key: `fresh/${at}`, acknowledged: 0, known: 0 };
    });
    const write = async (): Promise<void> =>
      await this.#increment(pick(random, nodes), pick(random, counters));
    this.repeat(() => this.#readEverywhere(pick(random, counters)), readPauseMs);
    for (let writer = 0; writer < writerCount; writer += 1) this.repeat(write, writePauseMs);
  }

  check(): CheckResult {
    return checkFreshReads({ reads: this.#reads, stale: this.violations });
  }

  async #increment(store: Store, counter: Counter): Promise<void> {
    const mutations = [{ kind: 'sum', key: counter.key, operand: 1 }] as const;
    if ((await store.atomic({ checks: [], mutations })).kind !== 'committed') return;
    counter.acknowledged += 1;
    counter.known = Math.max(counter.known, counter.acknowledged);
    this.#readEverywhere(counter);
  }

  /** Does not wait, so that a node that hangs delays no read of another. The call timeout bounds the reads in flight. */
  #readEverywhere(counter: Counter): void {
    for (const [position, store] of this.#nodes.entries()) {
      this.track(this.#read(store, counter, `node ${position + 1}`));
    }
  }

  async #read(store: Store, counter: Counter, node: string): Promise<void> {
    const { key, known } = counter;
    const result = await store.get([key]);
    if (result.kind !== 'read') return;
    const value = Number(result.entries[0]?.value ?? 0);
    this.#reads += 1;
    counter.known = Math.max(counter.known, value);
    if (value < known && this.violations.length < staleReportsMax) {
      this.violations.push(`${node} read ${key} as ${value} after it had reached ${known}`);
    }
  }
}
