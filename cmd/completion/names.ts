/** Asks the cluster for the names that completion offers. */
import type { Context } from '../common/context.ts';

export type NameKind = 'databases' | 'members';

/** A Tab must not hang. */
export const completionTimeout = '1s';
const namesMax = 1000;

/** `typed` is the beginning of the name. */
export async function listNames(
  { client, options }: Context,
  kind: NameKind,
  typed: string,
): Promise<readonly string[]> {
  if (kind === 'databases') {
    const databases = await client.catalog.databases({ search: typed, limit: namesMax });
    return databases.map(({ name }) => name);
  }
  // The first response decides: a member's name is needed most when a node is down, or there is no leader.
  const { members, directory } = await Promise.any(
    options.endpoints.map(async (endpoint) => await client.status(endpoint)),
  );
  const nodes = [...members, ...(directory?.groups ?? []).flatMap((group) => group.nodes)];
  return [...new Set(nodes.map(({ name }) => name))];
}
