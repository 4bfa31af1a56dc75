/** Finds the archives for a restore, or explains what can be restored instead. */
import { BackupError, listRepository } from '../../../backup/index.ts';
import type { Interval, Location, RepositoryObject, RestorePlan } from '../../../backup/index.ts';
import {
  openFullArchive,
  planGoal,
  sourceOfArchive,
  sourceOfPlan,
} from '../../../backup/restore/index.ts';
import type { Goal, RestoreSource, SourceOptions } from '../../../backup/restore/index.ts';
import { UsageError } from '../errors.ts';
import { formatTime } from '../kv/expiry-syntax.ts';
import { pointToJson, pointToText } from './describe.ts';

export type Choice = {
  readonly goal: Goal;
  /** A cluster id, or its beginning. */
  readonly cluster: string | undefined;
  /** Backups of only this database may be used too. */
  readonly database: string | undefined;
};

export async function findSource(
  location: Location,
  choice: Choice,
  options: SourceOptions,
): Promise<RestoreSource> {
  if (location.kind === 'archive') return await openOne(location.name, choice, options);
  const objects = chooseCluster(await listRepository(location.store), choice, options);
  const { plan, intervals } = planGoal(objects, choice.goal, choice.database);
  if (plan !== undefined) {
    if (choice.goal.kind === 'end') requireEnd(plan, objects);
    return sourceOfPlan(plan, options);
  }
  if (intervals.length > 0) throw outside(choice.goal, intervals);
  const names = objects.flatMap((each) => (each.kind === 'full' ? (each.database ?? []) : []));
  const others = [...new Set(names)].join(', ');
  throw new BackupError(
    'NOT_FOUND',
    others === ''
      ? `${location.store.locate('')} holds no full backup`
      : `${location.store.locate('')} holds only backups of single databases (${others}); choose one with --db, and restore it with --as`,
  );
}

/** Throws if the repository has later commits that cannot be reached, so that an older state never passes for the newest. */
function requireEnd({ full, segments }: RestorePlan, objects: readonly RepositoryObject[]): void {
  const { last } = segments.at(-1) ?? full;
  if (!objects.some((each) => each.kind === 'log' && each.last.index > last.index)) return;
  throw new BackupError(
    'NOT_FOUND',
    `the backup has later commits, but the segment after ${pointToText(last)} is missing. To restore up to there, pass --at ${pointToJson(last).versionstamp}`,
  );
}

async function openOne(
  name: string,
  choice: Choice,
  options: SourceOptions,
): Promise<RestoreSource> {
  const archive = await openFullArchive(name, options);
  const { clusterId, mark, savedAt } = archive.header;
  const last = { index: mark.index, time: mark.now };
  const place = { name, bytes: 0, isEncrypted: archive.isEncrypted, database: undefined };
  try {
    const objects = chooseCluster(
      [{ kind: 'full', isContinuous: false, clusterId, last, savedAt, ...place }],
      choice,
      options,
    );
    const { plan, intervals } = planGoal(objects, choice.goal);
    if (plan === undefined) throw outside(choice.goal, intervals);
    return sourceOfArchive(archive);
  } catch (error) {
    await archive.close();
    throw error;
  }
}

function chooseCluster(
  objects: readonly RepositoryObject[],
  { cluster = '' }: Choice,
  { store }: SourceOptions,
): readonly RepositoryObject[] {
  const chosen = objects.filter(({ clusterId }) => clusterId.startsWith(cluster.toLowerCase()));
  const count = new Set(chosen.map(({ clusterId }) => clusterId)).size;
  if (count === 1 || objects.length === 0) return chosen;
  const newest = new Map<string, number>();
  for (const { clusterId, last } of objects)
    newest.set(clusterId, Math.max(newest.get(clusterId) ?? 0, last.time));
  const lines = [...newest].map(([id, time]) => `\n  ${id}, up to ${formatTime(time)}`).join('');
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
  return new BackupError(
    'NOT_FOUND',
    `the backup does not cover ${point}. Omit --at for its newest point, or choose one in:${lines.join('')}`,
  );
}
