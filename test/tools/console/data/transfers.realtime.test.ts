import { globSync, readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { IndexCalls } from '../../../../client/core/index.ts';
import { transfersMax } from '../../../../tools/console/server/data/transfer-routes.ts';
import type { IfExists, TransferStatus } from '../../../../tools/console/server/data/types.ts';
import { inConsoleWords } from '../../../../tools/console/server/wording.ts';
import { callError, openData, range, v8 } from './data-console.ts';
import type { DataConsole } from './data-console.ts';

async function begin({ send }: DataConsole) {
  return `/transfers/${(await send<{ id: string }>('POST', '/transfers')).id}`;
}

async function runImport(
  data: DataConsole,
  file: Buffer,
  ifExists: IfExists = 'fail',
  given?: string,
  choices: object = {},
) {
  const path = given ?? (await begin(data));
  for (let offset = 0; offset < file.length; offset += 50_000) {
    const base64 = file.toString('base64', offset, offset + 50_000);
    await data.send('POST', `${path}/upload`, { offset, base64 });
  }
  await data.send('POST', `${path}/import`, { ifExists, ...choices });
  return await vi.waitUntil(
    async () => {
      const status = await data.get<TransferStatus>(path);
      return ['done', 'failed'].includes(status.state) && status;
    },
    { interval: 5, timeout: 20_000 },
  );
}

function lines(count: number) {
  return Buffer.from(
    range(count)
      .map((at) => `{"key":["k",${at}],"value":"new"}\n`)
      .join(''),
  );
}

test.each(['ndjson', 'sqlite', 'csv'])(
  'a prefix exported as %s imports into another database',
  async (format) => {
    const [source, target] = [await openData(), await openData()];
    const value = v8(new Map([[1n, new Date(0)]]));
    await source.store.set(['a', '<b>'], value, Date.UTC(2200, 0));
    await source.store.setBlob(['a', 'blob'], 'uploaded', Buffer.alloc(100_000, 7));
    await source.store.set(['b'], value);
    const path = await begin(source);
    const response = await source.fetch(`${path}/export`, { prefix: 'a', format });
    expect(response.headers.get('content-disposition')).toContain(`"kvorum-a.${format}`);
    const file = Buffer.from(await response.arrayBuffer());
    expect(await source.get(path)).toMatchObject({ state: 'done', entries: 2 });
    expect(await runImport(target, file)).toMatchObject({ state: 'done', entries: 2, total: 2 });
    expect(await target.store.get(['a', '<b>'])).toEqual(value);
    expect((await target.folder({ prefix: 'a' })).rows).toMatchObject([
      { entry: { expireAtMs: Date.UTC(2200, 0) } },
      { entry: { isBlob: true, bytes: 100_000 } },
    ]);
    expect((await target.folder()).rows).toHaveLength(1);
  },
);

test('an array with a value that is too large writes nothing', async () => {
  const data = await openData();
  const entries = range(3000).map((at) => ({
    key: [at],
    value: 'x'.repeat(at === 2999 ? 70_000 : 1),
  }));
  const file = Buffer.from(`[${entries.map((entry) => JSON.stringify(entry)).join(',\n')}]`);
  expect((await runImport(data, file)).problem).toMatch(
    /^line 3000: the key \[2999\] cannot be imported: the value has .*; nothing was imported$/,
  );
  expect(await data.get('/count')).toMatchObject({ count: 0 });
});

test('an export that fails midway breaks the download, and one that is abandoned ends', async () => {
  const data = await openData();
  await data.store.setAll(range(1200).map((at) => [at]));
  const abandoned = await begin(data);
  await (await data.fetch(`${abandoned}/export`, { format: 'ndjson' })).body?.cancel();
  expect(await data.get(abandoned)).toMatchObject({ state: 'failed', entries: 500 });
  const list = data.store.kv.list.bind(data.store.kv);
  vi.spyOn(data.store.kv, 'list').mockImplementation(async function* (selector) {
    if (selector.cursor === '') yield* list({ ...selector, limit: 10 });
    throw callError('UNREACHABLE');
  });
  const path = await begin(data);
  const response = await data.fetch(`${path}/export`, { format: 'ndjson' });
  await expect(response.text()).rejects.toThrow('UNREACHABLE');
  expect((await data.get<TransferStatus>(path)).problem).toContain('the file is incomplete');
});

test.each([
  [
    'fail',
    {
      state: 'failed',
      problem:
        'line 2: the key ["k",1] exists in the database, or earlier in the source; choose “Skip it” or “Overwrite it”; nothing was imported',
    },
    'old',
    1,
  ],
  ['skip', { state: 'done', entries: 2, skipped: 1 }, 'old', 3],
  ['overwrite', { state: 'done', entries: 3, skipped: 0 }, 'new', 3],
] as const)('with an existing key, %s', async (ifExists, status, value, count) => {
  const data = await openData();
  await data.store.set(['k', 1], v8('old'));
  expect(await runImport(data, gzipSync(lines(3)), ifExists)).toMatchObject(status);
  expect(await data.store.get(['k', 1])).toEqual(v8(value));
  expect(await data.get('/count')).toMatchObject({ count });
});

test('a bad line is named, and nothing before it is imported', async () => {
  const data = await openData();
  const { problem } = await runImport(
    data,
    Buffer.concat([lines(2500), Buffer.from('{"key":["x"],}')]),
  );
  expect(problem).toMatch(/^line 2501, column 14: .*; nothing was imported$/);
  expect(await data.get('/count')).toMatchObject({ count: 0 });
});

test('a stopped import says that it wrote some, and another upload of the file completes it', async () => {
  const data = await openData();
  const path = await begin(data);
  vi.spyOn(data.store.kv, 'atomic').mockImplementationOnce(async (write) => {
    await data.send('DELETE', path);
    return await data.store.kv.atomic(write);
  });
  const { problem } = await runImport(data, lines(2500), 'fail', path);
  expect(problem).toContain('it was stopped; some entries may have been imported');
  expect(await runImport(data, lines(2500), 'fail', undefined, { resumes: true })).toMatchObject({
    state: 'done',
    entries: 2500,
    notes: ['the first 999 entries are from an unfinished import, and were not written again'],
  });
  expect(await data.get('/count')).toMatchObject({ count: 2500 });
});

test('an import starts over unless it is told to resume, because the earlier entries may be gone', async () => {
  const data = await openData();
  const path = await begin(data);
  vi.spyOn(data.store.kv, 'atomic').mockImplementationOnce(async (write) => {
    await data.send('DELETE', path);
    return await data.store.kv.atomic(write);
  });
  await runImport(data, lines(2500), 'fail', path);
  await data.send('DELETE', '/folder', { prefix: 'k' });
  await runImport(data, lines(2500));
  expect(await data.get('/count')).toMatchObject({ count: 2500 });
});

test.each([
  ['map', '0001'],
  ['keep', '0100'],
])('keys from Deno Deploy wait for a choice, such as %s', async (versionstamps, start) => {
  const data = await openData();
  const file = Buffer.from('{"key":["chat","01000000a1b2c3d40000"],"value":1}\n');
  expect(await runImport(data, file)).toMatchObject({
    asksForVersionstamps: true,
    problem: expect.stringMatching(/such keys; nothing was imported$/) as string,
  });
  await runImport(data, file, 'fail', undefined, { versionstamps });
  expect(await data.store.get(['chat', `${start}0000a1b2c3d40000`])).toEqual(v8(1));
});

test('a download has the indexes, and its upload creates them', async () => {
  const [source, target] = [await openData(), await openData()];
  const index = { name: 'by_value', prefix: encodeKey(['k']), fields: ['.'] };
  await new IndexCalls(source.store.kv).create(index);
  const response = await source.fetch(`${await begin(source)}/export`, { format: 'sqlite' });
  const { notes } = await runImport(target, Buffer.from(await response.arrayBuffer()));
  expect(notes).toEqual(['created the index by_value']);
});

test('uploads are checked and bounded', async () => {
  const data = await openData();
  const path = await begin(data);
  const problemOf = async (route: string, body: object) =>
    (await data.send('POST', route, body)).error?.message;
  expect(await problemOf(`${path}/import`, { ifExists: 'skip' })).toBe('the file is empty');
  expect(await problemOf(`${path}/upload`, { offset: 3, base64: 'YQ==' })).toContain(
    'continues at 0',
  );
  expect(await problemOf(`${path}/upload`, { offset: 0, base64: '!' })).toContain('is not base64');
  for (let count = 1; count < transfersMax; count += 1) await begin(data);
  expect(await data.send('POST', '/transfers')).toMatchObject({ status: 429 });
  await data.send('DELETE', path);
  expect(await data.send('POST', '/transfers')).toMatchObject({ status: 200 });
  expect((await data.fetch(path)).status).toBe(404);
});

const evening = new Date('2130-01-31T18:00:00Z');
test.each([
  ['a.txt', '[no];id\n1;a', { key: '{id}' }, { '[no]': '1', id: 'a' }],
  ['a.txt', '{"id":"a"}', { key: '{id}', format: 'NDJSON' }, { id: 'a' }],
  [
    'a.json',
    '{"users":{"a":{"at":{"$date":"2130-01-31T18:00Z"}}}}',
    { key: '{$id}', records: 'users' },
    { at: evening },
  ],
  [
    'a.jsonl',
    '{"id":"a","at":"2130-01-31 19:00"}',
    { key: '{id}', valueField: 'at', type: 'at=date', timeZone: 'Europe/Berlin' },
    evening,
  ],
])(
  'imports %s with the options of the command, case %#',
  async (fileName, text, options, value) => {
    const data = await openData();
    const status = await runImport(data, Buffer.from(text), 'fail', undefined, {
      fileName,
      ...options,
    });
    expect(status).toMatchObject({ state: 'done', entries: 1 });
    expect(await data.store.get(['a'])).toEqual(v8(value));
  },
);

test('a refusal names the fields of the dialog, and with them an entry gets its expiry', async () => {
  const data = await openData();
  const file = Buffer.from(`[{"key":"k","value":"v","expiration":${evening.getTime() / 1000}}]`);
  expect((await runImport(data, file)).problem).toMatch(/“Key”.*“Value field”.*“Expiry field”/);
  const options = { key: 'cf/{key}', valueField: 'value', expiryField: 'expiration' };
  await runImport(data, file, 'fail', undefined, options);
  expect(await data.store.get(['cf', 'k'])).toEqual(v8('v'));
  expect((await data.folder({ prefix: 'cf' })).rows).toMatchObject([
    { entry: { expireAtMs: evening.getTime() } },
  ]);
});

test('no message of a file or a database keeps a flag of the command line', () => {
  // The console neither syncs, verifies, reads URLs, sets expiries by rules, nor chooses the prefixes to map.
  const unused = /sync|verify|connect|url-source|expiry-rules|writes|stamped-keys/;
  const paths = globSync('tools/transfer/**/*.ts').filter((path) => !unused.test(path));
  const texts = paths
    .flatMap((path) => readFileSync(path, 'utf8').split('\n'))
    .map((line) => line.replace(/^\s*"/, ''))
    .filter((line) => /[ '`]--[a-z]+/.test(line) && !/^\s*(?:\/[/*]|\*)|--open|psql/.test(line))
    // The console does not show the advice of these errors, and words the name of a database with its note.
    .filter((line) => !/^\s*'(?:choose|start over) .*--|` --db /.test(line));
  expect(texts.length).toBeGreaterThan(40);
  expect(texts.map(inConsoleWords).filter((text) => /--[a-z]/.test(text))).toEqual([]);
});

test("advice names the dialog's choices, and the user's own text stays as it is", async () => {
  const data = await openData();
  const table = Buffer.from('id,net pay,a --key\n1,2,\n');
  const options = { fileName: 'a.csv', key: ' sp/{id} ' };
  const { notes } = await runImport(data, table, 'fail', undefined, options);
  expect(notes).toEqual([
    expect.stringMatching(/to convert them, add net pay=number in “Type”$/),
    expect.stringMatching(/; id=number in “Type” gives other keys/),
    expect.stringMatching(/^the empty cells of "a --key" .* add a --key=text in “Type”$/),
  ]);
  expect(await data.store.get(['sp', '1'])).toBeDefined();
  await data.store.index('k', 'other', ['a']);
  expect((await runImport(data, lines(1))).problem).toMatch(/its name; remove those entries/);
});

test('a key that is written as a list is refused', async () => {
  const options = { key: '["js", {id}]' };
  const { problem } = await runImport(
    await openData(),
    Buffer.from('{"id":1}'),
    'fail',
    undefined,
    options,
  );
  expect(problem).toContain('in “Key” must be written as a path');
});
