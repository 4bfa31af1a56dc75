/**
 * Versionstamps (N-5): a big-endian log index (8 bytes), then an ordinal (2 bytes). They are the same on every node,
 * increase with every commit, and are never zero.
 *
 * The last (usually the only) commit of entry i is (i, 0). Its earlier commits are (i - 1, 1), (i - 1, 2) and so on. So
 * `versionstampAt` always identifies the state after an entry. See docs/internals/decisions.md.
 */
import { allocate, hexOf } from '../../base/byte-arrays.ts';
import { asLogIndex, isCount } from '../../base/brand.ts';
import type { LogIndex } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';

export const versionstampBytes = 10;
/** The highest index that an import or a clock can make versionstamps pass. It leaves 5/8 of the range (N-10). */
export const importedIndexMax = 3 * 2 ** 50;
/** The first key part of an import's progress marker. The right to write a marker is the right to that jump. */
export const importMarkerPart = 'kvorum.import';
const orderAt = 8;
/** Lazily filled cache of ordinals in hex. */
const orderTexts: string[] = [''];

/** Returns the versionstamp of the last commit of the entry at `index`. */
export function versionstampAt(index: LogIndex): Uint8Array {
  invariant(index > 0, 'log index 0 has no versionstamp');
  return encode(index, 0);
}

/** Returns the versionstamp of an earlier commit of the entry at `index`. `order` starts at 1. */
export function versionstampWithin(index: LogIndex, order: number): Uint8Array {
  invariant(index > 0 && order <= 0xff_ff, 'the commit has no versionstamp');
  return encode(index - 1, order);
}

/** Changes the ordinal in place. */
export function setOrder(versionstamp: Uint8Array, order: number): void {
  versionstamp[orderAt] = order >> 8;
  versionstamp[orderAt + 1] = order;
}

/** Returns the formatted versionstamps of all `count` (under 65,536) commits of the entry that ends with `last`. */
export function versionstampsUpTo(last: Uint8Array, count: number): readonly string[] {
  const index = logIndexOfVersionstamp(last);
  invariant(index !== undefined && index > 0, 'not the versionstamp of an entry');
  const before = (index - 1).toString(16).padStart(2 * orderAt, '0');
  const texts: string[] = [];
  for (let order = 1; order < count; order += 1) {
    texts.push(before + (orderTexts[order] ??= order.toString(16).padStart(4, '0')));
  }
  texts.push(formatVersionstamp(last));
  return texts;
}

/** Returns how many commits of the entry after `logIndexOfVersionstamp` are at or below this versionstamp. */
export function orderOfVersionstamp(versionstamp: Uint8Array): number {
  return ((versionstamp[orderAt] ?? 0) << 8) | (versionstamp[orderAt + 1] ?? 0);
}

/** Returns the last entry whose commits are all at or below this versionstamp; undefined if the index is unsafe. */
export function logIndexOfVersionstamp(versionstamp: Uint8Array): LogIndex | undefined {
  invariant(
    versionstamp.length === versionstampBytes,
    () => `not a versionstamp: ${versionstamp.length} bytes`,
  );
  const view = new DataView(versionstamp.buffer, versionstamp.byteOffset, versionstampBytes);
  const index = view.getUint32(0) * 0x1_0000_0000 + view.getUint32(4);
  return isCount(index) ? asLogIndex(index) : undefined;
}

/** Returns Deno's form: 20 lowercase hex digits. */
export function formatVersionstamp(versionstamp: Uint8Array): string {
  return hexOf(versionstamp);
}

function encode(index: number, order: number): Uint8Array {
  const bytes = allocate(versionstampBytes);
  const high = Math.floor(index / 0x1_0000_0000);
  for (let at = 0; at < 4; at += 1) {
    bytes[3 - at] = high >>> (8 * at);
    bytes[7 - at] = index >>> (8 * at);
  }
  setOrder(bytes, order);
  return bytes;
}
