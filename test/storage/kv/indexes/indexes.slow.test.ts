import { expect, test } from 'vitest';
import { encodeKey, versionstampAt } from '../../../../api/model/index.ts';
import type { IndexDefinition, KeyPart, Mutation } from '../../../../api/model/index.ts';
import { serialize } from 'node:v8';
import { asLogIndex } from '../../../../base/brand.ts';
import {
  decodeCommandResult,
  encodeCommandResult,
  encodeDelivery,
  readDeadLetters,
  readMessages,
  textOfBytes,
} from '../../../../storage/index.ts';
import type { AtomicCommand } from '../../../../storage/index.ts';
import { decodeIndex } from '../../../../storage/kv/indexes/index-record.ts';
import { pick, seededRandom } from '../../../../verify/sim/seeded-random.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, setOf, u64, v8 } from '../../../support/storage/kv-fixture.ts';

const byEmail = { name: 'by', prefix: encodeKey(['u']), fields: ['email'], unique: true };
const byTag = { fields: ['tags[]'], unique: false };
const committed = { kind: 'committed' };
const violation = { kind: 'rejected', code: 'UNIQUE_VIOLATION' };
const all = { countMax: Infinity, bytesMax: Infinity };
const queue = { slot: 0, topic: '' };

const keyOf = (id: number) => encodeKey(['u', id]);
const textOf = (...parts: KeyPart[]) => textOfBytes(encodeKey(parts));
const times = <Item>(length: number, make: (at: number) => Item) =>
  Array.from({ length }, (_, at) => make(at));
const remove = (id: number): Mutation => ({ kind: 'delete', key: keyOf(id) });
const removeRange = (from: number, to: number): Mutation => ({
  kind: 'deleteRange',
  key: keyOf(from),
  end: keyOf(to),
});
const set = (id: number, value: unknown, ms?: number): Mutation => ({
  kind: 'set',
  key: keyOf(id),
  value: { bytes: serialize(value), encoding: 'v8' },
  ...(ms !== undefined && { expiry: { kind: 'in', ms } }),
});
const batch = (mutations: Mutation[]): AtomicCommand => ({
  ...atomic({ mutations }),
  areSeparate: true,
  isPartial: true,
});
const saying = (text: string): unknown => expect.stringContaining(text);

/** With `first`, that index is ready. */
async function open(first?: Partial<IndexDefinition>) {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  const create = (change: Partial<IndexDefinition> = {}, database = 0) =>
    driven.apply({ kind: 'createIndex', database, ...byEmail, ...change });
  const drop = (name = 'by') => driven.apply({ kind: 'dropIndex', database: 0, name });
  const stored = async (start: string, end = `${start}\xff`) => {
    const view = driven.machine.openView();
    const scan = view.scanStored({ start, end });
    const records = await scan.next(all);
    await scan.close();
    view.close();
    return records;
  };
  const status = async () =>
    (await stored('n')).map(({ key, record }) => decodeIndex(key, record)).at(-1);
  const pointers = async () => (await stored('p')).map(({ key, record }) => [key.slice(9), record]);
  const step = async () => {
    for (const command of await driven.findCleanup()) driven.apply(command);
  };
  const enqueue = (value: unknown, ids: number[]) =>
    driven.apply({
      ...atomic({}),
      enqueues: [
        {
          payload: serialize(value),
          deadlineMs: 0,
          delayMs: 0,
          backoffMs: [],
          keysIfUndelivered: ids.map(keyOf),
        },
      ],
    });
  /** Returns how many messages there were. */
  const rejectAll = async (attempts: number) => {
    const view = driven.machine.openView();
    const { items } = await readMessages(view, queue, all);
    view.close();
    const reject = items.map(({ key }) => encodeDelivery({ key, attempts }));
    driven.apply({ kind: 'settleMessages', database: 0, acknowledge: [], reject });
    return items.length;
  };
  if (first !== undefined) create(first);
  await driven.cleanUp();
  return { driven, create, drop, stored, status, pointers, step, enqueue, rejectAll };
}

test('the stored forms stay as they are', async () => {
  const { driven, stored } = await open({});
  driven.apply({ kind: 'openSession', ttlMs: 1000 });
  const session = { id: driven.machine.lastApplied, seq: 1, ackedUpTo: 0 };
  const value = v8(`6f 2205656d61696c 220161 220170 228010${'78'.repeat(2048)} 7b02`);
  driven.apply({ ...batch(times(3, (id) => setOf(['u', id], value))), session });
  const records = await stored('mi', 't');
  expect(records.map(({ key, record }) => `${encodeURI(key)} ${encodeURI(record)}`))
    .toMatchInlineSnapshot(`
    [
      "mindexes 1",
      "mversion 3",
      "n%00%00%00%00%00%00%00%01 CgJieRIDAnUAGgVlbWFpbCABKAIwAEADSABSAA",
      "p%00%00%00%00%00%00%00%01%02a%00 %02u%00!%C2%80%00%00%00%00%00%00%00",
      "p%00%00%00%00%00%00%00%01%C3%BF%02u%00!%C2%80%00%00%00%00%00%00%00 %00%03%02a%00",
      "s%00%00%00%00%00%00%00%06 1000%201000000%207%200%201:893166715:819498517:c00000000000000070000!1,2@QW5vdGhlciBlbnRyeSBoYXMgdGhlIHNhbWUgdmFsdWUgaW4gdGhlIHVuaXF1ZSBpbmRleCAiYnki;UNIQUE_VIOLATION",
    ]
  `);
  expect(driven.machine.hashAt(driven.machine.lastApplied)).toMatchInlineSnapshot(
    `"fcf1cc8fdff1de54"`,
  );
});

test('two entries can swap values, and a violation leaves no trace', async () => {
  const { driven, stored } = await open({});
  driven.commit(set(1, { email: 'a' }), set(2, { email: 'b' }));
  expect(driven.commit(set(1, { email: 'b' }), set(2, { email: 'a' }))).toMatchObject(committed);
  const before = await stored('b', 't');
  expect(driven.commit(removeRange(1, 2), set(3, { email: 'a' }, 5))).toEqual({
    ...violation,
    message: saying('"by"'),
  });
  expect(await stored('b', 't')).toEqual(before);
  expect(driven.machine.tombstoneCount).toBe(0);
  driven.commit(set(4, {}, 5));
  expect(await stored('mexpiring')).toMatchObject([{ record: '1' }]);
});

test.each(times(6, (seed) => seed + 1))(
  'pointers and refusals follow a model (seed %i)',
  async (seed) => {
    const { driven, create, drop, pointers, step } = await open({ ...byTag, unique: true });
    let state = seed;
    const draw = (below: number) => (state = (state * 48_271) % 2_147_483_647) % below;
    let model = new Map<number, { tags: number[]; until: number }>();
    for (let round = 0; round < 250; round += 1) {
      driven.now += draw(3);
      const next = new Map(model);
      const mutations = times(1 + draw(3), () => {
        const [id, kind] = [draw(8), draw(6)];
        next.delete(id);
        if (kind === 0) return remove(id);
        if (kind === 1) {
          next.delete(id + 1);
          return removeRange(id, id + 2);
        }
        const tags = [...new Set(times(draw(3), () => draw(10)))];
        const ms = kind === 2 ? draw(6) : undefined;
        next.set(id, { tags, until: driven.now + (ms ?? Infinity) });
        return set(id, { tags, pad: 'x'.repeat(draw(2) * 2048) }, ms);
      });
      const taken = [...next.values()].flatMap(({ tags, until }) =>
        until > driven.now ? tags : [],
      );
      const isUnique = new Set(taken).size === taken.length;
      // A second index is rebuilt all the time; the first one decides.
      if (round % 25 === 0) create({ ...byTag, name: 'second', unique: true });
      expect(driven.commit(...mutations)).toMatchObject(isUnique ? committed : violation);
      if (isUnique) model = next;
      if (draw(6) === 0) await step();
      if (draw(60) === 0) await driven.restart();
      if (round % 25 !== 24) continue;
      await driven.cleanUp();
      const wanted = [...model]
        .flatMap(([id, { tags, until }]) =>
          until > driven.now ? tags.map((tag) => textOf(tag, 'u', id)) : [],
        )
        .toSorted();
      const found = (await pointers()).map((pair) => pair.join(''));
      expect(found.filter((text) => !text.startsWith('\xff'))).toEqual([...wanted, ...wanted]);
      drop('second');
    }
    driven.commit(removeRange(0, 9));
    await driven.cleanUp();
    expect(await pointers()).toEqual([]);
  },
);

test('counters, new expiries and versionstamped keys are indexed, and chunks of blobs are not', async () => {
  const { driven, pointers } = await open({ fields: ['.'] });
  const none = new Uint8Array();
  driven.commit({ kind: 'increment', key: keyOf(1), value: u64(2n) });
  driven.commit({ kind: 'sum', key: keyOf(1), value: u64(3n), min: none, max: none, clamp: false });
  driven.commit({ kind: 'setExpiry', key: keyOf(1), expiry: { kind: 'in', ms: 5 } });
  const chunk = setOf(['u', 2, 'kvorum.blob', 0], {
    bytes: new Uint8Array(65_536),
    encoding: 'bytes',
  });
  driven.commit({ kind: 'setVersionstampedKey', key: byEmail.prefix, value: u64(7n) }, chunk);
  driven.commit(setOf(['u'], u64(8n)), setOf(['u\0', 1], u64(9n)));
  expect((await pointers()).map(([key]) => key)).toEqual([textOf(5n), textOf(7n)]);
  driven.commit({
    kind: 'setBlob',
    key: keyOf(1),
    blob: driven.upload([Uint8Array.of(1)]),
    bytes: 1,
  });
  expect(await pointers()).toHaveLength(1);
});

test('only the offending separate commits fail, also in a retry and in the change log', async () => {
  const { driven, pointers } = await open({});
  driven.apply({ kind: 'openSession', ttlMs: 1000 });
  const session = { id: driven.machine.lastApplied, seq: 1, ackedUpTo: 0 };
  const command = batch([
    set(0, { email: 'a' }),
    set(1, { email: 'a' }),
    setOf(['by', 1], u64(1n)),
    set(3, { email: 'b' }),
    set(4, { email: 'b' }),
  ]);
  expect(driven.apply({ ...command, isPartial: undefined })).toMatchObject(violation);
  expect(await driven.storedKeys('dp')).toEqual([]);
  const result = driven.apply({ ...command, session });
  const { code } = violation;
  expect(result).toMatchObject({
    refusals: [
      { position: 1, code },
      { position: 2, message: saying('read-only') },
      { position: 4, code },
    ],
  });
  await driven.restart();
  const retried = driven.apply({ ...command, session });
  expect(retried && encodeCommandResult(retried)).toEqual(result && encodeCommandResult(result));
  expect(result && decodeCommandResult(encodeCommandResult(result))).toEqual(retried);
  expect(await pointers()).toEqual([
    [textOf('a'), textOf('u', 0)],
    [textOf('b'), textOf('u', 3)],
  ]);
  const range = { slot: 0, start: new Uint8Array(), end: Uint8Array.of(0xff) };
  expect(driven.machine.changes.read(range, asLogIndex(0))).toMatchObject({
    commits: [{ order: 1 }, { order: 4 }],
  });
});

test('a check on an index key fails once it has moved between entries that shared a versionstamp', async () => {
  const { driven, create } = await open();
  const check = (versionstamp?: Uint8Array) =>
    driven.apply(atomic({ checks: [{ key: encodeKey(['by', 'a']), versionstamp }] }));
  driven.commit(set(1, { email: 'a' }), set(2, { email: 'b' }));
  const stamp = versionstampAt(driven.machine.lastApplied);
  create();
  expect(check()).toMatchObject({ code: 'INDEX_NOT_READY' });
  await driven.cleanUp();
  expect([check(stamp)?.kind, check()?.kind]).toEqual(['committed', 'conflict']);
  driven.commit(remove(1), set(2, { email: 'a' }, 5));
  expect(check(stamp)?.kind).toBe('conflict');
  driven.now += 5;
  expect(check()).toMatchObject(committed);
});

test('a new expiry for an index key is refused, not reported as an absent entry', async () => {
  const { driven } = await open({});
  driven.commit(set(1, { email: 'a' }));
  expect(driven.commit({ kind: 'setExpiry', key: encodeKey(['by', 'a']) })).toEqual({
    kind: 'rejected',
    message: saying('read-only'),
  });
});

test('an undelivered message skips the keys that an index refuses, and its dead letter says so', async () => {
  const { driven, pointers, enqueue, rejectAll } = await open({});
  enqueue({ email: 'old' }, [1]);
  enqueue({ email: 'a' }, [1, 2]);
  expect([await rejectAll(0), await rejectAll(1)]).toEqual([2, 0]);
  expect(await pointers()).toEqual([[textOf('a'), textOf('u', 1)]]);
  expect(driven.machine.get(0, keyOf(2))).toBeUndefined();
  const view = driven.machine.openView();
  expect(JSON.stringify(await readDeadLetters(view, { queue, after: 0 }, all))).toContain(
    'unique index',
  );
  view.close();
});

test('a failed build names its duplicates, constrains no entry, and can be retried', async () => {
  const { driven, create, status, pointers } = await open();
  driven.commit(...times(300, (id) => set(id, { email: id % 299 })));
  create();
  await driven.cleanUp();
  expect(await status()).toMatchObject({ state: 'failed' });
  expect((await status())?.failure?.keys.map(textOfBytes)).toEqual([
    textOf('u', 0),
    textOf('u', 299),
  ]);
  expect(driven.commit(setOf(['u', 0], v8('6f')))).toMatchObject(committed);
  expect(await pointers()).toEqual([]);
  create();
  await driven.cleanUp();
  expect((await status())?.failure?.reason).toContain('damaged');
  driven.commit(remove(0));
  create();
  await driven.cleanUp();
  expect(await status()).toMatchObject({ state: 'ready', scanned: 299 });
  expect(await driven.storedKeys('n')).toHaveLength(1);
});

test('an entry under the name fails the build, and stays usable', async () => {
  const { driven, create, status } = await open();
  driven.commit(setOf(['by'], u64(1n)));
  create();
  await driven.cleanUp();
  expect((await status())?.failure?.reason).toContain('under the name');
  expect(driven.machine.get(0, encodeKey(['by']))).toBeDefined();
  expect(driven.commit(setOf(['by'], u64(2n)))).toMatchObject(committed);
});

test('definitions and values that do not fit are refused', async () => {
  const { driven, create } = await open({});
  expect(create()).toEqual({ kind: 'indexChanged', existed: true });
  for (const change of [
    { unique: false },
    { name: 'u', prefix: encodeKey(['v']) },
    { name: 'x', prefix: encodeKey(['by', 1]) },
  ])
    expect(create(change)).toMatchObject({ code: 'INDEX_CONFLICT' });
  expect(driven.commit(set(1, { email: 'x'.repeat(2042) }))).toMatchObject(committed);
  expect(driven.commit(set(1, { email: 'x'.repeat(2043) }))).toMatchObject({
    message: saying('too large'),
  });
  expect(driven.commit(setOf(['u', 1], v8('6f')))).toMatchObject({ message: saying('damaged') });
  expect(times(64, (at) => create({ name: `n${at}` })?.kind).indexOf('rejected')).toBe(63);
});

test('a build ends although writers add entries ahead of it, and waits on a full disk', async () => {
  const { driven, create, drop, status, pointers, step } = await open();
  driven.commit(...times(300, (at) => set(10_000 + at, { email: -1 - at })));
  create();
  expect(await driven.machine.sweeps.findIndexing(term, true)).toBeUndefined();
  for (let round = 0; round < 3; round += 1) {
    driven.commit(...times(400, (at) => set(400 * round + at, { email: 400 * round + at })));
    await step();
    await driven.restart();
  }
  expect(await status()).toMatchObject({ state: 'ready' });
  expect(await pointers()).toHaveLength(1500);
  drop();
  expect(await driven.machine.sweeps.findIndexing(term, true)).toBeDefined();
  await driven.cleanUp();
  expect(await driven.storedKeys('np')).toEqual([]);
});

test('indexes move with replaced data, and go with a dropped database', async () => {
  const { driven } = await open({});
  const [copyId = '', keptId = ''] = times(2, (at) => `1111111${at}-1111-4111-8111-111111111111`);
  driven.commit(set(1, { email: 'a' }));
  driven.apply({ kind: 'createDatabase', id: copyId, name: 'copy' });
  driven.apply({ kind: 'replaceDatabase', id: '', copyId, keptId, keptName: 'kept' });
  await driven.cleanUp();
  const mutations = [set(2, { email: 'a' })];
  expect(driven.apply(atomic({ mutations }))).toMatchObject(committed);
  expect(driven.apply(atomic({ mutations, database: 2 }))).toMatchObject(violation);
  driven.apply({ kind: 'dropDatabase', id: keptId });
  await driven.cleanUp();
  expect(await driven.storedKeys('np')).toEqual([]);
});

test('one commit deletes any number of large values', async () => {
  const { driven, pointers } = await open({});
  for (let id = 0; id < 100; id += 1)
    driven.commit(set(id, { email: id, pad: 'x'.repeat(60_000) }));
  expect(driven.apply(batch(times(100, remove)))).not.toHaveProperty('refusals');
  expect(await pointers()).toEqual([]);
});

// Nine of these exceed the bytes of one commit.
const heavy = { email: 'x'.repeat(1900), tags: times(256, (tag) => tag) };
const byBoth = { fields: ['email', 'tags[]'], unique: false };

test('too many pointers refuse a commit, and postpone the rest of a batch or of failed messages', async () => {
  const { driven, enqueue, rejectAll } = await open(byBoth);
  const sets = times(10, (id) => set(id, heavy));
  const tooMany = { message: saying('Too many index entries') };
  expect(driven.commit(...sets)).toMatchObject(tooMany);
  expect(driven.apply(batch(sets))).toMatchObject({
    refusals: [{ position: 9, code: 'OVERLOADED' }],
  });
  for (let id = 4; id < 10; id += 1) enqueue(heavy, [id]);
  expect([await rejectAll(0), await rejectAll(1), await rejectAll(2)]).toEqual([6, 1, 0]);
  expect(driven.commit(...times(10, remove))).toMatchObject(tooMany);
});

test.each(['expiry', 'range'])('a build and a removal by %s split heavy steps', async (kind) => {
  const { driven, create, status, stored, step } = await open();
  driven.commit(...times(10, (id) => set(id, heavy, 5)));
  create(byBoth);
  await step();
  await step();
  expect(await status()).toMatchObject({ state: 'building', scanned: 9 });
  await step();
  if (kind === 'expiry') driven.now += 5;
  else driven.commit(removeRange(0, 10));
  await step();
  expect(await stored('d')).toHaveLength(1);
  await step();
  expect([...(await stored('d')), ...(await stored('p'))]).toEqual([]);
});

test('from version 4, a range deletion under the name refuses its commit, and from 7 one bound does', async () => {
  const { driven, pointers } = await open({});
  const commit = (id: number, end: KeyPart[]) => {
    const range = {
      kind: 'deleteRange',
      key: encodeKey(['by', 'a']),
      end: encodeKey(end),
    } as const;
    return driven.apply(atomic({ mutations: [set(id, { email: id }), range] }));
  };
  expect(commit(1, ['by', 'z'])).toMatchObject(committed);
  driven.apply({ kind: 'raiseClusterVersion', term, version: 4 });
  expect(commit(2, ['by', 'z'])).toEqual({ kind: 'rejected', message: saying('read-only') });
  driven.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  expect(commit(3, ['c'])).toMatchObject(committed);
  driven.apply({ kind: 'raiseClusterVersion', term, version: 7 });
  expect(commit(4, ['c'])).toEqual({ kind: 'rejected', message: saying('one bound') });
  expect(await pointers()).toHaveLength(2);
});

test('only an index that is created from version 4 on takes an ArrayBuffer as bytes', async () => {
  const { driven, create, pointers } = await open({});
  const write = (id: number, email: unknown) =>
    driven.apply(atomic({ mutations: [set(id, { email })] }));
  driven.apply({ kind: 'raiseClusterVersion', term, version: 4 });
  expect(create()).toMatchObject({ existed: true });
  write(1, Uint8Array.of(7).buffer);
  expect(await pointers()).toEqual([]);
  create({ name: 'newer' });
  await driven.cleanUp();
  await driven.restart();
  expect([write(2, Uint8Array.of(7).buffer), write(2, Uint8Array.of(7))]).toMatchObject([
    violation,
    violation,
  ]);
  write(1, null);
  expect(await pointers()).toEqual([]);
});

const stateOf = async ({ driven: { machine }, pointers }) => ({
  entries: [1, 2, 3]
    .map((id) => machine.get(0, keyOf(id)))
    .map((entry) => entry && [entry.value, entry.expiresAt > 0]),
  pointers: await pointers(),
  expiring: machine.expiringCount,
});

test.each([1, 2, 3, 4])(
  'separate commits of few keys equal single commits, with seed %d',
  async (seed) => {
    const random = seededRandom(seed);
    const [together, apart] = [await open({}), await open({})];
    const large = 'x'.repeat(3000);
    const draw = () => {
      const id = pick(random, [1, 2, 3]);
      const value = { email: pick(random, ['a', 'b', 'c']), text: pick(random, ['', '', large]) };
      return pick(random, [remove(id), set(id, value), set(id, value, 0), set(id, value, 1e9)]);
    };
    for (let round = 0; round < 60; round += 1) {
      const mutations = times(pick(random, [2, 5, 12]), draw);
      const { refusals = [] } = together.driven.apply(batch(mutations));
      const results = mutations.map((mutation) =>
        apart.driven.apply(atomic({ mutations: [mutation] })),
      );
      expect(refusals.map(({ position }) => position)).toEqual(
        results.flatMap(({ kind }, position) => (kind === 'rejected' ? [position] : [])),
      );
      if (round % 7 === 0) await together.driven.machine.checkpoint();
      expect(await stateOf(together)).toEqual(await stateOf(apart));
    }
  },
);
