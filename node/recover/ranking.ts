/**
 * Decides what a recovery keeps. Any entry of the most advanced log may have been acknowledged, so all of it is kept,
 * on top of a state that it continues. States hold only committed entries, so that of any survivor may serve.
 */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex, NodeId, Term, WallMs } from '../../base/brand.ts';
import type { EntryId, Membership } from '../../raft/index.ts';

/** An entry and its time; no time if it is not known. */
export type Position = EntryId & {
  readonly at: WallMs | undefined;
  /** For a state: the index in its versionstamp, if that differs. */
  readonly stamp?: number;
};

export type RankedLog = {
  readonly base: EntryId;
  readonly last: Position;
  /** May lag behind what was committed. */
  readonly commitIndex: LogIndex;
  readonly membership: Membership | undefined;
  readonly termAt: (index: LogIndex) => Term | undefined;
};

/** What the ranking needs of a survivor. A log or state that cannot be trusted is undefined. */
export type Ranked = {
  readonly nodeId: NodeId;
  readonly log: RankedLog | undefined;
  readonly state: Position | undefined;
};

/** One way to build the new state. */
export type Source<Survivor extends Ranked> = {
  /** The survivor that becomes the first member. */
  readonly chosen: Survivor;
  /** The survivor whose state is the start; undefined to start from nothing. */
  readonly stateOf: Survivor | undefined;
  /** True if the log of `chosen` is applied to that state. */
  readonly appliesLog: boolean;
  readonly last: Position;
  /** The last of the kept entries that a survivor knows to be committed. */
  readonly committedIndex: LogIndex;
};

/** Returns undefined if no survivor has usable data. */
export function chooseSource<Survivor extends Ranked>(
  survivors: readonly Survivor[],
): Source<Survivor> | undefined {
  const committed = survivors.flatMap((survivor) => committedEntries(survivor));
  const highest = (holds: (entry: EntryId) => boolean): LogIndex =>
    asLogIndex(Math.max(0, ...committed.filter(holds).map(({ index }) => index)));
  const sources: Source<Survivor>[] = [];
  for (const chosen of survivors) {
    const { log, state } = chosen;
    if (log !== undefined) {
      const holds = ({ index, term }: EntryId): boolean => log.termAt(index) === term;
      const stateOf = [chosen, ...survivors].find(
        (each) => each.state !== undefined && holds(each.state),
      );
      if (stateOf !== undefined || log.base.index === 0) {
        sources.push({
          chosen,
          stateOf,
          appliesLog: true,
          last: log.last,
          committedIndex: highest(holds),
        });
      }
    }
    if (state !== undefined) {
      sources.push({
        chosen,
        stateOf: chosen,
        appliesLog: false,
        last: state,
        committedIndex: state.index,
      });
    }
  }
  return sources.filter(({ last }) => last.index > 0).toSorted(byRank)[0];
}

/**
 * Raft's order, by last term and then last index (E-6). What is known to be committed comes first: without a majority
 * to vote, a log of a later term may lack a committed entry (Raft §5.4.2).
 */
function byRank(a: Source<Ranked>, b: Source<Ranked>): number {
  const rank = ({
    committedIndex,
    last,
    appliesLog,
    chosen,
    stateOf,
  }: Source<Ranked>): readonly number[] => [
    committedIndex,
    last.term,
    last.index,
    Number(appliesLog),
    Number(stateOf === chosen),
    Number(chosen.log?.membership?.voters.includes(chosen.nodeId) === true),
  ];
  const other = rank(a);
  return (
    rank(b)
      .map((value, at) => value - (other[at] ?? 0))
      .find((difference) => difference !== 0) ?? 0
  );
}

function committedEntries({ log, state }: Ranked): readonly EntryId[] {
  const term = log?.termAt(log.commitIndex);
  return [
    ...(state === undefined ? [] : [state]),
    ...(log === undefined ? [] : [log.base]),
    ...(log === undefined || term === undefined ? [] : [{ index: log.commitIndex, term }]),
  ];
}

/** Returns true if `ids` are a majority of the voters, and of the outgoing voters during a change. */
export function isMajority(
  { voters, votersOld = voters }: Membership,
  ids: readonly NodeId[],
): boolean {
  return [voters, votersOld].every(
    (set) => 2 * set.filter((id) => ids.includes(id)).length > set.length,
  );
}
