import { describe, expect, test, vi } from 'vitest';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import { CorruptionError, SnapshotRejectedError } from '../../../storage/errors.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { areIntact } from '../../../storage/kv/record-checksum.ts';
import { decodeRecord } from '../../../storage/kv/model/record.ts';
import {
  applyHistory,
  entriesOf,
  finishMigration,
  LAST,
  RAISED,
  smallSteps,
  stepMigration,
  valueAt,
} from '../../support/storage/format-5.ts';
import { openMachine } from '../../support/storage/kv-fixture.ts';
import {
  metaOf,
  openSimDirectory,
  readAll,
  receive,
} from '../../support/storage/machine-snapshots.ts';
import { TurningClock } from '../../support/manual-clock.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';

type Machine = Awaited<ReturnType<typeof openMachine>>;

/** Returns a machine whose engine holds the history of cluster version 1. */
async function openOld() {
  const contents = { current: new Map<string, string>() };
  const engineDirectory = new MemoryDirectory(contents);
  const clock = new TurningClock();
  const machine = await openMachine(engineDirectory, clock, smallSteps);
  applyHistory(machine, RAISED - 1);
  await machine.checkpoint();
  return { contents, engineDirectory, clock, machine };
}

/** The expected result, from a replica that never checkpoints and so never migrates. */
async function expectedAt(last: number) {
  const machine = await openMachine(new MemoryEngine(), new TurningClock());
  applyHistory(machine, last);
  return { entries: await entriesOf(machine), hash: machine.hashAt(machine.lastApplied) };
}

async function resultOf(machine: Machine) {
  return { entries: await entriesOf(machine), hash: machine.hashAt(machine.lastApplied) };
}

async function scrub(machine: Machine): Promise<number> {
  let total = 0;
  for await (const bytes of machine.checkRecords(4096)) total += bytes;
  return total;
}

function countRaw(contents: ReadonlyMap<string, string>): number {
  return [...contents].filter(
    ([key, value]) => key.startsWith('d') && /^[a-f]/.test(value.slice(6)),
  ).length;
}

test('at cluster version 1 nothing has a checksum or is raw, however long the node runs', async () => {
  const { contents, clock, machine } = await openOld();
  await clock.advance(5000);
  expect(machine.format).toBe('plain');
  const records = [...contents.current].filter(([key]) => key.startsWith('d'));
  expect(records.filter(([, value]) => !/^[1-6][\w-]+$/.test(value))).toEqual([]);
  expect(contents.current.get('mapplied')?.charCodeAt(0)).toBe(4);
});

test('version 2 checksums every record and stores large values raw, despite writes and an open view', async () => {
  const { contents, clock, machine } = await openOld();
  const view = machine.openView();
  const formats: string[] = [];
  for (let index = RAISED; index <= LAST; index += 1) {
    applyHistory(machine, index);
    await machine.checkpoint();
    expect(contents.current.get('mapplied')?.charCodeAt(0)).toBe(5);
    formats.push(machine.format);
    await stepMigration(machine, clock);
    expect(await resultOf(machine)).toEqual(await expectedAt(index));
  }
  expect(formats[2]).toBe('migrating');
  await finishMigration(machine, clock);
  expect([...contents.current].filter((pair) => !areIntact([pair]))).toEqual([]);
  expect(await scrub(machine)).toBeGreaterThan(30_000);
  // Of the entries 4, 5, 10, 11, 16, 17, 22, 23, 28, 29, 34 and 35, the first two were overwritten.
  expect(countRaw(contents.current)).toBe(10);
  for (const index of [22, 28, 35]) {
    expect(machine.get(0, encodeKey(['é', index % 29]))?.value.bytes).toEqual(
      Buffer.from(valueAt(index)),
    );
  }
  const scan = view.scan({
    database: 0,
    start: encodeKey(['é', 4]),
    end: encodeKey(['é', 5]),
    reverse: false,
  });
  const [old] = await scan.next({ countMax: 1, bytesMax: 1 });
  expect(decodeRecord(old?.record ?? '').value.bytes).toEqual(Buffer.from(valueAt(4)));
});

test.each([0, 3])(
  'a new state needs no migration, with %i entries stored before the version rose',
  async (stored) => {
    const contents = { current: new Map<string, string>() };
    const machine = await openMachine(new MemoryDirectory(contents), new TurningClock());
    for (const last of [stored, LAST]) {
      applyHistory(machine, last);
      await machine.checkpoint();
    }
    expect([machine.format, countRaw(contents.current)]).toEqual(['checked', 10]);
    expect([...contents.current].filter((pair) => !areIntact([pair]))).toEqual([]);
    await machine.close();
    const again = await openMachine(new MemoryDirectory(contents), new TurningClock());
    expect([again.format, await resultOf(again)]).toEqual(['checked', await expectedAt(LAST)]);
  },
);

test('the migration rewrites only the records without a checksum', async () => {
  const { contents, engineDirectory, clock, machine } = await openOld();
  applyHistory(machine, LAST);
  await machine.checkpoint();
  const old = [...contents.current].filter((pair) => !areIntact([pair])).map(([key]) => key);
  const write = vi.spyOn(engineDirectory.engine, 'write');
  await finishMigration(machine, clock);
  const keys = write.mock.calls.flatMap(([writes]) => Array.from(writes, ({ key }) => key));
  expect(keys.filter((key) => key !== 'lmigration')).toEqual(old.toSorted());
});

test('a power loss at any disk operation loses nothing, and the migration resumes', async () => {
  const expected = await expectedAt(LAST);
  const formats = new Set<string>();
  const options = { ...smallSteps, changeLogBytesMax: 0 };
  for (let operation = 1, isInterrupted = true; isInterrupted; operation += 1) {
    const disk = new SimDisk(operation);
    const clock = new TurningClock();
    const before = await openMachine(await openSimDirectory(disk), clock, options);
    applyHistory(before, RAISED - 1);
    await before.checkpoint();
    disk.crashAtNth(operation);
    isInterrupted = await (async () => {
      applyHistory(before, RAISED);
      // Rejects once a step has failed.
      for (await before.checkpoint(); before.format === 'migrating'; await before.checkpoint()) {
        await stepMigration(before, clock);
      }
    })().then(
      () => false,
      () => true,
    );
    disk.crash('power loss', operation);
    const later = new TurningClock();
    const after = await openMachine(await openSimDirectory(disk), later, options);
    formats.add(after.format);
    applyHistory(after, LAST);
    await finishMigration(after, later);
    expect([after.format, await resultOf(after)]).toEqual(['checked', expected]);
  }
  expect([...formats].toSorted()).toEqual(['checked', 'migrating', 'plain']);
});

describe('after the migration', () => {
  test.each([
    [
      'a flipped bit',
      (value: string) =>
        value.slice(0, -1) + String.fromCharCode(value.charCodeAt(value.length - 1) ^ 1),
    ],
    ['a missing envelope', (value: string) => value.slice(6)],
  ])('%s in any record is neither served nor sent to a peer', async (_, damage) => {
    const { contents, clock, machine } = await openOld();
    applyHistory(machine, LAST);
    await finishMigration(machine, clock);
    await machine.close();
    const whole = contents.current;
    const spaces = new Set<string>();
    for (const [key, value] of whole) {
      if (key.startsWith('w')) continue;
      spaces.add(key.charAt(0));
      const engine = new MemoryEngine({ current: new Map(whole).set(key, damage(value)) });
      await engine.write(
        [...whole.keys()]
          .filter((each) => each.startsWith('w'))
          .map((each) => ({ kind: 'delete', key: each })),
      );
      const opening = openMachine(engine, clock);
      const reads: ((damaged: Machine) => unknown)[] = key.startsWith('d')
        ? [(damaged) => damaged.get(0, Buffer.from(key.slice(5), 'latin1')), entriesOf, scrub]
        : [];
      for (const read of reads) await expect(opening.then(read)).rejects.toThrow(CorruptionError);
      const sending = opening.then(
        async (damaged) => await readAll(damaged.openSnapshot(metaOf(damaged))),
      );
      await expect(sending).rejects.toThrow(CorruptionError);
    }
    expect([...spaces].toSorted()).toEqual(['d', 'e', 'j', 'm', 's']);
  });
});

describe.each([
  ['at version 1', RAISED - 1, 0, 'plain'],
  ['that has not written version 2 yet', RAISED + 1, -1, 'checked'],
  ['that migrates', RAISED + 1, 2, 'checked'],
  ['that has migrated', RAISED + 1, 30, 'checked'],
])('the snapshot of a node %s', (_, last, steps, format) => {
  test.each([0, 5, RAISED].filter((applied) => applied < last))(
    'is installed on a node that has applied %i entries',
    async (applied) => {
      const { clock, machine: sender } = await openOld();
      applyHistory(sender, last);
      if (steps >= 0) await sender.checkpoint();
      for (let step = 0; step < steps; step += 1) await stepMigration(sender, clock);
      const chunks = await readAll(sender.openSnapshot(metaOf(sender)));

      const disk = new SimDisk(1);
      const first = await openMachine(await openSimDirectory(disk), clock, smallSteps);
      const begun = await first.receiveSnapshot(metaOf(sender));
      for (const chunk of chunks.slice(0, 2)) await begun.write(chunk);
      await first.close();
      const receiver = await openMachine(await openSimDirectory(disk), clock, smallSteps);
      applyHistory(receiver, applied);
      await receiver.checkpoint();
      const sink = await receiver.receiveSnapshot(metaOf(sender));
      expect(sink.next).toBe(2);
      await receive(sink, chunks);
      await sink.install();
      await clock.advance(50);
      expect([receiver.format, await resultOf(receiver)]).toEqual([format, await expectedAt(last)]);
      applyHistory(receiver, LAST);
      expect(await resultOf(receiver)).toEqual(await expectedAt(LAST));
    },
  );
});

test('a record damaged during staging fails the snapshot, not the node', async () => {
  const { clock, machine: sender } = await openOld();
  applyHistory(sender, LAST);
  const chunks = await readAll(sender.openSnapshot(metaOf(sender)));
  const engineDirectory = new MemoryDirectory();
  const staged = await engineDirectory.stage();
  vi.spyOn(engineDirectory, 'stage').mockResolvedValue(staged);
  const sink = await (await openMachine(engineDirectory, clock)).receiveSnapshot(metaOf(sender));
  for (const chunk of chunks) await sink.write(chunk);
  await staged.engine.write([{ kind: 'put', key: 'mversion', value: '2' }]);
  await expect(sink.finish()).rejects.toThrow(SnapshotRejectedError);
});

test('a snapshot at version 2 is the same before and after the migration', async () => {
  const { clock, machine } = await openOld();
  applyHistory(machine, RAISED);
  const before = await readAll(machine.openSnapshot(metaOf(machine)));
  await finishMigration(machine, clock);
  expect(await readAll(machine.openSnapshot(metaOf(machine)))).toEqual(before);
});
