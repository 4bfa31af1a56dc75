/** Large writes extend their segment instead of replacing zeros (W-3). */
import { expect, test, vi } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { DiskRoom } from '../../../storage/space/disk-room.ts';
import { IoError } from '../../../storage/errors.ts';
import { Wal } from '../../../storage/wal/wal.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import {
  FrozenClock,
  makeEntry,
  makeFirstEntry,
  makeHardState,
  makeWrite,
} from '../../support/wal/log-fixtures.ts';
import { LOG_OPTIONS } from '../../support/wal/log-workload.ts';

const options = { ...LOG_OPTIONS, segmentBytes: 1024 * 1024 };
const large = 60_000;

/** Returns a log in the middle of a bulk load, on a disk that waits for space as a node's does. */
async function startBulkLoad() {
  const disk = new SimDisk(1);
  const written = { plain: 0, durable: 0 };
  const open = disk.open.bind(disk);
  vi.spyOn(disk, 'open').mockImplementation(async (path, how) => {
    const file = await open(path, how);
    for (const [method, kind] of [
      ['write', 'plain'],
      ['writeDurable', 'durable'],
    ] as const) {
      const write = file[method].bind(file);
      file[method] = async (bytes: Uint8Array, position: number) => {
        written[kind] += bytes.length;
        await write(bytes, position);
      };
    }
    return file;
  });
  const clock = new FrozenClock();
  const room = new DiskRoom({ directory: '/node', hasBallast: false }, { disk, clock });
  const deps = { disk: room.disk, clock, logger: silentLogger };
  const first = { hardState: makeHardState(1, 1), entries: [makeFirstEntry()] };
  await Wal.create({ ...options, first }, deps);
  const log = await Wal.open(options, deps);
  room.endStart();
  /** Returns the bytes that were written meanwhile. */
  const append = async (count: number, bytes: number): Promise<typeof written> => {
    Object.assign(written, { plain: 0, durable: 0 });
    for (let left = count; left > 0; left -= 1) {
      const index = log.lastIndex + 1;
      await log.append(makeWrite(index, [makeEntry({ index, command: new Uint8Array(bytes) })]));
    }
    return { ...written };
  };
  const expectNothingLost = async (): Promise<void> => {
    disk.crash('power loss', 1);
    expect((await Wal.open(options, deps)).lastIndex).toBe(log.lastIndex);
  };
  await append(60, large);
  return { disk, room, clock, append, expectNothingLost };
}

test('large values are written once, in segments of the usual size', async () => {
  const { disk, append, expectNothingLost } = await startBulkLoad();
  const { plain, durable } = await append(50, large);
  expect(plain + durable).toBeLessThan(1.01 * 50 * large);
  for (const path of disk.paths().slice(1))
    expect(disk.contents(path)?.length).toBeLessThanOrEqual(options.segmentBytes);
  await expectNothingLost();
});

test('a few small writes do not end a bulk load, and many return to the zeros', async () => {
  const { append, expectNothingLost } = await startBulkLoad();
  expect((await append(5, 100)).durable).toBe(0);
  await append(30, 100);
  expect((await append(50, 100)).plain).toBe(0);
  await expectNothingLost();
});

test.each([0, 8, 9])(
  'a full disk takes another segment of writes, and then they wait (after %i more)',
  async (more) => {
    const { disk, room, clock, append, expectNothingLost } = await startBulkLoad();
    await append(more, large);
    disk.isFull = true;
    await append(Math.floor(options.segmentBytes / large), large);
    const waiting = append(1, large);
    const nextTurn = new Promise((resolve) => setImmediate(resolve, 'waits'));
    expect([await Promise.race([waiting, nextTurn]), room.isWaiting]).toEqual(['waits', true]);
    disk.isFull = false;
    clock.fire();
    await waiting;
    await expectNothingLost();
  },
);

test('a write that fails for another reason than space is not repeated in the spare (W-12)', async () => {
  const { disk, append, expectNothingLost } = await startBulkLoad();
  disk.failNth(1, 'short write');
  await expect(append(1, large)).rejects.toThrow(IoError);
  await expectNothingLost();
});
