/**
 * Closed-loop load through `openKv`, with exactly-once writes. The client library runs in this process, so its CPU time
 * counts; that of the load generator is negligible.
 */
import { setMaxListeners } from 'node:events';

import { assertNever } from '../../../base/invariant.ts';
import {
  KvorumCallError,
  OutcomeUnknownError,
  type Kv,
  type KvKey,
} from '../../../client/index.ts';
import {
  listEntries,
  measure,
  mixedGetRatio,
  Tally,
  type LoadResult,
  type LoadShape,
  type WorkloadName,
} from '../../../cmd/bench/index.ts';
import type { LoadOptions } from '../../../cmd/bench/load-run.ts';
import type { CallHandler } from '../../../net/grpc/call.ts';
import { clock, random } from './grpc-load.ts';
import { queueMessage, topic } from './queue-load.ts';
import { watchedKey, type Watches } from './watch-load.ts';

/** Runs consumers that each receive and accept one message at a time. The latency covers both calls. */
export async function runClientConsumers(
  load: LoadOptions,
  kv: Kv,
  onHandled: () => void,
): Promise<LoadResult> {
  await using queue = kv.queue({ topic, concurrency: load.concurrency });
  const handle = async (): Promise<void> => {
    const message = await queue.receive({ timeoutMs: load.warmupMs + load.durationMs });
    onHandled();
    if (!(await message.accept())) throw new Error('a message was not acknowledged');
  };
  return await callInTurn(load, handle);
}

/** Opens watches on the node that the client chooses. */
export function clientWatches(kv: Kv): Watches {
  const ending = new AbortController();
  const { signal } = ending;
  setMaxListeners(0, signal);
  const deliver = async (handler: CallHandler): Promise<void> => {
    for await (const [{ value }] of kv.watch<[Uint8Array]>([keyOf(watchedKey)], { signal })) {
      if (value !== null) handler.onMessage(value);
    }
  };
  return {
    begin: (_place, handler) => {
      deliver(handler).catch((error: unknown) => {
        handler.onEnd({ kind: 'unknown', reason: 'lost', message: String(error) });
      });
    },
    countEvents: () => 1,
    close: () => ending.abort(),
  };
}

/** Mirrors the workloads of `startWorkload`. */
export function callOf(
  workload: WorkloadName | 'enqueue',
  shape: LoadShape,
  kv: Kv,
): () => Promise<unknown> {
  const value = new Uint8Array(shape.valueBytes).fill(0xa5);
  const nextKey = (): KvKey => keyOf(Math.floor(random.next() * shape.keys));
  const put = (): Promise<unknown> => kv.set(nextKey(), value);
  const get = (): Promise<unknown> => kv.get(nextKey());
  switch (workload) {
    case 'put':
      return put;
    case 'get':
      return get;
    case 'get-eventual':
      return () => kv.get(nextKey(), { consistency: 'eventual' });
    case 'mixed':
      return () => (random.next() < mixedGetRatio ? get() : put());
    case 'list':
      return () => list(kv, Math.floor(random.next() * (shape.keys - listEntries + 1)));
    case 'atomic':
      return async () => {
        const check = kv.atomic().check({ key: keyOf(-1), versionstamp: null });
        const { ok } = await check.set(nextKey(), value).set(nextKey(), value).commit();
        if (!ok) throw new Error('the check of an absent key failed');
      };
    case 'enqueue':
      return () => kv.enqueue(queueMessage, { topic });
    default:
      return assertNever(workload);
  }
}

async function list(kv: Kv, first: number): Promise<void> {
  const range = { start: keyOf(first), end: keyOf(first + listEntries) };
  let count = 0;
  for await (const { value } of kv.list(range, { limit: listEntries })) {
    if (value !== null) count += 1;
  }
  if (count !== listEntries) throw new Error(`a list had ${count} entries`);
}

/** Whether a get found nothing, although every key exists. */
function isMiss(response: unknown): boolean {
  return (
    typeof response === 'object' &&
    response !== null &&
    'value' in response &&
    response.value === null
  );
}

function keyOf(n: number): KvKey {
  return ['bench', n];
}

export async function callInTurn(
  load: LoadOptions,
  call: () => Promise<unknown>,
): Promise<LoadResult> {
  const tally = new Tally(clock);
  const time = { isOver: false };
  const keepCalling = async (): Promise<void> => {
    while (!time.isOver) {
      const sentMs = clock.monotonic();
      try {
        if (isMiss(await call())) tally.fail('UNEXPECTED_ANSWER');
        else tally.succeed(sentMs);
      } catch (error) {
        if (!(error instanceof KvorumCallError || error instanceof OutcomeUnknownError))
          throw error;
        tally.fail(error.code);
      }
    }
  };
  const measured = measure(tally, load, { clock }).finally(() => {
    time.isOver = true;
  });
  await Promise.all(Array.from({ length: load.concurrency }, keepCalling));
  return await measured;
}
