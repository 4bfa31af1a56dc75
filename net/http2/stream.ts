/** A stream as the connection sees it. A gRPC call or a plain HTTP exchange implements it. */

/** An accepted request, until its response is flushed. Its methods never throw. */
export interface Stream {
  readonly id: number;
  readonly contentLength: number | undefined;
  /** Flow-control windows (RFC 9113 §6.9). */
  receiveWindow: number;
  sendWindow: number;
  /** DATA bytes received, to compare with `contentLength`. */
  bodyBytes: number;
  /** END_STREAM was received. */
  isRequestEnded: boolean;
  /** Data blocked by flow control, the offset into its first chunk, and the trailers that follow it. */
  readonly unsent: UnsentChunk[];
  unsentOffset: number;
  trailers: Uint8Array | undefined;
  /** The response is complete, though perhaps not flushed, or the stream is closed. */
  readonly isResponseEnded: boolean;
  /** The first sweep that found the response ended but not flushed. */
  responseEndedMs: number | undefined;
  /** See `ServerBounds.evictsWhenFull`. */
  readonly isAuthenticated: boolean;
  /** The code of the RST_STREAM that cuts off the response. */
  readonly abortCode: number;

  /** Returns the time that the client has left to finish its request. */
  arrivalMsLeft(nowMs: number): number;
  /** Called once, before `receive`. */
  open(): void;
  /** Takes request bytes, valid only until this returns. Returns false if the request was rejected. */
  receive(payload: Buffer): boolean;
  /** Sends WINDOW_UPDATE unless the stream applies backpressure. Called after `receive`. */
  giveCredit(): void;
  /** The time of the last sweep before the request headers arrived. */
  readonly sinceMs: number;
  /** Called on END_STREAM. */
  finishRequest(): void;
  /** Rejects a request that did not arrive in time. */
  refuseLate(): void;
  /** Called once if the server drains the connection, even if it did so before this stream began. */
  drain?(): void;
  /** Called when the response is flushed, the stream is reset or the connection closes. Idempotent. */
  close(): void;
}

export type UnsentChunk = { readonly bytes: Buffer; readonly onSent: (() => void) | undefined };
