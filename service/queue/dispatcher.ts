/**
 * Assigns queue messages to consumers while this node leads. A claim records which consumer holds a message, and until
 * when. Claims live in memory and only decide what the leader proposes (N-4).
 *
 *   a message is due         the longest-waiting consumer gets it, with a claim
 *   it is settled            the claim ends when that log entry is applied, no matter who proposed it
 *   the claim expires        the leader proposes to reject the message; likewise if the consumer disconnects
 *   the node disconnects     its consumers keep their claims, and may resume them on another node
 *   the leader changes       consumers report what they hold, and all other messages are redelivered
 *   the database moves       nothing is delivered or rejected while it is frozen; then as after a change of leader
 *
 * A new leader dispatches nothing until it has applied an entry of its own term, because it may not have applied all
 * acknowledgements before that. It then gives consumers a grace period to report what they hold. Messages of its
 * own term need none, since no earlier leader can have delivered them.
 */
import { featureVersions } from '../../api/model/index.ts';
import { asTerm } from '../../base/brand.ts';
import type { LogIndex, Term } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { FairShare } from '../../base/fair-share.ts';
import { Turns } from '../../base/turns.ts';
import type {
  CatalogReads,
  Delivery,
  InternalCommand,
  QueueChange,
  ReadView,
} from '../../storage/index.ts';
import {
  commitIndexOf,
  decodeDelivery,
  decodeQueueKey,
  encodeCommand,
  encodeDelivery,
  queueNameOf,
} from '../../storage/index.ts';
import type {
  Activity,
  ConsumerEnd,
  DispatchHandlers,
  DispatchLink,
  Inspection,
} from '../ports/dispatch.ts';
import { DispatchSession } from './dispatch-session.ts';
import type { SessionPorts, StartRequest } from './dispatch-session.ts';
import { claimsMax } from '../../api/index.ts';
import { QueueFeed } from './feed.ts';
import { Presence } from './presence.ts';
import { endOfBatch } from './rejection-batch.ts';
import type { SizeOfRejection } from './rejection-batch.ts';

/** How often claims are checked for expiry. */
const tickMs = 100;
/** The grace period for consumers to report their deliveries to a new leader. */
const newLeaderGraceMs = 200;
/** The same after a move. It is longer, because the clients themselves subscribe again. */
const moveGraceMs = 600;
/** How long a claim outlives its node if the message is not known to have reached the client. */
export const unconfirmedGraceMs = 3000;
/** The delay before a failed rejection is proposed again. */
const retryMs = 100;
/** A database's dispatch pauses at its share of this many claims. Those of stateless consumers count toward no node's limit. */
const clusterClaimsMax = 5 * claimsMax;
/** Work units, which include what follows the turn: a queue may be read, and a consumer is woken and sends a response. */
const work = { perTurn: 1024, queue: 32, consumer: 32, message: 2 };

const leaseExpired = 'the lease expired';
const disconnected = 'the consumer disconnected';

type Claim = Delivery & {
  readonly database: number;
  /** Undefined while the message's rejection is pending. */
  consumer: Consumer | undefined;
  /** The expiry, in `#leaseTime`. */
  until: number;
  /** The expiry in wall time, for `onTimeJump`. */
  untilWallMs: number;
  /** What the dead letter says if the claim is forfeited. */
  error: string;
  /** The message has reached the client, so only the lease or the consumer ends the claim. */
  isConfirmed: boolean;
  /** Other consumers that report this delivery. A client may leave a silent node before the leader does. */
  successors: readonly Consumer[] | undefined;
  /** A successor has given the message back since the last renewal. */
  isGivenBack: boolean;
};

type Consumer = {
  readonly id: number;
  readonly queue: DispatchedQueue;
  readonly claimMs: number;
  readonly handlers: DispatchHandlers;
  /** Ordered by expiry. */
  claims: Set<Claim>;
  /** How many more messages it accepts. */
  credit: number;
};

type DispatchedQueue = {
  readonly database: number;
  readonly name: string;
  feed: QueueFeed;
  readonly consumers: Set<Consumer>;
  /** The consumers with credit, longest-waiting first. */
  readonly waiting: Set<Consumer>;
  /** Orphans keep the feed open, so that each poll need not scan past all messages in flight. */
  orphanCount: number;
};

export type DispatcherDeps = {
  readonly clock: Clock;
  readonly state: {
    readonly appliedIndex: LogIndex;
    readonly appliedTerm: Term;
    readonly clusterVersion: number;
    /** Log time. */
    readonly now: number;
    readonly openView: () => ReadView;
    readonly holds: (delivery: Delivery) => boolean;
    readonly sizeOfRejection: SizeOfRejection;
  };
  readonly catalog: () => Pick<CatalogReads, 'directory' | 'slots'>;
  /** No consumer outlives this node, so a new leader has none to wait for. */
  readonly isEmbedded?: boolean | undefined;
  /** Returns the current term if this node is the leader. */
  readonly leaderTerm: () => Term | undefined;
  /** Proposes a command that is valid only in `term`. Calls `settle` once, with whether it was applied. */
  readonly propose: (term: Term, command: Uint8Array, settle: (isApplied: boolean) => void) => void;
  /** Reports a damaged state, after which the node must stop. */
  readonly onFailure: (error: unknown) => void;
};

export class Dispatcher {
  readonly #deps: DispatcherDeps;
  /** The term in which it dispatches; 0 while it does not. */
  #term: Term = asTerm(0);
  readonly #sessions = new Set<DispatchSession<Consumer>>();
  readonly #queues = new Map<string, DispatchedQueue>();
  readonly #claims = new Map<string, Claim>();
  #claimShares = new FairShare(clusterClaimsMax);
  /** Consumers that have lost their node and still have claims. */
  readonly #orphans = new Set<Consumer>();
  /** Claims whose rejection has not been proposed yet, by database. */
  readonly #lost = new Map<number, Claim[]>();
  #timer: Timer | undefined;
  #opensAt = 0;
  /** An entry of the latest applied term, at or before its first message. */
  #termStart = { term: asTerm(0), index: Infinity };
  #tickCount = 0;
  #isTurnDue = false;
  #isStopped = false;
  readonly #due = new Turns<DispatchedQueue>();
  /** Queues that wait for a grace period, or for claims to end. Each tick tries them again. */
  readonly #paused = new Set<DispatchedQueue>();
  /** The slots that a move has frozen. */
  #frozen = new Set<number>();
  /** When the grace period ends, for each slot that was frozen until just now. */
  readonly #thawing = new Map<number, number>();
  readonly #presence: Presence;
  /** The term in which this node led at the last check. It begins to dispatch only when a link needs that. */
  #leading: Term | undefined;

  constructor(deps: DispatcherDeps) {
    this.#deps = deps;
    this.#presence = new Presence(deps.clock);
  }

  get claimCount(): number {
    return this.#claims.size;
  }

  /** Returns undefined if this node is not the leader or cannot dispatch yet. The caller should retry soon. */
  open(handlers: DispatchHandlers): DispatchLink | undefined {
    this.check();
    if (this.#term === 0) return undefined;
    const session: DispatchSession<Consumer> = new DispatchSession(handlers, {
      ...this.#ports,
      onClosed: () => this.#sessions.delete(session),
    });
    this.#sessions.add(session);
    return session;
  }

  /** Call when this node may have gained or lost leadership. */
  check(): void {
    const { clock, state, leaderTerm, isEmbedded = false } = this.#deps;
    const leading = this.#isStopped ? undefined : leaderTerm();
    const term = leading !== undefined && state.appliedTerm === leading ? leading : asTerm(0);
    if (leading !== undefined && (leading !== this.#leading || term === 0) && !isEmbedded) {
      this.#presence.onNewLeader();
      this.#presence.onFrozen(this.#findFrozen());
    }
    this.#leading = leading;
    if (term === this.#term) return;
    this.#reset();
    this.#term = term;
    if (term === 0) return;
    this.#opensAt = clock.monotonic() + (isEmbedded ? 0 : newLeaderGraceMs);
    this.onCatalogChanged();
    this.#tickLater();
  }

  /** Call in the turn of the apply. */
  onCatalogChanged(): void {
    if (this.#leading === undefined) return;
    const frozen = this.#findFrozen();
    this.#presence.onFrozen(frozen);
    if (this.#term === 0) return;
    const before = this.#frozen;
    this.#frozen = frozen;
    for (const slot of before) if (!this.#frozen.has(slot)) this.#thaw(slot);
  }

  #findFrozen(): Set<number> {
    const { directory, slots } = this.#deps.catalog();
    const frozen = new Set<number>();
    for (const database of directory.holdings.keys())
      if (directory.isFrozen(database)) frozen.add(slots.of(database));
    return frozen;
  }

  /** While the slot was frozen, its messages changed without a report, and rejections had no effect. */
  #thaw(slot: number): void {
    const { clock, state } = this.#deps;
    this.#thawing.set(slot, clock.monotonic() + moveGraceMs);
    for (const claim of this.#claims.values()) {
      if (claim.database !== slot) continue;
      if (claim.consumer === undefined || !state.holds(claim)) this.#release(claim);
    }
    for (const queue of this.#queues.values()) {
      if (queue.database !== slot) continue;
      queue.feed = queue.feed.reopen();
      this.#serveSoon(queue);
    }
  }

  /** Runs inside apply, so it only records the changes and dispatches later. */
  onChanged(changes: readonly QueueChange[]): void {
    const { appliedTerm: term, appliedIndex: index } = this.#deps.state;
    if (term !== this.#termStart.term) this.#termStart = { term, index };
    if (this.#queues.size + this.#claims.size === 0) return;
    for (const change of changes) {
      const claim = this.#claims.get(change.key);
      if (claim !== undefined && claim.attempts !== change.attempts) this.#release(claim);
      const queue = this.#queues.get(queueNameOf(change.key));
      if (queue === undefined) continue;
      queue.feed.onChanged(change);
      this.#serveSoon(queue);
    }
  }

  /** Call when a test has moved wall time. Connected consumers keep their claims, since they would have renewed them. */
  onTimeJump(): void {
    const now = this.#deps.clock.wall();
    this.#forfeit(this.#orphanedClaims().filter(({ untilWallMs }) => untilWallMs <= now));
    for (const { feed } of this.#queues.values()) feed.wake();
  }

  /** Returns the first wall time after `afterMs` at which `onTimeJump` would have an effect, or Infinity. */
  nextDueMs(afterMs: number): number {
    return [
      ...[...this.#queues.values()].map(({ feed }) => feed.nextDueMs),
      ...this.#orphanedClaims().map(({ untilWallMs }) => untilWallMs),
    ].reduce((first, ms) => (ms > afterMs ? Math.min(first, ms) : first), Infinity);
  }

  #orphanedClaims(): Claim[] {
    return [...this.#orphans].flatMap(({ claims }) => Array.from(claims));
  }

  /** Drops all sessions and claims for good: peers can still connect while the state machine closes. */
  stop(): void {
    this.#isStopped = true;
    this.check();
  }

  #reset(): void {
    // If it dispatches again in this term, it has forgotten what it delivered.
    if (this.#term === this.#termStart.term) this.#termStart.index = Infinity;
    this.#timer?.cancel();
    const sessions = [...this.#sessions];
    this.#sessions.clear();
    for (const { feed } of this.#queues.values()) feed.close();
    this.#queues.clear();
    this.#claims.clear();
    this.#claimShares = new FairShare(clusterClaimsMax);
    this.#orphans.clear();
    this.#lost.clear();
    this.#due.clear();
    this.#frozen.clear();
    this.#thawing.clear();
    this.#paused.clear();
    for (const session of sessions) session.onStepDown();
  }

  readonly #ports: Omit<SessionPorts<Consumer>, 'onClosed'> = {
    start: (request, handlers) => this.#start(request, handlers),
    grant: (consumer, count) => {
      if (count === 0) {
        consumer.credit = 0;
        consumer.queue.waiting.delete(consumer);
        return;
      }
      consumer.credit = Math.min(consumer.credit + count, claimsMax);
      consumer.queue.waiting.add(consumer);
      this.#serveSoon(consumer.queue);
    },
    giveBack: (consumer, deliveries) => this.#giveBack(consumer, deliveries),
    end: (consumer, end) => this.#end(consumer, end),
    orphan: (consumer) => this.#orphan(consumer),
    extend: (database, deliveries) => this.#extend(database, deliveries),
    inspect: (database, inspection) => this.#inspect(database, inspection),
  };

  #start(request: StartRequest, handlers: DispatchHandlers): Consumer {
    const { consumer: id, database, topic, claimMs, held } = request;
    const queue = this.#queueOf(database, topic);
    const consumer: Consumer = { id, queue, claimMs, handlers, claims: new Set(), credit: 0 };
    queue.consumers.add(consumer);
    for (const bytes of held) {
      const delivery = decodeDelivery(database, bytes);
      // Skips settled messages. The first claim wins, unless it belongs to an orphan, which this consumer is resuming.
      if (delivery === undefined || !this.#deps.state.holds(delivery)) continue;
      const claim = this.#claims.get(delivery.key);
      if (claim !== undefined) {
        if (claim.consumer === undefined) continue;
        if (!this.#orphans.has(claim.consumer)) {
          claim.successors = [...(claim.successors ?? []).filter(isConnected), consumer];
          this.#renew(claim, claim.consumer);
          continue;
        }
        claim.consumer.claims.delete(claim);
      }
      queue.feed.withhold(delivery.key);
      this.#claim(consumer, delivery, true);
    }
    return consumer;
  }

  #queueOf(database: number, topic: string): DispatchedQueue {
    const { clock, state, onFailure } = this.#deps;
    const name = queueNameOf({ database, topic });
    const known = this.#queues.get(name);
    if (known !== undefined) return known;
    const feed = new QueueFeed(
      { database, topic },
      {
        clock,
        now: () => Math.max(clock.wall(), state.now),
        openView: state.openView,
        isClaimed: (key) => this.#claims.has(key),
        onReady: () => this.#serveSoon(queue),
        onFailure,
      },
    );
    const queue: DispatchedQueue = {
      database,
      name,
      feed,
      consumers: new Set(),
      waiting: new Set(),
      orphanCount: 0,
    };
    this.#queues.set(name, queue);
    return queue;
  }

  #end(consumer: Consumer, { given, isMoving }: ConsumerEnd): void {
    const { database } = consumer.queue;
    this.#passOn(consumer);
    const keys = new Set(given.map((bytes) => decodeDelivery(database, bytes)?.key));
    this.#free([...consumer.claims].filter(({ key }) => !keys.has(key)));
    if (isMoving) {
      for (const claim of consumer.claims) claim.isConfirmed = true;
      this.#orphan(consumer);
      return;
    }
    for (const claim of consumer.claims) claim.error = disconnected;
    this.#forfeit([...consumer.claims]);
    this.#leave(consumer);
  }

  #giveBack(consumer: Consumer, deliveries: readonly Uint8Array[]): void {
    const claims = deliveries.flatMap((bytes) => {
      const delivery = decodeDelivery(consumer.queue.database, bytes);
      const claim = delivery && this.#claims.get(delivery.key);
      if (claim?.successors?.includes(consumer) === true) {
        claim.successors = claim.successors.filter((one) => one !== consumer);
        claim.isGivenBack = true;
      }
      return claim?.consumer === consumer && claim.attempts === delivery?.attempts ? [claim] : [];
    });
    this.#free(claims);
  }

  /** Gives each claim of a departing consumer to another that holds the same delivery, if there is one. */
  #passOn(consumer: Consumer): void {
    for (const claim of consumer.claims) {
      const successor = claim.successors?.find((one) => one !== consumer && isConnected(one));
      if (successor !== undefined) this.#renew(claim, successor);
      else if (claim.isGivenBack) this.#free([claim]);
    }
  }

  /** Keeps the claims of a consumer whose client may resume them through another node. */
  #orphan(consumer: Consumer): void {
    this.#presence.expectBack(consumer.queue.name);
    this.#passOn(consumer);
    const until = this.#leaseTime() + unconfirmedGraceMs;
    for (const claim of consumer.claims) {
      if (!claim.isConfirmed) claim.until = Math.min(claim.until, until);
      claim.error = disconnected;
    }
    consumer.claims = new Set([...consumer.claims].toSorted((a, b) => a.until - b.until));
    if (consumer.claims.size > 0) {
      this.#orphans.add(consumer);
      consumer.queue.orphanCount += 1;
    }
    this.#leave(consumer);
  }

  #leave(consumer: Consumer): void {
    const { queue } = consumer;
    queue.consumers.delete(consumer);
    queue.waiting.delete(consumer);
    this.#closeIfUnused(queue);
  }

  #closeIfUnused(queue: DispatchedQueue): void {
    if (queue.consumers.size + queue.orphanCount > 0) return;
    queue.feed.close();
    this.#queues.delete(queue.name);
    this.#due.delete(queue.database, queue);
    this.#paused.delete(queue);
  }

  /** Makes these messages available to other consumers. */
  #free(claims: readonly Claim[]): void {
    for (const claim of claims) {
      this.#release(claim);
      const queue = this.#queues.get(queueNameOf(claim.key));
      if (queue === undefined) continue;
      queue.feed.onChanged({ key: claim.key, attempts: claim.attempts });
      this.#serveSoon(queue);
    }
  }

  #extend(database: number, deliveries: readonly Uint8Array[]): readonly number[] {
    const now = this.#leaseTime();
    return deliveries.flatMap((bytes, position) => {
      const delivery = decodeDelivery(database, bytes);
      const claim = delivery && this.#claims.get(delivery.key);
      const consumer = claim?.consumer;
      const isHeld = claim !== undefined && claim.attempts === delivery?.attempts;
      if (!isHeld || consumer === undefined) return [position];
      this.#renew(claim, consumer, now);
      return [];
    });
  }

  #inspect(database: number, { topics, deliveries }: Inspection): Activity {
    const activity: Record<keyof Activity, number[]> = {
      withConsumer: [],
      withoutConsumer: [],
      running: [],
      due: [],
      delayed: [],
    };
    for (const [position, topic] of topics.entries()) {
      const name = queueNameOf({ database, topic });
      const isRegistered = (this.#queues.get(name)?.consumers.size ?? 0) > 0;
      const hasConsumer = isRegistered || this.#presence.hasConsumer(database, name);
      if (hasConsumer !== undefined)
        activity[hasConsumer ? 'withConsumer' : 'withoutConsumer'].push(position);
    }
    for (const [position, bytes] of deliveries.entries()) {
      const delivery = decodeDelivery(database, bytes);
      const state = delivery && this.#stateOf(database, delivery);
      if (state !== undefined) activity[state].push(position);
    }
    return activity;
  }

  /** Returns undefined if the attempt has ended, or a consumer may yet report that it holds the message. */
  #stateOf(database: number, delivery: Delivery): 'running' | 'due' | 'delayed' | undefined {
    const { clock, state } = this.#deps;
    const { key, attempts } = delivery;
    const claim = this.#claims.get(key);
    if (claim !== undefined)
      return claim.attempts === attempts && claim.consumer !== undefined ? 'running' : undefined;
    if (decodeQueueKey(key).deadlineMs > Math.max(clock.wall(), state.now)) return 'delayed';
    const mayBeReported =
      this.#presence.isMoving(database) ||
      (this.#presence.isLeaderNew && !this.#isOfThisTerm(key, database));
    return !mayBeReported && state.holds(delivery) ? 'due' : undefined;
  }

  /** Starts a new lease, held by `consumer`. */
  #renew(claim: Claim, consumer: Consumer, now: number = this.#leaseTime()): void {
    claim.consumer?.claims.delete(claim);
    claim.consumer = consumer;
    claim.until = now + consumer.claimMs;
    claim.untilWallMs = this.#wallExpiryOf(consumer);
    claim.error = leaseExpired;
    claim.isConfirmed = true;
    claim.isGivenBack = false;
    consumer.claims.add(claim);
  }

  #claim(consumer: Consumer, { key, attempts }: Delivery, isConfirmed: boolean): void {
    const until = this.#leaseTime() + consumer.claimMs;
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
    if (!this.#claims.has(key)) this.#claimShares.add(database, 1);
    this.#claims.set(key, claim);
    consumer.claims.add(claim);
  }

  #release(claim: Claim): void {
    claim.consumer?.claims.delete(claim);
    if (this.#claims.delete(claim.key)) this.#claimShares.add(claim.database, -1);
  }

  #serveSoon(queue: DispatchedQueue): void {
    this.#due.add(queue.database, queue);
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
    const { database, waiting, feed } = queue;
    if (this.#frozen.has(database)) return work.queue;
    const isOpen = this.#deps.clock.monotonic() >= this.#opensAt;
    const isAllowed = (key: string): boolean => {
      const isUnheld =
        !this.#thawing.has(database) && (isOpen || this.#isOfThisTerm(key, database));
      if (isUnheld && this.#claimShares.hasRoom(database)) return true;
      this.#paused.add(queue);
      return false;
    };
    const assigned = new Map<Consumer, Uint8Array[]>();
    let done = work.queue;
    for (const consumer of waiting) {
      if (done >= workLeft && assigned.size > 0) {
        this.#serveSoon(queue);
        break;
      }
      const message = feed.take(isAllowed);
      if (message === undefined) break;
      this.#claim(consumer, message, false);
      const deliveries = assigned.get(consumer) ?? [];
      done += deliveries.length === 0 ? work.consumer : work.message;
      deliveries.push(encodeDelivery(message));
      assigned.set(consumer, deliveries);
      consumer.credit -= 1;
      // Moves it to the end of the set, where this loop visits it again.
      waiting.delete(consumer);
      if (consumer.credit > 0) waiting.add(consumer);
    }
    const { appliedIndex } = this.#deps.state;
    for (const [{ id, handlers }, deliveries] of assigned) {
      handlers.onEvent({ kind: 'handOut', consumer: id, deliveries, appliedIndex });
    }
    return done;
  }

  #isOfThisTerm(key: string, slot: number): boolean {
    const { term, index } = this.#termStart;
    const { slots } = this.#deps.catalog();
    const enqueuedAt = commitIndexOf(key) - slots.offsetOf(slots.ownerOf(slot));
    return (
      term === this.#term && enqueuedAt >= index && enqueuedAt <= this.#deps.state.appliedIndex
    );
  }

  /** An embedded node shares its thread with its consumers, so time in which that was blocked does not count. */
  #leaseTime(): number {
    return this.#deps.isEmbedded === true ? this.#tickCount * tickMs : this.#deps.clock.monotonic();
  }

  /** Only an embedded node's time jumps, so a server saves reading the clock. */
  #wallExpiryOf({ claimMs }: Consumer): number {
    return this.#deps.isEmbedded === true ? this.#deps.clock.wall() + claimMs : 0;
  }

  #tickLater(): void {
    this.#timer = this.#deps.clock.after(tickMs, () => {
      this.check();
      if (this.#term === 0) return;
      this.#tickCount += 1;
      this.#presence.prune();
      const now = this.#leaseTime();
      for (const { consumers } of this.#queues.values()) {
        for (const { claims } of consumers) this.#forfeit(expiredOf(claims, now));
      }
      for (const orphan of this.#orphans) {
        this.#forfeit(expiredOf(orphan.claims, now));
        if (orphan.claims.size > 0) continue;
        this.#orphans.delete(orphan);
        orphan.queue.orphanCount -= 1;
        this.#closeIfUnused(orphan.queue);
      }
      for (const [slot, until] of this.#thawing)
        if (until <= this.#deps.clock.monotonic()) this.#thawing.delete(slot);
      for (const queue of this.#paused) this.#serveSoon(queue);
      this.#paused.clear();
      this.#tickLater();
    });
  }

  /** Rejects these messages. They stay claimed until the rejection is applied, so they are not redelivered early. */
  #forfeit(claims: readonly Claim[]): void {
    for (const claim of claims) {
      claim.consumer?.claims.delete(claim);
      claim.consumer = undefined;
      const { database } = claim;
      const lost = this.#lost.get(database);
      if (lost === undefined) this.#lost.set(database, [claim]);
      else lost.push(claim);
    }
    if (claims.length > 0) this.#rejectLost();
  }

  #rejectLost(): void {
    for (const [database, lost] of this.#lost) {
      this.#lost.delete(database);
      this.#reject(database, lost);
    }
  }

  /** Proposes one batch at a time, so that the resulting writes never flood the nodes. */
  #reject(database: number, claims: readonly Claim[], start = 0): void {
    const { clock, propose, state } = this.#deps;
    const term = this.#term;
    const end = endOfBatch(claims, start, state.sizeOfRejection);
    if (end === start || this.#frozen.has(database)) return;
    const batch = claims.slice(start, end);
    const deliveries = batch.map(encodeDelivery);
    const errors =
      state.clusterVersion < featureVersions.queueErrors ? [] : batch.map(({ error }) => error);
    const command: InternalCommand = { kind: 'rejectMessages', term, database, deliveries, errors };
    propose(term, encodeCommand(command), (isApplied) => {
      if (term !== this.#term) return;
      if (isApplied) {
        this.#reject(database, claims, end);
        return;
      }
      clock.after(retryMs, () => {
        if (term !== this.#term) return;
        // A message that was settled meanwhile has no claim.
        const left = claims.slice(start).filter((claim) => this.#claims.get(claim.key) === claim);
        this.#reject(database, left);
      });
    });
  }
}

function isConnected(consumer: Consumer): boolean {
  return consumer.queue.consumers.has(consumer);
}

function expiredOf(claims: ReadonlySet<Claim>, now: number): readonly Claim[] {
  const expired: Claim[] = [];
  for (const claim of claims) {
    if (claim.until > now) break;
    expired.push(claim);
  }
  return expired;
}
