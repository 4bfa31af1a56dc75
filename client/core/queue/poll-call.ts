/**
 * Consumes a queue with unary calls, for a channel without bidirectional streams. Each `Poll` states the whole
 * subscription, so a load balancer may send each call to another node.
 */
import { nextTurn, within } from '../../../base/waits.ts';
import { type Method } from '../../../api/methods.ts';
import { queueMethods } from '../../../api/queue-methods.ts';
import { pollSilenceMsMax } from '../../../api/queue-limits.ts';
import type { ISettle } from '../../../protos/gen/queue.ts';
import { requireConnection } from '../attempt.ts';
import { transferMsMax } from '../link-pace.ts';
import { toMessage } from './listen-call.ts';
import type { ConsumerCall, ConsumerHandlers, ListenCallDeps } from './listen-call.ts';
import type { ClientChannel } from '../transport.ts';

/** How often a consumer that wants nothing reports what it holds, which renews the leases. */
const renewMs = 500;

export class PollCall implements ConsumerCall {
  readonly #channel: ClientChannel;
  readonly #deps: ListenCallDeps & ConsumerHandlers;
  /** Sent with the next poll. */
  readonly #givenBack: Uint8Array[] = [];
  /** Called when the poll in flight has returned; undefined if there is none. */
  #afterPoll: (() => void)[] | undefined;
  #wake: (() => void) | undefined;
  #hasEnded = false;
  #failure: { readonly error: unknown } | undefined;

  constructor(channel: ClientChannel, deps: ListenCallDeps & ConsumerHandlers) {
    this.#channel = channel;
    this.#deps = deps;
  }

  async run(): Promise<void> {
    this.#deps.onSubscribed();
    while (!this.#hasEnded || this.#givenBack.length > 0) {
      const wanted = await this.#poll();
      await this.#pause(wanted === 0 ? renewMs : 0);
      if (this.#failure !== undefined) throw this.#failure.error;
    }
  }

  /** The next poll asks the subscription how many are wanted. */
  want(): void {
    this.#wake?.();
  }

  stopDeliveries(): Promise<void> {
    return new Promise<void>((resolve) => {
      if (this.#afterPoll === undefined) resolve();
      else this.#afterPoll.push(resolve);
    });
  }

  giveBack(delivery: Uint8Array): void {
    this.#givenBack.push(delivery);
    this.#wake?.();
  }

  async settle(settle: ISettle): Promise<boolean> {
    try {
      await this.#call(queueMethods.Settle, { settle });
      return true;
    } catch (error) {
      this.#failure ??= { error };
      this.#wake?.();
      return false;
    }
  }

  end(): void {
    this.#hasEnded = true;
    this.#wake?.();
  }

  /** Returns how many messages it asked for; undefined if it set no limit. */
  async #poll(): Promise<number | undefined> {
    const { inFlightMax: maxInFlight, held, ...rest } = this.#deps.subscription();
    const subscribe = { maxInFlight, held: [...held], ...rest };
    const giveBack = { deliveries: this.#givenBack.splice(0) };
    const afterPoll: (() => void)[] = (this.#afterPoll = []);
    try {
      const { messages } = await this.#call(queueMethods.Poll, { subscribe, giveBack });
      this.#deps.onServed();
      for (const message of messages) this.#deps.onDelivered(toMessage(message));
      return subscribe.wanted;
    } finally {
      this.#afterPoll = undefined;
      for (const resolve of afterPoll) resolve();
    }
  }

  /** Lets the handlers take their messages, then waits for up to `ms` unless there is something to say. */
  async #pause(ms: number): Promise<void> {
    const { clock, subscription } = this.#deps;
    await nextTurn(clock);
    const isDue = this.#hasEnded || this.#givenBack.length > 0 || this.#failure !== undefined;
    if (ms === 0 || isDue || subscription().wanted !== 0) return;
    // Not a `Wakeup`, which would join the first download of `kvorum-web/lazy`.
    await within(clock, ms, new Promise<void>((resolve) => (this.#wake = resolve)));
  }

  async #call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const { clock, token } = this.#deps;
    const timing = { deadline: clock.wall() + pollSilenceMsMax, graceMsMax: transferMsMax, token };
    const bytes = method.request.encode(request).finish();
    await requireConnection(this.#channel, pollSilenceMsMax, clock);
    return method.response.decode(await this.#channel.unary(method.path, bytes, timing));
  }
}
