/** Names of objects have only log indexes, so the versionstamps of the points that a list shows come from headers. */
import {
  BackupError,
  findIntervals,
  lacksPieces,
  type History,
} from '../../storage/backup/index.ts';
import { readHeader, type SourceOptions } from '../../storage/backup/restore/index.ts';
import type { ClusterHistories, ShownHistory } from './describe-repository.ts';

/** The newest of each history. An older point is shown by its log index, which `--at` accepts too. */
const headersMax = 100;

export async function withStamps(
  clusters: readonly ClusterHistories[],
  options: SourceOptions,
): Promise<readonly ClusterHistories[]> {
  const stamped: ClusterHistories[] = [];
  for (const cluster of clusters) {
    const abandoned: ShownHistory[] = [];
    for (const history of cluster.abandoned) abandoned.push(await stampHistory(history, options));
    stamped.push({ ...cluster, current: await stampHistory(cluster.current, options), abandoned });
  }
  return stamped;
}

async function stampHistory(history: History, options: SourceOptions): Promise<ShownHistory> {
  const present = history.objects.filter((object) => !lacksPieces(object));
  const shown = [
    ...present.filter((object) => object.kind === 'full'),
    ...findIntervals(present).flatMap(({ segments }) => segments.slice(-1)),
  ];
  const readable = shown.filter(({ isEncrypted }) => !isEncrypted || options.identities.length > 0);
  const stamps = new Map<string, number | undefined>();
  for (const { name, last } of readable.slice(-headersMax))
    stamps.set(name, await readStamp(name, last.index, options));
  const objects = history.objects.map((object) => {
    const stamp = stamps.get(object.name);
    return stamp === undefined ? object : { ...object, last: { ...object.last, stamp } };
  });
  const unread = shown.filter(({ name }) => stamps.get(name) === undefined);
  return { ...history, objects, indexOnly: unread.map(({ name }) => name) };
}

/** Damage or another key must not fail a list. */
async function readStamp(
  name: string,
  index: number,
  options: SourceOptions,
): Promise<number | undefined> {
  try {
    const header = await readHeader(name, options);
    return (header.kind === 'full' ? header.stamp : header.last.stamp) ?? index;
  } catch (error) {
    if (error instanceof BackupError) return undefined;
    throw error;
  }
}
