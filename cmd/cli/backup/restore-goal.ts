/** Reads `--at`: a versionstamp, or a moment as people name it soon after a mistake. */
import type { Goal } from '../../../backup/restore/index.ts';
import { parseDuration } from '../../input/duration.ts';
import type { Parsed } from '../../input/parsed.ts';
import { parseTime } from '../../input/time.ts';

const timeOfDay = /^(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?\s*([ap]m)?\s*(z|utc)?$/i;
const localDateTime = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?$/i;
const forms = 'a versionstamp, or a time such as 14:03, "10m ago" or 2030-01-31T14:03:00Z';

/** A time without a zone is local. A time of day is the latest such moment up to `now`. */
export function parseGoal(given: string | undefined, now: number): Parsed<Goal> {
  if (given === undefined) return { value: { kind: 'end' } };
  const text = given.trim();
  if (/^[\da-f]{20}$/i.test(text)) {
    const [index, order] = [text.slice(0, 16), text.slice(16)].map((hex) =>
      Number.parseInt(hex, 16),
    );
    if (index === undefined || order === undefined || !Number.isSafeInteger(index))
      return { problem: `"${text}" is not a versionstamp of a Kvorum cluster` };
    return { value: { kind: 'versionstamp', index, order } };
  }
  const time = parseMoment(text, now);
  if ('problem' in time) return time;
  // Beyond this, `Date` cannot print it.
  if (Math.abs(time.value) > 8e15) return { problem: `"${text}" is not ${forms}` };
  return { value: { kind: 'time', time: time.value } };
}

function parseMoment(text: string, now: number): Parsed<number> {
  const [, ago] = /^(.+?)\s+ago$/i.exec(text) ?? [];
  if (ago !== undefined) {
    const duration = parseDuration(ago);
    return 'problem' in duration ? duration : { value: now - duration.value };
  }
  if (timeOfDay.test(text)) return parseTimeOfDay(text, now);
  if (localDateTime.test(text)) {
    const exists = 'value' in parseTime(`${text}Z`);
    if (exists) return { value: Date.parse(text.replace(/[t ]/, 'T')) };
    return { problem: `"${text}" is not a date or time that exists` };
  }
  if (/^\d{4}[-/]|^@?\d{8,13}(?:\.\d+|T.*)?$/i.test(text)) return parseTime(text);
  const isDuration = 'value' in parseDuration(text);
  return { problem: isDuration ? `write "${text} ago"` : `"${text}" is not ${forms}` };
}

function parseTimeOfDay(text: string, now: number): Parsed<number> {
  const [, hours, minutes, seconds = '0', fraction = '', half, utc] = timeOfDay.exec(text) ?? [];
  const [given, minute, second] = [Number(hours), Number(minutes), Number(seconds)];
  if (given > (half === undefined ? 23 : 12) || minute > 59 || second > 59)
    return { problem: `"${text}" is not a time that exists` };
  const hour = half === undefined ? given : (given % 12) + (half.toLowerCase() === 'pm' ? 12 : 0);
  const clock = [hour, minute, second, Number(fraction.padEnd(3, '0').slice(0, 3))] as const;
  const daysAgo = (days: number): number => {
    const date = new Date(now);
    if (utc === undefined) date.setDate(date.getDate() - days);
    else date.setUTCDate(date.getUTCDate() - days);
    return utc === undefined ? date.setHours(...clock) : date.setUTCHours(...clock);
  };
  return { value: daysAgo(0) <= now ? daysAgo(0) : daysAgo(1) };
}
