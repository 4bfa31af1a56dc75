/** Finds a database that the end of the backup lacks, or has only as a stand-in (Z-20). */
import { formatTime } from '../../../base/format.ts';
import { BackupError } from '../../../storage/backup/index.ts';
import {
  findSpans,
  isStandIn,
  numberOfDatabase,
  sourceOfPlan,
  stepwise,
} from '../../../storage/backup/restore/index.ts';
import type { RestoredState, Span } from '../../../storage/backup/restore/index.ts';
import {
  acquiredIn,
  isServed,
  measureDatabase,
  type KvStateMachine,
} from '../../../storage/index.ts';
import { UsageError, withRefusal } from '../../common/errors.ts';
import { buildOwnerState, findFolders, type OwnerSearch } from './owner.ts';
import { findInRepository } from './source.ts';

type HistorySearch = OwnerSearch & {
  /** No group of the running cluster serves a database of this name. */
  readonly isGone: boolean;
  readonly warn: (text: string) => void;
};

/** The last entry of a span after which its group served the database. */
type Moment = {
  readonly span: Span;
  readonly index: number;
  readonly database: number;
  readonly ownedEpoch: number;
  readonly untilMs: number;
  /** Undefined if the span ends first. */
  readonly end?: 'dropped' | 'moved';
};

export async function buildDatabaseState(search: HistorySearch): Promise<RestoredState> {
  const { goal, database: name } = search.choice;
  if (goal.kind !== 'end') return await buildOwnerState(search);
  const state = await buildNewest(search);
  const { machine, time } = state;
  const database = numberOfDatabase(machine, name);
  if (database === undefined) return state;
  const { writes, messages } = machine.usage.countsOf(database);
  const isUnused = writes + messages === 0;
  const isForced = isStandIn(machine, database);
  const isRecreated =
    isUnused && database !== 0 && (await measureDatabase(machine, database)) === 0;
  if (!isForced && !isRecreated) return state;
  const slot = machine.catalog.slots.of(database);
  await machine.close();
  const earlier = await findLastMoment(
    search,
    (other, number) => !isStandIn(other, number) && other.catalog.slots.of(number) !== slot,
  );
  if (earlier === undefined) return await buildNewest(search);
  if (isForced && isUnused) return await buildMoment(earlier, search);
  throw withRefusal(
    new UsageError(
      `the backup has two histories of "${name}", because the database began again empty. For the data from before, pass --at ${formatTime(earlier.untilMs)}. For only what was written since, pass --at ${formatTime(time)}`,
    ),
    { reason: 'TWO_HISTORIES', time: formatTime(earlier.untilMs) },
  );
}

async function buildNewest(search: HistorySearch): Promise<RestoredState> {
  if (!search.isGone) return await buildOwnerState(search);
  try {
    const state = await buildOwnerState(search);
    if (numberOfDatabase(state.machine, search.choice.database) !== undefined) return state;
    await state.machine.close();
  } catch (error) {
    if (!(error instanceof BackupError) || error.code !== 'NOT_FOUND') throw error;
  }
  const last = await findLastMoment(search, () => true);
  // The end of the backup explains best what is missing.
  return await (last === undefined ? buildOwnerState(search) : buildMoment(last, search));
}

type Accept = (machine: KvStateMachine, database: number) => boolean;

/** Replays the spans of all groups, newest first, until no span can have a later moment. */
async function findLastMoment(search: HistorySearch, accept: Accept): Promise<Moment | undefined> {
  let last: Moment | undefined;
  for (const span of findSpans(findFolders(search))) {
    if (last !== undefined && span.end.time < last.untilMs) break;
    const found = await searchSpan(span, search, accept);
    if (found !== undefined && (last === undefined || isLater(found, last))) last = found;
  }
  return last;
}

/** A group that was set back may have served an older copy at a later time (Z-16). */
function isLater(one: Moment, other: Moment): boolean {
  // A backup of one database has no epochs.
  const haveEpochs = (one.span.full.database ?? other.span.full.database) === undefined;
  const lead =
    haveEpochs && one.database === other.database ? one.ownedEpoch - other.ownedEpoch : 0;
  return (lead || one.untilMs - other.untilMs) > 0;
}

async function searchSpan(
  span: Span,
  search: HistorySearch,
  accept: Accept,
): Promise<Moment | undefined> {
  let last: Moment | undefined;
  const state = await replaySpan(span, span.end.index, search, (machine) => {
    const { directory } = machine.catalog;
    const database = numberOfDatabase(machine, search.choice.database);
    if (database !== undefined && directory.serves(database) && accept(machine, database)) {
      const ownedEpoch = acquiredIn(directory.ownershipOf(database));
      last = { span, index: machine.lastApplied, database, ownedEpoch, untilMs: span.end.time };
    } else if (last !== undefined && last.end === undefined) {
      const hasMoved = database === last.database && !isServed(directory.ownershipOf(database));
      last = { ...last, untilMs: machine.now - 1, end: hasMoved ? 'moved' : 'dropped' };
    }
  });
  await state.machine.close();
  return last;
}

async function buildMoment(
  { span, index, untilMs, end }: Moment,
  search: HistorySearch,
): Promise<RestoredState> {
  const { repository, choice, reading, warn } = search;
  const time = formatTime(untilMs);
  if (end === 'moved')
    throw withRefusal(
      new BackupError(
        'NOT_FOUND',
        `the database "${choice.database}" moved to a group whose backup lacks it. For its last state before, pass --at ${time}`,
      ),
      { reason: 'MOVED_AWAY', time },
    );
  // This refuses a log that goes on after a missing segment.
  if (end === undefined)
    await findInRepository(repository, { ...choice, cluster: span.full.clusterId }, reading);
  warn(`the backup has the data of "${choice.database}" until ${time}, so that moment is restored`);
  return await replaySpan(span, index, search);
}

async function replaySpan(
  { full, segments: all }: Span,
  lastIndex: number,
  { reading, build }: HistorySearch,
  onState?: (machine: KvStateMachine) => void,
): Promise<RestoredState> {
  const segments = all.filter(
    ({ first, last }) => last.index > full.last.index && first.index <= lastIndex,
  );
  const source = stepwise(sourceOfPlan({ full, segments }, reading), { lastIndex, onState });
  return await build(source, { kind: 'end' });
}
