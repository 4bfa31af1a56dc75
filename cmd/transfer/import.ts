/** The action of `kvorum import`. */
import {
  importItems,
  openFile,
  openStream,
  withFieldExpiries,
} from '../../tools/transfer/index.ts';
import type { ImportCounts, Source } from '../../tools/transfer/index.ts';
import { parseChoice } from '../input/choice.ts';
import { valueOf } from '../input/parsed.ts';
import { expandHome } from '../input/path.ts';
import { CommandError, describeFailure, UsageError } from '../common/errors.ts';
import { readFileOptions, requireNoFileOptions, type FileOptions } from './file-options.ts';
import { conflictChoices, type RawImport } from './options.ts';
import { recallSettings } from './remembered.ts';
import { readRewrites } from './rewrites.ts';
import { describeCounts, TransferRun, type TransferDeps } from './run.ts';
import { chooseUrl, reportCost, requireNoUrlOptions } from './source-options.ts';
import { isComparing, runSync } from './sync.ts';

export async function runImport(given: string, raw: RawImport, deps: TransferDeps): Promise<void> {
  const run = new TransferRun(raw, deps);
  const ifExists = valueOf('--if-exists', parseChoice(raw.ifExists ?? 'fail', conflictChoices));
  const compares = isComparing(given, raw);
  // A mistake in a flag is reported without a cluster too.
  readRewrites(raw, run.notes);
  const { name, open } = await chooseSource(given, raw, { ...deps, run });
  const { prefix, isDryRun } = run;
  const state = { hasBegun: false, isDone: false };
  const onProgress = (phase: string, counts: ImportCounts, source: Source): void => {
    state.hasBegun ||= phase === 'importing';
    if (phase === 'resuming') run.note(`resuming after ${describeCounts(counts)}`);
    else run.showProgress(phase, counts, source);
  };
  const report = async (counts: ImportCounts, source: Source): Promise<void> => {
    const { entries, messages, skipped, expired } = counts;
    state.isDone = true;
    const text = [
      `${isDryRun ? 'would import' : 'imported'} ${describeCounts({ entries, messages })}`,
      ...(skipped > 0 ? [`${skipped} skipped because the key exists`] : []),
      ...(expired > 0 ? [`${expired} already expired`] : []),
    ];
    // A closed pipe must not keep the marker from being removed.
    await run
      .report(text.join('; '), { entries, messages, skipped, expired, ...reportCost(source, run) })
      .catch(() => undefined);
  };
  try {
    await run.connect(name, async (database) => {
      const settings = compares ? await recallSettings(given, raw, { database, run }) : {};
      const resolved = { ...raw, ...settings };
      const rewrites = readRewrites(resolved, run.notes);
      const opened = await open(readFileOptions(resolved));
      const source = withFieldExpiries(opened, rewrites.expiries, run.notes);
      try {
        const onBegun = (): void => void (state.hasBegun = true);
        const { clock } = deps;
        if (compares)
          return await runSync(source, database, {
            raw: resolved,
            run,
            rewrites,
            settings,
            clock,
            onBegun,
          });
        const options = {
          ...rewrites,
          prefix,
          notes: run.notes,
          ifExists,
          isDryRun,
          restarts: raw.restart === true,
          clock,
        };
        await importItems(source, database, {
          ...options,
          onProgress: (phase, counts) => onProgress(phase, counts, source),
          report: (counts) => report(counts, source),
        });
      } finally {
        source.close();
      }
    });
  } catch (error) {
    if (!state.hasBegun) throw error;
    const { message, code } = describeFailure(error, { writes: false });
    const { exitCode } = describeFailure(error, { writes: true });
    const advice = state.isDone
      ? 'everything was imported, but the progress marker under kvorum.import/ may remain'
      : `what was imported so far stays${compares ? '' : ', and running the import again resumes it'}`;
    throw new CommandError(`${message}; ${advice}`, { code, exitCode });
  }
}

async function chooseSource(
  given: string,
  raw: RawImport,
  deps: TransferDeps & { readonly run: TransferRun },
): Promise<{ readonly name: string; readonly open: (file: FileOptions) => Promise<Source> }> {
  const { io, run } = deps;
  const { prefix, notes } = run;
  if (/^https?:\/\//i.test(given)) {
    requireNoFileOptions(run.file);
    return await chooseUrl(given, raw, deps);
  }
  if (/^s3:\/\//i.test(given))
    throw new UsageError(`${given}: a backup in S3 is read by kvorum backup restore`);
  requireNoUrlOptions(raw);
  if (given !== '-')
    return {
      name: given,
      open: async (file) => await openFile(expandHome(given), { ...file, prefix, notes }),
    };
  return {
    name: 'standard input',
    open: async (file) => await openStream('-', io.streamStdin(), { ...file, prefix, notes }),
  };
}
