/** Shows the status of every member of a Raft group in one table. */
import { describeSnapshot } from '../../api/index.ts';
import { regionOf } from '../../base/region.ts';
import { countOf, formatBytes, formatSeconds } from '../../base/format.ts';
import {
  backupOf,
  checkBackupTarget,
  describeHealth,
  describePendingChanges,
  describeUpgrade,
  describeWait,
  explainMissingLeader,
  geographyOf,
  lagOf,
  locationOf,
  stateOf,
  viewCluster,
  waitingNodesOf,
  warningsOf,
} from '../../tools/doctor/index.ts';
import type { ClusterView, MemberView } from '../../tools/doctor/index.ts';
import type { Context } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { backupToJson, describeBackup } from '../backup/continuous/status.ts';
import { CommandError } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';
import { paint, wrap } from '../common/terminal-text.ts';
import type { Color, Terminal } from '../common/terminal-text.ts';
import { formatRegions, regionsToJson } from './regions.ts';
import { requireResponse } from './require-response.ts';

/** Throws unless at least one node responds. */
export async function findCluster({
  client,
  output,
  options,
}: Pick<Context, 'output' | 'options'> & {
  readonly client: Pick<Context['client'], 'status'>;
}): Promise<ClusterView> {
  const view = await viewCluster(client, options.endpoints);
  for (const reason of view.foreign ?? []) output.note(reason);
  requireResponse(view, options);
  return view;
}

export async function showView({ output, options }: Context, view: ClusterView): Promise<ExitCode> {
  await output.printResult(formatView(view, options), viewToJson(view));
  if (view.leader !== undefined) return exitCodes.done;
  throw new CommandError(explainMissingLeader(view), {
    exitCode: exitCodes.unavailable,
    code: 'NO_LEADER',
  });
}

/** Formats a summary line, a table of members, any warnings and the regions, without a trailing newline. */
export function formatView(view: ClusterView, options: Terminal): string {
  const hasRegions = geographyOf(view).isConfigured;
  const columns = ['ROLE', 'STATE', 'LAG', 'FSYNC p99', 'DISK', 'VERSION', 'GRPC'];
  const header = ['NODE', ...(hasRegions ? ['REGION'] : []), ...columns];
  const rows = view.members.map((member) => [
    member.name,
    ...(hasRegions ? [member.standing === undefined ? '–' : locationOf(member)] : []),
    ...toCells(member, view),
  ]);
  const cutOff = view.members
    .filter(({ status, impairment }) => status !== undefined && impairment === 'cut off')
    .map(({ name, problem }) => `${name} is cut off: ${problem}`);
  const snapshots = view.members.flatMap(({ name, status }) =>
    status?.health?.snapshot ? `${name} ${describeSnapshot(status.health.snapshot)}` : [],
  );
  const warnings = warningsOf(view).map(
    ({ node, message }) => `${paintState('WARNING', options)} ${node}: ${message}`,
  );
  const notes = [
    ...cutOff,
    ...snapshots,
    ...waitingNodesOf(view).map(describeWait),
    ...describeUpgrade(view),
    ...describeBackup(backupOf(view)),
    ...checkBackupTarget(view)
      .filter(({ severity }) => severity !== 'note')
      .map(({ problem }) => `${paintState('WARNING', options)} ${problem}`),
    ...warnings,
  ];
  return [
    ...wrap(summarize(view, options), options.columns),
    formatTable(header, rows, {
      ...options,
      colorOf: (cell, heading) => (heading === 'STATE' ? colorOfState(cell) : undefined),
    }),
    ...notes.flatMap((note) => wrap(note, options.columns)),
    ...(hasRegions ? ['', formatRegions(view, options)] : []),
  ].join('\n');
}

/** Every other state is a warning. */
const stateColors = new Map<string, Color>([
  ['healthy', 'green'],
  ['ok', 'green'],
  ['unavailable', 'red'],
  ['unreachable', 'red'],
  ['cut off', 'red'],
  ['diverged', 'red'],
  ['disk stalled', 'red'],
  ['CRITICAL', 'red'],
  ['NOTE', 'cyan'],
]);

function colorOfState(state: string): Color {
  return stateColors.get(state) ?? 'yellow';
}

export function paintState(state: string, terminal: Terminal): string {
  return paint(state, colorOfState(state), terminal);
}

function summarize(view: ClusterView, terminal: Terminal): string {
  const { leader } = view;
  const any = leader ?? view.members.find(({ status }) => status !== undefined)?.status;
  const id = any?.clusterId === undefined ? 'unknown' : `${any.clusterId.slice(0, 8)}…`;
  const tolerated = Math.max(0, view.toleratedFailures);
  const uncompared = leader?.divergence.uncomparedCount ?? 0;
  const clock = leader?.clock;
  const isSingle = leader?.members.length === 1 && leader.expectsPeers !== true;
  return [
    `${any?.group === undefined ? 'cluster' : `group ${any.group}`} ${id}  ${paintState(describeHealth(view), terminal)}`,
    `term ${any?.term ?? '–'}  leader ${leader?.name ?? 'none'}`,
    `commit ${any?.commitIndex ?? '–'}`,
    isSingle ? 'single node' : `tolerates ${countOf(tolerated, 'failure')}`,
    ...describePendingChanges(view),
    ...(uncompared > 0 ? [`${uncompared} states not compared`] : []),
    ...(clock?.kind === 'disputed' ? [`clocks differ by ${formatSeconds(clock.spreadMs)}`] : []),
  ].join('   ');
}

function toCells(member: MemberView, view: ClusterView): readonly string[] {
  const { status, isReplica } = member;
  if (status === undefined) {
    const state = member.waitsFor === undefined ? 'unreachable' : 'waiting';
    return [isReplica ? 'replica' : '–', state, '–', '–', '–', '–', member.grpcAddress];
  }
  return [
    isReplica ? 'replica' : member.standing === 'learner' ? 'learner' : status.role,
    stateOf(member, view),
    formatLag(lagOf(member, view)),
    `${(status.fsyncP99Us / 1000).toFixed(1)} ms`,
    formatBytes(status.diskBytes),
    status.version,
    member.grpcAddress,
  ];
}

export function formatLag(lag: number | undefined): string {
  return lag === undefined ? '–' : String(lag);
}

export function viewToJson(view: ClusterView): object {
  return {
    clusterId: view.leader?.clusterId ?? null,
    health: describeHealth(view),
    leader: view.leader?.name ?? null,
    term: view.leader?.term ?? null,
    commitIndex: view.leader?.commitIndex ?? null,
    clusterVersion: view.leader === undefined ? null : (view.leader.clusterVersion ?? 1),
    toleratedFailures: Math.max(0, view.toleratedFailures),
    underWay: describePendingChanges(view),
    warnings: warningsOf(view),
    waiting: waitingNodesOf(view),
    backup: backupToJson(backupOf(view)),
    ...regionsToJson(view),
    members: view.members.map((member) => ({
      name: member.name,
      grpcAddress: member.grpcAddress,
      voter: member.voter,
      standing: member.standing ?? null,
      region: member.standing === undefined ? null : regionOf(member),
      zone: member.zone ?? null,
      replica: member.isReplica,
      holdsReadLease: member.holdsReadLease,
      reachable: member.status !== undefined,
      lag: lagOf(member, view) ?? null,
      snapshot: member.status?.health?.snapshot ?? null,
      status: member.status ? { ...member.status, directory: undefined } : null,
      problem: member.problem ?? null,
    })),
  };
}
