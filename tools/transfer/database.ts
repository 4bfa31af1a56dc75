/** A Kvorum database, and how to read all of it. */
import type { ScrubStatus } from '../../api/index.ts';
import { encodeCursor, inlineBlob, inlineChunkKeys } from '../../api/model/index.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import { ClusterClient, KvorumCallError } from '../../client/core/index.ts';
import type {
  ClusterPin,
  KvorumClient,
  KvorumClientOptions,
  ListPage,
  QueueCalls,
} from '../../client/core/index.ts';
import { readHeader, splitBlob } from './blobs.ts';
import { toIndexDefinition, toScheduleDefinition } from './definitions.ts';
import { isMarkerKey } from './import/marker.ts';
import { chooseIndexes, IndexKeys, listIndexes } from './indexes.ts';
import { asBuffer, describe, schedulesLeftOut } from './item.ts';
import type { Definition, Entry, Message, Notes, Pages, SourcePages } from './item.ts';
import { earlyMessageBytesMax, readMessages, type MessagePage } from './messages.ts';

const statusTimeoutMs = 3000;
/** Each blob takes a request, so small ones are read together. The bytes are the most that a get returns of a blob. */
const blobsAtOnce = { countMax: 32, bytesMax: inlineBlob.chunksMax * inlineBlob.chunkBytes };

export type Database = {
  readonly kv: Pick<KvorumClient, 'read' | 'list' | 'atomic' | 'blobs' | 'call'>;
  readonly queues: Pick<QueueCalls, 'stats' | 'pages' | 'schedules' | 'setSchedule'>;
  /** Leaves out the entries up to this key. */
  readonly startsAfter?: Uint8Array | undefined;
  /** Default: strong reads. */
  readonly reads?: { readonly consistency: 'eventual' };
  /** Adds the keys of the ready indexes as entries, in place of the indexes' definitions. */
  readonly withIndexes?: boolean;
  /** Default: every blob is read. */
  readonly keepsBlob?: (key: Uint8Array) => Promise<boolean>;
  /** Asks the first endpoint whether it is being salvaged, and what it has lost. */
  readonly salvage?: Salvage;
  readonly close: () => void;
};

type Salvage = {
  /** The name of the database, unless the token decides. */
  readonly database?: string | undefined;
  /** Undefined if the node does not respond. */
  readonly isOn: () => Promise<boolean | undefined>;
  readonly report: () => Promise<Pick<ScrubStatus, 'lostKeys' | 'losses'>>;
};

export function openDatabase(
  options: KvorumClientOptions,
  deps: { clock: Clock; pin?: ClusterPin },
): Database {
  const kv = new ClusterClient(options, deps);
  return { kv, salvage: salvageOf(kv, options), queues: kv.queues, close: () => kv.close() };
}

export function salvageOf(kv: ClusterClient, options: KvorumClientOptions): Salvage {
  const [endpoint = ''] = options.endpoints;
  return {
    database: options.database,
    isOn: async () => {
      // If the node is down, the reads try the others or report it.
      const timeoutMs = Math.min(options.timeoutMs, statusTimeoutMs);
      const status = await kv.statusNow(endpoint, { timeoutMs }).catch(() => undefined);
      return status && status.warnings?.some(({ code }) => code === 'SALVAGING') === true;
    },
    report: async () => await kv.admin.scrub(endpoint, { start: false }),
  };
}

/** Yields the definitions, the entries under `prefix`, the messages, and any index keys. `notes` learns what is not from one snapshot. */
export async function* readDatabase(
  database: Database,
  prefix: Uint8Array,
  notes: Notes,
): SourcePages {
  const asKeys = database.withIndexes === true;
  const all = await listIndexes(database.kv, database.reads !== undefined);
  const indexes = chooseIndexes(all, { prefix, asKeys }, notes);
  const definitions = [
    ...(asKeys ? [] : indexes.map(toIndexDefinition)),
    ...(await readSchedules(database, prefix, notes)),
  ];
  if (definitions.length > 0) yield definitions;
  const indexKeys = new IndexKeys(asKeys ? indexes : []);
  const onHeldBack = (): void => noteHeldBack('messages', database, notes);
  const messages = readMessages({ ...database, onHeldBack }, prefix, notes);
  try {
    yield* readItems(database, prefix, { indexKeys, messages }, notes);
    yield* indexKeys.read();
  } finally {
    await messages.return();
    await indexKeys.close();
  }
}

async function readSchedules(
  database: Database,
  prefix: Uint8Array,
  notes: Notes,
): Promise<readonly Definition[]> {
  const { queues, reads } = database;
  const all = await queues.schedules({ eventual: reads !== undefined });
  if (prefix.length > 0) {
    if (all.length > 0) notes.add(schedulesLeftOut);
    return [];
  }
  const own = all.filter(({ isHeldBack }) => isHeldBack !== true);
  if (own.length < all.length) noteHeldBack('schedules', database, notes);
  return own.map(toScheduleDefinition);
}

/** An import would run these jobs, which belong to the copy's original (N-11). */
function noteHeldBack(jobs: 'messages' | 'schedules', { salvage }: Database, notes: Notes): void {
  const flag = salvage?.database === undefined ? '' : ` --db ${salvage.database}`;
  notes.add(
    `the source is a restored copy, and the ${jobs} that it holds back were left out; to let them run there and to include them: kvorum queue release${flag}`,
  );
}

async function* readItems(
  database: Database,
  prefix: Uint8Array,
  {
    indexKeys,
    messages,
  }: { readonly indexKeys: IndexKeys; readonly messages: AsyncGenerator<MessagePage, void> },
  notes: Notes,
): Pages {
  const early: (readonly Message[])[] = [];
  let snapshot: string | undefined;
  const checkMessages = async (): Promise<void> => {
    if (stampOf(await database.kv.read([], database.reads)) === snapshot) return;
    // A later stamp proves no write: a node's counts of reads are log entries too.
    notes.add(
      'if the database was written to meanwhile, the messages may be from a later state than the entries',
    );
  };
  let hasAllMessages = false;
  for await (const page of list(database, prefix)) {
    if (snapshot === undefined) {
      snapshot = stampOf(page);
      hasAllMessages = await takeEarly(messages, early);
      if (hasAllMessages && early.length > 0) await checkMessages();
    } else if (stampOf(page) !== snapshot) {
      notes.add(
        'the entries are not from one state: the list was cut off, and went on in a later one',
      );
    }
    const listed = page.entries.map(toEntry);
    await indexKeys.add(listed);
    yield* entriesOf(database, listed, notes);
  }
  yield* early;
  if (hasAllMessages) return;
  for await (const page of messages) yield page.messages;
  await checkMessages();
}

/** Yields the entries as they are stored, so an uploaded blob is only its header. */
export async function* listEntries(database: Database, prefix: Uint8Array): Pages<Entry> {
  for await (const { entries } of list(database, prefix))
    yield entries.filter(({ key }) => !isMarkerKey(key)).map(toEntry);
}

function stampOf({ readAt }: Pick<ListPage, 'readAt'>): string {
  return Buffer.from(readAt.versionstamp ?? []).toString('hex');
}

/** A node ends a list that takes too long, and may fail. This goes on as long as each attempt makes progress. */
async function* list(database: Database, prefix: Uint8Array): AsyncGenerator<ListPage> {
  const { kv, reads, startsAfter } = database;
  for (let cursor = startsAfter ? encodeCursor(startsAfter, prefix) : ''; ;) {
    const from = cursor;
    try {
      for await (const page of kv.list(
        { prefix, cursor, withExpiry: true, ...reads },
        { timeoutOf: 'page' },
      )) {
        yield page;
        if (page.cursor === '') return;
        cursor = page.cursor;
      }
      return;
    } catch (error) {
      if (!(error instanceof KvorumCallError) || cursor === from) throw error;
    }
  }
}

async function* entriesOf(database: Database, listed: readonly Entry[], notes: Notes): Pages {
  const entries: Entry[] = [];
  let small: SmallBlobs = new Map();
  for (const [at, entry] of listed.entries()) {
    const layout = readHeader(entry.value)?.layout;
    if (isMarkerKey(entry.key)) {
      notes.add('an import into the database is unfinished; its progress marker was left out');
    } else if (layout === 'uploaded') {
      yield entries.splice(0);
      if (!small.has(entry)) small = await readSmallBlobs(database, listed.slice(at));
      const content = small.get(entry);
      yield* content
        ? splitBlob(entry, content.length, [content])
        : readBlob(database, entry, notes);
    } else if (layout !== 'inline' || (await database.keepsBlob?.(entry.key)) !== false) {
      entries.push(entry);
    }
  }
  yield entries;
}

function toEntry({ key, value, versionstamp, expireAtMs }: ListPage['entries'][number]): Entry {
  invariant(value !== undefined, 'a listed entry has a value');
  return { kind: 'entry', key, value, versionstamp, expireAtMs: expireAtMs ?? undefined };
}

/** The content is undefined if `readBlob` must read it. */
type SmallBlobs = ReadonlyMap<Entry, Uint8Array | undefined>;

/** Reads the first blobs among `listed`, as many as `blobsAtOnce` allows. */
async function readSmallBlobs(database: Database, listed: readonly Entry[]): Promise<SmallBlobs> {
  if (database.keepsBlob !== undefined) return new Map();
  const chosen: Entry[] = [];
  let bytes = 0;
  for (const entry of listed) {
    const header = readHeader(entry.value);
    if (header?.layout !== 'uploaded') continue;
    bytes += header.bytes;
    if (bytes > blobsAtOnce.bytesMax || chosen.length === blobsAtOnce.countMax) break;
    chosen.push(entry);
  }
  const contents = await Promise.all(chosen.map(async (entry) => await getBlob(database, entry)));
  return new Map(chosen.map((entry, at) => [entry, contents[at]]));
}

/** Returns undefined if the blob has changed, or the get fails. */
async function getBlob({ kv, reads }: Database, listed: Entry): Promise<Uint8Array | undefined> {
  const keys = [listed.key, ...inlineChunkKeys(listed.key)];
  const [head, ...chunks] = (await kv.read(keys, reads).catch(() => undefined))?.entries ?? [];
  const isInline = head?.value !== undefined && readHeader(head.value)?.layout === 'inline';
  if (!isInline || !isUnchanged(listed, head.versionstamp)) return undefined;
  return Buffer.concat(chunks.flatMap(({ value }) => (value ? [value.bytes] : [])));
}

async function* readBlob(database: Database, listed: Entry, notes: Notes): Pages {
  if ((await database.keepsBlob?.(listed.key)) === false) return;
  const parts = database.kv.blobs.read(listed.key, database.reads);
  let first;
  try {
    first = await parts.next();
  } catch (error) {
    if (!(error instanceof KvorumCallError) || error.code !== 'NOT_A_BLOB') throw error;
    // An ordinary value: it resembles a header, or has replaced the blob.
    const options = { withExpiry: true, ...database.reads };
    const [now] = (await database.kv.read([listed.key], options)).entries;
    noteChange(listed, now?.versionstamp, notes);
    if (now?.value === undefined) return;
    if (readHeader(now.value)?.layout === 'uploaded') {
      notes.add(
        `${describe({ key: listed.key })} has a blob's header without content, which an import will refuse; delete the entry, or rename one of its fields, and export again`,
      );
    }
    yield [toEntry({ ...now, key: listed.key })];
    return;
  }
  const { head, data } = first.value ?? {};
  noteChange(listed, head?.versionstamp, notes);
  if (head === undefined || data === undefined) return;
  const content = async function* (): AsyncGenerator<Uint8Array> {
    yield data;
    for await (const part of parts) yield part.data;
  };
  const { versionstamp, bytes, expireAtMs } = head;
  yield* splitBlob(
    { ...listed, versionstamp, expireAtMs: expireAtMs ?? undefined },
    bytes,
    content(),
  );
}

function isUnchanged(listed: Entry, now: Uint8Array | undefined): boolean {
  return now !== undefined && asBuffer(now).equals(listed.versionstamp ?? now);
}

function noteChange(listed: Entry, now: Uint8Array | undefined, notes: Notes): void {
  if (isUnchanged(listed, now)) return;
  notes.add('a blob was replaced or deleted meanwhile, and is in its later state');
}

/** Returns true if no message is left. */
async function takeEarly(
  messages: AsyncIterator<MessagePage, void>,
  early: (readonly Message[])[],
): Promise<boolean> {
  for (let bytes = 0; bytes < earlyMessageBytesMax;) {
    const { done, value } = await messages.next();
    if (done === true) return true;
    if (value.messages.length > 0) early.push(value.messages);
    bytes += value.readBytes;
  }
  return false;
}
