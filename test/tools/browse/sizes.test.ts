import { expect, test, vi } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { FakeIo } from '../../cmd/fake-io.ts';
import { callError, range } from '../console/data/data-console.ts';
import type { Store } from '../console/data/data-console.ts';
import { openMemoryKv } from './memory-kv.ts';

const bytes = (length: number) => ({ encoding: 'bytes', bytes: new Uint8Array(length) }) as const;

test('names the largest parts first, with blobs at their real size', async () => {
  const { store, kv } = await openMemoryKv();
  expect((await kv('size')).stdout).toBe('no entries\n');
  await store.setAll([['a'], ['a', 1], ['a', 2, 'x'], ['a\0b'], ['\u001B[2J']], bytes(100));
  await store.setBlob(['photos', 'large'], 'uploaded', new Uint8Array(200_000));
  // The two chunks of this blob are entries.
  await store.setBlob(['photos', 'small'], 'inline', new Uint8Array(70_000));
  expect((await kv('size')).stdout).toBe(
    [
      'KEYS      ENTRIES  SIZE       SHARE',
      'photos/   4        263.8 KiB  99.8%',
      'a/        3        330 B      0.1%',
      '%1B%5B2J  1        106 B      0.0%',
      'a%00b     1        106 B      0.0%',
      '(total)   9        264.3 KiB  100.0%\n',
    ].join('\n'),
  );
  expect(JSON.parse((await kv('size photos/ --limit 1 --json')).stdout)).toEqual({
    parts: [{ key: ['photos', 'large'], hasKeysUnder: false, entries: 1, bytes: 200_015 }],
    others: { parts: 1, entries: 3, bytes: 70_113 },
    entries: 4,
    bytes: 270_128,
    isComplete: true,
  });
});

test('finds the largest of thousands of parts, wherever they lie', async () => {
  const { store, kv } = await openMemoryKv();
  await store.setAll(
    range(3000).map((at) => ['ids', at]),
    bytes(1),
  );
  for (const at of [0, 1500, 2999]) await store.set(['ids', at, 'big'], bytes(1000 + at));
  const { stdout } = await kv('size ids --limit 3');
  expect(stdout.split('\n').map((line) => line.split(/ {2,}/, 2).join(' '))).toEqual([
    'KEYS ENTRIES',
    'ids/#2999/ 2',
    'ids/#1500/ 2',
    'ids/#0/ 2',
    '(2,997 others) 2,997',
    '(total) 3,003',
    '',
  ]);
});

/** Each list yields one entry, and then calls `fail` if there are more. */
async function breakLists(store: Store, fail: () => Error) {
  await store.setAll([['a'], ['b'], ['c']], bytes(7));
  const list = store.kv.list.bind(store.kv);
  vi.spyOn(store.kv, 'list').mockImplementation(async function* (selector) {
    let cursor = '';
    for await (const page of list({ ...selector, limit: 1 })) {
      const isLast = Buffer.compare(page.entries[0]?.key ?? Buffer.of(), encodeKey(['c'])) === 0;
      cursor = isLast ? '' : page.cursor;
      yield { ...page, cursor };
    }
    if (cursor !== '') throw fail();
  });
}

test('goes on after a node fails, and counts nothing twice', async () => {
  const { store, kv } = await openMemoryKv();
  await breakLists(store, () => callError('DEADLINE_EXCEEDED'));
  const { code, stdout } = await kv('size --json');
  expect([code, JSON.parse(stdout)]).toMatchObject([
    0,
    { entries: 3, bytes: 30, isComplete: true },
  ]);
});

test('says where it stopped, after a failure and after Ctrl-C', async () => {
  const { store, kv } = await openMemoryKv();
  const fail = vi.fn<() => Error>(() => callError('PERMISSION_DENIED'));
  await breakLists(store, fail);
  const failed = await kv('size');
  expect(failed).toMatchObject({ code: 5, stderr: expect.stringContaining('PERMISSION_DENIED') });
  expect(failed.stdout).toMatch(/\(so far\) +1 .*\nIncomplete: the keys after a were not counted/);

  const io = new FakeIo();
  fail.mockImplementation(() => {
    io.interrupt();
    return callError('DEADLINE_EXCEEDED');
  });
  const { code, stdout } = await kv('size --json', io);
  expect([code, JSON.parse(stdout)]).toMatchObject([130, { isComplete: false, lastKey: ['a'] }]);
});
