/** Reads a state that no longer changes, for a restore. */
import { asSlot, type DatabaseNumber, type Slot } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { ownerKey } from '../blobs/blob-record.ts';
import type { DatabaseAddress } from '../catalog/slots.ts';
import { decodeExpiryKey, expiryKey, isOfIdempotencyRecord } from '../expiry/expiry-key.ts';
import type { LoadAction, LoadedBlob } from '../../../api/model/index.ts';
import type { StoredIndex } from '../indexes/index-record.ts';
import {
  asBuffer,
  bytesOfText,
  expiryPrefix,
  firstSlot,
  queuesPrefix,
  queuesPrefixBytes,
  slotAfter,
  userDataPrefix,
  userDataPrefixBytes,
} from '../model/keyspace.ts';
import { pagesOf } from '../scan/range-scan.ts';
import type { ReadView } from '../read/reader.ts';
import type { ByKind } from '../records/kinds.ts';
import { emptyHold, encodeHold, holdKey, readHold, type Hold } from '../queue/hold-record.ts';
import { commitIndexOf, decodeQueueKey, isHeldKey, isMessageKey } from '../queue/queue-keys.ts';
import { readSchedules, withoutPause } from '../queue/schedule-record.ts';
import { inheritResults } from '../results/inherited.ts';
import { resultSpaceOf } from '../migrations/old-replacements.ts';
import { resultsPrefix } from '../results/result-record.ts';
import { encodeRecords, type SnapshotRecord } from '../snapshot/snapshot-format.ts';
import type { KvStateMachine } from '../state-machine.ts';
import { loadRecordsMax } from './load-checks.ts';
import { toFloor } from './load-floor.ts';
import { splitForIndexes, toDefinition } from './load-indexes.ts';
import { completeResults, toLoadedResult } from './load-results.ts';
import { valueBytesOf } from '../model/record.ts';

/** A page exceeds this by less than its last record. */
const pageLimit = { countMax: loadRecordsMax, bytesMax: 256 * 1024 };
/** Holds the largest inline blob, whose chunks are smaller than those of an upload. */
const blobBatchBytesMax = 768 * 1024;

/** An action, and the number of entries that it adds. `entryBytes` is the size of their keys and values. */
export type LoadPart = {
  readonly action: LoadAction;
  readonly entries: number;
  readonly entryBytes?: number;
};

type Source = DatabaseAddress & {
  readonly machine: KvStateMachine;
  readonly view: ReadView;
  readonly indexes: readonly StoredIndex[];
  readonly floor: number | undefined;
  readonly withResults: boolean;
  readonly withQueues: boolean;
  readonly hold: Hold | undefined;
};

export type LoadOptions = {
  readonly floor?: number | undefined;
  readonly withResults?: boolean;
  /** Default: true. */
  readonly withQueues?: boolean;
  /** Takes the place of any hold that the database has. Needs `featureVersions.heldCopies`. */
  readonly hold?: Hold | undefined;
};

/** A load sends the kinds of these two tables in the order in which they stand here. */
const firstStep: ByKind<'load', 'first', (source: Source) => readonly SnapshotRecord[]> = {
  slot: ({ floor }) => (floor === undefined ? [] : [toFloor(floor)]),
  index: ({ indexes }) => indexes.map(toDefinition),
};
const laterSteps: ByKind<
  'load',
  'records' | 'chunks',
  (source: Source) => AsyncGenerator<LoadPart>
> = {
  entry: readEntries,
  async *blobChunk(source) {
    for await (const action of readBlobs(source)) yield { action, entries: 0 };
  },
  queue: readQueues,
  idempotency: readResults,
};

/** Yields the actions that copy a database into a staged one: its indexes, visible entries, blobs, queues and results. */
export async function* readForLoad(
  machine: KvStateMachine,
  database: DatabaseNumber,
  { floor, withResults = false, withQueues = true, hold }: LoadOptions = {},
): AsyncGenerator<LoadPart> {
  const view = machine.openView();
  try {
    const address = machine.catalog.slots.addressOf(database);
    const source = {
      machine,
      view,
      floor,
      withResults,
      withQueues,
      hold,
      indexes: machine.indexes.of(address.slot),
      ...address,
    };
    const first = Object.values(firstStep).flatMap((read) => read(source));
    if (first.length > 0)
      yield { action: { kind: 'records', chunk: encodeRecords(first) }, entries: 0 };
    for (const read of Object.values(laterSteps)) yield* read(source);
  } finally {
    view.close();
  }
}

/** Counts the visible entries whose deadline is at or before `wall`, in one database or in all. */
export async function countOverdue(
  machine: KvStateMachine,
  wall: number,
  only?: number,
): Promise<number> {
  const view = machine.openView();
  const end = expiryKey({ dataKey: '', expiresAt: wall + 1, versionstamp: '' });
  let count = 0;
  try {
    for await (const page of pagesOf(view.scanStored({ start: expiryPrefix, end }), pageLimit)) {
      for (const { key } of page) {
        if (isOfIdempotencyRecord(key)) continue;
        const dataKey = asBuffer(bytesOfText(decodeExpiryKey(key).dataKey));
        const database = machine.catalog.slots.ownerOf(asSlot(dataKey.readUInt32BE(1)));
        const isLive = database === 0 || machine.catalog.find(database) !== undefined;
        if (!isLive || database !== (only ?? database)) continue;
        if (machine.get(database, dataKey.subarray(userDataPrefixBytes)) !== undefined) count += 1;
      }
    }
    return count;
  } finally {
    view.close();
  }
}

export type QueuedJobs = {
  readonly messages: number;
  /** Of the queues with messages. */
  readonly topics: readonly string[];
  /** Covers all the messages and schedules. */
  readonly hold: Hold;
  /** The hold that the database has itself, or the empty one. */
  readonly ownHold: Hold;
};

/** Counts the records themselves, because the summaries of queues lack the messages that release 0.1.0 stored. */
export async function findQueuedJobs(
  machine: KvStateMachine,
  database: DatabaseNumber,
): Promise<QueuedJobs> {
  const view = machine.openView();
  const slot = machine.catalog.slots.of(database);
  const topics = new Set<string>();
  let [messages, stamp] = [0, 0];
  try {
    for await (const page of queuePages(view, slot)) {
      for (const { key } of page) {
        if (!isMessageKey(key) && !isHeldKey(key)) continue;
        messages += 1;
        stamp = Math.max(stamp, commitIndexOf(key));
        topics.add(decodeQueueKey(key).topic);
      }
    }
    const schedules = (await readSchedules(view, slot)).map(({ name }) => name);
    const ownHold = (await readHold(view, slot)) ?? emptyHold;
    return { messages, topics: [...topics], hold: { stamp, schedules }, ownHold };
  } finally {
    view.close();
  }
}

function queuePages(view: ReadView, slot: Slot): ReturnType<typeof pagesOf> {
  const queues = { start: queuesPrefix(slot), end: queuesPrefix(slotAfter(slot)) };
  return pagesOf(view.scanStored(queues), pageLimit);
}

async function* readEntries({ view, database, indexes }: Source): AsyncGenerator<LoadPart> {
  const everything = { start: new Uint8Array(), end: Uint8Array.of(0xff), reverse: false };
  for await (const page of pagesOf(view.scan({ database, ...everything }), pageLimit)) {
    for (const part of splitForIndexes(page, indexes)) {
      const chunk = encodeRecords(
        part.map(({ key, record }) => [userDataPrefix(firstSlot) + key, record]),
      );
      const entryBytes = part.reduce(
        (sum, { key, record }) => sum + key.length + valueBytesOf(record),
        0,
      );
      yield { action: { kind: 'records', chunk }, entries: part.length, entryBytes };
    }
  }
}

async function* readQueues({ view, slot, withQueues, hold }: Source): AsyncGenerator<LoadPart> {
  for await (const page of withQueues ? queuePages(view, slot) : []) {
    const chunk = encodeRecords(
      page.map(({ key, record }) => [
        queuesPrefix(firstSlot) + key.slice(queuesPrefixBytes),
        withoutPause(key, record),
      ]),
    );
    yield { action: { kind: 'records', chunk }, entries: 0 };
  }
  if (hold === undefined) return;
  const chunk = encodeRecords([[holdKey(firstSlot), encodeHold(hold)]]);
  yield { action: { kind: 'records', chunk }, entries: 0 };
}

async function* readResults({
  machine,
  view,
  database,
  withResults,
}: Source): AsyncGenerator<LoadPart> {
  if (!withResults) return;
  const own = resultSpaceOf(machine.catalog, database, machine.clusterVersion);
  yield { action: { kind: 'records', chunk: encodeRecords([completeResults]) }, entries: 0 };
  for (const space of new Set([own.space, ...own.earlier])) {
    const span = { start: resultsPrefix(space), end: resultsPrefix(space + 1) };
    for await (const page of pagesOf(view.scanStored(span), pageLimit)) {
      const stored = page.map(({ key, record }) => [key, record] as const);
      const results =
        space === own.space
          ? stored
          : inheritResults(stored, own, (key) => machine.findStored(key));
      const loaded = [...results].map(([key, record]) =>
        toLoadedResult({ key, record }, own.doubtfulBefore),
      );
      if (loaded.length > 0)
        yield { action: { kind: 'records', chunk: encodeRecords(loaded) }, entries: 0 };
    }
  }
}

async function* readBlobs(source: Source): AsyncGenerator<LoadAction> {
  const { machine, view, database, slot } = source;
  const [start, end] = [ownerKey(userDataPrefix(slot)), ownerKey(userDataPrefix(slotAfter(slot)))];
  let batch = { blobs: new Array<LoadedBlob>(), records: 0, bytes: 0 };
  for await (const page of pagesOf(view.scanStored({ start, end }), pageLimit)) {
    for (const owner of page) {
      const key = bytesOfText(owner.key.slice(start.length));
      const found = machine.findBlob(database, key);
      if (found === undefined) continue;
      const [records, bytes] = [1 + found.chunkCount, key.length + found.bytes];
      if (!fitsBatch(records, bytes)) {
        const { expiresAt = 0 } = found.entry;
        let number = 0;
        for (const data of found.chunkCount === 0 ? [new Uint8Array()] : chunksOf(found, source))
          yield { kind: 'blobChunk', key, number: number++, data, expiresAt };
        continue;
      }
      if (!fitsBatch(batch.records + records, batch.bytes + bytes)) {
        yield { kind: 'blobs', blobs: batch.blobs };
        batch = { blobs: [], records: 0, bytes: 0 };
      }
      batch.blobs.push({ key, chunks: [...chunksOf(found, source)] });
      batch.records += records;
      batch.bytes += bytes;
    }
  }
  if (batch.blobs.length > 0) yield { kind: 'blobs', blobs: batch.blobs };
}

function fitsBatch(records: number, bytes: number): boolean {
  return records <= pageLimit.countMax && bytes <= blobBatchBytesMax;
}

function* chunksOf(
  { blob, chunkCount }: { readonly blob: number; readonly chunkCount: number },
  { machine, database }: Source,
): Generator<Uint8Array> {
  for (let number = 0; number < chunkCount; number += 1) {
    const data = machine.readBlobChunk(database, blob, number);
    invariant(data !== undefined, 'an owned blob has all its chunks');
    yield data;
  }
}
