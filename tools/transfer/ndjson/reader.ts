/** Reads NDJSON. A line is in the format of `@deno/kv-utils` (see writer.ts), or in that of `kvorum kv list`. */
import { isCount } from '../../../base/brand.ts';
import { briefReasonOf } from '../../../base/errors.ts';
import { decodeKey, encodeKey, type Value } from '../../../api/model/index.ts';
import {
  JsonError,
  keyFromJson,
  parseJson,
  valueFromJson,
} from '../../../api/tagged-json/index.ts';
import { deserialize } from '../../../api/values/index.ts';
import { definitionFromJson } from '../definitions.ts';
import { invalidSource } from '../errors.ts';
import {
  shorten,
  type Definition,
  type Entry,
  type Item,
  type Message,
  type Notes,
  type SourcePages,
} from '../item.ts';
import { Dialect } from './dialect.ts';
import { readLines } from './lines.ts';
import { fromBase64, isFields, keyFromTyped, listOf, readTime, wrong } from './typed-reader.ts';
import type { Fields } from './typed-reader.ts';
import { keyToTyped, opaque, valueToTyped } from './typed-writer.ts';
import { definitionPrefix } from './writer.ts';

/** A smaller number is most likely a time in seconds, or a duration. */
const unixMsMin = 1e11;
const usualFields = new Set(['key', 'value', 'versionstamp', 'expireAt']);

/** `head` is the start of `bytes`. */
export async function* readNdjson(
  head: Buffer,
  bytes: AsyncIterable<Uint8Array>,
  notes: Notes,
): SourcePages {
  const dialect = new Dialect(notes);
  for await (const { firstNumber, lines } of readLines(head, bytes)) {
    const page: (Item | Definition)[] = [];
    for (const [at, line] of lines.entries()) {
      // Also drops a byte order mark: files that were joined with `cat` have one each.
      const text = line.trim();
      if (text !== '') page.push(readLine(text, firstNumber + at, dialect));
    }
    yield page;
  }
}

function readLine(text: string, line: number, dialect: Dialect): Item | Definition {
  try {
    return toItem(text, line, dialect);
  } catch (error) {
    if (error instanceof JsonError)
      throw invalidSource(`line ${line}, column ${error.position[1]}: ${error.problem}`);
    if (!(error instanceof RangeError)) throw error;
    const reason = error.message.includes('call stack')
      ? 'the value is nested too deeply'
      : error.message;
    throw invalidSource(`line ${line}: ${reason}`);
  }
}

/** Throws `JsonError` or `RangeError`. */
export function toItem(text: string, line: number, dialect: Dialect): Item | Definition {
  const json = parse(text);
  if (!isFields(json) || !Array.isArray(json['key'])) {
    const advice = isFields(json)
      ? '; for documents without keys, name a key such as users/{id} in --key'
      : '';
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
  } catch (error) {
    if (/^(?:\{|\[|\{"entries":\[)$/.test(text)) {
      throw new RangeError('this is a JSON document, but NDJSON has one whole entry on each line', {
        cause: error,
      });
    }
    // The slower parser explains better.
    parseJson(text);
    throw new RangeError(shorten(briefReasonOf(error)), { cause: error });
  }
}

function readTagged(text: string): Pick<Entry, 'key' | 'value'> {
  const fields = parseJson(text).fields();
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
