import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { IndexCalls } from '../../../../client/core/index.ts';
import { keepBest } from '../../../../tools/console/server/search/best.ts';
import { conditionOf } from '../../../../tools/console/server/search/conditions.ts';
import { stepEntriesMax } from '../../../../tools/console/server/search/step.ts';
import { operators, pageRows } from '../../../../tools/console/server/search/types.ts';
import type { Match, SearchStep } from '../../../../tools/console/server/search/types.ts';
import { callError, openData, range, v8 } from './data-console.ts';
import type { DataConsole } from './data-console.ts';

function where(field: string, op: string, value = ''): string {
  return `&${new URLSearchParams({ field, op, value }).toString()}`;
}

function keyOf({ parts }: Match): string {
  return parts.map(({ text }) => text).join('/');
}

async function step(data: DataConsole, query: string): Promise<SearchStep> {
  const found = await data.get<SearchStep>('/search', `prefix=t${query}`);
  expect(found).not.toHaveProperty('error');
  return found;
}

/** Reads every page of a search that needs one step for each. */
async function keysOf(data: DataConsole, query: string, isBackward = false): Promise<string[]> {
  const keys: string[] = [];
  for (let page = isBackward ? '&last' : ''; ;) {
    const { matches } = await step(data, query + page);
    keys.push(...matches.slice(0, pageRows).map(keyOf));
    if (matches.length <= pageRows) return isBackward ? keys.toReversed() : keys;
    page = isBackward ? `&before=${matches.at(-2)?.order}` : `&from=${matches.at(-1)?.order}`;
  }
}

test('a filter means the same in a scan and through an index', async () => {
  const data = await openData();
  const noon = new Date('2030-01-31T12:00Z');
  const values = [
    42,
    42n,
    '42',
    'Ada',
    'Ada\0',
    true,
    null,
    noon,
    -0,
    0,
    NaN,
    Uint16Array.of(257),
    ['ada'],
    new Date(NaN),
    '',
  ];
  await data.store.fill('t', [...values.map((a) => ({ a })), 7]);
  await data.store.index('by_a', 't', ['a']);
  const cases: [string, string, number[]][] = [
    ['eq', '42', [0, 1, 2]],
    ['eq', '"42"', [2]],
    ['eq', '42n', [1]],
    ['eq', 'Ada', [3]],
    ['eq', '""', [14]],
    ['eq', 'true', [5]],
    ['eq', '0', [8, 9]],
    ['eq', '0x0101', [11]],
    ['eq', 'null', [6, 15]],
    ['eq', '2030-01-31', [7]],
    ['gt', '2030-01-31', [2, 3, 4]],
    ['eq', '2030-01-31 13:00+01:00', [7]],
    ['gt', '41.5', [0, 1, 7]],
    ['lt', '42', [8, 9]],
    ['le', '42', [0, 1, 8, 9]],
    ['lt', '0', []],
    ['gt', 'Ada', [4]],
    ['starts', 'Ad', [3, 4]],
    ['contains', 'aD', [3, 4, 12]],
    ['ne', '42', range(16).slice(3)],
    ['le', 'A'.repeat(3000), [2, 14]],
    ['ge', 'A'.repeat(3000), [3, 4]],
  ];
  for (const [op, text, keys] of cases) {
    for (const mode of ['', '&scan']) {
      const query = where('a', op, text) + mode;
      expect({ query, keys: await keysOf(data, query) }).toEqual({ query, keys: keys.map(String) });
    }
  }
  const sorted = [11, 14, 2, 3, 4, 1, 8, 9, 0, 7, 10, 5].map(String);
  expect(await keysOf(data, '&sort=a')).toEqual(sorted);
  expect((await step(data, '&sort=a')).method).toEqual({
    kind: 'index',
    name: 'by_a',
    needs: ['a'],
  });
  expect(await keysOf(data, '&sort=a&scan')).toEqual([...sorted, '6', '12', '13', '15']);
  expect(await keysOf(data, '&sort=a&scan&desc')).toEqual([
    ...sorted.toReversed(),
    '15',
    '13',
    '12',
    '6',
  ]);
});

test('pages through each kind of index in both directions, as a scan does', async () => {
  const data = await openData();
  await data.store.fill(
    't',
    range(110).map((at) => ({
      id: (at * 37) % 110,
      game: [1, '1', 2][at % 3],
      points: at % 7,
      tags: [at % 2, 5],
    })),
  );
  await Promise.all([
    data.store.index('id', 't', ['id'], true),
    data.store.index('top', 't', ['game', 'points']),
    data.store.index('tags', 't', ['tags[]']),
  ]);
  const cases: [string, string, number][] = [
    ['id', '&sort=id&desc', 110],
    ['id', where('id', 'eq', '37'), 1],
    ['id', where('id', 'ge', '10') + where('id', 'lt', '70'), 60],
    ['top', `${where('game', 'eq', '1')}&sort=points`, 74],
    ['tags', where('tags[]', 'eq', '1') + where('', 'gt', '2'), 54],
    ['tags', where('tags[]', 'ge', '1') + where('tags[]', 'lt', '1'), 55],
  ];
  for (const [name, query, count] of cases) {
    const scanned = await keysOf(data, `${query}&scan`);
    expect(scanned).toHaveLength(count);
    expect((await step(data, query)).method).toMatchObject({ kind: 'index', name });
    expect(await keysOf(data, query)).toEqual(scanned);
    expect(await keysOf(data, query, true)).toEqual(scanned);
  }
  expect((await step(data, '&sort=id')).scanned).toBe(pageRows + 1);
  expect((await step(data, where('game', 'eq', '2'))).method).toMatchObject({ needs: ['points'] });
  expect((await step(data, `${where('points', 'eq', '2')}&sort=game`)).method).toEqual({
    kind: 'scan',
    wanted: ['points', 'game'],
  });
});

test('a filter on the key reads only its range, at any depth', async () => {
  const data = await openData();
  await data.store.setAll([
    ['t'],
    ['t', 'eu'],
    ['t', 'eu', 'ab'],
    ['t', 'eu', 1],
    ['t', 'europe'],
    ['t', 7],
    ['t\0', 1],
  ]);
  expect(await keysOf(data, '')).toEqual(['eu', 'eu/ab', 'eu/1', 'europe', '7']);
  expect(await keysOf(data, where('', 'eq', 'eu'))).toEqual(['eu', 'eu/ab', 'eu/1']);
  expect(await keysOf(data, where('', 'starts', 'eu/a'))).toEqual(['eu/ab']);
  expect(await keysOf(data, where('', 'contains', 'U/1'))).toEqual(['eu/1']);
  expect(await step(data, where('', 'eq', '7'))).toMatchObject({ scanned: 1, matches: [{}] });
});

test('a step is bounded, and the steps add up to the page', async () => {
  const data = await openData();
  await data.store.fill('t', range(stepEntriesMax + 10));
  const first = await step(data, '&sort=.&desc');
  expect(first.scanned).toBe(stepEntriesMax);
  const second = await step(data, `&sort=.&desc&cursor=${first.cursor}`);
  expect(second).toMatchObject({ isFirst: false, scanned: 10, cursor: '' });
  expect(keepBest([...second.matches, ...first.matches], true).map(keyOf)).toEqual(
    range(pageRows + 1).map((at) => String(stepEntriesMax + 9 - at)),
  );
});

test('large values end a step early, and a new index starts the search again', async () => {
  const data = await openData();
  const value = { encoding: 'bytes', bytes: new Uint8Array(65_536) } as const;
  await Promise.all(
    range(14).map((group) =>
      data.store.setAll(
        range(10).map((at) => ['t', group, at]),
        value,
      ),
    ),
  );
  const { scanned, cursor } = await step(data, where('a', 'eq', '1'));
  expect(scanned).toBeLessThan(140);
  const next = `${where('a', 'eq', '1')}&cursor=${cursor}`;
  expect(await step(data, next)).toMatchObject({ scanned: 140 - scanned, cursor: '' });
  await data.store.index('by_a', 't', ['a']);
  expect(await step(data, next)).toMatchObject({ isFirst: true, method: { kind: 'index' } });
});

test('an index that is dropped during a step is not taken for an empty one', async () => {
  const data = await openData();
  const { kv } = data.store;
  await data.store.index('by_a', 't', ['a']);
  vi.spyOn(kv, 'list').mockImplementationOnce(async function* (...call) {
    await new IndexCalls(kv).drop('by_a');
    yield* kv.list(...call);
  });
  expect(await data.get('/search', 'prefix=t&sort=a')).toMatchObject({
    error: { code: 'INDEX_NOT_FOUND' },
  });
});

test('names what is wrong with a search, and takes any text as a value', async () => {
  const data = await openData();
  for (const [query, message] of [
    [where('a..b', 'eq'), 'is not a path'],
    [where('a', 'like'), 'op: must be one of'],
    [where('a', 'eq').repeat(9), 'at most 8'],
    ['sort=a[]', 'cannot be sorted'],
    ['from=x', 'from: '],
    ['cursor=x', 'cursor: '],
  ] as const) {
    const response = await data.fetch('/search', query);
    expect(response.status).toBe(400);
    expect(await response.text()).toContain(message);
  }
  const unit = fc.constantFrom(
    ...'1 0x n e - . / # : % " [ ] 2030-13-31 é'.split(' '),
    '9'.repeat(700),
  );
  const filter = fc.record({
    field: fc.constantFrom('', '.'),
    op: fc.constantFrom(...operators),
    value: fc.string({ unit, maxLength: 4 }),
  });
  await fc.assert(
    fc.property(
      filter,
      (each) => typeof conditionOf(each).holds(Uint8Array.of(0x27), 1) === 'boolean',
    ),
    { seed: 1, numRuns: 500 },
  );
});

test('deletes all selected entries or none, and a failed copy is no unknown outcome', async () => {
  const { store, send, entry, folder } = await openData();
  await store.fill('t', [{ 'a.b': 1n }, 2, 3]);
  expect((await folder({ prefix: 't' })).rows[0]?.entry?.cells).toEqual([
    { field: String.raw`a\.b`, value: { type: 'bigint', text: '1n' } },
  ]);
  const keys = ['t/#0', 't/#1'];
  vi.spyOn(store.kv, 'get').mockRejectedValueOnce(callError('OUTCOME_UNKNOWN', 'unknown'));
  expect((await send('POST', '/entries/text', { keys })).error?.code).toBe('UNREACHABLE');
  const read = () =>
    Promise.all(keys.map(async (key) => ({ key, versionstamp: (await entry(key)).versionstamp })));
  const entries = await read();
  await store.set(['t', 1], v8('changed'));
  expect((await send('DELETE', '/entries', { entries })).error?.code).toBe('CHECK_FAILED');
  expect((await send('DELETE', '/entries', { entries: await read() })).status).toBe(200);
  expect((await folder({ prefix: 't' })).rows.map(({ part }) => part.text)).toEqual(['2']);
});

test('counts the matches beyond the first page, and each entry once', async () => {
  const data = await openData();
  await data.store.fill(
    't',
    range(200).map((n) => ({ n, tags: [n, n + 1] })),
  );
  await data.store.index('by_tags', 't', ['tags[]']);
  for (const field of ['n', 'tags[]']) {
    expect(await data.get('/search/count', `prefix=t${where(field, 'lt', '120')}`)).toEqual({
      count: 120,
      cursor: '',
    });
  }
});

test.each([
  [where('pay', 'gt', '10'), 'pay', 'numbersAsText'],
  [where('pay', 'eq', '12.5'), 'pay', 'numbersAsText'],
  [where('note', 'unset'), 'note', 'emptyText'],
  [where('note', 'eq', 'null'), 'note', 'emptyText'],
  [where('name', 'eq', 'ada'), 'name', 'otherSpelling'],
  [where('nmae', 'eq', 'Ada'), 'nmae', 'absent'],
  [where('name', 'eq', 'Bob'), undefined, undefined],
])('a search without matches suggests a cause (%s)', async (query, field, kind) => {
  const data = await openData();
  await data.store.fill('t', [{ pay: '12.50', note: '', name: 'Ada ' }]);
  await data.store.index('by_pay', 't', ['pay']);
  expect((await step(data, query)).hints).toEqual(kind ? [{ field, kind }] : []);
});
