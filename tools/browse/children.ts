/** A child of a prefix is that prefix with one more part. It may have an entry, keys under it, or both. */
import { lengthOfKeyParts } from '../../api/model/index.ts';
import { invariant } from '../../base/invariant.ts';

/** Returns the start of `key`, which lies under `prefix`, up to the end of its next part. */
export function childOf(prefix: Uint8Array, key: Uint8Array): Uint8Array {
  const length = lengthOfKeyParts(key.subarray(prefix.length), 1);
  invariant(length !== undefined, 'a node stores only valid keys');
  return key.subarray(0, prefix.length + length);
}
