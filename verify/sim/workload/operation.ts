/** The operations of the workload, and their results. */
import type { AtomicWrite } from '../../../client/core/index.ts';
import type { Refused } from '../oracle/model/commit-model.ts';
import type { ModelValue } from '../oracle/model/model-key.ts';

/** Staleness bounds of an eventual read. Without them any staleness is allowed. */
export type AgeBounds = {
  /** The read must reflect every write that was acknowledged longer ago than this. */
  readonly maxStalenessMs?: number;
  /** The read must reflect the log up to this index. */
  readonly atLeast?: number;
};

/** Keys and prefixes are model keys, all of one database. */
export type Read = {
  readonly consistency: 'strong' | 'eventual';
  /** Only for eventual reads. */
  readonly bounds?: AgeBounds;
  readonly withExpiry?: boolean;
  readonly withPrimaryKey?: boolean;
} & (
  | { readonly kind: 'get'; readonly keys: readonly string[] }
  | {
      readonly kind: 'list';
      readonly prefix: string;
      readonly reverse: boolean;
      /** 0 means no limit. */
      readonly limit: number;
    }
);

export type Operation =
  | Read
  /** The first mutation of every write stores `id` under the client's own key. */
  | { readonly kind: 'atomic'; readonly id: number; readonly write: AtomicWrite };

export type Found = {
  readonly key: string;
  /** Undefined if the key has no value. */
  readonly value: ModelValue | undefined;
  /** The log index in the versionstamp. */
  readonly index: number | undefined;
  /** Null for never; undefined unless the read requests it. */
  readonly expiresAt?: number | null | undefined;
  /** For an index key, if the read requests it. */
  readonly primaryKey?: string | undefined;
};

export type OperationResult =
  | {
      readonly kind: 'read';
      readonly entries: readonly Found[];
      /** The log index of the state that was read, if the node reports it. */
      readonly readAt: number | undefined;
    }
  | {
      readonly kind: 'committed';
      readonly index: number;
      readonly refusals?: readonly Refused[] | undefined;
    }
  | {
      readonly kind: 'conflict';
      readonly failedChecks: readonly number[];
      readonly missingEntries?: readonly number[];
    }
  /** The node guarantees that the write had no effect. */
  | { readonly kind: 'notApplied'; readonly code?: string }
  | { readonly kind: 'unknown' };

/** An invoked operation. `invokedAt` is in milliseconds since the run began. */
export type Call = {
  readonly client: number;
  /** Undefined if the client moves from node to node. */
  readonly node: number | undefined;
  readonly operation: Operation;
  readonly invokedAt: number;
  /** The lowest log index that the response must reflect; see `ClientOracle`. */
  readonly floor: number;
};
