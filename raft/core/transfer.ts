/**
 * The state of a leadership transfer in one term. The first attempt revokes the lease for the rest of the term, even if
 * it is aborted: TimeoutNow may be delayed arbitrarily, and the votes it triggers override promises.
 */
import type { MonotonicMs, NodeId } from '../../base/brand.ts';

export type TransferBegun =
  | { readonly kind: 'begun'; readonly target: NodeId }
  | {
      readonly kind: 'refused';
      /**
       * `unreachable`: the target, or every eligible voter, is unreachable. `clockOff`: the target's clock is skewed
       * (N-2).
       */
      readonly reason: 'isLeader' | 'notAVoter' | 'unreachable' | 'clockOff' | 'configBusy';
    };

type Attempt = { readonly target: NodeId; readonly deadline: number; readonly isSent: boolean };

export class Transfer {
  #attempt: Attempt | undefined;
  #isLeaseRevoked = false;

  /** While set, proposals are refused. */
  get target(): NodeId | undefined {
    return this.#attempt?.target;
  }

  get isLeaseRevoked(): boolean {
    return this.#isLeaseRevoked;
  }

  /** When the current attempt is aborted. */
  get deadline(): number {
    return this.#attempt?.deadline ?? Infinity;
  }

  /** Must precede every TimeoutNow. */
  revokeLease(): void {
    this.#isLeaseRevoked = true;
  }

  /** Repeating the target does nothing; a different target replaces it. */
  begin(target: NodeId, deadline: number): void {
    this.revokeLease();
    if (this.#attempt?.target !== target) this.#attempt = { target, deadline, isSent: false };
  }

  postpone(deadline: number): void {
    if (this.#attempt !== undefined) this.#attempt = { ...this.#attempt, deadline };
  }

  /** Returns the target once, as soon as it has the whole log. */
  takeReadyTarget(isCaughtUp: (target: NodeId) => boolean): NodeId | undefined {
    const attempt = this.#attempt;
    if (attempt === undefined || attempt.isSent || !isCaughtUp(attempt.target)) return undefined;
    this.#attempt = { ...attempt, isSent: true };
    return attempt.target;
  }

  /** Aborts an overdue attempt and returns its target. */
  expire(now: MonotonicMs): NodeId | undefined {
    if (now < this.deadline) return undefined;
    const target = this.#attempt?.target;
    this.#attempt = undefined;
    return target;
  }
}
