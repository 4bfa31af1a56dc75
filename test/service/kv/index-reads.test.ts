import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { scansAtOnceMax } from '../../../api/limits.ts';
import { decodeKey, encodeCursor } from '../../../api/model/index.ts';
import { decodeGetResponse, encodeGetRequest } from '../../../client/core/index.ts';
import { defaultAccess } from '../../../service/index.ts';
import { ScanScheduler } from '../../../service/kv/scan-scheduler.ts';
import type { ReadView } from '../../../storage/index.ts';
import {
  collect,
  makeHandler,
  pointRange,
  prefixRange,
  request,
} from '../../rpc/kvconnect/connect-client.ts';
import { decodeReadOutput, encodeRead } from '../../rpc/kvconnect/datapath-reference.ts';
import { bytesValue, setOf } from '../../support/storage/kv-fixture.ts';
import { openLevelDirectory } from '../../support/storage/level-directory.ts';
import { creationOf, deleteUsers, IndexedUsers, key, rangeOf, setUser } from './indexed-users.ts';
import { deadline } from './lease-holder.ts';

let users: IndexedUsers;
beforeEach(async () => {
  users = await IndexedUsers.open();
  users.commit(
    setUser(1, { email: 'c', tags: ['x', 'y'] }),
    setUser(2, { email: 'a', tags: ['x'] }, 100),
    setUser(3, { email: 'b' }),
  );
});

const prefix = key('email');
const notReady = { code: 'INDEX_NOT_READY' };

function idOf(entry?: { readonly primaryKey?: Uint8Array | undefined }) {
  const decoded = entry?.primaryKey && decodeKey(entry.primaryKey);
  return decoded?.kind === 'key' ? decoded.parts[1] : undefined;
}

async function ownerOf(...parts: Parameters<typeof key>) {
  const get = encodeGetRequest([key(...parts)], { withPrimaryKey: true });
  return idOf(decodeGetResponse(await users.service.get(get, deadline, defaultAccess)).entries[0]);
}

async function ownersOf(selector: Parameters<IndexedUsers['list']>[0]) {
  return (await users.list({ ...selector, withPrimaryKey: true })).map((entry) => idOf(entry));
}

async function scan(view: ReadView, name: string) {
  const open = view.scan(rangeOf(name));
  const entries = await open.next({ countMax: 5, bytesMax: Infinity });
  await open.close();
  return entries;
}

test('an index key has the value, versionstamp and expiry of its entry, and its primary key on request', async () => {
  const keys = [key('users', 2), key('email', 'a'), key('tag', 'x', 2)];
  const { entries } = await users.get(keys);
  expect(entries).toEqual(keys.map((read) => ({ ...entries[0], key: read })));
  expect(await users.list({ prefix, limit: 1, withExpiry: true })).toEqual([entries[1]]);
  expect(await ownerOf('email', 'a')).toBe(2);
  expect(await ownerOf('tag', 'x')).toBeUndefined();
  expect(await ownerOf('users', 2)).toBeUndefined();
});

test.each([
  [{ prefix }, [2, 3, 1]],
  [{ prefix, reverse: true, limit: 2 }, [1, 3]],
  [{ prefix, start: key('email', 'b'), keysOnly: true }, [3, 1]],
  [{ start: prefix, end: key('email', 'c') }, [2, 3]],
  [{ prefix, cursor: encodeCursor(key('email', 'b'), prefix) }, [1]],
  [{ prefix, cursor: encodeCursor(key('email', 'b'), prefix), reverse: true }, [2]],
  [{ prefix: key('tag') }, [1, 2, 1]],
  [{ prefix: key('tag', 'y') }, [1]],
  [{ start: key('email', 'a'), end: key('f') }, []],
])('selector %# lists its part of the index', async (selector, owners) => {
  expect(await ownersOf(selector)).toEqual(owners);
});

test('a wider list shows stored entries, and its cached page does not hide the index (Y-7, Y-9)', async () => {
  users.commit(setOf(['email\0', 1], bytesValue(1)));
  for (let round = 0; round < 2; round += 1) {
    expect(await users.list({ prefix: key() })).toHaveLength(4);
    expect(await users.list({ prefix })).toHaveLength(3);
    expect(await users.list({ prefix: key('email\0') })).toHaveLength(1);
  }
  users.commit(setUser(3, {}));
  expect(await users.list({ prefix })).toHaveLength(2);
});

test('an entry that expires or falls to a range deletion is absent at once (Y-5)', async () => {
  users.pass(100);
  expect([await ownerOf('email', 'a'), await ownersOf({ prefix })]).toEqual([undefined, [3, 1]]);
  users.commit(deleteUsers(0, 9));
  expect([await ownerOf('email', 'b'), await ownersOf({ prefix })]).toEqual([undefined, []]);
  users.commit(setUser(1, { email: 'c' }), setUser(4, { email: 'd' }));
  expect(await ownersOf({ prefix })).toEqual([1, 4]);
});

test('a read of a building or failed index fails, alone, and says why (Y-6)', async () => {
  users.apply(creationOf('new', 'tags[]'));
  users.hasLease = false;
  const reads = [ownerOf('new', 'y'), ownersOf({ prefix: key('new') }), ownerOf('email', 'a')];
  expect(await Promise.allSettled(reads)).toMatchObject([
    { reason: notReady },
    { reason: notReady },
    { value: 2 },
  ]);
  await users.build();
  await expect(ownerOf('new', 'y')).rejects.toThrow('The build of index "new" failed: two entries');
});

const keyOrNext = (start: Uint8Array) => ({ start, end: Buffer.of(0xff), limit: 1 });

test('KV Connect reads indexes, and gets a 400 for one that is not ready', async () => {
  const handler = makeHandler({ gateway: users.gateway, clock: users.clock });
  const read = async (...ranges: readonly object[]) =>
    await collect(handler(request('/v2/snapshot_read', encodeRead({ ranges }))));
  const keysOf = async (...ranges: readonly object[]) =>
    decodeReadOutput((await read(...ranges)).body).ranges.map(({ values }) =>
      values.map((entry) => entry.key),
    );
  const [a, b] = [key('email', 'a'), key('email', 'b')];
  expect(await keysOf(pointRange(a), prefixRange(['email'], 2))).toEqual([[a], [a, b]]);
  // The getMany of `@deno/kv`, in which a missing key needs a view.
  expect(await keysOf(keyOrNext(b), keyOrNext(key('zz')))).toEqual([[b], []]);
  expect(await keysOf(keyOrNext(key('email', 'aa')), keyOrNext(b))).toEqual([[], [b]]);
  users.apply(creationOf('new'));
  expect((await read(pointRange(key('new', 'a')))).status).toBe(400);
  expect((await read(prefixRange(['new'], 2))).status).toBe(400);
});

test('a view finds entries as of its own index, whatever is written and checkpointed later', async () => {
  await users.machine.checkpoint();
  const view = users.machine.openView();
  const before = await scan(view, 'email');
  expect(before).toHaveLength(3);
  users.commit(setUser(1, { email: 'z' }), { kind: 'delete', key: key('users', 3) });
  users.pass(100);
  users.apply({ kind: 'dropIndex', database: 0, name: 'email' });
  expect(await scan(view, 'email')).toEqual(before);
  await users.build();
  await users.machine.checkpoint();
  expect(await scan(view, 'email')).toEqual(before);
  expect(await view.verifyIndex({ database: 0, name: 'email', cursor: key() })).toMatchObject({
    entryCount: 3,
    faults: [],
  });
  view.close();
});

test('lists in a long run of dead pointers let a later list go first', async () => {
  users.fill(2100, 1);
  users.commit(setUser(2099, { email: 2099, tags: ['x'] }));
  users.pass(1);
  const view = new ScanScheduler(users.clock).wrap(users.machine.openView());
  const long = Array.from({ length: scansAtOnceMax }, async () => await scan(view, 'email'));
  expect(await Promise.race([...long, scan(view, 'tag').then(() => 'short')])).toBe('short');
  for (const entries of await Promise.all(long)) expect(entries).toHaveLength(1);
  view.close();
});

test('a list of keys with their details needs only the heads of large values', async () => {
  const path = await mkdtemp(join(tmpdir(), 'kvorum-index-'));
  users = await IndexedUsers.open(await openLevelDirectory(path));
  onTestFinished(async () => {
    await users.machine.close();
    await rm(path, { recursive: true });
  });
  await users.machine.checkpoint();
  users.commit(setUser(1, { email: 'a', note: 'x'.repeat(20_000) }, 100));
  await users.machine.checkpoint();
  expect(await users.list({ prefix: key('users'), keysOnly: true, withExpiry: true })).toHaveLength(
    1,
  );
  expect(await ownersOf({ prefix, keysOnly: true })).toEqual([1]);
});

describe('under a read lease (Y-9)', () => {
  test('a get that finds an entry waits only for that one, and no read for other prefixes', async () => {
    users.propose(setOf(['other'], bytesValue(1)));
    expect([await ownerOf('email', 'z'), await ownersOf({ prefix })]).toEqual([
      undefined,
      [2, 3, 1],
    ]);
    users.propose(setUser(1, { email: 'z' }));
    expect(await ownerOf('email', 'a')).toBe(2);
    expect(users.waits).toEqual([]);
  });

  describe.each([
    ['get', async (name: string, email: string) => await ownerOf(name, email)],
    [
      'list',
      async (name: string, email: string) =>
        (await ownersOf({ start: key(name, email), end: key(name, `${email}!`), limit: 1 }))[0],
    ],
  ])('a %s waits for', (_, read) => {
    test('a new owner, a move and a range deletion', async () => {
      users.propose(setUser(4, { email: 'z' }));
      expect(await read('email', 'z')).toBe(4);
      users.propose(setUser(4, {}), setUser(5, { email: 'z' }));
      expect(await read('email', 'z')).toBe(5);
      users.propose(deleteUsers(5, 6));
      expect(await read('email', 'z')).toBeUndefined();
    });

    test('an entry at whose time the owner has expired', async () => {
      users.now += 100;
      users.propose(setOf(['other'], bytesValue(1)));
      expect(await read('email', 'a')).toBeUndefined();
    });

    test('a creation, the last step of a build, and a drop', async () => {
      users.append(creationOf('new'));
      let outcome = await read('new', 'b').catch((error: unknown) => error);
      do {
        expect(outcome).toMatchObject(notReady);
        for (const step of await users.findStep()) users.append(step);
        outcome = await read('new', 'b').catch((error: unknown) => error);
        expect(users.unapplied).toEqual([]);
      } while (users.machine.sweeps.unfinishedIndexCount > 0);
      expect(outcome).toBe(3);
      users.append({ kind: 'dropIndex', database: 0, name: 'new' });
      expect(await read('new', 'b')).toBeUndefined();
    });
  });
});
