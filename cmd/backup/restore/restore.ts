/** The action of `backup restore`. */
import {
  readRepository,
  type BackupError,
  type Repository,
} from '../../../storage/backup/index.ts';
import {
  type AccessReport,
  type Goal,
  type RestoredState,
} from '../../../storage/backup/restore/index.ts';
import { detachedGroupOf, seedDataDirectory } from '../../../node/index.ts';
import {
  countOverdue,
  defaultDatabaseName,
  NodeDisk,
  stampOfPoint,
} from '../../../storage/index.ts';
import { UsageError } from '../../common/errors.ts';
import { exitCodes } from '../../exit-codes.ts';
import type { ExitCode } from '../../exit-codes.ts';
import { valueOf } from '../../input/parsed.ts';
import type { BackupContext } from '../context.ts';
import { findSource } from '../find-source.ts';
import { openSource, readIdentities } from '../inputs.ts';
import { ByteProgress } from '../progress.ts';
import { accessToJson, describeAccess, withdrawLaterAccess } from './access.ts';
import { intoDatabase, type Outcome } from './database.ts';
import { inDataDirectory, inTemporaryDirectory, isUnfinished } from './directories.ts';
import { changeExpiries, readExpiryChange } from './expiries.ts';
import { parseGoal } from './goal.ts';
import { abortLoad, findLiveGroups, planLoad } from './groups.ts';
import { buildDatabaseState } from './history.ts';
import { buildGroupState, requireOwner, type OwnerSearch } from './owner.ts';
import { openOne, type Choice } from './source.ts';
import { buildState, reopenState } from './state.ts';
import { findStatus } from '../../common/find-status.ts';
import { findTarget } from './target.ts';
import type { DatabaseTarget, RawTarget } from './target.ts';
import { RestoreJournal } from './journal.ts';
import { identifyCommand, identifyListing, mayPass, withoutLaterFulls } from './resume.ts';
import { withPatientReads } from '../store-outage.ts';
import { asWallMs } from '../../../base/brand.ts';
import { formatTime, longCountOf } from '../../../base/format.ts';
import { invariant } from '../../../base/invariant.ts';

export type RawRestoreOptions = RawTarget & {
  readonly expiries?: string;
  readonly at?: string;
  readonly cluster?: string;
  readonly group?: string;
  readonly history?: string;
  readonly identity?: readonly string[];
  readonly fresh?: boolean;
  readonly dryRun?: boolean;
};

/** Builds the state in the directory `path`, passes it to `use`, and closes it. */
type WithState = <T>(path: string, use: (state: RestoredState) => Promise<T>) => Promise<T>;

const namesShownMax = 5;
const noAdminToken =
  'the backup of one database has no admin token, so the new cluster serves gRPC without a token. To require one, start it with --admin-token-file';

export async function restore(
  context: BackupContext,
  given: string | undefined,
  raw: RawRestoreOptions,
): Promise<ExitCode> {
  const { io, clock, signal } = context;
  const startedAt = clock.wall();
  let goal = valueOf(
    '--at',
    parseGoal(raw.at, startedAt, (text) => io.writeError(`warning: ${text}\n`)),
  );
  const change = readExpiryChange(raw.expiries);
  const identities = await readIdentities(raw.identity ?? [], io);
  const sourceText = given ?? (await findSource(context));
  const target = await findTarget(context, raw);
  const force = raw.force === true;
  const status = 'name' in target ? await findStatus(context) : undefined;
  const one = 'name' in target ? target : undefined;
  const database = one && (one.source ?? defaultDatabaseName);
  const isGone = one !== undefined && (await checkTarget(context, one, database ?? ''));

  const location = await openSource(sourceText, io);
  const progress = new ByteProgress('read', context);
  const { warn } = progress;
  const store = withPatientReads(location.store, context, warn);
  const onFallback = ({ message }: BackupError): void =>
    warn(`${message}. Using another full backup and the log instead`);
  let completeUntil: number | undefined;
  let command: string | undefined;
  let journal: RestoreJournal | undefined;
  let access: AccessReport | undefined;
  const choiceNow = (): Choice => ({
    goal,
    cluster: raw.cluster,
    group: raw.group,
    history: raw.history,
    database,
  });
  const reading = {
    store,
    identities,
    signal,
    onRead: progress.add,
    onSize: progress.expect,
    onSeek: progress.jumpTo,
  };
  const findState = async (path: string, listed?: Repository): Promise<RestoredState> => {
    const repository =
      listed && journal && goal.kind === 'end' ? withoutLaterFulls(listed, journal) : listed;
    const choice = choiceNow();
    const build: OwnerSearch['build'] = async (source, point) => {
      ({ completeUntil } = source);
      // No sooner, so that a mistyped option costs no work.
      if (journal?.superseded !== undefined) {
        await abortLoad(context, journal.superseded);
        journal.superseded = undefined;
      }
      return await buildState(source, { goal: point, path, journal, onFallback }, context);
    };
    if (database !== undefined && repository !== undefined) {
      const live = await findLiveGroups(context, database);
      const search = { repository, choice: { ...choice, database }, reading, live, build };
      return await buildDatabaseState({ ...search, isGone, warn });
    }
    if (repository !== undefined)
      return await buildGroupState({ repository, choice, reading, build });
    invariant(location.kind === 'archive', 'a repository has a listing');
    const state = await build(await openOne(location.name, choice, reading), goal);
    return database === undefined
      ? state
      : await requireOwner(state, { ...choice, database: state.header.database?.name ?? database });
  };
  const openState = async (path: string): Promise<RestoredState> => {
    const listed = location.kind === 'repository' ? await readRepository(store) : undefined;
    const listing = listed === undefined ? '' : identifyListing(listed);
    const built = journal?.content.built;
    const isFinal = built?.listing === listing && (one !== undefined || built.access !== undefined);
    if (journal !== undefined && isFinal) {
      ({ completeUntil, access } = built);
      journal.hasResumed = true;
      return { ...built, machine: await reopenState(path, clock) };
    }
    let replayed = await findState(path, listed);
    // A copy of one database gets no tokens, signing keys or issuers.
    if (one === undefined) {
      const job = { repository: listed, choice: choiceNow(), reading, path, journal, force };
      ({ state: replayed, access } = await withdrawLaterAccess(replayed, job, context));
    }
    if (change !== 0) await journal?.update({ replay: undefined });
    const { machine, ...point } = await changeExpiries(replayed, { path, change }, context);
    await journal?.update({ built: { ...point, completeUntil, access, listing } });
    return { machine, ...point };
  };
  const useState: WithState = async (path, use) => {
    const state = await openState(path);
    progress.clear();
    try {
      // `--as shop-copy` is rarely meant to read the default database, and the meant one may have been dropped.
      const hasChoice =
        state.header.database === undefined && state.machine.catalog.hasHadDatabases;
      if (one !== undefined && one.source === undefined && hasChoice) {
        await journal?.remove();
        throw new UsageError(askForDatabase(state));
      }
      return await use(state);
    } finally {
      await state.machine.close();
    }
  };
  const withState: WithState = async (path, use) => {
    if (command === undefined) return await useState(path, use);
    const own = await RestoreJournal.open(
      path,
      { command, startedAt, isFresh: raw.fresh === true },
      clock,
    );
    journal = own;
    const asked = goal;
    // "10m ago" counts from the first command.
    goal = valueOf(
      '--at',
      parseGoal(raw.at, asWallMs(own.content.startedAt), () => undefined),
    );
    if (goal.kind === 'time' && asked.kind === 'time' && goal.time !== asked.time)
      warn(
        `--at means ${formatTime(goal.time)}, as in the interrupted restore; --fresh counts from now`,
      );
    if (own.isStored)
      warn(
        `found an interrupted restore in ${path}, and continuing it if possible; --fresh begins anew`,
      );
    try {
      const result = await useState(path, use);
      await own.remove();
      return result;
    } catch (error) {
      if (own.isStored && !mayPass(error)) await own.remove();
      if (await isUnfinished(path))
        warn(
          `${path} keeps the work so far, unencrypted; repeat the command to continue, or delete that directory`,
        );
      throw error;
    }
  };
  try {
    const isDryRun = raw.dryRun === true;
    const choices = {
      target: [status?.clusterId, raw.as, raw.replace],
      options: [raw.at, raw.expiries, raw.cluster, raw.group, raw.history, raw.to, database],
    };
    if (raw.queues === false) choices.options.push('no queues');
    if (!isDryRun) command = await identifyCommand(location, choices, context);
    const outcome = await ('name' in target
      ? inTemporaryDirectory(
          (path) =>
            withState(path, (state) =>
              intoDatabase(context, state, { ...target, isDryRun, status, journal }),
            ),
          command,
        )
      : intoDirectory(context, withState, { ...target, isDryRun }));
    const json = journal?.hasResumed === true ? { ...outcome.json, resumed: true } : outcome.json;
    await report(context, { ...outcome, json }, { goal, isDryRun, completeUntil, access });
    return exitCodes.done;
  } finally {
    progress.clear();
    store.close();
  }
}

function askForDatabase({ machine }: RestoredState): string {
  const others = machine.catalog.databasesAfter('', namesShownMax).map(({ name }) => name);
  return `the backup has several databases; choose the one to read with --db, such as ${[defaultDatabaseName, ...others].join(', ')}`;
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
        next: 'Start a node on it, and let the others --join that node. Continuous backup is off in the new cluster; "kvorum backup start TARGET" turns it on.',
        json: { directory },
      };
    });
  if (isDryRun) return await inTemporaryDirectory(build);
  return await inDataDirectory(directory, async (onCreated) => {
    const seed = {
      directory,
      stopsBackup: true,
      keepsUnfinished: isUnfinished,
      build: async (path: string) => await onCreated().then(async () => await build(path)),
    };
    return (await seedDataDirectory(seed, { disk: new NodeDisk(), clock })).built;
  });
}

/** A replay counts in log indexes. */
function inStamps(state: RestoredState): RestoredState {
  const { machine, header, versionstamp } = state;
  const index = Number.parseInt(versionstamp.slice(0, 16), 16);
  const { stamp = index } = stampOfPoint(machine.catalog, index, header.database?.number);
  return { ...state, versionstamp: stamp.toString(16).padStart(16, '0') + versionstamp.slice(16) };
}

async function report(
  { output, io }: BackupContext,
  { state, overdue, what, queues, next, json }: Outcome,
  {
    goal,
    isDryRun,
    completeUntil,
    access,
  }: {
    readonly access: AccessReport | undefined;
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
      `${longCountOf(overdue, 'entry')} will expire at once: the deadline has passed since; see --expiries`,
    );
  if (queues !== undefined) lines.push(queues);
  const { line, warning } = access === undefined ? {} : describeAccess(access);
  if (line !== undefined) lines.push(line);
  if (warning !== undefined) io.writeError(`warning: ${warning}\n`);
  await output.printResult(lines.join('\n'), {
    ...(isDryRun ? { dryRun: true } : { ok: true }),
    ...json,
    sourceClusterId: header.clusterId,
    time,
    versionstamp,
    overdueEntries: overdue,
    ...(access && { access: accessToJson(access) }),
    ...(completeUntil !== undefined && { completeUntil: formatTime(completeUntil) }),
  });
  if (!isDryRun) output.note(next);
}
