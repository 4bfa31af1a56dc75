/** Says what a history can speak for, so that an empty result is never taken for more than it is. */
import { formatTime } from '../../base/format.ts';
import type { Coverage } from '../../tools/browse/index.ts';
import { localOffsetAt } from '../input/moment.ts';

/** `2030-01-31T14:03:09+01:00`: the user's own clock, in a form that means the same on any day and in any zone. */
export function formatLocalTime(ms: number, unit: 'second' | 'minute' = 'second'): string {
  const offset = localOffsetAt(ms);
  const reading = formatTime(ms + offset).replace(unit === 'second' ? /\.\d+Z$/ : /:[\d.]+Z$/, '');
  if (offset === 0) return `${reading}Z`;
  return `${reading}${offset < 0 ? '-' : '+'}${formatTime(Math.abs(offset)).slice(11, 16)}`;
}

export function describeCoverage({ retainedFromMs, gaps }: Coverage): readonly string[] {
  return [
    describeBeginning(retainedFromMs),
    ...gaps.map(({ fromMs, toMs, cause }) => {
      const start = fromMs === null ? 'before' : `from ${formatLocalTime(fromMs)} to`;
      return `Gap: changes ${start} ${formatLocalTime(toMs)} may be missing: ${cause}.`;
    }),
  ];
}

function describeBeginning(retainedFromMs: number | null): string {
  if (retainedFromMs === null) return 'The node has not said where its history begins.';
  if (retainedFromMs === 0) return 'The retained history begins at the creation of the database.';
  return `The retained history begins at ${formatLocalTime(retainedFromMs)}.`;
}

/** The line for a result without changes. */
export function describeSilence({ fromMs, toMs, gaps }: Coverage): string {
  const isUnread =
    (fromMs !== null && fromMs >= toMs) ||
    gaps.some((gap) => (gap.fromMs ?? 0) <= (fromMs ?? 0) && gap.toMs >= toMs);
  if (isUnread) return 'Unknown: the history has nothing of this span.';
  const start = fromMs === null ? 'up' : `from ${formatLocalTime(fromMs)}`;
  const hasInnerGap = gaps.some((gap) => gap.toMs > (fromMs ?? 0));
  return `No changes ${start} to ${formatLocalTime(toMs)}${hasInnerGap ? ', except perhaps in a gap' : ''}.`;
}

export function coverageToJson(coverage: Coverage): Readonly<Record<string, unknown>> {
  const { retainedFromMs, fromMs, toMs, gaps } = coverage;
  return {
    from: timeToJson(fromMs),
    to: formatTime(toMs),
    retainedFrom: retainedFromMs === 0 ? 'creation' : timeToJson(retainedFromMs),
    gaps: gaps.map((gap) => ({
      from: timeToJson(gap.fromMs),
      to: formatTime(gap.toMs),
      cause: gap.cause,
    })),
  };
}

export function timeToJson(ms: number | null | undefined): string | null {
  return typeof ms === 'number' ? formatTime(ms) : null;
}
