/** Combines every member's status into one view of the cluster. Only a leader of the highest term counts. */
import { KvorumError, reasonOf } from '../../base/errors.ts';
import { locateMember } from '../../net/index.ts';
import { ownImpairment, silentMsMax } from '../../api/index.ts';
import type { Impairment, MemberStatus, NodeStatus, MemberRole } from '../../api/index.ts';
import { waitOf, type WaitingNode } from './waiting.ts';

/** One member, with its status if it responded. */
export type MemberView = {
  readonly name: string;
  readonly grpcAddress: string;
  readonly voter: boolean;
  readonly region: string | undefined;
  readonly zone: string | undefined;
  readonly isReplica: boolean;
  /** By its own report, or else by the leader's. */
  readonly holdsReadLease: boolean;
  /** Undefined for a node that is not a member. */
  readonly standing: MemberRole | undefined;
  /** Why this voter does not count toward fault tolerance. Undefined for a healthy voter or a learner. */
  readonly impairment: Impairment | undefined;
  readonly status: NodeStatus | undefined;
  /** Why the member did not respond, or what to do about a voter that is cut off from the leader. */
  readonly problem: string | undefined;
  /** The parts of `problem`, for a voter that is cut off. */
  readonly silence?: Silence;
  /** Set if the member runs, but cannot report its status yet. */
  readonly waitsFor?: string;
  /** The member is silent, and a node with another data directory has its name or address. */
  readonly isDisplaced?: true;
};

export type ClusterView = {
  readonly members: readonly MemberView[];
  readonly leader: NodeStatus | undefined;
  /** How many more healthy voters may fail. Negative if there is no quorum now. */
  readonly toleratedFailures: number;
  /** Set if a node rejected the caller's token. */
  readonly refusal?: KvorumError;
  /** Set if a connection failed for a reason that the user must fix. */
  readonly connectionError?: KvorumError;
  /** Errors of the addresses that were skipped because they belong, or may belong, to another cluster. */
  readonly foreign?: readonly string[];
  /** The nodes that wait, and are not among `members`. */
  readonly waiting?: readonly WaitingNode[];
};

/** Maximum rounds of querying the members that earlier responses listed. */
const roundsMax = 3;
/** Committed entries that a healthy voter may lack, if the time of its lag is unknown. */
export const lagEntriesMax = 1000;

/** Queries every endpoint and every member that they list, in the group of the first that responds. Never throws. */
export async function viewCluster(
  client: { status(endpoint: string): Promise<NodeStatus> },
  endpoints: readonly string[],
): Promise<ClusterView> {
  const responses = new Map<string, NodeStatus>();
  /** Keyed by node address. */
  const problems = new Map<string, string>();
  let refusal: KvorumError | undefined;
  let connectionError: KvorumError | undefined;
  const foreign = new Map<string, string>();
  const waits = new Map<string, WaitingNode>();
  const query = async (endpoint: string, address = addressIn(endpoint)): Promise<void> => {
    try {
      responses.set(endpoint, await client.status(endpoint));
    } catch (error) {
      const wait = waitOf(error, address);
      if (isAuthError(error)) refusal = error;
      else if (isConnectionError(error)) connectionError = error;
      else if (error instanceof KvorumError && error.code === 'WRONG_CLUSTER')
        foreign.set(address, error.message);
      else if (wait !== undefined) waits.set(address, wait);
      problems.set(address, reasonOf(error));
    }
  };
  await Promise.all(endpoints.map(async (endpoint) => await query(endpoint)));
  keepFirstGroup(responses, endpoints);
  const isKnown = (member: MemberStatus): boolean =>
    [...responses.values()].some((status) => status.nodeId === member.id) ||
    problems.has(member.grpcAddress);
  // A removed node has an outdated member list, but those members may know the current one.
  for (let round = 1; round <= roundsMax; round += 1) {
    const newest = withHighestTerm([...responses.values()]);
    const namedBy =
      [...responses.keys()].find((endpoint) => responses.get(endpoint) === newest) ?? '';
    const others = newest?.members.filter((member) => !isKnown(member)) ?? [];
    if (others.length === 0) break;
    await Promise.all(
      others.map(
        async ({ grpcAddress }) =>
          await query(locateMember(grpcAddress, { namedBy, endpoints }), grpcAddress),
      ),
    );
  }
  const view = combine([...responses.values()], problems, [...responses.keys()].map(addressIn));
  const others = { waits: [...waits.values()], foreign, members: view.members };
  const members = view.members.map((member) => explainSilence(member, others));
  const waiting = others.waits
    .filter(
      (wait) => !members.some((each) => each.waitsFor !== undefined && isSameNode(each, wait)),
    )
    .toSorted(byName);
  return {
    ...view,
    members,
    ...(waiting.length > 0 && { waiting }),
    ...(refusal !== undefined && { refusal }),
    ...(connectionError !== undefined && { connectionError }),
    ...(foreign.size > 0 && { foreign: [...new Set(foreign.values())] }),
  };
}

/** A member without a status is not down if a process responds in its place. */
function explainSilence(
  member: MemberView,
  others: {
    readonly waits: readonly WaitingNode[];
    readonly foreign: ReadonlyMap<string, string>;
    readonly members: readonly MemberView[];
  },
): MemberView {
  if (member.status !== undefined) return member;
  const wait = others.waits.find((each) => isSameNode(each, member));
  if (wait !== undefined)
    return { ...member, waitsFor: wait.waitsFor, problem: `it waits for ${wait.waitsFor}` };
  const isDisplaced =
    others.foreign.has(member.grpcAddress) ||
    others.members.some((each) => each.standing === undefined && isSameNode(each, member));
  return isDisplaced ? { ...member, isDisplaced } : member;
}

type Named = Pick<MemberView, 'name' | 'grpcAddress'>;

/** To an operator. Their node ids may differ. */
export function isSameNode(a: Named, b: Named): boolean {
  return a.name === b.name || a.grpcAddress === b.grpcAddress;
}

function byName(a: Named, b: Named): number {
  return a.name.localeCompare(b.name, 'en', { numeric: true });
}

/** Members and others. */
export function waitingNodesOf({ members, waiting = [] }: ClusterView): readonly WaitingNode[] {
  const own = members.flatMap(({ name, grpcAddress, waitsFor }) =>
    waitsFor === undefined ? [] : { name, grpcAddress, waitsFor },
  );
  return [...own, ...waiting];
}

/** The terms and members of different Raft groups say nothing about each other. */
function keepFirstGroup(responses: Map<string, NodeStatus>, endpoints: readonly string[]): void {
  const first = endpoints
    .map((each) => responses.get(each))
    .find((status) => status?.group !== undefined);
  if (first === undefined) return;
  for (const [endpoint, { clusterId }] of responses)
    if (clusterId !== first.clusterId) responses.delete(endpoint);
}

/** Explains a view without a leader. */
export function explainMissingLeader(view: ClusterView): string {
  const unreached = findUnreachedLeader(view);
  const waiting = view.members.filter((each) => isVoter(each) && each.waitsFor !== undefined);
  if (unreached === undefined && waiting.length > 0)
    return `the cluster has no leader, and these voters are still starting: ${waiting.map(({ name }) => name).join(', ')}`;
  if (unreached === undefined)
    return 'the cluster has no leader; start or repair nodes until a quorum is reachable';
  const { follower, leader } = unreached;
  return `no leader responded: ${follower} follows ${leader.name}, which cannot be reached from here at ${leader.grpcAddress}; if it is running, add a reachable address for it to --endpoint`;
}

/** A leader may exist but be unreachable, for example behind a port forward. */
export function findUnreachedLeader({
  members,
}: ClusterView): { readonly follower: string; readonly leader: MemberStatus } | undefined {
  const newest = withHighestTerm(members.flatMap(({ status }) => status ?? []));
  const leader = newest?.members.find(({ id }) => id === newest.leaderId);
  if (newest === undefined || leader === undefined) return undefined;
  if (members.some(({ status }) => status?.nodeId === leader.id)) return undefined;
  if (members.some(({ name, waitsFor }) => name === leader.name && waitsFor !== undefined))
    return undefined;
  return { follower: newest.name, leader };
}

/** Strips the scheme, because the member list holds host:port. */
function addressIn(endpoint: string): string {
  return endpoint.replace(/^https:\/\//, '');
}

/** True if the token is missing, invalid or lacks permission. */
function isAuthError(error: unknown): error is KvorumError {
  if (!(error instanceof KvorumError)) return false;
  return error.code === 'UNAUTHENTICATED' || error.code === 'PERMISSION_DENIED';
}

/** True if the node is not simply down: the TLS handshake failed, the server is not Kvorum, or its group waits to join. */
function isConnectionError(error: unknown): error is KvorumError {
  if (!(error instanceof KvorumError)) return false;
  if (error.reason === 'GROUP_NOT_JOINED' || error.code === 'OVERLOADED') return true;
  if (error.code === 'GRPC' || error.code === 'UPGRADE_REQUIRED') return !error.retryable;
  return error.code === 'HANDSHAKE_FAILED';
}

function combine(
  statuses: readonly NodeStatus[],
  problems: ReadonlyMap<string, string>,
  addresses: readonly string[],
): ClusterView {
  const leader = withHighestTerm(statuses.filter(({ role }) => role === 'leader'));
  const newest = withHighestTerm(statuses);
  // A leader of an older term has been replaced and does not know it yet.
  const current = leader !== undefined && leader.term === newest?.term ? leader : undefined;
  const named = (current ?? newest)?.members ?? [];
  const members: MemberView[] = named.map((member) => {
    const status = statuses.find(({ nodeId }) => nodeId === member.id);
    const impairment = impairmentOf(member, status, current);
    const silence =
      current && impairment === 'cut off' ? describeSilence(member, current) : undefined;
    return {
      name: member.name,
      grpcAddress: member.grpcAddress,
      voter: member.voter,
      region: member.region,
      zone: member.zone,
      isReplica: member.isReplica === true,
      holdsReadLease: (status ?? member).holdsReadLease === true,
      standing: standingOf(member),
      impairment,
      status,
      problem:
        status === undefined
          ? (problems.get(member.grpcAddress) ?? 'no response')
          : silence?.join('; '),
      ...(silence && { silence }),
    };
  });
  for (const [position, status] of statuses.entries()) {
    if (named.some(({ id }) => id === status.nodeId)) continue;
    const grpcAddress = addresses[position] ?? '';
    const { name } = status;
    const nonMember = {
      voter: false,
      region: undefined,
      zone: undefined,
      isReplica: false,
      holdsReadLease: false,
      standing: undefined,
      impairment: undefined,
      problem: undefined,
    };
    members.push({ name, grpcAddress, status, ...nonMember });
  }
  members.sort(byName);
  const toleratedFailures = countTolerated(
    members,
    ({ status, impairment }) => status !== undefined && impairment === undefined,
  );
  return { members, leader: current, toleratedFailures };
}

export function isVoter({ standing }: MemberView): boolean {
  return standing !== undefined && standing !== 'learner';
}

function standingOf({ standing, voter }: MemberStatus): MemberRole {
  return standing ?? (voter ? 'voter' : 'learner');
}

function impairmentOf(
  member: MemberStatus,
  own: NodeStatus | undefined,
  leader: NodeStatus | undefined,
): MemberView['impairment'] {
  if (standingOf(member) === 'learner') return undefined;
  // A node that has just started was silent because it was down, not because of the network.
  const hasJustStarted = own !== undefined && own.uptimeMs <= silentMsMax;
  const seen = leader && seenImpairment(member, leader);
  const reported = own?.health && ownImpairment(own.health);
  // A node records a peer's start on disk before it responds, so a stalled disk can be the cause of its silence.
  if (seen !== 'cut off' || reported === 'disk stalled') return reported ?? seen;
  return hasJustStarted ? 'catching up' : 'cut off';
}

function seenImpairment(member: MemberStatus, leader: NodeStatus): Impairment | undefined {
  const quorum = leader.health?.quorum;
  if (quorum !== undefined) return quorum.impaired.find(({ id }) => id === member.id)?.impairment;
  if (isCutOff(member)) return 'cut off';
  return isFarBehind(member, leader) ? 'catching up' : undefined;
}

/** True if the leader has not heard from this voter recently. `member` must come from the leader's status. */
export function isCutOff(member: MemberStatus): boolean {
  const { silentMs = Infinity } = member;
  return standingOf(member) !== 'learner' && silentMs > silentMsMax;
}

type Silence = readonly [observation: string, advice: string];

function describeSilence({ silentMs, peerAddress }: MemberStatus, leader: NodeStatus): Silence {
  const since = silentMs === undefined ? 'yet' : `for ${(silentMs / 1000).toFixed(1)} s`;
  const own = leader.members.find(({ id }) => id === leader.nodeId)?.peerAddress;
  return [
    `the leader ${leader.name} has not heard from it ${since}`,
    `check that they can reach each other's peer ports, ${own} and ${peerAddress}, and do not stop another node until then`,
  ];
}

/** Briefly true for every voter after an election, because a new leader starts each match index at 0. */
function isFarBehind(
  { isReceivingSnapshot, matchIndex }: MemberStatus,
  leader: NodeStatus,
): boolean {
  if (isReceivingSnapshot === true) return true;
  return matchIndex !== undefined && leader.commitIndex - matchIndex > lagEntriesMax;
}

/** Joint consensus needs a majority of both configurations (M-5), so the weaker one counts. */
export function countTolerated(
  members: readonly MemberView[],
  isHealthy: (member: MemberView) => boolean,
): number {
  const toleratedBy = (half: MemberRole): number => {
    const voters = members.filter(({ standing }) => standing === 'voter' || standing === half);
    return voters.filter(isHealthy).length - (Math.floor(voters.length / 2) + 1);
  };
  return Math.min(toleratedBy('incoming'), toleratedBy('outgoing'));
}

function withHighestTerm(statuses: readonly NodeStatus[]): NodeStatus | undefined {
  return statuses.toSorted((a, b) => b.term - a.term)[0];
}
