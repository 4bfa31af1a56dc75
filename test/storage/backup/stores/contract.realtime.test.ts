/**
 * The contract of `Store`, against each kind of store. The models have these habits:
 *
 * - A file is written once, in order: https://github.com/rclone/rclone/blob/master/vfs/vfs.md, `--vfs-cache-mode off`.
 *   So an attempt keeps one descriptor. It writes a byte over itself before continuing a file, and else begins a new file.
 * - At the quota even an empty upload fails, so removing an upload needs no write:
 *   https://github.com/minio/minio/blob/master/cmd/bucket-quota.go and api-errors.go.
 * - At the storage cap an upload fails with 403, which only the message tells from a denial: reports of Backblaze's users.
 * - The delete of a missing object gives 404 in Google Cloud Storage: https://github.com/apache/opendal/pull/2941.
 * - A name takes one write a second: https://developers.cloudflare.com/r2/platform/limits and
 *   https://cloud.google.com/storage/quotas.
 * - Parts have 5 MiB to 5 GiB, and an upload has at most 10,000: the same quotas, and
 *   https://developers.cloudflare.com/r2/objects/upload-objects. So parts have one size, from 8 to 200 MiB.
 * - With versions, a delete only adds a marker: S3's reference of `DeleteObject`, and
 *   https://www.backblaze.com/apidocs/s3-put-lifecycle-configuration.
 */
import { rmSync, truncateSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { only } from '../../../../storage/backup/format/byte-reader.ts';
import {
  completeUpload,
  openUpload,
  readStored,
  removeUpload,
} from '../../../../storage/backup/index.ts';
import type { Store } from '../../../../storage/backup/index.ts';
import { findStoreRisks } from '../../../../storage/backup/stores/risks.ts';
import { S3Store } from '../../../../storage/backup/stores/s3-store.ts';
import { fullResponses, MemoryS3, type Habits } from '../../../support/memory-s3.ts';
import { lacksS3, S3Server } from '../../../support/s3.ts';
import { all, bytesOf, streamOf } from '../samples.ts';
import { Mount } from './mount.ts';

const { signal } = new AbortController();
const partBytes = 65_536;
const large = Buffer.from(Array.from({ length: 2.5 * partBytes }, (_, at) => at % 251));
const upload = { name: 'a/full/1', id: 'x' };
const pieceBytes = partBytes / 2;
const text = (content: string) => streamOf(Buffer.from(content));
const namesIn = async (...[store, ...args]: [Store, ...Parameters<Store['list']>]) =>
  (await all(store.list(...args))).map(({ name }) => name);

let rclone: S3Server | undefined;
let prefixCount = 0;
beforeAll(async () => {
  if (!lacksS3) rclone = await S3Server.start();
});
afterAll(async () => await rclone?.[Symbol.asyncDispose]());

async function connect(environment: Record<string, string> = {}) {
  const place = { bucket: 'backups', prefix: `test ${(prefixCount += 1)}/` };
  const store = await S3Store.open(place, environment, { partBytes, pageSize: 2 });
  onTestFinished(() => store.close());
  return store;
}

async function openBucket(habits?: Habits, settings = {}) {
  const s3 = await MemoryS3.start(habits);
  return Object.assign(s3, { store: await connect({ ...s3.environment, ...settings }) });
}

const directory = async () => await Promise.resolve(new Mount());
const writeOnce = async () => await Promise.resolve(new Mount({ isWriteOnce: true }));

async function send(store: Store, stopAt = Infinity) {
  const opened = await openUpload(store, upload, { signal, pieceBytes });
  const rest = async function* () {
    yield* only(large.subarray(opened.storedBytes, stopAt));
    if (stopAt < Infinity) throw new Error('interrupted');
  };
  await completeUpload(opened, rest());
  return opened.storedBytes;
}

const isStored = async (store: Store) =>
  large.equals(await bytesOf(readStored(store, upload.name)));

describe.each<[string, () => Promise<{ store: Store; openCount?: number }>]>([
  ['a directory', directory],
  ['a write-once mount', writeOnce],
  ['rclone serve s3', async () => ({ store: await connect(rclone?.environment) })],
  [
    'a store with 404 for a repeated delete',
    async () => await openBucket({ refusesMissingDelete: true }),
  ],
  [
    'a store with one write a second to a name',
    async () => await openBucket({ nameIntervalMs: 1000 }),
  ],
])('%s', (kind, open) => {
  const isSkipped = kind.startsWith('rclone') && lacksS3;

  test.skipIf(isSkipped)('returns objects of any size, also from an offset', async () => {
    const { store } = await open();
    for (const length of [0, 1, partBytes, 2 * partBytes, large.length]) {
      const [name, content] = [`a/${length}/c`, large.subarray(0, length)];
      await store.put(name, streamOf(content, 9999));
      expect(await all(store.list(`a/${length}/`))).toEqual([{ name, bytes: length }]);
      for (const offset of [0, length >>> 1])
        expect(
          content.subarray(offset).equals(await bytesOf(store.get(name, signal, { offset }))),
        ).toBe(true);
    }
  });

  test.skipIf(isSkipped)('replaces an object, and repeats a delete', async () => {
    const { store } = await open();
    for (const content of ['older', 'new']) await store.put('a/x', text(content));
    expect(String(await bytesOf(store.get('a/x')))).toBe('new');
    for (const name of ['a/x', 'a/x', 'never/stored']) await store.delete(name);
    await expect(bytesOf(store.get('a/x'))).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  test.skipIf(isSkipped)('lists a folder in order, over several pages', async () => {
    const { store } = await open();
    expect(await namesIn(store, '')).toEqual([]);
    const names = ['a/full/1', 'a/log/1', 'a/log/2', 'a/log/3', 'a/log/4', 'ab/log/1'];
    // Out of order, but only within a page.
    for (const name of ['a/log/1', 'a/full/1', ...names.slice(2)])
      await store.put(name, text(name));
    expect(await namesIn(store, '')).toEqual(names);
    expect(await namesIn(store, 'a/')).toEqual(names.slice(0, -1));
    for (const startAfter of ['a/log/2', 'a/log/2-absent'])
      expect(await namesIn(store, 'a/', { startAfter })).toEqual(names.slice(3, -1));
  });

  test.skipIf(isSkipped).each(['fails', 'is aborted'])(
    'keeps the old object if a put %s',
    async (how) => {
      const { store } = await open();
      await store.put('x', text('old'));
      const [failure, abort] = [new Error('stopped'), new AbortController()];
      const content = async function* () {
        yield* streamOf(large);
        expect(await all(store.list(''))).toEqual([{ name: 'x', bytes: 3 }]);
        if (how === 'fails') throw failure;
        abort.abort(failure);
      };
      await expect(store.put('x', content(), abort.signal)).rejects.toBe(failure);
      expect(String(await bytesOf(store.get('x')))).toBe('old');
    },
  );

  test.skipIf(isSkipped).each([0.5, 1, 3.5])(
    'completes an upload that stopped after %d pieces',
    async (count) => {
      const place = await open();
      const { store } = place;
      await expect(send(store, count * pieceBytes)).rejects.toThrow('interrupted');
      await expect(isStored(store)).rejects.toMatchObject({ code: 'NOT_FOUND' });
      const continuedAt = await send(store);
      expect(continuedAt > 0).toBe(open !== writeOnce && count >= (open === directory ? 2 : 1));
      expect([await isStored(store), place.openCount ?? 0]).toEqual([true, 0]);
    },
  );

  test.skipIf(isSkipped)('passes the probe, which leaves nothing behind', async () => {
    const { store } = await open();
    expect(await findStoreRisks(store, 'a/', signal)).toEqual([]);
    expect(await namesIn(store, '')).toEqual([]);
  });
});

describe.each<[string, () => Promise<{ store: Store; quotaBytes: number; usedBytes: number }>]>([
  ['a full disk', directory],
  ['a full write-once mount', writeOnce],
  ...Object.entries(fullResponses).map(([name, whenFull]): [string, typeof openBucket] => [
    `a bucket with ${name}`,
    async () => await openBucket({ whenFull }),
  ]),
])('%s', (_, open) => {
  const full = { code: 'DISK_FULL' };

  test('refuses a put for space, and keeps nothing of it', async () => {
    const place = await open();
    place.quotaBytes = 2 * partBytes;
    await expect(place.store.put('x', streamOf(large))).rejects.toMatchObject(full);
    expect(place.usedBytes).toBe(0);
  });

  test('frees space without a write, and then takes writes again', async () => {
    const place = await open();
    const { store } = place;
    await store.put('old', text('old'));
    place.quotaBytes = 2 * partBytes;
    await expect(send(store)).rejects.toMatchObject(full);
    place.quotaBytes = place.usedBytes;
    await expect(store.put('new', text('new'))).rejects.toMatchObject(full);
    await expect(findStoreRisks(store, 'b/', signal)).rejects.toMatchObject(full);
    expect(String(await bytesOf(store.get('old')))).toBe('old');
    await removeUpload(store, upload, { signal });
    await store.delete('old');
    expect(place.usedBytes).toBe(0);
    await store.put('new', text('new'));
  });
});

describe('a bucket', () => {
  test('a delete whose response is lost succeeds, but no delete in a missing bucket', async () => {
    const s3 = await openBucket({ refusesMissingDelete: true });
    await s3.store.put('x', text('x'));
    s3.intercept = () => (s3.objects.size > 0 ? 'lose' : undefined);
    await s3.store.delete('x');
    s3.intercept = () => [404, 'NoSuchBucket'];
    await expect(s3.store.delete('x')).rejects.toThrow('NoSuchBucket');
  });

  test('a throttled write is repeated once, after the second has passed', async () => {
    const { store, throttled } = await openBucket(
      { nameIntervalMs: 1000 },
      { AWS_MAX_ATTEMPTS: '2' },
    );
    for (const content of ['first', 'second']) await store.put('x', text(content));
    expect(throttled.length).toBeLessThan(2);
  });

  test('wrong credentials are not taken for a full bucket', async () => {
    const s3 = await openBucket();
    s3.intercept = () => [403, 'AccessDenied'];
    await expect(s3.store.put('x', text('x'))).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  });
});

describe('a partial file', () => {
  test.each([
    ['deleted', rmSync],
    ['truncated', (path: string) => truncateSync(path, 1)],
  ])('that is %s during its upload does not become a backup', async (_, fault) => {
    const mount = new Mount();
    const opened = await openUpload(mount.store, upload, { signal, pieceBytes });
    const onStored = () => mount.files.forEach((path) => fault(path));
    await expect(completeUpload(opened, only(large), onStored)).rejects.toMatchObject({
      code: 'NOT_FOUND',
    });
    expect([await namesIn(mount.store, ''), mount.openCount]).toEqual([[], 0]);
  });

  test('outlives an error that may pass', async () => {
    const mount = new Mount();
    await expect(send(mount.store, 3 * pieceBytes)).rejects.toThrow('interrupted');
    mount.failsWith = 'EIO';
    await expect(send(mount.store)).rejects.toMatchObject({ code: 'IO' });
    mount.failsWith = undefined;
    expect([await send(mount.store), await isStored(mount.store)]).toEqual([2 * pieceBytes, true]);
  });

  test.each([directory, writeOnce])(
    'is not changed by a second command that only opens it',
    async (open) => {
      const { store } = await open();
      const first = await openUpload(store, upload, { signal, pieceBytes });
      const write = async (piece: Buffer, offset: number) => {
        await first.write(piece, offset);
        await openUpload(store, upload, { signal, pieceBytes });
      };
      await completeUpload({ ...first, write }, only(large));
      expect(await isStored(store)).toBe(true);
    },
  );
});

describe('the probe', () => {
  test('refuses a mount that takes small backups, but no large backup', async () => {
    const mount = new Mount({ endsAtSync: true });
    await expect(findStoreRisks(mount.store, 'a/', signal)).rejects.toThrow('a large backup');
    expect(mount.files).toEqual([]);
  });

  test('refuses a bucket that takes no pieces', async () => {
    const s3 = await openBucket();
    s3.intercept = ({ method, key }) =>
      method === 'PUT' && key.endsWith('-000000001') ? [403, 'AccessDenied'] : undefined;
    await expect(findStoreRisks(s3.store, 'a/', signal)).rejects.toThrow('a large backup');
    expect(s3.objects.size).toBe(0);
  });

  test('warns of versions, and of a lack of multipart uploads', async () => {
    const s3 = await openBucket({ hasVersions: true });
    s3.intercept = ({ query }) => (query.has('partNumber') ? [403, 'AccessDenied'] : undefined);
    expect(await findStoreRisks(s3.store, 'a/', signal)).toEqual([
      expect.stringContaining('multipart'),
      expect.stringContaining('noncurrent versions'),
    ]);
    expect([s3.objects.size, s3.uploads.size]).toEqual([0, 0]);
  });

  test('only warns if the credentials may not read', async () => {
    const s3 = await openBucket();
    s3.intercept = ({ method, key }) =>
      method === 'GET' && key !== '' ? [403, 'AccessDenied'] : undefined;
    expect(await findStoreRisks(s3.store, 'a/', signal)).toEqual([
      expect.stringContaining('cannot be read back'),
    ]);
  });
});
