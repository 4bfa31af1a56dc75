/** What the transactions of a history return and leave must be what some serial order of them gives. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import type { Kv, KvKey, KvListSelector } from '../../../client/index.ts';
import { Abort, histories, levels } from './histories.ts';
import type { Body, History, Level, Rows } from './histories.ts';

type Row = { readonly id: number; readonly value: number };
type Path = 'entries' | 'an index';
type Access = {
  get(key: KvKey): Promise<{ value: unknown }>;
  list(selector: KvListSelector): AsyncIterable<{ value: unknown }>;
  set(key: KvKey, row: Row): unknown;
  delete(key: KvKey): unknown;
};
type Outcome = { results: unknown[]; values: Record<number, number> };

const initial = { 1: 100, 2: 200 };
const keyOf = (id: number) => ['rows', id, 'row'];
const selectorOf = (path: Path, min: number) =>
  path === 'entries' ? { prefix: ['rows'] } : { prefix: ['by_value'], start: ['by_value', min] };

let kv: Kv;
beforeAll(async () => {
  kv = await openKv(':memory:');
  await kv.createIndex('by_value', { on: ['rows'], fields: ['value'] });
  // One for each row, because a transaction cannot read an index that its own writes may change.
  for (const id of [1, 2])
    await kv.createIndex(`row_${id}`, { on: ['rows', id], fields: ['id'], unique: true });
});
afterAll(() => kv[Symbol.asyncDispose]());

async function listRows(access: Access, selector: KvListSelector): Promise<Row[]> {
  const rows: Row[] = [];
  for await (const { value } of access.list(selector)) rows.push(value as Row);
  return rows.toSorted((a, b) => a.id - b.id);
}

function rowsOf(access: Access, path: Path): Rows {
  return {
    async get(id) {
      const { value } = await access.get(path === 'entries' ? keyOf(id) : [`row_${id}`, id]);
      return (value as Row | null)?.value;
    },
    async atLeast(min) {
      const rows = await listRows(access, selectorOf(path, min));
      return rows.filter(({ value }) => value >= min).map(({ id }) => id);
    },
    set: async (id, value) => void (await access.set(keyOf(id), { id, value })),
    delete: async (id) => void (await access.delete(keyOf(id))),
  };
}

/** The weaker levels are what a program can do with Deno's API. */
async function runAt(level: Level, work: (access: Access) => Promise<unknown>): Promise<unknown> {
  if (level === 'transaction') return await kv.transaction(work, { timeoutMs: 60_000 });
  if (level === 'separate writes') return await work(kv);
  const commit = kv.atomic();
  const checked = (entry: Awaited<ReturnType<Kv['get']>>) => {
    if (level === 'key checks') commit.check(entry);
    return entry;
  };
  const result = await work({
    get: async (key) => checked(await kv.get(key)),
    async *list(selector) {
      for await (const entry of kv.list(selector)) yield checked(entry);
    },
    set: (key, row) => void commit.set(key, row),
    delete: (key) => void commit.delete(key),
  });
  return (await commit.commit()).ok ? result : await runAt(level, work);
}

function keepAbort(error: unknown): Abort {
  if (error instanceof Abort) return error;
  throw error;
}

const noPause = async (): Promise<void> => undefined;

/** Only one transaction runs at a time. After a conflict, it runs again within the same turn. */
async function interleave({ bodies, turns }: History, level: Level, path: Path): Promise<Outcome> {
  await kv.deleteRange({ prefix: ['rows'] });
  for (const [id, value] of Object.entries(initial)) await rowsOf(kv, path).set(Number(id), value);
  const resumers: (() => void)[] = [];
  const left = [...turns];
  const nextTurn = () => resumers[left.shift() ?? -1]?.();
  const running = bodies.map(async (body, at) => {
    const turn = () => new Promise<void>((resolve) => void (resumers[at] = resolve));
    const pause = async () => {
      const resumed = turn();
      nextTurn();
      await resumed;
    };
    let attempts = 0;
    await turn();
    return await runAt(level, (access) => body(rowsOf(access, path), attempts++ ? noPause : pause))
      .catch(keepAbort)
      .finally(nextTurn);
  });
  nextTurn();
  const results = await Promise.all(running);
  expect(left).toEqual([]);
  const rows = await listRows(kv, selectorOf(path, 0));
  return { results, values: Object.fromEntries(rows.map(({ id, value }) => [id, value])) };
}

/** Runs the bodies in every order, on a plain object. */
async function serialOutcomes(
  bodies: readonly Body[],
  before: Outcome = { results: [], values: initial },
): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  for (const [at, body] of bodies.entries()) {
    if (at in before.results) continue;
    const draft = { ...before.values };
    const rows: Rows = {
      get: async (id) => draft[id],
      atLeast: async (min) =>
        Object.entries(draft).flatMap(([id, value]) => (value >= min ? [Number(id)] : [])),
      set: async (id, value) => void (draft[id] = value),
      delete: async (id) => void Reflect.deleteProperty(draft, id),
    };
    const result = await body(rows, noPause).catch(keepAbort);
    const results = Object.assign([], before.results, { [at]: result });
    const values = result instanceof Abort ? before.values : draft;
    outcomes.push(...(await serialOutcomes(bodies, { results, values })));
  }
  return outcomes.length > 0 ? outcomes : [before];
}

describe.each<Path>(['entries', 'an index'])('on %s', (path) => {
  test.each(histories)('a transaction prevents $name', async (history) => {
    const outcome = await interleave(history, 'transaction', path);
    expect(await serialOutcomes(history.bodies)).toContainEqual(outcome);
  });

  test.each(histories)('$name occurs with $occursWith', async (history) => {
    const serial = await serialOutcomes(history.bodies);
    for (const level of levels.slice(0, levels.indexOf(history.occursWith) + 1))
      expect(serial).not.toContainEqual(await interleave(history, level, path));
  });
});
