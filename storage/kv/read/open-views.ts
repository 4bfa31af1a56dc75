/** Tracks the open views of one state, and ends them when they pin too much memory or the state goes away. */
import type { Memtable } from '../memtable/memtable.ts';
import { findViewsToEnd } from '../memtable/pinned-memtables.ts';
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
