/** The `status` command: shows the status of every member in one table. */
import type { BackupStatus, MemberStatus, NodeWarning } from '../../../api/index.ts';
import { exitCodes } from '../../exit-codes.ts';
import type { ExitCode } from '../../exit-codes.ts';
import { backupToJson, describeBackup } from '../backup/continuous-status.ts';
import type { KvClient } from '../client-port.ts';
import { explainMissingLeader, viewCluster } from './cluster-view.ts';
import type { ClusterView, MemberView } from './cluster-view.ts';
import { CommandError } from '../errors.ts';
import type { GlobalOptions } from '../global-options.ts';
import { formatTable } from '../output.ts';
import type { Output } from '../output.ts';

type StatusContext = {
  readonly client: Pick<KvClient, 'status'>;
  readonly output: Output;
  readonly options: GlobalOptions;
};

/** Throws unless at least one node responds. */
export async function findCluster({
  client,
  output,
  options,
}: StatusContext): Promise<ClusterView> {
  const view = await viewCluster(client, options.endpoints);
  for (const reason of view.foreign ?? []) output.note(reason);
  if (view.members.length === 0) {
    const reason = view.refusal ?? view.connectionError;
    if (reason !== undefined) throw reason;
    throw new CommandError(
      `no node responded at ${options.endpoints.join(', ')}; start one, or check --endpoint`,
      { exitCode: exitCodes.unavailable, code: 'UNAVAILABLE' },
    );
  }
  return view;
}

export async function showStatus(context: StatusContext): Promise<ExitCode> {
  const { output, options } = context;
  const view = await findCluster(context);
  await output.printResult(formatView(view, options), toJson(view));
  if (view.leader !== undefined) return exitCodes.done;
  throw new CommandError(explainMissingLeader(view), {
    exitCode: exitCodes.unavailable,
    code: 'NO_LEADER',
  });
}

/** Formats a summary line, a table of members and any warnings, without a trailing newline. */
export function formatView(view: ClusterView, options: { readonly color: boolean }): string {
  const header = ['NODE', 'ROLE', 'STATE', 'LAG', 'FSYNC p99', 'DISK', 'VERSION', 'GRPC'];
  const rows = view.members.map((member) => toRow(member, view));
  const cutOff = view.members
    .filter(({ status, impairment }) => status !== undefined && impairment === 'cut off')
    .map(({ name, problem }) => `${name} is cut off: ${problem}`);
  const warnings = warningsOf(view).map(({ node, message }) => `WARNING ${node}: ${message}`);
  return [
    summarize(view),
    formatTable(header, rows, options),
    ...cutOff,
    ...describeUpgrade(view),
    ...describeBackup(backupOf(view)),
    ...warnings,
  ].join('\n');
}

/** Without a leader, the node that has applied the most knows best. */
function backupOf({ leader, members }: ClusterView): BackupStatus | undefined {
  const statuses = members.flatMap(({ status }) => status ?? []);
  return (leader ?? statuses.toSorted((a, b) => b.appliedIndex - a.appliedIndex)[0])?.backup;
}

function warningsOf({
  members,
}: ClusterView): readonly (NodeWarning & { readonly node: string })[] {
  return members.flatMap(({ name: node, status }) =>
    (status?.warnings ?? []).map(({ code, message }) => ({ node, code, message })),
  );
}

/** Names the members that hold the cluster version below what the others support. */
function describeUpgrade({ leader, members }: ClusterView): readonly string[] {
  if (leader === undefined) return [];
  const current = leader.clusterVersion ?? 1;
  const behind = members.filter(({ status }) => (status?.maxClusterVersion ?? 1) <= current);
  if (behind.length === 0 || behind.length === members.length) return [];
  const names = behind.map(({ name }) => name).join(', ');
  return [
    `the cluster version stays at ${current} until these nodes support a newer one: ${names}`,
  ];
}

function summarize(view: ClusterView): string {
  const { leader } = view;
  const any = leader ?? view.members.find(({ status }) => status !== undefined)?.status;
  const id = any?.clusterId === undefined ? 'unknown' : `${any.clusterId.slice(0, 8)}…`;
  const tolerated = Math.max(0, view.toleratedFailures);
  const uncompared = leader?.divergence.uncomparedCount ?? 0;
  const clock = leader?.clock;
  return [
    `cluster ${id}  ${describeHealth(view)}`,
    `term ${any?.term ?? '–'}  leader ${leader?.name ?? 'none'}`,
    `commit ${any?.commitIndex ?? '–'}`,
    `tolerates ${tolerated} failure${tolerated === 1 ? '' : 's'}`,
    ...describePendingChanges(view),
    ...(uncompared > 0 ? [`${uncompared} states not compared`] : []),
    ...(clock?.kind === 'disputed' ? [`clocks differ by ${formatSkew(clock.spreadMs)}`] : []),
  ].join('   ');
}

/** Describes membership changes and leadership transfers in progress. The JSON output has these texts too. */
function describePendingChanges({ leader }: ClusterView): readonly string[] {
  const { membership } = leader ?? {};
  if (leader === undefined || membership === undefined) return [];
  const { isCommitted, isJoint, transferTarget } = membership;
  const target = leader.members.find(({ id }) => id === transferTarget);
  return [
    ...(isJoint ? ['voters are changing'] : isCommitted ? [] : ['members are changing']),
    ...(target === undefined ? [] : [`handing leadership to ${target.name}`]),
  ];
}

function toRow(member: MemberView, view: ClusterView): readonly string[] {
  const { status } = member;
  if (status === undefined) {
    return [member.name, '–', 'unreachable', '–', '–', '–', '–', member.grpcAddress];
  }
  return [
    member.name,
    member.standing === 'learner' ? 'learner' : status.role,
    stateOf(member, view),
    formatLag(lagOf(member, view)),
    `${(status.fsyncP99Us / 1000).toFixed(1)} ms`,
    formatBytes(status.diskBytes),
    status.version,
    member.grpcAddress,
  ];
}

function stateOf(member: MemberView, view: ClusterView): string {
  const { standing, status } = member;
  if (hasDiverged(member, view)) return 'diverged';
  if (status?.clock.kind === 'off') return `clock off by ${formatSkew(status.clock.skewMs)}`;
  if (status?.diskRoom?.isLow === true) return 'disk nearly full';
  if (standing === undefined) return 'not a member';
  if (standing === 'incoming' || standing === 'outgoing') return standing;
  const seen = view.leader?.members.find(({ id }) => id === status?.nodeId);
  return member.impairment ?? (seen?.learner?.obstacle === undefined ? 'ok' : 'catching up');
}

/** True if the member itself or the leader reports it as diverged. */
function hasDiverged({ status }: MemberView, { leader }: ClusterView): boolean {
  if (status === undefined) return false;
  const isNamed = leader?.divergence.diverged.includes(status.nodeId) === true;
  return status.divergence.fence !== undefined || isNamed;
}

function describeHealth(view: ClusterView): string {
  if (view.leader === undefined) return 'unavailable';
  const isHealthy = view.members.every(
    (member) =>
      member.status !== undefined &&
      member.impairment === undefined &&
      member.status.clock.kind !== 'off' &&
      member.status.clock.kind !== 'disputed' &&
      member.status.diskRoom?.isLow !== true &&
      !hasDiverged(member, view),
  );
  return isHealthy ? 'healthy' : 'degraded';
}

/** Returns how many committed entries a follower lacks; undefined for the leader, or if unknown. */
function lagOf(member: MemberView, { leader }: ClusterView): number | undefined {
  if (leader === undefined || member.status?.nodeId === leader.nodeId) return undefined;
  const seen = leader.members.find(({ id }) => id === member.status?.nodeId);
  const matchIndex = seen && knownMatchIndex(seen);
  return matchIndex === undefined ? undefined : Math.max(0, leader.commitIndex - matchIndex);
}

/** A voter's match index of 0 means unknown: a new leader has not probed its log yet. */
export function knownMatchIndex({ matchIndex, voter }: MemberStatus): number | undefined {
  return voter && matchIndex === 0 ? undefined : matchIndex;
}

export function formatLag(lag: number | undefined): string {
  return lag === undefined ? '–' : String(lag);
}

/** Formats as seconds, negative for a clock that is behind. */
function formatSkew(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let amount = bytes;
  let unit = 0;
  while (amount >= 1024 && unit < units.length - 1) {
    amount /= 1024;
    unit++;
  }
  return `${unit === 0 ? amount : amount.toFixed(1)} ${units[unit]}`;
}

function toJson(view: ClusterView): unknown {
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
    backup: backupToJson(backupOf(view)),
    members: view.members.map((member) => ({
      name: member.name,
      grpcAddress: member.grpcAddress,
      voter: member.voter,
      standing: member.standing ?? null,
      reachable: member.status !== undefined,
      lag: lagOf(member, view) ?? null,
      status: member.status ?? null,
      problem: member.problem ?? null,
    })),
  };
}
