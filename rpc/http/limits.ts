/** The limits of the HTTP port. */
import type { Http1Bounds } from '../../net/index.ts';
import { unauthenticatedBounds, type ServerBounds } from '../../net/index.ts';
import { capacityOf } from '../../base/fair-share.ts';
import { limits } from '../../api/index.ts';

export type HttpBounds = Http1Bounds & {
  /** A node that is not ready for this long drains its connections. Longer than an election. */
  readonly unreadyMsMax: number;
};

const unreadyMsMax = 3000;

/** The gRPC port has these too. */
export const clientPortBounds = {
  connectionsMax: capacityOf(limits.connectionsMax),
  // Each watch holds a stream, and Deno uses one connection.
  streamsPerConnectionMax: limits.streamsPerConnectionMax,
  callsMax: limits.callsInFlightMax,
  requestBytesMax: limits.arrivingBytesMax,
  messageBytesMax: limits.requestBytesMax,
  responseBytesMax: limits.callBytesInFlightMax,
  smallResponseBytesMax: limits.smallResponseBytesMax,
  arrivalMsMax: limits.arrivalMsMax,
  unreadMsMax: limits.unreadMsMax,
  keepaliveIntervalMs: limits.keepaliveIntervalMs,
  keepaliveTimeoutMs: limits.keepaliveTimeoutMs,
};

export const httpBounds: HttpBounds = {
  ...clientPortBounds,
  evictsWhenFull: false,
  resetsMax: 2000,
  // A request needs no credit, which on a slow link could wait behind a large response until the request counts as stalled.
  streamWindowBytes: limits.requestBytesMax,
  connectionWindowBytes: 2 * limits.requestBytesMax,
  // Deno reconnects transparently.
  idleMsMax: 600_000,
  headBytesMax: 16_384,
  // Longer than clients' own idle timeouts: 4 s in Node.js, 15 s in Python.
  keepAliveMs: 75_000,
  pipelinedMax: 16,
  discardedBytesMax: 8 * 1024 * 1024,
  unreadyMsMax,
};

/** Unauthenticated requests also get a small body limit. */
export function httpUnauthenticatedBounds(bounds: HttpBounds): ServerBounds {
  const messageBytesMax = Math.min(bounds.messageBytesMax, 16_384);
  return { ...unauthenticatedBounds(bounds), messageBytesMax };
}
