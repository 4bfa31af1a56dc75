/** Reads points in time: ISO 8601 dates, and Unix time in seconds or milliseconds. */
import type { Parsed } from './parsed.ts';

/** As seconds this is in the year 5138, and as milliseconds in 1973, so no likely time is misread. */
const unixSecondsMax = 1e11;

const date = String.raw`(?<year>\d{4})[-/]?(?<month>\d\d)[-/]?(?<day>\d\d)`;
const clock = String.raw`(?<hour>\d\d):?(?<minute>\d\d)(?::?(?<second>\d\d)(?:[.,](?<fraction>\d+))?)?`;
const zone = String.raw`(?<zone>Z|UTC|GMT|(?<sign>[+-])(?<zoneHour>\d\d)(?::?(?<zoneMinute>\d\d))?)`;
/** A date and time as 12 or 14 digits. As Unix time it would be before 1977 or after the year 2500. */
const compactTime = /^(?:19|20)\d\d(?:0[1-9]|1[0-2])[0-3]\d[0-2]\d(?:\d\d){1,2}(?:\.\d+)?$/;
const isoTime = new RegExp(String.raw`^${date}(?:(?:T|\s+)${clock}\s*${zone}?)?$`, 'i');

/**
 * Returns milliseconds since 1970, past or future. A date alone is its start in UTC. A time of day needs a zone,
 * because a script must mean the same on every machine.
 */
export function parseTime(text: string): Parsed<number> {
  const trimmed = text.trim();
  if (compactTime.test(trimmed)) {
    return {
      problem: `"${text}" is ambiguous; write a date as in 2030-01-31T18:00:00Z, or Unix time as @${trimmed}`,
    };
  }
  // Eight digits are a date: as Unix time they would be in the 1970s.
  if (/^@?\d+(?:\.\d+)?$/.test(trimmed) && !/^(?:19|20)\d{6}$/.test(trimmed)) {
    const number = Number(trimmed.replace('@', ''));
    const value = Math.round(number < unixSecondsMax ? number * 1000 : number);
    if (Number.isSafeInteger(value)) return { value };
    return { problem: `"${text}" is too large for Unix time in seconds or milliseconds` };
  }
  const fields = isoTime.exec(trimmed)?.groups;
  if (fields === undefined) {
    return {
      problem: /^\d\d?[-/.]\d\d?[-/.]\d{2,4}\b/.test(trimmed)
        ? `"${text}" is ambiguous; write the date as YEAR-MONTH-DAY, as in 2030-01-31`
        : `"${text}" is not a time such as 2030-01-31, 2030-01-31T18:00:00Z or Unix time`,
    };
  }
  if (fields['hour'] !== undefined && fields['zone'] === undefined) {
    return { problem: `"${text}" has no time zone; add Z for UTC, or an offset such as +01:00` };
  }
  const value = toUnixMs(fields);
  return Number.isNaN(value)
    ? { problem: `"${text}" is not a date or time that exists` }
    : { value };
}

/** Uses no `Temporal`: some builds of Node.js 26 lack it, and a restore to a time must work on them. */
function toUnixMs(fields: Readonly<Record<string, string | undefined>>): number {
  const { year, month, day, hour = '00', minute = '00', second = '00', fraction = '' } = fields;
  const { sign = '+', zoneHour = '00', zoneMinute = '00' } = fields;
  const dayText = `${year}-${month}-${day}`;
  // `Date` checks every field, except that it lets 31 February run over into March.
  if (new Date(dayText).getUTCDate() !== Number(day)) return Number.NaN;
  const ms = fraction.padEnd(3, '0').slice(0, 3);
  return Date.parse(`${dayText}T${hour}:${minute}:${second}.${ms}${sign}${zoneHour}:${zoneMinute}`);
}
