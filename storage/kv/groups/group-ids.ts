/**
 * The ids of sessions and uploads, which keep them when their database moves (Z-8). The first group uses the log index.
 * Each other group counts in a range of its own, above any log that grew from 0 and below any restored one (node/seed.ts).
 */
import { joinWrites, type Effects } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { metaIdsKey } from '../model/keyspace.ts';

/** The groups that a cluster can have in its life, including removed ones. Part of the log format (N-6). */
export const groupNumbersMax = 1000;

const rangesStart = 2 ** 47;
const idsPerGroup = 2 ** 40;

export function withNewId(
  { catalog, find }: Executor,
  index: number,
  apply: (id: number) => Effects,
): Effects {
  const { ownNumber } = catalog.directory;
  if (ownNumber === 0) return apply(index);
  const count = (Number(find(metaIdsKey) ?? 0) + 1) % idsPerGroup;
  const { result, writes } = apply(rangesStart + ownNumber * idsPerGroup + count);
  return { result, writes: joinWrites(writes, new Map([[metaIdsKey, String(count)]])) };
}
