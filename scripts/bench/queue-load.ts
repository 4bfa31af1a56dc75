/** Messages into a queue of Kvorum, one to a commit, and out of it again: each consumer has one at a time, and acknowledges it. */
import { serialize } from 'node:v8';

import type { Clock } from '../../base/clock.ts';
import {
  measure,
  runLoad,
  Tally,
  type LoadResult,
  type LoadTarget,
  type MeasuredTime,
  type NextOperation,
  type Operation,
} from '../../cmd/bench/index.ts';
import { kvorum as kv } from '../../protos/gen/kv.js';
import { kvorum as queue } from '../../protos/gen/queue.js';
import { Connection, parseEndpoint, type RequestStream } from '../../rpc/http2/index.ts';

const { ListenRequest, ListenResponse } = queue.queue.v1;
const topic = 'bench';
const openMsMax = 10_000;
/** So many messages to a commit are enqueued many times as fast as they are taken out, so a part of the time is enough. */
const fillBatch = 100;
const fillTimeRatio = 0.5;
/** Tag of `AtomicResponse.committed`. */
const committedTag = 0x0a;

/** Commits that enqueue one message, which is a text of so many characters. */
export function startEnqueue(characters: number): NextOperation {
  const operation = enqueue(characters, 1);
  return () => operation;
}

function enqueue(characters: number, messages: number): Operation {
  const payload = serialize('m'.repeat(characters));
  const enqueues = Array.from({ length: messages }, () => ({ payload, topic }));
  return {
    path: '/kvorum.kv.v1.KV/Atomic',
    message: kv.kv.v1.AtomicRequest.encode({ enqueues }).finish(),
    answerBytesMin: 1,
    accepts: (answer) => answer[0] === committedTag,
  };
}

export type DequeueLoad = MeasuredTime & {
  readonly endpoint: string;
  readonly connections: number;
  readonly consumers: number;
  /** Of each message. */
  readonly characters: number;
  /** Waits until LevelDB has compacted what the fill wrote, which would take the CPU from the consumers. */
  readonly settle: () => Promise<void>;
};

/** Fills the queue through `client`, then counts acknowledged messages. Throws if they run out. */
export async function runDequeueLoad(
  load: DequeueLoad,
  { client, clock }: { client: LoadTarget; clock: Clock },
): Promise<LoadResult> {
  const messages = await fill(load, { client, clock });
  await load.settle();
  const tally = new Tally(clock);
  const connections = await Promise.all(
    Array.from(
      { length: load.connections },
      async () =>
        await Connection.open(parseEndpoint(load.endpoint), AbortSignal.timeout(openMsMax)),
    ),
  );
  try {
    const consumers = Array.from({ length: load.consumers }, (_, at) => {
      const connection = connections[at % connections.length];
      return connection === undefined ? [] : [new Consumer(connection, { tally, clock })];
    }).flat();
    const result = await measure(tally, load, { clock });
    const handled = consumers.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
    if (handled >= messages) throw new Error('the queue ran empty while it was measured');
    return result;
  } finally {
    for (const connection of connections) connection.close();
  }
}

/** Gives how many messages there are at least. */
async function fill(
  load: DequeueLoad,
  deps: { client: LoadTarget; clock: Clock },
): Promise<number> {
  const operation = enqueue(load.characters, fillBatch);
  const { operations } = await runLoad(
    () => operation,
    {
      concurrency: load.consumers,
      warmupMs: 0,
      durationMs: (load.warmupMs + load.durationMs) * fillTimeRatio,
    },
    deps,
  );
  return operations * fillBatch;
}

/** Has one message at a time. */
class Consumer {
  readonly #tally: Tally;
  readonly #clock: Clock;
  readonly #stream: RequestStream;
  #sentMs = 0;
  /** Messages, those of the warm-up included. */
  acknowledged = 0;

  constructor(connection: Connection, deps: { readonly tally: Tally; readonly clock: Clock }) {
    this.#tally = deps.tally;
    this.#clock = deps.clock;
    this.#stream = connection.stream('/kvorum.queue.v1.Queue/Listen', {
      onMessage: (message) => this.#take(message),
      onEnd: () => this.#tally.fail('CONSUMER_ENDED'),
    });
    this.#send({ subscribe: { topic, maxInFlight: 1 } });
  }

  #take(message: Uint8Array): void {
    const { delivered, settled } = ListenResponse.decode(message);
    if (settled !== null && settled !== undefined) {
      this.acknowledged += 1;
      if ((settled.failedAcknowledge ?? []).length > 0) this.#tally.fail('NOT_ACKNOWLEDGED');
      else this.#tally.succeed(this.#sentMs);
    }
    for (const { delivery } of delivered?.messages ?? []) {
      this.#sentMs = this.#clock.monotonic();
      this.#send({ settle: { acknowledge: [delivery ?? new Uint8Array()] } });
    }
  }

  #send(request: queue.queue.v1.IListenRequest): void {
    this.#stream.write(ListenRequest.encode(request).finish(), () => undefined);
  }
}
