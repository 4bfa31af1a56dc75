/** Faults of one host or its whole Raft group. They come at random, and at the steps of a move. */
import type { Cluster } from '../cluster.ts';
import { chance, pick } from '../seeded-random.ts';
import type { Host } from '../world/host.ts';
import { drawSeed, later, logUniform, type FaultContext, type FaultKind } from './fault.ts';
import { allPairs, blockFor } from './network-faults.ts';
import { operatorTimeoutMs } from './operator-faults.ts';
import { startAgain } from './process-faults.ts';

/** Longer than a source waits for an activation and then for an abort. */
export const outageMs = 65_000;

/** Leaves spare hosts for the repairs at the end of a run. */
const spareHostsMin = 3;

function kindOf(
  name: string,
  weight: number,
  inject: (context: FaultContext, host: Host, group: readonly Host[]) => string | undefined,
): FaultKind {
  return {
    name,
    weight,
    inject: (context) => {
      const { cluster, random, aim = pick(random, cluster.hosts) } = context;
      return inject(context, aim, cluster.groups[cluster.groupOf(aim)] ?? []);
    },
  };
}

export const groupCrash = kindOf('group-crash', 4, (context, host, group) => {
  const { cluster, random } = context;
  const hosts = (chance(random, 0.3) ? group : [host]).filter(({ isAlive }) => isAlive);
  const crash = chance(random, 0.5) ? 'process crash' : 'power loss';
  for (const each of hosts) {
    cluster.crash(each, crash, drawSeed(random));
    later(context, logUniform(random, 5, 2000), () => startAgain(context, each));
  }
  return hosts.length === 0 ? undefined : `${hosts.map(({ name }) => name).join(' ')}: ${crash}`;
});

/** Separates the group from the others, the host from everything, or the host from its own group only. */
export const groupPartition = kindOf('group-partition', 4, (context, host, group) => {
  const { cluster, random } = context;
  const inside = chance(random, 0.5) ? group : [host];
  const within = inside.length < group.length && chance(random, 0.5) ? group : cluster.hosts;
  const direction = pick(random, ['both', 'both', 'in', 'out']);
  const links = allPairs(context).filter(
    ([from, to]) =>
      has(within, from) &&
      has(within, to) &&
      has(inside, from) !== has(inside, to) &&
      direction !== (has(inside, from) ? 'in' : 'out'),
  );
  return blockFor(context, links, chance(random, 0.05) ? outageMs : logUniform(random, 100, 3000));
});

/** The longest form of `groupPartition`: nothing leaves the group. */
export const groupOutage = kindOf(groupPartition.name, 1, (context, _host, group) =>
  blockFor(
    context,
    allPairs(context).filter(([from, to]) => has(group, from) && !has(group, to)),
    outageMs,
  ),
);

/** The host's acknowledgements still arrive, so an entry commits, and it does not learn that. */
export const groupDeaf = kindOf('group-deaf', 1, (context, { number }) =>
  blockFor(
    context,
    allPairs(context).filter(([, to]) => to === number),
    logUniform(context.random, 200, 800),
  ),
);

/** The aimed form of the fault `reset`. */
export const groupReset = kindOf('reset', 1, ({ cluster }, host, group) => {
  for (const other of cluster.hosts)
    if (!group.includes(other)) cluster.network.reset(other.number, host.number);
  return `streams between ${host.name} and other groups are reset`;
});

/** Adds, removes or replaces a member. A lost member is replaced first, so that no quorum depends on that member. */
export const groupMembers = kindOf('group-members', 12, ({ cluster, random }, host) => {
  const group = cluster.groupOf(host);
  const view = cluster.viewOf(group);
  const process = cluster.processOn(host.number);
  if (
    !cluster.isGroupSettled(group) ||
    cluster.allHosts.length - cluster.hosts.length <= spareHostsMin
  )
    return undefined;
  const [lost] = cluster.lostMembers(group);
  if (lost !== undefined) return replaceMember(cluster, lost);
  if (process === undefined || !view.isVoter(host.number)) return undefined;
  if (cluster.canLose(host) && chance(random, 0.5)) return replaceMember(cluster, host);
  if (view.membership.voters.length <= pick(random, [1, 2, 3])) {
    const added = cluster.addHost({ staysLearner: false, replaces: undefined }, group);
    return `${added?.name} joins the group of ${host.name}`;
  }
  const change = { kind: 'remove', member: host.name } as const;
  cluster.request(async () => await process.changeCluster(change, operatorTimeoutMs));
  return `${host.name} is asked to remove itself, and keeps running`;
});

export function replaceMember(cluster: Cluster, host: Host): string {
  cluster.retire(host);
  const added = cluster.addHost(
    { staysLearner: false, replaces: host.name },
    cluster.groupOf(host),
  );
  return `${added?.name} joins to replace ${host.name}, which is lost permanently`;
}

export const groupFaults: readonly FaultKind[] = [
  groupCrash,
  groupPartition,
  groupDeaf,
  kindOf('group-pause', 1, ({ random }, host) => {
    const forMs = logUniform(random, 50, 2500);
    host.pause(forMs);
    return `${host.name} pauses for ${forMs.toFixed(0)} ms`;
  }),
  kindOf('group-transfer', 1, ({ cluster }, host, group) => {
    const process = cluster.processOn(host.number);
    if (group.length === 1 || process?.leadership().role !== 'leader') return undefined;
    host.enter(0, () => process.transferLeadership());
    return `${host.name} transfers leadership`;
  }),
  kindOf('group-clock', 1, (context, host, group) => {
    const { random } = context;
    const stepMs = pick(random, [-1, 1]) * Math.floor(logUniform(random, 100, 3000));
    const shift = (ms: number): void => {
      for (const each of group) each.wallOffsetMs += ms;
    };
    shift(stepMs);
    later(context, logUniform(random, 200, 2000), () => shift(-stepMs));
    return `the wall clocks in the group of ${host.name} jump by ${stepMs} ms, and later back`;
  }),
];

function has(hosts: readonly Host[], number: number): boolean {
  return hosts.some((host) => host.number === number);
}
