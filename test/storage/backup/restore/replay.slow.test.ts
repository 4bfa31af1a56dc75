import * as fc from 'fast-check';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { listRepository } from '../../../../storage/backup/index.ts';
import type { Store } from '../../../../storage/backup/index.ts';
import { planGoal, replay, sourceOfPlan } from '../../../../storage/backup/restore/index.ts';
import type { Goal } from '../../../../storage/backup/restore/index.ts';
import { openEngines, seedDataDirectory } from '../../../../node/index.ts';
import { encodeKey, formatVersionstamp } from '../../../../api/model/index.ts';
import { NodeDisk, type EngineDirectory } from '../../../../storage/index.ts';
import { immediateClock as clock } from '../../../support/immediate-clock.ts';
import { term } from '../../../support/storage/driven-machine.ts';
import {
  atomic,
  bytesValue,
  openMachine,
  setOf,
  valueOf,
} from '../../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';
import { backUp } from './history.ts';
import type { Objects } from './history.ts';

const { signal } = new AbortController();

const readOnly = async () => await Promise.reject(new Error('read-only'));

function storeOf(objects: Objects): Store {
  return {
    locate: (name) => name,
    async *get(name) {
      yield await Promise.resolve(objects.get(name) ?? Buffer.alloc(0));
    },
    async *list() {
      for (const [name, { length }] of objects)
        yield await Promise.resolve({ name, bytes: length });
    },
    put: readOnly,
    delete: readOnly,
    close: () => undefined,
  };
}

/** Returns the last versionstamp, then each entry as `name=byte@versionstamp`, without leading zeros. */
async function restore(
  objects: Objects,
  goal: Goal,
  directory: EngineDirectory = new MemoryDirectory(),
) {
  const store = storeOf(objects);
  const { plan } = planGoal(await listRepository(store), goal);
  if (plan === undefined) return 'refused';
  const source = sourceOfPlan(plan, { store, identities: [], signal });
  const { machine, versionstamp } = await replay(source, goal, { directory, clock, signal });
  const held = ['a', 'b', 'c'].flatMap((name) => {
    const entry = machine.get(0, encodeKey([name]));
    return entry
      ? `${name}=${entry.value.bytes.join('')}@${formatVersionstamp(entry.versionstamp).slice(15)}`
      : [];
  });
  await machine.close();
  return [versionstamp.slice(15), ...held].join(' ');
}

const at = (index: number, order = 0): Goal => ({ kind: 'versionstamp', index, order });

let whole: Objects;
beforeAll(async () => {
  whole = await backUp(
    [2],
    [
      [2, 4],
      [4, 6],
    ],
  );
});

test.each<[Goal, string]>([
  [{ kind: 'end' }, '60000 b=4@30002 c=6@60000'],
  [at(2), '20000 a=2@20000'],
  [at(2, 7), '20000 a=2@20000'],
  [at(3), '30000 a=2@20000 b=3@30000'],
  [at(3, 1), '30001 a=4@30001 b=3@30000'],
  [at(3, 2), '30002 a=4@30001 b=4@30002'],
  [at(3, 9), '30002 a=4@30001 b=4@30002'],
  [at(4), '40000 a=4@30001 b=4@30002 c=4@40000'],
  [{ kind: 'time', time: 1005 }, '50000 b=4@30002 c=4@40000'],
  [at(1), 'refused'],
  [at(7), 'refused'],
  [{ kind: 'time', time: 1007 }, 'refused'],
])('a restore at %j over overlapping segments gives %s', async (goal, expected) => {
  expect(await restore(whole, goal)).toBe(expected);
});

test('a point inside a batch stores a large value with its own checksum', async () => {
  const large = { bytes: Buffer.alloc(5000, 7), encoding: 'bytes' } as const;
  const objects = await backUp([2], [[3, 8]], undefined, [
    { kind: 'raiseClusterVersion', term, version: 3 },
    { ...atomic({ mutations: [setOf(['a'], large), setOf(['b'], large)] }), areSeparate: true },
  ]);
  const directory = new MemoryDirectory();
  await restore(objects, at(7, 1), directory);
  const machine = await openMachine(directory.reopen(), clock);
  expect(valueOf(machine, 'a')).toBe('07'.repeat(5000));
  await machine.close();
});

test('a point inside the last entry of a full backup is restored from an earlier one', async () => {
  const objects = await backUp([2, 4], [[3, 6]]);
  expect(await restore(objects, at(3, 1))).toBe('30001 a=4@30001 b=3@30000');
});

test.each([
  [true, '80001 a=9@80001 b=4@30002 c=6@60000'],
  [false, '80000 b=4@30002 c=6@60000'],
])(
  'a point inside a batch with a later duplicate has only what was committed (partial: %s)',
  async (isPartial, expected) => {
    const mutations = [['a'], ['n', 1], ['n', 2]].map((key) => setOf(key, bytesValue(9)));
    const objects = await backUp([2], [[3, 9]], undefined, [
      { kind: 'raiseClusterVersion', term, version: 3 },
      {
        kind: 'createIndex',
        database: 0,
        name: 'i',
        prefix: encodeKey(['n']),
        fields: ['.'],
        unique: true,
      },
      { ...atomic({ mutations }), areSeparate: true, ...(isPartial && { isPartial }) },
    ]);
    expect(await restore(objects, at(8, 1))).toBe(expected);
  },
);

test('a point in a gap is refused, and one after it is not', async () => {
  const objects = await backUp(
    [2, 5],
    [
      [3, 3],
      [6, 6],
    ],
  );
  expect(await restore(objects, at(4))).toBe('refused');
  expect(await restore(objects, at(6))).toBe('60000 b=4@30002 c=6@60000');
});

test('a replay that ends with another state hash is refused', async () => {
  const objects = await backUp([2], [[3, 6]], '0'.repeat(16));
  await expect(restore(objects, { kind: 'end' })).rejects.toThrow('state hash');
});

test('an intact archive under the name of another is refused', async () => {
  const [full = '', first = '', second = ''] = whole.keys();
  for (const name of [full, second]) {
    const objects = new Map(whole).set(name, whole.get(first) ?? Buffer.alloc(0));
    await expect(restore(objects, { kind: 'end' })).rejects.toThrow('does not match its name');
  }
});

function* damagedCopies() {
  for (const [name, bytes] of whole) {
    for (let position = 0; position < bytes.length; position += 1) {
      const flipped = Buffer.from(bytes);
      flipped.writeUInt8(bytes.readUInt8(position) ^ (1 << (position % 8)), position);
      yield new Map(whole).set(name, flipped);
      yield new Map(whole).set(name, bytes.subarray(0, position));
    }
  }
}

test('every truncation and a flip in every byte is refused, also after the restored point', async () => {
  for (const objects of damagedCopies()) {
    await expect(restore(objects, at(5))).rejects.toMatchObject({ name: 'BackupError' });
  }
});

test('damage leaves no data directory', async () => {
  const root = mkdtempSync(join(tmpdir(), 'kvorum-replay-'));
  const directory = join(root, 'new');
  const deps = { disk: new NodeDisk(), clock };
  await fc.assert(
    fc.property(fc.constantFrom(...damagedCopies()), async (objects) => {
      const build = async (path: string) =>
        await restore(objects, at(5), await openEngines(path, deps));
      await expect(seedDataDirectory({ directory, build }, deps)).rejects.toMatchObject({
        name: 'BackupError',
      });
      expect(existsSync(directory)).toBe(false);
    }),
    { seed: 1, numRuns: 12 },
  );
  rmSync(root, { recursive: true });
});

test('a restore does not keep the large values that its log overwrites', async () => {
  const value = { bytes: new Uint8Array(60_000), encoding: 'bytes' } as const;
  // Five checkpoints' worth, in which every key is written at least once.
  const later = Array.from({ length: 1500 }, (_, number) =>
    atomic({ mutations: [setOf([number % 250], value)] }),
  );
  const segments = Array.from({ length: 30 }, (_, number) => [2 + 50 * number, 51 + 50 * number]);
  const objects = await backUp([2], segments, undefined, later);
  const path = mkdtempSync(join(tmpdir(), 'kvorum-replay-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const directory = await openEngines(path, { disk: new NodeDisk(), clock });
  expect(await restore(objects, { kind: 'end' }, directory)).toContain('c=6');
  const liveBytes = 250 * 60_000;
  expect(directory.engine.valueBytes).toBeGreaterThan(liveBytes);
  expect(directory.engine.valueBytes).toBeLessThan(4.5 * liveBytes);
});
