/**
 * A node whose data is not in the page cache. A fetch takes simulated time, during which entries are applied and
 * checkpoints are written. Its level 0 also fills up and empties, so a leader paces its proposals (K-11).
 */
import { pause } from '../../../base/clock.ts';
import type { Random } from '../../../base/random.ts';
import type { KvStateMachine } from '../../../storage/index.ts';
import { chance, exponential, pick, streamOf } from '../seeded-random.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';

export type SlowReadOptions = {
  readonly meanMs: number;
  /** The share of fetches that take `lateMs` on average, which is about the time between two checkpoints. */
  readonly lateShare: number;
  /** How often a direct lookup is allowed. At 0, apply must make none (K-9). */
  readonly directShare: number;
};

const lateMs = 60;
const msPerTable = 100;
const tablesMax = 6;

export function drawSlowReads(seed: number): SlowReadOptions | undefined {
  if (seed % 7 !== 6) return undefined;
  const random = streamOf(seed, 'slow reads');
  return {
    meanMs: pick(random, [0.2, 1, 3]),
    lateShare: pick(random, [0, 0.02]),
    directShare: pick(random, [0, 0, 0.5, 0.95]),
  };
}

/** Damage outlasts a process. */
const damagedHosts = new WeakSet<Host>();

type Deps = {
  readonly host: Host;
  readonly random: Random;
  readonly findings: Findings;
};

export class SlowReads {
  readonly #options: SlowReadOptions;
  readonly #deps: Deps;
  #isApplying = false;

  constructor(options: SlowReadOptions, deps: Deps) {
    this.#options = options;
    this.#deps = deps;
  }

  mayBlock(): boolean {
    return chance(this.#deps.random, this.#options.directShare);
  }

  countLevel0(): number {
    return Math.floor(this.#deps.host.clock.monotonic() / msPerTable) % (tablesMax + 1);
  }

  /** Reads at the start or at the end of the wait. */
  async fetch(read: () => string | undefined): Promise<string | undefined> {
    const { host, random } = this.#deps;
    const { meanMs, lateShare } = this.#options;
    const first = read();
    await pause(host.clock, exponential(random, chance(random, lateShare) ? lateMs : meanMs));
    return chance(random, 0.25) ? read() : first;
  }

  onDirectLookup(key: string): void {
    if (this.#isApplying && !damagedHosts.has(this.#deps.host))
      this.#deps.findings.report(
        'K-9',
        `apply on ${this.#deps.host.name} waits for the disk to read ${JSON.stringify(key)}`,
      );
  }

  /** Apply looks a damaged record up again, to report it. */
  onDamaged(): void {
    damagedHosts.add(this.#deps.host);
  }

  watch(machine: KvStateMachine): void {
    if (this.#options.directShare > 0) return;
    const apply = machine.apply.bind(machine);
    machine.apply = (...args) => {
      this.#isApplying = true;
      try {
        return apply(...args);
      } finally {
        this.#isApplying = false;
      }
    };
  }
}
