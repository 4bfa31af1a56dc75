/** The value log under writes alone, with no background work. */
import { mkdtempSync, readdirSync, rmSync, statSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { seededRandom } from '../../../../verify/sim/seeded-random.ts';
import { diskBudget } from '../../../../storage/space/disk-budget.ts';
import { NodeDisk } from '../../../../storage/disk/node-disk.ts';
import { isValueFile } from '../../../../storage/engine/value-log/value-files.ts';
import { openDiskEngine } from '../../../../storage/engine/value-log/value-log-engine.ts';
import { CheckedEngine } from '../../../../storage/kv/checked-engine.ts';
import { TurningClock } from '../../../support/manual-clock.ts';
import { flipBits } from '../../../support/storage/file-damage.ts';

const totalBytes = 32 * 1024 * 1024;
const keyCount = 200;
const valueBytes = 32_000;
const liveBytes = keyCount * valueBytes;
const boundBytes = 2 * liveBytes + diskBudget(totalBytes).garbageBytes;

class SmallDisk extends NodeDisk {
  openCount = 0;
  readBytes = 0;

  override async space() {
    return await Promise.resolve({ totalBytes, freeBytes: totalBytes });
  }

  override async open(path: string, options: { readonly create: boolean }) {
    const file = await super.open(path, options);
    const [close, readSync] = [file.close.bind(file), file.readSync.bind(file)];
    this.openCount += 1;
    file.close = async () => {
      this.openCount -= 1;
      await close();
    };
    file.readSync = (position, length) => {
      this.readBytes += length;
      return readSync(position, length);
    };
    return file;
  }
}

async function setUp(options: { readonly fileBytesMax?: number } = {}) {
  const path = mkdtempSync(`${tmpdir()}/kvorum-collector-`);
  const deps = { disk: new SmallDisk(), clock: new TurningClock() };
  const open = async () => {
    const log = await openDiskEngine({ path, ...options }, deps);
    const engine = new CheckedEngine(log, 'probe');
    engine.advanceTo('checked');
    return { log, engine };
  };
  const world = await open();
  onTestFinished(async () => {
    await world.log.close();
    rmSync(path, { recursive: true });
  });
  const random = seededRandom(7);
  const model = new Map<string, string>();
  const write = async (numbers: readonly number[]) => {
    const puts = numbers.map((number) => ({
      kind: 'put' as const,
      key: `d${number}`,
      // It begins like the record of a large value.
      value: `a${random.next()}`.padEnd(valueBytes),
    }));
    for (const { key, value } of puts) model.set(key, value);
    await world.engine.write(puts);
  };
  /** Overwrites any key but the first, and returns the largest size of the files. */
  const churn = async (rounds: number) => {
    let peakBytes = 0;
    for (let round = 0; round < rounds; round += 1) {
      await write(Array.from({ length: 50 }, () => 1 + Math.floor(random.next() * (keyCount - 1))));
      const sizes = readdirSync(path)
        .filter(isValueFile)
        .map((name) => statSync(`${path}/${name}`).size);
      peakBytes = Math.max(
        peakBytes,
        sizes.reduce((sum, size) => sum + size),
      );
    }
    return peakBytes;
  };
  const restart = async () => {
    await world.log.close();
    Object.assign(world, await open());
  };
  const wrongKeys = () =>
    [...model.keys()].filter((key) => world.engine.get(key) !== model.get(key));
  await write(Array.from({ length: keyCount }, (_, number) => number));
  return {
    ...deps,
    firstFile: `${path}/000001.values`,
    world,
    model,
    write,
    churn,
    restart,
    wrongKeys,
  };
}

test('the files stay within twice their live values across restarts, and shrink under pressure', async () => {
  const { world, churn, restart, wrongKeys } = await setUp();
  for (let life = 0; life < 4; life += 1) {
    expect(await churn(4)).toBeLessThan(boundBytes);
    await restart();
  }
  world.log.setPressure('full');
  await churn(3);
  expect(await churn(2)).toBeLessThan(1.4 * liveBytes);
  expect(wrongKeys()).toEqual([]);
});

test('a held snapshot keeps only the files that it can read', async () => {
  const { world, clock, model, churn } = await setUp();
  const [snapshot, before] = [world.engine.snapshot(), model.get('d1')];
  await churn(6);
  clock.jump(60_000);
  expect(await churn(14)).toBeLessThan(boundBytes + liveBytes);
  const iterator = snapshot.iterate({ start: 'd1', end: 'e', reverse: false });
  expect(await iterator.next(1)).toEqual([['d1', before]]);
  await iterator.close();
  snapshot.close();
  expect(await churn(1)).toBeLessThan(boundBytes);
});

test('a write collects about what it adds, and not the garbage that a held snapshot releases', async () => {
  const { world, clock, write, wrongKeys } = await setUp();
  const all = Array.from({ length: 6 * keyCount }, (_, number) => number);
  await write(all);
  const snapshot = world.engine.snapshot();
  clock.jump(60_000);
  // Each held file keeps a third of its values.
  for (let first = 0; first < all.length; first += 300)
    await write(all.slice(first, first + 300).filter((number) => number % 3 > 0));
  snapshot.close();
  world.log.setPressure('tight');
  await world.log.survey([...world.log.fileLengths.keys()]);
  const { bytes, limitBytes } = world.log.garbage;
  expect(bytes).toBeGreaterThan(1.5 * limitBytes);

  const sizeBefore = world.log.valueBytes;
  await write(all.slice(0, 100));
  // Files go as a whole, and each has 1 MiB.
  const shrunkBytes = sizeBefore - world.log.valueBytes;
  expect(shrunkBytes).toBeGreaterThan(0);
  expect(shrunkBytes).toBeLessThan(2 * 1024 * 1024);
  expect(wrongKeys()).toEqual([]);
});

test.each([
  ['flipped', (file: string) => flipBits(file, 10)],
  ['cut off', (file: string) => truncateSync(file, 10)],
])('a value that is %s stays damaged, and the rest is collected', async (_, damage) => {
  const { world, firstFile, churn } = await setUp();
  damage(firstFile);
  expect(await churn(12)).toBeLessThan(boundBytes);
  expect(() => world.engine.get('d0')).toThrow('the state is damaged');
});

test('few files are open, however many there are', async () => {
  const { world, disk, restart, wrongKeys } = await setUp({ fileBytesMax: 4 * valueBytes });
  expect([world.log.fileLengths.size, wrongKeys(), disk.openCount]).toEqual([50, [], 33]);
  await restart();
  expect([wrongKeys(), disk.openCount]).toEqual([[], 32]);
});

test('a scan of heads reads little, and reports a damaged head even after its value has moved', async () => {
  const { world, disk, model, firstFile } = await setUp();
  const heads = async (start: string) => {
    const snapshot = world.engine.snapshot();
    const iterator = snapshot.iterate({ start, end: 'e', reverse: false, headsOnly: true });
    try {
      return await iterator.next(2);
    } finally {
      await iterator.close();
      snapshot.close();
    }
  };
  flipBits(firstFile, 10);
  await world.log.collect(1);
  disk.readBytes = 0;
  expect((await heads('d1')).map(([key, head]) => [key, head])).toEqual(
    ['d1', 'd10'].map((key) => [key, model.get(key)?.slice(0, 42)]),
  );
  expect(world.engine.getHead('d1')).toBe(model.get('d1')?.slice(0, 42));
  expect(disk.readBytes).toBe(3 * 48);
  expect(() => world.engine.getHead('d0')).toThrow('the state is damaged');
  await expect(heads('d0')).rejects.toThrow('the state is damaged');
});

test('a value outlives damage to its pointer, which a repair may undo', async () => {
  const { world, wrongKeys } = await setUp();
  const pointer = world.log.host.get('d0') ?? '';
  await world.log.host.write([{ kind: 'put', key: 'd0', value: pointer.replace('0', '1') }]);
  expect(await world.log.collect(1)).toBe(false);
  await world.log.host.write([{ kind: 'put', key: 'd0', value: pointer }]);
  expect(wrongKeys()).toEqual([]);
});
