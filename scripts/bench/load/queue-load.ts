/** Queue load: enqueues with one message per commit, and consumers that acknowledge one message at a time. */
import { serialize } from 'node:v8';

import type { Clock } from '../../../base/clock.ts';
import {
  measure,
  runLoad,
  Tally,
  type LoadResult,
  type LoadTarget,
  type MeasuredTime,
  type Operation,
} from '../../../cmd/bench/index.ts';
import * as kvWire from '../../../protos/gen/kv.ts';
import * as queueWire from '../../../protos/gen/queue.ts';
import { Connection, type RequestStream } from '../../../net/grpc/client-connection.ts';
import { parseEndpoint } from '../../../net/socket/endpoint.ts';

const { ListenRequest, ListenResponse } = queueWire;
export const topic = 'bench';
const openMsMax = 10_000;
/**
 * Batches of this size are enqueued many times faster than they are consumed, so a fraction of the run's time suffices
 * to fill the queue.
 */
const fillBatch = 100;
const fillTimeRatio = 0.5;
/** Tag of `AtomicResponse.committed`. */
const committedTag = 0x0a;

export function messageOf(characters: number): string {
  return 'm'.repeat(characters);
}

/** Returns a gRPC commit that enqueues `messages` messages. */
export function enqueue(characters: number, messages: number): Operation {
  const payload = serialize(messageOf(characters));
  const enqueues = Array.from({ length: messages }, () => ({ payload, topic }));
  return {
    path: '/kvorum.kv.v1.KV/Atomic',
    message: kvWire.AtomicRequest.encode({ enqueues }).finish(),
    responseBytesMin: 1,
    accepts: (response) => response[0] === committedTag,
  };
}

export type DequeueLoad = MeasuredTime & {
  /** The number of consumers. */
  readonly concurrency: number;
  /** The length of each message. */
  readonly characters: number;
  /** Waits for the compactions after the fill, which would take CPU from the consumers. */
  readonly settle: () => Promise<void>;
  /** Runs the consumers. They call `onHandled` for each message, also during the warm-up. */
  readonly consume: (onHandled: () => void) => Promise<LoadResult>;
};

/** Fills the queue through `client`, then runs the consumers. Throws if the messages run out. */
export async function runDequeueLoad(
  load: DequeueLoad,
  deps: { client: LoadTarget; clock: Clock },
): Promise<LoadResult> {
  const messages = await fill(load, deps);
  await load.settle();
  let handled = 0;
  const result = await load.consume(() => {
    handled += 1;
  });
  if (handled >= messages) throw new Error('the queue ran empty while it was measured');
  return result;
}

/** Runs gRPC consumers at `endpoint`. */
export async function runConsumers(
  load: MeasuredTime & {
    readonly endpoint: string;
    readonly connections: number;
    readonly concurrency: number;
  },
  { clock, onHandled }: { clock: Clock; onHandled: () => void },
): Promise<LoadResult> {
  const tally = new Tally(clock);
  const connections = await Promise.all(
    Array.from(
      { length: load.connections },
      async () =>
        await Connection.open(parseEndpoint(load.endpoint), AbortSignal.timeout(openMsMax)),
    ),
  );
  try {
    for (let at = 0; at < load.concurrency; at += 1) {
      const connection = connections[at % connections.length];
      if (connection !== undefined)
        new Consumer(connection, { tally, clock, onHandled }).subscribe();
    }
    return await measure(tally, load, { clock });
  } finally {
    for (const connection of connections) connection.close();
  }
}

/** Returns a lower bound on the number of messages. */
async function fill(
  load: DequeueLoad,
  deps: { client: LoadTarget; clock: Clock },
): Promise<number> {
  const operation = enqueue(load.characters, fillBatch);
  const { operations } = await runLoad(
    () => operation,
    {
      concurrency: load.concurrency,
      warmupMs: 0,
      durationMs: (load.warmupMs + load.durationMs) * fillTimeRatio,
    },
    deps,
  );
  return operations * fillBatch;
}

/** Handles one message at a time. */
class Consumer {
  readonly #tally: Tally;
  readonly #clock: Clock;
  readonly #onHandled: () => void;
  readonly #stream: RequestStream;
  #sentMs = 0;

  constructor(connection: Connection, deps: { tally: Tally; clock: Clock; onHandled: () => void }) {
    this.#onHandled = deps.onHandled;
    this.#tally = deps.tally;
    this.#clock = deps.clock;
    this.#stream = connection.stream('/kvorum.queue.v1.Queue/Listen', {
      onMessage: (message) => this.#take(message),
      onEnd: () => this.#tally.fail('CONSUMER_ENDED'),
    });
  }

  subscribe(): void {
    this.#send({ subscribe: { topic, maxInFlight: 1 } });
  }

  #take(message: Uint8Array): void {
    const { delivered, settled } = ListenResponse.decode(message);
    if (settled !== undefined) {
      this.#onHandled();
      if ((settled.failedAcknowledge ?? []).length > 0) this.#tally.fail('NOT_ACKNOWLEDGED');
      else this.#tally.succeed(this.#sentMs);
    }
    for (const { delivery } of delivered?.messages ?? []) {
      this.#sentMs = this.#clock.monotonic();
      this.#send({ settle: { acknowledge: [delivery ?? new Uint8Array()] } });
    }
  }

  #send(request: queueWire.IListenRequest): void {
    this.#stream.write(ListenRequest.encode(request).finish(), () => undefined);
  }
}
