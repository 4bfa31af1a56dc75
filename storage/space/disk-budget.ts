/** How much of the volume each part of a node may take besides the live data. docs/operations/disk-space.md lists it. */
import { smallWriteBufferBytes } from '../../base/memory-budget.ts';

const mib = 1024 * 1024;

/** `tight`: the free space nears the reserve. `full`: the alarm is raised. */
export type DiskPressure = 'none' | 'tight' | 'full';

export type DiskBudget = {
  readonly pressure: DiskPressure;
  readonly totalBytes: number;
  /**
   * The free space below which writes are refused. On a large volume it covers the preallocated next segment (64 MiB),
   * entries in flight (128 MiB), a checkpoint and a LevelDB compaction (about 150 MiB), and the writes of one poll
   * interval.
   */
  readonly reserveBytes: number;
  /** Two checkpoints may be pending, and each is written to the change log, LevelDB's log and a table. */
  readonly checkpointBytes: number;
  /** The most that the memory budget may give to LevelDB's write buffer, which is also a log file. */
  readonly writeBufferBytes: number;
  /** The size of a log segment or a value file. Space comes back in whole files. */
  readonly fileBytes: number;
  /** The Raft log is cut back at this size. */
  readonly logBytes: number;
  /** It grows to this size for a member or a backup that lags. */
  readonly pinnedLogBytes: number;
  /** Committed entries that wait for apply, and so cannot be cut from the log. */
  readonly unappliedBytes: number;
  /** The change log. */
  readonly historyBytes: number;
  /** Garbage that is tolerated however little data is live: this much each in value files and tables. */
  readonly garbageBytes: number;
  /** Replaced and deleted large blobs that readers may still finish. */
  readonly releasedBlobBytes: number;
};

/** What is left of the log, the history and the garbage. */
const shares: Record<DiskPressure, number> = { none: 1, tight: 1 / 2, full: 1 / 16 };

/** `totalBytes` is the size of the volume; Infinity if it is unknown. */
export function diskBudget(totalBytes: number, pressure: DiskPressure = 'none'): DiskBudget {
  const part = (divisor: number, mibMax: number): number =>
    Math.floor(Math.min(totalBytes / divisor, mibMax * mib));
  const shrunk = (bytes: number): number => Math.floor(shares[pressure] * bytes);
  const fileBytes = Math.max(1, Math.round(part(128, 64) / mib)) * mib;
  return {
    pressure,
    totalBytes,
    reserveBytes: part(4, 512),
    checkpointBytes: part(40, 16),
    writeBufferBytes: Math.max(smallWriteBufferBytes, part(128, Infinity)),
    fileBytes,
    logBytes: Math.max(fileBytes, shrunk(part(12, 512))),
    // A member that is only a moment behind must not need a snapshot.
    pinnedLogBytes: Math.max(4 * fileBytes, shrunk(part(6, 2048))),
    unappliedBytes: part(32, 64),
    historyBytes: shrunk(part(24, 256)),
    garbageBytes: shrunk(part(32, 64)),
    releasedBlobBytes: shrunk(part(24, Infinity)),
  };
}

/** The budget of an embedded database: the log, the history and the garbage also follow the size of the live data. */
export function budgetForData(
  volume: Pick<DiskBudget, 'totalBytes' | 'pressure'>,
  liveBytes: number,
): DiskBudget {
  const budget = diskBudget(volume.totalBytes, volume.pressure);
  const following = (bytesMax: number, mibMin: number): number =>
    Math.min(bytesMax, Math.max(mibMin * mib, 2 * liveBytes));
  return {
    ...budget,
    logBytes: following(budget.logBytes, 4),
    historyBytes: following(budget.historyBytes, 2),
    garbageBytes: following(budget.garbageBytes, 2),
  };
}
