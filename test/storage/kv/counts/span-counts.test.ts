/** Counts that skip known spans (D-11), compared with scans of the same view. */
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { countOfListed } from '../../../../storage/index.ts';
import { SpanCounts } from '../../../../storage/kv/counts/span-counts.ts';
import {
  creationOf,
  deleteUsers,
  IndexedUsers,
  key,
  rangeOf,
  setUser,
} from '../../../service/kv/indexed-users.ts';
import { term } from '../../../support/storage/driven-machine.ts';
import { atomic } from '../../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';

const between = (name, from, to) => ({
  ...rangeOf(name),
  start: key(name, from),
  end: key(name, to),
});

/** Yields after each page, so that the caller can change the state. Returns the count, and the entries that were read. */
async function* countInSteps(view, range, pageSize = 500) {
  const { limit = Infinity } = range;
  const listing = view.scan(range);
  const scan = view.scan({ ...range, countOnly: true });
  try {
    const listed = await listing.next({ countMax: limit, bytesMax: Infinity });
    let [count, read] = [0, 0];
    while (count < limit) {
      const countMax = Math.min(pageSize, limit - count);
      const page = await scan.next({ countMax, bytesMax: Infinity });
      if (page.length === 0) break;
      count += countOfListed(page);
      read += page.length;
      // The last key of such a page becomes a cursor.
      const hasCursor = page.length === pageSize || count === limit;
      expect(hasCursor && page.at(-1).key).toBe(hasCursor && listed[count - 1]?.key);
      yield;
    }
    expect(count).toBe(listed.length);
    return { count, read };
  } finally {
    await Promise.all([scan.close(), listing.close()]);
    view.close();
  }
}

async function finish(steps) {
  for (;;) {
    const { done, value } = await steps.next();
    if (done) return value;
  }
}

const set = (user, field) => setUser(user, { email: field, tags: [field] });
const countNow = (users, range) => finish(countInSteps(users.machine.openView(), range));

const userCount = 30;
const id = fc.nat(userCount + 5);
const ttl = fc.option(fc.integer({ min: 1, max: 30 }), { nil: undefined, freq: 2 });
const mutation = fc.oneof(
  fc
    .tuple(id, id, fc.array(id, { maxLength: 2 }), ttl)
    .map(([user, email, tags, ms]) => setUser(user, { email, tags }, ms)),
  fc.tuple(id, id, ttl).map(([user, tag, ms]) => setUser(user, { email: user, tags: [tag] }, ms)),
  fc
    .tuple(id, ttl)
    .map(([user, ms]) => setUser(user, { email: user, tags: [1], note: 'x'.repeat(3000) }, ms)),
  id.map((user) => ({ kind: 'delete', key: key('users', user) })),
);
const names = ['users', 'email', 'tag'];
const anyRange = fc
  .tuple(fc.constantFrom(...names), fc.nat(12), fc.nat(40), fc.constantFrom(9, 20, Infinity))
  .map(([name, from, length, limit]) => ({ ...between(name, from, from + length), limit }));
const step = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      mutations: fc.array(mutation, { minLength: 1, maxLength: 4 }),
      areSeparate: fc.boolean(),
    }),
  },
  { weight: 1, arbitrary: id.map((from) => ({ mutations: [deleteUsers(from, from + 4)] })) },
  { weight: 4, arbitrary: fc.record({ range: anyRange, pages: fc.nat(8) }) },
  {
    weight: 8,
    arbitrary: fc
      .constantFrom('read', 'cancel', 'pass', 'sweep', 'checkpoint', 'disk', 'rebuild', 'compare')
      .map((action) => ({ action })),
  },
);

test('a count equals a scan through writes, expiry, range deletion and eviction', async () => {
  const steps = fc.array(step, { minLength: 20, maxLength: 60, size: 'max' });
  const property = fc.property(steps, fc.boolean(), async (all, isTight) => {
    const directory = new MemoryDirectory();
    const options = { spanRecords: 2, cacheBytesMax: isTight ? 12_000 : 1e6, reclaimKeysMax: 2 };
    const users = await IndexedUsers.open(directory, options);
    const { machine } = users;
    let isDiskFast = true;
    directory.engine.mayBlock = () => isDiskFast;
    for (let user = 0; user < userCount; user++)
      users.commit(setUser(user, { email: user, tags: [user] }));
    const open = [];
    const actions = {
      read: () => Promise.all(open.map((count) => count.next())),
      cancel: () => open.shift()?.return(),
      pass: () => users.pass(10),
      checkpoint: () => machine.checkpoint(),
      disk: () => (isDiskFast = !isDiskFast),
      sweep: async () => {
        users.apply(...((await machine.sweeps.findExpiry(users.now, term))?.commands ?? []));
        users.apply(...((await machine.sweeps.findReclaim(term))?.commands ?? []));
      },
      rebuild: async () => {
        users.apply({ kind: 'dropIndex', database: 0, name: 'tag' });
        users.apply(creationOf('tag', 'tags[]', false));
        await users.build();
      },
      compare: async () => {
        for (const name of names) await countNow(users, rangeOf(name));
      },
    };
    for (const { mutations, areSeparate, range, pages, action } of all) {
      if (mutations) users.apply({ ...atomic({ mutations }), ...(areSeparate && { areSeparate }) });
      else if (action) await actions[action]();
      else {
        // Without a page, the count begins later, in a view that is old by then.
        open.push(countInSteps(machine.openView(), range, 3));
        for (let page = 0; page < pages; page++) await open.at(-1).next();
      }
    }
    for (const count of open) await finish(count);
    await actions.compare();
  });
  await expect(fc.assert(property, { seed: 11, numRuns: 80 })).resolves.toBeUndefined();
});

describe.each(['users', 'email'])('under %s', (name) => {
  async function openCounted(directory = new MemoryDirectory()) {
    const users = await IndexedUsers.open(directory, { spanRecords: 10 });
    users.fill(300);
    await users.machine.checkpoint();
    expect(await countNow(users, rangeOf(name))).toEqual({ count: 300, read: 300 });
    return users;
  }

  test('a later count reads only the edges, also after changes', async () => {
    const users = await openCounted();
    users.commit(setUser(50.5, { email: 50.5 }), setUser(70, { email: 70 }, 5));
    users.commit(deleteUsers(100, 103), { kind: 'delete', key: key('users', 150) });
    users.pass(5);
    expect(await countNow(users, between(name, 17, 284))).toEqual({ count: 263, read: 7 });
    expect(await countNow(users, { ...rangeOf(name), limit: 250 })).toEqual({
      count: 250,
      read: 4,
    });
  });

  test('a new key that separate commits of one entry write twice counts once', async () => {
    const users = await openCounted();
    users.apply({ ...atomic({ mutations: [set(0.5, 0.5), set(0.5, 1.5)] }), areSeparate: true });
    expect(await countNow(users, rangeOf(name))).toEqual({ count: 301, read: 1 });
  });

  test('a span that has grown is divided', async () => {
    const users = await openCounted();
    for (let user = 300; user < 400; user++) {
      users.commit(setUser(user, { email: user }));
      if (user % 5 === 0) await countNow(users, rangeOf(name));
    }
    await countNow(users, between(name, 310, 999));
    expect(await countNow(users, between(name, 315, 999))).toEqual({ count: 85, read: 5 });
  });
});

test('on a slow disk, an index keeps its spans, and other changed spans are scanned again', async () => {
  const directory = new MemoryDirectory();
  const users = await IndexedUsers.open(directory, { spanRecords: 10 });
  const countAll = () => Promise.all(names.map((name) => countNow(users, rangeOf(name))));
  for (let user = 0; user < 100; user++) users.commit(set(user, user));
  await users.machine.checkpoint();
  await countAll();
  directory.engine.mayBlock = () => false;
  users.commit(set(5, 50.5), set(5.5, 70.5));
  expect(await countAll()).toEqual([11, 1, 1].map((read) => ({ count: 101, read })));
});

test('writes cost lookups only in a range that is being counted', async () => {
  const directory = new MemoryDirectory();
  const users = await IndexedUsers.open(directory, { spanRecords: 10 });
  const lookups = vi.spyOn(directory.engine, 'get');
  const lookupsOfSets = async () => {
    await users.machine.checkpoint();
    lookups.mockClear();
    for (let part = 0; part < 100; part++)
      users.commit({ ...setUser(0, {}), key: key('plain', part) });
    return lookups.mock.calls.length;
  };
  expect(await lookupsOfSets()).toBe(0);
  await countNow(users, rangeOf('plain'));
  expect([await lookupsOfSets(), await lookupsOfSets(), await lookupsOfSets()]).toEqual([
    100, 10, 0,
  ]);
});

const at = (number) => String(number).padStart(6, '0');

describe('memory', () => {
  const bytesMax = 10_000;
  const all = { start: at(0), end: at(10_000) };

  test('a range of any size is known within the limit', () => {
    const counts = new SpanCounts({ spanRecords: 2, bytesMax }, () => 1);
    const [{ reserved }] = counts.plan(all, 1);
    for (let end = 2; end <= 10_000; end += 2) counts.add(reserved, at(end), 2);
    expect(counts.bytes).toBeLessThanOrEqual(bytesMax);
    expect(counts.plan(all, 1).reduce((sum, { count }) => sum + count, 0)).toBe(10_000);
  });

  test('of many separate ranges, those in use are kept', () => {
    const counts = new SpanCounts({ spanRecords: 2, bytesMax }, () => 1);
    const plan = (from) => counts.plan({ start: at(from), end: at(from + 1) }, 1)[0];
    for (let from = 0; from < 1000; from += 2) {
      counts.add(plan(from).reserved, at(from + 1), 2);
      expect([plan(0).count, counts.bytes <= bytesMax]).toEqual([2, true]);
    }
  });

  test('a stalled scan is given up', () => {
    const counts = new SpanCounts({ spanRecords: 2, bytesMax }, () => 1);
    const [{ reserved }] = counts.plan(all, 1);
    for (let written = 0; written < 1000; written++) counts.onApplied([at(written)], () => 1);
    counts.add(reserved, all.end, 0);
    expect([counts.bytes, counts.plan(all, 1)[0].count]).toEqual([0, undefined]);
  });
});
