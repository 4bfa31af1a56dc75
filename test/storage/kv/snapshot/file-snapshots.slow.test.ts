/** Snapshots of files, between state machines on LevelDB with a value log (S-16). */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { asLogIndex, asTerm } from '../../../../base/brand.ts';
import { silentLogger } from '../../../../base/logger.ts';
import type { SnapshotSink, SnapshotSource } from '../../../../raft/index.ts';
import { prefersSnapshot } from '../../../../raft/snapshot/log-or-snapshot.ts';
import { DiskRoom } from '../../../../storage/space/disk-room.ts';
import { NodeDisk } from '../../../../storage/disk/node-disk.ts';
import { maskedCrc32c } from '../../../../storage/engine/leveldb/crc32c.ts';
import { BlockingBudget } from '../../../../storage/engine/blocking-budget.ts';
import { StagedFiles } from '../../../../storage/engine/staged-files.ts';
import { TableReader } from '../../../../storage/engine/leveldb/table-reader.ts';
import type { ValueLogEngine } from '../../../../storage/engine/value-log/value-log-engine.ts';
import {
  CorruptionError,
  IoError,
  SnapshotRejectedError,
  ViewEndedError,
} from '../../../../storage/errors.ts';
import { forEachRecord } from '../../../../storage/kv/scan/engine-scan.ts';
import { withEnvelope } from '../../../../storage/kv/record-checksum.ts';
import { FileLayout, LayoutDecoder } from '../../../../storage/kv/snapshot/files/file-layout.ts';
import { visitTable } from '../../../../storage/kv/snapshot/files/level-records.ts';
import { isIntactUtf8 } from '../../../../storage/kv/snapshot/files/stored-envelopes.ts';
import { sealChunk } from '../../../../storage/kv/snapshot/snapshot-format.ts';
import { KvStateMachine, stateMachineDefaults } from '../../../../storage/kv/state-machine.ts';
import { TurningClock } from '../../../support/manual-clock.ts';
import {
  applyHistory,
  entriesOf,
  finishMigration,
  LAST,
} from '../../../support/storage/format-5.ts';
import { atomic, entryOf, setOf } from '../../../support/storage/kv-fixture.ts';
import { openLevelDirectory } from '../../../support/storage/level-directory.ts';
import { metaAt, readAll, receive } from '../../../support/storage/machine-snapshots.ts';
import { damageRecord } from '../../../support/storage/record-damage.ts';

const golden = join(import.meta.dirname, '..', '..', 'golden', 'snapshot-3');
const goldenMeta = { ...metaAt({ index: LAST + 3 }), isFiles: true };
const readGolden = () =>
  fs
    .readdirSync(golden)
    .toSorted()
    .map((name, at) => sealChunk(goldenMeta.id, at, fs.readFileSync(join(golden, name))));

function makeDirectory(): string {
  const path = fs.mkdtempSync(join(tmpdir(), 'kvorum-files-'));
  onTestFinished(() => fs.rmSync(path, { recursive: true }));
  return path;
}

async function open(path = makeDirectory()) {
  const [clock, disk] = [new TurningClock(), new NodeDisk()];
  const directory = await openLevelDirectory(path);
  const room = new DiskRoom({ directory: path, hasBallast: false }, { disk, clock });
  const logger = { ...silentLogger, warn: vi.fn<typeof silentLogger.warn>() };
  const deps = { directory, clock, room, logger, onFatal: () => undefined };
  const machine = await KvStateMachine.open(stateMachineDefaults, deps);
  onTestFinished(async () => await machine.close());
  const engine = directory.engine as ValueLogEngine;
  return { ...deps, path, disk, machine, engine, files: join(path, '0000000000000001') };
}

function set(machine: KvStateMachine, key: string, text: string, length = 3000): void {
  const value = { bytes: Buffer.from(text.padEnd(length)), encoding: 'bytes' } as const;
  machine.apply([entryOf(machine.lastApplied + 1, atomic({ mutations: [setOf([key], value)] }))]);
}

const raise = { kind: 'raiseClusterVersion', term: asTerm(1), version: 3 } as const;

/** Has a table with dead records of format 4, a log, and live and dead large values. */
async function openSender() {
  const sender = await open();
  const { machine, clock, engine } = sender;
  applyHistory(machine, 3);
  await machine.checkpoint();
  applyHistory(machine, LAST);
  await finishMigration(machine, clock);
  expect(machine.findFiles()).toBeUndefined();
  machine.apply([entryOf(LAST + 1, raise)]);
  set(machine, 'large', 'dead value');
  await machine.checkpoint();
  await engine.endTable();
  set(machine, 'large', 'live value');
  return sender;
}

function openFiles(machine: KvStateMachine): SnapshotSource {
  const index = machine.findFiles()?.index ?? 0;
  return machine.openSnapshot({ ...metaAt({ index }), isFiles: true });
}

async function transfer(source: SnapshotSource, to: KvStateMachine): Promise<void> {
  const sink = await to.receiveSnapshot(source.meta);
  await receive(sink, await readAll(source));
  await sink.install();
}

const linksIn = (path: string) =>
  fs.readdirSync(path).filter((name) => name.startsWith('outgoing'));

function flip(directory: string, suffix: string, text: string): void {
  const path = join(directory, fs.readdirSync(directory).find((it) => it.endsWith(suffix)) ?? '');
  const bytes = fs.readFileSync(path);
  bytes.writeUInt8(bytes.readUInt8(bytes.indexOf(text)) ^ 1, bytes.indexOf(text));
  fs.writeFileSync(path, bytes, { flag: 'r+' });
}

test('it holds the checkpoint in progress through writes, compactions and collections, and nothing local', async () => {
  const { machine, engine, path } = await openSender();
  const expected = await entriesOf(machine);
  await engine.collect(1);
  machine.storeMismatch({ index: asLogIndex(1), hash: '0'.repeat(16), quorumHash: '1'.repeat(16) });
  await machine.whenDrained();
  const first = machine.checkpoint();
  set(machine, 'large', 'too late');
  const source = openFiles(machine);
  await Promise.all([first, machine.checkpoint()]);
  expect(source.lastApplied?.()).toBe(source.meta.last.index + 1);
  await engine.collect(2);
  await engine.endTable();
  const receiver = await open();
  await transfer(source, receiver.machine);
  expect([machine.isBeingCopied, linksIn(path).length]).toEqual([true, 1]);
  await machine.close();
  expect(linksIn(path)).toEqual([]);

  const local: string[] = [];
  for (const prefix of 'lw')
    await forEachRecord(receiver.directory.engine, prefix, (key) => local.push(key));
  expect(local).toEqual(['lsnapshot']);
  await receiver.machine.close();
  const again = (await open(receiver.path)).machine;
  expect(again.installedSnapshot).toEqual(metaAt({ index: LAST + 3 }));
  expect(await entriesOf(again)).toEqual(expected);
  set(again, 'large', 'too late');
  expect(again.hashAt(again.lastApplied)).toBe(machine.hashAt(machine.lastApplied));
});

test('a leader that lost history to a snapshot sends the log, so a rolling restart keeps one change log (S-17)', async () => {
  const [sender, receiver] = [await openSender(), await open()];
  await transfer(openFiles(sender.machine), receiver.machine);
  set(receiver.machine, 'a', 'b');
  await receiver.machine.close();
  const { machine } = await open(receiver.path);
  const log = { bytesBetween: (after: number, last: number) => (last - after) * 2 ** 30 };
  const skipsLog = (stateMachine: KvStateMachine) =>
    prefersSnapshot(asLogIndex(1), { log, stateMachine });
  expect([skipsLog(sender.machine), skipsLog(machine)]).toEqual([true, false]);
  machine.history.shrinkTo(0);
  await machine.trimHistory();
  expect(skipsLog(machine)).toBe(true);
});

test('receives the snapshot that an earlier build made', async () => {
  const sender = await openSender();
  const chunks = readGolden();
  const { machine } = await open();
  const sink = await machine.receiveSnapshot(goldenMeta);
  await receive(sink, chunks);
  await sink.install();
  expect(await entriesOf(machine)).toEqual(await entriesOf(sender.machine));
  const header = chunks[0]?.bytes ?? new Uint8Array();
  expect(Buffer.from((new LayoutDecoder().add(header) as FileLayout).encode())).toEqual(header);
});

/** As after a flipped bit in the key, and a compaction. */
async function movePointer(path: string): Promise<void> {
  const level = new ClassicLevel(path, { compression: false });
  const [key = '', pointer = ''] =
    (await level.iterator().all()).find(([it]) => it.includes('large')) ?? [];
  await level.batch().del(key).put(key.replace('large', 'largd'), pointer).write();
  await level.close();
}

test.each<[string, (path: string) => unknown]>([
  ['a block', (path) => flip(path, '.ldb', 'other')],
  ['a large value', (path) => flip(path, '.values', 'live value')],
  ['a record in an intact block', async (path) => await damageRecord(path, 'd')],
  ['a record of the value log', async (path) => await damageRecord(path, '\x7fv')],
  ['the key of a pointer', movePointer],
])('damage to %s is rejected, and records are sent for a while', async (_, damage) => {
  const before = await openSender();
  await before.machine.close();
  await damage(before.files);
  const [{ machine, clock }, receiver] = [await open(before.path), await open()];
  const source = openFiles(machine);
  await expect(transfer(source, receiver.machine)).rejects.toThrow(/files fail their check/);
  expect(fs.readdirSync(join(receiver.path, 'staging'))).toEqual([]);
  source.onRejected?.('damaged');
  expect([source.hasEnded, machine.findFiles()]).toEqual([true, undefined]);
  await clock.advance(600_000);
  expect(machine.findFiles()).toBeDefined();
});

test('damage to a dead large value does not matter', async () => {
  const [{ machine, files }, receiver] = [await openSender(), await open()];
  flip(files, '.values', 'dead value');
  await transfer(openFiles(machine), receiver.machine);
  expect(await entriesOf(receiver.machine)).toEqual(await entriesOf(machine));
});

test('a restarted receiver resumes in the middle of a file; a state of garbage is sent as records', async () => {
  const [{ machine, engine }, first] = [await openSender(), await open()];
  for (let key = 0; key < 290; key += 1) set(machine, `k${key}`, 'v', 60_000);
  await machine.checkpoint();
  const source = openFiles(machine);
  const sink = await first.machine.receiveSnapshot(source.meta);
  for (const chunk of (await readAll(source)).slice(0, 36)) await sink.write(chunk);
  await first.machine.close();
  const second = (await open(first.path)).machine;
  expect((await second.receiveSnapshot(source.meta)).next).toBe(33);
  await transfer(source, second);
  expect(second.lastApplied).toBe(machine.lastApplied);

  for (let key = 0; key < 290; key += 1) set(machine, `k${key}`, 'v', 1);
  machine.history.shrinkTo(0);
  await machine.checkpoint();
  for (let step = 0; step < 9 && machine.history.excessBytes > 0; step += 1)
    await machine.trimHistory();
  await engine.survey([...engine.fileLengths.keys()]);
  expect(machine.findFiles()).toBeUndefined();
});

test('a state that is still migrating has no files to send', async () => {
  const { machine, engine } = await open();
  set(machine, 'old', 'value');
  await machine.checkpoint();
  await engine.endTable();
  machine.apply([entryOf(2, raise)]);
  await machine.checkpoint();
  expect([machine.format, machine.findFiles()]).toEqual(['migrating', undefined]);
});

test('if linking fails, records are sent and writes go on', async () => {
  const { machine, engine, path } = await openSender();
  fs.writeFileSync(join(path, 'file'), '');
  const link = engine.linkFiles.bind(engine);
  engine.linkFiles = async () => await link(join(path, 'file', 'links'));
  await expect(openFiles(machine).read(0)).rejects.toThrow(ViewEndedError);
  set(machine, 'a', 'b');
  await machine.checkpoint();
  expect([machine.findFiles(), machine.isBeingCopied]).toEqual([undefined, false]);
});

test('a receiver without space rejects it, a sender without space ends it, and a start removes links', async () => {
  const [{ machine, room, path }, receiver] = [await openSender(), await open()];
  vi.spyOn(receiver.disk, 'space').mockResolvedValue({ freeBytes: 1e8, totalBytes: 1e10 });
  const source = openFiles(machine);
  await expect(transfer(source, receiver.machine)).rejects.toThrow('lacks the disk space');
  const full = new IoError('no space left on device', { path, lacksSpace: true });
  await expect(room.retry(() => Promise.reject(full), { isUrgent: false })).rejects.toBe(full);
  expect(source.hasEnded).toBe(true);
  await machine.close();
  fs.mkdirSync(join(path, 'outgoing-left-1-1'));
  await open(path);
  expect(linksIn(path)).toEqual([]);
});

test('a receiver warns once the rest does not fit, and keeps its files on a full disk', async () => {
  const { machine, room, logger } = await open();
  const sink = await machine.receiveSnapshot(goldenMeta);
  const chunks = readGolden();
  for (const chunk of chunks.slice(0, 1)) await sink.write(chunk);
  const hasRoom = vi.spyOn(room, 'hasRoom');
  for (const chunk of chunks.slice(1, 3)) {
    hasRoom.mockResolvedValue(false);
    await expect(sink.write(chunk)).rejects.not.toBeInstanceOf(SnapshotRejectedError);
    hasRoom.mockImplementation((bytes) => Promise.resolve(bytes <= chunk.bytes.length));
    await sink.write(chunk);
  }
  expect(logger.warn).toHaveBeenCalledOnce();
  expect(machine.incoming.awaitedBytes).toBe(
    Buffer.concat(chunks.slice(3).map(({ bytes }) => bytes)).length,
  );
  hasRoom.mockRestore();
  for (const chunk of chunks.slice(3)) await sink.write(chunk);
  const finishing = sink.finish();
  expect(machine.incoming.staged?.isVerifying).toBe(true);
  await finishing;
  expect(machine.incoming.staged?.isVerifying).toBe(false);
});

test('a restarted sender collects no value file that a kept snapshot links', async () => {
  const before = await openSender();
  await before.engine.write([{ kind: 'put', key: 'dx', value: 'v'.repeat(9000), isRaw: true }]);
  await before.engine.write([{ kind: 'delete', key: 'dx' }]);
  const source = openFiles(before.machine);
  await source.read(0);
  source.keep?.();
  await before.machine.close();
  const { engine, directory } = await open(before.path);
  // Otherwise the file is spared for its history.
  engine.setPressure('tight');
  await engine.survey([...engine.fileLengths.keys()]);
  expect(engine.garbage.bytes).toBe(0);
  await directory.keptLinks[0]?.remove();
  expect(engine.garbage.bytes).toBeGreaterThan(0);
});

/** Restarts the receiver after every chunk and every step of the verification. Returns its directory. */
async function transferWithRestarts(source: SnapshotSource): Promise<string> {
  const path = makeDirectory();
  const chunks = await readAll(source);
  for (let next = 1; next < chunks.length; next += 1) {
    const { machine, clock } = await open(path);
    const sink = await machine.receiveSnapshot(source.meta);
    expect(sink.next).toBe(next === 1 ? 0 : next);
    for (const chunk of chunks.slice(sink.next, next + 1)) {
      await clock.advance(500);
      await sink.write(chunk);
    }
    await machine.close();
  }
  const reader = vi.spyOn(StagedFiles.prototype, 'reader');
  onTestFinished(() => reader.mockRestore());
  for (let hasMore = true; hasMore;) {
    const { machine, clock } = await open(path);
    const sink: SnapshotSink = await machine.receiveSnapshot(source.meta);
    await sink.verifyMore?.();
    await clock.advance(500);
    hasMore = (await sink.verifyMore?.()) === true;
    await machine.close();
  }
  // No file was verified twice.
  expect(reader).not.toHaveBeenCalled();
  return path;
}

test('a receiver that restarts again and again repeats no chunk and no check (S-5)', async () => {
  const sender = (await openSender()).machine;
  const source = openFiles(sender);
  const { machine, directory } = await open(await transferWithRestarts(source));
  const { id, receivedBytes, totalBytes } = machine.incoming.staged ?? {};
  expect([id, receivedBytes]).toEqual([source.meta.id, totalBytes]);
  await transfer(source, machine);
  expect(await entriesOf(machine)).toEqual(await entriesOf(sender));
  expect(fs.readdirSync(join(directory.files.directory, '..')).join()).not.toMatch(
    /HEADER|PROGRESS|SUSPECTS/,
  );
});

test('such a receiver remembers a damaged value, which it read off the main thread', async () => {
  const { machine, files } = await openSender();
  await machine.checkpoint();
  flip(files, '.values', 'live value');
  const mayBlock = vi.spyOn(BlockingBudget.prototype, 'mayBlock').mockReturnValue(false);
  onTestFinished(() => mayBlock.mockRestore());
  await expect(transferWithRestarts(openFiles(machine))).rejects.toThrow('a live record');
});

test('a list of files in several chunks is received and resumed', async () => {
  const [first = Buffer.of(), ...rest] = readGolden().map(({ bytes }) => bytes);
  const { header, files } = new LayoutDecoder().add(first) as FileLayout;
  const layout = new FileLayout(header, files, 2);
  const chunks = [layout.encode(0), layout.encode(1), ...rest].map((it, at) =>
    sealChunk(goldenMeta.id, at, it),
  );
  const { machine, path } = await open();
  await receive(await machine.receiveSnapshot(goldenMeta), chunks);
  await machine.close();
  const notes = ['PROGRESS', 'SUSPECTS'];
  const read = (folder: string) =>
    notes.map((name) => fs.readFileSync(join(folder, name), 'latin1'));

  expect(read(join(path, 'staging', goldenMeta.id))).toEqual(read(join(golden, '../snapshot-4')));
  expect((await (await open(path)).machine.receiveSnapshot(goldenMeta)).next).toBe(chunks.length);
});

test('a chunk that the link damaged does not reject the files', async () => {
  const sink = await (await open()).machine.receiveSnapshot(goldenMeta);
  for (const chunk of readGolden()) {
    await expect(sink.write({ ...chunk, crc: 1 })).rejects.not.toBeInstanceOf(
      SnapshotRejectedError,
    );
    await sink.write(chunk);
  }
  await sink.finish();
});

test('a restarted sender has the same chunks of a snapshot that it kept (S-5)', async () => {
  const { machine, path } = await openSender();
  const source = openFiles(machine);
  const chunks = await readAll(source);
  source.keep?.();
  set(machine, 'large', 'too late');
  await machine.close();
  const again = (await open(path)).machine;
  set(again, 'large', 'later still');
  await again.checkpoint();
  expect(again.keptSnapshots.map(({ meta }) => meta)).toEqual([source.meta]);
  expect(await Promise.all(again.keptSnapshots.map(readAll))).toEqual([chunks]);
  again.keptSnapshots[0]?.close();
  await again.close();
  expect(linksIn(path)).toEqual([]);
});

test('writes and compactions go on while many tables are linked', async () => {
  const { engine, path } = await open();
  const put = async (key: string) => await engine.write([{ kind: 'put', key, value: 'v' }]);
  for (let table = 100; table < 400; table += 1) {
    await put(`d${table}`);
    await engine.endTable();
  }
  const list = vi.spyOn(NodeDisk.prototype, 'list');
  onTestFinished(() => list.mockRestore());
  const target = join(path, 'links');
  const { files } = await engine.linkFiles(target, () =>
    list.mockImplementationOnce(async (directory) => {
      await put('d0');
      await put('d9');
      await engine.compact({ first: 'd', last: 'e' });
      return fs.readdirSync(directory);
    }),
  );
  expect(engine.tables().length).toBeLessThan(10);
  expect(files.length).toBeGreaterThan(290);
  expect(fs.readdirSync(target).toSorted()).toEqual(files.map(({ name }) => name).toSorted());
});

test('staged files are removed after half an hour without a chunk', async () => {
  const { machine, clock, path } = await open();
  const sink = await machine.receiveSnapshot(goldenMeta);
  const pass = async (minutes: number): Promise<void> => {
    for (let minute = 0; minute < minutes; minute += 1) await clock.advance(60_000);
  };
  for (const chunk of readGolden().slice(0, 3)) {
    await sink.write(chunk);
    await pass(29);
  }
  await pass(2);
  await machine.close();
  expect(fs.readdirSync(join(path, 'staging'))).toEqual([]);
});

test('staged files are removed once the log has overtaken them', async () => {
  const { machine, path } = await open();
  const sink = await machine.receiveSnapshot(goldenMeta);
  for (const chunk of readGolden().slice(0, 2)) await sink.write(chunk);
  applyHistory(machine, LAST + 3);
  await machine.checkpoint();
  await expect(sink.finish()).rejects.toThrow('is discarded');
  expect(fs.readdirSync(join(path, 'staging'))).toEqual([]);
});

test('a list of files that is invalid, or does not match the chunks or the state, is rejected', async () => {
  const { machine } = await open();
  const [first = Buffer.of(), ...rest] = readGolden().map(({ bytes }) => bytes);
  const { header, files } = new LayoutDecoder().add(first) as FileLayout;
  const send = async (layout: FileLayout, contents: readonly Uint8Array[]): Promise<void> => {
    const chunks = [layout.encode(), ...contents].map((it, at) => sealChunk(goldenMeta.id, at, it));
    await receive(await machine.receiveSnapshot(goldenMeta), chunks);
  };
  for (const name of [
    '../000009.ldb',
    '/000009.ldb',
    'CURRENT',
    '',
    '000001.values',
    'MANIFEST-000009',
  ])
    await expect(
      send(new FileLayout(header, [{ name, sizeBytes: 0 }, ...files]), []),
    ).rejects.toThrow('invalid list');
  for (const sizeBytes of [-1, 0.5, 1e15, 7])
    await expect(
      send(new FileLayout(header, [{ name: '000009.ldb', sizeBytes }, ...files]), rest),
    ).rejects.toThrow(SnapshotRejectedError);
  for (const at of files.keys())
    await expect(
      send(new FileLayout(header, files.toSpliced(at, 1)), rest.toSpliced(at, 1)),
    ).rejects.toThrow(SnapshotRejectedError);
  const withoutLog = files.map((it) => (it.name.endsWith('.log') ? { ...it, sizeBytes: 0 } : it));
  await expect(
    send(new FileLayout(header, withoutLog), rest.with(rest.length - 2, Buffer.of())),
  ).rejects.toThrow('do not hold the state');
  await expect(send(new FileLayout(header, files), rest.slice(0, -1))).rejects.toThrow(
    'ended before',
  );
  await expect(send(new FileLayout(header, files), [...rest, Buffer.of()])).rejects.toThrow(
    'does not match',
  );
});

test('the check on bytes accepts every envelope, and none with a flipped bit', async () => {
  const text = fc
    .uint8Array({ maxLength: 30 })
    .chain((bytes) =>
      fc.constantFrom(
        ...(['latin1', 'hex'] as const).map((form) => Buffer.from(bytes).toString(form)),
      ),
    );
  await fc.assert(
    fc.property(text, text, fc.nat(), (key, value, bit) => {
      const bytes = new TextEncoder().encode(key + withEnvelope({ kind: 'put', key, value }).value);
      const [view, keyEnd] = [new DataView(bytes.buffer), Buffer.byteLength(key)];
      const record = {
        key: view,
        keyStart: 0,
        keyEnd,
        value: view,
        valueStart: keyEnd,
        valueEnd: bytes.length,
      };
      expect(isIntactUtf8(record)).toBe(true);
      const at = (bit >> 3) % bytes.length;
      view.setUint8(at, view.getUint8(at) ^ (1 << (bit & 7)));
      expect(isIntactUtf8(record)).toBe(false);
    }),
    { seed: 1, numRuns: 500 },
  );
});

test('any bytes under a valid block checksum give records in order, or a CorruptionError', async () => {
  const original = readGolden()[2]?.bytes ?? Buffer.of();
  await fc.assert(
    fc.property(fc.nat(), fc.uint8Array({ minLength: 1, maxLength: 4 }), (place, noise) => {
      const table = Buffer.from(original);
      const file = {
        path: 't',
        readSync: (at: number, length: number) => table.subarray(at, at + length),
      };
      const end = (new TableReader(file, table.length, 1e6).listRecordBlocks().at(0)?.end ?? 0) - 4;
      table.set(noise, place % 2 === 0 ? (place >> 1) % 200 : end - 1 - (place % 40));
      table.writeUInt32LE(maskedCrc32c(table.subarray(0, end)), end);
      const keys: string[] = [];
      try {
        Array.from(
          visitTable(file, table.length, ({ key, keyEnd }) =>
            keys.push(Buffer.from(key.buffer, key.byteOffset, keyEnd).toString('hex')),
          ),
        );
      } catch (error) {
        if (!(error instanceof CorruptionError)) throw error;
      }
      expect(keys).toEqual(keys.toSorted());
    }),
    { seed: 1, numRuns: 300 },
  );
});
