/**
 * Operator actions at bad moments: leadership transfers, promotions, demotions, joins, removals, replacements and wiped
 * disks. A majority of the voters always survives.
 */
import type { NodeId } from '../../../base/brand.ts';
import type { Random } from '../../../base/random.ts';
import type { Cluster } from '../cluster.ts';
import { nodeDirectory } from '../node/addresses.ts';
import { chance, pick, rotated } from '../seeded-random.ts';
import { logUniform, later, victim } from './fault.ts';
import type { FaultKind } from './fault.ts';

/** The voter limit. More members would only slow runs down. */
const membersMax = 7;

export const operatorFaults: readonly FaultKind[] = [
  {
    name: 'transfer',
    weight: 3,
    inject: (context) => {
      const host = context.cluster.leader ?? victim(context);
      context.cluster.processOn(host.number)?.transferLeadership();
      return `${host.name} is asked to transfer leadership`;
    },
  },
  {
    name: 'membership',
    weight: 4,
    inject: (context) => {
      const { cluster, random } = context;
      const { leader } = cluster;
      const process = leader === undefined ? undefined : cluster.processOn(leader.number);
      if (leader === undefined || process === undefined) return undefined;
      // The quorum must not come to depend on a host that is lost permanently.
      if (cluster.lostMembers().length > 0) return undefined;
      const { voters, learners } = process.status().membership;
      const canDemote = voters.length > 1;
      const names = (nodes: readonly NodeId[]): string =>
        nodes.map((node) => `n${cluster.view.numberOf(node)}`).join(' ');
      if (learners.length > 0 && (!canDemote || chance(random, 0.6))) {
        const nodes = some(random, learners, learners.length);
        cluster.request(async () => await process.changeMembership({ kind: 'promote', nodes }));
        return `${leader.name} is asked to promote ${names(nodes)}`;
      }
      if (!canDemote) return undefined;
      const nodes = some(random, voters, voters.length - 1);
      cluster.request(async () => await process.changeMembership({ kind: 'demote', nodes }));
      return `${leader.name} is asked to demote ${names(nodes)}`;
    },
  },
  {
    name: 'join',
    weight: 3,
    inject: ({ cluster, random }) => {
      if (memberCount(cluster) >= membersMax) return undefined;
      const staysLearner = chance(random, 0.2);
      const host = cluster.addHost({ staysLearner, replaces: undefined });
      if (host === undefined) return undefined;
      return `${host.name} joins${staysLearner ? ' as a permanent learner' : ''}`;
    },
  },
  {
    name: 'remove',
    weight: 3,
    inject: (context) => {
      const { cluster, random } = context;
      const { leader, view } = cluster;
      const process = leader === undefined ? undefined : cluster.processOn(leader.number);
      if (leader === undefined || process === undefined || !cluster.isSettled) return undefined;
      const [lost] = cluster.lostMembers();
      const target = lost ?? victim(context);
      if (!view.isMember(target.number) || (lost?.isAlive ?? false)) return undefined;
      if (view.isVoter(target.number) && view.membership.voters.length === 1) return undefined;
      const change = { kind: 'remove', member: cluster.namesakeOf(target).name } as const;
      cluster.request(async () => await process.changeCluster(change, operatorTimeoutMs));
      // The removed node keeps running, for a while or until the end.
      if (chance(random, 0.5)) {
        later(context, logUniform(random, 300, 8000), () => {
          if (view.isRemoved(target.number)) cluster.retire(target);
        });
      }
      return `${leader.name} is asked to remove ${target.name}`;
    },
  },
  {
    name: 'replace',
    weight: 3,
    inject: (context) => {
      const { cluster } = context;
      const [lost] = cluster.lostMembers();
      const target = lost ?? victim(context);
      if (!cluster.view.isVoter(target.number) || memberCount(cluster) > membersMax)
        return undefined;
      const isReplaceable =
        lost === undefined ? cluster.canLose(target) : !lost.isAlive && !cluster.hasSuccessor(lost);
      if (!isReplaceable) return undefined;
      // A node with a damaged log counts as lost too, but would restart and repair the log.
      cluster.retire(target);
      const host = cluster.addHost({
        staysLearner: false,
        replaces: cluster.namesakeOf(target).name,
      });
      if (host === undefined) return undefined;
      return `${host.name} joins to replace ${target.name}, which is lost permanently`;
    },
  },
  {
    name: 'wipe',
    weight: 2,
    inject: (context) => {
      const { cluster, random } = context;
      const host = victim(context);
      if (!cluster.view.isMember(host.number) || !cluster.canLose(host)) return undefined;
      const kept = pick(random, keptFiles);
      // That is `lost-disk`.
      if (cluster.heals && kept.length === 0) return undefined;
      cluster.wipe(host, kept);
      return `the disk of ${host.name} is wiped, except for: ${kept.join(' ')}`;
    },
  },
];

export const operatorTimeoutMs = 5000;

/** What may survive a wipe. */
const keptFiles = [
  [],
  [`${nodeDirectory}/identity`],
  [`${nodeDirectory}/identity`, `${nodeDirectory}/state/`],
];

/** Counts members and nodes that are joining. */
function memberCount({ hosts, view }: Cluster): number {
  return hosts.filter(({ number }) => !view.isRemoved(number)).length;
}

/** Picks one of `nodes` half of the time, and otherwise up to `max`. */
function some(random: Random, nodes: readonly NodeId[], max: number): readonly NodeId[] {
  const order = rotated(random, nodes);
  return order.slice(0, chance(random, 0.5) ? 1 : 1 + Math.floor(random.next() * max));
}
