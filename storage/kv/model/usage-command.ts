/** The commands of usage and quotas. Those of clients have a `catalog` result. */
import type { Quota } from '../../../api/model/index.ts';
import type { DatabaseNumber, Term } from '../../../base/brand.ts';
import type { Origin } from './origin.ts';

/** The databases in one `addReads`. */
export const readCountsMax = 10_001;

export type UsageCommand =
  | {
      readonly kind: 'setQuota';
      readonly database: DatabaseNumber;
      /** An absent limit stays as it is. */
      readonly quota: Partial<Quota>;
      readonly origin?: Origin;
    }
  | {
      readonly kind: 'addReads';
      readonly reads: readonly { readonly database: DatabaseNumber; readonly count: number }[];
      readonly origin?: Origin;
    };

/** Proposed by the leader of `term`; ignored in an entry of another term. */
export type RecordSizeCommand = {
  readonly kind: 'recordSize';
  readonly term: Term;
  readonly database: DatabaseNumber;
  /** After the entry at `index`, the database had `bytes`, and its `TrackedSize` had `added`. */
  readonly index: number;
  readonly bytes: number;
  readonly added: number;
  /** The same for the records of idempotency keys. Absent if both are 0. */
  readonly results?: { readonly bytes: number; readonly added: number };
  /** Never forwarded. */
  readonly origin?: never;
};
