/**
 * gRPC-Web calls to one URL, each a single `fetch`. Calls share no I/O object, so each may belong to another request of a
 * worker. Elsewhere, commits that follow another share a `fetch`, and so do a browser's long-lived streams.
 */
import { kvMethods, multiplexedPaths } from '../../api/methods.ts';
import type { queueMethods } from '../../api/queue-methods.ts';
import { abortable } from '../../base/abortable-fetch.ts';
import type { Clock } from '../../base/clock.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import {
  cancelledError,
  deadlineError,
  emptyResponseError,
  httpError,
  statusError,
} from '../core/call-failures.ts';
import { isControlFlow } from '../core/control-flow.ts';
import { KvorumCallError, notApplied } from '../core/errors.ts';
import { afterSilence, LinkPace, queuedMsMax } from '../core/link-pace.ts';
import type { CallTiming, ClientChannel } from '../core/transport.ts';
import { cacheOptions, mayBeCached, requestId, type CacheMode } from './fetch-cache.ts';
import { diagnose } from './fetch-failure.ts';
import { FollowingCommits } from '../core/multiplex/following-commits.ts';
import { frameOf, readFrames } from '../core/web-frames.ts';
import { isBrowser, isolatesRequests } from './runtime.ts';
import { Multiplexer } from '../core/multiplex/multiplexer.ts';
import type { Messages, StreamCall } from '../core/multiplex/shared-stream.ts';

/** How the web client sends its requests. */
export type FetchOptions = {
  /**
   * Sends each request, once. It must pass on all of `init`. A request can carry several callers' calls, so a `fetch` that adds a
   * user's credentials needs a client for each user. Default: the global `fetch` at the time of the request.
   */
  readonly fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined;
  /**
   * Passed to `fetch`. In Next.js, `no-store` makes a page dynamic, and `force-cache` caches gets, even strong ones.
   * Default: every call reaches the cluster, and a static page stays static.
   */
  readonly cache?: CacheMode | undefined;
};

const contentType = 'application/grpc-web';
/** `grpc-timeout` has at most eight digits. */
const timeoutMsMax = 1e7;
/** What a browser opens to one host over HTTP/1.1. */
const browserConnectionsMax = 6;
/** The time to a response is a round trip only if the request is small, and the node does not hold it. */
const smallRequestBytesMax = 4096;
/** An upload that is only assumed to move excuses a small call for this long, if another endpoint could respond. */
const assumedMsMax = 8000;
/** Written out, because the table would bring the codecs of queues into the first download. */
const heldPaths: readonly string[] = [
  '/kvorum.queue.v1.Queue/Poll',
  '/kvorum.queue.v1.Queue/Receive',
] satisfies (typeof queueMethods)['Poll' | 'Receive']['path'][];

/** By URL, for all clients of a page. A client keeps its multiplexer when the map is cleared. */
const multiplexers = new Map<string, Multiplexer>();
const multiplexersMax = 256;

function multiplexerOf(endpoint: string, clock: Clock, options: FetchOptions): Multiplexer {
  // A client's own `fetch` must carry all of its streams, and no others.
  if (options.fetch) return new Multiplexer(endpoint, clock);
  const multiplexer = multiplexers.get(endpoint) ?? new Multiplexer(endpoint, clock);
  if (multiplexers.size >= multiplexersMax) multiplexers.clear();
  multiplexers.set(endpoint, multiplexer);
  return multiplexer;
}

/** With `hasOthers`, a refusal is retried at another URL. */
export function fetchChannel(
  endpoint: string,
  fields: readonly [string, string][],
  hasOthers: boolean,
  clock: Clock,
  options: FetchOptions = {},
): ClientChannel {
  const isInBrowser = isBrowser();
  const multiplexer = isInBrowser ? multiplexerOf(endpoint, clock, options) : undefined;
  let hasEverResponded = false;
  /** A node has responded, and not only a proxy. */
  let hasBeenServed = false;
  const pace = multiplexer?.pace ?? new LinkPace(clock);
  const smallCalls = { clock, pace, assumedMsMax: hasOthers ? assumedMsMax : undefined };
  let lastRoundTripMs = Infinity;
  /** A single slow response may be the node's fault. */
  const onRoundTrip = (ms: number): void => {
    pace.setRoundTrip(Math.min(ms, lastRoundTripMs));
    lastRoundTripMs = ms;
  };
  let streamCount = 0;
  const silenceHint = (): string =>
    streamCount === browserConnectionsMax
      ? '; over HTTP/1.1 a browser opens only six connections to a host, and watches or feeds hold all six: let the proxy pass Web/Multiplex, or use HTTPS with HTTP/2'
      : isInBrowser && /^http:/i.test(endpoint)
        ? '; without HTTPS a browser opens only six connections to a host, and each tab with open streams holds one'
        : '';

  async function* call(
    path: string,
    request: Uint8Array,
    { deadline, signal, graceMsMax = 0, mayBeSlow, token }: CallTiming,
    isCached = false,
  ): Messages {
    const timeoutMs = Math.ceil(deadline - clock.wall());
    if (signal?.aborted) throw cancelledError(endpoint, false);
    if (timeoutMs <= 0) throw deadlineError(endpoint, false);
    const end = new AbortController();
    const cancel = (): void => end.abort(cancelledError(endpoint, true));
    const headers = Object.fromEntries(fields);
    headers['content-type'] = contentType;
    if (token) headers['authorization'] = `Bearer ${token}`;
    // A browser caches no POST, and a proxy's CORS rules may not allow the header.
    if (!isInBrowser) headers['kvorum-request'] = requestId(request, isCached);
    let timer, status;
    let hasResponse = false;
    const sentAt = clock.monotonic();
    const isSmall = request.length <= smallRequestBytesMax;
    const endUpload = mayBeSlow ? pace.assumeUpload(request.length) : undefined;
    if (timeoutMs < timeoutMsMax) {
      // The time left varies, and would change the cache's key.
      if (!isCached) headers['grpc-timeout'] = `${timeoutMs}m`;
      const expire = (): void => end.abort(deadlineError(endpoint, true, silenceHint()));
      timer = afterSilence(isSmall ? smallCalls : { clock, pace }, timeoutMs, expire, () =>
        hasResponse || mayBeSlow ? graceMsMax : Math.min(graceMsMax, queuedMsMax),
      );
    }
    signal?.addEventListener('abort', cancel);
    try {
      const response = await (options.fetch ?? fetch)(`${endpoint}/v2${path}`, {
        method: 'POST',
        headers,
        body: frameOf(request),
        // The token and the data go to no other URL.
        redirect: 'manual',
        signal: end.signal,
        ...(!options.fetch && abortable),
        ...cacheOptions(isCached, options.cache),
      });
      hasResponse = true;
      hasEverResponded = true;
      if (deadline === Infinity) streamCount += 1;
      const { status: httpStatus, body } = response;
      if (!body || !response.headers.get('content-type')?.startsWith(contentType)) {
        const error = httpError(httpStatus, endpoint, hasOthers);
        // A node cannot respond in gRPC-Web to headers that are too long for it to read, and a long token never gets further.
        throw httpStatus === 431 && !hasBeenServed ? error.withOutcome('not-applied') : error;
      }
      hasBeenServed = true;
      if (isSmall && !heldPaths.includes(path)) onRoundTrip(clock.monotonic() - sentAt);
      status = yield* readFrames(body, pace.track());
    } catch (error) {
      if (error instanceof KvorumCallError || isControlFlow(error)) throw error;
      if (end.signal.aborted) throw end.signal.reason;
      const { reason, isUnsent, isFinal, isDenied } = diagnose(
        error,
        hasEverResponded ? '' : endpoint,
      );
      const isSent = hasResponse || !isUnsent;
      if (!isSent && isDenied) throw notApplied('PERMISSION_DENIED', reason, endpoint, error);
      const what = isSent ? `${endpoint} did not respond` : `no connection to ${endpoint}`;
      throw new KvorumCallError(`${what}: ${reason}`, {
        code: 'GRPC',
        retryable: isSent || hasOthers || !isFinal,
        outcome: isSent ? 'unknown' : 'not-applied',
        grpcCode: grpcCodes.UNAVAILABLE,
        endpoint,
        cause: error,
      });
    } finally {
      timer?.cancel();
      endUpload?.(hasResponse);
      if (hasResponse && deadline === Infinity) streamCount -= 1;
      signal?.removeEventListener('abort', cancel);
      // After the status, an abort would only cost the connection.
      if (!status) end.abort();
    }
    if (status.code !== grpcCodes.OK) throw statusError(status, endpoint);
  }

  async function unary(...request: Parameters<typeof call>): Promise<Uint8Array> {
    let response;
    for await (const message of call(...request)) response = message;
    if (!response) throw emptyResponseError(endpoint);
    return response;
  }

  const stream: ClientChannel['stream'] = (path, request, timing) => {
    const { isNewest, resume, token } = timing;
    const send = (to: string, message: Uint8Array, signal = timing.signal): Messages =>
      call(to, message, { ...timing, signal });
    const alone = (message: Uint8Array, signal?: AbortSignal): Messages =>
      isNewest ? newestOf(send(path, message, signal), isNewest) : send(path, message, signal);
    if (!multiplexer || !resume || !multiplexedPaths.has(path)) return alone(request);
    const { authorization = `Bearer ${token}`, 'kvorum-database': database } =
      Object.fromEntries(fields);
    const caller = { authorization, database };
    const shared: StreamCall = { path, resume, isNewest, signal: timing.signal, caller, send };
    return multiplexer.stream(shared, (signal) => alone(resume(), signal));
  };

  const commits = isolatesRequests
    ? undefined
    : new FollowingCommits({ endpoint, clock, pace, unary, call });

  return {
    endpoint,
    pace,
    assumedMsMax: smallCalls.assumedMsMax,
    get silenceHint() {
      return silenceHint();
    },
    isConnected: true,
    hidesConnections: true,
    connect: () => Promise.resolve(true),
    unary(path, request, timing) {
      if (commits && path === kvMethods.AtomicOnce.path) return commits.send(request, timing);
      if (!mayBeCached(path, request, options.cache)) return unary(path, request, timing);
      return unary(path, request, timing, true).catch((error: unknown) => {
        if (isControlFlow(error)) throw error;
        // A node's error has the HTTP status 200, so it may come from the cache.
        return unary(path, request, timing);
      });
    },
    stream,
    // Calls end by their own deadlines and signals.
    close() {},
  };
}

/** Reads ahead and keeps one message; see `StreamReadOptions`. */
async function* newestOf(messages: Messages, isNewest: (message: Uint8Array) => boolean): Messages {
  const kept: Uint8Array[] = [];
  let wake: (() => void) | undefined;
  let ended: Promise<void> | undefined;
  const reading = (async () => {
    for await (const message of messages) {
      if (!kept[0] || isNewest(message)) kept[0] = message;
      wake?.();
    }
  })();
  const onEnd = (): void => {
    ended = reading;
    wake?.();
  };
  reading.then(onEnd, onEnd);
  for (;;) {
    const message = kept.pop();
    if (message) yield message;
    else if (ended) return await ended;
    else await new Promise<void>((resolve) => (wake = resolve));
  }
}
