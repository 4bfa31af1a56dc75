/**
 * HTTP/2 framing (RFC 9113 §4, §6): constants, a writer that coalesces frames into one buffer, and a reader.
 *
 *     +--------------+----------+-----------+-------------+---------+
 *     | length (24)  | type (8) | flags (8) | stream (31) | payload |
 *     +--------------+----------+-----------+-------------+---------+
 */
import { copyOf, sliceOf, viewAt } from '../../base/bytes.ts';
import { PeerProtocolError } from '../socket/errors.ts';

export const frameType = {
  data: 0,
  headers: 1,
  priority: 2,
  rstStream: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const frameFlag = {
  endStream: 0x1,
  /** For SETTINGS and PING. */
  ack: 0x1,
  endHeaders: 0x4,
  padded: 0x8,
  priority: 0x20,
} as const;

export const errorCode = {
  noError: 0,
  protocolError: 1,
  internalError: 2,
  flowControl: 3,
  streamClosed: 5,
  frameSize: 6,
  refusedStream: 7,
  cancel: 8,
  compression: 9,
  enhanceYourCalm: 11,
} as const;

export const settingId = {
  headerTableSize: 1,
  enablePush: 2,
  streamsMax: 3,
  initialWindowSize: 4,
  frameBytesMax: 5,
  fieldListBytesMax: 6,
} as const;

/** The client connection preface (RFC 9113 §3.4). */
export const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1');
/** The default SETTINGS_MAX_FRAME_SIZE, and the largest payload that we accept. */
export const frameBytesMax = 16_384;
/** Flow-control window sizes (RFC 9113 §6.9). */
export const windowBytesMax = 2 ** 31 - 1;
export const initialWindowBytes = 65_535;

/** An HPACK dynamic table size update to 0 (RFC 7541 §6.3). */
const zeroTableSize = 0x20;

/** The gRPC message prefix: a compression flag byte and a 4-byte length. */
export const messagePrefixBytes = 5;

const frameHeaderBytes = 9;
const writerBytesAtStart = 4096;
/** A larger buffer is not reused. */
const writerBytesKept = 65_536;
const emptyBuffer = Buffer.alloc(0);

/** A received frame. Its payload may be overwritten once the handler returns. */
export type Frame = {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  readonly payload: Buffer;
};

/** Buffers frames until `take`. The caller bounds its size. */
export class FrameWriter {
  /** Allocated lazily, since most connections are idle. */
  #bytes = emptyBuffer;
  #length = 0;
  #hasSentHeaders = false;

  get length(): number {
    return this.#length;
  }

  /** Starts a frame; exactly `payloadBytes` must be appended next. */
  frame(type: number, flags: number, streamId: number, payloadBytes: number): void {
    const at = this.#reserve(frameHeaderBytes);
    const bytes = this.#bytes;
    storeUInt32(bytes, at, payloadBytes * 256 + type);
    bytes[at + 4] = flags;
    storeUInt32(bytes, at + 5, streamId);
  }

  /** Appends a gRPC message with its prefix, or the start of one that has `length` bytes. */
  appendMessage(message: Uint8Array, length = message.length): void {
    const at = this.#reserve(messagePrefixBytes + message.length);
    const bytes = this.#bytes;
    bytes[at] = 0;
    storeUInt32(bytes, at + 1, length);
    bytes.set(message, at + messagePrefixBytes);
  }

  append(bytes: Uint8Array): void {
    const at = this.#reserve(bytes.length);
    this.#bytes.set(bytes, at);
  }

  appendUInt8(value: number): void {
    const at = this.#reserve(1);
    this.#bytes.writeUInt8(value, at);
  }

  appendUInt16(value: number): void {
    const at = this.#reserve(2);
    this.#bytes.writeUInt16BE(value, at);
  }

  appendUInt32(value: number): void {
    const at = this.#reserve(4);
    storeUInt32(this.#bytes, at, value);
  }

  /** The first block sets our unused dynamic table to size 0, which satisfies any peer limit (RFC 9113 §4.3.1). */
  headers(streamId: number, flags: number, block: Uint8Array): void {
    this.frame(frameType.headers, flags, streamId, block.length + (this.#hasSentHeaders ? 0 : 1));
    if (!this.#hasSentHeaders) this.appendUInt8(zeroTableSize);
    this.#hasSentHeaders = true;
    this.append(block);
  }

  /** Writes RST_STREAM or WINDOW_UPDATE. */
  uint32Frame(type: number, streamId: number, value: number): void {
    this.frame(type, 0, streamId, 4);
    this.appendUInt32(value);
  }

  settings(settings: readonly (readonly [id: number, value: number])[], flags: number): void {
    this.frame(frameType.settings, flags, 0, settings.length * 6);
    for (const [id, value] of settings) {
      this.appendUInt16(id);
      this.appendUInt32(value);
    }
  }

  ping(payload: Uint8Array, flags: number): void {
    this.frame(frameType.ping, flags, 0, payload.length);
    this.append(payload);
  }

  goAway(lastStreamId: number, code: number): void {
    this.frame(frameType.goAway, 0, 0, 8);
    this.appendUInt32(lastStreamId);
    this.appendUInt32(code);
  }

  /** Grows the buffer once for `payloadBytes` in default-size frames, instead of doubling repeatedly. */
  preallocate(payloadBytes: number): void {
    const headerBytes = Math.ceil(payloadBytes / frameBytesMax) * frameHeaderBytes;
    this.#length = this.#reserve(payloadBytes + headerBytes);
  }

  /** Returns the buffered bytes, which the caller then owns. They pin at most an eighth more than their length. */
  take(): Buffer {
    const written = this.#bytes.subarray(0, this.#length);
    const capacity = this.#bytes.length;
    this.#length = 0;
    if (capacity <= writerBytesKept) return copyOf(written);
    this.#bytes = emptyBuffer;
    return capacity - written.length <= written.length / 8 ? written : copyOf(written);
  }

  /** Frees the buffer if it is empty. */
  releaseBuffer(): void {
    if (this.#length === 0) this.#bytes = emptyBuffer;
  }

  #reserve(size: number): number {
    const at = this.#length;
    if (at + size > this.#bytes.length) {
      // Unpooled, because the connection keeps this buffer.
      const grown = Buffer.allocUnsafeSlow(
        Math.max(this.#bytes.length * 2, at + size, writerBytesAtStart),
      );
      grown.set(this.#bytes.subarray(0, at));
      this.#bytes = grown;
    }
    this.#length = at + size;
    return at;
  }
}

/** `writeUInt32BE` without its checks, which cost more than the rest of a small frame. */
function storeUInt32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

/** `readUInt32BE` without its checks. The caller checks the bounds. */
export function loadUInt32(bytes: Uint8Array, at: number): number {
  const low = ((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);
  return (bytes[at] ?? 0) * 0x1_00_00_00 + low;
}

/** Splits a byte stream into frames. Buffers at most one incomplete frame. */
export class FrameReader {
  /** Holds the incomplete frame. It is reused while every read ends inside one. */
  #rest = emptyBuffer;
  #restLength = 0;

  get isInsideFrame(): boolean {
    return this.#restLength > 0;
  }

  /**
   * Calls `onFrame` for each complete frame. The caller may then overwrite `received`. Throws `PeerProtocolError` on an
   * oversized frame.
   *
   * If `stopsBefore` is true for a frame's type, returns the bytes from that frame on, to be passed in again next.
   */
  read(
    received: Buffer,
    onFrame: (frame: Frame) => void,
    stopsBefore?: (type: number) => boolean,
  ): Buffer | undefined {
    let at = 0;
    // Completes the header and then the payload, so that only this frame is copied.
    while (this.#restLength > 0) {
      if (at === received.length) return undefined;
      const payloadBytes = this.#restLength < frameHeaderBytes ? 0 : this.#rest.readUIntBE(0, 3);
      const end = Math.min(
        received.length,
        at + frameHeaderBytes + payloadBytes - this.#restLength,
      );
      this.#keep(sliceOf(received, at, end));
      at = end;
      const rest = sliceOf(this.#rest, 0, this.#restLength);
      const read = readFrames(rest, 0, onFrame, stopsBefore);
      if (read !== 0) this.#restLength = 0;
      if (typeof read !== 'number') return Buffer.concat([read, received.subarray(at)]);
    }
    const read = readFrames(received, at, onFrame, stopsBefore);
    if (typeof read !== 'number') return read;
    if (read === received.length) this.#rest = emptyBuffer;
    else this.#keep(sliceOf(received, read, received.length));
    return undefined;
  }

  #keep(bytes: Buffer): void {
    const length = this.#restLength + bytes.length;
    if (length > this.#rest.length) {
      const grown = Buffer.allocUnsafe(Math.min(4 * length, frameHeaderBytes + frameBytesMax));
      this.#rest.copy(grown, 0, 0, this.#restLength);
      this.#rest = grown;
    }
    this.#rest.set(bytes, this.#restLength);
    this.#restLength = length;
  }
}

/** Returns the end of the last complete frame, or the unread bytes if `stopsBefore` stopped it. */
function readFrames(
  bytes: Buffer,
  from: number,
  onFrame: (frame: Frame) => void,
  stopsBefore: ((type: number) => boolean) | undefined,
): number | Buffer {
  const { buffer, byteOffset } = bytes;
  let at = from;
  while (bytes.length - at >= frameHeaderBytes) {
    const lengthAndType = loadUInt32(bytes, at);
    const payloadBytes = lengthAndType >>> 8;
    if (payloadBytes > frameBytesMax) {
      throw new PeerProtocolError(
        errorCode.frameSize,
        `received a frame of ${payloadBytes} bytes; is this an HTTP/2 server?`,
      );
    }
    const start = at + frameHeaderBytes;
    const end = start + payloadBytes;
    if (end > bytes.length) break;
    const type = lengthAndType & 0xff;
    if (stopsBefore?.(type) === true) return bytes.subarray(at);
    onFrame({
      type,
      flags: bytes[at + 4] ?? 0,
      streamId: loadUInt32(bytes, at + 5) & 0x7fffffff,
      payload: viewAt(buffer, byteOffset + start, payloadBytes),
    });
    at = end;
  }
  return at;
}

/** Strips the padding of DATA or HEADERS (RFC 9113 §6.1). */
export function unpadded(payload: Buffer, flags: number): Buffer {
  if ((flags & frameFlag.padded) === 0) return payload;
  const paddingBytes = payload[0];
  if (paddingBytes === undefined) {
    throw violation('a frame is too short for its padding', errorCode.frameSize);
  }
  if (paddingBytes >= payload.length) throw violation('the padding is longer than the frame');
  return payload.subarray(1, payload.length - paddingBytes);
}

/** Creates a connection error with the HTTP/2 error `code` (RFC 9113 §5.4.1). */
export function violation(
  message: string,
  code: number = errorCode.protocolError,
): PeerProtocolError {
  return new PeerProtocolError(code, `the peer violated HTTP/2: ${message}`);
}
