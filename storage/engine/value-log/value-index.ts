/**
 * The records with which LevelDB locates large values. Numbers are hex, and docs/internals/formats.md has examples.
 *
 *     pointer        the value's own key   06, file, position, length, check
 *     file record    7f "f", file          CRC, length
 *     value record   7f "v", file, end     CRC, length, key
 *       with an alias                      CRC, "=", length of the alias, alias, length, key
 *     head record    7f "h", file, end     CRC of key and head (value-head.ts)
 *
 * Value records list what a file holds, so that its garbage can be told from its live values. Their keys sort after
 * `keysEnd`, so no scan of the state sees them.
 */
import { crc32 } from 'node:zlib';
import { CorruptionError, damage } from '../../errors.ts';
import { lookUp } from '../engine.ts';
import type { Engine, EngineRange, EngineSnapshot, EngineWrite } from '../engine.ts';

export type ValuePlace = {
  readonly file: number;
  readonly position: number;
  readonly length: number;
};
export type PlacedValue = ValuePlace & {
  readonly key: string;
  /** See `AliasPut`. */
  readonly alias?: string;
};

type Pair = readonly [key: string, value: string];

/** No other stored value begins with this byte. */
const pointerByte = 6;
const digits = 8;
const aliasMark = '=';
const filePrefix = '\x7ff';
const valuePrefix = '\x7fv';
const headPrefix = '\x7fh';
/** Sorts after every hex digit. */
const afterDigits = 'g';
/** A prime, so that a change of any one digit changes the check. A pointer to an older version would pass its CRC. */
const checkModulus = 251;
const recordsPerRead = 500;

export function isPointer(stored: string): boolean {
  return stored.charCodeAt(0) === pointerByte;
}

export function pointerTo({ file, position, length }: ValuePlace): string {
  const check = hex((file + position + length) % checkModulus).slice(-2);
  return String.fromCharCode(pointerByte) + hex(file) + hex(position) + hex(length) + check;
}

/** Returns false if the value was replaced or deleted. Throws `CorruptionError`. */
export async function isLive(engine: Engine, value: PlacedValue): Promise<boolean> {
  return pointsAt(await lookUp(engine, value.key), value);
}

/** Returns the value's alias, if that still leads to the value. Throws like `isLive`. */
export async function findLiveAlias(
  engine: Engine,
  value: PlacedValue,
): Promise<string | undefined> {
  const { alias } = value;
  return alias !== undefined && pointsAt(await lookUp(engine, alias), value) ? alias : undefined;
}

/** `stored` is what the key or the alias of `value` holds. Throws like `isLive`. */
export function pointsAt(stored: string | undefined, value: ValuePlace): boolean {
  // A repair of the table may bring the pointer back, so the value must stay.
  if (stored !== undefined && isPointer(stored) && placeOf(stored) === undefined)
    throw new CorruptionError('a pointer into the value log is damaged');
  return stored === pointerTo(value);
}

/** Returns undefined if the pointer is damaged. */
export function placeOf(pointer: string): ValuePlace | undefined {
  const file = numberAt(pointer, 1);
  const position = numberAt(pointer, 1 + digits);
  const length = numberAt(pointer, 1 + 2 * digits);
  const isIntact = (file + position + length) % checkModulus === numberAt(pointer, 1 + 3 * digits);
  return isIntact ? { file, position, length } : undefined;
}

export function putFileRecord(file: number, length: number): EngineWrite {
  return putChecked(filePrefix + hex(file), hex(length));
}

export function putValueRecord(value: PlacedValue): EngineWrite {
  const { alias } = value;
  const named = alias === undefined ? '' : aliasMark + hex(alias.length) + alias;
  return putChecked(keyOfValueRecord(value), named + hex(value.length) + value.key);
}

export function putHeadRecord(place: ValuePlace, check: string): EngineWrite {
  return { kind: 'put', key: keyOfHeadRecord(place), value: check };
}

/** Deletes the records of a file, all of whose values are given. */
export function* deleteRecords(
  file: number,
  values: readonly ValuePlace[],
): Generator<EngineWrite> {
  yield { kind: 'delete', key: filePrefix + hex(file) };
  for (const value of values) {
    yield { kind: 'delete', key: keyOfValueRecord(value) };
    yield { kind: 'delete', key: keyOfHeadRecord(value) };
  }
}

/** Returns the durable length of each file, by ascending number. Like all readers here, throws `CorruptionError`. */
export async function readFileLengths(engine: Engine): Promise<ReadonlyMap<number, number>> {
  const range = { start: filePrefix, end: filePrefix + afterDigits, reverse: false };
  const lengths = await readAll(engine, range, (pair): readonly [number, number] => [
    numberAt(pair[0], filePrefix.length),
    numberAt(checked(pair), 0),
  ]);
  return new Map(lengths);
}

/** Returns all values of a file in order. They must cover its `length`, or removing it might lose a live one. */
export async function readValues(
  engine: Engine,
  file: number,
  length: number,
): Promise<readonly PlacedValue[]> {
  const values = await readAll(engine, valuesAfter(file, 0), decodeValueRecord);
  const end = values.reduce(
    (before, value) => (value.position === before ? before + value.length : Number.NaN),
    0,
  );
  if (end !== length) throw damage(`the records of value file ${file} do not cover it`);
  return values;
}

/** Returns the value that covers `position` in a file, if any. */
export async function findValueAt(
  snapshot: EngineSnapshot,
  { file, position }: Omit<ValuePlace, 'length'>,
): Promise<PlacedValue | undefined> {
  const iterator = snapshot.iterate(valuesAfter(file, position));
  try {
    const [pair] = await iterator.next(1);
    return pair && decodeValueRecord(pair);
  } finally {
    await iterator.close();
  }
}

async function readAll<Item>(
  engine: Engine,
  range: EngineRange,
  decode: (pair: Pair) => Item,
): Promise<readonly Item[]> {
  const snapshot = engine.snapshot();
  const iterator = snapshot.iterate(range);
  const items: Item[] = [];
  try {
    for (;;) {
      const pairs = await iterator.next(recordsPerRead);
      if (pairs.length === 0) return items;
      items.push(...pairs.map(decode));
    }
  } finally {
    await iterator.close();
    snapshot.close();
  }
}

/** The records of the values that end after `position`. */
function valuesAfter(file: number, position: number): EngineRange {
  const prefix = valuePrefix + hex(file);
  return { start: prefix + hex(position + 1), end: prefix + afterDigits, reverse: false };
}

function keyOfValueRecord({ file, position, length }: ValuePlace): string {
  return valuePrefix + hex(file) + hex(position + length);
}

export function keyOfHeadRecord({ file, position, length }: ValuePlace): string {
  return headPrefix + hex(file) + hex(position + length);
}

function decodeValueRecord(pair: Pair): PlacedValue {
  const text = checked(pair);
  const aliasEnd = text.startsWith(aliasMark) ? 1 + digits + numberAt(text, 1) : 0;
  const length = numberAt(text, aliasEnd);
  const file = numberAt(pair[0], valuePrefix.length);
  const end = numberAt(pair[0], valuePrefix.length + digits);
  const value = { file, position: end - length, length, key: text.slice(aliasEnd + digits) };
  return aliasEnd === 0 ? value : Object.assign(value, { alias: text.slice(1 + digits, aliasEnd) });
}

function putChecked(key: string, text: string): EngineWrite {
  return { kind: 'put', key, value: hex(crc32(key + text)) + text };
}

function checked([key, stored]: Pair): string {
  const text = stored.slice(digits);
  if (numberAt(stored, 0) === crc32(key + text)) return text;
  throw damage('a record of the value log does not match its checksum');
}

/** A head record always passes: one that does not match is ignored. */
export function isIntactRecord([key, stored]: Pair): boolean {
  return key.startsWith(headPrefix) || numberAt(stored, 0) === crc32(key + stored.slice(digits));
}

/** `toString(16)` would cost a twentieth of storing a value of 4 KiB. */
function hex(value: number): string {
  const digit = (at: number): number =>
    '0123456789abcdef'.charCodeAt((value >>> (28 - 4 * at)) & 15);
  return String.fromCharCode(
    digit(0),
    digit(1),
    digit(2),
    digit(3),
    digit(4),
    digit(5),
    digit(6),
    digit(7),
  );
}

function numberAt(text: string, at: number): number {
  return Number(`0x${text.slice(at, at + digits)}`);
}
