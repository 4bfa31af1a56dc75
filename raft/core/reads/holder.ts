/**
 * The holder's side of a read lease; read-lease.ts has the safety argument. It lives as long as one `Follower`, so a new
 * term, a new leader or a restart forgets the lease and every request.
 */
import type { LogIndex, MonotonicMs } from '../../../base/brand.ts';
import type { MessageOf } from '../message.ts';
import type { ReadTicket } from '../ready.ts';
import { applyBacklog } from '../shared.ts';
import type { Shared } from '../shared.ts';
import { mayHoldReadLease } from './read-lease.ts';
import type { ReadLeaseGrant } from './read-lease.ts';

/** `id` stays the same across renewals. */
type Lease = { readonly id: number; readonly until: number; readonly floor: LogIndex };

/** Requests that await their grant, several leases' worth. The oldest are dropped first. */
const requestsMax = 64;
/** A holder gives up its lease before it withholds acknowledgements, or all commits would go at its pace (K-12). */
const backlogMax = 1 / 2;

export class ReadLeaseHolder {
  readonly #shared: Shared;
  /** Send time by stamp, oldest first. */
  readonly #askedAt = new Map<number, MonotonicMs>();
  /** The latest request, until the leader shows that it has seen a release after it. */
  #unreleased: { readonly stamp: number; readonly at: MonotonicMs } | undefined;
  #lease: Lease | undefined;

  constructor(shared: Shared) {
    this.#shared = shared;
  }

  /** The leader may be counting a lease for this node, so its commits would wait if this node stopped now. */
  mayDelayCommits(now: MonotonicMs): boolean {
    return now < (this.#unreleased?.at ?? -Infinity) + this.#shared.config.leaseMs;
  }

  /** When the lease ends, and the reads that wait under it must be failed. */
  get nextDeadline(): number {
    return this.#lease?.until ?? Infinity;
  }

  /** Returns true if the response to `heartbeat`, which carries `stamp`, asks for a lease (G-1). */
  onHeartbeat(heartbeat: MessageOf<'heartbeat'>, stamp: number, now: MonotonicMs): boolean {
    const { readLease, echo } = heartbeat;
    if (readLease !== 'revoked' && this.#isEligible) {
      if (readLease !== undefined) this.#onGrant(readLease);
      this.#ask(stamp, now);
      return true;
    }
    if (this.#unreleased === undefined) return false;
    this.drop();
    const isReleaseSeen = echo !== undefined && echo.stamp > this.#unreleased.stamp;
    if (isReleaseSeen && readLease === undefined) this.#unreleased = undefined;
    return false;
  }

  onTick(now: MonotonicMs): void {
    if (now >= this.nextDeadline) this.#lease = undefined;
  }

  /** Ends the lease, and voids the grants that are still in flight. */
  drop(): void {
    this.#lease = undefined;
    this.#askedAt.clear();
  }

  /** Returns a ticket for the end of the log, which no committed entry lies beyond (G-6). */
  ticket(now: MonotonicMs): ReadTicket | undefined {
    const lease = this.#servingLease(now);
    if (lease === undefined) return undefined;
    const { term, log } = this.#shared.persistence;
    return { kind: 'readLease', term, readIndex: log.last.index, leaseId: lease.id };
  }

  /** True while the lease that gave a ticket lasts. A later one does not vouch for it, as after a pause (G-8, T-4). */
  holds(leaseId: number, now: MonotonicMs): boolean {
    return this.#servingLease(now)?.id === leaseId;
  }

  get #isEligible(): boolean {
    const { nodeId, config, memberships, apply, divergence, shutdown } = this.#shared;
    if (!mayHoldReadLease(memberships.latest.membership, nodeId)) return false;
    if (applyBacklog(this.#shared) > backlogMax) return false;
    return config.leaseEnabled && !apply.isBlocked && !divergence.isDiverged && !shutdown.hasBegun;
  }

  #servingLease(now: MonotonicMs): Lease | undefined {
    const lease = this.#lease;
    if (lease === undefined || now >= lease.until) return undefined;
    return this.#meetsFloor(lease.floor) && !this.#shared.divergence.isDiverged ? lease : undefined;
  }

  /** A log that ends in the leader's term matches the leader's throughout (G-5). */
  #meetsFloor(floor: LogIndex): boolean {
    const { term, log } = this.#shared.persistence;
    return log.last.term === term && log.last.index >= floor;
  }

  #ask(stamp: number, now: MonotonicMs): void {
    this.#unreleased = { stamp, at: now };
    this.#askedAt.set(stamp, now);
    if (this.#askedAt.size <= requestsMax) return;
    const [oldest] = this.#askedAt.keys();
    if (oldest !== undefined) this.#askedAt.delete(oldest);
  }

  #onGrant({ stamp, durationMs, floor }: ReadLeaseGrant): void {
    const askedAt = this.#askedAt.get(stamp);
    if (askedAt === undefined) return;
    const until = askedAt + durationMs * (1 - this.#shared.config.clockDriftMax);
    // A grant that was overtaken by a later one must not shorten the lease.
    if (until <= (this.#lease?.until ?? -Infinity)) return;
    this.#lease = { id: this.#lease?.id ?? this.#shared.nextId(), until, floor };
  }
}
