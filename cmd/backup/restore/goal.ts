/** Reads `--at`. */
import type { Goal } from '../../../storage/backup/restore/index.ts';
import { parseDuration } from '../../input/duration.ts';
import type { Parsed } from '../../input/parsed.ts';
import { parsePastPoint } from '../../input/past-point.ts';

/** Calls `warn` if the user may have meant another moment. */
export function parseGoal(
  given: string | undefined,
  now: number,
  warn?: (text: string) => void,
): Parsed<Goal> {
  if (given === undefined) return { value: { kind: 'end' } };
  // "At 2h" could be two o'clock.
  if ('value' in parseDuration(given)) return { problem: `write "${given.trim()} ago"` };
  const point = parsePastPoint(given, now, (text) => warn?.(`--at ${text}`));
  if ('problem' in point) return point;
  if (point.value.kind === 'time') return { value: point.value };
  const { kind, index, order } = point.value;
  return { value: { kind, index, order } };
}
