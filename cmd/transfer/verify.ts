/** `kvorum import --verify`. */
import { countOf, formatShortTime, shellWord } from '../../base/format.ts';
import {
  indexOf,
  Renewals,
  sourceOf,
  TransferError,
  verifyItems,
} from '../../tools/transfer/index.ts';
import type { Database, Source, Verdict, VerifyOptions } from '../../tools/transfer/index.ts';
import type { RawImport } from './options.ts';
import { findLastPass } from './remembered.ts';
import { describeCounts, type TransferRun } from './run.ts';
import { reportCost } from './source-options.ts';

export async function runVerify(
  source: Source,
  database: Database,
  { raw, run }: { readonly raw: RawImport; readonly run: TransferRun },
  options: Omit<VerifyOptions, 'prefix' | 'notes' | 'isRenewed'>,
): Promise<void> {
  const { prefix, notes } = run;
  const last = options.expiries.length > 0 ? await findLastPass(raw, database, run) : undefined;
  // The versionstamps of another source say nothing about the entries that the pass read.
  const isSame = last && last.source === sourceOf((await source.identify?.()) ?? source.name);
  const renewals = new Renewals(last?.seen);
  // An entry that was copied again after the pass has a new lifetime.
  const isRenewed: VerifyOptions['isRenewed'] =
    isSame && last.seen
      ? (wanted, target) => indexOf(target) <= last.index && renewals.isRenewed(wanted)
      : undefined;
  const verdict = await verifyItems(source, database, { ...options, prefix, notes, isRenewed });
  const { entries, messages, differences, notCompared } = verdict;
  const read = reportCost(source, run);
  const rules = verdict.rules.map((count, at) => ({ rule: raw.expire?.[at] ?? '', ...count }));
  const details = [
    ...rules.map(({ rule, ...count }) => `--expire ${shellWord(rule)}: ${describeRule(count)}`),
    ...notCompared.map((what) => `not compared: ${what}`),
  ];
  if (differences.length === 0) {
    const lines = [`the database equals the source: ${describeCounts(verdict)}`, ...details];
    return await run.report(lines.join('\n'), { entries, messages, rules, notCompared, ...read });
  }
  for (const line of [...Array.from(notes, (note) => `note: ${note}`), ...details]) run.note(line);
  throw new TransferError('DIFFERENT', differences.join('; '));
}

function describeRule({ entries, firstMs, lastMs }: Verdict['rules'][number]): string {
  const count = countOf(entries, 'entry');
  if (firstMs === undefined || lastMs === undefined) return count;
  const [first, last] = [formatShortTime(firstMs), formatShortTime(lastMs)];
  return `${count}, expiring ${first === last ? `at ${first}` : `from ${first} to ${last}`}`;
}
