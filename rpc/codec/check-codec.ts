/** The checks of a commit or a validation. Every function throws `InvalidRequestError`. */
import { InvalidRequestError, limits } from '../../api/index.ts';
import { mutationNumberByKind, mutationTraits, resolveSelector } from '../../api/model/index.ts';
import { requireValid } from '../../api/wire/index.ts';
import { compareBytes, concatBytes } from '../../base/byte-arrays.ts';
import type * as wire from '../../protos/gen/kv.ts';
import {
  countCheckOf,
  rangeCheckOf,
  untouchedCheckOf,
  type CommandCheck,
} from '../../storage/index.ts';
import { requireAtMost } from './enqueue-codec.ts';
import { requireKeySize, requireWrittenKey } from './mutation-codec.ts';

type Bounds = { readonly start: Uint8Array; readonly end: Uint8Array };

/** A bound may follow a key with a versionstamp part: a tag, 20 digits and a terminator. */
const boundBytesMax = limits.boundaryBytesMax + 22;

const oneKeyNames = new Set(
  Object.entries(mutationTraits).flatMap(([kind, { target }]) => (target === 'key' ? kind : [])),
);
const oneKeyKinds: ReadonlySet<number> = new Set(
  Object.entries(mutationNumberByKind).flatMap(([kind, number]) =>
    oneKeyNames.has(kind) ? number : [],
  ),
);

export function requireTransactionLimits(checks: readonly wire.Check[]): void {
  requireAtMost(checks.length, limits.transactionChecksMax, 'checks');
  const ranges = checks.flatMap(({ range }) => range ?? []);
  const counts = checks.flatMap(({ count }) => count ?? []);
  const untouched = checks.filter(({ untouchedSince }) => untouchedSince.length > 0);
  requireAtMost(
    ranges.length + counts.length + untouched.length,
    limits.rangeChecksMax,
    'range checks',
  );
  const counted = counts.reduce((sum, { count }) => sum + count, 0);
  requireAtMost(counted, limits.countedEntriesMax, 'entries in count checks');
  let [count, bytes] = [0, 0];
  for (const { prefix, start, end } of [...ranges, ...counts])
    for (const bound of [prefix, start, end]) bytes += bound?.length ?? 0;
  for (const { lastKey, entries } of ranges) {
    count += entries.length;
    bytes += lastKey.length;
    for (const { key } of entries) bytes += key.length;
  }
  requireAtMost(count, limits.checkedEntriesMax, 'entries in range checks');
  requireAtMost(bytes, limits.rangeCheckBytesMax, 'bytes of keys in range checks');
}

/** `mutations` are those of the check's commit. */
export function decodeCheck(
  check: wire.Check,
  mutations: readonly wire.Mutation[] = [],
): CommandCheck {
  const { key, versionstamp, range, count, untouchedSince } = check;
  if (untouchedSince.length > 0) return decodeUntouchedCheck(check, mutations);
  if (count !== undefined) {
    requireValid(
      key.length + versionstamp.length === 0 && range === undefined,
      'A check with a count has no other field.',
    );
    return countCheckOf(decodeCheckedBounds(count), count);
  }
  if (range !== undefined) {
    requireValid(
      key.length + versionstamp.length === 0,
      'A check has either a range, or a key and its versionstamp.',
    );
    return decodeRangeCheck(range);
  }
  requireWrittenKey(key, limits.boundaryBytesMax);
  requireValid(
    versionstamp.length === 0 || versionstamp.length === limits.versionstampBytes,
    () =>
      `Invalid versionstamp: it has ${versionstamp.length} bytes instead of 10, or 0 for "absent".`,
  );
  return { key, versionstamp: versionstamp.length === 0 ? undefined : versionstamp };
}

function decodeUntouchedCheck(
  { key, versionstamp, range, count, untouchedSince }: wire.Check,
  mutations: readonly wire.Mutation[],
): CommandCheck {
  requireValid(
    untouchedSince.length === limits.versionstampBytes &&
      key.length + versionstamp.length === 0 &&
      (range ?? count) === undefined,
    'A check with untouched_since has a versionstamp of 10 bytes there, and no other field.',
  );
  requireValid(
    mutations.length > 0 && mutations.every(({ kind }) => oneKeyKinds.has(kind)),
    'A check with untouched_since needs a commit whose mutations each name one key.',
  );
  return untouchedCheckOf(
    mutations.map((each) => each.key),
    untouchedSince,
  );
}

/** Refuses entries that no list can return: as a conflict, they would make a retry loop spin. */
function decodeRangeCheck(range: wire.RangeCheck): CommandCheck {
  const bounds = decodeCheckedBounds(range);
  const entries = range.reverse ? range.entries.toReversed() : range.entries;
  let previous: Uint8Array | undefined;
  for (const { key, versionstamp } of entries) {
    requireValid(isWithin(bounds, key), 'An entry of a range check is outside its range.');
    requireValid(
      previous === undefined || compareBytes(previous, key) < 0,
      'The entries of a range check must be distinct, and in the order of the list.',
    );
    requireValid(
      versionstamp.length === limits.versionstampBytes,
      'An entry of a range check needs a versionstamp of 10 bytes.',
    );
    previous = key;
  }
  return rangeCheckOf(bounds, entries);
}

export function decodeCheckedBounds(range: Partial<wire.RangeCheck>): Bounds {
  const { prefix, start, end, reverse = false, cursor = '', lastKey = new Uint8Array() } = range;
  for (const bound of [prefix, start, end, lastKey])
    if (bound !== undefined) requireKeySize(bound, boundBytesMax);
  const whole = resolveSelector({
    reverse,
    cursor,
    ...(prefix && { prefix }),
    ...(start && { start }),
    ...(end && { end }),
  });
  if (whole.kind === 'invalid') throw new InvalidRequestError(whole.message);
  if (lastKey.length === 0) return whole;
  requireValid(isWithin(whole, lastKey), 'The last key of a range check is outside its range.');
  return reverse
    ? { start: lastKey, end: whole.end }
    : { start: whole.start, end: concatBytes([lastKey, Uint8Array.of(0)]) };
}

function isWithin({ start, end }: Bounds, key: Uint8Array): boolean {
  return compareBytes(start, key) <= 0 && compareBytes(key, end) < 0;
}
