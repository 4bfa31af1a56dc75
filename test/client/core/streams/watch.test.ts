/** The watch over scripted channels. */
import { expect, test } from 'vitest';
import { WatchResponse } from '../../../../protos/gen/kv.ts';
import { isStateMessage } from '../../../../client/core/codec/kv-codec.ts';
import { KvorumCallError } from '../../../../client/core/errors.ts';
import { watchKeys } from '../../../../client/core/streams/watch.ts';
import { encodeKeepAlive } from '../../../../rpc/codec/watch-codec.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { keyOf, stamp } from '../../../rpc/grpc/fake-gateway.ts';
import { endpointsOf, failure, ScriptedChannel } from '../scripted-channel.ts';

const [a, b] = [keyOf('a'), keyOf('b')];

function watched(key: Uint8Array, version: number) {
  return {
    entry: { key, ...(version > 0 && { versionstamp: stamp(version) }) },
    changed: true,
  };
}

/** Returns the state at `index` with these versions of a and b (0 if absent), both marked as changed. */
function state(index: number, ofA: number, ofB: number): Uint8Array {
  return WatchResponse.encode({
    state: {
      entries: [watched(a, ofA), watched(b, ofB)],
      ...(index > 0 && { readVersionstamp: stamp(index) }),
    },
  }).finish();
}

function setUp(channels: readonly ScriptedChannel[], timeoutMs = 5000) {
  const clock = new ManualClock();
  const end = new AbortController();
  const endpoints = endpointsOf(channels);
  const watch = watchKeys({ keys: [a, b], timeoutMs, signal: end.signal }, { clock, endpoints });
  const emitted: unknown[] = [];
  const finished = (async () => {
    try {
      for await (const { entries, versionstamp } of watch) {
        const index = versionstamp && Buffer.from(versionstamp).readUInt32BE(4);
        emitted.push([index, ...entries.map(({ changed }) => changed)]);
      }
      emitted.push('end');
    } catch (error) {
      emitted.push(error instanceof KvorumCallError ? error.code : error);
    }
  })();
  return { clock, end, emitted, finished };
}

test('states are emitted, and keepalives are not', async () => {
  const channel = new ScriptedChannel('n1', [
    state(0, 0, 0),
    encodeKeepAlive(60),
    state(3, 3, 0),
    state(5, 3, 5),
    'silence',
  ]);
  const { clock, emitted, end, finished } = setUp([channel]);
  await clock.run();
  expect(emitted).toEqual([
    [undefined, true, true],
    [3, true, false],
    [5, false, true],
  ]);
  end.abort();
  await finished;
  expect([emitted.at(-1), channel.open]).toEqual(['end', 0]);
});

test('an unchanged state is not repeated after a failover', async () => {
  const first = new ScriptedChannel('n1', [state(7, 3, 5), failure('STOPPING')]);
  const second = new ScriptedChannel('n2', [state(9, 3, 5), state(12, 0, 5), 'silence']);
  const { clock, emitted } = setUp([first, second]);
  await clock.advance(100);
  expect(emitted).toEqual([
    [7, true, true],
    [12, true, false],
  ]);
});

test('a change during a failover is emitted, relative to the last emitted state', async () => {
  const first = new ScriptedChannel('n1', [state(7, 3, 5), failure('GRPC')]);
  const second = new ScriptedChannel('n2', [state(9, 3, 8), 'silence']);
  const { clock, emitted } = setUp([first, second]);
  await clock.advance(100);
  expect(emitted.at(-1)).toEqual([9, false, true]);
});

test("a lagging node's states are skipped until it has caught up", async () => {
  const first = new ScriptedChannel('n1', [state(7, 6, 5), failure('GRPC')]);
  const second = new ScriptedChannel('n2', [
    state(5, 3, 5),
    state(6, 6, 5),
    state(8, 8, 5),
    'silence',
  ]);
  const { clock, emitted } = setUp([first, second]);
  await clock.advance(100);
  expect(emitted).toEqual([
    [7, true, true],
    [8, true, false],
  ]);
});

test('a deletion that a lagging node cannot detect is still emitted', async () => {
  const first = new ScriptedChannel('n1', [state(7, 6, 5), failure('GRPC')]);
  // The key is absent on this node at index 5, and again once the node has caught up.
  const second = new ScriptedChannel('n2', [state(5, 0, 5), encodeKeepAlive(60), 'silence']);
  const third = new ScriptedChannel('n3', [state(9, 0, 5), 'silence']);
  const { clock, emitted } = setUp([first, second, third]);
  await clock.advance(1000);
  expect(emitted).toEqual([
    [7, true, true],
    [9, true, false],
  ]);
});

test('the watch stays on a node that lags only in other keys', async () => {
  const first = new ScriptedChannel('n1', [state(7, 3, 5), failure('GRPC')]);
  const second = new ScriptedChannel('n2', [state(5, 3, 5), encodeKeepAlive(60), 'silence']);
  const { clock } = setUp([first, second]);
  await clock.advance(1000);
  expect(second.open).toBe(1);
});

test.each(['DIVERGED', 'DEADLINE_EXCEEDED'])('the watch fails over after %s', async (code) => {
  const first = new ScriptedChannel('n1', [failure(code, { retryable: false })]);
  const second = new ScriptedChannel('n2', [state(1, 1, 1), 'silence']);
  const { clock, emitted } = setUp([first, second]);
  await clock.advance(100);
  expect(emitted).toEqual([[1, true, true]]);
});

test('after a diverged node, the state is emitted again even if its versions are unchanged', async () => {
  const diverged = failure('DIVERGED', { retryable: false });
  const first = new ScriptedChannel('n1', [state(7, 3, 5), diverged]);
  const second = new ScriptedChannel('n2', [state(6, 3, 5), state(8, 3, 5), 'silence']);
  const { clock, emitted } = setUp([first, second]);
  await clock.advance(100);
  expect(emitted).toEqual([
    [7, true, true],
    [8, true, true],
  ]);
});

test('the watch restarts after a broken or ended stream', async () => {
  const broken = failure('GRPC', { retryable: false, outcome: 'unknown' });
  const channel = new ScriptedChannel(
    'n1',
    [state(1, 1, 1), broken],
    [state(2, 2, 1), 'end'],
    [state(3, 3, 1), 'silence'],
  );
  const { clock, emitted } = setUp([channel]);
  await clock.advance(200);
  expect(emitted).toEqual([
    [1, true, true],
    [2, true, false],
    [3, true, false],
  ]);
});

test.each(['INVALID_REQUEST', 'ANSWER_TOO_LARGE', 'INTERNAL'])(
  'the watch fails with %s',
  async (code) => {
    const first = new ScriptedChannel('n1', [failure(code, { retryable: false })]);
    const second = new ScriptedChannel('n2', [state(1, 1, 1), 'silence']);
    const { clock, emitted } = setUp([first, second]);
    await clock.advance(100);
    expect(emitted).toEqual([code]);
  },
);

test('the watch fails over from a node that never responds or goes silent', async () => {
  const first = new ScriptedChannel('n1', ['silence'], [state(2, 2, 2), 'silence']);
  const second = new ScriptedChannel('n2', [state(1, 1, 1), encodeKeepAlive(60), 'silence']);
  const { clock, emitted } = setUp([first, second], 20_000);
  await clock.advance(1999);
  expect(emitted).toEqual([]);
  await clock.advance(100);
  expect([emitted.length, first.cancelled]).toEqual([1, 1]);
  await clock.advance(14_900);
  expect(emitted).toEqual([[1, true, true]]);
  await clock.advance(200);
  expect(emitted).toEqual([
    [1, true, true],
    [2, true, true],
  ]);
  expect([first.open, second.open]).toEqual([1, 0]);
});

test.each([11_000, undefined])(
  'the watch fails over from a stale node (%s ms) only if there is another',
  async (age) => {
    const old = [state(1, 1, 1), encodeKeepAlive(age), state(3, 3, 3), 'silence' as const];
    const other = new ScriptedChannel('n2', [state(2, 2, 1), encodeKeepAlive(10_000), 'silence']);
    const both = setUp([new ScriptedChannel('n1', [...old]), other]);
    await both.clock.advance(100);
    expect(both.emitted).toEqual([
      [1, true, true],
      [2, true, false],
    ]);
    const alone = setUp([new ScriptedChannel('n1', [...old])]);
    await alone.clock.advance(100);
    expect(alone.emitted).toEqual([
      [1, true, true],
      [3, true, true],
    ]);
  },
);

test('the watch tries all nodes until its timeout, then reports the last failure', async () => {
  const [first, second] = [new ScriptedChannel('n1'), new ScriptedChannel('n2')];
  const { clock, emitted } = setUp([first, second]);
  await clock.advance(3000);
  expect(emitted).toEqual([]);
  second.scripts.push([state(1, 1, 1), failure('STOPPING')]);
  await clock.advance(5000);
  expect(emitted).toEqual([[1, true, true]]);
  await clock.advance(3000);
  expect(emitted).toEqual([[1, true, true], 'UNREACHABLE']);
});

test('the watch backs off from nodes that accept it and fail immediately', async () => {
  let count = 0;
  const channel = new ScriptedChannel('n1');
  channel.connect = async () => {
    channel.scripts.push([state(++count, 1, 1), failure('OVERLOADED')]);
    return await Promise.resolve(true);
  };
  const { clock, emitted } = setUp([channel]);
  await clock.advance(10_000);
  expect(count).toBeLessThan(30);
  expect(emitted).toEqual([[1, true, true]]);
});

test('state messages are distinguished from keepalives', () => {
  expect([state(0, 0, 0), state(3, 3, 0)].map(isStateMessage)).toEqual([true, true]);
  expect([60, undefined].map((ageMs) => isStateMessage(encodeKeepAlive(ageMs)))).toEqual([
    false,
    false,
  ]);
});
