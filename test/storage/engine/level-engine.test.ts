import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import type { EngineWrite } from '../../../storage/engine/engine.ts';
import { LevelEngine } from '../../../storage/engine/level-engine.ts';
import { CorruptionError, LockedError } from '../../../storage/errors.ts';
import { describeEngine } from '../../conformance/engine-suite.ts';
import { immediateClock } from '../../support/immediate-clock.ts';

function makeDirectory(): { path: string; open: () => Promise<LevelEngine>; dispose: () => void } {
  const path = mkdtempSync(join(tmpdir(), 'kvorum-engine-'));
  return {
    path,
    open: async () => await LevelEngine.open({ path }, { clock: immediateClock }),
    dispose: () => {
      rmSync(path, { recursive: true });
    },
  };
}

describeEngine('the LevelDB engine', makeDirectory);

test('a second open fails with LockedError', async () => {
  const directory = makeDirectory();
  const engine = await directory.open();
  await expect(directory.open()).rejects.toBeInstanceOf(LockedError);
  await engine.close();
  directory.dispose();
});

test('a state with an invalid CURRENT file is rejected', async () => {
  const directory = makeDirectory();
  await (await directory.open()).close();
  writeFileSync(join(directory.path, 'CURRENT'), 'MANIFEST-999999\n');
  await expect(directory.open()).rejects.toThrow('the state in');
  directory.dispose();
});

test('a damaged table fails its reads with CorruptionError, and does not prevent opening', async () => {
  const directory = makeDirectory();
  const writer = await directory.open();
  await writer.write(['\0', '\u00ff\u00ff'].map((key) => ({ kind: 'put', key, value: '1' })));
  await writer.endTable();
  await writer.close();
  for (const name of readdirSync(directory.path).filter((file) => file.endsWith('.ldb'))) {
    const path = join(directory.path, name);
    writeFileSync(path, readFileSync(path).fill(0));
  }
  const engine = await directory.open();
  expect(() => engine.get('k')).toThrow(CorruptionError);
  await engine.close();
  directory.dispose();
});

test.each(['d', 'dd', 'ddd'])(
  'a key that begins with %s is found at any length, and never truncated to a prefix',
  async (prefix) => {
    const directory = makeDirectory();
    const engine = await directory.open();
    // Shortest first, so that the binding's key buffer has to grow.
    const keys = Array.from({ length: 1060 }, (_, count) => prefix + '\0\u00ff'.repeat(count + 1));
    const even = keys.filter((_, position) => position % 2 === 0);
    await engine.write(even.map((key) => ({ kind: 'put', key, value: String(key.length) })));
    expect(engine.get('k')).toBeUndefined();
    const found = keys.map((key) => engine.get(key));
    await engine.close();
    directory.dispose();
    expect(found).toEqual(
      keys.map((key, position) => (position % 2 === 0 ? String(key.length) : undefined)),
    );
  },
);

test.each([
  { othersMs: 0, recordsMax: 64 },
  { othersMs: 2, recordsMax: 256 },
  { othersMs: 20, recordsMax: 10 * 256 },
  { othersMs: 100, recordsMax: 20 * 256 },
])(
  'a batch adds $recordsMax records per turn when other work takes $othersMs ms',
  async ({ othersMs, recordsMax }) => {
    const directory = makeDirectory();
    let nowMs = 0;
    const counts = [0];
    const clock = {
      ...immediateClock,
      monotonic: () => asMonotonicMs(nowMs),
      soon: (callback: () => void): void => {
        nowMs += othersMs;
        counts.push(0);
        setImmediate(callback);
      },
    };
    function* timedWrites(): Generator<EngineWrite> {
      for (const write of manyWrites(6000)) {
        nowMs += 1 / 256;
        counts.push((counts.pop() ?? 0) + 1);
        yield write;
      }
    }
    const engine = await LevelEngine.open({ path: directory.path }, { clock });
    await engine.write(timedWrites());
    expect(Math.max(...counts)).toBe(recordsMax);
    await engine.close();
    directory.dispose();
  },
);

test('rejects every write after a failed one (D-6)', async () => {
  const directory = makeDirectory();
  const engine = await directory.open();
  await expect(engine.write(failingWrites())).rejects.toThrow('writing to the state');
  await expect(engine.write(manyWrites(1))).rejects.toThrow('failed');
  await engine.close();
  expect(readdirSync(directory.path)).toContain('CURRENT');
  directory.dispose();
});

function* failingWrites(): Generator<EngineWrite> {
  yield { kind: 'put', key: 'a', value: 'b' };
  throw new Error('injected');
}

function* manyWrites(count: number): Generator<EngineWrite> {
  for (let number = 0; number < count; number += 1) {
    const key = String.fromCharCode(number >> 8, number & 0xff);
    yield { kind: 'put', key, value: key };
  }
}

test('endTable creates a new table and leaves earlier ones unchanged', async () => {
  const directory = makeDirectory();
  const engine = await directory.open();
  await engine.write([{ kind: 'put', key: 'z', value: '1' }]);
  await engine.endTable();
  const [first] = engine.tables();
  await engine.write([{ kind: 'put', key: 'a', value: '2' }]);
  await engine.endTable();
  expect(engine.tables()).toHaveLength(2);
  expect(engine.tables()).toContainEqual(first);
  expect([engine.get('z'), engine.get('a')]).toEqual(['1', '2']);
  await engine.close();
  directory.dispose();
});
