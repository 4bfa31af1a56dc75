/**
 * One HTTP/1.1 request and its response: the body and quota accounting. The connection decides when the response is
 * sent. Without `refuse`, the server's own rejections have a status and no body.
 */
import type { Socket } from 'node:net';
import { BodyBuffer } from '../socket/body-buffer.ts';
import { isQuota, type ResponseHead, type Exchange } from '../socket/exchange.ts';
import { type ServerBounds, type ServerLoad, type Quota } from '../socket/server-limits.ts';
import type { ServerContext } from './server-context.ts';
import type { RequestHead } from './request-head.ts';

/** The connection as an exchange sees it. Output waits for the responses to earlier requests. */
export interface ExchangeConnection {
  readonly socket: Socket;
  readonly isReading: boolean;
  /** The quota of unauthenticated requests on this connection. */
  readonly unauthenticated: Quota;
  /** Sends 100 Continue. */
  sendContinue(exchange: Http1Exchange): void;
  respond(exchange: Http1Exchange, head: ResponseHead, body: Uint8Array): void;
  begin(exchange: Http1Exchange, head: ResponseHead): void;
  /** `onSent` fires when the bytes have left the process. */
  write(exchange: Http1Exchange, chunk: Uint8Array, onSent: () => void): void;
  end(exchange: Http1Exchange): void;
  abort(exchange: Http1Exchange): void;
  destroy(): void;
}

const noBytes = new Uint8Array();
/** A body is used without copying if it pins at most this many other bytes of its buffer. */
const strayBytesMax = 4096;

export class Http1Exchange implements Exchange {
  body: Uint8Array = noBytes;
  onCancelled: (() => void) | undefined = undefined;
  /** The first sweep that found the response ended but not flushed. */
  responseEndedMs: number | undefined = undefined;
  readonly head: RequestHead;
  /** The connection closes after this response. */
  isLast: boolean;

  readonly #contentLength: number;
  readonly #connection: ExchangeConnection;
  readonly #owner: ServerContext;
  #bounds: ServerBounds;
  #load: ServerLoad;
  #arriving: BodyBuffer | undefined = undefined;
  #postponed: (() => void)[] | undefined = undefined;
  #requestBytes = 0;
  #responseBytes = 0;
  #discardedBytes = 0;
  #admission: 'authenticated' | 'unauthenticated' | undefined = undefined;
  /** The body exceeded the quota and is discarded while `onBodyDropped` responds. */
  #isDropping = false;
  #hasContinued = false;
  #isHandling = false;
  #isResponseEnded = false;
  #isClosed = false;

  constructor(
    head: RequestHead,
    contentLength: number,
    deps: { readonly connection: ExchangeConnection; readonly owner: ServerContext },
  ) {
    this.head = head;
    this.isLast = !head.keepsAlive;
    this.#contentLength = contentLength;
    this.#connection = deps.connection;
    this.#owner = deps.owner;
    this.#bounds = deps.owner.bounds;
    this.#load = deps.owner.load;
  }

  get method(): string {
    return this.head.method;
  }

  get target(): string {
    return this.head.target;
  }

  get remoteAddress(): string | undefined {
    return this.#connection.socket.remoteAddress;
  }

  get identity(): object {
    return this.head;
  }

  get isReading(): boolean {
    return this.#connection.isReading;
  }

  get isCancelled(): boolean {
    return this.#isClosed;
  }

  get isResponseEnded(): boolean {
    return this.#isResponseEnded;
  }

  /** Checks an unknown token again, since it may have reached this node meanwhile. */
  get isAuthenticated(): boolean {
    if (this.#admission !== 'unauthenticated') return this.#admission === 'authenticated';
    return isQuota(this.#owner.admit(this, this.#connection.socket));
  }

  field(name: string): string | undefined {
    return this.head.fields.get(name);
  }

  /** Admits or rejects the request by its head. Call once, first. */
  open(): void {
    const admission = this.#owner.admit(this, this.#connection.socket);
    const isAuthenticated = isQuota(admission);
    const { bounds, load } = isAuthenticated ? admission : this.#connection.unauthenticated;
    if (isAuthenticated) this.#admission = 'authenticated';
    else if (admission === 'unauthenticated') this.#admission = admission;
    this.#bounds = bounds;
    this.#load = load;
    load.calls += 1;
    if (!isAuthenticated && admission !== 'unauthenticated')
      this.#refuse(admission, admission.body);
    else if (load.calls > bounds.callsMax) this.#refuseWith(503);
    else if (this.#contentLength > bounds.messageBytesMax) this.#refuseLength(this.#contentLength);
    else this.#continue();
  }

  #continue(): void {
    if (!this.head.expectsContinue || this.#hasContinued) return;
    this.#hasContinued = true;
    this.#connection.sendContinue(this);
  }

  /** Takes body bytes. The caller must not reuse their memory. */
  receive(chunk: Buffer): void {
    const [bounds, load] = [this.#bounds, this.#load];
    if (this.#isResponseEnded || this.#isDropping) {
      this.#discardedBytes += chunk.length;
      if (this.#discardedBytes > this.#owner.bounds.discardedBytesMax) this.#connection.destroy();
    } else if (this.#requestBytes + chunk.length > bounds.messageBytesMax) {
      this.#refuseLength(this.#requestBytes + chunk.length);
    } else if (load.requestBytes + chunk.length > bounds.requestBytesMax) {
      this.#refuseOverQuota();
    } else {
      this.#requestBytes += chunk.length;
      load.requestBytes += chunk.length;
      const strayBytes = chunk.buffer.byteLength - chunk.length;
      if (chunk.length === this.#contentLength && strayBytes <= strayBytesMax) this.body = chunk;
      else (this.#arriving ??= new BodyBuffer()).append(chunk);
    }
  }

  /** A body that is too long only for an unauthenticated request gets a retryable 503: the token may be new. */
  #refuseLength(bytes: number): void {
    if (bytes > this.#owner.bounds.messageBytesMax) this.#refuseWith(413);
    else this.#refuseOverQuota();
  }

  #refuseOverQuota(): void {
    const { onBodyDropped } = this.#owner;
    if (this.#admission !== 'unauthenticated' || onBodyDropped === undefined) {
      this.#refuseWith(503);
      return;
    }
    this.#isDropping = true;
    this.#isHandling = true;
    this.#arriving?.clear();
    // Java 17 hangs on a final response that comes instead of 100 Continue.
    this.#continue();
    onBodyDropped(this);
  }

  /** Runs the handler once the body is complete. */
  finishRequest(): void {
    if (this.#isResponseEnded || this.#isDropping) return;
    if (this.#arriving !== undefined) this.body = this.#arriving.take();
    this.#isHandling = true;
    this.#owner.handle(this);
  }

  tryRespond(head: ResponseHead, body: Uint8Array): boolean {
    if (!this.#isResponseEnded) {
      const isSmall = body.length <= this.#bounds.smallResponseBytesMax;
      if (!isSmall && !this.#tryReserve(body.length)) return false;
      this.#isResponseEnded = true;
      this.#connection.respond(this, head, body);
    }
    this.#onHandlerDone();
    return true;
  }

  begin(head: ResponseHead): void {
    if (!this.#isResponseEnded) this.#connection.begin(this, head);
  }

  tryWrite(chunk: Uint8Array, onSent: () => void): boolean {
    if (this.#isResponseEnded) return true;
    if (!this.#tryReserve(chunk.length)) return false;
    this.#connection.write(this, chunk, () => {
      if (this.#isClosed) return;
      this.#responseBytes -= chunk.length;
      this.#load.responseBytes -= chunk.length;
      onSent();
    });
    return true;
  }

  end(): void {
    if (!this.#isResponseEnded) {
      this.#isResponseEnded = true;
      this.#connection.end(this);
    }
    this.#onHandlerDone();
  }

  abort(): void {
    const isSending = !this.#isResponseEnded;
    this.#isResponseEnded = true;
    this.#onHandlerDone();
    if (isSending) this.#connection.abort(this);
  }

  /** Called when the response is flushed, or never will be. Idempotent. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#isResponseEnded = true;
    this.#load.responseBytes -= this.#responseBytes;
    this.#arriving?.clear();
    this.#postponed = undefined;
    if (this.#isHandling) this.onCancelled?.();
    else this.#releaseQuota();
  }

  /** Defers output until earlier responses are written. A streamed body defers one chunk at most. */
  postpone(send: () => void): void {
    (this.#postponed ??= []).push(send);
  }

  /** Sends the deferred output. */
  resume(): void {
    const postponed = this.#postponed;
    this.#postponed = undefined;
    for (const send of postponed ?? []) send();
  }

  #refuseWith(status: number): void {
    const response = this.#owner.refuse?.(this, status);
    this.#refuse(response ?? { status }, response?.body);
  }

  /** After `Expect: 100-continue` the next bytes could be the body or a new request, so the connection closes. */
  #refuse(head: ResponseHead, body: Uint8Array = noBytes): void {
    this.#isResponseEnded = true;
    this.#arriving?.clear();
    if (this.head.expectsContinue) this.isLast = true;
    this.#connection.respond(this, head, body);
  }

  #onHandlerDone(): void {
    if (!this.#isHandling) return;
    this.#isHandling = false;
    if (this.#isClosed) this.#releaseQuota();
  }

  #releaseQuota(): void {
    this.#load.calls -= 1;
    this.#load.requestBytes -= this.#requestBytes;
  }

  #tryReserve(bytes: number): boolean {
    const [bounds, load] = [this.#bounds, this.#load];
    if (load.responseBytes + bytes > bounds.responseBytesMax) return false;
    this.#responseBytes += bytes;
    load.responseBytes += bytes;
    return true;
  }
}
