/** Finds the addresses for programs. The console itself uses the gRPC ports, so it asks each node for its HTTP port. */
import { Hono } from 'hono';
import { formatFragment } from '../../../../client/core/index.ts';
import { locateMember } from '../../../../net/index.ts';
import type { ClusterView } from '../../../doctor/index.ts';
import { viewAllGroups } from '../all-groups.ts';
import type { Backend, Cluster } from '../backend.ts';
import { ApiError } from '../errors.ts';
import { oneFileName, readOneFile } from './one-file.ts';
import type { Addresses } from './types.ts';

const timeoutMs = 2000;

type Nodes = Pick<Cluster, 'endpoints' | 'status' | 'httpPort' | 'caFile' | 'ca'>;

export function connectRoutes(backend: Backend): Hono {
  return new Hono()
    .get('/', async (c) => c.json(await findAddresses(backend.cluster())))
    .get(`/${oneFileName}`, async (c) =>
      c.body(new Uint8Array(await readOneFile()), 200, {
        'content-type': 'application/octet-stream',
        'content-disposition': `attachment; filename="${oneFileName}"`,
      }),
    );
}

export async function findAddresses(cluster: Nodes): Promise<Addresses> {
  const { endpoints, caFile = null, ca = '' } = cluster;
  const places = { endpoints, namedBy: endpoints.find(hasTls) ?? '' };
  // A replica leaves the cluster when it stops.
  const endpointsOf = ({ members }: ClusterView, withSilent = false): readonly string[] =>
    members
      .filter(({ status, isReplica }) => (withSilent || status !== undefined) && !isReplica)
      .map(({ grpcAddress }) => locateMember(grpcAddress, places));
  const viewed = await viewAllGroups(cluster);
  const [found, ...groups] = await Promise.all([
    // A database's token may not see the members.
    findOrigins(cluster, [...endpoints, ...endpointsOf(viewed.view)]),
    ...viewed.groups.map(async ({ name, view }) => ({
      name,
      origins: (await findOrigins(cluster, endpointsOf(view))).origins,
    })),
  ]);
  const { origins } = found;
  if (origins.length === 0)
    throw (
      viewed.view.connectionError ??
      new ApiError(503, 'UNAVAILABLE', 'no node reported its HTTP port')
    );
  const isSecure = origins.some(hasTls);
  const nodes = [...new Set([...found.endpoints, ...endpointsOf(viewed.view, true)])];
  const fragment = formatFragment({
    nodes: nodes.filter((node) => hasTls(node) === isSecure),
    ...(isSecure && { ca: Buffer.from(ca).toString() }),
  });
  const isCaMissing = isSecure && caFile !== null && !fragment.includes('&ca=');
  return { origins, groups, caFile: isSecure ? caFile : null, fragment, isCaMissing };
}

/** Also returns the endpoints that responded. */
async function findOrigins(
  cluster: Nodes,
  endpoints: readonly string[],
): Promise<Readonly<Record<'origins' | 'endpoints', readonly string[]>>> {
  const asked = [...new Set(endpoints)].map(async (endpoint) => {
    const port = await cluster.httpPort(endpoint, timeoutMs).catch(() => 0);
    if (port === 0) return [];
    // A node has TLS on both of its client ports, or on neither.
    const url = new URL(endpoint.includes('://') ? endpoint : `http://${endpoint}`);
    url.port = String(port);
    return [{ endpoint, origin: url.origin }];
  });
  const found = (await Promise.all(asked)).flat();
  const origins = [...new Set(found.map(({ origin }) => origin))];
  return {
    origins: origins.some(hasTls) ? origins.filter(hasTls) : origins,
    endpoints: found.map(({ endpoint }) => endpoint),
  };
}

function hasTls(address: string): boolean {
  return address.startsWith('https://');
}
