/** The background jobs that act while this node leads. A new job is one more entry in the list, and a row in kinds.ts. */
import { locationOf } from '../raft/index.ts';
import type { CoreEvent, Entry } from '../raft/index.ts';
import { fetchLogPart } from '../rpc/index.ts';
import {
  ContinuousBackup,
  LocationKeeper,
  ReplicaKeeper,
  VersionKeeper,
} from '../service/index.ts';
import { levelFreezer, otherVoters, startSweepers, stateDirectory } from '../storage/index.ts';
import type { LeaderJobName } from './kinds.ts';
import type { CoreParts, NodePorts, NodeSettings } from './ports.ts';
import { Regions } from './regions.ts';

type Job = {
  readonly name: LeaderJobName;
  readonly onEvent: (event: CoreEvent) => void;
  /** Called just before Raft stops. */
  readonly close?: () => Promise<void> | void;
};

export type LeaderJobs = Required<Omit<Job, 'name'>> & {
  readonly versions: VersionKeeper;
  readonly locations: LocationKeeper;
  readonly replicas: ReplicaKeeper;
  readonly backup: ContinuousBackup;
  /** Call last, so that the sweeps are closed first: an embedded node finishes them, which takes all its parts. */
  readonly startSweeps: () => void;
  /** See `Sweepers`. */
  readonly sweepDue: () => Promise<void>;
};

export function startLeaderJobs(
  settings: NodeSettings,
  ports: NodePorts,
  parts: CoreParts,
  ceiling: () => Promise<number>,
): LeaderJobs {
  const { dataDir, clock, logger, opened, onFatal } = ports;
  const { self, heldNode: node, stores, gateway, runs } = parts;
  const deps = { ...parts, ...self, clock, logger, onFatal, node: () => node };
  const versions = new VersionKeeper({
    ...deps,
    node: () => parts.node,
    ceiling,
    random: ports.random,
    current: parts.clusterVersion,
    allowed: () => settings.maxClusterVersion,
  });
  const locations = new LocationKeeper(deps);
  const regions = new Regions(
    { ...self, location: locationOf(settings) },
    { ...deps, locations, isLeader: () => node.leaderTerm !== undefined },
  );
  const { replicaTimeoutMs, limits } = settings;
  const replicas = new ReplicaKeeper({ ...self, replicaTimeoutMs }, deps);
  const { disk, room } = dataDir;
  const kept = (runs('backup') ? ports.openKeptBackups : undefined)?.({
    ...deps,
    disk,
    room,
    random: ports.random,
    directory: `${stateDirectory(dataDir.directory)}/backups`,
    machine: stores.stateMachine,
    freezer: levelFreezer(() => dataDir.generations.engine, { disk, clock }),
  });
  const backup = new ContinuousBackup({
    ...deps,
    ...stores,
    isSalvaged: !runs('backup'),
    kept,
    limits: limits?.backup,
    disk: parts.diskRoom,
    dataDirectory: dataDir.directory,
    readPeerLog: async (index) => await readPeerLog(index, ports, parts),
    openRepository: ports.openBackupRepository,
  });
  let sweepers: ReturnType<typeof startSweepers> | undefined;

  const jobs: readonly Job[] = [
    {
      name: 'versions',
      onEvent: on(['roleChanged'], () => versions.wake()),
      close: () => versions.stop(),
    },
    { name: 'sweeps', onEvent: on(['roleChanged'], () => sweepers?.wake()) },
    {
      name: 'replicas',
      onEvent: on(['roleChanged', 'membershipChanged'], () => replicas.wake()),
      close: () => replicas.stop(),
    },
    {
      name: 'regions',
      onEvent: on(['membershipChanged'], () => regions.wake()),
      close: () => regions.close(),
    },
    {
      name: 'backup',
      onEvent: on(['roleChanged'], () => backup.update()),
      close: async () => {
        // This node takes no more writes, which the flush would miss.
        gateway.stop();
        await backup.flush();
        backup.close();
        if (kept !== undefined) await kept.close();
      },
    },
  ];
  const running = jobs.filter(({ name }) => runs(name));
  regions.wake();
  return {
    versions,
    locations,
    replicas,
    backup,
    onEvent: (event) => running.forEach((job) => job.onEvent(event)),
    close: async () => void (await Promise.all(jobs.map(async (job) => await job.close?.()))),
    sweepDue: async () => await sweepers?.sweepDue(),
    startSweeps: () => {
      sweepers = startSweepers(stores.stateMachine, {
        ...deps,
        budget: () => dataDir.room.budget,
        isDiskFull: () => node.fullDisks.length > 0,
        leaderTerm: () => (runs('sweeps') ? node.leaderTerm : undefined),
        propose: (term, command, settle) => node.proposeInternal(term, command, settle),
      });
      opened.add(runs('sweep_at_close') ? sweepers.finish : sweepers.stop);
    },
  };
}

function on(kinds: readonly CoreEvent['kind'][], wake: () => void): Job['onEvent'] {
  return ({ kind }) => {
    if (kinds.includes(kind)) wake();
  };
}

/**
 * For a leader that got the committed entries from `index` on only as a snapshot. Returns some of them; none if no voter
 * has them, and undefined if a voter may have them later.
 */
async function readPeerLog(
  index: number,
  { clock, dialer: { callPeer } }: NodePorts,
  { self: { clusterId, nodeId }, membership }: CoreParts,
): Promise<readonly Entry[] | undefined> {
  let isFinal = true;
  for (const address of otherVoters(membership(), nodeId)) {
    const part = await fetchLogPart({ address, clusterId, nodeId, index }, { clock, callPeer });
    if (part === 'declined') continue;
    const committed = part?.entries.filter((entry) => entry.index <= part.committed.index) ?? [];
    if (committed.length > 0) return committed;
    isFinal &&= part?.entries.length === 0;
  }
  return isFinal ? [] : undefined;
}
