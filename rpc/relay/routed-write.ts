/** What the attempts at one write share: its identity, and whether any may have been applied (Z-17). */
import { DeadlineExceededError, OutcomeUnknownError } from '../../api/index.ts';
import type { SessionRequest } from '../../api/model/index.ts';
import type { CallFailure } from '../../net/index.ts';
import { errorOf, failureOf } from './failures.ts';
import type { Repetition } from './ports.ts';
import type { Session } from './sessions.ts';

/** The write's own result, which is the same in every attempt. */
const resultCodes = new Set([
  'MUTATION_REJECTED',
  'UNIQUE_VIOLATION',
  'OUT_OF_ORDER',
  'IDEMPOTENCY_KEY_REUSED',
]);

export class RoutedWrite {
  /** By an attempt that has ended. */
  mayBeApplied = false;
  readonly #repetition: Repetition | undefined;
  #session: Session | undefined;
  #seq = 0;

  constructor(repetition: Repetition | undefined) {
    this.#repetition = repetition;
  }

  get id(): SessionRequest | undefined {
    return this.#session?.requestOf(this.#seq);
  }

  get needsSession(): boolean {
    return this.#repetition === 'inSession' && this.#session === undefined;
  }

  get isRepeatable(): boolean {
    return this.#repetition === 'asIs' || this.#session !== undefined;
  }

  join(session: Session, waiter: Parameters<Session['take']>[0]): void {
    this.#session = session;
    this.#seq = session.take(waiter);
  }

  /** A write that was not applied begins anew, in a session of its next connection. */
  endAttempt(): void {
    if (!this.mayBeApplied) this.release(false);
  }

  release(wasExecuted: boolean): void {
    this.#session?.release(this.#seq, wasExecuted);
    this.#session = undefined;
  }

  /** Takes a handler's failure, and returns true if another attempt should follow. */
  shouldRepeat(failure: CallFailure): boolean {
    const { code, retryable } = errorOf(failure);
    if (this.#session === undefined || !code.startsWith('SESSION_'))
      return this.mayBeApplied && retryable;
    this.#session.retire();
    return !this.mayBeApplied;
  }

  /** Returns the failure of the whole call. That of the last attempt says nothing about the earlier ones. */
  conclude(failure: CallFailure): CallFailure {
    if (!this.mayBeApplied) return failure;
    const { code } = errorOf(failure);
    if (resultCodes.has(code) || code === 'OUTCOME_UNKNOWN') return failure;
    return failureOf(
      code === 'DEADLINE_EXCEEDED'
        ? new DeadlineExceededError('unknown')
        : new OutcomeUnknownError(
            `the response to the write was lost, and its repetition failed: ${failure.message}`,
          ),
    );
  }
}
