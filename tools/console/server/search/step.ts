/** One bounded step of a search. */
import { createHash } from 'node:crypto';
import { boundaryBytesMax, keyBytesMax } from '../../../../api/index.ts';
import { hexOf } from '../../../../base/byte-arrays.ts';
import { IndexCalls } from '../../../../client/core/index.ts';
import type { KvorumClient } from '../../../../client/core/index.ts';
import { isBlobPart } from '../../../transfer/index.ts';
import { previewEntry } from '../data/entries.ts';
import type { Stored } from '../data/entries.ts';
import { decode, encodeField, readField, valuesAt } from '../data/fields.ts';
import { append, describePart, partsOf } from '../data/keys.ts';
import type { CountStep } from '../data/types.ts';
import { ApiError } from '../errors.ts';
import { keepBest } from './best.ts';
import { intersect } from './conditions.ts';
import type { Range } from './conditions.ts';
import { findHints } from './hints.ts';
import { everything, planSearch } from './plan.ts';
import type { Plan, Query, Segment } from './plan.ts';
import { pageRows } from './types.ts';
import type { Filter, SearchStep } from './types.ts';

export const stepEntriesMax = 5000;
const stepBytesMax = 8 * 1024 * 1024;

export type Search = Query & {
  readonly filters: readonly Filter[];
  readonly isDescending: boolean;
  /** The page ends before `bound`, or is the last. Otherwise it starts at `bound`, or is the first. */
  readonly isBackward: boolean;
  readonly bound: string | undefined;
  readonly cursor: string;
};

type Candidate = { readonly order: string; readonly stored: Stored };

/** How far a search has come: the segment, the matches in it, and the node's cursor in it. */
type Position = { segment: number; matches: number; cursor: string };

type Found = {
  readonly best: readonly Candidate[];
  readonly count: number;
  readonly scanned: number;
};

export async function searchStep(kv: KvorumClient, search: Search): Promise<SearchStep> {
  const { prefix, filters } = search;
  const plan = planSearch(search, await new IndexCalls(kv).list());
  const { best, scanned, isFirst, cursor } = await runStep(kv, search, plan);
  const fields = [...filters.map(({ field }) => field), search.sort];
  const findsNothing = cursor === '' && best.length === 0 && filters.length > 0;
  return {
    prefix: partsOf(prefix).map(describePart),
    method: plan.method,
    isFirst,
    isReverse: isReverse(search),
    matches: best.map(({ order, stored }) => ({
      parts: partsOf(stored.key.subarray(prefix.length)).map(describePart),
      order,
      entry: previewEntry(stored, fields),
    })),
    scanned,
    hints: findsNothing ? await findHints(kv, prefix, filters) : [],
    cursor,
  };
}

/** Counts the matches of all pages. */
export async function countStep(kv: KvorumClient, search: Search): Promise<CountStep> {
  // An index on the elements of a field may have an entry several times.
  const indexes = (await new IndexCalls(kv).list()).filter(({ fields }) =>
    fields.every((field) => readField(field).elementNames === undefined),
  );
  const plan = { ...planSearch(search, indexes), isOrdered: false };
  const { count, isFirst, cursor } = await runStep(kv, { ...search, bound: undefined }, plan);
  if (isFirst && search.cursor !== '')
    throw new ApiError(409, 'CONFLICT', 'an index has changed during the count; count again');
  return { count, cursor };
}

async function runStep(
  kv: KvorumClient,
  search: Search,
  plan: Plan,
): Promise<Found & Pick<SearchStep, 'isFirst' | 'cursor'>> {
  const { cursor } = search;
  const indexes = new IndexCalls(kv);
  const id = idOf(plan);
  const isFirst = !cursor.startsWith(`${id}.`);
  const [, segment = 0, matches = 0, inner = ''] = isFirst ? [] : cursor.split('.');
  const from = { segment: Number(segment), matches: Number(matches), cursor: inner };
  const { position, ...found } = await read(kv, { search, plan }, from);
  // A dropped index reads as an empty prefix.
  if (plan.index && !(await indexes.list()).some((index) => idOf({ index }) === id)) {
    throw new ApiError(
      409,
      'INDEX_NOT_FOUND',
      `the index ${plan.index.name} was dropped during the search`,
    );
  }
  const isDone = position.segment >= plan.segments.length;
  return {
    ...found,
    isFirst,
    cursor: isDone ? '' : [id, position.segment, position.matches, position.cursor].join('.'),
  };
}

function idOf({ index }: Pick<Plan, 'index'>): string {
  if (index === undefined) return 'scan';
  const definition = JSON.stringify([index.name, hexOf(index.prefix), index.fields, index.unique]);
  return createHash('sha256').update(definition).digest('hex').slice(0, 16);
}

function isReverse({ isDescending, isBackward }: Search): boolean {
  return isDescending !== isBackward;
}

async function read(
  kv: KvorumClient,
  { search, plan }: { search: Search; plan: Plan },
  from: Position,
): Promise<Found & { readonly position: Position }> {
  const reverse = isReverse(search);
  const orderOf = matcherOf(search);
  const options = { reverse, withExpiry: true, withPrimaryKey: true };
  let position = { ...from };
  let best: Candidate[] = [];
  let [count, scanned, bytes] = [0, 0, 0];
  while (scanned < stepEntriesMax && bytes < stepBytesMax) {
    const segment = plan.segments[position.segment];
    if (segment === undefined) break;
    const range = rangeOf(segment, plan, search);
    // In order, the first few entries often fill the page.
    const limit = Math.min(
      stepEntriesMax - scanned,
      plan.isOrdered ? pageRows + 1 + 4 * scanned : Infinity,
    );
    const pages =
      range &&
      kv.list({ ...range, ...options, limit, cursor: position.cursor }, { timeoutOf: 'page' });
    position.cursor = '';
    for await (const page of pages ?? []) {
      for (const entry of page.entries) {
        const { key, primaryKey = key, value, versionstamp } = entry;
        if (value === undefined || versionstamp === undefined) continue;
        const stored = { ...entry, key: plan.index ? primaryKey : key, value, versionstamp };
        const order = orderOf(stored);
        bytes += stored.key.length + value.bytes.length;
        if (order === undefined) continue;
        best.push({ order, stored });
        position.matches += 1;
        count += 1;
      }
      best = keepBest(best, reverse);
      scanned += page.entries.length;
      position.cursor = plan.isOrdered && position.matches > pageRows ? '' : page.cursor;
      if (position.cursor === '' || bytes >= stepBytesMax) break;
    }
    if (position.cursor === '')
      position = { segment: position.segment + 1, matches: 0, cursor: '' };
  }
  return { best, count, scanned, position };
}

/** Returns a function that gives the order of an entry, unless a filter or the page's bound excludes it. */
function matcherOf(search: Search): (stored: Stored) => string | undefined {
  const { prefix, conditions, sort, isDescending, isBackward, bound } = search;
  const path = sort === '' ? undefined : readField(sort);
  const needsValue = path !== undefined || conditions.some(({ field }) => field !== '');
  // Entries without the field come last in both directions.
  const absent = Uint8Array.of(isDescending ? 0x00 : 0xfe);
  return (stored) => {
    // No index has the parts of a blob.
    if (needsValue && isBlobPart(stored.key)) return undefined;
    const key = stored.key.subarray(prefix.length);
    const value = needsValue ? decode(stored.value) : undefined;
    if (!conditions.every(({ holds }) => holds(key, value))) return undefined;
    const part = path && (encodeField(valuesAt(value, path)[0]) ?? absent);
    const order = `${part ? hexOf(part.subarray(0, keyBytesMax)) : ''}.${hexOf(key)}`;
    if (bound === undefined) return order;
    const isBefore = isDescending ? order > bound : order < bound;
    return isBefore === isBackward ? order : undefined;
  };
}

/** The keys of `segment` that the page may need. */
function rangeOf(
  { base, range }: Segment,
  { index, isOrdered }: Plan,
  search: Search,
): Range | undefined {
  let wanted = everything;
  if (isOrdered && search.bound !== undefined) {
    const [part = '', key = ''] = search.bound.split('.');
    const at = Buffer.from(index?.unique === true ? part : part + key, 'hex');
    wanted = isReverse(search)
      ? { ...everything, end: append(at, 0) }
      : { ...everything, start: at };
  }
  const [common] = intersect(range, wanted);
  if (common === undefined) return undefined;
  // Only in a unique index can `base` itself be a row.
  const hasBase = index?.unique === true && partsOf(base).length > index.fields.length;
  const start =
    common.start.length > 0 || hasBase ? Buffer.concat([base, common.start]) : append(base, 0);
  return {
    start: start.subarray(0, boundaryBytesMax),
    end: shorten(Buffer.concat([base, common.end])),
  };
}

/** Returns a bound at or after `end` that a node accepts. */
function shorten(end: Uint8Array): Uint8Array {
  if (end.length <= boundaryBytesMax) return end;
  const last = end.subarray(0, boundaryBytesMax).findLastIndex((byte) => byte < 0xff);
  return append(end.subarray(0, last), 0xff);
}
