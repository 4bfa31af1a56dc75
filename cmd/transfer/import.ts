/** The action of `kvorum import`. */
import { importItems, openFile, openStream, openUrl } from '../../tools/transfer/index.ts';
import type { ImportCounts, Source } from '../../tools/transfer/index.ts';
import { readTokenFile } from '../access-token.ts';
import { parseChoice } from '../input/choice.ts';
import { valueOf } from '../input/parsed.ts';
import { expandHome } from '../input/path.ts';
import type { CommandIo } from '../common/command-io.ts';
import { CommandError, describeFailure, UsageError } from '../common/errors.ts';
import { requireNoFileOptions } from './file-options.ts';
import { conflictChoices, type RawImport } from './options.ts';
import { describeCounts, TransferRun, type TransferDeps } from './run.ts';

export async function runImport(given: string, raw: RawImport, deps: TransferDeps): Promise<void> {
  const run = new TransferRun(raw, deps);
  const ifExists = valueOf('--if-exists', parseChoice(raw.ifExists ?? 'fail', conflictChoices));
  const { name, open } = await chooseSource(given, raw, { ...deps, run });
  const { prefix, isDryRun } = run;
  const state = { hasBegun: false, isDone: false };
  const onProgress = (phase: string, counts: ImportCounts): void => {
    state.hasBegun ||= phase === 'importing';
    if (phase === 'resuming') run.note(`resuming after ${describeCounts(counts)}`);
    else run.showProgress(phase, counts);
  };
  const report = async ({ entries, messages, skipped, expired }: ImportCounts): Promise<void> => {
    state.isDone = true;
    const text = [
      `${isDryRun ? 'would import' : 'imported'} ${describeCounts({ entries, messages })}`,
      ...(skipped > 0 ? [`${skipped} skipped because the key exists`] : []),
      ...(expired > 0 ? [`${expired} already expired`] : []),
    ];
    // A closed pipe must not keep the marker from being removed.
    await run
      .report(text.join('; '), { entries, messages, skipped, expired })
      .catch(() => undefined);
  };
  try {
    await run.connect(name, async (database) => {
      const source = await open();
      try {
        const options = {
          prefix,
          notes: run.notes,
          ifExists,
          isDryRun,
          restarts: raw.restart === true,
          clock: deps.clock,
        };
        await importItems(source, database, { ...options, onProgress, report });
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
      : 'what was imported so far stays, and running the import again resumes it';
    throw new CommandError(`${message}; ${advice}`, { code, exitCode });
  }
}

async function chooseSource(
  given: string,
  raw: RawImport,
  { io, clock, run }: TransferDeps & { readonly run: TransferRun },
): Promise<{ readonly name: string; readonly open: () => Promise<Source> }> {
  const {
    prefix,
    notes,
    file,
    options: { timeoutMs },
  } = run;
  if (/^https?:\/\//i.test(given)) {
    const url = URL.canParse(given) ? new URL(given) : undefined;
    if (url === undefined || url.username !== '' || url.password !== '') {
      throw new UsageError('the source must be a valid URL, without a user or password');
    }
    requireNoFileOptions(file);
    const token = await findSourceToken(raw.sourceTokenFile, io);
    const open = async (): Promise<Source> =>
      await openUrl(url, { token, prefix, notes, timeoutMs, clock });
    return { name: url.origin + url.pathname, open };
  }
  if (/^s3:\/\//i.test(given))
    throw new UsageError(`${given}: a backup in S3 is read by kvorum backup restore`);
  if (raw.sourceTokenFile !== undefined)
    throw new UsageError('--source-token-file applies only to a URL');
  const options = { ...file, prefix, notes };
  if (given !== '-')
    return { name: given, open: async () => await openFile(expandHome(given), options) };
  return {
    name: 'standard input',
    open: async () => await openStream('-', io.streamStdin(), options),
  };
}

/** Never the cluster's token, which another server must not see. */
async function findSourceToken(file: string | undefined, io: CommandIo): Promise<string> {
  const token =
    file === undefined
      ? io.environment['KVORUM_SOURCE_TOKEN']?.trim()
      : await readTokenFile(file, io);
  if (token !== undefined && /^[!-~]+$/.test(token)) return token;
  throw new UsageError(
    token === undefined
      ? 'a URL needs its own access token: pass --source-token-file, or set KVORUM_SOURCE_TOKEN'
      : `${file ?? 'KVORUM_SOURCE_TOKEN'} does not contain a valid token`,
  );
}
