/** The state of a connection, with a real client on a manual clock. */
import { expect, test, vi } from 'vitest';
import { KeyvKvorum } from '../../../client/adapters/keyv.ts';
import { CoreClient } from '../../../client/core/client.ts';
import { Connection } from '../../../client/core/connection.ts';
import { notApplied } from '../../../client/core/errors.ts';
import { Calls } from '../../../client/internal/calls.ts';
import { Kv } from '../../../client/kv.ts';
import { lazyClient } from '../../../client/lazy-client.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import { keyedSender } from '../../../client/web/keyed-sender.ts';
import { GetResponse } from '../../../protos/gen/kv.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const refused = notApplied('UNREACHABLE', 'connection refused');
const leaderless = Object.assign(notApplied('UNREACHABLE', 'no leader'), { code: 'NO_LEADER' });

function setUp({ isLazy = false } = {}) {
  const clock = new ManualClock();
  const connection = new Connection(clock);
  const node: { failure?: Error } = {};
  const respond = () => (node.failure ? Promise.reject(node.failure) : Promise.resolve());
  const unary = vi.fn<() => Promise<unknown>>(() =>
    respond().then(() => GetResponse.encode({ entries: [{}] }).finish()),
  );
  const channel = { endpoint: 'node', isConnected: true, unary, close: () => undefined };
  const options = { endpoints: ['node'], timeoutMs: 10_000 };
  const real = new CoreClient(options, { clock, connection, openChannel: () => channel });
  const open = vi.fn<() => Promise<unknown>>(() => respond().then(() => real));
  const client = isLazy ? lazyClient({ clock, connection, timeoutMs: 10_000 }, open) : real;
  const kv = new Kv(
    new Calls(options, { ...nativeRuntime, client, clock, connection, sender: keyedSender }),
  );
  const after = async (ms, work) => {
    const settled = work.catch((error) => error);
    await clock.run();
    await clock.advance(ms);
    return await Promise.race([settled, Promise.resolve('pending')]);
  };
  return { kv, node, clock, connection, unary, open, after };
}

test('an election is no outage, and a subscriber learns of an outage and its end', async () => {
  const { kv, node, clock, unary, after } = setUp();
  const states = [];
  const unsubscribe = kv.connection.subscribe((state) => states.push(state));
  expect(kv.connection.state).toBe('connecting');
  await after(0, kv.get(['a']));
  node.failure = leaderless;
  await after(2500, kv.get(['a']));
  node.failure = undefined;
  await clock.advance(1000);
  expect(states).toEqual(['connected']);

  node.failure = refused;
  await after(20_000, kv.get(['a']));
  expect(states).toEqual(['connected', 'offline']);
  node.failure = undefined;
  await clock.advance(2000);
  expect(states).toEqual(['connected', 'offline', 'connected']);

  unsubscribe();
  node.failure = refused;
  await after(20_000, kv.get(['a']));
  unary.mockClear();
  await clock.advance(60_000);
  kv.close();
  expect([states.length, unary.mock.calls.length, kv.connection.state]).toEqual([3, 0, 'closed']);
});

test('refusals, and failures that are far apart, are no outage', async () => {
  const { kv, node, after } = setUp();
  node.failure = notApplied('OVERLOADED', 'busy');
  await after(10_000, kv.get(['a']));
  node.failure = refused;
  for (let call = 0; call < 3; call += 1) await after(60_000, kv.get(['a'], { timeoutMs: 500 }));
  expect(kv.connection.state).toBe('connected');
});

test('an eventual read does not end an outage of the leader', async () => {
  const { kv, node, connection, after } = setUp();
  node.failure = leaderless;
  await after(10_000, kv.get(['a']));
  connection.onResponse(false);
  expect(kv.connection.state).toBe('offline');
});

test('during an outage a cache fails at once, while one call probes', async () => {
  const { kv, node, clock, after } = setUp();
  const [cache, patient] = [{}, { failFast: false }].map((more) => new KeyvKvorum({ kv, ...more }));
  node.failure = refused;
  await after(10_000, cache.get('page'));
  const probing = cache.get('page');
  const failed = { code: 'UNREACHABLE', outcome: 'not-applied', retryable: true };
  expect(await after(0, probing)).toBe('pending');
  expect(await after(0, cache.set('page', 'text'))).toMatchObject(failed);
  expect(await after(1000, probing)).toMatchObject(failed);
  expect(await after(5000, patient.get('page'))).toBe('pending');
  await clock.advance(3_600_000);
  node.failure = undefined;
  const burst = Promise.all([cache.get('page'), cache.get('page')]);
  expect(await after(5, burst)).toEqual([undefined, undefined]);
});

test('a lazy client opens at a call, and again after a failure', async () => {
  const { kv, node, clock, open, after } = setUp({ isLazy: true });
  await clock.advance(1000);
  expect(open).not.toHaveBeenCalled();
  node.failure = refused;
  expect(await after(10_000, kv.get(['a']))).toMatchObject({ code: 'UNREACHABLE' });
  expect(kv.connection.state).toBe('offline');
  node.failure = notApplied('UNAUTHENTICATED', 'wrong token');
  expect(await after(500, kv.get(['a']))).toMatchObject({ code: 'UNAUTHENTICATED' });
  node.failure = refused;
  const waiting = kv.get(['a']);
  expect(await after(2000, waiting)).toBe('pending');
  node.failure = undefined;
  expect(await after(500, waiting)).toMatchObject({ value: null });
  expect(kv.connection.state).toBe('connected');
});
