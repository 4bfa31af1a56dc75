/** Restarts with another election timeout, while leases run that rest on the old one (E-12, Q-13). */
import { between, chance, pick } from '../seeded-random.ts';
import { longestFactor } from '../timeouts.ts';
import type { Host } from '../world/host.ts';
import { drawSeed, later, logUniform, victim } from './fault.ts';
import type { FaultContext, FaultKind } from './fault.ts';
import { blockFor, linksOf } from './network-faults.ts';
import { startAgain } from './process-faults.ts';

/** Of the planned timeout. With the shortest, a restart and an election fit into an old lease. */
const shortestFactor = 0.2;
const factors = [shortestFactor, shortestFactor, 0.5, 1, 1.5, longestFactor];

export const timeoutFaults: readonly FaultKind[] = [
  {
    name: 'new-timeout',
    weight: 3,
    inject: (context) => {
      const { cluster, random } = context;
      const ms = pick(random, factors) * cluster.timeouts.plannedMs;
      const hosts = chance(random, 0.3) ? [victim(context)] : votersOf(context);
      const apartMs = chance(random, 0.6) ? 0 : logUniform(random, 10, 2000);
      // These keep their read leases, because they learn of no new leader.
      const holders = cluster.holders.filter((host) => !hosts.includes(host));
      if (chance(random, 0.5)) blockFor(context, linksOf(context, holders));
      hosts.forEach((host, position) => {
        later(context, position * apartMs, () => restart(context, host, ms));
      });
      const names = hosts.map(({ name }) => name).join(' ');
      return `${names} restart with an election timeout of ${ms} ms, ${apartMs.toFixed(0)} ms apart`;
    },
  },
  {
    name: 'short-promises',
    weight: 2,
    inject: (context) => {
      const { cluster, random } = context;
      const { leader, timeouts } = cluster;
      const followers = votersOf(context).filter((host) => host !== leader);
      if (leader === undefined || followers.length === 0) return undefined;
      const ms = shortestFactor * timeouts.plannedMs;
      for (const host of followers) restart(context, host, ms);
      later(context, between(random, 0, 3) * timeouts.plannedMs, () => {
        blockFor(context, linksOf(context, [leader]), 2 * timeouts.plannedMs);
        // Only a node that has forgotten the leader's timeout campaigns after its own (E-19).
        restart(context, pick(random, followers), ms);
      });
      return `all voters but ${leader.name} restart with an election timeout of ${ms} ms, and then lose contact with it`;
    },
  },
];

function votersOf({ cluster }: FaultContext): readonly Host[] {
  return cluster.working.filter(({ number }) => cluster.view.isVoter(number));
}

function restart(context: FaultContext, host: Host, electionTimeoutMs: number): void {
  const { cluster, random } = context;
  cluster.crash(host, chance(random, 0.5) ? 'process crash' : 'power loss', drawSeed(random));
  cluster.timeouts.set(host, electionTimeoutMs);
  startAgain(context, host);
}
