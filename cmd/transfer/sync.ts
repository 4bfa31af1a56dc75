/** `kvorum import` with `--sync` or `--verify`. */
import type { Clock } from '../../base/clock.ts';
import { recordImportTime, syncItems } from '../../tools/transfer/index.ts';
import type {
  Database,
  Rewrites,
  Settings,
  Source,
  VerifyOptions,
} from '../../tools/transfer/index.ts';
import { UsageError } from '../common/errors.ts';
import type { RawImport } from './options.ts';
import { describeCounts, type TransferRun } from './run.ts';
import { reportCost } from './source-options.ts';
import { runVerify } from './verify.ts';

/** Returns true if the import compares the source with the database. Throws `UsageError`. */
export function isComparing(given: string, raw: RawImport): boolean {
  const [syncs, verifies] = [raw.sync === true, raw.verify === true];
  if (!syncs && (raw.delete === true || raw.discardChanges === true))
    throw new UsageError(`${raw.delete === true ? '--delete' : '--discard-changes'} needs --sync`);
  if (raw.allowMassDelete === true && raw.delete !== true)
    throw new UsageError('--allow-mass-delete needs --sync and --delete');
  if (!syncs && !verifies && raw.forget !== undefined)
    throw new UsageError('--forget needs --sync or --verify; a plain import remembers nothing');
  if ((syncs || verifies) && (raw.ifExists !== undefined || raw.restart === true))
    throw new UsageError(
      '--sync and --verify compare every key, and take no --if-exists or --restart',
    );
  if (syncs && !verifies && given === '-')
    throw new UsageError('--sync must recognize its source again; name a file or URL');
  return syncs || verifies;
}

type Pass = {
  readonly raw: RawImport;
  readonly run: TransferRun;
  readonly rewrites: Rewrites;
  readonly settings: Settings;
  readonly clock: Clock;
  readonly onBegun: () => void;
};

export async function runSync(
  source: Source,
  database: Database,
  { raw, run, rewrites, settings, clock, onBegun }: Pass,
): Promise<void> {
  const { prefix, notes, isDryRun } = run;
  // Otherwise the comparison reads a sorted copy.
  const isSorted = source.readSorted !== undefined && rewrites.mappedPrefixes.length === 0;
  const onProgress: VerifyOptions['onProgress'] = (phase, counts) =>
    run.showProgress(phase, counts, phase === 'sorting' || isSorted ? source : undefined);
  if (raw.verify === true)
    return await runVerify(source, database, { raw, run }, { ...rewrites, clock, onProgress });
  const deletes = raw.delete === true;
  const found = await recordImportTime(database, { ...rewrites, isDryRun, clock }, () =>
    syncItems(source, database, {
      ...rewrites,
      prefix,
      notes,
      clock,
      mode: isDryRun ? 'dryRun' : 'write',
      deletes,
      settings,
      allowsMassDelete: raw.allowMassDelete === true,
      discardsChanges: raw.discardChanges === true,
      onProgress,
      onWait: () => run.note('an earlier pass has not ended; waiting to see whether it still runs'),
      onWrite: onBegun,
    }),
  );
  const { entries, messages, expired, missing, changed, extra, missingMessages, extraMessages } =
    found;
  const read = reportCost(source, run);
  if (!deletes && extra.count + extraMessages > 0) {
    const counts = describeCounts({ entries: extra.count, messages: extraMessages });
    notes.add(
      `the database has ${counts} that the source lacks${expired > 0 ? ' or has as expired' : ''}, which --delete would remove`,
    );
  }
  const done = {
    added: missing.count,
    changed: changed.count,
    deleted: deletes ? extra.count : 0,
    enqueued: missingMessages,
    cancelled: found.movedMessages + (deletes ? extraMessages : 0),
  };
  const queues =
    done.enqueued + done.cancelled > 0
      ? `; messages: ${done.enqueued} enqueued, ${done.cancelled} cancelled`
      : '';
  await run.report(
    `${isDryRun ? 'would sync' : 'synced'} ${describeCounts(found)}: ${done.added} added, ${done.changed} changed, ${done.deleted} deleted${queues}${expired > 0 ? `; ${expired} already expired` : ''}`,
    { entries, messages, expired, ...done, ...read },
  );
}
