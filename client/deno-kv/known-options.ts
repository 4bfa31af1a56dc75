/**
 * Deno ignores options that it does not know, and libraries pass their own through, so only the options that Deno reads
 * go on to the client. What the client would refuse and Deno accepts gets a warning here.
 */
import { createHash } from 'node:crypto';
import { deduplicationKeyBytesMax, orderingKeyBytesMax } from '../../api/queue-limits.ts';
import { encodeUtf8, isWellFormed } from '../../base/byte-arrays.ts';
import { isBytes, toObject } from '../../base/realms.ts';
import { findExpiryMistake, isAbsent } from '../internal/arguments.ts';
import { keyAdvice } from '../internal/keys.ts';
import { onSkippedIndex } from '../internal/markers.ts';
import { warnOnce } from '../internal/warn-once.ts';
import { copySelector, type CopiedSelector } from '../list-iterator.ts';
import type { KvEnqueueOptions } from '../types.ts';
import type {
  EnqueueOptions,
  KvListOptions,
  KvListSelector,
  KvMutation,
  SetOptions,
} from './types.ts';

const bounds = ['prefix', 'start', 'end'] as const;

/** Returns undefined if none of the options is set, which lets the client batch the call. */
export function pick<T>(
  options: T | undefined,
  names: readonly (keyof T)[],
): Partial<T> | undefined {
  let picked: Partial<T> | undefined;
  for (const name of names) {
    const value = options?.[name];
    if (value === undefined) continue;
    const known: Partial<T> = picked ?? {};
    known[name] = value;
    picked = known;
  }
  return picked;
}

function warnsOfExpiry(method: string, options: unknown): boolean {
  const mistake = findExpiryMistake(method, options);
  if (mistake !== undefined) warnOnce(mistake);
  return mistake !== undefined;
}

export function setOptionsOf(
  method: string,
  options: SetOptions | undefined,
): SetOptions | undefined {
  return warnsOfExpiry(method, options) ? undefined : pick(options, ['expireIn']);
}

export function mutationOf(mutation: KvMutation): KvMutation {
  if (mutation.type !== 'set' || !warnsOfExpiry('atomic.mutate', mutation)) return mutation;
  return { type: 'set', key: mutation.key, value: mutation.value };
}

/** Deno takes any iterable as a bound, even a string. */
export function selectorOf(selector: KvListSelector): KvListSelector {
  const given: CopiedSelector = toObject(selector);
  const name = bounds.find((each) => !Array.isArray(given[each] ?? []));
  if (name === undefined) return selector;
  const copy = { ...selector, ...copySelector(selector) };
  warnOnce(`kv.list: "${name}" is no array${keyAdvice}`);
  return copy;
}

/** Libraries page through a whole database by ranges, which may begin or end in an index. */
export function listOptionsOf(options: KvListOptions | undefined): KvListOptions {
  const known = pick(options, ['limit', 'batchSize', 'cursor', 'reverse', 'consistency']);
  return Object.assign(known ?? {}, { [onSkippedIndex]: warnOnce });
}

/** Without its two keys, a job would run twice or out of order. `topic` stays unknown, because kvdex passes its own. */
export function enqueueOptionsOf(
  options: EnqueueOptions | undefined,
): KvEnqueueOptions | undefined {
  const known = pick(options, ['delay', 'keysIfUndelivered', 'backoffSchedule']);
  const { orderingKey, deduplicationKey }: { orderingKey?: unknown; deduplicationKey?: unknown } =
    toObject(options);
  if (isAbsent(orderingKey) && isAbsent(deduplicationKey)) return known;
  const isRaw =
    isNumeric(deduplicationKey) ||
    (isBytes(deduplicationKey) && deduplicationKey.length <= deduplicationKeyBytesMax);
  const keys: object = {
    orderingKey: textOf('orderingKey', orderingKey, orderingKeyBytesMax),
    deduplicationKey: isRaw
      ? deduplicationKey
      : textOf('deduplicationKey', deduplicationKey, deduplicationKeyBytesMax),
  };
  return { ...known, ...keys };
}

function isNumeric(key: unknown): key is number | bigint {
  return typeof key === 'bigint' || Number.isFinite(key);
}

/** Deno accepts any value, so a key that a node would refuse is replaced by its hash. */
function textOf(name: string, key: unknown, bytesMax: number): string | undefined {
  if (isAbsent(key) || key === '') return undefined;
  if (typeof key !== 'string' && !isNumeric(key)) {
    // Different objects may look alike, and equal keys drop a message.
    warnOnce(`enqueue: "${name}" is ignored, because it is neither a string nor a number`);
    return undefined;
  }
  const text = String(key);
  if (isWellFormed(text) && encodeUtf8(text).length <= bytesMax) return text;
  return createHash('sha256').update(text, 'utf16le').digest('base64url');
}
