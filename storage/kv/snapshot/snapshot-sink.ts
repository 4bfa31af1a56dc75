/**
 * Receives a snapshot into a staged engine, one synced batch per chunk. A progress marker, never ahead of the records,
 * lets the transfer resume after a crash (S-5); rewriting a chunk is idempotent. Nothing is trusted until `finish` has
 * read everything back and compared the totals (S-6).
 *
 * Records arrive in key order, so LevelDB's tables do not overlap and need no compaction. A marker in each batch would
 * extend every table to its key, so with large chunks it is written only periodically, in a table of its own. The
 * records of the value log do extend them, so a state with large values gets some compactions.
 */
import type { SnapshotChunk, SnapshotMeta } from '../../../raft/index.ts';
import { invariant } from '../../../base/invariant.ts';
import type { StagedEngine } from '../../engine/engine-directory.ts';
import type { Engine, EngineWrite } from '../../engine/engine.ts';
import { CorruptionError, SnapshotRejectedError } from '../../errors.ts';
import { journalOfSnapshot } from '../memtable/apply-journal.ts';
import { CheckedEngine } from '../checked-engine.ts';
import { encodeCheckpointMark } from '../memtable/checkpoint-mark.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  isReplicatedKey,
  keysEnd,
  metaAppliedKey,
  snapshotMarkerKey,
  textOfBytes,
} from '../model/keyspace.ts';
import { putLookupMarker } from '../migrations/lookup-marker.ts';
import { addToTotals, decodeHeader, decodeChunk, noTotals } from './snapshot-format.ts';
import type { SnapshotRecord, SnapshotTotals } from './snapshot-format.ts';
import { findSnapshotMarker, putSnapshotMarker } from './snapshot-marker.ts';
import type { SnapshotMarker } from './snapshot-marker.ts';
import { SnapshotReadBack } from './snapshot-read-back.ts';
import { isSame, requireSnapshotId, StagingSink } from './staging-sink.ts';
import type { SinkDeps, StagedSnapshot } from './staging-sink.ts';

/** Every chunk of records but the last reaches this size. */
const largeChunkBytes = 256 * 1024;
/** Large chunks per marker. After a crash, up to 16 MiB are sent again. */
const chunksPerMarker = 32;
/** Bytes read back per byte received, so that the read-back catches up after a crash in the first half. */
const readBackRatio = 2;
/** Then a chunk fails, so that a newer snapshot, which may be smaller, can replace this one. */
const roomWaitMsMax = 30_000;

/** The writes for one chunk. */
type Step = { readonly marker: SnapshotMarker; readonly records: readonly SnapshotRecord[] };

export class StagedSnapshotSink extends StagingSink {
  readonly #deps: SinkDeps;
  readonly #staged: StagedEngine;
  /** Wraps the engine of `#staged`. */
  readonly #engine: CheckedEngine;
  /** Undefined until the header arrives. */
  #marker: SnapshotMarker | undefined;
  readonly #readBack: SnapshotReadBack;
  /** Records up to this key are in table files. Only they are read back early; others would come from memory. */
  #flushedKey: KeyText = '';

  /** Starts receiving, or resumes after a crash. */
  static async open(meta: SnapshotMeta, deps: SinkDeps): Promise<StagedSnapshotSink> {
    requireSnapshotId(meta);
    const staged = await deps.directory.stage(meta.id);
    const found = await readStagedMarker(staged);
    if (found.kind === 'none') return new StagedSnapshotSink(meta, staged, undefined, deps);
    if (found.kind === 'marker' && isSame(found.marker.header.meta, meta)) {
      return new StagedSnapshotSink(meta, staged, found.marker, deps);
    }
    await staged.discard();
    return new StagedSnapshotSink(meta, await deps.directory.stage(meta.id), undefined, deps);
  }

  private constructor(
    meta: SnapshotMeta,
    staged: StagedEngine,
    marker: SnapshotMarker | undefined,
    deps: SinkDeps,
  ) {
    super(meta);
    this.#staged = staged;
    this.#marker = marker;
    this.#deps = deps;
    this.#engine = new CheckedEngine(staged.engine, snapshotMarkerKey);
    this.#readBack = new SnapshotReadBack(this.#engine);
  }

  get next(): number {
    return this.#marker?.next ?? 0;
  }

  get staged(): StagedSnapshot {
    const { id, last } = this.meta;
    const { totals = noTotals, stage = 'receiving' } = this.#marker ?? {};
    const isComplete = stage !== 'receiving';
    return {
      id,
      index: last.index,
      chunkCount: this.next,
      receivedBytes: totals.bytes,
      isComplete,
    };
  }

  async write(chunk: SnapshotChunk): Promise<void> {
    await this.run(async () => {
      this.assertOpen();
      const step = this.#check(chunk);
      const { room } = this.#deps;
      // After a failed write the transfer starts over, so it would fill a small disk again and again (W-15).
      await room?.retry(async () => await room.requireRoom(), {
        isUrgent: false,
        waitMsMax: roomWaitMsMax,
      });
      if (step.marker.header.hasFormat5 === true) this.#engine.advanceTo('checked');
      try {
        if (chunk.bytes.length >= largeChunkBytes && step.records.length > 0)
          await this.#writeLarge(chunk, step);
        else
          await this.#engine.write([...putRecords(step.records), putSnapshotMarker(step.marker)]);
      } catch (error) {
        this.state = 'failed';
        throw error;
      }
      this.#marker = step.marker;
    });
  }

  async finish(): Promise<void> {
    await this.run(async () => {
      if (this.state === 'sealed') return;
      this.assertOpen();
      const marker = this.#marker;
      // The sender announces the end, and may be wrong.
      if (marker === undefined || marker.stage === 'receiving') {
        throw new SnapshotRejectedError(`the snapshot ${this.meta.id} ended before its last chunk`);
      }
      try {
        await this.#finalize(marker);
        await this.#staged.seal();
      } catch (error) {
        // Never retry a failed sync: the retry may succeed although the data was lost (W-12).
        this.state = 'discarded';
        await this.#staged.discard();
        throw error;
      }
      this.state = 'sealed';
    });
  }

  async install(): Promise<void> {
    await this.run(async () => {
      invariant(this.state === 'sealed', () => `cannot install a snapshot that is ${this.state}`);
      const mark = this.#marker?.header.mark;
      invariant(mark !== undefined, 'the snapshot has no header');
      this.state = 'installed';
      await this.#deps.install(this.#staged, mark);
    });
  }

  async discard(): Promise<void> {
    await this.run(async () => {
      if (this.state === 'installed') return;
      this.state = 'discarded';
      await this.#readBack.close();
      await this.#staged.discard();
    });
  }

  async stop(): Promise<void> {
    await this.run(async () => {
      if (this.state !== 'installed') this.state = 'discarded';
      await this.#readBack.close();
    });
  }

  async #writeLarge({ number, bytes }: SnapshotChunk, { marker, records }: Step): Promise<void> {
    const engine = this.#engine;
    const place = number % chunksPerMarker;
    // The previous chunk, possibly the header, wrote a marker.
    if (place === 1) await engine.endTable();
    await engine.write(putRecords(records));
    await this.#readBack.advance(this.#flushedKey, readBackRatio * bytes.length);
    if (place !== 0) return;
    await engine.endTable();
    this.#flushedKey = marker.lastKey;
    await engine.write([putSnapshotMarker(marker)]);
  }

  /** Validates and decodes a chunk. Throws `SnapshotRejectedError` if it is damaged or unexpected. */
  #check(chunk: SnapshotChunk): Step {
    const fault = this.findFault(chunk);
    if (fault !== undefined) throw new SnapshotRejectedError(fault);
    return this.#marker === undefined ? this.#begin(chunk) : nextStep(this.#marker, chunk);
  }

  #begin(chunk: SnapshotChunk): Step {
    const header = decodeHeader(chunk.bytes);
    if (typeof header === 'string') throw new SnapshotRejectedError(header);
    if (!isSame(header.meta, this.meta)) {
      throw new SnapshotRejectedError('the header of the snapshot does not match the offer');
    }
    const marker = { header, next: 1, lastKey: '', totals: noTotals, stage: 'receiving' } as const;
    return { marker, records: [] };
  }

  /** Verifies the staged records and adds the state machine's metadata, unless that was done before a crash. */
  async #finalize(marker: SnapshotMarker): Promise<void> {
    if (marker.stage !== 'received') return;
    await this.#verify(marker.totals);
    const whole = { ...marker, stage: 'whole' } as const;
    const { mark, hasFormat5 = false } = marker.header;
    await this.#engine.write([
      { kind: 'put', key: metaAppliedKey, value: textOfBytes(encodeCheckpointMark(mark)) },
      journalOfSnapshot(mark.index),
      ...(hasFormat5 ? [] : [putLookupMarker(mark.index)]),
      putSnapshotMarker(whole),
    ]);
    this.#marker = whole;
  }

  async #verify(expected: SnapshotTotals): Promise<void> {
    const found = await this.#readBack.finish();
    const { records, bytes, crc } = expected;
    if (found.records === records && found.bytes === bytes && found.crc === crc) return;
    throw new SnapshotRejectedError(
      `the snapshot ${this.meta.id} has ${found.records} records with crc ${found.crc}, instead of ` +
        `${records} with crc ${crc}`,
    );
  }
}

function nextStep(before: SnapshotMarker, chunk: SnapshotChunk): Step {
  if (before.stage !== 'receiving')
    throw new SnapshotRejectedError('received a chunk after the last one');
  const decoded = decodeChunk(chunk.bytes);
  if (typeof decoded === 'string') throw new SnapshotRejectedError(decoded);
  const next = before.next + 1;
  if (decoded.kind === 'end') {
    const marker = { ...before, next, totals: decoded.totals, stage: 'received' } as const;
    return { marker, records: [] };
  }
  const { records } = decoded;
  const marker = {
    ...before,
    next,
    lastKey: lastKeyInOrder(before.lastKey, records),
    totals: addToTotals(before.totals, { count: records.length, bytes: chunk.bytes }),
  };
  return { marker, records };
}

function putRecords(records: readonly SnapshotRecord[]): readonly EngineWrite[] {
  return records.map(([key, value]) => ({ kind: 'put', key, value }));
}

/** Returns the last key. Throws if a key is out of order or not replicated. */
function lastKeyInOrder(before: KeyText, records: readonly SnapshotRecord[]): KeyText {
  let last = before;
  for (const [key] of records) {
    if (key <= last || key >= keysEnd || !isReplicatedKey(key)) {
      throw new SnapshotRejectedError('a key of the snapshot is out of order or not allowed');
    }
    last = key;
  }
  return last;
}

/** Reads the staged marker. On an error it discards the staged data, so that the next offer starts afresh. */
async function readStagedMarker(staged: StagedEngine): Promise<ReturnType<typeof tryFindMarker>> {
  try {
    return tryFindMarker(staged.engine);
  } catch (error) {
    await staged.discard();
    throw error;
  }
}

function tryFindMarker(
  engine: Engine,
):
  | { readonly kind: 'none' | 'damaged' }
  | { readonly kind: 'marker'; readonly marker: SnapshotMarker } {
  try {
    const marker = findSnapshotMarker(new CheckedEngine(engine, snapshotMarkerKey));
    return marker === undefined ? { kind: 'none' } : { kind: 'marker', marker };
  } catch (error) {
    if (error instanceof CorruptionError) return { kind: 'damaged' };
    throw error;
  }
}
