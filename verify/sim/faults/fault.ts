/** The type of a fault kind, and helpers for injecting faults. */
import type { Random } from '../../../base/random.ts';
import type { Cluster } from '../cluster.ts';
import { between, chance, pick } from '../seeded-random.ts';
import type { Host } from '../world/host.ts';

export type FaultContext = {
  readonly cluster: Cluster;
  /** The random stream of this injection. */
  readonly random: Random;
  /** True once the fault phase has ended. */
  readonly hasEnded: () => boolean;
  /** The host that a fault of groups must hit. */
  readonly aim?: Host | undefined;
};

export type FaultKind = {
  readonly name: string;
  /** Relative frequency. */
  readonly weight: number;
  /** Injects the fault and describes it. Returns undefined if it does not apply now. */
  readonly inject: (context: FaultContext) => string | undefined;
};

/** Draws a number log-uniformly, so that small values are as common as large ones. */
export function logUniform(random: Random, minMs: number, maxMs: number): number {
  // Avoids `**`, which Node.js versions round differently: a seed must give the same run on each.
  return minMs * Math.exp(Math.log(maxMs / minMs) * random.next());
}

/** Picks a host, preferring the leader's. */
export function victim({ cluster, random }: FaultContext): Host {
  const { hosts, leader } = cluster;
  if (leader !== undefined && chance(random, 0.4)) return leader;
  return pick(random, hosts);
}

/** Draws the seed that decides what survives a crash. */
export function drawSeed(random: Random): number {
  return Math.floor(between(random, 0, 2 ** 32));
}

/** Runs `action` after a delay, unless the fault phase has ended: recovery then undoes everything itself. */
export function later(
  { cluster, hasEnded }: FaultContext,
  delayMs: number,
  action: () => void,
): void {
  cluster.scheduler.after(delayMs, () => {
    if (!hasEnded()) action();
  });
}
