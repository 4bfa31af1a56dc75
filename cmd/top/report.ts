/** Adds up the nodes' samples, and shows the sum as a table or as JSON. */
import { formatBytes, longCountOf, shellWord } from '../../base/format.ts';
import { RowScope, type TrafficRow } from '../../protos/gen/admin.ts';
import { formatTable } from '../common/table.ts';
import { paint, wrap, type Terminal } from '../common/terminal-text.ts';
import { decodeStoredKey, formatKey } from '../kv/key-syntax.ts';
import type { ClusterSample } from './sampler.ts';

export const measures = ['calls', 'entries', 'bytes', 'time'] as const;
type Measure = (typeof measures)[number];

export type View = {
  /** As a path with a final slash, or empty. */
  readonly prefix: string;
  readonly sort: Measure;
  readonly limit: number;
};

/** Each measure is per second, and time is in milliseconds. */
type Row = Record<Measure, number> & {
  readonly database: string;
  readonly operation: string;
  readonly scope: RowScope;
  /** Undefined for calls without a key. */
  readonly prefix: string | undefined;
};

/** Returns the rows, busiest first. The parts beyond the limit go into `*`, so ids cannot hide their sum. */
function rowsOf({ responses }: ClusterSample, { prefix, sort, limit }: View): readonly Row[] {
  const sum = (rows: readonly Row[]): Row[] =>
    Map.groupBy(rows, (row) => `${row.database} ${row.operation} ${row.prefix}`)
      .values()
      .map((alike) => alike.reduce(add))
      .toArray()
      .toSorted((a, b) => b[sort] - a[sort] || b.calls - a.calls);
  const all = sum(
    responses.flatMap(({ rows, durationMs }) =>
      rows.map((row) => toRates(row, durationMs, prefix)),
    ),
  );
  const other = { scope: RowScope.ROW_SCOPE_OTHER_PARTS, prefix: `${prefix}*/` };
  return sum(
    all.map((row, at) =>
      at >= limit && row.scope === RowScope.ROW_SCOPE_PART ? { ...row, ...other } : row,
    ),
  );
}

function add(a: Row, b: Row): Row {
  const total = { ...a };
  for (const measure of measures) total[measure] += b[measure];
  return total;
}

function toRates(row: TrafficRow, durationMs: number, prefix: string): Row {
  const seconds = Math.max(durationMs, 1) / 1000;
  return {
    database: row.database,
    operation: row.operation,
    scope: row.scope,
    prefix: prefixOf(row, prefix),
    calls: row.millicalls / 1000 / seconds,
    entries: row.entries / seconds,
    bytes: row.bytes / seconds,
    time: row.timeUs / 1000 / seconds,
  };
}

function prefixOf({ scope, part }: TrafficRow, prefix: string): string | undefined {
  if (scope === RowScope.ROW_SCOPE_NO_KEY) return undefined;
  if (scope === RowScope.ROW_SCOPE_PREFIX) return prefix || '/';
  return `${prefix}${scope === RowScope.ROW_SCOPE_PART ? formatKey(decodeStoredKey(part)) : '*'}/`;
}

export function sampleToJson(sample: ClusterSample, view: View): object {
  return {
    nodeCount: sample.responses.length,
    missing: sample.missing,
    rows: rowsOf(sample, view).map((row) => ({
      database: row.database,
      prefix: row.prefix ?? null,
      operation: row.operation,
      callsPerSecond: round(row.calls),
      entriesPerSecond: round(row.entries),
      bytesPerSecond: round(row.bytes),
      timeMsPerSecond: round(row.time),
    })),
  };
}

function round(rate: number): number {
  return Math.round(1000 * rate) / 1000;
}

export function formatSample(sample: ClusterSample, view: View, terminal: Terminal): string {
  const { responses, missing } = sample;
  const rows = rowsOf(sample, view);
  const calls = rows.reduce((total, row) => total + row.calls, 0);
  const nodes = longCountOf(responses.length + missing.length, 'node');
  const under = view.prefix === '' ? '' : ` under ${view.prefix}`;
  const fit = (line: string): readonly string[] => wrap(line, terminal.columns);
  const hidden = rows.length - view.limit;
  const deeper = rows.find(
    ({ scope }) => scope === RowScope.ROW_SCOPE_PART || scope === RowScope.ROW_SCOPE_OTHER_PARTS,
  );
  const header = ['PREFIX', 'DATABASE', 'OPERATION', 'CALLS/S', 'ENTRIES/S', 'BYTES/S', 'MS/S'];
  return [
    ...fit(
      `${formatRate(calls)} calls/s${under} on ${missing.length > 0 ? `${responses.length} of ` : ''}${nodes}`,
    ),
    ...missing.flatMap(({ name, address, problem }) =>
      fit(`${paint('MISSING', 'yellow', terminal)} ${name} (${address}): ${problem}`),
    ),
    ...(rows.length === 0
      ? []
      : ['', formatTable(header, rows.slice(0, view.limit).map(cellsOf), terminal)]),
    ...(hidden > 0 ? [`and ${longCountOf(hidden, 'more row')}; raise --limit`] : []),
    ...(deeper?.prefix === undefined
      ? []
      : [
          '',
          `to look deeper: kvorum top ${shellWord(deeper.prefix)} --db ${shellWord(deeper.database)}`,
        ]),
  ].join('\n');
}

function cellsOf({ prefix, database, operation, calls, entries, bytes, time }: Row): string[] {
  const sizes =
    prefix === undefined ? ['–', '–'] : [formatRate(entries), formatBytes(Math.round(bytes))];
  return [prefix ?? '(no key)', database, operation, formatRate(calls), ...sizes, formatRate(time)];
}

function formatRate(rate: number): string {
  if (rate > 0 && rate < 0.05) return '<0.1';
  return rate.toLocaleString('en-US', { maximumFractionDigits: rate < 10 ? 1 : 0 });
}
