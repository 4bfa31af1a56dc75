import { expect, test } from 'vitest';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import { FairShare } from '../../../base/fair-share.ts';
import { NoLeaderError } from '../../../api/errors.ts';
import { SetBatcher, SetBatchers } from '../../../service/kv/set-batcher.ts';
import type { RequestContext } from '../../../service/index.ts';
import { writesInFlightMax } from '../../../api/limits.ts';
import type { AtomicCommand, ClientCommand, CommandResult } from '../../../storage/index.ts';
import { encodeKey, versionstampAt } from '../../../api/model/index.ts';
import { atomic, bytesValue, setOf } from '../../support/storage/kv-fixture.ts';
import { startKvNode } from '../../support/rpc/kv-node.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const usual: RequestContext = { deadline: asMonotonicMs(60_000) };

function set(key: number, valueBytes = 1): AtomicCommand {
  return atomic({
    mutations: [setOf([key], { ...bytesValue(), bytes: new Uint8Array(valueBytes) })],
  });
}

function open() {
  const clock = new ManualClock();
  const entries: {
    readonly command: ClientCommand;
    readonly times: RequestContext;
    readonly resolve: (result: CommandResult) => void;
    readonly reject: (error: unknown) => void;
  }[] = [];
  const sets = new SetBatcher({
    inFlight: new FairShare(writesInFlightMax),
    clock,
    write: async (command, times) =>
      await new Promise((resolve, reject) => {
        entries.push({ command, times, resolve, reject });
      }),
  });
  const sizes = (): number[] =>
    entries.map(({ command }) => (command.kind === 'atomic' ? command.mutations.length : 0));
  const writeMany = (count: number): Promise<CommandResult>[] =>
    Array.from({ length: count }, async (_, key) => await sets.write(set(key), usual));
  return { clock, entries, sets, sizes, writeMany };
}

function hexOf(result: CommandResult): string {
  return result.kind === 'committed'
    ? Buffer.from(result.versionstamp).toString('hex')
    : result.kind;
}

test('the first set of a turn is sent immediately and unchanged, and the rest as a batch at its end', async () => {
  const { clock, entries, sizes, writeMany } = open();
  const [, ...others] = writeMany(4);
  expect(entries.map(({ command }) => command)).toEqual([set(0)]);
  await clock.run();
  expect(sizes()).toEqual([1, 3]);
  expect(entries[1]?.command).toMatchObject({ areSeparate: true });
  entries[1]?.resolve({ kind: 'committed', versionstamp: versionstampAt(asLogIndex(9)) });
  expect((await Promise.all(others)).map(hexOf)).toEqual([
    '00000000000000080001',
    '00000000000000080002',
    '00000000000000090000',
  ]);
});

test('only the sets that an index refuses fail', async () => {
  const { clock, entries, writeMany } = open();
  const [, ...others] = writeMany(4);
  await clock.run();
  expect(entries[1]?.command).toMatchObject({ isPartial: true });
  const refusal = { message: 'taken', code: 'UNIQUE_VIOLATION' } as const;
  const committed = { kind: 'committed', versionstamp: versionstampAt(asLogIndex(9)) } as const;
  entries[1]?.resolve({ ...committed, refusals: [{ position: 0, ...refusal }] });
  const results = await Promise.all(others);
  expect(results).toEqual([{ kind: 'rejected', ...refusal }, expect.anything(), committed]);
  expect(results.map(hexOf)[1]).toBe('00000000000000080002');
});

test('a rejection or failure reaches every caller of a batch', async () => {
  const { clock, entries, writeMany } = open();
  const [, ...refused] = writeMany(3);
  await clock.run();
  const [, ...failed] = writeMany(3);
  await clock.run();
  entries[1]?.resolve({ kind: 'rejected', message: 'dropped' });
  entries[3]?.reject(new NoLeaderError());
  const outcomes = await Promise.allSettled([...refused, ...failed]);
  expect(outcomes).toEqual([
    ...refused.map(() => ({
      status: 'fulfilled',
      value: { kind: 'rejected', message: 'dropped' },
    })),
    ...failed.map(() => ({ status: 'rejected', reason: new NoLeaderError() })),
  ]);
});

const key = encodeKey(['other']);
const value = bytesValue(1);

test.each<[string, ClientCommand]>([
  ['a check', { ...set(9), checks: [{ key, versionstamp: undefined }] }],
  ['a session', { ...set(9), session: { id: 1, seq: 1, ackedUpTo: 0 } }],
  ['a message', { ...set(9), enqueues: [] }],
  ['an acknowledgement', { ...set(9), acknowledgements: [key] }],
  ['returnsValues', { ...set(9), returnsValues: true }],
  [
    'an expiry',
    atomic({ mutations: [{ kind: 'set', key, value, expiry: { kind: 'in', ms: 5 } }] }),
  ],
  ['a delete', atomic({ mutations: [{ kind: 'delete', key }] })],
  ['a versionstamped key', atomic({ mutations: [{ kind: 'setVersionstampedKey', key, value }] })],
  ['two sets', atomic({ mutations: [...set(8).mutations, ...set(9).mutations] })],
  ['no atomic operation', { kind: 'openSession', ttlMs: 1000 }],
])('a write with %s is sent alone, after the earlier sets', (_, command) => {
  const { entries, sets, sizes, writeMany } = open();
  void writeMany(3);
  void sets.write(command, usual);
  expect(sizes().slice(0, 2)).toEqual([1, 2]);
  expect(entries[2]?.command).toBe(command);
});

test.each<[string, AtomicCommand, RequestContext]>([
  ['the same key', set(2), usual],
  ['another database', { ...set(9), database: 1 }, usual],
  ['too many bytes', set(9, 65_536), usual],
  ['an earlier deadline', set(9), { deadline: asMonotonicMs(59_999) }],
  ['a much later deadline', set(9), { deadline: asMonotonicMs(60_021) }],
  ['another holdMs', set(9), { ...usual, holdMs: 5 }],
])('a set with %s starts a new batch', async (_, command, times) => {
  const { clock, entries, sets, sizes, writeMany } = open();
  void writeMany(3);
  void sets.write(command, times);
  await clock.run();
  expect(sizes()).toEqual([1, 2, 1]);
  expect(entries[2]).toMatchObject({ command, times });
});

test('a full batch is sent immediately', () => {
  const { sizes, writeMany } = open();
  void writeMany(300);
  expect(sizes()).toEqual([1, 128, 128]);
});

test('a set does not wait while few sets are in flight', async () => {
  const { clock, sizes, writeMany } = open();
  void writeMany(8);
  await clock.run();
  void writeMany(1);
  expect(sizes()).toEqual([1, 7, 1]);
});

test.each(['a result', 'a failure', '4 ms'])(
  'while many sets are in flight, new ones wait for %s',
  async (end) => {
    const { clock, entries, sets, sizes, writeMany } = open();
    void Promise.allSettled(writeMany(9));
    await clock.run();
    void sets.write(set(1), usual);
    await clock.advance(3);
    void sets.write(set(2), usual);
    await clock.run();
    expect(sizes()).toEqual([1, 8]);
    if (end === 'a result') entries[1]?.resolve({ kind: 'rejected', message: '' });
    if (end === 'a failure') entries[1]?.reject(new NoLeaderError());
    await clock.advance(end === '4 ms' ? 1 : 0);
    expect(sizes()).toEqual([1, 8, 2]);
  },
);

test('on a real node, each set returns its stored versionstamp, in increasing order', async () => {
  const { gateway, machine, run } = await startKvNode();
  const before = machine.lastApplied;
  const writes = Array.from({ length: 20 }, async (_, at) => await gateway.write(set(at), usual));
  const returned = (await run(Promise.all(writes))).map(hexOf);
  const stored = returned.map((_, at) => machine.get(0, encodeKey([at]))?.versionstamp ?? []);
  expect(stored.map((bytes) => Buffer.from(bytes).toString('hex'))).toEqual(returned);
  expect([...new Set(returned)].toSorted()).toEqual(returned);
  expect(machine.lastApplied).toBe(before + 2);
});

test('each set counts toward the limit of writes in flight', async () => {
  const { gateway, run } = await startKvNode();
  const count = writesInFlightMax + 100;
  const writes = Array.from(
    { length: count },
    async (_, at) => await gateway.write(set(at), usual),
  );
  const outcomes = await run(Promise.allSettled(writes));
  const doneCount = outcomes.filter(({ status }) => status === 'fulfilled').length;
  // The batches count too.
  expect(doneCount).toBeGreaterThan(0.99 * writesInFlightMax);
  expect(doneCount).toBeLessThanOrEqual(writesInFlightMax);
  expect(outcomes.at(-1)).toMatchObject({ reason: { code: 'OVERLOADED' } });
});

test('on shutdown, the sets of the open batch fail as not applied', async () => {
  const { gateway } = await startKvNode();
  const writes = Array.from({ length: 3 }, async (_, at) => await gateway.write(set(at), usual));
  gateway.stop();
  expect(await Promise.allSettled(writes)).toMatchObject(
    ['unknown', 'not-applied', 'not-applied'].map((outcome) => ({ reason: { outcome } })),
  );
});

test("a user's sets neither join nor split the batch of the backend", async () => {
  const clock = new ManualClock();
  const entries: string[] = [];
  const batchers = new SetBatchers({
    inFlight: new FairShare(writesInFlightMax),
    clock,
    write: (command, { user = 'backend' }) => {
      if (command.kind === 'atomic') entries.push(`${user} ${command.mutations.length}`);
      return new Promise(() => {});
    },
  });
  for (let row = 0; row < 8; row += 1) {
    const user = row % 2 === 0 ? undefined : 'ada';
    void batchers.of(0, user).write(set(row), { ...usual, user });
  }
  await clock.run();
  expect(entries).toEqual(['backend 1', 'ada 1', 'backend 3', 'ada 3']);
});
