/**
 * Decides which fault is injected when. Injections are numbered and each has its own random stream, so skipping one
 * does not change the others. Shrinking relies on that.
 */
import type { Cluster } from '../cluster.ts';
import { chance, exponential, pick, pickWeighted, streamOf } from '../seeded-random.ts';
import { clockFaults, diskFaults } from './disk-faults.ts';
import type { FaultContext, FaultKind } from './fault.ts';
import { grayFaults } from './gray-faults.ts';
import { groupFaults, groupMembers } from './group-faults.ts';
import { healingFaults } from './healing-faults.ts';
import { holderFaults } from './holder-faults.ts';
import { leaderFaults } from './leader-faults.ts';
import { logFaults } from './log-faults.ts';
import { networkFaults } from './network-faults.ts';
import { operatorFaults } from './operator-faults.ts';
import { processFaults } from './process-faults.ts';
import { rareFaults } from './rare-faults.ts';
import { regionFaults } from './region-faults.ts';
import { slowApply } from './slow-apply.ts';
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

const kindsWithGroups: readonly FaultKind[] = [
  ...networkFaults.filter(({ name }) => name !== 'left-behind'),
  ...processFaults,
  ...groupFaults,
];

/** A run with groups has all of these, or none. */
const damageInGroups: readonly FaultKind[] = [
  ...diskFaults.map((kind) => (kind.name === 'bit-rot' ? { ...kind, weight: 6 } : kind)),
  ...rareFaults.filter(({ name }) => name === 'misdirected-write'),
  ...logFaults,
  groupMembers,
];

export const faultKinds: readonly FaultKind[] = [
  ...generalKinds,
  ...holderFaults,
  ...regionFaults,
  ...logFaults,
  slowApply,
  ...groupFaults,
  groupMembers,
];

/** Aimed faults have their own numbers, so that they do not shift those of the others. */
const aimedNumbersStart = 100_000;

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
  #aimedCount = 0;
  #hasEnded = false;
  readonly injections: Injection[] = [];

  /** `staged` names the kinds to use instead of those that the seed draws. */
  constructor(seed: number, choice: FaultChoice, cluster: Cluster, staged?: readonly string[]) {
    this.#seed = seed;
    this.#choice = choice;
    this.#cluster = cluster;
    const random = streamOf(seed, 'fault plan');
    const hasRegions = cluster.geography !== undefined;
    const hasGroups = cluster.groups.length > 0;
    const kinds = hasGroups ? kindsWithGroups : hasRegions ? kindsWithRegions : generalKinds;
    // Under constant faults, no read lease would be granted, and no move would end.
    this.#meanMs = pick(
      random,
      hasRegions || hasGroups ? [700, 1500, 2500] : [300, 800, 2000, 4000],
    );
    // Each run uses only some kinds, because all at once would hide bugs that need a quiet moment.
    const share = pick(random, [0.15, 0.4, 0.7]);
    const some = kinds.filter(({ name }) => staged?.includes(name) ?? chance(random, share));
    const rot = hasRegions || !cluster.hasLogRot ? [] : hasGroups ? damageInGroups : logFaults;
    const added = cluster.hasSlowApply ? [...rot, slowApply] : rot;
    this.#kinds = [
      ...(some.length > 0 || staged !== undefined ? some : kinds),
      ...added.filter(({ name }) => staged?.includes(name) ?? true),
    ];
  }

  /** Injects faults until `end`, which also cancels the pending steps of earlier faults. */
  start(): void {
    const gap = streamOf(this.#seed, 'fault times');
    const next = (): void => {
      this.#cluster.scheduler.after(exponential(gap, this.#meanMs), () => {
        if (this.#hasEnded) return;
        this.#count += 1;
        this.#inject(this.#count, this.#kinds);
        next();
      });
    };
    if (this.#kinds.length > 0) next();
  }

  end(): void {
    this.#hasEnded = true;
  }

  /** Injects a fault now, at this host. Returns false if it is disabled or does not apply. */
  aim(kind: FaultKind, aim: FaultContext['aim']): boolean {
    this.#aimedCount += 1;
    return !this.#hasEnded && this.#inject(aimedNumbersStart + this.#aimedCount, [kind], aim);
  }

  #inject(number: number, kinds: readonly FaultKind[], aim?: FaultContext['aim']): boolean {
    const random = streamOf(this.#seed, `strike ${number}`);
    const kind = pickWeighted(random, kinds);
    const { without, skip } = this.#choice;
    if (without.has(kind.name) || skip.has(number)) return false;
    const hasEnded = (): boolean => this.#hasEnded;
    const what = kind.inject({ cluster: this.#cluster, random, hasEnded, aim });
    if (what === undefined) return false;
    this.injections.push({ number, kind: kind.name });
    this.#cluster.trace(undefined, () => `fault ${number}, ${kind.name}: ${what}`);
    return true;
  }
}
