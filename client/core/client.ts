/**
 * The low-level KV client. A call tries the endpoints in turn until its deadline. A read is retried after any transient
 * failure, and a write only if it is known not to be applied. Only a session resends a write whose outcome is unknown.
 */
import type { SessionRequest } from '../../storage/index.ts';
import type { NodeStatus } from '../../api/index.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { asMonotonicMs } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import { requestBytesMax } from '../../api/index.ts';
import { grpcCodes } from '../../rpc/codec/index.ts';
import {
  attemptMsMin,
  backoffMsMax,
  connectAndCall,
  firstBackoffMs,
  LastFailure,
  leaderlessAttemptMsMin,
} from './attempt.ts';
import { BlobClient } from './blob-client.ts';
import { Channel, type CallTiming, type ChannelOptions, type ClientChannel } from './channel.ts';
import { ClusterPin } from './cluster-pin.ts';
import {
  decodeAtomicResponse,
  decodeGetResponse,
  decodeListResponse,
  decodeOpenSessionResponse,
  encodeAtomicRequest,
  encodeCloseSessionRequest,
  encodeGetRequest,
  encodeListRequest,
  encodeOpenSessionRequest,
  type AtomicOutcome,
  type AtomicWrite,
  type ClientEntry,
  type GetResult,
  type ListPage,
  type ListSelector,
  type ReadConsistency,
  type WatchState,
} from './codec/kv-codec.ts';
import { KvorumCallError } from './errors.ts';
import { LeaderRoute } from './leader-route.ts';
import { explainUnknownMutation, requireExpiries } from './older-nodes.ts';
import { ClientSession, SessionAttempts } from './session.ts';
import { decodeStatusResponse, encodeStatusRequest } from './codec/status-codec.ts';
import { failureAt, type ResumableDeps } from './resumable-stream.ts';
import { followChanges, type ChangesEvent, type KeyRange } from './changes.ts';
import { watchKeys } from './watch.ts';

/** The timeout for one attempt of a call that is always safe to retry. */
const idempotentAttemptMs = 2000;
/** A large request gets more time, as on a link this slow, and twice that on each retry. */
const slowBytesPerMs = 256;

const atomicPath = '/kvorum.kv.v1.KV/Atomic';
const openSessionPath = '/kvorum.kv.v1.KV/OpenSession';
const closeSessionPath = '/kvorum.kv.v1.KV/CloseSession';

export type KvorumClientOptions = {
  /** At least one `host:port` or `https://host:port`. Tried in order, starting with the last one that worked. */
  readonly endpoints: readonly string[];
  /** The default timeout of a call, retries included. */
  readonly timeoutMs: number;
} & ChannelOptions;

export type KvorumClientDeps = {
  readonly clock: Clock;
  /** Shared by all parts of one user's client. Default: a new pin. */
  readonly pin?: ClusterPin;
  /** Default: a gRPC `Channel`. */
  readonly openChannel?: (endpoint: string) => ClientChannel;
};

export type CallOptions = {
  readonly timeoutMs?: number;
  /** Cancels the call with gRPC's CANCELLED. A write that was already sent may have been applied. */
  readonly signal?: AbortSignal | undefined;
};

export type ReadOptions = CallOptions & ReadConsistency;

export type ListOptions = CallOptions & {
  /** Whether `timeoutMs` bounds the whole list (the default) or only the wait for each page. */
  readonly timeoutOf?: 'list' | 'page';
};

type RetryPolicy = {
  readonly mayRetry: (error: KvorumCallError) => boolean;
  /** The call involves the leader, so it goes there directly if the leader is known. */
  readonly prefersLeader: boolean;
};
type Attempt<Value> = (channel: ClientChannel, timing: CallTiming) => Promise<Value>;

export class KvorumClient {
  readonly blobs: BlobClient;
  readonly #channels: readonly ClientChannel[];
  readonly #timeoutMs: number;
  readonly #clock: Clock;
  readonly #route: LeaderRoute;
  #current = 0;
  #isClosed = false;

  constructor(options: KvorumClientOptions, deps: KvorumClientDeps) {
    invariant(options.endpoints.length > 0, 'a client needs at least one endpoint');
    const { clock, pin = new ClusterPin(options.endpoints) } = deps;
    const { openChannel = (endpoint) => new Channel(endpoint, options, { clock, pin }) } = deps;
    this.#channels = options.endpoints.map(openChannel);
    this.#timeoutMs = options.timeoutMs;
    this.#clock = clock;
    this.#route = new LeaderRoute({ clock, endpoints: this.#channels, openChannel });
    this.blobs = new BlobClient({
      call: (...call) => this.#callIdempotent(...call, (response) => response),
      streamDeps: () => this.#streamDeps(),
      clock,
      timeoutMs: options.timeoutMs,
    });
  }

  /** Returns one entry per key, from one snapshot. Like all calls, rejects with `KvorumCallError`. */
  async get(
    keys: readonly Uint8Array[],
    options: ReadOptions = {},
  ): Promise<readonly ClientEntry[]> {
    const { entries } = await this.read(keys, options);
    return entries;
  }

  /** Like `get`, but also returns the snapshot's versionstamp and staleness. */
  async read(keys: readonly Uint8Array[], options: ReadOptions = {}): Promise<GetResult> {
    const request = encodeGetRequest(keys, options);
    const prefersLeader = options.consistency !== 'eventual';
    // A partitioned node would wait for a leader until the deadline, so each attempt has its own timeout. It doubles,
    // because a large response may need longer.
    let attemptMs = prefersLeader ? idempotentAttemptMs : Infinity;
    const mayRetry = (error: KvorumCallError): boolean =>
      mayRetryRead(error) || (prefersLeader && error.code === 'DEADLINE_EXCEEDED');
    const response = await this.#withRetries(
      options,
      { mayRetry, prefersLeader },
      (channel, timing) => {
        const deadline = Math.min(timing.deadline, this.#clock.wall() + attemptMs);
        attemptMs *= 2;
        return channel.unary('/kvorum.kv.v1.KV/Get', request, { ...timing, deadline });
      },
    );
    return requireExpiries(decodeGetResponse(response), options);
  }

  /** Yields the pages of a list from one snapshot. Fails over only until the first page has arrived. */
  async *list(
    selector: ListSelector,
    options: ListOptions = {},
  ): AsyncGenerator<ListPage, void, undefined> {
    const request = encodeListRequest(selector);
    const { timeoutMs = this.#timeoutMs, timeoutOf = 'list' } = options;
    const pageMs = timeoutOf === 'page' ? timeoutMs : Infinity;
    const prefersLeader = selector.consistency !== 'eventual';
    // As in `read`, until the first page arrives.
    let attemptMs = prefersLeader ? idempotentAttemptMs : Infinity;
    const route = { mayRetry: mayRetryRead, prefersLeader };
    const { first, rest } = await this.#withRetries(options, route, async (channel, timing) => {
      const times = { firstPageMs: attemptMs, pageMs };
      const messages = this.#listOn(channel, request, { ...timing, ...times });
      attemptMs *= 2;
      return { first: await messages.next(), rest: messages };
    });
    try {
      if (first.done === true) return;
      yield requireExpiries(decodeListResponse(first.value), selector);
      for await (const message of rest)
        yield requireExpiries(decodeListResponse(message), selector);
    } finally {
      await rest.return();
    }
  }

  /**
   * Streams a list from one node. Fails if the first page takes longer than `firstPageMs` or a later one than `pageMs`.
   * `deadline` applies to the whole list if `pageMs` is infinite, and otherwise to the first page.
   */
  async *#listOn(
    channel: ClientChannel,
    request: Uint8Array,
    {
      deadline,
      signal,
      firstPageMs,
      pageMs,
    }: CallTiming & { readonly firstPageMs: number; readonly pageMs: number },
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const end = new AbortController();
    const onAbort = (): void => end.abort();
    signal?.addEventListener('abort', onAbort);
    if (signal?.aborted === true) onAbort();
    const abortAfter = (ms: number): Timer | undefined =>
      ms === Infinity
        ? undefined
        : this.#clock.after(ms, () => {
            end.abort(failureAt(channel, `sent no entries for ${ms} ms`));
          });
    const isWhole = pageMs === Infinity;
    const leftMs = deadline - this.#clock.wall();
    let timer = abortAfter(
      isWhole && firstPageMs >= leftMs ? Infinity : Math.min(firstPageMs, leftMs),
    );
    const timing = { deadline: isWhole ? deadline : Infinity, signal: end.signal };
    try {
      for await (const message of channel.stream('/kvorum.kv.v1.KV/List', request, timing)) {
        timer?.cancel();
        yield message;
        timer = abortAfter(pageMs);
      }
    } catch (error) {
      const reason: unknown = end.signal.reason;
      throw reason instanceof KvorumCallError ? reason : error;
    } finally {
      timer?.cancel();
      signal?.removeEventListener('abort', onAbort);
    }
  }

  /**
   * Yields the state of all keys now and after each change, and fails over between nodes. It never repeats a state or
   * yields an older one. Ends normally when `signal` aborts. Rejects with `KvorumCallError` if the request is rejected
   * or no node serves it for `timeoutMs`.
   */
  watch(
    keys: readonly Uint8Array[],
    options: CallOptions = {},
  ): AsyncGenerator<WatchState, void, undefined> {
    const { timeoutMs = this.#timeoutMs, signal } = options;
    return watchKeys({ keys, timeoutMs, signal }, this.#streamDeps());
  }

  /**
   * Yields every commit that changes `range`, in order, after `since` or from now on. No commit is lost or repeated
   * unless a resync event says so. Fails over, ends and rejects like `watch`.
   */
  changes(
    range: KeyRange,
    options: CallOptions & { readonly since?: Uint8Array; readonly rangeDeletes?: boolean } = {},
  ): AsyncGenerator<ChangesEvent, void, undefined> {
    const { timeoutMs = this.#timeoutMs, signal, since, rangeDeletes } = options;
    return followChanges({ range, since, rangeDeletes, timeoutMs, signal }, this.#streamDeps());
  }

  /**
   * Each stream has its own position: with a shared one, streams that leave a node together could rotate back to it.
   */
  #streamDeps(): ResumableDeps {
    let position = this.#current;
    const endpoints = {
      count: this.#channels.length,
      current: () => this.#channel(position),
      moveOn: () => {
        if (position === this.#current) this.#advance();
        position = this.#after(position);
      },
    };
    return { endpoints, clock: this.#clock };
  }

  /** Applies all mutations if all checks pass. A failed check is a result, not an error. */
  async atomic(write: AtomicWrite, options: CallOptions = {}): Promise<AtomicOutcome> {
    const request = this.#encodeWrite(write);
    const response = await this.#withRetries(
      options,
      { mayRetry: mayRetryWrite, prefersLeader: true },
      (channel, timing) => channel.unary(atomicPath, request, timing),
    );
    return decodeAtomicResponse(response);
  }

  /** Opens a session, which deduplicates resent writes. A failure to open one is always "not-applied". */
  async openSession(ttlMs: number, options: CallOptions = {}): Promise<ClientSession<CallOptions>> {
    return await ClientSession.open<CallOptions>(
      ttlMs,
      {
        open: (ttl, callOptions) =>
          this.#callIdempotent(
            openSessionPath,
            encodeOpenSessionRequest(ttl),
            callOptions,
            decodeOpenSessionResponse,
          ),
        close: (session, callOptions) =>
          this.#callIdempotent(
            closeSessionPath,
            encodeCloseSessionRequest(session),
            callOptions,
            () => undefined,
          ),
        atomic: (write, session, callOptions) =>
          this.#callIdempotent(
            atomicPath,
            this.#encodeWrite(write, session),
            callOptions,
            decodeAtomicResponse,
          ),
      },
      options,
    );
  }

  /** Makes an idempotent call, which is retried even after an unknown outcome. */
  #callIdempotent<Result>(
    path: string,
    request: Uint8Array,
    options: CallOptions,
    decode: (response: Uint8Array) => Result,
  ): Promise<Result> {
    const attempts = new SessionAttempts();
    let transferMs = Math.floor(request.length / slowBytesPerMs);
    return this.#withRetries(
      options,
      { mayRetry: (error) => attempts.mayRetry(error), prefersLeader: true },
      (channel, timing) => {
        // A paused or leaderless node must not use up the whole timeout.
        const attemptMs = idempotentAttemptMs + transferMs;
        const deadline = Math.min(timing.deadline, this.#clock.wall() + attemptMs);
        transferMs *= 2;
        return channel.unary(path, request, { deadline, signal: timing.signal });
      },
    ).then(decode, (error: unknown) => {
      if (!(error instanceof KvorumCallError)) throw error;
      throw path === openSessionPath ? error.withOutcome('not-applied') : attempts.conclude(error);
    });
  }

  /** Returns the status of the node at `endpoint`, which must be a configured one. Does not retry. */
  async status(
    endpoint: string,
    options: CallOptions & { readonly details?: boolean } = {},
  ): Promise<NodeStatus> {
    const channel = this.#channels.find((candidate) => candidate.endpoint === endpoint);
    invariant(channel !== undefined, () => `not an endpoint of this client: ${endpoint}`);
    const request = encodeStatusRequest(options);
    const response = await this.#attempt(
      channel,
      this.#deadlineOf(options),
      options,
      async (_, timing) => await channel.unary('/kvorum.admin.v1.Admin/Status', request, timing),
    );
    return decodeStatusResponse(response);
  }

  /** Closes all connections, failing calls in flight. Idempotent. */
  close(): void {
    this.#isClosed = true;
    this.#route.close();
    for (const channel of this.#channels) channel.close();
  }

  async #withRetries<Value>(
    options: CallOptions,
    { mayRetry, prefersLeader }: RetryPolicy,
    attempt: Attempt<Value>,
  ): Promise<Value> {
    const deadline = this.#deadlineOf(options);
    // Capped at half the timeout, so that a call with a short timeout still retries.
    const leaderlessMsMin = Math.min(
      leaderlessAttemptMsMin,
      (deadline - this.#clock.monotonic()) / 2,
    );
    let backoffMs = firstBackoffMs;
    const lastFailure = new LastFailure();
    for (let failures = 1; ; failures++) {
      const channel = (prefersLeader ? this.#route.leader : undefined) ?? this.#channel();
      let failure: KvorumCallError;
      try {
        return await this.#attempt(channel, deadline, options, attempt);
      } catch (error) {
        if (!(error instanceof KvorumCallError)) throw error;
        failure = explainUnknownMutation(error);
      } finally {
        this.#route.learn(channel);
      }
      const reported = lastFailure.record(failure);
      const shouldRetry = mayRetry(failure) || this.#mayTryNextNode(failure, failures);
      if (!shouldRetry || this.#isClosed || options.signal?.aborted === true) throw failure;
      if (channel === this.#channel()) this.#advance();
      this.#route.forget(channel);
      const pauseMs = failures % this.#channels.length === 0 ? backoffMs : 0;
      // An attempt that times out would turn a known outcome into an unknown one.
      const neededMs = failure.code === 'NO_LEADER' ? leaderlessMsMin : attemptMsMin;
      if (this.#clock.monotonic() + pauseMs + neededMs >= deadline) throw reported;
      if (pauseMs === 0) continue;
      await pause(this.#clock, pauseMs);
      backoffMs = Math.min(2 * backoffMs, backoffMsMax);
    }
  }

  /** Divergence affects a single node, so each of the others gets one attempt. */
  #mayTryNextNode({ code, outcome }: KvorumCallError, failures: number): boolean {
    return code === 'DIVERGED' && outcome === 'not-applied' && failures < this.#channels.length;
  }

  #attempt<Value>(
    channel: ClientChannel,
    deadline: MonotonicMs,
    { signal }: CallOptions,
    attempt: Attempt<Value>,
  ): Promise<Value> {
    return connectAndCall(channel, { deadline, signal }, { clock: this.#clock, call: attempt });
  }

  /** Rejects an oversized request locally: gRPC's own error has no details, so the outcome would be unknown. */
  #encodeWrite(write: AtomicWrite, session?: SessionRequest): Uint8Array {
    const request = encodeAtomicRequest(write, session);
    if (request.length <= requestBytesMax) return request;
    throw new KvorumCallError(
      `the request has ${request.length} bytes and the limit is ${requestBytesMax}; it was not sent`,
      {
        code: 'TOO_LARGE',
        retryable: false,
        outcome: 'not-applied',
        grpcCode: grpcCodes.RESOURCE_EXHAUSTED,
        endpoint: this.#channel().endpoint,
      },
    );
  }

  #deadlineOf({ timeoutMs }: CallOptions): MonotonicMs {
    return asMonotonicMs(this.#clock.monotonic() + (timeoutMs ?? this.#timeoutMs));
  }

  #advance(): void {
    this.#current = this.#after(this.#current);
  }

  #after(position: number): number {
    return (position + 1) % this.#channels.length;
  }

  #channel(position = this.#current): ClientChannel {
    const channel = this.#channels[position];
    invariant(channel !== undefined, () => `there is no endpoint ${position}`);
    return channel;
  }
}

function mayRetryRead(error: KvorumCallError): boolean {
  return error.retryable;
}

function mayRetryWrite(error: KvorumCallError): boolean {
  return error.retryable && error.outcome === 'not-applied';
}
