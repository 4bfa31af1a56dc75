/** The interface between an HTTP/2 connection and what its streams carry. */
import type { Socket } from 'node:net';
import type { ServerBounds, ServerLoad, Quota } from '../socket/server-limits.ts';
import type { ReadScheduler } from '../socket/read-scheduler.ts';
import type { RequestHead } from './request-head.ts';
import type { ServerOutput } from './server-output.ts';
import type { Stream } from './stream.ts';

export type StreamStart = {
  readonly id: number;
  readonly sinceMs: number;
  readonly sendWindow: number;
};

export type StreamDeps = {
  readonly output: ServerOutput;
  readonly bounds: ServerBounds;
  readonly load: ServerLoad;
};

export type BeginDeps = StreamDeps & {
  readonly socket: Socket;
  readonly scheduler: ReadScheduler;
  /** Narrows `pool` to this connection's limits while it is unauthenticated. */
  readonly quotaOf: (pool: Quota) => Quota;
};

/** Turns requests into streams. A server has one protocol: gRPC or plain HTTP. */
export interface Protocol {
  /** Lowercase names of the header fields to retain in `RequestHead.fields`. */
  readonly fieldNames: ReadonlySet<string>;
  /**
   * Its clients may use Nagle's algorithm, as Deno does. They then send neither a body until its headers are acknowledged,
   * nor a request until the last one is. The kernel delays that ack by 40 ms, unless the server sends something.
   */
  readonly needsEarlyAck?: boolean;
  /** If it returns true, the request gets GOAWAY and REFUSED_STREAM, so that the client repeats it on a new connection. */
  readonly diverts?: ((head: RequestHead) => boolean) | undefined;
  /** Returns a promise, which must not reject, if the request must wait before `begin` can tell who sent it. */
  prepare(head: RequestHead): Promise<unknown> | undefined;
  /** Returns the stream, or the header block that rejects the request. `head` is well-formed or too long. */
  begin(head: RequestHead, start: StreamStart, deps: BeginDeps): Stream | Uint8Array;
}
