/**
 * Watches the cluster for all browsers together. It polls only while somebody looks, and for as long after as the
 * history reaches back, so a console that nobody uses costs the nodes nothing.
 */
import type { Clock, Timer } from '../../../../base/clock.ts';
import { Wakeup } from '../../../../base/waits.ts';
import { examine, viewGroups } from '../../../doctor/index.ts';
import type { Cluster, Controls } from '../backend.ts';
import { describeFailure } from '../errors.ts';
import type { ServerEvent } from '../events.ts';
import { EventLog } from './event-log.ts';
import { GroupPoller } from './group-poller.ts';
import { History, historyMs } from './history.ts';
import { NodePoller } from './node-poller.ts';
import { adviseUnderUp, connecting, overviewOf, overviewOfGroup } from './overview.ts';
import type { ClusterSnapshot, Sample } from './types.ts';

const pollMs = 500;

type MonitorDeps = {
  readonly cluster: Pick<Cluster, 'endpoints' | 'status' | 'listGroups'>;
  readonly controls: Controls | undefined;
  /** The Raft group to show, if there are several. Default: the first. */
  readonly group?: string | undefined;
  readonly clock: Clock;
  /** Stops the polling for good. */
  readonly signal: AbortSignal;
};

export class ClusterMonitor {
  readonly #deps: MonitorDeps;
  readonly #poller: NodePoller;
  readonly #groupPoller: GroupPoller;
  readonly #history = new History();
  readonly #log = new EventLog();
  readonly #changed: Wakeup;
  #snapshot: ClusterSnapshot;
  #groupEndpoints: readonly string[] = [];
  #isPolling = false;
  /** False until the first poll since the polling began. */
  #isCurrent = false;
  #wantedAt = 0;
  #timer: Timer | undefined;

  constructor(deps: MonitorDeps) {
    this.#deps = deps;
    this.#changed = new Wakeup(deps.clock);
    this.#poller = new NodePoller(deps.cluster, deps.clock);
    this.#groupPoller = new GroupPoller(deps.cluster, deps.clock);
    this.#snapshot = { ...connecting, ...this.#now(), events: [] };
    deps.signal.addEventListener('abort', () => {
      this.#timer?.cancel();
      this.#publish(this.#snapshot);
    });
  }

  /** Waits only for the first poll. */
  async snapshot(): Promise<ClusterSnapshot> {
    const { signal } = this.#deps;
    this.#want();
    while (!this.#isCurrent && !signal.aborted) await this.#changed.wait(Infinity, signal);
    return this.#snapshot;
  }

  history(): readonly Sample[] {
    this.#want();
    return this.#history.samples;
  }

  /** Yields the events of /api/cluster/live. A slow reader skips snapshots, but no sample. */
  async *follow(signal: AbortSignal): AsyncGenerator<ServerEvent, void, undefined> {
    const history = this.history();
    let lastSample = history.at(-1);
    yield { event: 'history', data: history };
    while (!signal.aborted && !this.#deps.signal.aborted) {
      this.#want();
      const snapshot = this.#snapshot;
      yield { event: 'snapshot', data: snapshot };
      for (const sample of this.#history.after(lastSample)) {
        lastSample = sample;
        yield { event: 'sample', data: sample };
      }
      if (snapshot === this.#snapshot) await this.#changed.wait(Infinity, signal);
    }
  }

  /** Shows a change of the controls without waiting for the next poll. */
  showControls(): void {
    if (!this.#isCurrent) return;
    const state = { ...this.#snapshot, ...this.#now() };
    this.#log.record(this.#snapshot, state, []);
    this.#publish({ ...state, events: this.#log.events });
  }

  #want(): void {
    this.#wantedAt = this.#deps.clock.monotonic();
    if (this.#isPolling) return;
    this.#isPolling = true;
    void this.#poll();
  }

  async #poll(): Promise<void> {
    const { clock, signal } = this.#deps;
    const startedAt = clock.monotonic();
    const snapshot = await this.#examine(startedAt).catch((error: unknown): ClusterSnapshot => {
      // An unhandled rejection would end `kvorum up`, and its nodes with it.
      const { message } = describeFailure(error, { isWrite: false }).body.error;
      return { ...connecting, ...this.#now(), health: 'unreachable', problem: message, events: [] };
    });
    if (signal.aborted) return;
    this.#isCurrent = true;
    this.#publish(snapshot);
    const waitMs = Math.max(0, startedAt + pollMs - clock.monotonic());
    this.#timer = clock.after(waitMs, () => {
      if (clock.monotonic() - this.#wantedAt < historyMs) void this.#poll();
      else this.#rest();
    });
  }

  async #examine(monotonicMs: number): Promise<ClusterSnapshot> {
    const { endpoints } = this.#deps.cluster;
    // The configured endpoints may all be down while members that they once named are up.
    const members = this.#poller.endpointsOf(this.#snapshot.nodes.map(({ name }) => name));
    const known = this.#groupEndpoints.length > 0 ? this.#groupEndpoints : members;
    const { view: first, groups } = await viewGroups(this.#poller, [
      ...new Set([...endpoints, ...known]),
    ]);
    if (first.members.length > 0) this.#groupEndpoints = groups.flatMap((group) => group.endpoints);
    const shown = groups.find(({ name }) => name === this.#deps.group) ?? groups[0];
    const view = shown?.view ?? first;
    const overview = shown
      ? overviewOfGroup(
          shown,
          await examine({ view: first, groups }, this.#groupPoller.listFor(groups)),
          this.#snapshot,
        )
      : overviewOf(view, this.#snapshot, endpoints);
    const state = { ...overview, ...this.#now() };
    const statuses = view.members.flatMap(({ status }) => status ?? []);
    this.#log.record(this.#isCurrent ? this.#snapshot : undefined, state, statuses);
    this.#history.record(view.members, { atMs: state.atMs, monotonicMs });
    const { controls } = state;
    const findings =
      state.findings?.map((one) => (controls ? adviseUnderUp(one, controls) : one)) ?? null;
    return { ...state, findings, events: this.#log.events };
  }

  #rest(): void {
    this.#isPolling = false;
    this.#isCurrent = false;
    this.#poller.forget();
    this.#groupPoller.forget();
    this.#history.clear();
    this.#snapshot = { ...this.#snapshot, health: 'connecting', problem: null };
  }

  #now(): Pick<ClusterSnapshot, 'atMs' | 'controls'> {
    const { clock, controls } = this.#deps;
    return { atMs: clock.wall(), controls: controls?.state() ?? null };
  }

  #publish(snapshot: ClusterSnapshot): void {
    this.#snapshot = snapshot;
    this.#changed.wake();
  }
}
