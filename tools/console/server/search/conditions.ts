/**
 * Filters as people type them. A comparison becomes ranges of encoded key parts, which a scan tests and an index
 * reads, so the two agree.
 */
import { types } from 'node:util';
import { encodeKey } from '../../../../api/model/index.ts';
import type { KeyPart } from '../../../../api/model/index.ts';
import { KeySyntaxError, parsePrefixPath } from '../../../../api/tagged-json/index.ts';
import { elementsOf, encodeField, readField, valuesAt } from '../data/fields.ts';
import { append, describePart, partsOf } from '../data/keys.ts';
import type { Filter, Operator } from './types.ts';

/** `end` is exclusive. */
export type Range = { readonly start: Uint8Array; readonly end: Uint8Array };

export type Condition = {
  readonly field: string;
  /** If present, the condition holds exactly if the field lies in one of them. */
  readonly ranges?: readonly Range[];
  /** Each range is one value. */
  readonly isExact?: boolean;
  /** `key` is without the prefix. */
  readonly holds: (key: Uint8Array, value: unknown) => boolean;
};

const dayMs = 86_400_000;
export const numeral = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;
const isoTime = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[+-]\d\d:\d\d)?)?$/i;

/** An inequality matches only values of its own type. */
const typeRanges: readonly Range[] = [
  { start: Uint8Array.of(0x01), end: Uint8Array.of(0x02) },
  { start: Uint8Array.of(0x02), end: Uint8Array.of(0x03) },
  { start: Uint8Array.of(0x0b), end: Uint8Array.of(0x1e) },
  between(-Infinity, Infinity),
  between(false, true),
];

export function conditionOf({ field, op, value: text }: Filter): Condition {
  if (op === 'ne' || op === 'unset') {
    const { holds } = conditionOf({ field, op: op === 'ne' ? 'eq' : 'set', value: text });
    return { field, holds: (key, value) => !holds(key, value) };
  }
  if (op === 'eq' && text === 'null' && field !== '')
    return conditionOf({ field, op: 'unset', value: '' });
  const path = field === '' ? undefined : readField(field);
  const some =
    (test: (value: unknown) => boolean): Condition['holds'] =>
    (key, value) =>
      path === undefined ? test(textOfKey(key)) : valuesAt(value, path).some(test);
  if (op === 'set') return { field, holds: some((value) => value !== undefined && value !== null) };
  if (op === 'contains') {
    const wanted = (unquote(text) ?? text).toLowerCase();
    const has = (value: unknown): boolean => textOf(value)?.toLowerCase().includes(wanted) === true;
    return { field, holds: some((value) => has(value) || elementsOf(value).some(has)) };
  }
  const ranges = rangesOf(op, text, path === undefined);
  const isInside = (part: Uint8Array | undefined): boolean =>
    part !== undefined && ranges.some((range) => includes(range, part));
  const isExact =
    op === 'eq' && ranges.every(({ start, end }) => Buffer.compare(pointAt(start).end, end) === 0);
  return {
    field,
    ranges,
    isExact,
    holds: path === undefined ? isInside : some((value) => isInside(encodeField(value))),
  };
}

function rangesOf(op: Operator, text: string, isKey: boolean): readonly Range[] {
  const quoted = unquote(text);
  const string = encodeKey([quoted ?? text]);
  const path = quoted === undefined ? parsePath(text) : [];
  const isTyped = path.length === 1 && typeof path[0] !== 'string';
  const written = path.length > 0 && (isKey || isTyped) ? [encodeKey(path)] : [];
  const keys = written.filter((key) => Buffer.compare(key, string) !== 0);
  if (op === 'starts') {
    // Without its terminator, a string is a prefix of the longer ones.
    const isOpen = typeof path.at(-1) === 'string' && !text.endsWith('/');
    return [string.subarray(0, -1), ...keys.map((key) => (isOpen ? key.subarray(0, -1) : key))].map(
      pointAt,
    );
  }
  const typed = quoted === undefined ? [...keys.map(pointAt), ...literalsOf(op, text)] : [];
  if (op === 'eq') return [pointAt(string), ...typed];
  // "> 30" must not match every word, but times are often stored as text.
  const asText = typed.length === 0 || isoTime.test(text) ? [pointAt(string)] : [];
  return [...asText, ...typed].flatMap(({ start, end }) =>
    typeRanges
      .filter((type) => includes(type, start))
      .map((type) =>
        op === 'lt' || op === 'le'
          ? { start: type.start, end: op === 'lt' ? start : end }
          : { start: op === 'gt' ? end : start, end: type.end },
      ),
  );
}

/** The values other than a string that `text` may mean. */
function literalsOf(op: Operator, text: string): readonly Range[] {
  if (text === 'true' || text === 'false') return [between(text === 'true')];
  const [, day, time, zone = 'Z'] = isoTime.exec(text) ?? [];
  const ms = day === undefined ? Number.NaN : Date.parse(`${day}T${time ?? '00:00'}${zone}`);
  if (!Number.isNaN(ms)) return [between(ms, time === undefined ? ms + dayMs - 1 : ms)];
  const number = Number(text);
  if (!numeral.test(text) || !Number.isFinite(number)) return [];
  const rounded = op === 'gt' || op === 'le' ? Math.floor(number) : Math.ceil(number);
  const bigint = between(BigInt(/^[+-]?\d+$/.test(text) ? text : rounded));
  if (number === 0)
    return op === 'eq' ? [bigint, between(-0), between(0)] : [bigint, between(-0, 0)];
  return op === 'eq' && rounded !== number ? [between(number)] : [bigint, between(number)];
}

/** Returns no parts unless `text` is a key as on the command line. */
function parsePath(text: string): readonly KeyPart[] {
  try {
    const parts = parsePrefixPath(text);
    return parts.every((part) => encodeField(part) !== undefined) ? parts : [];
  } catch (error) {
    if (error instanceof KeySyntaxError) return [];
    throw error;
  }
}

function unquote(text: string): string | undefined {
  return /^(["'])(.*)\1$/s.exec(text)?.[2];
}

function textOf(value: unknown): string | undefined {
  if (types.isDate(value)) return Number.isNaN(value.getTime()) ? undefined : value.toISOString();
  return ['string', 'number', 'bigint', 'boolean'].includes(typeof value)
    ? String(value)
    : undefined;
}

function textOfKey(key: Uint8Array): string {
  return partsOf(key)
    .map((part) => describePart(part).text)
    .join('/');
}

function between(first: KeyPart, last = first): Range {
  return { start: encodeKey([first]), end: append(encodeKey([last]), 0xff) };
}

/** A key, and the keys under it. */
function pointAt(start: Uint8Array): Range {
  return { start, end: append(start, 0xff) };
}

function includes({ start, end }: Range, key: Uint8Array): boolean {
  return Buffer.compare(start, key) <= 0 && Buffer.compare(key, end) < 0;
}

/** Returns no range if they have nothing in common. */
export function intersect(one: Range, other: Range): readonly Range[] {
  const start = Buffer.compare(one.start, other.start) > 0 ? one.start : other.start;
  const end = Buffer.compare(one.end, other.end) < 0 ? one.end : other.end;
  return Buffer.compare(start, end) < 0 ? [{ start, end }] : [];
}
