/** Sums and filters over surveyed tables and value files. */

type Surveyed = { readonly sizeBytes: number; readonly garbageShare: number };

/** Less garbage is not worth a rewrite. */
export const worthBytes = 1024 * 1024;

export function withGarbage<Item extends Surveyed>(
  items: readonly Item[],
  shareMin: number,
): readonly Item[] {
  return items.filter(({ garbageShare }) => garbageShare >= shareMin);
}

export function garbageBytesOf(items: readonly Surveyed[]): number {
  return items.reduce((sum, each) => sum + each.sizeBytes * each.garbageShare, 0);
}

export function bytesOf(items: readonly Pick<Surveyed, 'sizeBytes'>[]): number {
  return items.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

/** Collecting a file with this share of garbage copies no more than it frees. */
export const cheapShare = 0.5;
