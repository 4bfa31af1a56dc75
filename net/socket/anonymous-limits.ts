/**
 * Limits on an anonymous connection: one on which no request has carried a valid token yet. They apply in addition to
 * `unauthenticatedBounds`, which all unauthenticated requests share.
 */
import type { Quota } from './server-limits.ts';

export const anonymousBounds = {
  /** Concurrent requests. */
  callsMax: 16,
  /** Their bodies together. */
  requestBytesMax: 16_384,
  /** A head up to this size is bounded by `callsMax` alone. */
  smallHeadBytesMax: 512,
  /** All larger heads together. Several calls with the largest token must still learn that it has expired. */
  headBytesMax: 49_152,
  /** Requests that wait behind another over HTTP/1.1. */
  pipelinedBytesMax: 16_384,
  /** Bytes of responses that the client has not read. */
  unreadBytesMax: 16_384,
  /** The connection starts draining after this long. */
  drainAfterMs: 5000,
  /** It is closed this long after it was accepted, TLS handshake included. */
  closeAfterMs: 10_000,
} as const;

/** Returns one connection's sub-quota of `pool`. Its usage counts in both, and it is full when either is. */
export function narrowQuota(
  pool: Quota,
  own: { readonly callsMax: number; readonly requestBytesMax: number } = anonymousBounds,
): Quota {
  const { bounds, load } = pool;
  let calls = 0;
  let requestBytes = 0;
  return {
    bounds: {
      ...bounds,
      get callsMax() {
        return Math.min(own.callsMax, calls + bounds.callsMax - load.calls);
      },
      get requestBytesMax() {
        const poolLeft = bounds.requestBytesMax - load.requestBytes;
        return Math.min(own.requestBytesMax, requestBytes + poolLeft);
      },
    },
    load: {
      get calls() {
        return calls;
      },
      set calls(count) {
        load.calls += count - calls;
        calls = count;
      },
      get requestBytes() {
        return requestBytes;
      },
      set requestBytes(bytes) {
        load.requestBytes += bytes - requestBytes;
        requestBytes = bytes;
      },
      get responseBytes() {
        return load.responseBytes;
      },
      set responseBytes(bytes) {
        load.responseBytes = bytes;
      },
    },
  };
}
