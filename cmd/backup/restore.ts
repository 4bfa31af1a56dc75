/** The action of `backup restore`. */
import { readRepository, type BackupError } from '../../storage/backup/index.ts';
import type { Goal, RestoredState } from '../../storage/backup/restore/index.ts';
import { detachedGroupOf, seedDataDirectory } from '../../node/index.ts';
import { countOverdue, defaultDatabaseName, NodeDisk, stampOfPoint } from '../../storage/index.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { valueOf } from '../input/parsed.ts';
import { formatTime } from '../kv/expiry-syntax.ts';
import type { BackupContext } from './context.ts';
import { counted } from './describe.ts';
import { openSource, readIdentities } from './inputs.ts';
import { Progress } from './progress.ts';
import { hasOffsets, intoDatabase, type Outcome } from './restore-database.ts';
import { inDataDirectory, inTemporaryDirectory } from './restore-directories.ts';
import { changeExpiries, readExpiryChange } from './restore-expiries.ts';
import { parseGoal } from './restore-goal.ts';
import { findLiveGroups, planLoad } from './restore-groups.ts';
import { buildDatabaseState } from './restore-history.ts';
import { buildGroupState, requireOwner, type OwnerSearch } from './restore-owner.ts';
import { openOne } from './restore-source.ts';
import { buildState } from './restore-state.ts';
import { findStatus, findTarget } from './restore-target.ts';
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

const noAdminToken =
  'the backup of one database has no admin token, so the new cluster serves gRPC without a token. To require one, start it with --admin-token-file';

export async function restore(
  context: BackupContext,
  sourceText: string,
  raw: RawRestoreOptions,
): Promise<ExitCode> {
  const { io, clock, signal } = context;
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
  const one = 'name' in target ? target : undefined;
  const database = one && (one.source ?? defaultDatabaseName);
  const isGone = one !== undefined && (await checkTarget(context, one, database ?? ''));

  const location = await openSource(sourceText, io);
  const { store } = location;
  const progress = new Progress('read', context);
  const warn = (text: string): void => {
    progress.clear();
    io.writeError(`warning: ${text}\n`);
  };
  const onFallback = ({ message }: BackupError): void =>
    warn(`${message}. Using another full backup and the log instead`);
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
      const search = { repository, choice: { ...choice, database }, reading, live, build };
      return await buildDatabaseState({ ...search, isGone, warn });
    }
    if (location.kind === 'repository')
      return await buildGroupState({
        repository: await readRepository(store),
        choice,
        reading,
        build,
      });
    const state = await build(await openOne(location.name, choice, reading), goal);
    return database === undefined
      ? state
      : await requireOwner(state, { ...choice, database: state.header.database?.name ?? database });
  };
  const withState: WithState = async (path, use) => {
    const state = await changeExpiries(await findState(path), { path, change }, context);
    progress.clear();
    // `--as shop` may be meant for a dropped shop. Scripts that refresh a copy use the same words, so it is not refused.
    const hasChoice = state.header.database === undefined && state.machine.catalog.hasHadDatabases;
    if (one !== undefined && one.source === undefined && hasChoice)
      warn(
        `this reads the database "default". To bring back a dropped "${one.name}", pass --db ${one.name}; --db default hides this warning`,
      );
    try {
      return await use(state);
    } finally {
      await state.machine.close();
    }
  };
  try {
    const isDryRun = raw.dryRun === true;
    const outcome = await ('name' in target
      ? inTemporaryDirectory((path) =>
          withState(path, (state) => intoDatabase(context, state, { ...target, isDryRun, status })),
        )
      : intoDirectory(context, withState, { ...target, isDryRun }));
    await report(context, outcome, { goal, isDryRun, completeUntil });
    return exitCodes.done;
  } finally {
    progress.clear();
    store.close();
  }
}

/** Returns true if no group serves the database `name`. Throws what a plan can refuse before the backup is read. */
async function checkTarget(
  context: BackupContext,
  target: DatabaseTarget,
  name: string,
): Promise<boolean> {
  const { isLost } = await planLoad(context, target, { name });
  if (isLost && (target.replaces?.name ?? name) === name) return true;
  return (await context.client.catalog.databases()).every((each) => each.name !== name);
}

async function intoDirectory(
  { clock, signal, io }: BackupContext,
  withState: WithState,
  { directory, isDryRun }: { readonly directory: string; readonly isDryRun: boolean },
): Promise<Outcome> {
  const build = async (path: string): Promise<Outcome> =>
    await withState(path, async (built) => {
      const state = inStamps(built);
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

/** A replay counts in log indexes. */
function inStamps(state: RestoredState): RestoredState {
  const { machine, header, versionstamp } = state;
  const index = Number.parseInt(versionstamp.slice(0, 16), 16);
  const { stamp = index } = stampOfPoint(machine.catalog, index, header.database?.number);
  return { ...state, versionstamp: stamp.toString(16).padStart(16, '0') + versionstamp.slice(16) };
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
