/** Joins the diagnoses of several Raft groups into one. */
import type { GroupsOverview } from '../../api/index.ts';
import { checkGroups } from './checks/groups.ts';
import { checkWaiting } from './checks/quorum.ts';
import { bySeverity, diagnose } from './diagnose.ts';
import type { Diagnosis, Finding, Unexamined } from './finding.ts';
import { isRetired, type GroupView } from './group-views.ts';

const takesGroup = /^kvorum (?:cluster|members|compact|scrub)\b/;

export function diagnoseGroups(
  groups: readonly GroupView[],
  overview: GroupsOverview | undefined,
): Diagnosis {
  /** What several groups have in common, such as no backup, is said once. */
  const merged = new Map<string, Finding & { readonly groups: readonly string[] }>();
  const unexamined: Unexamined[] = [];
  // The advice for a retired group is to stop its nodes, which any advice to start or repair them would contradict.
  for (const { name, view, state } of groups.filter((group) => !isRetired(group))) {
    const own = diagnose(view);
    unexamined.push(
      ...own.unexamined.map(({ what, reason }) => ({ what: `in group ${name}, ${what}`, reason })),
    );
    if (state === 'detached')
      unexamined.push({ what: 'the other groups', reason: `group ${name} is detached` });
    for (const finding of view.members.length === 0 ? checkWaiting(view) : own.findings) {
      const command = takesGroup.test(finding.command ?? '')
        ? `${finding.command} --group ${name}`
        : finding.command;
      const key = JSON.stringify({ ...finding, command });
      merged.set(key, { ...finding, command, groups: [...(merged.get(key)?.groups ?? []), name] });
    }
  }
  if (overview === undefined)
    unexamined.push({ what: 'moves, and where the databases are', reason: 'no node listed them' });
  const within = Array.from(merged.values(), (finding) => ({
    ...finding,
    problem: `${finding.groups.length > 1 ? 'groups' : 'group'} ${finding.groups.join(', ')}: ${finding.problem}`,
  }));
  return {
    findings: [...checkGroups(groups, overview), ...within].toSorted(bySeverity),
    unexamined,
  };
}
