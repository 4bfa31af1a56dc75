/**
 * Manages the queue consumers connected to this node, and their link to the leader, which may be this node. After a
 * leader change it re-registers them with their deliveries, so clients notice nothing.
 *
 * A delivery ends when this node applies its settlement (`QueueChanges`), regardless of who settled it.
 */
import { Backoff } from '../../base/backoff.ts';
import { asMonotonicMs } from '../../base/brand.ts';
import type { DatabaseNumber, MonotonicMs, NodeId, Slot, Term } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { ignoreFailure } from '../../base/errors.ts';
import { FairShare } from '../../base/fair-share.ts';
import { SetMap } from '../../base/set-map.ts';
import { ChangeCursor } from '../../storage/index.ts';
import type {
  CatalogReads,
  ChangeSource,
  Delivery,
  QueueChange,
  QueueChanges,
} from '../../storage/index.ts';
import {
  decodeDelivery,
  decodeQueueKey,
  encodeDelivery,
  isUnderRepair,
  Miss,
  queueNameOf,
  ViewEndedError,
} from '../../storage/index.ts';
import type {
  Activity,
  DispatchEvent,
  DispatchHandlers,
  DispatchLink,
  DispatchRequest,
  Inspection,
} from '../ports/dispatch.ts';
import type { Gateway } from '../ports/gateway.ts';
import { NoLeaderError, OverloadedError, StoppingError, queueLimits } from '../../api/index.ts';
import { AckBatcher } from './ack-batcher.ts';
import { QueueConsumer } from './consumer.ts';
import type { ConsumerOptions } from './consumer.ts';
import { unconfirmedGraceMs, type Dispatcher } from './dispatcher.ts';

/** The delay before reconnecting to a leader that did not accept the link. It doubles while links keep ending. */
const retryMs = { first: 50, max: 400 };
/** The timeout of one wait for a message's entry to be applied. The wait is then repeated. */
const applyMsMax = 10_000;
/** How long a listing waits for the leader's knowledge of consumers. */
const inspectMsMax = 2000;
/** How long the return of unused leases waits for a leader. */
const returnMsMax = 10_000;

export type QueueHubDeps = {
  readonly clock: Clock;
  readonly gateway: Pick<Gateway, 'whenApplied' | 'state'>;
  readonly changes: Pick<QueueChanges, 'listen'>;
  readonly holds: (delivery: Delivery) => boolean;
  /** See `leaseOfMessage`. Undefined for a stale delivery too. */
  readonly leaseOf: (delivery: Delivery) => number | undefined;
  /** This node's dispatcher. */
  readonly dispatcher: Pick<
    Dispatcher,
    'open' | 'check' | 'onChanged' | 'onCatalogChanged' | 'stop'
  >;
  /** Opens a link to another node, if that is possible. */
  readonly connect: (leader: NodeId, handlers: DispatchHandlers) => DispatchLink | undefined;
  readonly leadership: () => {
    readonly role: string;
    readonly term: Term;
    readonly leader: NodeId | undefined;
  };
  readonly catalog: () => ChangeSource & Pick<CatalogReads, 'slots'>;
};

type HandOut = Extract<DispatchEvent, { readonly kind: 'handOut' }>;
type Extend = Extract<DispatchRequest, { readonly kind: 'extend' }>;
type Extended = Extract<DispatchEvent, { readonly kind: 'extended' }>;

type Extension = {
  readonly request: Extend;
  readonly settle: (response: Extended | undefined) => void;
};

export class QueueHub {
  readonly acks: AckBatcher;
  readonly #deps: QueueHubDeps;
  readonly #consumers = new Map<number, QueueConsumer>();
  /** A consumer names a slot, and the catalog's changes name the database that owns the slot. */
  readonly #owners = new Map<QueueConsumer, number>();
  readonly #byDatabase = new SetMap<DatabaseNumber, QueueConsumer>();
  /** By message key. A message has one holder, or briefly two after a leader change. */
  readonly #holders = new Map<string, Set<QueueConsumer>>();
  /** By consumer, while the first of these waits for the disk. The credit of the consumer bounds them. */
  readonly #coldHandOuts = new Map<number, (readonly [HandOut, from: object])[]>();
  readonly #extensions = new Map<number, Extension>();
  readonly #consumerShares = new FairShare(queueLimits.consumersMax);
  /** Counts each consumer's `inFlightMax`. */
  readonly #claimShares = new FairShare(queueLimits.claimsMax);
  readonly #extensionShares = new FairShare(queueLimits.consumersMax);
  #nextId = 1;
  #link: { readonly term: Term; readonly link: DispatchLink } | undefined;
  #retry: Timer | undefined;
  readonly #backoff = new Backoff(retryMs);
  readonly #catalogCursor = new ChangeCursor();
  #isStopped = false;
  /** On the monotonic clock; undefined while this node knows a leader. */
  #leaderlessSince: number | undefined;
  #leaderlessTimer: Timer | undefined;

  constructor(deps: QueueHubDeps) {
    this.#deps = deps;
    this.acks = new AckBatcher(deps.clock);
    this.#leaderlessSince = deps.clock.monotonic();
    this.#catalogCursor.take(deps.catalog());
    deps.changes.listen({
      onChanged: (changes) => this.#onChanged(changes),
      onReplaced: () => this.#onReplaced(),
    });
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** True if this node has been leaderless for so long that its consumers should fail over. */
  get shouldFailOver(): boolean {
    const since = this.#leaderlessSince ?? Infinity;
    return this.#deps.clock.monotonic() - since >= queueLimits.leaderlessMsMax;
  }

  get load(): { readonly consumers: number; readonly messages: number } {
    return { consumers: this.#consumers.size, messages: this.#holders.size };
  }

  consumerCountOf(database: DatabaseNumber): number {
    return this.#byDatabase.of(database).size;
  }

  get databases(): Iterable<number> {
    return new Set(this.#owners.values());
  }

  /** Adds a consumer, which the caller must pass to `end`. Throws `StoppingError` or `OverloadedError`. */
  begin(options: ConsumerOptions): QueueConsumer {
    if (this.#isStopped) throw new StoppingError();
    const { slot, inFlightMax } = options;
    if (
      !this.#consumerShares.hasRoom(slot, 1, undefined) ||
      !this.#claimShares.hasRoom(slot, inFlightMax, undefined)
    ) {
      throw new OverloadedError(
        `too many consumers on this node: this database is at its share of ${queueLimits.consumersMax}, with ${queueLimits.claimsMax} messages in flight in total`,
      );
    }
    const consumer = new QueueConsumer(this.#nextId, options);
    this.#nextId += 1;
    this.#count(options, 1);
    this.#consumers.set(consumer.id, consumer);
    const owner = this.#deps.catalog().slots.ownerOf(slot);
    this.#owners.set(consumer, owner);
    this.#byDatabase.add(owner, consumer);
    consumer.resume(this.#deps.holds);
    for (const key of consumer.keys) this.#hold(consumer, key);
    if (this.#link === undefined) this.#connect(consumer);
    else this.#link.link.send(consumer.register(true));
    return consumer;
  }

  /**
   * Removes a consumer and rejects its unsettled deliveries, unless its client may resume elsewhere (`isMoving`). Leases
   * in the log go on, unless the client has said that it leaves (`hasLeft`). Idempotent.
   */
  end(consumer: QueueConsumer, isMoving: boolean, hasLeft = false): void {
    const owner = this.#owners.get(consumer);
    if (owner === undefined) return;
    this.#owners.delete(consumer);
    this.#consumers.delete(consumer.id);
    this.#byDatabase.delete(owner, consumer);
    this.acks.flush(consumer.options.slot);
    this.#count(consumer.options, -1);
    for (const key of consumer.keys) this.#release(consumer, key);
    const isLeased = (bytes: Uint8Array): boolean => {
      const delivery = decodeDelivery(consumer.options.slot, bytes);
      return delivery !== undefined && this.#isLeased(delivery);
    };
    const given = hasLeft ? consumer.given.filter((bytes) => !isLeased(bytes)) : consumer.given;
    this.#send([{ kind: 'end', consumer: consumer.id, given, isMoving }]);
  }

  /** Requests `count` more messages; 0 cancels all earlier requests. */
  want(consumer: QueueConsumer, count: number): void {
    if (count > 0) {
      this.#send(consumer.want(count));
      return;
    }
    const unread = consumer.cancelRequests();
    this.#send([{ kind: 'grant', consumer: consumer.id, count: 0 }]);
    this.#giveBack(consumer, unread);
  }

  /** Responds to the consumer's `ping`, if there is one. */
  pong(consumer: QueueConsumer): void {
    this.#send(consumer.takePong());
  }

  /** Returns unprocessed deliveries to the leader, for other consumers. */
  giveBack(consumer: QueueConsumer, deliveries: readonly Uint8Array[]): void {
    const { slot } = consumer.options;
    const known = deliveries.flatMap((bytes) => decodeDelivery(slot, bytes) ?? []);
    this.#giveBack(consumer, consumer.drop(known));
    this.#send(consumer.takeGrant());
  }

  /** Reports that these deliveries were sent to the client, so that their leases outlive this node. */
  confirm({ options }: QueueConsumer, deliveries: readonly Uint8Array[]): void {
    if (options.claimMs <= unconfirmedGraceMs) return;
    // No extension has the number 0, so the response is ignored.
    this.#send([{ kind: 'extend', request: 0, slot: options.slot, deliveries }]);
  }

  /** Asks the leader to end leases whose messages reached no client. If that fails, the leases run out. */
  returnLeases(unused: readonly Delivery[]): void {
    if (this.#isStopped) return;
    const byQueue = new SetMap<string, Delivery>();
    const leased = unused.filter((delivery) => this.#isLeased(delivery));
    for (const delivery of leased) byQueue.add(queueNameOf(delivery.key), delivery);
    for (const name of new Set(leased.map(({ key }) => queueNameOf(key))))
      void this.#returnLeases([...byQueue.of(name)]).catch(ignoreFailure);
  }

  #isLeased(delivery: Delivery): boolean {
    return (this.#deps.leaseOf(delivery) ?? 0) > 0;
  }

  /** Resumes the deliveries of one queue like a consumer, and gives them back once a leader knows that. */
  async #returnLeases(deliveries: readonly Delivery[]): Promise<void> {
    const { slot, topic } = decodeQueueKey(deliveries[0]?.key ?? '');
    const held = deliveries.map(encodeDelivery);
    const consumer = this.begin({
      slot,
      topic,
      inFlightMax: held.length,
      claimMs: returnMsMax,
      wanted: 0,
      held,
      onUpdate: () => undefined,
    });
    const deadline = asMonotonicMs(this.#deps.clock.monotonic() + returnMsMax);
    if (await this.#ask({ slot, deliveries: [] }, deadline)) this.giveBack(consumer, held);
    this.end(consumer, true);
  }

  /** False also if this node does not have one of the messages yet. */
  areUnordered(slot: Slot, deliveries: readonly Uint8Array[]): boolean {
    const { holds, leaseOf } = this.#deps;
    return deliveries.every((bytes) => {
      const delivery = decodeDelivery(slot, bytes);
      return delivery === undefined || (holds(delivery) && leaseOf(delivery) === undefined);
    });
  }

  /** Renews the claims on these deliveries. Returns the positions of those without one. Throws `NoLeaderError`. */
  async extend(
    slot: Slot,
    deliveries: readonly Uint8Array[],
    deadline: MonotonicMs,
  ): Promise<readonly number[]> {
    if (!this.#extensionShares.hasRoom(slot, 1, undefined)) {
      throw new OverloadedError(
        'too many extensions are waiting for the leader: this database is at its share',
      );
    }
    const response = await this.#ask({ slot, deliveries }, deadline);
    if (response === undefined) throw this.#isStopped ? new StoppingError() : new NoLeaderError();
    return response.failed;
  }

  /** Returns undefined if the leader cannot say in time. Leaves the caller half of the time until `deadline`. */
  async inspect(
    slot: Slot,
    inspection: Inspection,
    deadline: MonotonicMs,
  ): Promise<Activity | undefined> {
    if (this.#isStopped || !this.#extensionShares.hasRoom(slot, 1, undefined)) return undefined;
    const now = this.#deps.clock.monotonic();
    const until = asMonotonicMs(now + Math.min(inspectMsMax, (deadline - now) / 2));
    return (await this.#ask({ slot, deliveries: [], inspection }, until))?.activity;
  }

  /** Repeats the request on each new link. Resolves with undefined at the deadline, or when this node stops. */
  #ask(
    fields: Omit<Extend, 'kind' | 'request'>,
    deadline: MonotonicMs,
  ): Promise<Extended | undefined> {
    const { clock } = this.#deps;
    const { slot } = fields;
    const id = this.#nextId;
    this.#nextId += 1;
    const request: Extend = { kind: 'extend', request: id, ...fields };
    return new Promise((resolve) => {
      const timer = clock.after(Math.max(0, deadline - clock.monotonic()), () => settle(undefined));
      const settle = (response: Extended | undefined): void => {
        timer.cancel();
        if (this.#extensions.delete(id)) this.#extensionShares.add(slot, -1, undefined);
        resolve(response);
      };
      this.#extensions.set(id, { request, settle });
      this.#extensionShares.add(slot, 1, undefined);
      if (this.#link === undefined) this.#connect();
      else this.#link.link.send([request]);
    });
  }

  /** Call after each apply. Cheap unless the catalog has changed. */
  onApplied(): void {
    const changed = this.#catalogCursor.take(this.#deps.catalog());
    if (changed?.size === 0) return;
    this.#deps.dispatcher.onCatalogChanged();
    if (changed === undefined) this.#wakeAll();
    for (const database of changed ?? [])
      for (const { options } of this.#byDatabase.of(database)) options.onUpdate();
  }

  /** Call when this node's role or leader may have changed, or a node has diverged. */
  onEvent(): void {
    this.#backoff.reset();
    this.#deps.dispatcher.check();
    if (this.#link !== undefined && this.#link.term !== this.#deps.leadership().term) {
      const { link } = this.#link;
      this.#link = undefined;
      link.close();
    }
    if (this.#link === undefined) this.#connect();
    this.#trackLeader();
    this.#wakeAll();
  }

  /** Notifies all consumers that this node is stopping. Idempotent. */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#retry?.cancel();
    this.#leaderlessTimer?.cancel();
    for (const { settle } of this.#extensions.values()) settle(undefined);
    this.#wakeAll();
  }

  /** Closes the link and the dispatcher. Call once no consumer is being served. */
  close(): void {
    this.stop();
    this.#link?.link.close();
    this.#link = undefined;
    this.#deps.dispatcher.stop();
  }

  /** Counts a consumer in, or with -1 out. */
  #count({ slot, inFlightMax }: ConsumerOptions, sign: 1 | -1): void {
    this.#consumerShares.add(slot, sign, undefined);
    this.#claimShares.add(slot, sign * inFlightMax, undefined);
  }

  #trackLeader(): void {
    const { clock, leadership } = this.#deps;
    if (leadership().leader !== undefined) {
      this.#leaderlessSince = undefined;
      this.#leaderlessTimer?.cancel();
      this.#leaderlessTimer = undefined;
      return;
    }
    this.#leaderlessSince ??= clock.monotonic();
    this.#leaderlessTimer ??= clock.after(queueLimits.leaderlessMsMax, () => this.#wakeAll());
  }

  #wakeAll(): void {
    for (const { options } of this.#consumers.values()) options.onUpdate();
  }

  #connect(begun?: QueueConsumer): void {
    const isWanted = this.#consumers.size + this.#extensions.size > 0;
    if (this.#isStopped || this.#link !== undefined || !isWanted) return;
    const { connect, dispatcher, leadership } = this.#deps;
    const { role, term, leader } = leadership();
    const handlers: DispatchHandlers = {
      onEvent: (event) => this.#onDispatched(event, opened),
      onEnd: () => {
        if (this.#link !== opened) return;
        this.#link = undefined;
        this.#connectLater();
        this.#backoff.next();
      },
    };
    const link =
      role === 'leader'
        ? dispatcher.open(handlers)
        : leader === undefined
          ? undefined
          : connect(leader, handlers);
    if (link === undefined) {
      this.#connectLater();
      return;
    }
    const opened = { term, link };
    this.#link = opened;
    link.send([...this.#consumers.values()].flatMap((one) => one.register(one === begun)));
    for (const { request } of this.#extensions.values()) link.send([request]);
  }

  #connectLater(): void {
    this.#retry?.cancel();
    this.#retry = this.#deps.clock.after(this.#backoff.ms, () => this.#connect());
  }

  #onDispatched(event: DispatchEvent, from: object): void {
    this.#backoff.reset();
    if (event.kind === 'extended') {
      this.#extensions.get(event.request)?.settle(event);
      return;
    }
    this.#acceptWhenApplied(event, from);
  }

  /** Waits without a limit: the leader considers the message delivered until its claim expires. */
  #acceptWhenApplied(event: HandOut, from: object): void {
    const { gateway, clock } = this.#deps;
    if (gateway.state.appliedIndex >= event.appliedIndex) {
      this.#acceptWhenCached(event, from);
      return;
    }
    const deadline = asMonotonicMs(clock.monotonic() + applyMsMax);
    const slot = this.#consumers.get(event.consumer)?.options.slot;
    gateway.whenApplied(event.appliedIndex, { deadline }).then(
      () => {
        // A new leader has no such claim, and dispatches the message again.
        if (this.#link === from) this.#acceptWhenApplied(event, from);
        else if (slot !== undefined)
          this.returnLeases(event.deliveries.flatMap((bytes) => decodeDelivery(slot, bytes) ?? []));
      },
      // The node is stopping.
      () => undefined,
    );
  }

  /** A backlog may be on disk. Once its messages are fetched, direct lookups find them in a cache (D-9). */
  #acceptWhenCached(event: HandOut, from: object): void {
    const consumer = this.#consumers.get(event.consumer);
    // The consumer has ended, and the leader is being notified.
    if (consumer === undefined) return;
    const earlier = this.#coldHandOuts.get(consumer.id);
    earlier?.push([event, from]);
    if (earlier !== undefined) return;
    let found: Miss | (Delivery | undefined)[];
    try {
      found = this.#deps.gateway.state.attempt(() =>
        event.deliveries.map((bytes) => this.#find(consumer, bytes)),
      );
    } catch (error) {
      if (!isUnderRepair(error)) throw error;
      // A repair that fails stops the node.
      void error.repair.then((isRepaired) => {
        if (isRepaired && this.#link === from) this.#acceptWhenCached(event, from);
      });
      return;
    }
    if (!(found instanceof Miss)) {
      this.#accept(consumer, event, found);
      return;
    }
    const waiting = [[event, from] as const];
    this.#coldHandOuts.set(consumer.id, waiting);
    const again = (): void => {
      this.#coldHandOuts.delete(consumer.id);
      for (const [each, link] of waiting)
        if (this.#link === link) this.#acceptWhenCached(each, link);
    };
    const database = this.#deps.catalog().slots.ownerOf(consumer.options.slot);
    void found.retry({ database, user: undefined }, again).catch((error: unknown) => {
      if (!(error instanceof ViewEndedError)) throw error;
    });
  }

  #accept(
    consumer: QueueConsumer,
    { deliveries, ping }: HandOut,
    found: readonly (Delivery | undefined)[],
  ): void {
    // A ping waits like a message, so a node that lags gets no last attempt whose lease could run out meanwhile.
    if (ping !== undefined) {
      consumer.ping = ping;
      consumer.options.onUpdate();
      return;
    }
    consumer.onHandOut(deliveries.length);
    const unwanted: Delivery[] = [];
    for (const [at, bytes] of deliveries.entries()) {
      const delivery = found[at];
      if (delivery === undefined) continue;
      // The message was in transit when the consumer cancelled its request.
      if (!consumer.wantsMore) unwanted.push(delivery);
      else if (consumer.accept(delivery, bytes)) this.#hold(consumer, delivery.key);
    }
    this.#giveBack(consumer, unwanted);
    this.#send(consumer.takeGrant());
  }

  /** Decodes a delivery. Returns undefined unless the message is still at that attempt in this node's state. */
  #find({ options }: QueueConsumer, bytes: Uint8Array): Delivery | undefined {
    const delivery = decodeDelivery(options.slot, bytes);
    return delivery !== undefined && this.#deps.holds(delivery) ? delivery : undefined;
  }

  #giveBack(consumer: QueueConsumer, deliveries: readonly Delivery[]): void {
    if (deliveries.length === 0) return;
    for (const { key } of deliveries) this.#release(consumer, key);
    const named = deliveries.map(encodeDelivery);
    if (this.#link === undefined) this.returnLeases(deliveries);
    else this.#send([{ kind: 'giveBack', consumer: consumer.id, deliveries: named }]);
  }

  /** Runs inside apply. */
  #onChanged(changes: readonly QueueChange[]): void {
    this.#deps.dispatcher.onChanged(changes);
    if (this.#holders.size === 0) return;
    for (const change of changes) {
      for (const consumer of this.#holders.get(change.key) ?? []) {
        if (!consumer.onChanged(change)) continue;
        this.#release(consumer, change.key);
        this.#send(consumer.takeGrant());
      }
    }
  }

  /** After a snapshot is installed, ends the deliveries that it no longer contains. */
  #onReplaced(): void {
    for (const consumer of this.#consumers.values()) {
      for (const bytes of consumer.applied) {
        const delivery = decodeDelivery(consumer.options.slot, bytes);
        if (delivery === undefined || this.#deps.holds(delivery)) continue;
        consumer.onChanged({ key: delivery.key, attempts: undefined });
        this.#release(consumer, delivery.key);
      }
      this.#send(consumer.takeGrant());
    }
  }

  #hold(consumer: QueueConsumer, key: string): void {
    const holders = this.#holders.get(key);
    if (holders === undefined) this.#holders.set(key, new Set([consumer]));
    else holders.add(consumer);
  }

  #release(consumer: QueueConsumer, key: string): void {
    const holders = this.#holders.get(key);
    holders?.delete(consumer);
    if (holders?.size === 0) this.#holders.delete(key);
  }

  #send(requests: readonly DispatchRequest[]): void {
    if (requests.length > 0) this.#link?.link.send(requests);
  }
}
