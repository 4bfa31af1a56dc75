/** A client's write on its way into the leader's log, and the stages in which it may wait. intake.ts joins the stages. */
import type { MonotonicMs, Term } from '../../base/brand.ts';
import type { KvorumError } from '../../base/errors.ts';
import type { ProposalOutcome } from '../../raft/index.ts';
import type { Applied, ClientCommand } from '../../storage/index.ts';
import type { Rivalry } from '../ports/gateway.ts';

/** `declined`: the command was not appended, and the client gets the error. */
export type IntakeOutcome =
  | ProposalOutcome<Applied>
  | { readonly kind: 'declined'; readonly error: KvorumError };

export type Proposal = {
  readonly command: ClientCommand;
  /** The command as a peer has encoded it, if the command is forwarded and unchanged. */
  readonly bytes: Uint8Array | undefined;
  /** The only term in which the command may be appended. */
  readonly term: Term;
  readonly user: string | undefined;
  /** A forwarded write does not carry its deadline. */
  readonly deadline: MonotonicMs | undefined;
  readonly rivalry: Rivalry | undefined;
  /** Called once. A stage that must learn the outcome wraps this function. */
  settle: (outcome: IntakeOutcome) => void;
  /** True if the commit has got priority, and so holds back its rivals. */
  hasPriority?: boolean;
  /** Called when no later commit can overtake this one any more. */
  onOrdered?: () => void;
};

export type Next = Pick<Stage, 'enter'>;

export type Stage = {
  /** Either passes the proposal to the next stage or settles it: at once, or after a wait. */
  enter(proposal: Proposal): void;
  /** Ends every wait before it returns. */
  flush(): void;
  /** True if no proposal waits. */
  readonly isEmpty: boolean;
};
