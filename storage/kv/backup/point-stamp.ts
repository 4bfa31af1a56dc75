import type { CatalogReads } from '../catalog/catalog.ts';

/**
 * Returns the stamp by which an operator knows a log entry (N-10): that in the given database, in the only database, or else
 * in the group. The field is absent if it equals the log index, or is forgotten.
 */
export function stampOfPoint(
  { slots, directory, hasHadDatabases }: CatalogReads,
  index: number,
  given?: number,
): { readonly stamp?: number } {
  const database = given ?? (hasHadDatabases || directory.groups.size > 1 ? undefined : 0);
  const stamp = slots.stampAt(database, index);
  return stamp === index || index < slots.knownFrom(database) ? {} : { stamp };
}
