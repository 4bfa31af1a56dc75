/** Asks the endpoints of a command for a status. */
import type { NodeStatus } from '../../api/index.ts';
import type { Context } from './context.ts';

/** Any node will do: its commit index and cluster version are lower bounds of the cluster's. */
export async function findStatus({ client, options }: Context): Promise<NodeStatus> {
  try {
    return await Promise.any(options.endpoints.map(async (each) => await client.status(each)));
  } catch (error) {
    throw error instanceof AggregateError ? error.errors[0] : error;
  }
}
