/** Both sides of a spool (S-30 to S-33). verify/sim/transfers/ runs them together. */
import { describe, expect, it } from 'vitest';
import { entryChecksum } from '../../storage/index.ts';
import { chunkOf } from '../support/raft/list-machine.ts';
import { alone, other, startNode, third } from '../support/raft/lone-node.ts';
import { entriesOf, openSpool } from '../support/wal/spool.ts';

const lastOf = (sent, kind) => sent.findLast(({ message }) => message.kind === kind)?.message;

/** Starts a follower that is receiving a snapshot at index 40. */
async function startReceiver(compaction = {}) {
  const stored = await openSpool();
  const started = startNode([alone, other, third], {
    spool: stored.spool,
    compaction,
    checksum: entryChecksum,
  });
  const { clock, node, sent, membership } = started;
  const deliver = async (message, term = 3) => {
    node.receive([{ from: other, to: alone, term, message }]);
    await clock.run();
  };
  const offer = async (index) => {
    const meta = {
      id: `s-${index}`,
      last: { index, term: 3 },
      membership: { index: 1, membership },
    };
    return await node.offerSnapshot({ from: other, term: 3, meta });
  };
  const report = async (spools?, term?) => {
    await deliver({ kind: 'heartbeat', commitIndex: 0, round: 1, spools }, term);
    return lastOf(sent, 'heartbeatResponse').spool;
  };
  const { snapshot } = await offer(40);
  const { requestId } = await report();
  const feed = (after, last, term?) =>
    deliver({ kind: 'spool', requestId, after, entries: entriesOf(after, last) }, term);
  const install = async () => {
    await Promise.all([snapshot.finish(), clock.run()]);
    await clock.run();
  };
  return { ...started, ...stored, snapshot, requestId, deliver, offer, report, feed, install };
}

describe('the receiver of a snapshot', () => {
  it('acknowledges spooled entries only after the install, and then removes the spool', async () => {
    const { feed, report, install, sent, node, disk } = await startReceiver();
    await feed(40, 50);
    await feed(45, 60);
    expect(await report()).toMatchObject({ after: 40, last: 60, isReplaying: false });
    expect(lastOf(sent, 'appendAccepted')).toBeUndefined();
    await install();
    expect(node.status().lastApplied).toBe(60);
    expect(lastOf(sent, 'appendAccepted').matchIndex).toBe(60);
    expect([await report(), disk.paths()]).toEqual([undefined, []]);
  });

  it('asks again once after a gap, and after a damaged entry', async () => {
    const { feed, report, deliver, requestId } = await startReceiver();
    await feed(45, 50);
    await feed(50, 55);
    expect(await report()).toMatchObject({ last: 40, requestId: requestId + 1 });
    const entries = [{ ...entriesOf(40, 41)[0], crc: 0 }];
    await deliver({ kind: 'spool', requestId: requestId + 1, after: 40, entries });
    expect(await report()).toMatchObject({ last: 40, requestId: requestId + 2 });
  });

  it('replays only as fast as it applies, and meanwhile spools on and defers offers', async () => {
    const { feed, report, install, offer, machine, node, clock } = await startReceiver();
    for (let after = 40; after < 100; after += 10) await feed(after, after + 10);
    machine.isFull = true;
    await install();
    await feed(100, 110);
    expect(node.status().lastIndex).toBe(60);
    expect(await report()).toMatchObject({ last: 110, isReplaying: true });
    expect(await offer(105)).toEqual({ kind: 'deferred' });
    machine.drain();
    await clock.run();
    expect(node.status().lastApplied).toBe(110);
  });

  it('discards a spool that grows during the replay (S-35)', async () => {
    const { feed, report, install, machine, disk } = await startReceiver({
      compactAfterBytes: 5000,
    });
    for (let after = 40; after < 100; after += 10) await feed(after, after + 10);
    machine.isFull = true;
    await install();
    for (let after = 100; after < 180; after += 10) await feed(after, after + 10);
    expect(await report()).toMatchObject({ last: 180, isReplaying: true });
    await feed(180, 190);
    expect([await report(), disk.paths()]).toEqual([undefined, []]);
  });

  it("replays nothing before it has reached the sender's term", async () => {
    const { feed, report, install, node } = await startReceiver();
    await feed(40, 50, 4);
    await install();
    expect(node.status().lastIndex).toBe(40);
    await report(undefined, 4);
    expect(node.status().lastIndex).toBe(50);
  });

  it('delays a chunk while the spool is behind', async () => {
    const { report, snapshot, clock } = await startReceiver();
    await report([{ peer: alone, index: 40, isBehind: true }]);
    const writing = snapshot.write(chunkOf(0, 'x'));
    await clock.advance(300);
    expect(snapshot.next).toBe(0);
    await report([{ peer: alone, index: 40, isBehind: false }]);
    await Promise.all([writing, clock.advance(100)]);
    expect(snapshot.next).toBe(1);
  });

  it('waits on a nearly full disk, and gives the space up on a full disk', async () => {
    const { feed, report, room, clock, disk } = await startReceiver();
    room.isFull = true;
    await feed(40, 50);
    expect((await report()).last).toBe(40);
    room.isFull = false;
    await clock.advance(1500);
    expect((await report()).last).toBe(50);
    room.reportShortage();
    expect([await report(), disk.paths()]).toEqual([undefined, []]);
  });

  it('discards a damaged spool, and keeps running', async () => {
    const { feed, report, install, disk, node, fatal } = await startReceiver();
    await feed(40, 50);
    await feed(50, 60);
    disk.flipBit(disk.paths()[1], 999);
    await install();
    expect([await report(), node.status().lastApplied, fatal]).toEqual([undefined, 50, []]);
  });
});

/** Starts a sole voter that is sending a snapshot to a learner. */
async function startSender(compaction = {}) {
  const transfers = [];
  const send = (_to, { meta }, signal) =>
    new Promise((end) => {
      transfers.push({ index: meta.last.index, signal, end });
    });
  const started = startNode([alone], {
    snapshots: { send },
    config: { autoPromote: false, windowBytesMax: 1 },
    compaction: { compactAfterEntries: 4, trailingEntries: 1, ...compaction },
  });
  const { clock, node, sent } = started;
  const write = async (count) => {
    for (let left = count; left > 0; left -= 1) node.propose(new Uint8Array(100), () => {});
    await clock.advance(50);
  };
  const respond = async (message) => {
    const { round } = lastOf(sent, 'heartbeat');
    node.receive([
      { from: other, to: alone, term: node.leaderTerm, message: { ...message, round } },
    ]);
    await clock.advance(50);
  };
  await clock.advance(2000);
  const member = { name: 'n2', peerAddress: 'h:2', grpcAddress: 'g:2' };
  void node.changeMembership({
    basedOn: 1,
    change: { kind: 'addLearners', learners: new Map([[other, member]]) },
  });
  await write(20);
  await respond({ kind: 'snapshotRequest' });
  const [{ index }] = transfers;
  const report = (count?, more?) => {
    const spool =
      count === undefined
        ? undefined
        : { after: index, last: index + count, requestId: 1, isReplaying: false, ...more };
    return respond({ kind: 'heartbeatResponse', stamp: 0, appliedIndex: 0, spool });
  };
  return { ...started, transfers, index, write, report, respond };
}

it('a follower soon drops a snapshot from before its start, unless the leader names a spool (S-5)', async () => {
  let isClosed = false;
  const keptSnapshots = [{ close: () => (isClosed = true) }];
  const { clock, node } = startNode([alone, other, third], { keptSnapshots });
  const follow = async (spools?) => {
    const message = { kind: 'heartbeat', commitIndex: 0, round: 1, spools };
    for (let ms = 0; ms < 35_000; ms += 400) {
      node.receive([{ from: other, to: alone, term: 3, message }]);
      await clock.advance(400);
    }
  };
  await follow([{ peer: third, index: 1, isBehind: false }]);
  expect(isClosed).toBe(false);
  await follow();
  expect(isClosed).toBe(true);
});

describe('the leader', () => {
  it('compacts what the spool has, and continues with appends after the replay', async () => {
    const { write, report, node, log, sent, index, transfers, clock } = await startSender();
    await write(30);
    await report(0);
    expect(lastOf(sent, 'spool').entries.at(-1).index).toBe(index + 30);
    await report(20);
    await node.compactLog();
    expect(log.base.index).toBe(index + 20);
    expect(node.status().peers[0].matchIndex).toBe(0);
    transfers[0].end({ kind: 'installed' });
    await clock.advance(100);
    await report(25, { isReplaying: true });
    await report();
    expect(lastOf(sent, 'append').prev.index).toBe(index + 25);
    expect(transfers).toHaveLength(1);
  });

  it('sends the entries again after a broken connection, and none beyond a gap', async () => {
    const { write, report, node, sent, index } = await startSender();
    await write(10);
    await report(0);
    await report(4);
    node.onUnreachable(other);
    await write(10);
    const sentCount = sent.length;
    await report(6);
    const first = sent.slice(sentCount).find(({ message }) => message.kind === 'spool');
    expect(first.message.after).toBe(index + 6);
  });

  it('keeps the log for a peer that is back on the log, although its spool still fills', async () => {
    const { write, report, respond, node, log, index, transfers } = await startSender();
    await report(0);
    transfers[0].end({ kind: 'installed' });
    await write(30);
    await respond({ kind: 'appendAccepted', matchIndex: index });
    await report(30, { after: index + 20 });
    await node.compactLog();
    expect(node.status().peers[0]).toMatchObject({
      matchIndex: index,
      spool: { isReplaying: false },
    });
    expect(log.base.index).toBeLessThanOrEqual(index);
  });

  it('keeps the log for a receiver without a spool, such as one of an older release', async () => {
    const { write, report, log, sent, index } = await startSender();
    await write(30);
    await report();
    expect(log.base.index).toBeLessThanOrEqual(index);
    expect(lastOf(sent, 'spool')).toBeUndefined();
  });

  it('gives up a snapshot that the writes have outrun, and reports that', async () => {
    const { write, report, node, transfers } = await startSender({ pinBytesMax: 50_000 });
    await write(30);
    await report(0);
    await report(0);
    await write(30);
    await node.compactLog({ pinBytesMax: 0 });
    await report(0);
    expect(transfers[0].signal.aborted).toBe(true);
    expect(node.status().peers[0].isOutrun).toBe(true);
  });
});
