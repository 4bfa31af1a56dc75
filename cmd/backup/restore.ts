/** The action of `backup restore`. */
import { randomUUID } from 'node:crypto';
import { featureVersions, isSelective } from '../../api/model/index.ts';
import type { NodeStatus } from '../../api/index.ts';
import { BackupError, readRepository } from '../../storage/backup/index.ts';
import { loadDatabase } from '../../storage/backup/restore/index.ts';
import type { Goal, RestoredState } from '../../storage/backup/restore/index.ts';
import { detachedGroupOf, seedDataDirectory } from '../../node/index.ts';
import { countOverdue, defaultDatabaseName, NodeDisk, readSchedules } from '../../storage/index.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { valueOf } from '../input/parsed.ts';
import { adviceAfterReplacement } from '../common/database-names.ts';
import { warnOfDropped, type Definitions } from '../common/dropped-definitions.ts';
import { formatTime } from '../kv/expiry-syntax.ts';
import type { BackupContext } from './context.ts';
import { counted } from './describe.ts';
import { openSource, readIdentities } from './inputs.ts';
import { Progress } from './progress.ts';
import { inDataDirectory, inTemporaryDirectory } from './restore-directories.ts';
import { changeExpiries, readExpiryChange } from './restore-expiries.ts';
import { parseGoal } from './restore-goal.ts';
import { checkRegion, findLiveGroups, moveBeside } from './restore-groups.ts';
import { buildOwnerState, requireOwner, type OwnerSearch } from './restore-owner.ts';
import { findSource } from './restore-source.ts';
import { buildState } from './restore-state.ts';
import { findStatus, findTarget, requireVersion } from './restore-target.ts';
import type { DatabaseTarget, RawTarget } from './restore-target.ts';

export type RawRestoreOptions = RawTarget & {
  readonly expiries?: string;
  readonly at?: string;
  readonly cluster?: string;
  readonly group?: string;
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

/** More entries than another log can have had after the restored point. */
const laterEntriesMax = 2 ** 32;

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
  const force = raw.force === true;
  const status = 'name' in target ? await findStatus(context) : undefined;
  const into = force || hasOffsets(status) ? undefined : status;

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
  let completeUntil: number | undefined;
  const findState = async (path: string): Promise<RestoredState> => {
    const choice = {
      goal,
      cluster: raw.cluster,
      group: raw.group,
      history: raw.history,
      database,
      into,
    };
    const reading = { store, identities, signal, onRead: progress.add };
    const build: OwnerSearch['build'] = async (source, point) => {
      ({ completeUntil } = source);
      await new NodeDisk().removeDirectory(path);
      return await buildState(source, { goal: point, path, onFallback }, context);
    };
    if (database !== undefined && location.kind === 'repository') {
      const [repository, live] = [
        await readRepository(store),
        await findLiveGroups(context, database),
      ];
      return await buildOwnerState({
        repository,
        choice: { ...choice, database },
        reading,
        live,
        build,
      });
    }
    const state = await build(await findSource(location, choice, reading), goal);
    return database === undefined
      ? state
      : await requireOwner(state, { ...choice, database: state.header.database?.name ?? database });
  };
  const withState: WithState = async (path, use) => {
    const state = await changeExpiries(await findState(path), { path, change }, context);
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
      ? intoDatabase(context, withState, { ...target, isDryRun, force, status })
      : intoDirectory(context, withState, { ...target, isDryRun }));
    await report(context, outcome, { goal, isDryRun, completeUntil });
    return exitCodes.done;
  } finally {
    progress.clear();
    store.close();
  }
}

function hasOffsets(status: NodeStatus | undefined): boolean {
  return (status?.clusterVersion ?? 1) >= featureVersions.versionstampOffsets;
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
      const group = detachedGroupOf(state.machine);
      if (group !== undefined)
        return {
          state,
          overdue,
          what: `the databases of group ${group} into ${directory}`,
          next: `Start a node on it, and let the group's others --join that node. It starts detached from the other groups: once all run, run "kvorum group reconnect" on g1. ${group === 'g1' ? 'Continuous backup is then off in every group; start it again.' : "It then takes g1's setting of continuous backup."}`,
          json: { directory, group },
        };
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
  {
    name,
    replaces,
    isDryRun,
    force,
    status,
  }: DatabaseTarget & {
    readonly isDryRun: boolean;
    readonly force: boolean;
    readonly status: NodeStatus | undefined;
  },
): Promise<Outcome> {
  const { client, clock, options, signal, onSending } = context;
  const progress = new Progress('sent', context);
  const onPublishing = (): void => onSending('catalog');
  const deps = { client: client.catalog, clock, signal, onSent: progress.add, onPublishing };
  const load = async (built: RestoredState): Promise<Outcome> => {
    const { machine, header } = built;
    const from = options.database ?? replaces?.name ?? header.database?.name ?? defaultDatabaseName;
    const database = findDatabase(built, from);
    await checkRegion(context, built, { database, replacedId: replaces?.id, force });
    const { state, floor } = inVersionstampsOf(database, built, status);
    // An older node would only call the definitions invalid.
    const indexes = machine.indexes.of(machine.catalog.slots.of(database));
    if (indexes.some(isSelective)) await requireVersion(context, featureVersions.selectiveIndexes);
    else if (indexes.length > 0) await requireVersion(context, featureVersions.indexes);
    const dropped =
      replaces &&
      (await warnOfDropped(context, replaces.name, await definitionsOf(built, database)));
    const id = randomUUID();
    const overdue = await countOverdue(machine, clock.wall(), database);
    const entries = isDryRun
      ? undefined
      : await loadDatabase({ machine, database, floor }, { id, name }, deps);
    const size = entries === undefined ? '' : `, with ${counted(entries, 'entry', 'entries')}`;
    if (replaces !== undefined) {
      const keptId = isDryRun ? undefined : await replaceWith({ id, name }, replaces, context);
      return {
        state,
        overdue,
        what: `database "${from}" in place of "${replaces.name}"${size}, keeping the old data as "${replaces.keptName}"`,
        next: adviceAfterReplacement(replaces.name, replaces.keptName),
        json: {
          sourceDatabase: from,
          ...replaces,
          ...dropped,
          ...(!isDryRun && { keptId, entries }),
        },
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

async function definitionsOf({ machine }: RestoredState, database: number): Promise<Definitions> {
  const slot = machine.catalog.slots.of(database);
  const view = machine.openView();
  try {
    return { indexes: machine.indexes.of(slot), schedules: await readSchedules(view, slot) };
  } finally {
    view.close();
  }
}

/** Adds the database's offset to the state's versionstamp. The copy needs a `floor` unless it stays in one log (Z-6). */
function inVersionstampsOf(
  database: number,
  state: RestoredState,
  into: NodeStatus | undefined,
): { readonly state: RestoredState; readonly floor: number | undefined } {
  const { machine, header, versionstamp } = state;
  const { slots, directory } = machine.catalog;
  const offset = slots.offsetOf(database);
  const isWithinMove = !directory.serves(database);
  const index = isWithinMove
    ? directory.ownershipOf(database).sealedIndex - 1
    : Number.parseInt(versionstamp.slice(0, 16), 16) + offset;
  const isSameLog =
    header.clusterId === into?.clusterId &&
    // A cluster that was put back from copies may not have reached the backup's index again.
    index <= into.commitIndex &&
    offset === 0 &&
    (header.group?.number ?? directory.ownNumber) === 0;
  return {
    state: {
      ...state,
      versionstamp: index.toString(16).padStart(16, '0') + versionstamp.slice(16),
    },
    floor: isSameLog || !hasOffsets(into) ? undefined : index + laterEntriesMax,
  };
}

/** Returns the id of the database that keeps the old data. */
async function replaceWith(
  copy: { readonly id: string; readonly name: string },
  { id, name, keptName }: NonNullable<DatabaseTarget['replaces']>,
  context: BackupContext,
): Promise<string> {
  const { client, io, signal } = context;
  const keptId = randomUUID();
  try {
    await moveBeside(copy, id, context);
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
  {
    goal,
    isDryRun,
    completeUntil,
  }: {
    readonly goal: Goal;
    readonly completeUntil: number | undefined;
    readonly isDryRun: boolean;
  },
): Promise<void> {
  const { versionstamp, header } = state;
  const time = formatTime(state.time);
  const asked = goal.kind === 'time' ? formatTime(goal.time) : 'the given versionstamp';
  const lines = [
    `${isDryRun ? 'would restore' : 'restored'} ${what}`,
    `as of ${time} (${versionstamp}), the last commit ${goal.kind === 'end' || completeUntil !== undefined ? 'in the backup' : `at or before ${asked}`}`,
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
    ...(completeUntil !== undefined && { completeUntil: formatTime(completeUntil) }),
  });
  if (!isDryRun) output.note(next);
}
