/** Chooses what a search reads. Every row is tested again, so a plan may read too much, but never too little. */
import { encodeKey, isSelective, validateIndex } from '../../../../api/model/index.ts';
import type { IndexInfo } from '../../../../client/core/index.ts';
import { readField } from '../data/fields.ts';
import { partsOf } from '../data/keys.ts';
import { intersect } from './conditions.ts';
import type { Condition, Range } from './conditions.ts';
import type { Method } from './types.ts';

/** A numeral may be a string, a number or a bigint, so each field of an index multiplies the ranges. */
const segmentsMax = 81;

export const everything: Range = { start: new Uint8Array(), end: Uint8Array.of(0xff) };

export type Query = {
  readonly prefix: Uint8Array;
  readonly conditions: readonly Condition[];
  /** Empty for the key. */
  readonly sort: string;
  readonly mustScan: boolean;
};

/** The keys that begin with `base` and continue within `range`. */
export type Segment = { readonly base: Uint8Array; readonly range: Range };

export type Plan = {
  readonly method: Method;
  readonly index?: IndexInfo;
  readonly segments: readonly Segment[];
  /** Each segment is in the order of the rows, so a page reads only its start. */
  readonly isOrdered: boolean;
};

export function planSearch(query: Query, indexes: readonly IndexInfo[]): Plan {
  const fits = indexes
    .filter((index) => Buffer.compare(index.prefix, query.prefix) === 0 && !isSelective(index))
    .flatMap((index) => fit(query, index))
    .toSorted((one, other) => other.score - one.score);
  const ready = fits.find(({ index }) => index.state === 'ready');
  const segments = rangesOn(query, '').map((range) => ({ base: query.prefix, range }));
  const scan = { segments, isOrdered: query.sort === '' };
  const [first] = partsOf(query.prefix);
  const canIndex = indexes.every(({ name }) => name !== first);
  if (!canIndex || exactOn(query, '')) return { ...scan, method: { kind: 'scan' } };
  if (ready && !query.mustScan) return ready;
  const unused = (ready ?? fits[0])?.index.name;
  return {
    ...scan,
    method: { kind: 'scan', ...(unused === undefined ? suggest(query) : { unused }) },
  };
}

type Fit = Plan & { readonly index: IndexInfo; readonly score: number };

function fit(query: Query, index: IndexInfo): readonly Fit[] {
  const { name, fields } = index;
  let bases = [encodeKey([name])];
  let fixed = 0;
  for (const field of fields) {
    const values = exactOn(query, field);
    if (values === undefined || bases.length * values.length > segmentsMax) break;
    bases = bases.flatMap((base) => values.map(({ start }) => Buffer.concat([base, start])));
    fixed += 1;
  }
  const rest = fields.slice(fixed);
  const [next] = rest;
  const isOrdered = rest.length <= 1 && (next ?? '') === query.sort;
  const isNarrowed = next !== undefined && isCompared(query, next);
  if (fixed === 0 && !isNarrowed && !isOrdered) return [];
  const ranges = next === undefined && index.unique ? [everything] : rangesOn(query, next ?? '');
  const needs = rest.filter((field) => !isCompared(query, field));
  const isSingle = index.unique && next === undefined;
  return [
    {
      method: { kind: 'index', name, needs },
      index,
      segments: bases.flatMap((base) => ranges.map((range) => ({ base, range }))),
      isOrdered: isOrdered && !isSingle,
      score: isSingle
        ? Number.MAX_SAFE_INTEGER
        : 8 * fixed + 4 * Number(isNarrowed) + 2 * Number(isOrdered) - needs.length,
    },
  ];
}

/** The fields that are compared for equality, and then the one that is sorted or bounded. */
function suggest(query: Query): { readonly wanted?: readonly string[] } {
  const { prefix, conditions, sort } = query;
  const compared = conditions.filter(({ field, ranges }) => field !== '' && ranges !== undefined);
  const exact = compared.filter(({ isExact }) => isExact).map(({ field }) => field);
  const last = sort || compared.find(({ field }) => !exact.includes(field))?.field;
  const wanted: string[] = [];
  for (const field of last === undefined ? exact : [...exact, last]) {
    const index = { name: '_', prefix, fields: [...wanted, field], unique: false };
    if (validateIndex(index) === undefined) wanted.push(field);
  }
  return wanted.length > 0 ? { wanted } : {};
}

function exactOn({ conditions }: Query, field: string): readonly Range[] | undefined {
  return conditions.find((each) => each.field === field && each.isExact)?.ranges;
}

function isCompared({ conditions }: Query, field: string): boolean {
  return conditions.some((each) => each.field === field && each.ranges !== undefined);
}

function rangesOn({ conditions }: Query, field: string): readonly Range[] {
  let common = [everything];
  for (const { ranges } of conditions.filter((each) => each.field === field)) {
    if (ranges === undefined) continue;
    common = common.flatMap((one) => ranges.flatMap((other) => intersect(one, other)));
    // Different elements may meet different conditions.
    if (field !== '' && readField(field).elementNames !== undefined) break;
  }
  return common;
}
