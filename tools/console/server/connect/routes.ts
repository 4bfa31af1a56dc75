/** Finds the addresses for programs. The console itself uses the gRPC ports, so it asks each node for its HTTP port. */
import { Hono } from 'hono';
import { locateMember } from '../../../../net/index.ts';
import type { ClusterView } from '../../../doctor/index.ts';
import { viewAllGroups } from '../all-groups.ts';
import type { Backend, Cluster } from '../backend.ts';
import { ApiError } from '../errors.ts';
import type { Addresses } from './types.ts';

const timeoutMs = 2000;

export function connectRoutes(backend: Backend): Hono {
  return new Hono().get('/', async (c) => c.json(await findAddresses(backend.cluster())));
}

async function findAddresses(cluster: Cluster): Promise<Addresses> {
  const { endpoints, caFile = null } = cluster;
  const places = { endpoints, namedBy: endpoints.find(hasTls) ?? '' };
  // A replica leaves the cluster when it stops.
  const endpointsOf = ({ members }: ClusterView): readonly string[] =>
    members
      .filter(({ status, isReplica }) => status !== undefined && !isReplica)
      .map(({ grpcAddress }) => locateMember(grpcAddress, places));
  const viewed = await viewAllGroups(cluster);
  const [origins, ...groups] = await Promise.all([
    // A database's token may not see the members.
    findOrigins(cluster, [...endpoints, ...endpointsOf(viewed.view)]),
    ...viewed.groups.map(async ({ name, view }) => ({
      name,
      origins: await findOrigins(cluster, endpointsOf(view)),
    })),
  ]);
  if (origins.length === 0)
    throw (
      viewed.view.connectionError ??
      new ApiError(503, 'UNAVAILABLE', 'no node reported its HTTP port')
    );
  return { origins, groups, caFile: origins.some(hasTls) ? caFile : null };
}

async function findOrigins(
  cluster: Cluster,
  endpoints: readonly string[],
): Promise<readonly string[]> {
  const asked = [...new Set(endpoints)].map(async (endpoint) => {
    const port = await cluster.httpPort(endpoint, timeoutMs).catch(() => 0);
    if (port === 0) return [];
    // A node has TLS on both of its client ports, or on neither.
    const url = new URL(endpoint.includes('://') ? endpoint : `http://${endpoint}`);
    url.port = String(port);
    return [url.origin];
  });
  const origins = [...new Set((await Promise.all(asked)).flat())];
  return origins.some(hasTls) ? origins.filter(hasTls) : origins;
}

function hasTls(address: string): boolean {
  return address.startsWith('https://');
}
