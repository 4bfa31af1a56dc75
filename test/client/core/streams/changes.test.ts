/** The change feed over scripted channels. */
import { expect, test } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import * as wire from '../../../../protos/gen/kv.ts';
import { encodeChanges, encodeProgress } from '../../../../rpc/codec/changes-codec.ts';
import { followChanges } from '../../../../client/core/streams/changes.ts';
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

function setUp(channels: readonly ScriptedChannel[], since?: number) {
  const clock = new ManualClock();
  const end = new AbortController();
  const events = followChanges(
    {
      range: { prefix: keyOf('a') },
      since: since === undefined ? undefined : stamp(since),
      timeoutMs: 5000,
      signal: end.signal,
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
  })();
  const requested = () =>
    channels.map(({ requests }) =>
      requests.map((request) => {
        const { since: from } = wire.ChangesRequest.decode(request);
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
