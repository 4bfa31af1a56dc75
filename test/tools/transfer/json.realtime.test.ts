import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { requireNoRepeats } from '../../../tools/transfer/documents/repeats.ts';
import { decodeText } from '../../../tools/transfer/documents/text.ts';
import { selectRecords } from '../../../tools/transfer/json/select.ts';
import { openStream } from '../../../tools/transfer/source.ts';
import { chunksOf, collect, readEntries, readPairs, typedLine } from './fixtures.ts';

const entries = [
  { key: ['users', 'é😀'], value: { name: 'a "]}\\' } },
  { key: ['users', 42], value: { $bigint: '5' } },
];
const pairs = [
  [['users', 'é😀'], { name: 'a "]}\\' }],
  [['users', 42], 5n],
];
const selection = { records: undefined, hasEntries: true, notes: new Set<string>() };
const array = JSON.stringify(entries, null, 2);

test.each([
  ['an indented array', array],
  ['an array on one line', JSON.stringify(entries)],
  ['UTF-16 with CRLF', Buffer.from(`\uFEFF${array.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['gzip', gzipSync(array)],
  ['joined files', entries.map((it) => `\uFEFF[${JSON.stringify(it)}]`).join('')],
  [
    'a listing',
    `{"entries":[\n${entries.map((it) => JSON.stringify(it)).join(',\n')}\n],"cursor":""}\n`,
  ],
  ['a listing with sorted fields', JSON.stringify({ cursor: '', entries }, null, 2)],
  [
    'pages of a listing',
    entries.map((it) => JSON.stringify({ entries: [it], cursor: '' })).join('\n'),
  ],
  ['indented entries', entries.map((it) => JSON.stringify(it, null, 2)).join('\n')],
])('reads %s', async (_, content) => {
  const notes = new Set<string>();
  expect(await readPairs(content, { notes })).toEqual(pairs);
  expect([...notes]).toEqual([]);
});

test('reads typed entries in an array, and a line with a field "entries" as NDJSON', async () => {
  expect(await readPairs(`[${typedLine(1)}]`)).toEqual([[['n', 1], 1]]);
  expect(await readPairs('{"entries":[],"key":["a"],"value":1}', { format: 'ndjson' })).toEqual([
    [['a'], 1],
  ]);
});

test.each([
  [{ entries, cursor: 'abc' }, 'it is partial'],
  [[{ key: ['votes'], value: { value: '5' } }], 'first on line 2, were read as objects'],
])('notes what %j may have lost', async (json, note) => {
  const notes = new Set<string>();
  await readEntries(JSON.stringify(json, null, 2), { notes });
  expect([...notes]).toEqual([expect.stringContaining(note)]);
});

test('finds any records and their lines, in chunks of any size', async () => {
  const record = fc.dictionary(
    fc.string(),
    fc.jsonValue({ stringUnit: 'binary-ascii', maxDepth: 2 }),
  );
  await fc.assert(
    fc.property(
      fc.array(record, { maxLength: 4 }),
      fc.constantFrom('\n', '\r\n', '\r'),
      fc.integer({ min: 1, max: 40 }),
      fc.boolean(),
      async (records, end, chunkBytes, isListing) => {
        const texts = records.map((it) => JSON.stringify({ é: it }));
        const list = `[${end}${texts.join(`,${end}`)}]`;
        const bytes = Buffer.from(isListing ? `{"entries": ${list},"cursor":"]"}` : list);
        const found = await collect(
          selectRecords(decodeText(chunksOf(bytes, chunkBytes)), selection),
        );
        expect(found.map(({ text, line }) => [text, line])).toEqual(
          texts.map((text, at) => [text, at + 2]),
        );
      },
    ),
    { seed: 1, numRuns: 100 },
  );
});

test('refuses every truncation of an array and of a listing', async () => {
  for (const text of [JSON.stringify(entries), JSON.stringify({ entries, cursor: '' })]) {
    for (let length = 1; length < text.length; length += 1)
      await expect(readEntries(text.slice(0, length))).rejects.toThrow(/^line 1\b/);
  }
});

const first = '[\n{"key":["a"],"value":1}';
test.each([
  [`${first},\n]`, 'line 3, column 1: a comma before ] is not allowed'],
  [`${first}\n{}]`, 'line 3, column 1: expected a comma or ], but found {'],
  [`${first},\n // more\n]`, 'line 3, column 2: JSON has no comments'],
  [`${first},\n 5]`, 'line 3, column 2: expected an object'],
  [`${first},\n {"key":["b"],\n"value":x}]`, 'line 4, column 9: unexpected x'],
  [`${first},\n {"id":1}]`, 'name a key such as users/{id} in --key'],
  [
    `${first},\n {"key":["a"],"value":2}]`,
    'line 3: the key ["a"] is repeated: it is first on line 2',
  ],
  [
    '{"entries":[]}\n{"key":["a"],"value":1}',
    'line 2, column 23: the object that ends here has no array',
  ],
])('refuses %j', async (content, problem) => {
  await expect(readEntries(content)).rejects.toThrow(problem);
});

const endless = function* () {
  yield '[{"a":"';
  for (;;) yield 'x'.repeat(1 << 20);
};

test('stops at a record that does not end', async () => {
  await expect(collect(selectRecords(Readable.from(endless()), selection))).rejects.toThrow(
    'does not end',
  );
});

test.each([
  ['users/{id}', ['users', 7]],
  ['/{at.city}/#1/{a/b}', ['Köln', 1, true]],
  ['0x00/user-{id}%2F{at.city}', [Uint8Array.of(0), 'user-7/Köln']],
])('the key %s', async (key, parts) => {
  const document = { id: 7, at: { city: 'Köln' }, 'a/b': true, made: { $date: 'x' } };
  for (const content of [JSON.stringify(document), JSON.stringify([document], null, 2)])
    expect(await readPairs(content, { key })).toEqual([[parts, document]]);
});

test('any document is stored as JSON.parse gives it, with or without types', async () => {
  await fc.assert(
    fc.property(fc.json(), fc.constantFrom('', 'id=number'), async (json, type) => {
      const text = `{"id":1,"__proto__":${json}}`;
      const [[, value] = []] = await readPairs(text, { key: '{id}', type });
      expect(JSON.stringify(value)).toBe(JSON.stringify(JSON.parse(text)));
    }),
    { seed: 1, numRuns: 60 },
  );
});

test('a big integer needs a type, and then keeps its digits', async () => {
  const text = '{"id":1234567890123456768,"to":[{"id":9007199254740993}],"at":"2030-01-31"}';
  await expect(readPairs(text, { key: '{id}' })).rejects.toThrow(
    'line 1, column 7: 1234567890123456768 has too many digits for a number; put id=bigint',
  );
  const id = 1_234_567_890_123_456_768n;
  expect(await readPairs(text, { key: '{id}', type: 'id=bigint, to.id=text,at=date' })).toEqual([
    [[id], { id, to: [{ id: '9007199254740993' }], at: new Date('2030-01-31') }],
  ]);
});

test.each([
  [
    '{"name":1}',
    {},
    'line 2, column 1: the key is missing, because the document has no field "id"; it has name',
  ],
  ['{"id":null}', {}, 'line 2, column 1: the key is missing'],
  ['{"id":2,"n":NaN}', {}, 'line 2, column 1: JSON has no NaN or Infinity; write null'],
  ['{"id":[1]}', {}, 'as a key needs'],
  ['{"id":1.0}', {}, 'line 2: the key ["u",1] is repeated'],
  ['{"id":2,"id":3}', {}, 'is a duplicate field'],
  ['', { type: 'age=number' }, 'no document has the field "age"'],
  ['', { type: 'id=integer' }, 'is not one of text, number'],
  ['', { type: 'id' }, 'is not a name and a type'],
  ['', { key: 'users' }, 'names no field'],
  ['', { key: 'users/{id' }, 'encloses no name'],
  ['', { key: 'users//{id}' }, 'has an empty part'],
  ['', { key: 'users/#{id}' }, 'give the field that type'],
  ['', { key: '["js", {id}]' }, 'not as a list'],
  ['', { key: '(js, {id})' }, 'not as a list'],
  ['', { key: 'js,{id}' }, 'not as a list'],
  ['', { key: String.raw`users\{id}` }, 'has a backslash'],
  ['', { key: 'sp/{id} ' }, 'has a space'],
  ['', { key: 'sp /{id}' }, 'has a space'],
  ['', { key: 'sp/\u00A0{id}' }, 'has a space'],
  ['', { key: '"sp/{id}"' }, 'has a quote'],
  ['', { key: "sp/'{id}'" }, 'has a quote'],
  ['', { key: `sp/\${id}` }, 'has a dollar sign'],
  ['', { separator: ';' }, '--separator does not apply to json'],
  ['', { encoding: 'klingon' }, 'is unknown'],
])('refuses the document %s with %j', async (line, options, problem) => {
  await expect(readEntries(`{"id":1}\n${line}`, { key: 'u/{id}', ...options })).rejects.toThrow(
    problem,
  );
});

test('a stream yields nothing if its last key is repeated', async () => {
  const ids = [...Array.from({ length: 20_000 }).keys(), 3];
  const stream = chunksOf(Buffer.from(ids.map((id) => `{"id":${id}}\n`).join('')), 1000);
  const opening = openStream('-', stream, {
    key: '{id}',
    prefix: new Uint8Array(),
    notes: new Set(),
  });
  await expect(opening).rejects.toThrow(
    'line 20001: the key [3] is repeated: it is first on line 4',
  );
});

const check = async (ids: number[]) => {
  const pages = ids.map((id, at) => [{ kind: 'entry', key: encodeKey([id]), line: at + 1 }]);
  await requireNoRepeats(() => Readable.from(pages), 3);
};

test('finds a repeated key in whichever round it falls', async () => {
  const ids = [...Array.from({ length: 12 }).keys()];
  await check(ids);
  for (const id of ids) {
    await expect(check([...ids, id])).rejects.toThrow(
      `line 13: the key [${id}] is repeated: it is first on line ${id + 1};`,
    );
  }
});
