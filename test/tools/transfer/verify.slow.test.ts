/** A verification finds every difference between a source and its copy, and says what it could not compare. */
import { readdirSync, readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { encodeKey, inlineBlob, inlineChunkKeys } from '../../../api/model/index.ts';
import { serialize } from '../../../api/values/index.ts';
import { SystemClock } from '../../../base/system.ts';
import { splitBlob } from '../../../tools/transfer/blobs.ts';
import { importItems, openStream, recordImportTime } from '../../../tools/transfer/index.ts';
import { verifyItems } from '../../../tools/transfer/index.ts';
import { chance, pick, seededRandom } from '../../../verify/sim/seeded-random.ts';
import { collect, typedLine } from './fixtures.ts';
import { openMemoryDatabase } from './memory-database.ts';

const hourMs = 3_600_000;
const clock = new SystemClock();
const startMs = clock.wall();
const all = new Uint8Array();
const v8 = (value) => ({ encoding: 'v8', bytes: serialize(value) });
const entry = (key, value, expireAtMs?) => ({
  kind: 'entry',
  key: encodeKey(key),
  value: v8(value),
  expireAtMs,
});
const message = (value, more = {}) => ({
  kind: 'message',
  topic: '',
  payload: serialize(value),
  dueMs: 1,
  backoffMs: [],
  keysIfUndelivered: [],
  ...more,
});
const rule = (name, ms) => ({ prefix: encodeKey([name]), ms });
const index = {
  kind: 'index',
  name: 'by_a',
  prefix: encodeKey(['u']),
  fields: ['a'],
  unique: false,
};
const schedule = {
  kind: 'schedule',
  name: 'report',
  cron: '0 3 29 2 *',
  timeZone: 'UTC',
  topic: '',
  payload: serialize(1),
  backoffMs: [],
  skipIfQueued: false,
  orderingKey: '',
};

/** `{ kind: 'blob' }` stands for the entries of a blob. */
async function expand({ kind, key, content, inline, expireAtMs, ...rest }) {
  if (kind !== 'blob') return [{ kind, key, expireAtMs, ...rest }];
  const items = await collect(
    splitBlob({ kind: 'entry', key, expireAtMs }, content.length, [content]),
  );
  if (!inline) return items;
  const value = v8({ blob: inlineBlob.layout, bytes: content.length });
  return items.map((item, at) =>
    at === 0 ? { ...item, value } : { ...item, key: inlineChunkKeys(key)[at - 1] },
  );
}

function sourceOf(items, more = {}) {
  const read = async function* () {
    for (const item of items) yield await expand(item);
  };
  return { name: 'items', isRepeatable: true, read, close: () => undefined, ...more };
}

/** A plain import makes the copy. */
async function copyOf(items, expiries = []) {
  const database = await openMemoryDatabase();
  const shared = { prefix: all, notes: new Set<string>(), clock, onProgress: () => undefined };
  const options = {
    ifExists: 'fail',
    isDryRun: false,
    restarts: false,
    report: () => Promise.resolve(),
  };
  await importItems(sourceOf(items), database, { ...shared, ...options, expiries });
  const verify = (source, more = {}) =>
    verifyItems(Array.isArray(source) ? sourceOf(source) : source, database, {
      ...shared,
      expiries,
      mappedPrefixes: [],
      isRenewed: () => false,
      ...more,
    });
  return { ...database, verify };
}

const values = [1, 1n, '1', 0, -0, Number.NaN, null, new Date(0), [], [undefined], { a: 1, b: 2 }];
const otherValue = (random, bytes) =>
  pick(
    random,
    values.map(v8).filter((value) => Buffer.compare(value.bytes, bytes) !== 0),
  );

function drawItems(random) {
  const value = () => pick(random, values);
  const expiry = () => (chance(random, 0.5) ? startMs + hourMs : undefined);
  const blob = (id, bytes, inline) => {
    const content = Buffer.alloc(bytes, `${random.next()}`);
    return { kind: 'blob', key: encodeKey(['f', id]), content, inline, expireAtMs: expiry() };
  };
  const queue = () => ({
    topic: pick(random, ['', 'mail']),
    dueMs: pick(random, [1, startMs + hourMs]),
    backoffMs: pick(random, [[], [100, 200]]),
  });
  return [
    index,
    schedule,
    ...[0, 1, 2].map((id) => entry(['u', id], value(), expiry())),
    entry(['u', 3], value(), startMs + hourMs),
    entry(['s', 0], value()),
    blob(0, 70_000, true),
    blob(1, pick(random, [1, 65_536, 300_000]), false),
    ...[0, 1, 2].map(() => message(pick(random, [1, 2]), queue())),
    ...['lock', 'unlock', 'lock'].map((step) => message(step, { orderingKey: 'door' })),
  ];
}

const isEntry = ({ kind }) => kind === 'entry';
const isBlob = ({ kind }) => kind === 'blob';
const isKeyed = (item) => isEntry(item) || isBlob(item);
const isMessage = ({ kind }) => kind === 'message';
const isOrdered = (item) => isMessage(item) && item.orderingKey !== undefined;
const isSession = (item) => isEntry(item) && Buffer.from(item.key).includes('s');
const isDefined = (item) => item === index || item === schedule;

/** Each chooses an item, and returns what the copy has in its place. */
const changes = {
  'a lost entry': [isKeyed, () => []],
  'another entry': [isEntry, (item) => [item, entry(['v'], 1)]],
  'another key': [isKeyed, (item) => ({ ...item, key: Uint8Array.of(...item.key, 0x27) })],
  'another value': [
    isEntry,
    (item, random) => ({ ...item, value: otherValue(random, item.value.bytes) }),
  ],
  'a bit of a blob': [
    isBlob,
    (item, random) => {
      const content = Buffer.from(item.content);
      content[Math.floor(random.next() * content.length)] ^= 1;
      return { ...item, content };
    },
  ],
  'a shorter blob': [isBlob, (item) => ({ ...item, content: item.content.subarray(0, -1) })],
  'another expiry': [isKeyed, (item) => ({ ...item, expireAtMs: startMs + hourMs + 1 })],
  'a lost expiry': [(item) => item.expireAtMs, (item) => ({ ...item, expireAtMs: undefined })],
  'another lifetime': [
    isSession,
    (item, random) => ({ ...item, expireAtMs: startMs + pick(random, [23, 25]) * hourMs }),
  ],
  'a lost message': [isMessage, () => []],
  'a doubled message': [isMessage, (item) => [item, item]],
  'another payload': [
    isMessage,
    (item, random) => ({ ...item, payload: otherValue(random, item.payload).bytes }),
  ],
  'another queue': [isMessage, (item) => ({ ...item, topic: 'other' })],
  'another due time': [
    isMessage,
    (item) => ({ ...item, dueMs: item.dueMs === 1 ? startMs + hourMs : 1 }),
  ],
  'other retries': [isMessage, (item) => ({ ...item, backoffMs: [100] })],
  'other keys if undelivered': [
    isMessage,
    (item) => ({ ...item, keysIfUndelivered: [encodeKey([1])] }),
  ],
  'another ordering key': [
    isMessage,
    (item) => ({ ...item, orderingKey: isOrdered(item) ? undefined : 'door' }),
  ],
  'a lost definition': [isDefined, () => []],
  'another definition': [isDefined, (item) => [item, { ...item, name: 'other' }]],
  'a changed definition': [
    isDefined,
    (item) => ({ ...item, fields: ['b'], payload: serialize(2) }),
  ],
};

function change(items, kind, random) {
  if (kind === 'another order') {
    const at = items.findIndex(isOrdered) + pick(random, [0, 1]);
    return items.toSpliced(at, 2, items[at + 1], items[at]);
  }
  const [chooses, replace] = changes[kind];
  const chosen = pick(random, items.filter(chooses));
  return items.flatMap((item) => (item === chosen ? replace(item, random) : [item]));
}

const kinds = [...Object.keys(changes), 'another order'];

test.each([...kinds, ...kinds].map((kind, seed) => [kind, seed]))(
  'one random change is found: %s, with seed %d',
  async (kind, seed) => {
    const random = seededRandom(seed);
    const items = drawItems(random);
    const changed = change(items, kind, random);
    const copy = await copyOf(changed, [rule('s', 24 * hourMs)]);
    expect((await copy.verify(items)).differences).not.toEqual([]);
    expect(await copy.verify(changed)).toMatchObject({ differences: [], notCompared: [] });
  },
);

test.each(['ndjson', 'sqlite', 'csv'] as const)(
  'a database equals its export as %s',
  async (format) => {
    const stored = [...values, { b: 2, a: 1 }, new Map([[1, new Error('a')]]), [Uint8Array.of(1)]];
    const items = [
      ...drawItems(seededRandom(1)).filter((item) => format !== 'csv' || isKeyed(item)),
      ...stored.map((value, id) => entry(['w', id], value)),
      entry(['f', 0, 'a key amid the parts'], 1),
      entry(['f', 1, 'a key amid the parts'], 1),
      { ...entry(['empty'], 0), value: { encoding: 'bytes', bytes: new Uint8Array() } },
    ];
    const copy = await copyOf(items);
    const file = Readable.from([await copy.save(format)]);
    const source = await openStream('-', file, { format, prefix: all, notes: new Set() });
    const verdict = await copy.verify(source).finally(() => source.close());
    expect(verdict).toMatchObject({ differences: [], entries: items.filter(isKeyed).length });
  },
);

test('the layout of a blob, the order of fields and the order of independent messages do not count', async () => {
  const blob = { kind: 'blob', key: encodeKey(['f']), content: Buffer.alloc(70_000, 'ab') };
  const messages = [1, 2, 'a', 'b'].map((id) => message(id, id > 0 ? {} : { orderingKey: id }));
  const copy = await copyOf([{ ...blob, inline: true }, message({ a: 1, b: 2 }), ...messages]);
  const verdict = await copy.verify([blob, ...messages.toReversed(), message({ b: 2, a: 1 })]);
  expect(verdict).toMatchObject({ differences: [], entries: 1, messages: 5 });
});

test('a blob that a client cannot read is a difference', async () => {
  const blob = { kind: 'blob', key: encodeKey(['f']), content: Buffer.alloc(70_000), inline: true };
  const copy = await copyOf([blob]);
  const [, key] = inlineChunkKeys(blob.key);
  await copy.kv.atomic({ checks: [], mutations: [{ kind: 'delete', key }] });
  const { differences } = await copy.verify([blob]);
  expect(differences).toEqual(['the content of the blob differs for the key ["f"]']);
});

test('a source without expiries and queues excuses no expiry and no message', async () => {
  const user = entry(['u', 1], 1);
  const copy = await copyOf([user, message(1)], [rule('u', hourMs)]);
  const claims = { hasNoExpiries: true, hasNoQueues: true };
  expect(await copy.verify(sourceOf([user], claims), { expiries: [] })).toMatchObject({
    differences: [
      'neither the source nor --expire gives an expiry to the key ["u",1]',
      'the source lacks queued messages: 1 in the default queue',
    ],
    notCompared: [expect.stringContaining('expiries')],
  });
  expect((await copy.verify(sourceOf([user, message(1), message(2)], claims))).differences).toEqual(
    ['the database lacks queued messages: 1 in the default queue'],
  );
});

test('a rule explains only its own lifetime, counted from the import', async () => {
  const items = [entry(['s', 1], 1), entry(['s', 2], 1, startMs + hourMs), entry(['u'], 1)];
  const copy = await copyOf(items, [rule('s', 24 * hourMs)]);
  const later = { wall: () => clock.wall() + hourMs / 2 };
  const verify = (expiries, more = {}) => copy.verify(items, { expiries, clock: later, ...more });
  const right = [rule('typo', 1), rule('s', 24 * hourMs)];
  expect(await verify(right)).toMatchObject({
    differences: [],
    rules: [{ entries: 0 }, { entries: 1 }],
  });
  for (const hours of [23.9, 24.1])
    expect((await verify([rule('s', hours * hourMs)])).differences).toEqual([
      'the expiry differs for the key ["s",1]',
    ]);
  expect((await verify([...right, { prefix: all, ms: hourMs }])).differences).toEqual([
    'the expiry differs for the key ["u"]',
  ]);
  expect((await verify(right, { isRenewed: () => true })).differences).toEqual([
    'the expiry is outdated, because the source has since written the key ["s",1]',
  ]);
});

test('the record of imports stays within its limit, and an entry from before it is named', async () => {
  const items = [entry(['n', 1], 1)];
  const database = await openMemoryDatabase();
  const expiries = [rule('n', hourMs)];
  await database.load(typedLine(1, { expireAt: clock.wall() + hourMs / 2 }));
  const calls = vi.spyOn(database.kv, 'call');
  for (let count = 0; count < 20; count += 1)
    await recordImportTime(database, { expiries, isDryRun: false, clock }, () => Promise.resolve());
  expect(calls.mock.settledResults.filter(({ type }) => type !== 'fulfilled')).toEqual([]);
  const options = {
    prefix: all,
    mappedPrefixes: [],
    notes: new Set(),
    isRenewed: () => false,
    onProgress: () => undefined,
  };
  expect(
    await verifyItems(sourceOf(items), database, { ...options, clock, expiries }),
  ).toMatchObject({
    differences: [],
    notCompared: [expect.stringContaining('the time of its import is unknown')],
  });
});

test('the ticks of a schedule are no difference, unless the source has more', async () => {
  const copy = await copyOf([]);
  const tick = { payload: serialize(1), dueMs: 1, tickMs: 1 };
  vi.spyOn(copy.queues, 'pages').mockImplementation(async function* () {
    yield await Promise.resolve([tick, tick] as never);
  });
  expect(await copy.verify([message(1)])).toMatchObject({
    differences: [],
    notCompared: ["the messages from the database's schedules: 1"],
  });
  expect((await copy.verify([message(1), message(1), message(1)])).differences).toHaveLength(1);
});

test('what is left out is named', async () => {
  const copy = await copyOf([index, entry(['u', 1], 2)]);
  const items = [entry(['u', 1], 1), entry(['u', 1], 2), entry(['by_a', 1], 1), entry(['x'], 1, 1)];
  expect(await copy.verify(items)).toMatchObject({
    entries: 1,
    differences: [],
    notCompared: [/index by_a/, /more than once/, /time has passed/, /indexes and schedules/].map(
      (pattern) => expect.stringMatching(pattern),
    ),
  });
});

test('the verification imports nothing of the pass', () => {
  const folder = new URL('../../../tools/transfer/verify/', import.meta.url);
  const texts = readdirSync(folder).map((name) => readFileSync(new URL(name, folder), 'utf8'));
  expect(texts.join('')).not.toContain('/sync/');
});
