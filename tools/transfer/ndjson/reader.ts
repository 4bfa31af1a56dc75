/** Reads one entry, message or definition. It is in the format of `@deno/kv-utils` (see writer.ts), or in that of `kvorum kv list`. */
import { isCount } from '../../../base/brand.ts';
import { briefReasonOf } from '../../../base/errors.ts';
import { decodeKey, encodeKey, type Value } from '../../../api/model/index.ts';
import { keyFromJson, valueFromJson } from '../../../api/tagged-json/index.ts';
import { deserialize } from '../../../api/values/index.ts';
import { definitionFromJson } from '../definitions.ts';
import { shorten, type Definition, type Entry, type Item, type Message } from '../item.ts';
import { adviseOnKeys } from '../json/advice.ts';
import { hasBareNaN, parseRecord } from '../json/record.ts';
import type { Dialect } from './dialect.ts';
import { fromBase64, isFields, keyFromTyped, listOf, readTime, wrong } from './typed-reader.ts';
import type { Fields } from './typed-reader.ts';
import { keyToTyped, opaque, valueToTyped } from './typed-writer.ts';
import { definitionPrefix } from './writer.ts';

/** A smaller number is most likely a time in seconds, or a duration. */
const unixMsMin = 1e11;
const usualFields = new Set(['key', 'value', 'versionstamp', 'expireAt']);

/** Throws `JsonError` or `RangeError`. */
export function toItem(text: string, line: number, dialect: Dialect): Item | Definition {
  const json = parse(text);
  if (!isFields(json) || !Array.isArray(json['key'])) {
    const advice = isFields(json) ? `; ${adviseOnKeys(json)}` : '';
    throw wrong(
      json,
      `an entry: an object with a "key", which is an array, and a "value"${advice}`,
    );
  }
  if (json['value'] === undefined) throw new RangeError('the entry has no "value"');
  for (const name in json) {
    if (!usualFields.has(name) && /^(?:expir|ttl$)/i.test(name)) {
      throw new RangeError(
        `the field ${shorten(name)} is unknown; an expiry is a time in "expireAt"`,
      );
    }
  }
  const [first] = listOf(json['key']);
  const isTyped = isFields(first) && 'type' in first;
  dialect.isTyped ||= isTyped;
  const definition = json['definition'] ?? undefined;
  if (isTyped && first['value'] === definitionPrefix && definition !== undefined)
    return definitionFromJson(definition);
  const { key, value } = isTyped
    ? { key: readKey(json), value: readValue(json, line, dialect) }
    : readTagged(text);
  // jq makes null of a field that a line lacks.
  const message = json['message'] ?? undefined;
  if (isTyped && message !== undefined) return toMessage(message, value, line);
  const expireAt = json['expireAt'] ?? undefined;
  const expireAtMs = expireAt === undefined ? undefined : toMs(expireAt);
  const versionstamp = readVersionstamp(json);
  return { kind: 'entry', key, value, versionstamp, expireAtMs, line };
}

/** Other tools write null, zeros or nothing. */
function readVersionstamp({ versionstamp }: Fields): Uint8Array | undefined {
  const isValid = typeof versionstamp === 'string' && /^(?!0+$)[\da-f]{20}$/i.test(versionstamp);
  return isValid ? Buffer.from(versionstamp, 'hex') : undefined;
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    try {
      // The slower parser explains better.
      parseRecord(text);
    } catch (error) {
      // Its advice on these words is for tagged JSON.
      if (!hasBareNaN(text, error) || !/"key"\s*:\s*\[\s*\{\s*"(?:type|value)"/.test(text))
        throw error;
      throw new RangeError(
        'JSON has no NaN or Infinity; put the word in quotes, as in {"type":"number","value":"NaN"}',
        { cause: error },
      );
    }
    throw new RangeError(shorten(briefReasonOf(cause)), { cause });
  }
}

function readTagged(text: string): Pick<Entry, 'key' | 'value'> {
  const fields = parseRecord(text).fields();
  const [key, value] = [fields.get('key'), fields.get('value')];
  if (key === undefined || value === undefined)
    throw new RangeError('the entry has no "key" or "value"');
  return { key: encodeKey(keyFromJson(key)), value: valueFromJson(value) };
}

function readKey({ key, rawKey }: Fields): Uint8Array {
  if (rawKey === undefined || rawKey === null) return keyFromTyped(key);
  const bytes = fromBase64(rawKey);
  const decoded = decodeKey(bytes);
  if (decoded.kind === 'key' && isUnedited(key, JSON.parse(keyToTyped(decoded.parts))))
    return bytes;
  throw edited('key', 'rawKey');
}

function readValue({ value, rawValue }: Fields, line: number, dialect: Dialect): Value {
  if (rawValue === undefined || rawValue === null) return dialect.read(value, line);
  const raw = { encoding: 'v8', bytes: fromBase64(rawValue) } as const;
  const text = JSON.stringify(value);
  // The release that wrote the line may have decoded fewer types.
  if (text === opaque || isUnedited(value, JSON.parse(valueToTyped(raw).json))) return raw;
  // A newer Node.js may have written a regular expression whose syntax this one lacks.
  if (text.includes('"type":"RegExp"') && deserialize(raw.bytes) === undefined) return raw;
  throw edited('value', 'rawValue');
}

/** Allows for what JSON tools do to a line: they sort fields, drop the sign of -0, and replace lone surrogates. */
function isUnedited(found: unknown, written: unknown): boolean {
  if (typeof written === 'string') return found === written || found === wellFormed(written);
  if (typeof written !== 'object' || written === null) return found === written;
  if (typeof found !== 'object' || found === null) return false;
  const [fields, expected] = [new Map(Object.entries(found)), Object.entries(written)];
  return (
    Array.isArray(found) === Array.isArray(written) &&
    fields.size === expected.length &&
    expected.every(([name, child]) =>
      isUnedited(fields.get(fields.has(name) ? name : wellFormed(name)), child),
    )
  );
}

function wellFormed(text: string): string {
  return text.replaceAll(/\p{Surrogate}/gu, '\uFFFD');
}

function edited(field: string, raw: string): RangeError {
  return new RangeError(
    `"${field}" and "${raw}" differ; if you edited the ${field}, remove "${raw}"`,
  );
}

function toMessage(json: unknown, value: Value, line: number): Message {
  if (!isFields(json) || typeof json['topic'] !== 'string' || value.encoding !== 'v8') {
    throw wrong(json, 'a queued message');
  }
  const backoffMs = listOf(json['backoffSchedule']).map((ms) => {
    if (typeof ms !== 'number' || !isCount(ms)) throw wrong(ms, 'a number of milliseconds');
    return ms;
  });
  const keysIfUndelivered = listOf(json['keysIfUndelivered']).map(fromBase64);
  const dueMs = toMs(json['dueAt']);
  const { orderingKey } = json;
  if (orderingKey !== undefined && typeof orderingKey !== 'string')
    throw wrong(orderingKey, 'an ordering key');
  return {
    kind: 'message',
    topic: json['topic'],
    payload: value.bytes,
    dueMs,
    backoffMs,
    keysIfUndelivered,
    orderingKey,
    line,
  };
}

export function toMs(time: unknown): number {
  if (typeof time !== 'number') return readTime(time);
  if (!isCount(time) || time < unixMsMin) throw wrong(time, 'a Unix time in milliseconds');
  return time;
}
