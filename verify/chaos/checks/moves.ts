/** The checkers that only a run with groups needs. Pure. */
import type { GroupsOverview } from '../../../api/index.ts';
import { summarize } from './format.ts';
import type { CheckResult } from '../record.ts';

/** Fails if nothing was `counted`, since that proves nothing. */
export function resultOf(
  name: string,
  findings: readonly string[],
  [count, counted]: readonly [number, string],
): CheckResult {
  if (findings.length > 0) return { name, passed: false, text: summarize(findings) };
  return { name, passed: count > 0, text: `${count} ${counted}` };
}

/**
 * The groups are asked in turn whether they own a database. Each requested move permits one change of the group that says
 * so. Two owners show as changes back and forth.
 */
export class OwnerChecker {
  owner: string;
  #permits: { readonly group: string; readonly until: number }[] = [];
  readonly #findings: string[] = [];
  #changes = 0;

  constructor(owner: string) {
    this.owner = owner;
  }

  /** Without `until`, it lasts until it is used or the database is at rest. */
  permit(group: string, until = Infinity): void {
    this.#permits.push({ group, until });
  }

  onRest(now: number): void {
    this.#permits = this.#permits.filter(({ until }) => until > now && until < Infinity);
  }

  /** The questions must not overlap in time. */
  onClaim(group: string, now: number): void {
    if (group === this.owner) return;
    const at = this.#permits.findIndex((permit) => permit.group === group && permit.until > now);
    if (at >= 0) this.#permits.splice(at, 1);
    else
      this.#findings.push(
        `${group} owned it after ${this.owner} without a move, at ${Math.round(now)} ms`,
      );
    this.owner = group;
    this.#changes += 1;
  }

  result(): CheckResult {
    return resultOf('one owner', this.#findings, [
      this.#changes,
      'changes of owner, each requested',
    ]);
  }
}

/** `versionstamps` are those of one writer's consecutive commits. */
export function checkVersionstamps(versionstamps: readonly string[]): CheckResult {
  const findings = versionstamps.flatMap((stamp, at) => {
    const before = versionstamps[at - 1] ?? '';
    return stamp > before ? [] : [`${stamp} followed ${before}`];
  });
  return resultOf('versionstamps', findings, [versionstamps.length, 'commits in increasing order']);
}

/** Returns what keeps a healed cluster from being at rest. */
export function findUnfinished({
  moves,
  ownerless,
  groups,
}: Pick<GroupsOverview, 'moves' | 'ownerless' | 'groups'>): readonly string[] {
  return [
    ...moves.map(
      ({ database, to, phase, problem }) =>
        `${database} still moves to ${to} (${problem || phase})`,
    ),
    ...ownerless.map((database) => `${database} has no owner`),
    ...groups.flatMap(
      ({ name, problem, copies }) =>
        problem || (copies > 0 ? `${name} keeps ${copies} copies` : []),
    ),
  ];
}
