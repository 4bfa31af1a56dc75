/** The third phase of `startNode`: the work that runs beside Raft. kinds.ts says which nodes run what. */
import { Relay, withStreamTimeouts, type RequestMeter } from '../../rpc/index.ts';
import type { SnapshotSharing } from '../../rpc/index.ts';
import { ReadReporter, readReportMs, type MemberHealer } from '../../service/index.ts';
import { startDamageCare } from '../repair/damage-care.ts';
import { startDiskCare, type DiskCare } from '../disk/disk-care.ts';
import { findVersionCeiling, startGroups } from '../groups.ts';
import { startHealing } from '../heal/wiring.ts';
import { startHealth } from '../health/wiring.ts';
import { startLeaderJobs, type LeaderJobs } from '../leader-jobs.ts';
import { watchRoomForSnapshots } from '../repair/outdated-state.ts';
import type { NodePorts, NodeSettings } from '../ports.ts';
import { followRebuild } from '../repair/rebuild.ts';
import { startReplica, startSnapshotIntake, startSnapshotSharing } from '../replica/wiring.ts';
import type { Replica } from '../replica/wiring.ts';
import type { SnapshotIntake } from '../snapshot-intake.ts';
import { unlessAbandoned, type StoredParts } from './stores.ts';
import type { RunningCore } from './core.ts';
import type { LateParts } from './late.ts';

export type RunningJobs = {
  readonly leaderJobs: LeaderJobs;
  readonly intake: SnapshotIntake;
  readonly replica: Replica | undefined;
  readonly sharing: SnapshotSharing;
  readonly diskCare: DiskCare;
  readonly health: ReturnType<typeof startHealth>;
  readonly damageCare: ReturnType<typeof startDamageCare>;
  readonly groups: ReturnType<typeof startGroups>;
  readonly relay: Relay;
  readonly reporter: ReadReporter | undefined;
  readonly healer: MemberHealer | undefined;
};

/** The jobs are closed in reverse order, and then Raft. */
export function startJobs(
  settings: NodeSettings,
  ports: NodePorts,
  parts: StoredParts & RunningCore & { readonly requests: RequestMeter },
  late: LateParts,
): RunningJobs {
  const { dataDir, clock, logger, opened } = ports;
  const { core, standing, streams, usage, requests } = parts;
  const { self, node, gateway, runs } = core;
  const writerPorts = unlessAbandoned(ports);
  const { onFatal } = writerPorts;
  const ceiling = async (): Promise<number> =>
    await findVersionCeiling(settings, core, late.groups.part);
  const leaderJobs = late.leaderJobs.set(startLeaderJobs(settings, writerPorts, core, ceiling));
  const { versions, backup } = leaderJobs;
  opened.add(async () => {
    await leaderJobs.close();
    await node.stop();
  });
  const intake = startSnapshotIntake(ports, core);
  const replica = late.replica.set(startReplica(settings, ports, { ...core, standing, intake }));
  const sharing = startSnapshotSharing(ports, core);
  const { damagedStates, disk } = dataDir;
  opened.add(followRebuild(damagedStates, { node, disk, clock, logger, onFatal }, settings));
  const keepsBackup = (): boolean => backup.kept?.isEmpty === false;
  const diskCare = late.diskCare.set(startDiskCare(settings, ports, core, keepsBackup));
  const health = startHealth(settings, ports, {
    ...core,
    hasState: parts.hasState,
    isRemoved: () => parts.isRemoved(self.nodeId),
    snapshot: () => intake.progress,
    isolationReason: () => late.groups.part.context.isolationReason,
    onChange: () => {
      ports.onHealthChange?.();
      late.relay.part.reportHealth();
    },
  });
  late.health.set(health);
  const damageCare = startDamageCare(ports, core);
  if (settings.autoHeal && runs('healing')) watchRoomForSnapshots(ports, core);
  const groups = startGroups(settings, writerPorts, { ...core, backup }, usage, () =>
    versions.wake(),
  );
  late.groups.set(groups);
  const relay = new Relay({
    clock,
    clusterId: self.clusterId,
    routing: groups.routing,
    gateway,
    isReady: () => health.wasReady,
    dialPeer: withStreamTimeouts(ports.dialer.dialPeer, self.electionTimeoutMs, clock),
    onRefusal: (error) => requests.operations.unknown.reject(error),
  });
  opened.add(() => relay.close());
  late.relay.set(relay);
  leaderJobs.startSweeps();
  const reportMs = runs('read_reports') ? (settings.limits?.readReportMs ?? readReportMs) : 0;
  const reporter =
    reportMs > 0 ? new ReadReporter(reportMs, { clock, gateway, onFatal }) : undefined;
  if (reporter !== undefined) opened.add(async () => await reporter.stop());
  opened.add(() => streams.close());
  const healer = startHealing(settings, ports, { ...core, standing, streams });
  return {
    leaderJobs,
    intake,
    replica,
    sharing,
    diskCare,
    health,
    damageCare,
    groups,
    relay,
    reporter,
    healer,
  };
}
