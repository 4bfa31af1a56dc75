/**
 * The versions of V8's serialization format. Deno 2.9 writes version 16, which Node 20 rejects. Up to 4 GiB it differs
 * from version 15 only in the header, so the client writes and reads it as version 15.
 */

/** The offset of the version in a serialized value. */
export const versionAt = 1;
/** The highest version known to decode correctly. */
export const knownVersionMax = 16;
const commonVersion = 15;

/** Changes the header in place, so that every runtime accepts it. */
export function toCommonVersion(bytes: Uint8Array): Uint8Array {
  if (bytes[versionAt] === knownVersionMax) bytes[versionAt] = commonVersion;
  return bytes;
}
