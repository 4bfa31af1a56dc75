/** Builds the state that has one database at a point, from the backup of the group that owned it then (Z-11). */
import { formatTime } from '../../../base/format.ts';
import {
  BackupError,
  byCluster,
  findHistories,
  findIntervals,
} from '../../../storage/backup/index.ts';
import type { Repository, RepositoryObject } from '../../../storage/backup/index.ts';
import {
  chooseOwner,
  covers,
  findDoubt,
  findSpans,
  findStamp,
  hasOneLog,
  isBeyondLog,
  numberOfDatabase,
  oneForEachGroup,
  sight,
  sourceOfPlan,
  withNewestDirectory,
} from '../../../storage/backup/restore/index.ts';
import type {
  Folder,
  Goal,
  RestoredState,
  SourceOptions,
} from '../../../storage/backup/restore/index.ts';
import { withRefusal } from '../../common/errors.ts';
import { chooseCluster, chooseHistory, findInRepository } from './source.ts';
import type { Choice, FoundSource } from './source.ts';

export type OwnerSearch = {
  readonly repository: Repository;
  readonly choice: Choice & { readonly database: string };
  readonly reading: SourceOptions;
  /** The cluster ids of the running groups, and of the one that has the database now. */
  readonly live: { readonly all: readonly string[]; readonly owner: string | undefined };
  /** Replaces the files of the state before, which must be closed. */
  readonly build: (source: FoundSource, goal: Goal) => Promise<RestoredState>;
};

type StampSearch = Omit<OwnerSearch, 'choice' | 'live'> & { readonly choice: Choice };

type Seen = ReturnType<typeof sight> & { readonly folder: Folder };

export async function buildOwnerState(search: OwnerSearch): Promise<RestoredState> {
  const { repository, choice, reading, build } = search;
  const { goal, database } = choice;
  const folders = findFolders(search);
  if (goal.kind === 'versionstamp') {
    const hasOffset = (folder: Folder): boolean =>
      repository.groups.has(folder.clusterId) || isBeyondLog(goal, folder);
    if (folders.some(hasOffset)) return await findVersionstamp(folders, goal, search);
  } else if (folders.length > 1)
    return await findMoment(oneForEachGroup(folders, choice, search.live.all), search);
  const state = await build(await findInRepository(repository, choice, reading), goal);
  const { machine } = state;
  const number = numberOfDatabase(machine, database);
  if (goal.kind !== 'versionstamp' || number === undefined || hasOneLog(machine, number))
    return await requireOwner(state, choice);
  await machine.close();
  return await findVersionstamp(folders, goal, search);
}

/** Builds the state of a whole group. */
export async function buildGroupState(search: StampSearch): Promise<RestoredState> {
  const { repository, choice, reading, build } = search;
  const { goal } = choice;
  if (goal.kind === 'versionstamp') {
    const histories = findHistories(chooseCluster(repository, choice, reading), repository.starts);
    const folder = { intervals: findIntervals(chooseHistory(histories, choice).objects) };
    if (isBeyondLog(goal, folder)) return await findVersionstamp([folder], goal, search);
  }
  return await build(await findInRepository(repository, choice, reading), goal);
}

/** For a state that was not chosen among all groups. Closes it if it is refused. */
export async function requireOwner(
  state: RestoredState,
  { database: name, goal }: OwnerSearch['choice'],
): Promise<RestoredState> {
  const { machine } = state;
  const { directory } = machine.catalog;
  const mismatch = findDoubt(machine, name, goal);
  if (mismatch === undefined) return state;
  const group = directory.groups.get(directory.ownNumber)?.name ?? 'g1';
  await machine.close();
  throw withRefusal(
    new BackupError(
      'NOT_FOUND',
      mismatch === 'another point'
        ? `the backup does not cover that versionstamp of "${name}"; omit --at`
        : `group ${group} did not own the database "${name}" at that point; restore from a repository with all groups, without --group`,
    ),
    mismatch === 'another point' ? undefined : { reason: 'OTHER_GROUP' },
  );
}

/** Returns the folders of all groups of one cluster, unless the user has chosen a group or a history. */
export function findFolders({ repository, choice, reading }: OwnerSearch): readonly Folder[] {
  const { objects: all, groups, starts } = repository;
  const rootOf = ({ clusterId }: RepositoryObject): string =>
    groups.get(clusterId)?.rootId ?? clusterId;
  const roots = new Set(
    all
      .filter(({ clusterId }) => clusterId.startsWith(choice.cluster?.toLowerCase() ?? ''))
      .map(rootOf),
  );
  const isWhole = roots.size === 1 && (choice.group ?? choice.history) === undefined;
  const chosen = isWhole
    ? all.filter((object) => roots.has(rootOf(object)))
    : chooseCluster(repository, choice, reading);
  return Array.from(byCluster(chosen), ([clusterId, own]) => {
    const { objects } = chooseHistory(findHistories(own, starts), choice);
    return {
      number: 0,
      name: 'g1',
      ...groups.get(clusterId),
      clusterId,
      objects,
      intervals: findIntervals(objects, choice.database),
    };
  });
}

/** Begins with the present owner, and follows the directory. Reads all groups only if none is certainly the owner. */
async function findMoment(folders: readonly Folder[], search: OwnerSearch): Promise<RestoredState> {
  const {
    choice: { goal, database },
    live,
  } = search;
  const left = new Set(folders);
  const seen: Seen[] = [];
  const failures: BackupError[] = [];
  for (;;) {
    const hint = withNewestDirectory(seen)?.location?.group ?? 0;
    const rest = [...left];
    const folder =
      rest.find(({ clusterId }) => clusterId === live.owner) ??
      rest.find(({ number }) => number === hint) ??
      rest[0];
    if (folder === undefined) break;
    left.delete(folder);
    const state = await noting(failures, buildMoment(folder, search));
    if (state === undefined) continue;
    const isCurrent = goal.kind === 'time' ? covers(folder, goal) : folder.clusterId === live.owner;
    const sighting = {
      ...sight(state, database, { group: folder.number, isCovered: covers(folder, goal) }),
      folder,
    };
    if (isCurrent && chooseOwner([sighting]) !== undefined) return state;
    seen.push(sighting);
    await state.machine.close();
  }
  if (failures[0] !== undefined) throw failures[0];
  const owner = chooseOwner(seen);
  if (owner === undefined) throw new BackupError('NOT_FOUND', explainMissing(seen, database));
  return await buildMoment(owner.folder, search);
}

/** If the folder does not cover the moment, builds its last state before it. */
async function buildMoment(
  folder: Folder,
  { repository, choice, reading, build }: OwnerSearch,
): Promise<RestoredState> {
  let { goal } = choice;
  if (goal.kind === 'time') {
    const { time } = goal;
    const end = folder.intervals.findLast(({ first }) => first.time <= time)?.last.time ?? time;
    if (!covers(folder, goal)) goal = { kind: 'time', time: end };
  }
  return await build(
    await findInRepository(repository, { ...choice, goal, cluster: folder.clusterId }, reading),
    goal,
  );
}

function explainMissing(seen: readonly Seen[], name: string): string {
  const newest = withNewestDirectory(seen);
  if (newest === undefined) return 'the backup does not cover that point; see kvorum backup list';
  if (newest.location === undefined) return `at that point the backup has no database "${name}"`;
  const times = seen.map(({ held: { state, sealedMs }, time }) =>
    state === 'owned' || state === 'leaving' ? time : sealedMs - 1,
  );
  const last = Math.max(...times);
  const advice =
    last > 0
      ? `For its last state before, pass --at ${formatTime(last)}`
      : 'See kvorum backup list';
  return `the backup does not cover the database "${name}" at that point; it was last known in group ${newest.ownerName}. ${advice}`;
}

/**
 * Only a replay shows the offsets of versionstamps to a group's log (N-10, Z-6). So this replays from each full backup up to the next,
 * the newest first, until an owner reaches the versionstamp.
 */
async function findVersionstamp(
  folders: readonly Pick<Folder, 'intervals'>[],
  goal: Extract<Goal, { readonly kind: 'versionstamp' }>,
  { repository: { store }, choice: { database }, reading, build }: StampSearch,
): Promise<RestoredState> {
  const failures: BackupError[] = [];
  /** By an interval's segments: the goal's log index, once a later state has shown it; and the end of a damaged span. */
  const [located, unread] = [new Map<unknown, number>(), new Map<unknown, number>()];
  for (const { full, segments: all, end } of findSpans(folders)) {
    const indexMax = located.get(all) ?? goal.index;
    if (full.last.index > indexMax) continue;
    const endIndex = unread.get(all) ?? end.index;
    const segments = all.filter(
      ({ first, last }) =>
        last.index > full.last.index && first.index <= Math.min(endIndex, indexMax + 1),
    );
    const warnings = unread.has(all)
      ? [`${failures.at(-1)?.message ?? ''}. Using another full backup and the log instead`]
      : [];
    const source = { ...sourceOfPlan({ full, segments }, { ...reading, store }), warnings };
    unread.set(all, endIndex);
    const state = await noting(failures, build(source, { ...goal, stampOf: { database } }));
    if (state === undefined) continue;
    unread.delete(all);
    const { machine, versionstamp } = state;
    // The last entry may be applied in part.
    const whole = Number.parseInt(versionstamp.slice(0, 16), 16);
    const index = findStamp(machine, goal.index, database);
    if (index === whole && (goal.order === 0 || whole < endIndex)) return state;
    if (index !== undefined && index < whole) located.set(all, index);
    await machine.close();
  }
  const advice =
    database === undefined
      ? '; see kvorum backup list. For a commit of a database that was imported, restored or moved, pass a time'
      : ` of the database "${database}"; pass one of its own, or a time`;
  throw (
    failures[0] ??
    new BackupError('NOT_FOUND', `the backup does not cover that versionstamp${advice}`)
  );
}

/** Damage in one group's backup must not hide another's. */
async function noting(
  failures: BackupError[],
  building: Promise<RestoredState>,
): Promise<RestoredState | undefined> {
  return await building.catch((error: unknown) => {
    if (!(error instanceof BackupError)) throw error;
    failures.push(error);
    return undefined;
  });
}
