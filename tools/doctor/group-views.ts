/** Views every Raft group of a cluster. Each node's status lists them, so this needs no leader. */
import type { GroupDirectory, GroupsOverview, NodeStatus } from '../../api/index.ts';
import { locateMember } from '../../net/index.ts';
import { viewCluster, type ClusterView } from './cluster-view.ts';

type ListedGroup = GroupDirectory['groups'][number];

export type GroupView = ListedGroup & {
  readonly view: ClusterView;
  /** They reach this group only. The leader comes first, and then the others that responded. */
  readonly endpoints: readonly string[];
  /** One of the caller's endpoints is in this group. */
  readonly isAddressed: boolean;
  /** What this group hears from the others, if `examine` has asked. */
  readonly overview?: GroupsOverview | undefined;
};

export type GroupViews = {
  /** Of the group of the first endpoint that responded. */
  readonly view: ClusterView;
  /** Empty in a cluster of one group. */
  readonly groups: readonly GroupView[];
};

type Client = Parameters<typeof viewCluster>[0];
type Response = { readonly endpoint: string; readonly status: NodeStatus | undefined };

/** Asks each address once. Never throws. */
export async function viewGroups(
  client: Client,
  endpoints: readonly string[],
): Promise<GroupViews> {
  const asked = new Map<string, Promise<NodeStatus>>();
  const once: Client = {
    status: (endpoint) => {
      const status = asked.get(endpoint) ?? client.status(endpoint);
      asked.set(endpoint, status);
      return status;
    },
  };
  const view = await viewCluster(once, endpoints);
  const responses = await askAll(once, [...asked.keys()]);
  const newest = await findDirectory(once, responses, endpoints);
  const places = { namedBy: newest?.endpoint ?? '', endpoints };
  const given = responses.filter(({ endpoint }) => endpoints.includes(endpoint));
  const groups = (newest?.status?.directory?.groups ?? []).map(
    async (group): Promise<GroupView> => {
      const listed = await askAll(
        once,
        group.nodes.map(({ grpcAddress }) => locateMember(grpcAddress, places)),
      );
      const chosen = chooseEndpoints(group, listed, given);
      const state = listed.some((each) => isStale(group, each)) ? 'stale' : group.state;
      return { ...group, ...chosen, state, view: await viewCluster(once, chosen.endpoints) };
    },
  );
  return { view, groups: await Promise.all(groups) };
}

/** Only a group's own nodes know this. */
function isStale({ clusterId }: ListedGroup, { status }: Response): boolean {
  return status?.clusterId === clusterId && status.directory?.groups[0]?.state === 'stale';
}

/** The cluster has no more use for this group. */
export function isRetired({ state }: ListedGroup): boolean {
  return state === 'removed' || state === 'replaced';
}

/** The addressed group's copy of the directory may be behind, so the groups that it lists are asked for theirs. */
async function findDirectory(
  client: Client,
  responses: readonly Response[],
  endpoints: readonly string[],
): Promise<Response | undefined> {
  const known = withNewestDirectory(responses);
  const ownIn = ({ status }: Response): ListedGroup | undefined =>
    status?.directory?.groups.find(({ clusterId }) => clusterId === known?.status?.clusterId);
  // Only a group's own directory says that it is detached or retired.
  if (known === undefined || ownIn(known)?.state !== 'active') return known;
  const places = { namedBy: known.endpoint, endpoints };
  const nodes = known.status?.directory?.groups.flatMap((group) => group.nodes) ?? [];
  const listed = await askAll(
    client,
    nodes.map(({ grpcAddress }) => locateMember(grpcAddress, places)),
  );
  return withNewestDirectory([known, ...listed.filter((each) => ownIn(each) !== undefined)]);
}

function withNewestDirectory(responses: readonly Response[]): Response | undefined {
  return responses.toSorted((a, b) => versionOf(b) - versionOf(a))[0];
}

function leaderTermOf({ status }: Response): number {
  return status?.role === 'leader' ? status.term : -1;
}

function versionOf({ status }: Response): number {
  return status?.directory?.version ?? -1;
}

/** A given endpoint may be a load balancer over all groups, so it counts only if nothing else reaches its node. */
function chooseEndpoints(
  { clusterId }: ListedGroup,
  listed: readonly Response[],
  given: readonly Response[],
): Pick<GroupView, 'endpoints' | 'isAddressed'> {
  const belongs = ({ status }: Response): boolean => status?.clusterId === clusterId;
  const forwarded = given.filter(({ status }) =>
    listed.every((each) => each.status?.nodeId !== status?.nodeId),
  );
  const silent = listed.filter(({ status }) => status === undefined);
  const own = [...listed, ...forwarded]
    .filter(belongs)
    .toSorted((a, b) => leaderTermOf(b) - leaderTermOf(a));
  const endpoints = [...own, ...silent].map(({ endpoint }) => endpoint);
  return {
    endpoints,
    isAddressed: given.some((each) => belongs(each) || endpoints.includes(each.endpoint)),
  };
}

/** `viewCluster` reports the failures. */
async function askAll(client: Client, endpoints: readonly string[]): Promise<readonly Response[]> {
  return await Promise.all(
    endpoints.map(async (endpoint) => ({
      endpoint,
      status: await client.status(endpoint).catch(() => undefined),
    })),
  );
}
