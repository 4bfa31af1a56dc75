import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { openStream } from '../../../tools/transfer/source.ts';
import { chunksOf, messageLine, readEntries, readPairs, typedLine } from './fixtures.ts';

const key = '{id}';
const row = [[['a'], { id: 'a', n: '1' }]];
const document = '{"id":"a","n":"1"}';

test.each([
  ['a.csv', 'id,n\na,1', {}],
  ['A.TSV.GZ', gzipSync('id\tn\na\t1'), {}],
  ['a.txt', 'id;n\na;1', {}],
  ['a.txt', document, { format: 'ndjson' }],
  ['a.json', `${document}\n`, {}],
  ['a.jsonl', `[${document}]`, { format: 'json' }],
  ['', 'id,n\na,1', {}],
  ['', document, {}],
  ['a.bak', ` [${document}]`, {}],
  ['a.jsonl', Buffer.from(document, 'utf16le'), { encoding: 'utf-16le' }],
  ['a.jsonl', Buffer.from(`\uFEFF${document}`, 'utf16le'), { encoding: 'windows-1252' }],
] as const)('reads the file "%s", case %#', async (fileName, content, options) => {
  expect(await readPairs(content, { fileName, key, ...options })).toEqual(row);
});

test.each(['#,id,Weight [kg]', '[no],id,n', '{no},id,n'])(
  'the name makes %s a header',
  async (header) => {
    expect(await readPairs(`${header}\n1,a,2`, { fileName: 'a.csv', key })).toMatchObject([
      [['a'], { id: 'a' }],
    ]);
  },
);

test.each([
  ['a.txt', document, '--format'],
  ['a.json', 'id,n\na,1', '--format'],
  ['a.jsonl', `[${document}]`, 'json in --format'],
  ['a.jsonl', '{\n"id":1}', 'json in --format'],
  ['a.db', document, '--format'],
  ['', '[no],id\n1,a', '--format'],
  ['a.csv', Buffer.from('id\na', 'utf16le'), '--encoding'],
  ['a.json', Buffer.from('fffe00007b000000', 'hex'), 'UTF-32'],
  ['a.ndjson', Buffer.from('{"id":1}\n{"id":"é"}', 'latin1'), /^line 2 is not UTF-8.*--encoding/],
])('the refusal of "%s" names the option, case %#', async (fileName, content, problem) => {
  await expect(readEntries(content, { fileName, key })).rejects.toThrow(problem);
});

test('names the line of an invalid byte in a later chunk', async () => {
  const content = Buffer.concat([Buffer.from(`${' '.repeat(65_535)}\r\n\n`), Buffer.of(0xe9, 10)]);
  await expect(readEntries(content)).rejects.toThrow('line 3 is not UTF-8');
});

test.each([
  ['an export as an array', `[${typedLine(1)},${messageLine(2)}]`, {}, false],
  ['an export whose queue is empty', `[${typedLine(1)}]`, {}, false],
  ['an export with --encoding', messageLine(1), { encoding: 'utf-8' }, false],
  ['an export named .json', messageLine(1), { fileName: 'a.json' }, false],
  ['a listing', '{"entries":[{"key":["a"],"value":1}]}', {}, true],
  ['documents', document, { key }, true],
])('%s says whether it has the queues', async (_, content, options, hasNoQueues) => {
  const given = { ...options, prefix: new Uint8Array(), notes: new Set<string>() };
  const source = await openStream('-', chunksOf(Buffer.from(content), 100), given);
  source.close();
  expect(source.hasNoQueues === true).toBe(hasNoQueues);
});

test.each([
  ['a.json', `{"id":[${'1,'.repeat(260_000)}1]}`, { key, type: 'id=text' }],
  ['a.json', `{"id":${'['.repeat(2_100_000)}`, { key }],
  ['a.ndjson', `{"key":[${'1,'.repeat(260_000)}1],"value":1}`, {}],
  ['a.ndjson', `{"key":["a"],"value":[${'1,'.repeat(1_000_000)}1]}`, {}],
])(
  'counts the tokens of a record of %s before it builds a tree, case %#',
  async (fileName, content, options) => {
    await expect(readEntries(content, { fileName, ...options })).rejects.toThrow(
      /^line 1\b.* tokens, so it is too large/,
    );
  },
);

test('the advice on NaN fits the format of the line', async () => {
  const typed = typedLine(1).replace(/1\}\}/, 'NaN}}');
  await expect(readEntries(typed)).rejects.toThrow('{"type":"number","value":"NaN"}');
  await expect(readEntries('{"key":["a"],"value":NaN}')).rejects.toThrow('{"$number":"NaN"}');
});

test('a reference is found, however its name is escaped', async () => {
  const value = String.raw`[{},{"\u0024s\u0061me":"/0"}]`;
  expect(await readPairs(`{"key":["a"],"value":${value}}`)).toEqual([[['a'], [{}, {}]]]);
});
