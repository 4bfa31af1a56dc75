/** Failover for watches and change feeds: if a node fails, goes silent or is partitioned, the next one takes over. */
import { owned } from '../../../base/byte-arrays.ts';
import { Backoff } from '../../../base/backoff.ts';
import { streamSilenceMsMax, watchKeepAliveMs } from '../../../api/limits.ts';
import { pause } from '../../../base/clock.ts';
import type { Clock } from '../../../base/clock.ts';
import {
  backoffMsMax,
  firstBackoffMs,
  idempotentAttemptMs,
  requireConnection,
} from '../attempt.ts';
import type { Connection } from '../connection.ts';
import { isBareRefusal, isNonGrpcServer } from '../call-failures.ts';
import { KvorumCallError, notApplied } from '../errors.ts';
import { afterSilence } from '../link-pace.ts';
import type { TokenSource } from '../token-source.ts';
import { TokenUse } from '../token-use.ts';
import type { ClientChannel, StreamReadOptions } from '../transport.ts';

/** A live node that is this stale is partitioned or no longer a member. */
const stalenessMsMax = 2 * watchKeepAliveMs;

export type ServingNode = {
  readonly channel: ClientChannel;
  readonly endpointCount: number;
  /** Failovers since a node last sent a usable message. */
  readonly failoverCount: number;
};

export type ResumableCall<Value> = StreamReadOptions & {
  readonly path: string;
  /** Called again for each node, and for each renewed token. */
  readonly request: (token?: string) => Uint8Array;
  /** Converts a message to the value to yield, if any. Throws `KvorumCallError` to fail over. */
  readonly read: (message: Uint8Array, node: ServingNode) => Value | undefined;
  readonly onFailure?: (error: KvorumCallError) => void;
  /** True if the node is healthy and only lacks the data, so that the next one is asked at once. The caller bounds how often. */
  readonly isMiss?: (error: KvorumCallError) => boolean;
  /** The stream fails if no node serves it for this long. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
};

export type ResumableDeps = {
  readonly clock: Clock;
  readonly tokens?: TokenSource | undefined;
  readonly connection?: Connection | undefined;
  readonly endpoints: {
    readonly count: number;
    readonly current: () => ClientChannel;
    readonly moveOn: () => void;
    /** True if `current` would now return a much nearer node. */
    readonly hasNearer?: () => boolean;
  };
};

/** Ends normally when `signal` aborts. Rejects with `KvorumCallError` if the request is rejected or on timeout. */
export async function* resumableStream<Value>(
  call: ResumableCall<Value>,
  { clock, endpoints, tokens, connection }: ResumableDeps,
): AsyncGenerator<Value, void, undefined> {
  const { timeoutMs, signal } = call;
  let servedAt = clock.monotonic();
  const backoff = new Backoff({ first: firstBackoffMs, max: backoffMsMax });
  let failoverCount = 0;
  let hasBeenServed = false;
  /** Attempts in a row that ran out of time before their first message. */
  let silentCount = 0;
  const isAborted = (): boolean => signal?.aborted === true;
  const tokenUse = tokens && new TokenUse(tokens, 'stream');
  while (!isAborted()) {
    let token: string | undefined;
    try {
      token = tokenUse && (await tokenUse.next(timeoutMs, signal));
    } catch (error) {
      if (!isAborted()) throw error;
    }
    if (isAborted()) return;
    const channel = endpoints.current();
    const beganAt = clock.monotonic();
    let failure = failureAt(channel, 'ended the stream');
    let hasNearer = false;
    // A node responds immediately. If all are silent, the link may have a delay that no connection has measured.
    const rounds = channel.hidesConnections ? Math.floor(silentCount / endpoints.count) : 0;
    const firstMs = Math.min(idempotentAttemptMs * 4 ** rounds, streamSilenceMsMax);
    try {
      for await (const message of messagesOf(call, firstMs, { channel, clock, token, tokens })) {
        tokenUse?.onAccepted();
        const value = call.read(message, {
          channel,
          endpointCount: endpoints.count,
          failoverCount,
        });
        connection?.onResponse(false);
        servedAt = clock.monotonic();
        hasBeenServed = true;
        failoverCount = 0;
        silentCount = 0;
        if (value !== undefined) {
          yield value;
          servedAt = clock.monotonic();
        }
        hasNearer = endpoints.hasNearer?.() === true;
        if (hasNearer) break;
      }
    } catch (error) {
      if (isAborted()) return;
      if (!(error instanceof KvorumCallError)) throw error;
      if (tokenUse?.shouldRenew(error) === true) {
        servedAt = clock.monotonic();
        continue;
      }
      if (!mayResume(error, hasBeenServed)) throw error;
      failure = error;
      call.onFailure?.(error);
    }
    if (hasNearer) continue;
    if (call.isMiss?.(failure) === true) {
      servedAt = clock.monotonic();
      endpoints.moveOn();
      failoverCount += 1;
      continue;
    }
    connection?.onFailure(failure, Math.max(beganAt, servedAt));
    connection?.warning?.onFailure(failure, { beganAt: Math.max(beganAt, servedAt), timeoutMs });
    const wasArriving = failoverCount === 0 && (channel.pace?.movedAt ?? -Infinity) > beganAt;
    if (servedAt <= beganAt && clock.monotonic() - beganAt > firstMs / 2) silentCount += 1;
    // The time spent detecting a silent node does not count, because the others have not been tried yet.
    if (servedAt >= beganAt || wasArriving) servedAt = clock.monotonic();
    if (clock.monotonic() - servedAt + backoff.ms >= timeoutMs) throw failure;
    endpoints.moveOn();
    failoverCount += 1;
    if (servedAt - beganAt > backoffMsMax) backoff.reset();
    // Back off even if nodes accept the stream and then fail immediately.
    await pause(clock, backoff.next());
  }
}

/**
 * Returns true if another node may succeed. Not after a rejected request or an internal error: the next node would fail
 * in the same way. A proxy's refusal means a wrong URL at first, but a passing fault once the stream `hasBeenServed`.
 */
export function mayResume(error: KvorumCallError, hasBeenServed = false): boolean {
  const { retryable, code, outcome } = error;
  if (retryable || nodeLocalCodes.has(code)) return true;
  if (isNonGrpcServer(error) || isBareRefusal(error)) return hasBeenServed;
  return code === 'GRPC' && outcome === 'unknown';
}

/** Failures local to one node, including disk errors and a leader change during a queue settlement. */
const nodeLocalCodes: ReadonlySet<string> = new Set([
  'OUTCOME_UNKNOWN',
  'DIVERGED',
  'CHANGES_OFF',
  'DEADLINE_EXCEEDED',
  'IO',
  'CORRUPTION',
]);

type Source = { readonly channel: ClientChannel; readonly clock: Clock };

/** Yields the messages of one call to one node, and fails if the node goes silent. Cancels the call on exit. */
async function* messagesOf(
  call: Pick<ResumableCall<unknown>, 'path' | 'request' | 'signal' | 'isNewest'>,
  firstMessageMs: number,
  source: Source & Pick<ResumableDeps, 'tokens'> & { readonly token: string | undefined },
): AsyncGenerator<Uint8Array, void, undefined> {
  const { channel, clock, token, tokens } = source;
  const { path, request, signal, isNewest } = call;
  const end = new AbortController();
  const onAbort = (): void => end.abort();
  signal?.addEventListener('abort', onAbort);
  try {
    const deadline = clock.monotonic() + firstMessageMs;
    if (channel.isConnected !== true) await requireConnection(channel, firstMessageMs, clock);
    const resume = (): Uint8Array => owned(request(token));
    const timing = { deadline: Infinity, signal: end.signal, isNewest, resume, token };
    const messages = channel.stream(path, resume(), timing);
    const leftMs = Math.max(0, deadline - clock.monotonic());
    const first = await withIdleTimeout(messages.next(), leftMs, source);
    for (let next = first; next.done !== true;) {
      yield next.value;
      const message = withIdleTimeout(messages.next(), streamSilenceMsMax, source);
      next = await (tokens?.renewDuring(message) ?? message);
    }
  } finally {
    signal?.removeEventListener('abort', onAbort);
    end.abort();
  }
}

/** Settles like `next`, or rejects with a retryable error after `timeoutMs` of silence. */
export function withIdleTimeout<T>(
  next: Promise<T>,
  timeoutMs: number,
  { channel, clock }: Source,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = afterSilence(
      { clock, pace: channel.pace, assumedMsMax: channel.assumedMsMax },
      timeoutMs,
      () => reject(failureAt(channel, `was silent for ${Math.round(timeoutMs)} ms`)),
    );
    next.finally(() => timer.cancel()).then(resolve, reject);
  });
}

/** Returns a retryable error that makes the caller fail over. */
export function failureAt(
  { endpoint, silenceHint = '' }: ClientChannel,
  what: string,
): KvorumCallError {
  return notApplied('UNREACHABLE', `${endpoint} ${what}${silenceHint}`, endpoint);
}

/**
 * Fails over from a stale node, unless it is the only endpoint: stale data is better than none. If no node knows its
 * staleness, the stream rotates through them, one per keepalive.
 */
export function requireFresh(
  stalenessMs: number | undefined,
  { channel, endpointCount }: ServingNode,
): void {
  if (endpointCount === 1 || (stalenessMs ?? Infinity) <= stalenessMsMax) return;
  throw failureAt(channel, `may be partitioned: its state is ${stalenessMs ?? 'unknown'} ms old`);
}
