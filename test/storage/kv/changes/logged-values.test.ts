import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { encodeKey, type Mutation } from '../../../../api/model/index.ts';
import { ValueTask } from '../../../../storage/compaction/value-task.ts';
import { diskBudget, type DiskPressure } from '../../../../storage/space/disk-budget.ts';
import { retryingDisk } from '../../../../storage/disk/retrying-disk.ts';
import { DamagedRecordError } from '../../../../storage/errors.ts';
import { NodeDisk, openDiskEngine, type Command, type Disk } from '../../../../storage/index.ts';
import { textOfBytes, userDataPrefix } from '../../../../storage/kv/model/keyspace.ts';
import type { KvStateMachineOptions } from '../../../../storage/kv/state-machine.ts';
import { TurningClock } from '../../../support/manual-clock.ts';
import { term } from '../../../support/storage/driven-machine.ts';
import { flipBits } from '../../../support/storage/file-damage.ts';
import { finishMigration } from '../../../support/storage/format-5.ts';
import { atomic, directoryOf, openMachine, setOf } from '../../../support/storage/kv-fixture.ts';
import { checkedEntryOf, readFeed } from '../../../support/storage/large-values.ts';

const mib = 1024 * 1024;
const valueOf = (n: number, length = 3000) => Buffer.alloc(length, `<é${n}>`);
const set = (key: number, bytes: Uint8Array) => setOf([key], { bytes, encoding: 'bytes' });
const sums = (...all: readonly (Uint8Array | undefined)[]) =>
  all.map((bytes) => bytes && crc32(bytes));

function makeDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), 'kvorum-values-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

/** A state on LevelDB, whose volume seems to have 16 MiB: files of 1 MiB, and half that of garbage. */
async function open({
  path = makeDirectory(),
  version = 3,
  ...options
}: Partial<KvStateMachineOptions> & { path?: string; version?: number } = {}) {
  const written = { bytes: 0 };
  const plain = retryingDisk(new NodeDisk(), async (_, attempt) => await attempt());
  const disk: Disk = {
    ...plain,
    space: async () => await Promise.resolve({ totalBytes: 16 * mib, freeBytes: 16 * mib }),
    open: async (name, how) => {
      const file = await plain.open(name, how);
      const write = async (bytes: Uint8Array, position: number) => {
        written.bytes += bytes.length;
        await file.write(bytes, position);
      };
      return { ...file, write };
    },
  };
  const clock = new TurningClock();
  const engine = await openDiskEngine({ path }, { disk, clock });
  const files = { disk, directory: join(path, 'changes') };
  const machine = await openMachine({ ...directoryOf(engine), files }, clock, options);
  onTestFinished(async () => await machine.close());
  const apply = (command: Command) =>
    machine.apply([checkedEntryOf(machine.lastApplied + 1, command)])[0]?.result;
  if (machine.lastApplied === 0) apply({ kind: 'raiseClusterVersion', term, version });
  const sizeOf = (ending: string) =>
    readdirSync(path)
      .filter((name) => name.endsWith(ending))
      .reduce((sum, name) => sum + statSync(join(path, name)).size, 0);
  const room = { budget: diskBudget(16 * mib) };
  const task = new ValueTask({
    engine: () => engine,
    writeMark: () => machine.durableIndex,
    room,
    clock,
  });
  return {
    path,
    clock,
    engine,
    machine,
    apply,
    sizeOf,
    commit: (...mutations: readonly Mutation[]) => apply(atomic({ mutations })),
    feed: (since?: number) => readFeed(machine.changes, since)?.flatMap(({ bytes }) => sums(bytes)),
    /** These tests are too short for LevelDB to write more than its log. */
    writtenBytes: () => written.bytes + sizeOf('.log'),
    runTask: async (pressure: DiskPressure = 'none') => {
      room.budget = diskBudget(16 * mib, pressure);
      await clock.advance(2000);
      while ((await task.step()).idleMs === undefined);
    },
  };
}

test.each([
  [3, 60_000, 1],
  [3, 4096, 1],
  [2, 60_000, 2],
])(
  'at cluster version %i, the state writes a value of %i bytes %i times',
  async (version, length, times) => {
    const { machine, apply, feed, writtenBytes } = await open({ version });
    const values = Array.from({ length: 30 }, (_, n) => valueOf(n, length));
    for (const [n, bytes] of values.entries())
      apply({ ...atomic({ mutations: [set(n, bytes)] }), areSeparate: n % 2 === 0 || undefined });
    await machine.checkpoint();
    expect(writtenBytes() / (30 * length)).toBeGreaterThan(times);
    expect(writtenBytes() / (30 * length)).toBeLessThan(times + 0.1);
    expect(feed()).toEqual(sums(...values));
  },
);

test('under overwrites the history expires in place, and gives its space back under pressure', async () => {
  const { machine, engine, commit, feed, writtenBytes, sizeOf, runTask } = await open({
    changeLogBytesMax: 3 * mib,
  });
  for (let n = 1; n <= 160; n += 1) {
    commit(set(0, valueOf(n, 60_000)));
    if (n % 5 > 0) continue;
    await machine.checkpoint();
    await runTask();
    expect(sizeOf('.values')).toBeLessThan(5 * mib);
  }
  expect(writtenBytes() / (160 * 60_000)).toBeLessThan(1.05);
  expect(feed()?.length).toBeGreaterThan(50);
  expect(await engine.measureLive(async () => await Promise.resolve())).toBeLessThan(200_000);
  expect(engine.deadValueBytes).toBeGreaterThan(3 * mib);
  machine.history.shrinkTo(mib / 4);
  await machine.trimHistory();
  await runTask('full');
  expect(sizeOf('.values')).toBeLessThan(mib / 4);
  expect(feed()).toEqual(sums(...[157, 158, 159, 160].map((n) => valueOf(n, 60_000))));
});

test.each<[string, Partial<KvStateMachineOptions>, boolean]>([
  ['is too old', { changeLogAgeMsMax: 1 }, false],
  ['is turned off', { changeLogBytesMax: 0 }, false],
  ['has lost its files', {}, true],
])('a history that %s keeps no value', async (_, options, isLost) => {
  const before = await open();
  for (let n = 0; n < 5; n += 1) before.commit(set(0, valueOf(n)));
  await before.machine.close();
  if (isLost) rmSync(join(before.path, 'changes'), { recursive: true });
  const { machine, engine, commit, feed } = await open({ path: before.path, ...options });
  for (const key of [1, 2]) commit(set(key, valueOf(0, 1)));
  await machine.checkpoint();
  await engine.collect(1);
  expect([feed(1), engine.valueBytes]).toEqual([undefined, 3027]);
});

test('a feed gets a repaired value, and must resync at one that is lost', async () => {
  const { path, machine, engine, commit, feed } = await open();
  for (const n of [1, 2, 3]) commit(set(0, valueOf(n)));
  await machine.checkpoint();
  const file = join(path, '000001.values');
  const damage = (n: number) => flipBits(file, readFileSync(file).indexOf(valueOf(n)), 1);
  const key = userDataPrefix(0) + textOfBytes(encodeKey([0]));
  const copy = engine.get(key) ?? '';
  damage(3);
  expect(() => feed()).toThrow(DamagedRecordError);
  await machine.replaceRecord(key, engine.get(key) ?? '', copy);
  expect(feed()).toEqual(sums(valueOf(1), valueOf(2), valueOf(3)));
  damage(2);
  expect([feed(), machine.changes.oldest, feed()]).toEqual([undefined, 3, sums(valueOf(3))]);
});

test('a session knows a repeated large request, also across the raise of the version', async () => {
  const { apply } = await open({ version: 2 });
  apply({ kind: 'openSession', ttlMs: 1e9 });
  const request = (seq: number, n: number) =>
    apply({
      ...atomic({ mutations: [set(0, valueOf(n))] }),
      session: { id: 2, seq, ackedUpTo: 0 },
    });
  const first = request(1, 1);
  apply({ kind: 'raiseClusterVersion', term, version: 3 });
  const second = request(2, 2);
  expect([first?.kind, second?.kind]).toEqual(['committed', 'committed']);
  expect([request(1, 1), request(2, 2)]).toEqual([first, second]);
  expect([request(1, 3)?.kind, request(2, 3)?.kind]).toEqual(['sessionRefused', 'sessionRefused']);
});

test('reads the files of an earlier build, and writes the same with the same state hash', async () => {
  const golden = join(import.meta.dirname, '../../golden/state-5-aliases');
  const fresh = await open({ version: 2 });
  fresh.commit(set(0, valueOf(0)));
  fresh.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  fresh.apply({ kind: 'openSession', ttlMs: 1e9 });
  const mutations = [set(0, valueOf(1)), set(1, valueOf(2))];
  fresh.apply({
    ...atomic({ mutations }),
    areSeparate: true,
    session: { id: 4, seq: 1, ackedUpTo: 0 },
  });
  // A later mutation reads or replaces the value of an earlier one.
  const expiry = { kind: 'at', ms: 2 ** 45 } as const;
  fresh.commit(set(0, valueOf(3)), { kind: 'setExpiry', key: encodeKey([0]), expiry });
  fresh.commit(set(2, valueOf(4)), set(2, valueOf(5, 9)));
  fresh.apply({ kind: 'beginBlob', database: 0 });
  fresh.apply({ kind: 'writeBlob', database: 0, blob: 8, chunk: 0, data: valueOf(6, 8192) });
  await fresh.machine.checkpoint();
  for (const name of ['000001.values', 'changes/1'])
    expect(readFileSync(join(fresh.path, name), 'hex')).toBe(
      readFileSync(join(golden, name), 'hex'),
    );
  const path = makeDirectory();
  cpSync(golden, path, { recursive: true });
  const { machine, clock, engine, feed } = await open({ path });
  await finishMigration(machine, clock);
  expect(await engine.collect(1)).toBe(true);
  expect(feed()).toEqual(sums(...[0, 1, 2, 3].map((n) => valueOf(n)), valueOf(5, 9)));
  expect(machine.hashAt(machine.lastApplied)).toBe(fresh.machine.hashAt(fresh.machine.lastApplied));
});
