/** The action of `kvorum undo`. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { UpgradeRequiredError } from '../../api/index.ts';
import { encodeKey, featureVersions, versionstampAt } from '../../api/model/index.ts';
import { asLogIndex } from '../../base/brand.ts';
import { formatTime, longCountOf } from '../../base/format.ts';
import { numberOfDatabase } from '../../storage/backup/restore/index.ts';
import { defaultDatabaseName } from '../../storage/index.ts';
import {
  countLeft,
  LiveDatabase,
  rangeOfKey,
  Recorder,
  summarize,
  undoAll,
  UndoError,
  UndoRecords,
  type Selection,
  type UndoReport,
} from '../../tools/undo/index.ts';
import type { BackupContext } from '../backup/context.ts';
import { openSource, readIdentities } from '../backup/inputs.ts';
import { ByteProgress } from '../backup/progress.ts';
import { inTemporaryDirectory } from '../backup/restore/directories.ts';
import { buildState } from '../backup/restore/state.ts';
import { withPatientReads } from '../backup/store-outage.ts';
import { requireConfirmation } from '../common/confirm.ts';
import { requireDatabase } from '../common/database-names.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { findStatus } from '../common/find-status.ts';
import { ProgressLine } from '../common/progress-line.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { valueOf } from '../input/parsed.ts';
import { parsePastTime } from '../input/past-point.ts';
import { formatKey, parseKey, parsePrefix } from '../kv/key-syntax.ts';
import { describeReport, examplesInLine } from './describe.ts';
import { awaitBackup, findLogSince, type ShippedBackup } from './source.ts';

export type RawUndoOptions = {
  readonly prefix?: string;
  readonly key?: string;
  readonly from: string;
  readonly to: string;
  readonly only?: 'deletes' | 'sets';
  readonly partial?: boolean;
  readonly source?: string;
  readonly identity?: readonly string[];
  readonly dryRun?: boolean;
  readonly yes?: boolean;
};

/** Outlasts an election, so that the death of a leader does not end the command. */
const timeoutMsMin = 30_000;
/** For each kind of key. */
const examplesMax = { json: 20, verbose: 100_000 };

type Job = {
  readonly raw: RawUndoOptions;
  readonly selection: Selection;
  /** Completes "a key …". */
  readonly place: string;
  readonly databaseId: string;
  readonly records: UndoRecords;
};

export async function undo(context: BackupContext, raw: RawUndoOptions): Promise<ExitCode> {
  const { client, io } = context;
  const { range, place } = readPlace(raw);
  const selection = readSelection(context, raw, range);
  // The replay may take long, so a missing confirmation is reported first.
  if (raw.yes !== true && raw.dryRun !== true && !io.stdinIsTerminal)
    await requireConfirmation(io, { preview: '', effect: 'changes entries' });
  const identities = await readIdentities(raw.identity ?? [], io);
  const { id, group } = requireDatabase(await client.catalog.databases(), selection.database);
  const { clusterVersion = 1 } = await findStatus(context);
  if (clusterVersion < featureVersions.untouchedChecks)
    throw new UpgradeRequiredError(featureVersions.untouchedChecks, clusterVersion);
  const backup = await awaitBackup(context, group);
  return await inTemporaryDirectory(async (directory) => {
    using records = new UndoRecords(join(directory, 'undo.sqlite'));
    const job = { raw, selection, place, databaseId: id, records };
    try {
      const path = join(directory, 'state');
      const position = await replayBackup(context, job, { backup, identities, path });
      await rm(path, { recursive: true, force: true });
      return await previewAndWrite(context, job, position);
    } catch (error) {
      throw error instanceof UndoError ? explain(error, selection) : error;
    }
  });
}

function readPlace({ prefix, key }: RawUndoOptions): Pick<Selection, 'range'> & Pick<Job, 'place'> {
  if (key !== undefined) {
    const parts = parseKey(key);
    return { range: rangeOfKey(encodeKey(parts)), place: `named ${formatKey(parts)}` };
  }
  if (prefix === undefined) throw new UsageError('say what to undo, with --prefix or --key');
  const parts = parsePrefix(prefix);
  const bound = (byte: number): Uint8Array => Uint8Array.of(...encodeKey(parts), byte);
  return {
    range: { start: bound(0), end: bound(0xff) },
    place: parts.length === 0 ? 'anywhere' : `under ${formatKey(parts)}/`,
  };
}

function readSelection(
  context: BackupContext,
  raw: RawUndoOptions,
  range: Selection['range'],
): Selection {
  const now = context.clock.wall();
  const [fromMs, toMs] = [readTime('--from', raw.from), readTime('--to', raw.to)];
  if (fromMs >= toMs)
    throw new UsageError(
      `--from must be before --to, but they mean ${formatTime(fromMs)} and ${formatTime(toMs)}`,
    );
  return {
    database: context.options.database ?? defaultDatabaseName,
    range,
    fromMs,
    toMs,
    only: raw.only,
    isPartial: raw.partial === true,
  };

  function readTime(flag: string, text: string): number {
    if (text.trim() === 'now') return Math.ceil(now);
    const warn = (warning: string): void => context.io.writeError(`warning: ${flag} ${warning}\n`);
    return valueOf(flag, parsePastTime(text, now, warn));
  }
}

/** Fills the job's records, and returns the database's versionstamp at the end of the backup. */
async function replayBackup(
  context: BackupContext,
  { raw, selection, databaseId, records }: Job,
  given: {
    readonly backup: ShippedBackup;
    readonly identities: readonly string[];
    readonly path: string;
  },
): Promise<Uint8Array> {
  const { backup, identities, path } = given;
  const location = await openSource(raw.source ?? backup.target, context.io);
  const progress = new ByteProgress('read', context);
  const store = withPatientReads(location.store, context, progress.warn);
  try {
    if (location.kind !== 'repository')
      throw new UsageError('--source: a single backup has no log; name the continuous backup');
    const reading = {
      store,
      identities,
      signal: context.signal,
      onRead: progress.add,
      onSize: progress.expect,
      onSeek: progress.jumpTo,
    };
    const recorder = new Recorder(selection, records);
    const source = recorder.follow(await findLogSince(selection.fromMs, backup, reading, context));
    const job = { goal: { kind: 'end' }, path, onFallback: () => undefined } as const;
    const { machine } = await buildState(source, job, context);
    try {
      const { catalog } = machine;
      const number = numberOfDatabase(machine, selection.database);
      const isSame = number === 0 || catalog.findByName(selection.database)?.id === databaseId;
      if (number === undefined || !isSame || recorder.isReplaced(machine))
        throw new UndoError('replaced');
      return versionstampAt(asLogIndex(catalog.slots.stampAt(number, machine.lastApplied)));
    } finally {
      await machine.close();
    }
  } finally {
    progress.clear();
    store.close();
  }
}

async function previewAndWrite(
  context: BackupContext,
  job: Job,
  position: Uint8Array,
): Promise<ExitCode> {
  const { client, clock, io, options, output } = context;
  const { raw, selection, place, records } = job;
  const timeoutMs = Math.max(options.timeoutMs, timeoutMsMin);
  const live = new LiveDatabase(position, { client, records, clock, timeoutMs });
  await live.catchUp();
  const preview = await runPass(context, job, undefined);
  const previewText = describeReport(preview, place);
  const count = countChanged(preview);
  if (raw.dryRun === true) {
    await output.printResult(previewText, preview);
    return exitCodes.done;
  }
  if (raw.yes !== true && count > 0) {
    io.writeError(`${previewText}\n\n`);
    const question = `change ${longCountOf(count, 'key')}`;
    await requireConfirmation(io, { preview: question, effect: 'changes entries' });
  }
  let result = { ...preview, isWritten: true };
  if (count > 0) {
    // A database of the same name may have been created meanwhile, and its feed would not tell.
    if (requireDatabase(await client.catalog.databases(), selection.database).id !== job.databaseId)
      throw new UndoError('replaced');
    await live.catchUp();
    context.onSending('undo');
    result = await runPass(context, job, live).catch((error: unknown) => {
      // A time such as "10m ago" would select other commits by then.
      output.note(`to continue, repeat the command with --from ${preview.from} --to ${preview.to}`);
      throw error;
    });
  }
  await output.printResult(describeReport(result, place), result);
  return countLeft(result) === 0 ? exitCodes.done : exitCodes.checkFailed;
}

async function runPass(
  context: BackupContext,
  { selection, records }: Job,
  live: LiveDatabase | undefined,
): Promise<UndoReport> {
  const { clock, options, signal } = context;
  const progress = new ProgressLine(context);
  const onProgress = (left: number): void => {
    signal.throwIfAborted();
    const percent = (): number => Math.floor(100 * (1 - left / records.writeCount));
    progress.show(() => `${live === undefined ? 'previewing' : 'undoing'}: ${percent()}%`);
  };
  const counts = await undoAll(records, { onProgress, ...(live && { live }) }).finally(() =>
    progress.clear(),
  );
  const usual = options.format === 'table' ? examplesInLine : examplesMax.json;
  return {
    database: selection.database,
    from: formatTime(selection.fromMs),
    to: formatTime(selection.toMs),
    isWritten: live !== undefined,
    commits: records.commitCount,
    ...counts,
    ...summarize(records, {
      range: selection.range,
      now: clock.wall(),
      examplesMax: options.verbose ? examplesMax.verbose : usual,
    }),
  };
}

function countChanged({ inside, outside }: UndoReport): number {
  const all = [...Object.values(inside), ...Object.values(outside)];
  return all.reduce((sum, { count }) => sum + count, 0);
}

function explain({ reason }: UndoError, { database }: Selection): CommandError {
  if (reason === 'replaced')
    return new CommandError(
      `the database "${database}" was replaced, moved or created again after --from, so its later writes are not known. "kvorum backup restore --as" makes a copy of the earlier data`,
      { exitCode: exitCodes.otherError, code: 'DATABASE_REPLACED' },
    );
  return new CommandError(
    "the nodes' change logs do not reach back to the end of the replayed backup, so later writes could be overlooked; repeat the command",
    { exitCode: exitCodes.unavailable, code: 'BACKUP_LAGS' },
  );
}
