/** Views every Raft group of a cluster. Each node's status lists them, so this needs no leader. */
import type { GroupDirectory, NodeStatus } from '../../api/index.ts';
import { locateMember } from '../../net/index.ts';
import { viewCluster, type ClusterView } from './cluster-view.ts';

type ListedGroup = GroupDirectory['groups'][number];

export type GroupView = ListedGroup & {
  readonly view: ClusterView;
  /** They reach this group only. Those that responded come first. */
  readonly endpoints: readonly string[];
  /** One of the caller's endpoints is in this group. */
  readonly isAddressed: boolean;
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
  const [newest] = responses.toSorted((a, b) => versionOf(b) - versionOf(a));
  const places = { namedBy: newest?.endpoint ?? '', endpoints };
  const given = responses.filter(({ endpoint }) => endpoints.includes(endpoint));
  const groups = (newest?.status?.directory?.groups ?? []).map(
    async (group): Promise<GroupView> => {
      const listed = await askAll(
        once,
        group.nodes.map(({ grpcAddress }) => locateMember(grpcAddress, places)),
      );
      const chosen = chooseEndpoints(group, listed, given);
      return { ...group, ...chosen, view: await viewCluster(once, chosen.endpoints) };
    },
  );
  return { view, groups: await Promise.all(groups) };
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
  const endpoints = [...[...listed, ...forwarded].filter(belongs), ...silent].map(
    ({ endpoint }) => endpoint,
  );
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
