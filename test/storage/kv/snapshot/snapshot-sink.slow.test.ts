import { describe, expect, test, vi } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import { InvariantError } from '../../../../base/invariant.ts';
import type { SnapshotChunk } from '../../../../raft/index.ts';
import { MemoryEngine } from '../../../../storage/engine/memory-engine.ts';
import { IoError, SnapshotRejectedError, ViewEndedError } from '../../../../storage/errors.ts';
import { StagedSnapshotSink } from '../../../../storage/kv/snapshot/snapshot-sink.ts';
import type { KvStateMachine } from '../../../../storage/kv/state-machine.ts';
import {
  addToTotals,
  encodeEnd,
  encodeRecords,
  noTotals,
  sealChunk,
} from '../../../../storage/kv/snapshot/snapshot-format.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { openMachine } from '../../../support/storage/kv-fixture.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { SimEngine } from '../../../../verify/sim/disk/sim-engine.ts';
import { Generations } from '../../../../storage/engine/generations.ts';
import { silentLogger } from '../../../../base/logger.ts';
import { SimDisk } from '../../../../verify/sim/disk/sim-disk.ts';
import {
  STATE_DIRECTORY,
  applyUpTo,
  contentsOf,
  metaAt,
  metaOf,
  openSimDirectory,
  readAll,
  receive,
} from '../../../support/storage/machine-snapshots.ts';
import { getIn } from '../../../support/storage/view-get.ts';

const LAST = 300;
const ID = 'sender-1-1';

/** A state machine that has applied `LAST` entries, and its snapshot. */
async function makeSender(last = LAST): Promise<{
  readonly machine: KvStateMachine;
  readonly chunks: readonly SnapshotChunk[];
}> {
  const machine = await openMachine(new MemoryEngine(), immediateClock);
  applyUpTo(machine, last);
  return { machine, chunks: await readAll(machine.openSnapshot(metaOf(machine))) };
}

async function openReceiver(disk = new SimDisk(1)): Promise<KvStateMachine> {
  return await openMachine(await openSimDirectory(disk), immediateClock);
}

/** Its engine does not rewrite the whole state after each large chunk. */
async function openLargeReceiver(disk: SimDisk): Promise<KvStateMachine> {
  const openEngine = async (directory: string) =>
    await SimEngine.open({ directory, isBarrierOn: true, logBytesMax: Infinity }, disk);
  const deps = { disk, openEngine, logger: silentLogger };
  const directory = await Generations.open({ directory: STATE_DIRECTORY }, deps);
  return await openMachine(directory, immediateClock);
}

function staged(disk: SimDisk): readonly string[] {
  return disk.paths().filter((path) => path.startsWith(`${STATE_DIRECTORY}/staging/`));
}

/** Splits the records of `chunks` into several small chunks, as a large state would have. */
async function makeManyChunks(): Promise<readonly SnapshotChunk[]> {
  const records = Array.from({ length: 40 }, (_, at) => `d\0\0\0\0k${String(at).padStart(3, '0')}`);
  const { chunks } = await makeSender();
  const [header] = chunks;
  if (header === undefined) throw new Error('no header');
  const bodies = [0, 10, 20, 30].map((start) =>
    encodeRecords(records.slice(start, start + 10).map((key) => [key, '3'] as const)),
  );
  const totals = bodies.reduce((sum, bytes) => addToTotals(sum, { count: 10, bytes }), noTotals);
  return [header.bytes, ...bodies, encodeEnd(totals)].map((bytes, number) =>
    sealChunk(ID, number, bytes),
  );
}

/** A snapshot with `count` large chunks, of one record each. */
async function makeLargeChunks(count: number): ReturnType<typeof makeSender> {
  const { machine, chunks } = await makeSender();
  const bodies = Array.from({ length: count }, (_, at) =>
    encodeRecords([[`d\0\0\0\0k${100 + at}`, '3'.repeat(256 * 1024)]]),
  );
  const totals = bodies.reduce((sum, bytes) => addToTotals(sum, { count: 1, bytes }), noTotals);
  const rest = [...bodies, encodeEnd(totals)].map((bytes, at) => sealChunk(ID, at + 1, bytes));
  return { machine, chunks: [...chunks.slice(0, 1), ...rest] };
}

describe('a received snapshot', () => {
  test('becomes the state, and the next entry is applied to it', async () => {
    const { machine: sender, chunks } = await makeSender();
    const disk = new SimDisk(1);
    const receiver = await openReceiver(disk);
    applyUpTo(receiver, 20, 7);
    const sink = await receiver.receiveSnapshot(metaOf(sender));
    await receive(sink, chunks);
    expect(receiver.lastApplied).toBe(20);
    await sink.install();
    expect([receiver.lastApplied, receiver.durableIndex]).toEqual([LAST, LAST]);
    expect([receiver.lastAppliedTerm, receiver.now]).toEqual([sender.lastAppliedTerm, sender.now]);
    expect(await contentsOf(receiver)).toEqual(await contentsOf(sender));
    for (const machine of [sender, receiver]) applyUpTo(machine, LAST + 30);
    expect(await contentsOf(receiver)).toEqual(await contentsOf(sender));
    await receiver.checkpoint();
    await receiver.close();
    const again = await openReceiver(disk);
    expect(again.lastApplied).toBe(LAST + 30);
    expect(again.installedSnapshot).toBeUndefined();
    expect(await contentsOf(again)).toEqual(await contentsOf(sender));
  });

  test('is reported as installed until a later entry is checkpointed', async () => {
    const { machine: sender, chunks } = await makeSender();
    const disk = new SimDisk(1);
    const receiver = await openReceiver(disk);
    const sink = await receiver.receiveSnapshot(metaOf(sender));
    await receive(sink, chunks);
    await sink.install();
    await receiver.close();
    expect((await openReceiver(disk)).installedSnapshot).toEqual(metaOf(sender));
  });

  test('clears the mismatch of the previous state (H-2)', async () => {
    const { machine: sender, chunks } = await makeSender();
    const receiver = await openReceiver();
    applyUpTo(receiver, 20);
    receiver.storeMismatch({
      index: asLogIndex(1),
      hash: 'a'.repeat(16),
      quorumHash: 'b'.repeat(16),
    });
    const sink = await receiver.receiveSnapshot(metaOf(sender));
    await receive(sink, chunks);
    expect(receiver.mismatch).toBeDefined();
    await sink.install();
    expect(receiver.mismatch).toBeUndefined();
    await receiver.close();
  });

  test('can be sent on unchanged', async () => {
    const { machine: sender, chunks } = await makeSender();
    const receiver = await openReceiver();
    const sink = await receiver.receiveSnapshot(metaOf(sender));
    await receive(sink, chunks);
    await sink.install();
    expect(await readAll(receiver.openSnapshot(metaOf(sender)))).toEqual(chunks);
  });

  test('ends earlier views, and new views see the new state (S-11)', async () => {
    const { machine: sender, chunks } = await makeSender();
    const receiver = await openReceiver();
    applyUpTo(receiver, 20);
    const view = receiver.openView();
    const range = { database: 0, start: new Uint8Array(), end: Uint8Array.of(255), reverse: false };
    const scan = view.scan(range);
    await scan.next({ countMax: 2, bytesMax: 1000 });
    const source = receiver.openSnapshot(metaOf(receiver, 'own-1-1'));
    const sink = await receiver.receiveSnapshot(metaOf(sender));
    await receive(sink, chunks);
    expect(await getIn(view, 0, Uint8Array.of(1))).toBeUndefined();
    await sink.install();
    expect(() => view.scan(range)).toThrow(ViewEndedError);
    await expect(scan.next({ countMax: 2, bytesMax: 1000 })).rejects.toThrow(ViewEndedError);
    await expect(source.read(1)).rejects.toThrow(ViewEndedError);
    await scan.close();
    view.close();
    source.close();
    expect(await contentsOf(receiver)).toEqual(await contentsOf(sender));
    await receiver.close();
  });

  test('is rejected if the applied index has caught up with it', async () => {
    const { machine: sender, chunks } = await makeSender(30);
    const disk = new SimDisk(1);
    const receiver = await openReceiver(disk);
    const sink = await receiver.receiveSnapshot(metaOf(sender));
    await receive(sink, chunks);
    applyUpTo(receiver, 30, 7);
    await expect(sink.install()).rejects.toThrow(SnapshotRejectedError);
    expect(staged(disk)).toEqual([]);
    applyUpTo(receiver, 40, 7);
    await receiver.close();
  });

  test('blocks apply during the install', async () => {
    const { machine: sender, chunks } = await makeSender();
    const receiver = await openReceiver();
    applyUpTo(receiver, 20);
    const sink = await receiver.receiveSnapshot(metaOf(sender));
    await receive(sink, chunks);
    const checkpoint = receiver.checkpoint();
    const installing = sink.install();
    await Promise.resolve();
    await Promise.resolve();
    expect(receiver.isFull).toBe(true);
    expect(() => applyUpTo(receiver, 21)).toThrow(InvariantError);
    await receiver.whenDrained();
    expect([receiver.isFull, receiver.lastApplied]).toEqual([false, LAST]);
    await Promise.all([checkpoint, installing]);
  });
});

describe('two snapshots in a row (S-10)', () => {
  test('the second replaces the first, which is then rejected', async () => {
    const { machine: sender, chunks } = await makeSender();
    const disk = new SimDisk(1);
    const receiver = await openReceiver(disk);
    const first = await receiver.receiveSnapshot(metaOf(sender));
    await first.write(chunks[0] ?? sealChunk(ID, 0, new Uint8Array()));
    applyUpTo(sender, LAST + 10);
    const meta = metaOf(sender, 'sender-1-2');
    const later = await readAll(sender.openSnapshot(meta));
    const second = await receiver.receiveSnapshot(meta);
    expect(staged(disk).every((path) => path.includes('sender-1-2'))).toBe(true);
    await expect(first.write(chunks[1] ?? sealChunk(ID, 1, new Uint8Array()))).rejects.toThrow(
      SnapshotRejectedError,
    );
    await receive(second, later);
    await second.install();
    expect(receiver.lastApplied).toBe(LAST + 10);

    applyUpTo(sender, LAST + 20);
    const third = await receiver.receiveSnapshot(metaOf(sender, 'sender-1-3'));
    await receive(third, await readAll(sender.openSnapshot(metaOf(sender, 'sender-1-3'))));
    await third.install();
    expect(await contentsOf(receiver)).toEqual(await contentsOf(sender));
    expect(staged(disk)).toEqual([]);
    await receiver.close();
  });
});

/** Returns a disk on which a crashed node left three staged chunks. */
async function leave(): Promise<SimDisk> {
  const disk = new SimDisk(1);
  const receiver = await openReceiver(disk);
  const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
  const chunks = await makeManyChunks();
  for (const chunk of chunks.slice(0, 3)) await sink.write(chunk);
  await receiver.close();
  expect(staged(disk)).not.toEqual([]);
  return disk;
}

describe('a snapshot staged before a crash', () => {
  test('is removed half an hour after the start, unless the transfer resumes', async () => {
    for (const isTakenUp of [false, true]) {
      const disk = await leave();
      const clock = new ManualClock();
      const receiver = await openMachine(await openSimDirectory(disk), clock);
      for (let minute = 0; minute < 29; minute += 1) await clock.advance(60_000);
      await clock.advance(59_000);
      expect(staged(disk)).not.toEqual([]);
      if (isTakenUp) await receiver.receiveSnapshot(metaAt({ index: LAST }));
      await clock.advance(2_000);
      await receiver.close();
      expect(staged(disk).length > 0).toBe(isTakenUp);
    }
  });

  test('is kept by a node that stops sooner', async () => {
    const disk = await leave();
    await (await openReceiver(disk)).close();
    expect(staged(disk)).not.toEqual([]);
  });
});

describe('a transfer resumes (S-5)', () => {
  test('in the same process, at the next chunk', async () => {
    const chunks = await makeManyChunks();
    const receiver = await openReceiver();
    const first = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    for (const chunk of chunks.slice(0, 3)) await first.write(chunk);
    const again = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    expect(again.next).toBe(3);
    await receive(again, chunks);
    await again.install();
    expect(await contentsOf(receiver)).toHaveLength(40);
  });

  test('after a power loss at any chunk, or after the last', async () => {
    const chunks = await makeManyChunks();
    for (let count = 0; count <= chunks.length; count += 1) {
      const disk = new SimDisk(1);
      const receiver = await openReceiver(disk);
      const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
      for (const chunk of chunks.slice(0, count)) await sink.write(chunk);
      if (count === chunks.length) await sink.finish();
      disk.crash('power loss', count);
      const restarted = await openReceiver(disk);
      expect(restarted.lastApplied).toBe(0);
      const resumed = await restarted.receiveSnapshot(metaAt({ index: LAST }));
      expect(resumed.next).toBe(count);
      await receive(resumed, chunks);
      await resumed.install();
      expect(await contentsOf(restarted)).toHaveLength(40);
    }
  });

  test('unless the offer has the same id but different metadata', async () => {
    const chunks = await makeManyChunks();
    const disk = new SimDisk(1);
    const receiver = await openReceiver(disk);
    const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    for (const chunk of chunks.slice(0, 3)) await sink.write(chunk);
    const other = await receiver.receiveSnapshot(metaAt({ index: LAST + 1 }));
    expect(other.next).toBe(0);
  });
});

describe('the sink keeps earlier chunks but rejects', () => {
  test('any chunk with a flipped bit (S-6)', async () => {
    const chunks = await makeManyChunks();
    const receiver = await openReceiver();
    const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    for (const chunk of chunks) {
      for (let bit = 0; bit < chunk.bytes.length * 8; bit += 41) {
        const bytes = chunk.bytes.slice();
        bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) ^ (1 << (bit & 7));
        await expect(sink.write({ ...chunk, bytes })).rejects.toThrow(SnapshotRejectedError);
      }
      expect(sink.next).toBe(chunk.number);
      await sink.write(chunk);
    }
    await sink.finish();
    await sink.install();
  });

  test('a chunk that is out of order, from another snapshot or after the last', async () => {
    const chunks = await makeManyChunks();
    const receiver = await openReceiver();
    const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    const [header, second, third] = chunks;
    if (header === undefined || second === undefined || third === undefined) throw new Error();
    await expect(sink.write(second)).rejects.toThrow('received chunk 1, expected chunk 0');
    await sink.write(header);
    await expect(sink.write(third)).rejects.toThrow('received chunk 2, expected chunk 1');
    await expect(sink.write(sealChunk('other-1-1', 1, second.bytes))).rejects.toThrow('is damaged');
    for (const chunk of chunks.slice(1)) await sink.write(chunk);
    const more = sealChunk(ID, chunks.length, encodeRecords([['dz', '3']]));
    await expect(sink.write(more)).rejects.toThrow('a chunk after the last');
    await sink.finish();
  });

  test.each([
    ['a local key', [['lsnapshot', 'x']]],
    ['a key of the apply journal', [['j00000000', 'x']]],
    ['the checkpoint mark', [['mapplied', 'x']]],
    ['keys that are not in order', [['db', 'x'], ['da', 'x']]], // prettier-ignore
    ['a key twice', [['da', 'x'], ['da', 'x']]], // prettier-ignore
    ['a key beyond all others', [['\x7f', 'x']]],
  ] as const)('records with %s', async (_what, records) => {
    const [header] = await makeManyChunks();
    const receiver = await openReceiver();
    const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    if (header !== undefined) await sink.write(header);
    const chunk = sealChunk(ID, 1, encodeRecords([...records]));
    await expect(sink.write(chunk)).rejects.toThrow('out of order or not allowed');
  });

  test('a header that differs from the offer, and an invalid id', async () => {
    const { chunks } = await makeSender();
    const receiver = await openReceiver();
    const sink = await receiver.receiveSnapshot(metaAt({ index: LAST + 1 }));
    await expect(sink.write(chunks[0] ?? sealChunk(ID, 0, new Uint8Array()))).rejects.toThrow(
      'does not match the offer',
    );
    await expect(receiver.receiveSnapshot(metaAt({ index: 9, id: '../x' }))).rejects.toThrow(
      SnapshotRejectedError,
    );
  });
});

describe('finish', () => {
  test('is rejected before the last chunk, and an install then violates an invariant', async () => {
    const [header] = await makeManyChunks();
    const receiver = await openReceiver();
    const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    await expect(sink.finish()).rejects.toThrow(SnapshotRejectedError);
    if (header !== undefined) await sink.write(header);
    await expect(sink.finish()).rejects.toThrow(SnapshotRejectedError);
    await expect(sink.install()).rejects.toThrow(InvariantError);
  });

  test('rejects and removes a snapshot whose totals differ from the last chunk (S-6)', async () => {
    const chunks = await makeManyChunks();
    const disk = new SimDisk(1);
    const receiver = await openReceiver(disk);
    const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    // The sender omits a chunk and renumbers the rest.
    const shortened = chunks
      .filter(({ number }) => number !== 2)
      .map(({ bytes }, number) => sealChunk(ID, number, bytes));
    await expect(receive(sink, shortened)).rejects.toThrow('30 records');
    expect(staged(disk)).toEqual([]);
    const again = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    expect(again.next).toBe(0);
    await receive(again, chunks);
    await again.install();
    await receiver.close();
  });

  test('rejects a snapshot with a gap where the engine skipped a damaged block', async () => {
    const chunks = await makeManyChunks();
    const outcomes: string[] = [];
    for (let place = 0; place < 6; place += 1) {
      const disk = new SimDisk(1);
      const receiver = await openReceiver(disk);
      const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
      for (const chunk of chunks) await sink.write(chunk);
      await receiver.close();
      const file = staged(disk).find((path) => path.endsWith('.log')) ?? '';
      disk.flipBit(file, Math.floor((8 * (disk.contents(file)?.length ?? 0) * (place + 0.5)) / 6));
      const again = await openReceiver(disk);
      const resumed = await again.receiveSnapshot(metaAt({ index: LAST }));
      outcomes.push(
        await receive(resumed, chunks).then(
          () => 'whole',
          (error: unknown) => (error instanceof Error ? error.name : ''),
        ),
      );
      if (outcomes.at(-1) !== 'whole') continue;
      await resumed.install();
      expect(await contentsOf(again)).toHaveLength(40);
    }
    expect(new Set(outcomes)).toEqual(new Set(['whole', SnapshotRejectedError.name]));
  });
});

test('after a failed sync the snapshot is received again, and the sync is not retried (W-12)', async () => {
  const chunks = await makeManyChunks();
  let failures = 0;
  for (let nth = 1; ; nth += 1) {
    const disk = new SimDisk(1);
    const receiver = await openReceiver(disk);
    const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    for (const chunk of chunks) await sink.write(chunk);
    disk.failNth(nth, 'failed sync');
    const before = disk.operationCount;
    const isFinished = await sink.finish().then(
      () => true,
      () => false,
    );
    if (isFinished && disk.operationCount < before + nth) break;
    failures += 1;
    expect(isFinished).toBe(false);
    const again = await receiver.receiveSnapshot(metaAt({ index: LAST }));
    expect(again.next).toBe(0);
    await receive(again, chunks);
    await again.install();
    expect(await contentsOf(receiver)).toHaveLength(40);
    await receiver.close();
  }
  // The syncs of the final marker, of each engine file and of the directory.
  expect(failures).toBeGreaterThanOrEqual(4);
});

test('a discarded snapshot that could not be removed is removed at the next offer', async () => {
  const chunks = await makeManyChunks();
  const disk = new SimDisk(1);
  const receiver = await openReceiver(disk);
  const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
  for (const chunk of chunks.slice(0, 3)) await sink.write(chunk);
  disk.failNth(2, 'I/O error');
  await expect(sink.discard()).rejects.toThrow(IoError);
  const again = await receiver.receiveSnapshot(metaAt({ index: LAST }));
  expect(again.next).toBe(0);
  await receive(again, chunks);
  await again.install();
  expect(await contentsOf(receiver)).toHaveLength(40);
  await receiver.close();
});

test('discard removes the staged snapshot and is idempotent', async () => {
  const chunks = await makeManyChunks();
  const disk = new SimDisk(1);
  const receiver = await openReceiver(disk);
  const sink = await receiver.receiveSnapshot(metaAt({ index: LAST }));
  for (const chunk of chunks.slice(0, 3)) await sink.write(chunk);
  await sink.discard();
  await sink.discard();
  expect(staged(disk)).toEqual([]);
  await expect(sink.finish()).rejects.toThrow(SnapshotRejectedError);
  await receiver.close();
});

test.each([
  [5, 1],
  [32, 1],
  [33, 33],
  [35, 33],
])(
  'with %i large chunks staged, a restart resumes at chunk %i and completes (S-5)',
  async (count, next) => {
    const { machine: sender, chunks } = await makeLargeChunks(35);
    const disk = new SimDisk(1);
    const before = await openLargeReceiver(disk);
    const first = await before.receiveSnapshot(metaOf(sender));
    for (const chunk of chunks.slice(0, count)) await first.write(chunk);
    expect(first.next).toBe(count);
    await before.close();
    const receiver = await openLargeReceiver(disk);
    const sink = await receiver.receiveSnapshot(metaOf(sender));
    expect(sink.next).toBe(next);
    for (const chunk of chunks.slice(next)) await sink.write(chunk);
    await sink.finish();
    await sink.install();
    expect(receiver.lastApplied).toBe(LAST);
  },
);

describe('a large snapshot is read back while it arrives (S-6)', () => {
  const count = 100;

  /** Returns a sink that stages into `engine`, and the chunks to send to it. */
  async function openSink(
    engine: MemoryEngine,
  ): Promise<{ readonly sink: StagedSnapshotSink; readonly chunks: readonly SnapshotChunk[] }> {
    const { machine, chunks } = await makeLargeChunks(count);
    const engineDirectory = await openSimDirectory(new SimDisk(1));
    const stage = await engineDirectory.stage(ID);
    vi.spyOn(engineDirectory, 'stage').mockResolvedValue({
      engine,
      seal: async () => await stage.seal(),
      install: async () => await stage.install(),
      discard: async () => await stage.discard(),
    });
    const sink = await StagedSnapshotSink.open(metaOf(machine), {
      directory: engineDirectory,
      install: vi.fn<() => Promise<void>>(),
    });
    return { sink, chunks };
  }

  test.each([0, 70])(
    'so finish does not read all of it, with a restart at chunk %i',
    async (restartAt) => {
      const engine = new MemoryEngine();
      const { sink: first, chunks } = await openSink(engine);
      for (const chunk of chunks.slice(0, restartAt)) await first.write(chunk);
      const { sink } = await openSink(engine);
      for (const chunk of chunks.slice(sink.next)) await sink.write(chunk);
      // If `finish` read this record again, verification would fail.
      await engine.write([{ kind: 'delete', key: 'd\0\0\0\0k100' }]);
      await expect(sink.finish()).resolves.toBeUndefined();
    },
  );

  test.each([1, 32, 33, 64, 96, count])(
    'and a lost record of chunk %i is detected',
    async (lost) => {
      const engine = new MemoryEngine();
      const { sink, chunks } = await openSink(engine);
      for (const chunk of chunks) {
        await sink.write(chunk);
        if (chunk.number !== lost) continue;
        await engine.write([{ kind: 'delete', key: `d\0\0\0\0k${99 + lost}` }]);
      }
      await expect(sink.finish()).rejects.toThrow(`has ${count - 1} records`);
    },
  );
});
