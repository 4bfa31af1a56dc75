/** LevelDB views, and the classic-level behaviour that they rely on. A library upgrade must pass these tests. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { EngineIterator, EngineWrite } from '../../../storage/engine/engine.ts';
import { LevelEngine } from '../../../storage/engine/level-engine.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import {
  invert,
  keysOf,
  openRawLevel,
  smallTables,
} from '../../support/storage/level-inversion.ts';

const { key } = keysOf('');

function makeDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), 'kvorum-level-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

function isLevel(value: unknown): value is ClassicLevel {
  return value instanceof ClassicLevel;
}

/** Returns an engine and its inner `ClassicLevel`. */
async function openEngine() {
  const open = vi.spyOn(ClassicLevel.prototype, 'getSync');
  const engine = await LevelEngine.open(
    { path: makeDirectory(), ...smallTables },
    { clock: immediateClock },
  );
  const [level] = open.mock.contexts;
  open.mockRestore();
  onTestFinished(async () => await engine.close());
  if (!isLevel(level)) throw new Error('the engine did not open LevelDB');
  return { engine, level };
}

function writeOf(name: string, value: string | undefined): EngineWrite {
  return value === undefined ? { kind: 'delete', key: name } : { kind: 'put', key: name, value };
}

async function drain(iterator: EngineIterator, countMax: number) {
  const found = [];
  for (;;) {
    const pairs = await iterator.next(countMax);
    if (pairs.length === 0) break;
    found.push(...pairs);
  }
  await iterator.close();
  return found;
}

describe.each([
  ['a value over a value', 'old', 'new'],
  ['a value over a deletion', undefined, 'new'],
  ['a deletion over a value', 'old', undefined],
])('%s', (_, older, newer) => {
  test.each(['snapshot', 'iterator'] as const)(
    'is missed by lookups in the bare library while its %s is held',
    async (kind) => {
      const level = await openRawLevel(makeDirectory());
      const openView = () => {
        const view = level[kind]();
        return async () => await view.close();
      };
      await invert(level, { prefix: '', older, newer, openView });
      const [listed] = await level.values({ gte: key, lte: key }).all();
      const found = level.getSync(key);
      await level.close();
      expect({ found, listed }).toEqual({ found: older, listed: newer });
    },
  );

  test('is found when a view of the engine is held, and the view keeps its state', async () => {
    const { engine, level } = await openEngine();
    const range = { start: key, end: `${key}\0`, reverse: false };
    const openView = () => {
      const snapshot = engine.snapshot();
      const early = snapshot.iterate(range);
      return async () => {
        const expected = older === undefined ? [] : [[key, older]];
        for (const scan of [
          early,
          snapshot.iterate(range),
          snapshot.iterate({ ...range, reverse: true }),
        ]) {
          expect(await drain(scan, 5)).toEqual(expected);
        }
        snapshot.close();
      };
    };
    const write = async (name: string, value: string | undefined) =>
      await engine.write([writeOf(name, value)]);
    await invert(level, { prefix: '', older, newer, openView, write });
    expect(engine.get(key)).toBe(newer);
  });
});

test('a snapshot is released in the turn in which a write starts, even while a scan of it reads', async () => {
  const { engine, level } = await openEngine();
  await engine.write([writeOf('a', '1')]);
  const made = vi.spyOn(level, 'snapshot');
  const snapshot = engine.snapshot();
  // `_close` is the library's synchronous call of LevelDB's ReleaseSnapshot.
  const released = vi.spyOn(made.mock.results[0]?.value, '_close');
  const scan = snapshot.iterate({ start: '', end: 'z', reverse: false });
  const reading = scan.next(1);
  const ending = engine.endTable();
  expect(released).toHaveBeenCalledOnce();
  expect(await reading).toEqual([['a', '1']]);
  await Promise.all([ending, scan.close()]);
  snapshot.close();
});

test('concurrent scans that start after later writes see their snapshot', async () => {
  const { engine } = await openEngine();
  const name = fc.string({
    unit: fc.constantFrom('\0', 'a', 'b', '\xff'),
    minLength: 1,
    maxLength: 3,
  });
  const writes = fc.array(fc.tuple(name, fc.option(name, { nil: undefined })), {
    minLength: 1,
    size: 'medium',
  });
  const scans = fc.array(
    fc.record({
      start: name,
      end: name,
      reverse: fc.boolean(),
      countMax: fc.integer({ min: 1, max: 9 }),
    }),
  );
  const model = new Map<string, string | undefined>();
  const property = fc.property(writes, scans, async (batch, ranges) => {
    const before = [...model]
      .filter(([, value]) => value !== undefined)
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
    const snapshot = engine.snapshot();
    await engine.write(batch.map(([each, value]) => writeOf(each, value)));
    for (const [each, value] of batch) model.set(each, value);
    const found = await Promise.all(
      ranges.map(async (range) => await drain(snapshot.iterate(range), range.countMax)),
    );
    snapshot.close();
    expect(found).toEqual(
      ranges.map(({ start, end, reverse }) => {
        const within = before.filter(([each]) => each >= start && each < end);
        return reverse ? within.toReversed() : within;
      }),
    );
  });
  await fc.assert(property, { seed: 320, numRuns: 30 });
});

describe.each([false, true])('a scan of parts, reverse: %s', (reverse) => {
  const names = Array.from({ length: 1000 }, (_, number) => `k${1000 + number}`);
  const range = { start: 'k', end: 'l', reverse };

  test('passes deletion markers with one iterator', async () => {
    const { engine, level } = await openEngine();
    await engine.write(names.map((name) => writeOf(name, undefined)));
    const opened = vi.spyOn(level, 'iterator');
    const snapshot = engine.snapshot();
    const parts = names.map((name) => ({ start: name, end: `${name}a` }));
    expect(await drain(snapshot.iterate({ ...range, parts }), 1)).toEqual([]);
    snapshot.close();
    expect(opened).toHaveBeenCalledOnce();
  });

  test('returns exactly their keys, before and after a write', async () => {
    const { engine } = await openEngine();
    await engine.write(names.map((name) => writeOf(name, 'v')));
    const cuts = fc.uniqueArray(fc.constantFrom(...names)).map((all) => all.toSorted());
    const property = fc.property(
      cuts,
      fc.integer({ min: 5, max: 200 }),
      fc.boolean(),
      async (all, countMax, isPassed) => {
        const parts = all
          .map((start, at) => ({ start, end: all[at + 1] ?? 'l' }))
          .filter((_, at) => at % 2 === 0);
        const snapshot = engine.snapshot();
        if (isPassed) await engine.write([writeOf('z', 'v')]);
        const found = await drain(snapshot.iterate({ ...range, parts }), countMax);
        snapshot.close();
        const within = names.filter((name) =>
          parts.some(({ start, end }) => name >= start && name < end),
        );
        expect(found.map(([name]) => name)).toEqual(reverse ? within.toReversed() : within);
      },
    );
    await fc.assert(property, { seed: 3, numRuns: 15 });
  });
});

test('a write waits for the fetches before it, whose snapshots may be old, and for no later fetch', async () => {
  const { engine, level } = await openEngine();
  const ends: (() => void)[] = [];
  vi.spyOn(level, 'get').mockImplementation(() => new Promise<void>((end) => void ends.push(end)));
  const flush = vi.spyOn(level, 'compactRange');
  const early = engine.fetch('a');
  const flushing = engine.endTable();
  const writing = engine.write([writeOf('a', '1')]);
  await level.put('b', '2', { sync: true });
  const late = engine.fetch('a');
  await level.put('b', '3', { sync: true });
  expect([flush.mock.calls.length, engine.get('a')]).toEqual([0, undefined]);
  ends[0]?.();
  await Promise.all([early, flushing, writing]);
  ends[1]?.();
  await late;
});
