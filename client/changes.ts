/** Implements `Kv.changes`. */
import { owned } from '../base/byte-arrays.ts';
import { isA } from '../base/realms.ts';
import { readChanges } from './change-events.ts';
import type { Calls } from './internal/calls.ts';
import { longLivedStream } from './internal/long-lived-stream.ts';
import { stampBytes } from './internal/reads.ts';
import { rangeOf } from './list-iterator.ts';
import type { KvChangesEvent, KvChangesOptions, KvListSelector } from './types.ts';

/** Starts the feed immediately. Throws `TypeError` for an invalid selector or `since`. */
export function changesOf<T>(
  calls: Calls,
  selector: KvListSelector,
  { since, rangeDeletes = false, signal, timeoutMs = Infinity }: KvChangesOptions,
): AsyncIterableIterator<KvChangesEvent<T>, void> {
  const { start, end } = rangeOf(selector);
  const range = { start: owned(start), end: owned(end) };
  const options = {
    timeoutMs,
    rangeDeletes,
    ...(since !== undefined && startOf(since)),
  };
  return longLivedStream(calls, signal, (abortSignal) =>
    readChanges<T>(calls, range, { ...options, signal: abortSignal }),
  );
}

function startOf(since: string | Date): { since: Uint8Array } | { sinceMs: number } {
  if (!isA(since, 'Date')) return { since: owned(stampBytes(since)) };
  const sinceMs = since.getTime();
  if (Number.isNaN(sinceMs)) throw new TypeError('since is an invalid Date');
  return { sinceMs };
}
