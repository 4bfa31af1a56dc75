import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { decodeListResponse, encodeListRequest } from '../../../client/core/index.ts';
import type { ListSelector } from '../../../client/core/index.ts';
import { bytesOfMessage } from '../../../rpc/grpc/stream-writer.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { headBytes } from '../../../storage/engine/value-log/value-head.ts';
import { openLevelDirectory } from '../../support/storage/level-directory.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';
import { deleteUsers, IndexedUsers, key, setUser } from './indexed-users.ts';
import { deadline } from './lease-holder.ts';
import { defaultAccess } from '../../../service/index.ts';

class CountingDisk extends NodeDisk {
  valueBytesRead = 0;

  override async open(path: string, options: { readonly create: boolean }) {
    const file = await super.open(path, options);
    const readSync = file.readSync.bind(file);
    file.readSync = (position, length) => {
      if (path.endsWith('.values')) this.valueBytesRead += length;
      return readSync(position, length);
    };
    return file;
  }
}

async function count({ service }: IndexedUsers, selector: ListSelector) {
  const request = encodeListRequest({ ...selector, countOnly: true });
  let sum = 0;
  for await (const message of service.list(request, deadline, {
    ...defaultAccess,
    database: 0,
    isReadOnly: true,
  })) {
    const page = decodeListResponse(bytesOfMessage(message));
    expect(page.entries).toEqual([]);
    sum += page.count ?? Number.NaN;
  }
  return sum;
}

const noteLengths = [2048, 4096, 8000, 60_000];

async function openWithLargeValues() {
  const path = await mkdtemp(join(tmpdir(), 'kvorum-count-'));
  const disk = new CountingDisk();
  const users = await IndexedUsers.open(await openLevelDirectory(path, false, disk));
  onTestFinished(async () => {
    await users.machine.close();
    await rm(path, { recursive: true });
  });
  await users.machine.checkpoint();
  const setAll = async (ttlMs?: number) => {
    for (const [id, length] of noteLengths.entries())
      users.commit(setUser(id, { email: id, note: 'x'.repeat(length) }, ttlMs));
    await users.machine.checkpoint();
    disk.valueBytesRead = 0;
  };
  await setAll();
  return { users, disk, setAll };
}

describe.each(['users', 'email'])('large values under %s', (name) => {
  const prefix = key(name);

  test('a count reads nothing of them, or only their heads if they may have expired', async () => {
    const { users, disk, setAll } = await openWithLargeValues();
    expect([await count(users, { prefix }), disk.valueBytesRead]).toEqual([4, 0]);
    expect(await count(users, { prefix, limit: 3, reverse: true })).toBe(3);
    await setAll(100);
    expect(await count(users, { prefix })).toBe(4);
    users.pass(100);
    expect(await count(users, { prefix })).toBe(0);
    expect(disk.valueBytesRead).toBeLessThanOrEqual(8 * headBytes);
  });

  test('a count that skips spans reads only the heads of deleted ones', async () => {
    const { users, disk } = await openWithLargeValues();
    users.commit(...Array.from({ length: 300 }, (_, id) => setUser(10 + id, { email: 10 + id })));
    users.commit(deleteUsers(0, 4));
    expect(await count(users, { prefix })).toBe(300);
    expect(disk.valueBytesRead).toBeLessThanOrEqual(8 * headBytes);
  });

  test('a list of keys reads only their heads, and a list only those that it returns', async () => {
    const { users, disk } = await openWithLargeValues();
    // The lease holder must then scan the list once more, to learn how far it reaches.
    users.propose(setUser(9, { email: 9 }));
    expect(await users.list({ prefix, keysOnly: true, limit: 4 })).toHaveLength(4);
    expect(disk.valueBytesRead).toBeLessThanOrEqual(8 * headBytes);
    disk.valueBytesRead = 0;
    expect(await users.list({ prefix, limit: 1 })).toHaveLength(1);
    expect(disk.valueBytesRead).toBeGreaterThan(2048);
    expect(disk.valueBytesRead).toBeLessThan(4096);
  });
});

test('a count that scans an index looks up only the entries that may be gone (Y-5)', async () => {
  const directory = new MemoryDirectory();
  const users = await IndexedUsers.open(directory);
  const lookups = vi.spyOn(directory.engine, 'get');
  const countAndLookups = async () => {
    await users.machine.checkpoint();
    lookups.mockClear();
    return [await count(users, { prefix: key('email'), reverse: true }), lookups.mock.calls.length];
  };
  users.fill(1500);
  expect(await countAndLookups()).toEqual([1500, 0]);

  users.commit(deleteUsers(10, 20));
  users.commit(setUser(11, { email: 11 }), setUser(13, { email: 13 }));
  expect(await countAndLookups()).toEqual([1492, 3]);

  users.commit(setUser(100, { email: 100 }, 100), setUser(101, { email: 101 }, 101));
  users.pass(100);
  // The first 1,000 live entries, the expired entry 100, and 11 to 13 under the tombstone.
  expect(await countAndLookups()).toEqual([1491, 1004]);
});

test('a count is exact when more keys are due than it keeps in memory', async () => {
  const users = await IndexedUsers.open();
  users.fill(1100);
  const others = Array.from({ length: 200 }, (_, id) => key('other', 'x'.repeat(2000), id));
  users.commit(...others.map((other) => Object.assign(setUser(0, {}, 50), { key: other })));
  users.commit(setUser(1099, { email: 1099 }, 100));
  users.pass(100);
  expect(await count(users, { prefix: key('email') })).toBe(1099);
});
