import type { LogIndex, NodeId } from '../base/brand.ts';
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import type { CoreConfig } from './core/config.ts';
import type { CoreEvent } from './core/ready.ts';
import type { Entry, EntryChecksum, EntryId } from './core/types.ts';
import type { LogStore, SnapshotSender, StateMachine, Transport } from './ports.ts';
import type { CompactionConfig } from './snapshot/compaction.ts';
import type { LogSkipLimits } from './snapshot/log-or-snapshot.ts';
import type { SpoolStore } from './snapshot/spool-store.ts';

export type NodeOptions = {
  readonly nodeId: NodeId;
  /** The node's start counter; no two starts share a value. */
  readonly incarnation: number;
  readonly config: CoreConfig;
  /** See `BootState`. */
  readonly promisedMs?: number;
  readonly compaction: CompactionConfig;
  readonly logSkip?: LogSkipLimits | undefined;
};

export type NodeDeps<Result> = {
  readonly log: LogStore;
  readonly stateMachine: StateMachine<Result>;
  /** Without it, the leader's log must keep all entries that follow a snapshot. */
  readonly spool?: SpoolStore | undefined;
  readonly transport: Transport;
  readonly snapshots: SnapshotSender;
  readonly clock: Clock;
  readonly random: Random;
  readonly checksum: EntryChecksum;
  readonly logger: Logger;
  /** Compaction keeps the entries after this index. */
  readonly keptIndex?: () => LogIndex | undefined;
  /** True while the node must not serve from its state, although that is intact. */
  readonly isCatchingUp?: () => boolean;
  /** Called once when the node cannot continue; the process must exit. */
  readonly onFatal: (error: unknown) => void;
  /** Called after each applied batch, with the results in entry order. */
  readonly onApplied: (entries: readonly Entry[], results: readonly Result[]) => void;
  /** A snapshot moved the state machine to `last`, past entries that `onApplied` never saw. */
  readonly onSnapshotInstalled: (last: EntryId) => void;
  readonly onEvent: (event: CoreEvent) => void;
};
