/**
 * What the replicated state knows of one database's usage. The record has decimal numbers, separated by spaces:
 *
 *     "mu" database  ->  reads writes messages  bytes readsPerSecond writesPerSecond  [base added blindAt measuredAt since [base added]] [@committedMs]
 */
import type { DatabaseNumber } from '../../../base/brand.ts';
import type { Quota } from '../../../api/model/index.ts';
import { CorruptionError } from '../../errors.ts';
import type { RecordText } from '../model/record.ts';

/** The size of a database with a limit is at most `base + added`, and exactly that if `measuredAt >= blindAt`. */
export type TrackedSize = {
  base: number;
  /** The sum of all changes after the entry at `since`. */
  added: number;
  /** The last entry whose writes were added without subtracting what they replaced; at least `since`. */
  blindAt: number;
  /** 0 until the first measurement, before which `base` is unknown. */
  measuredAt: number;
  readonly since: number;
  /** The same sum for the records of idempotency keys, which is never blind. From cluster version 4. */
  results?: { base: number; added: number };
};

export type Counts = { reads: number; writes: number; messages: number };

export type Account = Counts & {
  readonly database: DatabaseNumber;
  quota: Quota;
  /** Present exactly if `quota.bytes` is not 0. */
  size: TrackedSize | undefined;
  /** The log time of the last commit, or of the arrival in this group. Only with groups, from cluster version 5. */
  committedMs?: number;
};

export const noQuota: Quota = { bytes: 0, readsPerSecond: 0, writesPerSecond: 0 };

export function newAccount(database: DatabaseNumber): Account {
  return { database, reads: 0, writes: 0, messages: 0, quota: noQuota, size: undefined };
}

export function unmeasuredSize(since: number): TrackedSize {
  return { base: 0, added: 0, blindAt: since, measuredAt: 0, since };
}

export function resultBytesOf(size: Readonly<TrackedSize> | undefined): number {
  return size?.results === undefined ? 0 : size.results.base + size.results.added;
}

export function encodeAccount({
  reads,
  writes,
  messages,
  quota,
  size,
  committedMs,
}: Account): RecordText {
  const limits = [quota.bytes, quota.readsPerSecond, quota.writesPerSecond];
  const tracked = size ? [size.base, size.added, size.blindAt, size.measuredAt, size.since] : [];
  const results = size?.results ? [size.results.base, size.results.added] : [];
  const time = committedMs === undefined ? [] : [`@${committedMs}`];
  return [reads, writes, messages, ...limits, ...tracked, ...results, ...time].join(' ');
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeAccount(database: DatabaseNumber, stored: RecordText): Account {
  const [record = '', time] = stored.split(/ @(?=\d+$)/);
  if (
    !/^(?:\d+ ){3}(?:0 \d+ \d+|[1-9]\d* \d+ \d+(?: -?\d+){2}(?: \d+){3}(?: -?\d+ -?\d+)?)$/.test(
      record,
    )
  )
    throw new CorruptionError('the stored usage of a database is malformed');
  const numbers = record.split(' ').map(Number);
  const [reads = 0, writes = 0, messages = 0] = numbers;
  const [bytes = 0, readsPerSecond = 0, writesPerSecond = 0] = numbers.slice(3);
  const [base = 0, added = 0, blindAt = 0, measuredAt = 0, since = 0] = numbers.slice(6);
  const results = numbers.length > 11 && { base: numbers[11] ?? 0, added: numbers[12] ?? 0 };
  const size =
    bytes === 0
      ? undefined
      : { base, added, blindAt, measuredAt, since, ...(results && { results }) };
  const quota = { bytes, readsPerSecond, writesPerSecond };
  return {
    database,
    reads,
    writes,
    messages,
    quota,
    size,
    ...(time && { committedMs: Number(time) }),
  };
}
