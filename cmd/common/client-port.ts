/**
 * The client interface that the commands use. Keys are encoded bytes and versionstamps are 10 bytes. Calls reject with
 * a `KvorumError`, whose `outcome` says whether a write may have been applied.
 */
import type { NodeId } from '../../base/brand.ts';
import type {
  BackupRequest,
  ChangesEvent,
  ChannelOptions,
  ClientEntry,
  ContinuousBackupClient,
  DatabaseEntry,
  KvorumClient,
  QueueClient,
  TokenEntry,
} from '../../client/core/index.ts';
import type {
  ChangeResult,
  ChangeRequest,
  ClusterMembers,
  CompactionStatus,
  ScrubStatus,
  NodeStatus,
  PlacementRequest,
  PlacementResult,
  TokenRequest,
} from '../../api/index.ts';
import type {
  AtomicResult,
  Check,
  LoadCommand,
  Mutation,
  Replacement,
} from '../../api/model/index.ts';

export type { ChangesEvent, ClientEntry };

export const consistencies = ['strong', 'eventual'] as const;
type Consistency = (typeof consistencies)[number];

/** The bounds apply only to eventual reads. */
export type ReadOptions = {
  readonly consistency: Consistency;
  readonly maxStalenessMs?: number;
  readonly atLeastVersionstamp?: Uint8Array;
  /** Adds `expireAtMs` to each entry that exists. */
  readonly withExpiry?: boolean;
};

/** The versionstamp that a read saw, and its maximum staleness. Each is undefined if the node does not know it. */
export type ReadAt = {
  readonly versionstamp: Uint8Array | undefined;
  readonly stalenessMs: number | undefined;
};

/** A snapshot of all watched keys. `changed` compares with the previous snapshot, and is always true in the first. */
export type WatchedState = {
  readonly entries: readonly (ClientEntry & { readonly changed: boolean })[];
  readonly versionstamp: Uint8Array | undefined;
};

export type KeyRange = Pick<ListRequest, 'prefix' | 'start' | 'end'>;

export type ListRequest = ReadOptions & {
  readonly prefix?: Uint8Array;
  /** Inclusive. */
  readonly start?: Uint8Array;
  /** Exclusive. */
  readonly end?: Uint8Array;
  /** Defaults to no limit. */
  readonly limit?: number;
  readonly reverse: boolean;
  /** Resumes a previous list after the entry that this cursor marks. */
  readonly cursor?: string;
  readonly keysOnly: boolean;
};

type AtomicRequest = {
  readonly checks: readonly Check[];
  readonly mutations: readonly Mutation[];
};

export interface KvClient {
  /** Returns one entry per key, in order, from one snapshot. */
  read(
    keys: readonly Uint8Array[],
    readOptions: ReadOptions,
  ): Promise<{ readonly entries: readonly ClientEntry[]; readonly readAt: ReadAt }>;
  /** Yields the range in chunks from one snapshot. The last chunk's `cursor` is empty if the range is exhausted. */
  list(request: ListRequest): AsyncIterable<{
    readonly entries: readonly ClientEntry[];
    readonly cursor: string;
    readonly readAt: ReadAt;
  }>;
  /** Yields the entries now and after every change, failing over between nodes, until `signal` aborts. */
  watch(
    keys: readonly Uint8Array[],
    options: { readonly signal: AbortSignal },
  ): AsyncIterable<WatchedState>;
  /** Yields every change in a range after `since` (default: now), failing over between nodes, until `signal` aborts. */
  changes(
    range: KeyRange,
    options: {
      readonly signal: AbortSignal;
      readonly since?: Uint8Array;
      readonly rangeDeletes: boolean;
    },
  ): AsyncIterable<ChangesEvent>;
  /** With `exactlyOnce`, retries in a session until the outcome is known; the write is applied at most once. */
  atomic(
    request: AtomicRequest,
    options: { readonly exactlyOnce: boolean },
  ): Promise<Exclude<AtomicResult, { kind: 'rejected' }>>;
  readonly blobs: Pick<KvorumClient['blobs'], 'upload' | 'read'>;
  /** Returns the status of the node at `endpoint`, without failover. */
  status(endpoint: string, options?: { readonly details: boolean }): Promise<NodeStatus>;
  /** Yields a full backup from the node at `endpoint`, without failover. */
  streamBackup(endpoint: string, request: BackupRequest): AsyncIterable<Uint8Array>;
  close(): void;
}

/** Membership calls. The leader serves each of them, whichever node is contacted first. */
export interface AdminCalls {
  members(): Promise<ClusterMembers>;
  changeMembership(request: ChangeRequest): Promise<ChangeResult>;
  setPlacement(request: PlacementRequest): Promise<PlacementResult>;
  /** Resolves to the new leader. */
  transferLeadership(target: string | undefined): Promise<NodeId>;
  /** Starts or polls a compaction. Unlike the others, it goes to the member that advertises `address`. */
  compact(address: string, options: { readonly start: boolean }): Promise<CompactionStatus>;
  /** Like `compact`, for the scrub. */
  scrub(address: string, options: { readonly start: boolean }): Promise<ScrubStatus>;
}

/** Database and token calls. Any node serves them, and all are safe to retry. */
export interface CatalogCalls {
  createDatabase(database: Pick<DatabaseEntry, 'name' | 'id'>): Promise<void>;
  dropDatabase(id: string): Promise<void>;
  replaceDatabase(replacement: Replacement): Promise<void>;
  loadDatabase(step: Omit<LoadCommand, 'kind'>): Promise<void>;
  databases(): Promise<readonly DatabaseEntry[]>;
  /** Resolves to the token's id. If the token already exists, that is its existing id. */
  createToken(token: TokenRequest): Promise<string>;
  revokeToken(id: string): Promise<void>;
  tokens(): Promise<readonly TokenEntry[]>;
}

/** Queue calls. Any node serves them. */
export type QueueCalls = Pick<
  QueueClient,
  'send' | 'peek' | 'stats' | 'deadLetters' | 'changeDeadLetters' | 'listen'
>;

type ContinuousBackupCalls = {
  readonly continuousBackup: Pick<ContinuousBackupClient, 'probe' | 'start' | 'stop'>;
};

export type ClientOptions = ChannelOptions & {
  readonly endpoints: readonly string[];
  readonly timeoutMs: number;
};

/** Opens a client that fails over between `endpoints`. `timeoutMs` bounds each call, or each chunk of a list. */
export type OpenClient = (
  options: ClientOptions,
) => KvClient & AdminCalls & CatalogCalls & { readonly queues: QueueCalls } & ContinuousBackupCalls;
