/**
 * Tracks the open views of one state, and ends them when the state goes away or they pin too much memory: memtables
 * that are already checkpointed. Slow readers can pin more with each checkpoint, so they lose their views before the
 * node runs out of memory. An age limit would not bound memory under heavy writes.
 */
import type { Memtable } from '../memtable/memtable.ts';
import type { StateView, ViewSource } from './reader.ts';
import { openStateView } from './reader.ts';

export class OpenViews {
  /** Oldest first. */
  readonly #views = new Set<StateView>();
  /** Views from which snapshots are sent, with the release of their files. */
  readonly #forPeers = new Map<StateView, (() => void) | undefined>();

  /** Returns true if an open view references the memtable. */
  pins(memtable: Memtable): boolean {
    for (const view of this.#views) if (view.memtables.includes(memtable)) return true;
    return false;
  }

  get hasViewForPeer(): boolean {
    return this.#forPeers.size > 0;
  }

  open(source: ViewSource): StateView {
    const view: StateView = openStateView(source, () => this.#forget(view));
    this.#views.add(view);
    return view;
  }

  /** Opens a view that is evicted last, because a snapshot transfer is expensive to restart. */
  openForPeer(source: ViewSource, releaseFiles?: () => void): StateView {
    const view = this.open(source);
    this.#forPeers.set(view, releaseFiles);
    return view;
  }

  /** Ends views until the rest pin at most `bytesMax` besides `current`. Returns how many it ended. */
  endOldest(bounds: { readonly current: readonly Memtable[]; readonly bytesMax: number }): number {
    const isLast = (view: StateView): boolean => this.#forPeers.has(view);
    const views = [...this.#views].toSorted(
      (a, b) => Number(isLast(a)) - Number(isLast(b)) || lastUseOf(a) - lastUseOf(b),
    );
    const ending = findViewsToEnd(views, bounds);
    for (const view of ending) {
      view.end('the view was read too slowly and was closed to free memory');
      this.#forget(view);
    }
    return ending.length;
  }

  endAll(reason: string): void {
    for (const view of this.#views) {
      view.end(reason);
      this.#forget(view);
    }
  }

  #forget(view: StateView): void {
    this.#views.delete(view);
    this.#forPeers.get(view)?.();
    this.#forPeers.delete(view);
  }
}

function lastUseOf({ idleSince }: StateView): number {
  return idleSince ?? Number.MAX_SAFE_INTEGER;
}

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
