import type { ClusterId } from '../../base/brand.ts';
import { hexOf } from '../../base/byte-arrays.ts';

/** The shape of Node's `createHash`. The caller passes it, because the web has no synchronous SHA-256. */
type CreateHash = (algorithm: 'sha256') => { update(text: string): { digest(): Uint8Array } };

/** Returns the id of database 0. It is derived from the cluster id, so it is stable and equal on all nodes. */
export function defaultDatabaseId(clusterId: ClusterId, createHash: CreateHash): string {
  const bytes = createHash('sha256').update(`kvorum default database ${clusterId}`).digest();
  // Version 8 and the variant of RFC 9562 §5.8.
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x80;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return formatUuid(hexOf(bytes.subarray(0, 16)));
}

export function formatUuid(hex: string): string {
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}
