/** Reads a past moment as people name it: an optional day, a time of day, and an optional zone. */
import type { Parsed } from './parsed.ts';
import { parseTime } from './time.ts';

const minuteMs = 60_000;
const dayMs = 86_400_000;

const dayForm = String.raw`(?<day>today|yesterday|\d{4}[-/]\d\d?[-/]\d\d?)(?:t|,?\s+(?:at\s+)?)`;
const clockForm = String.raw`(?<hour>\d\d?)(?::(?<minute>\d\d)(?<seconds>:\d\d(?:[.,]\d+)?)?)?\s*(?:(?<half>[ap])\.?m\.?)?`;
const zoneForm = String.raw`(?<utc>z|utc|gmt)|(?:utc|gmt)?(?<sign>[+-])(?<zoneHour>[01]?\d|2[0-3])(?::?(?<zoneMinute>[0-5]\d))?`;
const momentForm = new RegExp(String.raw`^(?:${dayForm})?${clockForm}\s*(?:${zoneForm})?$`);

type Fields = Readonly<Record<string, string | undefined>>;

/** `warning` says why the user may have meant another time. */
export type Moment = { readonly time: number; readonly warning?: string };

/**
 * Without a zone the time is local, and without a day it is the latest such moment up to `now`. Returns undefined if
 * `text` has another form.
 */
export function parseMoment(text: string, now: number): Parsed<Moment> | undefined {
  const fields: Fields = momentForm.exec(text.toLowerCase())?.groups ?? {};
  const { day, hour, minute, seconds = '', half } = fields;
  if (minute === undefined && half === undefined) return undefined;
  const what = day === undefined ? 'time' : 'date or time';
  const impossible = { problem: `"${text}" is not a ${what} that exists` };
  if (half !== undefined && Number(hour) > 12) return impossible;
  const hours = half === undefined ? hour : (Number(hour) % 12) + (half === 'p' ? 12 : 0);
  if (day === undefined && Number(hours) > 23) return impossible;
  const offset = offsetOf(fields);

  const on = (date: string): Parsed<Moment> => {
    const padded = `${date} ${hours}`.replaceAll(/\b\d\b/g, '0$&');
    const reading = parseTime(`${padded}:${minute ?? '00'}${seconds}Z`);
    if ('problem' in reading) return impossible;
    return {
      value: offset === undefined ? fromLocal(reading.value) : { time: reading.value - offset },
    };
  };
  const daysAgo = (days: number): Parsed<Moment> =>
    on(new Date(now + (offset ?? localOffsetAt(now)) - days * dayMs).toISOString().slice(0, 10));

  if (day === 'yesterday') return daysAgo(1);
  if (day !== undefined) return day === 'today' ? daysAgo(0) : on(day);
  const today = daysAgo(0);
  return 'value' in today && today.value.time > now ? daysAgo(1) : today;
}

/** How far the local clock is ahead of UTC, in milliseconds. `Temporal` would take a zone such as TZ=JST-9 for UTC. */
export function localOffsetAt(time: number): number {
  return -new Date(time).getTimezoneOffset() * minuteMs;
}

function offsetOf({ utc, sign, zoneHour, zoneMinute = '0' }: Fields): number | undefined {
  if (sign === undefined) return utc === undefined ? undefined : 0;
  return (sign === '-' ? -1 : 1) * (Number(zoneHour) * 60 + Number(zoneMinute)) * minuteMs;
}

/** `reading` is what the local clock shows, as if it were UTC. In doubt, uses the earlier offset, as `Date` does. */
function fromLocal(reading: number): Moment {
  const before = reading - localOffsetAt(reading - dayMs);
  const after = reading - localOffsetAt(reading + dayMs);
  const [time, second] = [...new Set([before, after])].filter(
    (each) => each + localOffsetAt(each) === reading,
  );
  if (time === undefined)
    return { time: before, warning: 'is skipped by a change of the local clock' };
  if (second === undefined) return { time };
  return {
    time,
    warning: `occurs twice in local time, again at ${new Date(second).toISOString()}`,
  };
}
