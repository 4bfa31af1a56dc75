/** Runs a transaction's callback until an attempt has read a consistent state. */
import { checksMax, turnMsMax } from '../../api/limits.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import type { Timer } from '../../base/clock.ts';
import { nextTurn } from '../../base/waits.ts';
import type { AtomicOutcome, AtomicWrite, ClientCheck } from '../core/codec/kv-codec.ts';
import { isUnavailable } from '../core/errors.ts';
import { OutcomeUnknownError } from '../errors.ts';
import type { Calls } from '../internal/calls.ts';
import { checkSizes } from '../internal/commit.ts';
import { spanOfCheck, touches } from '../internal/spans.ts';
import type { KvCallOptions, KvTransactionOptions } from '../types.ts';
import { Attempt, type Delivery } from './attempt.ts';
import type { CallbackRun } from './callbacks.ts';
import { asNotApplied, failedCondition, selfConflictError, timeoutError } from './failures.ts';
import type { Conflict, Subject } from './failures.ts';
import { checksOfCommit, rangeOfCheck } from './read-set.ts';
import { Rivals, type Place } from './rivals.ts';
import { isViewLost } from './view.ts';

/** The longest pause, in multiples of the attempt's duration, grows by this factor with each conflict. */
const backoffFactor = 4;
const backoffMultipleMax = 64;
const backoffMsMax = 5000;
/** A pause takes at most this share of the time left, so that more attempts fit. */
const backoffShareMax = 0.25;
/** A commit gets this long even at the deadline, because its timeout would leave the outcome unknown. */
const commitMsMin = 1000;
/** After this many conflicts, a commit asks the leader for a turn. */
const conflictsBeforeTurn = 2;
/** A turn must last for a response, the callback and a commit: a multiple of the callback's duration, and a margin. */
const turnFactor = 3;
const turnMarginMs = 200;
/** Where the caller of a write is unknown: the attempts in a row that may lose to a write of their own client. */
const suspicionsMax = 3;
const unawaitedRead =
  "a transaction's callback wrote, and returned before one of its reads had ended";
/** Stands in for the error of a timeout. */
const timeUp = /* @__PURE__ */ new Error('timeout');

type Result<T> = { readonly value: T } | { readonly error: unknown };

export class TransactionRun<T> {
  readonly #calls: Calls;
  readonly #callback: (attempt: Attempt) => T | PromiseLike<T>;
  /** Undefined if the program set no limit, so that gets can be batched. */
  readonly #limits: KvCallOptions | undefined;
  readonly #timeoutMs: number;
  readonly #deadline: number;
  /** The callbacks in which this transaction may have begun. */
  readonly #suspects: readonly CallbackRun[] | undefined;
  #conflicts: { readonly count: number; readonly last: readonly Subject[] } = {
    count: 0,
    last: [],
  };
  readonly #isReadOnly: boolean;
  #wantsView: boolean;
  #turnId: number | undefined;
  /** The last commit asked for a turn and conflicted, so the leader now holds back the rivals. */
  #hasTurn = false;
  #hasOnlyRead = false;
  #callbackMs = 0;
  #pauses = 0;
  #suspicions = 0;
  #place: Place | undefined;
  /** The deliveries of each commit that failed. */
  readonly #unsettled: Delivery[] = [];

  constructor(
    calls: Calls,
    callback: (attempt: Attempt) => T | PromiseLike<T>,
    options: KvTransactionOptions,
  ) {
    const { timeoutMs, signal } = options;
    this.#calls = calls;
    this.#callback = callback;
    this.#isReadOnly = options.readOnly === true;
    this.#wantsView = this.#isReadOnly;
    this.#suspects = calls.callbacks.suspects();
    if (timeoutMs !== undefined || signal) {
      this.#limits = { ...(timeoutMs !== undefined && { timeoutMs }), ...(signal && { signal }) };
    }
    this.#timeoutMs = calls.timeoutOf(options);
    this.#deadline = calls.clock.monotonic() + this.#timeoutMs;
  }

  async run(): Promise<T> {
    try {
      return await this.#repeat();
    } catch (error) {
      // Created here, so that the stack has the caller.
      throw error === timeUp ? timeoutError(this.#timeoutMs, this.#conflicts) : error;
    } finally {
      this.#place?.leave(this.#hasOnlyRead);
    }
  }

  async #repeat(): Promise<T> {
    const { clock } = this.#calls;
    for (let listedBefore = 0; ;) {
      const startedAt = clock.monotonic();
      const attempt = new Attempt(this.#calls, {
        limits: this.#limits,
        listedBefore,
        isReadOnly: this.#isReadOnly,
        wantsView: this.#wantsView,
      });
      this.#place?.renew();
      let result: Result<T> | Conflict;
      try {
        const called = await this.#untilDeadline(() => this.#call(attempt));
        this.#callbackMs = clock.monotonic() - startedAt;
        result = await this.#conclude(attempt, called);
      } catch (error) {
        if (!isViewLost(error)) throw error;
        continue;
      } finally {
        attempt.end();
        attempt.view?.close();
      }
      this.#hasOnlyRead = 'error' in result || ('value' in result && !attempt.hasWrites);
      if ('value' in result) {
        for (const [, on] of this.#unsettled) on.superseded?.();
        return result.value;
      }
      if ('error' in result) throw result.error;
      const failed = attempt.reads.checks.filter((_, at) => result.failedChecks.includes(at));
      this.#conflicts = {
        count: this.#conflicts.count + 1,
        last: failed.map((check) => attempt.subjectOf(check)),
      };
      listedBefore = attempt.reads.longestList;
      // A view costs a round trip, so only a transaction that needs one takes it.
      this.#wantsView = !attempt.hasWrites;
      const attemptMs = clock.monotonic() - startedAt;
      if (attempt.callback.writes.length > 0) await this.#refuseSelfConflict(attempt, failed);
      else this.#suspicions = 0;
      const first = this.#lineUp(attempt, failed);
      if (first && !this.#hasTurn) await this.#untilDeadline(() => first);
      else if (this.#needsPause) await this.#backOff(attemptMs);
    }
  }

  /** A view or a turn ends the conflicts, unless plain writes cause the conflicts. */
  get #needsPause(): boolean {
    const { count } = this.#conflicts;
    return this.#wantsView ? count > 1 : !this.#hasTurn && count !== conflictsBeforeTurn;
  }

  /** Commits take turns to ask for a turn, and to use it. */
  #askedTurn(): AtomicWrite['turn'] {
    if (this.#conflicts.count < conflictsBeforeTurn) return undefined;
    const { clock, random } = this.#calls;
    const ageMs = clock.monotonic() + this.#timeoutMs - this.#deadline;
    const keepMs = Math.min(turnFactor * this.#callbackMs + turnMarginMs, turnMsMax);
    return {
      id: (this.#turnId ??= Math.floor(random.next() * Number.MAX_SAFE_INTEGER)),
      ageMs: Math.ceil(ageMs),
      keepMs: this.#hasTurn ? 0 : Math.ceil(keepMs),
    };
  }

  /** Throws if the callback's own write through `kv` seems to cause the conflicts: another attempt would repeat that write. */
  async #refuseSelfConflict(attempt: Attempt, failed: readonly ClientCheck[]): Promise<void> {
    for (const check of failed) {
      const position = attempt.reads.checks.indexOf(check);
      const mutations = attempt.callback.writes
        .filter((write) => write.readCount > position)
        .flatMap((write) => write.mutations);
      if (!(await this.#untilDeadline(() => attempt.isChangedBy(check, mutations)))) continue;
      if (++this.#suspicions < suspicionsMax) return;
      throw selfConflictError([attempt.subjectOf(check)]);
    }
    this.#suspicions = 0;
  }

  /** Returns the checks of what the attempt both reads and writes. Transactions that only read it do not disturb each other. */
  #contested({ mutations }: Attempt, checks: readonly ClientCheck[]): readonly ClientCheck[] {
    return checks.filter((check) => {
      const span = spanOfCheck(check);
      return mutations.some((mutation) => touches(mutation, span));
    });
  }

  /** Joins the line of this client's rivals. Returns undefined if there is no earlier rival to wait for. */
  #lineUp(attempt: Attempt, failed: readonly ClientCheck[]): Promise<void> | undefined {
    if (this.#place?.hasLeft === false) return undefined;
    const calls = this.#calls;
    const [check] = this.#contested(attempt, failed);
    // One request of workerd cannot wake another.
    if (!calls.isolatesRequests) calls.rivals ??= new Rivals(calls.clock);
    this.#place = check && calls.rivals?.join(idOf(check));
    return this.#place?.first;
  }

  /** A new transaction must not overtake those that wait in line, so it gives way instead of committing. */
  #giveWay(attempt: Attempt): Conflict | undefined {
    const { rivals } = this.#calls;
    if (!rivals || rivals.isEmpty || this.#place) return undefined;
    const { checks } = attempt.reads;
    const [check] = this.#contested(
      attempt,
      checks.filter((each) => rivals.has(idOf(each))),
    );
    return check && { failedChecks: [checks.indexOf(check)] };
  }

  /** Rejects if a read found the cluster unavailable. */
  async #call(attempt: Attempt): Promise<Result<T>> {
    let result: Result<T>;
    try {
      const countReads = (): number => attempt.readCount;
      const call = (): T | PromiseLike<T> => this.#callback(attempt);
      result = { value: await this.#calls.callbacks.call(attempt.callback, countReads, call) };
    } catch (error) {
      result = { error };
    }
    const pending = attempt.end();
    const isUnawaited = pending.size > 0 && attempt.hasWrites;
    if (pending.size > 0) {
      // The result may hold these promises, and the code that awaits them may go on to write.
      await Promise.allSettled(pending);
      await nextTurn(this.#calls.clock);
    }
    const { readFailure, lateUse, callback } = attempt;
    if (callback.mistake !== undefined) throw callback.mistake;
    if (readFailure && (isUnavailable(readFailure) || isViewLost(readFailure))) throw readFailure;
    if (readFailure) return { error: asNotApplied(readFailure) };
    if ('error' in result) return result;
    if (lateUse) return { error: lateUse };
    if (isUnawaited) throw new TypeError(`${unawaitedRead}; is an await missing?`);
    return result;
  }

  /** Commits or validates. Returns what the caller gets, or the conflict. */
  async #conclude(attempt: Attempt, result: Result<T>): Promise<Result<T> | Conflict> {
    const { reads, conditions } = attempt;
    if (reads.contradicted !== undefined) return { failedChecks: [reads.contradicted] };
    const isInView = attempt.view?.isOpen === true;
    const isConsistent = reads.snapshots <= 1 || isInView;
    if ('error' in result || (!attempt.hasWrites && conditions.length === 0))
      return isConsistent ? result : ((await this.#validate(attempt, reads.checks)) ?? result);
    if (isInView && !attempt.hasWrites) {
      const failedChecks = await this.#untilDeadline(() => attempt.findFailed(conditions, true));
      if (failedChecks.length === 0) return result;
      return { error: failedCondition({ failedChecks }, 0) };
    }
    const checks = reads.checks.concat(conditions);
    let conflict: Conflict | undefined;
    try {
      conflict =
        this.#giveWay(attempt) ??
        (await (attempt.hasWrites
          ? this.#commit(attempt, checks)
          : this.#validate(attempt, checks)));
    } catch (error) {
      if (error === timeUp || error instanceof OutcomeUnknownError || isUnavailable(error))
        throw error;
      // The refused writes may have been computed from inconsistent reads.
      return (await this.#validate(attempt, reads.checks)) ?? { error };
    }
    if (conflict === undefined) return result;
    const isCondition = (at: number): boolean => at >= reads.checks.length && at < checks.length;
    if (!conflict.failedChecks.every(isCondition)) return conflict;
    return { error: failedCondition(conflict, reads.checks.length) };
  }

  async #commit(attempt: Attempt, checks: readonly ClientCheck[]): Promise<Conflict | undefined> {
    const { mutations, enqueues } = attempt;
    const deliveries = [...attempt.deliveries.values()];
    const write: AtomicWrite = {
      checks: checksOfCommit(checks),
      mutations,
      turn: this.#askedTurn(),
      ...(enqueues.length > 0 && { enqueues }),
      ...(deliveries.length > 0 && { acknowledge: deliveries.map(([delivery]) => delivery) }),
    };
    checkSizes(write);
    const limits = { ...this.#limits };
    const leftMs = this.#requireTime();
    if (limits.timeoutMs !== undefined) limits.timeoutMs = Math.max(leftMs, commitMsMin);
    let outcome: AtomicOutcome | undefined;
    for (const [, on] of deliveries) on.begun();
    try {
      const committing = this.#calls.commit(write, limits, attempt.reads.checks.length);
      this.#calls.callbacks.onWrite(this.#suspects, mutations, committing);
      outcome = await committing;
      if (outcome.kind === 'committed') attempt.onCommitted(outcome.versionstamp);
      this.#hasTurn = (write.turn?.keepMs ?? 0) > 0;
      return outcome.kind === 'conflict' ? outcome : undefined;
    } finally {
      if (outcome?.kind !== 'committed') this.#unsettled.push(...deliveries);
      const over = outcome?.kind === 'conflict' ? outcome.failedAcknowledgements : undefined;
      for (const [position, [, on]] of deliveries.entries())
        on.ended(outcome?.kind === 'committed' || over?.includes(position) === true);
    }
  }

  /** Evaluates the checks in one snapshot. Returns undefined if all pass. */
  async #validate(attempt: Attempt, checks: readonly ClientCheck[]): Promise<Conflict | undefined> {
    if (checks.length === 0) return undefined;
    const limits = this.#limits ?? {};
    const failedChecks = await this.#untilDeadline(async () => {
      if (checks.length > checksMax || checks.some(rangeOfCheck)) {
        return await this.#calls.reads.validate(checks, limits);
      }
      // This many values always fit in the response to one get.
      return await attempt.findFailed(checks, false);
    });
    return failedChecks.length > 0 ? { failedChecks } : undefined;
  }

  /** Rivals succeed about one attempt's duration apart, so that duration is the unit of the pause. */
  async #backOff(attemptMs: number): Promise<void> {
    const { clock, random } = this.#calls;
    const unitMs = Math.max(1, attemptMs);
    const windowMs = Math.min(
      unitMs * Math.min(backoffFactor ** (this.#pauses += 1), backoffMultipleMax),
      Math.max(unitMs, this.#requireTime() * backoffShareMax),
      backoffMsMax,
    );
    let timer: Timer | undefined;
    const pause = (): Promise<void> =>
      new Promise((resolve) => {
        timer = clock.after(windowMs * random.next(), resolve);
      });
    await this.#untilDeadline(pause).finally(() => timer?.cancel());
  }

  /** Runs a step that writes nothing. Rejects at the deadline, on the signal, or when the database closes. */
  async #untilDeadline<Value>(step: () => Promise<Value>): Promise<Value> {
    let timer: Timer | undefined;
    const timed = (): Promise<Value> =>
      new Promise((resolve, reject) => {
        timer = this.#calls.clock.after(this.#requireTime(), () => reject(timeUp));
        // Deferred until `Calls.run` listens, because the callback may abort the signal or close the database.
        Promise.resolve().then(step).then(resolve, reject);
      });
    try {
      return await this.#calls.run(timed, this.#limits?.signal, asNotApplied);
    } finally {
      timer?.cancel();
    }
  }

  /** Returns the time left. */
  #requireTime(): number {
    const leftMs = this.#deadline - this.#calls.clock.monotonic();
    if (leftMs <= 0) throw timeUp;
    return leftMs;
  }
}

/** Names what the check covers. */
function idOf(check: ClientCheck): string {
  const range = rangeOfCheck(check);
  return range ? `${hexOf(range.start)} ${hexOf(range.end)}` : hexOf(check.key);
}
