import { mkdirSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { DirectoryStore } from '../../../storage/backup/stores/directory-store.ts';
import { openLocation, requireReplaceable } from '../../../storage/backup/stores/location.ts';
import { S3Store } from '../../../storage/backup/stores/s3-store.ts';
import type { Store } from '../../../storage/backup/stores/store.ts';
import { freePorts } from '../../support/free-ports.ts';
import { lacksS3, S3Server } from '../../support/s3.ts';
import { all, bytesOf, streamOf, temporaryDirectory } from './samples.ts';

const partBytes = 65_536;
const large = Buffer.from(Array.from({ length: 2.5 * partBytes }, (_, at) => at % 251));
const text = (content: string) => streamOf(Buffer.from(content));
const namesIn = async (...[store, ...args]: [Store, ...Parameters<Store['list']>]) =>
  (await all(store.list(...args))).map(({ name }) => name);

let s3: S3Server | undefined;
let prefixCount = 0;
beforeAll(async () => {
  if (!lacksS3) s3 = await S3Server.start();
});
afterAll(async () => await s3?.[Symbol.asyncDispose]());

async function openS3(
  changes: Record<string, string> = {},
  silenceMs = 30_000,
  bucket = 'backups',
) {
  const place = { bucket, prefix: `test ${(prefixCount += 1)}/` };
  const environment = { ...s3?.environment, ...changes };
  const store = await S3Store.open(place, environment, { partBytes, pageSize: 2, silenceMs });
  onTestFinished(() => store.close());
  return store;
}

test('files are private, and a failed put leaves none behind', async () => {
  const root = temporaryDirectory();
  const store = new DirectoryStore(root);
  await store.put('a/x', text('secret'));
  expect(['a', 'a/x'].map((name) => statSync(join(root, name)).mode & 0o777)).toEqual([
    0o700, 0o600,
  ]);
  await expect(store.put('a', text(''))).rejects.toMatchObject({ code: 'IO' });
  expect(readdirSync(root, { recursive: true })).toEqual(['a', 'a/x']);
});

test('a path is a repository if it is a directory or ends with a slash', async () => {
  const root = temporaryDirectory();
  writeFileSync(join(root, 'real'), '');
  symlinkSync('real', join(root, 'link'));
  expect(await openLocation(root, {})).toMatchObject({ kind: 'repository' });
  expect(await openLocation(`${root}/new/`, {})).toMatchObject({ kind: 'repository' });
  expect(await openLocation(`${root}/new`, {})).toMatchObject({ kind: 'archive', name: 'new' });
  expect(await openLocation(`${root}/link`, {})).toMatchObject({ kind: 'archive', name: 'real' });
  for (const bad of ['', 's3://', 's3:/bucket', 'gs://bucket/x'])
    await expect(openLocation(bad, {})).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
});

test('a save may replace only an archive or an empty file', async () => {
  const root = temporaryDirectory();
  const files = {
    empty: '',
    plain: 'kvorum-backup\nH',
    age: 'age-encryption.org/v1',
    passphrase: 'age-encryption.org/v1\n-> scrypt a 18',
    notes: 'mine',
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(root, name), content);
  mkdirSync(join(root, 'folder'));
  for (const name of ['empty', 'plain', 'age', 'folder', 'new'])
    await requireReplaceable(join(root, name), true);
  for (const name of ['notes', 'passphrase'])
    await expect(requireReplaceable(join(root, name), true)).rejects.toThrow('is not a backup');
});

/** Starts a proxy whose `fault` decides the outcome of each request. Returns the settings that lead to it. */
async function proxy(fault: (request: IncomingMessage) => 'fail' | 'cut' | 'hang' | undefined) {
  const [port = 0] = await freePorts(1);
  const server = createServer((request, response) => {
    const outcome = fault(request);
    if (outcome === 'fail') response.writeHead(503, { connection: 'close' }).end();
    if (outcome === 'fail' || outcome === 'hang') return;
    const { method, url: path, headers } = request;
    const sent = forward({ host: '127.0.0.1', port: s3?.port, method, path, headers }, (reply) => {
      response.writeHead(reply.statusCode ?? 500, reply.headers);
      if (outcome === undefined) reply.pipe(response);
      else
        void bytesOf(reply).then((body) =>
          response.write(body.subarray(0, 1000), () => response.socket?.end()),
        );
    });
    request.pipe(sent);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
  });
  return { AWS_ENDPOINT_URL: `http://127.0.0.1:${port}` };
}

const locate = async (url: string) => {
  const location = await openLocation(url, s3?.environment ?? {});
  location.store.close();
  return location.store.locate(location.kind === 'archive' ? location.name : '*');
};

describe.skipIf(lacksS3)('S3 behind a faulty network', () => {
  test('a failed part is sent again, and a broken download resumes', async () => {
    const fates = { PUT: ['fail' as const], GET: ['cut' as const, 'cut' as const] };
    const store = await openS3(
      await proxy(({ method }) =>
        method === 'PUT' || method === 'GET' ? fates[method].pop() : undefined,
      ),
    );
    await store.put('x', streamOf(large));
    expect((await bytesOf(store.get('x'))).equals(large)).toBe(true);
    expect(fates).toEqual({ PUT: [], GET: [] });
  });

  test('an upload that cannot finish is aborted', async () => {
    const methods: unknown[] = [];
    const settings = await proxy(({ method, url }) => {
      methods.push(method);
      return url?.includes('partNumber=2') === true ? 'fail' : undefined;
    });
    const store = await openS3({ ...settings, AWS_MAX_ATTEMPTS: '1' });
    await expect(store.put('x', streamOf(large))).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    expect(methods).toEqual(['POST', 'PUT', 'PUT', 'DELETE']);
    expect(await namesIn(store, '')).toEqual([]);
  });

  test('a silent server fails the call', async () => {
    const store = await openS3({ ...(await proxy(() => 'hang')), AWS_MAX_ATTEMPTS: '1' }, 50);
    await expect(namesIn(store, '')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  test('wrong settings are named', async () => {
    const denied = await openS3({ AWS_SECRET_ACCESS_KEY: 'wrong' });
    await expect(namesIn(denied, '')).rejects.toThrow(
      /SignatureDoesNotMatch.*AWS_SECRET_ACCESS_KEY/,
    );
    await expect(namesIn(await openS3({}, 30_000, 'other'), '')).rejects.toThrow('NoSuchBucket');
    await expect(openS3({ AWS_ENDPOINT_URL: '127.0.0.1:9000' })).rejects.toThrow('must be an http');
  });

  test('a URL is a repository unless it names an archive', async () => {
    expect(await locate('s3://b')).toBe('s3://b/*');
    expect(await locate('s3://b.age')).toBe('s3://b.age/*');
    expect(await locate('s3://b/a/c/')).toBe('s3://b/a/c/*');
    expect(await locate('s3://b/x.kvbackup')).toBe('s3://b/x.kvbackup');
  });
});
