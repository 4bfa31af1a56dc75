/**
 * Decides which fault is injected when. Injections are numbered and each has its own random stream, so skipping one
 * does not change the others. Shrinking relies on that.
 */
import type { Cluster } from '../cluster.ts';
import { chance, exponential, pick, pickWeighted, streamOf } from '../seeded-random.ts';
import { clockFaults, diskFaults } from './disk-faults.ts';
import type { FaultKind } from './fault.ts';
import { grayFaults } from './gray-faults.ts';
import { healingFaults } from './healing-faults.ts';
import { holderFaults } from './holder-faults.ts';
import { leaderFaults } from './leader-faults.ts';
import { networkFaults } from './network-faults.ts';
import { operatorFaults } from './operator-faults.ts';
import { processFaults } from './process-faults.ts';
import { rareFaults } from './rare-faults.ts';
import { regionFaults } from './region-faults.ts';
import { timeoutFaults } from './timeout-faults.ts';

const generalKinds: readonly FaultKind[] = [
  ...networkFaults,
  ...processFaults,
  ...diskFaults,
  ...clockFaults,
  ...operatorFaults,
  ...leaderFaults,
  ...rareFaults,
  ...grayFaults,
  ...timeoutFaults,
  ...healingFaults,
];

/** These damage data or disks, which has no bearing on leases. */
const notWithRegions = new Set([
  'wrong-bits',
  'crash-in-operation',
  'sync-error',
  'write-error',
  'short-write',
  'read-error',
  'no-space',
  'bit-rot',
  'wipe',
  'misdirected-write',
  'wall-slew',
  'old-image',
]);

const kindsWithRegions: readonly FaultKind[] = [
  ...generalKinds.filter(({ name }) => !notWithRegions.has(name)),
  ...holderFaults,
  ...regionFaults,
];

export const faultKinds: readonly FaultKind[] = [...generalKinds, ...holderFaults, ...regionFaults];

export type FaultChoice = {
  /** Names of the disabled fault kinds. */
  readonly without: ReadonlySet<string>;
  /** Numbers of the injections to skip. */
  readonly skip: ReadonlySet<number>;
};

/** An injected fault. */
export type Injection = { readonly number: number; readonly kind: string };

export class FaultSchedule {
  readonly #seed: number;
  readonly #choice: FaultChoice;
  readonly #cluster: Cluster;
  readonly #meanMs: number;
  readonly #kinds: readonly FaultKind[];
  #count = 0;
  #hasEnded = false;
  readonly injections: Injection[] = [];

  constructor(seed: number, choice: FaultChoice, cluster: Cluster) {
    this.#seed = seed;
    this.#choice = choice;
    this.#cluster = cluster;
    const random = streamOf(seed, 'fault plan');
    const hasRegions = cluster.geography !== undefined;
    const kinds = hasRegions ? kindsWithRegions : generalKinds;
    // Under constant faults, no read lease would be granted.
    this.#meanMs = pick(random, hasRegions ? [700, 1500, 2500] : [300, 800, 2000, 4000]);
    // Each run uses only some kinds, because all at once would hide bugs that need a quiet moment.
    const share = pick(random, [0.15, 0.4, 0.7]);
    const some = kinds.filter(() => chance(random, share));
    this.#kinds = some.length > 0 ? some : kinds;
  }

  /** Injects faults until `end`, which also cancels the pending steps of earlier faults. */
  start(): void {
    const gap = streamOf(this.#seed, 'fault times');
    const next = (): void => {
      this.#cluster.scheduler.after(exponential(gap, this.#meanMs), () => {
        if (this.#hasEnded) return;
        this.#inject();
        next();
      });
    };
    next();
  }

  end(): void {
    this.#hasEnded = true;
  }

  #inject(): void {
    this.#count += 1;
    const number = this.#count;
    const random = streamOf(this.#seed, `strike ${number}`);
    const kind = pickWeighted(random, this.#kinds);
    const { without, skip } = this.#choice;
    if (without.has(kind.name) || skip.has(number)) return;
    const hasEnded = (): boolean => this.#hasEnded;
    const what = kind.inject({ cluster: this.#cluster, random, hasEnded });
    if (what === undefined) return;
    this.injections.push({ number, kind: kind.name });
    this.#cluster.trace(undefined, () => `fault ${number}, ${kind.name}: ${what}`);
  }
}
