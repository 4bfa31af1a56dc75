/**
 * The low-level KV client. A call tries the endpoints in turn until its deadline. A read is retried after any transient
 * failure, and a write only if it is known not to be applied. A write whose outcome is unknown is resent only in a
 * session or with an idempotency key.
 */
import type { Method } from '../../api/methods.ts';
import { kvMethods } from '../../api/methods.ts';
import { requestBytesMax } from '../../api/limits.ts';
import type { SessionRequest } from '../../api/model/index.ts';
import { invariant } from '../../base/invariant.ts';
import { attemptTiming, idempotentAttemptMs } from './attempt.ts';
import { BlobClient } from './blob-client.ts';
import {
  decodeAtomicResponse,
  encodeAtomicRequest,
  type AtomicOutcome,
  type AtomicWrite,
  type ClientCheck,
  type ClientEntry,
  type GetResult,
  type Idempotency,
  type ListPage,
  type ListSelector,
  type WatchState,
} from './codec/kv-codec.ts';
import { isThrottled, KvorumCallError, notApplied } from './errors.ts';
import { deadlineError } from './call-failures.ts';
import { isControlFlow } from './control-flow.ts';
import { Reads, type ListOptions, type ReadOptions } from './reads.ts';
import { Router, type CallOptions, type RetryPolicy, type RouterDeps } from './router.ts';
import { SeenCommits } from './streams/seen-commits.ts';
import { ClientSession, SessionAttempts, type SessionCalls } from './session.ts';
import {
  followChanges,
  type ChangesEvent,
  type ChangesSpan,
  type KeyRange,
} from './streams/changes.ts';
import { watchPages, type WatchedPage, type WatchListOptions } from './streams/watch-list.ts';
import type { IWatchListRequest } from '../../protos/gen/kv.ts';
import { watchKeys, type WatchOptions } from './streams/watch.ts';
import { isSameUser } from './token-claims.ts';
import type { TokenSource } from './token-source.ts';
import { WriteTimeout } from './write-timeout.ts';
import { listenToQueue } from './queue/listen.ts';
import type { ListenOptions } from './queue/queue-handlers.ts';

/** A large request gets more time, as on a link this slow, and twice that on each retry. */
const slowBytesPerMs = 256;
/** An idempotency key outlives its call's timeout by this much, which allows for a client's clock that is behind. */
const keyMarginMs = 120_000;
const keyMsMax = 3_600_000;
/** The cluster remembers a key for twice as long at least. */
const keyMsMin = 30_000;

const policies: Readonly<Record<'read' | 'write', RetryPolicy>> = {
  read: { purpose: 'strong', mayRetry: ({ retryable }) => retryable },
  write: {
    purpose: 'write',
    mayRetry: ({ retryable, outcome }) => retryable && outcome === 'not-applied',
  },
};

export type CoreOptions = {
  /** At least one `host:port` or `https://host:port`. Tried in order, starting with the last one that worked. */
  readonly endpoints: readonly string[];
  /** The default timeout of a call, retries included. */
  readonly timeoutMs: number;
  /** The default of `ReadConsistency.monotonic`. Default: false. */
  readonly monotonic?: boolean | undefined;
};

export type CoreDeps = RouterDeps & {
  /** Shared by the clients that one `Kv` has for its users. */
  readonly seen?: SeenCommits | undefined;
};

type Resending = {
  readonly hasPredecessors: boolean;
  readonly attempts?: SessionAttempts;
  /** Returns the request of an attempt with this token. */
  readonly requestFor?: (token: string | undefined) => Uint8Array;
};

/** What a `Kv` needs of its client. */
export type KvClient = Pick<
  CoreClient,
  | 'tokens'
  | 'movedAt'
  | 'seenVersionstamp'
  | 'call'
  | 'get'
  | 'validate'
  | 'list'
  | 'watch'
  | 'watchList'
  | 'changes'
  | 'listen'
  | 'atomicOnce'
  | 'openSession'
  | 'close'
> & { readonly blobs: Pick<BlobClient, 'upload' | 'read'> };

export class CoreClient {
  readonly blobs: BlobClient;
  readonly tokens: TokenSource | undefined;
  readonly #timeoutMs: number;
  readonly #deps: RouterDeps;
  protected readonly router: Router;
  readonly #reads: Reads;
  protected readonly seen: SeenCommits;
  readonly #writeTimeout = new WriteTimeout();
  /** The leader's clock minus ours, once it has mattered. */
  #skewMs = 0;
  readonly #decodeOutcome = (response: Uint8Array): AtomicOutcome => {
    const outcome = decodeAtomicResponse(response);
    if (outcome.kind === 'committed') this.seen.add(outcome.versionstamp);
    return outcome;
  };

  constructor(options: CoreOptions, deps: CoreDeps) {
    invariant(options.endpoints.length > 0, 'a client needs at least one endpoint');
    const { clock } = deps;
    const { timeoutMs, monotonic = false } = options;
    const { seen = new SeenCommits(clock, monotonic) } = deps;
    const router = new Router(options, deps);
    this.#timeoutMs = timeoutMs;
    this.#deps = deps;
    this.tokens = deps.tokens;
    this.seen = seen;
    this.router = router;
    this.#reads = new Reads({ clock, router, seen, timeoutMs });
    this.blobs = new BlobClient({
      call: (...call) => this.#callIdempotent(...call, (response) => response),
      streamDeps: () => router.streamDeps(),
      seen,
      clock,
      timeoutMs,
    });
  }

  /** A versionstamp at or after every commit that this client has made or seen. */
  get seenVersionstamp(): Uint8Array {
    return this.seen.versionstamp;
  }

  /** See `Router.movedAt`. */
  get movedAt(): number {
    return this.router.movedAt;
  }

  /** Calls a unary method of `api/methods.ts` at any node, and retries as its row allows. */
  call<Request, Response>(
    method: Method<Request, Response>,
    request: NoInfer<Request>,
    options: CallOptions = {},
  ): Promise<Response> {
    const { path, retry, response } = method;
    const bytes = method.request.encode(request).finish();
    if (retry === 'idempotent') return this.#callIdempotent(path, bytes, options, response.decode);
    const { router } = this;
    const send = (): Promise<Response> =>
      router
        .call(options, policies[retry], (channel, timing) => channel.unary(path, bytes, timing))
        .then(response.decode);
    // These calls would not leave a node that is dead or hangs, so an empty read finds a live one first.
    const mustProbe = router.current().hidesConnections && router.channels.length > 1;
    return mustProbe ? this.read([], options).then(send) : send();
  }

  /** Returns one entry per key, from one snapshot. Like all calls, rejects with `KvorumCallError`. */
  async get(
    keys: readonly Uint8Array[],
    options: ReadOptions = {},
  ): Promise<readonly ClientEntry[]> {
    return (await this.read(keys, options)).entries;
  }

  /** Like `get`, but also returns the snapshot's versionstamp and staleness. */
  read(keys: readonly Uint8Array[], options: ReadOptions = {}): Promise<GetResult> {
    return this.#reads.get(keys, options);
  }

  /** Evaluates checks in one snapshot, as a strong read. Returns the positions of those that fail. */
  validate(checks: readonly ClientCheck[], options: CallOptions = {}): Promise<readonly number[]> {
    return this.#reads.validate(checks, options);
  }

  /** Yields the pages of a list from one snapshot. Fails over only until the first page has arrived. */
  list(
    selector: ListSelector,
    options: ListOptions = {},
  ): AsyncGenerator<ListPage, void, undefined> {
    return this.#reads.list(selector, options);
  }

  /**
   * Yields the state of all keys now and after each change, and fails over between nodes. It never repeats a state or
   * yields an older one. Ends normally when `signal` aborts. Rejects with `KvorumCallError` if the request is rejected
   * or no node serves it for `timeoutMs`.
   */
  watch(
    keys: readonly Uint8Array[],
    options: CallOptions & Pick<WatchOptions, 'withPrimaryKey' | 'since'> = {},
  ): AsyncGenerator<WatchState, void, undefined> {
    const { timeoutMs = this.#timeoutMs } = options;
    return watchKeys({ ...options, keys, timeoutMs, seen: this.seen }, this.router.streamDeps());
  }

  /** Like `watch`, for the first page of a range. */
  watchList(
    query: IWatchListRequest,
    options: CallOptions & Pick<WatchListOptions, 'since' | 'known'> = {},
  ): AsyncGenerator<WatchedPage, void, undefined> {
    const { timeoutMs = this.#timeoutMs } = options;
    return watchPages({ ...options, query, timeoutMs, seen: this.seen }, this.router.streamDeps());
  }

  /**
   * Yields every commit that changes `range`, in order, after `since`, from `sinceMs` or from now on. No commit is lost or repeated
   * unless a resync event says so. Fails over, ends and rejects like `watch`.
   */
  changes(
    range: KeyRange,
    options: CallOptions & ChangesSpan = {},
  ): AsyncGenerator<ChangesEvent, void, undefined> {
    const { timeoutMs = this.#timeoutMs } = options;
    const feed = { ...options, range, timeoutMs, seen: this.seen };
    return followChanges(feed, this.router.streamDeps());
  }

  /** Consumes a queue on channels of its own, and waits out any outage; see `listenToQueue`. */
  listen(params: ListenOptions): Promise<void> {
    const endpoints = this.router.channels.map(({ endpoint }) => endpoint);
    let known: readonly string[] = [];
    const unfollow = this.router.followMembers((members) => void (known = members));
    return listenToQueue(params, {
      ...this.#deps,
      endpoints,
      members: () => known,
      onOutage: this.#deps.connection?.warning?.onConsumer,
      timeoutMs: Infinity,
    }).finally(unfollow);
  }

  /** Applies all mutations if all checks pass. A failed check is a result, not an error. */
  async atomic(write: AtomicWrite, options: CallOptions = {}): Promise<AtomicOutcome> {
    const request = this.#encodeWrite(write);
    const response = this.router.call(options, policies.write, (channel, timing) =>
      channel.unary(kvMethods.Atomic.path, request, timing),
    );
    return this.#decodeOutcome(await response);
  }

  /** Like `atomic`, but resends the write after an unknown outcome too. `key` must be new. */
  async atomicOnce(
    write: AtomicWrite,
    key: Uint8Array,
    options: CallOptions,
  ): Promise<AtomicOutcome> {
    const { clock } = this.#deps;
    const { timeoutMs = this.#timeoutMs, signal, excludesTransferTime } = options;
    const { path, response } = kvMethods.AtomicOnce;
    const attempts = new SessionAttempts();
    const startedAt = clock.wall();
    let firstToken: string | undefined;
    const resend = { isLookUp: false };
    // An empty commit is a barrier. If its key expired before that of its write, the write could still be applied.
    const isBarrier = write.checks.length + write.mutations.length === 0 && !write.enqueues?.length;
    const keyMs = isBarrier ? keyMsMax : Math.min(timeoutMs + keyMarginMs, keyMsMax);
    for (let tookMs = 0; ;) {
      const deadlineMs = startedAt + this.#skewMs + keyMs;
      const request = this.#encodeWrite(write, undefined, { key, deadlineMs });
      const limits = { timeoutMs: timeoutMs - tookMs, signal, excludesTransferTime };
      const requestFor = (token: string | undefined): Uint8Array => {
        if (!attempts.mayBeApplied) firstToken = token;
        // Another user has other keys, and would apply the write again. Past its deadline, a key only finds a result.
        resend.isLookUp = !isSameUser(firstToken, token);
        return resend.isLookUp
          ? this.#encodeWrite(write, undefined, { key, deadlineMs: 1 })
          : request;
      };
      const bytes = await this.#callIdempotent(path, request, limits, (same) => same, {
        attempts,
        requestFor,
        hasPredecessors: write.after !== undefined,
      });
      const { outOfWindow } = response.decode(bytes);
      if (!outOfWindow) return this.#decodeOutcome(bytes);
      if (resend.isLookUp) {
        const reason = 'no response arrived, and the new token finds no result of the write';
        throw notApplied('UNAUTHENTICATED', reason).withOutcome('unknown');
      }
      this.#skewMs = outOfWindow.nowMs - clock.wall();
      tookMs = Math.abs(clock.wall() - startedAt);
      // The cluster may have applied the write and forgotten the key; see OutOfWindow in kv.proto.
      if (attempts.mayBeApplied || tookMs > keyMsMin) throw deadlineError('', true);
    }
  }

  /** Opens a session, which deduplicates resent writes. A failure to open one is always "not-applied". */
  async openSession(ttlMs: number, options: CallOptions = {}): Promise<ClientSession<CallOptions>> {
    const calls: SessionCalls<CallOptions> = {
      open: async (ttl, limits) =>
        (await this.call(kvMethods.OpenSession, { ttlMs: ttl }, limits)).session,
      close: (session, limits) => this.call(kvMethods.CloseSession, { session }, limits),
      atomic: (write, session, limits) =>
        this.#callIdempotent(
          kvMethods.Atomic.path,
          this.#encodeWrite(write, session),
          limits,
          this.#decodeOutcome,
          write.after && { hasPredecessors: true },
        ),
    };
    try {
      return await ClientSession.open(ttlMs, calls, options);
    } catch (error) {
      const isUnknown = error instanceof KvorumCallError && error.outcome === 'unknown';
      throw isUnknown ? error.withOutcome('not-applied') : error;
    }
  }

  /** Makes an idempotent call, which is retried even after an unknown outcome. */
  #callIdempotent<Result>(
    path: string,
    request: Uint8Array,
    options: CallOptions,
    decode: (response: Uint8Array) => Result,
    resending?: Resending,
  ): Promise<Result> {
    const attempts = resending?.attempts ?? new SessionAttempts();
    let transferMs = Math.floor(request.length / slowBytesPerMs);
    const { clock } = this.#deps;
    let attemptMs = this.#writeTimeout.firstMs;
    let mayBeSlow = attemptMs >= 2 * idempotentAttemptMs;
    /** Undefined while no attempt is in flight: one that cannot connect sends nothing. */
    let sentAt: number | undefined;
    const tookMs = (): number => (sentAt === undefined ? 0 : clock.monotonic() - sentAt);
    const mayRetry = (error: KvorumCallError): boolean => {
      attemptMs = this.#writeTimeout.onFailure(error, tookMs(), attemptMs);
      mayBeSlow ||= error.outcome === 'unknown' && tookMs() >= idempotentAttemptMs;
      sentAt = undefined;
      // Retries of a whole chain would be admitted out of order. So the commit returns to its place among the calls.
      const isPutBack =
        resending?.hasPredecessors === true && !attempts.mayBeApplied && isThrottled(error);
      return !isPutBack && attempts.mayRetry(error);
    };
    const onResponse = (response: Uint8Array): Result => {
      this.#writeTimeout.onSuccess(tookMs());
      return decode(response);
    };
    return this.router
      .call(options, { mayRetry, purpose: 'write' }, (channel, timing) => {
        const dueAt = clock.wall() + attemptMs + transferMs;
        transferMs *= 2;
        sentAt = clock.monotonic();
        const bytes = resending?.requestFor?.(timing.token) ?? request;
        const own = attemptTiming(timing, dueAt, mayBeSlow);
        return channel.unary(
          path,
          bytes,
          resending?.hasPredecessors ? { hasPredecessors: true, ...own } : own,
        );
      })
      .then(onResponse, (error: unknown) => {
        if (attempts.mayBeApplied && isControlFlow(error))
          throw notApplied('UNREACHABLE', 'the framework stopped a retry', '', error).withOutcome(
            'unknown',
          );
        throw error instanceof KvorumCallError ? attempts.conclude(error) : error;
      });
  }

  /** Closes all connections, failing calls in flight. Idempotent. */
  close(): void {
    this.#reads.close();
    this.router.close();
  }

  /** Rejects an oversized request locally: gRPC's own error has no details, so the outcome would be unknown. */
  #encodeWrite(write: AtomicWrite, session?: SessionRequest, once?: Idempotency): Uint8Array {
    const request = encodeAtomicRequest(write, session, once);
    if (request.length <= requestBytesMax) return request;
    throw notApplied(
      'TOO_LARGE',
      `the request has ${request.length} bytes and the limit is ${requestBytesMax}; it was not sent`,
      this.router.current().endpoint,
    );
  }
}
