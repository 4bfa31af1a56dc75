/** Cluster administration: membership changes, leadership transfer and tokens. */
import type { LogIndex, NodeId } from '../base/brand.ts';
import type { TokenKind, TokenScope } from './model/index.ts';

/** A member is identified by its name or its id. */
export type AdminChange =
  /** Adds the node at `peerAddress`, which must be running and waiting to join. */
  | {
      readonly kind: 'add';
      readonly peerAddress: string;
      readonly staysLearner: boolean;
      /** The voter that it replaces once it has caught up. */
      readonly replaces: string | undefined;
    }
  | { readonly kind: 'remove' | 'promote' | 'demote'; readonly member: string }
  /** `replacement` may also be the peer address of a node that is waiting to join. */
  | { readonly kind: 'replace'; readonly dead: string; readonly replacement: string }
  | {
      readonly kind: 'updateAddresses';
      readonly member: string;
      readonly peerAddress: string;
      readonly grpcAddress: string;
    };

export type ChangeRequest<Change = AdminChange> = {
  readonly change: Change;
  /** The index of the membership that the caller saw (M-7), or 0 for the current one. */
  readonly basedOn: LogIndex;
  /** Makes the change even if too few voters of the new membership are reachable (M-8), or a region is unknown. */
  readonly force: boolean;
};

/** The result of a change that is committed, now or earlier. */
export type ChangeResult = {
  readonly membershipIndex: LogIndex;
  /** The member concerned; for a placement, the leader. */
  readonly nodeId: NodeId;
  /** Why the learner is not promoted yet, such as "is 60 entries behind". Undefined if nothing is pending. */
  readonly waitsFor: string | undefined;
};

/** A request to create a token. Only its SHA-256 is sent. */
export type TokenRequest = {
  readonly id: string;
  readonly hash: string;
  readonly tokenKind: TokenKind;
  /** The database's name; undefined for the default database and for admin tokens. */
  readonly database: string | undefined;
  readonly label: string;
  readonly scope?: TokenScope | undefined;
};

/** The progress of the last compaction that was requested of a node. Sizes are those of its state directory. */
export type CompactionStatus = {
  readonly isRunning: boolean;
  /** Both are 0 until a compaction has ended. */
  readonly beforeBytes: number;
  readonly afterBytes: number;
  /** Some tables were left as they are, because the disk has no room to rewrite them. */
  readonly lacksSpace: boolean;
};

/** See `ScrubResponse` in admin.proto. */
export type ScrubStatus = {
  readonly isRunning: boolean;
  readonly completedAtMs: number;
  readonly checkedBytes: number;
  readonly damagedCount: number;
  readonly repairedCount: number;
  readonly lostKeys: readonly Uint8Array[];
  readonly losses?:
    | {
        readonly ranges: readonly { readonly first: Uint8Array; readonly last: Uint8Array }[];
        readonly notes: readonly string[];
        readonly slots: readonly { readonly database: string; readonly slot: number }[];
      }
    | undefined;
};
