import { describe, expect, test } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { DamagedLog, DamagedLogError, IoError, repairLog } from '../../../storage/index.ts';
import { Wal } from '../../../storage/wal/wal.ts';
import { SimDisk, SimulatedCrash } from '../../../verify/sim/disk/sim-disk.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { appendFrame } from '../../support/wal/log-damage.ts';
import {
  CLUSTER_ID,
  makeEntry,
  makeMembership,
  makeMembershipEntry,
  NODE_ID,
} from '../../support/wal/log-fixtures.ts';

const [directory, owner] = ['/wal', { clusterId: CLUSTER_ID, nodeId: NODE_ID }];
const options = { ...owner, directory, incarnation: 1, segmentBytes: 2048 };
const id = (index, term = index < 6 ? 1 : 2) => ({ index, term });
const all = [
  makeMembershipEntry(1, 1),
  ...[2, 3, 4, 5, 6, 7, 8, 9].map((index) => makeEntry(id(index))),
];
const hardState = { term: 2, votedFor: NODE_ID, commitIndex: 7 };
const membership = { index: 1, membership: makeMembership() };
const part = (fields) => ({ entries: [], committed: id(1), last: id(9), ...fields });
const intactPeer = (index) => [part({ entries: all.slice(index - 1) })];

/** Entries 1 to 9, one in each frame. The last summary is written after `summedUpTo`, or else on close. */
async function setUp({ summedUpTo = Infinity, writeMore = async (_wal) => {} } = {}) {
  const disk = new SimDisk(1);
  let onTimer;
  const clock = {
    monotonic: () => 0,
    soon: (run) => immediateClock.soon(run),
    after: (_, run) => ((onTimer = run), { cancel: () => undefined }),
  };
  const deps = { disk, clock, logger: silentLogger };
  const first = { entries: all.slice(0, 1), hardState: { term: 1, commitIndex: 1 } };
  await Wal.create({ ...options, first }, deps);
  const wal = await Wal.open(options, deps);
  for (const entry of all.slice(1)) {
    const { index } = entry;
    const vote =
      index === 6 || index === 7 ? { hardState: { ...hardState, commitIndex: index } } : {};
    await wal.append({ seq: index, entries: [entry], mustSync: true, ...vote });
    if (index === summedUpTo) onTimer();
  }
  await writeMore(wal);
  if (summedUpTo === Infinity) await wal.close();
  await new Promise((resolve) => clock.soon(resolve));
  disk.crash('process crash', 0);
  disk.replace('/wal/durable.hint', disk.contents('/wal/durable.hint'));
  const path = disk.paths().find((each) => each.endsWith('.wal'));
  const bytes = Buffer.from(disk.contents(path));
  const placeOf = (index) => bytes.indexOf(`command ${index}`);

  /** Opens the log as a node does. */
  const start = async (
    checkpoint,
    peers = (_index) => [],
    vote = { term: 2, votedFor: NODE_ID },
  ) => {
    const ask = (index, choose) =>
      choose(peers(index)) ?? Promise.reject(new Error(`waits for ${index}`));
    const log = await Wal.open(options, deps).catch(async (error) => {
      if (!(error instanceof DamagedLogError)) throw error;
      const damaged = await DamagedLog.open(directory, owner, deps);
      if (damaged === undefined) throw error.beyondRepair();
      const repair = { ...options, owner, checkpoint: id(checkpoint), keptBytesMax: 10_000 };
      if (!(await repairLog(damaged, repair, { disk, ask }))) throw error.beyondRepair();
      return await Wal.open(options, deps);
    });
    const { entries } = log.partFrom(log.firstIndex, Infinity);
    await log.close();
    expect(entries).toEqual(all.slice(log.base.index, log.lastIndex));
    expect(log.stored.hardState).toMatchObject(vote);
    expect(log.stored.memberships.at(-1).membership).toEqual(makeMembership());
    return [log.firstIndex, log.lastIndex];
  };
  return {
    disk,
    path,
    placeOf,
    start,
    flip: (index) => disk.flipBit(path, 8 * placeOf(index)),
    reopen: () => Wal.open(options, deps),
    append: (payload) => disk.place(path, appendFrame(disk.contents(path), payload)),
    eraseFrom: (at) => disk.place(path, Uint8Array.from(bytes).fill(0, at)),
  };
}

describe('damage to entries that the state includes (W-18)', () => {
  test('cuts the log there', async () => {
    const { flip, start } = await setUp();
    flip(3);
    expect(await start(7)).toEqual([4, 9]);
  });

  test('needs no peer wherever it lies, even in the header, the membership or the vote', async () => {
    const end = (await setUp()).placeOf(9);
    for (let at = 0; at < end; at += 29) {
      const { disk, path, start } = await setUp();
      disk.flipBit(path, 8 * at);
      expect((await start(9))[1]).toBe(9);
    }
  });

  test('may be a bad sector (W-16)', async () => {
    const { disk, path, placeOf, start } = await setUp();
    disk.breakSector(path, placeOf(3));
    expect(await start(9)).toEqual([10, 9]);
  });
});

describe('an entry that is still needed (W-19)', () => {
  test.each([0, 2])('comes from a peer, with a checkpoint at %i', async (checkpoint) => {
    const { flip, start } = await setUp();
    for (const index of [4, 8]) flip(index);
    expect(await start(checkpoint, intactPeer)).toEqual([1, 9]);
  });

  const start8 = { base: id(8), membership };
  const other = [makeEntry(id(8, 3))];

  test.each([
    ['lacks it', { last: id(7), committed: id(7) }],
    ['has another that is not committed', { entries: other, committed: id(7) }],
    ['sends a damaged copy', { entries: [{ ...all[7], command: Uint8Array.of(1) }] }],
    ['has compacted it, but could not get this vote', { start: start8, last: id(8) }],
  ])('is awaited if the peer %s', async (_, fields) => {
    const { flip, start } = await setUp();
    flip(8);
    await expect(start(2, () => [part(fields)])).rejects.toThrow('waits for 8');
    expect(await start(2, intactPeer)).toEqual([1, 9]);
  });

  test.each([
    ['another is committed there', 8, { entries: other, committed: id(8, 3) }, [1, 7]],
    ['a later term is committed before it', 9, { committed: id(8, 3) }, [1, 8]],
    ['a snapshot will include it', 4, { start: start8 }, [9, 9]],
  ])('is dropped if %s', async (_, index, fields, kept) => {
    const { flip, start } = await setUp();
    flip(index);
    expect(await start(2, () => [part(fields)])).toEqual(kept);
  });

  test('is dropped with the rest of the log and the vote if a snapshot of a later term replaces it', async () => {
    const { flip, start } = await setUp();
    flip(4);
    const peer = part({ start: { base: id(8, 3), membership }, last: id(8, 3) });
    expect(await start(2, () => [peer], { term: 3, votedFor: undefined })).toEqual([9, 8]);
  });

  test('comes from a peer if it is damaged during the repair', async () => {
    const { flip, start } = await setUp();
    flip(4);
    const asked = [];
    const peers = (index) => {
      if (asked.push(index) === 1) flip(8);
      return [part({ entries: [all[index - 1]] })];
    };
    expect(await start(2, peers)).toEqual([1, 9]);
    expect(asked).toEqual([4, 8]);
  });

  test.each(['short write', 'failed sync'])(
    'survives a %s at any step of the repair',
    async (fault) => {
      for (let step = 1; step <= 11; step += 1) {
        const { disk, flip, start } = await setUp();
        flip(4);
        disk.failNth(step, fault);
        await expect(start(2, intactPeer)).rejects.toThrow(IoError);
        expect(await start(2, intactPeer)).toEqual([1, 9]);
        disk.crash('power loss', step);
        expect(await start(2, intactPeer)).toEqual([1, 9]);
      }
    },
  );

  test('survives a power loss at any step of the repair', async () => {
    for (let step = 1; step < 30; step += 1) {
      const { disk, path, flip, start } = await setUp();
      flip(4);
      if (step % 2 === 0) disk.flipBit(path, 0);
      disk.crashAtNth(step);
      await start(2, intactPeer).catch((error) => {
        if (!(error instanceof SimulatedCrash)) throw error;
      });
      disk.crash('power loss', step);
      expect(await start(2, intactPeer)).toEqual([1, 9]);
    }
  });
});

describe('after a crash (W-17)', () => {
  test.each([
    [4, 3],
    [9, 9],
  ])(
    'a summary at entry %i and the frames after it prove what entry %i was',
    async (summedUpTo, index) => {
      const { flip, start } = await setUp({ summedUpTo });
      flip(index);
      expect(await start(2, intactPeer)).toEqual([1, 9]);
    },
  );

  test('a truncation after the summary stays in force', async () => {
    const { append, flip, start } = await setUp({ summedUpTo: 4 });
    append({ truncateFrom: 8, entries: [] });
    flip(3);
    expect(await start(2, intactPeer)).toEqual([1, 7]);
  });

  test('a vote in a later segment stays in force', async () => {
    const vote = { term: 3, votedFor: '00000000000000ff', commitIndex: 7 };
    const writeMore = async (wal) => {
      for (let seq = 10; wal.segments.length < 2; seq += 1)
        await wal.append({ seq, entries: [], mustSync: true });
      await wal.append({ seq: 1000, hardState: vote, entries: [], mustSync: true });
    };
    const { flip, start } = await setUp({ summedUpTo: 4, writeMore });
    flip(3);
    expect(await start(2, intactPeer, vote)).toEqual([1, 9]);
  });

  test('a summary from before the last start does not prove where the log ends', async () => {
    const { disk, placeOf, reopen, start } = await setUp();
    const [{ file }] = (await reopen()).segments;
    disk.crash('process crash', 0);
    disk.flipBit(file.path, 8 * placeOf(9));
    await expect(start(2, intactPeer)).rejects.toThrow('cannot repair the log');
  });

  test('a torn write at the end does not prevent the repair (W-7)', async () => {
    const { eraseFrom, placeOf, flip, start } = await setUp({ summedUpTo: 4 });
    eraseFrom(placeOf(9));
    flip(3);
    expect(await start(2, intactPeer)).toEqual([1, 8]);
  });

  test('a bad sector after the last intact frame is not taken for a torn write (W-16)', async () => {
    const { disk, path, append, start } = await setUp({ summedUpTo: 4 });
    append({ entries: [makeEntry({ ...id(10), command: 'x'.repeat(5000) })] });
    disk.breakSector(path, 5000);
    await expect(start(2, intactPeer)).rejects.toThrow('cannot repair the log');
  });

  test.each([
    ['a frame after the summary is damaged', ({ flip }) => flip(6)],
    [
      'a batch is malformed',
      ({ append, flip }) => [append({ entries: [{ ...makeEntry(id(10)), crc: 0 }] }), flip(3)],
    ],
    [
      'a marker is malformed',
      ({ append, flip }) => [
        append({ base: id(5), membership, isMalformed: true, hardState }),
        flip(3),
      ],
    ],
    ['every segment is missing', ({ disk, path }) => disk.take(path)],
    [
      'the summary is empty',
      ({ disk, flip }) => [flip(3), disk.replace('/wal/durable.hint', new Uint8Array())],
    ],
    ['the end is erased', ({ eraseFrom, placeOf }) => eraseFrom(placeOf(3))],
    ['the end is unreadable', ({ disk, path, placeOf }) => disk.breakSector(path, placeOf(9))],
    [
      'the summary is damaged too',
      ({ disk, flip }) => [flip(3), disk.flipBit('/wal/durable.hint', 800)],
    ],
  ])('the log stays as it is if %s', async (_, damage) => {
    const log = await setUp({ summedUpTo: 4 });
    damage(log);
    const before = log.disk.operationCount;
    await expect(log.start(2, intactPeer)).rejects.toThrow('cannot repair the log');
    expect(log.disk.operationCount).toBe(before);
  });
});

test.each([
  ['terms', 70, (index) => makeEntry({ index, term: index })],
  ['memberships', 4, (index) => makeMembershipEntry(index, 2)],
])(
  'the log stays as it is if the summary lacks %s after the checkpoint',
  async (_, length, entryAt) => {
    const entries = Array.from({ length }, (_none, at) => entryAt(10 + at));
    const writeMore = (wal) => wal.append({ seq: 10, entries, mustSync: true });
    const { disk, flip, start } = await setUp({ writeMore });
    flip(3);
    const before = disk.operationCount;
    await expect(start(2, intactPeer)).rejects.toThrow('cannot repair the log');
    expect(disk.operationCount).toBe(before);
  },
);

test('the summary keeps its format', async () => {
  const bytes = Buffer.from((await setUp()).disk.contents('/wal/durable.hint'));
  expect(`${bytes.toString('hex', 0, 24)} ${bytes.toString('utf8', 24)}`).toMatchInlineSnapshot(
    `"0000000000000009a99816c30000000000000187fe7fb475 {"isClosed":true,"outline":{"hardState":{"term":2,"votedFor":"0123456789abcdef","commitIndex":7},"base":{"index":0,"term":0},"lastIndex":9,"terms":[[1,1],[6,2]],"memberships":[[1,"{\\"learners\\":[],\\"members\\":{\\"0123456789abcdef\\":{\\"grpcAddress\\":\\"localhost:2\\",\\"name\\":\\"n1\\",\\"peerAddress\\":\\"localhost:1\\"}},\\"voters\\":[\\"0123456789abcdef\\"]}"]]},"frame":9,"segment":2,"position":1080}"`,
  );
});
