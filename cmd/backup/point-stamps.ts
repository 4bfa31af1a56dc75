/** Names of objects have only log indexes, so the versionstamps of the points that a list shows come from headers. */
import { BackupError, findIntervals, type History } from '../../storage/backup/index.ts';
import { readHeader, type SourceOptions } from '../../storage/backup/restore/index.ts';
import type { ClusterHistories } from './describe-repository.ts';

/** The newest of each history. An older point is shown by its log index, which `--at` accepts too. */
const headersMax = 100;

export async function withStamps(
  clusters: readonly ClusterHistories[],
  options: SourceOptions,
): Promise<readonly ClusterHistories[]> {
  const stamped: ClusterHistories[] = [];
  for (const cluster of clusters) {
    const abandoned: History[] = [];
    for (const history of cluster.abandoned) abandoned.push(await stampHistory(history, options));
    stamped.push({ ...cluster, current: await stampHistory(cluster.current, options), abandoned });
  }
  return stamped;
}

async function stampHistory(history: History, options: SourceOptions): Promise<History> {
  const shown = [
    ...history.objects.filter((object) => object.kind === 'full'),
    ...findIntervals(history.objects).flatMap(({ segments }) => segments.slice(-1)),
  ].filter(({ isEncrypted }) => !isEncrypted || options.identities.length > 0);
  const stamps = new Map<string, number | undefined>();
  for (const { name } of shown.slice(-headersMax)) stamps.set(name, await readStamp(name, options));
  const objects = history.objects.map((object) => {
    const stamp = stamps.get(object.name);
    return stamp === undefined ? object : { ...object, last: { ...object.last, stamp } };
  });
  return { ...history, objects };
}

/** Damage or another key must not fail a list. */
async function readStamp(name: string, options: SourceOptions): Promise<number | undefined> {
  try {
    const header = await readHeader(name, options);
    return header.kind === 'full' ? header.stamp : header.last.stamp;
  } catch (error) {
    if (error instanceof BackupError) return undefined;
    throw error;
  }
}
