/** Callers that wait for the outcome of a leadership transfer, decided from this node's view after each turn. */
import type { MonotonicMs, NodeId, Term } from '../../base/brand.ts';
import type { TransferResult } from '../core/results.ts';
import type { Role } from '../../base/node-state.ts';

export type TransferOutcome =
  | { readonly kind: 'transferred'; readonly leader: NodeId }
  /** This node still leads, or leads again. */
  | { readonly kind: 'aborted' }
  | Extract<TransferResult, { readonly kind: 'refused' }>
  | { readonly kind: 'refused'; readonly reason: 'overloaded' | 'stopped' }
  /** This node stepped down, but saw no new leader in time. */
  | { readonly kind: 'unknown' };

type Settle = (outcome: TransferOutcome) => void;

type Leadership = {
  readonly role: Role;
  readonly term: Term;
  readonly leader: NodeId | undefined;
  readonly transferTarget: NodeId | undefined;
};

export class PendingTransfers {
  #open: { readonly term: Term; readonly deadline: number; readonly settle: Settle }[] = [];

  add(begun: { readonly term: Term; readonly deadline: number }, settle: Settle): void {
    this.#open.push({ ...begun, settle });
  }

  get isEmpty(): boolean {
    return this.#open.length === 0;
  }

  observe(leadership: Leadership, now: MonotonicMs): void {
    this.#open = this.#open.filter(({ term, deadline, settle }) => {
      const outcome = outcomeOf(leadership, term) ?? (now >= deadline ? unknown : undefined);
      if (outcome !== undefined) settle(outcome);
      return outcome === undefined;
    });
  }

  abandon(): void {
    const open = this.#open;
    this.#open = [];
    for (const { settle } of open) settle(unknown);
  }
}

const unknown: TransferOutcome = { kind: 'unknown' };

function outcomeOf(
  { role, term, leader, transferTarget }: Leadership,
  begunIn: Term,
): TransferOutcome | undefined {
  if (role !== 'leader') {
    return leader === undefined ? undefined : { kind: 'transferred', leader };
  }
  return term > begunIn || transferTarget === undefined ? { kind: 'aborted' } : undefined;
}
