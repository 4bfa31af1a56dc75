/** Actions of the `db` commands that show usage and set limits. */
import { resultAllowanceOf, type Quota } from '../../api/model/index.ts';
import { formatBytes, formatShortTime } from '../../base/format.ts';
import type { DatabaseEntry } from '../../client/core/index.ts';
import type { Context } from '../common/context.ts';
import { requireDatabase } from '../common/database-names.ts';
import { formatTable } from '../common/output.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { parseInteger } from '../input/number.ts';
import { valuesOf, type Parsed, type Range } from '../input/parsed.ts';
import { parseSize } from '../input/size.ts';

/** A size that is older gets a note. */
const recentMs = 10_000;

export async function listDatabases(context: Context): Promise<ExitCode> {
  const { client, output, options } = context;
  const databases = await client.catalog.databases({ withUsage: options.format !== 'raw' });
  if (options.format === 'raw') {
    for (const { name } of databases) await output.printResult(name, name);
  } else await printDatabases(context, databases, databases.map(toJson));
  return exitCodes.done;
}

export type QuotaOptions = {
  readonly size?: string;
  readonly reads?: string;
  readonly writes?: string;
};

export async function setQuota(
  context: Context,
  name: string,
  raw: QuotaOptions,
): Promise<ExitCode> {
  const { client, output, clock, onSending } = context;
  const startedMs = Math.floor(clock.wall());
  const { size, reads, writes } = valuesOf({
    size: parseLimit(raw.size, parseSize),
    reads: parseLimit(raw.reads?.replace(perSecond, ''), parseInteger),
    writes: parseLimit(raw.writes?.replace(perSecond, ''), parseInteger),
  });
  if ((size ?? reads ?? writes) !== undefined) {
    const { id } = requireDatabase(await client.catalog.databasesFrom(name), name);
    onSending('catalog');
    await client.catalog.setQuota(id, {
      ...(size !== undefined && { bytes: size }),
      ...(reads !== undefined && { readsPerSecond: reads }),
      ...(writes !== undefined && { writesPerSecond: writes }),
    });
  }
  const database = requireDatabase(
    await client.catalog.databasesFrom(name, { withUsage: true }),
    name,
  );
  await printDatabases(context, [database], toJson(database), { withResults: true });
  if (database.group !== undefined && database.quota === undefined) {
    // Only its group knows the limits, and showing them was all there was to do.
    if ((size ?? reads ?? writes) === undefined) return exitCodes.unavailable;
    output.note(`the limits of ${name} were changed`);
  }
  const bytesMax = database.quota?.bytes ?? 0;
  const { bytes = 0, measuredMs = 0, isEstimate = false } = database.usage?.size ?? {};
  // Deletes may have made room since an earlier measurement.
  if (bytesMax > 0 && bytes >= bytesMax && measuredMs >= startedMs && !isEstimate)
    output.note(`${name} has reached its limit on size, so writes that store more are refused`);
  return exitCodes.done;
}

const perSecond = /\s*\/\s*s(?:ec(?:ond)?)?\s*$/i;

/** 0 is refused, because people mean both "nothing" and "no limit" by it. */
function parseLimit(
  text: string | undefined,
  parse: (text: string, range?: Range) => Parsed<number>,
): Parsed<number | undefined> {
  if (text === undefined) return { value: undefined };
  if (/^(?:none|off|unlimited)$/i.test(text.trim())) return { value: 0 };
  const parsed = parse(text);
  if ('problem' in parsed || parsed.value > 0) return parsed;
  return { problem: `"${text}" must be more than 0; write none to remove the limit` };
}

async function printDatabases(
  { output, options, clock }: Context,
  databases: readonly DatabaseEntry[],
  json: object,
  { withResults = false } = {},
): Promise<void> {
  const places = (['group', 'region'] as const).filter((field) =>
    databases.some((each) => each[field] !== undefined),
  );
  const header = ['NAME', ...places.map((field) => field.toUpperCase()), 'ID', 'CREATED'];
  if (databases.some(({ usage, group }) => (usage ?? group) !== undefined))
    header.push('ENTRIES', 'SIZE', 'READS', 'WRITES', 'MESSAGES', 'LIMITS');
  const hasResults = withResults && databases.every(({ usage }) => usage !== undefined);
  if (hasResults) header.push('STORED RESULTS');
  const rows = databases.map((each) => [
    each.name,
    ...places.map((field) => each[field] ?? '–'),
    ...toCells(each),
    ...(hasResults ? [describeResults(each)] : []),
  ]);
  await output.printResult(formatTable(header, rows, options), json);
  for (const silent of new Set(
    databases.flatMap(({ usage, group }) => (usage ? [] : (group ?? []))),
  ))
    output.note(`group ${silent} did not report usage and limits; see kvorum group list`);
  const late = databases.filter(
    ({ usage }) => usage && (usage.size?.measuredMs ?? 0) < clock.wall() - recentMs,
  );
  const [first] = late;
  if (first === undefined || options.format !== 'table') return;
  const measuredMs = first.usage?.size?.measuredMs;
  const age = measuredMs ? `is from ${formatShortTime(measuredMs)}` : 'is not measured yet';
  const others = late.length > 1 ? `; ${late.length - 1} more are not current` : '';
  output.note(`the size of ${first.name} ${age}${others}`);
}

function toCells({ group, id, createdMs, usage, quota }: DatabaseEntry): readonly string[] {
  const row = [id, formatShortTime(createdMs)];
  if (usage === undefined || quota === undefined)
    return group === undefined ? row : [...row, '?', '?', '?', '?', '?', '?'];
  const { size, reads, writes, messages } = usage;
  const about = size?.isEstimate === true ? '~' : '';
  const sizes = size ? [`${about}${size.entries}`, about + formatBytes(size.bytes)] : ['–', '–'];
  return [...row, ...sizes, ...[reads, writes, messages].map(String), describeQuota(quota)];
}

function describeQuota({ bytes, readsPerSecond, writesPerSecond }: Quota): string {
  const limits = [
    bytes > 0 && formatBytes(bytes),
    readsPerSecond > 0 && `${readsPerSecond} reads/s`,
    writesPerSecond > 0 && `${writesPerSecond} writes/s`,
  ];
  return limits.filter(Boolean).join(', ') || '–';
}

function describeResults({ usage, quota }: DatabaseEntry): string {
  const { resultBytes = 0, userResultBytes = 0 } = usage ?? {};
  const allowance = quota && resultAllowanceOf(quota);
  const of = allowance === undefined ? '' : ` of ${formatBytes(allowance)}`;
  return `backend ${formatBytes(resultBytes - userResultBytes)}${of}, users ${formatBytes(userResultBytes)}${of}`;
}

/** What is unknown or unlimited is null. */
function toJson({ usage, quota, ...database }: DatabaseEntry): object {
  const listed = { ...database, createdMs: database.createdMs || null };
  if (usage === undefined || quota === undefined)
    return database.group === undefined ? listed : { ...listed, usage: null, quota: null };
  const { size = { entries: null, bytes: null, measuredMs: null }, ...counts } = usage;
  const limits = Object.entries(quota).map(([name, limit]) => [name, limit || null] as const);
  const resultAllowance = resultAllowanceOf(quota);
  const allowance = resultAllowance === undefined ? {} : { resultAllowance };
  return {
    ...listed,
    usage: { ...size, ...counts, ...allowance },
    quota: Object.fromEntries(limits),
  };
}
