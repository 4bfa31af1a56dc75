import { Readable } from 'node:stream';
import { parse } from 'csv-parse/sync';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { deserialize, serialize } from '../../../api/values/index.ts';
import { readRows } from '../../../tools/transfer/csv/rows.ts';
import { writeCsv } from '../../../tools/transfer/csv/writer.ts';
import { decodeText } from '../../../tools/transfer/documents/text.ts';
import { chunksOf, collect, readEntries, readPairs } from './fixtures.ts';

const key = 'users/{id}';
const table = 'id,name,langs\n007,"Zoë ""Z""",en|id|fr|de\n8,5" disk,\n';
const pairs = [
  [['users', '007'], { id: '007', name: 'Zoë "Z"', langs: 'en|id|fr|de' }],
  [['users', '8'], { id: '8', name: '5" disk', langs: '' }],
];
const commas = { separator: ',', isSpaced: false };

test.each([
  ['commas', table],
  [
    'semicolons, CRLF and a byte order mark',
    `\uFEFF${table.replaceAll(',', ';').replaceAll('\n', '\r\n')}`,
  ],
  ['tabs in UTF-16', Buffer.from(`\uFEFF${table.replaceAll(',', '\t')}`, 'utf16le')],
  ['CR, and no final line end', table.trimEnd().replaceAll('\n', '\r')],
  ['a space after each separator', table.replaceAll(',', ', ')],
  ['a title', `"Users, all"\nid,42,\n\n${table}`],
  ['a line for Excel', `sep=;\n${table.replaceAll(',', ';')}`],
  ['empty rows and columns', table.replaceAll('\n', ',\n,,,\n \n')],
  ['a repeated header', table.replace('8,', 'id,name,langs\n8,')],
])('reads a table with %s', async (_, content) => {
  expect(await readPairs(content, { key })).toEqual(pairs);
});

test('a row of data is not taken for the header', async () => {
  const languages = await readPairs('ID,Language\nde,German\nid,Indonesian\nit,Italian\n', { key });
  expect(languages.map(([[, id]]) => id)).toEqual(['de', 'id', 'it']);
  await expect(readPairs('id,n\n1,a\n3,id,n,x\n', { key })).rejects.toThrow('line 3');
});

test('notes what it leaves out, and what may be a mistake', async () => {
  const notes = new Set<string>();
  expect(await readPairs('Report\n\n,ID\n0,a \n,Total\n', { key, notes })).toEqual([
    [['users', 'a '], { 'column 1': '0', ID: 'a ' }],
    [['users', 'Total'], { 'column 1': '', ID: 'Total' }],
  ]);
  expect([...notes]).toEqual([
    'line 1 is above the header, and was left out',
    'some cells of "id" begin or end with a space, and so do their keys',
    'line 5 looks like a row of totals, but was read as an entry',
  ]);
});

test('an encoding other than Unicode must be named', async () => {
  const content = Buffer.from('id\r\na\r\n\u0080ë', 'latin1');
  await expect(readPairs(content, { key })).rejects.toThrow(/^line 3 is not UTF-8.*--encoding/);
  expect((await readPairs(content, { key, encoding: 'cp1252' }))[1]?.[1]).toEqual({ id: '€ë' });
});

test('a column with a type is converted, and its empty cells are left out', async () => {
  const content = 'id,n,ok,at,tags\n007,9007199254740993,TRUE,2030-01-31,"[1]"\n8,,no, ,\n';
  const type = 'id=number,n=bigint,ok=boolean,at=date,tags=json';
  expect(await readPairs(content, { key, type })).toStrictEqual([
    [
      ['users', 7],
      { id: 7, n: 9_007_199_254_740_993n, ok: true, at: new Date('2030-01-31'), tags: [1] },
    ],
    [['users', 8], { id: 8, ok: false }],
  ]);
});

async function numbers(cells: string[], separator: string, decimal?: string) {
  const content = [`id${separator}n`, ...cells.map((cell, at) => `${at}${separator}"${cell}"`)];
  const read = await readPairs(content.join('\n'), { key, type: 'n=number', decimal });
  return read.map(([, value]) => value.n);
}

test('numbers are read only where their decimal mark is clear', async () => {
  expect(await numbers(['1.234', '1,234.5', '-2E3'], ',')).toEqual([1.234, 1234.5, -2000]);
  expect(await numbers(['12,5', '1.234', '1\u00A0234,5'], ';')).toEqual([12.5, 1234, 1234.5]);
  expect(await numbers(['1,234'], ',', 'comma')).toEqual([1.234]);
  await expect(numbers(['1,234'], ',')).rejects.toThrow('may have decimals or thousands');
  await expect(numbers(['1.234'], ';')).rejects.toThrow('may have decimals or thousands');
  await expect(numbers(['1.234', '1,5'], ',')).rejects.toThrow('another decimal mark');
  await expect(numbers(['1,5'], ';', 'point')).rejects.toThrow('is not a number');
  await expect(numbers(['9007199254740993'], ',')).rejects.toThrow('too many digits');
});

const start = 'id,name\r\n1,"a\r\nb"\r\n';
test.each([
  [`${start},x`, {}, 'line 4: the key is missing, because "id" has no value'],
  [`${start}1,x`, {}, 'line 4: the key ["users","1"] is repeated: it is first on line 2'],
  [`${start}2`, {}, 'line 4: the header has 2 columns, but this row has 1'],
  [`${start}2,x,y`, {}, 'line 4: the header has 2 columns, but this row has 3'],
  [`${start}2,"x\n3,y`, {}, 'line 4: a quote is never closed'],
  [`${start}2,"x\n3,"y"`, {}, 'line 4: a quote is out of place'],
  [
    'id,at\n1,01/02/2030',
    { type: 'at=date' },
    'line 2: "01/02/2030" in the column "at" is not a date',
  ],
  [start, { type: 'age=number' }, 'no column "age", which --type names; its columns are id, name'],
  [start, { key: '{no}' }, 'no header with "no", which --key names; its columns are id, name'],
  [start, { key: undefined }, 'it is a table (CSV)'],
  ['id,a,a\n', {}, 'the column "a" twice'],
  ['id,a;id\n', {}, 'its separator may be "," or ";"'],
  ['$key,id\n', {}, 'needs no --key'],
  ['$key,$value,a\nk,1,2', { key: undefined }, 'line 2: the row has both'],
  ['PK\u0003\u0004[Content_Types].xml', {}, 'save the sheet as CSV'],
])('refuses %j with %j', async (content, options, problem) => {
  await expect(readEntries(content, { key, ...options })).rejects.toThrow(problem);
});

const endless = function* () {
  yield 'a\n"';
  for (;;) yield 'x'.repeat(1 << 20);
};

test('stops at a row that does not end', async () => {
  await expect(collect(readRows(Readable.from(endless()), commas))).rejects.toThrow(
    'line 2: the row is longer',
  );
});

const awkward = fc.string({
  unit: fc.constantFrom(
    ...'aé",;|\t\r\n \'=+-@:$\0'.split(''),
    '\r\n',
    ':number',
    '$key',
    '\uFEFF',
  ),
  maxLength: 5,
});

test('any rows and their lines read back, in chunks of any size', async () => {
  const rows = fc.array(fc.array(awkward, { minLength: 1, maxLength: 3 }), { maxLength: 5 });
  await fc.assert(
    fc.property(rows, fc.integer({ min: 1, max: 30 }), async (given, chunkBytes) => {
      let text = 'id\r\n';
      const expected = given.map((cells) => {
        const line = text.split(/\r\n?|\n/).length;
        text += `${cells.map((cell) => `"${cell.replaceAll('"', '""')}"`).join(',')}\r\n`;
        return { line, cells };
      });
      const bytes = Buffer.from(text);
      const chunks = decodeText(chunksOf(bytes, chunkBytes));
      expect((await collect(readRows(chunks, commas))).slice(1)).toEqual(expected);
    }),
    { seed: 1, numRuns: 200 },
  );
});

const entryOf = (parts: Parameters<typeof encodeKey>[0], value: unknown, expireAtMs?: number) => ({
  kind: 'entry',
  key: encodeKey(parts),
  value:
    value instanceof Uint8Array
      ? { encoding: 'bytes', bytes: value }
      : { encoding: 'v8', bytes: serialize(value) },
  expireAtMs,
});

async function exported(items: object[], notes = new Set<string>()) {
  return Buffer.concat(await Readable.from(writeCsv(Readable.from([items]), notes)).toArray());
}

test('an export has a column for each field, and leaves messages out', async () => {
  const notes = new Set<string>();
  const items = [
    entryOf(['u', 1], { name: '=1+1', age: -5, born: new Date(0), tags: ['a'] }),
    entryOf(['u', 2], { name: '', id: 5n }, Date.UTC(2200, 0)),
    entryOf(['@'], 'a;b'),
    { kind: 'message' },
  ];
  expect((await exported(items, notes)).toString().split('\r\n')).toEqual([
    '\uFEFF$key,name,age:number,born:date,tags:json,id:bigint,$expireAt,$value',
    `u/#1,'=1+1,-5,1970-01-01T00:00:00.000Z,"[""a""]",,,`,
    "u/#2,',,,,5,2200-01-01T00:00:00.000Z,",
    `'@,,,,,,,"a;b"`,
    '',
  ]);
  expect([...notes]).toEqual([expect.stringContaining('messages were left out')]);
});

const contentOf = (item: {
  key: Uint8Array;
  value: { encoding: string; bytes: Uint8Array };
  expireAtMs: unknown;
}) => [
  [...item.key],
  item.value.encoding,
  item.value.encoding === 'v8' ? deserialize(item.value.bytes) : [...item.value.bytes],
  item.expireAtMs,
];

test('any export reads back, and has no formula', async () => {
  const anything = fc.anything({
    withBigInt: true,
    withDate: true,
    withMap: true,
    withTypedArray: true,
    maxDepth: 1,
  });
  const field = fc.oneof(awkward, fc.double(), fc.string({ unit: 'binary' }), anything);
  const name = fc.oneof(fc.constantFrom('a', 'b', '__proto__'), awkward);
  const entry = fc.tuple(
    fc.oneof(awkward, fc.double(), fc.bigInt(), fc.uint8Array()),
    fc.oneof(field, fc.dictionary(name, field, { maxKeys: 3, noNullPrototype: true })),
    fc.option(fc.integer({ min: 1e12, max: Number.MAX_SAFE_INTEGER }), { nil: undefined }),
  );
  await fc.assert(
    fc.property(fc.array(entry, { maxLength: 4 }), async (given) => {
      const items = given.map(([part, value, ms], at) => entryOf([part, at], value, ms));
      const file = await exported(items);
      expect((await readEntries(file)).map(contentOf)).toEqual(items.map(contentOf));
      const cells = parse(file, { bom: true }).flat();
      expect(cells.filter((it) => /^\s*[=+\-@]/.test(it) && !/^-[\d.e+-]+$/.test(it))).toEqual([]);
    }),
    { seed: 1, numRuns: 100 },
  );
});

test('reads an export that a spreadsheet has saved again', async () => {
  expect(await readPairs("$KEY;a:NUMBER;b:boolean;c\r\nu/#1;1,5;TRUE;'=1\r\n")).toEqual([
    [['u', 1], { a: 1.5, b: true, c: '=1' }],
  ]);
});

test('a value with a cycle, or with too many fields, stays whole', async () => {
  const cycle: Record<string, unknown> = {};
  cycle['self'] = cycle;
  const wide = Object.fromEntries(Array.from({ length: 251 }, (_, at) => [`f${at}`, at]));
  const file = await exported([entryOf(['a'], cycle), entryOf(['b'], wide)]);
  expect(file.toString()).toMatch(/^\uFEFF\$key,\$value:json\r\n/);
  expect(await readPairs(file)).toEqual([
    [['a'], cycle],
    [['b'], wide],
  ]);
});
