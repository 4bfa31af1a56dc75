/** The forms of an expression that `Deno.cron` has and the cron library lacks. Whatever the library accepts stays as it is. */
import type { TickFrom } from './time-zone.ts';

/** `names` are those of the values from `min` on. */
type Field = { readonly min: number; readonly max: number; readonly names?: readonly string[] };

const weekdays: Field = { min: 0, max: 6, names: 'SUN MON TUE WED THU FRI SAT'.split(' ') };
/** From the second to the day of week. */
const fields: readonly Field[] = [
  { min: 0, max: 59 },
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC'.split(' ') },
  weekdays,
];

/** An expression with "L-3" or "L-3W". The groups are the time, the days, the W, the month and the day of week. */
const beforeLastPattern = /^(.+) L-(?:0*)([1-9]\d?)(W?) (\S+) ([^\s+]+)$/i;
/** Enough for 28 days before the end of February, which can be 8 years away. */
const stepsMax = 24;
const dayMs = 86_400_000;

/** `parse` is the library's parser, and throws for an invalid expression. */
export function parseWithDenoForms(cron: string, parse: (cron: string) => TickFrom): TickFrom {
  const rewritten = rewrite(cron);
  const [, time, days, nearest, month, weekday = ''] = beforeLastPattern.exec(rewritten) ?? [];
  if (time === undefined) return parse(rewritten);
  const byDay = beforeLastDay(parse(`${time} * ${month} *`), Number(days), nearest !== '');
  if (weekday === '*' || weekday === '?') return byDay;
  const byWeekday = parse(`${time} * ${month} ${weekday}`);
  return (fromMs) => {
    const ticks = [byDay(fromMs), byWeekday(fromMs)].filter((tick) => tick !== undefined);
    return ticks.length === 0 ? undefined : Math.min(...ticks);
  };
}

function rewrite(cron: string): string {
  const texts = cron.split(' ').map((text, position, all) => {
    const field = fields.at(position - all.length);
    if (field === undefined) return text;
    if (field === weekdays && text === 'L') return 'SAT';
    // Later in a list, a star can begin a range.
    const items = text.replaceAll(',*-', `,${field.min}-`).split(',');
    return items.map((item) => unwrap(item, field)).join(',');
  });
  return texts.join(' ');
}

/** Splits a range that wraps: the hours "21-4/2" become "21-23/2,1-4/2". */
function unwrap(item: string, field: Field): string {
  const [, first = '', last = '', stepText = ''] = /^(\w+)-(\w+)(\/\d+)?$/.exec(item) ?? [];
  const { min, max } = field;
  const [start, end] = [valueOf(first, field), valueOf(last, field)];
  const step = Number(stepText.slice(1) || 1);
  // The library takes Sunday at the end of a range as 7.
  const wraps = min <= end && end < start && step > 0 && last.toUpperCase() !== 'SUN';
  if (wraps && field === weekdays && start === 7) return `0-${end}${stepText}`;
  if (!wraps || start > max) return item;
  const resumed = min + step - 1 - ((max - start) % step);
  const upper = `${start}-${max}${stepText}`;
  return resumed > end ? upper : `${upper},${resumed}-${end}${stepText}`;
}

/** Returns NaN unless the text is a number or a name. */
function valueOf(text: string, { min, names = [] }: Field): number {
  if (/^\d+$/.test(text)) return Number(text);
  const position = names.indexOf(text.toUpperCase());
  return position === -1 ? Number.NaN : min + position;
}

/** Keeps the ticks that are `days` before the last day of their month, or on the weekday nearest to that. */
function beforeLastDay(daily: TickFrom, days: number, isNearestWeekday: boolean): TickFrom {
  return (fromMs) => {
    let tick = daily(fromMs);
    for (let step = 0; step < stepsMax && tick !== undefined; step += 1) {
      const date = new Date(tick);
      const nextMonthMs = Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1);
      const day = new Date(nextMonthMs - (days + 1) * dayMs);
      const startMs = day.getTime() + (isNearestWeekday ? daysToWeekday(day) * dayMs : 0);
      const isOver = day.getUTCMonth() !== date.getUTCMonth() || tick >= startMs + dayMs;
      if (!isOver && tick >= startMs) return tick;
      tick = daily(isOver ? nextMonthMs : startMs);
    }
    return undefined;
  };
}

/** Stays within the month, of which `day` is not the last. */
function daysToWeekday(day: Date): number {
  if (day.getUTCDay() === 6) return day.getUTCDate() === 1 ? 2 : -1;
  return day.getUTCDay() === 0 ? 1 : 0;
}
