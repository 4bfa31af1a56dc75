/** The register workload passes on a correct store and detects the bugs of faulty ones. */
import { once } from 'node:events';
import { performance } from 'node:perf_hooks';
import { expect, test } from 'vitest';
import { LinearizabilityChecker } from '../../../../verify/chaos/checks/linearizability.ts';
import { KeySpace } from '../../../../verify/chaos/workload/key-space.ts';
import type { Store } from '../../../../verify/chaos/workload/store.ts';
import { TimedStore } from '../../../../verify/chaos/workload/timed-store.ts';
import { MemoryStore } from './memory-store.ts';
import type { InjectedBug } from './memory-store.ts';

const callsMin = 600;

function now(): number {
  return performance.now();
}

async function isLinearizable(fault?: InjectedBug): Promise<boolean> {
  const end = new AbortController();
  const onCall = (count: number): void => {
    if (count >= callsMin) end.abort();
  };
  const observer = { now, onCall: () => undefined };
  const store = new TimedStore(new MemoryStore(onCall, fault), 'grpc', observer);
  const options = { name: 's', clients: 40, stores: [store], nodes: [store], seed: 1, now };
  const space = new KeySpace(options);
  await once(end.signal, 'abort');
  await space.stop();
  await space.readAll(store);
  const checker = new LinearizabilityChecker();
  checker.check(space.name, space.history.operations);
  expect(space.history.operations.length).toBeGreaterThanOrEqual(callsMin);
  return checker.result().passed;
}

test('the history of a correct store is linearizable', async () => {
  expect(await isLinearizable()).toBe(true);
});

test.each<InjectedBug>(['lost writes', 'rejected writes that apply', 'stale lists', 'no checks'])(
  'detects a store with %s',
  async (fault) => {
    expect(await isLinearizable(fault)).toBe(false);
  },
);

test('detects a node that blocks every client and then serves a stale read', async () => {
  const end = new AbortController();
  const woken = once(end.signal, 'abort');
  const paused: Store = {
    get: async () => {
      const isLate = completed().some(({ outcome }) => outcome.kind === 'committed');
      if (isLate) end.abort();
      await woken;
      return { kind: 'read', entries: [] };
    },
    list: async () => await woken.then(() => ({ kind: 'failed', reason: 'paused' }) as const),
    atomic: async () => await woken.then(() => ({ kind: 'notApplied', reason: 'paused' }) as const),
  };
  let space: KeySpace | undefined = undefined;
  const completed = (): KeySpace['history']['operations'] => space?.history.operations ?? [];
  const stores = [new TimedStore(paused, 'grpc', { now, onCall: () => undefined })];
  const nodes = [paused, new MemoryStore(() => undefined)];
  space = new KeySpace({ name: 's', clients: 8, stores, nodes, seed: 1, now });
  await woken;
  await space.stop();
  const checker = new LinearizabilityChecker();
  checker.check(space.name, space.history.operations);
  expect(checker.result().passed).toBe(false);
});
