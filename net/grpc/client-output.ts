/**
 * The sending side of a client connection: framing, flow control and write callbacks. Frames are coalesced into one
 * socket write: at the end of the read that caused them, in the next microtask, or on `flush`.
 */
import type { Socket } from 'node:net';
import { sliceOf } from '../../base/bytes.ts';
import { microtask } from '../../base/real-time.ts';
import type { Call } from './call.ts';
import {
  errorCode,
  frameBytesMax,
  frameFlag,
  frameType,
  initialWindowBytes,
  FrameWriter,
  messagePrefixBytes,
  preface,
  settingId,
  violation,
  windowBytesMax,
} from '../http2/frames.ts';

/** The connection is closed when the socket buffers more than this. */
const waitingBytesMax = 64 * 1024 * 1024;

export class ClientOutput {
  readonly #socket: Socket;
  readonly #onStuck: () => void;
  readonly #writer = new FrameWriter();
  /** Calls blocked by flow control. */
  readonly #blocked = new Map<number, Call>();
  #sendWindow = initialWindowBytes;
  #sendWindowMax = initialWindowBytes;
  #streamWindow = initialWindowBytes;
  #peerFrameBytesMax = frameBytesMax;
  /** Callbacks of the messages that are completely in the writer. */
  #whenWritten: (() => void)[] = [];
  #flushIsDue = false;
  #isClosed = false;

  /** `onStuck` is called when the socket buffers more than `waitingBytesMax`. */
  constructor(socket: Socket, onStuck: () => void) {
    this.#socket = socket;
    this.#onStuck = onStuck;
  }

  /** The initial send window of a new stream. */
  get streamWindow(): number {
    return this.#streamWindow;
  }

  /** More than a frame of what was sent awaits the peer's credit. */
  get isInTransit(): boolean {
    return this.#sendWindowMax - this.#sendWindow > frameBytesMax;
  }

  /** Sends the connection preface (RFC 9113 §3.4) at once. */
  preface(receiveWindowBytes: number): void {
    this.#writer.append(preface);
    this.settings(
      [
        // Disable the peer's dynamic table, so that decoded header blocks can be cached by their bytes.
        [settingId.headerTableSize, 0],
        [settingId.enablePush, 0],
        [settingId.initialWindowSize, receiveWindowBytes],
      ],
      0,
    );
    this.credit(0, windowBytesMax - initialWindowBytes);
    this.flush();
  }

  headers(streamId: number, block: Uint8Array): void {
    this.#writer.headers(streamId, frameFlag.endHeaders, block);
    this.#scheduleFlush();
  }

  /** Copies `message` and sends what flow control allows; the rest waits in `call.unsent`. */
  message(streamId: number, call: Call, message: Uint8Array, onWritten?: () => void): void {
    const bodyBytes = messagePrefixBytes + message.length;
    const allowed = Math.min(this.#sendWindow, call.sendWindow);
    this.#scheduleFlush();
    if (call.unsent === undefined && bodyBytes <= allowed) {
      this.#sendWindow -= bodyBytes;
      call.sendWindow -= bodyBytes;
      const flags = call.isOpenEnded ? 0 : frameFlag.endStream;
      if (bodyBytes > this.#peerFrameBytesMax) this.#split(streamId, flags, message);
      else {
        this.#writer.frame(frameType.data, flags, streamId, bodyBytes);
        this.#writer.appendMessage(message);
      }
      if (onWritten !== undefined) this.#whenWritten.push(onWritten);
      return;
    }
    const heldBytes = call.unsent?.length ?? 0;
    const held = Buffer.allocUnsafe(heldBytes + bodyBytes);
    if (call.unsent !== undefined) held.set(call.unsent);
    held.writeUInt8(0, heldBytes);
    held.writeUInt32BE(message.length, heldBytes + 1);
    held.set(message, heldBytes + messagePrefixBytes);
    call.unsent = held;
    if (onWritten !== undefined) call.whenSent.push(onWritten);
    this.#blocked.set(streamId, call);
    this.#sendUnsent(streamId, call);
  }

  /** Half-closes an open-ended call after its unsent bytes. */
  end(streamId: number, call: Call): void {
    call.isOpenEnded = false;
    if (call.unsent !== undefined) return;
    this.#writer.frame(frameType.data, frameFlag.endStream, streamId, 0);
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

  /** Sends GOAWAY at once. The last stream id is 0 because a client accepts no streams. */
  goAway(code: number): void {
    this.#writer.goAway(0, code);
    this.flush();
  }

  /** Applies a peer setting (RFC 9113 §6.5.2). Throws `PeerProtocolError` if the value is invalid. */
  applySetting(id: number, value: number, calls: () => Iterable<Call>): void {
    if (id === settingId.frameBytesMax) {
      if (value < frameBytesMax || value >= 2 ** 24)
        throw violation('SETTINGS has a wrong maximum frame size');
      this.#peerFrameBytesMax = value;
    } else if (id === settingId.initialWindowSize) {
      if (value > windowBytesMax) throw violation('a window is too large', errorCode.flowControl);
      for (const call of calls()) call.sendWindow += value - this.#streamWindow;
      this.#streamWindow = value;
      this.#resume();
    }
  }

  /** Throws `PeerProtocolError` if the window overflows (RFC 9113 §6.9.1). */
  growWindow(bytes: number): void {
    this.#sendWindow += bytes;
    this.#sendWindowMax = Math.max(this.#sendWindowMax, this.#sendWindow);
    if (this.#sendWindow > windowBytesMax) {
      throw violation('the window grows too large', errorCode.flowControl);
    }
    this.#resume();
  }

  growCallWindow(call: Call, bytes: number): void {
    call.sendWindow += bytes;
    this.#resume();
  }

  /** Drops the unsent bytes of an ended call. */
  forget(streamId: number): void {
    this.#blocked.delete(streamId);
  }

  /** Coalesces all that `run` sends into one write. */
  collect(run: () => void): void {
    const wasDue = this.#flushIsDue;
    this.#flushIsDue = true;
    run();
    if (wasDue) return;
    this.#flushIsDue = false;
    this.flush();
  }

  flush(): void {
    if (this.#writer.length === 0 || this.#isClosed) return;
    const whenWritten = this.#whenWritten;
    this.#whenWritten = [];
    this.#socket.write(this.#writer.take(), (error) => {
      if (error === undefined || error === null) for (const onWritten of whenWritten) onWritten();
    });
    if (this.#socket.writableLength > waitingBytesMax) this.#onStuck();
  }

  close(): void {
    this.#isClosed = true;
    this.#blocked.clear();
  }

  /** Writes a message that is longer than a frame. The last frame gets `flags`. */
  #split(streamId: number, flags: number, message: Uint8Array): void {
    const { length } = message;
    const step = this.#peerFrameBytesMax;
    this.#writer.preallocate(messagePrefixBytes + length);
    this.#writer.frame(frameType.data, 0, streamId, step);
    this.#writer.appendMessage(sliceOf(message, 0, step - messagePrefixBytes), length);
    for (let at = step - messagePrefixBytes; at < length; at += step) {
      const end = Math.min(at + step, length);
      this.#writer.frame(frameType.data, end === length ? flags : 0, streamId, end - at);
      this.#writer.append(sliceOf(message, at, end));
    }
  }

  #resume(): void {
    for (const [streamId, call] of this.#blocked) {
      if (this.#sendWindow <= 0) return;
      this.#sendUnsent(streamId, call);
    }
  }

  #sendUnsent(streamId: number, call: Call): void {
    this.#scheduleFlush();
    const sendable = Math.min(this.#sendWindow, call.sendWindow, call.unsent?.length ?? 0);
    if (sendable > 0) this.#writer.preallocate(sendable);
    while (call.unsent !== undefined) {
      const allowed = Math.min(this.#sendWindow, call.sendWindow, this.#peerFrameBytesMax);
      if (allowed <= 0) return;
      const chunk = call.unsent.subarray(0, allowed);
      const isLast = chunk.length === call.unsent.length;
      this.#sendWindow -= chunk.length;
      call.sendWindow -= chunk.length;
      call.unsent = isLast ? undefined : call.unsent.subarray(chunk.length);
      const flags = isLast && !call.isOpenEnded ? frameFlag.endStream : 0;
      this.#writer.frame(frameType.data, flags, streamId, chunk.length);
      this.#writer.append(chunk);
    }
    this.#whenWritten.push(...call.whenSent.splice(0));
    this.#blocked.delete(streamId);
  }

  #scheduleFlush(): void {
    if (this.#flushIsDue) return;
    this.#flushIsDue = true;
    microtask(() => {
      this.#flushIsDue = false;
      this.flush();
    });
  }
}
