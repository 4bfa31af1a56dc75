import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ColdReads, Miss, waitingKeysMax } from '../../../../storage/kv/read/cold-reads.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { ColdEngine } from '../../../support/storage/cold-engine.ts';

const keysOf = (name: string, length: number) => Array.from({ length }, (_, at) => `${name}.${at}`);

function setUp(heldBytesMax = Infinity) {
  const engine = new ColdEngine();
  engine.isCold = true;
  const deps = { engine, findRecent: () => undefined, clock: immediateClock };
  const cold = new ColdReads({ fetchesMax: 4, heldBytesMax }, deps);
  /** The keys of a stage are known only once the stage before has been read. */
  const read = async (database: number, ...stages: string[][]): Promise<boolean> => {
    const found = cold.attempt(() =>
      stages.every((keys) => !keys.map((key) => cold.defers(key)).includes(true)),
    );
    if (!(found instanceof Miss)) return found;
    return (
      found.hasRoom({ database }) &&
      (await found.retry({ database }, () => read(database, ...stages)))
    );
  };
  return { engine, cold, read };
}

test("a flood delays neither another database nor its own database's single keys", async () => {
  const { engine, read } = setUp();
  for (const name of keysOf('flood', 100)) void read(1, keysOf(name, 10));
  void read(2, ['a', 'b']);
  void read(1, ['c']);
  await engine.step();
  expect([...(await engine.step()), ...(await engine.step())]).toEqual(
    expect.arrayContaining(['a', 'b', 'c']),
  );
});

test('a database with too many waiting keys leaves room for another', async () => {
  const { engine, read } = setUp();
  void read(1, keysOf('flood', waitingKeysMax));
  expect(await read(1, ['a'])).toBe(false);
  expect(await engine.finish(read(2, ['a']))).toBe(true);
});

test('beyond the limit on bytes, one read at a time gets more', async () => {
  const { engine, cold, read } = setUp(100);
  const reads = keysOf('read', 20).map((name) => keysOf(name, 20));
  const all = Promise.all(reads.map((keys) => read(0, keys)));
  while (engine.pending.length > 0) {
    await engine.step();
    expect(reads.flat().filter((key) => cold.find(key) !== undefined).length).toBeLessThan(40);
  }
  await all;
});

test('every read ends and releases its records, in any order of fetches', async () => {
  const keys = keysOf('key', 12);
  const stages = fc.array(fc.array(fc.constantFrom(...keys), { maxLength: 5 }), { maxLength: 3 });
  const order = fc.iterator(fc.nat());
  const property = fc.property(fc.array(stages), fc.nat(60), order, async (reads, bytes, draws) => {
    const { engine, cold, read } = setUp(bytes);
    let endedCount = 0;
    for (const [at, each] of reads.entries())
      void read(at % 3, ...each).then(() => (endedCount += 1));
    do {
      const later = engine.pending.splice(0);
      engine.pending.push(...later.splice(draws.next().value % later.length, 1));
      await engine.step();
      engine.pending.push(...later);
    } while (engine.pending.length > 0);
    expect(endedCount).toBe(reads.length);
    expect(keys.filter((key) => cold.find(key) !== undefined)).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
