/** What clients record of one copy is right, and a fault of the database does not escape them. */
import { once } from 'node:events';
import { performance } from 'node:perf_hooks';
import { expect, test } from 'vitest';
import { LinearizabilityCheck } from '../../../chaos/checks/linearizability.ts';
import { KeySpace } from '../../../chaos/workload/key-space.ts';
import type { Store } from '../../../chaos/workload/store.ts';
import { TimedStore } from '../../../chaos/workload/timed-store.ts';
import { MemoryStore } from './memory-store.ts';
import type { PlantedFault } from './memory-store.ts';

const callsMin = 600;

function now(): number {
  return performance.now();
}

async function isRight(fault?: PlantedFault): Promise<boolean> {
  const end = new AbortController();
  const onCall = (count: number): void => {
    if (count >= callsMin) end.abort();
  };
  const observer = { now, onCall: () => undefined };
  const store = new TimedStore(new MemoryStore(onCall, fault), 'grpc', observer);
  const options = { name: 's', clients: 40, stores: [store], nodes: [store], seed: 1, now };
  const space = new KeySpace({ ...options, signal: end.signal });
  await space.ended;
  await space.readAll(store);
  const check = new LinearizabilityCheck();
  check.judge(space.name, space.operations);
  expect(space.operations.length).toBeGreaterThanOrEqual(callsMin);
  return check.result().passed;
}

test('a load on one copy of the database is linearizable', async () => {
  expect(await isRight()).toBe(true);
});

test.each<PlantedFault>(['lost writes', 'refused writes that happen', 'stale lists', 'no checks'])(
  'a database with %s is found out',
  async (fault) => {
    expect(await isRight(fault)).toBe(false);
  },
);

test('a node that holds every client up, and then answers from its past, is found out', async () => {
  const end = new AbortController();
  const woken = once(end.signal, 'abort');
  const paused: Store = {
    get: async () => {
      const isLate = answered().some(({ outcome }) => outcome.kind === 'committed');
      if (isLate) end.abort();
      await woken;
      return { kind: 'read', entries: [] };
    },
    list: async () => await woken.then(() => ({ kind: 'failed', reason: 'paused' }) as const),
    atomic: async () => await woken.then(() => ({ kind: 'notApplied', reason: 'paused' }) as const),
  };
  let space: KeySpace | undefined = undefined;
  const answered = (): KeySpace['operations'] => space?.operations ?? [];
  const stores = [new TimedStore(paused, 'grpc', { now, onCall: () => undefined })];
  const nodes = [paused, new MemoryStore(() => undefined)];
  space = new KeySpace({ name: 's', clients: 8, stores, nodes, seed: 1, now, signal: end.signal });
  await space.ended;
  const check = new LinearizabilityCheck();
  check.judge(space.name, space.operations);
  expect(check.result().passed).toBe(false);
});
