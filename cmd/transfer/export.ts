/** The action of `kvorum export`. */
import { codeOf } from '../../base/errors.ts';
import {
  formatOfName,
  isBlobPart,
  isReplaceable,
  readIntact,
  writeFile,
  writeStream,
} from '../../tools/transfer/index.ts';
import type { Source, SourcePages } from '../../tools/transfer/index.ts';
import { expandHome } from '../input/path.ts';
import { parseReadOptions } from '../kv/read-options.ts';
import { requireConfirmation } from '../common/confirm.ts';
import { CommandError, describeFailure, UsageError } from '../common/errors.ts';
import type { RawExport } from './options.ts';
import { describeCounts, TransferRun, type TransferDeps } from './run.ts';
import { chooseUrl, reportCost, requireNoUrlOptions } from './source-options.ts';

export async function runExport(given: string, raw: RawExport, deps: TransferDeps): Promise<void> {
  const { io } = deps;
  const run = new TransferRun(raw, deps);
  const { prefix, notes, isDryRun } = run;
  if (/^[a-z0-9]+:\/\//i.test(given)) {
    throw new UsageError(
      'the target must be a file, or - for standard output; kvorum backup save writes to S3',
    );
  }
  const { consistency } = parseReadOptions(raw);
  const path = given === '-' ? undefined : expandHome(given);
  const format = run.file.format ?? (path === undefined ? 'ndjson' : formatOfName(path));
  if (format === undefined || format === 'json') {
    throw new UsageError(
      `${given}: the name shows no format that an export writes; end it with .sqlite3, .ndjson or .csv, or pass --format`,
    );
  }
  if (path === undefined && format === 'sqlite' && io.stdoutIsTerminal) {
    throw new UsageError('a SQLite file is binary; redirect standard output, or name a file');
  }
  if (run.file.separator !== undefined && format !== 'csv')
    throw new UsageError(
      '--separator applies only to a table; end the name with .csv, or pass --format csv',
    );
  const separator = run.file.separator ?? (/\.tsv(?:\.gz)?$/i.test(given) ? 'tab' : undefined);
  const options = { format, separator, notes };
  const write = async (items: SourcePages, source?: Source): Promise<void> => {
    const exists = path !== undefined && (await isReplaceable(path));
    if (exists && isDryRun) notes.add(`${given} exists, and would be replaced`);
    else if (exists && raw.yes !== true) {
      await requireConfirmation(io, { preview: `replace ${given}`, effect: `replaces ${given}` });
    }
    const counts = { entries: 0, messages: 0 };
    const pages = async function* (): SourcePages {
      for await (const page of items) {
        for (const item of page) {
          // A table has no messages.
          if (item.kind === 'message') counts.messages += format === 'csv' ? 0 : 1;
          else if (item.kind === 'entry' && !isBlobPart(item.key)) counts.entries += 1;
        }
        // Progress would mix with the data.
        if (path !== undefined || !io.stdoutIsTerminal) run.showProgress('exporting', counts);
        yield page;
      }
    };
    if (isDryRun) await writeStream(async () => await Promise.resolve(), pages(), options);
    else if (path === undefined)
      await writeStream(async (bytes) => await io.writeOut(bytes), pages(), options);
    else await writeFile(path, pages(), { ...options, mayReplace: exists || raw.yes === true });
    const text = `${isDryRun ? 'would export' : 'exported'} ${describeCounts(counts)}`;
    const json = { ...counts, ...(source && reportCost(source, run)) };
    await run.report(text, path === undefined && !isDryRun ? undefined : json);
  };
  if (raw.from === undefined) {
    requireNoUrlOptions(raw);
    const withIndexes = raw.indexes === true;
    const copy = consistency === 'eventual' && { reads: { consistency } };
    if (copy) notes.add("this is one node's copy, which may lack the last writes");
    return await run
      .connect(given, (database) =>
        write(readIntact({ ...database, withIndexes, ...copy }, prefix, notes)),
      )
      .catch((error: unknown) => {
        if (copy || codeOf(error) !== 'NO_LEADER') throw error;
        const { message, code, exitCode } = describeFailure(error, { writes: false });
        const advice = "to export one node's copy, pass --consistency eventual";
        throw new CommandError(`${message}; ${advice}`, { code, exitCode });
      });
  }
  if (consistency === 'eventual')
    throw new UsageError('--consistency eventual does not apply to --from');
  if (raw.indexes === true) throw new UsageError('--indexes does not apply to --from');
  const { name, open } = await chooseUrl(raw.from, raw, { ...deps, run });
  await run.run(`${name} to ${given}`, async () => {
    const source = await open();
    try {
      await write(source.read(), source);
    } finally {
      source.close();
    }
  });
}
