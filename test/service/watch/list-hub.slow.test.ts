import { beforeEach, expect, test, vi } from 'vitest';
import { limits, PermissionDeniedError } from '../../../api/index.ts';
import { decodeKey } from '../../../api/model/index.ts';
import { asWallMs } from '../../../base/brand.ts';
import { codeOf } from '../../../base/errors.ts';
import { ListHub, WatchHub, type ListQuery, type LivePage } from '../../../service/index.ts';
import type { LiveListParams } from '../../../service/ports/lists.ts';
import { readPage } from '../../../service/watch/read-page.ts';
import { chance, pick, streamOf } from '../../../verify/sim/seeded-random.ts';
import { term } from '../../support/storage/driven-machine.ts';
import { creationOf, deleteUsers, IndexedUsers } from '../kv/indexed-users.ts';
import { key, rangeOf, setUser } from '../kv/indexed-users.ts';

let users: IndexedUsers;
let watches: WatchHub;
let hub: ListHub;

beforeEach(async () => {
  users = await IndexedUsers.open();
  const { clock, gateway, machine } = users;
  const { watchedKeys, watchedPages } = machine;
  const deps = { clock, gateway, watchedKeys, watchedPages, catalog: () => machine.catalog };
  watches = new WatchHub(deps);
  hub = new ListHub({ ...deps, watches });
});

function open(name: string, range: Partial<ListQuery> = {}, params: Partial<LiveListParams> = {}) {
  const query = { ...rangeOf(name), limit: Infinity, ...range };
  const pages: LivePage[] = [];
  /** The last key parts of each page, or the code that ended the list. */
  const events: unknown[] = [];
  const source = hub.watch(
    { query, ...params },
    {
      onNext: (update) => {
        if (update !== 'building') pages.push(update);
        events.push(update === 'building' ? update : update.entries.map(lastPartOf));
        if (list.isSlow) list.isWaiting = true;
        else source.pull();
      },
      onEnd: (error) => events.push(error === undefined ? 'stopped' : codeOf(error)),
    },
  );
  const resume = (): void => {
    if (list.isWaiting) source.pull();
    list.isSlow = list.isWaiting = false;
  };
  const list = { query, pages, events, source, resume, isSlow: false, isWaiting: false };
  source.pull();
  return list;
}

function lastPartOf(entry: { readonly key: string }): unknown {
  const decoded = decodeKey(Buffer.from(entry.key, 'latin1'));
  return decoded.kind === 'key' ? decoded.parts.at(-1) : undefined;
}

async function settle(ms = 2 * limits.liveListPauseMsMax): Promise<void> {
  hub.onApplied();
  await users.clock.advance(ms);
}

async function sweep(): Promise<void> {
  const found = await users.machine.sweeps.findExpiry(asWallMs(users.now), term);
  users.apply(...(found?.commands ?? []));
}

/** Runs `write` once each view is open, before its scan. */
function duringScans(write: () => void) {
  const { state } = users.gateway;
  const view = state.view.bind(state);
  return vi.spyOn(state, 'view').mockImplementation(() => {
    queueMicrotask(write);
    return view();
  });
}

test.each([1, 2, 3])('every list reaches the right page after any write: seed %i', async (seed) => {
  const random = streamOf(seed, 'lists');
  const id = (): number => Math.floor(8 * random.next());
  const write = (): void => {
    const at = id();
    const user = { email: pick(random, [at, at, id()]), tags: [at % 3, id()].slice(id() % 3) };
    const set = setUser(at, user, chance(random, 0.3) ? 100 : undefined);
    const remove = { kind: 'delete', key: set.key } as const;
    users.now += 20;
    users.commit(pick(random, [set, set, set, set, remove, deleteUsers(at, at + 2)]));
  };
  let racingCount = 0;
  duringScans(() => {
    if (chance(random, 0.3) && racingCount-- > 0) write();
  });
  const openAny = (name: string) =>
    open(name, {
      reverse: chance(random, 0.5),
      limit: pick(random, [1, 2, Infinity]),
      ...(chance(random, 0.3) && { start: key(name, 1), end: key(name, 5) }),
    });
  const names = ['users', 'email', 'tag'];
  const lists = [...names, ...names, ...names, ...names].map(openAny);
  for (let step = 0; step < 60; step += 1) {
    racingCount = pick(random, [0, 1, 2]);
    for (const list of lists) list.isSlow = chance(random, 0.2);
    lists.shift()?.source.close();
    lists.push(open('', pick(random, lists).query), openAny(pick(random, names)));
    lists.shift()?.source.close();
    do {
      write();
      await settle(pick(random, [0, 5]));
    } while (chance(random, 0.4));
    racingCount = 0;
    if (chance(random, 0.3))
      users.apply(...((await users.machine.sweeps.findReclaim(term))?.commands ?? []));
    await sweep();
    for (const list of lists) list.resume();
    await settle();
    for (const { query, pages } of lists) {
      const [last, before] = pages.toReversed();
      expect(last?.entries).toEqual((await readPage(users.gateway.state, query)).entries);
      expect(last?.entries).not.toEqual(before?.entries);
      expect(last?.appliedIndex).toBeGreaterThan(before?.appliedIndex ?? 0);
    }
  }
  for (const { source } of lists) source.close();
  expect([hub.listCount, watches.watchCountOf(0), users.machine.watchedPages.size]).toEqual([
    0, 0, 0,
  ]);
});

test('equal lists share a read, each reader pays, and writes beyond the page cost nothing', async () => {
  users.fill(5);
  for (const user of ['ada', 'bob']) open('email', { limit: 2 }, { user });
  await settle();
  const views = vi.spyOn(users.gateway.state, 'view');
  const charges = vi.spyOn(users.gateway.reads, 'add');
  users.commit(setUser(2, { email: 2 }), deleteUsers(3, 9));
  await settle();
  expect(views).not.toHaveBeenCalled();
  users.commit(setUser(1, { email: 1, age: 1 }));
  await settle(0);
  expect(views).toHaveBeenCalledOnce();
  const charged = charges.mock.calls.map(([{ database, user }, count]) => [database, count, user]);
  expect(charged.map(String).toSorted()).toEqual(['0,2,ada', '0,2,bob']);
});

test("a user's many busy lists are paced, and hardly slow another user's", async () => {
  const many = Array.from({ length: 50 }, (_, at) =>
    open('users', { limit: at + 1 }, { user: 'ada' }),
  );
  const one = open('users', {}, { user: 'bob' });
  for (let step = 0; step < 30; step += 1) {
    users.fill(1);
    await settle(5);
  }
  expect(one.pages).toHaveLength(30);
  expect(many.flatMap(({ pages }) => pages).length).toBeLessThan(50 * 6);
  await settle();
  for (const { pages } of many) expect(pages.at(-1)).toEqual(one.pages.at(-1));
});

test("an expiry that a new list's read finds reaches the equal lists too", async () => {
  users.fill(1, 100);
  const old = open('users');
  await settle();
  users.pass(100);
  open('users');
  await settle();
  expect(old.events).toEqual([[0], []]);
});

test("a user's copies of a list slow neither the backend nor another user", async () => {
  for (let count = 0; count < 200; count += 1) open('users', {}, { user: 'ada' });
  const others = [open('users'), open('users', {}, { user: 'bob' })];
  for (let step = 0; step < 10; step += 1) {
    users.fill(1);
    await settle(10);
  }
  for (const { pages } of others) expect(pages).toHaveLength(10);
});

test("a user waits for the whole cost of the user's lists, and passes the wait to nobody", async () => {
  const lists = Array.from({ length: 150 }, (_, at) =>
    open('users', { limit: 200 + at }, { user: 'ada' }),
  );
  await settle();
  users.fill(200);
  await settle(0);
  users.commit(deleteUsers(0, 200));
  await settle(limits.liveListPauseMsMax + 1);
  const last = lists.at(-1);
  expect(last?.pages).toHaveLength(2);
  const bob = open('users', last?.query, { user: 'bob' });
  await settle(10);
  users.fill(1);
  await settle(10);
  expect(bob.events).toEqual([[], [0]]);
});

test('a first page overtakes the updates that wait', async () => {
  for (let limit = 1; limit <= 50; limit += 1) open('users', { limit });
  await settle();
  let readsBefore = Infinity;
  const checkRange = (): void => void (readsBefore = views.mock.calls.length);
  const views = duringScans(() => {
    if (hub.listCount === 50)
      for (const limit of [25, 51]) open('users', { limit }, { checkRange });
  });
  users.fill(1);
  await settle();
  expect(views).toHaveBeenCalledTimes(51);
  expect(readsBefore).toBeLessThan(8);
});

test('a user over the rate of reads waits alone, and then gets the latest page', async () => {
  const [ada, bob] = [open('users', {}, { user: 'ada' }), open('users', {}, { user: 'bob' })];
  await settle();
  const delay = vi.spyOn(users.gateway.reads, 'streamDelayMs');
  delay.mockImplementation((_, user) => (user === 'ada' ? 1000 : 0));
  for (const count of [1, 2]) {
    users.fill(count);
    await settle();
  }
  delay.mockRestore();
  await settle();
  expect(ada.events).toEqual([[], [0, 1]]);
  expect(bob.events).toEqual([[], [0], [0, 1]]);
});

test("lists and watches use one share, and a user cannot take the others'", () => {
  expect(() => {
    for (let count = 0; count < limits.watchesMax; count += 1) watches.reserve(0, [], 'ada');
  }).toThrow('this user is at its share');
  expect(() => open('users', {}, { user: 'ada' })).toThrow('this user is at its share');
  open('users', {}, { user: 'bob' });
  open('users');
  expect(hub.listCount).toBe(2);
});

test('a list waits for a build, empties with a drop, follows a new definition, and ends with a failed build', async () => {
  users.commit(setUser(0, { email: 'a', age: 7, city: 1 }), setUser(1, { city: 1 }));
  const early = open('new');
  await settle();
  users.apply(creationOf('new'));
  const late = open('new', { limit: 5 });
  await settle();
  for (const field of ['age', 'city', 'email']) {
    await users.build();
    await settle();
    users.apply({ kind: 'dropIndex', database: 0, name: 'new' });
    await settle();
    users.apply(creationOf('new', field));
  }
  const rest = [['a'], [], [7], [], 'INDEX_NOT_READY'];
  expect(early.events).toEqual([[], ...rest]);
  expect(late.events).toEqual(['building', ...rest]);
});

test('a list that loses its right to the range ends alone, without the page', async () => {
  const checkRange = vi.fn<() => void>();
  const [denied, other] = [open('users', {}, { checkRange }), open('users')];
  await settle();
  checkRange.mockImplementation(() => {
    throw new PermissionDeniedError('no');
  });
  users.fill(1);
  await settle();
  hub.stop();
  expect(denied.events).toEqual([[], 'PERMISSION_DENIED']);
  expect(other.events).toEqual([[], [0], 'stopped']);
});

test.each([
  ['entries', limits.livePageEntriesMax + 1, 0],
  ['bytes', 36, 60_000],
])('a page with too many %s ends the list', async (_, count, length) => {
  const [whole, limited] = [open('users'), open('users', { limit: 1 })];
  await settle();
  for (let id = 0; id < count; id += 1) users.commit(setUser(id, { text: 'x'.repeat(length) }));
  await settle();
  expect(whole.events).toEqual([[], 'ANSWER_TOO_LARGE']);
  expect(limited.events).toEqual([[], [0]]);
});
