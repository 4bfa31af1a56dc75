/** Runs a transaction's callback until an attempt has read a consistent state. */
import { checksMax } from '../../api/limits.ts';
import type { Timer } from '../../base/clock.ts';
import type { AtomicOutcome, AtomicWrite, ClientCheck } from '../core/codec/kv-codec.ts';
import { isUnavailable, KvorumCallError, notApplied } from '../core/errors.ts';
import { explainRefusedChecks } from '../core/older-nodes.ts';
import { OutcomeUnknownError } from '../errors.ts';
import type { Calls } from '../internal/calls.ts';
import { checkSizes } from '../internal/commit.ts';
import type { KvCallOptions } from '../types.ts';
import { Attempt, type Delivery } from './attempt.ts';
import { checksOfCommit, passes } from './read-set.ts';

/** The longest pause, in multiples of the attempt's duration, grows by this factor with each conflict. */
const backoffFactor = 4;
const backoffMultipleMax = 64;
const backoffMsMax = 5000;
/** A pause takes at most this share of the time left, so that more attempts fit. */
const backoffShareMax = 0.25;
/** A commit gets this long even at the deadline, because its timeout would leave the outcome unknown. */
const commitMsMin = 1000;

type Result<T> = { readonly value: T } | { readonly error: unknown };
type Conflict = Omit<Extract<AtomicOutcome, { kind: 'conflict' }>, 'kind'>;

export class TransactionRun<T> {
  readonly #calls: Calls;
  readonly #callback: (attempt: Attempt) => T | PromiseLike<T>;
  /** Undefined if the program set no limit, so that gets can be batched. */
  readonly #limits: KvCallOptions | undefined;
  readonly #timeoutMs: number;
  readonly #deadline: number;
  #conflicts = 0;
  /** The deliveries of each commit that failed. */
  readonly #unsettled: Delivery[] = [];

  constructor(
    calls: Calls,
    callback: (attempt: Attempt) => T | PromiseLike<T>,
    options: KvCallOptions,
  ) {
    const { timeoutMs, signal } = options;
    this.#calls = calls;
    this.#callback = callback;
    if (timeoutMs !== undefined || signal) {
      this.#limits = { ...(timeoutMs !== undefined && { timeoutMs }), ...(signal && { signal }) };
    }
    this.#timeoutMs = calls.timeoutOf(options);
    this.#deadline = calls.clock.monotonic() + this.#timeoutMs;
  }

  async run(): Promise<T> {
    const { clock } = this.#calls;
    for (let listedBefore = 0; ;) {
      const startedAt = clock.monotonic();
      const attempt = new Attempt(this.#calls, this.#limits, listedBefore);
      let result: Result<T> | undefined;
      try {
        result = await this.#untilDeadline(() => this.#call(attempt));
      } finally {
        attempt.end();
      }
      result = await this.#conclude(attempt, result);
      if (result && 'value' in result) {
        for (const [, on] of this.#unsettled) on.superseded?.();
        return result.value;
      }
      if (result) throw result.error;
      this.#conflicts += 1;
      listedBefore = attempt.reads.longestList;
      await this.#backOff(clock.monotonic() - startedAt);
    }
  }

  /** Rejects if a read found the cluster unavailable. */
  async #call(attempt: Attempt): Promise<Result<T>> {
    let result: Result<T>;
    try {
      result = { value: await this.#callback(attempt) };
    } catch (error) {
      result = { error };
    }
    const pending = attempt.end();
    if (pending.size > 0) {
      // The result may hold these promises, and the code that awaits them may go on to write.
      await Promise.allSettled(pending);
      await new Promise<void>((resolve) => this.#calls.clock.soon(resolve));
    }
    const { readFailure, lateUse } = attempt;
    if (readFailure && isUnavailable(readFailure)) throw readFailure;
    if (readFailure) return { error: asNotApplied(readFailure) };
    return lateUse && 'value' in result ? { error: lateUse } : result;
  }

  /** Commits or validates. Returns what the caller gets, or undefined after a conflict. */
  async #conclude(attempt: Attempt, result: Result<T>): Promise<Result<T> | undefined> {
    const { reads, conditions } = attempt;
    if (reads.isContradictory) return undefined;
    if ('error' in result || (!attempt.hasWrites && conditions.length === 0)) {
      const isConsistent = reads.snapshots <= 1 || !(await this.#validate(reads.checks));
      return isConsistent ? result : undefined;
    }
    const checks = reads.checks.concat(conditions);
    let conflict: Conflict | undefined;
    try {
      conflict = await (attempt.hasWrites ? this.#commit(attempt, checks) : this.#validate(checks));
    } catch (error) {
      if (error instanceof OutcomeUnknownError || isUnavailable(error)) throw error;
      // The refused writes may have been computed from inconsistent reads.
      return (await this.#validate(reads.checks))
        ? undefined
        : { error: explainRefusedChecks(error) };
    }
    if (conflict === undefined) return result;
    const isCondition = (at: number): boolean => at >= reads.checks.length && at < checks.length;
    if (!conflict.failedChecks.every(isCondition)) return undefined;
    return { error: failedCondition(conflict, reads.checks.length) };
  }

  async #commit(attempt: Attempt, checks: readonly ClientCheck[]): Promise<Conflict | undefined> {
    const { mutations, enqueues } = attempt;
    const deliveries = [...attempt.deliveries.values()];
    const write: AtomicWrite = {
      checks: checksOfCommit(checks),
      mutations,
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
      outcome = await this.#calls.commit(write, limits, true);
      return outcome.kind === 'conflict' ? outcome : undefined;
    } finally {
      if (outcome?.kind !== 'committed') this.#unsettled.push(...deliveries);
      const over = outcome?.kind === 'conflict' ? outcome.failedAcknowledgements : undefined;
      for (const [position, [, on]] of deliveries.entries())
        on.ended(outcome?.kind === 'committed' || over?.includes(position) === true);
    }
  }

  /** Evaluates the checks in one snapshot. Returns undefined if all pass. */
  async #validate(checks: readonly ClientCheck[]): Promise<Conflict | undefined> {
    if (checks.length === 0) return undefined;
    const limits = this.#limits ?? {};
    const failedChecks = await this.#untilDeadline(async () => {
      if (checks.length > checksMax || checks.some(({ range }) => range)) {
        return await this.#calls.validate(checks, limits);
      }
      // Nodes of every release serve a get, and this many values always fit in one response.
      const keys = checks.map(({ key }) => key);
      const entries = await this.#calls.get(keys, limits);
      return checks.flatMap((check, at) => (passes(check, entries[at]?.versionstamp) ? [] : [at]));
    });
    return failedChecks.length > 0 ? { failedChecks } : undefined;
  }

  /** Rivals succeed about one attempt's duration apart, so that duration is the unit of the pause. */
  async #backOff(attemptMs: number): Promise<void> {
    const { clock, random } = this.#calls;
    const unitMs = Math.max(1, attemptMs);
    const windowMs = Math.min(
      unitMs * Math.min(backoffFactor ** this.#conflicts, backoffMultipleMax),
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
        timer = this.#calls.clock.after(this.#requireTime(), () => reject(this.#timeoutError()));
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
    if (leftMs <= 0) throw this.#timeoutError();
    return leftMs;
  }

  #timeoutError(): KvorumCallError {
    const late = `the transaction did not finish within ${this.#timeoutMs} ms, and wrote nothing`;
    if (this.#conflicts === 0) return notApplied('DEADLINE_EXCEEDED', late);
    return notApplied(
      'TRANSACTION_CONFLICT',
      `${late}: ${this.#conflicts} of its attempts conflicted with other writes; read less, or raise timeoutMs`,
    );
  }
}

/** A read that timed out reports an unknown outcome, but its transaction has written nothing. */
function asNotApplied(error: unknown): unknown {
  const isUnknown = error instanceof KvorumCallError && error.outcome === 'unknown';
  return isUnknown ? error.withOutcome('not-applied') : error;
}

function failedCondition(conflict: Conflict, readCount: number): KvorumCallError {
  const {
    failedChecks,
    missingEntries = [],
    outOfBounds = [],
    failedAcknowledgements = [],
  } = conflict;
  const [reason] = [
    ...failedAcknowledgements.map(() => 'an accepted message was already settled or redelivered'),
    ...failedChecks.map((at) => `its check number ${at - readCount + 1} failed`),
    ...missingEntries.map((at) => `its mutation number ${at + 1} is setExpiry of an absent key`),
    ...outOfBounds.map((at) => `its mutation number ${at + 1} would put a counter out of bounds`),
  ];
  return notApplied('CHECK_FAILED', `the transaction wrote nothing, because ${reason}`);
}
