/**
 * Lets a scan read only the head of a large value. The value's own checksum covers all of it, so a head record holds
 * the CRC of the key and the head. Without a record that matches, the scan reads the whole value.
 */
import { crc32 } from 'node:zlib';
import type { EngineWrite } from '../engine.ts';
import { PutOfBytes } from '../put-of-bytes.ts';

/** Covers the envelope and the header of a record. */
export const headBytes = 48;

/** A moved value brings its `headCheck` along, because a new one would vouch for damage. It is empty if there is none. */
export type ValuePut = Extract<EngineWrite, { readonly kind: 'put' }> & {
  readonly headCheck?: string;
};

export function checkOfHead(key: string, head: string): string {
  return crc32(key + head).toString(16);
}

export function headCheckOf(put: ValuePut): string {
  if (put.headCheck !== undefined) return put.headCheck;
  const start =
    put instanceof PutOfBytes
      ? put.head + put.source.bytes.toString('latin1', put.valueStart, put.valueStart + headBytes)
      : put.value;
  return checkOfHead(put.key, start.slice(0, headBytes));
}
