import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { asWallMs } from '../../base/brand.ts';
import { silentLogger } from '../../base/logger.ts';
import { SystemClock } from '../../base/system.ts';
import { DataDirectory } from '../../node/data-directory.ts';
import { OpenResources } from '../../node/open-resources.ts';
import { CorruptionError, LockedError, NodeDisk, UnrepairableError } from '../../storage/index.ts';
import { encodeKey } from '../../api/model/index.ts';
import { lookupMarkerKey } from '../../storage/kv/model/keyspace.ts';
import { KvStateMachine, stateMachineDefaults } from '../../storage/kv/state-machine.ts';
import { contentsIn, filesIn, flipBits } from '../support/storage/file-damage.ts';
import { immediateClock } from '../support/immediate-clock.ts';
import { atomic, bytesValue, entryOf, openMachine, setOf } from '../support/storage/kv-fixture.ts';
import { generationIn, openLevelEngine } from '../support/storage/level-directory.ts';
import { CLUSTER_ID } from '../support/wal/log-fixtures.ts';
import { seededRandom } from '../support/seeded-random.ts';

const deps = {
  disk: new NodeDisk(),
  clock: new SystemClock(),
  random: seededRandom(1),
  logger: silentLogger,
};
const onFatal = (error: unknown) => expect.unreachable(String(error));
const damage = new CorruptionError('a flipped bit');
let root = '';
let directory = '';
let generation = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kvorum-data-'));
  directory = join(root, 'data');
});
afterEach(() => rmSync(root, { recursive: true }));

/** Opens a member's directory, writes a batch to its state, and closes it after `use`. */
async function withDataDir(use?: (dataDir: DataDirectory) => Promise<void>, path = directory) {
  const opened = new OpenResources();
  try {
    const dataDir = await DataDirectory.open({ directory: path, name: 'n1' }, { ...deps, opened });
    generation = generationIn(path);
    await dataDir.enter(CLUSTER_ID);
    await dataDir.generations.engine.write([{ kind: 'put', key: 'k', value: 'v'.repeat(100) }]);
    await use?.(dataDir);
    return dataDir;
  } finally {
    await opened.close();
  }
}

async function repair(change = {}) {
  await DataDirectory.repair({ directory, name: 'n1' }, damage, { ...deps, ...change });
}

describe('the lock', () => {
  test('holds through a symbolic link, and against a repair', async () => {
    const link = join(root, 'link');
    await withDataDir(async () => {
      symlinkSync(directory, link);
      await expect(withDataDir(undefined, link)).rejects.toThrow(LockedError);
      await expect(repair()).rejects.toThrow(LockedError);
    });
    await withDataDir(undefined, link);
  });

  test('of an older build is not mistaken for damage, and its state is not moved', async () => {
    await withDataDir();
    const older = await openLevelEngine(generation);
    rmSync(join(generation, 'CURRENT'));
    await expect(withDataDir()).rejects.toThrow(LockedError);
    await expect(repair()).rejects.toThrow(LockedError);
    await older.close();
    await expect(withDataDir()).rejects.toThrow(CorruptionError);
  });
});

const isPrivate = (path: string) => (statSync(path).mode & 0o077) === 0;
const openEntries = () =>
  readdirSync(directory).filter((name) => !isPrivate(join(directory, name)));
const openAll = () => {
  for (const name of ['.', ...readdirSync(directory)]) chmodSync(join(directory, name), 0o755);
};

describe('other users', () => {
  test('cannot enter a new directory, nor one of an older build', async () => {
    await withDataDir();
    expect([isPrivate(directory), openEntries()]).toEqual([true, []]);
    openAll();
    await withDataDir();
    expect([isPrivate(directory), openEntries()]).toEqual([true, []]);
  });

  test('keep their access to a directory that holds other files, but not to the data in it', async () => {
    await withDataDir();
    writeFileSync(join(directory, 'notes.txt'), '');
    openAll();
    await withDataDir();
    expect([isPrivate(directory), openEntries()]).toEqual([false, ['notes.txt']]);
  });
});

test('each directory names its state differently, and finds its first state without CURRENT', async () => {
  await withDataDir(undefined, join(root, 'other'));
  await withDataDir();
  const names = readdirSync(join(directory, 'state'));
  expect(readdirSync(join(root, 'other/state'))).not.toEqual(names);
  rmSync(join(directory, 'state/CURRENT'));
  await withDataDir();
  expect(readdirSync(join(directory, 'state'))).toEqual(names);
});

test('a state that CURRENT does not name is not removed in favour of a missing one', async () => {
  await withDataDir();
  rmSync(generation, { recursive: true });
  const other = join(directory, 'state', '0000000000000002');
  mkdirSync(other);
  await expect(withDataDir()).rejects.toThrow('is missing or empty');
  expect(existsSync(other)).toBe(true);
});

test('a LevelDB log with a torn last write is kept', async () => {
  await withDataDir();
  const log = join(generation, filesIn(generation).find((name) => name.endsWith('.log')) ?? '');
  flipBits(log, 50);
  const damaged = readFileSync(log);
  await withDataDir();
  expect(readFileSync(join(generation, 'DROPPED'))).toEqual(damaged);
});

test('a damaged state that an older build wrote opens only for a salvage', async () => {
  await withDataDir();
  const engine = await openLevelEngine(generation);
  const machine = await openMachine(engine, immediateClock);
  const value = bytesValue(...Buffer.from('x'.repeat(3000)));
  machine.apply([
    entryOf(1, atomic({ mutations: [setOf(['a'], value), setOf(['b'], bytesValue(7))] })),
  ]);
  await machine.checkpoint();
  await engine.write([{ kind: 'delete', key: lookupMarkerKey }]);
  await engine.endTable();
  await machine.close();
  await engine.close();
  const tables = filesIn(generation).filter((name) => name.endsWith('.ldb'));
  flipBits(join(generation, tables.at(-1) ?? ''), 500, 0x01);
  await expect(withDataDir()).rejects.toThrow(CorruptionError);
  writeFileSync(join(directory, 'salvage'), '');
  await withDataDir(async ({ generations }) => {
    const salvaged = await KvStateMachine.open(stateMachineDefaults, {
      ...deps,
      directory: generations,
      onFatal,
    });
    expect([...(salvaged.get(0, encodeKey(['b']))?.value.bytes ?? [])]).toEqual([7]);
    await salvaged.close();
  });
});

describe('a repair', () => {
  test('sets the state aside whole, and keeps the identity', async () => {
    const { identity } = await withDataDir();
    const before = contentsIn(join(directory, 'state'));
    await repair();
    const dataDir = await withDataDir();
    expect(dataDir.identity.nodeId).toBe(identity.nodeId);
    expect(dataDir.damagedStates.map((path) => contentsIn(path))).toEqual([before]);
  });

  test('is not continued during a salvage', async () => {
    await withDataDir();
    await repair();
    writeFileSync(join(directory, 'salvage'), '');
    expect((await withDataDir()).damagedStates).toEqual([]);
    rmSync(join(directory, 'salvage'));
    expect((await withDataDir()).damagedStates).toHaveLength(1);
  });

  test('runs at most three times a day, and only while fewer than three states are kept', async () => {
    for (let round = 0; round < 3; round += 1) {
      await withDataDir();
      await repair();
    }
    const { damagedStates } = await withDataDir();
    expect(damagedStates).toHaveLength(3);
    const clock = new SystemClock();
    clock.wall = () => asWallMs(Date.now() + 25 * 60 * 60 * 1000);
    await expect(repair({ clock })).rejects.toThrow('3 times already');
    for (const path of damagedStates) rmSync(path, { recursive: true });
    await expect(repair()).rejects.toThrow('3 times already');
    await repair({ clock });
    expect(readdirSync(join(directory, 'damaged'))).toHaveLength(1);
  });

  const fullDisk = new NodeDisk();
  fullDisk.space = async () => await Promise.resolve({ freeBytes: 100, totalBytes: 1e9 });
  test.each([
    ['without space for a second state', () => undefined, '100 are free'],
    ['during a salvage', () => writeFileSync(join(directory, 'salvage'), ''), 'salvage exists'],
    [
      'if the log is lost too',
      () => rmSync(join(directory, 'wal'), { recursive: true }),
      'the log is damaged',
    ],
  ])('is refused %s', async (_, prepare, message) => {
    await withDataDir();
    prepare();
    const before = contentsIn(join(directory, 'state'));
    const repairing = repair({ disk: fullDisk });
    await expect(repairing).rejects.toThrow(UnrepairableError);
    await expect(repairing).rejects.toThrow(message);
    expect(contentsIn(join(directory, 'state'))).toEqual(before);
  });
});
