/** The real uploads, on a store in memory that fills up or fails. */
import { expect, test } from 'vitest';
import { FullUploader } from '../../../service/backup/full-uploader.ts';
import { StoreCalls } from '../../../service/backup/store-calls.ts';
import { FullUploads } from '../../../storage/backup/continuous/index.ts';
import { BackupError, listRepository, readRepository } from '../../../storage/backup/index.ts';
import { objectStore } from '../../../verify/sim/world/kept-backups.ts';
import { clusterId, fullHeader, streamOf } from '../../storage/backup/samples.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const how = { signal: new AbortController().signal };

function setUp(bytes = 100) {
  const [clock, objects, closed] = [
    new ManualClock(),
    new Map<string, Buffer>(),
    new AbortController(),
  ];
  const state = {
    objectsMax: Infinity,
    failure: 'DISK_FULL',
    locked: /^$/,
    isKept: true,
    listed: 0,
  };
  const inner = objectStore(objects, undefined, {
    admit: () => {
      if (objects.size >= state.objectsMax) throw new BackupError(state.failure, 'refused');
    },
    remove: (name) => {
      if (state.locked.test(name)) throw new BackupError('UNAVAILABLE', 'no delete');
      objects.delete(name);
    },
  });
  const store = {
    ...inner,
    async *list(...args) {
      for await (const object of inner.list(...args)) {
        state.listed += 1;
        yield object;
      }
    },
  };
  const uploads = new FullUploads(store, { clusterId, pieceBytes: 10 });
  const backupAt = (index: number) => ({
    id: `id${index}`,
    plan: { header: fullHeader(index) },
    read: (offset: number) => streamOf(Buffer.alloc(bytes - offset)),
  });
  const uploader = new FullUploader('id7', {
    target: 'the store',
    kept: {
      find: () => Promise.resolve(state.isKept ? backupAt(7) : undefined),
      discard: () => Promise.resolve((state.isKept = false)),
    },
    openRepository: () => Promise.resolve({ uploads, close: () => undefined }),
    calls: new StoreCalls(clock),
    limits: { intervalMs: 1000, backoffMsMax: 1000, timeoutMs: 1000 },
    clock,
    closed: closed.signal,
  });
  const put = async (index: number) => {
    await uploads.complete(backupAt(index), how, () => undefined);
    return (await listRepository(store)).at(-1)?.name ?? '';
  };
  return { clock, objects, state, store, uploads, uploader, put };
}

test('an upload that fills the store ends, and gives its space back', async () => {
  const { objects, state, uploader } = setUp();
  state.objectsMax = 5;
  await uploader.run();
  expect([uploader.failure?.reason, state.isKept, objects.size]).toEqual(['TARGET_FULL', false, 0]);
});

test('an upload keeps its pieces through an outage, and a stop removes them once that is over', async () => {
  const { clock, objects, state, uploader } = setUp();
  Object.assign(state, { objectsMax: 5, failure: 'UNAVAILABLE', locked: /./ });
  const running = uploader.run();
  await clock.advance(5000);
  expect([state.isKept, objects.size]).toEqual([true, 5]);
  uploader.cancel();
  await clock.advance(5000);
  state.locked = /^$/;
  await clock.advance(1000);
  await running;
  expect(objects.size).toBe(0);
});

test('a backup is removed without a write', async () => {
  const { objects, state, uploads, put } = setUp();
  const name = await put(7);
  state.objectsMax = 0;
  await uploads.removeFull(name, how);
  expect(objects.size).toBe(0);
});

test('pieces without an index are listed, and go even if one of them cannot', async () => {
  const { objects, state, store, uploads, put } = setUp();
  const [removed, kept] = [await put(7), await put(8)];
  state.locked = /-000000002$/;
  await expect(uploads.removeFull(removed, how)).rejects.toThrow('no delete');
  expect(await readRepository(store)).toMatchObject({
    objects: [{ name: kept }],
    unfinished: [removed],
  });
  await expect(uploads.removeAbandoned(() => true, how)).rejects.toThrow('no delete');
  expect(objects.size).toBe(12);
  state.locked = /^$/;
  await uploads.removeAbandoned(() => true, how);
  expect([...objects.keys()].filter((name) => !name.includes('0000000000000008-'))).toEqual([]);
  expect(objects.size).toBe(11);
});

test('the search for such pieces skips most of a large backup', async () => {
  const { objects, state, uploads, put } = setUp(25_000);
  await put(7);
  objects.delete(await put(8));
  state.listed = 0;
  const found: string[] = [];
  await uploads.removeAbandoned(({ id }) => found.push(id) < 0, how);
  expect([found, state.listed]).toEqual([['id8'], 2001]);
});
