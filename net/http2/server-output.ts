/**
 * The sending side of a server connection: framing, flow control and write callbacks. Frames are coalesced into one
 * socket write, at the end of the read that caused them or on the next tick.
 *
 * This class bounds nothing. The server's quota bounds responses, and the connection stops reading when `waitingBytes`
 * is high.
 */
import type { Socket } from 'node:net';
import { ownCopyOf } from '../../base/bytes.ts';
import { owned } from '../../base/byte-arrays.ts';
import {
  errorCode,
  frameBytesMax,
  frameFlag,
  FrameWriter,
  frameType,
  initialWindowBytes,
  messagePrefixBytes,
  settingId,
  windowBytesMax,
} from './frames.ts';
import type { LinkProgress } from '../socket/progress.ts';
import type { Stream } from './stream.ts';

const noBytes = new Uint8Array();

/** The streams and callbacks that one socket write completes. */
type Batch = {
  readonly ended: Stream[];
  readonly sent: (() => void)[];
  readonly sinceMs: number;
};

/** Enough for a message's prefix and the trailers of a success. */
const trailersBytes = 64;

export interface OutputOwner {
  /** END_STREAM was written. */
  onStreamEnded(stream: Stream): void;
  /** The stream must be reset. */
  onStreamAborted(stream: Stream): void;
  /** A socket write has completed. */
  onWritten(): void;
  /** The time of the last sweep. */
  readonly nowMs: number;
  readonly reading?: LinkProgress;
}

export class ServerOutput {
  /** One side gave the connection up because the other was silent. */
  isLost = false;
  readonly #socket: Socket;
  readonly #owner: OutputOwner;
  readonly #writer = new FrameWriter();
  /** Streams blocked only by the connection window. */
  readonly #blocked = new Set<Stream>();
  readonly #batches: Batch[] = [];
  #ended: Stream[] = [];
  #sent: (() => void)[] = [];
  #sendWindow = initialWindowBytes;
  #streamWindow = initialWindowBytes;
  #isFlushDue = false;
  #isClosed = false;
  readonly #flushNow = (): void => {
    this.#isFlushDue = false;
    this.flush();
  };
  readonly #onWritten = (error?: Error | null): void => {
    const batch = this.#batches.shift();
    if (batch === undefined) return;
    for (const stream of batch.ended) stream.close();
    // The connection is about to be destroyed.
    if (error !== undefined && error !== null) return;
    for (const onSent of batch.sent) onSent();
    this.#owner.onWritten();
  };

  constructor(socket: Socket, owner: OutputOwner) {
    this.#socket = socket;
    this.#owner = owner;
  }

  get remoteAddress(): string | undefined {
    return this.#socket.remoteAddress;
  }

  get isReading(): boolean {
    return this.#owner.reading?.isMoving(this.#owner.nowMs) === true;
  }

  /** The initial send window of a new stream. */
  get streamWindow(): number {
    return this.#streamWindow;
  }

  /** The next `flush` writes something. */
  get hasFrames(): boolean {
    return this.#writer.length > 0;
  }

  /** Bytes buffered in the socket. */
  get waitingBytes(): number {
    return this.#socket.writableLength;
  }

  /** When the oldest unfinished write started. */
  get waitingSinceMs(): number | undefined {
    return this.#batches[0]?.sinceMs;
  }

  headers(stream: Stream, block: Uint8Array): void {
    if (this.#isClosed) return;
    this.#writer.headers(stream.id, frameFlag.endHeaders, block);
    this.#scheduleFlush();
  }

  /** Sends a copy of a gRPC message with its prefix. `onSent` fires when it has left the process. */
  message(stream: Stream, message: Uint8Array, onSent: (() => void) | undefined): void {
    if (this.#isClosed) return;
    const bodyBytes = messagePrefixBytes + message.length;
    if (this.#fits(stream, bodyBytes)) {
      this.#dataFrame(stream, bodyBytes, { flags: 0, onSent });
      this.#writer.appendMessage(message);
      return;
    }
    if (stream.unsent.length === 0 && bodyBytes <= Math.min(this.#sendWindow, stream.sendWindow)) {
      this.#messageInFrames(stream, message, onSent);
      return;
    }
    const bytes = Buffer.allocUnsafeSlow(bodyBytes);
    bytes.writeUInt8(0, 0);
    bytes.writeUInt32BE(message.length, 1);
    bytes.set(message, messagePrefixBytes);
    stream.unsent.push({ bytes, onSent });
    this.#sendUnsent(stream);
  }

  /** Like `message`, for at least one raw byte. */
  data(stream: Stream, chunk: Uint8Array, onSent: (() => void) | undefined): void {
    if (this.#isClosed) return;
    if (this.#fits(stream, chunk.length)) {
      this.#dataFrame(stream, chunk.length, { flags: 0, onSent });
      this.#writer.append(chunk);
      return;
    }
    stream.unsent.push({ bytes: ownCopyOf(chunk), onSent });
    this.#sendUnsent(stream);
  }

  /** Like `data`, with END_STREAM. */
  lastData(stream: Stream, chunk: Uint8Array): void {
    if (this.#isClosed) return;
    if (!this.#fits(stream, chunk.length)) {
      this.data(stream, chunk, undefined);
      this.end(stream, noBytes);
      return;
    }
    this.#dataFrame(stream, chunk.length, { flags: frameFlag.endStream, onSent: undefined });
    this.#writer.append(chunk);
    this.#ended.push(stream);
    this.#owner.onStreamEnded(stream);
  }

  /** Ends the stream after its unsent data: with `trailers`, or with an empty DATA frame if they are empty. */
  end(stream: Stream, trailers: Uint8Array): void {
    if (this.#isClosed) return;
    if (stream.unsent.length > 0) {
      stream.trailers = trailers;
      return;
    }
    stream.trailers = undefined;
    if (trailers.length > 0) {
      this.#writer.headers(stream.id, frameFlag.endHeaders | frameFlag.endStream, trailers);
    } else this.#writer.frame(frameType.data, frameFlag.endStream, stream.id, 0);
    this.#ended.push(stream);
    this.#owner.onStreamEnded(stream);
    this.#scheduleFlush();
  }

  /** Resets a stream whose response cannot be completed. */
  abort(stream: Stream): void {
    if (!this.#isClosed) this.#owner.onStreamAborted(stream);
  }

  /** Rejects a request with one header block. */
  refuse(streamId: number, block: Uint8Array): void {
    this.#writer.headers(streamId, frameFlag.endHeaders | frameFlag.endStream, block);
    this.#scheduleFlush();
  }

  reset(streamId: number, code: number): void {
    this.#writer.uint32Frame(frameType.rstStream, streamId, code);
    this.#scheduleFlush();
  }

  credit(streamId: number, bytes: number): void {
    this.#writer.uint32Frame(frameType.windowUpdate, streamId, bytes);
    this.#scheduleFlush();
  }

  ping(payload: Uint8Array, flags: number): void {
    this.#writer.ping(payload, flags);
    this.#scheduleFlush();
  }

  settings(settings: readonly (readonly [id: number, value: number])[], flags: number): void {
    this.#writer.settings(settings, flags);
    this.#scheduleFlush();
  }

  goAway(lastStreamId: number, code: number): void {
    this.#writer.goAway(lastStreamId, code);
    this.#scheduleFlush();
  }

  /** Returns false if the connection window overflows (RFC 9113 §6.9.1). */
  tryGrowWindow(bytes: number): boolean {
    this.#sendWindow += bytes;
    if (this.#sendWindow > windowBytesMax) return false;
    this.#resume();
    return true;
  }

  tryGrowStreamWindow(stream: Stream, bytes: number): boolean {
    stream.sendWindow += bytes;
    if (stream.sendWindow > windowBytesMax) return false;
    if (stream.unsent.length > 0) this.#unblock(stream);
    return true;
  }

  /**
   * Applies a client setting (RFC 9113 §6.5.2). Returns an HTTP/2 error code if the value is invalid. Calls `streams`
   * only if their windows change, which is the expensive case.
   */
  applySetting(id: number, value: number, streams: () => Iterable<Stream>): number | undefined {
    if (id === settingId.enablePush && value > 1) return errorCode.protocolError;
    // Validated but not used: larger frames would only block other streams for longer.
    if (id === settingId.frameBytesMax && (value < frameBytesMax || value >= 2 ** 24)) {
      return errorCode.protocolError;
    }
    if (id === settingId.initialWindowSize) {
      if (value > windowBytesMax) return errorCode.flowControl;
      const change = value - this.#streamWindow;
      if (change === 0) return undefined;
      this.#streamWindow = value;
      // Open streams are adjusted too, and a window may become negative (§6.9.2).
      for (const stream of streams()) {
        stream.sendWindow += change;
        if (stream.sendWindow > windowBytesMax) return errorCode.flowControl;
        if (stream.unsent.length > 0) this.#sendUnsent(stream);
      }
    }
    return undefined;
  }

  /** Drops the unsent data of a reset stream. */
  forget(stream: Stream): void {
    this.#blocked.delete(stream);
    stream.unsent.length = 0;
    stream.trailers = undefined;
  }

  releaseBuffer(): void {
    this.#writer.releaseBuffer();
  }

  /** Stops writing, and closes the ended streams that were waiting for a write. */
  close(): void {
    this.#isClosed = true;
    this.#blocked.clear();
    for (const { ended } of this.#batches) for (const stream of ended) stream.close();
    for (const stream of this.#ended.splice(0)) stream.close();
    this.#batches.length = 0;
  }

  flush(): void {
    if (this.#isClosed || this.#writer.length === 0) return;
    this.#batches.push({ ended: this.#ended, sent: this.#sent, sinceMs: this.#owner.nowMs });
    this.#ended = [];
    this.#sent = [];
    const bytes = this.#writer.take();
    // Behind a slow reader, many small writes may wait for long.
    this.#socket.write(this.waitingBytes > 0 ? owned(bytes) : bytes, this.#onWritten);
  }

  /** True if `bytes` can be sent now, in one frame. */
  #fits(stream: Stream, bytes: number): boolean {
    const allowed = Math.min(this.#sendWindow, stream.sendWindow, frameBytesMax);
    return stream.unsent.length === 0 && bytes <= allowed;
  }

  /** Sends a message that exceeds one frame, but not the windows, and so needs no copy to wait in. */
  #messageInFrames(stream: Stream, message: Uint8Array, onSent: (() => void) | undefined): void {
    // Another socket write costs less than growing the buffer beyond the size that it keeps.
    if (this.#writer.length > 2 * frameBytesMax) this.flush();
    this.#writer.preallocate(message.length + trailersBytes);
    const firstBytes = frameBytesMax - messagePrefixBytes;
    this.#dataFrame(stream, frameBytesMax, { flags: 0, onSent });
    this.#writer.appendUInt8(0);
    this.#writer.appendUInt32(message.length);
    this.#writer.append(message.subarray(0, firstBytes));
    for (let at = firstBytes; at < message.length; at += frameBytesMax)
      this.data(stream, message.subarray(at, at + frameBytesMax), undefined);
  }

  /** Starts a DATA frame; exactly `bytes` must be appended next. */
  #dataFrame(
    stream: Stream,
    bytes: number,
    { flags, onSent }: { readonly flags: number; readonly onSent: (() => void) | undefined },
  ): void {
    this.#sendWindow -= bytes;
    stream.sendWindow -= bytes;
    this.#writer.frame(frameType.data, flags, stream.id, bytes);
    if (onSent !== undefined) this.#sent.push(onSent);
    this.#scheduleFlush();
  }

  #resume(): void {
    for (const stream of this.#blocked) {
      if (this.#sendWindow <= 0) return;
      this.#unblock(stream);
    }
  }

  #unblock(stream: Stream): void {
    const { sendWindow } = stream;
    this.#sendUnsent(stream);
    this.#owner.reading?.add(sendWindow - stream.sendWindow, this.#owner.nowMs);
  }

  #sendUnsent(stream: Stream): void {
    for (let next = stream.unsent[0]; next !== undefined; next = stream.unsent[0]) {
      const allowed = Math.min(this.#sendWindow, stream.sendWindow, frameBytesMax);
      if (allowed <= 0) {
        if (stream.sendWindow <= 0) this.#blocked.delete(stream);
        else this.#blocked.add(stream);
        return;
      }
      const chunk = next.bytes.subarray(stream.unsentOffset, stream.unsentOffset + allowed);
      this.#sendWindow -= chunk.length;
      stream.sendWindow -= chunk.length;
      stream.unsentOffset += chunk.length;
      this.#writer.frame(frameType.data, 0, stream.id, chunk.length);
      this.#writer.append(chunk);
      this.#scheduleFlush();
      if (stream.unsentOffset < next.bytes.length) continue;
      stream.unsent.shift();
      stream.unsentOffset = 0;
      if (next.onSent !== undefined) this.#sent.push(next.onSent);
    }
    this.#blocked.delete(stream);
    if (stream.trailers !== undefined) this.end(stream, stream.trailers);
  }

  #scheduleFlush(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    // Wait for the current tick to finish, so that the responses to one batch share a write.
    process.nextTick(this.#flushNow);
  }
}
