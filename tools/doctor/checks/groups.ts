/** What is wrong between Raft groups. The other checks look inside one. */
import type { GroupsOverview } from '../../../api/index.ts';
import type { Finding } from '../finding.ts';
import { listSome } from '../format.ts';
import type { GroupView } from '../group-views.ts';

/** `heard` is what one node has heard from the groups' leaders, if it was asked. */
export function checkGroups(
  groups: readonly GroupView[],
  heard: GroupsOverview | undefined,
): readonly Finding[] {
  // No group reports to a removed one.
  const isRemoved = groups.find(({ name }) => name === heard?.ownGroup)?.state === 'removed';
  const overview = isRemoved ? undefined : heard;
  return [
    ...groups.flatMap((group) => [
      ...checkContact(group, findWitness(group, groups) ?? overview),
      ...checkState(group),
    ]),
    // A detached group hears from no other.
    ...(overview?.detached === false
      ? [
          ...checkConcerns(overview),
          ...checkMoves(overview),
          ...checkDatabases(overview),
          ...checkCopies(overview),
        ]
      : []),
  ];
}

/** Returns the overview of a group that does not reach `group`. A link may fail in one direction only. */
function findWitness(
  { name, view }: GroupView,
  groups: readonly GroupView[],
): GroupsOverview | undefined {
  if (view.leader === undefined) return undefined;
  return groups
    .filter(({ state }) => state === 'active' || state === 'draining')
    .map(({ overview }) => overview)
    .find((overview) => overview?.groups.some((each) => each.name === name && each.problem !== ''));
}

function checkContact(
  { name, nodes, view, state }: GroupView,
  overview: GroupsOverview | undefined,
): readonly Finding[] {
  const reported = overview?.groups.find((group) => group.name === name)?.problem;
  const about = {
    groups: [name],
    nodes: nodes.map((node) => node.name),
    runbook: 'a-group-is-down',
  };
  if (view.members.length > 0) {
    if (!reported || view.leader === undefined || (state !== 'active' && state !== 'draining'))
      return [];
    return [
      {
        ...about,
        code: 'GROUP_CUT_OFF',
        severity: 'warning',
        problem: `group ${name} has a leader, but group ${overview.ownGroup} reports: ${reported}`,
        remedy:
          "Requests are not passed to it. Check that the groups reach each other's peer ports.",
        command: 'kvorum group list',
      },
    ];
  }
  const addresses = nodes.map(({ grpcAddress }) => grpcAddress).join(', ');
  const reason =
    (view.refusal ?? view.connectionError)?.message ??
    view.foreign?.[0] ??
    (view.waiting ? 'no node serves yet' : `no node responds at ${addresses}`);
  if (reported === '') {
    return [
      {
        ...about,
        code: 'GROUP_UNREACHABLE',
        severity: 'warning',
        problem: `group ${name} has a leader, but cannot be examined from here: ${reason}`,
        remedy: 'Give addresses that reach its nodes:',
        command: 'kvorum doctor --endpoint NODE_ADDRESS',
      },
    ];
  }
  return [
    {
      ...about,
      code: 'GROUP_DOWN',
      severity: 'critical',
      problem: `group ${name} ${reported === undefined ? 'cannot be reached' : 'is unavailable, and so are its databases'}: ${reason}`,
      remedy: view.foreign
        ? 'If its own data directories still exist, start its nodes on those: a restored copy has older data. Only if those are gone for good, and it was restored or recovered, run this on the first group:'
        : `${view.waiting ? 'See what its nodes wait for' : 'Start its nodes'}. If their data is gone for good, restore the group, or remove it by force.`,
      command: view.foreign ? 'kvorum group reconnect' : null,
    },
  ];
}

/** No remedy may give up data that could be the newest, unless the remedy says so. */
function checkState({ name, state }: GroupView): readonly Finding[] {
  const reconnect = `kvorum group reconnect${name === 'g1' ? '' : ` ${name}=PEER_ADDRESS`}`;
  const about = { groups: [name], nodes: [], runbook: 'a-group-is-not-connected' };
  switch (state) {
    case 'joining':
      return [
        {
          ...about,
          code: 'GROUP_JOINING',
          severity: 'warning',
          problem: `group ${name} is still joining, and takes no databases`,
          remedy:
            "It and the first group each need a leader, and must reach each other's peer ports. Its leader logs the obstacle.",
          command: null,
        },
      ];
    case 'detached':
      return [
        {
          ...about,
          code: 'GROUP_DETACHED',
          severity: 'critical',
          problem: `group ${name} was restored or recovered, and serves only its own databases`,
          remedy:
            'If the original group can still start, use the original, which has newer data. Otherwise, when all groups run, run this on the first group:',
          command: 'kvorum group reconnect',
        },
      ];
    case 'stale':
      return [
        {
          ...about,
          code: 'GROUP_STALE',
          severity: 'critical',
          problem: `group ${name} has lost changes that another group knows of, and serves nothing`,
          remedy:
            'If it has newer data directories, start it on those. Otherwise accept the loss of its later writes, and run this on it when all groups run:',
          command: 'kvorum group reconnect',
          runbook: 'a-group-is-stale',
        },
      ];
    case 'replaced':
      return [
        {
          ...about,
          code: 'GROUP_REPLACED',
          severity: 'critical',
          problem: `these nodes were group ${name}, which a restored or recovered group has replaced; they serve nothing`,
          remedy: `Keep their data directories, which may have the newest data. If the new group was only a rehearsal, stop the rehearsal, and run "${reconnect}" on the first group. If the new group is in use, point clients at the new group, and stop these nodes.`,
          command: null,
        },
      ];
    case 'removed':
      return [
        {
          ...about,
          code: 'GROUP_REMOVED',
          severity: 'warning',
          problem: `group ${name} was removed, but still runs`,
          remedy: `If it was removed by force, it may have the newest data: bring it back with "${reconnect}" on the first group. If it was drained, point its clients at another group, and stop its nodes.`,
          command: null,
        },
      ];
    default:
      return [];
  }
}

/** The other concerns are found inside a group. */
const byConcern: Readonly<Record<string, Pick<Finding, 'code' | 'remedy' | 'runbook'>>> = {
  directory: {
    code: 'DIRECTORY_LAGS',
    remedy: "Check that its nodes reach the first group's peer ports.",
    runbook: 'a-group-is-down',
  },
  clock: {
    code: 'GROUP_CLOCK_SKEW',
    remedy:
      'Moves to and from it wait. Check NTP; a log clock that is ahead stands still until the time has caught up.',
    runbook: 'clocks',
  },
};

function checkConcerns({ groups }: GroupsOverview): readonly Finding[] {
  const isFirstDown = groups[0]?.problem !== '';
  return groups.flatMap(({ name, concerns }) =>
    concerns.flatMap(({ kind, text: problem }): readonly Finding[] => {
      const known = byConcern[kind];
      if (known === undefined || (kind === 'directory' && isFirstDown)) return [];
      return [{ ...known, severity: 'warning', groups: [name], nodes: [], problem, command: null }];
    }),
  );
}

function checkMoves({ moves }: GroupsOverview): readonly Finding[] {
  return moves
    .filter(({ problem }) => problem !== '')
    .map(({ database, from, to, problem }) => ({
      code: 'MOVE_DELAYED',
      severity: 'warning',
      groups: [from, to],
      nodes: [],
      problem: `the move of ${database} from ${from} to ${to} is delayed: ${problem}`,
      remedy: 'It goes on by itself when that has passed. To cancel it:',
      command: `kvorum db move ${database} --to ${from}`,
      runbook: 'a-move-is-stuck',
    }));
}

function checkDatabases({ ownerless, misplaced }: GroupsOverview): readonly Finding[] {
  const lost: Finding = {
    code: 'DATABASE_OWNERLESS',
    severity: 'critical',
    nodes: [],
    problem: `no group owns these databases, so they are unavailable: ${listSome(ownerless)}`,
    remedy:
      'If the lost group can start again, reconnect that group, which has the newest data. Otherwise compare the copies in "kvorum group list" with the backup. Take a newer copy with "kvorum db move --force", or restore:',
    command: 'kvorum backup restore BACKUPS --replace DATABASE',
    runbook: 'a-database-has-no-group',
  };
  const abroad: Finding = {
    code: 'DATABASE_MISPLACED',
    severity: 'warning',
    nodes: [],
    problem: `these databases are in a group with a node outside their region: ${listSome(misplaced)}`,
    remedy: 'Remove that node, or move each to a group that is wholly in its region:',
    command: 'kvorum db move DATABASE --to GROUP',
    runbook: 'a-database-is-outside-its-region',
  };
  return [...(ownerless.length > 0 ? [lost] : []), ...(misplaced.length > 0 ? [abroad] : [])];
}

function checkCopies({ copies }: GroupsOverview): readonly Finding[] {
  const aside = copies.filter(({ keptUntilMs }) => keptUntilMs > 0);
  if (aside.length === 0) return [];
  return [
    {
      code: 'COPY_SET_ASIDE',
      severity: 'note',
      nodes: [],
      problem: `these copies may have writes that their databases lack: ${listSome(aside.map(({ database, group }) => `${database} in ${group}`))}`,
      remedy: 'Each is deleted after seven days. To see when:',
      command: 'kvorum group list',
      runbook: 'a-copy-is-set-aside',
    },
  ];
}
