import { beforeAll, describe, expect, test } from 'vitest';
import { asClusterId, asNodeId } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import {
  CorruptionError,
  DamagedLogError,
  IoError,
  UnrepairableError,
  WrongOwnerError,
} from '../../../storage/errors.ts';
import { encodeBatchFrame } from '../../../storage/wal/frame.ts';
import { openReadOnlyLog } from '../../../storage/wal/read-only-log.ts';
import { recoverLog } from '../../../storage/wal/recovery.ts';
import { parseSegmentName, segmentName, segmentSalt } from '../../../storage/wal/segment-header.ts';
import { Wal } from '../../../storage/wal/wal.ts';
import { passThrough } from '../../support/wal/faulty-disks.ts';
import {
  CLUSTER_ID,
  NODE_ID,
  FrozenClock,
  makeEntry,
  makeFirstEntry,
  makeHardState,
  makeMembership,
} from '../../support/wal/log-fixtures.ts';
import {
  HINT_PATH,
  appendFrame,
  changed,
  verdictOf,
  makeKnownLog,
} from '../../support/wal/log-damage.ts';
import type { Image, KnownLog, Segment } from '../../support/wal/log-damage.ts';
import { LOG_OPTIONS } from '../../support/wal/log-workload.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';

const subject = { Wal, onDisk: passThrough };
let known: KnownLog;

beforeAll(async () => {
  known = await makeKnownLog(subject, { letter: 'k' });
});

function getSegment(at: number): Segment {
  const segment = known.segments.at(at);
  if (segment === undefined) throw new Error(`no segment ${at}`);
  return segment;
}

async function openImage(image: Image): Promise<Wal> {
  const disk = new SimDisk(1);
  await disk.makeDirectory(LOG_OPTIONS.directory);
  for (const [path, bytes] of image) disk.place(path, bytes);
  const clock = new FrozenClock();
  return await Wal.open(LOG_OPTIONS, { disk, clock, logger: silentLogger });
}

describe('damage to the files of a log', () => {
  test('the fixture has sealed segments, and frames with and without proof of durability', () => {
    expect(known.segments.length).toBeGreaterThan(2);
    const last = getSegment(-1);
    const frames = last.frames.map(({ header }) => header.frame);
    expect(frames.filter((frame) => frame <= last.durableFrame).length).toBeGreaterThan(1);
    expect(frames.filter((frame) => frame > last.durableFrame).length).toBeGreaterThan(1);
  });

  test('a missing segment is rejected, but no other missing file is', async () => {
    for (const path of known.image.keys()) {
      const { kind } = await verdictOf(
        subject,
        changed(known.image, path, () => undefined),
      );
      expect([path, kind]).toEqual([path, path.endsWith('.wal') ? 'refused' : 'opened']);
    }
    const { path } = getSegment(0);
    const opening = openImage(changed(known.image, path, () => undefined));
    await expect(opening).rejects.toThrow('the file before this one is missing');
  });

  test('the error names the file, the offset and what to do', async () => {
    const { path, frames } = getSegment(0);
    const at = frames[1]?.start ?? 0;
    const image = changed(known.image, path, (bytes) => bytes.fill(0, at, at + 8));
    const opening = openImage(image);
    await expect(opening).rejects.toThrow(CorruptionError);
    await expect(opening).rejects.toThrow(
      new RegExp(`${path} at byte ${at}: frame 2 is damaged.*replace the node with a new member`),
    );
  });

  test('a segment under the name of another segment is rejected', async () => {
    const { path } = getSegment(-1);
    const image = new Map(changed(known.image, path, () => undefined));
    image.set(`${LOG_OPTIONS.directory}/${segmentName(99, 1)}`, known.image.get(path));
    await expect(openImage(image)).rejects.toThrow('the file name does not match its header');
  });

  test('a later format is rejected as unsupported', async () => {
    // The version, and with it the checksum.
    const image = changed(known.image, getSegment(0).path, (bytes) => bytes.fill(3, 11, 16));
    await expect(openImage(image)).rejects.toThrow('has log format 3, which this version');
  });
});

describe('a frame that is intact but does not continue the log', () => {
  test.each([
    ['another predecessor', 1, 0],
    ['another number', 0, 1],
  ])('is corruption: it has %s', async (_what, chainOff, frameOff) => {
    const { path, frames } = getSegment(-1);
    const last = frames.at(-1);
    if (last === undefined) throw new Error('no frame');
    const image = changed(known.image, path, (bytes) => {
      const place = {
        prevChain: last.header.crc + chainOff,
        frame: last.header.frame + 1 + frameOff,
        durableFrame: 0,
        salt: segmentSalt(
          { clusterId: CLUSTER_ID, nodeId: NODE_ID },
          parseSegmentName(path.slice(LOG_OPTIONS.directory.length + 1))?.number ?? 0,
        ),
      };
      encodeBatchFrame(bytes, last.end, place, { entries: [] });
      return bytes;
    });
    await expect(openImage(image)).rejects.toThrow('does not continue');
  });

  test('is detected even if whole files were swapped with those of another history', async () => {
    const { image: other } = await makeKnownLog(subject, { letter: 'o' });
    let swapped = 0;
    for (const { path } of known.segments) {
      const foreign = other.get(path);
      expect(foreign).not.toEqual(known.image.get(path));
      if (foreign === undefined) continue;
      swapped += 1;
      const image = changed(known.image, path, () => foreign);
      expect(await verdictOf(subject, image)).toEqual({ kind: 'refused' });
    }
    expect(swapped).toBe(known.segments.length);
  });
});

const commit = (index: number) => ({ hardState: makeHardState(1, index), entries: [] });
const marker = (index: number, term = 1) => ({
  base: { index, term },
  membership: { index: 1, membership: makeMembership() },
  hardState: makeHardState(term, index),
  isRebase: false,
});

describe('an intact frame that contradicts entries 1 to 17 is beyond repair', () => {
  const truncation = { truncateFrom: 5, entries: [] };

  test.each([
    ['entry 19 of term 1 does not continue the log', [{ entries: [makeEntry({ index: 19 })] }]],
    ['it truncates committed entries from 5', [commit(5), truncation]],
    ['it truncates committed entries', [marker(5), commit(1), truncation]],
    ['its hard state is out of range', [{ ...commit(1), isMalformed: true }]],
    ['the snapshot marker is before the base of the log', [marker(5), marker(4)]],
    ['the snapshot marker is at entry 18, but the log ends at 17', [marker(18)]],
    ['the snapshot marker has term 2, but its entry has term 1', [marker(5, 2)]],
    ['a field of the marker is out of range', [{ ...marker(5), isMalformed: true }]],
  ])('%s', async (reason, payloads) => {
    const { path } = getSegment(-1);
    const image = changed(known.image, path, (bytes) => payloads.reduce(appendFrame, bytes));
    const error = await openImage(image).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(UnrepairableError);
    expect(error).not.toBeInstanceOf(DamagedLogError);
    expect(String(error)).toContain(reason);
  });
});

test('a read-only log omits a torn tail, rejects damage, and changes no file', async () => {
  const { path, frames } = getSegment(-1);
  const disk = new SimDisk(1);
  disk.putImage(known.image);
  disk.flipBit(path, 8 * frames.at(-1).start);
  const open = () =>
    openReadOnlyLog(LOG_OPTIONS.directory, LOG_OPTIONS, { disk, clock: new FrozenClock() });
  await expect(open()).rejects.toThrow(DamagedLogError);
  disk.take(HINT_PATH);
  const log = await open();
  expect(log.entriesFrom(1, Infinity)).toHaveLength(16);
  expect([0, 16, 17].map(log.termAt)).toEqual([0, 1, undefined]);
  await log.close();
  expect(disk.operationCount).toBe(0);
});

describe('a log with another owner', () => {
  test.each([
    ['another node', { nodeId: asNodeId('00000000000000ff') }],
    ['another cluster', { clusterId: asClusterId('f'.repeat(32)) }],
  ])('is rejected by %s, which changes nothing', async (_who, other) => {
    const disk = new SimDisk(1);
    const first = { hardState: makeHardState(1, 1), entries: [makeFirstEntry()] };
    await Wal.create({ ...LOG_OPTIONS, first }, { disk });
    const before = disk.operationCount;
    const deps = { disk, clock: new FrozenClock(), logger: silentLogger };
    const opening = Wal.open({ ...LOG_OPTIONS, ...other }, deps);
    await expect(opening).rejects.toThrow(WrongOwnerError);
    await expect(opening).rejects.toThrow('start the node with its own data directory');
    expect(disk.operationCount).toBe(before);
  });
});

describe('recovery', () => {
  test('rejects a log that is missing altogether', async () => {
    await expect(openImage(new Map())).rejects.toThrow('the log of this node is missing');
  });

  test('rejects a log that ends before its commit index (W-9)', async () => {
    const disk = new SimDisk(1);
    const first = { hardState: makeHardState(1, 5), entries: [makeFirstEntry()] };
    await Wal.create({ ...LOG_OPTIONS, first }, { disk });
    const deps = { disk, clock: new FrozenClock(), logger: silentLogger };
    await expect(Wal.open(LOG_OPTIONS, deps)).rejects.toThrow(
      'the log in /node/wal ends with entry 1, but entry 5 was committed',
    );
  });

  test('reports a read error as IoError, not as corruption', async () => {
    const disk = new SimDisk(1);
    for (const [path, bytes] of known.image) disk.place(path, bytes);
    const owner = { clusterId: CLUSTER_ID, nodeId: NODE_ID };
    const options = { directory: LOG_OPTIONS.directory, owner, hintedFrame: 0 };
    const deps = { disk, clock: new FrozenClock() };
    const before = disk.readCount;
    const { segments } = await recoverLog(options, deps);
    expect(segments).toHaveLength(known.segments.length);
    const count = disk.readCount - before;
    for (let n = 1; n <= count; n += 1) {
      disk.failNthRead(n);
      await expect(recoverLog(options, deps)).rejects.toThrow(IoError);
    }
  });

  test('reports the offset of a torn tail, and none if the log ends cleanly', async () => {
    const image = changed(known.image, HINT_PATH, () => undefined);
    const { path, frames } = getSegment(-1);
    const start = frames.at(-1)?.start ?? 0;
    const torn = changed(image, path, (bytes) => bytes.fill(0, start + 16, start + 24));
    const found: (number | undefined)[] = [];
    for (const each of [image, torn]) {
      const disk = new SimDisk(1);
      for (const [name, bytes] of each) disk.place(name, bytes);
      const owner = { clusterId: CLUSTER_ID, nodeId: NODE_ID };
      const options = { directory: LOG_OPTIONS.directory, owner, hintedFrame: 0 };
      found.push((await recoverLog(options, { disk, clock: new FrozenClock() })).tornAt);
    }
    expect(found).toEqual([undefined, start]);
  });
});
