/** Finds the archives for a restore, or explains what can be restored instead. */
import { formatTime } from '../../../base/format.ts';
import { BackupError, findHistories, latestTimeOf } from '../../../storage/backup/index.ts';
import type {
  Histories,
  History,
  Interval,
  Repository,
  RepositoryObject,
  RestorePlan,
} from '../../../storage/backup/index.ts';
import {
  findClockLead,
  findRecentEnd,
  openFullArchive,
  planGoal,
  sourceOfArchive,
  sourceOfPlan,
} from '../../../storage/backup/restore/index.ts';
import type { Goal, RestoreSource, SourceOptions } from '../../../storage/backup/restore/index.ts';
import { refusalOf, UsageError, withRefusal } from '../../common/errors.ts';
import { groupToText, pointToJson, pointToText } from '../describe.ts';

export type Choice = {
  readonly goal: Goal;
  /** A cluster id, or its beginning. */
  readonly cluster: string | undefined;
  readonly group?: string | undefined;
  /** The number of a history. Defaults to the current one. */
  readonly history?: string | undefined;
  /** Backups of only this database may be used too. */
  readonly database: string | undefined;
};

export type FoundSource = RestoreSource & {
  readonly warnings?: readonly string[];
  /** Present if the backup is known to be complete only up to this time, shortly before the goal. */
  readonly completeUntil?: number | undefined;
  /** Returns a way to the same point without the archive being read, which has this damage. Throws if there is none. */
  readonly fallBack?: (damage: BackupError) => FoundSource;
};

export async function findInRepository(
  repository: Repository,
  given: Choice,
  options: SourceOptions,
): Promise<FoundSource> {
  const { store, starts, groups } = repository;
  const own = chooseCluster(repository, given, options);
  const choice = { ...given, group: groups.get(own[0]?.clusterId ?? '')?.name };
  const histories = findHistories(own, starts);
  const { objects } = chooseHistory(histories, choice);
  const warnings: string[] = [];
  if (choice.history === undefined && histories.abandoned.length > 0)
    warnings.push(
      `the cluster was put back to an earlier state, so this is history ${histories.current.number}; choose another with --history:${listHistories(histories)}`,
    );
  const { goal } = choice;
  const reading = { ...options, store };
  const lead = goal.kind === 'time' ? await findClockLead(objects, goal.time, reading) : undefined;
  if (lead !== undefined)
    warnings.push(
      `a node's clock was ahead, so commits made before that moment may carry times up to ${formatTime(lead)}, and are then left out. To include them, pass --at with a versionstamp`,
    );
  // One time must serve for all groups, whose backups end at different moments.
  const completeUntil =
    goal.kind === 'time' && choice.group !== undefined
      ? findRecentEnd(objects, goal.time, choice.database)
      : undefined;
  if (completeUntil !== undefined)
    warnings.push(
      `the backup of group ${choice.group ?? ''} is known to be complete only up to ${formatTime(completeUntil)}. If the group was idle from then on, nothing is missing; if its backup lagged, its later writes are lost`,
    );
  const reached: Goal = completeUntil === undefined ? goal : { kind: 'time', time: completeUntil };
  try {
    return {
      ...planSource(objects, { ...choice, goal: reached }, reading),
      warnings,
      completeUntil,
    };
  } catch (error) {
    if (!(error instanceof BackupError)) throw error;
    const message = [error.message, ...warnings].join('\n');
    throw withRefusal(new BackupError(error.code, message), refusalOf(error));
  }
}

export function chooseHistory(histories: Histories, { history }: Choice): History {
  const { current, abandoned } = histories;
  if (history === undefined) return current;
  const chosen = [current, ...abandoned].find(({ number }) => String(number) === history);
  if (chosen !== undefined) return chosen;
  throw new UsageError(
    `--history: there is no history "${history}", only:${listHistories(histories)}`,
  );
}

function listHistories({ current, abandoned }: Histories): string {
  const lines = [current, ...abandoned].map(({ number, objects }) => {
    const end = objects.length === 0 ? 'empty' : `up to ${formatTime(latestTimeOf(objects))}`;
    return `\n  ${number}, ${number === current.number ? 'current' : 'abandoned'}, ${end}`;
  });
  return lines.join('');
}

function planSource(
  objects: readonly RepositoryObject[],
  choice: Choice,
  options: SourceOptions,
): FoundSource {
  const { plan, intervals } = planGoal(objects, choice.goal, choice.database);
  if (plan !== undefined) {
    if (choice.goal.kind === 'end') requireEnd(plan, objects, choice);
    return withFallback(plan, objects, choice, options);
  }
  if (intervals.length > 0) throw outside(choice.goal, intervals);
  const names = objects.flatMap((each) => (each.kind === 'full' ? (each.database ?? []) : []));
  const others = [...new Set(names)].join(', ');
  throw new BackupError(
    'NOT_FOUND',
    others === ''
      ? `${options.store.locate('')} holds no full backup`
      : `${options.store.locate('')} holds only backups of single databases (${others}); choose one with --db, and restore it with --as`,
  );
}

function withFallback(
  plan: RestorePlan,
  objects: readonly RepositoryObject[],
  choice: Choice,
  options: SourceOptions,
): FoundSource {
  let reading: RepositoryObject = plan.full;
  const onObject = (object: RepositoryObject): void => {
    reading = object;
  };
  const fallBack = (damage: BackupError): FoundSource => {
    const { goal, database } = choice;
    const others = objects.filter((object) => object !== reading);
    const { plan: next, intervals } = planGoal(others, goal, database);
    if (next !== undefined && (goal.kind !== 'end' || endOf(next).index === endOf(plan).index))
      return withFallback(next, others, choice, options);
    const earlier = intervals.findLast(({ last }) => last.index <= endOf(plan).index)?.last;
    if (earlier === undefined) throw damage;
    throw withRefusal(
      new BackupError(
        damage.code,
        `${damage.message}. Without it, the backup reaches ${pointToText(earlier)}. To restore up to there, pass --at ${nameOf(earlier, choice)}`,
      ),
      { reason: 'LOG_BROKEN', time: formatTime(earlier.time) },
    );
  };
  return { ...sourceOfPlan(plan, { ...options, onObject }), fallBack };
}

/** A group's versionstamps are not those of a database that has moved there. */
function nameOf(point: RepositoryObject['last'], { group, database }: Choice): string {
  return pointToJson(point)[
    group === undefined || database === undefined ? 'versionstamp' : 'time'
  ];
}

function endOf({ full, segments }: RestorePlan): RepositoryObject['last'] {
  return (segments.at(-1) ?? full).last;
}

/** Throws if the repository has later commits that cannot be reached, so that an older state never passes for the newest. */
function requireEnd(plan: RestorePlan, objects: readonly RepositoryObject[], choice: Choice): void {
  const last = endOf(plan);
  if (!objects.some((each) => each.kind === 'log' && each.last.index > last.index)) return;
  throw withRefusal(
    new BackupError(
      'NOT_FOUND',
      `the backup has later commits, but the segment after ${pointToText(last)} is missing. To restore up to there, pass --at ${nameOf(last, choice)}`,
    ),
    { reason: 'LOG_BROKEN', time: formatTime(last.time) },
  );
}

export async function openOne(
  name: string,
  choice: Choice,
  options: SourceOptions,
): Promise<RestoreSource> {
  if (choice.history !== undefined)
    throw new UsageError('--history needs a repository, not a single backup');
  const archive = await openFullArchive(name, options);
  const { clusterId, mark, savedAt, group, stamp } = archive.header;
  const last = { index: mark.index, time: mark.now, stamp };
  const place = { name, bytes: 0, isEncrypted: archive.isEncrypted, database: undefined };
  try {
    const objects = chooseCluster(
      {
        objects: [{ kind: 'full', isContinuous: false, clusterId, last, savedAt, ...place }],
        groups: new Map(group && [[clusterId, group]]),
      },
      choice,
      options,
    );
    const { goal } = choice;
    const isItsStamp = goal.kind === 'versionstamp' && goal.index === stamp;
    const { plan, intervals } = planGoal(
      objects,
      isItsStamp ? { ...goal, index: mark.index } : goal,
    );
    if (plan === undefined) throw outside(choice.goal, intervals);
    return sourceOfArchive(archive);
  } catch (error) {
    await archive.close();
    throw error;
  }
}

export function chooseCluster(
  { objects, groups }: Pick<Repository, 'objects' | 'groups'>,
  { cluster = '', group }: Choice,
  { store }: SourceOptions,
): readonly RepositoryObject[] {
  const chosen = objects.filter(
    ({ clusterId }) =>
      clusterId.startsWith(cluster.toLowerCase()) &&
      (group === undefined || group === (groups.get(clusterId)?.name ?? 'g1')),
  );
  const count = new Set(chosen.map(({ clusterId }) => clusterId)).size;
  if (count === 1 || objects.length === 0) return chosen;
  const newest = new Map<string, number>();
  for (const { clusterId, last } of objects)
    newest.set(clusterId, Math.max(newest.get(clusterId) ?? 0, last.time));
  // After a restore, whoever takes the first id must not get the data from before that restore.
  const lines = [...newest]
    .toSorted((a, b) => (groups.size > 0 ? 0 : b[1] - a[1]))
    .map(([id, time]) => `\n  ${id}${groupToText(groups.get(id))}, up to ${formatTime(time)}`)
    .join('');
  if (count === 0 && group !== undefined)
    throw new UsageError(`--group: there is no such backup of group ${group}, only:${lines}`);
  if (
    new Set(chosen.map(({ clusterId }) => groups.get(clusterId)?.rootId ?? clusterId)).size === 1 &&
    group === undefined
  )
    throw new UsageError(
      `${store.locate('')} holds backups of several groups, and each needs its own restore; choose one with --group:${lines}`,
    );
  throw new UsageError(
    count === 0
      ? `--cluster: there is no backup of cluster ${cluster}, only of:${lines}`
      : `${store.locate('')} holds backups of several clusters; choose one with --cluster:${lines}`,
  );
}

function outside(goal: Goal, intervals: readonly Interval[]): BackupError {
  const lines = intervals.map(
    ({ first, last }) => `\n  from ${pointToText(first)} to ${pointToText(last)}`,
  );
  const point = goal.kind === 'time' ? formatTime(goal.time) : 'that versionstamp';
  const error = new BackupError(
    'NOT_FOUND',
    `the backup does not cover ${point}. Omit --at for its newest point, or choose one in:${lines.join('')}`,
  );
  if (goal.kind !== 'time' || intervals.length === 0) return error;
  const starts = intervals.map(({ first }) => first.time).filter((time) => time > goal.time);
  const end = Math.max(...intervals.map(({ last }) => last.time));
  return withRefusal(
    error,
    starts.length > 0
      ? { reason: 'BEFORE_PERIOD', time: formatTime(Math.min(...starts)) }
      : { reason: 'AFTER_END', time: formatTime(end) },
  );
}
