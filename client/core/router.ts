/**
 * Chooses the node for each attempt of a call, and retries until the call's deadline. A read goes to the nearest node
 * that can serve it, and a write to the leader. While neither is known, calls go to the endpoints in turn, and while
 * no endpoint is healthy, to a member that stands in for them.
 */
import { asMonotonicMs, type MonotonicMs } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import {
  attemptMsMin,
  connectAndCall,
  idempotentAttemptMs,
  LastFailure,
  leaderlessAttemptMsMin,
  retry,
} from './attempt.ts';
import type { Connection } from './connection.ts';
import type { KvorumCallError } from './errors.ts';
import { transferMsMax, type LinkPace } from './link-pace.ts';
import type { ResumableDeps } from './streams/resumable-stream.ts';
import { roundRobin, StreamRoute, type StreamRouteDeps } from './streams/stream-route.ts';
import type { TokenSource } from './token-source.ts';
import { TokenUse } from './token-use.ts';
import type { CallTiming, ClientChannel, LeaderHints, NodeRanking } from './transport.ts';

/** How often the timeout of a call starts anew because an attempt failed after a slow transfer. */
const restartsMax = 3;
/** The longest timer delay, 24 days, stands in for an infinite timeout. */
export const timeoutMsMax = 2 ** 31 - 1;
/** How often a queue consumer starts the probes that are due. */
const membersRefreshMs = 2000;
const downCodes: ReadonlySet<string> = new Set([
  'UNREACHABLE',
  'GRPC',
  'DEADLINE_EXCEEDED',
  'NO_LEADER',
  'STOPPING',
  'DIVERGED',
]);

export type CallOptions = {
  readonly timeoutMs?: number | undefined;
  /** The timeout does not expire while a transfer advances; see `LinkPace`. */
  readonly excludesTransferTime?: boolean | undefined;
  /** Cancels the call with gRPC's CANCELLED. A write that was already sent may have been applied. */
  readonly signal?: AbortSignal | undefined;
};

type Purpose = 'write' | 'strong' | 'eventual';

export type RetryPolicy = {
  readonly mayRetry: (error: KvorumCallError) => boolean;
  readonly purpose: Purpose;
  /**
   * The read names a versionstamp that the client has not seen, and that may not exist. Its failure is not held against
   * the node, and it is retried at the leader.
   */
  readonly mayBeImpossible?: boolean;
  /** While set, attempts go to this channel. */
  readonly channel?: ClientChannel | undefined;
};

type Attempt<Value> = (channel: ClientChannel, timing: CallTiming) => Promise<Value>;

export type RouterDeps = {
  readonly clock: Clock;
  readonly openChannel: (endpoint: string) => ClientChannel;
  /** Absent if the channels have a fixed token, or need none. */
  readonly tokens?: TokenSource | undefined;
  /** Learns the outcome of each attempt. */
  readonly connection?: Connection | undefined;
};

export class Router {
  readonly channels: readonly ClientChannel[];
  /** Only long-lived clients set these two, which connect in the background. */
  hints: LeaderHints | undefined;
  nearest: NodeRanking | undefined;
  readonly #deps: RouterDeps;
  readonly #timeoutMs: number;
  #position = 0;
  #lastPace: LinkPace | undefined;
  #isClosed = false;

  constructor(
    options: { readonly endpoints: readonly string[]; readonly timeoutMs: number },
    deps: RouterDeps,
  ) {
    this.#deps = deps;
    this.channels = options.endpoints.map((endpoint) => deps.openChannel(endpoint));
    this.#timeoutMs = options.timeoutMs;
  }

  /** When a transfer last advanced on the channel in use. */
  get movedAt(): number {
    return this.#lastPace?.movedAt ?? -Infinity;
  }

  /** The configured endpoint in use. */
  current(): ClientChannel {
    const channel = this.channels[this.#position];
    invariant(channel !== undefined, 'a client needs at least one endpoint');
    return channel;
  }

  /** Returns how long the first attempt of a read may take: a node may hang, lag, or wait for a leader. */
  patienceMs(channel: ClientChannel, isEventual: boolean): number {
    if (this.nearest === undefined) {
      return isEventual && !channel.hidesConnections ? Infinity : idempotentAttemptMs;
    }
    return this.nearest.patienceMs(channel, isEventual) ?? idempotentAttemptMs;
  }

  /** Call this after an eventual read. */
  noteStaleness(channel: ClientChannel, stalenessMs: number | undefined): void {
    this.nearest?.noteStaleness(channel, stalenessMs);
  }

  call<Value>(options: CallOptions, policy: RetryPolicy, call: Attempt<Value>): Promise<Value> {
    const { clock, tokens, connection } = this.#deps;
    const tokenUse = tokens && new TokenUse(tokens);
    const timeoutMs = this.#timeoutOf(options);
    const graceMsMax = options.excludesTransferTime === true ? transferMsMax : 0;
    const limits = { deadline: this.#deadlineOf(options), signal: options.signal, graceMsMax };
    let restartsLeft = graceMsMax > 0 ? restartsMax : 0;
    let attemptedAt: number = clock.monotonic();
    // Capped at half the timeout, so that a call with a short timeout still retries.
    const leaderlessMsMin = Math.min(leaderlessAttemptMsMin, (limits.deadline - attemptedAt) / 2);
    let { purpose } = policy;
    let near: ClientChannel | undefined;
    let channel: ClientChannel;
    let failures = 0;
    const lastFailure = new LastFailure();
    const send = (token?: string): Promise<Value> => {
      near = policy.channel ?? this.#nearFor(purpose);
      channel = near ?? this.#otherFor(purpose);
      this.#lastPace = channel.pace;
      return connectAndCall(channel, token ? { token, ...limits } : limits, { clock, call });
    };
    const attempt = (): Promise<Value> => {
      const token = tokenUse?.next(
        limits.deadline - clock.monotonic() - attemptMsMin,
        limits.signal,
      );
      return typeof token === 'object' ? token.then(send) : send(token);
    };
    const learn = (): void => {
      // Near nodes take turns, and each would repeat the others' news.
      if (near === undefined) this.hints?.learn(channel);
    };
    const onFailure = (error: KvorumCallError, backoffMs: number): number => {
      if (tokenUse?.shouldRenew(error, policy.purpose === 'write') === true) return 0;
      learn();
      if (policy.mayBeImpossible !== true && limits.signal?.aborted !== true)
        connection?.onFailure(error, attemptedAt);
      // A call with a short timeout cannot tell whether the node hangs, but a probe can.
      if (error.code === 'DEADLINE_EXCEEDED' || error.code === 'NO_LEADER') this.nearest?.recheck();
      failures += 1;
      const reported = lastFailure.record(error);
      const hasOthers = near !== undefined || failures < this.channels.length;
      const shouldRetry = policy.mayRetry(error) || (hasOthers && isDiverged(error));
      if (!shouldRetry || this.#isClosed || limits.signal?.aborted === true) throw error;
      const needsLeader = policy.purpose !== 'eventual';
      connection?.warning?.onFailure(error, { beganAt: attemptedAt, timeoutMs, needsLeader });
      this.#leave(channel);
      this.hints?.forget(channel);
      const movedAt = channel.pace?.movedAt ?? -Infinity;
      if (restartsLeft > 0 && movedAt > attemptedAt + attemptMsMin) {
        restartsLeft -= 1;
        limits.deadline = asMonotonicMs(movedAt + timeoutMs);
      }
      // Every endpoint would pass the write on to the same leader.
      const isOverloaded = purpose === 'write' && error.code === 'OVERLOADED';
      const pauseMs = isOverloaded || failures % this.channels.length === 0 ? backoffMs : 0;
      // An attempt that times out would turn a known outcome into an unknown one.
      const neededMs = error.code === 'NO_LEADER' ? leaderlessMsMin : attemptMsMin;
      if (clock.monotonic() + pauseMs + neededMs >= limits.deadline) throw reported;
      // Not before this point: a call that has run out of time may just have had too little.
      if (policy.mayBeImpossible !== true) this.nearest?.avoid(channel, isDown(channel, error));
      else if (this.nearest !== undefined) purpose = 'write';
      attemptedAt = clock.monotonic() + pauseMs;
      return pauseMs;
    };
    const onSuccess = (): void => {
      tokenUse?.onAccepted();
      connection?.onResponse(policy.purpose !== 'eventual');
      learn();
    };
    return retry(clock, { attempt, onFailure, onSuccess });
  }

  /**
   * Passes the addresses of the cluster's other members to `onMembers`, now and when they change, until the returned
   * function is called. A queue consumer needs that: it has channels of its own, and makes no calls that start probes.
   */
  followMembers(onMembers: (members: readonly string[]) => void): () => void {
    const { nearest } = this;
    if (nearest === undefined) return () => undefined;
    let timer: Timer | undefined;
    const refresh = (): void => {
      nearest.refresh(false);
      if (!this.#isClosed) timer = this.#deps.clock.after(membersRefreshMs, refresh);
    };
    const notify = (): void => onMembers(nearest.members);
    nearest.onMembers.add(notify);
    notify();
    refresh();
    return () => {
      nearest.onMembers.delete(notify);
      timer?.cancel();
    };
  }

  /** Makes one attempt at a configured endpoint. */
  callAt<Value>(endpoint: string, options: CallOptions, call: Attempt<Value>): Promise<Value> {
    const channel = this.channels.find((candidate) => candidate.endpoint === endpoint);
    invariant(channel !== undefined, () => `not an endpoint of this client: ${endpoint}`);
    const limits = { deadline: this.#deadlineOf(options), signal: options.signal };
    return connectAndCall(channel, limits, { clock: this.#deps.clock, call });
  }

  /** Returns the route of one new stream. */
  streamDeps(): ResumableDeps {
    const { clock, tokens, connection } = this.#deps;
    const route: StreamRouteDeps = {
      clock,
      nearest: this.nearest,
      endpoints: () => [
        ...this.channels.slice(this.#position),
        ...this.channels.slice(0, this.#position),
      ],
      onLeave: (channel) => this.#leave(channel),
    };
    return {
      endpoints: this.current().hidesConnections ? roundRobin(route) : new StreamRoute(route),
      clock,
      tokens,
      connection,
    };
  }

  close(): void {
    this.#isClosed = true;
    this.hints?.close();
    this.nearest?.close();
    for (const channel of this.channels) channel.close();
  }

  #nearFor(purpose: Purpose): ClientChannel | undefined {
    this.nearest?.refresh(purpose === 'eventual');
    return purpose === 'write' ? undefined : this.nearest?.pick(purpose);
  }

  #otherFor(purpose: Purpose): ClientChannel {
    const current = this.current();
    if (purpose === 'eventual' && this.nearest?.isAvoided(current) !== true) return current;
    return this.hints?.leader ?? this.nearest?.forwarder ?? current;
  }

  #leave(channel: ClientChannel): void {
    if (channel === this.current()) this.#position = (this.#position + 1) % this.channels.length;
  }

  #timeoutOf({ timeoutMs = this.#timeoutMs }: CallOptions): number {
    return Math.min(timeoutMs, timeoutMsMax);
  }

  #deadlineOf(options: CallOptions): MonotonicMs {
    return asMonotonicMs(this.#deps.clock.monotonic() + this.#timeoutOf(options));
  }
}

/** Divergence affects a single node, so each of the others gets one attempt. */
function isDiverged({ code, outcome }: KvorumCallError): boolean {
  return code === 'DIVERGED' && outcome === 'not-applied';
}

/** A node that is only busy or behind is no reason to leave the endpoints. */
function isDown({ isConnected }: ClientChannel, { code }: KvorumCallError): boolean {
  return isConnected === false || downCodes.has(code);
}
