/** Ranges of encoded keys, and which mutations may change them. */
import { hasTarget, type KindWith, type Mutation } from '../../api/model/index.ts';
import { compareBytes, concatBytes } from '../../base/byte-arrays.ts';
import type { ClientCheck } from '../core/codec/kv-codec.ts';

/** Encoded keys from `start` up to but excluding `end`. */
export type Span = { readonly start: Uint8Array; readonly end: Uint8Array };

export type Change =
  | Extract<Mutation, { kind: KindWith<{ target: 'range' }> }>
  | { readonly kind: KindWith<{ target: 'key' | 'newKey' }>; readonly key: Uint8Array };

/** The first byte of an encoded string. */
const stringTag = 0x02;

function followedBy(key: Uint8Array, ...bytes: number[]): Uint8Array {
  return concatBytes([key, Uint8Array.from(bytes)]);
}

export function spanOfKey(key: Uint8Array): Span {
  return { start: key, end: followedBy(key, 0x00) };
}

export function spanOfPrefix(prefix: Uint8Array): Span {
  return { start: followedBy(prefix, 0x00), end: followedBy(prefix, 0xff) };
}

/** Returns the keys that share the span's first part, if the span could lie in an index of that name. */
export function spanOfName({ start, end }: Span): Span | undefined {
  if (start[0] !== stringTag) return undefined;
  const name = start.subarray(0, start.indexOf(0x00) + 1);
  const last = followedBy(name, 0xff);
  return compareBytes(end, last) <= 0 ? { start: name, end: last } : undefined;
}

/** Returns the keys that the mutation may change. */
export function spanOfChange(change: Change): Span {
  const { key } = change;
  if (hasTarget(change, 'range')) return { start: key, end: change.end };
  if (hasTarget(change, 'key')) return spanOfKey(key);
  // The last part is a string of hex digits, from "0" to below "g".
  return { start: followedBy(key, stringTag, 0x30), end: followedBy(key, stringTag, 0x67) };
}

/** Returns the keys whose change fails the check. */
export function spanOfCheck({ key, range, count }: ClientCheck): Span {
  if (range === undefined) return count ?? spanOfKey(key);
  const { start, end, lastKey, reverse } = range;
  if (lastKey === undefined) return range;
  return reverse ? { start: lastKey, end } : { start, end: spanOfKey(lastKey).end };
}

/** Returns true if the mutation may change a key of the span. */
export function touches(mutation: Change, { start, end }: Span): boolean {
  const { key } = mutation;
  if (hasTarget(mutation, 'key'))
    return compareBytes(key, end) < 0 && compareBytes(start, key) <= 0;
  const own = spanOfChange(mutation);
  return compareBytes(own.start, end) < 0 && compareBytes(start, own.end) < 0;
}
