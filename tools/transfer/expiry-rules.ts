/** The rules of `--expire`. They give an expiry to the entries at or under a prefix that have none of their own. */
import { deserialize } from '../../api/values/index.ts';
import { toObject } from '../../base/realms.ts';
import { invalidSource } from './errors.ts';
import { isAtOrUnder } from './indexes.ts';
import { describe, shorten } from './item.ts';
import type { Entry, Notes, Source, SourcePages } from './item.ts';
import { parseTime, parseTimeZone, type TimeOptions } from './time.ts';

/** An entry expires `ms` after it is written, or at the time in a `field` of its value. */
export type ExpiryRule = { readonly prefix: Uint8Array } & (
  | { readonly ms: number; readonly field?: undefined }
  | { readonly ms?: undefined; readonly field: TimeField }
);

type TimeField = TimeOptions & { readonly name: string };

const unitsMs = new Map<string, 1 | 1000>([
  ['unix-seconds', 1000],
  ['unix-ms', 1],
]);
/** September 2001. A lower number is a duration, or in another unit. As a time, it would drop the entry as expired. */
const unixMsMin = 1e12;

/** The longest prefix decides. */
export function findRule(rules: readonly ExpiryRule[], key: Uint8Array): ExpiryRule | undefined {
  let found: ExpiryRule | undefined;
  for (const rule of rules)
    if (rule.prefix.length >= (found?.prefix.length ?? 0) && isAtOrUnder(rule.prefix, key))
      found = rule;
  return found;
}

/** Parses `name`, `name:unit` or `name:zone`. Returns undefined if `text` is none of these. */
export function parseTimeField(text: string, defaultZone?: string): TimeField | undefined {
  const [, name, detail] = /^([^:]+?)(?:\s*:\s*(.+))?$/.exec(text.trim()) ?? [];
  if (name === undefined) return undefined;
  const unitMs = unitsMs.get(detail ?? '');
  if (unitMs !== undefined) return { name, unitMs };
  if (detail === undefined) return { name, timeZone: parseTimeZone(defaultZone) };
  try {
    return { name, timeZone: parseTimeZone(detail) };
  } catch {
    return undefined;
  }
}

/** Returns `source` with the expiries that the rules take from fields, as if they were the entries' own. */
export function withFieldExpiries(
  source: Source,
  rules: readonly ExpiryRule[],
  notes: Notes,
): Source {
  if (rules.every(({ field }) => field === undefined)) return source;
  const apply = async function* (pages: SourcePages, isWhole: boolean): SourcePages {
    const hasField = new Map<ExpiryRule, boolean>();
    const expiring = (entry: Entry): Entry => {
      const rule = findRule(rules, entry.key);
      if (rule?.field === undefined || entry.expireAtMs !== undefined) return entry;
      const time = fieldOf(entry, rule.field.name);
      hasField.set(rule, time !== undefined || hasField.get(rule) === true);
      return { ...entry, expireAtMs: expiryOf(entry, time, rule.field, notes) };
    };
    for await (const page of pages)
      yield page.map((item) => (item.kind === 'entry' ? expiring(item) : item));
    for (const [{ prefix, field }, has] of isWhole ? hasField : [])
      if (!has)
        notes.add(
          `--expire had no effect for ${describe({ key: prefix })}: no value under it has the field "${field?.name}"`,
        );
  };
  const { read, readAfter, readSorted } = source;
  return {
    ...source,
    read: () => apply(read(), true),
    ...(readAfter && { readAfter: (key) => apply(readAfter(key), false) }),
    ...(readSorted && { readSorted: (cuts) => apply(readSorted(cuts), true) }),
  };
}

/** A dot leads into an object, unless a field has the whole name. */
function fieldOf(entry: Entry, name: string): unknown {
  if (entry.value.encoding !== 'v8') return undefined;
  const decoded = deserialize(entry.value.bytes);
  if (decoded === undefined)
    throw invalidSource(`${describe(entry)} has a value in which --expire cannot read "${name}"`);
  const path = Object.hasOwn(toObject(decoded.value), name) ? [name] : name.split('.');
  return path.reduce<unknown>(
    (outer, part) => Object.getOwnPropertyDescriptor(toObject(outer), part)?.value,
    decoded.value,
  );
}

function expiryOf(entry: Entry, time: unknown, field: TimeField, notes: Notes): number | undefined {
  if (time === undefined || time === null || time === false) return undefined;
  const isScalar = typeof time === 'string' || typeof time === 'number' || typeof time === 'bigint';
  const number = isScalar ? Number(time) : Number.NaN;
  // Programs write these for "never". Empty text counts as 0.
  if (number <= 0 || number >= Number.MAX_SAFE_INTEGER) return undefined;
  try {
    const ms = parseTime(time, field);
    if (ms >= unixMsMin) return ms;
    // The zero dates of JavaScript and Go mean "never" too.
    if (ms <= 0) return void notes.add(`entries with a zero date in "${field.name}" do not expire`);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  const { name, timeZone } = field;
  const local =
    timeZone === undefined
      ? `for text without a zone, write {${name}:UTC} or {${name}:Europe/Berlin}`
      : `for an hour in which the clocks change, write {${name}:${timeZone.id},later}`;
  const advice = Number.isNaN(number)
    ? `it must be a Date, a Unix time or text such as 2030-01-31T18:00:00Z, and after 2001; ${local}`
    : `a number must be a Unix time after 2001; name its unit with {${name}:unix-seconds} or {${name}:unix-ms}`;
  const shown = isScalar ? shorten(String(time)) : 'a value';
  throw invalidSource(
    `${describe(entry)} has ${shown} in "${name}", which --expire cannot take for a time: ${advice}`,
  );
}
