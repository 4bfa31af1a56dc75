/** The leader's claims: their leases, each database's share, and the log entries that store or end a claim. */
import { claimsMax } from '../../api/index.ts';
import type { Slot, Term } from '../../base/brand.ts';
import { FairShare } from '../../base/fair-share.ts';
import { invariant } from '../../base/invariant.ts';
import type { Delivery, InternalCommand } from '../../storage/index.ts';
import { decodeDelivery, encodeCommand, encodeDelivery } from '../../storage/index.ts';
import type { DispatchHandlers } from '../ports/dispatch.ts';
import type {
  Claim,
  Consumer,
  DispatchedQueue,
  DispatcherDeps,
  Leadership,
} from './dispatch-state.ts';
import type { FoundMessage } from './feed.ts';
import { endOfBatch } from './rejection-batch.ts';

/** How often claims are checked for expiry. */
export const tickMs = 100;
/** The delay before a failed entry is proposed again. */
const retryMs = 100;
/** A database's dispatch pauses at its share of this many claims. Those of stateless consumers count toward no node's limit. */
const clusterClaimsMax = 5 * claimsMax;
/** Leases in one log entry, which stores their messages again. */
const leasesMax = 64;
const leaseExpired = 'the lease expired';
const nobody: DispatchHandlers = { onEvent: () => undefined, onEnd: () => undefined };

type Entry = { readonly count: number; readonly command: InternalCommand };

export function isLogged({ loggedMs = 0 }: Claim): boolean {
  return loggedMs > 0;
}

export class Claims {
  /** Consumers that have lost their node or their connection, and still have claims. */
  readonly orphans = new Set<Consumer>();
  readonly #deps: DispatcherDeps;
  readonly #leadership: Readonly<Leadership>;
  readonly #byKey = new Map<string, Claim>();
  /** Claims with a longer lease than the log has: after a resume, or a lease that is not logged yet. */
  readonly #unlogged = new Set<Claim>();
  #shares = new FairShare(clusterClaimsMax);
  #tickCount = 0;

  constructor(deps: DispatcherDeps, leadership: Leadership) {
    this.#deps = deps;
    this.#leadership = leadership;
  }

  get byKey(): ReadonlyMap<string, Claim> {
    return this.#byKey;
  }

  hasRoom(slot: Slot): boolean {
    return this.#shares.hasRoom(slot, 1, undefined);
  }

  clear(): void {
    this.#reportUnused([...this.#byKey.values()]);
    this.#byKey.clear();
    this.#unlogged.clear();
    this.orphans.clear();
    this.#shares = new FairShare(clusterClaimsMax);
  }

  onTick(): void {
    this.#tickCount += 1;
    if (this.#unlogged.size === 0 || !this.#logsLeases) return;
    const holders = new Set(Array.from(this.#unlogged, ({ consumer }) => consumer));
    for (const holder of holders) {
      if (holder === undefined) continue;
      const unlogged = [...holder.claims].filter((claim) => this.#unlogged.has(claim));
      this.logLeases(holder, unlogged, () => undefined);
    }
  }

  /** No consumer outlives an embedded node, so it needs no lease in the log. */
  get #logsLeases(): boolean {
    return this.#deps.isEmbedded !== true;
  }

  /** True if the claim's lease belongs in the log, and is not there yet. */
  needsLog(claim: Claim): boolean {
    return this.#unlogged.has(claim) && this.#logsLeases;
  }

  /** Calls `onDone` once the entries are applied, or cannot be. Does not call it if the term ends first. */
  logLeases(consumer: Consumer, claims: readonly Claim[], onDone: () => void): void {
    for (const claim of claims) {
      claim.loggedMs = consumer.claimMs;
      this.#unlogged.delete(claim);
    }
    this.#propose(claims, (left) => this.#leaseEntry(left, consumer.claimMs), onDone);
  }

  add(consumer: Consumer, message: FoundMessage, isConfirmed: boolean): Claim {
    const { key, attempts, startedMs, leaseMs } = message;
    const until = this.leaseTime() + consumer.claimMs;
    const { slot } = consumer.queue;
    const claim: Claim = {
      key,
      attempts,
      startedMs,
      slot,
      consumer,
      until,
      untilWallMs: this.#wallExpiryOf(consumer),
      error: leaseExpired,
      isConfirmed,
      successors: undefined,
      isGivenBack: false,
      loggedMs: leaseMs,
      isLeaseApplied: leaseMs !== undefined && leaseMs > 0,
      mayHaveHolder: isConfirmed,
      isInherited: false,
    };
    this.#shares.add(slot, 1, undefined);
    this.#byKey.set(key, claim);
    this.#assign(claim, consumer);
    return claim;
  }

  /** Claims messages for the unknown holders of the leases in their records. The leases count from `inheritedAt`. */
  inherit(queue: DispatchedQueue, messages: readonly FoundMessage[]): void {
    const holders = new Map<number, Consumer>();
    for (const message of messages) {
      const claimMs = message.leaseMs ?? 0;
      const holder = holders.get(claimMs) ?? {
        id: 0,
        queue,
        claimMs,
        handlers: nobody,
        claims: new Set(),
        credit: 0,
      };
      holders.set(claimMs, holder);
      const claim = this.add(holder, message, true);
      claim.until = this.#leadership.inheritedAt + claimMs;
      claim.isInherited = true;
      queue.feed.withhold(message.key);
    }
    for (const holder of holders.values()) this.orphans.add(holder);
    queue.orphanCount += holders.size;
  }

  #assign(claim: Claim, consumer: Consumer): void {
    consumer.claims.add(claim);
    if (claim.loggedMs !== undefined && claim.loggedMs < consumer.claimMs)
      this.#unlogged.add(claim);
  }

  /** Starts a new lease, held by `consumer`. */
  renew(claim: Claim, consumer: Consumer, now: number = this.leaseTime()): void {
    invariant(claim.slot === consumer.queue.slot, "a claim passes to another database's consumer");
    claim.consumer?.claims.delete(claim);
    claim.consumer = consumer;
    claim.until = now + consumer.claimMs;
    claim.untilWallMs = this.#wallExpiryOf(consumer);
    claim.error = leaseExpired;
    claim.isConfirmed = true;
    claim.isGivenBack = false;
    claim.isInherited = false;
    this.#unlogged.delete(claim);
    this.#assign(claim, consumer);
  }

  /** `inherit` is asked for a delivery that has no claim. */
  extend(
    slot: Slot,
    deliveries: readonly Uint8Array[],
    inherit: (delivery: Delivery) => Claim | undefined,
  ): readonly number[] {
    const now = this.leaseTime();
    return deliveries.flatMap((bytes, position) => {
      const delivery = decodeDelivery(slot, bytes);
      const claim = delivery && (this.#byKey.get(delivery.key) ?? inherit(delivery));
      const consumer = claim?.consumer;
      const isHeld = claim !== undefined && claim.attempts === delivery?.attempts;
      if (!isHeld || consumer === undefined) return [position];
      this.renew(claim, consumer, now);
      return [];
    });
  }

  release(claim: Claim): void {
    claim.consumer?.claims.delete(claim);
    this.#unlogged.delete(claim);
    if (this.#byKey.delete(claim.key)) this.#shares.add(claim.slot, -1, undefined);
  }

  /** An embedded node shares its thread with its consumers, so time in which that was blocked does not count. */
  leaseTime(): number {
    return this.#deps.isEmbedded === true ? this.#tickCount * tickMs : this.#deps.clock.monotonic();
  }

  /** Only an embedded node's time jumps, so a server saves reading the clock. */
  #wallExpiryOf({ claimMs }: Consumer): number {
    return this.#deps.isEmbedded === true ? this.#deps.clock.wall() + claimMs : 0;
  }

  /** Rejects these messages, except that an inherited lease uses up no attempt. */
  forfeit(claims: readonly Claim[]): void {
    if (claims.length === 0) return;
    this.endLeases(claims.filter(({ isInherited }) => isInherited));
    this.#end(
      claims.filter(({ isInherited }) => !isInherited),
      (left) => this.#rejectionEntry(left),
    );
  }

  /** Takes these leases out of the log, which makes their messages available again. */
  endLeases(claims: readonly Claim[]): void {
    for (const claim of claims) claim.mayHaveHolder = false;
    this.#end(claims, (left) => this.#leaseEntry(left, 0));
  }

  /** The messages stay claimed until the entry is applied, so they are not redelivered early. */
  #end(claims: readonly Claim[], entryOf: (left: readonly Claim[]) => Entry): void {
    for (const claim of claims) {
      claim.consumer?.claims.delete(claim);
      claim.consumer = undefined;
    }
    for (const slot of new Set(claims.map((claim) => claim.slot))) {
      const lost = claims.filter((claim) => claim.slot === slot);
      this.#propose(lost, entryOf, () => undefined);
    }
  }

  #reportUnused(claims: readonly Claim[]): void {
    const { clock, onUnused } = this.#deps;
    const unused = claims.filter((claim) => claim.isLeaseApplied && !claim.mayHaveHolder);
    if (unused.length > 0) clock.soon(() => onUnused(unused));
  }

  #rejectionEntry(claims: readonly Claim[]): Entry {
    const { state } = this.#deps;
    const batch = claims.slice(0, endOfBatch(claims, 0, state.sizeOfRejection));
    const errors = batch.map(({ error }) => error);
    return {
      count: batch.length,
      command: { kind: 'rejectMessages', errors, ...this.#name(batch) },
    };
  }

  #leaseEntry(claims: readonly Claim[], leaseMs: number): Entry {
    const batch = claims.slice(0, leasesMax);
    return {
      count: batch.length,
      command: { kind: 'leaseMessages', leaseMs, ...this.#name(batch) },
    };
  }

  #name(batch: readonly Claim[]): { term: Term; slot: Slot; deliveries: Uint8Array[] } {
    const { term } = this.#leadership;
    const slot = batch[0]?.slot;
    invariant(slot !== undefined, 'an entry without claims would be proposed forever');
    // A delivery omits its slot, so it would name a message of the first claim's database.
    invariant(
      batch.every((claim) => claim.slot === slot),
      'an entry has claims of two databases',
    );
    return { term, slot, deliveries: batch.map(encodeDelivery) };
  }

  /** Proposes one entry at a time for the claims of one database, so that the resulting writes never flood the nodes. */
  #propose(
    claims: readonly Claim[],
    entryOf: (left: readonly Claim[]) => Entry,
    onDone: () => void,
  ): void {
    const { clock, propose } = this.#deps;
    const { term, frozen } = this.#leadership;
    // A message that was settled meanwhile has no claim.
    const left = claims.filter((claim) => this.#byKey.get(claim.key) === claim);
    if (left[0] === undefined || frozen.has(left[0].slot)) {
      onDone();
      return;
    }
    const { count, command } = entryOf(left);
    const continueAt = (start: number): void => {
      if (term === this.#leadership.term) this.#propose(left.slice(start), entryOf, onDone);
    };
    propose(term, encodeCommand(command), (isApplied) => {
      if (isApplied && command.kind === 'leaseMessages' && command.leaseMs > 0) {
        const batch = left.slice(0, count);
        for (const claim of batch) claim.isLeaseApplied = true;
        if (term !== this.#leadership.term) this.#reportUnused(batch);
      }
      if (isApplied) continueAt(count);
      else if (term === this.#leadership.term) clock.after(retryMs, () => continueAt(0));
    });
  }
}
