/** Index reads and watches when all data changes at once, so that the same names mean other indexes, or none. */
import { expect, onTestFinished, test } from 'vitest';
import { codeOf } from '../../../base/errors.ts';
import { ListHub, WatchHub } from '../../../service/index.ts';
import { decodeRecord } from '../../../storage/index.ts';
import { temporaryDirectory } from '../../storage/backup/samples.ts';
import { atomic, bytesValue, setOf } from '../../support/storage/kv-fixture.ts';
import { openLevelDirectory } from '../../support/storage/level-directory.ts';
import { metaOf, readAll, receive } from '../../support/storage/machine-snapshots.ts';
import { creationOf, IndexedUsers, key, rangeOf, setUser } from './indexed-users.ts';

const names = ['email', 'tag', 'plain'];
const copyId = '11111111-1111-4111-8111-111111111111';
const keptId = '22222222-2222-4222-8222-222222222222';

async function fillOther(users: IndexedUsers, database: number) {
  const mutations = [setUser(2, { login: 'a' }), setUser(3, { email: 'a' })];
  users.apply(
    creationOf('email', 'login', true, database),
    creationOf('plain', 'email', true, database),
    atomic({ database, mutations }),
  );
  await users.build();
}

async function installSnapshot({ machine }: IndexedUsers) {
  const sender = await IndexedUsers.open();
  for (const name of names) sender.apply({ kind: 'dropIndex', database: 0, name });
  await fillOther(sender, 0);
  const meta = metaOf(sender.machine);
  const sink = await machine.receiveSnapshot(meta);
  await receive(sink, await readAll(sender.machine.openSnapshot(meta)));
  await sink.install();
}

/** Leaves the replacement unapplied: a read under the lease must wait for it. */
async function replaceDatabase(users: IndexedUsers) {
  users.apply({ kind: 'createDatabase', id: copyId, name: 'copy' });
  await fillOther(users, 1);
  users.append({ kind: 'replaceDatabase', id: '', copyId, keptId, keptName: 'kept' });
}

test.each([
  ['a snapshot', installSnapshot],
  ['a replacement', replaceDatabase],
])('gets, lists, open watches and live lists follow %s', async (_, swap) => {
  const users = await IndexedUsers.open(await openLevelDirectory(temporaryDirectory()));
  const { clock, gateway, machine } = users;
  onTestFinished(async () => await machine.close());
  users.commit(setUser(1, { email: 'a', tags: ['a'] }), setOf(['plain', 'a'], bytesValue(1)));
  const keys = [key('email', 'a'), key('tag', 'a', 1), key('plain', 'a')];
  const { watchedKeys, watchedPages } = machine;
  const hub = new WatchHub({ clock, gateway, watchedKeys, catalog: () => machine.catalog });
  const lists = new ListHub({
    clock,
    gateway,
    watchedPages,
    watches: hub,
    catalog: () => machine.catalog,
  });
  const listed: unknown[] = [];
  for (const [at, name] of names.entries()) {
    const source = lists.watch(
      { query: { ...rangeOf(name), limit: 1 } },
      {
        onNext: (page) => {
          if (page !== 'building')
            listed[at] = page.entries.map(({ record }) => hexOf(decodeRecord(record))).join();
          source.pull();
        },
        onEnd: (error) => (listed[at] = codeOf(error)),
      },
    );
    source.pull();
  }
  const watched: unknown[] = [];
  for (const [at, each] of keys.entries()) {
    const source = hub.watch(
      { database: 0, keys: [each] },
      {
        onNext: ({ entries }) => {
          watched[at] = hexOf(entries[0]);
          source.pull();
        },
        onEnd: (error) => (watched[at] = codeOf(error)),
      },
    );
    source.pull();
  }
  const expectOwners = async (...owners: Uint8Array[]) => {
    const found = (await users.get(keys)).entries.map(hexOf);
    expect(found).toEqual((await users.get(owners)).entries.map(hexOf));
    for (const [at, name] of names.entries())
      expect((await users.list({ prefix: key(name) })).map(hexOf).join()).toBe(found[at]);
    hub.onApplied();
    lists.onApplied();
    await clock.advance(20);
    expect(watched).toEqual(found);
    await expect.poll(() => clock.advance(20).then(() => listed), { interval: 1 }).toEqual(found);
    return found.filter(Boolean).length;
  };

  expect(await expectOwners(key('users', 1), key('users', 1), key('plain', 'a'))).toBe(3);
  await swap(users);
  expect(await expectOwners(key('users', 2), key('none'), key('users', 3))).toBe(2);
  // These leave the pointers alone, so only a watch that knows its new owner wakes.
  users.commit(setUser(2, { login: 'a', age: 1 }), setUser(3, { email: 'a', age: 1 }));
  expect(await expectOwners(key('users', 2), key('none'), key('users', 3))).toBe(2);
  users.commit(setUser(2, {}), setUser(3, {}), setUser(4, { login: 'a' }));
  expect(await expectOwners(key('users', 4), key('none'), key('none'))).toBe(1);
});

function hexOf(entry?: { readonly value?: { readonly bytes: Uint8Array } | undefined }) {
  return Buffer.from(entry?.value?.bytes ?? []).toString('hex');
}
