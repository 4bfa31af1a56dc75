import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readRows } from '../../../tools/transfer/csv/rows.ts';
import { decodeText } from '../../../tools/transfer/documents/text.ts';
import { chunksOf, collect, readEntries, readPairs } from './fixtures.ts';

const key = 'users/{id}';
const table = 'id,name,langs\n007,"Zoë ""Z""",en|id|fr|de\n8,5" disk,\n';
const pairs = [
  [['users', '007'], { id: '007', name: 'Zoë "Z"', langs: 'en|id|fr|de' }],
  [['users', '8'], { id: '8', name: '5" disk', langs: '' }],
];
const commas = { separator: ',', quoting: 'double', padding: 'none' } as const;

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
    expect.stringContaining("--type 'column 1=number'"),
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
  expect(await numbers(['1.250', '980', '3,50'], '\t')).toEqual([1250, 980, 3.5]);
  expect(await numbers(['1.250', 'NaN', '0.250'], '|')).toEqual([1.25, Number.NaN, 0.25]);
  for (const separator of [',', '\t', '|'])
    await expect(numbers(['980', '1.250'], separator)).rejects.toThrow(/^line 3: .*--decimal/);
  expect(await numbers(['12,5', '1.234', '1\u00A0234,5'], ';')).toEqual([12.5, 1234, 1234.5]);
  expect(await numbers(['1,234'], ',', 'comma')).toEqual([1.234]);
  await expect(numbers(['1,234'], ',')).rejects.toThrow('may have decimals or thousands');
  await expect(numbers(['1.234'], ';')).rejects.toThrow('may have decimals or thousands');
  await expect(numbers(['1.23', '1,5'], ',')).rejects.toThrow('another decimal mark');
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
        return { line, cells, quoted: new Set(cells.keys()) };
      });
      const bytes = Buffer.from(text);
      const chunks = decodeText(chunksOf(bytes, chunkBytes));
      expect((await collect(readRows(chunks, commas))).slice(1)).toEqual(expected);
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('a number far down settles the decimal mark', async () => {
  const cells = [...Array.from({ length: 9000 }, () => '1.250'), '3,5'];
  expect(new Set(await numbers(cells, '\t'))).toEqual(new Set([1250, 3.5]));
});

async function valuesOf(content: string, options: Parameters<typeof readPairs>[1] = {}) {
  return (await readPairs(content, { key, ...options })).map(([, value]) => value);
}

test.each([
  ['in another order', 'id,name,city\n1,Ada,Rome\ncity,id,name\nOslo,2,Bob\n'],
  ['in other letter cases', 'id,name,city\n1,Ada,Rome\nID,City,Name\n2,Oslo,Bob\n'],
  ['after a byte order mark', 'id,name,city\n1,Ada,Rome\n\uFEFF"id","city","name"\n2,Oslo,Bob\n'],
])('a second header with the same columns %s is applied', async (_, content) => {
  expect(await valuesOf(content)).toEqual([
    { id: '1', name: 'Ada', city: 'Rome' },
    { id: '2', name: 'Bob', city: 'Oslo' },
  ]);
});

test.each([
  ['other columns', 'id,name\n1,Ada\nid,city\n2,Oslo\n', 'line 3 has the columns of the key'],
  ['a moved key', 'id,name,age\n1,Ada,3\nname,city,id\nBob,Oslo,2\n', 'line 3 has the columns'],
  ['a legend', 'id,n,,\n1,5,,\n,,,\nColumn,ID,the number,\n', 'line 4 has the columns'],
  ['a legend without a gap', 'id,n,,\n1,5,,\nColumn,ID,the number,\n', 'line 3 has the columns'],
  [
    'a key in its rows',
    'code,name\nde,German\nid,Indonesian\nit,Italian\n',
    'line 1 begins a table',
  ],
])('a table with %s is refused', async (_, content, problem) => {
  await expect(valuesOf(content)).rejects.toThrow(problem);
});

test('--columns settles which row is the header', async () => {
  const columns = 'id,name';
  const expected = [
    { id: 'de', name: 'German' },
    { id: 'id', name: 'Indonesian' },
  ];
  for (const above of ['', 'id;name\n', 'from;a\nto;b\n\nid;name\n'])
    expect(await valuesOf(`${above}de;German\nid;Indonesian\n`, { columns })).toEqual(expected);
  await expect(valuesOf('de;German\n')).rejects.toThrow('name its columns in --columns');
});

const isPartial = async (above: string) => {
  const notes = new Set<string>();
  await valuesOf(`${above}\nid,a,b\n1,2,3\n`, { notes });
  return 'isPartial' in notes;
};

test('rows above the header that may be a table make the source partial', async () => {
  expect(await isPartial('no,price\nA1,5\n')).toBe(true);
  expect(await isPartial('Report\nas of,today\n')).toBe(false);
});

test.each([
  'id\ttitle\n1\t"Unfinished\n2\tPlain\n3\tVinyl, 12"\n4\tLast\n',
  'id\ttitle\na\t"Unfinished\nb\t12"\n',
  'id,title\n1,"Unfinished\n2,12"\n',
  'id,title\na,"Unfinished\nb,Plain\nc,12"\n',
  'id\ttitle\n1\t"Heroes" live\n',
  'id\ttitle\n1\t"Heroes"\n2\tLow\n',
  'id\ttitle\n1\t"Unfinished\n',
  'id\ttitle\n1\t\\N\n',
  'id\ttitle\n1\ta\\nb\n',
  'id|title\n1|"Yes, Heroes"\n(1 row)\n',
])('%j needs --quoting', async (content) => {
  await expect(valuesOf(content)).rejects.toThrow(/^line 2.*--quoting/);
  const titles = content.match(/(?<=^[^i][\t,|]).*/gm);
  expect((await valuesOf(content, { quoting: 'none' })).map(({ title }) => title)).toEqual(titles);
});

test.each([
  ['id,title\n1,"Main St 5\nSpringfield, IL"\n', 'Main St 5\nSpringfield, IL'],
  ['id\ttitle\n1\t"two\nlines"\n', 'two\nlines'],
  ['"id"\t"title"\n1\t"Heroes"\n2\tNA\n', 'Heroes'],
  ['id\ttitle\n1\tC:\\new\n2\tC:\\Users\n', 'C:\\new'],
])('%j needs no --quoting', async (content, title) => {
  expect((await valuesOf(content))[0].title).toBe(title);
});

const [ada, bob] = ['2030-01-31 18:00:00.123456+00', '2030-01-31 19:00:00+01'];
test.each([
  ['text', `1\tt\t${ada}\n2\tf\t${bob}\n\\.\n`, { quoting: 'backslash', columns: 'id,ok,at' }],
  ['CSV', `id,ok,at\n1,t,${ada}\n2,f,${bob}\n`, {}],
  ['unaligned output', `id|ok|at\n1|t|${ada}\n2|f|${bob}\n(2 rows)\n`, {}],
  [
    'aligned output',
    ` id | ok |  at  \n----+----+------\n  1 | t  | ${ada}\n  2 | f  | ${bob}\n(2 rows)\n\n`,
    {},
  ],
])("reads PostgreSQL's %s", async (_, content, options) => {
  expect(await valuesOf(content, { type: 'ok=boolean,at=date', ...options })).toEqual([
    { id: '1', ok: true, at: new Date('2030-01-31T18:00:00.123Z') },
    { id: '2', ok: false, at: new Date('2030-01-31T18:00:00Z') },
  ]);
});

test("psql's footer must count the rows", async () => {
  await expect(valuesOf('id|a\n1|x\n2|y\n(1 row)\n')).rejects.toThrow('line 4: the footer says');
  expect(await valuesOf('id\n1\n(1 row)\n')).toEqual([{ id: '1' }]);
});

test("any text reads back from PostgreSQL's text format", async () => {
  const text = fc.string({ unit: fc.constantFrom(...'aN.\\"|\t\r\n '.split('')), maxLength: 5 });
  const cells = fc.array(fc.option(text), { minLength: 2, maxLength: 2 });
  await fc.assert(
    fc.property(cells, fc.constantFrom('\t', '|'), async ([a, b], separator) => {
      const written = [a, b].map(
        (cell) =>
          cell
            ?.replaceAll(/[\\\t\r\n]/g, (each) => JSON.stringify(each).slice(1, -1))
            .replaceAll(separator, `\\${separator}`) ?? '\\N',
      );
      const content = `${['id', 'a', 'b'].join(separator)}\n${['1', ...written].join(separator)}\n`;
      expect(await valuesOf(content, { quoting: 'backslash' })).toEqual([{ id: '1', a, b }]);
    }),
    { seed: 1, numRuns: 100 },
  );
});

test('names the columns that need a type, with an option that works', async () => {
  const content =
    'id,age,is on,zip,big,note\n1,9,true,01067,1,\n2,2.5,f,10115,1234567890123456789,a\n';
  const notes = new Set<string>();
  await valuesOf(content, { notes });
  const types = [...notes].map((note) => /--type ('.*'|\S+)/.exec(note)?.[1]?.replaceAll("'", ''));
  expect(types).toEqual(['age=number,is on=boolean,big=bigint', 'id=number', 'note=text']);
  notes.clear();
  const [first] = await valuesOf(content, { notes, type: types.join(',') });
  expect(first).toStrictEqual({ id: 1, age: 9, 'is on': true, zip: '01067', big: 1n });
  expect([...notes]).toEqual([]);
});

test('a note in an unnamed last column is kept', async () => {
  expect(await valuesOf('id,name,\n1,Ada,\n2,Bob,ask\n')).toStrictEqual([
    { id: '1', name: 'Ada' },
    { id: '2', name: 'Bob', 'column 3': 'ask' },
  ]);
  await expect(valuesOf('id,name,\n1,Smith, Bob,\n')).rejects.toThrow('this row has 4');
});

test('a column can be the value, or the expiry', async () => {
  const content = 'id,Text,until\n1,a,2200-01-01\n2,b,\n';
  const options = { key, valueField: 'text', expiryField: 'until' };
  expect(await valuesOf(content, options)).toEqual(['a', 'b']);
  const entries = await readEntries(content, options);
  expect(entries.map(({ expireAtMs }) => expireAtMs)).toEqual([Date.UTC(2200, 0), undefined]);
  await expect(valuesOf(content, { valueField: 'no' })).rejects.toThrow('which --value-field');
});

test('a header of any length is read whole', async () => {
  const names = Array.from({ length: 20_000 }, (_, at) => `field${at}`);
  const content = `${names.join(';')};id\n${names.map(() => '"""a"""').join(';')};7\n`;
  expect(await readPairs(content, { key, valueField: 'field19999' })).toEqual([
    [['users', '7'], '"a"'],
  ]);
});

test('a row with more JSON than a value can hold is refused before it is parsed', async () => {
  const content = `id,a\n1,"[${'1,'.repeat(300_000)}"\n`;
  await expect(valuesOf(content, { type: 'a=json' })).rejects.toThrow(
    'line 2: the row has too much',
  );
});

test.each([
  'id,name,city\n1,Ada,Rome\ncity,id,name\nOslo,2,Bob\n',
  'Report\nid,city,name\n1,Rome,Ada\n2,Oslo,Bob\n',
])('--columns follows a header that has them in another order', async (content) => {
  expect(await readPairs(content, { key, columns: 'id,name,city' })).toEqual([
    [['users', '1'], { id: '1', name: 'Ada', city: 'Rome' }],
    [['users', '2'], { id: '2', name: 'Bob', city: 'Oslo' }],
  ]);
});

test.each([
  ['id,name\n1,Ada\ncity,id\nOslo,2\n', 'line 3 has the name of a column of the key'],
  ['id,name\nada,"Heroes\nbob,12"\ncy,x\n', 'line 2 has a cell in quotes'],
])('names a row that may be a header, or may hold another row', async (content, note) => {
  const notes = new Set<string>();
  await readPairs(content, { key, notes });
  expect([...notes].join('\n')).toContain(note);
});
