import { expect, test } from 'vitest';
import { openArchive } from '../../../storage/backup/format/read-archive.ts';
import { blockBytes } from '../../../storage/backup/format/write-archive.ts';
import { openFullBackup } from '../../../storage/backup/full-backup.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { encodeKey, type Mutation } from '../../../api/model/index.ts';
import type { KvStateMachine } from '../../../storage/index.ts';
import { decodeChunk } from '../../../storage/kv/snapshot/snapshot-format.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { DrivenMachine } from '../../support/storage/driven-machine.ts';
import { atomic, bytesValue, openMachine, setOf } from '../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';
import { damageRecord, makeCheckedState } from '../../support/storage/record-damage.ts';
import { all, bytesOf, clusterId } from './samples.ts';

/** Every reading advances by 1 ms, and timers fire at once. */
function restlessClock(rests: number[] = []): Clock {
  let now = 0;
  return {
    ...immediateClock,
    monotonic: () => asMonotonicMs((now += 1)),
    after: (ms, callback) => {
      rests.push(ms);
      setImmediate(callback);
      return { cancel: () => undefined };
    },
  };
}

async function recordsOf(
  machine: KvStateMachine,
  database?: string,
  onBlock = async () => await Promise.resolve(),
  clock = restlessClock(),
) {
  const backup = openFullBackup(machine, { clusterId, clock, database });
  try {
    const archive = await openArchive(backup.bytes, { name: '' });
    if (archive.kind !== 'full') throw new Error('not a full backup');
    const found = [];
    for await (const batch of archive.batches) {
      found.push(...batch);
      await onBlock();
    }
    return found;
  } finally {
    backup.close();
  }
}

/** Creates the databases 1 and 2, and gives the `filled` ones every kind of record, at the same indexes each time. */
async function history(filled: readonly number[]) {
  const driven = await DrivenMachine.openOld();
  for (const number of [1, 2])
    driven.apply({
      kind: 'createDatabase',
      id: `0000000${number}-0000-4000-8000-000000000000`,
      name: `db${number}`,
    });
  for (const database of [0, 1, 2]) {
    const isFilled = filled.includes(database);
    const apply = (command: Parameters<DrivenMachine['apply']>[0]) =>
      driven.apply(isFilled ? command : atomic({}));
    const commit = (...mutations: readonly Mutation[]) => apply(atomic({ database, mutations }));
    const expiry = { kind: 'in', ms: 1000 } as const;
    commit(
      ...['a', 'b', 'c'].map(
        (name) =>
          ({ kind: 'set', key: encodeKey([name]), value: bytesValue(database), expiry }) as const,
      ),
    );
    commit({ kind: 'deleteRange', key: encodeKey(['b']), end: encodeKey(['c']) });
    apply({ kind: 'beginBlob', database });
    const blob = driven.machine.lastApplied;
    apply({ kind: 'writeBlob', database, blob, chunk: 0, data: Buffer.from('blob') });
    commit({ kind: 'setBlob', key: encodeKey(['file']), blob, bytes: 4 });
    const deduplication = { key: Buffer.of(1), windowMs: 1000 };
    const message = {
      payload: Buffer.of(0xff, 0x0f, 0x30),
      deadlineMs: 0,
      delayMs: 0,
      keysIfUndelivered: [],
      backoffMs: [],
      deduplication,
    };
    apply({ ...atomic({ database }), enqueues: [message] });
    const [id, hash] = [String(database).repeat(16), String(database).repeat(64)];
    apply({ kind: 'createToken', id, hash, tokenKind: 'full', database, label: '' });
    if (database === 1) await driven.machine.checkpoint();
  }
  return driven;
}

test('a backup of the cluster has the records of a snapshot', async () => {
  const { machine } = await history([0, 1, 2]);
  const membership = { voters: [], learners: [], members: new Map() };
  const last = { index: machine.lastApplied, term: machine.lastAppliedTerm };
  const snapshot = machine.openSnapshot({
    id: 'x',
    last,
    membership: { index: last.index, membership },
  });
  const chunk = decodeChunk((await snapshot.read(1))?.bytes ?? Buffer.of());
  expect(chunk).toEqual({ kind: 'records', records: await recordsOf(machine) });
});

const isCatalog = ([key]: readonly [string, string]) => /^m(?:catalog|d)/.test(key);

test.each([
  [0, 'default', []],
  [
    1,
    'db1',
    [
      ['mcatalog', '1'],
      ['md\0\0\0\x01', expect.stringMatching(/ db1$/)],
    ],
  ],
])(
  'a backup of database %i is the state in which only it was used',
  async (number, name, catalog) => {
    const busy = await history([0, 1, 2]);
    busy.upload([Buffer.of(1)], number);
    busy.apply({ kind: 'openSession', ttlMs: 60_000 });
    busy.apply({
      kind: 'createToken',
      id: 'a'.repeat(16),
      hash: 'a'.repeat(64),
      tokenKind: 'admin',
      database: 0,
      label: '',
    });
    const saved = await recordsOf(busy.machine, name);
    const alone = await recordsOf((await history([number])).machine);
    expect(saved.filter((record) => !isCatalog(record))).toEqual(
      alone.filter((record) => !isCatalog(record)),
    );
    expect(saved.filter(isCatalog)).toEqual(catalog);
    expect([...new Set(saved.map(([key]) => key[0]))].join('')).toBe('bdemqrt');
  },
);

test('an unknown database is refused', async () => {
  await expect(recordsOf((await history([])).machine, 'db3')).rejects.toMatchObject({
    code: 'NOT_FOUND',
  });
});

test('a backup keeps its state while writes evict other views, and rests only while they arrive', async () => {
  const driven = await DrivenMachine.openOld();
  await driven.machine.close();
  driven.machine = await openMachine(new MemoryDirectory(), immediateClock, {
    pinnedBytesMax: 16 * blockBytes,
  });
  const fill = (byte: number) => {
    const value = { encoding: 'bytes', bytes: Buffer.alloc(blockBytes / 8, byte) } as const;
    for (let key = 0; key < 32; key += 1) driven.commit(setOf([key], value));
  };
  fill(0);
  const rests: number[] = [];
  const before = await recordsOf(driven.machine, undefined, undefined, restlessClock(rests));
  expect(rests).toEqual([]);
  const views: ReturnType<KvStateMachine['openView']>[] = [];
  const write = async () => {
    fill(views.length + 1);
    views.push(driven.machine.openView());
    await driven.machine.checkpoint();
  };
  expect(await recordsOf(driven.machine, undefined, write, restlessClock(rests))).toEqual(before);
  expect(() => views[0]?.scanStored({ start: 'd', end: 'e' })).toThrow('too slowly');
  expect(new Set(rests)).toEqual(new Set([2]));
});

test('a backup that is closed midway gets no end', async () => {
  const { machine } = await history([0]);
  const backup = openFullBackup(machine, { clusterId, clock: restlessClock() });
  const reading = all(backup.bytes);
  backup.close();
  await expect(reading).rejects.toMatchObject({ code: 'VIEW_ENDED' });
});

test('a damaged record fails the backup', async () => {
  const state = await makeCheckedState();
  await damageRecord(state.path, 'd');
  await state.use(async (machine) => {
    const backup = openFullBackup(machine, { clusterId, clock: restlessClock() });
    await expect(bytesOf(backup.bytes)).rejects.toMatchObject({ code: 'CORRUPTION' });
    backup.close();
  });
});
