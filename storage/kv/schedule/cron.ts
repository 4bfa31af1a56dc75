/** Evaluates cron expressions, and checks schedules. Apply must never call this (N-8). */
import { Cron, CronPattern } from 'croner';
import { isError } from '../../../base/realms.ts';
import type { Schedule, Timing } from '../model/schedule.ts';
import { parseWithDenoForms } from './deno-forms.ts';
import { inZone, type TickFrom } from './time-zone.ts';

const nameBytesMax = 100;
const cronLengthMax = 256;
/** So that all schedules of a database fit in one response. */
const payloadBytesMax = 8192;

/** IANA's names of three letters. Node.js knows more, and takes "BST" for Bangladesh and "AST" for Alaska. */
const shortZones = new Set('CET EET EST GMT HST MET MST PRC ROC ROK UCT UTC WET'.split(' '));

const dialect = {
  // "5/15", which Deno.cron accepts.
  sloppyRanges: true,
  // "30 2,14 * * *" then ticks twice a day, also when daylight saving begins or ends.
  fixedTimeRule: 'no-wildcard',
} as const;

/** Returns what is wrong instead, if anything. */
export function parseTiming({ cron, timeZone }: Timing): TickFrom | string {
  if (cron.length > cronLengthMax)
    return `A cron expression has at most ${cronLengthMax} characters.`;
  // The library would take a text with a colon for a date.
  if (!/^(?:@[a-z]+|[\w*?,/#+-]+(?: [\w*?,/#+-]+){4,5})$/i.test(cron)) {
    return `${JSON.stringify(cron)} is not a cron expression. Give the minute, hour, day of month, month and day of week, such as "30 6 * * MON-FRI".`;
  }
  if (!isTimeZone(timeZone)) {
    return `The time zone ${JSON.stringify(timeZone.slice(0, 64))} is unknown. Give an IANA name, such as "Europe/Berlin".`;
  }
  try {
    let isFixedTime = false;
    const localFrom = parseWithDenoForms(cron, (plain) => {
      const parsed = new Cron(plain, { utcOffset: 0, ...dialect });
      isFixedTime = timeZone !== 'UTC' && new CronPattern(plain, undefined, dialect).isFixedTime;
      return (fromMs) => parsed.nextRun(new Date(fromMs - 1))?.getTime();
    });
    return timeZone === 'UTC' ? localFrom : inZone(localFrom, timeZone, isFixedTime);
  } catch (error) {
    if (!isError(error)) throw error;
    return `The cron expression "${cron}" is invalid: ${error.message.replace('CronPattern: ', '')}`;
  }
}

/** Returns why a schedule that starts at `fromMs` must not be stored, if anything. */
export function findScheduleProblem(schedule: Schedule, fromMs: number): string | undefined {
  const { name, cron, payload } = schedule;
  if (!/^\P{Cc}+$/u.test(name) || Buffer.byteLength(name) > nameBytesMax)
    return `The name of a schedule must have 1 to ${nameBytesMax} bytes, and no control characters.`;
  if (payload.length === 0 || payload.length > payloadBytesMax)
    return `The value of a schedule must have 1 to ${payloadBytesMax} bytes, not ${payload.length}.`;
  const tickFrom = parseTiming(schedule);
  if (typeof tickFrom === 'string') return tickFrom;
  return tickFrom(fromMs) === undefined
    ? `The cron expression "${cron}" matches no date.`
    : undefined;
}

/** Returns why a zone that Node.js knows must not be chosen, if anything. A stored schedule may have such a zone. */
export function findZoneProblem(timeZone: string): string | undefined {
  const name = timeZone.toUpperCase();
  if (!/^[A-Z]{3}$|^SYSTEMV\//.test(name) || shortZones.has(name)) return undefined;
  return `The time zone "${timeZone}" is not an IANA name, and may mean another place than you expect. Give a name such as "Europe/London".`;
}

function isTimeZone(timeZone: string): boolean {
  // Spares most nodes the memory of the time zone data.
  if (timeZone === 'UTC') return true;
  try {
    new Date(0).toLocaleDateString('en', { timeZone });
    // Only some versions of Node.js accept an offset, such as "+01:00".
    return /^[a-z]/i.test(timeZone);
  } catch {
    return false;
  }
}
