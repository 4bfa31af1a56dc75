/** The leader's claims: their leases, each database's share, and the rejection of a message whose claim is lost. */
import { claimsMax } from '../../api/index.ts';
import { featureVersions } from '../../api/model/index.ts';
import { FairShare } from '../../base/fair-share.ts';
import type { Delivery, InternalCommand } from '../../storage/index.ts';
import { decodeDelivery, encodeCommand, encodeDelivery } from '../../storage/index.ts';
import type { Claim, Consumer, DispatcherDeps, Leadership } from './dispatch-state.ts';
import { endOfBatch } from './rejection-batch.ts';

/** How often claims are checked for expiry. */
export const tickMs = 100;
/** The delay before a failed rejection is proposed again. */
const retryMs = 100;
/** A database's dispatch pauses at its share of this many claims. Those of stateless consumers count toward no node's limit. */
const clusterClaimsMax = 5 * claimsMax;
const leaseExpired = 'the lease expired';

export class Claims {
  readonly #deps: DispatcherDeps;
  readonly #leadership: Readonly<Leadership>;
  readonly #byKey = new Map<string, Claim>();
  #shares = new FairShare(clusterClaimsMax);
  #tickCount = 0;

  constructor(deps: DispatcherDeps, leadership: Leadership) {
    this.#deps = deps;
    this.#leadership = leadership;
  }

  get byKey(): ReadonlyMap<string, Claim> {
    return this.#byKey;
  }

  hasRoom(database: number): boolean {
    return this.#shares.hasRoom(database);
  }

  clear(): void {
    this.#byKey.clear();
    this.#shares = new FairShare(clusterClaimsMax);
  }

  onTick(): void {
    this.#tickCount += 1;
  }

  add(consumer: Consumer, { key, attempts }: Delivery, isConfirmed: boolean): void {
    const until = this.leaseTime() + consumer.claimMs;
    const { database } = consumer.queue;
    const claim: Claim = {
      key,
      attempts,
      database,
      consumer,
      until,
      untilWallMs: this.#wallExpiryOf(consumer),
      error: leaseExpired,
      isConfirmed,
      successors: undefined,
      isGivenBack: false,
    };
    // A resumed claim replaces an orphan's.
    if (!this.#byKey.has(key)) this.#shares.add(database, 1);
    this.#byKey.set(key, claim);
    consumer.claims.add(claim);
  }

  /** Starts a new lease, held by `consumer`. */
  renew(claim: Claim, consumer: Consumer, now: number = this.leaseTime()): void {
    claim.consumer?.claims.delete(claim);
    claim.consumer = consumer;
    claim.until = now + consumer.claimMs;
    claim.untilWallMs = this.#wallExpiryOf(consumer);
    claim.error = leaseExpired;
    claim.isConfirmed = true;
    claim.isGivenBack = false;
    consumer.claims.add(claim);
  }

  extend(database: number, deliveries: readonly Uint8Array[]): readonly number[] {
    const now = this.leaseTime();
    return deliveries.flatMap((bytes, position) => {
      const delivery = decodeDelivery(database, bytes);
      const claim = delivery && this.#byKey.get(delivery.key);
      const consumer = claim?.consumer;
      const isHeld = claim !== undefined && claim.attempts === delivery?.attempts;
      if (!isHeld || consumer === undefined) return [position];
      this.renew(claim, consumer, now);
      return [];
    });
  }

  release(claim: Claim): void {
    claim.consumer?.claims.delete(claim);
    if (this.#byKey.delete(claim.key)) this.#shares.add(claim.database, -1);
  }

  /** An embedded node shares its thread with its consumers, so time in which that was blocked does not count. */
  leaseTime(): number {
    return this.#deps.isEmbedded === true ? this.#tickCount * tickMs : this.#deps.clock.monotonic();
  }

  /** Only an embedded node's time jumps, so a server saves reading the clock. */
  #wallExpiryOf({ claimMs }: Consumer): number {
    return this.#deps.isEmbedded === true ? this.#deps.clock.wall() + claimMs : 0;
  }

  /** Rejects these messages. They stay claimed until the rejection is applied, so they are not redelivered early. */
  forfeit(claims: readonly Claim[]): void {
    if (claims.length === 0) return;
    for (const claim of claims) {
      claim.consumer?.claims.delete(claim);
      claim.consumer = undefined;
    }
    for (const database of new Set(claims.map((claim) => claim.database))) {
      const lost = claims.filter((claim) => claim.database === database);
      this.#reject(database, lost);
    }
  }

  /** Proposes one batch at a time, so that the resulting writes never flood the nodes. */
  #reject(database: number, claims: readonly Claim[], start = 0): void {
    const { clock, propose, state } = this.#deps;
    const { term } = this.#leadership;
    const end = endOfBatch(claims, start, state.sizeOfRejection);
    if (end === start || this.#leadership.frozen.has(database)) return;
    const batch = claims.slice(start, end);
    const deliveries = batch.map(encodeDelivery);
    const errors =
      state.clusterVersion < featureVersions.queueErrors ? [] : batch.map(({ error }) => error);
    const command: InternalCommand = { kind: 'rejectMessages', term, database, deliveries, errors };
    propose(term, encodeCommand(command), (isApplied) => {
      if (term !== this.#leadership.term) return;
      if (isApplied) {
        this.#reject(database, claims, end);
        return;
      }
      clock.after(retryMs, () => {
        if (term !== this.#leadership.term) return;
        // A message that was settled meanwhile has no claim.
        const left = claims.slice(start).filter((claim) => this.#byKey.get(claim.key) === claim);
        this.#reject(database, left);
      });
    });
  }
}
