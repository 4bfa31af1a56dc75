/** Formats quantities for people. */
import type { GroupsOverview } from '../../api/index.ts';

export function formatMs(ms: number | undefined): string {
  return ms === undefined ? '–' : `${ms.toFixed(ms < 10 ? 1 : 0)} ms`;
}

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;

const timeUnits = [
  ['day', dayMs],
  ['hour', hourMs],
  ['minute', 60_000],
] as const;

/** Rounds down to the largest unit that fits twice. */
export function formatAge(ms: number): string {
  const [unit, unitMs] = timeUnits.find(([, each]) => ms >= 2 * each) ?? ['second', 1000];
  return countOf(Math.floor(ms / unitMs), unit);
}

export function countOf(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

export function namesOf(members: readonly { readonly name: string }[]): string {
  return members.map(({ name }) => name).join(', ');
}

export function explainPlan({
  database,
  from,
  to,
  reason,
}: GroupsOverview['plan'][number]): string {
  const reasons: Readonly<Record<string, string>> = {
    drain: 'is being removed',
    region: "has a node outside the database's region",
    disk: 'is short of disk space',
    writes: 'takes more writes',
    size: 'holds more data',
  };
  const why = reasons[reason];
  return `move ${database} from ${from} to ${to}${why === undefined ? '' : `, because ${from} ${why}`}`;
}
