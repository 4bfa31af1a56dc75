/**
 * One queue consumer, on the node that it is connected to: the messages it holds, and its credit for more. It holds a
 * message until this node applies the end of that delivery, so any client on any node may settle it.
 */
import { owned } from '../../base/byte-arrays.ts';
import type { Slot } from '../../base/brand.ts';
import type { Delivery, QueueChange } from '../../storage/index.ts';
import { decodeDelivery } from '../../storage/index.ts';
import type { ConsumerIdentity, DispatchRequest, Ping } from '../ports/dispatch.ts';

export type ConsumerOptions = {
  readonly slot: Slot;
  readonly topic: string;
  /** The most messages that it holds at a time. */
  readonly inFlightMax: number;
  readonly claimMs: number;
  /** The number of messages requested initially; `Infinity` for no limit. */
  readonly wanted: number;
  /** Deliveries that it holds from an earlier call. */
  readonly held: readonly Uint8Array[];
  readonly identity?: ConsumerIdentity | undefined;
  /** The client starts one handler after another, so a message may never start if the previous handler blocks or kills. */
  readonly startsInTurn?: boolean;
  /** The consumer lasts for one call, whose arrival counts as a pong. */
  readonly isPoll?: boolean;
  /** Called when there are new messages, lapsed deliveries or a ping, or the node's state must be rechecked. */
  readonly onUpdate: () => void;
};

type Held = {
  readonly attempts: number;
  readonly bytes: Uint8Array;
  /** The consumer is settling it, so it gets a settle response instead of a lapse notice. */
  isSettling: boolean;
};

export class QueueConsumer {
  readonly id: number;
  readonly options: ConsumerOptions;
  /** The leader has announced messages, and sends them once their leases are committed. */
  awaitsLeases = false;
  /** The leader sends no message until this ping has its pong. */
  ping: Ping | undefined;
  /** By message key. */
  readonly #held = new Map<string, Held>();
  /** The held messages that `next` has not returned yet. */
  readonly #arrived = new Set<string>();
  /** Deliveries of an earlier call that this node's state lacks. They have ended, or this node lags: the leader knows which. */
  #unknown: readonly (Delivery & { readonly bytes: Uint8Array })[] = [];
  /** Undefined unless all that the client holds is known here. */
  #identity: ConsumerIdentity | undefined;
  #lapsed: Uint8Array[] = [];
  /** How many more messages the leader may send. */
  #credit = 0;
  /** How many messages the client has requested and `next` has not returned. */
  #wanted: number;

  constructor(id: number, options: ConsumerOptions) {
    this.id = id;
    this.options = options;
    this.#wanted = options.wanted;
  }

  /** The keys of the held messages. */
  get keys(): Iterable<string> {
    return this.#held.keys();
  }

  /** The deliveries that this node's state has. */
  get applied(): readonly Uint8Array[] {
    return [...this.#held.values()].map(({ bytes }) => bytes);
  }

  get deliveries(): readonly Uint8Array[] {
    return [...this.#held.values(), ...this.#unknown].map(({ bytes }) => bytes);
  }

  /** The held deliveries that reached the client. */
  get given(): readonly Uint8Array[] {
    const given = [...this.#held].flatMap(([key, held]) => (this.#arrived.has(key) ? [] : [held]));
    return [...given, ...this.#unknown].map(({ bytes }) => bytes);
  }

  /** Records the messages that the client already has: up to `inFlightMax` that this node `holds`, and as many others. */
  resume(holds: (delivery: Delivery) => boolean): void {
    const { slot, inFlightMax, held, identity } = this.options;
    const unknown = [];
    let isComplete = true;
    for (const bytes of held) {
      const delivery = decodeDelivery(slot, bytes);
      if (delivery === undefined) continue;
      if (!holds(delivery)) unknown.push({ bytes, ...delivery });
      else if (this.#held.size < inFlightMax) this.#hold(delivery, bytes);
      else isComplete = false;
    }
    this.#unknown = unknown.slice(-inFlightMax);
    if (isComplete && unknown.length <= inFlightMax) this.#identity = identity;
  }

  /** Returns the requests that register this consumer with a new leader. `isNew` if the call has just arrived. */
  register(isNew: boolean): readonly DispatchRequest[] {
    const { slot, topic, claimMs, isPoll = false } = this.options;
    const readyCount = isNew && isPoll ? this.#readyCount : 0;
    this.ping = undefined;
    this.#credit = 0;
    this.awaitsLeases = false;
    const [held, identity] = [this.deliveries, this.#identity];
    return [
      { kind: 'start', consumer: this.id, slot, topic, claimMs, held, identity, readyCount },
      ...this.takeGrant(),
    ];
  }

  /** Returns the response to the leader's ping, if there is a ping. */
  takePong(): readonly DispatchRequest[] {
    if (this.ping === undefined) return [];
    this.ping = undefined;
    return [{ kind: 'pong', consumer: this.id, readyCount: this.#readyCount }];
  }

  get #readyCount(): number {
    return this.options.startsInTurn === true ? 1 : this.options.inFlightMax;
  }

  /** Requests `count` more messages. Returns the resulting grant, if any. */
  want(count: number): readonly DispatchRequest[] {
    this.#wanted += count;
    return this.takeGrant();
  }

  /** Stops accepting messages. Drops and returns those that `next` has not returned. */
  cancelRequests(): readonly Delivery[] {
    this.#wanted = 0;
    this.#credit = 0;
    return this.drop([...this.#arrived].flatMap((key) => this.#deliveryOf(key) ?? []));
  }

  /** Drops these deliveries, and returns the ones that it held. */
  drop(deliveries: readonly Delivery[]): readonly Delivery[] {
    const dropped = deliveries.filter(
      ({ key, attempts }) => this.#held.get(key)?.attempts === attempts,
    );
    for (const { key } of dropped) {
      this.#held.delete(key);
      this.#arrived.delete(key);
    }
    if (this.#unknown.length === 0) return dropped;
    const named = new Map(deliveries.map(({ key, attempts }) => [key, attempts]));
    const isNamed = ({ key, attempts }: Delivery): boolean => named.get(key) === attempts;
    dropped.push(...this.#unknown.filter(isNamed));
    this.#unknown = this.#unknown.filter((delivery) => !isNamed(delivery));
    return dropped;
  }

  /** Returns a grant for the leader if the consumer has capacity beyond its credit. */
  takeGrant(): readonly DispatchRequest[] {
    const capacity = this.options.inFlightMax - this.#held.size;
    const count = Math.min(capacity, this.#wanted - this.#arrived.size) - this.#credit;
    if (count <= 0) return [];
    this.#credit += count;
    return [{ kind: 'grant', consumer: this.id, count }];
  }

  /** Uses up credit for messages that the leader has sent. `accept` follows for those that still exist. */
  onHandOut(count: number): void {
    this.awaitsLeases = count === 0;
    this.#credit = Math.max(0, this.#credit - count);
  }

  /** True if it wants more messages than have arrived. */
  get wantsMore(): boolean {
    return this.#wanted > this.#arrived.size;
  }

  #hold({ key, attempts }: Delivery, bytes: Uint8Array): void {
    this.#held.set(key, { attempts, bytes: owned(bytes), isSettling: false });
  }

  /** Returns false for a duplicate: a new leader may assign a message before it learns that this consumer holds it. */
  accept(delivery: Delivery, bytes: Uint8Array): boolean {
    if (this.#held.get(delivery.key)?.attempts === delivery.attempts) return false;
    this.#hold(delivery, bytes);
    this.#arrived.add(delivery.key);
    this.options.onUpdate();
    return true;
  }

  /** Returns true if the change ends a held delivery. */
  onChanged({ key, attempts }: QueueChange): boolean {
    const held = this.#held.get(key);
    if (held === undefined || held.attempts === attempts) return false;
    this.#held.delete(key);
    // The client needs no notice for a message that it never received.
    const isKnown = !this.#arrived.delete(key);
    if (isKnown && !held.isSettling) {
      this.#lapsed.push(held.bytes);
      this.options.onUpdate();
    }
    return true;
  }

  onSettling(deliveries: readonly Delivery[]): void {
    for (const { key, attempts } of deliveries) {
      const held = this.#held.get(key);
      if (held?.attempts === attempts) held.isSettling = true;
    }
  }

  /** Returns the next message for the client, if any. */
  next(): (Delivery & { readonly bytes: Uint8Array }) | undefined {
    const [key] = this.#arrived;
    if (key === undefined) return undefined;
    this.#arrived.delete(key);
    this.#wanted = Math.max(0, this.#wanted - 1);
    return this.#deliveryOf(key);
  }

  #deliveryOf(key: string): (Delivery & { readonly bytes: Uint8Array }) | undefined {
    const held = this.#held.get(key);
    return held === undefined ? undefined : { key, attempts: held.attempts, bytes: held.bytes };
  }

  /** Returns the deliveries that have ended, since the last call, without this consumer settling them. */
  takeLapsed(): readonly Uint8Array[] {
    const lapsed = this.#lapsed;
    this.#lapsed = [];
    return lapsed;
  }
}
