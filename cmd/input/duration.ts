/** Reads durations: `500ms`, `1.5h`, `1h30m`, `10 min`, `2 days`. */
import { findCommaProblem } from './number.ts';
import { inRange } from './parsed.ts';
import type { Parsed, Range } from './parsed.ts';

export const dayMs = 86_400_000;

const units = [
  { ms: 7 * dayMs, names: /^(?:w|wks?|weeks?)$/i },
  { ms: dayMs, names: /^(?:d|days?)$/i },
  { ms: 3_600_000, names: /^(?:h|hrs?|hours?)$/i },
  { ms: 60_000, names: /^(?:m|mins?|minutes?)$/i },
  { ms: 1000, names: /^(?:s|secs?|seconds?)$/i },
  { ms: 1, names: /^(?:ms|msecs?|millis|milliseconds?)$/i },
];

/** Returns whole milliseconds. Only 0 may omit the unit, because tools disagree on the default. */
export function parseDuration(text: string, range: Range = {}): Parsed<number> {
  const trimmed = text.trim().replace(/^\+/, '');
  if (/^\d+(?:\.\d+)?$/.test(trimmed)) {
    if (Number(trimmed) === 0) return inRange(text, 0, range, formatDuration);
    return { problem: `"${text}" needs a unit, as in ${trimmed}s or ${trimmed}ms` };
  }
  const invalid = {
    problem:
      findCommaProblem(text) ?? `"${text}" is not a duration such as 500ms, 30s, 1h30m or 7d`,
  };
  const parts = [...trimmed.matchAll(/(\d+(?:\.\d+)?|\.\d+)\s*([a-z]+)(?:,?\s*(?=\d)|$)/giy)];
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== trimmed) return invalid;
  let total = 0;
  let previousMs = Infinity;
  for (const [, amount = '', name = ''] of parts) {
    if (name === 'M') {
      return { problem: `"${text}" is ambiguous; write m for minutes, and months in days (30d)` };
    }
    if (/^(?:mos?|months?|y|yrs?|years?)$/i.test(name)) {
      return { problem: `"${text}" has no fixed length; write it in days, as in 30d or 365d` };
    }
    const unit = units.find(({ names }) => names.test(name));
    // A unit out of order is a typing mistake, as in `1m30m`.
    if (unit === undefined || unit.ms >= previousMs) return invalid;
    previousMs = unit.ms;
    total += Number(amount) * unit.ms;
  }
  return inRange(text, Math.round(total), range, formatDuration);
}

function formatDuration(ms: number): string {
  for (const [name, unitMs] of Object.entries({ h: 3_600_000, m: 60_000, s: 1000 })) {
    if (ms >= unitMs && ms % unitMs === 0) return `${ms / unitMs}${name}`;
  }
  return `${ms}ms`;
}
