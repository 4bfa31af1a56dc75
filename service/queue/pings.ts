/**
 * Finds the consumers of one queue that may get a message's last attempt. Credit does not show that a consumer
 * is alive: a frozen consumer keeps its connection, and the expiry of its lease would make the message a dead letter.
 *
 * So a consumer gets a ping, and no message until its pong. The pong makes the consumer ready, for as many messages as
 * the consumer starts at once. A ping reserves no message, so a silent consumer holds nothing up.
 */
import type { LogIndex } from '../../base/brand.ts';
import type { DispatchHandlers } from '../ports/dispatch.ts';

type Pinged = {
  readonly id: number;
  readonly handlers: DispatchHandlers;
  /** False behind a node of release 0.6.0. */
  readonly acceptsPings?: boolean;
};

export class Pings<Consumer extends Pinged> {
  /** The queue's consumers with credit. */
  readonly #waiting: Set<Consumer>;
  readonly #pending = new Set<Consumer>();
  /** How many of `#pending` were there at the last tick. */
  #overdueCount = 0;
  /** For how many more messages each consumer is ready. */
  readonly #ready = new Map<Consumer, number>();
  /** The only consumer that has wanted messages since it began, if there is such a consumer. */
  #sole: Consumer | undefined;

  constructor(waiting: Set<Consumer>) {
    this.#waiting = waiting;
  }

  isPending(consumer: Consumer): boolean {
    return this.#pending.has(consumer);
  }

  onStart(consumer: Consumer, readyCount: number): void {
    if (this.#waiting.size + this.#pending.size === 0) this.#sole = consumer;
    if (readyCount > 0) this.#ready.set(consumer, readyCount);
  }

  onGrant(consumer: Consumer): void {
    if (consumer !== this.#sole) this.#sole = undefined;
  }

  onPong(consumer: Consumer, readyCount: number): void {
    if (this.#pending.delete(consumer)) this.#ready.set(consumer, readyCount);
  }

  /** Counts every message, because the handler of an ordinary message can block the next handler too. */
  onAssigned(consumer: Consumer): void {
    const count = this.#ready.get(consumer) ?? 0;
    if (count > 1) this.#ready.set(consumer, count - 1);
    else this.#ready.delete(consumer);
  }

  onLeft(consumer: Consumer): void {
    this.#pending.delete(consumer);
    this.#ready.delete(consumer);
  }

  onTick(): void {
    this.#overdueCount = this.#pending.size;
  }

  /** Returns a consumer that has credit, and may get a last attempt now. */
  findReady(): Consumer | undefined {
    for (const consumer of this.#ready.keys()) {
      if (this.#waiting.has(consumer)) return consumer;
      this.#ready.delete(consumer);
    }
    const [first] = this.#waiting;
    return first?.acceptsPings === true ? undefined : first;
  }

  /** Call once the ready consumers have had their turn: a pong says nothing about a later time. */
  expire(): void {
    if (this.#ready.size > 0) this.#ready.clear();
  }

  /** Pings a waiting consumer for each message. Each overdue pong adds a ping, so that many silent consumers cost few ticks. */
  send(messageCount: number, appliedIndex: LogIndex): void {
    this.#overdueCount = Math.min(this.#overdueCount, this.#pending.size);
    const count = Math.max(0, messageCount + 2 * this.#overdueCount - this.#pending.size);
    const able = this.#waiting.values().filter(({ acceptsPings }) => acceptsPings === true);
    for (const consumer of able.take(count).toArray()) {
      this.#waiting.delete(consumer);
      this.#pending.add(consumer);
      const { id, handlers } = consumer;
      const ping = { isAlone: consumer === this.#sole };
      handlers.onEvent({ kind: 'handOut', consumer: id, deliveries: [], appliedIndex, ping });
    }
  }
}
