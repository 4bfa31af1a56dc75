import { describe, expect, test } from 'vitest';
import { PeerProtocolError } from '../../../net/socket/errors.ts';
import {
  errorCode,
  frameBytesMax,
  frameFlag,
  FrameReader,
  frameType,
  FrameWriter,
} from '../../../net/http2/frames.ts';
import { thrownBy } from '../../support/thrown-by.ts';
import { frame } from './support.ts';

type Seen = { type: number; flags: number; streamId: number; payload: string };

/** Returns the frames that a reader finds in the input. */
function readAll(chunks: readonly Buffer[]): Seen[] {
  const reader = new FrameReader();
  const seen: Seen[] = [];
  for (const chunk of chunks) {
    const reused = Buffer.from(chunk);
    reader.read(reused, ({ payload, ...head }) => {
      seen.push({ ...head, payload: payload.toString('latin1') });
    });
    // The caller may overwrite its buffer.
    reused.fill(0);
  }
  return seen;
}

describe('a reader', () => {
  const frames = Buffer.concat([
    frame(frameType.settings, frameFlag.ack, 0),
    frame(frameType.data, frameFlag.endStream, 7, Buffer.from('hello')),
    frame(frameType.headers, frameFlag.endHeaders, 2 ** 31 - 1, Buffer.alloc(300, 0x61)),
  ]);
  const expected: Seen[] = [
    { type: 4, flags: 1, streamId: 0, payload: '' },
    { type: 0, flags: 1, streamId: 7, payload: 'hello' },
    { type: 1, flags: 4, streamId: 2 ** 31 - 1, payload: 'a'.repeat(300) },
  ];

  test('splits frames that arrive together', () => {
    expect(readAll([frames])).toEqual(expected);
  });

  test.each([1, 2, 8, 9, 10, 100])('finds the same frames in chunks of %i bytes', (size) => {
    const count = Math.ceil(frames.length / size);
    const chunks = Array.from({ length: count }, (_, at) =>
      frames.subarray(at * size, (at + 1) * size),
    );
    expect(readAll(chunks)).toEqual(expected);
  });

  test('returns the bytes from the frame that it stops before, wherever the input is split', () => {
    for (let at = 0; at < frames.length; at += 1) {
      const reader = new FrameReader();
      const types: number[] = [];
      const read = (bytes: Buffer, stopType?: number): Buffer | undefined =>
        reader.read(
          bytes,
          ({ type }) => types.push(type),
          (type) => type === stopType,
        );
      read(frames.subarray(0, at), frameType.headers);
      const unread = read(Buffer.concat([frames.subarray(at), frames]), frameType.headers);
      expect(types).toEqual([4, 0]);
      read(unread ?? Buffer.of());
      expect(types).toEqual([4, 0, 1, 4, 0, 1]);
    }
  });

  test('ignores the reserved bit of the stream id', () => {
    const bytes = frame(frameType.data, 0, 5);
    bytes.writeUInt8(0x80, 5);
    expect(readAll([bytes])).toEqual([{ type: 0, flags: 0, streamId: 5, payload: '' }]);
  });

  test('accepts the maximum frame size, and rejects a larger frame before its payload arrives', () => {
    expect(readAll([frame(0, 0, 1, Buffer.alloc(frameBytesMax))])).toHaveLength(1);
    const head = frame(0, 0, 1, Buffer.alloc(frameBytesMax + 1)).subarray(0, 9);
    const thrown = thrownBy(() => readAll([head]));
    expect(thrown).toBeInstanceOf(PeerProtocolError);
    expect(thrown).toMatchObject({
      http2Code: errorCode.frameSize,
      message: 'received a frame of 16385 bytes; is this an HTTP/2 server?',
    });
  });
});

describe('a writer', () => {
  test('produces frames that a reader parses, and is empty after take', () => {
    const writer = new FrameWriter();
    writer.frame(frameType.windowUpdate, 0, 3, 4);
    writer.appendUInt32(2 ** 31 - 1);
    writer.frame(frameType.settings, 0, 0, 6);
    writer.appendUInt16(4);
    writer.appendUInt32(5);
    writer.frame(frameType.data, frameFlag.endStream, 1, 3);
    writer.appendUInt8(0x68);
    writer.append(Buffer.from('ey'));
    expect(writer.length).toBe(9 + 4 + 9 + 6 + 9 + 3);
    expect(readAll([writer.take()])).toEqual([
      { type: 8, flags: 0, streamId: 3, payload: '\x7f\xff\xff\xff' },
      { type: 4, flags: 0, streamId: 0, payload: '\0\x04\0\0\0\x05' },
      { type: 0, flags: 1, streamId: 1, payload: 'hey' },
    ]);
    expect(writer.length).toBe(0);
    expect(writer.take()).toHaveLength(0);
  });

  test('prefixes a message, also when the buffer has to grow', () => {
    const writer = new FrameWriter();
    const message = Buffer.alloc(0x1_02_03, 7);
    writer.appendUInt8(9);
    writer.appendMessage(message);
    const expected = Buffer.concat([Uint8Array.of(9, 0, 0, 1, 2, 3), message]);
    expect(expected.equals(writer.take())).toBe(true);
  });

  test('grows, and later writes do not change bytes already taken', () => {
    const writer = new FrameWriter();
    writer.append(Buffer.alloc(100_000, 1));
    writer.append(Buffer.alloc(100_000, 2));
    const taken = writer.take();
    writer.append(Buffer.alloc(200_000, 3));
    const expected = Buffer.concat([Buffer.alloc(100_000, 1), Buffer.alloc(100_000, 2)]);
    expect(taken.equals(expected)).toBe(true);
  });

  test('preallocates no more than the frames need', () => {
    const writer = new FrameWriter();
    writer.uint32Frame(frameType.windowUpdate, 1, 5);
    writer.preallocate(33 * frameBytesMax);
    for (let count = 0; count < 33; count += 1) {
      writer.frame(frameType.data, 0, 1, frameBytesMax);
      writer.append(Buffer.alloc(frameBytesMax, count));
    }
    const taken = writer.take();
    expect(readAll([taken])).toHaveLength(34);
    expect(taken.buffer.byteLength).toBe(taken.length);
  });
});
