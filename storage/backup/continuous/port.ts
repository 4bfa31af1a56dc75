/** The port through which a node reaches this cluster's folder of a backup repository. */
import type { TargetReport } from '../../../api/index.ts';
import type { ClusterId } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Entry } from '../../../raft/index.ts';
import type { BackupPoint, BackupSetting } from '../../../api/model/index.ts';
import type { KvStateMachine } from '../../index.ts';
import type { Completeness } from '../completeness.ts';
import type { FullUploads } from './full-uploads.ts';

export type { FoundUpload } from './full-uploads.ts';
export type { KeptBackup } from '../kept/kept-backup.ts';
export type { KeptBackups, KeptBackupsDeps } from '../kept/kept-backups.ts';

/** What the name of a stored object tells. */
export type StoredObject = {
  readonly name: string;
  /** The first entry of a segment or a gap, or the index of a full backup. */
  readonly first: number;
  /** A segment's last entry, the state in a full backup, or the state that closed a gap. */
  readonly last: BackupPoint;
  /** Only of a full backup: the wall time at which it began, and the size of its object. */
  readonly savedAtMs?: number;
  readonly bytes?: number;
};

export type Listing = {
  /** `full` lists only what `putFull` stored: a saved backup is its user's, and may have another key. */
  readonly kind: 'full' | 'log' | 'gap';
  /** The lowest `first` to list. */
  readonly from: number;
  readonly countMax: number;
};

export type ListObjects = (listing: Listing) => Promise<readonly StoredObject[]>;

/** Consecutive committed entries. A node knows only recent state hashes, so a backlog has none. */
export type LogSegment = {
  readonly entries: readonly Entry[];
  readonly hash: string | undefined;
  /** The checksum of the entry before the first, and the state hash after that entry. */
  readonly previousCrc?: number | undefined;
  readonly previousHash?: string | undefined;
};

export type ClosedGap = { readonly after: BackupPoint; readonly until: BackupPoint };

/**
 * An object appears whole or not at all, and is durable once its call resolves. A call rejects with the cause, and
 * should do so soon after its signal aborts. It calls `onProgress` whenever the store has taken or given more.
 */
export interface BackupRepository {
  /** A directory may be unmounted without any error. The S3 client ends a silent connection by itself. */
  readonly medium?: 'directory' | 's3';
  /** For the full backups of a large state. */
  readonly uploads?: FullUploads;
  /** Returns the highest number among the cluster's histories, at least 1. */
  newestHistory(signal: AbortSignal): Promise<number>;
  /** Records that the history of this repository has begun. */
  putHistory(signal: AbortSignal): Promise<void>;
  /** Sorted by `first`. */
  list(
    listing: Listing,
    signal: AbortSignal,
    onProgress?: () => void,
  ): Promise<readonly StoredObject[]>;
  /** Tells whether a listed full backup has all its pieces. */
  check(full: StoredObject, signal: AbortSignal, onProgress?: () => void): Promise<Completeness>;
  /** Reads a full backup back. Returns true if it finds damage. */
  isDamaged(name: string, signal: AbortSignal, onProgress: () => void): Promise<boolean>;
  putSegment(segment: LogSegment, signal: AbortSignal, onProgress?: () => void): Promise<void>;
  /** Stores the state as it is in this turn. */
  putFull(signal: AbortSignal, onProgress: () => void): Promise<void>;
  putGap(gap: ClosedGap, signal: AbortSignal): Promise<void>;
  /** Records that no data changed from this entry until this time, in place of the last record. Absent if simulated. */
  putWatermark?(point: BackupPoint, signal: AbortSignal): Promise<void>;
  /** Records that no further watermark is due. The next watermark removes that record. Absent if simulated. */
  noteStop?(signal: AbortSignal): Promise<void>;
  /** Writes nothing. Succeeds if the object is already gone. */
  remove(name: string, signal: AbortSignal, onProgress?: () => void): Promise<void>;
  /** Writes the probe `name` and returns the names of all probes. With `removes`, then removes its own. */
  probe(
    probe: { readonly name: string; readonly removes: boolean },
    signal: AbortSignal,
  ): Promise<readonly string[]>;
  /** Absent if the target is simulated. */
  inspect?(signal: AbortSignal): Promise<TargetReport>;
  /** True for a target on the file system of `directory`. Absent if the target is simulated. */
  sharesDiskWith?(directory: string): Promise<boolean>;
  close(): void;
}

export type RepositoryPlace = Pick<BackupSetting, 'target' | 'recipients'> & {
  readonly clusterId: ClusterId;
  /** The history whose objects are listed and written. Defaults to the first. */
  readonly history?: number | undefined;
  /** Of the encrypted full backups that this process has stored, by name. */
  readonly digests?: Map<string, string>;
  readonly stateMachine: KvStateMachine;
  readonly clock: Clock;
};

/** Sends nothing. Rejects if the target or a recipient is malformed. */
export type OpenBackupRepository = (place: RepositoryPlace) => Promise<BackupRepository>;
