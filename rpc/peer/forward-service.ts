/**
 * The leader's side of a Forward stream: proposes a peer's commands and returns their outcomes as they become known.
 * Each command gets exactly one outcome while its stream is open.
 */
import type { Term } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { EntryId } from '../../raft/index.ts';
import { takeBatch } from './channel.ts';
import { encodeForwardAcceptance, encodeForwardOutcomes } from './codec/forward-codec.ts';
import type { NumberedCommand, NumberedOutcome } from './codec/forward-codec.ts';
import type { ForwardOutcome, Rivalry } from '../../service/index.ts';

/** Limit on one peer's undecided commands. The client enforces the same limit, so a correct peer never exceeds it. */
const undecidedMax = 20_000;

/** Proposes a command if this node leads in `term`. Must not reject: a rejection ends the process. */
export type Propose = (
  term: Term,
  command: Uint8Array,
  user: string | undefined,
  rivalry?: Rivalry,
) => Promise<ForwardOutcome>;

export type ForwardSessionDeps = {
  readonly clock: Clock;
  /** See `RaftNode.logEnd`. */
  readonly logEnd: () => Promise<EntryId | undefined>;
  readonly propose: Propose;
  /** Sends one message to the peer. */
  readonly write: (bytes: Uint8Array) => void;
};

/** One accepted Forward stream. */
export class ForwardSession {
  readonly #deps: ForwardSessionDeps;
  #outcomes: NumberedOutcome[] = [];
  #undecided = 0;
  #flushing = false;
  #closed = false;

  constructor(deps: ForwardSessionDeps) {
    this.#deps = deps;
    void this.#accept();
  }

  receive(commands: readonly NumberedCommand[]): void {
    if (this.#closed) return;
    for (const command of commands) {
      if (this.#undecided >= undecidedMax) {
        const message = 'too many forwarded commands are undecided';
        this.#respond(command.id, { kind: 'refused', code: 'OVERLOADED', message });
        continue;
      }
      this.#undecided += 1;
      void this.#propose(command);
    }
  }

  /** Drops all further commands and outcomes. Called when the stream ends or its peer opens a newer one. */
  close(): void {
    this.#closed = true;
    this.#outcomes = [];
  }

  async #accept(): Promise<void> {
    const logEnd = await this.#deps.logEnd();
    if (!this.#closed) this.#deps.write(encodeForwardAcceptance(logEnd));
  }

  async #propose({ id, term, command, user, rivalry }: NumberedCommand): Promise<void> {
    const outcome = await this.#deps.propose(term, command, user, rivalry);
    this.#undecided -= 1;
    this.#respond(id, outcome);
  }

  #respond(id: number, outcome: ForwardOutcome): void {
    if (this.#closed) return;
    this.#outcomes.push({ id, outcome });
    if (this.#flushing) return;
    this.#flushing = true;
    this.#deps.clock.soon(() => {
      this.#flushing = false;
      this.#flush();
    });
  }

  /** Sends the outcomes of one event-loop turn. */
  #flush(): void {
    const outcomes = this.#outcomes;
    this.#outcomes = [];
    while (outcomes.length > 0)
      this.#deps.write(encodeForwardOutcomes(takeBatch(outcomes, sizeOf)));
  }
}

/** Results are usually small, but only their commands bound them. */
function sizeOf({ outcome }: NumberedOutcome): number {
  return outcome.kind === 'result' ? outcome.bytes.length : 0;
}
