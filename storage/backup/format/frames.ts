/**
 * The outer layer of an archive: a magic line, frames, and the SHA-256 of all that. Each frame has a CRC, so that no
 * damaged byte reaches a decoder; the SHA-256 also catches frames that are missing or out of order.
 *
 *     frame   type u8, payload length u32, payload, CRC-32 of the three
 */
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { BackupError, damaged } from '../errors.ts';
import type { ByteReader } from './byte-reader.ts';
import { isResumable } from './header.ts';

export const magic = Buffer.from('kvorum-backup\n');

export const frameTypes = { header: 0x48, block: 0x42, totals: 0x54 } as const;

/** Limit on a payload, and on a block after decompression. Twice the largest log entry. */
export const payloadBytesMax = 4 * 1024 * 1024;

const headBytes = 5;
const crcBytes = 4;
const digestBytes = 32;

export type Frame = { readonly type: number; readonly payload: Uint8Array };

/** The end of a frame in the plain archive. `digest` is empty in format 1, whose hash cannot be continued. */
export type FramePosition = { readonly offset: number; readonly digest: string };

/** The header's frame includes the magic line. */
export function encodeFrame({ type, payload }: Frame): Buffer {
  const head = Buffer.alloc(headBytes, type);
  head.writeUInt32BE(payload.length, 1);
  const crc = Buffer.alloc(crcBytes);
  crc.writeUInt32BE(crc32(payload, crc32(head)));
  return Buffer.concat([...(type === frameTypes.header ? [magic] : []), head, payload, crc]);
}

/** Checks a part of an archive in transit, and its place. */
export function crcAt(offset: number, bytes: Uint8Array): number {
  return crc32(bytes, offset % 2 ** 32);
}

/** Format 2 hashes each frame with the digest before it. Digests are hex. */
export function chainDigest(previous: string, frame: readonly Uint8Array[]): string {
  const hash = createHash('sha256').update(previous, 'hex');
  for (const part of frame) hash.update(part);
  return hash.digest('hex');
}

/** Returns the bytes of an archive of format 1, frame by frame. The frame with the totals is the last. */
export async function* writeFrames(frames: AsyncIterable<Frame>): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  for await (const frame of frames) {
    const bytes = encodeFrame(frame);
    hash.update(bytes);
    yield frame.type === frameTypes.totals ? Buffer.concat([bytes, hash.digest()]) : bytes;
  }
}

/** Yields the frame with the totals only after the SHA-256 has matched and the input has ended. `input` begins at `from`. */
export async function* readFrames(
  input: ByteReader,
  name: string,
  from: FramePosition = { offset: 0, digest: '' },
): AsyncGenerator<Frame & FramePosition, void> {
  const hash = createHash('sha256');
  let { offset, digest } = from;
  const read = async (length: number): Promise<Buffer> => {
    const bytes = await input.read(length);
    offset += bytes.length;
    if (bytes.length < length) throw damaged(name, `it is incomplete, and ends at byte ${offset}`);
    return bytes;
  };
  if (offset === 0) {
    const first = await input.peek(magic.length);
    if (!first.equals(magic.subarray(0, first.length)))
      throw new BackupError(
        'CORRUPTION',
        `${name} is not a Kvorum backup, or its start is damaged`,
      );
    hash.update(await read(magic.length));
  }
  for (;;) {
    const start = offset;
    const head = await read(headBytes);
    const [type, length] = [head.readUInt8(0), head.readUInt32BE(1)];
    if (length > payloadBytesMax) throw damaged(name, `the frame at byte ${start} is too long`);
    const body = await read(length + crcBytes);
    const payload = body.subarray(0, length);
    if (crc32(payload, crc32(head)) !== body.readUInt32BE(length))
      throw damaged(name, `the frame at byte ${start} does not match its checksum`);
    if (digest !== '') digest = chainDigest(digest, [head, body]);
    else if (start === magic.length && type === frameTypes.header && isResumable(payload, name))
      digest = chainDigest('', [magic, head, body]);
    else hash.update(head).update(body);
    if (type === frameTypes.totals) {
      if ((digest || hash.digest('hex')) !== (await read(digestBytes)).toString('hex'))
        throw damaged(name, 'it does not match its SHA-256');
      if ((await input.read(1)).length > 0)
        throw damaged(name, `other data follows its end at byte ${offset}`);
      yield { type, payload, offset, digest };
      return;
    }
    yield { type, payload, offset, digest };
  }
}
