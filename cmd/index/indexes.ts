/** Actions of the `index` commands. Each returns an exit code, or throws on failure. */
import {
  decodeWhere,
  indexDepthMax,
  indexLeadingPartsMax,
  type IndexSelection,
} from '../../api/model/index.ts';
import { keyToJson, parseWhere, valueToJson, whereToJson } from '../../api/tagged-json/index.ts';
import { reasonOf } from '../../base/errors.ts';
import { countOf, formatTimeLeft } from '../../base/format.ts';
import { ProgressMeter } from '../../base/progress-meter.ts';
import { IndexCalls, type ClientEntry, type IndexInfo } from '../../client/core/index.ts';
import { requireConfirmation } from '../common/confirm.ts';
import type { Context } from '../common/context.ts';
import { UsageError } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';
import { ProgressLine } from '../common/progress-line.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { parseInteger } from '../input/number.ts';
import { valueOf } from '../input/parsed.ts';
import { decodeStoredKey, formatKey, parsePrefix } from '../kv/key-syntax.ts';
import { encode } from '../kv/kv-context.ts';
import { countEntries } from '../kv/kv-reads.ts';
import { escapeControls } from '../kv/value-display.ts';

const shownCharactersMax = 60;

export type CreateOptions = {
  readonly on: string;
  readonly field: readonly string[];
  readonly unique?: boolean;
  readonly depth?: string;
  readonly leadingParts?: string;
  readonly where?: readonly string[];
  readonly wait: boolean;
};

export type DropOptions = { readonly dryRun?: boolean; readonly yes?: boolean };

export async function createIndex(
  context: Context,
  name: string,
  { on, field: fields, unique, wait, ...others }: CreateOptions,
): Promise<ExitCode> {
  const { client, output, onSending } = context;
  const prefix = encode(parsePrefix(on));
  // Other options take such lists, and this one would give an index that stays empty.
  if (fields.some((field) => field.includes(',')))
    throw new UsageError('--field takes one path: repeat it for each field');
  const selection = readSelection(others);
  const indexes = new IndexCalls(client);
  onSending('indexes');
  const { created } = await indexes.create({ name, prefix, fields, unique, ...selection });
  const progress = new ProgressLine(context);
  const [index] = wait
    ? [
        await indexes
          .untilReady(name, (built) => progress.show(`building: ${describeBuild(built)}`))
          .finally(() => progress.clear()),
      ]
    : await indexes.list({ name });
  await output.printResult(
    `${created ? `created ${name}` : `${name} exists`}: ${index && describeState(index)}`,
    { ok: true, created, ...(index && toJson(index)) },
  );
  // The index exists, so a failed read must not fail the command.
  if (index?.state === 'ready') await noteIfEmpty(context, index).catch(() => undefined);
  return exitCodes.done;
}

function readCount(flag: string, text: string | undefined, max: number): number | undefined {
  return text === undefined ? undefined : valueOf(flag, parseInteger(text, { min: 1, max }));
}

function readSelection({
  depth,
  leadingParts,
  where = [],
}: Pick<CreateOptions, 'depth' | 'leadingParts' | 'where'>): IndexSelection {
  return {
    depth: readCount('--depth', depth, indexDepthMax),
    leadingParts: readCount('--leading-parts', leadingParts, indexLeadingPartsMax),
    where: where.flatMap((text) => {
      try {
        return parseWhere(text);
      } catch (cause) {
        throw new UsageError(escapeControls(`--where ${text}: ${reasonOf(cause)}`), { cause });
      }
    }),
  };
}

/** A mistyped prefix or field is valid, and gives an index that finds and enforces nothing. */
async function noteIfEmpty({ client, output }: Context, index: IndexInfo): Promise<void> {
  if ((await countEntries(client, { prefix: encode([index.name]), limit: 1 })) > 0) return;
  let first: ClientEntry | undefined;
  for await (const page of client.list({ prefix: index.prefix, limit: 1 }))
    first ??= page.entries[0];
  const [on, fields] = [pathOf(index.prefix), escapeControls(index.fields.join(' and '))];
  output.note(
    first === undefined
      ? `it is empty: there are no entries under ${on}/ yet`
      : `it is empty: no entry under ${describeEntries(index)} has a value to index in ${fields}; ${explainEmpty(index, first.value && valueToJson(first.value))}`,
  );
}

/** An import of a table stores "true", "7" and "" as text, which no condition on another type matches. */
function explainEmpty({ where }: IndexInfo, firstValue: unknown): string {
  for (const [field, wanted] of Object.entries(decodeWhere(where))) {
    const found = field
      .split('.')
      .reduce((value: unknown, name): unknown => Reflect.get(Object(value), name), firstValue);
    if (typeof found !== 'string' || typeof wanted === 'string') continue;
    if (wanted === null && found !== '') continue;
    const text = JSON.stringify(found.slice(0, shownCharactersMax));
    return escapeControls(
      `the first entry has the text ${text} in ${field}; put the value of --where in double quotes, or import the column with --type`,
    );
  }
  return 'check the spelling, and write an array as tags[]';
}

export async function listIndexes({ client, output, options }: Context): Promise<ExitCode> {
  const indexes = await new IndexCalls(client).list({ withProgress: true });
  if (options.format === 'raw') {
    for (const { name } of indexes) await output.printResult(name, name);
    return exitCodes.done;
  }
  const rows = indexes.map((index) => [
    index.name,
    describeEntries(index),
    escapeControls(index.fields.join(', ')),
    index.unique ? 'yes' : 'no',
    describeState(index),
  ]);
  await output.printResult(
    formatTable(['NAME', 'ON', 'FIELDS', 'UNIQUE', 'STATE'], rows, options),
    indexes.map((index) => toJson(index)),
  );
  return exitCodes.done;
}

export async function verifyIndex(context: Context, only: string | undefined): Promise<ExitCode> {
  const { client, output } = context;
  const indexes = new IndexCalls(client);
  const progress = new ProgressLine(context);
  const results = [];
  for (const { name, state } of await indexes.list({ name: only })) {
    if (only === undefined && state !== 'ready') {
      output.note(`skipped ${name}: ${state}`);
      continue;
    }
    const meter = new ProgressMeter(context.clock);
    const found = await indexes
      .verify(name, (checked, permille) => {
        if (permille !== undefined) meter.record(permille);
        progress.show(
          `verifying ${name}: ${countOf(checked, 'entry')}${describeShare(permille, meter.remainingMs(1000))}`,
        );
      })
      .finally(() => progress.clear());
    results.push({ name, ...found });
  }
  const ok = results.every(({ problems }) => problems.length === 0);
  const lines = results.flatMap(({ name, checked, problems }) =>
    problems.length === 0
      ? [`${name}: ok, ${countOf(checked, 'entry')} checked`]
      : [`${name} differs from its entries; drop it and create it again:`, ...problems],
  );
  await output.printResult(lines.join('\n') || 'no index is ready', { ok, indexes: results });
  return ok ? exitCodes.done : exitCodes.violation;
}

export async function dropIndex(
  { client, output, io, onSending }: Context,
  name: string,
  { dryRun = false, yes = false }: DropOptions,
): Promise<ExitCode> {
  const indexes = new IndexCalls(client);
  const [index] = await indexes.list({ name });
  const duplicates = index?.unique === true ? ', and duplicates are accepted' : '';
  const preview = `drop index ${name}: reads under ${name}/ then find nothing${duplicates}`;
  if (dryRun) {
    await output.printResult(`would ${preview}`, { dryRun, preview });
    return exitCodes.done;
  }
  if (!yes) await requireConfirmation(io, { preview, effect: 'drops an index' });
  onSending('indexes');
  await indexes.drop(name);
  await output.printResult(`dropped ${name}`, { ok: true, name });
  return exitCodes.done;
}

function describeEntries({ prefix, depth, leadingParts, where }: IndexInfo): string {
  const words = [`${pathOf(prefix)}/`];
  if (depth !== undefined) words.push(`at depth ${depth}`);
  if (leadingParts !== undefined) words.push(`with ${countOf(leadingParts, 'leading part')}`);
  if (where.length > 0) words.push(`where ${escapeControls(JSON.stringify(whereToJson(where)))}`);
  return words.join(' ');
}

function describeShare(permille: number | undefined, remainingMs: number | undefined): string {
  if (permille === undefined) return '';
  return `, ${Math.floor(permille / 10)}%${remainingMs === undefined ? '' : `, ${formatTimeLeft(remainingMs)}`}`;
}

function describeBuild({ scanned, permille, remainingMs }: IndexInfo): string {
  return `${countOf(scanned, 'entry')} read${describeShare(permille, remainingMs)}`;
}

function describeState(index: IndexInfo): string {
  const { state, failure, failedKeys } = index;
  if (state === 'building') return `building, ${describeBuild(index)}`;
  if (state !== 'failed') return state;
  return `failed: ${escapeControls(failure)} (${failedKeys.map((key) => pathOf(key)).join(', ')})`;
}

function toJson({ name, prefix, failedKeys, readsBuffers, where, ...others }: IndexInfo): object {
  return {
    name,
    on: keyToJson(decodeStoredKey(prefix)),
    ...others,
    ...(where.length > 0 && { where: whereToJson(where) }),
    failedKeys: failedKeys.map((key) => keyToJson(decodeStoredKey(key))),
    ...(!readsBuffers && { skipsArrayBuffers: true }),
  };
}

function pathOf(key: Uint8Array): string {
  return formatKey(decodeStoredKey(key));
}
