/** The timeouts of one HTTP/2 connection and its streams. A sweep checks them all, so that a request needs no timer. */
import type { InFlight } from '../../base/in-flight.ts';
import { anonymousBounds } from '../socket/anonymous-limits.ts';
import { LinkProgress } from '../socket/progress.ts';
import type { ServerBounds } from '../socket/server-limits.ts';
import type { AnonymousGuard } from './anonymous-guard.ts';
import { errorCode, violation } from './frames.ts';
import type { HeaderBlockReader } from './header-block.ts';
import type { ServerOutput } from './server-output.ts';
import type { Stream } from './stream.ts';

/** The write buffer is freed after this long without input. */
const quietMs = 5000;
/** Reading pauses while more output than this is buffered. */
export const backlogBytesMax = 1_048_576;
/** The progress of its connection excuses a late request or an unread response for at most this long. */
const lateMsMax = 600_000;
/** An anonymous connection drains later by its round trip, up to this. A client needs two to send its token. */
const roundTripMsMax = 3000;
const keepalivePing = Buffer.from('kvorum k');

type Parts = {
  readonly bounds: ServerBounds;
  readonly output: ServerOutput;
  readonly streams: InFlight<Stream>;
  readonly blocks: HeaderBlockReader;
  readonly guard: AnonymousGuard;
  readonly connection: {
    readonly isDraining: boolean;
    drain(): void;
    destroy(): void;
    onStreamUnread(stream: Stream): void;
  };
};

export class ConnectionTimeouts {
  readonly sending: LinkProgress;
  hasSettings = false;
  receivedMs: number;
  headerBlockSinceMs = 0;
  /** Set once the final GOAWAY has been sent. No other timeout applies then. */
  lingerEndMs: number | undefined = undefined;
  readonly #parts: Parts;
  readonly #sinceMs: number;
  /** Until the client acknowledged our SETTINGS. */
  #roundTripMs: number | undefined = undefined;
  #pingedMs: number | undefined = undefined;
  /** When a sweep last found an open stream. */
  #busyMs: number;

  constructor(parts: Parts, nowMs: number) {
    this.#parts = parts;
    this.sending = new LinkProgress(parts.bounds.arrivalMsMax);
    this.#sinceMs = nowMs;
    this.receivedMs = nowMs;
    this.#busyMs = nowMs;
  }

  onSettingsAck(nowMs: number): void {
    this.#roundTripMs ??= Math.min(nowMs - this.#sinceMs, roundTripMsMax);
  }

  /** Throws `PeerProtocolError` if the connection must fail. */
  sweep(nowMs: number): void {
    const { bounds, output, streams, blocks, guard, connection } = this.#parts;
    const waitingMs = nowMs - (output.waitingSinceMs ?? nowMs);
    const silentMs = nowMs - this.receivedMs;
    if (silentMs >= quietMs) output.releaseBuffer();
    if (this.lingerEndMs !== undefined) {
      if (nowMs >= this.lingerEndMs) connection.destroy();
    } else if (waitingMs >= bounds.unreadMsMax && !output.isReading) this.#drop();
    else if (!this.hasSettings && nowMs - this.#sinceMs >= bounds.arrivalMsMax) {
      throw violation('the client sends no preface');
    } else if (blocks.isOpen && nowMs - this.headerBlockSinceMs >= bounds.arrivalMsMax) {
      throw violation('a header block does not end', errorCode.enhanceYourCalm);
    } else {
      this.#keepAlive(nowMs, silentMs);
      if (guard.isAnonymous && !guard.recheck()) {
        guard.boundUnsent();
        const ageMs = nowMs - this.#sinceMs - (this.#roundTripMs ?? 0);
        if (ageMs >= anonymousBounds.drainAfterMs) connection.drain();
      }
      this.#sweepStreams(nowMs);
      if (streams.size > 0) this.#busyMs = nowMs;
      else if (nowMs - this.#busyMs < bounds.idleMsMax) return;
      else if (connection.isDraining) connection.destroy();
      else connection.drain();
    }
  }

  #keepAlive(nowMs: number, silentMs: number): void {
    const { bounds, output } = this.#parts;
    // During a backlog the client is not read, or a PING would wait behind it; `unreadMsMax` applies.
    const hasBacklog = output.waitingBytes > backlogBytesMax || output.isReading;
    if (silentMs < bounds.keepaliveIntervalMs || hasBacklog) {
      this.#pingedMs = undefined;
    } else if (this.#pingedMs === undefined) {
      this.#pingedMs = nowMs;
      output.ping(keepalivePing, 0);
    } else if (nowMs - this.#pingedMs >= bounds.keepaliveTimeoutMs) this.#drop();
  }

  #drop(): void {
    this.#parts.output.isLost = true;
    this.#parts.connection.destroy();
  }

  #sweepStreams(nowMs: number): void {
    const { bounds, output, streams, guard, connection } = this.#parts;
    if (streams.size === 0) return;
    // Time out early, so that the client gets a status before the gate closes its connection.
    const earlyMs = guard.isAnonymous ? bounds.arrivalMsMax - anonymousBounds.drainAfterMs : 0;
    const graceMs = !guard.isAnonymous && this.sending.isMoving(nowMs) ? lateMsMax : 0;
    for (const stream of streams.values()) {
      if (stream.isResponseEnded) {
        stream.responseEndedMs ??= nowMs;
        if (nowMs - stream.responseEndedMs >= (output.isReading ? lateMsMax : bounds.unreadMsMax))
          connection.onStreamUnread(stream);
      } else if (stream.arrivalMsLeft(nowMs) + graceMs <= earlyMs) {
        stream.refuseLate();
      }
    }
  }
}
