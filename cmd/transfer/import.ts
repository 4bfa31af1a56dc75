/** The action of `kvorum import`. */
import { encodeKey } from '../../api/model/index.ts';
import { importItems, openFile, openStream } from '../../tools/transfer/index.ts';
import type { ImportCounts, Rewrites, Source } from '../../tools/transfer/index.ts';
import { parseChoice } from '../input/choice.ts';
import { parseDuration } from '../input/duration.ts';
import { valueOf } from '../input/parsed.ts';
import { expandHome } from '../input/path.ts';
import { parsePrefix } from '../kv/key-syntax.ts';
import { CommandError, describeFailure, UsageError } from '../common/errors.ts';
import { requireNoFileOptions } from './file-options.ts';
import { conflictChoices, type RawImport } from './options.ts';
import { describeCounts, TransferRun, type TransferDeps } from './run.ts';
import { chooseUrl, reportCost, requireNoUrlOptions, type ChosenSource } from './source-options.ts';
import { isComparing, runSync } from './sync.ts';

export async function runImport(given: string, raw: RawImport, deps: TransferDeps): Promise<void> {
  const run = new TransferRun(raw, deps);
  const ifExists = valueOf('--if-exists', parseChoice(raw.ifExists ?? 'fail', conflictChoices));
  const compares = isComparing(given, raw);
  const rewrites = readRewrites(raw);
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
      const source = await open();
      try {
        const onBegun = (): void => void (state.hasBegun = true);
        const { clock } = deps;
        if (compares)
          return await runSync(source, database, { raw, run, rewrites, clock, onBegun });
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

function readRewrites(raw: RawImport): Rewrites {
  const { expire = [], mapVersionstamps = [], keepVersionstamps = false } = raw;
  const expiries = expire.map((text) => {
    const at = text.lastIndexOf('=');
    if (at === -1)
      throw new UsageError(`--expire: "${text}" needs a prefix and a time, as in sessions/=7d`);
    const ms = valueOf('--expire', parseDuration(text.slice(at + 1), { min: 1 }));
    return { prefix: encodeKey(parsePrefix(text.slice(0, at).trim())), ms };
  });
  const mappedPrefixes = mapVersionstamps.map((text) => encodeKey(parsePrefix(text)));
  return { expiries, mappedPrefixes, keepsVersionstamps: keepVersionstamps };
}

async function chooseSource(
  given: string,
  raw: RawImport,
  deps: TransferDeps & { readonly run: TransferRun },
): Promise<ChosenSource> {
  const { io, run } = deps;
  const { prefix, notes, file } = run;
  if (/^https?:\/\//i.test(given)) {
    requireNoFileOptions(file);
    return await chooseUrl(given, raw, deps);
  }
  if (/^s3:\/\//i.test(given))
    throw new UsageError(`${given}: a backup in S3 is read by kvorum backup restore`);
  requireNoUrlOptions(raw);
  const options = { ...file, prefix, notes };
  if (given !== '-')
    return { name: given, open: async () => await openFile(expandHome(given), options) };
  return {
    name: 'standard input',
    open: async () => await openStream('-', io.streamStdin(), options),
  };
}
