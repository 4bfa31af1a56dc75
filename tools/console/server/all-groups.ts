import { viewGroups, type GroupViews } from '../../doctor/index.ts';
import type { Cluster } from './backend.ts';

const statusTimeoutMs = 2000;

/** Asks every node of every group, as `kvorum doctor` does. One node knows only its own group, and may be behind. */
export async function viewAllGroups(
  cluster: Pick<Cluster, 'endpoints' | 'status'>,
): Promise<GroupViews> {
  return await viewGroups(
    { status: async (endpoint) => await cluster.status(endpoint, statusTimeoutMs) },
    cluster.endpoints,
  );
}
