/** Keeps what each group hears from the others. Asking takes seconds while a group is down, which must delay no poll. */
import type { GroupsOverview } from '../../../../api/index.ts';
import type { Clock } from '../../../../base/clock.ts';
import { within } from '../../../../base/waits.ts';
import type { GroupView, ListGroups } from '../../../doctor/index.ts';
import type { Cluster } from '../backend.ts';
import { freshWaitMs } from './node-poller.ts';

/** Each request makes a group call all the others. */
const refreshMs = 3000;

type Polled = {
  /** `leaders` are those of all groups when the request was sent. */
  last?: {
    readonly leaders: string;
    readonly at: number;
    readonly overview: GroupsOverview | undefined;
  };
  isAsking?: boolean;
};

export class GroupPoller {
  readonly #cluster: Pick<Cluster, 'listGroups'>;
  readonly #clock: Clock;
  /** By name. */
  readonly #groups = new Map<string, Polled>();

  constructor(cluster: Pick<Cluster, 'listGroups'>, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  /** An overview from before a group lost or gained its leader would contradict `groups`, so it does not count. */
  listFor(groups: readonly GroupView[]): ListGroups {
    const leaders = groups.map(({ view }) => view.leader?.nodeId).join();
    return async (group) => {
      const polled = this.#groups.get(group.name) ?? {};
      this.#groups.set(group.name, polled);
      const { last, isAsking = false } = polled;
      const isDue = last?.leaders !== leaders || this.#clock.monotonic() - last.at >= refreshMs;
      if (isDue && !isAsking)
        await within(this.#clock, freshWaitMs, this.#ask(group, polled, leaders));
      return polled.last?.leaders === leaders ? polled.last.overview : undefined;
    };
  }

  /** Discards the overviews, which are old after a pause in polling. */
  forget(): void {
    this.#groups.clear();
  }

  async #ask(group: GroupView, polled: Polled, leaders: string): Promise<void> {
    polled.isAsking = true;
    const overview = await this.#cluster.listGroups(group).catch(() => undefined);
    polled.last = { leaders, at: this.#clock.monotonic(), overview };
    polled.isAsking = false;
  }
}
