/**
 * Enters an age file in the middle, which the library cannot. The library writes and reads the header. The payload is
 * ChaCha20-Poly1305 in numbered chunks (https://age-encryption.org/v1).
 */
import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto';
import { invariant } from '../../../base/invariant.ts';
import { damaged } from '../errors.ts';
import { ByteReader, readHead, skip, type Bytes, type BytesFrom } from './byte-reader.ts';
import { headerBytesMax } from './encryption.ts';

/** `head` is the file up to its first chunk. `key` decrypts this one file. */
export type AgeFile = { readonly head: Buffer; readonly key: Buffer };

const cipherName = 'chacha20-poly1305';
const plainBytes = 64 * 1024;
const authTagLength = 16;
const sealedBytes = plainBytes + authTagLength;
const saltBytes = 16;

export async function beginAgeFile(recipients: readonly string[]): Promise<AgeFile> {
  const { Encrypter } = await import('age-encryption');
  const encrypter = new Encrypter();
  for (const recipient of recipients) encrypter.addRecipient(recipient);
  const fileKeys: Uint8Array[] = [];
  encrypter.addRecipient({
    wrapFileKey(fileKey) {
      fileKeys.push(fileKey.slice());
      return [];
    },
  });
  const empty = await encrypter.encrypt(new Uint8Array());
  invariant(fileKeys[0] !== undefined, 'every recipient gets the file key');
  return ageFileOf(Buffer.from(empty.subarray(0, -authTagLength)), fileKeys[0]);
}

function ageFileOf(head: Buffer, fileKey: Uint8Array): AgeFile {
  const key = hkdfSync('sha256', fileKey, head.subarray(-saltBytes), 'payload', 32);
  return { head, key: Buffer.from(key) };
}

/** Yields the file from `offset`. `plain` must give the same bytes each time, or a nonce would serve two texts. */
export function encryptFrom({ head, key }: AgeFile, plain: BytesFrom, offset: number): Bytes {
  const first = chunkBefore(offset - head.length, sealedBytes);
  const sealed = async function* (): Bytes {
    if (first === 0) yield head;
    for await (const { chunk, nonce } of chunksOf(plain(first * plainBytes), plainBytes, first)) {
      const cipher = createCipheriv(cipherName, key, nonce, { authTagLength });
      yield Buffer.concat([cipher.update(chunk), cipher.final(), cipher.getAuthTag()]);
    }
  };
  return skip(sealed(), first === 0 ? offset : offset - head.length - first * sealedBytes);
}

/** Yields the plain bytes from `offset`. One of `identities` must be known to open the file. */
export function decryptFrom(
  stored: BytesFrom,
  offset: number,
  { name, identities }: { readonly name: string; readonly identities: readonly string[] },
): Bytes {
  const first = chunkBefore(offset, plainBytes);
  const plain = async function* (): Bytes {
    const { head, key } = await openAgeFile(stored(0), identities);
    const rest = stored(head.length + first * sealedBytes);
    for await (const { chunk, nonce } of chunksOf(rest, sealedBytes, first)) {
      const decipher = createDecipheriv(cipherName, key, nonce, { authTagLength });
      const bytes = decipher.update(chunk.subarray(0, -authTagLength));
      try {
        decipher.setAuthTag(chunk.subarray(-authTagLength)).final();
      } catch {
        throw damaged(name, 'it cannot be decrypted');
      }
      yield bytes;
    }
  };
  return skip(plain(), offset - first * plainBytes);
}

async function openAgeFile(stored: Bytes, identities: readonly string[]): Promise<AgeFile> {
  const start = await readHead(stored, headerBytesMax);
  const end = start.indexOf('\n', start.indexOf('\n--- ') + 1) + 1;
  const { Decrypter } = await import('age-encryption');
  const decrypter = new Decrypter();
  for (const identity of identities) decrypter.addIdentity(identity);
  const fileKey = await decrypter.decryptHeader(start.subarray(0, end));
  return ageFileOf(start.subarray(0, end + saltBytes), fileKey);
}

/** Returns the chunk with the byte before `offset`. That chunk exists even if the file ends at `offset`. */
function chunkBefore(offset: number, chunkBytes: number): number {
  return Math.max(0, Math.floor((offset - 1) / chunkBytes));
}

async function* chunksOf(
  bytes: Bytes,
  chunkBytes: number,
  first: number,
): AsyncGenerator<{ readonly chunk: Buffer; readonly nonce: Buffer }> {
  const input = new ByteReader(bytes);
  try {
    for (let [number, chunk] = [first, await input.read(chunkBytes)]; ; number += 1) {
      const next = await input.read(chunkBytes);
      const nonce = Buffer.alloc(12);
      nonce.writeUIntBE(number, 5, 6);
      nonce[11] = Number(next.length === 0);
      yield { chunk, nonce };
      if (next.length === 0) return;
      chunk = next;
    }
  } finally {
    await input.close();
  }
}
