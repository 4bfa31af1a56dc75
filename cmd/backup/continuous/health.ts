/** Finds what `backup verify` cannot see in the bytes: a continuous backup that fails, has stalled, or has a gap. */
import { resolve } from 'node:path';
import { formatTime } from '../../../base/format.ts';
import { folderOf, isContinuousFull, isUrl } from '../../../storage/backup/index.ts';
import type { Repository } from '../../../storage/backup/index.ts';
import type { BackupContext } from '../context.ts';
import { groupToText } from '../describe.ts';
import { describeGaps, type ClusterHistories } from '../describe-repository.ts';
import { findNodes, type GroupNodes } from './nodes.ts';

/** The leader renews the watermark every minute. The rest is for an election, a slow store and another clock. */
const silentMsMax = 3 * 60_000;
/** A cluster that is restored or recovered from another begins further ahead than this (node/seed.ts). */
const successorLeadMin = 2 ** 31;

export type Subject = {
  readonly location: string;
  readonly repository: Repository;
  readonly clusters: readonly ClusterHistories[];
  /** The wall time before the repository was listed. */
  readonly listedAtMs: number;
  /** The user named no source, so only the running cluster's backup is in question. */
  readonly isOwn: boolean;
  /** The cluster ids of the groups that were removed. */
  readonly removed: ReadonlySet<string>;
};

export async function findLapses(
  subject: Subject,
  context: BackupContext,
): Promise<readonly string[]> {
  const { location, clusters, isOwn, removed } = subject;
  const continuous = clusters.filter(({ current }) => current.objects.some(isContinuousFull));
  if (continuous.length === 0 && !isOwn) return [];
  // A named source can be verified where no cluster runs.
  const live = await findNodes(context).catch((error: unknown) => {
    if (isOwn) throw error;
    return [];
  });
  const reported = live
    .filter(({ backup }) => backup !== undefined && (isOwn || isSamePlace(backup.target, location)))
    .flatMap((group) => describeReport(group, clusters));
  const stored = continuous.flatMap((cluster) => {
    const group = live.find(({ newest }) => newest?.clusterId === cluster.clusterId);
    const isPast =
      (isOwn && live.every(({ newest }) => newest !== undefined)) ||
      removed.has(cluster.clusterId) ||
      continuous.some((other) => succeeds(other, cluster, subject));
    // No retention runs for a cluster that has ended, so its lapses would fail the check for ever.
    if (group === undefined && isPast) return [];
    const isOff = group !== undefined && group.backup === undefined;
    return [...describeGaps(cluster), ...(isOff ? [] : describeStall(cluster, subject))];
  });
  return [...reported, ...stored];
}

function describeReport(
  { name, backup, newest }: GroupNodes,
  clusters: readonly ClusterHistories[],
): readonly string[] {
  const own = `the backup${name === '' ? '' : ` of group ${name}`}`;
  if (backup?.problem !== undefined)
    return [`${own} fails since ${formatTime(backup.problem.sinceMs)}: ${backup.problem.message}`];
  if (backup?.gaps.some(({ until }) => until === undefined) === true)
    return [`${own} has a gap until a full backup has finished`];
  if (clusters.some(({ clusterId }) => clusterId === newest?.clusterId)) return [];
  return [`${own} restores nothing until a full backup has finished`];
}

function describeStall(cluster: ClusterHistories, subject: Subject): readonly string[] {
  const folder = watermarksOf(cluster);
  const endMs = endOf(cluster, subject);
  const isDue = subject.repository.heartbeats?.has(folder) === true;
  if (!isDue || subject.listedAtMs - endMs <= silentMsMax) return [];
  return [
    `the backup of cluster ${cluster.clusterId}${groupToText(cluster.group)} ends at ${formatTime(endMs)}, but was not stopped. If that cluster no longer backs up here, delete the folder ${folder}`,
  ];
}

/** Returns true if `later` looks restored or recovered from `earlier`. */
function succeeds(later: ClusterHistories, earlier: ClusterHistories, subject: Subject): boolean {
  const first = later.current.objects.filter((each) => each.kind === 'full').find(isContinuousFull);
  const lastIndex = earlier.current.objects.reduce((end, { last }) => Math.max(end, last.index), 0);
  return (
    first !== undefined &&
    (later.group?.number ?? 0) === (earlier.group?.number ?? 0) &&
    first.last.index > lastIndex + successorLeadMin &&
    first.savedAt >= endOf(earlier, subject)
  );
}

/** Under constant load the log advances, but may never catch up enough for a watermark. */
function endOf(cluster: ClusterHistories, { repository }: Subject): number {
  return cluster.current.objects.reduce(
    (end, { kind, last }) => (kind === 'log' ? Math.max(end, last.time) : end),
    repository.heartbeats?.get(watermarksOf(cluster)) ?? 0,
  );
}

function watermarksOf({ clusterId, current: { number } }: ClusterHistories): string {
  return folderOf({ clusterId, history: number > 1 ? number : undefined }, 'watermark');
}

function isSamePlace(target: string, location: string): boolean {
  return target === (isUrl(location) ? location.replace(/\/+$/, '') : resolve(location));
}
