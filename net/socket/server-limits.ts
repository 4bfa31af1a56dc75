/** The limits that all clients of one server share, and their current usage. */

/** Timeouts are accurate to about a second. */
export type ServerBounds = {
  /** Further connections are closed on accept, unless one can be evicted. */
  readonly connectionsMax: number;
  /** At `connectionsMax`, a new connection evicts the oldest unauthenticated one. */
  readonly evictsWhenFull: boolean;
  /** Authenticated connections bypass the read scheduler's queue. */
  readonly prefersAuthenticated?: boolean;
  /** Concurrent streams; further ones get REFUSED_STREAM. */
  readonly streamsPerConnectionMax: number;
  /** Rapid resets and stream errors per connection in 10 s; ten times as many once it is authenticated. */
  readonly resetsMax: number;
  /** Receive windows, at least 65,535. */
  readonly streamWindowBytes: number;
  readonly connectionWindowBytes: number;
  /** A call counts from its request headers until its response is flushed and its handler has ended it. */
  readonly callsMax: number;
  /** Request bytes of those calls. For a request stream, only those that its handler has not consumed. */
  readonly requestBytesMax: number;
  /** One request message. */
  readonly messageBytesMax: number;
  /** Response bytes that have not left the process. */
  readonly responseBytesMax: number;
  /** A response up to this size is exempt from that limit. */
  readonly smallResponseBytesMax: number;
  /** Timeout for receiving a preface, a header block, or a request that makes no `LinkProgress`. */
  readonly arrivalMsMax: number;
  /** A connection without calls gets GOAWAY after this long. */
  readonly idleMsMax: number;
  /** Timeout for flushing a finished response that makes no `LinkProgress`. */
  readonly unreadMsMax: number;
  /** A silent client gets a PING after this long. */
  readonly keepaliveIntervalMs: number;
  /** It is dropped if it stays silent this much longer. */
  readonly keepaliveTimeoutMs: number;
};

/** Current usage, shared by the connections of one server. */
export type ServerLoad = { calls: number; requestBytes: number; responseBytes: number };

/** The limits and usage of a group of clients. */
export type Quota = { readonly bounds: ServerBounds; readonly load: ServerLoad };

/** Unauthenticated requests share a separate quota of a sixteenth, so they cannot lock other clients out. */
export function unauthenticatedBounds(bounds: ServerBounds): ServerBounds {
  return {
    ...bounds,
    callsMax: Math.ceil(bounds.callsMax / 16),
    requestBytesMax: Math.ceil(bounds.requestBytesMax / 16),
    responseBytesMax: Math.ceil(bounds.responseBytesMax / 16),
  };
}
