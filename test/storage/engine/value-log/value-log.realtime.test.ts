import { mkdtempSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Disk } from '../../../../storage/disk/disk.ts';
import { isNoSpace } from '../../../../storage/disk/no-space.ts';
import { NodeDisk } from '../../../../storage/disk/node-disk.ts';
import { retryingDisk } from '../../../../storage/disk/retrying-disk.ts';
import type { EngineSnapshot, EngineWrite } from '../../../../storage/engine/engine.ts';
import { isValueFile } from '../../../../storage/engine/value-log/value-files.ts';
import { placeOf, pointerTo } from '../../../../storage/engine/value-log/value-index.ts';
import { openDiskEngine } from '../../../../storage/engine/value-log/value-log-engine.ts';
import { CorruptionError, IoError, ViewEndedError } from '../../../../storage/errors.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';

/** Contains every byte value. */
function valueOf(number: number, length = 3000) {
  return Buffer.from(Array.from({ length }, (_, at) => number + 7 * at)).toString('latin1');
}

function large(key: string, value: string): EngineWrite {
  return { kind: 'put', key, value, isRaw: true };
}

async function setUp() {
  const path = mkdtempSync(`${tmpdir()}/kvorum-values-`);
  const faults = { isFull: false };
  const disk: Disk = retryingDisk(new NodeDisk(), async (at, attempt) => {
    if (faults.isFull) throw new IoError('no space left on device', { path: at, lacksSpace: true });
    return await attempt();
  });
  const open = async (toleratesDamage = false) =>
    await openDiskEngine(
      { path, fileBytesMax: 10_000, toleratesDamage },
      { disk, clock: immediateClock },
    );
  const world = { engine: await open() };
  onTestFinished(async () => {
    await world.engine.close();
    rmSync(path, { recursive: true });
  });
  const restart = async (toleratesDamage = false) => {
    await world.engine.close();
    world.engine = await open(toleratesDamage);
  };
  const files = () => readdirSync(path).filter(isValueFile);
  // File 1 has a to d, and file 2 has e.
  await world.engine.write(['a', 'b', 'c', 'd'].map((key, at) => large(key, valueOf(at))));
  await world.engine.write([large('e', valueOf(4)), { kind: 'put', key: 'f', value: 'small' }]);
  return { path, world, faults, restart, files };
}

async function pagesOf(snapshot: EngineSnapshot, { reverse = false, countMax = 1000 } = {}) {
  const iterator = snapshot.iterate({ start: '', end: '\x7f', reverse });
  const pages = [];
  for (let page; (page = await iterator.next(countMax)).length > 0;) pages.push(page);
  await iterator.close();
  return pages;
}

const contents = [
  ...['a', 'b', 'c', 'd', 'e'].map((key, at) => [key, valueOf(at)]),
  ['f', 'small'],
];

test('a pointer names its place', async () => {
  const field = fc.nat({ max: 2 ** 32 - 1 });
  const places = fc.record({ file: field, position: field, length: field });
  await fc.assert(
    fc.property(places, (place) => {
      expect(placeOf(pointerTo(place))).toEqual({ ...place });
    }),
    { seed: 45 },
  );
});

test('large values are stored outside LevelDB, and read back after a restart', async () => {
  const { world, restart, files } = await setUp();
  await restart();
  await world.engine.write([large('g', valueOf(5, 1_100_000))]);
  const { engine } = world;
  expect(files()).toEqual(['000001.values', '000002.values']);
  expect([engine.valueBytes, engine.host.get('a')?.length]).toEqual([1_115_000, 27]);
  expect([engine.get('e'), engine.get('f'), engine.get('h')]).toEqual([
    valueOf(4),
    'small',
    undefined,
  ]);
  const all = [...contents, ['g', valueOf(5, 1_100_000)]];
  const snapshot = engine.snapshot();
  expect((await pagesOf(snapshot, { countMax: 2 })).flat()).toEqual(all);
  expect((await pagesOf(snapshot, { reverse: true })).flat()).toEqual(all.toReversed());
  snapshot.close();
});

test('a page of a scan is bounded by bytes, and none follows the end of its snapshot', async () => {
  const { world } = await setUp();
  const value = valueOf(0, 65_536);
  await world.engine.write(Array.from({ length: 40 }, (_, at) => large(`g${at}`, value)));
  const snapshot = world.engine.snapshot();
  const pages = await pagesOf(snapshot);
  const unfinished = snapshot.iterate({ start: 'g', end: 'h', reverse: false });
  await unfinished.next(40);
  snapshot.close();
  await expect(unfinished.next(40)).rejects.toThrow(ViewEndedError);
  await unfinished.close();
  expect(pages.flat()).toHaveLength(46);
  expect(Math.max(...pages.map((page) => page.flat().join('').length))).toBeLessThan(330_000);
});

test('a collection keeps live values, and its file stays while a snapshot can read it', async () => {
  const { world, restart, files } = await setUp();
  const { engine } = world;
  const before = engine.snapshot();
  await engine.write([
    { kind: 'delete', key: 'a' },
    large('b', valueOf(9)),
    { kind: 'put', key: 'c', value: 'x' },
  ]);
  expect(await engine.collect(1)).toBe(true);
  const after = engine.snapshot();
  await engine.removeObsolete();
  expect((await pagesOf(before)).flat()).toEqual(contents);
  before.close();
  await engine.removeObsolete();
  expect([files(), engine.valueBytes]).toEqual([['000002.values'], 9000]);
  const now = [['b', valueOf(9)], ['c', 'x'], ...contents.slice(3)];
  expect((await pagesOf(after)).flat()).toEqual(now);
  after.close();
  await restart();
  expect(now.map(([key = '']) => [key, world.engine.get(key)])).toEqual(now);
});

test('a write during a collection wins over the moved value', async () => {
  const { world } = await setUp();
  await Promise.all([
    world.engine.collect(1),
    world.engine.write([large('a', valueOf(9)), { kind: 'delete', key: 'd' }]),
  ]);
  expect(['a', 'b', 'd'].map((key) => world.engine.get(key))).toEqual([
    valueOf(9),
    valueOf(1),
    undefined,
  ]);
});

test.each(['a write', 'a collection'])('%s on a full disk loses nothing', async (what) => {
  const { world, faults, restart, files } = await setUp();
  const { engine } = world;
  const write = async () => await engine.write([large('g', valueOf(5))]);
  faults.isFull = true;
  if (what === 'a collection') await engine.collect(2);
  expect(isNoSpace(await write().catch((error: unknown) => error))).toBe(true);
  expect([await engine.collect(1), engine.get('e')]).toEqual([false, valueOf(4)]);
  faults.isFull = false;
  await engine.reopen(() => undefined);
  await write();
  for (const file of [1, 2]) expect(await engine.collect(file)).toBe(true);
  await restart();
  const snapshot = world.engine.snapshot();
  expect((await pagesOf(snapshot)).flat()).toEqual([...contents, ['g', valueOf(5)]]);
  snapshot.close();
  expect(files()).not.toContain('000002.values');
});

test('a start removes a file that LevelDB does not know', async () => {
  const { path, restart, files } = await setUp();
  writeFileSync(`${path}/000003.values`, 'left by a crash');
  await restart();
  expect(files()).toEqual(['000001.values', '000002.values']);
});

test.each([
  ['missing', (file: string) => rmSync(file)],
  ['short', (file: string) => truncateSync(file, 2000)],
])('a %s file stops a start, and a salvage reads the other values', async (_, damage) => {
  const { path, world, restart } = await setUp();
  damage(`${path}/000002.values`);
  await expect(restart()).rejects.toThrow(/000002\.values has \d+ bytes instead of 3000/);
  await restart(true);
  await world.engine.write([large('g', valueOf(5))]);
  expect(['a', 'e', 'g'].map((key) => world.engine.get(key))).toEqual([valueOf(0), '', valueOf(5)]);
});

const recordOfB = '\x7fv0000000100001770';

test.each<[string, (stored: string) => EngineWrite]>([
  ['lost', () => ({ kind: 'delete', key: recordOfB })],
  ['damaged', (stored) => ({ kind: 'put', key: recordOfB, value: stored.replace(/b$/, 'c') })],
])('a file is not collected if the record of a value is %s', async (_, damage) => {
  const { world } = await setUp();
  const { engine } = world;
  await engine.host.write([damage(engine.host.get(recordOfB) ?? '')]);
  expect([await engine.collectSome(1), await engine.collect(2)]).toEqual(['damaged', true]);
  await engine.removeObsolete();
  expect(engine.get('b')).toBe(valueOf(1));
});

test('a salvage reads the values of a file whose record is damaged', async () => {
  const { world, restart } = await setUp();
  await world.engine.host.write([{ kind: 'put', key: '\x7ff00000001', value: 'damaged' }]);
  await expect(restart()).rejects.toThrow(CorruptionError);
  await restart(true);
  expect(world.engine.get('a')).toBe(valueOf(0));
});

test('a file whose own record is lost is not taken for a leftover', async () => {
  const { world, restart, files } = await setUp();
  await world.engine.host.write([{ kind: 'delete', key: '\x7ff00000001' }]);
  await expect(restart()).rejects.toThrow(CorruptionError);
  expect(files()).toContain('000001.values');
});

test('any flipped bit in a pointer is reported, unless it keeps the meaning', async () => {
  const { world } = await setUp();
  const { engine } = world;
  const pointer = engine.host.get('b') ?? '';
  const puts = Array.from({ length: 8 * (pointer.length - 1) }, (_, bit): EngineWrite => {
    const bytes = Buffer.from(pointer, 'latin1');
    const at = 1 + (bit >> 3);
    bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << (bit & 7)), at);
    return { kind: 'put', key: `g${bit}`, value: bytes.toString('latin1') };
  });
  await engine.host.write(puts);
  const outcomes = puts.map(({ key }) => {
    try {
      return engine.get(key) === valueOf(1);
    } catch (error) {
      return error instanceof CorruptionError && 'reported';
    }
  });
  expect(new Set(outcomes)).toEqual(new Set([true, 'reported']));
});

test('on a slow disk, lookups, scans and the collection make no direct read', async () => {
  const { engine } = (await setUp()).world;
  const keys = ['a', 'e', 'f', 'missing'];
  const [values, heads] = [
    keys.map((key) => engine.get(key)),
    keys.map((key) => engine.findHead(key)),
  ];
  vi.spyOn(engine.host.budget, 'mayBlock').mockReturnValue(false);
  const charge = vi.spyOn(engine.host.budget, 'charge');
  expect(await engine.collect(1)).toBe(true);
  expect(await Promise.all(keys.map((key) => engine.fetch(key)))).toEqual(values);
  expect(await Promise.all(keys.map((key) => engine.fetchHead(key)))).toEqual(heads);
  const snapshot = engine.snapshot();
  expect((await pagesOf(snapshot)).flat()).toEqual(contents);
  expect(charge).not.toHaveBeenCalled();
  await engine.write([large('a', valueOf(9))]);
  expect((await pagesOf(snapshot, { reverse: true })).flat()).toEqual(contents.toReversed());
  snapshot.close();
});

test('a fetch finds a value whose file is collected meanwhile', async () => {
  const { engine } = (await setUp()).world;
  vi.spyOn(engine.host, 'fetch').mockResolvedValue(engine.host.get('a'));
  await engine.collect(1);
  expect(await engine.fetch('a')).toBe(valueOf(0));
  expect(await engine.fetchHead('a')).toEqual(engine.findHead('a'));
});
