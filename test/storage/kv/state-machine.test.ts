import { describe, expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { MemoryEngineContents } from '../../../storage/engine/memory-engine.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import { IoError, ViewEndedError } from '../../../storage/errors.ts';
import { encodeKey } from '../../../api/model/index.ts';
import type { ReadView } from '../../../storage/kv/read/reader.ts';
import { decodeRecord } from '../../../storage/kv/model/record.ts';
import { KvStateMachine, stateMachineDefaults } from '../../../storage/kv/state-machine.ts';
import { HeldEngine } from '../../support/storage/held-engine.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import {
  atomic,
  entryOf,
  directoryOf,
  openMachine,
  setEntry,
  valueOf,
} from '../../support/storage/kv-fixture.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { getIn } from '../../support/storage/view-get.ts';

const makeContents = (): MemoryEngineContents => ({ current: new Map() });
const deleteEntry = (index: number, name: string) =>
  entryOf(index, atomic({ mutations: [{ kind: 'delete', key: encodeKey([name]) }] }));

async function listOf(view: ReadView): Promise<string[]> {
  const scan = view.scan({
    database: 0,
    start: Uint8Array.of(),
    end: Uint8Array.of(255),
    reverse: false,
  });
  const entries = await scan.next({ countMax: 1000, bytesMax: 1_000_000 });
  await scan.close();
  return entries.map(
    ({ key, record }) =>
      `${Buffer.from(key, 'latin1').toString('hex')}=${Buffer.from(decodeRecord(record).value.bytes).toString('hex')}`,
  );
}

test('apply stops when its time budget runs out, after at least one entry', async () => {
  const machine = await openMachine(new MemoryEngine(), immediateClock);
  const entries = [1, 2, 3].map((index) => setEntry(index, 'a', index));
  expect(machine.apply(entries, () => false)).toHaveLength(1);
  expect([machine.lastApplied, valueOf(machine, 'a')]).toEqual([1, '01']);
  expect(machine.apply(entries.slice(1), () => machine.lastApplied < 3)).toHaveLength(2);
  await machine.close();
});

describe('a checkpoint', () => {
  test('starts after the interval and only if something was applied', async () => {
    const clock = new ManualClock();
    const machine = await openMachine(new MemoryEngine(), clock);
    await clock.advance(5000);
    expect(machine.durableIndex).toBe(0);
    machine.apply([setEntry(1, 'a', 1)]);
    await clock.advance(999);
    expect(machine.durableIndex).toBe(0);
    await clock.advance(1);
    expect(machine.durableIndex).toBe(1);
    machine.apply([setEntry(2, 'a', 2)]);
    await clock.advance(1000);
    expect(machine.durableIndex).toBe(2);
    await machine.close();
  });

  test('starts at a random fraction of its bounds, drawn each time', async () => {
    const clock = new ManualClock();
    const draws = [0, 0.5, 0];
    const machine = await KvStateMachine.open(
      { ...stateMachineDefaults, checkpointBytesMax: 4000, changeLogBytesMax: 0 },
      {
        directory: directoryOf(new MemoryEngine()),
        clock,
        logger: silentLogger,
        random: { next: () => draws.shift() ?? 0 },
        onFatal: () => undefined,
      },
    );
    for (const [at, waitMs] of [500, 750].entries()) {
      machine.apply([setEntry(at + 1, 'a', 1)]);
      await clock.advance(waitMs - 1);
      expect(machine.durableIndex).toBe(at);
      await clock.advance(1);
      expect(machine.durableIndex).toBe(at + 1);
    }
    machine.apply(Array.from({ length: 30 }, (_, at) => setEntry(at + 3, 'a', 1)));
    await clock.advance(1);
    expect(machine.durableIndex).toBe(32);
    await machine.close();
  });

  test('starts when the memtable exceeds its limit, and apply continues until the next one is full', async () => {
    const clock = new ManualClock();
    const engine = new HeldEngine(makeContents());
    const machine = await openMachine(engine, clock, { checkpointBytesMax: 200 });
    machine.apply([setEntry(1, 'a', 1), setEntry(2, 'b', 2), setEntry(3, 'c', 3)]);
    expect(machine.isFull).toBe(false);
    machine.apply([setEntry(4, 'a', 4)]);
    expect(machine.isFull).toBe(false);
    machine.apply([setEntry(5, 'b', 5), setEntry(6, 'c', 6)]);
    expect(machine.isFull).toBe(true);
    const capacity = machine.whenDrained();
    engine.release();
    await capacity;
    // The next checkpoint starts at once with the pending writes.
    expect([machine.isFull, machine.durableIndex]).toEqual([false, 3]);
    engine.release();
    await machine.whenDrained();
    expect([machine.isFull, machine.durableIndex]).toEqual([false, 6]);
    expect([valueOf(machine, 'a'), valueOf(machine, 'b'), valueOf(machine, 'c')]).toEqual([
      '04',
      '05',
      '06',
    ]);
    await machine.close();
  });

  test('that is lost in a crash leaves an exact prefix, and the log replays the rest', async () => {
    const contents = makeContents();
    const engine = new HeldEngine(contents);
    const machine = await openMachine(engine, immediateClock);
    machine.apply([setEntry(1, 'a', 1), setEntry(2, 'b', 2)]);
    const first = machine.checkpoint();
    engine.release();
    await first;
    const tail = [setEntry(3, 'a', 3), deleteEntry(4, 'b'), setEntry(5, 'c', 5)];
    machine.apply(tail);
    void machine.checkpoint();
    // The crash: this engine's writes never settle.
    const reopened = await openMachine(
      new MemoryEngine({ current: contents.current }),
      immediateClock,
    );
    expect(reopened.lastApplied).toBe(2);
    expect([valueOf(reopened, 'a'), valueOf(reopened, 'b')]).toEqual(['01', '02']);
    reopened.apply(tail);
    for (const name of ['a', 'b', 'c'])
      expect(valueOf(reopened, name)).toBe(valueOf(machine, name));
    await reopened.close();
  });

  test('that fails is reported once and stops apply (D-6)', async () => {
    const failures: unknown[] = [];
    const engine = new HeldEngine(makeContents());
    const machine = await KvStateMachine.open(stateMachineDefaults, {
      directory: directoryOf(engine),
      clock: immediateClock,
      logger: silentLogger,
      onFatal: (error) => failures.push(error),
    });
    machine.apply([setEntry(1, 'a', 1)]);
    const checkpoint = machine.checkpoint();
    engine.release(new IoError('injected', { path: '/state' }));
    await expect(checkpoint).rejects.toThrow('injected');
    expect(failures).toHaveLength(1);
    expect(() => machine.apply([setEntry(2, 'a', 2)])).toThrow('injected');
    expect(machine.durableIndex).toBe(0);
    await machine.close();
    await machine.close();
  });
});

describe('a mismatch (H-2)', () => {
  const mismatch = {
    index: asLogIndex(256),
    hash: 'a'.repeat(16),
    quorumHash: 'b'.repeat(16),
  };

  test('is stored even if the node stops right away, and the first one wins', async () => {
    const contents = makeContents();
    const machine = await openMachine(new MemoryEngine(contents), immediateClock);
    machine.apply([setEntry(1, 'a', 1)]);
    machine.storeMismatch(mismatch);
    await machine.close();
    const reopened = await openMachine(new MemoryEngine(contents), immediateClock);
    expect([reopened.mismatch, valueOf(reopened, 'a')]).toEqual([mismatch, '01']);
    reopened.storeMismatch({ ...mismatch, index: asLogIndex(512) });
    await reopened.close();
    expect((await openMachine(new MemoryEngine(contents), immediateClock)).mismatch).toEqual(
      mismatch,
    );
  });

  test('is written between checkpoints (D-4)', async () => {
    const engine = new HeldEngine(makeContents());
    const machine = await openMachine(engine, immediateClock);
    machine.apply([setEntry(1, 'a', 1)]);
    const first = machine.checkpoint();
    machine.storeMismatch(mismatch);
    machine.apply([setEntry(2, 'a', 2)]);
    engine.release();
    await first;
    expect([machine.durableIndex, machine.mismatch]).toEqual([1, undefined]);
    const second = machine.checkpoint();
    engine.release();
    await machine.whenDrained();
    expect([machine.durableIndex, machine.mismatch]).toEqual([1, mismatch]);
    engine.release();
    await second;
    expect(machine.durableIndex).toBe(2);
    await machine.close();
  });

  test('that cannot be stored stops the node (D-6)', async () => {
    const failures: unknown[] = [];
    const engine = new HeldEngine(makeContents());
    const machine = await KvStateMachine.open(stateMachineDefaults, {
      directory: directoryOf(engine),
      clock: immediateClock,
      logger: silentLogger,
      onFatal: (error) => failures.push(error),
    });
    machine.storeMismatch(mismatch);
    engine.release(new IoError('injected', { path: '/state' }));
    await machine.whenDrained();
    expect(failures).toHaveLength(1);
    expect(() => machine.apply([setEntry(1, 'a', 1)])).toThrow('injected');
    await machine.close();
  });
});

describe('a view', () => {
  test('is unaffected by later applies, deletions and checkpoints', async () => {
    const machine = await openMachine(new MemoryEngine(), immediateClock);
    machine.apply([setEntry(1, 'a', 1), setEntry(2, 'b', 2)]);
    await machine.checkpoint();
    machine.apply([setEntry(3, 'b', 3), setEntry(4, 'c', 4)]);
    const early = machine.openView();
    const expected = ['026100=01', '026200=03', '026300=04'];
    machine.apply([deleteEntry(5, 'a'), setEntry(6, 'b', 6), setEntry(7, 'd', 7)]);
    expect(await listOf(early)).toEqual(expected);
    await machine.checkpoint();
    machine.apply([setEntry(8, 'a', 8), deleteEntry(9, 'c')]);
    await machine.checkpoint();
    const late = machine.openView();
    expect(await listOf(early)).toEqual(expected);
    const found = ['a', 'b', 'c', 'd'].map(
      async (name) => await getIn(early, 0, encodeKey([name])),
    );
    expect((await Promise.all(found)).map((entry) => entry?.value.bytes[0])).toEqual([
      1,
      3,
      4,
      undefined,
    ]);
    expect(await listOf(late)).toEqual(['026100=08', '026200=06', '026400=07']);
    early.close();
    early.close();
    await expect(listOf(early)).rejects.toThrow('closed view');
    late.close();
    await machine.close();
  });

  test('opened during a checkpoint is consistent', async () => {
    const engine = new HeldEngine(makeContents());
    const machine = await openMachine(engine, immediateClock);
    machine.apply([setEntry(1, 'a', 1)]);
    const writing = machine.checkpoint();
    machine.apply([setEntry(2, 'b', 2)]);
    const view = machine.openView();
    machine.apply([setEntry(3, 'a', 3), setEntry(4, 'c', 4)]);
    expect(await listOf(view)).toEqual(['026100=01', '026200=02']);
    engine.release();
    await writing;
    const second = machine.checkpoint();
    engine.release();
    await second;
    expect(machine.durableIndex).toBe(4);
    expect(await listOf(view)).toEqual(['026100=01', '026200=02']);
    view.close();
    await machine.close();
  });

  test('opened after a checkpoint sees it, even if another view was read during it', async () => {
    const engine = new HeldEngine(makeContents());
    const machine = await openMachine(engine, immediateClock);
    machine.apply([setEntry(1, 'a', 1)]);
    const writing = machine.checkpoint();
    const beside = machine.openView();
    expect(await listOf(beside)).toEqual(['026100=01']);
    engine.release();
    await writing;
    const view = machine.openView();
    expect(await listOf(view)).toEqual(['026100=01']);
    expect(await listOf(beside)).toEqual(['026100=01']);
    for (const one of [beside, view]) one.close();
    await machine.close();
  });

  test('ends with an error to its reader when the state machine closes', async () => {
    const machine = await openMachine(new MemoryEngine(), immediateClock);
    machine.apply([setEntry(1, 'a', 1)]);
    const view = machine.openView();
    await machine.close();
    await expect(listOf(view)).rejects.toThrow(ViewEndedError);
    view.close();
  });
});
