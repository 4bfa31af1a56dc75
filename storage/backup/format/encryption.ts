/** Encrypts whole archives with age. The library is loaded on first use. */
import { reasonOf } from '../../../base/errors.ts';
import { BackupError, damaged, NoIdentityError } from '../errors.ts';
import type { Bytes } from './byte-reader.ts';

export const ageMagic = Buffer.from('age-encryption.org/');

/** Input that may be read before the age header has ended. The library has no limit of its own. */
export const headerBytesMax = 4 * 1024 * 1024;

/** The library reads a few chunks beyond the header. Those must stay far below `headerBytesMax`. */
const chunkBytesMax = 64 * 1024;

export async function generateKey(): Promise<{
  readonly identity: string;
  readonly recipient: string;
}> {
  const age = await import('age-encryption');
  const identity = await age.generateX25519Identity();
  return { identity, recipient: await age.identityToRecipient(identity) };
}

/** Returns true if `text` is a public age key, such as `age1…`. */
export async function isRecipient(text: string): Promise<boolean> {
  const { Encrypter } = await import('age-encryption');
  try {
    new Encrypter().addRecipient(text);
    return true;
  } catch {
    return false;
  }
}

/** Returns true if `text` is a private age key, such as `AGE-SECRET-KEY-1…`. */
export async function isIdentity(text: string): Promise<boolean> {
  const { Decrypter } = await import('age-encryption');
  try {
    new Decrypter().addIdentity(text);
    return true;
  } catch {
    return false;
  }
}

/** Without recipients, returns the bytes as they are. */
export async function* encrypt(plain: Bytes, recipients: readonly string[]): Bytes {
  if (recipients.length === 0) {
    yield* plain;
    return;
  }
  const { Encrypter } = await import('age-encryption');
  const encrypter = new Encrypter();
  for (const recipient of recipients) encrypter.addRecipient(recipient);
  const chunks = plain[Symbol.asyncIterator]();
  try {
    yield* await encrypter.encrypt(streamOf(async () => await chunks.next()));
  } finally {
    await chunks.return?.();
  }
}

/** The caller closes `encrypted`. */
export async function* decrypt(
  encrypted: Bytes,
  identities: readonly string[],
  name: string,
): Bytes {
  if (identities.length === 0) throw new NoIdentityError(name);
  const { Decrypter } = await import('age-encryption');
  const decrypter = new Decrypter();
  for (const identity of identities) decrypter.addIdentity(identity);
  const chunks = sliced(encrypted);
  let bytesLeft = headerBytesMax;
  let readFailure: unknown;
  const input = streamOf(async () => {
    if (bytesLeft < 0) throw new Error('the header is too long');
    const next = await chunks.next().catch((error: unknown) => {
      readFailure = error;
      throw error;
    });
    if (next.done !== true) bytesLeft -= next.value.length;
    return next;
  });
  try {
    const plain = await decrypter.decrypt(input);
    bytesLeft = Infinity;
    yield* plain;
  } catch (error) {
    if (error === readFailure) throw error;
    if (!reasonOf(error).startsWith('no identity matched'))
      throw damaged(name, `it cannot be decrypted (${reasonOf(error)})`);
    throw new BackupError(
      'PERMISSION_DENIED',
      `${name} is not encrypted to the given key, or its header is damaged`,
    );
  }
}

/** Leaves the source open. */
async function* sliced(source: Bytes): AsyncGenerator<Uint8Array> {
  const chunks = source[Symbol.asyncIterator]();
  for (let next = await chunks.next(); next.done !== true; next = await chunks.next())
    for (let start = 0; start < next.value.length; start += chunkBytesMax)
      yield next.value.subarray(start, start + chunkBytesMax);
}

function streamOf(next: () => Promise<IteratorResult<Uint8Array>>): ReadableStream<Uint8Array> {
  return new ReadableStream(
    {
      async pull(controller) {
        const result = await next();
        if (result.done === true) controller.close();
        else controller.enqueue(result.value);
      },
    },
    { highWaterMark: 0 },
  );
}
