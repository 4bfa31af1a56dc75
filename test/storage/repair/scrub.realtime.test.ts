import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import type { LevelEngine } from '../../../storage/engine/level-engine.ts';
import { DamagedRecordError } from '../../../storage/errors.ts';
import { Scrub } from '../../../storage/repair/scrub.ts';
import { Wal } from '../../../storage/wal/wal.ts';
import { openLevelEngine } from '../../support/storage/level-directory.ts';
import {
  makeEntry,
  makeFirstEntry,
  makeHardState,
  makeWrite,
  FrozenClock,
} from '../../support/wal/log-fixtures.ts';
import { LOG_OPTIONS } from '../../support/wal/log-workload.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const hourMs = 60 * 60 * 1000;
const weekMs = 7 * 24 * hourMs;

/** Writes a log of several segments and a LevelDB with tables to the real disk. */
async function writeStores(): Promise<{
  readonly directory: string;
  readonly log: Wal;
  readonly engine: LevelEngine;
}> {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-scrub-'));
  const options = { ...LOG_OPTIONS, directory: `${directory}/wal` };
  const disk = new NodeDisk();
  const first = { hardState: makeHardState(1, 1), entries: [makeFirstEntry()] };
  await Wal.create({ ...options, first }, { disk });
  const log = await Wal.open(options, { disk, clock: new FrozenClock(), logger: silentLogger });
  for (let index = 2; index < 20; index += 1) {
    await log.append(makeWrite(index, [makeEntry({ index, command: 'x'.repeat(200) })]));
  }
  const path = `${directory}/state`;
  await disk.makeDirectory(path);
  const before = await openLevelEngine(path);
  const value = 'value '.repeat(20);
  await before.write(
    Array.from({ length: 2000 }, (_, at) => ({ kind: 'put', key: `key ${at}`, value })),
  );
  await before.close();
  const engine = await openLevelEngine(path);
  onTestFinished(async () => {
    await engine.close();
    await log.close();
    rmSync(directory, { recursive: true });
  });
  return { directory, log, engine };
}

function flipBit(path: string, at: number): void {
  const bytes = readFileSync(path);
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  writeFileSync(path, bytes);
}

const recordBytes = 64 * 1024;

/** A node with real files, and `count` records of which `onRecord` learns. */
async function makeNode(count: number) {
  const stores = await writeStores();
  const clock = new ManualClock();
  const node = {
    ...stores,
    clock,
    count,
    onRecord: (() => undefined) as (number: number) => void,
    start: (onOverslept = (): void => undefined): Scrub =>
      new Scrub({
        onOverslept,
        ...stores,
        engine: () => ({
          tables: () => stores.engine.tables(),
          tableBytes: stores.engine.tableBytes,
          valueBytes: node.count * recordBytes,
        }),
        async *checkRecords(_, cursor) {
          for (let next = Number(cursor.after) + 1; next <= node.count; next += 1) {
            node.onRecord(next);
            cursor.after = String(next);
            yield await Promise.resolve(recordBytes);
          }
        },
        disk: new NodeDisk(),
        clock,
        logger: silentLogger,
      }),
    run: async (scrub: Scrub, forMs: number): Promise<void> => {
      for (let leftMs = forMs; leftMs > 0;) {
        const { idleMs = 0 } = await scrub.step();
        await clock.advance(Math.min(idleMs, leftMs));
        leftMs -= idleMs;
      }
    },
  };
  return node;
}

test('scrubs intact stores twice a week', async () => {
  const node = await makeNode(3);
  const seen: number[] = [];
  node.onRecord = (number) => void seen.push(number);
  const scrub = node.start();
  await node.run(scrub, 1.5 * weekMs - hourMs);
  await scrub.close();
  expect(seen).toEqual([1, 2, 3, 1, 2, 3, 1, 2, 3]);
});

test('a scrub that is behind because the machine slept through its pause asks to be woken', async () => {
  const node = await makeNode(3);
  let wakings = 0;
  const scrub = node.start(() => (wakings += 1));
  await node.run(scrub, hourMs);
  expect([scrub.backlog().ratio, wakings]).toEqual([0, 0]);
  await node.clock.advance(2 * weekMs);
  expect(scrub.backlog().ratio).toBeGreaterThan(1);
  expect(wakings).toBe(1);
  await node.run(scrub, 1000);
  expect([scrub.backlog().ratio, wakings]).toEqual([0, 1]);
  await scrub.close();
});

test('a state that grows during a pass is still checked within a week', async () => {
  const node = await makeNode(1);
  const scrub = node.start();
  await node.run(scrub, 24 * hourMs);
  node.count = 100;
  await node.run(scrub, weekMs / 2);
  await scrub.close();
  expect(scrub.status.checkedBytes).toBeGreaterThan(100 * recordBytes);
});

test('a node that restarts often checks each record once, and remembers the end of the pass', async () => {
  const node = await makeNode(20);
  const seen: number[] = [];
  node.onRecord = (number) => void seen.push(number);
  let completedAtMs = 0;
  for (let start = 0; start < 28 && completedAtMs === 0; start += 1) {
    const scrub = node.start();
    await node.run(scrub, hourMs);
    await scrub.close();
    ({ completedAtMs } = scrub.status);
    await node.clock.advance(5 * hourMs);
  }
  expect(seen).toEqual(Array.from({ length: 20 }, (_, at) => at + 1));
  const scrub = node.start();
  await scrub.step();
  await scrub.close();
  expect(completedAtMs).toBeGreaterThan(0);
  expect(scrub.status.completedAtMs).toBe(completedAtMs);
});

test('a requested pass does not pause, and goes on after a restart or past a record that waits for a copy', async () => {
  const node = await makeNode(5);
  writeFileSync(join(node.directory, 'scrub'), 'damaged');
  node.onRecord = (number) => {
    if (number % 2 === 0) throw new DamagedRecordError(String(number), Promise.resolve(false));
  };
  const first = node.start();
  first.request();
  await first.step();
  await first.close();
  const scrub = node.start();
  await node.run(scrub, 1);
  expect(scrub.status).toMatchObject({ isRunning: false, damagedCount: 2, completedAtMs: 0 });
});

test.each([
  ['on time', 0, 0.95, 2],
  ['behind', 48 * hourMs, 2, 4.1],
])(
  'a pass over a terabyte that is %s keeps its pace with few steps',
  async (_, downMs, min, max) => {
    const [stores, clock, valueBytes] = [await writeStores(), new ManualClock(), 2 ** 40];
    const scrub = new Scrub({
      ...stores,
      engine: () => ({ valueBytes }),
      async *checkRecords(chunkBytes) {
        for (;;) yield await Promise.resolve(chunkBytes);
      },
      disk: new NodeDisk(),
      clock,
      logger: silentLogger,
    });
    await scrub.step();
    clock.jump(downMs);
    const startedAt = clock.monotonic();
    let bytes = 0;
    for (let count = 0; count < 5000; count += 1) {
      const { done, idleMs = 20 } = await scrub.step();
      bytes += done;
      clock.jump(idleMs);
    }
    await scrub.close();
    const pace = bytes / (clock.monotonic() - startedAt) / (valueBytes / (weekMs / 2));
    expect(pace).toBeGreaterThan(min);
    expect(pace).toBeLessThan(max);
  },
);

test('fails on a damaged record that is not being repaired', async () => {
  const node = await makeNode(1);
  node.onRecord = () => {
    throw new DamagedRecordError('d');
  };
  await expect(node.run(node.start(), weekMs)).rejects.toThrow(DamagedRecordError);
});

test('finds a flipped bit in a table, which LevelDB misses, within a week', async () => {
  const node = await makeNode(0);
  const path = node.engine.tables()[0]?.path ?? '';
  flipBit(path, readFileSync(path).indexOf('value value '));
  expect(node.engine.get('key 0')).toMatch(/^walue value /u);
  await expect(node.run(node.start(), weekMs)).rejects.toThrow(
    `the state is damaged: ${path} at byte 0`,
  );
});

test('finds a flipped bit in the log within a week', async () => {
  const node = await makeNode(0);
  const path = node.log.segments[1]?.file.path ?? '';
  flipBit(path, 300);
  await expect(node.run(node.start(), weekMs)).rejects.toThrow(
    `the log is damaged: ${path} at byte`,
  );
});
