/** The `members` command: lists the members as the leader sees them. */
import { regionOf } from '../../base/region.ts';
import type { ClusterMembers, MemberStatus } from '../../api/index.ts';
import type { Context } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { isCutOff, knownMatchIndex, locationOf } from '../../tools/doctor/index.ts';
import { formatTable } from '../common/output.ts';
import { formatLag } from './status.ts';

export async function showMembers({ client, output, options }: Context): Promise<ExitCode> {
  const view = await client.admin.members();
  await output.printResult(formatMembers(view, options), toJson(view));
  return exitCodes.done;
}

function formatMembers(view: ClusterMembers, options: { readonly color: boolean }): string {
  const hasRegions = view.members.some(({ region, zone }) => (region ?? zone) !== undefined);
  const columns = ['ROLE', 'LAG', 'SILENT', 'PEER', 'GRPC', 'NOTE'];
  const header = ['NODE', 'ID', ...(hasRegions ? ['REGION'] : []), ...columns];
  const rows = byName(view).map((member) => [
    member.name,
    member.id,
    ...(hasRegions ? [locationOf(member)] : []),
    member.isReplica === true ? 'replica' : roleOf(member, view),
    formatLag(lagOf(member, view)),
    formatSilence(member, view),
    member.peerAddress,
    member.grpcAddress,
    notesOn(member, view).join(', '),
  ]);
  return `${summarize(view)}\n${formatTable(header, rows, options)}`;
}

function summarize(view: ClusterMembers): string {
  const { clusterId, term, leaderId, membership } = view;
  const { index, isCommitted, isJoint, transferTarget } = membership;
  return [
    `cluster ${clusterId.slice(0, 8)}…`,
    `term ${term}`,
    `leader ${nameIn(view, leaderId)}`,
    `membership ${index}${isCommitted ? '' : ' (not committed yet)'}`,
    ...(isJoint ? ['voters are changing'] : []),
    ...(transferTarget === undefined
      ? []
      : [`handing leadership to ${nameIn(view, transferTarget)}`]),
  ].join('   ');
}

/** Returns the items of the NOTE column. */
function notesOn(member: MemberStatus, view: ClusterMembers): readonly string[] {
  const { learner, staysLearner, replaces, isReceivingSnapshot, isReplica } = member;
  const obstacle = learner?.obstacle;
  const replaced = view.members.find(({ id }) => id === replaces);
  const isAlive = replaced?.voter === true && !isCutOff(replaced);
  return [
    ...(member.id !== view.leaderId && isCutOff(member) ? ['cut off'] : []),
    ...(isReceivingSnapshot === true ? ['receiving a snapshot'] : []),
    ...(member.outrun === true ? ['slower than the writes'] : []),
    ...(staysLearner === true && isReplica !== true ? ['permanent learner'] : []),
    ...(member.holdsReadLease === true ? ['read lease'] : []),
    ...(obstacle === undefined || staysLearner === true ? [] : [obstacle]),
    ...(replaces === undefined ? [] : [`replacing ${nameIn(view, replaces)}`]),
    ...(isAlive ? [`${replaced.name} is alive`] : []),
  ];
}

function roleOf({ id, voter, standing }: MemberStatus, { leaderId }: ClusterMembers): string {
  if (id === leaderId) return 'leader';
  return standing ?? (voter ? 'voter' : 'learner');
}

/** Returns how many of the leader's entries the member lacks; undefined for the leader, or if unknown. */
function lagOf(member: MemberStatus, view: ClusterMembers): number | undefined {
  if (member.learner !== undefined) return member.learner.lagEntries;
  const matchIndex = member.id === view.leaderId ? undefined : knownMatchIndex(member);
  return matchIndex === undefined ? undefined : Math.max(0, view.lastIndex - matchIndex);
}

function formatSilence({ id, silentMs }: MemberStatus, { leaderId }: ClusterMembers): string {
  if (id === leaderId) return '–';
  if (silentMs === undefined) return 'never heard';
  return silentMs < 1000 ? `${Math.round(silentMs)} ms` : `${(silentMs / 1000).toFixed(1)} s`;
}

function nameIn({ members }: ClusterMembers, id: string): string {
  return members.find((member) => member.id === id)?.name ?? id;
}

function byName({ members }: ClusterMembers): readonly MemberStatus[] {
  return members.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

function toJson(view: ClusterMembers): unknown {
  const { clusterId, leaderId, term, lastIndex, membership } = view;
  return {
    clusterId,
    leader: nameIn(view, leaderId),
    term,
    lastIndex,
    membership: { ...membership, transferTarget: membership.transferTarget ?? null },
    members: byName(view).map((member) => ({
      id: member.id,
      name: member.name,
      role: roleOf(member, view),
      peerAddress: member.peerAddress,
      grpcAddress: member.grpcAddress,
      region: regionOf(member),
      zone: member.zone ?? null,
      replica: member.isReplica ?? false,
      holdsReadLease: member.holdsReadLease ?? false,
      lag: lagOf(member, view) ?? null,
      silentMs: member.silentMs ?? null,
      learner: member.learner ?? null,
      staysLearner: member.staysLearner ?? false,
      replaces: member.replaces ?? null,
      receivingSnapshot: member.isReceivingSnapshot ?? false,
      outrun: member.outrun ?? false,
    })),
  };
}
