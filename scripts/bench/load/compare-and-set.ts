/** Compare-and-set: a strong get, then a put on condition that the key is unchanged. Both count as one operation. */
import { kvMethods } from '../../../api/index.ts';
import type { Random } from '../../../base/random.ts';
import { encodeBenchKey, makeValues } from '../../../cmd/bench/index.ts';
import type { Dialect, NextOperation, Operation } from '../../../cmd/bench/index.ts';
import * as wire from '../../../protos/gen/kv.ts';

/** `read` is the response to a get of `key`. A conflict must not be accepted. */
export type SetIfUnchanged = (key: Uint8Array, value: Uint8Array, read: Uint8Array) => Operation;

/** A prime, so that keys are scattered, and no two callers have the same. */
const keyStride = 7919;

export const kvorumSetIfUnchanged: SetIfUnchanged = (key, data, read) => ({
  path: kvMethods.Atomic.path,
  message: wire.AtomicRequest.encode({
    checks: [{ key, versionstamp: wire.GetResponse.decode(read).entries[0]?.versionstamp }],
    mutations: [
      {
        key,
        kind: wire.MutationKind.MUTATION_KIND_SET,
        value: { data, encoding: wire.ValueEncoding.VALUE_ENCODING_BYTES },
      },
    ],
  }).finish(),
  responseBytesMin: 1,
  accepts: (message) => Boolean(wire.AtomicResponse.decode(message).committed),
});

export function startCompareAndSet(
  shape: { readonly keys: number; readonly valueBytes: number },
  deps: { dialect: Dialect; setIfUnchanged: SetIfUnchanged; random: Random },
): NextOperation {
  const { dialect, setIfUnchanged, random } = deps;
  const { keys } = shape;
  const nextValue = makeValues(shape, random);
  let count = Math.floor(random.next() * keys);
  return () => {
    const key = (count++ * keyStride) % keys;
    const { path, message, responseBytesMin } = dialect.get(key, 'strong');
    let set: Operation;
    const accepts = (read: Uint8Array): boolean => {
      set = setIfUnchanged(encodeBenchKey(key), nextValue(), read);
      return true;
    };
    return { path, message, responseBytesMin, accepts, followUp: () => set };
  };
}
