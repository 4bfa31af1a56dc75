/** Stages for mutants and scenarios that few seeds reach by chance. */
import type { Cluster } from '../../../verify/sim/cluster.ts';
import { bothWays } from '../../../verify/sim/faults/network-faults.ts';
import { soon, uncached, type Plan } from '../../../verify/sim/plan.ts';
import type { GrayStage, Stage } from '../../../verify/sim/stage.ts';
import type { Host } from '../../../verify/sim/world/host.ts';

type Changes = Partial<Omit<Plan, 'node' | 'regions'>> & {
  readonly node?: Partial<Plan['node']>;
  readonly regions?: Partial<Plan['regions']>;
};

/** Three voters with fast reads at the latest cluster version, with `changes`. */
export function planWith({ node, regions, ...changes }: Changes = {}): (drawn: Plan) => Plan {
  return (drawn) => ({
    ...drawn,
    initialCount: 3,
    upgradeAtMs: 0,
    ...changes,
    node: { ...drawn.node, slowReads: undefined, ...node },
    ...(drawn.regions && { regions: { ...drawn.regions, ...regions } }),
  });
}

/** Only these faults, under clients that call often. */
export function underFaults(faults: readonly string[], changes: Changes = {}): Stage {
  return { faults, plan: planWith({ thinkMs: 100, ...changes }) };
}

/** Only this gray failure. */
export function underGray(
  failure: string,
  victim: GrayStage['victim'],
  restarted: GrayStage['restarted'] = 'nothing',
): Stage {
  return { faults: [], gray: { failure, victim, restarted }, plan: planWith({ thinkMs: 900 }) };
}

/** A voter in each of three regions with read leases. The region of n1 is preferred for the leader. */
export function inThreeRegions(changes: Changes = {}): (drawn: Plan) => Plan {
  return (drawn) => {
    const names = ['us', 'eu', 'asia'];
    const geography = {
      regions: names,
      positions: drawn.clockRates.map((_, host) => host % names.length),
      roundTripsMs: names.map((from) => names.map((to) => (from === to ? 0 : 10))),
    };
    const placement = { leaderRegions: ['us'], readLeaseRegions: names };
    const regions = { geography, placement, replicaCount: 0 };
    return planWith({ thinkMs: 900, ...changes, regions })(drawn);
  };
}

export const slowPreferredLeader: Stage = {
  ...underGray('slow-sync', 'the leader'),
  plan: inThreeRegions(),
};

/** A follower returns and needs a snapshot, while a change of the membership cannot commit without it. */
export const snapshotDuringChange: Stage = {
  ...underFaults([], { node: { replaceDeadAfterMs: undefined, core: uncached, compaction: soon } }),
  script: async (cluster) => {
    const { scheduler, hosts, view } = cluster;
    await scheduler.sleep(3000);
    const { leader } = cluster;
    const [away, hung] = hosts.filter((host) => host !== leader);
    cluster.crash(away, 'process crash', 0);
    await scheduler.sleep(4000);
    hung.hangDisk();
    const nodes = view.membership.voters.filter((id) => view.numberOf(id) === away.number);
    const process = cluster.processOn(leader.number);
    cluster.request(async () => await process.changeMembership({ kind: 'demote', nodes }));
    cluster.start(away);
    await scheduler.sleep(2000);
    hung.resumeDisk();
  },
};

/** One leader after another pauses until just after its followers may elect the next. */
export const pausedLeaders: Stage = {
  ...underFaults([]),
  script: (cluster) => {
    for (let second = 2; second < 14; second += 1)
      cluster.scheduler.after(second * 1000, () =>
        cluster.leader?.pause(1.3 * cluster.timeouts.plannedMs),
      );
  },
};

/** Partitions `host` from the other hosts until `action` ends. */
async function whileIsolated(
  { hosts, network }: Cluster,
  host: Host,
  action: (others: readonly Host[]) => Promise<void>,
): Promise<void> {
  const others = hosts.filter((other) => other !== host);
  const links = others.flatMap(({ number }) => bothWays(number, host.number));
  for (const [from, to] of links) network.block(from, to);
  await action(others);
  for (const [from, to] of links) network.unblock(from, to);
}

/** A partitioned node falls behind, and is then the only node that clients can reach. */
export const onlyStaleNode: Stage = {
  ...underFaults([], { node: { replaceDeadAfterMs: undefined } }),
  script: async (cluster) => {
    const { scheduler, hosts } = cluster;
    await scheduler.sleep(2000);
    await whileIsolated(cluster, hosts[0], async (others) => {
      await scheduler.sleep(4000);
      for (const host of others) cluster.crash(host, 'process crash', 0);
      await scheduler.sleep(6000);
    });
  },
};

/** A deposed leader refuses forwarded writes while their next attempts wait for the disks of the other nodes. */
export const lateRefusals: Stage = {
  ...underFaults([], {
    clientCount: 6,
    sessionOfClient: [],
    node: { replaceDeadAfterMs: undefined },
  }),
  script: async (cluster) => {
    const { scheduler, hosts } = cluster;
    while (scheduler.now < 10_000) {
      await scheduler.sleep(1500);
      const { leader = hosts[0] } = cluster;
      const hasNewCommit = (): boolean => {
        const status = cluster.leader && cluster.processOn(cluster.leader.number).status();
        return cluster.leader !== leader && status?.commitIndex >= status?.lastIndex;
      };
      await whileIsolated(cluster, leader, async () => {
        for (let ms = 0; ms < 2000 && !hasNewCommit(); ms += 0.2) await scheduler.sleep(0.2);
      });
      for (const host of hosts) if (host !== leader) host.hangDisk();
      await scheduler.sleep(200);
      for (const host of hosts) if (host !== leader) host.resumeDisk();
    }
  },
};

/** Logs rot, with seldom checkpoints, so that most damaged entries are still needed. */
export const rottingLogs: Stage = underFaults(['log-rot'], {
  clientCount: 2,
  thinkMs: 300,
  node: { hasLogRot: true, checkpointIntervalMs: 3000, checkpointBytesMax: 32 * 1024 },
});

/** The rise of a new cluster begins late. Datagrams have no handshake, which would refuse a node that accepts no version. */
export const lateRise: Stage = {
  ...underFaults(['membership', 'transfer'], { node: { raftTransport: 'datagrams' } }),
  script: ({ hosts, heldBack, scheduler }) => {
    for (const host of hosts) heldBack.set(host, 0);
    scheduler.after(5000, () => heldBack.clear());
  },
};
