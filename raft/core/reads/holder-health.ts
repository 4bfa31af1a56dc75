/**
 * Decides, for one term, which members keep up well enough to hold a read lease (G-9). Safety does not depend on it: it
 * bounds how long, and how often, writes wait for a slow or unreliable holder.
 */
import type { LogIndex, MonotonicMs, NodeId } from '../../../base/brand.ts';
import type { CoreConfig } from '../config.ts';

/** The leader's log first ended at `index` at the heartbeat at `at`. */
type Mark = { readonly at: MonotonicMs; readonly index: LogIndex };
/** No lease is granted until the member has kept up for `ms` from `since`. */
type Backoff = { readonly ms: number; readonly since: MonotonicMs };

/** A member lags if its acknowledgements trail its heartbeat responses by this fraction of a lease. */
const lagFraction = 1 / 3;
/** The back-off doubles from one election timeout to this many, and is forgotten as long after it has ended. */
const backoffTimeoutsMax = 8;

export class HolderHealth {
  readonly #config: CoreConfig;
  /** Oldest first: at most one per heartbeat of the last lease, and one from before. */
  readonly #marks: Mark[] = [];
  readonly #backoffs = new Map<NodeId, Backoff>();

  constructor(config: CoreConfig) {
    this.#config = config;
  }

  /** Called once per heartbeat interval, with the end of the leader's log. */
  onHeartbeat(index: LogIndex, now: MonotonicMs): void {
    const marks = this.#marks;
    if (marks.at(-1)?.index !== index) marks.push({ at: now, index });
    while ((marks[1]?.at ?? now) < now - this.#config.leaseMs) marks.shift();
    for (const [peer, { ms, since }] of this.#backoffs) {
      if (now > since + ms + this.#backoffMsMax) this.#backoffs.delete(peer);
    }
  }

  /** Returns a time before which the first entry after `matchIndex` was not appended; Infinity if none is known. */
  behindSince(matchIndex: LogIndex): number {
    const missing = this.#marks.find(({ index }) => index > matchIndex);
    if (missing === undefined) return Infinity;
    return missing === this.#marks[0] ? -Infinity : missing.at - this.#config.heartbeatMs;
  }

  /**
   * True if a member that has responded to the round of `respondedTo` lacks much older entries. Comparing with a round
   * instead of the present leaves its distance out.
   */
  isLagging(matchIndex: LogIndex, respondedTo: MonotonicMs): boolean {
    const { leaseMs, heartbeatMs } = this.#config;
    return respondedTo - this.behindSince(matchIndex) > heartbeatMs + lagFraction * leaseMs;
  }

  /** The member lagged or fell silent while it held a lease. */
  onFailure(peer: NodeId, now: MonotonicMs): void {
    const before = this.#backoffs.get(peer)?.ms;
    const ms = before === undefined ? this.#config.electionTimeoutMs : 2 * before;
    this.#backoffs.set(peer, { ms: Math.min(ms, this.#backoffMsMax), since: now });
  }

  /** Restarts a back-off, so that a member that stays slow delays writes only once. */
  onLag(peer: NodeId, now: MonotonicMs): void {
    const backoff = this.#backoffs.get(peer);
    if (backoff !== undefined) this.#backoffs.set(peer, { ms: backoff.ms, since: now });
  }

  isBackingOff(peer: NodeId, now: MonotonicMs): boolean {
    const backoff = this.#backoffs.get(peer);
    return backoff !== undefined && now < backoff.since + backoff.ms;
  }

  get #backoffMsMax(): number {
    return backoffTimeoutsMax * this.#config.electionTimeoutMs;
  }
}
