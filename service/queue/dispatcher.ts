/**
 * Follows this node's leadership, and the consumers that come and go while it leads. A claim records which consumer
 * holds a message, and until when. Claims live in memory and only decide what the leader proposes (N-4).
 *
 *   a message is due         the longest-waiting consumer gets it, with a claim
 *   it is a last attempt     likewise, once a consumer has responded to a ping
 *   it is settled            the claim ends when that log entry is applied, no matter who proposed it
 *   the claim expires        the leader proposes to reject the message
 *   the consumer disconnects likewise, except that it keeps the leases that are in the log, and may resume them
 *   the node disconnects     its consumers keep their claims, and may resume them on another node
 *   the leader changes       consumers report what they hold, and all other messages are redelivered
 *   the database moves       nothing is delivered or rejected while it is frozen; then as after a change of leader
 *
 * An ordered message is handed out only once the log has the length of its lease. A later leader that finds such
 * a lease claims the message for the unknown holder. Renewals need no entry, because that leader starts the lease again.
 * Only its time, its holder or a cancel ends such a lease: a closed connection does not show that the handler has ended.
 *
 * A new leader dispatches nothing until it has applied an entry of its own term, because it may not have applied all
 * acknowledgements before that. It then gives consumers a grace period to report what they hold. Messages of its
 * own term need none, since no earlier leader can have delivered them.
 */
import { asTerm } from '../../base/brand.ts';
import type { Slot, Term } from '../../base/brand.ts';
import type { Timer } from '../../base/clock.ts';
import type { QueueChange } from '../../storage/index.ts';
import { decodeDelivery } from '../../storage/index.ts';
import type {
  ConsumerEnd,
  ConsumerIdentity,
  DispatchHandlers,
  DispatchLink,
} from '../ports/dispatch.ts';
import { Assignment } from './assignment.ts';
import { Claims, isLogged, tickMs } from './claims.ts';
import { DispatchSession } from './dispatch-session.ts';
import type { SessionPorts, StartRequest } from './dispatch-session.ts';
import type { Claim, Consumer, DispatcherDeps, Leadership } from './dispatch-state.ts';
import { inspect } from './inspection.ts';
import { Presence } from './presence.ts';

/** How long an unordered message's claim outlives its node if the message is not known to have reached the client. */
export const unconfirmedGraceMs = 3000;

const disconnected = 'the consumer disconnected';

export class Dispatcher {
  readonly #deps: DispatcherDeps;
  readonly #leadership: Leadership = { term: asTerm(0), frozen: new Set(), inheritedAt: 0 };
  readonly #claims: Claims;
  readonly #assignment: Assignment;
  readonly #sessions = new Set<DispatchSession<Consumer>>();
  #timer: Timer | undefined;
  #isStopped = false;
  readonly #presence: Presence;
  /** The term in which this node led at the last check. It begins to dispatch only when a link needs that. */
  #leading: Term | undefined;

  constructor(deps: DispatcherDeps) {
    this.#deps = deps;
    this.#claims = new Claims(deps, this.#leadership);
    this.#assignment = new Assignment(deps, this.#leadership, this.#claims);
    this.#presence = new Presence(deps.clock);
  }

  get claimCount(): number {
    return this.#claims.byKey.size;
  }

  /** Returns undefined if this node is not the leader or cannot dispatch yet. The caller should retry soon. */
  open(handlers: DispatchHandlers): DispatchLink | undefined {
    this.check();
    if (this.#leadership.term === 0) return undefined;
    const session: DispatchSession<Consumer> = new DispatchSession(handlers, {
      ...this.#ports,
      onClosed: () => this.#sessions.delete(session),
    });
    this.#sessions.add(session);
    return session;
  }

  /** Call when this node may have gained or lost leadership. */
  check(): void {
    const { state, leaderTerm, isEmbedded = false } = this.#deps;
    const leading = this.#isStopped ? undefined : leaderTerm();
    const term = leading !== undefined && state.appliedTerm === leading ? leading : asTerm(0);
    if (leading !== undefined && (leading !== this.#leading || term === 0) && !isEmbedded) {
      this.#presence.onNewLeader();
      this.#presence.onFrozen(this.#findFrozen());
    }
    this.#leading = leading;
    if (term === this.#leadership.term) return;
    this.#reset();
    this.#leadership.term = term;
    if (term === 0) return;
    this.#assignment.begin();
    this.onCatalogChanged();
    this.#tickLater();
  }

  /** Call in the turn of the apply. */
  onCatalogChanged(): void {
    if (this.#leading === undefined) return;
    const frozen = this.#findFrozen();
    this.#presence.onFrozen(frozen);
    if (this.#leadership.term === 0) return;
    const before = this.#leadership.frozen;
    this.#leadership.frozen = frozen;
    this.#leadership.inheritedAt = this.#claims.leaseTime();
    for (const slot of before) if (!frozen.has(slot)) this.#assignment.thaw(slot);
  }

  #findFrozen(): Set<Slot> {
    const { directory, slots } = this.#deps.catalog();
    return new Set(Array.from(directory.frozen, (database) => slots.of(database)));
  }

  onChanged(changes: readonly QueueChange[]): void {
    this.#assignment.onChanged(changes);
  }

  /** Call when a test has moved wall time. Connected consumers keep their claims, since they would have renewed them. */
  onTimeJump(): void {
    const now = this.#deps.clock.wall();
    this.#claims.forfeit(this.#orphanedClaims().filter(({ untilWallMs }) => untilWallMs <= now));
    for (const { feed } of this.#assignment.queues.values()) feed.wake();
  }

  /** Returns the first wall time after `afterMs` at which `onTimeJump` would have an effect, or Infinity. */
  nextDueMs(afterMs: number): number {
    return [
      ...[...this.#assignment.queues.values()].map(({ feed }) => feed.nextDueMs),
      ...this.#orphanedClaims().map(({ untilWallMs }) => untilWallMs),
    ].reduce((first, ms) => (ms > afterMs ? Math.min(first, ms) : first), Infinity);
  }

  #orphanedClaims(): Claim[] {
    return [...this.#claims.orphans].flatMap(({ claims }) => Array.from(claims));
  }

  /** Drops all sessions and claims for good: peers can still connect while the state machine closes. */
  stop(): void {
    this.#isStopped = true;
    this.check();
  }

  #reset(): void {
    this.#timer?.cancel();
    const sessions = [...this.#sessions];
    this.#sessions.clear();
    this.#assignment.clear();
    this.#claims.clear();
    this.#leadership.frozen = new Set();
    for (const session of sessions) session.onStepDown();
  }

  readonly #ports: Omit<SessionPorts<Consumer>, 'onClosed'> = {
    start: (request, handlers) => this.#start(request, handlers),
    grant: (consumer, count) => this.#assignment.grant(consumer, count),
    pong: (consumer, readyCount) => this.#assignment.onPong(consumer, readyCount),
    giveBack: (consumer, deliveries) => this.#giveBack(consumer, deliveries),
    end: (consumer, end) => this.#end(consumer, end),
    orphan: (consumer) => this.#orphan(consumer),
    extend: (slot, deliveries) =>
      this.#claims.extend(slot, deliveries, (delivery) => this.#assignment.inherit(delivery)),
    inspect: (slot, inspection) => {
      const parts = {
        claims: this.#claims,
        assignment: this.#assignment,
        presence: this.#presence,
        leadership: this.#leadership,
      };
      return inspect({ ...this.#deps, ...parts }, slot, inspection);
    },
  };

  #start(request: StartRequest, handlers: DispatchHandlers): Consumer {
    const { consumer: id, slot, topic, claimMs, held, identity, readyCount } = request;
    const { state, isEmbedded = false } = this.#deps;
    const queue = this.#assignment.queueOf(slot, topic);
    const claims = new Set<Claim>();
    // An embedded node is silent whenever its consumers are.
    const acceptsPings = readyCount !== undefined && !isEmbedded;
    const consumer: Consumer = {
      id,
      queue,
      claimMs,
      handlers,
      claims,
      credit: 0,
      identity,
      acceptsPings,
    };
    queue.pings.onStart(consumer, readyCount ?? 0);
    queue.consumers.add(consumer);
    for (const bytes of held) {
      const delivery = decodeDelivery(slot, bytes);
      // Skips settled messages. The first claim wins, unless it belongs to an orphan, which this consumer is resuming.
      if (delivery === undefined || !state.holds(delivery)) continue;
      const claim = this.#claims.byKey.get(delivery.key);
      if (claim === undefined) {
        queue.feed.withhold(delivery.key);
        this.#claims.add(consumer, { leaseMs: state.leaseOf(delivery), ...delivery }, true);
      } else if (claim.consumer === undefined) continue;
      else if (this.#claims.orphans.has(claim.consumer)) this.#claims.renew(claim, consumer);
      else {
        claim.successors = [...(claim.successors ?? []).filter(isConnected), consumer];
        this.#claims.renew(claim, claim.consumer);
      }
    }
    if (identity !== undefined) this.#replaceEarlierCall(consumer, identity, held);
    return consumer;
  }

  /** The client reads only its latest call. So a leased message of an earlier call that it does not hold was lost on the way. */
  #replaceEarlierCall(
    consumer: Consumer,
    { id, callNumber }: ConsumerIdentity,
    held: readonly Uint8Array[],
  ): void {
    const { slot, latestCalls } = consumer.queue;
    const known = latestCalls.get(id);
    const knownNumber = known?.identity?.callNumber ?? callNumber;
    if (knownNumber > callNumber) {
      consumer.isReplaced = true;
      return;
    }
    latestCalls.set(id, consumer);
    // The numbers are equal if a node registers its consumer again.
    if (known === undefined || knownNumber === callNumber) return;
    known.isReplaced = true;
    this.#assignment.grant(known, 0);
    const leased = [...known.claims].filter(isLogged);
    if (leased.length > 0) this.#assignment.free(except(leased, slot, held));
  }

  #end(consumer: Consumer, { given, isMoving }: ConsumerEnd): void {
    const { slot } = consumer.queue;
    this.#passOn(consumer);
    this.#assignment.free(except([...consumer.claims], slot, given));
    for (const claim of consumer.claims) {
      claim.isConfirmed = true;
      claim.error = disconnected;
    }
    const lost = isMoving ? [] : [...consumer.claims].filter((claim) => !isLogged(claim));
    this.#claims.forfeit(lost);
    if (isMoving || consumer.claims.size > 0) this.#orphan(consumer);
    else this.#assignment.leave(consumer);
  }

  #giveBack(consumer: Consumer, deliveries: readonly Uint8Array[]): void {
    const claims = deliveries.flatMap((bytes) => {
      const delivery = decodeDelivery(consumer.queue.slot, bytes);
      const claim = delivery && this.#claims.byKey.get(delivery.key);
      if (claim?.successors?.includes(consumer) === true) {
        // A logged delivery reaches only one client, so no other handler has the message.
        if (
          isLogged(claim) &&
          claim.consumer !== undefined &&
          claim.attempts === delivery?.attempts
        )
          return [claim];
        claim.successors = claim.successors.filter((one) => one !== consumer);
        claim.isGivenBack = true;
      }
      return claim?.consumer === consumer && claim.attempts === delivery?.attempts ? [claim] : [];
    });
    this.#assignment.free(claims);
  }

  /** Gives each claim of a departing consumer to another that holds the same delivery, if there is one. */
  #passOn(consumer: Consumer): void {
    for (const claim of consumer.claims) {
      const successor = claim.successors?.find((one) => one !== consumer && isConnected(one));
      if (successor !== undefined) this.#claims.renew(claim, successor);
      else if (claim.isGivenBack) this.#assignment.free([claim]);
    }
  }

  /** Keeps the claims of a consumer whose client may resume them in another call. */
  #orphan(consumer: Consumer): void {
    this.#presence.expectBack(consumer.queue.name);
    this.#passOn(consumer);
    const until = this.#claims.leaseTime() + unconfirmedGraceMs;
    for (const claim of consumer.claims) {
      if (!claim.isConfirmed && !isLogged(claim)) claim.until = Math.min(claim.until, until);
      claim.error = disconnected;
    }
    consumer.claims = new Set([...consumer.claims].toSorted((a, b) => a.until - b.until));
    if (consumer.claims.size > 0) {
      this.#claims.orphans.add(consumer);
      consumer.queue.orphanCount += 1;
    }
    this.#assignment.leave(consumer);
  }

  #tickLater(): void {
    this.#timer = this.#deps.clock.after(tickMs, () => {
      this.check();
      if (this.#leadership.term === 0) return;
      this.#claims.onTick();
      this.#presence.prune();
      const now = this.#claims.leaseTime();
      for (const { consumers } of this.#assignment.queues.values()) {
        for (const { claims } of consumers) this.#claims.forfeit(expiredOf(claims, now));
      }
      for (const orphan of this.#claims.orphans) {
        this.#claims.forfeit(expiredOf(orphan.claims, now));
        if (orphan.claims.size > 0) continue;
        this.#claims.orphans.delete(orphan);
        orphan.queue.orphanCount -= 1;
        this.#assignment.forget(orphan);
      }
      this.#assignment.onTick();
      this.#tickLater();
    });
  }
}

function isConnected(consumer: Consumer): boolean {
  return consumer.queue.consumers.has(consumer);
}

function except(
  claims: readonly Claim[],
  slot: Slot,
  deliveries: readonly Uint8Array[],
): readonly Claim[] {
  const keys = new Set(deliveries.map((bytes) => decodeDelivery(slot, bytes)?.key));
  return claims.filter(({ key }) => !keys.has(key));
}

function expiredOf(claims: ReadonlySet<Claim>, now: number): readonly Claim[] {
  const expired: Claim[] = [];
  for (const claim of claims) {
    if (claim.until > now) break;
    expired.push(claim);
  }
  return expired;
}
