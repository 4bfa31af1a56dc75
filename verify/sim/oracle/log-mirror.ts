/**
 * Tracks what one node's log must contain: the batches that the node issued, and those reported durable. After a crash,
 * recovery must find every durable batch, then a prefix of the in-flight ones, each whole (P-4). This checks durability
 * against the disk itself (I-6).
 */
import type { Entry, HardState, LogWrite } from '../../../raft/index.ts';
import type { FoundLog } from '../node/probe.ts';

export type Stored = Pick<Entry, 'index' | 'term' | 'crc'>;
type MayLack = (entry: Stored) => boolean;
type Vote = Pick<HardState, 'term' | 'votedFor'>;

export class LogMirror {
  /** By index minus one. */
  #issued: Stored[];
  #durable: Stored[];
  #durableVote: Vote;
  #inFlight: LogWrite[] = [];

  /** Starts with the log that bootstrap writes. */
  constructor(first: readonly Stored[], vote: Vote) {
    this.#issued = [...first];
    this.#durable = [...first];
    this.#durableVote = vote;
  }

  issuedAt(index: number): Stored | undefined {
    return this.#issued[index - 1];
  }

  durableAt(index: number): Stored | undefined {
    return this.#durable[index - 1];
  }

  /** Index and term are 0 for an empty log. */
  get lastIssuedId(): { readonly index: number; readonly term: number } {
    const index = this.#issued.length;
    return { index, term: this.#issued[index - 1]?.term ?? 0 };
  }

  /** The last durable entry that no in-flight write truncates. */
  get lastKept(): Stored | undefined {
    const kept = this.#inFlight.map(({ truncateFrom }) => (truncateFrom ?? Infinity) - 1);
    return this.durableAt(Math.min(this.#durable.length, ...kept));
  }

  get durableVote(): Vote {
    return this.#durableVote;
  }

  get lastIssued(): number {
    return this.#issued.length;
  }

  get lastDurable(): number {
    return this.#durable.length;
  }

  issue(write: LogWrite): void {
    applyTo(this.#issued, write);
    this.#inFlight.push(write);
  }

  done(write: LogWrite): void {
    // Batches become durable in the order in which they were issued.
    for (;;) {
      const next = this.#inFlight.shift();
      if (next === undefined) return;
      applyTo(this.#durable, next);
      this.#durableVote = next.hardState ?? this.#durableVote;
      if (next === write) return;
    }
  }

  /** Replaces the log with `committed`, the entries that an installed snapshot covers. */
  rebase(committed: readonly Stored[]): void {
    this.#issued = [...committed];
    this.#durable = [...committed];
  }

  /**
   * Returns what is wrong with the recovered log, if anything, and adopts that log. `committed` has the committed
   * entries up to the log's base, because a snapshot install may have emptied the log. The log may end
   * before an entry for which `mayLack` is true.
   */
  recover(
    found: FoundLog,
    committed: readonly Stored[],
    mayLack: MayLack = () => false,
  ): string | undefined {
    const isRebased =
      found.lastIndex === found.base.index &&
      // The old entry at the base, if any, was not the committed one.
      this.#durable[found.base.index - 1]?.term !== found.base.term &&
      found.base.index === committed.length &&
      found.base.term === committed.at(-1)?.term;
    if (isRebased) {
      const problem = lostVote(this.#durableVote, found);
      this.rebase(committed);
      this.#durableVote = found.hardState ?? this.#durableVote;
      this.#inFlight = [];
      return problem;
    }
    const stored = [...this.#durable];
    let vote = this.#durableVote;
    let problem = findMismatch(stored, vote, found, mayLack);
    for (const write of this.#inFlight) {
      if (problem === undefined) break;
      applyTo(stored, write);
      vote = write.hardState ?? vote;
      if (findMismatch(stored, vote, found, mayLack) === undefined) problem = undefined;
    }
    this.#inFlight = [];
    this.#durable = stored.slice(0, found.lastIndex);
    this.#issued = [...this.#durable];
    this.#durableVote = found.hardState ?? this.#durableVote;
    return problem;
  }
}

function applyTo(log: Stored[], write: LogWrite): void {
  if (write.truncateFrom !== undefined) log.length = Math.min(log.length, write.truncateFrom - 1);
  for (const { index, term, crc } of write.entries) log[index - 1] = { index, term, crc };
}

function findMismatch(
  stored: readonly Stored[],
  vote: Vote,
  found: FoundLog,
  mayLack: MayLack,
): string | undefined {
  const lacked = stored[found.lastIndex];
  if (lacked === undefined ? found.lastIndex !== stored.length : !mayLack(lacked)) {
    return `the log ends at ${found.lastIndex}, but was durable up to ${stored.length}`;
  }
  for (let index = found.firstIndex; index <= found.lastIndex; index += 1) {
    const term = stored[index - 1]?.term;
    if (found.termAt(index) !== term) {
      return `entry ${index} has term ${found.termAt(index)}, but was durable with term ${term}`;
    }
  }
  return found.hardState?.term === vote.term ? lostVote(vote, found) : describeVotes(vote, found);
}

/** Describes a lost vote. A later term is allowed, because a snapshot install may raise the term. */
function lostVote(vote: Vote, found: FoundLog): string | undefined {
  const { term = 0, votedFor } = found.hardState ?? {};
  const isKept = term === vote.term ? votedFor === vote.votedFor : term > vote.term;
  return isKept ? undefined : describeVotes(vote, found);
}

function describeVotes(vote: Vote, { hardState }: FoundLog): string {
  return (
    `the vote is for ${hardState?.votedFor} in term ${hardState?.term}, ` +
    `but ${vote.votedFor} in term ${vote.term} was durable`
  );
}
