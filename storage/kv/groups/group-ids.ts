/**
 * The ids of sessions and uploads, which keep them when their database moves (Z-8). The first group uses the log index.
 * Each other group counts in a range of its own, above any log that grew from 0 and below any restored one (node/seed.ts).
 * Once a group has jumped, it counts by its stamps, which a restore or a cold copy does not repeat (N-10). Ranges then
 * overlap, so a new id must also pass over the ids that moves have brought.
 */
import type { Catalog } from '../catalog/catalog.ts';
import type { ClusterVersion } from '../cluster-version.ts';
import { joinWrites, noWrites, type Effects, type FindRecord, type Writes } from '../effects.ts';
import { metaIdsKey } from '../model/keyspace.ts';
import { oldVersions } from '../model/old-versions.ts';

/** The groups that a cluster can have in its life, including removed ones. Part of the log format (N-6). */
export const groupNumbersMax = 1000;

const rangesStart = 2 ** 47;
const idsPerGroup = 2 ** 40;
/** The aliases of blobs begin here. */
const idsEnd = 2 ** 52;

type IsTaken = (id: number) => boolean;
type IdState = {
  readonly catalog: Catalog;
  readonly find: FindRecord;
  readonly version: ClusterVersion;
};

/** The caller must apply the writes. The first group also counts in its range, if the log index is taken. */
export function takeId(
  { catalog, find, version }: IdState,
  index: number,
  isTaken: IsTaken,
): { readonly id: number; readonly writes: Writes } {
  const { ownNumber } = catalog.directory;
  const isFree = (id: number): boolean => version.current < oldVersions.checkedIds || !isTaken(id);
  const start = rangesStart + ownNumber * idsPerGroup;
  const { groupOffset } = catalog.slots;
  const id = (index + groupOffset + (ownNumber === 0 ? 0 : start)) % idsEnd;
  if ((ownNumber === 0 || groupOffset > 0) && isFree(id)) return { id, writes: noWrites };
  let count = (Number(find(metaIdsKey) ?? 0) + 1) % idsPerGroup;
  // The steps double, so that a million taken ids cost twenty lookups.
  for (let step = 1; !isFree(start + count); step = Math.min(2 * step, idsPerGroup - 1))
    count = (count + step) % idsPerGroup;
  return { id: start + count, writes: new Map([[metaIdsKey, String(count)]]) };
}

export function withNewId(
  state: IdState,
  index: number,
  isTaken: IsTaken,
  apply: (id: number) => Effects,
): Effects {
  const taken = takeId(state, index, isTaken);
  const { result, writes } = apply(taken.id);
  return { result, writes: joinWrites(writes, taken.writes) };
}
