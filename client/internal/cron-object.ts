/** Writes a schedule object of `Deno.cron` as an expression. The node checks the values. */
import { badArgument } from './keys.ts';

/** A range of values of one unit. `{ start: 9, end: 17, every: 2 }` is `9-17/2` in a cron expression. */
type Steps = {
  /** The first value. */
  readonly start?: number | undefined;
  /** The last value. It needs `start`. */
  readonly end?: number | undefined;
  /** The distance between values. Default: 1. */
  readonly every?: number | undefined;
};
/** The values of one unit of a schedule: a number, a list in `exact`, or a range. */
type Field = number | (Steps & { readonly exact?: number | readonly number[] | undefined });

/**
 * A schedule as an object, such as `{ hour: 6, minute: 30 }`. The units are `minute`, `hour`, `dayOfMonth`, `month`
 * and `dayOfWeek`. As in `Deno.cron`, `dayOfWeek` counts from 1 for Sunday.
 */
export type KvCronSchedule = { readonly [Name in (typeof names)[number]]?: Field | undefined };

const names = ['minute', 'hour', 'dayOfMonth', 'month', 'dayOfWeek'] as const;
const weekdays = ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT'];

export function cronOf(schedule: string | KvCronSchedule): string {
  if (typeof schedule === 'string') return schedule;
  checkNames(schedule, names);
  const { minute, hour, dayOfMonth, month, dayOfWeek } = schedule;
  // The units below the smallest that is given take their first value.
  const smallest = [minute, hour, dayOfMonth ?? dayOfWeek, month].findIndex(
    (field) => field !== undefined,
  );
  const texts = names.map((name, position) => {
    if (position < smallest) return name === 'dayOfMonth' ? '1' : '0';
    return format(schedule[name], name === 'dayOfWeek' ? weekdayOf : String);
  });
  return texts.join(' ');
}

function format(field: Field | undefined, textOf: (value: number) => string): string {
  if (field === undefined) return '*';
  if (typeof field === 'number') return textOf(field);
  checkNames(field, ['exact', 'start', 'end', 'every']);
  const { exact, start, end, every } = field;
  if (exact !== undefined) return [exact].flat().map(textOf).join(',');
  if (start === undefined) {
    if (end === undefined && every !== undefined) return `*/${every}`;
    throw new TypeError('A field of a schedule needs exact, start, or only every');
  }
  if (end === undefined) return `${textOf(start)}/${every ?? 1}`;
  return `${textOf(start)}-${textOf(end)}${every === undefined ? '' : `/${every}`}`;
}

function weekdayOf(day: number): string {
  const name = weekdays[day - 1];
  if (name === undefined) throw badArgument('dayOfWeek must be from 1 (Sunday) to 7', day);
  return name;
}

/** A Date or a misspelt name would otherwise mean every minute. */
function checkNames(given: object, known: readonly string[]): void {
  const rule = `Expected a cron expression, or an object with ${known.join(', ')}`;
  if (Object.prototype.toString.call(given) !== '[object Object]') throw badArgument(rule, given);
  const unknown = Object.keys(given).find((name) => !known.includes(name));
  if (unknown !== undefined) throw badArgument(rule, unknown);
}
