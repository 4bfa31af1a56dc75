/**
 * Writes NDJSON that `@deno/kv-utils` and kv-toolbox read. They ignore the fields that carry what their format lacks:
 *
 *     expireAt     a time
 *     rawKey       the encoded key, if `key` is not exact: NaN has a sign
 *     rawValue     the V8 bytes, if `value` is not exact
 *     message      { topic, dueAt, backoffSchedule, keysIfUndelivered, orderingKey }; the line is a message, and its
 *                  key only a name
 *     definition   an index or a schedule (see definitions.ts); the line's key begins with `definitionPrefix`
 */
import { invariant } from '../../../base/invariant.ts';
import { decodeKey, type Value } from '../../../api/model/index.ts';
import { formatNumber } from '../../../api/tagged-json/index.ts';
import { serialize } from '../../../api/values/index.ts';
import { definitionToJson, toBase64 } from '../definitions.ts';
import {
  asBuffer,
  isDefinition,
  type Definition,
  type Entry,
  type Message,
  type Notes,
  type SourcePages,
} from '../item.ts';
import { keyToTyped, opaque, valueToTyped } from './typed-writer.ts';

const messagePrefix = 'kvorum.queue';
export const definitionPrefix = 'kvorum.definition';
const noVersionstamp = new Uint8Array(10);

export async function* writeNdjson(pages: SourcePages, notes: Notes): AsyncGenerator<Uint8Array> {
  let messages = 0;
  for await (const page of pages) {
    const lines = page.map((item) => {
      if (isDefinition(item)) return `{${definitionFields(item, notes)}}\n`;
      const fields =
        item.kind === 'entry' ? entryFields(item, notes) : messageFields(item, messages++, notes);
      return `{${fields}}\n`;
    });
    if (lines.length > 0) yield Buffer.from(lines.join(''));
  }
}

function entryFields({ key, value, versionstamp, expireAtMs }: Entry, notes: Notes): string {
  const decoded = decodeKey(key);
  invariant(decoded.kind === 'key', 'a node stores only valid keys');
  let text = `"key":${keyToTyped(decoded.parts)},${valueFields(value, versionstamp, notes)}`;
  if (decoded.parts.some((part) => typeof part === 'number' && formatNumber(part) === '-NaN')) {
    text += `,"rawKey":"${toBase64(key)}"`;
  }
  if (expireAtMs === undefined) return text;
  notes.add('expiry times are in the field expireAt, which kv-utils and kv-toolbox ignore');
  return `${text},"expireAt":${JSON.stringify(toTime(expireAtMs))}`;
}

function messageFields(message: Message, number: number, notes: Notes): string {
  const { topic, payload, dueMs, backoffMs, keysIfUndelivered } = message;
  notes.add(
    `kv-utils and kv-toolbox will read the queued messages as entries under "${messagePrefix}"`,
  );
  const fields = {
    topic,
    dueAt: toTime(dueMs),
    backoffSchedule: backoffMs,
    keysIfUndelivered: keysIfUndelivered.map(toBase64),
    orderingKey: message.orderingKey,
  };
  const value = valueFields({ encoding: 'v8', bytes: payload }, undefined, notes);
  return `"key":${keyToTyped([messagePrefix, topic, number])},${value},"message":${JSON.stringify(fields)}`;
}

function definitionFields(definition: Definition, notes: Notes): string {
  notes.add(
    `kv-utils and kv-toolbox will read the indexes and schedules as entries under "${definitionPrefix}"`,
  );
  const key = keyToTyped([definitionPrefix, definition.kind, definition.name]);
  const value = valueFields({ encoding: 'v8', bytes: serialize(null) }, undefined, notes);
  return `"key":${key},${value},"definition":${definitionToJson(definition)}`;
}

function valueFields(value: Value, versionstamp: Uint8Array | undefined, notes: Notes): string {
  const { json, isExact } = valueToTyped(value);
  const text = `"value":${json},"versionstamp":"${asBuffer(versionstamp ?? noVersionstamp).toString('hex')}"`;
  if (json === opaque) {
    notes.add(
      'some values have no form in this format: kvorum import reads their field rawValue, but kv-utils and kv-toolbox will refuse those lines',
    );
  }
  return isExact ? text : `${text},"rawValue":"${toBase64(value.bytes)}"`;
}

/** A time beyond the range of `Date` stays a number. */
function toTime(ms: number): string | number {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? ms : date.toISOString();
}
