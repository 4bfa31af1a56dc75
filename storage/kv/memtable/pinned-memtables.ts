/**
 * Bounds the memory that open views pin: memtables that are already checkpointed. Slow readers can pin more with each
 * checkpoint, so they lose their views before the node runs out of memory. An age limit would not bound memory under
 * heavy writes.
 */
import type { Memtable } from './memtable.ts';

type Pinning = { readonly memtables: readonly Memtable[] };

/**
 * Returns the first `views` that must end so that the rest pin at most `bytesMax` besides `current`. A shared memtable
 * counts once. Views that pin nothing are skipped.
 */
export function findViewsToEnd<View extends Pinning>(
  views: readonly View[],
  { current, bytesMax }: { readonly current: readonly Memtable[]; readonly bytesMax: number },
): readonly View[] {
  const isPinned = (memtable: Memtable): boolean => !current.includes(memtable);
  const viewCounts = new Map<Memtable, number>();
  let bytes = 0;
  for (const memtable of views.flatMap((view) => view.memtables).filter(isPinned)) {
    const count = viewCounts.get(memtable) ?? 0;
    viewCounts.set(memtable, count + 1);
    if (count === 0) bytes += memtable.keptBytes;
  }
  const ending: View[] = [];
  for (const view of views) {
    if (bytes <= bytesMax) break;
    const pinned = view.memtables.filter(isPinned);
    if (pinned.length === 0) continue;
    ending.push(view);
    for (const memtable of pinned) {
      const count = viewCounts.get(memtable) ?? 0;
      viewCounts.set(memtable, count - 1);
      if (count === 1) bytes -= memtable.keptBytes;
    }
  }
  return ending;
}
