import { beforeEach, expect, test } from 'vitest';
import { asWallMs } from '../../../base/brand.ts';
import { codeOf } from '../../../base/errors.ts';
import { WatchResponse } from '../../../protos/gen/kv.ts';
import { LastMessage, WatchMessages } from '../../../rpc/codec/watch-codec.ts';
import { ChangesHub, WatchHub } from '../../../service/index.ts';
import { readKeys } from '../../../service/kv/read-keys.ts';
import { term } from '../../support/storage/driven-machine.ts';
import {
  creationOf,
  deleteUsers,
  IndexedUsers,
  key,
  rangeOf,
  setUser,
} from '../kv/indexed-users.ts';

let users: IndexedUsers;
let hub: WatchHub;
/** The owner of each watch's first key in each state, or the code that ended the watch. */
let events: unknown[];

beforeEach(async () => {
  users = await IndexedUsers.open();
  const { clock, gateway, machine } = users;
  hub = new WatchHub({
    clock,
    gateway,
    watchedKeys: machine.watchedKeys,
    catalog: () => machine.catalog,
  });
  events = [];
});

function watch(...keys: readonly Uint8Array[]) {
  const source = hub.watch(
    { database: 0, keys },
    {
      onNext: ({ entries }) => {
        events.push(entries[0]?.primaryKey ?? 'absent');
        source.pull();
      },
      onEnd: (error) => events.push(codeOf(error)),
    },
  );
  source.pull();
  return source;
}

async function takeEvents() {
  await users.clock.advance(20);
  return events.splice(0);
}

const user = (id: number) => key('users', id);

test('a watch follows its index key from owner to owner, and wakes for nothing else', async () => {
  const source = watch(key('email', 'a'));
  expect(await takeEvents()).toEqual(['absent']);
  const steps = [
    [[setUser(1, { email: 'a' })], [user(1)]],
    [[setUser(1, { email: 'a', age: 1 })], [user(1)]],
    [[setUser(2, { email: 'b' })], []],
    [[setUser(1, { email: 'b' }), setUser(2, { email: 'a' })], [user(2)]],
    [[setUser(1, { email: 'c' })], []],
    [[deleteUsers(2, 3)], ['absent']],
    [[setUser(2, { email: 'a' }, 100)], [user(2)]],
  ] as const;
  for (const [mutations, expected] of steps) {
    users.commit(...mutations);
    expect(await takeEvents()).toEqual(expected);
  }
  users.now += 100;
  users.apply(
    ...((await users.machine.sweeps.findExpiry(asWallMs(users.now), term))?.commands ?? []),
  );
  expect(await takeEvents()).toEqual(['absent']);
  source.close();
  expect(users.machine.watchedKeys.size).toBe(0);
});

test('of 10,000 watches, a write wakes one', async () => {
  users.fill(100);
  for (let id = 0; id < 10_000; id += 1) watch(key('email', id));
  expect(await takeEvents()).toHaveLength(10_000);
  users.commit(setUser(7, { email: 7, age: 1 }));
  expect(await takeEvents()).toEqual([user(7)]);
});

test('an open watch outlasts a build and a drop, while one that must read during the build ends alone', async () => {
  users.fill(2);
  watch(key('new', 0));
  watch(key('new', 0), user(1));
  await takeEvents();
  users.apply(creationOf('new'));
  expect(await takeEvents()).toEqual([]);
  watch(key('new', 0));
  users.fill(2);
  expect(await takeEvents()).toEqual(['INDEX_NOT_READY', 'INDEX_NOT_READY']);
  await users.build();
  expect(await takeEvents()).toEqual([user(0)]);
  users.apply({ kind: 'dropIndex', database: 0, name: 'new' });
  expect(await takeEvents()).toEqual(['absent']);
  users.commit(setUser(0, { city: 1 }), setUser(1, { city: 1 }));
  users.apply(creationOf('new', 'city'));
  await users.build();
  expect(await takeEvents()).toEqual(['INDEX_NOT_READY']);
});

test.each([true, false])('a message has the primary key on request: %s', (withPrimaryKey) => {
  users.fill(1);
  const keys = [key('email', 0)];
  const messages = new WatchMessages(keys, new LastMessage({ withPrimaryKey }));
  const { state } = WatchResponse.decode(
    messages.encode(readKeys(users.gateway.state, 0, keys)) ?? key(),
  );
  expect(Buffer.from(state?.entries[0]?.entry?.primaryKey ?? 'no entry')).toEqual(
    withPrimaryKey ? user(0) : key(),
  );
});

test('a change feed under the name is refused, even an open one, and a wider one shows stored entries', async () => {
  const { clock, gateway, machine } = users;
  const { watchedRanges } = machine;
  const feeds = new ChangesHub({
    clock,
    gateway,
    watchedRanges,
    changes: () => machine.changes,
    catalog: () => machine.catalog,
  });
  const follow = async (range: ReturnType<typeof rangeOf>) => {
    const { signal } = new AbortController();
    for await (const event of feeds.read({ range, since: undefined, isCaughtUp: true, signal })
      .events)
      if (event.kind === 'commits')
        events.push(...event.commits.map(({ changes }) => changes.length));
  };
  await expect(follow(rangeOf('email'))).rejects.toThrow('Index "email" has no change feed');
  const narrow = follow(rangeOf('new')).catch((error: unknown) => events.push(codeOf(error)));
  const wide = follow({ ...rangeOf('users'), start: key() });
  expect(await takeEvents()).toEqual([]);
  users.apply(creationOf('new'));
  expect(await takeEvents()).toEqual(['INVALID_REQUEST']);
  users.fill(2);
  expect(await takeEvents()).toEqual([2]);
  feeds.stop();
  await Promise.all([narrow, wide]);
});
