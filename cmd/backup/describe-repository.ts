/** Describes what a repository holds and can restore, for people and in JSON. */
import type { ClusterId } from '../../base/brand.ts';
import { formatBytes, formatTime, longCountOf } from '../../base/format.ts';
import { findIntervals, lacksPieces } from '../../storage/backup/index.ts';
import type { GroupLabel, History, Interval } from '../../storage/backup/index.ts';
import { formatTable } from '../common/output.ts';
import type { BackupContext } from './context.ts';
import { groupToText, pointToJson, pointToText } from './describe.ts';

export type Result = { readonly text: string; readonly json: object };
export type ShownHistory = History & {
  /** The objects whose header was not read, so that a log index stands in for their versionstamp. */
  readonly indexOnly?: readonly string[];
};
export type ClusterHistories = {
  readonly current: ShownHistory;
  readonly abandoned: readonly ShownHistory[];
  readonly clusterId: ClusterId;
  readonly group: GroupLabel | undefined;
};

export function describeRepository(
  location: string,
  all: readonly ClusterHistories[],
  context: BackupContext,
): Result {
  const clusters = all.map((cluster) => describeCluster(cluster, context));
  return {
    text: clusters.map(({ text }) => text).join('\n\n') || `${location} holds no backup`,
    json: { location, clusters: clusters.map(({ json }) => json) },
  };
}

/** Names the gaps that failures have left in the current history. An abandoned history no longer changes. */
export function describeGaps({ clusterId, group, current }: ClusterHistories): readonly string[] {
  return current.objects
    .filter((object) => object.kind === 'gap')
    .map((gap) => `${gapToText(gap)} in cluster ${clusterId}${groupToText(group)}`);
}

function gapToText({ first, last }: Pick<Interval, 'first' | 'last'>): string {
  return `gap: from ${pointToText(first)} to ${pointToText(last)}`;
}

function describeCluster(
  { clusterId, group, current, abandoned }: ClusterHistories,
  context: BackupContext,
): Result {
  const title = `cluster ${clusterId}${groupToText(group)}`;
  const own = describeHistory(
    abandoned.length === 0 ? title : `${title}, history ${current.number}`,
    current,
    context,
  );
  const others = abandoned.map((history) =>
    describeHistory(
      `${title}, abandoned history (restore it with --history ${history.number})`,
      history,
      context,
    ),
  );
  return {
    text: [own, ...others].map(({ text }) => text).join('\n\n'),
    json: {
      clusterId,
      ...(group && { group: group.name, rootId: group.rootId }),
      ...own.json,
      abandoned: others.map(({ json }) => json),
    },
  };
}

function describeHistory(
  title: string,
  { number, objects: listed, indexOnly = [] }: ShownHistory,
  { options }: BackupContext,
): Result {
  const objects = listed.filter((object) => !lacksPieces(object));
  const incomplete = listed.filter(lacksPieces).map(({ name }) => name);
  const fulls = objects
    .filter((object) => object.kind === 'full')
    .map(({ name, bytes, last, savedAt, database, isEncrypted }) => ({
      name,
      bytes,
      savedAt: formatTime(savedAt),
      encrypted: isEncrypted,
      database: database ?? null,
      ...pointToJson(last),
    }));
  const segments = objects.filter((object) => object.kind === 'log');
  const log = {
    segments: segments.length,
    bytes: segments.reduce((sum, { bytes }) => sum + bytes, 0),
  };
  const gaps = objects.filter((object) => object.kind === 'gap');
  const intervals = findIntervals(objects, options.database);
  const rows = fulls.map(({ savedAt, versionstamp, database, bytes, encrypted }) => [
    savedAt,
    versionstamp,
    database ?? '(all)',
    formatBytes(bytes),
    encrypted ? 'yes' : 'no',
  ]);
  const lines = [
    title,
    formatTable(['SAVED', 'VERSIONSTAMP', 'DATABASE', 'SIZE', 'ENCRYPTED'], rows, options),
    ...(log.segments > 0
      ? [`log: ${longCountOf(log.segments, 'segment')}, ${formatBytes(log.bytes)}`]
      : []),
    ...intervals
      .filter((interval) => interval.segments.length > 0)
      .map(
        ({ first, last }) =>
          `restorable: any point from ${pointToText(first)} to ${pointToText(last)}`,
      ),
    ...describeBreaks(objects),
    ...incomplete.map((name) => `not restorable, because a piece is missing: ${name}`),
    ...(indexOnly.length > 0 ? [describeIndexOnly(listed, indexOnly)] : []),
  ];
  const toJson = ({ first, last }: (typeof gaps | typeof intervals)[number]): object => ({
    from: pointToJson(first),
    to: pointToJson(last),
  });
  return {
    text: lines.join('\n'),
    json: {
      history: number,
      fulls,
      log,
      restorable: intervals.map(toJson),
      gaps: gaps.map(toJson),
      ...(incomplete.length > 0 && { incomplete }),
      ...(indexOnly.length > 0 && { indexOnly }),
    },
  };
}

function describeIndexOnly(objects: History['objects'], names: readonly string[]): string {
  const unread = new Set(names);
  const isEncrypted = objects.some(
    (object) => unread.has(object.name) && object.kind !== 'gap' && object.isEncrypted,
  );
  const cause = isEncrypted ? 'without its key (--identity), an encrypted' : 'an old or unreadable';
  return `note: ${cause} backup shows a log index in place of its versionstamp. --at accepts that index, but the versionstamps of its commits may be higher`;
}

/** Continuous backup records no gap for the time in which it was off. */
function describeBreaks(objects: History['objects']): readonly string[] {
  const gaps = objects.filter((object) => object.kind === 'gap');
  const continuous = findIntervals(objects).filter(({ fulls }) =>
    fulls.some((full) => full.isContinuous),
  );
  const unrecorded = continuous.flatMap(({ last: from }, position) => {
    const to = continuous[position + 1]?.first;
    if (
      to === undefined ||
      gaps.some(({ first, last }) => first.index <= from.index + 1 && last.index >= to.index)
    )
      return [];
    return `no log: from ${pointToText(from)} to ${pointToText(to)}`;
  });
  return [...gaps.map(gapToText), ...unrecorded];
}
