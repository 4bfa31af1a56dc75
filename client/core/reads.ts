/** Gets and lists. Each attempt has a timeout of its own, so that a node that hangs or lags does not use up the call's. */
import { viewIdleMsMax } from '../../api/limits.ts';
import { kvMethods } from '../../api/methods.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import {
  decodeGetResponse,
  decodeListResponse,
  encodeGetRequest,
  encodeListRequest,
  type ClientCheck,
  type GetResult,
  type ListPage,
  type ListSelector,
  type ReadAt,
  type ReadConsistency,
} from './codec/kv-codec.ts';
import { KvorumCallError } from './errors.ts';
import { attemptTiming } from './attempt.ts';
import { emptyResponseError } from './call-failures.ts';
import { afterSilence } from './link-pace.ts';
import { ReleasedViews } from './released-views.ts';
import { failureAt } from './streams/resumable-stream.ts';
import type { CallOptions, RetryPolicy, Router } from './router.ts';
import type { SeenCommits } from './streams/seen-commits.ts';
import type { CallTiming, ClientChannel } from './transport.ts';

export type ReadOptions = CallOptions & ReadConsistency;

export type ListOptions = CallOptions & {
  /** Whether `timeoutMs` bounds the whole list (the default) or only the wait for each page. */
  readonly timeoutOf?: 'list' | 'page';
};

type ReadsDeps = {
  readonly clock: Clock;
  readonly router: Router;
  readonly seen: SeenCommits;
  readonly timeoutMs: number;
};

export class Reads {
  readonly #deps: ReadsDeps;
  readonly #released: ReleasedViews;

  constructor(deps: ReadsDeps) {
    this.#deps = deps;
    this.#released = new ReleasedViews(deps.clock, deps.router);
  }

  close(): void {
    this.#released.close();
  }

  /** See `CoreClient.read`. */
  async get(keys: readonly Uint8Array[], options: ReadOptions): Promise<GetResult> {
    const { clock, router, seen } = this.#deps;
    const attempts = new ReadAttempts(options, this.#deps);
    let response: Uint8Array;
    try {
      response = await router.call(options, attempts, (channel, call) => {
        const request = encodeGetRequest(keys, options, seen.boundOf(options));
        const timing = attemptTiming(call, clock.wall() + attempts.begin(channel));
        return channel.unary(kvMethods.Get.path, request, timing);
      });
    } catch (error) {
      throw attempts.explain(error);
    }
    const result = decodeGetResponse(response);
    attempts.succeed(result.readAt);
    const { view } = options;
    if (view?.keeper && view.versionstamp && !view.release) {
      const { keeper, versionstamp } = view;
      view.release = () => this.#released.add(keeper, versionstamp);
    }
    seen.addEntries(result.entries, result.readAt.versionstamp);
    return result;
  }

  /** See `CoreClient.validate`. */
  async validate(checks: readonly ClientCheck[], options: CallOptions): Promise<readonly number[]> {
    const { clock, router } = this.#deps;
    const { path, request, response } = kvMethods.Validate;
    const bytes = request.encode({ checks }).finish();
    const attempts = new ReadAttempts({}, this.#deps);
    const verdict = await router.call(options, attempts, (channel, call) =>
      channel.unary(path, bytes, attemptTiming(call, clock.wall() + attempts.begin(channel))),
    );
    return response.decode(verdict).failedChecks;
  }

  /** See `CoreClient.list`. */
  async *list(
    selector: ListSelector,
    options: ListOptions,
  ): AsyncGenerator<ListPage, void, undefined> {
    const { clock, router, seen } = this.#deps;
    const { timeoutMs = this.#deps.timeoutMs, timeoutOf = 'list' } = options;
    const pageMs = timeoutOf === 'page' ? timeoutMs : Infinity;
    const attempts = new ReadAttempts(selector, this.#deps);
    const { first, rest } = await router
      .call(options, attempts, async (channel, { deadline, signal, graceMsMax, token }) => {
        const request = encodeListRequest(selector, seen.boundOf(selector));
        const timing = {
          deadline,
          signal,
          graceMsMax,
          token,
          firstPageMs: attempts.begin(channel),
          pageMs,
        };
        const messages = listOn(channel, request, timing, clock);
        const { value } = await messages.next();
        if (!value) throw emptyResponseError(channel.endpoint);
        return { first: value, rest: messages };
      })
      .catch((error: unknown) => {
        throw attempts.explain(error);
      });
    try {
      const page = decodeListResponse(first);
      attempts.succeed(page.readAt);
      // A list also shows which keys are absent.
      seen.add(page.readAt.versionstamp);
      yield page;
      for await (const message of rest) yield decodeListResponse(message);
    } finally {
      await rest.return();
    }
  }
}

/** The attempts of one read. */
class ReadAttempts implements RetryPolicy {
  readonly purpose: 'strong' | 'eventual';
  readonly mayBeImpossible: boolean;
  readonly #read: ReadConsistency;
  readonly #deps: ReadsDeps;
  #channel: ClientChannel | undefined;
  #begunAt = 0;
  #scale = 1;
  #tooStale: KvorumCallError | undefined;

  constructor(read: ReadConsistency, deps: ReadsDeps) {
    this.purpose = read.consistency ?? 'strong';
    this.mayBeImpossible = !deps.seen.includes(read.atLeastVersionstamp);
    this.#read = read;
    this.#deps = deps;
  }

  get channel(): ClientChannel | undefined {
    return this.#read.view?.channel;
  }

  /** Returns the attempt's timeout. It grows, because the node or the link may be slow. */
  begin(channel: ClientChannel): number {
    const isEventual = this.purpose === 'eventual';
    const timeoutMs = this.#scale * this.#deps.router.patienceMs(channel, isEventual);
    this.#scale *= isEventual ? 4 : 2;
    this.#channel = channel;
    if (this.#read.view) this.#begunAt = this.#deps.clock.monotonic();
    return timeoutMs;
  }

  mayRetry(error: KvorumCallError): boolean {
    if (error.code === 'TOO_STALE') this.#tooStale = error;
    const { view } = this.#read;
    const mayStillKeepView = ['OVERLOADED', 'RATE_LIMITED', 'VIEW_NOT_FOUND'].includes(error.code);
    if (view && !mayStillKeepView) view.channel = undefined;
    if (view && error.code === 'VIEW_NOT_FOUND') {
      const idleMs = this.#deps.clock.monotonic() - (view.usedAt ?? 0);
      view.isLost = this.#channel !== view.keeper || idleMs > viewIdleMsMax;
    }
    return error.retryable || error.code === 'DEADLINE_EXCEEDED';
  }

  succeed({ versionstamp, stalenessMs }: ReadAt): void {
    const { view } = this.#read;
    if (view) {
      const usedAt = Math.max(view.usedAt ?? 0, this.#begunAt);
      Object.assign(view, { versionstamp, channel: this.#channel, keeper: this.#channel, usedAt });
    }
    if (this.purpose === 'strong' || this.#channel === undefined) return;
    this.#deps.router.noteStaleness(this.#channel, stalenessMs);
    // Only now is the program's versionstamp known to belong to this cluster.
    this.#deps.seen.add(this.#read.atLeastVersionstamp);
  }

  /** Reports a read that timed out on nodes that are behind as such, and names the bound that the client added. */
  explain(error: unknown): unknown {
    const cause = this.#tooStale;
    if (cause === undefined || !(error instanceof KvorumCallError)) return error;
    if (error !== cause && error.code !== 'DEADLINE_EXCEEDED') return error;
    if (this.#deps.seen.boundOf(this.#read) === this.#read.atLeastVersionstamp) return cause;
    return new KvorumCallError(
      `${cause.message}; to accept a state older than this client has seen, read with monotonic: false`,
      Object.assign({}, cause, { cause }),
    );
  }
}

/**
 * Streams a list from one node. Fails after a silence of `firstPageMs` before the first page, or of `pageMs` later.
 * `deadline` applies to the whole list if `pageMs` is infinite, and otherwise to the first page.
 */
async function* listOn(
  channel: ClientChannel,
  request: Uint8Array,
  {
    deadline,
    signal,
    graceMsMax,
    token,
    firstPageMs,
    pageMs,
  }: CallTiming & { readonly firstPageMs: number; readonly pageMs: number },
  clock: Clock,
): AsyncGenerator<Uint8Array, void, undefined> {
  const end = new AbortController();
  const onAbort = (): void => end.abort();
  signal?.addEventListener('abort', onAbort);
  if (signal?.aborted === true) onAbort();
  const abortAfter = (ms: number): Timer | undefined =>
    ms === Infinity
      ? undefined
      : afterSilence({ clock, pace: channel.pace, assumedMsMax: channel.assumedMsMax }, ms, () => {
          end.abort(failureAt(channel, `sent no entries for ${Math.round(ms)} ms`));
        });
  const isWhole = pageMs === Infinity;
  const leftMs = deadline - clock.wall();
  let timer = abortAfter(
    isWhole && firstPageMs >= leftMs ? Infinity : Math.min(firstPageMs, leftMs),
  );
  const timing = { deadline: isWhole ? deadline : Infinity, signal: end.signal, graceMsMax, token };
  try {
    for await (const message of channel.stream(kvMethods.List.path, request, timing)) {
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
