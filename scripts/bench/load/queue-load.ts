/** Queue load: enqueues with one message per commit, and consumers that acknowledge one message at a time. */
import { serialize } from 'node:v8';

import { kvMethods, queueMethods } from '../../../api/index.ts';
import { measure, Tally, type LoadResult, type Operation } from '../../../cmd/bench/index.ts';
import type { LoadOptions } from '../../../cmd/bench/load-run.ts';
import type { Connection } from '../../../net/index.ts';
import * as kvWire from '../../../protos/gen/kv.ts';
import * as queueWire from '../../../protos/gen/queue.ts';
import { clock, connectionsPerNode, loadAt, openConnections } from './grpc-load.ts';
import { valueBytes } from './workloads.ts';

const { ListenRequest, ListenResponse } = queueWire;
export const topic = 'bench';
/**
 * Batches of this size are enqueued many times faster than they are consumed, so a fraction of the run's time suffices
 * to fill the queue.
 */
const fillBatch = 100;
const fillTimeRatio = 0.5;
/** Tag of `AtomicResponse.committed`. */
const committedTag = 0x0a;

export const queueMessage = 'm'.repeat(valueBytes);

/** Returns a gRPC commit that enqueues `messages` messages. */
export function enqueue(messages: number): Operation {
  const payload = serialize(queueMessage);
  const enqueues = Array.from({ length: messages }, () => ({ payload, topic }));
  return {
    path: kvMethods.Atomic.path,
    message: kvWire.AtomicRequest.encode({ enqueues }).finish(),
    responseBytesMin: 1,
    accepts: (response) => response[0] === committedTag,
  };
}

/** Enqueues enough for `load`. Returns a lower bound on the number of messages. */
export async function fillQueue(load: LoadOptions, endpoint: string): Promise<number> {
  const operation = enqueue(fillBatch);
  const durationMs = (load.warmupMs + load.durationMs) * fillTimeRatio;
  const options = { concurrency: load.concurrency, warmupMs: 0, durationMs };
  return (await loadAt(endpoint, () => operation, options)).operations * fillBatch;
}

/** Runs gRPC consumers at `endpoint`. */
export async function runConsumers(
  load: LoadOptions,
  endpoint: string,
  onHandled: () => void,
): Promise<LoadResult> {
  const tally = new Tally(clock);
  const connections = await openConnections(Array<string>(connectionsPerNode).fill(endpoint));
  try {
    for (let at = 0; at < load.concurrency; at += 1) {
      const connection = connections[at % connections.length];
      if (connection !== undefined) consume(connection, tally, onHandled);
    }
    return await measure(tally, load, { clock });
  } finally {
    for (const connection of connections) connection.close();
  }
}

/** Handles one message at a time. */
function consume(connection: Connection, tally: Tally, onHandled: () => void): void {
  let sentMs = 0;
  const send = (request: queueWire.IListenRequest): void =>
    stream.write(ListenRequest.encode(request).finish(), () => undefined);
  const stream = connection.stream(queueMethods.Listen.path, {
    onMessage: (message) => {
      const { delivered, settled } = ListenResponse.decode(message);
      if (settled) {
        onHandled();
        if (settled.failedAcknowledge.length > 0) tally.fail('NOT_ACKNOWLEDGED');
        else tally.succeed(sentMs);
      }
      for (const { delivery } of delivered?.messages ?? []) {
        sentMs = clock.monotonic();
        send({ settle: { acknowledge: [delivery] } });
      }
    },
    onEnd: () => tally.fail('CONSUMER_ENDED'),
  });
  send({ subscribe: { topic, maxInFlight: 1 } });
}
