/** The change feed over scripted channels. */
import { describe, expect, test } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import * as wire from '../../../../protos/gen/kv.ts';
import { encodeChanges, encodeProgress } from '../../../../rpc/codec/changes-codec.ts';
import { followChanges, type ChangesSpan } from '../../../../client/core/streams/changes.ts';
import { encodeRecord } from '../../../../storage/kv/model/record.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { keyOf, stamp } from '../../../rpc/grpc/fake-gateway.ts';
import { endpointsOf, failure, ScriptedChannel } from '../scripted-channel.ts';

const value = { bytes: Buffer.from('v'), encoding: 'bytes' } as const;
const record = encodeRecord(value, '0'.repeat(20));

/** A message with one commit for each of `indexes`. */
function commits(upTo: number, ...indexes: readonly number[]): Uint8Array {
  const changes = [{ key: 'a', record, isExpired: false }];
  const made = indexes.map((index) => ({ index: asLogIndex(index), changes }));
  return encodeChanges({ kind: 'commits', commits: made, upTo: asLogIndex(upTo) }, 0);
}

function resync(newest: number): Uint8Array {
  const [oldest, last] = [asLogIndex(newest - 1), asLogIndex(newest)];
  return encodeChanges({ kind: 'resync', reason: 'windowPassed', oldest, newest: last }, 0);
}

function indexOf(versionstamp: Uint8Array | undefined): number | undefined {
  return versionstamp && Buffer.from(versionstamp).readUInt32BE(4);
}

function setUp(channels: readonly ScriptedChannel[], since?: number, span: ChangesSpan = {}) {
  const clock = new ManualClock();
  const end = new AbortController();
  const events = followChanges(
    {
      range: { prefix: keyOf('a') },
      since: since === undefined ? undefined : stamp(since),
      timeoutMs: 5000,
      signal: end.signal,
      ...span,
    },
    { clock, endpoints: endpointsOf(channels) },
  );
  const emitted: unknown[] = [];
  void (async () => {
    for await (const event of events) {
      const made = event.kind === 'commits' ? event.commits : [];
      emitted.push([
        event.kind,
        indexOf(event.versionstamp),
        ...made.map(({ versionstamp }) => indexOf(versionstamp)),
      ]);
    }
    emitted.push('end');
  })().catch((error: unknown) => emitted.push(error));
  const requested = () =>
    channels.map(({ requests }) =>
      requests.map((request) => {
        const { since: from, sinceMs } = wire.ChangesRequest.decode(request);
        if (sinceMs !== undefined) return `${sinceMs} ms`;
        return from.length === 0 ? 'now' : indexOf(from);
      }),
    );
  return { clock, end, emitted, requested };
}

test('the feed resumes on the next node after the last event', async () => {
  const first = new ScriptedChannel('n1', [
    encodeProgress(asLogIndex(3), 0),
    commits(8, 5, 7),
    failure('STOPPING'),
  ]);
  const second = new ScriptedChannel('n2', [commits(9, 9), 'silence']);
  const { clock, emitted, requested } = setUp([first, second]);
  await clock.advance(200);
  expect(requested()).toEqual([['now'], [8]]);
  expect(emitted).toEqual([
    ['progress', 3],
    ['commits', 8, 5, 7],
    ['commits', 9, 9],
  ]);
});

test('a node that lacks the changes is skipped for one that has them', async () => {
  const first = new ScriptedChannel('n1', [resync(50)]);
  const second = new ScriptedChannel('n2', [commits(9, 9), 'silence']);
  const { clock, emitted, requested } = setUp([first, second], 4);
  await clock.advance(200);
  expect(requested()).toEqual([[4], [4]]);
  expect(emitted).toEqual([['commits', 9, 9]]);
});

test('many new replicas without the changes neither delay the feed nor make it time out', async () => {
  const replicas = Array.from(
    { length: 24 },
    (_, at) => new ScriptedChannel(`r${at}`, [resync(50)]),
  );
  const voter = new ScriptedChannel('n1', [commits(9, 9), 'silence']);
  const { clock, emitted } = setUp([...replicas, voter], 4);
  await clock.advance(200);
  expect(emitted).toEqual([['commits', 9, 9]]);
});

test('if no node has the changes, the feed emits a resync and continues', async () => {
  const first = new ScriptedChannel('n1', [resync(50)], [commits(53, 52), 'silence']);
  const second = new ScriptedChannel('n2', [resync(51)]);
  const { clock, emitted, requested } = setUp([first, second], 4);
  await clock.advance(500);
  expect(requested()).toEqual([[4, 51], [4]]);
  expect(emitted).toEqual([
    ['resync', 51],
    ['commits', 53, 52],
  ]);
});

test('the feed emits a resync after a diverged node', async () => {
  const first = new ScriptedChannel('n1', [
    commits(8, 5),
    failure('DIVERGED', { retryable: false }),
  ]);
  const second = new ScriptedChannel('n2', [
    encodeProgress(asLogIndex(8), 0),
    commits(9, 9),
    'silence',
  ]);
  const { clock, emitted } = setUp([first, second]);
  await clock.advance(200);
  expect(emitted).toEqual([
    ['commits', 8, 5],
    ['resync', 8],
    ['commits', 9, 9],
  ]);
});

test.each(['CHANGES_OFF', 'IO', 'CORRUPTION'])(
  'the feed fails over from a node with %s, and from a stale one',
  async (code) => {
    const first = new ScriptedChannel('n1', [failure(code, { retryable: false })]);
    const second = new ScriptedChannel('n2', [encodeProgress(asLogIndex(3), 60_000)]);
    const third = new ScriptedChannel('n3', [encodeProgress(asLogIndex(4), 1), 'silence']);
    const { clock, emitted } = setUp([first, second, third]);
    await clock.advance(500);
    expect(emitted).toEqual([['progress', 4]]);
  },
);

/** The first message of a node of this release. */
function start(upTo: number, newest: number): Uint8Array {
  const retained = { oldest: asLogIndex(0), oldestMs: 0, newest: asLogIndex(newest) };
  return encodeChanges({ kind: 'commits', commits: [], upTo: asLogIndex(upTo), retained }, 0);
}

function gap(oldest: number): Uint8Array {
  const retained = { oldest: asLogIndex(oldest), oldestMs: 1000 + oldest, newest: asLogIndex(50) };
  return encodeChanges({ kind: 'resync', reason: 'windowPassed', ...retained }, 0);
}

const old = () => new ScriptedChannel('old', [encodeProgress(asLogIndex(9), 0), 'silence']);

describe('a feed of the past', () => {
  test('keeps its end across a failover, and resumes by versionstamp', async () => {
    const first = new ScriptedChannel('n1', [start(0, 9), failure('STOPPING')]);
    const second = new ScriptedChannel('n2', [start(0, 30), commits(10, 7), 'silence']);
    const span = { sinceMs: 0, untilNow: true };
    const { clock, emitted, requested } = setUp([first, second], undefined, span);
    await clock.advance(200);
    expect(requested()).toEqual([['0 ms'], [0]]);
    expect(emitted.slice(2)).toEqual([['commits', 10, 7], 'end']);
  });

  test.each([0, 1, 2])('goes on from the longest history, which node %i has', async (longest) => {
    const channels = [0, 1, 2].map((at) =>
      at === longest
        ? new ScriptedChannel(`n${at}`, [gap(5)], [start(5, 50), commits(50, 6)])
        : new ScriptedChannel(`n${at}`, [gap(20)], [gap(20)]),
    );
    const { clock, emitted } = setUp(channels, undefined, { sinceMs: 3, untilNow: true });
    await clock.advance(500);
    expect(emitted).toEqual([['resync', 5], ['progress', 5], ['commits', 50, 6], 'end']);
  });

  test('skips to the present like any feed, once it has caught up', async () => {
    const only = new ScriptedChannel('n1', [start(2, 4), commits(4, 3), gap(20)], ['silence']);
    const { clock, emitted } = setUp([only], undefined, { sinceMs: 3 });
    await clock.advance(200);
    expect(emitted.at(-1)).toEqual(['resync', 50]);
  });

  test.each([{ sinceMs: 3 }, { untilNow: true }])(
    'with %j passes over a node of release 0.6.0, and fails if there is no other',
    async (span) => {
      const current = new ScriptedChannel('new', [start(4, 9), 'silence']);
      const mixed = setUp([old(), current], undefined, span);
      const alone = setUp([old()], undefined, span);
      await mixed.clock.advance(200);
      await alone.clock.advance(200);
      expect(mixed.emitted).toEqual([['progress', 4]]);
      expect(alone.emitted).toMatchObject([{ code: 'UPGRADE_REQUIRED' }]);
    },
  );
});
