/** An operator who repeats a change of the placement until the cluster has committed it. */
import type { Placement } from '../../base/region.ts';
import type { PlacementChange } from '../../api/index.ts';
import type { MembershipView } from './membership-view.ts';
import type { Scheduler } from './world/scheduler.ts';

const retryMs = 250;

type OperatorDeps = {
  readonly scheduler: Scheduler;
  readonly view: MembershipView;
  /** Sends the request to the leader, if there is one. */
  readonly send: (change: PlacementChange) => void;
};

export class PlacementOperator {
  wanted: Placement = { leaderRegions: [], readLeaseRegions: [] };
  readonly #deps: OperatorDeps;
  #isWatching = false;

  constructor(deps: OperatorDeps) {
    this.#deps = deps;
  }

  get isCommitted(): boolean {
    const { leaderRegions = [], readLeaseRegions = [] } =
      this.#deps.view.membership.placement ?? {};
    return (
      leaderRegions.join() === this.wanted.leaderRegions.join() &&
      readLeaseRegions.toSorted().join() === this.wanted.readLeaseRegions.toSorted().join()
    );
  }

  set(change: Partial<Placement>): void {
    this.wanted = { ...this.wanted, ...change };
    this.#send();
    if (!this.#isWatching) this.#watch();
  }

  #send(): void {
    if (!this.isCommitted) this.#deps.send({ kind: 'setPlacement', ...this.wanted });
  }

  /** Never ends, because an earlier request may still commit. */
  #watch(): void {
    this.#isWatching = true;
    this.#deps.scheduler.after(retryMs, () => {
      this.#send();
      this.#watch();
    });
  }
}
