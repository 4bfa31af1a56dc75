/** `backup list` and `backup verify`. With a source, neither needs a cluster. */
import { formatBytes, longCountOf } from '../../base/format.ts';
import {
  BackupError,
  byCluster,
  findHistories,
  openArchive,
  readRepository,
  readStored,
  verifyArchive,
  verifyRepository,
} from '../../storage/backup/index.ts';
import type { ArchiveHeader, Location, Repository } from '../../storage/backup/index.ts';
import {
  openFullArchive,
  readHeader,
  type SourceOptions,
  rehearse,
  sourceOfArchive,
} from '../../storage/backup/restore/index.ts';
import { exitCodes } from '../exit-codes.ts';
import type { BackupContext } from './context.ts';
import { findLapses } from './continuous/health.ts';
import { archiveToJson, archiveToText } from './describe.ts';
import { describeRepository } from './describe-repository.ts';
import type { ClusterHistories, Result } from './describe-repository.ts';
import { UsageError } from '../common/errors.ts';
import { findSource } from './find-source.ts';
import { openSource, readIdentities, untilAborted } from './inputs.ts';
import { ByteProgress } from './progress.ts';
import { withStamps } from './point-stamps.ts';
import { withPatientReads } from './store-outage.ts';

const problemsShownMax = 20;

export type InspectOptions = {
  readonly identity?: readonly string[];
  readonly replay?: boolean;
  readonly nightly?: boolean;
};

type Inspect = (
  source: Location,
  how: {
    readonly identities: readonly string[];
    readonly replay: boolean;
    readonly isOwn: boolean;
  },
  context: BackupContext,
) => Promise<Result>;

/** Opens the source, and prints what `inspect` finds. */
export async function inspectBackup(
  context: BackupContext,
  given: string | undefined,
  { identity = [], replay = false }: InspectOptions,
  inspect: Inspect,
): Promise<number> {
  const text = given ?? (await findSource(context));
  if (replay && text === '-')
    throw new UsageError('--replay reads the backup twice, so it needs a file or a repository');
  const identities = await readIdentities(identity, context.io);
  const source = await openSource(text, context.io);
  try {
    const work = inspect(source, { identities, replay, isOwn: given === undefined }, context);
    // A replay ends by itself, and must remove its files first.
    const result = await (replay ? work : untilAborted(work, context.signal));
    await context.output.printResult(result.text, result.json);
    return exitCodes.done;
  } finally {
    source.store.close();
  }
}

export const verify: Inspect = async (source, { identities, replay, isOwn }, context) => {
  const { database } = context.options;
  const progress = new ByteProgress('verifying', context);
  const store = withPatientReads(source.store, context, progress.warn);
  const { signal } = context;
  const options = { identities, signal, onRead: progress.add };
  const replayHash = replay
    ? (await import('./replay-hash.ts')).replayInScratch(context)
    : undefined;
  const replayed = replay ? ', replayed' : '';
  try {
    if (source.kind === 'archive') {
      const location = store.locate(source.name);
      const { header, isEncrypted, count } = await verifyArchive(store, source.name, {
        ...options,
        onSize: progress.expect,
      });
      requireDatabase(location, header, database);
      await replayHash?.(
        sourceOfArchive(await openFullArchive(source.name, { store, identities, signal })),
        { kind: 'end' },
      );
      const items =
        header.kind === 'full' ? longCountOf(count, 'record') : longCountOf(count, 'entry');
      return {
        text: `${location} is intact: ${archiveToText(header, isEncrypted)}; ${items}, ${formatBytes(progress.bytes)}${replayed}`,
        json: { location, bytes: progress.bytes, count, ...archiveToJson(header, isEncrypted) },
      };
    }
    const location = store.locate('');
    const listedAtMs = context.clock.wall();
    const repository = await readRepository(store);
    const clusters = clustersOf(repository, database);
    if (clusters.length === 0) throw new BackupError('NOT_FOUND', `${location} holds no backup`);
    const all = clusters.flatMap(({ current, abandoned }) => [current, ...abandoned]);
    progress.expect(
      all.flatMap(({ objects }) => objects).reduce((sum, { bytes }) => sum + bytes, 0),
    );
    let problems: readonly string[] = [];
    for (const { clusterId, current, abandoned } of clusters) {
      if (current.objects.length === 0)
        problems = [
          ...problems,
          `history ${current.number} of cluster ${clusterId} has no full backup`,
        ];
      for (const { objects } of [current, ...abandoned]) {
        let found = await verifyRepository(repository.store, objects, options);
        if (replayHash !== undefined && found.length === 0)
          found = await rehearse(
            objects,
            { store: repository.store, identities, signal },
            replayHash,
          );
        problems = [...problems, ...found];
      }
    }
    // One group's folder may be verified alone.
    const groups =
      problems.length === 0 && repository.store === store
        ? await checkGroups(repository, { store, identities, signal })
        : undefined;
    requireNone(groups?.problems ?? problems, location);
    const stamped = await withStamps(clusters, { store: repository.store, identities, signal });
    const removed = groups?.removed ?? new Set();
    const subject = { location, repository, clusters: stamped, listedAtMs, isOwn, removed };
    requireNone(await findLapses(subject, context), location);
    const { text, json } = describeRepository(location, stamped, context);
    return {
      text: `${text}\n\n${location} is intact: ${formatBytes(progress.bytes)}${replayed}`,
      json,
    };
  } finally {
    progress.clear();
  }
};

export const list: Inspect = async (source, { identities }, context) => {
  const store = withPatientReads(source.store, context, (text) =>
    context.io.writeError(`warning: ${text}\n`),
  );
  const { database } = context.options;
  if (source.kind === 'repository') {
    const repository = await readRepository(store);
    const reading = { store: repository.store, identities, signal: context.signal };
    const clusters = await withStamps(clustersOf(repository, database), reading);
    const { text, json } = describeRepository(store.locate(''), clusters, context);
    const { unfinished = [] } = repository;
    return {
      text: [text, ...unfinished.map((name) => `unfinished: ${name}`)].join('\n'),
      json: unfinished.length > 0 ? { ...json, unfinished } : json,
    };
  }
  const location = store.locate(source.name);
  const archive = await openArchive(readStored(store, source.name), { name: location, identities });
  await archive.close();
  const { header, isEncrypted } = archive;
  requireDatabase(location, header, database);
  return {
    text: archiveToText(header, isEncrypted),
    json: { location, ...archiveToJson(header, isEncrypted) },
  };
};

function requireNone(problems: readonly string[], location: string): void {
  if (problems.length === 0) return;
  const lines = problems.slice(0, problemsShownMax).map((problem) => `\n  ${problem}`);
  throw new BackupError(
    'CORRUPTION',
    `${location} has ${longCountOf(problems.length, 'problem')}:${lines.join('')}`,
  );
}

/** The newest full backup of a cluster names its groups, and each must have one. `removed` has the cluster ids of former groups. */
async function checkGroups(
  { objects, groups }: Repository,
  options: SourceOptions,
): Promise<{ readonly problems: readonly string[]; readonly removed: ReadonlySet<string> }> {
  const fulls = objects
    .filter((object) => object.kind === 'full')
    .filter(({ database }) => database === undefined)
    .toSorted((a, b) => b.savedAt - a.savedAt);
  const problems: string[] = [];
  const removed = new Set<string>();
  for (const rootId of new Set(Array.from(groups.values(), (group) => group.rootId))) {
    const own = fulls.filter(({ clusterId }) => groups.get(clusterId)?.rootId === rootId);
    const header = own[0] && (await readHeader(own[0].name, options));
    if (header?.kind !== 'full') continue;
    for (const [number, name] of header.group?.names.entries() ?? [])
      if (name !== '' && !own.some(({ clusterId }) => groups.get(clusterId)?.number === number))
        problems.push(`group ${name} of cluster ${rootId} has no full backup`);
    for (const [clusterId, group] of groups)
      if (group.rootId === rootId && header.group?.names[group.number] === '')
        removed.add(clusterId);
  }
  return { problems, removed };
}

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
function clustersOf(
  { objects, starts, groups }: Repository,
  database: string | undefined,
): readonly ClusterHistories[] {
  const wanted = objects.filter(
    (object) =>
      database === undefined ||
      object.kind !== 'full' ||
      (object.database ?? database) === database,
  );
  return Array.from(byCluster(wanted), ([clusterId, own]) => ({
    clusterId,
    group: groups.get(clusterId),
    ...findHistories(own, starts),
  })).toSorted((a, b) => (a.group?.number ?? 0) - (b.group?.number ?? 0));
}
