/** Keeps a user from storing an entry at which the reads of others would fail (U-4). */
import { InvalidRequestError, LimitExceededError, limits } from '../../api/index.ts';
import type { Mutation } from '../../api/model/index.ts';
import { check, PortableValues, Unreadable } from '../../api/values/index.ts';
import type { AtomicCommand } from '../../storage/index.ts';

/** The versionstamp adds 22 bytes, and a list cannot continue after a key that exceeds the limit. */
const stampedKeyBytesMax = limits.keyBytesMax - 22;

/** Returns the commit to propose, or throws a `KvorumError`. The front ends have checked keys and the other encodings. */
export function withPortableValues(command: AtomicCommand): AtomicCommand {
  const values = new PortableValues();
  let totalBytes = 0;
  const toPortable = (mutation: Mutation): Mutation => {
    if (mutation.kind === 'setVersionstampedKey' && mutation.key.length > stampedKeyBytesMax)
      throw new LimitExceededError(
        `A key exceeds the key size limit: ${stampedKeyBytesMax} bytes are allowed before a versionstamp.`,
      );
    if (!('value' in mutation)) return mutation;
    const { bytes: sent, encoding } = mutation.value;
    const bytes = encoding === 'v8' ? values.require(sent) : sent;
    totalBytes += bytes.length;
    check(
      bytes.length <= limits.valueBytesMax && totalBytes <= limits.atomicBytesMax,
      'it is too large in the form that Deno reads',
    );
    return bytes === sent ? mutation : { ...mutation, value: { encoding, bytes } };
  };
  try {
    return { ...command, mutations: command.mutations.map(toPortable) };
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    throw new InvalidRequestError(
      `A token with key prefixes may store only a value that every client can read, but ${error.message}.`,
    );
  }
}
