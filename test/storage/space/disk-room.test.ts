import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import { ballastFileBytes } from '../../../storage/space/disk-ballast.ts';
import { diskBudget } from '../../../storage/space/disk-budget.ts';
import { MemoryDisk } from '../../../storage/disk/memory-disk.ts';
import { DiskRoom } from '../../../storage/space/disk-room.ts';
import { retryingEngine } from '../../../storage/engine/retrying-engine.ts';
import { IoError } from '../../../storage/errors.ts';
import { KvStateMachine, stateMachineDefaults } from '../../../storage/kv/state-machine.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { openMachine } from '../../support/storage/kv-fixture.ts';
import { openLevelEngine } from '../../support/storage/level-directory.ts';
import {
  applyUpTo,
  contentsOf,
  metaOf,
  openSimDirectory,
  readAll,
  receive,
} from '../../support/storage/machine-snapshots.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';

const noSpace = new IoError('cannot write /d/f: ENOSPC', { path: '/d/f', lacksSpace: true });
const onFatal = (error: unknown) => expect.unreachable(String(error));

async function setUp({ hasBallast = false } = {}) {
  const disk = new SimDisk(1);
  const clock = new ManualClock();
  const room = new DiskRoom({ directory: '/d', hasBallast }, { disk, clock });
  room.endStart();
  await disk.makeDirectory('/d/state');
  room.fillBallast({ logBytes: 0, totalBytes: 1e9, spareBytes: 1e9 });
  await clock.run();
  return { disk, clock, room, ballast: async () => (await disk.list('/d/ballast')).length };
}

test('a write waits for space, and says so', async () => {
  const { disk, clock, room } = await setUp();
  let shortages = 0;
  room.onShortage(() => (shortages += 1));
  const file = await room.disk.open('/d/f', { create: true });
  disk.isFull = true;
  const writing = file.write(Uint8Array.of(1, 2), 0);
  await clock.run();
  expect([room.isWaiting, shortages]).toEqual([true, 1]);
  disk.isFull = false;
  await clock.advance(250);
  await writing;
  expect([room.isWaiting, ...file.readSync(0, 2)]).toEqual([false, 1, 2]);
});

test('a durable write is never repeated', async () => {
  const { disk, room } = await setUp();
  const file = await room.disk.open('/d/f', { create: true });
  disk.isFull = true;
  await expect(file.writeDurable(Uint8Array.of(1), 0)).rejects.toThrow('ENOSPC');
});

test('closing fails the writes that wait', async () => {
  const { disk, clock, room } = await setUp();
  disk.isFull = true;
  const failure = room.disk.open('/d/f', { create: true }).catch((error: unknown) => error);
  await clock.run();
  await room.close();
  expect(room.isAbandoned(await failure)).toBe(true);
});

test('the state takes no ballast, the log takes half, and a start takes the rest', async () => {
  const { disk, clock, room, ballast } = await setUp({ hasBallast: true });
  expect(await ballast()).toBe(6);
  disk.isFull = true;
  const failures = [room.disk.open('/d/state/f', { create: true }).catch(() => 'failed')];
  await clock.advance(2000);
  expect(await ballast()).toBe(6);
  failures.push(room.disk.open('/d/f', { create: true }).catch(() => 'failed'));
  await clock.advance(2000);
  expect(await ballast()).toBe(3);
  await room.close();
  expect(await Promise.all(failures)).toEqual(['failed', 'failed']);
  const next = new DiskRoom({ directory: '/d', hasBallast: true }, { disk, clock });
  await expect(next.disk.open('/d/state/f', { create: true })).rejects.toThrow('ENOSPC');
  expect(await ballast()).toBe(0);
});

test('if the log has filled the disk, checkpoints get the ballast and the margin (W-21)', async () => {
  const { disk, clock, room, ballast } = await setUp({ hasBallast: true });
  let writes = 0;
  const level = { write: async () => void (writes += await Promise.resolve(1)), reopen: onFatal };
  const engine = retryingEngine(level, { room, clock, endViews: onFatal });
  disk.isFull = true;
  room.awaitingBytes = () => room.budget.reserveBytes / 4;
  const writing = engine.write([]);
  await clock.advance(2000);
  expect([writes, await ballast()]).toEqual([0, 6]);
  room.awaitingBytes = () => room.budget.reserveBytes;
  await expect(room.requireRoom()).rejects.toThrow('no space left');
  await clock.advance(250);
  expect([writes, await ballast()]).toEqual([1, 0]);
  await writing;
});

test('a snapshot that arrives waits for space, and then goes on where it was', async () => {
  const { disk, clock, room } = await setUp();
  const sender = await openMachine(new MemoryDirectory(), immediateClock);
  applyUpTo(sender, 100);
  const source = sender.openSnapshot(metaOf(sender));
  const chunks = await readAll(source);
  const directory = await openSimDirectory(disk, '/d/state');
  const deps = { directory, room, clock: immediateClock, logger: silentLogger };
  const receiver = await KvStateMachine.open(stateMachineDefaults, { ...deps, onFatal });
  const sink = await receiver.receiveSnapshot(source.meta);
  for (const chunk of chunks.slice(0, 1)) await sink.write(chunk);
  disk.isFull = true;
  // The wait ends, so that a newer and perhaps smaller snapshot can replace this one.
  const failure = receive(sink, chunks).catch(String);
  await clock.advance(31_000);
  expect([room.isWaiting, sink.isUsable]).toEqual([false, true]);
  expect(await failure).toContain('no space left');
  const receiving = receive(sink, chunks);
  await clock.advance(1000);
  expect([room.isWaiting, sink.isUsable, sink.next]).toEqual([true, true, 1]);
  disk.isFull = false;
  await clock.advance(250);
  await receiving;
  await sink.install();
  expect(await contentsOf(receiver)).toEqual(await contentsOf(sender));
});

test('LevelDB is reopened after a write without space, and serves reads throughout', async () => {
  const path = mkdtempSync(`${tmpdir()}/kvorum-reopen-`);
  const level = await openLevelEngine(path);
  onTestFinished(async () => {
    await level.close();
    rmSync(path, { recursive: true });
  });
  const { clock, room } = await setUp();
  let endings = 0;
  const engine = retryingEngine(level, { room, clock, endViews: () => (endings += 1) });
  await engine.write([{ kind: 'put', key: 'in a table', value: '1' }]);
  await level.endTable();
  await engine.write([{ kind: 'put', key: 'in the log', value: '2' }]);
  let attempts = 0;
  const batch = {
    *[Symbol.iterator]() {
      yield { kind: 'put', key: 'late', value: '3' } as const;
      attempts += 1;
      if (attempts === 1) throw noSpace;
    },
  };
  const state = { isDone: false };
  const writing = engine.write(batch).finally(() => (state.isDone = true));
  while (!state.isDone) {
    expect([engine.get('in a table'), engine.get('in the log')]).toEqual(['1', '2']);
    await clock.advance(10);
  }
  await writing;
  expect([engine.get('late'), endings, existsSync(`${path}/standby`)]).toEqual(['3', 2, false]);
});

test.each([
  { volumeMib: 100_000, memoryMib: 32, bufferMib: 32, ballastMib: 124 },
  { volumeMib: 100_000, memoryMib: 8, bufferMib: 8, ballastMib: 100 },
  { volumeMib: 1024, memoryMib: 32, bufferMib: 8, ballastMib: 44 },
])(
  'the ballast covers a write buffer of $bufferMib MiB on a volume of $volumeMib MiB',
  async ({ volumeMib, memoryMib, bufferMib, ballastMib }) => {
    const mib = 1024 * 1024;
    const [disk, clock] = [new MemoryDisk(), new ManualClock()];
    const options = { directory: '/d', hasBallast: true, writeBufferBytesMax: memoryMib * mib };
    const room = new DiskRoom(options, { disk, clock });
    room.budget = diskBudget(volumeMib * mib);
    room.endStart();
    room.fillBallast({ logBytes: 200 * mib, totalBytes: volumeMib * mib, spareBytes: Infinity });
    await room.trimBallast(200 * mib);
    expect(room.writeBufferBytes).toBe(bufferMib * mib);
    expect((await disk.list('/d/ballast')).length * ballastFileBytes).toBe(ballastMib * mib);
  },
);

test.each([
  { volumeMib: 100_000, memoryMib: 32, marginMib: 56 },
  { volumeMib: 100_000, memoryMib: 4, marginMib: 32 },
  { volumeMib: 1024, memoryMib: 32, marginMib: 32 },
  { volumeMib: 256, memoryMib: 32, marginMib: 16 },
])(
  'LevelDB writes only with room to flush: $marginMib MiB of a volume of $volumeMib MiB',
  async ({ volumeMib, memoryMib, marginMib }) => {
    const mib = 1024 * 1024;
    const space = { totalBytes: volumeMib * mib, freeBytes: marginMib * mib };
    const disk = Object.assign(new MemoryDisk(), { space: () => Promise.resolve(space) });
    const options = { directory: '/d', hasBallast: false, writeBufferBytesMax: memoryMib * mib };
    const room = new DiskRoom(options, { disk, clock: new ManualClock() });
    await room.measure();
    expect([await room.hasRoom(0), await room.hasRoom(1)]).toEqual([true, false]);
  },
);
