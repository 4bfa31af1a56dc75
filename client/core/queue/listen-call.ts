/** One Listen call to one node: it receives deliveries and sends their settlements. */
import { streamSilenceMsMax } from '../../../api/limits.ts';
import { renewalsPerClaim } from '../../../api/queue-limits.ts';
import { hexOf } from '../../../base/byte-arrays.ts';
import { queueMethods } from '../../../api/queue-methods.ts';
import { invariant } from '../../../base/invariant.ts';
import type { Clock, Timer } from '../../../base/clock.ts';
import { nextTurn } from '../../../base/waits.ts';
import * as wire from '../../../protos/gen/queue.ts';
import { requireConnection } from '../attempt.ts';
import { afterSilence } from '../link-pace.ts';
import { withIdleTimeout } from '../streams/resumable-stream.ts';
import type { BidiStream, ClientChannel } from '../transport.ts';

/** How long a stopping consumer waits for `no_more`. */
const stopMsMax = 2000;

export type QueueMessage = {
  /** In hex. */
  readonly id: string;
  readonly attempt: number;
  readonly payload: Uint8Array;
  readonly dueMs: number;
  readonly tickMs?: number | undefined;
  readonly orderingKey?: string | undefined;
};

export type Delivered = QueueMessage & { readonly delivery: Uint8Array };

export type Subscription = {
  readonly topic: string;
  readonly inFlightMax: number;
  /** How long a silent client keeps a message. Default: chosen by the node. */
  readonly leaseMs?: number | undefined;
  /** How many messages to send before `want` requests more. Default: a new one for each one settled. */
  readonly wanted?: number | undefined;
  /** Unsettled deliveries from earlier calls. */
  readonly held: readonly Uint8Array[];
  /** By these the leader finds the ordered messages that an earlier call lost on the way. */
  readonly consumerId?: string | undefined;
  readonly callNumber?: number | undefined;
};

export type ListenCallDeps = {
  readonly clock: Clock;
  /** The timeout for reaching the node. */
  readonly timeoutMs: number;
  /** See `CallTiming`. */
  readonly token?: string | undefined;
  /** Called for each response message. */
  readonly onServed: () => void;
};

export type ConsumerHandlers = {
  /** Called in the same tick as `onSubscribed`, so that no change in between goes unreported. */
  readonly subscription: () => Subscription;
  /** From now on, requests can be sent. */
  readonly onSubscribed: () => void;
  readonly onDelivered: (message: Delivered) => void;
  /** See `ListenOptions`. */
  readonly ping?: (() => Promise<void>) | undefined;
};

/** A consumer's use of one channel, as a stream or by polling. */
export type ConsumerCall = Pick<
  ListenCall,
  'run' | 'want' | 'stopDeliveries' | 'giveBack' | 'settle' | 'end'
>;

export class ListenCall {
  readonly #channel: ClientChannel;
  readonly #deps: ListenCallDeps & ConsumerHandlers;
  /** Aborts when the call ends. */
  readonly #call = new AbortController();
  /** Callbacks for pending settlements, in request order. */
  readonly #settling: ((hasResponded: boolean) => void)[] = [];
  /** The same for each `want(0)`. */
  readonly #stopping: (() => void)[] = [];
  #send: BidiStream['send'] = () => undefined;
  #renewal: Timer | undefined;
  #hasGivenBack = false;

  constructor(channel: ClientChannel, deps: ListenCallDeps & ConsumerHandlers) {
    this.#channel = channel;
    this.#deps = deps;
  }

  /** Resolves after `end`. Rejects with `KvorumCallError` if the node fails. */
  async run(): Promise<void> {
    try {
      const { messages, send } = await this.#open();
      this.#send = send;
      const { topic, inFlightMax: maxInFlight, held, ...rest } = this.#deps.subscription();
      this.#write({
        subscribe: { topic, maxInFlight, held: [...held], acceptsPings: true, ...rest },
      });
      this.#deps.onSubscribed();
      const source = { channel: this.#channel, clock: this.#deps.clock };
      const silenceMs = this.#channel.isInProcess === true ? Infinity : streamSilenceMsMax;
      for (;;) {
        const next = await withIdleTimeout(messages.next(), silenceMs, source);
        if (next.done === true) break;
        this.#deps.onServed();
        this.#take(wire.ListenResponse.decode(next.value));
      }
    } catch (error) {
      if (!this.#call.signal.aborted) throw error;
    } finally {
      this.#renewal?.cancel();
      this.#call.abort();
      for (const onSettled of this.#settling) onSettled(false);
      for (const onStopped of this.#stopping) onStopped();
    }
  }

  /** Requests `count` more messages. 0 cancels earlier requests. */
  want(count: number): void {
    // Consumes this request's `no_more`, so that `stopDeliveries` does not mistake it for its own.
    if (count === 0 && !this.#call.signal.aborted) this.#stopping.push(() => undefined);
    this.#write({ want: { count } });
  }

  /** Resolves when the node confirms that no message follows, or after `stopMsMax`. Never rejects. */
  async stopDeliveries(): Promise<void> {
    if (this.#call.signal.aborted) return;
    await new Promise<void>((resolve) => {
      const link = { clock: this.#deps.clock, pace: this.#channel.pace };
      const timer = afterSilence(link, stopMsMax, resolve);
      this.#stopping.push(() => {
        timer.cancel();
        resolve();
      });
      this.#write({ want: { count: 0 } });
    });
  }

  /** Releases an unstarted message to other consumers. */
  giveBack(delivery: Uint8Array): void {
    this.#hasGivenBack = true;
    this.#write({ giveBack: { deliveries: [delivery] } });
  }

  /** Returns true once the node has responded, or false if the call ends first. */
  async settle(settle: wire.ISettle): Promise<boolean> {
    if (this.#call.signal.aborted) return false;
    return await new Promise<boolean>((resolve) => {
      this.#settling.push(resolve);
      this.#write({ settle });
    });
  }

  /** The node rejects the unsettled messages that have no ordering key. */
  end(): void {
    // A `give_back` has no response, and the end of the call could overtake it.
    if (this.#hasGivenBack) void this.stopDeliveries().then(() => this.#call.abort());
    else this.#call.abort();
  }

  async #open(): Promise<BidiStream> {
    const { clock, timeoutMs, token } = this.#deps;
    await requireConnection(this.#channel, timeoutMs, clock);
    invariant(this.#channel.openBidi !== undefined, 'a channel without streams must poll');
    return this.#channel.openBidi(queueMethods.Listen.path, this.#call.signal, token);
  }

  #take({ delivered, settled, subscribed, noMore, ping }: wire.ListenResponse): void {
    // Keeps renewing the leases while handlers run.
    if (subscribed) this.#renewLater(subscribed.leaseMs);
    if (settled) this.#settling.shift()?.(true);
    if (noMore) this.#stopping.shift()?.();
    if (ping) void this.#pong();
    for (const message of delivered?.messages ?? []) this.#deps.onDelivered(toMessage(message));
  }

  /** Lets the handlers of earlier messages start first: if one blocks or kills the program, no last attempt follows. */
  async #pong(): Promise<void> {
    await nextTurn(this.#deps.clock);
    await this.#deps.ping?.();
    this.#write({ pong: {} });
  }

  #write(request: wire.IListenRequest): void {
    if (!this.#call.signal.aborted) this.#send(wire.ListenRequest.encode(request).finish());
  }

  #renewLater(leaseMs: number): void {
    this.#renewal = this.#deps.clock.after(leaseMs / renewalsPerClaim, () => {
      this.#write({ extend: {} });
      this.#renewLater(leaseMs);
    });
  }
}

export function toMessage({
  delivery,
  id,
  attempt,
  payload,
  dueMs,
  tickMs,
  orderingKey,
}: wire.Message): Delivered {
  return { delivery, id: hexOf(id), attempt, payload, dueMs, tickMs, orderingKey };
}
