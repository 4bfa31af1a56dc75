/** Connections and closed-loop load over gRPC, for either database. */
import { SystemClock, SystemRandom } from '../../../base/system.ts';
import { runLoad } from '../../../cmd/bench/index.ts';
import type { LoadResult, NextOperation } from '../../../cmd/bench/index.ts';
import type { LoadOptions } from '../../../cmd/bench/load-run.ts';
import { Connection } from '../../../net/grpc/client-connection.ts';
import { LoadClient } from '../../../net/index.ts';
import { parseEndpoint } from '../../../net/socket/endpoint.ts';
import { ConnectError } from '../../../net/socket/errors.ts';

export const clock = new SystemClock();
export const random = new SystemRandom();

export async function connectTo(
  endpoint: string | readonly string[],
  connections: number,
): Promise<LoadClient> {
  return await LoadClient.open(
    { endpoints: [endpoint].flat(), connectionsPerEndpoint: connections },
    { clock },
  );
}

/** Runs `use` on a new connection. Returns undefined if the node is unreachable. */
export async function tryAt<T>(
  endpoint: string,
  use: (client: LoadClient) => Promise<T> | T,
): Promise<T | undefined> {
  try {
    using client = await connectTo(endpoint, 1);
    return await use(client);
  } catch (error) {
    if (error instanceof ConnectError) return undefined;
    throw error;
  }
}

export const connectionsPerNode = 4;

export async function loadAt(
  endpoint: string | readonly string[],
  next: NextOperation,
  options: LoadOptions,
): Promise<LoadResult> {
  using client = await connectTo(endpoint, connectionsPerNode);
  return await runLoad(next, options, { client, clock });
}

/** Opens a connection to each endpoint, for streaming calls. */
export async function openConnections(endpoints: readonly string[]): Promise<Connection[]> {
  return await Promise.all(
    endpoints.map((at) => Connection.open(parseEndpoint(at), AbortSignal.timeout(10_000))),
  );
}
