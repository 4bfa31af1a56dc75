/**
 * Producers and consumers of two queue topics. Consumers use the real client, move from node to node, and sometimes
 * leave gracefully or vanish with their claims. They acknowledge messages alone or together with a sum, are slow,
 * reject some, and acknowledge some twice. The oracle checks the results against the log.
 */
import type { Random } from '../../../base/random.ts';
import { decodeAtomicResponse, encodeAtomicRequest } from '../../../client/core/index.ts';
import type { AtomicWrite, MessageOutcome } from '../../../client/core/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import type { Cluster } from '../cluster.ts';
import { textOf } from '../oracle/model/model-key.ts';
import type { QueueChecker } from '../oracle/queue-checker.ts';
import {
  between,
  chance,
  exponential,
  isWorkloadEnabled,
  pick,
  rotated,
  streamOf,
} from '../seeded-random.ts';
import { purgeDeadLetters } from './dead-letter-purger.ts';
import { holdLeases, listenThroughBreaks } from './lease-holder.ts';
import { increment } from './mutations.ts';
import { queueClient } from './queue-channel.ts';
import { manageQueue } from './queue-manager.ts';
import { goSilent } from './silent-consumer.ts';
import { callOnce, ignoreCallError } from './single-call.ts';
import { kvMethods } from '../../../api/index.ts';

const topics = ['', 'mail'];
/** Mean time between a producer's writes, and mean duration of a consumer's call. */
const sendMs = 500;
const listenMs = 3000;
/** The longest pause before a retry. */
const restMs = 200;
const leaseMs = 1000;

type Enqueue = NonNullable<AtomicWrite['enqueues']>[number];

export type QueueUsersDeps = {
  readonly cluster: Cluster;
  readonly checker: QueueChecker;
  readonly ordering: boolean;
};

/** One call of a consumer. `left` is aborted when it accepts no more messages, and `lost` when it vanishes. */
type Listening = Readonly<Record<'left' | 'lost', AbortController>>;

function vanish({ left, lost }: Listening): void {
  lost.abort();
  left.abort();
}

/** Whether a run's messages, if it has any, use ordering keys. */
export function hasOrdering(seed: number): boolean {
  return chance(streamOf(seed, 'ordering keys'), 0.8);
}

export class QueueUsers {
  readonly #seed: number;
  readonly #deps: QueueUsersDeps;
  readonly #listening = new Set<Listening>();
  #sentCount = 0;
  #listenCount = 0;
  /** Producers and consumers that are still running. */
  #senders = 0;
  #consumers = 0;
  #isStopped = false;
  #isEnded = false;

  constructor(seed: number, deps: QueueUsersDeps) {
    this.#seed = seed;
    this.#deps = deps;
  }

  start(): void {
    if (!isWorkloadEnabled(this.#seed, 'queue users')) return;
    const random = streamOf(this.#seed, 'queue users');
    this.#senders = pick(random, [1, 2]);
    for (let number = 1; number <= this.#senders; number += 1) {
      void this.#send(streamOf(this.#seed, `queue sender ${number}`));
    }
    this.#consumers = pick(random, [2, 3, 4]);
    for (let number = 0; number < this.#consumers; number += 1) {
      const topic = topics[number % topics.length] ?? '';
      void this.#consume(topic, streamOf(this.#seed, `queue consumer ${number}`));
    }
    const managing = streamOf(this.#seed, 'queue manager');
    if (chance(managing, 0.5)) void this.#repeat(manageQueue, managing);
    const purging = streamOf(this.#seed, 'dead letter purger');
    if (chance(purging, 0.25)) void this.#repeat(purgeDeadLetters, purging);
    const holding = streamOf(this.#seed, 'lease holder');
    if (this.#deps.ordering && chance(holding, 0.5)) void this.#repeat(holdLeases, holding);
    const breaking = streamOf(this.#seed, 'lease holder on a stream');
    if (this.#deps.ordering && chance(breaking, 0.5))
      void this.#repeat(listenThroughBreaks, breaking);
    const silent = streamOf(this.#seed, 'silent consumer');
    if (chance(silent, 0.3)) void this.#repeat(goSilent, silent);
  }

  /** Stops the producers. Consumers then accept every message. */
  stop(): void {
    this.#isStopped = true;
    this.#hangUp();
  }

  /** Unhandled messages, plus producers that may still send more. */
  get leftCount(): number {
    return this.#senders + this.#deps.checker.model.presentCount;
  }

  /** Stops the consumers. */
  end(): void {
    this.#isEnded = true;
    this.#hangUp();
  }

  get isDone(): boolean {
    return this.#consumers === 0;
  }

  #hangUp(): void {
    for (const call of this.#listening) vanish(call);
  }

  async #send(random: Random): Promise<void> {
    const { checker } = this.#deps;
    for (;;) {
      await this.#sleep(exponential(random, sendMs));
      if (this.#isStopped) break;
      const enqueues = Array.from({ length: pick(random, [1, 1, 3]) }, () => this.#draw(random));
      try {
        await this.#write(random, { checks: [], mutations: [], enqueues });
        checker.onSent(enqueues.map(({ payload }) => textOf(payload)));
      } catch (error) {
        ignoreCallError(error);
      }
    }
    this.#senders -= 1;
  }

  async #repeat(takeTurn: typeof manageQueue, random: Random): Promise<void> {
    while (!this.#isStopped) {
      await takeTurn(pick(random, topics), random, this.#deps).catch(ignoreCallError);
      await this.#sleep(between(random, 0, restMs));
    }
  }

  #draw(random: Random): Enqueue {
    this.#sentCount += 1;
    const isKept = chance(random, 0.3);
    const isUnique = chance(random, 0.15);
    return {
      payload: payloadOf(this.#sentCount),
      delayMs: pick(random, [0, 0, 0, 50, 800, 2500]),
      backoffMs: pick(random, [[], [50], [20, 200], [100, 100, 300]]),
      keysIfUndelivered: isKept ? [encodeKey(['undelivered', pick(random, ['0', '1'])])] : [],
      topic: pick(random, topics),
      deduplicationKey: isUnique ? Uint8Array.of(pick(random, [1, 2, 3])) : new Uint8Array(),
      ...(isUnique && { deduplicationMs: pick(random, [500, 3000]) }),
      ...(this.#deps.ordering &&
        chance(random, 0.7) && { orderingKey: pick(random, ['a', 'a', 'b']) }),
    };
  }

  async #consume(topic: string, random: Random): Promise<void> {
    for (let turn = 0; !this.#isEnded; turn += 1) {
      const call = { left: new AbortController(), lost: new AbortController() };
      this.#listening.add(call);
      if (!this.#isStopped) {
        const { scheduler } = this.#deps.cluster;
        scheduler.after(exponential(random, listenMs), () => {
          if (this.#isStopped) return;
          if (turn % 2 === 0) vanish(call);
          else call.left.abort();
        });
      }
      await this.#listen(topic, random, call).catch(ignoreCallError);
      this.#listening.delete(call);
      await this.#sleep(between(random, 0, restMs));
    }
    this.#consumers -= 1;
  }

  async #listen(topic: string, random: Random, call: Listening): Promise<void> {
    const { cluster } = this.#deps;
    // During recovery, call only healthy members.
    const hosts = this.#isStopped ? cluster.healthyMembers : cluster.hosts;
    const client = queueClient(rotated(random, hosts), () => call.lost.signal, { cluster, random });
    const inFlightMax = pick(random, [1, 3, 10]);
    await client.listen({
      topic,
      inFlightMax,
      leaseMs,
      consumerId: `consumer ${(this.#listenCount += 1)}`,
      signal: call.left.signal,
      handle: async ({ payload }, delivery) =>
        await this.#handle(random, {
          payload: textOf(payload),
          delivery,
          signal: call.lost.signal,
        }),
    });
  }

  /** The consumer's message handler. */
  async #handle(
    random: Random,
    message: {
      readonly payload: string;
      readonly delivery: Uint8Array;
      readonly signal: AbortSignal;
    },
  ): Promise<MessageOutcome> {
    // Some handlers outlast the lease.
    await this.#sleep(between(random, 0, chance(random, 0.1) ? 2 * leaseMs : 60));
    if (!this.#isStopped && chance(random, 0.2)) return 'failed';
    if (chance(random, 0.5)) return 'done';
    while (!message.signal.aborted) {
      try {
        await this.#work(random, message);
        // A second acknowledgement must have no effect.
        return chance(random, 0.2) ? 'done' : 'acknowledged';
      } catch (error) {
        ignoreCallError(error);
        await this.#sleep(between(random, 0, restMs));
      }
    }
    return 'acknowledged';
  }

  /** Increments a counter in the commit that acknowledges the message. */
  async #work(
    random: Random,
    { payload, delivery }: { readonly payload: string; readonly delivery: Uint8Array },
  ): Promise<void> {
    const key = encodeKey(['worked', pick(random, ['0', '1'])]);
    const response = await this.#write(random, {
      checks: [],
      mutations: [increment(textOf(key))],
      acknowledge: [delivery],
    });
    // Otherwise the delivery had already ended: through an attempt whose response was lost, or another consumer.
    if (response.kind === 'committed') this.#deps.checker.onDone(payload);
  }

  /** Writes once through a random node. Rejects with `KvorumCallError`. */
  async #write(
    random: Random,
    write: AtomicWrite,
  ): Promise<ReturnType<typeof decodeAtomicResponse>> {
    const { cluster } = this.#deps;
    const host = pick(random, this.#isStopped ? cluster.healthyMembers : cluster.hosts);
    const request = encodeAtomicRequest(write);
    const response = await callOnce(host, cluster, (node, deadline) =>
      node.serve(kvMethods.Atomic.path, request, deadline),
    );
    return decodeAtomicResponse(response);
  }

  async #sleep(delayMs: number): Promise<void> {
    await this.#deps.cluster.scheduler.sleep(delayMs);
  }
}

/** Returns a unique V8-serialized string. */
export function payloadOf(number: number): Uint8Array {
  const text = `message ${number}`;
  return Uint8Array.from([0xff, 0x0f, 0x22, text.length, ...Buffer.from(text, 'latin1')]);
}
