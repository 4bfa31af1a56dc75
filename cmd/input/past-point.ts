/** Reads a point in a database's history: a versionstamp, or a moment as people name it soon after a mistake. */
import { parseDuration } from './duration.ts';
import { localOffsetAt, parseMoment } from './moment.ts';
import type { Moment } from './moment.ts';
import type { Parsed } from './parsed.ts';
import { parseTime } from './time.ts';

const dateAlone = /^(?:19|20)\d\d[-/]?\d\d[-/]?\d\d$/;
const times = 'a time such as 14:03, "yesterday 2pm", "10m ago" or 2030-01-31T14:03:00Z';

export type PastPoint =
  /** `index` and `order` are the two numbers in `bytes`. */
  | {
      readonly kind: 'versionstamp';
      readonly bytes: Uint8Array;
      readonly index: number;
      readonly order: number;
    }
  | { readonly kind: 'time'; readonly time: number };

/**
 * A duration such as `2h` means that long ago. A time may be later than `now`. Calls `warn`, with a text that is to follow
 * the option's name, if the user may have meant another moment.
 */
export function parsePastPoint(
  given: string,
  now: number,
  warn?: (text: string) => void,
): Parsed<PastPoint> {
  const text = given.trim();
  if (/^[\da-f]{20}$/i.test(text)) {
    const [index, order] = [text.slice(0, 16), text.slice(16)].map((hex) =>
      Number.parseInt(hex, 16),
    );
    if (index === undefined || order === undefined || !Number.isSafeInteger(index))
      return { problem: `"${text}" is not a versionstamp of a Kvorum cluster` };
    return { value: { kind: 'versionstamp', bytes: Buffer.from(text, 'hex'), index, order } };
  }
  const time = parsePastTime(text, now, warn, `a versionstamp, or ${times}`);
  return 'problem' in time ? time : { value: { kind: 'time', time: time.value } };
}

/** As `parsePastPoint`, for an option that takes no versionstamp. `forms` completes "is not". */
export function parsePastTime(
  given: string,
  now: number,
  warn?: (text: string) => void,
  forms = times,
): Parsed<number> {
  const text = given.trim();
  const moment = parseAnyTime(text, now, forms);
  if ('problem' in moment) return moment;
  const { time, warning } = moment.value;
  // Beyond this, `Date` cannot print it.
  if (Math.abs(time) > 8e15) return { problem: `"${text}" is not ${forms}` };
  if (warning !== undefined) {
    warn?.(
      `"${text}" ${warning}; using ${new Date(time).toISOString()}. For another moment, give a time with a zone`,
    );
  }
  return { value: time };
}

function parseAnyTime(text: string, now: number, forms: string): Parsed<Moment> {
  const [, ago] = /^(.+?)\s+ago$/i.exec(text) ?? [];
  if (ago !== undefined) {
    const duration = parseDuration(ago);
    return 'problem' in duration ? duration : { value: { time: now - duration.value } };
  }
  const moment = parseMoment(text, now);
  if (moment !== undefined) return moment;
  if (/:\d\d\s*(?:[ap]m\s+)?(?!gmt)[a-z]{2,3}t$/i.test(text))
    return {
      problem: `"${text}" has a zone name, which can be ambiguous; use an offset such as +01:00`,
    };
  if (/^\d{4}[-/]|^\d\d?[-/.]\d\d?[-/.]\d|^@?\d{8,13}(?:\.\d+|T.*)?$/i.test(text)) {
    const parsed = parseTime(text);
    if ('problem' in parsed) return parsed;
    const time = parsed.value;
    const differs = dateAlone.test(text) && localOffsetAt(time) !== 0;
    return {
      value: differs ? { time, warning: 'means midnight in UTC, not in local time' } : { time },
    };
  }
  const duration = parseDuration(text);
  // A bare 0 could mean now, or the beginning.
  return 'value' in duration && /^[\d.].*[a-z]$/i.test(text)
    ? { value: { time: now - duration.value } }
    : { problem: `"${text}" is not ${forms}` };
}
