/** The changes hub over a real state machine. */
import { describe, expect, test, vi } from 'vitest';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import { ChangesHub } from '../../../service/watch/changes-hub.ts';
import type { ChangesParams, ChangeStreamEvent } from '../../../service/index.ts';
import {
  ChangesOffError,
  DivergedError,
  OverloadedError,
  TooStaleError,
  UnauthenticatedError,
} from '../../../api/errors.ts';
import { changeReadersMax, watchGapMs } from '../../../api/limits.ts';
import { encodeKey } from '../../../api/model/index.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
} from '../../support/storage/kv-fixture.ts';
import { applyUpTo, metaOf, readAll, receive } from '../../support/storage/machine-snapshots.ts';
import { replacementOf, uuidOf } from '../../support/rpc/catalog-fixture.ts';
import type { ClientReads } from '../../../service/ports/gateway.ts';
import { readsOf } from '../../../service/kv/state-reads.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';
import { termJumpsMax } from '../../../storage/kv/jumps.ts';

async function setUp(options: Parameters<typeof openMachine>[2] = {}) {
  const clock = new ManualClock();
  const machine = await openMachine(new MemoryDirectory(), clock, options);
  const reads = {
    add: vi.fn<ClientReads['add']>(),
    addAdmitted: () => undefined,
    admit: () => undefined,
    streamDelayMs: () => 0,
  };
  const gateway = {
    state: readsOf(machine),
    isDiverged: false,
    lacksState: false,
    reads,
  };
  const hub = new ChangesHub({
    clock,
    gateway,
    watchedRanges: machine.watchedRanges,
    changes: () => machine.changes,
    catalog: () => machine.catalog,
  });
  const write = (...names: readonly string[]): void => {
    const mutations = names.map((name) => setOf([name], bytesValue(1)));
    machine.apply([entryOf(machine.lastApplied + 1, atomic({ mutations }))]);
  };
  const open = (since?: number, params: Partial<ChangesParams> = {}) => {
    const end = new AbortController();
    const reader = hub.read({
      range: { database: 0, start: encodeKey(['a']), end: encodeKey(['m']) },
      since: since === undefined ? undefined : asLogIndex(since),
      isCaughtUp: true,
      signal: end.signal,
      ...params,
    });
    let pending: ReturnType<typeof reader.events.next> | undefined;
    /** Returns the next event, or 'nothing' if there is none yet. The next call then awaits the same event. */
    const next = async () => {
      pending ??= reader.events.next();
      const timeout = clock.advance(2 * watchGapMs).then(() => 'nothing' as const);
      const received = await Promise.race([pending, timeout]);
      if (received !== 'nothing') pending = undefined;
      return received === 'nothing' ? received : outline(received);
    };
    return { end, reader, next };
  };
  return { clock, machine, gateway, hub, write, open };
}

/** Summarizes an event as [upTo, [commit index, number of changes]...], or returns how the stream ended. */
function outline(next: IteratorResult<ChangeStreamEvent, void>) {
  if (next.done === true) return 'end';
  const received = next.value;
  if (received.kind === 'resync') return received;
  return [received.upTo, ...received.commits.map(({ index, changes }) => [index, changes.length])];
}

test('a reader gets its starting position immediately, then whole commits in its range', async () => {
  const { write, open } = await setUp();
  write('a');
  const { next } = open();
  expect(await next()).toEqual([1]);
  expect(await next()).toBe('nothing');
  write('z');
  expect(await next()).toBe('nothing');
  write('b', 'z', 'c');
  write('z');
  write('d');
  expect(await next()).toEqual([5, [3, 2], [5, 1]]);
  expect(await next()).toBe('nothing');
});

test('readers that are served together get the commits of their own range and position', async () => {
  const { write, open } = await setUp();
  write('a');
  const range = { database: 0, start: encodeKey(['a']), end: encodeKey(['m']) };
  const readers = [
    open(),
    open(),
    open(0),
    open(1, { range: { ...range, end: encodeKey(['c']) } }),
    open(1, { range: { ...range, database: 1 } }),
  ];
  for (const { next } of readers) await next();
  write('b', 'd');
  const events = [];
  for (const { next } of readers) events.push(await next());
  expect(events).toEqual([[2, [2, 2]], [2, [2, 2]], [2, [1, 1], [2, 2]], [2, [2, 1]], 'nothing']);
});

test.each([
  [1, 1],
  [50, 5],
  [500, watchGapMs],
])('with %d readers, a busy range is sent after %d ms', async (count, gapMs) => {
  const { clock, write, open } = await setUp();
  for (let other = 1; other < count; other += 1) await open().reader.events.next();
  const { events } = open().reader;
  await events.next();
  const sentAt = async () => {
    const sent = events.next().then(() => clock.monotonic());
    write('a');
    for (;;) {
      await clock.advance(0);
      const at = await Promise.race([
        sent,
        new Promise<undefined>((done) => setImmediate(() => done(undefined))),
      ]);
      if (at !== undefined) return at;
      await clock.advance(1);
    }
  };
  await sentAt();
  const before = await sentAt();
  expect((await sentAt()) - before).toBe(gapMs);
});

test('a reader gets every commit after its versionstamp, across checkpoints', async () => {
  const { machine, write, open } = await setUp();
  for (let count = 0; count < 30; count += 1) {
    write('a');
    if (count % 7 === 0) await machine.checkpoint();
  }
  const { next } = open(12);
  expect(await next()).toEqual([12]);
  const expected = Array.from({ length: 18 }, (_, at) => [13 + at, 1]);
  expect(await next()).toEqual([30, ...expected]);
  expect(await next()).toBe('nothing');
});

test('a slow reader gets every commit, in messages of bounded size', async () => {
  const { machine, open } = await setUp();
  const { next } = open(0);
  await next();
  const value = { bytes: new Uint8Array(60_000), encoding: 'bytes' } as const;
  for (let index = 1; index <= 40; index += 1) {
    machine.apply([entryOf(index, atomic({ mutations: [setOf(['a'], value)] }))]);
  }
  const received: unknown[] = [];
  for (let message = await next(); Array.isArray(message); message = await next()) {
    expect(message.length).toBeLessThan(7);
    received.push(...message.slice(1));
  }
  expect(received).toEqual(Array.from({ length: 40 }, (_, at) => [at + 1, 1]));
});

test('progress advances with writes outside the range, but not past an unconsumed commit', async () => {
  const { clock, write, open } = await setUp();
  const { next, reader } = open();
  await next();
  expect(await next()).toBe('nothing');
  write('z');
  write('z');
  await clock.advance(100);
  expect(reader.deliveredUpTo).toBe(2);
  write('b');
  write('z');
  await clock.advance(100);
  // The commit was yielded, but the consumer has not requested more, so it may not have arrived.
  expect(reader.deliveredUpTo).toBe(2);
  expect(await next()).toEqual([4, [3, 1]]);
  expect(reader.deliveredUpTo).toBe(2);
  expect(await next()).toBe('nothing');
  expect(reader.deliveredUpTo).toBe(4);
});

describe('a reader gets a resync event', () => {
  test('if its starting position has expired', async () => {
    const { machine, write, open } = await setUp({ changeLogAgeMsMax: 5 });
    for (let count = 0; count < 20; count += 1) {
      write('a');
      await machine.checkpoint();
    }
    const { oldest } = machine.changes;
    expect(oldest).toBeGreaterThan(10);
    const { next } = open(3);
    expect(await next()).toEqual({
      kind: 'resync',
      reason: 'windowPassed',
      oldest,
      oldestMs: 1001 + oldest,
      newest: 20,
    });
    expect(await next()).toBe('end');
    expect(await open(oldest).next()).toEqual([oldest]);
  });

  test('if it falls too far behind', async () => {
    const { machine, write, open } = await setUp({ changeLogAgeMsMax: 5 });
    const { next } = open();
    await next();
    write('a');
    expect(await next()).toEqual([1, [1, 1]]);
    for (let count = 0; count < 20; count += 1) {
      write('a');
      await machine.checkpoint();
    }
    expect(await next()).toMatchObject({ kind: 'resync', reason: 'windowPassed' });
  });

  test('if a snapshot has replaced the state', async () => {
    const sender = await setUp();
    applyUpTo(sender.machine, 30);
    const { machine, write, open } = await setUp();
    write('a');
    const { next } = open();
    await next();
    expect(await next()).toBe('nothing');
    const source = sender.machine.openSnapshot(metaOf(sender.machine));
    const sink = await machine.receiveSnapshot(source.meta);
    await receive(sink, await readAll(source));
    await sink.install();
    source.close();
    expect(await next()).toMatchObject({ kind: 'resync', oldest: 30, newest: 30 });
  });

  test('if its versionstamp was never issued, provided that the node has caught up', async () => {
    const { open } = await setUp();
    expect(await open(9).next()).toMatchObject({ kind: 'resync', reason: 'neverReached' });
    await expect(open(9, { isCaughtUp: false }).next()).rejects.toThrow(TooStaleError);
  });
});

describe('a reader ends', () => {
  test('when its token is revoked, when the node diverges, and when the node stops', async () => {
    const { clock, gateway, hub, open } = await setUp();
    const denied = open(undefined, {
      checkAccess: () => {
        throw new UnauthenticatedError('gone');
      },
    });
    await expect(denied.next()).rejects.toThrow(UnauthenticatedError);
    const [wrong, stopped] = [open(), open()];
    await wrong.next();
    await stopped.next();
    const failing = wrong.next();
    gateway.isDiverged = true;
    hub.onDiverged();
    await expect(failing).rejects.toThrow(DivergedError);
    gateway.isDiverged = false;
    hub.stop();
    await clock.run();
    expect(hub.readerCount).toBeLessThan(2);
  });

  test("immediately on a node without a change log, or beyond the database's share of readers", async () => {
    const off = await setUp({ changeLogBytesMax: 0 });
    await expect(off.open().next()).rejects.toThrow(ChangesOffError);
    const { hub, open } = await setUp();
    const readers = Array.from({ length: changeReadersMax }, () => open().reader);
    for (const reader of readers) await reader.events.next();
    await expect(open().next()).rejects.toThrow(OverloadedError);
    const other = open(undefined, {
      range: { database: 1, start: encodeKey(['a']), end: encodeKey(['m']) },
    }).reader;
    await other.events.next();
    expect([hub.readerCountOf(0), hub.readerCountOf(1)]).toEqual([changeReadersMax, 1]);
    for (const reader of [...readers, other]) await reader.events.return();
    expect(hub.readerCount).toBe(0);
  });
});

/** Entry 2 sets a key, 3 deletes outside the readers' range, 4 inside it, and 5 sets a key. */
async function withDeletions() {
  const { machine, write, open } = await setUp();
  machine.apply([entryOf(1, { kind: 'raiseClusterVersion', term: asTerm(1), version: 2 })]);
  const deleteRange = (start: string, end: string): void => {
    const mutation = {
      kind: 'deleteRange',
      key: encodeKey([start]),
      end: encodeKey([end]),
    } as const;
    machine.apply([entryOf(machine.lastApplied + 1, atomic({ mutations: [mutation] }))]);
  };
  write('a');
  deleteRange('m', 'z');
  deleteRange('c', 'z');
  write('b');
  return { open, deleteRange };
}

describe('a range deletion', () => {
  const resync = { kind: 'resync', reason: 'rangeDeleted', oldest: 4, newest: 5 };

  test('is a commit for a reader that asked for it, and wakes that reader', async () => {
    const { open, deleteRange } = await withDeletions();
    const { next } = open(1, { rangeDeletes: true });
    expect([await next(), await next()]).toEqual([[1], [5, [2, 1], [4, 0], [5, 1]]]);
    expect(await next()).toBe('nothing');
    deleteRange('a', 'b');
    expect(await next()).toEqual([6, [6, 0]]);
  });

  test('is a resync for any other reader, after the commits before it', async () => {
    const { next } = (await withDeletions()).open(1);
    const events = [await next(), await next(), await next(), await next()];
    expect(events).toEqual([[1], [3, [2, 1]], resync, 'end']);
  });

  test('is the first event of a reader that resumes before it', async () => {
    const { open } = await withDeletions();
    expect(await open(3).next()).toEqual(resync);
    expect(await open(4).next()).toEqual([4]);
  });
});

test('no reader passes a replacement without a resync', async () => {
  const { clock, machine, hub, write, open } = await setUp();
  machine.apply([entryOf(1, { kind: 'createDatabase', id: uuidOf(1), name: 'copy' })]);
  const idle = open();
  expect([await idle.next(), await idle.next()]).toEqual([[1], 'nothing']);
  machine.apply([entryOf(2, replacementOf(0, 1, 2))]);
  write('a');
  await clock.advance(watchGapMs);
  expect(idle.reader.deliveredUpTo).toBe(1);
  hub.onApplied();
  for (const { next } of [idle, open(1)])
    expect(await next()).toMatchObject({ kind: 'resync', reason: 'replaced' });
  const { next } = open(2);
  expect([await next(), await next(), await next()]).toEqual([[2], [3, [3, 1]], 'nothing']);
  write('b');
  expect(await next()).toEqual([4, [4, 1]]);
});

test('a reader counts a read for each change that it is sent', async () => {
  const { open, write, gateway } = await setUp();
  const { next } = open();
  await next();
  write('a', 'b', 'z');
  await next();
  const charges = gateway.reads.add.mock.calls.map(([{ database, user }, count]) => [
    database,
    count,
    user,
  ]);
  expect(charges).toEqual([[0, 2, undefined]]);
});

test('readers that are far behind read one chunk in a turn between them', async () => {
  const { clock, machine, open, write } = await setUp();
  for (let count = 0; count < 20; count += 1)
    write(...Array.from({ length: 500 }, (_, at) => `z${at}`.padEnd(500)));
  const readers = Array.from({ length: 5 }, () => open(0, { rangeDeletes: true }).reader);
  for (const { events } of readers) await events.next();
  const read = vi.spyOn(machine.changes, 'read');
  const readsByTurn: number[] = [];
  const countTurn = (): void => {
    readsByTurn.push(read.mock.calls.length);
    read.mockClear();
    if (readsByTurn.length < 200) clock.soon(countTurn);
  };
  for (const { events } of readers) void events.next();
  countTurn();
  await clock.run();
  expect(readsByTurn.filter((count) => count > 0).length).toBeGreaterThan(10);
  expect(Math.max(...readsByTurn)).toBe(1);
});

async function setUpJumps() {
  const parts = await setUp();
  const { machine } = parts;
  machine.apply([entryOf(1, { kind: 'raiseClusterVersion', term: asTerm(1), version: 5 })]);
  const stamp = (): number => machine.lastApplied + machine.catalog.slots.offsetOf(0);
  const elect = (): void => {
    const entry = entryOf(machine.lastApplied + 1, atomic({}));
    machine.apply([{ ...entry, kind: 'leaderStart', command: machine.termPayload() }]);
  };
  return { ...parts, stamp, elect };
}

describe('jumps of versionstamps', () => {
  test('a reader goes on across an election and an import, and another resumes across them', async () => {
    const { machine, write, open, stamp, elect } = await setUpJumps();
    const running = open();
    await running.next();
    const importing = () =>
      machine.apply([entryOf(machine.lastApplied + 1, { ...atomic({}), importedIndex: 2 ** 50 })]);
    const commits = [() => undefined, elect, importing, elect].map((step) => {
      step();
      write('b');
      return [stamp(), 1];
    });
    expect(stamp()).toBeGreaterThan(2 ** 50);
    expect(machine.catalog.slots.offsetOf(1)).toBeLessThan(2 ** 47);
    expect(await running.next()).toEqual([stamp(), ...commits]);
    for (const [at, [since]] of commits.slice(0, -1).entries()) {
      const { next } = open(since);
      expect([await next(), await next()]).toEqual([[since], [stamp(), ...commits.slice(at + 1)]]);
    }
  });

  test('a position that was jumped over, or is forgotten, gets a resync', async () => {
    const { write, open, stamp, elect } = await setUpJumps();
    elect();
    write('b');
    const lost = { reason: 'neverReached', newest: stamp() };
    expect(await open(2).next()).toMatchObject(lost);
    expect(await open(1, { isWithinEntry: true }).next()).toMatchObject(lost);
    for (let count = 1; count < termJumpsMax; count += 1) elect();
    expect(await open(1).next()).toEqual([1]);
    elect();
    expect(await open(1).next()).toMatchObject({ reason: 'windowPassed' });
  });
});
