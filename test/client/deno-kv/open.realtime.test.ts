import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { makeLimitedV8Serializer } from '@deno/kv';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Kv, openKv } from '../../../client/deno-kv.ts';
import { openKv as openClient } from '../../../client/index.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-deno-kv-'));
  for (const name of ['DENO_KV_DEFAULT_PATH', 'KVORUM_ENDPOINT']) vi.stubEnv(name, ' ');
  vi.stubEnv('DENO_KV_PATH_PREFIX', `${directory}/`);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
});

test('without a path, the variables decide, and memory is never the fallback', async () => {
  await expect(openKv()).rejects.toThrow('set DENO_KV_DEFAULT_PATH');
  await expect(openKv('')).rejects.toThrow('Filename cannot be empty');
  vi.stubEnv('DENO_KV_DEFAULT_PATH', ':memory:');
  using kv = await openKv();
  expect(kv).toBeInstanceOf(Kv);
});

test.each([
  { inMemory: true },
  { implementation: 'in-memory', debug: true, maxRetries: 1 },
] as const)('%j opens memory', async (options) => {
  using kv = await openKv('kv.db', options);
  expect((await kv.set(['a'], 1)).ok).toBe(true);
  expect(existsSync(join(directory, 'kv.db'))).toBe(false);
});

test("a host's name beside a token is not taken for a directory", async () => {
  vi.stubEnv('DENO_KV_PATH_PREFIX', '');
  vi.stubEnv('DENO_KV_ACCESS_TOKEN', 'a-token');
  vi.stubEnv('DENO_KV_DEFAULT_PATH', 'kv.example');
  await expect(openKv()).rejects.toThrow('is no URL');
  // As in `@deno/kv`, this is a private database.
  using kv = await openKv(undefined, { implementation: 'sqlite' });
  expect((await kv.set(['a'], 1)).ok).toBe(true);
});

test('a bare name is a directory', async () => {
  const kv = await openKv('data');
  await kv.set(['a'], 1);
  await using client = await openClient(join(directory, 'data'));
  kv.close();
  expect((await client.get(['a'])).value).toBe(1);
});

test('a SQLite file stays as it is, and the error names the import', async () => {
  const [path, contents] = [join(directory, 'kv.db'), 'SQLite format 3\0'.padEnd(4096, 'x')];
  writeFileSync(path, contents);
  await expect(openKv('kv.db')).rejects.toThrow(/SQLite file.*kvorum import/);
  await expect(openClient(path)).rejects.toThrow(/SQLite file.*kvorum import/);
  expect(readFileSync(path, 'utf8')).toBe(contents);
});

test.each([
  ['127.0.0.1:4513', {}, 'is no URL'],
  ['kv1:4513,kv2:4513', {}, 'is no URL'],
  ['htp://127.0.0.1:4512', {}, 'is no URL'],
  ['"http://127.0.0.1:4512"', {}, 'is no URL'],
  ["'kv1:4512'", {}, 'is no URL'],
  ['/prefix/http://127.0.0.1:4512', {}, 'is no URL'],
  ['data', { implementation: 'remote' }, 'is no URL'],
  [':mem:', {}, "cannot start with ':'"],
  ['http://127.0.0.1:1', { inMemory: true }, 'either a URL or inMemory'],
  ['http://127.0.0.1:1', { database: 'shop' }, 'no option database'],
  ['http://127.0.0.1:1', { token: 'secret' }, 'pass accessToken'],
] as const)(
  '%s with %j would open another database than is meant',
  async (path, options, error) => {
    vi.stubEnv('DENO_KV_PATH_PREFIX', '');
    await expect(openKv(path, options)).rejects.toThrow(error);
  },
);

const open = async (options) => (await openKv(':memory:', options)).close();
const asJson = (value) => Buffer.from(JSON.stringify(value));
const objectsAsJson = (value) => (typeof value === 'object' ? asJson(value) : serialize(value));

test("encodeV8 and decodeV8 must use V8's format", async () => {
  await open({ encodeV8: serialize, decodeV8: deserialize });
  await open(makeLimitedV8Serializer());
  for (const encodeV8 of [asJson, objectsAsJson, (value) => serialize([value]), 'v8'])
    await expect(open({ encodeV8, decodeV8: deserialize })).rejects.toThrow(
      'encodeV8 does not use',
    );
  await expect(open({ encodeV8: serialize, decodeV8: JSON.parse })).rejects.toThrow(
    'decodeV8 does',
  );
});
