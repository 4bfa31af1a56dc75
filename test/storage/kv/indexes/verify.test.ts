import { serialize } from 'node:v8';
import { beforeEach, expect, test } from 'vitest';
import { encodeRecord, textOfBytes, userDataPrefix } from '../../../../storage/index.ts';
import type { EngineWrite, VerifiedPage } from '../../../../storage/index.ts';
import { CheckedEngine } from '../../../../storage/kv/checked-engine.ts';
import { metaAppliedKey } from '../../../../storage/kv/model/keyspace.ts';
import {
  creationOf,
  deleteUsers,
  IndexedUsers,
  key,
  setUser,
} from '../../../service/kv/indexed-users.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';

let directory: MemoryDirectory;
let users: IndexedUsers;
beforeEach(async () => {
  directory = new MemoryDirectory();
  users = await IndexedUsers.open(directory);
});

async function pageAt(cursor: Uint8Array, name = 'email') {
  const view = users.machine.openView();
  return await view.verifyIndex({ database: 0, name, cursor }).finally(() => view.close());
}

/** `during` runs while each page is in progress. */
async function verify(during?: (page: number) => void) {
  const pages: VerifiedPage[] = [];
  for (
    let cursor: Uint8Array | undefined = key();
    cursor !== undefined;
    cursor = pages.at(-1)?.cursor
  ) {
    const page = pageAt(cursor);
    during?.(pages.length);
    pages.push(await page);
  }
  return { pages, faults: pages.flatMap(({ faults }) => faults) };
}

/** Changes records behind the state machine's back, with valid checksums. */
async function tamper(writes: readonly EngineWrite[]) {
  await users.machine.close();
  directory = directory.reopen();
  await new CheckedEngine(directory.engine, metaAppliedKey).write(writes);
  users = await IndexedUsers.open(directory);
}

const pointerOf = (email: number) =>
  `${users.machine.indexOfKey(0, key('email'))?.pointers.start}${textOfBytes(key(email))}`;
const entryOf = (id: number) => userDataPrefix(0) + textOfBytes(key('users', id));
const recordOf = (bytes: Uint8Array) => encodeRecord({ bytes, encoding: 'v8' }, '0'.repeat(20));
const fault = (kind: string, id: number, ...email: readonly number[]) => ({
  kind,
  key: key('email', ...email),
  primaryKey: key('users', id),
});

test('every kind of fault is found, with its keys', async () => {
  users.fill(5);
  await tamper([
    { kind: 'delete', key: pointerOf(0) },
    { kind: 'delete', key: entryOf(1) },
    { kind: 'put', key: pointerOf(2), value: textOfBytes(key('users', 3)) },
    { kind: 'put', key: entryOf(8), value: recordOf(serialize({ email: 4 })) },
    { kind: 'put', key: entryOf(9), value: recordOf(Uint8Array.of(0xff, 0x0f, 0x6f)) },
  ]);
  expect((await verify()).faults).toEqual([
    fault('missing', 0, 0),
    fault('missing', 2, 2),
    fault('duplicate', 8, 4),
    fault('unreadable', 9),
    fault('stale', 1, 1),
    fault('stale', 3, 2),
  ]);
});

test('expired and hidden entries are no faults, nor is a value that was taken over from one', async () => {
  users.fill(5, 1);
  users.commit(setUser(0, { email: 0 }), setUser(5, {}));
  users.pass(1);
  users.commit(deleteUsers(0, 1), setUser(6, { email: 1, note: 'x'.repeat(3000) }));
  expect((await verify()).pages).toEqual([{ entryCount: 2, indexEntryCount: 1, faults: [] }]);
});

const shift = (by: number) =>
  Array.from({ length: 12 }, (_, id) => setUser(10 * id, { email: id + 1000 * by }));

test('concurrent writes cause no false report, and hide no fault', async () => {
  const note = 'x'.repeat(60_000);
  for (let id = 0; id < 160; id += 1) users.commit(setUser(id, { email: id, note }));
  await tamper([{ kind: 'delete', key: pointerOf(159) }]);
  const { pages, faults } = await verify((page) => users.commit(...shift(page + 1)));
  expect(pages.length).toBeGreaterThan(2);
  expect(pages.reduce((sum, { entryCount }) => sum + entryCount, 0)).toBe(160);
  expect(faults).toEqual([fault('missing', 159, 159)]);
});

test('a page ends early once a checkpoint has passed its view', async () => {
  users.fill(100);
  const view = users.machine.openView();
  await users.machine.checkpoint();
  const first = await view.verifyIndex({ database: 0, name: 'email', cursor: key() });
  view.close();
  const rest = await pageAt(first.cursor ?? key());
  expect([first.entryCount, rest.entryCount, rest.indexEntryCount]).toEqual([16, 84, 100]);
});

test('a page has few faults, and its cursor serves only the same index', async () => {
  users.fill(150);
  await tamper(Array.from({ length: 150 }, (_, id) => ({ kind: 'delete', key: entryOf(id) })));
  const { pages } = await verify();
  expect(pages.map(({ faults }) => faults.length)).toEqual([100, 50]);
  const cursor = pages[0]?.cursor ?? key();
  const outside = Buffer.concat([cursor.subarray(0, 4), Buffer.from('m')]);
  await expect(pageAt(outside)).rejects.toThrow('The cursor does not belong');
  await expect(pageAt(cursor, 'tag')).rejects.toThrow('The cursor does not belong');
  await expect(pageAt(key(), 'new')).rejects.toMatchObject({ code: 'INDEX_NOT_FOUND' });
  users.apply(creationOf('new'));
  await expect(pageAt(key(), 'new')).rejects.toMatchObject({ code: 'INDEX_NOT_READY' });
});

test('a page that is late ends after one record, and the next goes on there', async () => {
  users.fill(5);
  const view = users.machine.openView();
  const request = { database: 0, name: 'email', cursor: key(), isLate: () => true };
  const { entryCount, cursor = key() } = await view
    .verifyIndex(request)
    .finally(() => view.close());
  expect([entryCount, (await pageAt(cursor)).entryCount]).toEqual([1, 4]);
});
