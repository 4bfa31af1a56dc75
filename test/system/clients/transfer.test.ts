/** Import and export with a real cluster and the real Deno. Only the import that is killed has a process of its own. */
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { openKv } from '../../../client/index.ts';
import { AdminClient, CatalogClient } from '../../../client/core/index.ts';
import { openKvConnect } from '../../../tools/transfer/url-source.ts';
import { SqliteReader } from '../../../tools/transfer/sqlite/reader.ts';
import { TestProcess, waitFor, type TestCluster } from '../../support/cluster/cluster-process.ts';
import { clusterToken, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { runTransfer } from '../../support/transfer/run-command.ts';
import {
  collect,
  laterMessagesNote,
  messageLine,
  typedLine,
} from '../../tools/transfer/fixtures.ts';
import { runDeno } from './client-process.ts';
import { setInlineBlob } from '../../support/inline-blob.ts';

const clock = new SystemClock();
const all = new Uint8Array();
let cluster: TestCluster;
let endpoint = '';
let url = '';
beforeAll(async () => {
  cluster = await startKvCluster({ count: 1 });
  ({ endpoint, httpUrl: url } = await cluster.waitForLeader());
});
afterAll(async () => await cluster.close());

const at = (name: string) => join(cluster.directory, name);

async function createDatabase(name: string) {
  const admin = new AdminClient({ endpoints: [endpoint], timeoutMs: 10_000 }, { clock });
  await new CatalogClient(admin).createDatabase({ name, id: crypto.randomUUID() });
  admin.close();
  return await openKv({ endpoints: [endpoint], database: name });
}

const kvorum = (db: string, args: string[], given = {}) =>
  runTransfer([...args, '--db', db, '--endpoint', endpoint], given);

async function deno(step: string, file: string) {
  const { stdout, stderr } = await runDeno(
    'test/system/clients/transfer/deno-main.ts',
    [step, at(file)],
    {
      msMax: 50_000,
    },
  );
  expect(stderr).toBe('');
  return JSON.parse(stdout) as { entries: string[] };
}

test("Deno's file comes back the same, also by way of NDJSON", async () => {
  const { entries } = await deno('fill', 'deno.db');
  const files = () =>
    ['deno.db', 'deno.db-wal'].map((name) => readFileSync(at(name)).toString('base64'));
  const before = files();
  for (const name of ['direct', 'detour']) (await createDatabase(name)).close();
  const counts = `${entries.length} entries and 2 messages\n`;
  expect(await kvorum('direct', ['import', at('deno.db')])).toBe(`imported ${counts}`);
  expect(files()).toEqual(before);
  expect(await kvorum('direct', ['export', at('all.ndjson.gz')])).toContain(`exported ${counts}`);
  expect(await kvorum('detour', ['import', at('all.ndjson.gz')])).toBe(`imported ${counts}`);
  const original = await collect(new SqliteReader(at('deno.db'), new Set()).read(all));
  for (const name of ['direct', 'detour']) {
    const output = await kvorum(name, ['export', at(`${name}.db`)]);
    expect(output.replace(`note: ${laterMessagesNote}\n`, '')).toBe(`exported ${counts}`);
    const items = await collect(new SqliteReader(at(`${name}.db`), new Set()).read(all));
    expect(items).toContainEqual(
      expect.objectContaining({ expireAtMs: expect.any(Number) as number }),
    );
    expect(items.at(-1)).toMatchObject({
      backoffMs: [7],
      dueMs: (original.at(-1) as { dueMs: number }).dueMs,
      keysIfUndelivered: [{ length: 15 }],
    });
    // NDJSON keeps values, but not their bytes.
    const keptBytes = name === 'direct' ? -2 : 0;
    expect(items.slice(0, keptBytes)).toEqual(
      original.slice(0, keptBytes).map((item) => ({ ...item, versionstamp: expect.anything() })),
    );
    expect(readdirSync(cluster.directory).filter((file) => file.startsWith(`${name}.db-`))).toEqual(
      [],
    );
    expect(await deno('show', `${name}.db`)).toEqual({
      entries,
      isRising: true,
      message: 'running',
    });
  }
});

test('blobs and named queues survive both formats and a URL', async () => {
  await using kv = await openKv({ endpoints: [endpoint] });
  const blobs = { large: randomBytes(900_000), inline: randomBytes(720_000), empty: Buffer.of() };
  for (const [name, bytes] of Object.entries(blobs)) {
    const options = { expireIn: 3_600_000 };
    if (name === 'inline') await setInlineBlob(kv, [name], bytes, options);
    else await kv.setBlob([name], new Blob([bytes]), options);
    await kv.set([name, 'child'], 1);
  }
  await kvorum('default', ['import', '-'], { stdin: messageLine(1, 'mail') });
  for (const file of ['blobs.db', 'blobs.ndjson'])
    expect(await kvorum('default', ['export', at(file)])).toContain(
      'exported 6 entries and 1 message',
    );
  const environment = { KVORUM_SOURCE_TOKEN: clusterToken };
  for (const [number, source] of [at('blobs.db'), at('blobs.ndjson'), url].entries()) {
    await using copy = await createDatabase(`copy${number}`);
    expect(await kvorum(`copy${number}`, ['import', source], { environment })).toContain(
      'imported 6 entries and 1 message',
    );
    for (const [name, bytes] of Object.entries(blobs)) {
      const entry = await copy.getBlob([name], { withExpiry: true });
      const original = await kv.get([name], { withExpiry: true });
      expect(entry.value && bytes.equals(entry.value)).toBe(true);
      expect(entry).toHaveProperty('expireAt', original.versionstamp && original.expireAt);
    }
    expect(await kvorum(`copy${number}`, ['export', '-', '--dry-run'])).toContain(
      '6 entries and 1 message',
    );
  }
  const options = {
    token: clusterToken,
    prefix: all,
    timeoutMs: 5000,
    clock,
    notes: new Set<string>(),
  };
  await expect(collect(openKvConnect(new URL(url), options).read())).rejects.toThrow(
    'content is not in the source',
  );
  for (const name of ['large', 'empty']) await kv.deleteBlob([name]);
  expect(await collect(openKvConnect(new URL(url), options).read())).toHaveLength(15);
  expect(
    await kvorum('copy0', ['import', url], {
      environment: { KVORUM_SOURCE_TOKEN: 'a-wrong-token' },
    }),
  ).toMatch(/^exit 5: http/);
  expect(await kvorum('copy0', ['import', url])).toMatch(
    /^exit 2: a URL needs its own access token/,
  );
});

test('existing keys and files are replaced only on request, and a bad file writes nothing', async () => {
  await using kv = await createDatabase('existing');
  const lines = Array.from({ length: 1500 }, (_, number) => typedLine(number)).join('');
  writeFileSync(at('bad.ndjson'), `${lines}{`);
  writeFileSync(at('good.ndjson'), lines);
  await kv.set(['n', 1400], 'mine');
  const run = async (...args: string[]) =>
    await kvorum('existing', ['import', at('good.ndjson'), ...args]);
  expect(await kvorum('existing', ['import', at('bad.ndjson'), '--if-exists', 'skip'])).toMatch(
    /^exit 2: .*line 1501/,
  );
  expect(await run()).toMatch(/^exit 4: .*line 1401: the key \["n",1400\] exists/);
  expect(await run('--if-exists', 'skip', '--dry-run')).toMatch(
    /^would import 1499 entries; 1 skipped/,
  );
  expect(await kv.count({ prefix: [] })).toBe(1);
  expect(await run('--if-exists', 'skip')).toMatch(/^imported 1499 entries; 1 skipped/);
  expect((await kv.get(['n', 1400])).value).toBe('mine');
  expect(await run('--if-exists', 'overwrite')).toBe('imported 1500 entries\n');
  expect((await kv.get(['n', 1400])).value).toBe(1400);
  expect(await kvorum('existing', ['export', at('good.ndjson')])).toMatch(/^exit 2: .*pass --yes/);
  expect(await kvorum('missing', ['export', at('good.ndjson'), '--yes'])).toMatch(/^exit 3/);
  expect(readFileSync(at('good.ndjson'), 'utf8')).toBe(lines);
  expect(
    await kvorum('existing', ['export', at('good.ndjson'), '--yes', '--prefix', 'other/']),
  ).toBe('exported 0 entries\n');
  expect(readdirSync(cluster.directory).join()).not.toContain('partial');
});

test('an export with --indexes has what the cluster reads, in both formats and for Deno', async () => {
  await using kv = await createDatabase('indexed');
  await kv.createIndex('by_email', { on: ['users'], fields: ['email'], unique: true });
  await kv.createIndex('by_tag', { on: ['users'], fields: ['tags[]'] });
  await kv.createIndex('by_value', { on: ['users'], fields: ['.'] });
  await kv.set(['users', 1], { email: 'é@x', tags: ['a', 2n] }, { expireIn: 3_600_000 });
  await setInlineBlob(kv, ['users', 2], randomBytes(70_000));
  await kv.set(['users', 2, 'child'], { tags: ['a'] });
  await kv.set(['users', 3], 7);
  await expect(
    kv.createIndex('bad', { on: ['users'], fields: ['tags[]'], unique: true }),
  ).rejects.toThrow('bad');
  expect(await kvorum('indexed', ['export', at('plain.db')])).toMatch(
    /^note: the index bad was left out.*\nnote: the indexes are in .*--indexes.*\nexported 4 entries/,
  );
  expect((await deno('list', 'plain.db')).entries.join()).not.toContain('by_email');
  expect(await kvorum('indexed', ['export', '-', '--prefix', 'other/'])).not.toContain('note');
  expect(await kvorum('indexed', ['export', '-', '--prefix', 'users/#2', '--indexes'])).toContain(
    'exported 2 entries',
  );
  const keysIn = async (from: typeof kv) => {
    const found = [];
    for (const name of ['by_email', 'by_tag', 'by_value'])
      for await (const entry of from.list({ prefix: [name] }, { withExpiry: true }))
        found.push({ ...entry, versionstamp: '' });
    return found;
  };
  for (const file of ['keys.db', 'keys.ndjson']) {
    expect(await kvorum('indexed', ['export', at(file), '--indexes'])).toMatch(
      /index bad was left out[^]*exported 9 entries/,
    );
    await using copy = await createDatabase(file);
    await kvorum(file, ['import', at(file)]);
    expect(await keysIn(copy)).toEqual(await keysIn(kv));
    expect((await copy.getBlob(['users', 2])).value).toHaveLength(70_000);
    expect(await kvorum('indexed', ['import', at(file), '--if-exists', 'overwrite'])).toMatch(
      /^exit 4: .*\["by_email","é@x"\] cannot be imported: the index by_email .* drop the index$/,
    );
  }
  expect((await deno('list', 'keys.db')).entries[0]).toMatch(/"by_email", "é@x"[^]*email: "é@x"/);
});

test('an import names a duplicate and resumes there, and splits a batch with too many index entries', async () => {
  const name = 'refusing';
  await using kv = await createDatabase(name);
  await kv.createIndex('by_value', { on: ['n'], fields: ['.'], unique: true });
  await kv.set(['n', 'mine'], 37);
  const lines = Array.from({ length: 50 }, (_, number) =>
    number % 10 === 0 ? messageLine(number) : typedLine(number),
  );
  const run = async (given: string[], ...args: string[]) =>
    await kvorum(name, ['import', '-', ...args], { stdin: given.join('') });
  expect(await run(lines, '--dry-run')).toMatch(/^exit 4: .*\["n","mine"\] in the database$/);
  expect(await run(lines)).toMatch(
    /^exit 4: .*line 38: the key \["n",37\] .*by_value.*resumes it$/,
  );
  expect(await run(lines.toSpliced(37, 1))).toMatch(
    /^resuming after 33 entries[^]*imported 44 entries and 5 messages/,
  );
  expect(await kv.count({ prefix: ['by_value'] })).toBe(45);

  await kv.createIndex('by_element', { on: ['long'], fields: ['[]'] });
  const value = Array.from({ length: 256 }, (_, number) => number);
  const long = value
    .slice(0, 10)
    .map((id) => `${JSON.stringify({ key: ['long', 'x'.repeat(1900), id], value })}\n`);
  expect(await run(long)).toContain('imported 10 entries');
  expect(await kv.count({ prefix: ['by_element', 255] })).toBe(10);
});

test('an import that is killed resumes', async () => {
  await using kv = await createDatabase('killed');
  const lines = Array.from({ length: 30_000 }, (_, number) =>
    number % 100 === 0 ? messageLine(number) : typedLine(number),
  );
  writeFileSync(at('many.ndjson'), lines.join(''));
  const child = new TestProcess([
    'import',
    at('many.ndjson'),
    '--db',
    'killed',
    '--endpoint',
    endpoint,
  ]);
  await waitFor(
    'the first commit',
    async () => (await kv.get(['n', 1])).value ?? undefined,
    50_000,
  );
  await child.kill();
  expect(await kvorum('killed', ['import', at('many.ndjson')])).toMatch(
    /^resuming after [^]*imported 29700 entries and 300 messages\n$/,
  );
  expect(await kv.count({ prefix: [] })).toBe(29_700);
  expect(await kvorum('killed', ['export', '-', '--dry-run'])).toContain(
    '29700 entries and 300 messages',
  );
});
