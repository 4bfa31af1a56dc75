/**
 * Sends the commits that name a predecessor together, in one `Web.Multiplex` request. Separate requests could
 * overtake each other, and over HTTP/1.1 a browser has only six at a time. A node starts the calls of one request in order.
 *
 * A commit goes with the predecessors that were made in the same tick. Otherwise it is held until a commit gets a response,
 * at the latest its own predecessor. So it does not overtake that predecessor either.
 */
import { multiplexedCallsMax } from '../../../api/limits.ts';
import { kvMethods } from '../../../api/methods.ts';
import type { Clock, Timer } from '../../../base/clock.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import { microtask } from '../../../base/real-time.ts';
import { MultiplexRequest, MultiplexResponse, Web } from '../../../protos/gen/web.ts';
import { cancelledError, deadlineError, statusError, toCallError } from '../call-failures.ts';
import { KvorumCallError, notApplied } from '../errors.ts';
import { afterSilence, type LinkPace } from '../link-pace.ts';
import { isUnserved } from './shared-request.ts';
import type { Messages } from './shared-stream.ts';
import type { CallTiming } from '../transport.ts';

/** A request takes no further commit beyond this size, which is half of what nginx allows by default. */
const requestBytesMax = 512 * 1024;
/** After the refusal of a shared request, commits go alone for this long. */
const unsharedMs = 60_000;
const { path } = kvMethods.AtomicOnce;

type Commit = {
  readonly request: Uint8Array;
  readonly timing: CallTiming;
  readonly resolve: (response: Uint8Array) => void;
  readonly reject: (error: unknown) => void;
  timer?: Timer;
};

type Link = {
  readonly endpoint: string;
  readonly clock: Clock;
  readonly pace: LinkPace;
  readonly unary: (path: string, request: Uint8Array, timing: CallTiming) => Promise<Uint8Array>;
  readonly call: (path: string, request: Uint8Array, timing: CallTiming) => Messages;
};

export class FollowingCommits {
  readonly #link: Link;
  /** In the order of the calls. Each is the attempt of a call that the program has made. */
  readonly #held = new Set<Commit>();
  /** Counts the held commits of this tick that name no predecessor. */
  #leadingCount = 0;
  #isTickEnding = false;
  #aloneCount = 0;
  /** A shared request has no result yet. */
  #isSending = false;
  #unsharedUntil = -Infinity;
  /** The requests of commits that were in a refused shared request. */
  readonly #refused = new WeakSet<Uint8Array>();

  constructor(link: Link) {
    this.#link = link;
  }

  send(request: Uint8Array, timing: CallTiming): Promise<Uint8Array> {
    if (this.#refused.has(request)) return this.#link.unary(path, request, timing);
    if (!this.#isTickEnding) microtask(() => this.#endTick());
    this.#isTickEnding = true;
    return new Promise((resolve, reject) => {
      const commit: Commit = {
        request,
        timing,
        resolve: (response) => {
          commit.timer?.cancel();
          resolve(response);
        },
        reject: (error) => {
          commit.timer?.cancel();
          reject(error);
        },
      };
      this.#held.add(commit);
      if (timing.hasPredecessors === true) this.#limit(commit);
      else this.#lead(commit);
    });
  }

  /** The commit has its own microtask, or `fetch` would run in the async context of the tick's first caller. */
  #lead(commit: Commit): void {
    this.#leadingCount += 1;
    microtask(() => {
      if (this.#held.delete(commit)) this.#sendAlone(commit);
    });
  }

  /** A commit that is held, or shares a request, still has its own deadline. */
  #limit(commit: Commit): void {
    const { clock, endpoint } = this.#link;
    const { deadline, graceMsMax = 0 } = commit.timing;
    const expire = (): void => commit.reject(deadlineError(endpoint, !this.#held.delete(commit)));
    commit.timer ??= afterSilence(this.#link, deadline - clock.wall(), expire, () => graceMsMax);
  }

  #endTick(): void {
    const leadingCount = this.#leadingCount;
    this.#leadingCount = 0;
    this.#isTickEnding = false;
    if (this.#held.size > leadingCount && (leadingCount > 0 || this.#aloneCount === 0))
      this.#flush();
  }

  #sendAlone({ request, timing, resolve, reject }: Commit): void {
    this.#aloneCount += 1;
    void this.#link
      .unary(path, request, timing)
      .then(resolve, reject)
      .then(() => {
        this.#aloneCount -= 1;
        return this.#flush();
      });
  }

  #flush(): void {
    if (this.#isSending) return;
    const commits: Commit[] = [];
    const isUnshared = this.#link.clock.monotonic() < this.#unsharedUntil;
    let bytes = 0;
    for (const commit of this.#held) {
      const [first = commit] = commits;
      bytes += commit.request.length;
      const isFull = bytes > requestBytesMax || commits.length === multiplexedCallsMax;
      if (first !== commit && (isFull || first.timing.token !== commit.timing.token)) break;
      this.#held.delete(commit);
      if (commit.timing.signal?.aborted === true)
        commit.reject(cancelledError(this.#link.endpoint, false));
      else if (isUnshared) this.#sendUnshared(commit);
      else commits.push(commit);
    }
    if (commits.length > 0) void this.#sendTogether(commits);
  }

  async #sendTogether(commits: readonly Commit[]): Promise<void> {
    const { clock, endpoint, call } = this.#link;
    const calls = commits.map(({ request }) => ({ path, request }));
    const { timing } = commits.reduce((a, b) => (b.timing.deadline > a.timing.deadline ? b : a));
    const unanswered = new Map(commits.entries());
    const take = (position: number): Commit | undefined => {
      const commit = unanswered.get(position);
      // The node has started all calls by its first result, so the next request cannot overtake them.
      if (unanswered.delete(position) && unanswered.size === commits.length - 1)
        this.#isSending = false;
      this.#flush();
      return commit;
    };
    const fail = (position: number, error: unknown): void => {
      // Before `take`, which sends the commits that are held.
      if (isUnserved(error)) this.#unsharedUntil = clock.monotonic() + unsharedMs;
      const commit = take(position);
      if (commit && isUnserved(error)) this.#onUnserved(commit, error);
      else commit?.reject(error);
    };
    let failure: unknown = deadlineError(endpoint, true);
    let hasStarted = false;
    this.#isSending = true;
    for (const commit of commits) this.#limit(commit);
    try {
      const request = MultiplexRequest.encode({ calls }).finish();
      for await (const message of call(Web.Multiplex.path, request, {
        ...timing,
        signal: undefined,
      })) {
        const { call: position, response, status } = MultiplexResponse.decode(message);
        hasStarted = true;
        if (response) take(position)?.resolve(response);
        else if (status && status.code !== grpcCodes.OK)
          fail(position, statusError({ kind: 'responded', ...status }, endpoint));
      }
    } catch (error) {
      failure = explainEnd(error, hasStarted);
    }
    for (const position of unanswered.keys()) fail(position, failure);
  }

  /** A proxy may refuse to carry commits in a shared request. */
  #onUnserved(commit: Commit, { outcome, message }: KvorumCallError): void {
    if (outcome === 'not-applied') return this.#sendUnshared(commit);
    // The proxy may have passed the request on. The retry keeps the idempotency key, or the commit could be applied twice.
    this.#refused.add(commit.request);
    commit.reject(toCallError({ kind: 'unknown', reason: 'lost', message }, this.#link.endpoint));
  }

  /** After this refusal, the client lets a commit wait until its predecessors are over. */
  #sendUnshared(commit: Commit): void {
    const { endpoint } = this.#link;
    if (commit.timing.hasPredecessors !== true) this.#sendAlone(commit);
    else commit.reject(notApplied('UPGRADE_REQUIRED', 'commits cannot share a request', endpoint));
  }
}

/** A node that drains the connection ends the request as "not applied", although the request's commits may have started. */
function explainEnd(error: unknown, hasStarted: boolean): unknown {
  if (!(error instanceof KvorumCallError)) return error;
  const isFromNode = error.retryable && error.code !== 'GRPC';
  return hasStarted || isFromNode ? error.withOutcome('unknown') : error;
}
