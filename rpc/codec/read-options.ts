/** The consistency options shared by Get and List. Bounds on a strong read are rejected rather than ignored. */
import { asLogIndex, isCount } from '../../base/brand.ts';
import type { LogIndex } from '../../base/brand.ts';
import { Consistency } from '../../protos/gen/kv.ts';
import { logIndexOfVersionstamp, orderOfVersionstamp } from '../../api/model/index.ts';
import { InvalidRequestError, releasedViewsMax, versionstampBytes } from '../../api/index.ts';
import { requireValid } from '../../api/wire/index.ts';
import type { ReadConsistency, ViewRead } from '../../service/index.ts';

// Enum numbers that are missing from this table are rejected.
const kindByNumber: Readonly<Record<number, ReadConsistency['kind']>> = {
  [Consistency.CONSISTENCY_UNSPECIFIED]: 'strong',
  [Consistency.CONSISTENCY_STRONG]: 'strong',
  [Consistency.CONSISTENCY_EVENTUAL]: 'eventual',
};

type WireOptions = {
  readonly consistency: number;
  readonly maxStalenessMs?: number | undefined;
  readonly atLeastVersionstamp: Uint8Array;
};

/** Like `decodeReadOptions`, for a method that can read a view. */
export function decodeViewOptions(
  wire: WireOptions & { readonly viewVersionstamp: Uint8Array },
): ReadConsistency | ViewRead {
  if (wire.consistency !== Consistency.CONSISTENCY_VIEW) {
    requireValid(wire.viewVersionstamp.length === 0, 'A view needs the consistency VIEW.');
    return decodeReadOptions(wire);
  }
  decodeReadOptions({ ...wire, consistency: Consistency.CONSISTENCY_STRONG });
  return { kind: 'view', appliedIndex: decodeAtLeast(wire.viewVersionstamp) };
}

/** Returns the applied index of each view. Throws `InvalidRequestError`. */
export function decodeReleasedViews(versionstamps: readonly Uint8Array[]): readonly LogIndex[] {
  requireValid(
    versionstamps.length <= releasedViewsMax,
    `A get releases at most ${releasedViewsMax} views.`,
  );
  return versionstamps.flatMap((each) => decodeAtLeast(each) ?? []);
}

/** Throws `InvalidRequestError`. */
export function decodeReadOptions(wire: WireOptions): ReadConsistency {
  const kind = kindByNumber[wire.consistency];
  if (kind === undefined) {
    throw new InvalidRequestError(`The consistency ${wire.consistency} is unknown.`);
  }
  const { maxStalenessMs } = wire;
  const atLeast = decodeAtLeast(wire.atLeastVersionstamp);
  if (kind === 'eventual') return { kind, maxStalenessMs, atLeast };
  if (maxStalenessMs !== undefined || atLeast !== undefined) {
    throw new InvalidRequestError(
      'A staleness bound or a minimum versionstamp needs the consistency EVENTUAL: a strong read is never stale.',
    );
  }
  return { kind };
}

/** Returns the weakest read that includes this commit. Throws `InvalidRequestError`. */
export function readingAtLeast(versionstamp: Uint8Array): ReadConsistency {
  return { kind: 'eventual', maxStalenessMs: undefined, atLeast: decodeAtLeast(versionstamp) };
}

function decodeAtLeast(bytes: Uint8Array): LogIndex | undefined {
  if (bytes.length === 0) return undefined;
  if (bytes.length !== versionstampBytes) {
    throw new InvalidRequestError(
      `Invalid versionstamp: it has ${bytes.length} bytes instead of ${versionstampBytes}, or 0 for none.`,
    );
  }
  const index = logIndexOfVersionstamp(bytes);
  // A commit that is not the last of its entry carries the previous entry's index, so one more entry is needed.
  const needed = (index ?? Infinity) + Math.sign(orderOfVersionstamp(bytes));
  if (!isCount(needed)) {
    throw new InvalidRequestError('Invalid versionstamp: it is too large for any commit.');
  }
  return asLogIndex(needed);
}
