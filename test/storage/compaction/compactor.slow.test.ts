import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import type { Task } from '../../../base/scheduler.ts';
import { diskBudget } from '../../../storage/space/disk-budget.ts';
import { Compactor } from '../../../storage/compaction/compactor.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import type { EngineRange, EngineWrite } from '../../../storage/engine/engine.ts';
import { openDiskEngine } from '../../../storage/engine/value-log/value-log-engine.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import { countRecords } from '../../../storage/engine/table-sample.ts';
import { TurningClock } from '../../support/manual-clock.ts';
import { flipBits } from '../../support/storage/file-damage.ts';

const mib = 1024 * 1024;
const count = 6000;
const value = 'v\u00e9'.repeat(400);

function keyOf(number: number) {
  return `d\u00ff${String(number).padStart(6, '0')}`;
}

/** Timers fire in the next turn, as if their time had passed. */
class HurriedClock extends TurningClock {
  override after(delayMs: number, callback: () => void) {
    const immediate = setImmediate(() => {
      this.jump(delayMs);
      callback();
    });
    return { cancel: () => clearImmediate(immediate) };
  }
}

/** A LevelDB with 7 MiB in tables of 1 MiB, or with `isRaw` 5 MiB in value files. */
async function setUp({ isRaw = false, stored = value, keyCount = count, fileBytesMax = mib } = {}) {
  const path = mkdtempSync(`${tmpdir()}/kvorum-compactor-`);
  const clock = new HurriedClock();
  const options = { path, writeBufferBytes: mib, tableBytesMax: mib, fileBytesMax };
  const room = {
    disk: new NodeDisk(),
    budget: diskBudget(Infinity),
    freeBytes: Infinity,
    hasRoom: async (): Promise<boolean> => await Promise.resolve(room.freeBytes > 32 * mib),
  };
  room.disk.space = async () =>
    await Promise.resolve({ freeBytes: room.freeBytes, totalBytes: Infinity });
  const deps = { disk: room.disk, clock };
  const tasks: Task[] = [];
  const world = {
    engine: await openDiskEngine(options, deps),
    writes: 0,
    ticks: 0,
    room,
    tasks,
  };
  const failures: unknown[] = [];
  const rounds: unknown[] = [];
  let compactor: Compactor | undefined;
  onTestFinished(async () => {
    await compactor?.close();
    await world.engine.close();
    rmSync(path, { recursive: true });
  });
  const write = async (valueOf: (number: number) => string | undefined) => {
    for (let first = 0; first < keyCount; first += 500) {
      const numbers = Array.from({ length: 500 }, (_, at) => first + at);
      const writes = numbers.flatMap((number): EngineWrite[] => {
        const [key, next] = [keyOf(number), valueOf(number)];
        if (next === 'keep') return [];
        return [
          next === undefined
            ? { kind: 'delete', key }
            : { kind: 'put', key, value: next, isRaw: isRaw && next.length > 100 },
        ];
      });
      if (writes.length > 0) await world.engine.write(writes);
      world.writes += 1;
    }
  };
  const tableBytes = () =>
    readdirSync(path)
      .filter((name) => /\.(?:ldb|values)$/.test(name))
      .reduce(
        (sum, name) => sum + (statSync(`${path}/${name}`, { throwIfNoEntry: false })?.size ?? 0),
        0,
      );
  const start = () =>
    (compactor ??= new Compactor({
      engine: () => world.engine,
      writeMark: () => world.writes,
      onTableBytes: async () => {
        world.ticks += await Promise.resolve(1);
      },
      measureState: async () => await Promise.resolve(tableBytes()),
      room,
      scheduler: {
        start: (task) => {
          tasks.push(task);
          return { wake: () => undefined, stop: async () => await Promise.resolve() };
        },
      },
      clock,
      logger: { ...silentLogger, info: (fields) => rounds.push(fields) },
      onFatal: (error) => failures.push(error),
    }));
  const until = async (isDone: () => boolean) => {
    while (!isDone() && failures.length === 0) {
      for (const task of tasks) while ((await task.step()).idleMs === undefined);
      clock.jump(3000);
    }
  };
  const tick = async (ticks = 10) => {
    start();
    const goal = world.ticks + ticks;
    await until(() => world.ticks >= goal);
  };
  const restart = async () => {
    await world.engine.close();
    world.engine = await openDiskEngine(options, deps);
  };
  await write(() => stored);
  await world.engine.compact({ first: '', last: 'z' });
  return { world, clock, write, tableBytes, start, tick, until, restart, failures, rounds };
}

describe.each([
  ['tables', false],
  ['value files', true],
])('in %s', (_where, isRaw) => {
  test.each([
    ['scattered deletes', (number: number) => (number % 10 === 0 ? 'keep' : undefined)],
    ['a deleted range', (number: number) => (number < count / 10 ? 'keep' : undefined)],
    ['smaller values', (number: number) => (number % 20 === 0 ? 'keep' : 'small')],
  ])('space comes back after %s, also across a restart', async (_, valueOf) => {
    // The least that a node puts in value files. Their records in the tables are too little to be worth a rewrite.
    const stored = isRaw ? value.padEnd(2048) : value;
    const { world, write, tableBytes, tick, restart, rounds, failures } = await setUp({
      isRaw,
      stored,
    });
    const before = tableBytes();
    await write(valueOf);
    await restart();
    await tick();
    expect(tableBytes()).toBeLessThan(0.2 * before);
    for (let number = 0; number < count; number += 1) {
      const expected = valueOf(number);
      if (world.engine.get(keyOf(number)) !== (expected === 'keep' ? stored : expected))
        throw new Error(`key ${number} is wrong`);
    }
    const roundCount = rounds.length;
    world.writes += 1;
    await tick();
    expect([rounds.length, failures]).toEqual([roundCount, []]);
  });
});

test('overwrites of the same size are left to LevelDB', async () => {
  const { write, tick, rounds } = await setUp();
  await write(() => 'w\u00e8'.repeat(400));
  await tick();
  expect(rounds).toEqual([]);
});

test('overwritten values leave the value log, once there is room to move the live ones', async () => {
  const { world, write, tick } = await setUp({ isRaw: true });
  const before = world.engine.valueBytes;
  await write((number) => (number % 4 === 0 ? 'keep' : 'w\u00e8'.repeat(400)));
  world.room.freeBytes = 0;
  await tick();
  expect(world.engine.valueBytes).toBe(1.75 * before);
  world.room.freeBytes = Infinity;
  await tick();
  expect(world.engine.valueBytes).toBeLessThan(1.1 * before);
  expect(world.engine.get(keyOf(0))).toBe(value);
});

test('a compactor that is closed at once still collects value files', async () => {
  const { world, write, start, failures } = await setUp({ isRaw: true });
  const before = world.engine.valueBytes;
  await write(() => undefined);
  await start().close();
  expect(world.engine.valueBytes).toBeLessThan(0.8 * before);
  expect(failures).toEqual([]);
});

test('deletion markers with nothing below them are removed', async () => {
  const { world, tableBytes, tick } = await setUp();
  const before = tableBytes();
  const keys = Array.from({ length: 2000 }, (_, number) => `q${number}${'k'.repeat(1000)}`);
  await world.engine.write(keys.map((key) => ({ kind: 'delete', key })));
  await world.engine.endTable();
  expect(tableBytes()).toBeGreaterThan(before + mib);
  await tick();
  expect(tableBytes()).toBeLessThan(before + mib / 10);
});

test('a view keeps its data, and its tables go when it closes', async () => {
  const { world, write, tableBytes, tick } = await setUp();
  const before = tableBytes();
  const snapshot = world.engine.snapshot();
  await write(() => undefined);
  await tick();
  const iterator = snapshot.iterate({ start: '', end: 'z', reverse: false });
  expect(await iterator.next(1)).toEqual([[keyOf(0), value]]);
  expect(tableBytes()).toBeGreaterThanOrEqual(before);
  await iterator.close();
  snapshot.close();
  await tick();
  expect(tableBytes()).toBeLessThan(mib / 10);
});

test('a table that LevelDB itself replaced during a read goes too', async () => {
  const { world, write, tableBytes, tick } = await setUp();
  const snapshot = world.engine.snapshot();
  await write(() => undefined);
  await world.engine.compact({ first: '', last: 'z' });
  snapshot.close();
  await tick();
  expect(tableBytes()).toBeLessThan(mib / 10);
});

test('a compactor that is closed at once still compacts tables', async () => {
  const { write, start, tableBytes } = await setUp();
  await write(() => undefined);
  await start().close();
  expect(tableBytes()).toBeLessThan(mib);
});

test('values are collected on a disk that is too full for a checkpoint, and show as a backlog', async () => {
  const { world, write, tick } = await setUp({ isRaw: true });
  const before = world.engine.valueBytes;
  await write((number) => (number < count / 8 ? undefined : 'keep'));
  world.room.freeBytes = 0;
  await tick();
  expect((world.tasks[0]?.backlog().amount ?? 0) / before).toBeCloseTo(1 / 8, 1);
  world.room.freeBytes = 12 * mib;
  await tick();
  expect([world.engine.valueBytes / before, world.tasks[0]?.backlog().amount]).toEqual([7 / 8, 0]);
});

test.each([
  ['overwritten records', false, () => 'w\u00e8'.repeat(400)],
  [
    'small shares of value garbage',
    true,
    (number: number) => (number % 6 === 0 ? undefined : 'keep'),
  ],
])('under the alarm, %s go too', async (_, isRaw, valueOf) => {
  const { world, write, tick, tableBytes } = await setUp({ isRaw });
  const measure = () => (isRaw ? world.engine.valueBytes : tableBytes());
  const before = measure();
  await write(valueOf);
  world.room.budget = diskBudget(Infinity, 'full');
  await tick();
  expect(measure()).toBeLessThan((isRaw ? 0.9 : 1.05) * before);
});

test('a request collects value files with little garbage', async () => {
  const { world, write, start, until } = await setUp({ isRaw: true });
  const before = world.engine.valueBytes;
  await write((number) => (number < count / 50 ? undefined : 'keep'));
  start().request();
  await until(() => !start().progress.isRunning);
  expect(world.engine.valueBytes).toBe(0.98 * before);
});

test('a damaged table is reported, not rewritten', async () => {
  const { world, write, tick, failures } = await setUp();
  const [table] = world.engine.tables();
  await write(() => undefined);
  flipBits(table?.path ?? '', 100_000);
  await tick();
  expect(failures).toEqual([expect.any(CorruptionError)]);
  expect(world.engine.tables()).toContainEqual(table);
});

test('a request reports that the disk has no room, and later the sizes', async () => {
  const { world, write, start, until } = await setUp();
  await write((number) => (number % 10 === 0 ? undefined : 'keep'));
  const compactor = start();
  const request = async () => {
    compactor.request();
    await until(() => !compactor.progress.isRunning);
    return compactor.progress;
  };
  world.room.freeBytes = 0;
  const refused = await request();
  expect(refused).toMatchObject({ lacksSpace: true, afterBytes: refused.beforeBytes });
  world.room.freeBytes = Infinity;
  const { beforeBytes, afterBytes, lacksSpace } = await request();
  expect([lacksSpace, afterBytes / beforeBytes]).toEqual([false, expect.closeTo(0.9, 1)]);
});

test('writes and views during a compaction stay exact', async () => {
  const { world, write } = await setUp();
  for (const next of ['a', 'b', 'c']) {
    const compacting = world.engine.compact({ first: '', last: 'z' });
    const writing = write(() => next.repeat(500));
    const snapshot = world.engine.snapshot();
    await Promise.all([compacting, writing]);
    snapshot.close();
    const values = Array.from({ length: count }, (_, number) => world.engine.get(keyOf(number)));
    expect(new Set(values)).toEqual(new Set([next.repeat(500)]));
  }
});

describe.each([
  ['tables', { keyCount: 40_000, stored: 'v'.repeat(1500) }],
  [
    'value files',
    { keyCount: 12_000, stored: 'v'.repeat(2048), isRaw: true, fileBytesMax: mib / 8 },
  ],
])('among many %s', (_, options) => {
  test('a start and a few writes lead to few probes, to no get or listing, and to no rewrite', async () => {
    const { world, write, tick, restart, failures } = await setUp(options);
    // Every get passes the table of these keys.
    await write((number) => (number % 4000 === 0 ? options.stored : 'keep'));
    await restart();
    const { host } = world.engine;
    const before = host.tables();
    const probe = vi.spyOn(host, 'probe');
    const others = (['get', 'fetch', 'tables'] as const).map((name) => vi.spyOn(host, name));
    const list = vi.spyOn(NodeDisk.prototype, 'list');
    onTestFinished(() => list.mockRestore());
    for (let time = 0; time < 3; time += 1) {
      await tick(3);
      await world.engine.write([{ kind: 'put', key: 'mapplied', value: 'v' }]);
      world.writes += 1;
    }
    expect(probe.mock.calls.filter(([keys]) => keys.length > 0).length).toBeLessThan(50);
    for (const spy of [...others, list]) expect(spy).not.toHaveBeenCalled();
    expect([host.tables(), failures]).toEqual([before, []]);
  });

  test.each(['while the node runs', 'before a restart'])(
    'the space of a range that is deleted %s comes back',
    async (when) => {
      const { write, tick, restart, tableBytes, failures } = await setUp(options);
      await tick();
      const before = tableBytes();
      await write((number) =>
        Math.floor((5 * number) / options.keyCount) === 2 ? undefined : 'keep',
      );
      if (when.startsWith('before')) await restart();
      await tick();
      expect([tableBytes() / before, failures]).toEqual([expect.closeTo(0.79, 1), []]);
    },
  );
});

const smallKey = (number: number) => `p\u00e9${String(number).padStart(6, '0')}`;

describe('dead records that take little space', () => {
  const all = { start: 'p', end: 'q', reverse: false };

  async function setUpReads() {
    const setup = await setUp({ stored: 'v' });
    const { world, clock } = setup;
    /** Each batch adds 100 keys, and deletes those of the batch before. */
    const slide = async (batches = 20) => {
      for (let first = 100; first <= 100 * batches; first += 100)
        await world.engine.write(
          Array.from({ length: 100 }).flatMap((_, at): EngineWrite[] => [
            { kind: 'put', key: smallKey(first + at), value: 'v' },
            { kind: 'delete', key: smallKey(first + at - 100) },
          ]),
        );
    };
    const read = async (range: EngineRange, { times = 32, ms = 1 } = {}) => {
      for (let time = 0; time < times; time += 1) {
        const snapshot = world.engine.snapshot();
        const iterator = snapshot.iterate(range);
        const reading = iterator.next(1000);
        clock.jump(ms);
        await reading;
        await iterator.close();
        snapshot.close();
      }
      await setup.tick(2);
      expect(setup.failures).toEqual([]);
    };
    const storedCount = async () => {
      await world.engine.endTable();
      const deps = { disk: world.room.disk, breathe: async () => await Promise.resolve() };
      let sum = 0;
      for (const { path } of world.engine.tables()) sum += await countRecords(path, all, deps);
      return sum;
    };
    return { ...setup, slide, read, storedCount };
  }

  describe.each(["LevelDB's memtable", 'tables from before a restart'])('in %s', (where) => {
    test.each([
      ['forwards', all],
      ['in reverse', { ...all, reverse: true }],
      ['beyond the end of its range', { start: 'n', end: 'o', reverse: false }],
      ['on the way to the start of its reverse range', { start: 'n', end: 'o', reverse: true }],
      ['beyond the end of its reverse range', { start: smallKey(2000), end: 'q', reverse: true }],
    ])('are compacted when a read passes them %s', async (_, range) => {
      const { slide, read, storedCount, restart } = await setUpReads();
      await slide();
      if (where.startsWith('tables')) await restart();
      await read(range);
      expect(await storedCount()).toBe(100);
    });
  });

  test('include the overwritten versions of one key', async () => {
    const { world, read, storedCount } = await setUpReads();
    await world.engine.write(
      Array.from({ length: 3000 }, (_, at) => ({ kind: 'put', key: 'pk', value: String(at) })),
    );
    // Every checkpoint also writes its mark.
    await world.engine.write([{ kind: 'put', key: 'mapplied', value: 'v' }]);
    await read(all);
    expect([await storedCount(), world.engine.get('pk')]).toEqual([1, '2999']);
  });

  test('stay until they have cost reads as much as the rewrite', async () => {
    const { slide, read, storedCount } = await setUpReads();
    await slide();
    await read(all, { times: 1, ms: 60_000 });
    expect(await storedCount()).toBe(4000);
    await read(all);
    expect(await storedCount()).toBe(100);
  });

  test('stay while the disk has no room', async () => {
    const { world, slide, read, storedCount } = await setUpReads();
    await slide();
    world.room.freeBytes = 0;
    await read(all);
    expect(await storedCount()).toBe(4000);
  });

  test('are not suspected merely because reads are slow', async () => {
    const { world, slide, read } = await setUpReads();
    await slide(2);
    const compact = vi.spyOn(world.engine.host, 'compact');
    for (const range of [all, { start: 'd', end: 'e', reverse: true }])
      await read(range, { ms: 5000 });
    expect(compact).not.toHaveBeenCalled();
  });
});
