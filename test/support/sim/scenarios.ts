/** Rare situations in which a node or a checker once failed. */
import { kvMethods } from '../../../api/index.ts';
import { encodeAtomicRequest } from '../../../client/core/codec/kv-codec.ts';
import type { Cluster } from '../../../verify/sim/cluster.ts';
import { nameOfGroup } from '../../../verify/sim/groups/world.ts';
import { payloadOf } from '../../../verify/sim/workload/queue-users.ts';
import { drawPlan, soon, uncached } from '../../../verify/sim/plan.ts';
import { isWorkloadEnabled } from '../../../verify/sim/seeded-random.ts';
import { usesQuotas } from '../../../verify/sim/usage/quota-user.ts';
import { callOnce } from '../../../verify/sim/workload/single-call.ts';
import type { Host } from '../../../verify/sim/world/host.ts';
import type { Scenario } from './scenario.ts';
import { inThreeRegions, planWith, slowPreferredLeader } from './stages.ts';

function cutOff({ hosts, network }: Cluster, host: Host): void {
  for (const { number } of hosts) if (number !== host.number) network.block(number, host.number);
}

function reconnect({ hosts, network }: Cluster, host: Host): void {
  for (const { number } of hosts) network.reset(number, host.number);
  network.healAll();
}

function versionOn(cluster: Cluster, host: Host | undefined): number | undefined {
  return cluster.processOn(host?.number)?.stateMachine.clusterVersion;
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'a view ends during the scan for leftovers',
    play: async (cluster, { line }) => {
      await line(/entries to expire/);
      const machine = cluster.processOn(1).stateMachine;
      const open = machine.openView.bind(machine);
      return await new Promise((resolve) => {
        machine.openView = () => {
          const view = open();
          const scan = view.scanStored.bind(view);
          view.scanStored = (range) => {
            // Only the checker scans the blobs' timers of every database.
            if (range.start !== 'bt') return scan(range);
            machine.openView = open;
            machine.state.endAllViews('a checkpoint needs its memory');
            resolve(true);
            return scan(range);
          };
          return view;
        };
      });
    },
  },
  {
    name: 'the backup comes to rest while nodes report their reads',
    suits: (seed) => usesQuotas(seed) && isWorkloadEnabled(seed, 'continuous backup'),
    play: async (cluster, { line }) => {
      const { scheduler } = cluster;
      const read = kvMethods.Get.request.encode({ keys: [Uint8Array.of(2, 97, 0)] }).finish();
      const keepReading = async (): Promise<void> => {
        await callOnce(cluster.hosts[0], cluster, (node, deadline) =>
          node.serve(kvMethods.Get.path, read, deadline),
        ).catch(() => undefined);
        scheduler.after(200, () => void keepReading());
      };
      await line(/took a full backup/);
      await line(/the scan for leftovers begins/);
      const before = cluster.processOn(1).stateMachine.lastApplied;
      await keepReading();
      await scheduler.sleep(1100);
      return cluster.processOn(1).stateMachine.lastApplied >= before + 2;
    },
  },
  {
    name: 'a single consumer gets over half a minute for its backlog',
    suits: (seed) => isWorkloadEnabled(seed, 'queue users'),
    plan: planWith({ initialCount: 1 }),
    play: async (cluster, { line }) => {
      await line(/all faults have ended/);
      const enqueues = Array.from({ length: 400 }, (_, at) => ({
        payload: payloadOf(10_000 + at),
        delayMs: 0,
        backoffMs: [50, 50],
        keysIfUndelivered: [],
        topic: 'mail',
        deduplicationKey: new Uint8Array(),
      }));
      const request = encodeAtomicRequest({ checks: [], mutations: [], enqueues });
      await callOnce(cluster.leader, cluster, (node, deadline) =>
        node.serve(kvMethods.Atomic.path, request, deadline),
      );
      await line(/waiting for \d{3} queue messages/);
      const since = cluster.scheduler.now;
      await line(/entries to expire/);
      return cluster.scheduler.now - since > 35_000;
    },
  },
  {
    name: 'entries expire by the late clock of a leader whose disk is damaged',
    suits: (seed) =>
      isWorkloadEnabled(seed, 'expiring entries') && !isWorkloadEnabled(seed, 'queue users'),
    // A leader whose clock is late hands over, unless it is the only voter.
    plan: planWith({ initialCount: 1, thinkMs: 100 }),
    play: async (cluster, { line }) => {
      cluster.addHost({ staysLearner: true, replaces: undefined });
      await cluster.scheduler.sleep(3000);
      const { leader } = cluster;
      leader.wallOffsetMs -= 20_000;
      await line(/all faults have ended/);
      cluster.noteDamage(leader);
      await line(/waiting for [1-9]\d* entries to expire/);
      return cluster.leader === leader;
    },
  },
  {
    name: 'a nearly full disk excuses a gap in the backup',
    seconds: 15,
    suits: (seed) => {
      const { backup, compaction } = drawPlan(seed).node;
      const hasNoOtherExcuse = backup.keptEntriesMax === Infinity;
      const isCompacted = compaction.compactAfterEntries < 10;
      return hasNoOtherExcuse && isCompacted && isWorkloadEnabled(seed, 'continuous backup');
    },
    plan: planWith({ initialCount: 1 }),
    play: async ({ hosts: [{ disk }], backupStore, scheduler }, { line }) => {
      await line(/took a full backup/);
      backupStore.fail('down', 8000);
      await scheduler.sleep(2000);
      const space = disk.space.bind(disk);
      disk.space = async () => ({ ...(await space()), freeBytes: 0 });
      scheduler.after(6000, () => (disk.space = space));
      await line(/the backup has a gap/);
      return true;
    },
  },
  {
    name: 'a replica that was removed before it learned of its join is admitted again',
    regions: true,
    seconds: 20,
    plan: inThreeRegions(),
    play: async (cluster, { until }) => {
      await until(() => cluster.holders.length > 0 && cluster.leader?.number === 1);
      const replica = cluster.addReplica();
      await until(() => cluster.processOn(1).status().membership.members.size === 4);
      cutOff(cluster, replica);
      await until(() => cluster.view.isRemoved(replica.number));
      reconnect(cluster, replica);
      await until(() => cluster.view.isMember(replica.number));
      return true;
    },
  },
  {
    name: 'a replica learns of its removal although connections take seconds',
    regions: true,
    seconds: 40,
    plan: inThreeRegions(),
    play: async (cluster, { until }) => {
      await until(() => cluster.holders.length > 0);
      const replica = cluster.addReplica();
      await until(() => cluster.holders.includes(replica));
      cutOff(cluster, replica);
      await until(() => cluster.view.isRemoved(replica.number));
      for (const host of cluster.hosts) host.acceptMs = 3500;
      reconnect(cluster, replica);
      await until(() => !replica.isAlive);
      return cluster.hosts[0].acceptMs > 0;
    },
  },
  {
    name: 'a former leader gets no read lease while its disk is slow',
    regions: true,
    ...slowPreferredLeader,
    play: async (cluster, { line }) => {
      await line(/gray failure: on n1 a sync takes/);
      await line(/the gray failure has ended/);
      return cluster.leader.number !== 1 && cluster.holders.length > 0;
    },
  },
  {
    name: 'a new cluster rises to version 6 and sets its regions, although a voter is dead',
    regions: true,
    plan: inThreeRegions({ node: { replaceDeadAfterMs: undefined } }),
    play: async (cluster, { line, until }) => {
      cluster.retire(cluster.hosts[0]);
      await line(/raising the cluster version/);
      await until(() => cluster.placement.isCommitted);
      return versionOn(cluster, cluster.leader) === 6;
    },
  },
  {
    name: 'a new cluster rises although three leaders lose power during the rise',
    seconds: 8,
    play: async (cluster, { line, until }) => {
      for (const delayMs of [0, 0.5, 1]) {
        await line(/raising the cluster version/);
        await cluster.scheduler.sleep(delayMs);
        const { leader } = cluster;
        if (versionOn(cluster, leader) !== 1) return false;
        cluster.crash(leader, 'power loss', 0);
        cluster.start(leader);
      }
      await until(() => cluster.hosts.every((host) => versionOn(cluster, host) === 7));
      return true;
    },
  },
  {
    name: 'a voter is dead, so the rise waits for a follower that needs a snapshot of version 1',
    seconds: 20,
    // Datagrams have no handshake, which would refuse a node that accepts no version.
    plan: planWith({
      node: {
        raftTransport: 'datagrams',
        core: uncached,
        compaction: soon,
        checkpointIntervalMs: 50,
        replaceDeadAfterMs: undefined,
      },
    }),
    play: async (cluster, { line, until }) => {
      const { hosts, heldBack, scheduler } = cluster;
      const [behind, ...others] = hosts;
      for (const host of hosts) heldBack.set(host, 0);
      await until(() => cluster.processOn(behind.number) !== undefined);
      cluster.crash(behind, 'process crash', 0);
      // Only the first entries of terms can fill the log.
      while (!others.every(({ number }) => cluster.processOn(number)?.firstIndex > 2)) {
        cluster.processOn(cluster.leader?.number)?.transferLeadership();
        await scheduler.sleep(300);
      }
      const [survivor, dead] = others;
      cluster.retire(dead);
      heldBack.clear();
      cluster.start(behind);
      await line(/the peer has installed the snapshot/);
      const isBeforeRise = versionOn(cluster, survivor) === 1;
      await until(() => versionOn(cluster, behind) === 6);
      return isBeforeRise;
    },
  },
  {
    name: 'a delayed request moves a database during the final checks',
    groups: true,
    seconds: 1,
    play: async (cluster, { line }) => {
      await line(/the final checks begin/);
      const { directory } = cluster.processOn(1).stateMachine.catalog;
      const group = nameOfGroup(directory.locationOf(0).group === 0 ? 1 : 0);
      void callOnce(cluster.hosts[0], cluster, async ({ groups }, deadline) => {
        const request = { move: { database: 0, group } };
        return (await groups.catalog.administer(request, deadline)).result;
      }).catch(() => undefined);
      await line(/a database has moved/);
      return true;
    },
  },
];
