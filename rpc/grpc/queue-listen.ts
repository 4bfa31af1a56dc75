/**
 * One `Queue.Listen` call, paced by its client. Payloads are read only when they are sent, so a slow client costs just
 * its delivery handles.
 */
import { owned } from '../../base/byte-arrays.ts';
import { asMonotonicMs } from '../../base/brand.ts';
import type { MonotonicMs, Slot } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import { invariant } from '../../base/invariant.ts';
import { Wakeup } from '../../base/waits.ts';
import type * as wire from '../../protos/gen/queue.ts';
import type { Delivery, QueuedMessage } from '../../storage/index.ts';
import { decodeDelivery } from '../../storage/index.ts';
import {
  DeadlineExceededError,
  DivergedError,
  InvalidRequestError,
  NoLeaderError,
  StoppingError,
  settlingMax,
  limits,
  queueMethods,
} from '../../api/index.ts';
import type { Gateway, QueueConsumer, QueueHub } from '../../service/index.ts';
import { toWireMessage, toSettlement, toSubscription } from '../codec/queue-codec.ts';
import type { Settlement } from '../codec/queue-codec.ts';
import { decodeRequest, encodeResponse } from '../codec/messages.ts';
import { requireDeliveries } from '../codec/enqueue-codec.ts';
import { requireValid } from '../../api/wire/index.ts';

export type ListenCall = {
  readonly slot: Slot;
  /** Undefined: no deadline. */
  readonly deadline: MonotonicMs | undefined;
  /** Aborted when the client disconnects or cancels. */
  readonly signal: AbortSignal;
  /** See `ServerCall.isLost`. The client may then resume on another node. */
  readonly isLost?: () => boolean;
  /** Throws a `KvorumError` if the client is no longer authorized. */
  readonly checkAccess: () => void;
};

export type ListenDeps = {
  readonly clock: Clock;
  readonly gateway: Pick<Gateway, 'isDiverged'>;
  readonly hub: QueueHub;
  readonly findMessage: (delivery: Delivery) => QueuedMessage | undefined;
  /** Settles deliveries through the log. */
  readonly settle: (settlement: Settlement, deadline: MonotonicMs) => Promise<wire.ISettled>;
};

type PendingResponse = { response: wire.IListenResponse | undefined };

/** How long a client has to send `subscribe`. */
const subscribeMsMax = 10_000;
/** How long an `extend` may wait for a leader. No other request is read meanwhile. */
const extendMsMax = 2000;
/** How long a `settle` may wait for a leader before the call fails. */
const settleMsMax = 10_000;
/**
 * A client without a `consumer_id` ends its call right after its last `give_back`, which the end can overtake. If the
 * call ends this soon after the client has revoked its credit, the client has left on purpose.
 */
const leaveMsMax = 2000;

export class ListenSession {
  readonly #call: ListenCall;
  readonly #deps: ListenDeps;
  readonly #subscribeBy: number;
  #consumer: QueueConsumer | undefined;
  /** Responses to requests, sent in order and before deliveries. A pending one blocks those after it. */
  readonly #pending: PendingResponse[] = [];
  #failure: { readonly error: unknown } | undefined;
  /** The client has half-closed. */
  #isHalfClosed = false;
  /** The response stream has ended. A later `subscribe` would hold messages forever. */
  #hasEnded = false;
  /** When the client revoked its credit; undefined if it has granted more since. */
  #revokedAt: number | undefined;
  #acceptsPings = false;
  /** The client has one ping at a time, or a late pong would count for a later ping. */
  #awaitsPong = false;
  readonly #wakeup: Wakeup;
  #resumeReading: (() => void) | undefined;

  constructor(call: ListenCall, deps: ListenDeps) {
    this.#call = call;
    this.#deps = deps;
    this.#wakeup = new Wakeup(deps.clock);
    this.#subscribeBy = deps.clock.monotonic() + subscribeMsMax;
  }

  /** Handles one request. If it returns a promise, the caller must await that before the next request. */
  take(bytes: Uint8Array): Promise<void> | undefined {
    if (this.#failure !== undefined || this.#hasEnded) return undefined;
    try {
      const pause = this.#take(decodeRequest(queueMethods.Listen, bytes));
      if (pause !== undefined) return pause;
    } catch (error) {
      this.#fail(error);
      return undefined;
    }
    if (this.#pending.length < settlingMax) return undefined;
    return new Promise((resolve) => {
      this.#resumeReading = resolve;
    });
  }

  /** Records the client's half-close. Deliveries continue, since other calls can settle them. */
  finish(): void {
    this.#isHalfClosed = true;
    this.#wakeup.wake();
  }

  /**
   * Yields the responses on demand. Returns when `signal` aborts; otherwise throws the `KvorumError` that ends the
   * call.
   */
  async *messages(): AsyncGenerator<Uint8Array, void, undefined> {
    const { clock } = this.#deps;
    const { signal } = this.#call;
    const onGone = (): void => this.#wakeup.wake();
    signal.addEventListener('abort', onGone);
    let sentAt = clock.monotonic();
    try {
      while (!signal.aborted) {
        this.#throwIfEnded();
        const isQuiet = clock.monotonic() - sentAt >= limits.watchKeepAliveMs;
        const response = this.#next() ?? (isQuiet ? { keepAlive: {} } : undefined);
        if (response !== undefined) {
          // An idle stream keeps its last message.
          yield owned(encodeResponse(queueMethods.Listen, response));
          sentAt = clock.monotonic();
          this.#confirm(response);
        } else await this.#wait(sentAt + limits.watchKeepAliveMs);
      }
    } finally {
      this.#hasEnded = true;
      signal.removeEventListener('abort', onGone);
      this.#resumeReading?.();
      if (this.#consumer !== undefined) this.#end(this.#consumer);
    }
  }

  #end(consumer: QueueConsumer): void {
    const { clock, hub } = this.#deps;
    const isMoving = !this.#call.signal.aborted || this.#call.isLost?.() === true;
    const isLeaving = clock.monotonic() - (this.#revokedAt ?? -Infinity) <= leaveMsMax;
    hub.end(consumer, isMoving, isLeaving && !isMoving && consumer.options.identity === undefined);
  }

  #confirm({ delivered }: wire.IListenResponse): void {
    if (!delivered?.messages || this.#consumer === undefined) return;
    const deliveries = delivered.messages.flatMap(({ delivery }) => (delivery ? [delivery] : []));
    this.#deps.hub.confirm(this.#consumer, deliveries);
  }

  #take(request: wire.ListenRequest): Promise<void> | undefined {
    const { subscribe, settle, want, giveBack, extend, pong } = request;
    requireValid(
      (subscribe ?? settle ?? want ?? giveBack ?? extend ?? pong) !== undefined,
      'The request sets neither subscribe, settle, extend, want, give_back nor pong.',
    );
    if (subscribe) {
      this.#subscribe(subscribe);
      return undefined;
    }
    const consumer = this.#consumer;
    if (consumer === undefined) {
      throw new InvalidRequestError('The first request of a Listen call must be subscribe.');
    }
    const { slot, checkAccess } = this.#call;
    // Checked here too, because `messages` is suspended while the client does not read.
    checkAccess();
    if (settle) {
      const settlement = toSettlement(settle);
      const named = [...settlement.acknowledge, ...settlement.reject];
      consumer.onSettling(named.flatMap((bytes) => decodeDelivery(slot, bytes) ?? []));
      void this.#settle(settlement);
    } else if (want) {
      this.#deps.hub.want(consumer, want.count);
      this.#revokedAt = want.count === 0 ? this.#deps.clock.monotonic() : undefined;
      if (want.count === 0) this.#respond({ noMore: {} });
    } else if (giveBack) {
      this.#deps.hub.giveBack(consumer, requireDeliveries('deliveries', giveBack.deliveries));
    } else if (pong) {
      this.#awaitsPong = false;
      this.#deps.hub.pong(consumer);
    } else if (extend) {
      const deliveries = requireDeliveries('deliveries', extend.deliveries);
      return this.#extend(deliveries.length > 0 ? deliveries : consumer.deliveries);
    }
    return undefined;
  }

  /** Runs one at a time, which bounds a client's cost. A delivery extended too late is reported as lapsed. */
  async #extend(deliveries: readonly Uint8Array[]): Promise<void> {
    const { clock, hub } = this.#deps;
    const deadline = asMonotonicMs(clock.monotonic() + extendMsMax);
    try {
      await hub.extend(this.#call.slot, deliveries, deadline);
    } catch (error) {
      if (!(error instanceof KvorumError)) this.#fail(error);
    }
  }

  #subscribe(subscribe: wire.Subscribe): void {
    if (this.#consumer !== undefined) {
      throw new InvalidRequestError('A Listen call has one subscribe, which is its first request.');
    }
    const subscription = toSubscription(subscribe);
    const { inFlightMax, claimMs } = subscription;
    const { slot } = this.#call;
    const onUpdate = (): void => this.#wakeup.wake();
    const startsInTurn = (this.#acceptsPings = subscribe.acceptsPings);
    this.#consumer = this.#deps.hub.begin({ slot, onUpdate, startsInTurn, ...subscription });
    this.#respond({ subscribed: { maxInFlight: inFlightMax, leaseMs: claimMs } });
  }

  #respond(response: wire.IListenResponse): void {
    this.#pending.push({ response });
    this.#wakeup.wake();
  }

  async #settle(settlement: Settlement): Promise<void> {
    const pending: PendingResponse = { response: undefined };
    this.#pending.push(pending);
    try {
      pending.response = { settled: await this.#write(settlement) };
      this.#wakeup.wake();
    } catch (error) {
      this.#fail(error);
    }
  }

  async #write(settlement: Settlement): Promise<wire.ISettled> {
    const { clock, hub, settle } = this.#deps;
    const { slot } = this.#call;
    const deadline = asMonotonicMs(clock.monotonic() + settleMsMax);
    if (settlement.reject.length > 0) {
      hub.acks.flush(slot);
      return await settle(settlement, deadline);
    }
    const failed = await hub.acks.add(slot, settlement.acknowledge, async (acknowledge) => {
      const settled = await settle({ acknowledge, reject: [], errors: [] }, deadline);
      return settled.failedAcknowledge ?? [];
    });
    return { failedAcknowledge: failed };
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wakeup.wake();
  }

  /** Throws if the call must end. */
  #throwIfEnded(): void {
    const { clock } = this.#deps;
    const { deadline, checkAccess } = this.#call;
    if (this.#failure !== undefined) throw this.#failure.error;
    requireServing(this.#deps);
    checkAccess();
    const now = clock.monotonic();
    if (deadline !== undefined && now >= deadline) throw new DeadlineExceededError('not-applied');
    if (this.#consumer === undefined && (this.#isHalfClosed || now >= this.#subscribeBy)) {
      throw new InvalidRequestError('The first request of a Listen call must be subscribe.');
    }
  }

  #next(): wire.IListenResponse | undefined {
    const response = this.#pending[0]?.response;
    if (response !== undefined) {
      this.#pending.shift();
      this.#resumeReading?.();
      this.#resumeReading = undefined;
      return response;
    }
    const consumer = this.#consumer;
    if (consumer === undefined) return undefined;
    const lapsed = consumer.takeLapsed();
    if (lapsed.length > 0) return { lapsed: { deliveries: [...lapsed] } };
    const messages = takeMessages(consumer, this.#deps);
    return messages.length === 0 ? this.#nextPing(consumer) : { delivered: { messages } };
  }

  /** This node responds for a client that accepts no pings. */
  #nextPing(consumer: QueueConsumer): wire.IListenResponse | undefined {
    if (consumer.ping === undefined || this.#awaitsPong) return undefined;
    this.#awaitsPong = this.#acceptsPings;
    if (this.#acceptsPings) return { ping: {} };
    this.#deps.hub.pong(consumer);
    return undefined;
  }

  async #wait(until: number): Promise<void> {
    const { clock } = this.#deps;
    const { deadline = Infinity } = this.#call;
    const subscribeBy = this.#consumer === undefined ? this.#subscribeBy : Infinity;
    // At least 1 ms: a tiny fraction may not advance the clock, and the loop would never end.
    const waitMs = Math.max(1, Math.min(until, deadline, subscribeBy) - clock.monotonic());
    await this.#wakeup.wait(waitMs);
  }
}

/** Throws if this node's consumers must move to another. */
export function requireServing({ gateway, hub }: Pick<ListenDeps, 'gateway' | 'hub'>): void {
  if (hub.isStopped) throw new StoppingError('the node is stopping; listen again on another node');
  if (gateway.isDiverged) throw new DivergedError();
  if (hub.shouldFailOver) throw new NoLeaderError();
}

/** Takes the messages that have arrived for a consumer, as many as fit one response. */
export function takeMessages(
  consumer: QueueConsumer,
  { findMessage }: Pick<ListenDeps, 'findMessage'>,
): wire.IMessage[] {
  const messages: wire.IMessage[] = [];
  let bytes = 0;
  while (bytes < limits.listChunkBytesMax) {
    const delivery = consumer.next();
    if (delivery === undefined) break;
    const message = findMessage(delivery);
    invariant(
      message !== undefined,
      'a consumer holds only deliveries that are applied and current',
    );
    messages.push(toWireMessage(delivery, message));
    bytes += message.payload.length;
  }
  return messages;
}
