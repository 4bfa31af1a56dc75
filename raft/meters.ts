/** What a Raft node counts and times for the metrics. Nothing here influences the node. */
import type { LogIndex, MonotonicMs } from '../base/brand.ts';
import { Histogram } from '../base/metrics.ts';
import type { CoreEvent, Ready } from './core/ready.ts';

export class RaftMeters {
  /** On the leader, per batch: from appending it until it can be applied. */
  readonly commit = new Histogram();
  /** Per batch that the state machine applied. */
  readonly apply = new Histogram();
  /** Elections in which this node was a candidate. Pre-votes do not count. */
  elections = 0;
  /** Terms in which this node learned of a leader. */
  leaderChanges = 0;
  snapshotsInstalled = 0;
  #leaderTerm = 0;
  /** Oldest first. Bounded by the core's limits on uncommitted and unapplied entries (K-5). */
  #appended: { readonly lastIndex: LogIndex; readonly at: MonotonicMs }[] = [];

  onReady(
    { events, write, apply }: Pick<Ready, 'events' | 'write' | 'apply'>,
    isLeader: boolean,
    now: MonotonicMs,
  ): void {
    for (const event of events) this.#onEvent(event);
    if (!isLeader) return;
    const appended = write?.entries.at(-1);
    if (appended !== undefined) this.#appended.push({ lastIndex: appended.index, at: now });
    const committed = apply.at(-1)?.index ?? 0;
    for (let batch = this.#appended[0]; batch !== undefined; batch = this.#appended[0]) {
      if (batch.lastIndex > committed) break;
      this.commit.observe(now - batch.at);
      this.#appended.shift();
    }
  }

  #onEvent(event: CoreEvent): void {
    if (event.kind === 'roleChanged') {
      this.#appended = [];
      if (event.role === 'candidate') this.elections += 1;
    } else if (event.kind === 'leaderChanged') {
      // A node that lost contact may find the same leader again.
      if (event.leader === undefined || event.term === this.#leaderTerm) return;
      this.#leaderTerm = event.term;
      this.leaderChanges += 1;
    } else if (event.kind === 'snapshotInstalled') {
      this.snapshotsInstalled += 1;
    }
  }
}
