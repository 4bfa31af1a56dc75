/** Times how long a node that was just spawned takes to serve. */
import { callOnce, Tally } from '../../cmd/bench/index.ts';
import type { Dialect, LoadResult } from '../../cmd/bench/index.ts';
import { ConnectError } from '../../net/socket/errors.ts';
import { waitFor } from '../../tools/launcher/index.ts';
import { clock, connectTo } from './cluster.ts';

/** A new node of a large cluster must receive a snapshot first. */
const servingMsMax = 1_800_000;

/** Calls `spawn`, which returns the node's endpoint. The only latency of the result is the time to a strong get. */
export async function timeUntilServing(
  spawn: () => string,
  { dialect, intervalMs }: { readonly dialect: Dialect; readonly intervalMs: number },
): Promise<LoadResult> {
  const tally = new Tally(clock);
  tally.begin();
  const startedAt = clock.monotonic();
  const endpoint = spawn();
  const isServing = async (): Promise<true | undefined> => {
    try {
      const client = await connectTo(endpoint, 1);
      const failure = await callOnce(client, dialect.get(0, 'strong'));
      client.close();
      return failure === undefined || undefined;
    } catch (error) {
      if (error instanceof ConnectError) return undefined;
      throw error;
    }
  };
  await waitFor(`${endpoint} to serve`, isServing, { timeoutMs: servingMsMax, intervalMs });
  tally.succeed(startedAt);
  return tally.result();
}
