/** Assigns the due messages of each queue to its waiting consumers, in short turns, once no grace period forbids that. */
import { claimsMax } from '../../api/index.ts';
import { asTerm, type Slot } from '../../base/brand.ts';
import { FairQueue } from '../../base/fair-queue.ts';
import type { Delivery, QueueChange } from '../../storage/index.ts';
import { commitIndexOf, decodeQueueKey, encodeDelivery, queueNameOf } from '../../storage/index.ts';
import { isLogged, type Claims } from './claims.ts';
import type {
  Claim,
  Consumer,
  DispatchedQueue,
  DispatcherDeps,
  Leadership,
} from './dispatch-state.ts';
import { QueueFeed, type FoundMessage } from './feed.ts';
import { Pings } from './pings.ts';

/** The grace period for consumers to report their deliveries to a new leader. */
const newLeaderGraceMs = 200;
/** The same after a move. It is longer, because the clients themselves subscribe again. */
const moveGraceMs = 600;
/** Work units, which include what follows the turn: a queue may be read, and a consumer is woken and sends a response. */
const work = { perTurn: 1024, queue: 32, consumer: 32, message: 2 };

export class Assignment {
  readonly #deps: DispatcherDeps;
  readonly #leadership: Readonly<Leadership>;
  readonly #claims: Claims;
  readonly #queues = new Map<string, DispatchedQueue>();
  readonly #due = new FairQueue<DispatchedQueue>();
  #isTurnDue = false;
  /** Queues that wait for a grace period, for claims to end, or for a pong. Each tick tries them again. */
  readonly #paused = new Set<DispatchedQueue>();
  /** Queues whose feeds have passed over a copy's restored messages. They stay open, or each poll would scan those again. */
  readonly #heldBack = new Set<DispatchedQueue>();
  #opensAt = 0;
  /** An entry of the latest applied term, at or before its first message. */
  #termStart = { term: asTerm(0), index: Infinity };
  /** When the grace period ends, for each slot that was frozen until just now. */
  readonly #thawing = new Map<Slot, number>();

  constructor(deps: DispatcherDeps, leadership: Leadership, claims: Claims) {
    this.#deps = deps;
    this.#leadership = leadership;
    this.#claims = claims;
  }

  get queues(): ReadonlyMap<string, DispatchedQueue> {
    return this.#queues;
  }

  /** Starts a new leader's grace period. */
  begin(): void {
    const { clock, isEmbedded = false } = this.#deps;
    this.#opensAt = clock.monotonic() + (isEmbedded ? 0 : newLeaderGraceMs);
  }

  /** Call before the term changes. */
  clear(): void {
    // If this node dispatches again in this term, it has forgotten what it delivered.
    if (this.#leadership.term === this.#termStart.term) this.#termStart.index = Infinity;
    for (const { feed } of this.#queues.values()) feed.close();
    this.#queues.clear();
    this.#due.clear();
    this.#thawing.clear();
    this.#paused.clear();
    this.#heldBack.clear();
  }

  onTick(): void {
    this.#reopenReleased();
    for (const [slot, until] of this.#thawing)
      if (until <= this.#deps.clock.monotonic()) this.#thawing.delete(slot);
    for (const queue of this.#paused) {
      queue.pings.onTick();
      this.#serveSoon(queue);
    }
    this.#paused.clear();
  }

  /** A hold ends with a release, a replacement, a move or a drop. A replacement may also narrow a hold. */
  #reopenReleased(): void {
    for (const queue of this.#heldBack) {
      const hold = this.#deps.state.holdOf(queue.slot);
      if (hold !== undefined && hold.stamp === queue.feed.heldStamp) continue;
      this.#heldBack.delete(queue);
      queue.feed = queue.feed.reopen();
      this.#serveSoon(queue);
      this.#closeIfUnused(queue);
    }
  }

  /** Runs inside apply, so it only records the changes and dispatches later. */
  onChanged(changes: readonly QueueChange[]): void {
    const { appliedTerm: term, appliedIndex: index } = this.#deps.state;
    if (term !== this.#termStart.term) this.#termStart = { term, index };
    if (this.#queues.size + this.#claims.byKey.size === 0) return;
    for (const change of changes) {
      const claim = this.#claims.byKey.get(change.key);
      if (claim !== undefined && claim.attempts !== change.attempts) this.#claims.release(claim);
      const queue = this.#queues.get(queueNameOf(change.key));
      if (queue === undefined) continue;
      queue.feed.onChanged(change);
      this.#serveSoon(queue);
    }
  }

  /** While the slot was frozen, its messages changed without a report, and entries had no effect. Leases are inherited anew. */
  thaw(slot: Slot): void {
    const { clock, state } = this.#deps;
    this.#thawing.set(slot, clock.monotonic() + moveGraceMs);
    for (const claim of this.#claims.byKey.values()) {
      if (claim.slot !== slot) continue;
      if (claim.consumer === undefined || isLogged(claim) || !state.holds(claim))
        this.#claims.release(claim);
    }
    for (const queue of this.#queues.values()) {
      if (queue.slot !== slot) continue;
      queue.feed = queue.feed.reopen();
      this.#serveSoon(queue);
    }
  }

  /** See `QueueFeedDeps`. */
  readonly #now = (): number => Math.max(this.#deps.clock.wall(), this.#deps.state.now);

  queueOf(slot: Slot, topic: string): DispatchedQueue {
    const { clock, state, onFailure } = this.#deps;
    const name = queueNameOf({ slot, topic });
    const known = this.#queues.get(name);
    if (known !== undefined) return known;
    const feed = new QueueFeed(
      { slot, topic },
      {
        clock,
        now: this.#now,
        openView: state.openView,
        isClaimed: (key) => this.#claims.byKey.has(key),
        onHeldBack: () => void this.#heldBack.add(queue),
        onReady: () => this.#serveSoon(queue),
        onFailure,
      },
    );
    const waiting = new Set<Consumer>();
    const queue: DispatchedQueue = {
      slot,
      name,
      feed,
      consumers: new Set(),
      waiting,
      pings: new Pings(waiting),
      latestCalls: new Map(),
      orphanCount: 0,
    };
    this.#queues.set(name, queue);
    return queue;
  }

  grant(consumer: Consumer, count: number): void {
    if (count === 0 || consumer.isReplaced === true) {
      consumer.credit = 0;
      consumer.queue.waiting.delete(consumer);
      return;
    }
    consumer.credit = Math.min(consumer.credit + count, claimsMax);
    consumer.queue.pings.onGrant(consumer);
    this.#wait(consumer);
  }

  onPong(consumer: Consumer, readyCount: number): void {
    consumer.queue.pings.onPong(consumer, readyCount);
    this.#wait(consumer);
  }

  #wait(consumer: Consumer): void {
    const { queue, credit, isLeasing = false } = consumer;
    if (isLeasing || queue.pings.isPending(consumer)) return;
    if (credit > 0) queue.waiting.add(consumer);
    this.#serveSoon(queue);
  }

  leave(consumer: Consumer): void {
    const { queue } = consumer;
    queue.consumers.delete(consumer);
    queue.waiting.delete(consumer);
    queue.pings.onLeft(consumer);
    if (consumer.claims.size === 0) this.forget(consumer);
  }

  /** Call once a consumer has left and has no claims. Closes its queue if that is unused. */
  forget(consumer: Consumer): void {
    const { queue, identity } = consumer;
    if (identity !== undefined && queue.latestCalls.get(identity.id) === consumer)
      queue.latestCalls.delete(identity.id);
    this.#closeIfUnused(queue);
  }

  #closeIfUnused(queue: DispatchedQueue): void {
    if (queue.consumers.size + queue.orphanCount > 0 || this.#heldBack.has(queue)) return;
    queue.feed.close();
    this.#queues.delete(queue.name);
    this.#due.delete(queue.slot, queue, undefined);
    this.#paused.delete(queue);
  }

  /** Makes these messages available to other consumers. */
  free(claims: readonly Claim[]): void {
    this.#claims.endLeases(claims.filter(isLogged));
    for (const claim of claims) {
      if (isLogged(claim)) continue;
      this.#claims.release(claim);
      const queue = this.#queues.get(queueNameOf(claim.key));
      if (queue === undefined) continue;
      const { key, attempts, loggedMs } = claim;
      const isRun = claim.startedMs !== undefined;
      // A claim does not know if its attempt is the last, and a needless ping costs only a round trip.
      queue.feed.onChanged({ key, attempts, leaseMs: loggedMs, isLast: true, isRun });
      this.#serveSoon(queue);
    }
  }

  /** Claims a delivery that has no claim, if the log has a lease for it. */
  inherit({ key, attempts }: Delivery): Claim | undefined {
    const leaseMs = this.#deps.state.leaseOf({ key, attempts }) ?? 0;
    if (leaseMs === 0) return undefined;
    const { slot, topic } = decodeQueueKey(key);
    this.#claims.inherit(this.queueOf(slot, topic), [{ key, attempts, leaseMs }]);
    return this.#claims.byKey.get(key);
  }

  isOfThisTerm(key: string, slot: Slot): boolean {
    const { term, index } = this.#termStart;
    const { slots } = this.#deps.catalog();
    const [database, stamp] = [slots.ownerOf(slot), commitIndexOf(key)];
    return (
      term === this.#leadership.term &&
      stamp >= slots.stampAt(database, index) &&
      stamp <= slots.stampAt(database, this.#deps.state.appliedIndex)
    );
  }

  #serveSoon(queue: DispatchedQueue): void {
    this.#due.add(queue.slot, queue, undefined);
    this.#scheduleTurn();
  }

  #scheduleTurn(): void {
    if (this.#isTurnDue) return;
    this.#isTurnDue = true;
    this.#deps.clock.soon(() => {
      this.#isTurnDue = false;
      this.#due.run(work.perTurn, (queue, workLeft) => this.#serve(queue, workLeft));
      if (!this.#due.isEmpty) this.#scheduleTurn();
    });
  }

  /** Assigns messages round-robin until the messages, the credit or the turn run out. Returns the work done. */
  #serve(queue: DispatchedQueue, workLeft: number): number {
    const { slot, waiting, feed, pings } = queue;
    if (this.#leadership.frozen.has(slot)) {
      pings.expire();
      return work.queue;
    }
    const isOpen = this.#deps.clock.monotonic() >= this.#opensAt;
    const assigned = new Map<Consumer, Claim[]>();
    const leased: FoundMessage[] = [];
    const turns = waiting.values();
    let done = work.queue;
    let end: 'empty' | 'turn' | 'paused' | 'ping' = 'empty';
    while (waiting.size > 0) {
      if (done >= workLeft && assigned.size > 0) {
        end = 'turn';
        break;
      }
      const message = feed.peek();
      if (message === undefined) break;
      const isUnheld = !this.#thawing.has(slot) && (isOpen || this.isOfThisTerm(message.key, slot));
      if (!isUnheld || !this.#claims.hasRoom(slot)) {
        end = 'paused';
        break;
      }
      // One read of the feed bounds these, which count as no work.
      if (message.leaseMs !== undefined && message.leaseMs > 0) {
        leased.push(feed.take(message));
        continue;
      }
      const consumer = message.isLast === true ? pings.findReady() : turns.next().value;
      if (consumer === undefined) {
        end = 'ping';
        break;
      }
      const claims = assigned.get(consumer) ?? [];
      done += claims.length === 0 ? work.consumer : work.message;
      const taken = feed.take(message);
      const started = taken.isRun === true ? { startedMs: this.#now(), ...taken } : taken;
      claims.push(this.#claims.add(consumer, started, false));
      assigned.set(consumer, claims);
      pings.onAssigned(consumer);
      consumer.credit -= 1;
      // Moves it to the end of the set, where `turns` visits it again.
      waiting.delete(consumer);
      if (consumer.credit > 0) waiting.add(consumer);
    }
    if (end === 'turn') this.#serveSoon(queue);
    else if (!feed.isReading) pings.expire();
    if (end === 'paused' || end === 'ping') this.#paused.add(queue);
    if (leased.length > 0) this.#claims.inherit(queue, leased);
    for (const [consumer, claims] of assigned) {
      const ordered = claims.filter((claim) => this.#claims.needsLog(claim));
      if (ordered.length === 0) this.#handOut(consumer, claims);
      else {
        consumer.isLeasing = true;
        waiting.delete(consumer);
        this.#handOut(consumer, []);
        this.#claims.logLeases(consumer, ordered, () => this.#onLeased(consumer, claims));
      }
    }
    // After the hand-outs, so that a pong shows that their handlers have started.
    if (end === 'ping') pings.send(feed.foundCount, this.#deps.state.appliedIndex);
    return done;
  }

  #onLeased(consumer: Consumer, claims: readonly Claim[]): void {
    const { state, isTransferring } = this.#deps;
    consumer.isLeasing = false;
    const held = claims.filter(
      (claim) => consumer.claims.has(claim) && this.#claims.byKey.get(claim.key) === claim,
    );
    const isConnected = consumer.queue.consumers.has(consumer);
    // A node closes its link when the term ends. A message that is lost there would wait for its whole lease.
    const canSend = isConnected && !isTransferring();
    if (!canSend) this.free(held);
    if (!isConnected) return;
    // After the seal of a move, the entry has no effect. `thaw` releases those claims.
    const leased = held.filter(
      (claim) => canSend && (!isLogged(claim) || state.leaseOf(claim) !== 0),
    );
    const credit = consumer.credit + claims.length - leased.length;
    consumer.credit = 0;
    this.grant(consumer, credit);
    if (leased.length > 0) this.#handOut(consumer, leased);
  }

  #handOut({ id, handlers }: Consumer, claims: readonly Claim[]): void {
    const { appliedIndex } = this.#deps.state;
    for (const claim of claims) claim.mayHaveHolder = true;
    const deliveries = claims.map(encodeDelivery);
    handlers.onEvent({ kind: 'handOut', consumer: id, deliveries, appliedIndex });
  }
}
