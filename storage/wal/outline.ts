/**
 * A log without its commands: the term and vote, the term of each entry, and the memberships. A copy is stored apart
 * from the segments, so that a node knows exactly what a damaged frame held (W-17).
 */
import { asLogIndex, asTerm } from '../../base/brand.ts';
import { decodeMembership, encodeMembership } from '../../raft/index.ts';
import type { Entry, EntryId, HardState, IndexedMembership } from '../../raft/index.ts';
import type { Batch } from './frame.ts';

/** The stored copy has only the latest. A repair needs those since the state's last checkpoint. */
const STORED_TERMS_MAX = 64;
const STORED_MEMBERSHIPS_MAX = 4;

/** `value` holds from the entry `start` up to the next run. */
type Run<Value> = readonly [start: number, value: Value];

/** Plain data, for JSON. */
export type OutlineFields = {
  readonly hardState: HardState;
  readonly base: EntryId;
  readonly lastIndex: number;
  readonly terms: readonly Run<number>[];
  /** As `encodeMembership` writes them. */
  readonly memberships: readonly Run<string>[];
};

/** A position at which a log can begin. */
export type LogStart = { readonly base: EntryId; readonly membership: IndexedMembership };

/** What a log tells a member that asks for the entries from some index on. */
export type LogPart = {
  /** Consecutive from that index; none if the log has no intact entry there. */
  readonly entries: readonly Entry[];
  readonly committed: EntryId;
  readonly last: EntryId;
  /** Present if that index is compacted. */
  readonly start: LogStart | undefined;
};

export class LogOutline {
  hardState: HardState;
  #base: EntryId;
  #lastIndex: number;
  #terms: Run<number>[];
  #memberships: Run<string>[];

  constructor(fields: OutlineFields) {
    const { term, votedFor, commitIndex } = fields.hardState;
    this.hardState = { term, votedFor, commitIndex };
    this.#base = fields.base;
    this.#lastIndex = fields.lastIndex;
    this.#terms = [...fields.terms];
    this.#memberships = [...fields.memberships];
  }

  get base(): EntryId {
    return this.#base;
  }

  get last(): EntryId {
    return this.findId(this.#lastIndex) ?? this.#base;
  }

  get lastIndex(): number {
    return this.#lastIndex;
  }

  get memberships(): readonly IndexedMembership[] {
    return this.#memberships.map(membershipOf);
  }

  get stored(): OutlineFields {
    return {
      hardState: this.hardState,
      base: this.#base,
      lastIndex: this.#lastIndex,
      terms: this.#terms.slice(-STORED_TERMS_MAX),
      memberships: this.#memberships.slice(-STORED_MEMBERSHIPS_MAX),
    };
  }

  /** Returns undefined outside the log, and before the terms that were stored. */
  findId(index: number): EntryId | undefined {
    if (index === this.#base.index) return this.#base;
    if (index < this.#base.index || index > this.#lastIndex) return undefined;
    const run = runAt(this.#terms, index);
    return run && { index: asLogIndex(index), term: asTerm(run[1]) };
  }

  /** True if `findStart` has a result, which costs more. */
  canStartAt(index: number): boolean {
    return (
      this.#membershipAt(index) !== undefined &&
      this.findId(index) !== undefined &&
      this.findId(Math.min(index + 1, this.#lastIndex)) !== undefined
    );
  }

  findStart(index: number): LogStart | undefined {
    const [base, run] = [this.findId(index), this.#membershipAt(index)];
    return base && run && this.canStartAt(index)
      ? { base, membership: membershipOf(run) }
      : undefined;
  }

  /** `entries` begin at `index`. */
  partOf(index: number, entries: readonly Entry[]): LogPart {
    return {
      entries,
      committed: this.findId(this.hardState.commitIndex) ?? this.#base,
      last: this.last,
      start: index <= this.#base.index ? this.findStart(this.#base.index) : undefined,
    };
  }

  applyBatch({ hardState, truncateFrom, entries }: Batch): void {
    this.hardState = hardState ?? this.hardState;
    if (truncateFrom !== undefined) this.truncate(truncateFrom);
    for (const { index, term, kind, command } of entries) {
      if (this.#terms.at(-1)?.[1] !== term) this.#terms.push([index, term]);
      if (kind === 'config') this.#memberships.push([index, new TextDecoder().decode(command)]);
      this.#lastIndex = index;
    }
  }

  /** Drops the entries from `index` on. */
  truncate(index: number): void {
    this.#lastIndex = Math.min(this.#lastIndex, index - 1);
    this.#terms = this.#terms.filter(([start]) => start < index);
    this.#memberships = this.#memberships.filter(([start]) => start < index);
  }

  /** Drops the entries up to `base`, and with `isRebase` all others too. */
  moveBase({ base, membership, isRebase }: LogStart & { readonly isRebase: boolean }): void {
    if (isRebase) {
      this.truncate(0);
      this.#lastIndex = base.index;
    }
    const inForce = runAt(this.#terms, base.index);
    this.#base = base;
    this.#terms = this.#terms.filter((run) => run === inForce || run[0] > base.index);
    // A stored copy may lack memberships between the base and its oldest.
    if ((this.#memberships[0]?.[0] ?? 0) > base.index) return;
    this.#memberships = [
      membershipRun(membership),
      ...this.#memberships.filter(([start]) => start > base.index),
    ];
  }

  /** A marker needs a membership even at index 0. Any will do there, because entry 1 replaces it. */
  #membershipAt(index: number): Run<string> | undefined {
    const [oldest] = this.#memberships;
    return index === 0 ? oldest && [0, oldest[1]] : runAt(this.#memberships, index);
  }
}

export function membershipRun({ index, membership }: IndexedMembership): Run<string> {
  return [index, new TextDecoder().decode(encodeMembership(membership))];
}

function membershipOf([index, text]: Run<string>): IndexedMembership {
  return { index: asLogIndex(index), membership: decodeMembership(Buffer.from(text)) };
}

function runAt<Value>(runs: readonly Run<Value>[], index: number): Run<Value> | undefined {
  return runs.findLast(([start]) => start <= index);
}
