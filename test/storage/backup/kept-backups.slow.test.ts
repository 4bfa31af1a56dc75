import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { asNodeId } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { generateKey, KeptBackups, openFullBackup } from '../../../storage/backup/index.ts';
import type { ValueLogEngine } from '../../../storage/engine/value-log/value-log-engine.ts';
import { IoError, levelFreezer, NodeDisk, openDiskEngine } from '../../../storage/index.ts';
import { streamOf } from '../../../verify/sim/seeded-random.ts';
import { TurningClock } from '../../support/manual-clock.ts';
import { DrivenMachine, term } from '../../support/storage/driven-machine.ts';
import { fill, idOf } from '../../support/storage/every-record.ts';
import { bytesValue, setOf } from '../../support/storage/kv-fixture.ts';
import { openLevelDirectory } from '../../support/storage/level-directory.ts';
import { bytesOf, clusterId, flipped, read, temporaryDirectory } from './samples.ts';
import { SystemClock } from '../../../base/system.ts';

const { signal } = new AbortController();
const disk = new NodeDisk();
const plain = { recipients: [], isContinuous: false };

test.each([1, 2, 3])(
  'a frozen engine has the contents of its moment, in any range (seed %i)',
  async (seed) => {
    const [root, random, deps] = [
      temporaryDirectory(),
      streamOf(seed, 'writes'),
      { disk, clock: new SystemClock() },
    ];
    const engine = await openDiskEngine(
      {
        path: join(root, 'live'),
        writeBufferBytes: 65_536,
        tableBytesMax: 1 << 20,
        blockBytes: 1024,
      },
      deps,
    );
    const draw = (count: number) => Math.floor(random.next() * count);
    const drawKey = () => `d${String.fromCharCode(draw(256), 8 * draw(32))}`.slice(0, draw(20) + 2);
    const model = new Map<string, string>();
    const change = async (length: number) => {
      const writes = Array.from({ length }, () => {
        const [key, isRaw] = [drawKey(), draw(50) === 0];
        const value = `v${String.fromCharCode(draw(256))}${draw(1e6)}`.repeat(
          isRaw ? 600 : draw(80),
        );
        const isDelete = draw(4) === 0;
        if (isDelete) model.delete(key);
        else model.set(key, value);
        return isDelete
          ? ({ kind: 'delete', key } as const)
          : ({ kind: 'put', key, value, isRaw } as const);
      });
      await engine.write(writes);
    };
    for (let batch = 0; batch < 60; batch += 1) await change(300);
    await change(seed === 1 ? 9000 : 50);
    const freezer = levelFreezer(() => engine, deps);
    await freezer.freeze(join(root, 'frozen'));
    const expected = [...model].toSorted(([a], [b]) => (a < b ? -1 : 1));
    for (let batch = 0; batch < 10; batch += 1) await change(300);
    await engine.compact({ first: 'd', last: 'e' });
    await engine.close();
    const frozen = await freezer.open(join(root, 'frozen'));
    for (const [start = '', end = ''] of [
      ['d', 'e'],
      ...Array.from({ length: 10 }, () => [drawKey(), drawKey()].toSorted()),
    ]) {
      const found: unknown[] = [];
      for await (const page of frozen.scan({ start, end }, 10_000)) found.push(...page);
      expect(found).toEqual(expected.filter(([key]) => key >= start && key < end));
    }
  },
);

test("the size of a state includes what is only in LevelDB's log", async () => {
  const deps = { disk, clock: new SystemClock() };
  const engine = await openDiskEngine({ path: temporaryDirectory() }, deps);
  onTestFinished(async () => await engine.close());
  const freezer = levelFreezer(() => engine, deps);
  const value = 'v'.repeat(1000);
  for (const millions of [1, 2]) {
    const keys = Array.from({ length: 1000 }, (_, at) => `d${millions} ${at}`);
    await engine.write(keys.map((key) => ({ kind: 'put', key, value })));
    expect(freezer.measure() / 1e6).toBeCloseTo(millions, 0);
    await engine.endTable();
    expect(freezer.measure() / 1e6).toBeCloseTo(millions, 0);
  }
});

async function setUp() {
  const [root, clock] = [temporaryDirectory(), new TurningClock()];
  const driven = await DrivenMachine.openOld(await openLevelDirectory(root));
  const { machine } = driven;
  onTestFinished(async () => await machine.close());
  driven.apply({ kind: 'raiseClusterVersion', term, version: 4 });
  for (const database of [1, 2]) {
    driven.apply({ kind: 'createDatabase', id: idOf(database), name: `db${database}` });
    await fill(driven, database);
  }
  await machine.checkpoint();
  await driven.directory.engine.endTable?.();
  const directory = join(root, 'backups');
  const freezer = levelFreezer(() => driven.directory.engine, { disk, clock });
  const deps = {
    disk,
    directory,
    freezer,
    machine,
    clusterId,
    clock,
    nodeId: asNodeId('1'.repeat(16)),
    random: streamOf(1, 'ids'),
    logger: silentLogger,
  };
  const open = (sectionBytes = 60, stateBytesMin = 0) => {
    const backups = new KeptBackups({ ...deps, limits: { stateBytesMin, sectionBytes } });
    onTestFinished(async () => await backups.close());
    return backups;
  };
  const current = async (database?: string) => {
    const full = openFullBackup(machine, { clusterId, clock, database });
    return await read(full.bytes).finally(() => full.close());
  };
  return { ...deps, driven, open, current };
}

test('after a restart, no value file that a kept backup links is collected', async () => {
  const { open, driven } = await setUp();
  const engine = driven.directory.engine as ValueLogEngine;
  await engine.write([{ kind: 'put', key: 'dx', value: 'v'.repeat(9000), isRaw: true }]);
  await engine.write([{ kind: 'delete', key: 'dx' }]);
  const before = open();
  const { id } = await before.begin(plain);
  await before.close();
  const backups = open();
  await backups.loading;
  await engine.survey([...engine.fileLengths.keys()]);
  expect(engine.garbage.bytes).toBe(0);
  await backups.discard(id);
  expect(engine.garbage.bytes).toBeGreaterThan(0);
});

async function readFrom(backups: KeptBackups, id: string, offset = 0) {
  const backup = await backups.find(id);
  if (backup === undefined) throw new Error('the backup is gone');
  return await bytesOf(backup.read(offset, signal));
}

test.each([
  [undefined, false],
  ['db1', false],
  ['db2', true],
])(
  'a backup of %s continues anywhere after writes and a restart',
  async (database, isEncrypted) => {
    const { open, current, driven } = await setUp();
    const { identity, recipient } = await generateKey();
    const [before, expected] = [open(), await current(database)];
    const { id } = await before.begin({
      ...plain,
      database,
      recipients: isEncrypted ? [recipient] : [],
    });
    driven.commit(setOf(['later'], bytesValue(1)));
    driven.apply({ kind: 'dropDatabase', id: idOf(1) });
    await driven.machine.checkpoint();
    const whole = await readFrom(before, id);
    expect(await read(whole, [identity])).toEqual(expected);
    await before.close();
    const after = open();
    for (let offset = whole.length; offset >= 0; offset -= 59)
      expect((await readFrom(after, id, offset)).equals(whole.subarray(offset))).toBe(true);
  },
);

test('nothing is kept below cluster version 5', async () => {
  const { open, driven } = await setUp();
  expect(open().isWorthwhile).toBe(false);
  driven.apply({
    kind: 'raiseClusterVersion',
    term,
    version: 5,
    reading: { clockMs: 0, random: 0 },
  });
  expect(open().isWorthwhile).toBe(true);
});

test('the backup of a small database on a large node is not kept', async () => {
  const { open, driven } = await setUp();
  const reading = { clockMs: 0, random: 0 };
  driven.apply({ kind: 'raiseClusterVersion', term, version: 5, reading });
  const backups = open(60, 50);
  expect(await backups.isWorthwhileFor(0)).toBe(false);
  expect(await backups.isWorthwhileFor(1)).toBe(true);
  expect(await backups.isWorthwhileFor(undefined)).toBe(true);
});

test('a backup whose bytes would change, or that is asked for unsent bytes, is abandoned', async () => {
  const { open } = await setUp();
  const before = open();
  const [sent, unsent] = [await before.begin(plain), await before.begin(plain)];
  await readFrom(before, sent.id);
  await before.close();
  const after = open(500);
  await expect(readFrom(after, sent.id, 1000)).rejects.toThrow('does not repeat');
  await expect(readFrom(after, unsent.id, 1000)).rejects.toThrow('cannot continue');
  expect(after.isEmpty).toBe(true);
});

test('after damage in a frozen table, and without hard links, a backup reads the running engine', async () => {
  const { open, current, directory, freezer } = await setUp();
  const backups = open();
  const { id } = await backups.begin(plain);
  const table = join(
    directory,
    id,
    readdirSync(join(directory, id)).find((name) => name.endsWith('.ldb')) ?? '',
  );
  const bytes = readFileSync(table);
  await disk.remove(table);
  writeFileSync(table, flipped(bytes, 100));
  await expect(readFrom(backups, id)).rejects.toMatchObject({ code: 'VIEW_ENDED' });
  const freeze = vi
    .spyOn(freezer, 'freeze')
    .mockRejectedValue(new IoError('no links', { path: '' }));
  for (const freezeCount of [0, 1]) {
    const next = await backups.begin(plain);
    const whole = await readFrom(backups, next.id);
    expect(await read(whole)).toEqual(await current());
    expect(await readFrom(backups, next.id, 999)).toEqual(whole.subarray(999));
    expect(freeze).toHaveBeenCalledTimes(freezeCount);
  }
});

test.each(['time', 'space'])(
  'unread backups are bounded by their number and by %s',
  async (limit) => {
    const { open, clock, machine, directory } = await setUp();
    const backups = open();
    for (let count = 0; count < 5; count += 1) await backups.begin(plain);
    clock.jump(3_500_000);
    await clock.advance(1000);
    await expect.poll(() => readdirSync(directory).length).toBe(3);
    if (limit === 'time') clock.jump(100_000);
    else vi.spyOn(machine, 'isShortOfSpace', 'get').mockReturnValue(true);
    await clock.advance(1000);
    await backups.close();
    expect(readdirSync(directory)).toEqual([]);
  },
);
