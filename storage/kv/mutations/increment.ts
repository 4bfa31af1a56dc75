/** Counters. Unlike a sum, an increment keeps the expiry, never wraps, and takes an operand of any numeric type. */
import type { Bounds, Expiry, Value } from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import { decodeRecord, encodeRecord } from '../model/record.ts';
import {
  readNumeric,
  readU64,
  writeNumeric,
  writeU64,
  type Numeric,
} from '../model/value-codec.ts';
import { deadlineOf, readBytesMax, tooMuchToSum, type Commit } from './mutation-effects.ts';

/** Keeps the results of a thousand increments small enough to store for a retry. */
const bigintMax = 2n ** 127n - 1n;

type Increment = Partial<Bounds> & { readonly value: Value; readonly expiry?: Expiry };

/** Returns a rejection message, if any. */
export function executeIncrement(
  mutation: Increment,
  key: KeyText,
  { stampText, draft, tally, now }: Commit,
  position: number,
): string | undefined {
  const record = draft.find(key);
  const stored = record === undefined ? undefined : decodeRecord(record);
  tally.readBytes += stored?.value.bytes.length ?? 0;
  if (tally.readBytes > readBytesMax) return tooMuchToSum;
  const value = add(stored?.value, mutation);
  if (typeof value === 'string') return `Failed to increment: ${value}`;
  if (value === undefined) {
    (tally.outOfBounds ??= []).push(position);
    return undefined;
  }
  const expiresAt = stored === undefined ? deadlineOf(mutation.expiry, now) : stored.expiresAt;
  draft.put(key, encodeRecord(value, stampText, expiresAt));
  (tally.counters ??= []).push({ value, expireAtMs: expiresAt ?? 0 });
  return undefined;
}

/** Returns the sum in the type of `stored`, or why there is none. A sum out of bounds is undefined, even if it overflows. */
function add(stored: Value | undefined, increment: Increment): Value | string | undefined {
  const { value: operand } = increment;
  const min = boundOf(increment.min, -Infinity);
  const max = boundOf(increment.max, Infinity);
  if (min === undefined || max === undefined) return 'min and max must be numbers or bigints';
  if (min > max) return 'min is greater than max';
  const delta = numericOf(operand);
  if (delta === undefined) return 'the amount is not a number, bigint or KvU64';
  const zero = typeof delta === 'number' ? 0 : 0n;
  const present = stored === undefined ? zero : numericOf(stored);
  if (present === undefined) return 'the stored value is not a number, bigint or KvU64';
  if (typeof present === 'number') {
    const sum = present + Number(delta);
    if (sum < min || sum > max) return undefined;
    return [sum, Number(delta)].every((each) => Math.abs(each) <= Number.MAX_SAFE_INTEGER)
      ? { bytes: writeNumeric(sum), encoding: 'v8' }
      : 'a number and its amount must stay between -(2^53 - 1) and 2^53 - 1';
  }
  if (typeof delta === 'number' && !Number.isSafeInteger(delta)) {
    return 'the amount for a bigint or KvU64 must be a bigint or a safe integer';
  }
  const sum = present + BigInt(delta);
  if (sum < min || sum > max) return undefined;
  if ((stored ?? operand).encoding === 'le64') {
    return BigInt.asUintN(64, sum) === sum
      ? { bytes: writeU64(sum), encoding: 'le64' }
      : 'a KvU64 must stay between 0 and 2^64 - 1';
  }
  // Replay must refuse the same sums, so this range never changes.
  return sum >= -bigintMax && sum <= bigintMax
    ? { bytes: writeNumeric(sum), encoding: 'v8' }
    : 'a bigint must stay between -(2^127 - 1) and 2^127 - 1';
}

function boundOf(bytes: Uint8Array | undefined, none: number): Numeric | undefined {
  const bound = bytes?.length ? numericOf({ bytes, encoding: 'v8' }) : none;
  return Number.isNaN(bound) ? undefined : bound;
}

function numericOf({ bytes, encoding }: Value): Numeric | undefined {
  if (encoding === 'le64') return readU64(bytes);
  const read = encoding === 'v8' ? readNumeric(bytes) : undefined;
  return read?.kind === 'numeric' ? read.value : undefined;
}
