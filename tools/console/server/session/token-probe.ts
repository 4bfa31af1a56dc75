/** Finds out whether the console's token is only that of a database. A node's status needs no quorum, so it is asked. */
import { KvorumError } from '../../../../base/errors.ts';
import type { Cluster } from '../backend.ts';

const timeoutMs = 1500;

/** Returns a function that says false while no node has told. Only its first call waits for the nodes. */
export function probeToken(cluster: Pick<Cluster, 'endpoints' | 'status'>): () => Promise<boolean> {
  /** A token never gains rights, but that of `kvorum up` loses some when the first admin token is created. */
  let isLimited = false;
  let first: Promise<void> | undefined;
  let isAsking = false;
  const isRefusedAt = async (endpoint: string): Promise<boolean> => {
    try {
      await cluster.status(endpoint, timeoutMs);
      return false;
    } catch (error) {
      if (error instanceof KvorumError && error.code === 'PERMISSION_DENIED') return true;
      throw error;
    }
  };
  const ask = async (): Promise<void> => {
    isAsking = true;
    isLimited = await Promise.any(cluster.endpoints.map(isRefusedAt)).catch(() => false);
    isAsking = false;
  };
  return async () => {
    if (!isLimited && !isAsking) {
      const asking = ask();
      first ??= asking;
    }
    await first;
    return isLimited;
  };
}
