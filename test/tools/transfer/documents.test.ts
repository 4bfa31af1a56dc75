import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readEntries, readPairs } from './fixtures.ts';

const at = new Date('2030-01-31T18:00:00.123Z');
const oid = '65b9f0a1c2d3e4f5a6b7c8d9';
const key = '{id}';
const json = (...values: unknown[]) => values.map((value) => JSON.stringify(value)).join('\n');
const [one, two] = [{ id: 1 }, { id: 2 }];

async function notesOf(...[content, options]: Parameters<typeof readEntries>) {
  const notes = new Set<string>();
  await readEntries(content, { ...options, notes });
  return [...notes].join('\n');
}

test.each([
  ['items', json({ total: 2, items: [one, two], next: null })],
  ['data.é', json({ data: { é: [one, two] } })],
  ['$.items.*', json({ items: [one] }, { items: [] }, { items: [two] })],
  ['.items[]', json([{ items: [one] }, { items: [two] }])],
  ['pages.items', json({ pages: [{ items: [one] }, { items: [two] }] })],
  ['.', json({ a: one, b: two })],
])('reads the records at %s', async (records, content) => {
  for (const fileName of ['a.json', 'a.jsonl']) {
    expect(await readPairs(content, { key, records, fileName })).toEqual([
      [[1], one],
      [[2], two],
    ]);
  }
});

test('any object of values by id reads back', async () => {
  const id = fc.string({ unit: 'grapheme' }).filter((text) => text.trim() !== '');
  await fc.assert(
    fc.property(
      fc.dictionary(id, fc.json({ stringUnit: 'grapheme', maxDepth: 2 })),
      async (texts) => {
        const members = Object.entries(texts).map(([name, text]) => `${json(name)} : ${text} `);
        const content = `{"other":[{"users":1}],"users":{${members.join(',')}}}`;
        expect(await readPairs(content, { key: '{$id}', records: 'users' })).toEqual(
          Object.entries(texts).map(([name, text]) => [[name], JSON.parse(text)]),
        );
      },
    ),
    { seed: 1, numRuns: 40 },
  );
  const options = { key: '{$id}', records: '.', type: '$id=number' };
  expect(await readPairs('{"7":{"a":1}}', options)).toEqual([[[7], { a: 1 }]]);
});

test.each([
  [json({ total: 1, data: { items: [one] } }), { key }, 'name data.items in --records'],
  [json({ items: [one] }), {}, /--key.*name items in --records/],
  [json({ users: { a: { n: 1 } } }), { key }, 'name users in --records, and use {$id} in --key'],
  [json({ a: { n: 1 } }), { key }, 'name . in --records'],
  [json({ a: { n: 1 } }), { key, records: '.' }, '{$id} in --key stands for its id, "a"'],
  [json({ items: [one] }), { key, records: 'item' }, 'in --records, such as one in items'],
  [
    json({ items: [one] }, { error: 'busy' }),
    { key, records: 'items' },
    /^line 2.*no array or object "items"/,
  ],
  ['', { key, records: 'items' }, 'it is empty'],
  [json({ items: null }), { key, records: 'items' }, 'is not an array or object'],
  ['{"items":[{"id":1}],"more":[1 2]}', { key, records: 'items' }, 'expected a comma'],
  ['{"a":{},"a":{}}', { key: '{$id}', records: '.' }, 'is repeated'],
  [json({ entries: [], logins: [one] }), {}, 'logins beside entries; choose one in --records'],
  [json({ key: 'a', value: 'b' }), {}, /--key.*--value-field.*--expiry-field/],
  [json(one), { valueField: 'v' }, 'need --key'],
  [json(one), { key, valueField: 'v' }, 'which --value-field names, has no value'],
  [json(one), { key, expiryField: 'e' }, 'no document has the field "e"'],
  [json({ id: 1, e: 3600 }), { key, expiryField: 'e' }, '--expire takes a duration'],
  [json({ id: 1, e: 0 }), { key, expiryField: 'e', type: 'e=unix-ms' }, 'is not a time after 2001'],
  [json({ id: 1, e: '2030-01-31 18:00' }), { key, expiryField: 'e' }, '--time-zone'],
  [json({ id: { $date: at } }), { key }, 'the type text in --type'],
  [json({ id: 1, n: { $numberDecimal: '0.1000000000000000000001' } }), { key }, 'n=text in --type'],
])('refuses %s with %j', async (content, options, problem) => {
  await expect(readEntries(content, options)).rejects.toThrow(problem);
});

test.each([
  [json({ entries: [], logins: [one] }), { records: 'entries' }, 'left out: logins'],
  [json({ id: 0, items: [one] }), { key }, 'name items in --records'],
  [json({ id: 1, t: { $timestamp: { t: 1, i: 1 } } }), { key }, '"t" stays an object'],
  [json({ id: 1, t: { $date: '2030-02-31' } }), { key }, '"t" stays an object'],
  [json({ id: { $numberLong: '9007199254740993' } }), { key }, 'id=bigint in --type'],
  [json({ key: 'a', value: 'b', expiration: 1 }), { key: '{key}' }, '--expiry-field'],
  [json({ key: 'a', value: 'b', expiration_ttl: 60 }), { key: '{key}' }, 'is a duration'],
])('notes what %s loses with %j', async (content, options, note) => {
  expect(await notesOf(content, options)).toContain(note);
});

test.each([
  [{ $oid: oid }, '', oid],
  [{ $date: at }, '', at],
  [{ $date: at }, 'v=date', at],
  [{ $date: at }, 'v=json', at],
  [{ $date: at }, 'v.$date=text', { $date: at.toISOString() }],
  [{ $date: at.getTime() }, '', at],
  [[{ in: { $date: { $numberLong: '-1000' } } }], '', [{ in: new Date(-1000) }]],
  [{ $numberInt: '7' }, '', 7],
  [{ $numberLong: '7' }, '', 7],
  [{ $numberLong: '7' }, 'v=bigint', 7n],
  [{ $numberLong: '9007199254740993' }, '', 9_007_199_254_740_993n],
  [{ $numberDouble: '-Infinity' }, '', -Infinity],
  [{ $numberDecimal: '19.90' }, '', 19.9],
  [{ $numberDecimal: '19.90' }, 'v=text', '19.90'],
  [{ $binary: { base64: 'AQI=', subType: '00' } }, '', Uint8Array.of(1, 2)],
  [{ $ref: 'users', $id: { $oid: oid } }, '', { $ref: 'users', $id: oid }],
  [{ _seconds: 1_896_112_800, _nanoseconds: 123_999_999 }, '', at],
  [{ __datatype__: 'timestamp', value: { _seconds: 0, _nanoseconds: 0 } }, '', new Date(0)],
  [{ _seconds: 1, _nanoseconds: 0 }, 'v=json', { _seconds: 1, _nanoseconds: 0 }],
  [{ seconds: 5, nanos: 0 }, '', { seconds: 5, nanos: 0 }],
  [{ seconds: 5, nanos: 0 }, 'v=date', new Date(5000)],
  [1_896_112_800.123, 'v=date', at],
  [at.getTime(), 'v=date', at],
  [-86_400, 'v=unix-seconds', new Date('1969-12-31')],
  ['2030-01-31 19:00:00.123', 'v=date', at],
  ['', 'v=number', undefined],
  ['', 'v=text', ''],
])('reads the field %j with the type "%s"', async (v, type, expected) => {
  const [[, value] = []] = await readPairs(json({ id: 1, v }), { key, type, timeZone: '+01:00' });
  expect(value).toStrictEqual(expected === undefined ? { id: 1 } : { id: 1, v: expected });
});

test.each(['{_id}', '{_id.$oid}'])(
  'the key %s takes plain ids among those of MongoDB',
  async (template) => {
    const content = json({ _id: { $oid: oid } }, { _id: 'ada' }, { _id: 7 });
    const pairs = await readPairs(content, { key: template });
    expect(pairs.map(([parts]) => parts)).toEqual([[oid], ['ada'], [7]]);
  },
);

test('a row has a column as its value, and another as its expiry', async () => {
  const content = 'id,v,e\na,7,2030-01-31 19:00\nb,8,1896112800\nc,9,';
  const options = { key, type: 'v=number', valueField: 'v', expiryField: 'e', timeZone: '+01:00' };
  expect((await readPairs(content, options)).map(([, value]) => value)).toEqual([7, 8, 9]);
  expect((await readEntries(content, options)).map(({ expireAtMs }) => expireAtMs)).toEqual([
    1_896_112_800_000,
    1_896_112_800_000,
    undefined,
  ]);
});

test.each([
  [`id,v\n1,"[${'1,'.repeat(260_000)}1]"`, { key, type: 'v=json' }],
  [`$key,$value:json\nk,"[${'1,'.repeat(260_000)}1]"`, {}],
])('counts the tokens of a cell before it builds a tree, case %#', async (content, options) => {
  await expect(readEntries(content, options)).rejects.toThrow('tokens of JSON');
});

test('a bulk file of Cloudflare KV keeps its values and expiries', async () => {
  const content = json([
    { key: 'a', value: '{"n":1}', expiration: 1_896_112_800 },
    { key: 'b', value: 'AQI=', base64: true, expiration: null },
  ]);
  const options = { key: '{key}', valueField: 'value', expiryField: 'expiration' };
  expect(await readEntries(content, options)).toMatchObject([
    { expireAtMs: 1_896_112_800_000 },
    { expireAtMs: undefined, value: { encoding: 'bytes', bytes: Uint8Array.of(1, 2) } },
  ]);
  expect((await readPairs(content, options))[0]).toEqual([['a'], '{"n":1}']);
  const parsed = { key: '{key}', valueField: 'value', type: 'value=json' };
  expect(await readPairs(json({ key: 'a', value: '{"n":1}' }), parsed)).toEqual([
    [['a'], { n: 1 }],
  ]);
});
