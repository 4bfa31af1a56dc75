/** Formats quantities for people. */
import { countOf } from '../../base/format.ts';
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

export function namesOf(members: readonly { readonly name: string }[]): string {
  return members.map(({ name }) => name).join(', ');
}

/** Returns one sentence for all moves with the same groups and reason. */
export function explainPlan(plan: GroupsOverview['plan']): readonly string[] {
  const sets = new Map<string, { readonly move: PlannedMove; readonly names: string[] }>();
  for (const move of plan) {
    const key = `${move.from} ${move.to} ${move.reason}`;
    const set = sets.get(key) ?? { move, names: [] };
    set.names.push(move.database);
    sets.set(key, set);
  }
  return Array.from(sets.values(), ({ move, names }) =>
    explainMove({ ...move, database: listSome(names, 3) }),
  );
}

export function listSome(names: readonly string[], countMax = 10): string {
  const more = names.length > countMax ? ` and ${names.length - countMax} more` : '';
  return names.slice(0, countMax).join(', ') + more;
}

type PlannedMove = GroupsOverview['plan'][number];

function explainMove({ database, from, to, reason }: PlannedMove): string {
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
