/** Applies the cluster's limits before anything is sent, so that an error can name the line or key. */
import { isOrderingKey, limits, orderingKeyRule, queueLimits } from '../../../api/index.ts';
import { isCount } from '../../../base/brand.ts';
import { isTopic, validateKey } from '../../../api/model/index.ts';
import type { Unit } from '../blobs.ts';
import { invalidSource } from '../errors.ts';
import { describe, type Entry, type Message } from '../item.ts';

/** Throws `TransferError`. */
export function validate(unit: Unit, nowMs: number): void {
  const problem =
    unit.kind === 'message' ? findMessageProblem(unit, nowMs) : findEntryProblem(unit);
  if (problem !== undefined)
    throw invalidSource(`${describe(unit)} cannot be imported: ${problem}`);
  if (unit.kind === 'entry') for (const part of unit.parts ?? []) validate(part, nowMs);
}

function findEntryProblem(unit: Exclude<Unit, Message>): string | undefined {
  if (unit.kind === 'entry') return findKeyProblem(unit.key) ?? findValueProblem(unit.value);
  return findKeyProblem(unit.key) ?? excess('the blob', unit.blobBytes, limits.blobBytesMax);
}

function findKeyProblem(key: Uint8Array): string | undefined {
  return excess('a key', key.length, limits.keyBytesMax) ?? validateKey(key);
}

function findValueProblem({ encoding, bytes }: Entry['value']): string | undefined {
  if (encoding === 'le64' && bytes.length !== limits.le64Bytes)
    return `a KvU64 has ${bytes.length} bytes`;
  return excess('the value', bytes.length, limits.valueBytesMax);
}

function findMessageProblem(message: Message, nowMs: number): string | undefined {
  const { topic, payload, dueMs, backoffMs, keysIfUndelivered } = message;
  const {
    backoffIntervalsMax,
    backoffIntervalMsMax,
    undeliveredKeysMax,
    delayMsMax,
    deadlineSlackMs,
  } = queueLimits;
  if (!isTopic(topic)) return 'the name of its queue is invalid';
  if (message.orderingKey !== undefined && !isOrderingKey(message.orderingKey))
    return `its ordering key must be ${orderingKeyRule}`;
  if (!isCount(dueMs) || dueMs > nowMs + delayMsMax + deadlineSlackMs)
    return 'it is not due within 30 days';
  if (backoffMs.length > backoffIntervalsMax || backoffMs.some((ms) => ms > backoffIntervalMsMax)) {
    return `its backoff schedule exceeds ${backoffIntervalsMax} intervals of ${backoffIntervalMsMax} ms`;
  }
  if (keysIfUndelivered.length > undeliveredKeysMax)
    return `it has more than ${undeliveredKeysMax} keysIfUndelivered`;
  return (
    keysIfUndelivered.map(findKeyProblem).find((problem) => problem !== undefined) ??
    excess('the value', payload.length, limits.valueBytesMax)
  );
}

function excess(what: string, bytes: number, max: number): string | undefined {
  return bytes > max ? `${what} has ${bytes} bytes, and the limit is ${max}` : undefined;
}
