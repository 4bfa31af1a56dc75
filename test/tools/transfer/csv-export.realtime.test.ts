import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeItems } from '../../../tools/transfer/target.ts';
import { contentOf, entryOf, goldenEntries } from './csv-samples.ts';
import { readEntries, readPairs } from './fixtures.ts';

async function exported(items: object[], separator?: string, notes = new Set<string>()) {
  const chunks = encodeItems(Readable.from([items]), { format: 'csv', separator, notes });
  return Buffer.concat(await Array.fromAsync(chunks)).toString();
}

async function linesOf(values: unknown[], separator?: string) {
  const items = values.map((value, at) => entryOf([`k${at}`], value));
  return (await exported(items, separator)).trim().split('\r\n');
}

test('an export has a column for each field, and leaves messages out', async () => {
  const notes = new Set<string>();
  const items = [
    entryOf(['u', 1], { name: '=1+1', age: -5, born: new Date(0), tags: ['a'] }),
    entryOf(['u', 2], { name: '', id: 5n }, Date.UTC(2200, 0)),
    entryOf(['@'], 'a;b'),
    { kind: 'message' },
  ];
  expect((await exported(items, undefined, notes)).split('\r\n')).toEqual([
    '\uFEFF$key,name:empty or :text,age:number,born:date,tags:json,id:bigint,$expireAt,$value',
    `u/#1,'=1+1,-5,1970-01-01T00:00:00.000Z,"[""a""]",,,`,
    'u/#2,,,,,5,2200-01-01T00:00:00.000Z,',
    `'@,,,,,,,"a;b"`,
    '',
  ]);
  expect([...notes]).toEqual([expect.stringContaining('messages were left out')]);
});

test('null keeps the type of its column, and is blank unless a value lacks the field', async () => {
  expect(
    await linesOf([{ a: 'Ada', b: 1, c: 'x' }, { a: null, b: null, c: '' }, { a: '' }]),
  ).toEqual(['$key,a:null or :text,b:number,c', 'k0,Ada,1,x', "k1,,'null,'", "k2,',,"]);
});

const converted =
  '01067 1234567890123456789 123456789012 1.10 1/2 1-2 true FALSE Wahr 1e3 5% $5 (5) 12:30 5pm SEPT2 1-Okt 2030-01-31 2030-01-31T18:00:00 １２ #n/a';
test.each(converted.split(' '))('the text %s gets a mark', async (text) => {
  expect((await linesOf([text]))[1]).toBe(`k0,'${text}`);
});

test.each(['42', 'Ada', 'May', '12 Main Street', 'user1', '01HZX3', 'null'])(
  'the text %s needs no mark',
  async (text) => {
    expect((await linesOf([text]))[1]).toBe(`k0,${text}`);
  },
);

test('numbers keep their digits, and have a decimal comma beside semicolons', async () => {
  const values = [12.5, 1.234, 1_700_000_000_000, 1e-7];
  const cellsOf = async (separator: string) =>
    (await linesOf(values, separator)).slice(1).map((line) => line.slice(3));
  expect(await cellsOf(',')).toEqual(['12.5', '1.2340', "'1700000000000", "'1e-7"]);
  expect(await cellsOf(';')).toEqual(['"12,5"', '"1,2340"', "'1700000000000", "'1e-7"]);
});

/** Splits a table as a spreadsheet does: a quote counts only at the start of a cell. */
function split(text: string, separator: string) {
  const stop = RegExp.escape(separator);
  const cell = new RegExp(
    `(?:"((?:[^"]|"")*)"(?=${stop}|\\r?\\n|$)|([^${stop}\\r\\n]*))(${stop}|\\r?\\n|\\r|$)`,
    'gy',
  );
  const rows: string[][] = [[]];
  for (const [, quoted, plain = '', end] of text.slice(1, -2).matchAll(cell)) {
    rows.at(-1)?.push(quoted?.replaceAll('""', '"') ?? plain);
    if (end === '') break;
    if (end !== separator) rows.push([]);
  }
  return rows;
}

/** Opens and saves a table, in a language whose decimal mark fits the separator. */
function savedAgain(text: string, separator: string) {
  const [mark, thousands] = separator === ';' ? [',', '.'] : ['.', ','];
  const save = (cell: string) => {
    if (/^(?:true|false)$/i.test(cell)) return cell.toUpperCase();
    if (/^\d+[/-]\d+$/.test(cell)) return '01/02/27';
    const number = !/\d/.test(cell)
      ? Number.NaN
      : Number(cell.replaceAll(thousands, '').replace(mark, '.'));
    if (Number.isFinite(number)) return String(Number(number.toPrecision(11))).replace('.', mark);
    const shown = /^[=+\-@]/.test(cell) ? '#NAME?' : cell.replaceAll(/(?!\n)\p{Cc}/gu, '');
    return `"${shown.replaceAll('"', '""')}"`;
  };
  return split(text, separator)
    .map((row) => `${row.map(save).join(separator)}\n`)
    .join('');
}

const awkward = fc.string({
  unit: fc.constantFrom(
    ...'aé",;|\t\r\n \'=+-@:$\0\\01./'.split(''),
    ...'\r\n :number $key \uFEFF null true \u2028'.split(' '),
    ':null or ',
  ),
  maxLength: 5,
});
const anything = fc.anything({
  withBigInt: true,
  withDate: true,
  withMap: true,
  withTypedArray: true,
  stringUnit: fc.constantFrom(...'a,;="\\'.split('')),
  maxDepth: 1,
});
const field = fc.oneof(
  { arbitrary: awkward, weight: 3 },
  fc.constantFrom(null, '', true, 1.234, -12.5),
  fc.double(),
  fc.string({ unit: 'binary' }),
  anything,
);
const name = fc.oneof(fc.constantFrom('a', 'b', '__proto__'), awkward);
const entry = fc.tuple(
  fc.oneof(awkward, fc.double(), fc.bigInt(), fc.uint8Array()),
  fc.oneof(
    field,
    fc.record({ a: field, b: field }, { noNullPrototype: true }),
    fc.dictionary(name, field, { maxKeys: 3, noNullPrototype: true }),
  ),
  fc.option(fc.integer({ min: 1e12, max: Number.MAX_SAFE_INTEGER }), { nil: undefined }),
);

test.each([',', ';', '\t', '|'])(
  'any export with %j reads back, also from a spreadsheet, and has no formula',
  async (separator) => {
    await fc.assert(
      fc.property(fc.array(entry, { maxLength: 4 }), async (given) => {
        const items = given.map(([part, value, ms], at) => entryOf([part, at], value, ms));
        const file = await exported(items, separator);
        const decimal = separator === '\t' || separator === '|' ? 'point' : undefined;
        expect((await readEntries(file)).map(contentOf)).toEqual(items.map(contentOf));
        const saved = await readEntries(savedAgain(file, separator), { decimal });
        expect(saved.map(contentOf)).toEqual(items.map(contentOf));
        const cells = [',', ';', '\t'].flatMap((each) => split(file, each).flat());
        expect(cells.filter((cell) => /^\s*(?:[=+@]|-(?!\d))/.test(cell))).toEqual([]);
      }),
      { seed: 1, numRuns: 100 },
    );
  },
);

/** Compressed, so that no tool changes their line ends. */
function golden(file: string) {
  return gunzipSync(readFileSync(new URL(`golden/${file}.csv.gz`, import.meta.url))).toString();
}

test.each(['0.6.0', '0.7.0', '0.7.0-semicolons'])('reads the golden table %s', async (file) => {
  expect((await readEntries(golden(file))).map(contentOf)).toEqual(goldenEntries.map(contentOf));
});

test('writes the golden tables', async () => {
  expect(await exported(goldenEntries)).toBe(golden('0.7.0'));
  expect(await exported(goldenEntries, ';')).toBe(golden('0.7.0-semicolons'));
});

test('joined exports keep their own columns', async () => {
  const items = [
    entryOf(['a'], { name: 'Ada', city: 'Rome' }),
    entryOf(['b'], { city: 'Oslo', name: 'Bob' }),
    entryOf(['c'], { age: 5 }),
    entryOf(['d'], { age: '6' }),
  ];
  const files = await Promise.all(items.map(async (item) => await exported([item])));
  for (const joined of [files.join(''), files.join('').replaceAll('\uFEFF', '')])
    expect((await readEntries(joined)).map(contentOf)).toEqual(items.map(contentOf));
});

test('reads an export that a spreadsheet has saved again', async () => {
  const saved = "$KEY;a:NUMBER;b:boolean;c;d:json\r\nu/#1;1,234;TRUE;'=1;FALSE\r\n";
  expect(await readPairs(saved)).toEqual([[['u', 1], { a: 1.234, b: true, c: '=1', d: false }]]);
  await expect(readPairs('$key\tn:number\na\t1.250\n')).rejects.toThrow('--decimal');
});

test('a value with a cycle, or with too many fields, stays whole', async () => {
  const cycle: Record<string, unknown> = {};
  cycle['self'] = cycle;
  const wide = Object.fromEntries(Array.from({ length: 251 }, (_, at) => [`f${at}`, at]));
  const file = await exported([entryOf(['a'], cycle), entryOf(['b'], wide)]);
  expect(file).toMatch(/^\uFEFF\$key,\$value:json\r\n/);
  expect(await readPairs(file)).toEqual([
    [['a'], cycle],
    [['b'], wide],
  ]);
});

test('refuses a separator that an import would not find', async () => {
  await expect(exported([], 'x')).rejects.toThrow('--separator');
});
