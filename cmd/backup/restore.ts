/** The action of `backup restore`. */
import { randomUUID } from 'node:crypto';
import { BackupError } from '../../storage/backup/index.ts';
import { loadDatabase } from '../../storage/backup/restore/index.ts';
import type { Goal, RestoredState } from '../../storage/backup/restore/index.ts';
import { seedDataDirectory } from '../../node/index.ts';
import { countOverdue, defaultDatabaseName, NodeDisk } from '../../storage/index.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { valueOf } from '../input/parsed.ts';
import { adviceAfterReplacement } from '../common/database-names.ts';
import { formatTime } from '../kv/expiry-syntax.ts';
import type { BackupContext } from './context.ts';
import { counted } from './describe.ts';
import { openSource, readIdentities } from './inputs.ts';
import { Progress } from './progress.ts';
import { inDataDirectory, inTemporaryDirectory } from './restore-directories.ts';
import { changeExpiries, readExpiryChange } from './restore-expiries.ts';
import { parseGoal } from './restore-goal.ts';
import { findSource } from './restore-source.ts';
import { buildState } from './restore-state.ts';
import { findStatus, findTarget, requireVersion3 } from './restore-target.ts';
import type { DatabaseTarget, RawTarget } from './restore-target.ts';

export type RawRestoreOptions = RawTarget & {
  readonly expiries?: string;
  readonly at?: string;
  readonly cluster?: string;
  readonly history?: string;
  readonly identity?: readonly string[];
  readonly dryRun?: boolean;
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

const noAdminToken =
  'the backup of one database has no admin token, so the new cluster serves gRPC without a token. To require one, start it with --admin-token-file';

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
  const change = readExpiryChange(raw.expiries);
  const identities = await readIdentities(raw.identity ?? [], io);
  const target = await findTarget(context, raw);
  const into = 'name' in target && raw.force !== true ? await findStatus(context) : undefined;

  const location = await openSource(sourceText, io);
  const { store } = location;
  const progress = new Progress('read', context);
  const database =
    'name' in target
      ? (options.database ?? target.replaces?.name ?? defaultDatabaseName)
      : undefined;
  const onFallback = ({ message }: BackupError): void => {
    progress.clear();
    io.writeError(`warning: ${message}. Using another full backup and the log instead\n`);
  };
  const withState: WithState = async (path, use) => {
    const choice = { goal, cluster: raw.cluster, history: raw.history, database, into };
    const reading = { store, identities, signal, onRead: progress.add };
    const source = await findSource(location, choice, reading);
    const built = await buildState(source, { goal, path, onFallback }, context);
    const state = await changeExpiries(built, { path, change }, context);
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

async function intoDirectory(
  { clock, signal, io }: BackupContext,
  withState: WithState,
  { directory, isDryRun }: { readonly directory: string; readonly isDryRun: boolean },
): Promise<Outcome> {
  const build = async (path: string): Promise<Outcome> =>
    await withState(path, async (state) => {
      const overdue = await countOverdue(state.machine, clock.wall());
      signal.throwIfAborted();
      const only = state.header.database;
      if (only !== undefined) io.writeError(`warning: ${noAdminToken}\n`);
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
  const deps = { disk: new NodeDisk(), clock };
  return (await inDataDirectory(directory, async () => await seedDataDirectory(seed, deps))).built;
}

async function intoDatabase(
  context: BackupContext,
  withState: WithState,
  { name, replaces, isDryRun }: DatabaseTarget & { readonly isDryRun: boolean },
): Promise<Outcome> {
  const { client, clock, options, signal, onSending } = context;
  const progress = new Progress('sent', context);
  const onPublishing = (): void => onSending('catalog');
  const deps = { client: client.catalog, clock, signal, onSent: progress.add, onPublishing };
  const load = async (state: RestoredState): Promise<Outcome> => {
    const { machine, header } = state;
    const from = options.database ?? replaces?.name ?? header.database?.name ?? defaultDatabaseName;
    const database = findDatabase(state, from);
    // An older node would only call the definitions invalid.
    if (machine.indexes.of(machine.catalog.slots.of(database)).length > 0)
      await requireVersion3(context);
    const id = randomUUID();
    const overdue = await countOverdue(machine, clock.wall(), database);
    const entries = isDryRun
      ? undefined
      : await loadDatabase({ machine, database }, { id, name }, deps);
    const size = entries === undefined ? '' : `, with ${counted(entries, 'entry', 'entries')}`;
    if (replaces !== undefined) {
      const keptId = isDryRun ? undefined : await replaceWith({ id, name }, replaces, context);
      return {
        state,
        overdue,
        what: `database "${from}" in place of "${replaces.name}"${size}, keeping the old data as "${replaces.keptName}"`,
        next: adviceAfterReplacement(replaces.name, replaces.keptName),
        json: { sourceDatabase: from, ...replaces, ...(!isDryRun && { keptId, entries }) },
      };
    }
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

/** Returns the id of the database that keeps the old data. */
async function replaceWith(
  copy: { readonly id: string; readonly name: string },
  { id, name, keptName }: NonNullable<DatabaseTarget['replaces']>,
  { client, io, signal }: BackupContext,
): Promise<string> {
  const keptId = randomUUID();
  try {
    signal.throwIfAborted();
    await client.catalog.replaceDatabase({ id, copyId: copy.id, keptId, keptName });
    return keptId;
  } catch (error) {
    io.writeError(
      `warning: the backup was loaded as "${copy.name}". If that still exists, finish with: kvorum db replace ${name} --with ${copy.name}\n`,
    );
    throw error;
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
      `${counted(overdue, 'entry', 'entries')} will expire at once: the deadline has passed since; see --expiries`,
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
