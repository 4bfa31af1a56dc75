/**
 * The server side of one HTTP/2 connection (RFC 9113): reads frames and tracks stream states. `server-output.ts` writes,
 * `anonymous-guard.ts` and `connection-timeouts.ts` enforce limits, and a `Protocol` interprets the streams.
 *
 * Invariants: no input crashes the process; every stream closes exactly once; buffered output is bounded; frames that
 * do no useful work are rate-limited (`frame-budget.ts`).
 */
import type { Socket } from 'node:net';
import { InFlight } from '../../base/in-flight.ts';
import { isBytes } from '../../base/realms.ts';
import { anonymousBounds } from '../socket/anonymous-limits.ts';
import { AnonymousGuard } from './anonymous-guard.ts';
import { backlogBytesMax, ConnectionTimeouts } from './connection-timeouts.ts';
import { HeaderBlockReader } from './header-block.ts';
import { HeldRequests } from './held-requests.ts';
import { FrameBudget } from './frame-budget.ts';
import type { ConnectionGate } from '../socket/connection-gate.ts';
import { PeerProtocolError } from '../socket/errors.ts';
import { fieldListBytesMax } from './field-decoder.ts';
import {
  errorCode,
  frameFlag,
  FrameReader,
  frameType,
  initialWindowBytes,
  preface,
  settingId,
  unpadded,
  violation,
  type Frame,
} from './frames.ts';
import type { ServerBounds, ServerLoad } from '../socket/server-limits.ts';
import { PacedSocket } from '../socket/paced-socket.ts';
import { OutputProgress } from '../socket/progress.ts';
import { requestsPerTurn, type ReadScheduler } from '../socket/read-scheduler.ts';
import { keptBytesOf, RequestHeadDecoder, type RequestHead } from './request-head.ts';
import { ServerOutput, type OutputOwner } from './server-output.ts';
import type { Stream } from './stream.ts';
import type { Protocol } from './protocol.ts';

/** A longer encoded header block is a connection error. */
const headerBlockBytesMax = 32_768;
/** For scheduling, a block counts as one more request per this many bytes, since a field can be only two bytes. */
const blockBytesPerRequest = 256;
/**
 * Bytes received between connection WINDOW_UPDATEs. Far less than the window, because on a slow link they are the
 * client's only sign of progress: its PINGs queue behind its data.
 */
const creditBytes = 32_768;
/** Resetting a stream older than this does not count as a rapid reset. */
const longLivedMs = 1000;
/** How long the client has to read the final GOAWAY, after an error or without a token. */
const lingerMs = 1000;
/** As the last stream id of a GOAWAY, it announces a graceful shutdown (RFC 9113 §6.8). */
const streamIdMax = 2 ** 31 - 1;
const drainPing = Buffer.from('kvorum d');

/** What a connection needs from its server. */
export interface ServerContext {
  readonly protocol: Protocol;
  readonly bounds: ServerBounds;
  readonly load: ServerLoad;
  readonly scheduler: ReadScheduler;
  /** If set, a connection is held to `anonymousBounds` until it authenticates. */
  readonly gate?: ConnectionGate | undefined;
  /** The time of the last sweep. */
  readonly nowMs: number;
  /** A request has arrived whole, and its response is not ready. */
  onPending?(connection: ServerConnection): void;
  /** Nothing responds to the last read, and the client may send no more until that read is acknowledged. */
  onStalled?(connection: ServerConnection): void;
  onClosed(connection: ServerConnection): void;
}

/** In `failed`, the final GOAWAY has been sent and input is discarded. */
type State = 'preface' | 'open' | 'failed' | 'closed';

export class ServerConnection implements OutputOwner {
  readonly reading: OutputProgress;
  readonly #socket: Socket;
  readonly #owner: ServerContext;
  readonly #input: PacedSocket;
  readonly #output: ServerOutput;
  readonly #reader = new FrameReader();
  readonly #heads: RequestHeadDecoder;
  readonly #streams = new InFlight<Stream>();
  readonly #held = new HeldRequests();
  #state: State = 'preface';
  #prefaceBytes = 0;
  #lastStreamId = 0;
  /** The last stream id of our GOAWAY. Later streams are ignored. */
  #lastStreamIdMax = streamIdMax;
  /** By either side. */
  isDraining = false;
  #isDrainedByServer = false;
  #receiveWindow: number;
  readonly #blocks = new HeaderBlockReader(headerBlockBytesMax, this.#onHeaderBlock.bind(this));
  readonly #budget: FrameBudget;
  readonly #guard: AnonymousGuard;
  readonly #timeouts: ConnectionTimeouts;
  /** Requests started by the current read. */
  #startedCount = 0;
  /** The last HEADERS or DATA frame did not end its request. */
  #isInsideRequest = false;
  /** The last frame was neither HEADERS nor DATA. */
  #isAfterControlFrame = false;
  /** The client has paused within a request, so Nagle's algorithm may also hold a request behind a control frame. */
  #splitsRequests = false;
  /** The last read was reported to `onStalled`. */
  #isStalled = false;
  readonly #stopsBefore = (type: number): boolean =>
    (this.#isHolding || (this.#startedCount >= requestsPerTurn && type === frameType.headers)) &&
    this.#state === 'open';
  readonly #onFrame = (frame: Frame): void => {
    this.#owner.scheduler.onFrame();
    if (this.#state === 'open') this.#dispatch(frame);
  };

  constructor(socket: Socket, owner: ServerContext) {
    this.#socket = socket;
    this.#owner = owner;
    this.reading = new OutputProgress(owner.bounds.unreadMsMax);
    this.#heads = new RequestHeadDecoder(owner.protocol.fieldNames);
    this.#output = new ServerOutput(socket, this);
    this.#budget = new FrameBudget({
      resetsMax: owner.bounds.resetsMax,
      nowMs: owner.nowMs,
    });
    this.#guard = new AnonymousGuard(this.#streams, owner.gate !== undefined);
    this.#timeouts = new ConnectionTimeouts(
      {
        bounds: owner.bounds,
        output: this.#output,
        streams: this.#streams,
        blocks: this.#blocks,
        guard: this.#guard,
        connection: this,
      },
      owner.nowMs,
    );
    const { streamWindowBytes, connectionWindowBytes } = owner.bounds;
    this.#receiveWindow = connectionWindowBytes;
    socket.setNoDelay(true);
    this.#input = new PacedSocket(socket, {
      scheduler: owner.scheduler,
      gate: owner.gate,
      onActivity: () => {
        this.#timeouts.receivedMs = owner.nowMs;
      },
      receive: (bytes) => this.#receive(bytes),
      isPreferred: () => owner.bounds.prefersAuthenticated === true && this.isAuthenticated,
      isBacklogged: () =>
        this.#isHolding ||
        this.#output.waitingBytes >
          (this.#guard.isAnonymous ? anonymousBounds.unreadBytesMax : backlogBytesMax),
    });
    owner.gate?.watch(socket, () => this.#guard.recheck());
    // A client that half-closes cannot reliably read its responses, so treat it as gone.
    socket.on('end', () => this.destroy());
    socket.on('error', () => this.destroy());
    socket.on('close', () => this.destroy());
    this.#output.settings(
      [
        [settingId.streamsMax, owner.bounds.streamsPerConnectionMax],
        [settingId.initialWindowSize, streamWindowBytes],
        [settingId.fieldListBytesMax, fieldListBytesMax],
      ],
      0,
    );
    this.#output.credit(0, connectionWindowBytes - initialWindowBytes);
    this.#output.flush();
  }

  get nowMs(): number {
    return this.#owner.nowMs;
  }

  get isAuthenticated(): boolean {
    return this.#guard.isAuthenticated;
  }

  /** No further frame may be read. An anonymous connection holds one request, which may lift its limits. */
  get #isHolding(): boolean {
    return !this.#held.isEmpty && (this.#guard.isAnonymous || this.#held.isFull);
  }

  /** Starts a graceful shutdown; the connection closes when its streams have. */
  drain(): void {
    if (this.isDraining) return;
    this.isDraining = true;
    const hasSentNothing = this.#prefaceBytes === 0 && this.#socket.readableLength === 0;
    if (hasSentNothing || this.#state === 'failed') {
      this.destroy();
      return;
    }
    // Requests in transit are still accepted, even mid-preface. The final GOAWAY follows the PING ack.
    this.#output.goAway(streamIdMax, errorCode.noError);
    this.#output.ping(drainPing, 0);
    this.#isDrainedByServer = true;
    for (const stream of this.#streams.values()) stream.drain?.();
  }

  /** Sends a frame, and with it a TCP ack, if a request still waits for its response. */
  acknowledge(): void {
    if (this.#state === 'open' && this.#streams.size > 0) this.#sendAck();
  }

  /** Sends a frame, and with it a TCP ack, if the client may still be waiting for one. */
  acknowledgeStalled(): void {
    if (this.#state !== 'open' || !this.#isStalled) return;
    this.#splitsRequests = true;
    this.#sendAck();
  }

  /** Closes the connection and its streams at once. Idempotent. */
  destroy(): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#socket.destroy();
    this.#endStreams();
    this.#owner.onClosed(this);
  }

  /** Enforces timeouts. Call about once a second. */
  sweep(): void {
    this.#budget.renew(this.nowMs);
    this.reading.sweep(this.#socket, this.nowMs);
    try {
      this.#timeouts.sweep(this.nowMs);
    } catch (error) {
      this.#fail(error);
    }
  }

  onStreamEnded(stream: Stream): void {
    // The response ended before the request, so stop the rest of it (RFC 9113 §8.1).
    if (!stream.isRequestEnded) this.#output.reset(stream.id, errorCode.noError);
    this.#streams.delete(stream.id);
    this.#closeIfDrained();
  }

  onStreamAborted(stream: Stream): void {
    this.#end(stream, stream.abortCode);
  }

  onStreamUnread(stream: Stream): void {
    this.#reset(stream, stream.abortCode);
  }

  onWritten(): void {
    this.#input.resume();
    this.#closeIfDrained();
  }

  /** Returns the bytes deferred to a later turn. */
  #receive(received: Buffer): Buffer | undefined {
    let unread: Buffer | undefined;
    this.#startedCount = 0;
    try {
      const bytes = this.#state === 'preface' ? this.#afterPreface(received) : received;
      if (this.#state === 'open')
        unread = this.#reader.read(bytes, this.#onFrame, this.#stopsBefore);
      if (this.#guard.isAnonymous) this.#guard.boundUnsent();
    } catch (error) {
      this.#fail(error);
    }
    const mayWait =
      this.#isInsideRequest ||
      this.#reader.isInsideFrame ||
      (this.#splitsRequests && this.#isAfterControlFrame);
    this.#isStalled = mayWait && unread === undefined && !this.#output.hasFrames;
    if (this.#isStalled) this.#owner.onStalled?.(this);
    this.#output.flush();
    return unread;
  }

  /** Consumes the preface (RFC 9113 §3.4). Throws at the first wrong byte. */
  #afterPreface(received: Buffer): Buffer {
    const begun = this.#prefaceBytes;
    const count = Math.min(received.length, preface.length - begun);
    if (received.compare(preface, begun, begun + count, 0, count) !== 0) {
      throw violation('the connection does not begin with the preface');
    }
    this.#prefaceBytes += count;
    if (this.#prefaceBytes === preface.length) this.#state = 'open';
    return received.subarray(count);
  }

  #dispatch(frame: Frame): void {
    const { type, flags, streamId, payload } = frame;
    if (
      !this.#timeouts.hasSettings &&
      (type !== frameType.settings || (flags & frameFlag.ack) !== 0)
    ) {
      throw violation('the first frame is not SETTINGS');
    }
    // The frames of a header block must be contiguous (RFC 9113 §4.3).
    if (this.#blocks.isOpen && type !== frameType.continuation) {
      throw violation('a header block was interrupted');
    }
    this.#isAfterControlFrame = type !== frameType.headers && type !== frameType.data;
    if (!this.#isAfterControlFrame) this.#isInsideRequest = (flags & frameFlag.endStream) === 0;
    if (this.#held.has(streamId) && type !== frameType.headers && type !== frameType.continuation) {
      const copy = { type, flags, streamId, payload: Buffer.from(payload) };
      this.#held.add(streamId, payload.length, () => this.#handle(copy));
    } else this.#handle(frame);
  }

  #handle({ type, flags, streamId, payload }: Frame): void {
    switch (type) {
      case frameType.data:
        this.#onData(streamId, flags, payload);
        break;
      case frameType.headers:
        if (streamId % 2 === 0) throw violation('HEADERS on an even stream id');
        this.#timeouts.headerBlockSinceMs = this.nowMs;
        this.#blocks.onHeaders(streamId, flags, payload);
        break;
      case frameType.continuation:
        this.#blocks.onContinuation(streamId, flags, payload);
        break;
      case frameType.priority:
        this.#onPriority(streamId, payload);
        break;
      case frameType.rstStream:
        this.#onReset(streamId, payload);
        break;
      case frameType.settings:
        this.#onSettings(streamId, flags, payload);
        break;
      case frameType.ping:
        this.#onPing(streamId, flags, payload);
        break;
      case frameType.goAway:
        this.#onGoAway(streamId, payload);
        break;
      case frameType.windowUpdate:
        this.#onWindowUpdate(streamId, payload);
        break;
      case frameType.pushPromise:
        throw violation('a client must not push');
      default:
        // Unknown types must be ignored (RFC 9113 §5.5).
        this.#budget.countIdleFrame();
    }
  }

  #onData(streamId: number, flags: number, payload: Buffer): void {
    // The whole payload counts, including padding and on a closed stream (RFC 9113 §6.9.1).
    this.#receiveWindow -= payload.length;
    if (this.#receiveWindow < 0) {
      throw violation('more data than the connection allows', errorCode.flowControl);
    }
    this.#giveCredit(creditBytes);
    const body = unpadded(payload, flags);
    const endStream = (flags & frameFlag.endStream) !== 0;
    if (body.length === 0 && !endStream) this.#budget.countIdleFrame();
    const stream = this.#findStream(streamId);
    if (stream === undefined) {
      this.#budget.countIdleFrame();
      return;
    }
    if (stream.isRequestEnded) {
      this.#reset(stream, errorCode.streamClosed);
      return;
    }
    stream.receiveWindow -= payload.length;
    if (stream.receiveWindow < 0) {
      this.#reset(stream, errorCode.flowControl);
      return;
    }
    stream.bodyBytes += body.length;
    this.#timeouts.sending.add(body.length, this.nowMs);
    if (!stream.receive(body)) return;
    if (endStream) this.#finishRequest(stream);
    else stream.giveCredit();
  }

  #finishRequest(stream: Stream): void {
    stream.isRequestEnded = true;
    if (stream.contentLength !== undefined && stream.contentLength !== stream.bodyBytes) {
      this.#reset(stream, errorCode.protocolError);
      return;
    }
    stream.finishRequest();
    if (!stream.isResponseEnded) this.#owner.onPending?.(this);
  }

  /** If no credit is due, a byte is credited in advance. That is bounded, or empty bodies would overflow the window. */
  #sendAck(): void {
    if (this.#giveCredit(1) || !this.#splitsRequests) return;
    if (this.#receiveWindow >= 2 * this.#owner.bounds.connectionWindowBytes) return;
    this.#output.credit(0, 1);
    this.#receiveWindow += 1;
  }

  /** Returns whether a frame was sent. */
  #giveCredit(bytesMin: number): boolean {
    const { connectionWindowBytes } = this.#owner.bounds;
    const takenBytes = connectionWindowBytes - this.#receiveWindow;
    if (takenBytes < bytesMin) return false;
    this.#output.credit(0, takenBytes);
    this.#receiveWindow = connectionWindowBytes;
    return true;
  }

  #onHeaderBlock(streamId: number, endStream: boolean, block: Buffer): void {
    // Decode even an ignored block, because it may change the HPACK table (RFC 9113 §4.3).
    const head = this.#heads.decode(block);
    const requestCount = 1 + Math.floor(block.length / blockBytesPerRequest);
    this.#owner.scheduler.onRequest(requestCount);
    this.#startedCount += requestCount;
    if (streamId > this.#lastStreamId) {
      this.#lastStreamId = streamId;
      const prepared =
        streamId <= this.#lastStreamIdMax ? this.#owner.protocol.prepare(head) : undefined;
      if (prepared === undefined) this.#onRequest(streamId, head, endStream);
      else {
        this.#held.add(streamId, keptBytesOf(head), () =>
          this.#onRequest(streamId, head, endStream),
        );
        void prepared.then(() => this.#release(streamId));
      }
    } else if (this.#held.has(streamId)) {
      this.#held.add(streamId, keptBytesOf(head), () =>
        this.#onTrailers(streamId, head, endStream),
      );
    } else this.#onTrailers(streamId, head, endStream);
  }

  /** Handles what has arrived for a held request. */
  #release(streamId: number): void {
    try {
      for (const step of this.#held.take(streamId)) if (this.#state === 'open') step();
    } catch (error) {
      this.#fail(error);
    }
    if (this.#state === 'closed') return;
    this.#output.flush();
    this.onWritten();
  }

  #onTrailers(streamId: number, head: RequestHead, endStream: boolean): void {
    if (this.#guard.isAnonymous) this.#guard.boundHeads(head);
    const stream = this.#streams.get(streamId);
    if (stream === undefined) {
      // Late trailers are harmless, but a request here would never get a response (RFC 9113 §5.1.1).
      if (head.hasPseudoFields) throw violation('a request on a closed stream');
      this.#budget.countIdleFrame();
    } else if (stream.isRequestEnded) this.#reset(stream, errorCode.streamClosed);
    else if (!endStream || head.hasPseudoFields || head.malformed !== undefined) {
      // Trailers must end the stream (RFC 9113 §8.1).
      this.#reset(stream, errorCode.protocolError);
    } else this.#finishRequest(stream);
  }

  #onRequest(streamId: number, head: RequestHead, endStream: boolean): void {
    this.#begin(streamId, head, endStream);
    // Afterwards, so that a valid token does not count.
    if (this.#guard.isAnonymous) this.#guard.boundHeads(head);
  }

  #begin(streamId: number, head: RequestHead, endStream: boolean): void {
    const { bounds, load, protocol, scheduler, nowMs } = this.#owner;
    if (streamId > this.#lastStreamIdMax) {
      this.#budget.countIdleFrame();
      return;
    }
    if (this.#streams.size >= bounds.streamsPerConnectionMax) {
      this.#refuseStream(streamId, errorCode.refusedStream);
      return;
    }
    if (!head.isTooLong && (head.malformed !== undefined || !head.hasPseudoFields)) {
      this.#refuseStream(streamId, errorCode.protocolError);
      return;
    }
    if (protocol.diverts?.(head) === true) {
      this.drain();
      this.#refuseStream(streamId, errorCode.refusedStream);
      return;
    }
    const stream = protocol.begin(
      head,
      { id: streamId, sinceMs: nowMs, sendWindow: this.#output.streamWindow },
      {
        socket: this.#socket,
        output: this.#output,
        bounds,
        load,
        scheduler,
        quotaOf: this.#guard.quotaOf,
      },
    );
    if (isBytes(stream)) {
      this.#output.refuse(streamId, stream);
      if (!endStream) this.#refuseStream(streamId, errorCode.noError);
      return;
    }
    this.#streams.set(streamId, stream);
    this.#guard.wasAuthenticated ||= stream.isAuthenticated;
    if (this.#isDrainedByServer) stream.drain?.();
    stream.open();
    if (endStream) this.#finishRequest(stream);
  }

  #onPriority(streamId: number, payload: Buffer): void {
    if (streamId === 0) throw violation('PRIORITY on stream 0');
    if (payload.length !== 5) throw violation('PRIORITY has a wrong size', errorCode.frameSize);
    this.#budget.countIdleFrame();
  }

  #onReset(streamId: number, payload: Buffer): void {
    if (payload.length !== 4) throw violation('RST_STREAM has a wrong size', errorCode.frameSize);
    const stream = this.#findStream(streamId);
    // A client that exits may reset thousands of long-lived streams, such as watches.
    const isLongLived = stream !== undefined && this.#owner.nowMs - stream.sinceMs > longLivedMs;
    if (!isLongLived) this.#budget.countReset(this.#guard.wasAuthenticated);
    if (stream === undefined) return;
    this.#streams.delete(streamId);
    this.#output.forget(stream);
    stream.close();
    this.#closeIfDrained();
  }

  #onSettings(streamId: number, flags: number, payload: Buffer): void {
    if (streamId !== 0) throw violation('SETTINGS on a stream');
    const isAck = (flags & frameFlag.ack) !== 0;
    if (payload.length % 6 !== 0 || (isAck && payload.length > 0)) {
      throw violation('SETTINGS has a wrong size', errorCode.frameSize);
    }
    this.#budget.countIdleFrame();
    if (isAck) {
      this.#timeouts.onSettingsAck(this.nowMs);
      return;
    }
    this.#timeouts.hasSettings = true;
    for (let at = 0; at < payload.length; at += 6) {
      const wrong = this.#output.applySetting(
        payload.readUInt16BE(at),
        payload.readUInt32BE(at + 2),
        () => {
          this.#budget.countWindowChange();
          return this.#streams.values();
        },
      );
      if (wrong !== undefined) throw violation('a setting has a wrong value', wrong);
    }
    this.#output.settings([], frameFlag.ack);
  }

  #onPing(streamId: number, flags: number, payload: Buffer): void {
    if (streamId !== 0) throw violation('PING on a stream');
    if (payload.length !== 8) throw violation('PING has a wrong size', errorCode.frameSize);
    this.#budget.countIdleFrame();
    if ((flags & frameFlag.ack) === 0) this.#output.ping(payload, frameFlag.ack);
    else if (this.isDraining && payload.equals(drainPing)) this.#sendFinalGoAway();
  }

  #onGoAway(streamId: number, payload: Buffer): void {
    if (streamId !== 0) throw violation('GOAWAY on a stream');
    if (payload.length < 8) throw violation('GOAWAY has a wrong size', errorCode.frameSize);
    if (payload.readUInt32BE(4) === errorCode.cancel) this.#output.isLost = true;
    // The client opens no more streams; its open ones complete (RFC 9113 §6.8).
    this.#budget.countIdleFrame();
    this.isDraining = true;
    this.#sendFinalGoAway();
  }

  #onWindowUpdate(streamId: number, payload: Buffer): void {
    if (payload.length !== 4) {
      throw violation('WINDOW_UPDATE has a wrong size', errorCode.frameSize);
    }
    const increment = payload.readUInt32BE(0) & 0x7fffffff;
    if (streamId === 0) {
      if (increment === 0) throw violation('WINDOW_UPDATE with an increment of 0');
      if (this.#output.tryGrowWindow(increment)) return;
      throw violation('the window grows too large', errorCode.flowControl);
    }
    const stream = this.#findStream(streamId);
    if (stream === undefined) this.#budget.countIdleFrame();
    else if (increment === 0) this.#reset(stream, errorCode.protocolError);
    else if (!this.#output.tryGrowStreamWindow(stream, increment)) {
      this.#reset(stream, errorCode.flowControl);
    }
  }

  /** Returns undefined if the stream is closed. Throws if it was never opened (RFC 9113 §5.1). */
  #findStream(streamId: number): Stream | undefined {
    const stream = this.#streams.get(streamId);
    if (stream === undefined && (streamId % 2 === 0 || streamId > this.#lastStreamId)) {
      throw violation(`a frame on stream ${streamId}, which was never opened`);
    }
    return stream;
  }

  /** Resets a stream that has no `Stream` object. */
  #refuseStream(streamId: number, code: number): void {
    this.#output.reset(streamId, code);
    this.#budget.countReset(this.#guard.wasAuthenticated);
  }

  /** Handles a stream error caused by the client (RFC 9113 §5.4.2). */
  #reset(stream: Stream, code: number): void {
    this.#end(stream, code);
    this.#budget.countReset(this.#guard.wasAuthenticated);
  }

  #end(stream: Stream, code: number): void {
    this.#streams.delete(stream.id);
    this.#output.forget(stream);
    this.#output.reset(stream.id, code);
    stream.close();
    this.#closeIfDrained();
  }

  /** Handles a connection error (RFC 9113 §5.4.1): sends GOAWAY, then discards input for up to `lingerMs`. Rethrows a bug. */
  #fail(error: unknown): void {
    if (!(error instanceof PeerProtocolError)) throw error;
    if (this.#state === 'failed' || this.#state === 'closed') return;
    this.#state = 'failed';
    this.#timeouts.lingerEndMs = this.#owner.nowMs + lingerMs;
    // The last stream id must not increase (RFC 9113 §6.8): the client may have retried on another node.
    const lastStreamId = Math.min(this.#lastStreamId, this.#lastStreamIdMax);
    this.#output.goAway(lastStreamId, error.http2Code);
    this.#output.flush();
    this.#endStreams();
    this.#socket.end();
  }

  /** Sends the final GOAWAY. */
  #sendFinalGoAway(): void {
    if (this.#lastStreamIdMax !== streamIdMax) return;
    this.#lastStreamIdMax = this.#lastStreamId;
    this.#output.goAway(this.#lastStreamId, errorCode.noError);
    this.#closeIfDrained();
  }

  #closeIfDrained(): void {
    if (this.#lastStreamIdMax === streamIdMax || this.#streams.size > 0) return;
    if (this.#state !== 'open' || !this.#held.isEmpty) return;
    this.#output.flush();
    // `onWritten` calls this again.
    if (this.#output.waitingBytes > 0) return;
    this.#state = 'failed';
    // On a slow link, responses are still in the kernel's buffer. A frame to a closed socket would discard them.
    this.#timeouts.lingerEndMs =
      this.nowMs + (this.#guard.isAnonymous ? lingerMs : this.#owner.bounds.unreadMsMax);
    this.#socket.end();
  }

  #endStreams(): void {
    this.#output.close();
    const streams = this.#streams.values();
    this.#streams.clear();
    for (const stream of streams) stream.close();
  }
}
