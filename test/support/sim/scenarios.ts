/** Rare situations in which a node or a checker once failed. */
import { kvMethods } from '../../../api/index.ts';
import { encodeAtomicRequest } from '../../../client/core/codec/kv-codec.ts';
import type { Cluster } from '../../../verify/sim/cluster.ts';
import { nameOfGroup } from '../../../verify/sim/groups/world.ts';
import { payloadOf } from '../../../verify/sim/workload/queue-users.ts';
import { drawPlan } from '../../../verify/sim/plan.ts';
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
    name: 'a voter that is lost before the upgrade is removed, so that regions can be set',
    regions: true,
    plan: inThreeRegions({ node: { replaceDeadAfterMs: 2000 } }),
    play: async (cluster, { line }) => {
      cluster.retire(cluster.hosts[0]);
      cluster.addHost({ staysLearner: true, replaces: undefined });
      await line(/a lost member holds back the cluster version/);
      return true;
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
