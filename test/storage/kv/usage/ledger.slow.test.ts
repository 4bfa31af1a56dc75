import { serialize } from 'node:v8';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { encodeKey, type Enqueue, type Mutation } from '../../../../api/model/index.ts';
import { asWallMs } from '../../../../base/brand.ts';
import { decodeCommand, encodeCommand } from '../../../../storage/kv/command-codec.ts';
import type { AtomicCommand, Command } from '../../../../storage/kv/model/command.ts';
import { encodeDelivery, isMessageKey } from '../../../../storage/kv/queue/queue-keys.ts';
import { decodeDeadLetter } from '../../../../storage/kv/queue/queue-records.ts';
import {
  decodeAccount,
  encodeAccount,
  resultBytesOf,
} from '../../../../storage/kv/usage/account.ts';
import { SizeScan } from '../../../../storage/kv/usage/size-scan.ts';
import { SimDisk } from '../../../../verify/sim/disk/sim-disk.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { pick, seededRandom } from '../../../support/seeded-random.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, directoryOf, openMachine, setOf } from '../../../support/storage/kv-fixture.ts';
import { openSimValueLog } from '../../../support/storage/large-values.ts';
import {
  metaOf,
  openSimDirectory,
  readAll,
  receive,
} from '../../../support/storage/machine-snapshots.ts';

const idOf = (number: number): string => `1111111${number}-1111-4111-8111-111111111111`;
const keyOf = (id: number) => encodeKey(['u', id]);
const keyBytes = keyOf(0).length;
const set = (id: number, length: number) =>
  setOf(['u', id], { bytes: new Uint8Array(length), encoding: 'bytes' });
const remove = (id: number): Mutation => ({ kind: 'delete', key: keyOf(id) });
const removeRange = (from: number, to: number): Mutation => ({
  kind: 'deleteRange',
  key: keyOf(from),
  end: keyOf(to),
});
const batch = (...mutations: Mutation[]): AtomicCommand => ({
  ...atomic({ mutations }),
  areSeparate: true,
  isPartial: true,
});
const message = (length: number): Enqueue => ({
  payload: new Uint8Array(length),
  deadlineMs: 0,
  delayMs: 0,
  keysIfUndelivered: [],
  backoffMs: [],
});
const index = { name: 'by', prefix: encodeKey(['u']), fields: ['tag'], unique: false };
const schedule = {
  name: 's',
  cron: '* * * * *',
  timeZone: 'UTC',
  payload: Buffer.from('hi'),
  topic: '',
  backoffMs: [],
  skipIfQueued: false,
};
const committed = { kind: 'committed' };
const exceeded = { kind: 'rejected', code: 'QUOTA_EXCEEDED' };
const overloaded = { kind: 'rejected', code: 'OVERLOADED' };

async function open(directory?: Parameters<typeof DrivenMachine.open>[0]) {
  const driven = await DrivenMachine.openOld(directory);
  driven.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  const limit = (bytes: number, database = 0) =>
    driven.apply({ kind: 'setQuota', database, quota: { bytes } });
  const scan = async (database = 0) => {
    const source = driven.machine.openSizeView();
    const sums = new SizeScan(driven.machine.catalog.slots.of(database), database);
    while (!(await sums.step(source)));
    source.view.close();
    return sums;
  };
  /** Returns the command that a leader would propose. */
  const measurement = async (database = 0): Promise<Command> => {
    const { usage, lastApplied } = driven.machine;
    const { added = 0, results } = usage.trackedSizeOf(database) ?? {};
    const { bytes, resultBytes } = await scan(database);
    return {
      kind: 'recordSize',
      term,
      database,
      index: lastApplied,
      added,
      bytes,
      ...(driven.machine.clusterVersion >= 4 && {
        results: { bytes: resultBytes, added: results?.added ?? 0 },
      }),
    };
  };
  const measure = async (database = 0) => driven.apply(await measurement(database));
  const tick = async () => {
    driven.now += 60_000;
    const due = await driven.machine.sweeps.findQueueTimers(asWallMs(driven.now), term, false);
    for (const command of due?.commands ?? []) driven.apply(command);
  };
  return { driven, limit, scan, measurement, measure, tick };
}

test('the stored form stays as it is', () => {
  const record = '1 2 3 4 5 6 -7 8 9 10 11';
  const account = decodeAccount(1, record);
  expect(account).toEqual({
    database: 1,
    reads: 1,
    writes: 2,
    messages: 3,
    quota: { bytes: 4, readsPerSecond: 5, writesPerSecond: 6 },
    size: { base: -7, added: 8, blindAt: 9, measuredAt: 10, since: 11 },
  });
  expect(encodeAccount(account)).toBe(record);
  expect(encodeAccount(decodeAccount(1, '1 2 3 0 5 6'))).toBe('1 2 3 0 5 6');
  const withResults = decodeAccount(1, `${record} 12 -13`);
  expect(withResults.size?.results).toEqual({ base: 12, added: -13 });
  expect(encodeAccount(withResults)).toBe(`${record} 12 -13`);
  for (const malformed of ['', '1 2 3 4 5 6', '1 2 3 0 5 6 7 8 9 10 11', '1 2 x 0 0 0'])
    expect(() => decodeAccount(1, malformed)).toThrow('malformed');
});

test('the commands round-trip', async () => {
  const count = fc.maxSafeNat();
  const database = fc.nat();
  const quota = fc.record(
    { bytes: count, readsPerSecond: count, writesPerSecond: count },
    { requiredKeys: [] },
  );
  const commands = fc.oneof(
    fc.record({ kind: fc.constant('setQuota' as const), database, quota }),
    fc.record({
      kind: fc.constant('addReads' as const),
      reads: fc.array(fc.record({ database, count })),
    }),
    fc.record({
      kind: fc.constant('recordSize' as const),
      term: fc.constant(term),
      database,
      index: count,
      bytes: count,
      added: fc.maxSafeInteger(),
    }),
  );
  await fc.assert(
    fc.property(commands, (command) => {
      expect(decodeCommand(encodeCommand(command))).toEqual(command);
    }),
  );
});

test('counts only what is applied, and from cluster version 3', async () => {
  const old = await DrivenMachine.openOld();
  old.commit(set(1, 1));
  expect(old.machine.usage.countsOf(0).writes).toBe(0);
  expect(await old.storedKeys('m')).toEqual(['mapplied', 'mversion']);

  const { driven, tick } = await open();
  driven.commit(set(1, 1), remove(2));
  driven.apply(batch(set(3, 1), set(4, 1), remove(5)));
  driven.apply(
    atomic({ checks: [{ key: keyOf(1), versionstamp: undefined }], mutations: [set(1, 1)] }),
  );
  const idempotency = { key: Uint8Array.of(1), deadlineMs: 0 };
  const once = { ...message(1), deduplication: { key: Uint8Array.of(1), windowMs: 0 } };
  const repeated = {
    ...atomic({ mutations: [set(6, 1)] }),
    enqueues: [message(1), once, once],
    idempotency,
  };
  driven.apply(repeated);
  driven.apply(repeated);
  driven.apply({ kind: 'setSchedule', database: 0, ...schedule });
  await tick();
  driven.apply({
    kind: 'addReads',
    reads: [
      { database: 0, count: 5 },
      { database: 7, count: 1 },
    ],
  });
  await driven.restart();
  expect(driven.machine.usage.countsOf(0)).toEqual({ reads: 5, writes: 6, messages: 3 });
  expect(driven.machine.usage.countsOf(7).reads).toBe(0);
});

test('a snapshot has the accounts that no checkpoint has stored yet', async () => {
  const { driven, limit } = await open();
  limit(100);
  driven.commit(set(1, 1));
  const meta = metaOf(driven.machine);
  const receiver = await openMachine(await openSimDirectory(new SimDisk(1)), immediateClock);
  const sink = await receiver.receiveSnapshot(meta);
  await receive(sink, await readAll(driven.machine.openSnapshot(meta)));
  await sink.install();
  expect(receiver.usage.countsOf(0).writes).toBe(1);
  expect(receiver.usage.trackedSizeOf(0)).toEqual(driven.machine.usage.trackedSizeOf(0));
});

test('a replacement keeps the account and measures again, and a drop removes it', async () => {
  const { driven, limit, measurement, measure } = await open();
  for (const number of [1, 2])
    driven.apply({ kind: 'createDatabase', id: idOf(number), name: `db${number}` });
  const write = () => driven.apply(atomic({ database: 1, mutations: [set(1, 100)] }));
  limit(100, 1);
  write();
  await measure(1);
  expect(write()).toMatchObject(exceeded);
  const late = await measurement(1);
  driven.apply({
    kind: 'replaceDatabase',
    id: idOf(1),
    copyId: idOf(2),
    keptId: idOf(3),
    keptName: 'kept',
  });
  driven.apply(late);
  expect(driven.machine.usage.findUnmeasured()).toEqual([1]);
  await measure(1);
  expect(write()).toMatchObject(committed);
  await measure(1);
  expect(write()).toMatchObject(exceeded);
  expect(driven.machine.usage.countsOf(1).writes).toBe(2);
  expect(await driven.storedKeys('m')).toContain('mu\0\0\0\u0001');
  driven.apply({ kind: 'dropDatabase', id: idOf(1) });
  await driven.cleanUp();
  expect(await driven.storedKeys('m')).not.toContain('mu\0\0\0\u0001');
  expect(limit(1, 1)).toMatchObject({ outcome: 'notFound' });
});

test('a full database refuses whatever stores more, until something is deleted', async () => {
  const { driven, limit, measure, tick } = await open();
  const database = 0;
  driven.apply({ kind: 'setSchedule', database, ...schedule });
  const blob = driven.upload([]);
  driven.commit(set(1, 1000), set(2, 10));
  driven.apply({ kind: 'createIndex', database, ...index });
  limit(1000);
  await measure();
  const storing: Command[] = [
    atomic({ mutations: [set(3, 1), remove(1)] }),
    { ...atomic({}), enqueues: [message(1)] },
    { ...batch(set(3, 1), remove(1)), isPartial: undefined },
    { kind: 'beginBlob', database },
    { kind: 'writeBlob', database, blob, chunk: 0, data: Uint8Array.of(1) },
    { kind: 'createIndex', database, ...index, name: 'other' },
    { kind: 'setSchedule', database, ...schedule, name: 'other' },
  ];
  for (const command of storing) expect(driven.apply(command)).toMatchObject(exceeded);
  expect(driven.apply({ kind: 'setSchedule', database, ...schedule })).toMatchObject({
    existed: true,
  });
  expect(driven.apply({ kind: 'createIndex', database, ...index })).toMatchObject({
    existed: true,
  });
  await tick();
  expect(driven.machine.usage.countsOf(0).messages).toBe(0);
  await driven.cleanUp();
  await driven.restart();
  expect(driven.machine.indexes.all[0]?.failure?.reason).toContain('its limit is 1000');
  const refusals = [{ position: 0, code: 'QUOTA_EXCEEDED' }];
  expect(driven.apply(batch(set(3, 1), remove(1)))).toMatchObject({ ...committed, refusals });
  expect(driven.commit(set(3, 1))).toMatchObject(committed);
});

test('a full database still gets the ticks of a schedule that cannot pile up', async () => {
  const { driven, limit, measure, tick } = await open();
  driven.apply({ kind: 'setSchedule', database: 0, ...schedule, skipIfQueued: true });
  limit(1);
  await measure();
  await tick();
  await tick();
  expect(driven.machine.usage.countsOf(0).messages).toBe(1);
});

test('a refusal that rests on an estimate may be retried, also with the same key or number', async () => {
  const { driven, limit, measure } = await open();
  driven.apply({ kind: 'openSession', ttlMs: 60_000 });
  const session = { id: driven.machine.lastApplied, seq: 1, ackedUpTo: 0 };
  const idempotency = { key: Uint8Array.of(1), deadlineMs: 0 };
  const write = atomic({ mutations: [set(2, 1)] });
  const attempt = () => [
    driven.apply({ ...write, session }),
    driven.apply({ ...write, idempotency }),
  ];
  limit(1000);
  await measure();
  for (const length of [400, 700]) driven.commit(set(1, length));
  expect(attempt()).toMatchObject([overloaded, overloaded]);
  expect(driven.machine.usage.findUnmeasured()).toEqual([0]);
  await measure();
  const first = attempt();
  expect(first).toMatchObject([committed, committed]);
  driven.commit(set(3, 1000));
  expect(attempt()).toEqual(first);
  expect(driven.apply(write)).toMatchObject(exceeded);
  driven.commit(removeRange(0, 9));
  expect(driven.apply(write)).toMatchObject(overloaded);
  await driven.cleanUp();
  expect(driven.apply(write)).toMatchObject(committed);
});

test('one database leaves range tombstones for the others', async () => {
  const { driven } = await open();
  driven.apply({ kind: 'createDatabase', id: idOf(1), name: 'other' });
  const removeRanges = (first: number, count: number) =>
    driven.commit(
      ...Array.from({ length: count }, (_, at) =>
        removeRange(2 * (first + at), 2 * (first + at) + 1),
      ),
    );
  let count = 0;
  for (const step of [512, 1])
    while (removeRanges(count, step)?.kind === 'committed') count += step;
  expect(count).toBe(4095);
  expect(driven.machine.mustAwaitReclaim(0)).toBe(true);
  expect(driven.machine.mustAwaitReclaim(1)).toBe(false);
  expect(driven.apply(atomic({ database: 1, mutations: [removeRange(0, 1)] }))).toMatchObject(
    committed,
  );
});

test('a scan counts the entries of a list, and large values by their heads', async () => {
  const { driven, scan } = await open(directoryOf(await openSimValueLog(new SimDisk(1), 1 << 20)));
  driven.commit(set(1, 10), set(2, 1600), set(3, 50_000), set(4, 1), {
    ...set(5, 1),
    expiry: { kind: 'in', ms: 1 },
  } as Mutation);
  driven.now += 1;
  driven.commit(removeRange(4, 5));
  await driven.machine.checkpoint();
  expect(await scan()).toMatchObject({ entries: 3, bytes: 5 * keyBytes + 51_612 });
});

test.each([1, 2, 3, 4])(
  'the tracked size bounds a scan, and equals it once measured (seed %i)',
  async (seed) => {
    const random = seededRandom(seed);
    const { driven, limit, scan, measurement, tick } = await open(
      directoryOf(await openSimValueLog(new SimDisk(seed), 1 << 20)),
    );
    const id = () => pick(random, [0, 1, 2, 3, 4, 5]);
    const length = () => pick(random, [0, 10, 1600, 3000, 9000]);
    let late: Command | undefined;
    const steps = [
      () => driven.commit(set(id(), length()), set(id(), length()), remove(id())),
      () =>
        driven.commit(
          setOf(['u', id()], {
            bytes: serialize({ tag: id(), text: 'x'.repeat(length()) }),
            encoding: 'v8',
          }),
        ),
      () => driven.commit({ ...set(id(), length()), expiry: { kind: 'in', ms: 5000 } } as Mutation),
      () => driven.commit(...Array.from({ length: 16 }, (_, at) => set(at, 10))),
      () => driven.apply(batch(set(id(), length()), remove(6))),
      () => driven.commit(removeRange(id(), id())),
      () => driven.apply({ ...atomic({}), enqueues: [message(length())] }),
      () => driven.upload([new Uint8Array(length())]),
      () =>
        driven.commit({
          kind: 'setBlob',
          key: keyOf(id()),
          blob: driven.upload([new Uint8Array(9000)]),
          bytes: 9000,
        }),
      () => driven.apply({ kind: 'createIndex', database: 0, ...index }),
      () => driven.apply({ kind: 'dropIndex', database: 0, name: index.name }),
      () => driven.apply({ kind: 'setSchedule', database: 0, ...schedule }),
      () => limit(pick(random, [0, 40_000, 100_000, 200_000])),
      async () => await driven.cleanUp(),
      async () => await driven.machine.checkpoint(),
      tick,
      async () => {
        if (late !== undefined) driven.apply(late);
        late = await measurement();
      },
    ];
    let exactCount = 0;
    limit(40_000);
    for (let step = 0; step < 300; step += 1) {
      await pick(random, steps)();
      const size = driven.machine.usage.trackedSizeOf(0);
      if (size === undefined || size.measuredAt === 0) continue;
      const excess = size.base + size.added - (await scan()).bytes;
      const isExact = size.measuredAt >= size.blindAt;
      expect(isExact ? excess : Math.min(excess, 0)).toBe(0);
      exactCount += Number(isExact);
    }
    expect(exactCount).toBeGreaterThan(0);
  },
);

const mebibyte = 2 ** 20;
const raise: Command = { kind: 'raiseClusterVersion', term, version: 4 };
const keyed = (id: number, command: AtomicCommand): AtomicCommand => ({
  ...command,
  idempotency: { key: Buffer.from(String(id).padStart(256)), deadlineMs: 0 },
});
const commitOf = (...mutations: Mutation[]) => atomic({ mutations });
/** Its result has 16 kB. */
const largeResult: AtomicCommand = {
  ...commitOf({
    kind: 'sum',
    key: keyOf(0),
    value: { bytes: serialize(1n << 128_000n), encoding: 'v8' },
    min: new Uint8Array(),
    max: new Uint8Array(),
    clamp: false,
  }),
  returnsValues: true,
};

async function openLimited(bytes: number) {
  const opened = await open();
  const { driven } = opened;
  driven.apply(raise);
  opened.limit(bytes);
  await opened.measure();
  const rejectAll = async (attempts = 0) => {
    const keys = (await driven.storedKeys('q')).filter((key) => isMessageKey(key));
    const reject = keys.map((key) => encodeDelivery({ key, attempts }));
    driven.apply({ kind: 'settleMessages', database: 0, acknowledge: [], reject });
    return keys.length;
  };
  const deadLetters = async () =>
    (await driven.storedKeys('q'))
      .map((key) => driven.machine.findStored(key) ?? '')
      .filter((record) => /^\d+ [\da-f]{24}/.test(record))
      .map((record) => decodeDeadLetter(record));
  return { ...opened, rejectAll, deadLetters };
}

describe('from cluster version 4', () => {
  test('results are counted, also earlier ones, until they expire', async () => {
    const { driven, limit, measure, scan } = await open();
    const counted = () => resultBytesOf(driven.machine.usage.trackedSizeOf(0));
    limit(mebibyte);
    for (let id = 0; id < 50; id += 1) driven.apply(keyed(id, largeResult));
    await measure();
    expect([counted(), driven.commit(set(1, 1))]).toMatchObject([0, committed]);
    driven.apply(raise);
    expect(driven.machine.usage.findUnmeasured()).toEqual([0]);
    driven.apply(keyed(50, largeResult));
    await measure();
    await driven.restart();
    expect(counted()).toBe((await scan()).resultBytes);
    expect(driven.apply(keyed(51, largeResult))).toMatchObject(exceeded);
    expect(driven.apply(keyed(50, largeResult))).toMatchObject(committed);
    expect(driven.commit(set(1, 1))).toMatchObject(committed);
    expect(driven.machine.usage.recordOf(0).split(' ')).toHaveLength(11);
    driven.now += 86_400_001;
    await driven.cleanUp();
    expect([counted(), driven.apply(keyed(51, largeResult))]).toMatchObject([0, committed]);
  });

  test('requests that remove nothing store a bounded amount, and deletes go on', async () => {
    const { driven, scan } = await openLimited(1);
    driven.commit(set(1, 1), set(2, 1));
    for (let id = 0; id < 4000; id += 1) driven.apply(keyed(id, commitOf(remove(9))));
    expect((await scan()).resultBytes / mebibyte).toBeCloseTo(2);
    const checks = [{ key: keyOf(1), versionstamp: undefined }];
    expect(driven.apply(keyed(-1, atomic({ checks, mutations: [remove(1)] })))).toMatchObject(
      exceeded,
    );
    expect(driven.apply(keyed(-1, commitOf(remove(1))))).toMatchObject(committed);
    const brief = (id: number, mutation: Mutation) => {
      const idempotency = {
        key: Buffer.from(String(id).padEnd(256)),
        deadlineMs: driven.now + 130_000,
      };
      return driven.apply({ ...commitOf(mutation), idempotency });
    };
    expect(brief(-2, removeRange(5, 9))).toMatchObject(committed);
    for (let id = 0; id < 2000; id += 1) brief(id, remove(9));
    expect((await scan()).resultBytes / mebibyte).toBeCloseTo(3);
    expect(brief(-3, remove(2))).toMatchObject(committed);
    expect(driven.commit(set(1, 1))).toMatchObject(exceeded);
    expect(driven.commit(removeRange(0, 9))).toMatchObject(committed);
  });

  test('the largest session gives way, alike after a restart', async () => {
    const { driven } = await openLimited(mebibyte);
    const write = (id: number, seq: number) =>
      driven.apply({ ...largeResult, session: { id, seq, ackedUpTo: 0 } });
    const ids = [];
    for (const count of [0, 1, 30, 20, 28]) {
      driven.apply({ kind: 'openSession', ttlMs: 60_000 });
      const id = driven.machine.lastApplied;
      ids.push(id);
      for (let seq = 1; seq <= count; seq += 1) expect(write(id, seq)).toMatchObject(committed);
      await driven.restart();
    }
    const expired = { reason: 'expired' };
    expect(ids.map((id) => write(id, 1))).toMatchObject([
      committed,
      committed,
      expired,
      committed,
      expired,
    ]);
  });

  test('a full database changes expiries, and does not remember its refusals', async () => {
    const { driven, limit, measure } = await open();
    driven.commit(set(1, 100), set(2, 100));
    limit(50);
    await measure();
    const ifExists = commitOf({ kind: 'setExpiry', key: keyOf(1) }, remove(1));
    expect(driven.apply(keyed(1, ifExists))).toMatchObject(exceeded);
    driven.apply(raise);
    await measure();
    expect(driven.apply(keyed(1, ifExists))).toMatchObject(exceeded);
    expect(driven.apply(keyed(2, ifExists))).toMatchObject(committed);
    const write = keyed(3, commitOf(set(3, 1)));
    expect(driven.apply(write)).toMatchObject(exceeded);
    driven.commit({ kind: 'setExpiry', key: keyOf(2), expiry: { kind: 'in', ms: 1 } });
    driven.now += 10;
    await driven.cleanUp();
    expect(driven.apply(write)).toMatchObject(committed);
    const isRepeat = (request: AtomicCommand) =>
      driven.machine.hasIdempotencyKey(0, Buffer.from('3'.padStart(256)), request);
    expect([isRepeat(write), isRepeat(ifExists)]).toEqual([true, false]);
  });

  test('keysIfUndelivered are left out in a full database, but not on an estimate', async () => {
    const { driven, scan, measure, rejectAll, deadLetters } = await openLimited(100_000);
    const enqueues = [0, 10].map((first) => ({
      ...message(20_000),
      keysIfUndelivered: Array.from({ length: 10 }, (_, at) => keyOf(first + at)),
    }));
    driven.apply({ ...atomic({}), enqueues });
    expect([await rejectAll(), await rejectAll(1)]).toEqual([2, 1]);
    expect(await deadLetters()).toHaveLength(1);
    await measure();
    await rejectAll(2);
    expect((await deadLetters()).map(({ error }) => error)).toEqual([
      undefined,
      expect.stringContaining('were not written'),
    ]);
    expect((await scan()).entries).toBe(10);
  });

  test('a schedule does not grow a full database', async () => {
    const { driven, measure, tick, rejectAll, deadLetters } = await openLimited(1);
    const command = { kind: 'setSchedule', database: 0, ...schedule, skipIfQueued: true } as const;
    driven.apply(command);
    await measure();
    expect(driven.apply(command)).toMatchObject({ existed: true });
    for (const change of [{ payload: Buffer.alloc(3) }, { topic: 'other' }])
      expect(driven.apply({ ...command, ...change })).toMatchObject(exceeded);
    await tick();
    expect([await rejectAll(), await deadLetters()]).toEqual([1, []]);
  });
});
