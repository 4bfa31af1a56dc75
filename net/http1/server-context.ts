/** What the HTTP/1.1 connections of one server share. */
import type { Admit, ExchangeHandler, Prepare, Refuse } from '../socket/exchange.ts';
import type { ConnectionGate } from '../socket/connection-gate.ts';
import type { ServerBounds, ServerLoad, Quota } from '../socket/server-limits.ts';
import type { ReadScheduler } from '../socket/read-scheduler.ts';
import type { ResponseHeadFormatter } from './response-head.ts';

export type Http1Bounds = ServerBounds & {
  /** A longer head gets 431. Also bounds chunk extensions and trailers. */
  readonly headBytesMax: number;
  /** Idle timeout. It is advertised, so that clients close first. */
  readonly keepAliveMs: number;
  /** Unflushed exchanges per connection; one more drops the connection. */
  readonly pipelinedMax: number;
  /** Bytes of a rejected body to discard so that the client can read the response; more drop the connection. */
  readonly discardedBytesMax: number;
};

export interface ServerContext {
  readonly bounds: Http1Bounds;
  readonly load: ServerLoad;
  /** The quota of unauthenticated requests. */
  readonly unauthenticated: Quota;
  /** Lowercase names of the header fields to retain. */
  readonly fieldNames: ReadonlySet<string>;
  readonly heads: ResponseHeadFormatter;
  readonly scheduler: ReadScheduler;
  readonly prepare?: Prepare | undefined;
  readonly admit: Admit;
  readonly refuse?: Refuse;
  readonly handle: ExchangeHandler;
  /** See `PlainOptions.onBodyDropped`. */
  readonly onBodyDropped?: ExchangeHandler | undefined;
  /** If set, a connection is held to `anonymousBounds` until it authenticates. */
  readonly gate?: ConnectionGate | undefined;
  /** Responses carry `Connection: close`. */
  isDraining: boolean;
  /** The time of the last sweep. */
  nowMs: number;
}
