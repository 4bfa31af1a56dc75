/**
 * One HTTP/1.1 server connection (RFC 9112): turns requests into exchanges, sends the responses in request order, and
 * enforces timeouts.
 *
 *     open ── last response written, or client half-closed ──> ending ── all flushed ──> closed
 *
 * Invariants: no input crashes the process; every exchange closes exactly once; at most `pipelinedMax` are open. A
 * client never mistakes one request's response for another's: a parse error gets a response only if no earlier request
 * is waiting for one.
 */
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { anonymousBounds, narrowQuota } from '../socket/anonymous-limits.ts';
import { PacedSocket } from '../socket/paced-socket.ts';
import { OutputProgress, LinkProgress } from '../socket/progress.ts';
import { headOfTooLong, type ResponseHead } from '../socket/exchange.ts';
import { type Quota } from '../socket/server-limits.ts';
import { Http1Exchange, type ExchangeConnection } from './exchange.ts';
import type { ServerContext } from './server-context.ts';
import type { RequestHead } from './request-head.ts';
import { RequestReader, type RequestSink } from './request-reader.ts';

/** A body up to this size is copied into one buffer with its head, which is cheaper than a second write. */
const joinedBytesMax = 16_384;
/** How long to keep reading after an early response. Closing at once could destroy it (RFC 9112 §9.6). */
const lingerMs = 1000;
/** Idle timeout of a connection that is overdue to authenticate; it fires before `closeAfterMs`. */
const anonymousIdleMs = 3000;
const continueResponse = 'HTTP/1.1 100 Continue\r\n\r\n';
const lastChunk = '0\r\n\r\n';
const noBytes = new Uint8Array();

type OnFlushed = (error?: Error | null) => void;

export class Http1Connection implements ExchangeConnection, RequestSink {
  readonly socket: Socket;
  readonly #owner: ServerContext;
  readonly #onClosed: (connection: Http1Connection) => void;
  readonly #input: PacedSocket;
  readonly #reader: RequestReader;
  readonly #reading: OutputProgress;
  readonly #sending: LinkProgress;
  /** In request order. The first `#writtenCount` have their responses in the socket's buffer. */
  readonly #exchanges: Http1Exchange[] = [];
  #writtenCount = 0;
  /** The exchange whose body is being received. */
  #arriving: Http1Exchange | undefined = undefined;
  #state: 'open' | 'ending' | 'closed' = 'open';
  /** When the wait for the next request, or the rest of this one, began. */
  #waitingSinceMs: number;
  /** The first sweep that found the connection ending with nothing left to send. */
  #lingeringSinceMs: number | undefined = undefined;
  #discardedBytes = 0;
  readonly #sinceMs: number;
  /** No request has carried a valid token, as of the last check. */
  #isAnonymous: boolean;
  #anonymousQuota: Quota | undefined = undefined;
  /** Bytes received since the connection was last idle. */
  #pendingBytes = 0;
  readonly #onResponseFlushed: OnFlushed = (error) => {
    // The connection is closing, which closes all exchanges.
    if (this.#state === 'closed' || isFailure(error)) return;
    this.#writtenCount -= 1;
    if (this.#reader.isIdle) this.#waitingSinceMs = this.#owner.nowMs;
    this.#exchanges.shift()?.close();
  };

  constructor(
    socket: Socket,
    deps: {
      readonly owner: ServerContext;
      readonly onClosed: (connection: Http1Connection) => void;
    },
  ) {
    this.socket = socket;
    this.#owner = deps.owner;
    this.#onClosed = deps.onClosed;
    const { bounds, fieldNames, nowMs, scheduler, gate } = deps.owner;
    this.#reader = new RequestReader({ headBytesMax: bounds.headBytesMax, fieldNames }, this);
    this.#reading = new OutputProgress(bounds.unreadMsMax);
    this.#sending = new LinkProgress(bounds.arrivalMsMax);
    this.#waitingSinceMs = nowMs;
    this.#sinceMs = nowMs;
    this.#isAnonymous = gate !== undefined;
    gate?.watch(socket, () => !this.#isStillAnonymous());
    const receive = (bytes: Buffer): undefined => {
      this.#receive(bytes);
    };
    const isBacklogged = (): boolean => this.#reader.isPaused;
    this.#input = new PacedSocket(socket, { scheduler, gate, receive, isBacklogged });
    this.#input.resume();
    socket.on('end', () => this.#onClientEnded());
    socket.on('error', () => this.destroy());
    socket.on('close', () => this.destroy());
  }

  get isReading(): boolean {
    return this.#reading.isMoving(this.#owner.nowMs);
  }

  get unauthenticated(): Quota {
    const pool = this.#owner.unauthenticated;
    return this.#isAnonymous ? (this.#anonymousQuota ??= narrowQuota(pool)) : pool;
  }

  #isStillAnonymous(): boolean {
    this.#isAnonymous &&= !this.#exchanges.some(({ isAuthenticated }) => isAuthenticated);
    return this.#isAnonymous;
  }

  /** True if the connection should have authenticated by now. */
  #isOverdue(): boolean {
    if (!this.#isAnonymous) return false;
    return (
      this.#owner.nowMs - this.#sinceMs >= anonymousBounds.drainAfterMs && this.#isStillAnonymous()
    );
  }

  /** Enforces timeouts. Call about once a second. */
  sweep(): void {
    const { nowMs, bounds } = this.#owner;
    const waitingMs = nowMs - this.#waitingSinceMs;
    this.#reading.sweep(this.socket, nowMs);
    const hasUnread = this.#exchanges.some((each) => isUnread(each, nowMs, bounds.unreadMsMax));
    if (hasUnread && !this.isReading) {
      this.destroy();
    } else if (this.#state === 'ending') {
      if (this.#exchanges.length > 0) return;
      this.#lingeringSinceMs ??= nowMs;
      if (nowMs - this.#lingeringSinceMs >= lingerMs) this.destroy();
    } else if (this.#reader.isPaused) {
      // The request waits for this node, not for its client.
      this.#waitingSinceMs = nowMs;
    } else if (!this.#reader.isIdle) {
      const isLate = this.#isOverdue()
        ? waitingMs >= anonymousBounds.drainAfterMs
        : waitingMs >= bounds.arrivalMsMax && !this.#sending.isMoving(nowMs);
      if (isLate && !this.#reader.isStopped) this.#refuse(408);
    } else if (this.#exchanges.length === 0) {
      if (waitingMs > bounds.keepAliveMs) this.destroy();
      // Clients expect 408 on an idle connection. A busy one gets `Connection: close` with its next response.
      else if (waitingMs >= anonymousIdleMs && this.#isOverdue()) this.#refuse(408);
    }
  }

  /**
   * Ends the connection at shutdown with an unsolicited 503. A request may be in transit, and `fetch` does not retry
   * one that is lost to a closed connection. The 503 is accurate because nothing more is read; an idle client ignores
   * it.
   */
  dismiss(): void {
    if (this.#state === 'open') this.#refuse(503);
  }

  /** Closes the connection and its exchanges at once. Idempotent. */
  destroy(): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#reader.stop();
    this.socket.destroy();
    for (const exchange of this.#exchanges.splice(0)) exchange.close();
    this.#onClosed(this);
  }

  onHead(head: RequestHead, contentLength: number): void {
    if (this.#exchanges.length >= this.#owner.bounds.pipelinedMax) {
      this.destroy();
      return;
    }
    this.#owner.scheduler.onRequest();
    const deps = { connection: this, owner: this.#owner };
    const exchange = new Http1Exchange(head, contentLength, deps);
    const prepared = this.#owner.prepare?.(exchange);
    if (prepared === undefined) {
      this.#open(exchange);
      return;
    }
    this.#reader.pause();
    void prepared.then(() => {
      if (!this.#reader.isStopped) this.#open(exchange);
      const refusal = this.#reader.resume();
      if (refusal !== undefined) this.#refuse(refusal);
      this.#input.resume();
    });
  }

  #open(exchange: Http1Exchange): void {
    this.#exchanges.push(exchange);
    this.#arriving = exchange;
    exchange.open();
    // Each pipelined request keeps its head in memory.
    if (
      this.#isStillAnonymous() &&
      this.#exchanges.length > 1 &&
      this.#pendingBytes > anonymousBounds.pipelinedBytesMax
    )
      this.destroy();
  }

  onBody(chunk: Buffer): void {
    this.#owner.scheduler.onFrame();
    this.#sending.add(chunk.length, this.#owner.nowMs);
    this.#arriving?.receive(chunk);
  }

  onEnd(): void {
    const exchange = this.#arriving;
    this.#arriving = undefined;
    this.#waitingSinceMs = this.#owner.nowMs;
    if (exchange?.isLast === true) this.#reader.stop();
    exchange?.finishRequest();
  }

  sendContinue(exchange: Http1Exchange): void {
    if (!this.#isNext(exchange)) exchange.postpone(() => this.sendContinue(exchange));
    else this.#write(continueResponse, noBytes);
  }

  respond(exchange: Http1Exchange, head: ResponseHead, body: Uint8Array): void {
    if (!this.#isNext(exchange)) {
      exchange.postpone(() => this.respond(exchange, head, body));
      return;
    }
    this.#decideLast(exchange);
    const text = this.#owner.heads.encode(head, body.length, exchange.isLast);
    this.#write(text, exchange.method === 'HEAD' ? noBytes : body, this.#onResponseFlushed);
    this.#onWritten(exchange);
  }

  begin(exchange: Http1Exchange, head: ResponseHead): void {
    if (!this.#isNext(exchange)) {
      exchange.postpone(() => this.begin(exchange, head));
      return;
    }
    this.#decideLast(exchange);
    const isChunked = exchange.head.minorVersion === 1;
    if (!isChunked) exchange.isLast = true;
    // Later requests would get no response.
    if (exchange.isLast) this.#reader.stop();
    const bodyEnd = isChunked ? 'chunk' : 'close';
    this.#write(this.#owner.heads.encode(head, bodyEnd, exchange.isLast), noBytes);
  }

  write(exchange: Http1Exchange, chunk: Uint8Array, onSent: () => void): void {
    if (!this.#isNext(exchange)) {
      exchange.postpone(() => this.write(exchange, chunk, onSent));
      return;
    }
    const onFlushed: OnFlushed = (error) => {
      if (!isFailure(error)) onSent();
    };
    if (exchange.head.minorVersion === 0) this.#write('', chunk, onFlushed);
    else {
      const end = Buffer.from('\r\n', 'latin1');
      this.#write(`${chunk.length.toString(16)}\r\n`, Buffer.concat([chunk, end]), onFlushed);
    }
  }

  end(exchange: Http1Exchange): void {
    if (!this.#isNext(exchange)) {
      exchange.postpone(() => this.end(exchange));
      return;
    }
    const isChunked = exchange.head.minorVersion === 1;
    this.#write(isChunked ? lastChunk : '', noBytes, this.#onResponseFlushed);
    this.#onWritten(exchange);
  }

  /** An HTTP/1.0 body ends with the connection, so only a TCP reset signals truncation. */
  abort(exchange: Http1Exchange): void {
    if (!this.#isNext(exchange)) {
      exchange.postpone(() => this.abort(exchange));
      return;
    }
    // TLS signals truncation by the missing close_notify.
    const { socket } = this;
    if (exchange.head.minorVersion === 0 && !(socket instanceof TLSSocket))
      socket.resetAndDestroy();
    this.destroy();
  }

  #receive(bytes: Buffer): void {
    if (this.#reader.isStopped) {
      this.#discardedBytes += bytes.length;
      if (this.#discardedBytes > this.#owner.bounds.discardedBytesMax) this.destroy();
      return;
    }
    if (this.#reader.isIdle) {
      this.#waitingSinceMs = this.#owner.nowMs;
      if (this.#exchanges.length === 0) this.#pendingBytes = 0;
    }
    this.#pendingBytes += bytes.length;
    const refusal = this.#reader.read(bytes);
    if (refusal !== undefined) this.#refuse(refusal);
  }

  /**
   * A half-close looks like a dead client, which must not hold a watch. Responses already written are still flushed,
   * and the socket then ends by itself.
   */
  #onClientEnded(): void {
    if (this.#state === 'closed') return;
    this.#stopReading();
  }

  /** Responds with `status` to the current or next request, and ends the connection. */
  #refuse(status: number): void {
    const arriving = this.#arriving;
    const isResponseEnded = arriving?.isResponseEnded === true;
    const waitingCount = this.#exchanges.length - this.#writtenCount;
    // The client would take this status for an earlier request, whose write may have been applied.
    if (waitingCount > (arriving === undefined || isResponseEnded ? 0 : 1)) {
      this.destroy();
      return;
    }
    if (!isResponseEnded) {
      const method = this.#reader.methodOfLongHead;
      const request = method === undefined ? arriving : headOfTooLong(method);
      const head = (request && this.#owner.refuse?.(request, status)) ?? {
        status,
        body: noBytes,
      };
      this.#write(this.#owner.heads.encode(head, head.body.length, true), head.body);
    }
    this.#end({ isComplete: false });
  }

  /** True when all earlier responses are written. */
  #isNext(exchange: Http1Exchange): boolean {
    return this.#exchanges[this.#writtenCount] === exchange;
  }

  /** Sets `Connection: close` if due, but only when no pipelined request is waiting. */
  #decideLast(exchange: Http1Exchange): void {
    const isOnly = this.#exchanges.length === this.#writtenCount + 1;
    if (isOnly && (this.#owner.isDraining || this.#isOverdue())) exchange.isLast = true;
  }

  #onWritten(exchange: Http1Exchange): void {
    this.#writtenCount += 1;
    if (exchange.isLast) this.#end({ isComplete: this.#arriving === undefined });
    else this.#exchanges[this.#writtenCount]?.resume();
  }

  /** Closes after flushing. If the request is incomplete, half-closes and lingers instead. */
  #end({ isComplete }: { readonly isComplete: boolean }): void {
    if (this.#state !== 'open') return;
    this.#stopReading();
    if (isComplete) this.socket.destroySoon();
    else this.socket.end();
  }

  /** Stops reading and cancels the exchanges whose responses are not written yet. */
  #stopReading(): void {
    this.#state = 'ending';
    this.#reader.stop();
    for (const exchange of this.#exchanges.splice(this.#writtenCount)) exchange.close();
  }

  #write(text: string, body: Uint8Array, onFlushed?: OnFlushed): void {
    if (this.#state === 'closed') return;
    const { socket } = this;
    if (body.length > joinedBytesMax) {
      socket.cork();
      socket.write(text, 'latin1');
      socket.write(body, onFlushed);
      socket.uncork();
      return;
    }
    const bytes = Buffer.allocUnsafe(text.length + body.length);
    bytes.write(text, 'latin1');
    bytes.set(body, text.length);
    socket.write(bytes, onFlushed);
  }
}

/** True if a finished response has stayed unflushed for `unreadMsMax`. */
function isUnread(exchange: Http1Exchange, nowMs: number, unreadMsMax: number): boolean {
  if (!exchange.isResponseEnded) return false;
  exchange.responseEndedMs ??= nowMs;
  return nowMs - exchange.responseEndedMs >= unreadMsMax;
}

function isFailure(error: Error | null | undefined): boolean {
  return error !== undefined && error !== null;
}
