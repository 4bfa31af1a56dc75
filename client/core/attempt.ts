/** One attempt of a call at one endpoint, and the loop that retries it. */
import { pause } from '../../base/clock.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { factsOf } from '../../base/errors.ts';
import { KvorumCallError } from './errors.ts';
import type { CallTiming, ClientChannel } from './transport.ts';

const connectTimeoutMs = 1000;
/** The least timeout for one attempt of a call that is always safe to retry. */
export const idempotentAttemptMs = 2000;
/** The pause after every endpoint has failed once. It doubles up to the maximum. */
export const firstBackoffMs = 20;
export const backoffMsMax = 500;
/** No retry starts with less time left, because an attempt that times out has an unknown outcome. */
export const attemptMsMin = 50;
/** The same when there may be no leader: a node reports NO_LEADER only shortly before the deadline. */
export const leaderlessAttemptMsMin = 500;

type Attempts<Value> = {
  readonly attempt: (backoffMs: number) => Promise<Value>;
  /** Throws to give up. Otherwise returns the pause before the next attempt: usually `backoffMs`, or 0 for none. */
  readonly onFailure: (error: KvorumCallError, backoffMs: number) => number | Promise<number>;
  /** Saves a hot path the promise of a `then`. */
  readonly onSuccess?: () => void;
};

/** Repeats an attempt while it rejects with `KvorumCallError`. The backoff is twice the last pause, up to a maximum. */
export async function retry<Value>(clock: Clock, attempts: Attempts<Value>): Promise<Value> {
  for (let backoffMs = firstBackoffMs; ;) {
    try {
      const value = await attempts.attempt(backoffMs);
      attempts.onSuccess?.();
      return value;
    } catch (error) {
      if (!(error instanceof KvorumCallError)) throw error;
      const decided = attempts.onFailure(error, backoffMs);
      const pauseMs = typeof decided === 'number' ? decided : await decided;
      if (pauseMs === 0) continue;
      await pause(clock, pauseMs);
      backoffMs = Math.min(2 * pauseMs, backoffMsMax);
    }
  }
}

/** Chooses the error to report on timeout: the last one, but a node's own error is preferred to UNREACHABLE. */
export class LastFailure {
  #fromNode: KvorumCallError | undefined;

  /** Records a failure and returns the one to report. */
  record(failure: KvorumCallError): KvorumCallError {
    if (failure.code !== 'UNREACHABLE') this.#fromNode = failure;
    return this.#fromNode ?? failure;
  }
}

/** Returns the timing of an attempt that may be silent for only a part of its call's time, until `dueAt`. */
export function attemptTiming(call: CallTiming, dueAt: number, mayBeSlow = false): CallTiming {
  const deadline = Math.min(call.deadline, dueAt);
  const graceMsMax = call.deadline - deadline + (call.graceMsMax ?? 0);
  return { deadline, graceMsMax, mayBeSlow, signal: call.signal, token: call.token };
}

type Limits = Pick<CallTiming, 'signal' | 'graceMsMax' | 'token'> & {
  readonly deadline: MonotonicMs;
};

type AttemptDeps<Value> = {
  readonly clock: Clock;
  readonly call: (channel: ClientChannel, timing: CallTiming) => Promise<Value>;
};

/** Connects if necessary, then calls. On a connected channel it adds no promise of its own. */
export function connectAndCall<Value>(
  channel: ClientChannel,
  { deadline, signal, graceMsMax, token }: Limits,
  { clock, call }: AttemptDeps<Value>,
): Promise<Value> {
  const leftMs = deadline - clock.monotonic();
  const timing = { deadline: clock.wall() + leftMs, signal, graceMsMax, token };
  if (channel.isConnected === true) return call(channel, timing);
  return requireConnection(channel, leftMs, clock).then(() => call(channel, timing));
}

/** Rejects with `KvorumCallError` if the channel does not connect. */
export async function requireConnection(
  channel: ClientChannel,
  timeoutMs: number,
  clock: Clock,
): Promise<void> {
  if (channel.isConnected === true) return;
  const deadline = clock.wall() + Math.min(timeoutMs, connectTimeoutMs);
  if (!(await channel.connect(deadline))) throw unreachable(channel);
}

function unreachable({ endpoint, connectError }: ClientChannel): KvorumCallError {
  return new KvorumCallError(connectError?.message ?? `no connection to ${endpoint}`, {
    code: connectError?.code ?? 'UNREACHABLE',
    retryable: connectError?.code !== 'PERMISSION_DENIED',
    outcome: 'not-applied',
    grpcCode: grpcCodes.UNAVAILABLE,
    endpoint,
    ...factsOf(connectError ?? {}),
  });
}
