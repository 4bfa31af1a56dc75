/** The action of `backup restore`. */
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { NodeStatus } from '../../../api/index.ts';
import { BackupError } from '../../../backup/index.ts';
import { loadDatabase } from '../../../backup/restore/index.ts';
import type { Goal, RestoredState } from '../../../backup/restore/index.ts';
import { requireEmptyDirectory, seedDataDirectory } from '../../../node/index.ts';
import { countOverdue, defaultDatabaseName, NodeDisk } from '../../../storage/index.ts';
import { exitCodes } from '../../exit-codes.ts';
import type { ExitCode } from '../../exit-codes.ts';
import { valueOf } from '../../input/parsed.ts';
import { expandHome } from '../../input/path.ts';
import { CommandError, UsageError } from '../errors.ts';
import { parseDatabase } from '../global-options.ts';
import { formatTime } from '../kv/expiry-syntax.ts';
import type { BackupContext } from './context.ts';
import { counted } from './describe.ts';
import { openSource, readIdentities } from './inputs.ts';
import { Progress } from './progress.ts';
import { parseGoal } from './restore-goal.ts';
import { findSource } from './restore-source.ts';
import { buildState } from './restore-state.ts';

export type RawRestoreOptions = {
  readonly data?: string;
  readonly as?: string;
  readonly at?: string;
  readonly cluster?: string;
  readonly identity?: readonly string[];
  readonly dryRun?: boolean;
  readonly force?: boolean;
};

/** Builds the state in the directory `path`, passes it to `use`, and closes it. */
type WithState = <T>(path: string, use: (state: RestoredState) => Promise<T>) => Promise<T>;

type Outcome = {
  readonly state: Omit<RestoredState, 'machine'>;
  /** Entries whose deadline has passed since the restored point. */
  readonly overdue: number;
  /** Completes "restored …". */
  readonly what: string;
  readonly next: string;
  readonly json: Readonly<Record<string, unknown>>;
};

export async function restore(
  context: BackupContext,
  sourceText: string,
  raw: RawRestoreOptions,
): Promise<ExitCode> {
  const { io, clock, options, signal } = context;
  const goal = valueOf(
    '--at',
    parseGoal(raw.at, clock.wall(), (text) => io.writeError(`warning: ${text}\n`)),
  );
  const target = readTarget(raw, options.database);
  const identities = await readIdentities(raw.identity ?? [], io);
  if ('name' in target) await requireFreeName(context, target.name);
  else await requireEmptyDirectory(target.directory, new NodeDisk());
  const into = 'name' in target && raw.force !== true ? await findStatus(context) : undefined;

  const location = await openSource(sourceText, io);
  const { store } = location;
  const progress = new Progress('read', context);
  const database = 'name' in target ? (options.database ?? defaultDatabaseName) : undefined;
  const onFallback = ({ message }: BackupError): void => {
    progress.clear();
    io.writeError(`warning: ${message}. Using another full backup and the log instead\n`);
  };
  const withState: WithState = async (path, use) => {
    const choice = { goal, cluster: raw.cluster, database, into };
    const reading = { store, identities, signal, onRead: progress.add };
    const source = await findSource(location, choice, reading);
    const state = await buildState(source, { goal, path, onFallback }, context);
    progress.clear();
    try {
      return await use(state);
    } finally {
      await state.machine.close();
    }
  };
  try {
    const isDryRun = raw.dryRun === true;
    const outcome = await ('name' in target
      ? intoDatabase(context, withState, { ...target, isDryRun })
      : intoDirectory(context, withState, { ...target, isDryRun }));
    await report(context, outcome, { goal, isDryRun });
    return exitCodes.done;
  } finally {
    progress.clear();
    store.close();
  }
}

function readTarget(
  { as, data, force }: RawRestoreOptions,
  sourceDatabase: string | undefined,
): { readonly name: string } | { readonly directory: string } {
  const name = valueOf('--as', parseDatabase(as));
  if (name !== undefined && data === undefined) return { name };
  if (name !== undefined || data === undefined) {
    throw new UsageError(
      'choose one of --as NAME, for a new database in the running cluster, and --data DIRECTORY, for a new cluster',
    );
  }
  if (data === '') throw new UsageError('--data: must not be empty');
  if (force === true) throw new UsageError('--force needs --as: --data overwrites nothing');
  if (sourceDatabase !== undefined)
    throw new UsageError('--db needs --as: --data restores every database of the backup');
  return { directory: resolve(expandHome(data)) };
}

/** Fails before the backup is read. The cluster checks the name again. */
async function requireFreeName({ client }: BackupContext, name: string): Promise<void> {
  if (!(await client.databases()).some((database) => database.name === name)) return;
  throw new CommandError(
    `the database "${name}" already exists, and a restore overwrites nothing; choose a new name`,
    { exitCode: exitCodes.otherError, code: 'ALREADY_EXISTS' },
  );
}

/** Any node will do: its commit index is a lower bound of the cluster's. */
async function findStatus({ client, options }: BackupContext): Promise<NodeStatus> {
  try {
    return await Promise.any(options.endpoints.map(async (each) => await client.status(each)));
  } catch (error) {
    throw error instanceof AggregateError ? error.errors[0] : error;
  }
}

async function intoDirectory(
  { clock, signal }: BackupContext,
  withState: WithState,
  { directory, isDryRun }: { readonly directory: string; readonly isDryRun: boolean },
): Promise<Outcome> {
  const build = async (path: string): Promise<Outcome> =>
    await withState(path, async (state) => {
      const overdue = await countOverdue(state.machine, clock.wall());
      signal.throwIfAborted();
      const only = state.header.database;
      return {
        state,
        overdue,
        what: `${only ? `database "${only.name}"` : 'every database'} into ${directory}`,
        next: 'Start a node on it, and let the others --join that node. Continuous backup is off in the new cluster.',
        json: { directory },
      };
    });
  if (isDryRun) return await inTemporaryDirectory(build);
  const seed = { directory, build, stopsBackup: true };
  return (await seedDataDirectory(seed, { disk: new NodeDisk(), clock })).built;
}

async function intoDatabase(
  context: BackupContext,
  withState: WithState,
  { name, isDryRun }: { readonly name: string; readonly isDryRun: boolean },
): Promise<Outcome> {
  const { client, clock, options, signal, onSending } = context;
  const progress = new Progress('sent', context);
  const onPublishing = (): void => onSending('catalog');
  const deps = { client, clock, signal, onSent: progress.add, onPublishing };
  const load = async (state: RestoredState): Promise<Outcome> => {
    const { machine, header } = state;
    const from = options.database ?? header.database?.name ?? defaultDatabaseName;
    const database = findDatabase(state, from);
    const id = randomUUID();
    const overdue = await countOverdue(machine, clock.wall(), database);
    const entries = isDryRun
      ? undefined
      : await loadDatabase({ machine, database }, { id, name }, deps);
    const size = entries === undefined ? '' : `, with ${counted(entries, 'entry', 'entries')}`;
    return {
      state,
      overdue,
      what: `database "${from}" as "${name}"${size}`,
      next: `Read it with --db ${name}. It has new versionstamps and no tokens.`,
      json: { sourceDatabase: from, name, ...(entries !== undefined && { id, entries }) },
    };
  };
  try {
    return await inTemporaryDirectory(async (path) => await withState(path, load));
  } finally {
    progress.clear();
  }
}

function findDatabase({ machine, header }: RestoredState, name: string): number {
  const held =
    header.database === undefined
      ? [{ name: defaultDatabaseName, number: 0 }, ...machine.catalog.databasesAfter('', Infinity)]
      : [header.database];
  const found = held.find((database) => database.name === name);
  if (found !== undefined) return found.number;
  const names = held.map((database) => database.name);
  throw new BackupError(
    'NOT_FOUND',
    `at that point the backup has no database "${name}", only ${names.slice(0, 20).join(', ')}${names.length > 20 ? ', …' : ''}`,
  );
}

async function inTemporaryDirectory<T>(use: (path: string) => Promise<T>): Promise<T> {
  const path = await mkdtemp(join(tmpdir(), 'kvorum-restore-'));
  try {
    return await use(path);
  } finally {
    await rm(path, { recursive: true, force: true });
  }
}

async function report(
  { output }: BackupContext,
  { state, overdue, what, next, json }: Outcome,
  { goal, isDryRun }: { readonly goal: Goal; readonly isDryRun: boolean },
): Promise<void> {
  const { versionstamp, header } = state;
  const time = formatTime(state.time);
  const asked = goal.kind === 'time' ? formatTime(goal.time) : 'the given versionstamp';
  const lines = [
    `${isDryRun ? 'would restore' : 'restored'} ${what}`,
    `as of ${time} (${versionstamp}), the last commit ${goal.kind === 'end' ? 'in the backup' : `at or before ${asked}`}`,
  ];
  if (overdue > 0)
    lines.push(
      `${counted(overdue, 'entry', 'entries')} will expire at once: the deadline has passed since`,
    );
  await output.printResult(lines.join('\n'), {
    ...(isDryRun ? { dryRun: true } : { ok: true }),
    ...json,
    sourceClusterId: header.clusterId,
    time,
    versionstamp,
    overdueEntries: overdue,
  });
  if (!isDryRun) output.note(next);
}
