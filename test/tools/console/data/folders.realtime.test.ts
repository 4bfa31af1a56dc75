import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { changeGapMs } from '../../../../tools/console/server/data/changes.ts';
import { pageRows } from '../../../../tools/console/server/search/types.ts';
import type { CountStep, FolderPage } from '../../../../tools/console/server/data/types.ts';
import { encodeKey, type KeyPart } from '../../../../api/model/index.ts';
import { formatKey, parseNumber } from '../../../../api/tagged-json/index.ts';
import { eventsOf } from '../server/test-console.ts';
import { callError, openData, range, v8 } from './data-console.ts';
import type { DataConsole } from './data-console.ts';

/** `a` is an entry, `a/` a folder, and `a+/` both. */
function namesOf({ rows }: FolderPage) {
  return rows.map(
    ({ part, entry, isFolder }) => part.segment + (isFolder ? (entry ? '+/' : '/') : ''),
  );
}

function segmentOf({ part }: { part: KeyPart }) {
  return formatKey([part]);
}

async function walk({ folder }: DataConsole, prefix: string) {
  let page = await folder({ prefix });
  const forward = namesOf(page);
  while (page.next !== null) {
    page = await folder({ prefix, from: page.next });
    forward.push(...namesOf(page));
  }
  page = await folder({ prefix, last: '1' });
  const backward = namesOf(page);
  while (page.previous !== null) {
    page = await folder({ prefix, before: page.previous });
    backward.unshift(...namesOf(page));
  }
  // The first page is always full, so going back may repeat rows.
  return { forward, backward: [...new Set(backward)] };
}

test('key parts that look alike are told apart, and each leads to its own entry', async () => {
  const data = await openData();
  const parts = [Uint8Array.of(1), '', '1', 'true', 1n, parseNumber('-NaN'), -0, 0, 1, NaN, true];
  for (const [at, part] of parts.entries()) await data.store.set(['k', part], v8(at));
  const { rows } = await data.folder({ prefix: 'k' });
  expect(rows.map(({ part }) => `${part.type} ${part.text}`).join('|')).toBe(
    'bytes 01|string |string 1|string true|bigint 1n|number -NaN|number -0|number 0|number 1|number NaN|boolean true',
  );
  for (const [at, { part }] of rows.entries()) {
    expect((await data.entry(`k/${part.segment}`)).value.text).toBe(String(at));
  }
});

test('a key can be an entry and a folder', async () => {
  const { store, folder } = await openData();
  await store.setAll([['a'], ['b'], ['b', 1], ['c', 1, 2]]);
  expect(namesOf(await folder())).toEqual(['a', 'b+/', 'c/']);
  expect(await folder({ prefix: 'b/' })).toMatchObject({
    own: { bytes: 4 },
    previous: null,
    next: null,
  });
  expect((await folder({ prefix: 'c' })).own).toBeNull();
});

test('paging in either direction visits every row once, in key order', async () => {
  const data = await openData();
  const part = fc.oneof(
    fc.string({ unit: fc.constantFrom('a', '\0', '/', 'ÿ'), maxLength: 4 }),
    fc.array(fc.constantFrom(0, 255), { maxLength: 3 }).map((bytes) => Uint8Array.from(bytes)),
    fc.integer({ min: -20, max: 20 }),
    fc.bigInt({ min: -2n, max: 256n }),
    fc.boolean(),
  );
  const child = fc.record({
    part,
    isEntry: fc.boolean(),
    under: fc.constantFrom(0, 0, 1, 3, 4, 9),
  });

  let run = 0;
  const property = fc.property(
    fc.uniqueArray(child, { selector: segmentOf, maxLength: 130, size: 'max' }),
    async (children) => {
      const prefix = `run${run++}`;
      await data.store.setAll(
        children.flatMap(({ part: each, isEntry, under }) => [
          ...(isEntry || under === 0 ? [[prefix, each]] : []),
          ...range(under).map((at) => [prefix, each, at === 0 ? new Uint8Array() : at === 1 || at]),
        ]),
      );
      const expected = children
        .toSorted((a, b) => Buffer.compare(encodeKey([a.part]), encodeKey([b.part])))
        .map((each) => segmentOf(each) + (each.under === 0 ? '' : each.isEntry ? '+/' : '/'));
      expect(await walk(data, prefix)).toEqual({ forward: expected, backward: expected });
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 12 });
});

test('a page lists as many keys under large folders as under small ones', async () => {
  const { store, folder } = await openData();
  const list = vi.spyOn(store.kv, 'list');
  const costOf = async (prefix: string, each: number) => {
    await store.setAll(range(60 * each).map((at) => [prefix, Math.floor(at / each), at]));
    list.mockClear();
    expect((await folder({ prefix })).rows).toHaveLength(pageRows);
    return list.mock.calls.map(([{ limit }]) => limit);
  };
  const small = await costOf('small', 51);
  expect(await costOf('large', 200)).toEqual(small);
  expect(small.length).toBeLessThanOrEqual(pageRows + 1);
  await store.setAll(range(500).map((at) => ['flat', at]));
  list.mockClear();
  await folder({ prefix: 'flat' });
  expect(list.mock.calls).toMatchObject([[{ limit: pageRows + 1 }]]);
});

test('a page of the largest values is small', async () => {
  const { store, fetch } = await openData();
  const values = [
    v8('x'.repeat(65_000)),
    v8(range(15_000)),
    v8({ ['k'.repeat(60_000)]: 1 }),
    v8(new Uint8Array(60_000)),
  ];
  for (const at of range(12)) await store.set([at], values[at % 4] ?? v8(0));
  expect((await (await fetch('/folder')).text()).length).toBeLessThan(12 * 1500);
});

test('keys that a versionstamp has made longer than the limit can be listed and read', async () => {
  const data = await openData();
  const prefix = 'k'.repeat(2046);
  for (const at of range(pageRows + 2)) {
    await data.store.commit([
      { kind: 'setVersionstampedKey', key: encodeKey([prefix]), value: v8(at) },
    ]);
  }
  const { forward } = await walk(data, prefix);
  expect(forward).toHaveLength(pageRows + 2);
  expect((await data.entry(`${prefix}/${forward[7]}`)).value.text).toBe('7');
});

test.each([
  ['', { prefix: '' }],
  ['users', { prefix: 'users' }],
  ['/users/#3', { prefix: 'users', key: 'users/#3' }],
  ['users/#3/', { prefix: 'users/#3' }],
  ['["users", 70]', { prefix: 'users', key: 'users/#70', from: '#70' }],
  ['users/#70.5', { prefix: 'users', key: 'users/#70.5', from: '#70.5' }],
])('going to %j', async (text, place) => {
  const { store, get } = await openData();
  await store.setAll([...range(80).map((at) => ['users', at]), ['users', 3, 'posts']]);
  expect(await get('/locate', { text })).toEqual(place);
});

test.each([
  [{ prefix: 'a//b' }, 'has an empty part'],
  [{ prefix: '#x' }, 'is not a number'],
  [{ prefix: `${'9'.repeat(700)}n` }, 'key too large'],
  [{ prefix: 'x'.repeat(3000) }, 'the limit is 2048'],
  [{ from: 'a/b' }, 'must be a single key part'],
])('bad input %# names its cause', async (query, problem) => {
  const response = await (await openData()).fetch('/folder', query);
  expect([response.status, await response.text()]).toEqual([400, expect.stringContaining(problem)]);
});

test('a prefix is counted and deleted without its own entry or its neighbors', async () => {
  const { store, get, send, folder } = await openData();
  await store.setAll([['a'], ['a\0'], ['ab', 1], ...range(1200).map((at) => ['a', at % 3, at])]);
  expect(await get<CountStep>('/count', { prefix: 'a' })).toEqual({ count: 1200, cursor: '' });
  expect(await send('DELETE', '/folder', { prefix: 'a' })).toEqual({ status: 200 });
  expect(namesOf(await folder())).toEqual(['a', 'a%00', 'ab/']);
  expect(await send('DELETE', '/folder', { prefix: '/' })).toMatchObject({ status: 400 });
  expect(await get<CountStep>('/count')).toMatchObject({ count: 3 });
  await send('DELETE', '/folder', { prefix: '', all: true });
  expect(namesOf(await folder())).toEqual([]);
});

test('a burst of writes causes one event after a gap, and so does a write of the prefix itself', async () => {
  const { store, fetch } = await openData();
  const changes = vi.spyOn(store.kv, 'changes');
  const startedAt = performance.now();
  const events = eventsOf(await fetch('/changes', { prefix: 'a' }));
  expect((await events.next()).value).toMatchObject({ event: 'changed' });
  await Promise.all(range(50).map(async (at) => await store.set(['a', at], v8(at))));
  await events.next();
  const gaps = (performance.now() - startedAt + 5) / changeGapMs;
  expect(gaps).toBeGreaterThan(1);
  expect(changes.mock.calls.length).toBeLessThanOrEqual(1 + gaps);
  await store.set(['a'], v8(0));
  expect((await events.next()).value).toMatchObject({ event: 'changed' });
  await events.return();
});

test('a node without a change log is polled', async () => {
  const { store, fetch } = await openData();
  vi.spyOn(store.kv, 'changes').mockImplementation(() => {
    throw callError('CHANGES_OFF');
  });
  const events = eventsOf(await fetch('/changes'));
  expect((await events.next()).value).toMatchObject({ event: 'changed' });
  await events.return();
});
