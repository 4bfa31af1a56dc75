/** `backup list` and `backup verify`. Neither needs a cluster. */
import {
  BackupError,
  byCluster,
  findIntervals,
  listRepository,
  openArchive,
  verifyArchive,
  verifyRepository,
} from '../../../backup/index.ts';
import type { ArchiveHeader, Location, RepositoryObject, Store } from '../../../backup/index.ts';
import { exitCodes } from '../../exit-codes.ts';
import { formatBytes } from '../../../doctor/index.ts';
import { formatTime } from '../kv/expiry-syntax.ts';
import { formatTable } from '../output.ts';
import type { BackupContext } from './context.ts';
import { archiveToJson, archiveToText, counted, pointToJson, pointToText } from './describe.ts';
import { openSource, readIdentities, untilAborted } from './inputs.ts';
import { Progress } from './progress.ts';

const problemsShownMax = 20;

type Result = { readonly text: string; readonly json: unknown };
type Inspect = (
  source: Location,
  identities: readonly string[],
  context: BackupContext,
) => Promise<Result>;

/** Opens the source, and prints what `inspect` finds. */
export async function inspectBackup(
  context: BackupContext,
  {
    source: text,
    identity = [],
  }: { readonly source: string; readonly identity?: readonly string[] },
  inspect: Inspect,
): Promise<number> {
  const identities = await readIdentities(identity, context.io);
  const source = await openSource(text, context.io);
  try {
    const result = await untilAborted(inspect(source, identities, context), context.signal);
    await context.output.printResult(result.text, result.json);
    return exitCodes.done;
  } finally {
    source.store.close();
  }
}

export const verify: Inspect = async (source, identities, context) => {
  const { store } = source;
  const { database } = context.options;
  const progress = new Progress('verifying', context);
  const options = { identities, onRead: progress.add };
  try {
    if (source.kind === 'archive') {
      const location = store.locate(source.name);
      const { header, isEncrypted, count } = await verifyArchive(store, source.name, options);
      requireDatabase(location, header, database);
      const items =
        header.kind === 'full' ? counted(count, 'record') : counted(count, 'entry', 'entries');
      return {
        text: `${location} is intact: ${archiveToText(header, isEncrypted)}; ${items}, ${formatBytes(progress.bytes)}`,
        json: { location, bytes: progress.bytes, count, ...archiveToJson(header, isEncrypted) },
      };
    }
    const location = store.locate('');
    const objects = await listObjects(store, database);
    if (objects.length === 0) throw new BackupError('NOT_FOUND', `${location} holds no backup`);
    const problems = await verifyRepository(store, objects, options);
    if (problems.length > 0) {
      const lines = problems.slice(0, problemsShownMax).map((problem) => `\n  ${problem}`);
      throw new BackupError(
        'CORRUPTION',
        `${location} has ${counted(problems.length, 'problem')}:${lines.join('')}`,
      );
    }
    const { text, json } = describeRepository(location, objects, context);
    return { text: `${text}\n\n${location} is intact: ${formatBytes(progress.bytes)}`, json };
  } finally {
    progress.clear();
  }
};

export const list: Inspect = async (source, identities, context) => {
  const { store } = source;
  const { database } = context.options;
  if (source.kind === 'repository')
    return describeRepository(store.locate(''), await listObjects(store, database), context);
  const location = store.locate(source.name);
  const archive = await openArchive(store.get(source.name), { name: location, identities });
  await archive.close();
  const { header, isEncrypted } = archive;
  requireDatabase(location, header, database);
  return {
    text: archiveToText(header, isEncrypted),
    json: { location, ...archiveToJson(header, isEncrypted) },
  };
};

function requireDatabase(
  location: string,
  header: ArchiveHeader,
  database: string | undefined,
): void {
  const only = header.kind === 'full' ? header.database?.name : undefined;
  if (only === undefined || database === undefined || only === database) return;
  throw new BackupError('NOT_FOUND', `${location} holds only the database "${only}"`);
}

/** With `database`, leaves out the backups of only another one. */
async function listObjects(
  store: Store,
  database: string | undefined,
): Promise<readonly RepositoryObject[]> {
  const objects = await listRepository(store);
  if (database === undefined) return objects;
  return objects.filter(
    (object) => object.kind !== 'full' || (object.database ?? database) === database,
  );
}

function describeRepository(
  location: string,
  objects: readonly RepositoryObject[],
  context: BackupContext,
): Result {
  const clusters = [...byCluster(objects)].map(([id, own]) => describeCluster(id, own, context));
  return {
    text: clusters.map(({ text }) => text).join('\n\n') || `${location} holds no backup`,
    json: { location, clusters: clusters.map(({ json }) => json) },
  };
}

function describeCluster(
  clusterId: string,
  objects: readonly RepositoryObject[],
  { options }: BackupContext,
): Result {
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
    `cluster ${clusterId}`,
    formatTable(['SAVED', 'VERSIONSTAMP', 'DATABASE', 'SIZE', 'ENCRYPTED'], rows, options),
    ...(log.segments > 0
      ? [`log: ${counted(log.segments, 'segment')}, ${formatBytes(log.bytes)}`]
      : []),
    ...intervals
      .filter((interval) => interval.segments.length > 0)
      .map(
        ({ first, last }) =>
          `restorable: any point from ${pointToText(first)} to ${pointToText(last)}`,
      ),
    ...gaps.map(({ first, last }) => `gap: from ${pointToText(first)} to ${pointToText(last)}`),
  ];
  const toJson = ({ first, last }: (typeof gaps | typeof intervals)[number]): object => ({
    from: pointToJson(first),
    to: pointToJson(last),
  });
  return {
    text: lines.join('\n'),
    json: { clusterId, fulls, log, restorable: intervals.map(toJson), gaps: gaps.map(toJson) },
  };
}
