import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { kvorumDialect } from '../../../cmd/bench/kvorum-dialect.ts';
import { runLoad } from '../../../cmd/bench/load-run.ts';
import type { LoadOptions } from '../../../cmd/bench/load-run.ts';
import type { LoadResult } from '../../../cmd/bench/tally.ts';
import { startFill, startWorkload } from '../../../cmd/bench/workload.ts';
import type { NextOperation } from '../../../cmd/bench/workload.ts';
import { SystemClock } from '../../../base/system.ts';
import { LoadClient } from '../../../net/grpc/load-client.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { SingleNode } from '../single-node.ts';

const clock = new SystemClock();
const shape = { keys: 200, valueBytes: 16 };
const deps = { dialect: kvorumDialect(shape.valueBytes), random: seededRandom(5) };

let single: SingleNode;
let client: LoadClient;
beforeAll(async () => {
  single = await SingleNode.start();
  const options = { endpoints: [single.endpoint], connectionsPerEndpoint: 1 };
  client = await LoadClient.open(options, { clock });
});
afterAll(async () => {
  client.close();
  await single[Symbol.asyncDispose]();
});

async function run(next: NextOperation, options: Partial<LoadOptions> = {}): Promise<LoadResult> {
  const bounds = { concurrency: 4, warmupMs: 0, durationMs: 200 };
  return await runLoad(next, { ...bounds, ...options }, { client, clock });
}

test('a finite load is counted completely', async () => {
  const result = await run(startFill(shape, deps), { durationMs: 10_000 });
  expect(result).toMatchObject({ operations: 2, errors: {} });
  expect(result.elapsedMs).toBeLessThan(10_000);
});

test('a request and its follow-up count as one operation', async () => {
  const value = new Uint8Array(shape.valueBytes);
  const first = { ...deps.dialect.put(0, value), followUp: () => deps.dialect.put(1000, value) };
  const operations = [first, deps.dialect.get(1000, 'strong')];
  const result = await run(() => operations.shift(), { concurrency: 1, durationMs: 10_000 });
  expect([result.operations, result.errors]).toEqual([2, {}]);
});

test('an endless load stops after its duration, and its percentiles are ordered', async () => {
  let began = 0;
  const onMeasure = (): void => {
    began++;
  };
  const next = vi.fn<NextOperation>(startWorkload('put', shape, deps));
  const manual = new ManualClock();
  const options = { concurrency: 4, warmupMs: 20, durationMs: 200, onMeasure };
  const running = runLoad(next, options, { client, clock: manual });
  // Time passes only as calls complete, however slow the machine is.
  for (const stepMs of [20, 50, 150]) {
    next.mockClear();
    await expect.poll(() => next.mock.calls.length).toBeGreaterThan(8);
    await manual.advance(stepMs);
  }
  const result = await running;
  const { meanUs, p50Us, p99Us, p999Us, maxUs } = result.latency;
  expect(began).toBe(1);
  expect(result.operations).toBeGreaterThan(4);
  expect(result.errors).toEqual({});
  expect([p50Us, p99Us, p999Us, maxUs].toSorted((a, b) => a - b)).toEqual([
    p50Us,
    p99Us,
    p999Us,
    maxUs,
  ]);
  expect(meanUs).toBeGreaterThan(0);
  expect(result.perSecond).toBeCloseTo((result.operations * 1_000) / result.elapsedMs, -2);
});

test('an interrupt ends the run early and keeps the measurements', async () => {
  const interrupt = new AbortController();
  const put = startWorkload('put', shape, deps);
  let sent = 0;
  const next: NextOperation = () => {
    if (sent++ === 20) interrupt.abort();
    return put();
  };
  const result = await run(next, { durationMs: 60_000, signal: interrupt.signal });
  expect(result.operations).toBeGreaterThan(10);
  expect(result.elapsedMs).toBeLessThan(10_000);
});

async function runEight(operation): Promise<LoadResult> {
  let left = 8;
  return await run(() => (left-- > 0 ? operation : undefined), { durationMs: 60_000 });
}

test('failed calls and unexpected responses are counted as errors by code', async () => {
  const put = deps.dialect.put(1, Buffer.alloc(16));
  const unknownPath = await runEight({ ...put, path: '/kvorum.kv.v1.KV/Nothing' });
  expect(Object.keys(unknownPath.errors)).toEqual(['UNIMPLEMENTED']);
  expect(unknownPath.operations).toBe(0);
  const unexpected = await runEight({ ...put, accepts: () => false });
  expect(Object.keys(unexpected.errors)).toEqual(['UNEXPECTED_ANSWER']);
  const short = await runEight({ ...put, responseBytesMin: 1_000 });
  expect(Object.keys(short.errors)).toEqual(['UNEXPECTED_ANSWER']);
  expect(short.latency).toEqual({ meanUs: 0, p50Us: 0, p99Us: 0, p999Us: 0, maxUs: 0 });
});
