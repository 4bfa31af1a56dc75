/**
 * The life of a commit, from its place in the order of calls to its end. A batch is one commit here, and so are the writes of
 * an operation that holds its keys.
 *
 *     gathering          -> waiting      the batch is released
 *     waiting            -> sent         a request has left
 *     waiting, sent      -> sentUnnamed  the leader may hold the request back, or the commit takes several requests
 *     sent, sentUnnamed  -> waiting      the cluster has refused a request that named predecessors
 *     sent, sentUnnamed  -> unknown      a request has ended without the cluster's response
 *     any                -> over         the call has ended; from `unknown`, once the barriers have passed too
 *
 * Five loops send a commit again. From the innermost:
 *
 * 1. `Router.call` repeats the request under the same name, also after an unknown outcome.
 * 2. `CoreClient.atomicOnce` repeats it under the same idempotency key, with a deadline by the cluster's clock.
 * 3. `Writer` sends it under a new name, if its session has expired.
 * 4. `Commit.send` sends it under a new name, once the predecessors are in flight again.
 * 5. `WriteBatcher` sends the writes of a batch that the node has postponed or refused.
 *
 * A new name would apply a write twice, so 3 to 5 need the cluster's word that no earlier attempt was applied.
 */
import type { Predecessor } from '../../api/model/index.ts';
import { invariant } from '../../base/invariant.ts';
import type { AtomicOutcome, AtomicWrite } from '../core/codec/kv-codec.ts';
import { isControlFlow } from '../core/control-flow.ts';
import { isThrottled, KvorumCallError, notApplied } from '../core/errors.ts';
import { OutcomeUnknownError } from '../errors.ts';
import type { Deadline } from '../internal/deadline.ts';
import type { Barrier } from './barrier.ts';
import { lateError, type CallOrder } from './call-order.ts';
import type { Owner, Ticket } from './ticket.ts';

type CommitState =
  /** A batch that takes writes until its predecessors are over, or until it is released. */
  | { readonly kind: 'gathering' }
  /** For its predecessors to be in flight, or to be sent again. */
  | { readonly kind: 'waiting' }
  /** Later commits may name it. The ticket has the name. */
  | { readonly kind: 'sent' }
  /** A later commit that named it could overtake it. Any further request waits until the predecessors are over. */
  | { readonly kind: 'sentUnnamed' }
  | { readonly kind: 'unknown'; readonly barriers: readonly Barrier[] }
  | { readonly kind: 'over' };

type Kind = CommitState['kind'];

const transitions: Readonly<Record<Kind, readonly Kind[]>> = {
  gathering: ['waiting', 'over'],
  waiting: ['sent', 'over', 'sentUnnamed', 'waiting'],
  sent: ['over', 'waiting', 'sentUnnamed', 'unknown', 'sent'],
  sentUnnamed: ['over', 'waiting', 'sentUnnamed', 'unknown'],
  unknown: ['over', 'unknown'],
  over: [],
};

/** Wraps the `request` that hands a commit to the transport. The commit's successors may be sent before this returns. */
export type Send = (
  name: Predecessor,
  barrier: Barrier,
  request: () => Promise<AtomicOutcome>,
) => Promise<AtomicOutcome>;

/** See the class `Calls`. */
export type CommitCalls = {
  readonly order: CallOrder;
  readonly sender: {
    commit(write: AtomicWrite, deadline: Deadline, send: Send): Promise<AtomicOutcome>;
  };
  readonly closedError: Error | undefined;
  readonly departure: Error | undefined;
  run<T>(
    work: () => Promise<T>,
    signal: AbortSignal | undefined,
    explain: (error: unknown) => unknown,
  ): Promise<T>;
};

export class Commit implements Owner {
  readonly ticket: Ticket<Commit>;
  readonly #calls: CommitCalls;
  #state: CommitState;

  /** The caller gives the ticket its places, and must end it. An operation that holds its keys begins as `sentUnnamed`. */
  constructor(calls: CommitCalls, kind: 'gathering' | 'waiting' | 'sentUnnamed') {
    this.#calls = calls;
    this.#state = { kind };
    this.ticket = calls.order.beginFor(this);
  }

  get mayFollow(): boolean {
    return this.#state.kind === 'waiting';
  }

  get barriers(): readonly Barrier[] | undefined {
    return this.#state.kind === 'unknown' ? this.#state.barriers : undefined;
  }

  /** Lets a batch leave as soon as its predecessors are in flight. */
  release(): void {
    invariant(this.#state.kind === 'gathering', 'a batch is released once');
    this.#enter({ kind: 'waiting' });
    this.#calls.order.recheck(this.ticket);
  }

  /** Call this before the commit takes a second request. A successor that named one request would overtake the others. */
  split(): void {
    if (this.#state.kind !== 'unknown') this.#enter({ kind: 'sentUnnamed' });
    this.#calls.order.onUnsent(this.ticket);
  }

  onOver(): void {
    this.#enter({ kind: 'over' });
  }

  /** Commits at most once. Rejects with `OutcomeUnknownError` if that is the outcome. Throws if it cannot start. */
  send(write: AtomicWrite, deadline: Deadline): Promise<AtomicOutcome> {
    if (this.barriers) return Promise.reject(notApplied('DEADLINE_EXCEEDED', afterUnknown));
    const calls = this.#calls;
    const { ticket } = this;
    /** Set while the request may be applied. The parts of a batch may be in flight together, so each has its own. */
    let sent: Barrier | undefined;
    const send: Send = (name, barrier, request) => {
      // A request that has waited for its turn must not leave after its call has failed as not applied.
      if (calls.closedError) return Promise.reject(calls.closedError);
      if (this.#state.kind === 'over') return Promise.reject(lateError(deadline));
      sent = barrier;
      this.#onSent(write);
      const outcome = request();
      if (this.#state.kind === 'sent') calls.order.onSent(ticket, name);
      return outcome;
    };
    const attempt = (): Promise<AtomicOutcome> => {
      if (calls.closedError) return Promise.reject(calls.closedError);
      const after = ticket.predecessors;
      if (!after) return calls.sender.commit(write, deadline, send);
      return calls.sender.commit({ after, ...write }, deadline, send).catch((error: unknown) => {
        if (!this.#mustRepeat(error)) throw error;
        sent = undefined;
        // The caller may have aborted the call meanwhile.
        if (ticket.isOver || this.barriers) throw lateError(deadline);
        this.#enter({ kind: 'waiting' });
        calls.order.onUnsent(ticket);
        return calls.order.wait(ticket, deadline, attempt);
      });
    };
    const explain = (error: unknown): unknown => {
      const explained =
        (sent ? undefined : calls.departure) ??
        explainCommitFailure(error, sent !== undefined, deadline.signal);
      if (sent && explained instanceof OutcomeUnknownError) this.#onUnknown([sent]);
      sent = undefined;
      return explained;
    };
    return calls.run(() => calls.order.run(ticket, deadline, attempt), deadline.signal, explain);
  }

  /** The keys that a transaction has read have no place, but after an unknown outcome their next call needs the barrier too. */
  coverReads(write: AtomicWrite): void {
    const { barriers } = this;
    if (barriers === undefined) return;
    const { order } = this.#calls;
    const cover = new Commit(this.#calls, 'sentUnnamed');
    order.lines.addCommit(cover.ticket, write, 0);
    cover.#onUnknown(barriers);
    order.end(cover.ticket);
  }

  #onSent({ turn, checks }: AtomicWrite): void {
    const { kind } = this.#state;
    if (kind === 'unknown') return;
    // The leader holds these commits back for a while, so their successors would overtake them.
    const isHeldBack = turn !== undefined || checks.some(({ key }) => key.length === 0);
    this.#enter({ kind: isHeldBack || kind === 'sentUnnamed' ? 'sentUnnamed' : 'sent' });
  }

  #onUnknown(barriers: readonly Barrier[]): void {
    this.#enter({ kind: 'unknown', barriers: [...(this.barriers ?? []), ...barriers] });
  }

  /** Returns true if the cluster has refused a commit that named predecessors, and the commit should wait for them. */
  #mustRepeat(error: unknown): boolean {
    if (!(error instanceof KvorumCallError) || error.outcome !== 'not-applied') return false;
    const isEarly = error.code === 'OUT_OF_ORDER' || isThrottled(error);
    const isUnsupported = error.code === 'UPGRADE_REQUIRED';
    if (isEarly) this.#calls.order.onChainRefused();
    else if (isUnsupported) this.#calls.order.onChainUnsupported();
    return isEarly || isUnsupported;
  }

  #enter(next: CommitState): void {
    const { kind } = this.#state;
    if (!transitions[kind].includes(next.kind))
      invariant(false, `a commit cannot go from ${kind} to ${next.kind}`);
    this.#state = next;
  }
}

const afterUnknown = 'an earlier write of its batch has an unknown outcome; this one was not sent';

/** Maps the failure of a commit to the error that the program sees. */
export function explainCommitFailure(
  error: unknown,
  isSent: boolean,
  signal?: AbortSignal,
): unknown {
  if (error instanceof KvorumCallError) {
    if (error.code === 'MUTATION_REJECTED') return new TypeError(error.message, { cause: error });
    if (error.outcome === 'not-applied') return error;
  } else if (!isSent || (isControlFlow(error) && !signal?.aborted)) return error;
  const reason = error instanceof KvorumCallError ? ` (${error.message})` : '';
  return new OutcomeUnknownError(
    `The outcome of the write is unknown; read its keys before you retry${reason}`,
    { cause: error },
  );
}
