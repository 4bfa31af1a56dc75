/** Keys that come and go: the work that they leave for checkpoints and scans, and that skipping it changes no result. */
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Mutation } from '../../../../api/model/index.ts';
import type { Entry } from '../../../../raft/index.ts';
import { MemoryEngine } from '../../../../storage/engine/memory-engine.ts';
import type { MemoryEngineContents } from '../../../../storage/engine/memory-engine.ts';
import { CorruptionError } from '../../../../storage/errors.ts';
import { Memtable } from '../../../../storage/kv/memtable/memtable.ts';
import { isUserDataKey, userDataPrefixBytes } from '../../../../storage/kv/model/keyspace.ts';
import { decodeRecord } from '../../../../storage/kv/model/record.ts';
import { EngineEpoch } from '../../../../storage/kv/read/engine-epoch.ts';
import type { ReadView } from '../../../../storage/kv/read/reader.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { HeldEngine } from '../../../support/storage/held-engine.ts';
import { atomic, bytesValue, entryOf, openMachine } from '../../../support/storage/kv-fixture.ts';

type Row = readonly [key: number, value: number | undefined];

const keyOf = (number: number) => Uint8Array.of(number >> 8, number & 255);
const numbers = (from: number, length: number) => Array.from({ length }, (_, at) => from + at);
const remove = (number: number): Mutation => ({ kind: 'delete', key: keyOf(number) });
const set = (number: number, value = 0): Mutation => ({
  kind: 'set',
  key: keyOf(number),
  value: bytesValue(value & 255),
});

function scanOf(view: ReadView, reverse: boolean) {
  const scan = view.scan({ database: 0, start: keyOf(0), end: keyOf(60_000), reverse });
  const next = async (countMax: number) =>
    (await scan.next({ countMax, bytesMax: Infinity })).map(({ key, record }): Row => [
      256 * key.charCodeAt(0) + key.charCodeAt(1),
      decodeRecord(record).value.bytes[0],
    ]);
  return { next, close: async () => await scan.close() };
}

async function list(view: ReadView, reverse: boolean, limit: number) {
  const scan = scanOf(view, reverse);
  const rows = await scan.next(limit);
  await scan.close();
  return rows;
}

async function setUp() {
  const engine = new MemoryEngine();
  const machine = await openMachine(engine, immediateClock);
  const [write, find] = [vi.spyOn(engine, 'write'), vi.spyOn(Memtable.prototype, 'find')];
  onTestFinished(() => find.mockRestore());
  const commit = (...mutations: Mutation[]) =>
    machine.apply([entryOf(machine.lastApplied + 1, atomic({ mutations }))]);
  /** Returns the kinds of the checkpoint's writes to entries. */
  const checkpoint = async () => {
    await machine.checkpoint();
    return [...(write.mock.lastCall?.[0] ?? [])]
      .filter(({ key }) => isUserDataKey(key))
      .map(({ kind }) => kind);
  };
  /** Counts the keys that a list visits. */
  const costOf = async (reverse: boolean, limit: number) => {
    const view = machine.openView();
    find.mockClear();
    await list(view, reverse, limit);
    view.close();
    return find.mock.calls.length;
  };
  return { engine, machine, commit, checkpoint, costOf };
}

describe('a checkpoint', () => {
  test('deletes only the keys that an earlier checkpoint stored', async () => {
    const { machine, commit, checkpoint } = await setUp();
    commit(set(7));
    await checkpoint();
    commit(...numbers(0, 1000).map((key) => set(key)));
    commit(...numbers(0, 1000).map(remove));
    expect(await checkpoint()).toEqual(['delete']);
    expect(machine.get(0, keyOf(7))).toBeUndefined();
  });

  test('deletes a key that it cannot look up', async () => {
    const { engine, commit, checkpoint } = await setUp();
    commit(set(7));
    commit(remove(7));
    vi.spyOn(engine, 'get').mockImplementation(() => {
      throw new CorruptionError('damaged');
    });
    expect(await checkpoint()).toEqual(['delete']);
  });
});

describe.each([false, true])('a list with reverse: %s', (reverse) => {
  test('visits no key that came and went unseen, even while an old view is open', async () => {
    const { machine, commit, costOf } = await setUp();
    commit(set(0));
    const old = machine.openView();
    for (const key of numbers(0, 1000)) commit(set(key + 1), remove(key));
    expect(await costOf(reverse, 10)).toBe(2);
    expect(await list(old, reverse, 10)).toEqual([[0, 0]]);
  });

  test('starts behind deleted keys after their checkpoint, until a key is stored among them', async () => {
    const { machine, commit, checkpoint, costOf } = await setUp();
    const keyAt = (at: number) => (reverse ? 100 - at : at);
    commit(...numbers(0, 100).map((at) => set(keyAt(at))));
    await checkpoint();
    commit(...numbers(0, 50).map((at) => remove(keyAt(at))));
    expect([await costOf(reverse, 1), await costOf(reverse, 1)]).toEqual([51, 1]);
    await checkpoint();
    const iterate = vi.spyOn(EngineEpoch.prototype, 'iterate');
    onTestFinished(() => iterate.mockRestore());
    await costOf(reverse, 1);
    const bound = iterate.mock.lastCall?.[0][reverse ? 'end' : 'start'];
    expect(bound?.charCodeAt(userDataPrefixBytes + 1)).toBe(keyAt(49));
    commit(set(keyAt(49)));
    await checkpoint();
    expect(await list(machine.openView(), reverse, 1)).toEqual([[keyAt(49), 0]]);
  });

  test.each(['memtable', 'engine'])('passes a deleted key of the %s once', async (where) => {
    const { commit, checkpoint, costOf } = await setUp();
    const keys = reverse ? numbers(0, 300).toReversed() : numbers(0, 300);
    commit(...keys.map((key) => set(key)));
    if (where === 'engine') await checkpoint();
    const costs: number[] = [];
    for (const key of keys) {
      commit(remove(key));
      costs.push(await costOf(reverse, 1));
    }
    expect(Math.max(...costs.slice(32))).toBe(2);
  });
});

const step = fc.record({
  kind: fc.oneof(
    { weight: 3, arbitrary: fc.constantFrom('set', 'delete', 'list') },
    { weight: 2, arbitrary: fc.constantFrom('view', 'freeze', 'write') },
    { weight: 1, arbitrary: fc.constantFrom('view', 'write', 'crash', 'fail') },
  ),
  from: fc.constantFrom(0, 1, 20, 40, 79),
  count: fc.constantFrom(1, 3, 40, 80),
  reverse: fc.boolean(),
});

test('views, open scans and the state hash match a model through checkpoints, failures and crashes (D-7)', async () => {
  const property = fc.property(fc.array(step, { minLength: 60, maxLength: 60 }), async (steps) => {
    let contents: MemoryEngineContents = { current: new Map() };
    let engine = new HeldEngine(contents);
    let machine = await openMachine(engine, immediateClock);
    let writing: Promise<unknown> | undefined;
    const log: Entry[] = [];
    const model = new Map<number, number>();
    const open = (reverse: boolean) => {
      const [view, rows] = [machine.openView(), [...model].toSorted(([a], [b]) => a - b)];
      return {
        view,
        rows,
        scan: scanOf(view, reverse),
        rest: reverse ? rows.toReversed() : [...rows],
      };
    };
    let views: ReturnType<typeof open>[] = [];
    const compare = async (reverse: boolean, count: number) => {
      const fresh = open(reverse);
      for (const { view, rows, scan, rest } of [fresh, ...views]) {
        const wanted = (reverse ? rows.toReversed() : rows).slice(0, count);
        expect((await list(view, reverse, count)).join(' ')).toBe(wanted.join(' '));
        expect(await scan.next(3)).toEqual(rest.splice(0, 3));
      }
      fresh.view.close();
    };
    for (const [at, { kind, from, count, reverse }] of steps.entries()) {
      if (kind === 'set' || kind === 'delete') {
        const keys = numbers(from, Math.min(count, 80 - from));
        const mutations = keys.map((key) => (kind === 'set' ? set(key, at) : remove(key)));
        log.push(entryOf(log.length + 1, atomic({ mutations })));
        machine.apply(log.slice(-1));
        for (const key of keys) model.delete(key);
        if (kind === 'set') for (const key of keys) model.set(key, at);
      } else if (kind === 'view') {
        if (views.length === 3) views.splice(at % 3, 1)[0]?.view.close();
        views.push(open(reverse));
      } else if (kind === 'list') {
        await compare(reverse, count);
      } else {
        if (machine.durableIndex < log.length)
          writing ??= machine.checkpoint().catch(() => undefined);
        if (kind === 'freeze') continue;
        if (writing !== undefined && kind !== 'crash') {
          engine.release(kind === 'fail' ? new Error('the disk failed') : undefined);
          await writing;
        }
        writing = undefined;
        if (kind === 'write') continue;
        contents = { current: contents.current };
        engine = new HeldEngine(contents);
        machine = await openMachine(engine, immediateClock);
        machine.apply(log.slice(machine.lastApplied));
        views = [];
      }
    }
    const unbroken = await openMachine(new MemoryEngine(), immediateClock);
    unbroken.apply(log);
    const last = entryOf(log.length + 1, atomic({ mutations: [remove(99)] }));
    for (const each of [machine, unbroken]) each.apply([last]);
    expect(machine.hashAt(last.index)).toBe(unbroken.hashAt(last.index) ?? 'a hash');
    engine.isHolding = false;
    engine.release();
    await machine.close();
    expect([...contents.current.keys()].filter((key) => isUserDataKey(key))).toHaveLength(
      model.size,
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 100, endOnFailure: true });
});
