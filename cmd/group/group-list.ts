/** The `group list` command. */
import type { GroupsOverview } from '../../api/index.ts';
import { formatBytes, formatTimeLeft } from '../../base/format.ts';
import { withGroupName } from '../../base/pinned-messages.ts';
import { explainPlan } from '../../tools/doctor/index.ts';
import type { Context } from '../common/context.ts';
import { formatTable } from '../common/output.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';

type Group = GroupsOverview['groups'][number];

export async function listGroups({ client, output, options }: Context): Promise<ExitCode> {
  const overview = await client.groups.list();
  const { groups, moves } = overview;
  const hasRegions = groups.some(({ region }) => region !== 'default');
  const header = [
    'GROUP',
    ...(hasRegions ? ['REGION'] : []),
    'STATE',
    'LEADER',
    'DATABASES',
    'SIZE',
    'WRITES/S',
    'NODES',
  ];
  const rows = groups.map((group) => [
    group.name,
    ...(hasRegions ? [group.region || 'several'] : []),
    ...toCells(group),
  ]);
  const lines =
    options.format === 'raw'
      ? groups.map(({ name }) => name)
      : [formatTable(header, rows, options), ...describeActivity(overview)];
  await output.printResult(lines.join('\n'), {
    ...overview,
    groups: groups.map(groupToJson),
    moves: moves.map(moveToJson),
  });
  return exitCodes.done;
}

export function describeMove({
  database,
  from,
  to,
  phase,
  entries,
  totalEntries,
  remainingMs,
}: GroupsOverview['moves'][number]): string {
  // The total is an earlier measurement.
  const total = totalEntries >= entries ? ` of ${totalEntries}` : '';
  const left = remainingMs === undefined ? '' : `, ${formatTimeLeft(remainingMs)} in this phase`;
  return `moving ${database} from ${from} to ${to}: ${phase}${entries > 0 ? `, ${entries}${total} entries` : ''}${left}`;
}

function describeCopy({
  database,
  group,
  servedUntilMs,
  keptUntilMs,
}: GroupsOverview['copies'][number]): string {
  const kept = keptUntilMs === 0 ? '' : `, set aside until ${new Date(keptUntilMs).toISOString()}`;
  return `${group} keeps a copy of ${database}: served until ${new Date(servedUntilMs).toISOString()}${kept}`;
}

export function moveToJson(move: GroupsOverview['moves'][number]): object {
  return {
    ...move,
    totalEntries: move.totalEntries || null,
    remainingMs: move.remainingMs ?? null,
    problem: move.problem || null,
  };
}

function toCells({
  state,
  problem,
  leader,
  databases,
  bytes,
  writesPerSecond,
  nodes,
}: Group): readonly string[] {
  const names = nodes.map(({ name }) => name).join(',');
  return problem === ''
    ? [state, leader, String(databases), formatBytes(bytes), String(writesPerSecond), names]
    : [state === 'active' ? 'unavailable' : state, '–', String(databases), '–', '–', names];
}

function describeActivity(overview: GroupsOverview): readonly string[] {
  const { groups, moves, plan, balancerOn, detached, ownGroup, ownerless, misplaced } = overview;
  if (detached)
    return [
      overview.detachedReason ||
        `group ${ownGroup} was restored or recovered, and calls no other until kvorum group reconnect`,
    ];
  return [
    ...groups.flatMap(({ name, problem }) =>
      problem === '' ? [] : [withGroupName(name, problem)],
    ),
    ...groups.flatMap(({ concerns }) =>
      concerns.flatMap(({ kind, text }) => (kind === 'down' || kind === 'room' ? [] : [text])),
    ),
    ...moves.map((move) => describeMove(move) + (move.problem && `; delayed: ${move.problem}`)),
    ...(ownerless.length > 0
      ? [`without a group: ${ownerless.join(', ')}; see kvorum doctor`]
      : []),
    ...(misplaced.length > 0
      ? [`outside their region: ${misplaced.join(', ')}; see kvorum doctor`]
      : []),
    ...overview.copies
      .filter(({ database, keptUntilMs }) => keptUntilMs > 0 || ownerless.includes(database))
      .map((copy) => describeCopy(copy)),
    `the balancer is ${balancerOn ? 'on' : 'off'}${plan.length === 0 ? ', and plans no move' : ''}`,
    ...explainPlan(plan).map((text) => `planned: ${text}`),
  ];
}

/** What is unknown is null. */
function groupToJson(group: Group): object {
  const unknown = { leader: null, writesPerSecond: null, bytes: null, copies: null };
  return {
    ...group,
    region: group.region || null,
    ...(group.problem === '' ? { problem: null } : unknown),
  };
}
