/**
 * The one way into the leader's log for a client's write, local or forwarded. The write passes the stages in order, and
 * may wait in each. Admission comes after the last wait, so that no write is appended on an old check of the disks.
 */
import { invariant } from '../../base/invariant.ts';
import type { RaftNode } from '../../raft/index.ts';
import { encodeCommand, type Applied } from '../../storage/index.ts';
import type { KvReads } from '../ports/gateway.ts';
import { WriteGate } from '../usage/write-gate.ts';
import { Admission, type AdmissionDeps } from './admission.ts';
import { EarlyCommits } from './early-commits.ts';
import type { Proposal, Stage } from './proposal.ts';
import { RangeChecker, type RangeCheckerDeps } from './range-checker.ts';
import { TransactionPriorities } from './transaction-priorities.ts';

type IntakeDeps = Omit<AdmissionDeps & RangeCheckerDeps, 'node' | 'state'> & {
  readonly state: KvReads;
  readonly node: () => IntakeNode;
  /** Returns false unless this node leads and takes writes. */
  readonly leads: () => boolean;
};

type IntakeNode = Pick<RaftNode<Applied>, 'proposeIn' | 'fullDisks' | 'isTransferring'> &
  ReturnType<RangeCheckerDeps['node']>;

export class Intake {
  readonly gate: WriteGate;
  readonly #rangeChecker: RangeChecker;
  readonly #stages: readonly Stage[];
  readonly #admission: Admission;
  readonly #deps: IntakeDeps;

  constructor(deps: IntakeDeps) {
    this.#deps = deps;
    this.#admission = new Admission(deps);
    this.#rangeChecker = new RangeChecker(deps, { enter: this.#append });
    const priorities = new TransactionPriorities(deps, this.#rangeChecker);
    const predecessors = new EarlyCommits(deps.clock, priorities);
    this.gate = new WriteGate(deps, predecessors);
    this.#stages = [this.gate, predecessors, priorities, this.#rangeChecker];
  }

  submit(proposal: Proposal): void {
    const { leads, node } = this.#deps;
    if (!leads()) proposal.settle({ kind: 'lost' });
    // The gate would charge each retry of the write to the rate limit.
    else if (node().isTransferring) proposal.settle({ kind: 'refused', reason: 'transferring' });
    else this.gate.enter(proposal);
  }

  onApplied(): void {
    this.#rangeChecker.onApplied();
  }

  /** Afterwards the Raft node has every submitted proposal that is not settled. */
  flush(): void {
    for (const stage of this.#stages) stage.flush();
    // A peer would take a write that still waits for lost and send it again, and both would be applied.
    invariant(
      this.#stages.every(({ isEmpty }) => isEmpty),
      'a proposal still waits after a flush',
    );
  }

  readonly #append = (proposal: Proposal): void => {
    const { node, leads } = this.#deps;
    const { command, bytes, term, user, settle } = proposal;
    if (leads()) {
      const error = this.#admission.admit(command, user);
      if (error === undefined) node().proposeIn(term, bytes ?? encodeCommand(command), settle);
      else settle({ kind: 'declined', error });
    } else settle({ kind: 'lost' });
    proposal.onOrdered?.();
  };
}
