import type { Context } from 'hono';
import * as v from 'valibot';
import { readField } from '../data/fields.ts';
import { readPrefix } from '../data/keys.ts';
import { invalidRequest } from '../errors.ts';
import { readQuery, validate } from '../input.ts';
import { conditionOf } from './conditions.ts';
import type { Search } from './step.ts';
import { filtersMax, operators } from './types.ts';

const optionalText = v.optional(v.string());
const order = v.optional(
  v.pipe(
    v.string(),
    v.regex(/^(?:[0-9a-f]{2})*\.(?:[0-9a-f]{2})+$/, 'is not the position of a row'),
  ),
);
const searchQuery = v.object({
  prefix: v.optional(v.string(), ''),
  sort: v.optional(v.string(), ''),
  desc: optionalText,
  scan: optionalText,
  from: order,
  before: order,
  last: optionalText,
  cursor: v.optional(
    v.pipe(v.string(), v.regex(/^(?:\w+\.\d+\.\d+\.[\w=-]*)?$/, 'is not a cursor')),
    '',
  ),
});
const filterSchema = v.object({
  field: v.string(),
  op: v.picklist(operators),
  value: v.optional(v.string(), ''),
});

export function readSearch(c: Context): Search {
  const { prefix, sort, desc, scan, from, before, last, cursor } = readQuery(c, searchQuery);
  const { field: fields = [], op = [], value = [] } = c.req.queries();
  if (fields.length > filtersMax)
    throw invalidRequest(`a search has at most ${filtersMax} filters`);
  if (sort !== '' && readField(sort).elementNames !== undefined) {
    throw invalidRequest('a field with [] has several values, so rows cannot be sorted by it');
  }
  const filters = fields.map((field, at) =>
    validate(filterSchema, { field, op: op[at], value: value[at] }, 'the filter'),
  );
  return {
    prefix: readPrefix(prefix),
    filters,
    conditions: filters.map(conditionOf),
    sort,
    mustScan: scan !== undefined,
    isDescending: desc !== undefined,
    isBackward: from === undefined && (before ?? last) !== undefined,
    bound: from ?? before,
    cursor,
  };
}
