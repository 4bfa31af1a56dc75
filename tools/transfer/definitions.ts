/** The definitions of indexes and schedules, and their JSON in an export. Bytes are in base64url. */
import { validateIndex, type IndexDefinition } from '../../api/model/index.ts';
import { isCount } from '../../base/brand.ts';
import type * as wire from '../../protos/gen/queue.ts';
import { asBuffer, shorten, type Definition, type ScheduleDefinition } from './item.ts';
import { fromBase64, isFields, listOf, wrong, type Fields } from './ndjson/typed-reader.ts';

export function toScheduleDefinition(schedule: wire.Schedule): ScheduleDefinition {
  const { name, cron, timeZone, topic, payload, skipIfQueued, orderingKey } = schedule;
  const backoffMs = schedule.backoffSchedule?.intervalsMs ?? [];
  const fields = { name, cron, timeZone, topic, payload, backoffMs, skipIfQueued, orderingKey };
  return { kind: 'schedule', ...fields };
}

export function toIndexDefinition(index: IndexDefinition): Definition {
  const { name, prefix, fields, unique, depth, leadingParts, where } = index;
  return { kind: 'index', name, prefix, fields, unique, depth, leadingParts, where };
}

export function definitionToJson(definition: Definition): string {
  if (definition.kind === 'index') {
    const { kind, name, prefix, fields, unique, depth, leadingParts, where = [] } = definition;
    const conditions = where.map(({ field, equals }) => ({ field, equals: toBase64(equals) }));
    const selection = { depth, leadingParts, where: conditions };
    return JSON.stringify({ kind, name, prefix: toBase64(prefix), fields, unique, ...selection });
  }
  const { kind, name, cron, timeZone, topic, skipIfQueued, orderingKey } = definition;
  const message = { topic, payload: toBase64(definition.payload), orderingKey };
  const retries = { backoffSchedule: definition.backoffMs, skipIfQueued };
  return JSON.stringify({ kind, name, cron, timeZone, ...message, ...retries });
}

/** Throws `RangeError`. */
export function definitionFromJson(json: unknown): Definition {
  if (!isFields(json) || (json['kind'] !== 'index' && json['kind'] !== 'schedule'))
    throw wrong(json, 'the definition of an index or a schedule');
  const { kind, ...fields } = json;
  return kind === 'index' ? readIndex(fields) : readSchedule(fields);
}

function readIndex(json: Fields): Definition {
  const { name, prefix, fields, unique, depth, leadingParts, where, ...rest } = json;
  requireNoMore(rest);
  const index = {
    name: textOf(name),
    prefix: fromBase64(prefix),
    fields: listOf(fields).map(textOf),
    unique: booleanOf(unique),
    depth: depth === undefined ? undefined : countOf(depth),
    leadingParts: leadingParts === undefined ? undefined : countOf(leadingParts),
    where: listOf(where).map((condition) => {
      if (!isFields(condition)) throw wrong(condition, 'a condition');
      return { field: textOf(condition['field']), equals: fromBase64(condition['equals']) };
    }),
  };
  const problem = validateIndex(index);
  if (problem !== undefined) throw new RangeError(problem);
  return { kind: 'index', ...index };
}

function readSchedule(json: Fields): Definition {
  const { name, cron, timeZone, topic, payload, orderingKey, ...retries } = json;
  const { backoffSchedule, skipIfQueued, ...rest } = retries;
  requireNoMore(rest);
  return {
    kind: 'schedule',
    name: textOf(name),
    cron: textOf(cron),
    timeZone: textOf(timeZone),
    topic: textOf(topic),
    payload: fromBase64(payload),
    orderingKey: textOf(orderingKey),
    backoffMs: listOf(backoffSchedule).map(countOf),
    skipIfQueued: booleanOf(skipIfQueued),
  };
}

/** Without a field that a later release has added, the import would create something else. */
function requireNoMore(fields: Fields): void {
  for (const name in fields)
    throw new RangeError(`the field ${shorten(name)} of a definition is unknown to this release`);
}

function textOf(json: unknown): string {
  if (typeof json !== 'string') throw wrong(json, 'a string');
  return json;
}

function booleanOf(json: unknown): boolean {
  if (typeof json !== 'boolean') throw wrong(json, 'true or false');
  return json;
}

function countOf(json: unknown): number {
  if (typeof json !== 'number' || !isCount(json)) throw wrong(json, 'a whole number');
  return json;
}

export function toBase64(bytes: Uint8Array): string {
  return asBuffer(bytes).toString('base64url');
}
