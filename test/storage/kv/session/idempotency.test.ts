import { afterEach, beforeEach, expect, test } from 'vitest';
import { encodeKey, type Mutation } from '../../../../api/model/index.ts';
import { countOverdue, writeState, type AtomicCommand } from '../../../../storage/index.ts';
import { decodeCommandResult, encodeCommandResult } from '../../../../storage/kv/command-codec.ts';
import { storesMore } from '../../../../storage/kv/commands/table.ts';
import { shiftDeadlines } from '../../../../storage/kv/load/shift-deadlines.ts';
import { replacementOf, uuidOf } from '../../../support/rpc/catalog-fixture.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, bytesValue, setOf, u64 } from '../../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';

const dayMs = 86_400_000;
const key = encodeKey(['n']);
const add: Mutation = { kind: 'increment', key, value: u64(1n) };
const once = (parts: Partial<AtomicCommand> = {}, deadlineMs = 0): AtomicCommand => ({
  ...atomic({ mutations: [add] }),
  idempotency: { key: Buffer.from('k'), deadlineMs },
  ...parts,
});
let driven: DrivenMachine;
const count = (database = 0) => driven.machine.get(database, key)?.value.bytes[0];

async function pass(ms: number): Promise<void> {
  driven.now += ms;
  await driven.cleanUp();
}

beforeEach(async () => {
  driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 3 });
});
afterEach(async () => await driven.machine.close());

test('a full disk still takes a delete with a key', () => {
  const deletion = once({ mutations: [{ kind: 'delete', key }] });
  expect(storesMore(deletion)).toBe(false);
});

test.each<[string, Partial<AtomicCommand>]>([
  [
    'committed',
    {
      mutations: [
        { kind: 'delete', key },
        { ...add, expiry: { kind: 'in', ms: 50 } },
        { kind: 'max', key, value: u64(7n) },
      ],
      enqueues: [
        { payload: Buffer.of(1), delayMs: 10, deadlineMs: 0, keysIfUndelivered: [], backoffMs: [] },
      ],
      returnsValues: true,
    },
  ],
  ['committed', { mutations: [setOf(['n'], u64(1n)), setOf(['m'], u64(1n))], areSeparate: true }],
  ['conflict', { checks: [{ key, versionstamp: undefined }] }],
  ['rejected', {}],
])('a later repeat gets the first result, %s, and applies nothing', async (kind, parts) => {
  driven.commit(setOf(['n'], bytesValue(9)));
  const send = () => encodeCommandResult(driven.apply(once(parts)));
  const first = send();
  expect(decodeCommandResult(first).kind).toBe(kind);
  driven.commit({ kind: 'delete', key });
  await pass(dayMs - 1);
  const stored = await driven.storedKeys('deiq');
  await driven.restart();
  expect(send()).toEqual(first);
  expect(driven.apply(once({ mutations: [add, add] }))).toEqual({ kind: 'keyReused' });
  expect(await driven.storedKeys('deiq')).toEqual(stored);
  await pass(1);
  expect(await driven.storedKeys('ei')).toEqual([]);
  expect(await driven.storedKeys('m')).not.toContain('midempotency');
});

test.each([
  [1, 60_000],
  [300_000, 300_000],
])(
  'with a deadline in %i ms a key is kept for %i, and a later attempt is refused',
  async (leftMs, keptMs) => {
    const command = once({}, driven.now + leftMs);
    driven.apply(command);
    await pass(keptMs - 1);
    expect(driven.apply(command)?.kind).toBe('committed');
    await pass(1);
    expect(driven.apply(command)).toEqual({ kind: 'outOfWindow', nowMs: driven.now });
    expect(count()).toBe(1);
  },
);

test.each([0, -5000, dayMs + 1])(
  'a deadline in %i ms is refused, and leaves the key unused',
  (ms) => {
    expect(driven.apply(once({}, driven.now + ms))?.kind).toBe('outOfWindow');
    expect(driven.apply(once({}, driven.now + dayMs))?.kind).toBe('committed');
    expect(count()).toBe(1);
  },
);

test('before cluster version 5, a key belongs to one database, outlives a replacement of its data, and is swept after a drop', async () => {
  driven.apply({ kind: 'createDatabase', id: uuidOf(1), name: 'copy' });
  driven.apply(once());
  driven.apply(once({ database: 1, mutations: [add, add] }));
  expect([count(0), count(1)]).toEqual([1, 2]);
  driven.apply(replacementOf(0, 1, 2));
  expect(driven.apply(once())?.kind).toBe('committed');
  expect(count()).toBe(2);
  await pass(dayMs);
  expect(await driven.storedKeys('ei')).toEqual([]);
});

test.each([
  [undefined, 2],
  [0, 2],
])(
  'a backup of database %s restores %i records, which are not entries and still expire',
  async (database, length) => {
    driven.apply(once());
    const records = driven.machine.openRecords();
    const directory = new MemoryDirectory();
    await writeState(
      directory.engine,
      { mark: records.mark, clusterVersion: 3 },
      records.read({ database, batchBytes: 999 }),
    );
    records.close();
    await shiftDeadlines(directory.engine, {
      now: driven.now,
      byMs: Infinity,
      signal: new AbortController().signal,
    });
    await driven.machine.close();
    driven = await DrivenMachine.open(directory);
    expect(await driven.storedKeys('ei')).toHaveLength(length);
    expect(driven.machine.expiringCount).toBe(0);
    expect(await countOverdue(driven.machine, driven.now + dayMs)).toBe(0);
    await pass(dayMs);
    expect(await driven.storedKeys('ei')).toEqual([]);
  },
);

test('the stored form and the state hash do not change', async () => {
  driven.apply(once({ mutations: [{ ...add, expiry: { kind: 'in', ms: 50 } }] }));
  const keys = [...(await driven.storedKeys('ei')), 'midempotency'];
  expect([
    ...keys.map(
      (each) =>
        `${Buffer.from(each, 'latin1').toString('hex')} ${encodeURI(driven.directory.engine.get(each) ?? '')}`,
    ),
    driven.machine.hashAt(driven.machine.lastApplied),
  ]).toMatchInlineSnapshot(`
    [
      "6500000000000f42720000000000000003000000000000026e00 %05%0B%19%60+%1E",
      "650000000005359e4000000000000000030000ffffffff000000006b %05%003Q9%7D",
      "69000000006b %05%05/,cw60000000000000003000000000005359e40MDoxNzM0NTEwNTUxOjM5MDgxNDU0MjpjMDAwMDAwMDAwMDAwMDAwMzAwMDAjMkFRQUFBQUFBQUFBQDEwMDAwNTA",
      "6d6964656d706f74656e6379 %05%0A9o%17%7C1",
      "ac779bc7929f4461",
    ]
  `);
});
