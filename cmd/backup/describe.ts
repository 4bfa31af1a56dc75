/** Describes backups for people and in JSON. */
import type { ArchiveHeader, GroupLabel } from '../../storage/backup/index.ts';
import { formatTime, formatTimeLeft } from '../../base/format.ts';

type Point = { readonly index: number; readonly time: number; readonly stamp?: number | undefined };

/** Returns the versionstamp of the state after an entry, and its time. */
export function pointToJson({ index, time, stamp = index }: Point): {
  readonly versionstamp: string;
  readonly time: string;
} {
  return { versionstamp: `${stamp.toString(16).padStart(16, '0')}0000`, time: formatTime(time) };
}

export function pointToText(point: Point): string {
  const { versionstamp, time } = pointToJson(point);
  return `${time} (${versionstamp})`;
}

/** Follows a cluster id. */
export function groupToText(group: GroupLabel | undefined): string {
  return group === undefined ? '' : ` (group ${group.name} of ${group.rootId.slice(0, 8)}…)`;
}

export function archiveToJson(
  header: ArchiveHeader,
  encrypted: boolean,
): Readonly<Record<string, unknown>> {
  const { kind, clusterId, clusterVersion } = header;
  const common = {
    kind,
    clusterId,
    clusterVersion,
    savedAt: formatTime(header.savedAt),
    encrypted,
  };
  if (header.kind === 'log')
    return { ...common, from: pointToJson(header.first), to: pointToJson(header.last) };
  const point = pointToJson({ index: header.stamp ?? header.mark.index, time: header.mark.now });
  return {
    ...common,
    database: header.database?.name ?? null,
    ...(header.group && { group: header.group.name }),
    ...point,
  };
}

export function archiveToText(header: ArchiveHeader, isEncrypted: boolean): string {
  const cluster = `cluster ${header.clusterId}${header.kind === 'full' ? groupToText(header.group) : ''}`;
  const how = isEncrypted ? ', encrypted' : '';
  if (header.kind === 'log')
    return `the log of ${cluster} from ${pointToText(header.first)} to ${pointToText(header.last)}${how}`;
  const what = header.database ? `database "${header.database.name}" of ${cluster}` : cluster;
  return `${what} as of ${pointToText({ index: header.stamp ?? header.mark.index, time: header.savedAt })}${how}`;
}

/** `total` is an estimate, so work that goes on never shows as complete. */
export function describeShare(
  done: number,
  total: number,
  remainingMs: number | undefined,
): string {
  const share = `${Math.min(99, Math.floor((100 * done) / Math.max(1, total)))} %`;
  return remainingMs === undefined || done >= total
    ? share
    : `${share}, ${formatTimeLeft(remainingMs)}`;
}
