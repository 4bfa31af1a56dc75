/** Reads the times of every file format. */
// The runtime's own, unless Node.js was built without it, as conda-forge's is.
import { Temporal } from 'temporal-polyfill';
import { invalidSource } from './errors.ts';
import { shorten } from './item.ts';

/** For times that have no zone. `disambiguation` settles the hour in which the clocks change. */
export type TimeZone = {
  readonly id: string;
  readonly disambiguation: 'earlier' | 'later' | 'reject';
};

export type TimeOptions = {
  readonly timeZone?: TimeZone | undefined;
  /** Milliseconds in the unit of a Unix time. Without it, only the years 2001 to 2286 show their unit. */
  readonly unitMs?: 1 | 1000 | undefined;
};

const dateMsMax = 8.64e15;

/**
 * Returns Unix time in whole milliseconds. `time` is a Date, a date or time of ISO 8601 as databases write it too, or
 * Unix time as a number or text. Throws `RangeError` with a phrase that follows the time.
 */
export function parseTime(time: unknown, { timeZone, unitMs }: TimeOptions = {}): number {
  if (time instanceof Date && !Number.isNaN(time.getTime())) return time.getTime();
  const isScalar = typeof time === 'string' || typeof time === 'number' || typeof time === 'bigint';
  const text = isScalar ? String(time).trim() : '';
  const digits = /^-?\d+(?=(?:\.\d+)?$)/.exec(text)?.[0];
  if (digits !== undefined) {
    const unit = unitMs ?? (/^[1-9]\d{9}(?:\d{3})?$/.test(digits) && 10 ** (13 - digits.length));
    if (unit === false) {
      throw new RangeError(
        'is a number that does not show its unit; for Unix time, choose unix-seconds or unix-ms in --type',
      );
    }
    // Rounding to microseconds first keeps 1.001 s from becoming 1000 ms.
    const ms = Math.floor(Number((Number(text) * unit).toFixed(3)));
    if (Math.abs(ms) <= dateMsMax) return ms + 0;
    throw new RangeError('is too large for Unix time');
  }
  // An export has this form, which `Date` reads faster.
  if (new Date(text).toJSON() === text) return Date.parse(text);
  const iso = text.replace(/ ?(?:UTC|GMT)$/i, 'Z').replace(/ (?=[+-][\d:]+$)/, '');
  const hasClock = /\d[T ]\d/i.test(iso);
  let local: Temporal.PlainDateTime;
  try {
    if (/[T ][\d:.,]+[Z+-]/i.test(iso)) return Temporal.Instant.from(iso).epochMilliseconds;
    // A plain time would ignore a zone in brackets.
    if (iso.includes('[')) return Temporal.ZonedDateTime.from(iso).epochMilliseconds;
    local = Temporal.PlainDateTime.from(iso);
    if (!hasClock)
      return local.toPlainDate().toZonedDateTime(timeZone?.id ?? 'UTC').epochMilliseconds;
  } catch {
    throw new RangeError('is not a date or time such as 2030-01-31 or 2030-01-31T18:00:00Z');
  }
  if (timeZone === undefined)
    throw new RangeError('has no time zone; name one such as UTC or Europe/Berlin in --time-zone');
  const { id, disambiguation } = timeZone;
  try {
    return local.toZonedDateTime(id, { disambiguation }).epochMilliseconds;
  } catch {
    throw new RangeError(
      `is skipped or repeated when the clocks change; choose ${id},earlier or ${id},later in --time-zone`,
    );
  }
}

/** Parses `Europe/Berlin`, `+01:00` or `Europe/Berlin,earlier`. Throws `TransferError`. */
export function parseTimeZone(text: string | undefined): TimeZone | undefined {
  if (text === undefined) return undefined;
  const [, name = '', choice] = /^(.*?)(?:,\s*(earlier|later))?$/s.exec(text.trim()) ?? [];
  try {
    const id = new Temporal.ZonedDateTime(0n, name).timeZoneId;
    return { id, disambiguation: choice === 'earlier' || choice === 'later' ? choice : 'reject' };
  } catch {
    throw invalidSource(
      `"${shorten(text)}" in --time-zone is not a zone such as UTC, Europe/Berlin or +01:00`,
    );
  }
}
