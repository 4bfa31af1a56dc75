/** Checks a schedule of `Deno.cron`, and writes it in the cluster's dialect, which numbers weekdays differently. */
import { cronOf, type KvCronSchedule } from '../internal/cron-object.ts';

/** `names` are those of the values from `min` on. `special` matches the forms that cannot be part of a list. */
type Field = {
  readonly label: string;
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
  readonly special?: RegExp;
};

const weekdayNames = 'SUN MON TUE WED THU FRI SAT'.split(' ');
const weekday: Field = { label: 'day of week', min: 1, max: 7, names: weekdayNames };
const monthNames = 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC'.split(' ');
const fields: readonly Field[] = [
  { label: 'minute', min: 0, max: 59 },
  { label: 'hour', min: 0, max: 23 },
  { label: 'day of month', min: 1, max: 31, special: /^(?:L(?:-\d+)?W?|\d+W)$/ },
  { label: 'month', min: 1, max: 12, names: monthNames },
  weekday,
];

/** Throws `TypeError`. The node finds the rest, such as a date that does not exist. */
export function expressionOf(schedule: string | KvCronSchedule): string {
  const given = cronOf(schedule);
  const texts = given.toUpperCase().trim().split(/\s+/);
  if (texts.length !== fields.length)
    throw invalid(`${JSON.stringify(given)} does not have ${fields.length} fields`);
  return fields.map((field, position) => translate(texts[position] ?? '', field)).join(' ');
}

function translate(text: string, field: Field): string {
  if (text === '*' || field.special?.test(text) === true) return text;
  if (field === weekday) return translateWeekdays(text);
  for (const item of text.split(',')) valuesOf(item, field);
  return text;
}

/** Lists the days by name. A step would otherwise reach 7, which is a second Sunday for the cluster. */
function translateWeekdays(text: string): string {
  if (text === 'L') return 'SAT';
  const [, day, suffix] = /^(\w+)(L|#[1-5])$/.exec(text) ?? [];
  if (day !== undefined) return `${weekdayNames[valueOf(day, weekday) - 1]}${suffix}`;
  const days = new Set(text.split(',').flatMap((item) => valuesOf(item, weekday)));
  return weekdayNames.filter((_, position) => days.has(position + 1)).join(',');
}

/** Expands one item of a list, such as "5", "9-17", "22-2" or "5/15". */
function valuesOf(item: string, field: Field): readonly number[] {
  const { label, min, max } = field;
  const [, first, last, stepText] = /^(\*|\w+)(?:-(\w+))?(?:\/(\d+))?$/.exec(item) ?? [];
  if (first === undefined) throw invalid(`the ${label} cannot be ${JSON.stringify(item)}`);
  const step = Number(stepText ?? 1);
  if (step < 1 || step > max - min)
    throw invalid(`the step of the ${label} must be 1 to ${max - min}, not ${step}`);
  const start = first === '*' ? min : valueOf(first, field);
  const openEnd = first === '*' || stepText !== undefined ? max : start;
  const end = last === undefined ? openEnd : valueOf(last, field);
  const size = max - min + 1;
  const length = Math.floor(((end - start + size) % size) / step) + 1;
  return Array.from({ length }, (_, count) => min + ((start - min + count * step) % size));
}

function valueOf(text: string, { label, min, max, names = [] }: Field): number {
  const value = /^\d+$/.test(text) ? Number(text) : min + names.indexOf(text);
  if (value >= min && value <= max) return value;
  const first = names.length === 0 ? min : `${min} (${names[0]})`;
  throw invalid(`the ${label} must be ${first} to ${max}, not ${text}`);
}

function invalid(reason: string): TypeError {
  return new TypeError(`Invalid cron schedule: ${reason}`);
}
