/**
 * Opens a node's state machine and log, and reconciles them. A node starts in this order:
 *
 * 1. Lock the data directory. Check and open the engine that state/CURRENT names.
 * 2. Check the identity against the newest segment, and count the start.
 * 3. Without a cluster, bootstrap or join one: the bootstrap record, then the log, then the cluster id.
 * 4. Here: open the state machine, whose journal must prove that no checkpoint is missing; recover or repair the
 *    log; reconcile.
 */
import type { ClusterId, NodeId } from '../base/brand.ts';
import { asLogIndex } from '../base/brand.ts';
import type { Clock } from '../base/clock.ts';
import { assertNever } from '../base/invariant.ts';
import type { Logger } from '../base/logger.ts';
import { nextTurn } from '../base/waits.ts';
import type { EntryId } from '../raft/index.ts';
import type { Disk } from './disk/disk.ts';
import { DamagedLogError, UnrepairableError } from './errors.ts';
import type { KvStateMachineDeps, KvStateMachineOptions } from './kv/state-machine.ts';
import { KvStateMachine } from './kv/state-machine.ts';
import { canRebuildState, reconcile } from './reconcile.ts';
import { Wal } from './wal/wal.ts';
import { replayEntries } from './kv/prefetch/replay.ts';

/** Bytes replayed per event loop turn. */
const replayBytesMax = 256 * 1024;

export type OpenStores = {
  readonly log: Wal;
  readonly stateMachine: KvStateMachine;
  /** True if the state is behind the log's base (S-12). The node may then neither lead nor serve. */
  readonly needsSnapshot: boolean;
};

/** The caller closes the state machine, then the log. A rejection closes everything, including the engine directory. */
export async function openStores(
  options: {
    /** Absolute path of a directory that holds only the log. */
    readonly logDirectory: string;
    readonly clusterId: ClusterId;
    readonly nodeId: NodeId;
    readonly incarnation: number;
    readonly stateMachine: KvStateMachineOptions;
    /**
     * Set during a rebuild: applies all committed entries first, so that no revoked token or old value is visible
     * again.
     */
    readonly replaysLog?: boolean;
    /** As in `WalOptions`. */
    readonly segmentBytes?: number;
    readonly scalesSegments?: boolean | undefined;
    readonly bulkWriteBytes?: number | undefined;
  },
  deps: KvStateMachineDeps & {
    readonly disk: Disk;
    /** `checkpoint` is the last entry that the state includes. */
    readonly repairLog?: (damage: DamagedLogError, checkpoint: EntryId) => Promise<void>;
  },
): Promise<OpenStores> {
  const { disk, clock, logger } = deps;
  const {
    logDirectory: directory,
    stateMachine: machineOptions,
    replaysLog,
    ...walOptions
  } = options;
  let stateMachine: KvStateMachine | undefined;
  let log: Wal | undefined;
  try {
    stateMachine = await KvStateMachine.open(machineOptions, deps);
    const openLog = (): Promise<Wal> =>
      Wal.open({ ...walOptions, directory }, { disk, clock, logger });
    try {
      log = await openLog();
    } catch (error) {
      if (!(error instanceof DamagedLogError) || deps.repairLog === undefined) throw error;
      const { lastApplied: index, lastAppliedTerm: term } = stateMachine;
      await deps.repairLog(error, { index, term });
      log = await openLog();
    }
    const needsSnapshot = await reconcileStores(log, stateMachine, logger);
    if (needsSnapshot && !canRebuildState(log, options.nodeId)) {
      throw new UnrepairableError(
        `the state is behind the log: it ends at entry ${stateMachine.lastApplied}, the log in ${directory} begins at entry ` +
          `${log.firstIndex}, and no other voter has the entries in between. Restore the data directory from a copy ` +
          `(see docs/operations/runbook.md).`,
      );
    }
    if (replaysLog === true && !needsSnapshot) await replay(log, stateMachine, clock);
    return { log, stateMachine, needsSnapshot };
  } catch (error) {
    await log?.close();
    await stateMachine?.close();
    await deps.directory.close();
    throw error;
  }
}

async function replay(log: Wal, stateMachine: KvStateMachine, clock: Clock): Promise<void> {
  const end = asLogIndex((log.stored.hardState?.commitIndex ?? 0) + 1);
  while (stateMachine.lastApplied + 1 < end) {
    const start = asLogIndex(stateMachine.lastApplied + 1);
    await replayEntries(stateMachine, log.entries({ start, end, bytesMax: replayBytesMax }));
    await nextTurn(clock);
  }
}

/** Returns true if the node needs a snapshot. */
async function reconcileStores(
  log: Wal,
  stateMachine: KvStateMachine,
  logger: Logger,
): Promise<boolean> {
  const reconciliation = reconcile({ log, stateMachine });
  switch (reconciliation.kind) {
    case 'ready':
      return false;
    case 'finishInstall':
      logger.info(
        { lastApplied: stateMachine.lastApplied, lastIndex: log.lastIndex },
        'finishing a snapshot install that a crash interrupted',
      );
      await log.rebase(reconciliation.to);
      return false;
    case 'needsSnapshot':
      logger.warn(
        { lastApplied: stateMachine.lastApplied, firstIndex: log.firstIndex },
        'the state is behind the start of the log: the node needs a snapshot from the leader',
      );
      return true;
    default:
      return assertNever(reconciliation);
  }
}
