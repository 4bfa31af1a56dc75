import { expect, test } from 'vitest';
import { InvariantError } from '../../../base/invariant.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { Disk } from '../../../storage/disk/disk.ts';
import { openHint, readHint } from '../../../storage/wal/durable-hint.ts';
import { batchFrameLength, encodeBatchFrame, paddedLength } from '../../../storage/wal/frame.ts';
import type { Batch } from '../../../storage/wal/frame.ts';
import { recoverLog } from '../../../storage/wal/recovery.ts';
import { rewriteSegment } from '../../../storage/wal/rewrite.ts';
import { GROUP_BYTES_MAX, SegmentChain } from '../../../storage/wal/segment-chain.ts';
import type { PlannedFrame } from '../../../storage/wal/segment-chain.ts';
import { Wal } from '../../../storage/wal/wal.ts';
import { RoundsDisk } from '../../support/wal/faulty-disks.ts';
import {
  CLUSTER_ID,
  NODE_ID,
  FrozenClock,
  makeEntry,
  makeFirstEntry,
  makeHardState,
} from '../../support/wal/log-fixtures.ts';
import { LOG_OPTIONS } from '../../support/wal/log-workload.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';

const { directory, segmentBytes } = LOG_OPTIONS;
const owner = { clusterId: CLUSTER_ID, nodeId: NODE_ID };
const hardState = makeHardState(1, 1);

/** Opens the chain of a log with entry 1, as `Wal.open` does. */
async function openChain(disk: Disk, throwIfFailed: () => void = () => undefined) {
  const first = { hardState, entries: [makeFirstEntry()] };
  await Wal.create({ ...LOG_OPTIONS, first }, { disk });
  const clock = new FrozenClock();
  const { segments, lastFrame } = await recoverLog(
    { directory, owner, hintedFrame: 0 },
    { disk, clock },
  );
  const [segment] = segments;
  if (segment === undefined) throw new Error('no segment');
  const source = { directory, segment, lastFrame, hardState, zeroFillBytes: 600, incarnation: 1 };
  const active = await rewriteSegment(source, disk);
  const files = new Map([[active.number, active.file]]);
  const hintFile = await openHint(disk, directory);
  return new SegmentChain(
    { directory, owner, segmentBytes, bulkWriteBytes: segmentBytes, incarnation: 1 },
    { disk, clock, logger: silentLogger, throwIfFailed, onFailure: () => undefined },
    { active, files, sizes: new Map(), lastFrame, hintFile },
  );
}

function planned(batch: Batch): PlannedFrame {
  return {
    length: paddedLength(batchFrameLength(batch)),
    encode: (target, start, place) => encodeBatchFrame(target, start, place, batch),
  };
}

function frameOf(index: number): PlannedFrame {
  return planned({ entries: [makeEntry({ index, command: 'x'.repeat(100) })] });
}

/** Writes entries 2 to `last`, one per frame, and returns their segments. */
async function writeUpTo(chain: SegmentChain, last: number): Promise<readonly number[]> {
  const segments: number[] = [];
  for (let index = 2; index <= last; index += 1) {
    const { segment } = await chain.write([frameOf(index)], { hardState, nextIndex: index });
    segments.push(segment);
  }
  return segments;
}

async function lastIndexOn(disk: SimDisk): Promise<number> {
  const hintedFrame = await readHint(disk, directory, owner);
  const deps = { disk, clock: new FrozenClock() };
  return (await recoverLog({ directory, owner, hintedFrame }, deps)).index.lastIndex;
}

test('frames are contiguous, and durable when the write resolves', async () => {
  const disk = new SimDisk(1);
  const chain = await openChain(disk);
  const frames = [frameOf(2), frameOf(3)];
  const { segment, position } = await chain.write(frames, { hardState, nextIndex: 2 });
  const third = await chain.write([frameOf(4)], { hardState, nextIndex: 4 });
  const length = frames.reduce((sum, frame) => sum + frame.length, 0);
  expect(third).toEqual({ segment, position: position + length });
  disk.crash('power loss', 1);
  expect(await lastIndexOn(disk)).toBe(4);
});

test('a full segment is sealed, and the next begins with the carried state (W-4)', async () => {
  const disk = new SimDisk(1);
  const chain = await openChain(disk);
  const segments = await writeUpTo(chain, 20);
  expect(new Set(segments).size).toBeGreaterThan(2);
  expect(chain.activeNumber).toBe(segments.at(-1));
  await chain.stop();
  await chain.close(true);
  expect(await lastIndexOn(disk)).toBe(20);
});

test('a switch of segments adds three rounds of disk calls to a write', async () => {
  const disk = new RoundsDisk(new SimDisk(1));
  const chain = await openChain(disk);
  const rounds = new Set();
  for (let index = 2; index <= 20; index += 1) {
    disk.rounds = 0;
    await chain.write([frameOf(index)], { hardState, nextIndex: index });
    rounds.add(disk.rounds);
  }
  expect(rounds).toEqual(new Set([1, 4]));
});

test('a group does not fit if it exceeds the rest of the segment or the group limit', async () => {
  const chain = await openChain(new SimDisk(1));
  expect([chain.fits(100), chain.fits(10_000), chain.fits(GROUP_BYTES_MAX + 1)]).toEqual([
    true,
    false,
    false,
  ]);
});

test('a failure elsewhere in the log fails a write in progress', async () => {
  let failure: Error | undefined;
  const chain = await openChain(new SimDisk(1), () => {
    if (failure !== undefined) throw failure;
  });
  const writing = chain.write([frameOf(2)], { hardState, nextIndex: 2 });
  failure = new Error('injected');
  await expect(writing).rejects.toThrow('injected');
});

test('the oldest files are removed, and never the active one', async () => {
  const disk = new SimDisk(1);
  const chain = await openChain(disk);
  const segments = await writeUpTo(chain, 20);
  const second = segments.find((segment) => segment !== segments[0]) ?? 0;
  await chain.removeBefore(second);
  expect(() => chain.getFile(segments[0] ?? 0)).toThrow(InvariantError);
  expect(chain.getFile(second).path).toContain(second.toString(16));
  await Promise.all([chain.removeBefore(1000), chain.removeBefore(1000)]);
  const files = disk.paths().filter((path) => path.endsWith('.wal'));
  expect(files).toEqual([chain.getFile(chain.activeNumber).path]);
});
