/**
 * Tracks one consumer's messages from delivery to settlement, across nodes. If a node fails, the handlers keep running,
 * and the consumer reports its deliveries and their outcomes to the next node. A stopping consumer takes no new
 * messages, releases those that it has not started, and settles the rest.
 */
import { anySignal } from '../../../base/any-signal.ts';
import { hexOf } from '../../../base/byte-arrays.ts';
import { ListenCall } from './listen-call.ts';
import type {
  ConsumerCall,
  ConsumerHandlers,
  Delivered,
  ListenCallDeps,
  QueueMessage,
  Subscription,
} from './listen-call.ts';
import { failedWith, type MessageOutcome } from './outcome.ts';
import { PollCall } from './poll-call.ts';
import type { ClientChannel } from '../transport.ts';

export type ListenOptions = {
  readonly topic: string;
  readonly inFlightMax: number;
  /** How long a silent client keeps a message. Default: chosen by the node. */
  readonly leaseMs?: number | undefined;
  /** Unique among the consumers of the queue. Default: random. */
  readonly consumerId?: string;
  /** Stops the consumer after its running handlers. */
  readonly signal: AbortSignal;
  /** Default: the node pushes a new message for each one settled. */
  readonly pull?: PullControl;
  /** Returns the ids of the messages that lose no attempt if the process exits now, although `handle` has them. */
  readonly releasedAtExit?: () => readonly string[];
  /** For handlers in another thread: resolves once that thread has started the earlier messages, and is not blocked. */
  readonly ping?: () => Promise<void>;
  /** If it throws, the consumer stops. */
  readonly handle: (message: QueueMessage, delivery: Uint8Array) => Promise<MessageOutcome>;
};

/** Lets a pull consumer control how many messages arrive. */
type PullControl = {
  /** Returns the number of messages awaited now. */
  readonly count: () => number;
  /** Called for each new node with a function that requests more messages. A count of 0 cancels earlier requests. */
  readonly onNode: (request: (count: number) => void) => void;
};

/** A delivery that is not settled yet. */
type Unsettled = {
  readonly id: string;
  readonly delivery: Uint8Array;
  /** Undefined while the handler runs. */
  outcome: MessageOutcome | undefined;
  handled: Promise<MessageOutcome>;
};

/** A test runner's sandbox may lack `crypto`. */
function randomId(): string | undefined {
  return 'crypto' in globalThis ? hexOf(crypto.getRandomValues(new Uint8Array(12))) : undefined;
}

export class QueueHandlers {
  readonly #options: ListenOptions;
  readonly #consumerId: string | undefined;
  #callNumber = 0;
  readonly #unsettled = new Set<Unsettled>();
  /** The latest unsettled delivery of each message, by message id. */
  readonly #latest = new Map<string, Unsettled>();
  readonly #failed = new AbortController();
  #failure: { readonly error: unknown } | undefined;
  /** The current Listen call, once it has subscribed. */
  #call: ConsumerCall | undefined;
  /** The node has stopped delivering. */
  #hasStoppedDelivery = false;
  /** The node sends only as many messages as `want` requests. */
  #usesWant = false;
  #isPaused = false;
  /** Aborts when no further handler may start. */
  readonly signal: AbortSignal;

  constructor(options: ListenOptions) {
    this.#options = options;
    this.#consumerId = options.consumerId ?? randomId();
    this.signal = anySignal([options.signal, this.#failed.signal]);
  }

  /** Returns true once the consumer is stopping and every delivery is settled. */
  isDone(): boolean {
    return this.signal.aborted && this.#unsettled.size === 0;
  }

  /** Resolves when `isDone`. Rejects with `KvorumCallError` if the node fails. */
  async listenAt(channel: ClientChannel, deps: ListenCallDeps): Promise<void> {
    const handlers: ListenCallDeps & ConsumerHandlers = {
      ...deps,
      subscription: () => this.#subscribe(),
      onSubscribed: () => this.#begin(listenCall),
      onDelivered: (message) => this.#take(message),
      ping: this.#options.ping,
    };
    const listenCall: ConsumerCall =
      channel.openBidi === undefined
        ? new PollCall(channel, handlers)
        : new ListenCall(channel, handlers);
    const onAbort = (): void => void this.#stop(listenCall);
    this.signal.addEventListener('abort', onAbort);
    try {
      await listenCall.run();
    } finally {
      this.signal.removeEventListener('abort', onAbort);
      this.#call = undefined;
    }
  }

  /** Waits for the running handlers after the last Listen call, and rethrows a handler's error. */
  async end(): Promise<void> {
    this.#failed.abort();
    // A pull consumer settles its messages at its own pace.
    if (this.#options.pull === undefined) {
      await Promise.all([...this.#unsettled].map(({ handled }) => handled));
    }
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** A paused consumer keeps its messages, and takes no new ones. */
  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    const { inFlightMax, wanted = inFlightMax } = this.#subscribe();
    this.#usesWant = this.#options.pull === undefined;
    this.#call?.want(wanted);
  }

  get #takesNone(): boolean {
    return this.signal.aborted || this.#isPaused;
  }

  #subscribe(): Subscription {
    const { topic, inFlightMax, leaseMs, pull } = this.#options;
    // With no deliveries carried over, push mode works, and it is cheaper.
    this.#usesWant = pull === undefined && (this.#unsettled.size > 0 || this.#takesNone);
    const capacity = Math.max(0, inFlightMax - this.#unsettled.size);
    const count = pull?.count() ?? (this.#usesWant ? capacity : undefined);
    const wanted = this.#takesNone ? 0 : count;
    this.#callNumber += 1;
    return {
      topic,
      inFlightMax,
      held: [...this.#unsettled].map(({ delivery }) => delivery),
      leaseMs,
      wanted,
      consumerId: this.#consumerId,
      callNumber: this.#callNumber,
    };
  }

  #begin(call: ConsumerCall): void {
    this.#call = call;
    this.#hasStoppedDelivery = false;
    for (const entry of this.#unsettled)
      if (entry.outcome !== undefined) void this.#settle(call, entry);
    this.#options.pull?.onNode((count) => {
      if (!this.#takesNone) call.want(count);
    });
    if (this.signal.aborted) void this.#stop(call);
  }

  async #stop(call: ConsumerCall): Promise<void> {
    // Before the subscription, no message has been requested.
    if (this.#call !== call) {
      if (this.#unsettled.size === 0) call.end();
      return;
    }
    await call.stopDeliveries();
    this.#hasStoppedDelivery = true;
    this.#endIfDone(call);
  }

  #endIfDone(call: ConsumerCall): void {
    if (this.#hasStoppedDelivery && this.isDone()) call.end();
  }

  #take({ delivery, ...message }: Delivered): void {
    const { id } = message;
    // A pull consumer handles redeliveries itself.
    const earlier = this.#options.pull === undefined ? this.#latest.get(id) : undefined;
    // Deferred by a microtask, so that it sees if an earlier handler has stopped the consumer.
    const handled = Promise.resolve().then(() => this.#handle(message, delivery, earlier));
    const entry: Unsettled = { id, delivery, outcome: undefined, handled };
    this.#unsettled.add(entry);
    this.#latest.set(id, entry);
    void handled.then(async (outcome) => {
      entry.outcome = outcome;
      // Without a node, `#begin` settles it on the next one.
      if (this.#call !== undefined) await this.#settle(this.#call, entry);
    });
  }

  /**
   * A message is redelivered if its node fails and the consumer does not reclaim it in time. Its handler never runs
   * concurrently with itself, and a success of the earlier delivery counts for this one too.
   */
  async #handle(
    message: QueueMessage,
    delivery: Uint8Array,
    earlier: Unsettled | undefined,
  ): Promise<MessageOutcome> {
    if (earlier !== undefined && (await earlier.handled) === 'done') return 'done';
    if (this.#takesNone) return 'released';
    try {
      return await this.#options.handle(message, delivery);
    } catch (error) {
      this.#failure ??= { error };
      this.#failed.abort();
      return failedWith(error);
    }
  }

  async #settle(call: ConsumerCall, entry: Unsettled): Promise<void> {
    const { delivery, outcome } = entry;
    if (outcome === 'released') call.giveBack(delivery);
    else if (outcome !== 'acknowledged') {
      const errors = typeof outcome === 'object' ? [outcome.error] : [];
      const settle =
        outcome === 'done' ? { acknowledge: [delivery] } : { reject: [delivery], errors };
      if (!(await call.settle(settle))) return;
    }
    if (!this.#unsettled.delete(entry)) return;
    if (this.#latest.get(entry.id) === entry) this.#latest.delete(entry.id);
    if (this.#usesWant && !this.#takesNone) this.#call?.want(1);
    if (this.#call !== undefined) this.#endIfDone(this.#call);
  }
}
