import { expect, it } from 'vitest';
import { asLogIndex, asNodeId, asTerm } from '../../../base/brand.ts';
import type { NodeId } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { SnapshotOutcome, SnapshotSource } from '../../../raft/index.ts';
import {
  OutgoingSnapshots,
  snapshotPauseMsMax,
} from '../../../raft/snapshot/outgoing-snapshots.ts';
import { SnapshotSending } from '../../../raft/snapshot/snapshot-sender.ts';
import { alone, startNode } from '../../support/raft/lone-node.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const [a = asNodeId('00000000000000a1'), b, c] = ['a1', 'a2', 'a3'].map((end) =>
  asNodeId(`00000000000000${end}`),
);
const term = asTerm(2);
const { membership } = startNode([alone]);

type Sent = {
  readonly peer: NodeId;
  readonly source: SnapshotSource;
  readonly signal: AbortSignal;
  readonly end: (outcome: SnapshotOutcome) => Promise<void>;
};

const no = (): boolean => false;
const readNothing = async (): Promise<undefined> => await Promise.resolve(undefined);

/** The applied index increases by one with every opened view. */
function startSending(logBase = 0) {
  const clock = new ManualClock();
  const running: Sent[] = [];
  const closed: string[] = [];
  const results: (readonly [NodeId, number | undefined])[] = [];
  const ended = new Set<string>();
  let opened = 0;
  const node = {
    isShortOfSpace: false,
    isReplicating: false,
    isDiskLow: false,
    minIndex: (_peer: NodeId) => logBase,
  };
  const outgoing = new OutgoingSnapshots({
    clock,
    logger: silentLogger,
    isDiskLow: () => node.isDiskLow,
    isReplica: (peer) => peer === c,
    isShortOfSpace: () => node.isShortOfSpace,
    isReplicating: () => node.isReplicating,
  });
  const sending = new SnapshotSending({
    clock,
    logger: silentLogger,
    outgoing,
    minIndex: (peer) => asLogIndex(node.minIndex(peer)),
    sender: {
      send: async ({ peer }, source, signal) =>
        await new Promise((resolve) => {
          const end = async (outcome: SnapshotOutcome): Promise<void> => {
            resolve(outcome);
            await clock.run();
          };
          running.push({ peer, source, signal, end });
        }),
    },
    open: () => {
      opened += 1;
      const id = `s-${opened}`;
      const meta = {
        id,
        last: { index: asLogIndex(100 + opened), term },
        membership: { index: asLogIndex(1), membership },
      };
      return {
        meta,
        read: readNothing,
        get hasEnded() {
          return ended.has(id);
        },
        close: () => closed.push(id),
      };
    },
    onSent: (peer, index) => results.push([peer, index]),
  });
  return { clock, running, closed, ended, results, sending, outgoing, node };
}

function need(peer: NodeId | undefined): NodeId {
  if (peer === undefined) throw new Error('there is no such peer');
  return peer;
}

it('reports the index of an installed snapshot, or the failure', async () => {
  const { running, results, sending } = startSending();
  sending.request(a, term);
  await running[0]?.end({ kind: 'installed' });
  sending.request(a, term);
  await running[1]?.end({ kind: 'failed', reason: 'gone' });
  expect(results).toEqual([
    [a, 101],
    [a, undefined],
  ]);
});

it('sends to two peers at a time from one view; a third waits (S-4)', async () => {
  const { running, sending } = startSending();
  for (const peer of [a, need(b), need(c)]) sending.request(peer, term);
  expect(running.map(({ peer }) => peer)).toEqual([a, b]);
  expect(running[0]?.source.meta).toBe(running[1]?.source.meta);
  await running[0]?.end({ kind: 'installed' });
  expect(running.map(({ peer }) => peer)).toEqual([a, b, c]);
});

it('a voter does not wait behind replicas', () => {
  const { running, sending } = startSending();
  const voter = asNodeId('00000000000000a4');
  for (const peer of [a, need(b), need(c)]) sending.request(peer, term, { isReplica: true });
  sending.request(voter, term);
  expect(running.map(({ peer }) => peer)).toEqual([a, b, voter]);
});

it('keeps the log while a replica defers the offer, and not long after (S-13)', async () => {
  const { clock, running, results, sending } = startSending();
  for (let offer = 0; offer < 5; offer++) {
    sending.request(a, term, { isReplica: true });
    await running[offer]?.end({ kind: 'deferred' });
    expect(results).toHaveLength(offer);
    await clock.advance(1000);
    expect(results.at(-1)).toEqual([a, undefined]);
    expect(sending.indexes.get(a)).toBe(101);
  }
  await clock.advance(2000);
  expect(sending.indexes.get(a)).toBeUndefined();
});

it.each([
  ['the log no longer follows', 102, { kind: 'failed', reason: 'gone' }],
  ['was not enough for the peer', 0, { kind: 'installed' }],
] as const)('a view that %s is not sent again', async (_, logBase, outcome) => {
  const { running, sending } = startSending(logBase);
  sending.request(a, term);
  await running[0]?.end(outcome);
  sending.request(a, term);
  expect(running[1]?.source.meta.id).toBe('s-2');
});

it('a duplicate request sends one snapshot', () => {
  const { running, sending } = startSending();
  sending.request(a, term);
  sending.request(a, term);
  expect(running).toHaveLength(1);
});

it('a receiver that comes back soon gets the same snapshot, later a new one (S-5)', async () => {
  const { clock, running, closed, sending } = startSending();
  sending.request(a, term);
  await running[0]?.end({ kind: 'failed', reason: 'broken' });
  await clock.advance(10_000);
  sending.request(a, term);
  expect(running[1]?.source.meta.id).toBe('s-1');
  await running[1]?.end({ kind: 'failed', reason: 'broken' });
  expect(sending.indexes.get(a)).toBe(101);
  await clock.advance(31_000);
  expect(closed).toEqual(['s-1']);
  expect(sending.indexes.get(a)).toBeUndefined();
  sending.request(a, term);
  expect(running[2]?.source.meta.id).toBe('s-2');
});

it('the next attempt opens a new view after one has ended (S-4)', async () => {
  const { running, closed, ended, results, sending } = startSending();
  sending.request(a, term);
  ended.add('s-1');
  await running[0]?.end({ kind: 'failed', reason: 'the view has ended' });
  expect([closed, [...sending.indexes.values()][0]]).toEqual([['s-1'], undefined]);
  sending.request(a, term);
  expect(running[1]?.source.meta.id).toBe('s-2');
  ended.add('s-2');
  // Before the first transfer has noticed.
  sending.request(need(b), term);
  expect(running[2]?.source.meta.id).toBe('s-3');
  await running[1]?.end({ kind: 'failed', reason: 'the view has ended' });
  expect([closed, [...sending.indexes.values()][0]]).toEqual([['s-1', 's-2'], 103]);
  await running[2]?.end({ kind: 'installed' });
  expect(results.at(-1)).toEqual([b, 103]);
});

it('running and queued transfers to a removed member are cancelled', async () => {
  const { clock, running, closed, results, sending } = startSending();
  for (const peer of [a, need(b), need(c)]) sending.request(peer, term);
  sending.keepOnly(new Set([need(b)]));
  expect(running.map(({ signal }) => signal.aborted)).toEqual([true, false]);
  await running[0]?.end({ kind: 'failed', reason: 'cancelled' });
  await running[1]?.end({ kind: 'installed' });
  expect(running).toHaveLength(2);
  expect(results).toEqual([
    [a, undefined],
    [b, 101],
  ]);
  await clock.advance(31_000);
  expect(closed).toEqual(['s-1']);
});

it('a snapshot has no maximum age (S-4)', async () => {
  const { clock, running, closed, sending } = startSending();
  sending.request(a, term);
  await clock.advance(4 * 3_600_000);
  expect([running[0]?.signal.aborted, closed]).toEqual([false, []]);
});

/** Peer `a` reads up to chunk 100, and then its stream breaks. */
async function breakTransfer(started = startSending()) {
  started.sending.request(a, term);
  await started.running.at(-1)?.source.read(100);
  await started.running.at(-1)?.end({ kind: 'failed', reason: 'broken' });
  return started;
}

it('a long transfer is kept for half an hour without progress, also by a former leader (S-5)', async () => {
  const started = await breakTransfer();
  const { clock, running, closed, sending, outgoing } = started;
  await clock.advance(snapshotPauseMsMax - 2000);
  await breakTransfer(started);
  expect(running[1]?.source.meta.id).toBe('s-1');
  sending.stop();
  expect(outgoing.usableBy(a, asLogIndex(101))).toHaveLength(1);
  await clock.advance(2000);
  expect(closed).toEqual(['s-1']);
});

it('a receiver that has lost its chunks makes progress by reading them again (S-5)', async () => {
  const { clock, running, closed, sending } = await breakTransfer();
  sending.request(a, term);
  for (let number = 0; number < 50; number += 1) await running[1]?.source.read(number);
  await clock.advance(snapshotPauseMsMax);
  await running[1]?.end({ kind: 'failed', reason: 'broken' });
  expect(closed).toEqual([]);
});

it.each(['isShortOfSpace', 'isReplicating'] as const)('%s shortens that time', async (fact) => {
  const { clock, closed, node } = await breakTransfer();
  node[fact] = true;
  await clock.advance(31_000);
  expect(closed).toEqual(['s-1']);
});

it('a snapshot from before a restart stays only while some peer may resume it', async () => {
  const clock = new ManualClock();
  const facts = { isNobodyReceiving: false, isClosed: false };
  const deps = {
    clock,
    isDiskLow: () => false,
    isShortOfSpace: () => false,
    isNobodyReceiving: () => facts.isNobodyReceiving,
  };
  const outgoing = new OutgoingSnapshots(deps, [{ close: () => (facts.isClosed = true) }]);
  await clock.advance(600_000);
  expect(facts.isClosed).toBe(false);
  facts.isNobodyReceiving = true;
  await clock.advance(31_000);
  expect(facts.isClosed).toBe(true);
  outgoing.stop();
});

it.each([
  [5000, false],
  [60_000, true],
])(
  'a restart after %i ms drops a kept snapshot that nobody has asked for: %s',
  async (ms, expected) => {
    const clock = new ManualClock();
    let isClosed = false;
    const deps = { clock, isDiskLow: no, isShortOfSpace: no, isNobodyReceiving: no };
    const outgoing = new OutgoingSnapshots(deps, [{ keep: no, close: () => (isClosed = true) }]);
    await clock.advance(ms);
    outgoing.stop();
    expect(isClosed).toBe(expected);
  },
);

it("the receiver's verification counts as progress", async () => {
  const { clock, running, closed, sending } = await breakTransfer();
  sending.request(a, term);
  await clock.advance(snapshotPauseMsMax);
  running[1]?.source.onVerifying?.();
  await running[1]?.end({ kind: 'failed', reason: 'broken' });
  await clock.advance(snapshotPauseMsMax - 2000);
  expect(closed).toEqual([]);
});

it('the disk alarm ends a running transfer, and the next waits for the space to come back (S-34)', async () => {
  const { clock, running, closed, sending, node } = startSending();
  sending.request(a, term);
  await running[0]?.source.read(100);
  node.isDiskLow = true;
  await clock.advance(31_000);
  expect(closed).toEqual(['s-1']);
  for (const attempt of [0, 1]) {
    await expect(running[attempt]?.source.read(0)).rejects.toThrow('nearly full');
    await running[attempt]?.end({ kind: 'failed', reason: 'full' });
    node.isDiskLow = attempt === 0;
    sending.request(a, term);
  }
  await running[2]?.source.read(0);
  expect(closed).toEqual(['s-1', 's-2']);
});

it('of the transfers that begin during the disk alarm, only those to replicas end (S-34)', async () => {
  const { clock, running, closed, sending, node } = startSending();
  node.isDiskLow = true;
  node.minIndex = (peer) => (peer === a ? 101 : 102);
  for (const peer of [a, need(c)]) sending.request(peer, term);
  for (const { source } of running) await source.read(100);
  await clock.advance(60_000);
  await running[0]?.source.read(101);
  expect(closed).toEqual(['s-2']);
});

it('a peer keeps its snapshot when another peer needs a newer snapshot', async () => {
  const { running, sending, node } = await breakTransfer();
  node.minIndex = (peer) => (peer === a ? 101 : 102);
  sending.request(need(b), term);
  sending.request(a, term);
  expect(running.map(({ source }) => source.meta.id)).toEqual(['s-1', 's-2', 's-1']);
});

it('an offer that is deferred for long keeps the log, but not the files', async () => {
  const { clock, running, closed, sending } = startSending();
  for (let offer = 0; offer < 40; offer++) {
    sending.request(a, term);
    await running[offer]?.end({ kind: 'deferred' });
    await clock.advance(1000);
  }
  expect([closed, sending.indexes.get(a)]).toEqual([['s-1'], 101]);
  sending.request(a, term);
  await expect(running[40]?.source.read(0)).rejects.toThrow('lapsed');
  await running[40]?.end({ kind: 'failed', reason: 'lapsed' });
  sending.request(a, term);
  expect(running[41]?.source.meta.id).toBe('s-2');
});

it('cancels everything when the node steps down', async () => {
  const { running, closed, results, sending } = startSending();
  for (const peer of [a, need(b), need(c)]) sending.request(peer, term);
  sending.stop();
  expect(running.map(({ signal }) => signal.aborted)).toEqual([true, true]);
  expect(closed).toEqual(['s-1']);
  for (const { end } of running) await end({ kind: 'failed', reason: 'cancelled' });
  expect(results).toHaveLength(2);
});

it('pauses for longer after each further failure', async () => {
  const { clock, running, results, sending } = startSending();
  const pauses = [];
  for (let attempt = 0; attempt < 4; attempt += 1) {
    sending.request(a, term);
    await running[attempt]?.end({ kind: 'failed', reason: 'slow' });
    const failedAt = clock.monotonic();
    while (results.length === attempt) await clock.advance(100);
    pauses.push(clock.monotonic() - failedAt);
  }
  expect(pauses).toEqual([0, 100, 200, 400]);
});

it('does not repeat a deferred offer after the node steps down', async () => {
  const { clock, running, results, sending } = startSending();
  sending.request(a, term, { isReplica: true });
  await running[0]?.end({ kind: 'deferred' });
  sending.stop();
  await clock.advance(5000);
  expect(results).toEqual([]);
});
