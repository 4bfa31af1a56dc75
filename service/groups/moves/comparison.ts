/**
 * Both ends of comparing a copy with its original. A difference fails an attempt, unless the attempt is resumed: then
 * the target lists its records, and those that differ count as changed (Z-21).
 */
import { GroupConflictError } from '../../../api/index.ts';
import {
  blobKeyOfChunk,
  bytesOfText,
  chunkKeysOf,
  digestWrites,
  fromStoredRecords,
  isAliasKey,
  isBlobRecordKey,
  isCompared,
  keyInSpace,
  recordsInSpace,
  textOfBytes,
  toStoredRecords,
  type groupWire as wire,
  type RecordPage,
  type Writes,
} from '../../../storage/index.ts';
import { batchBytesMax, type Attempt } from './attempt.ts';
import { CallWindow } from './call-window.ts';
import type { GroupContext } from '../context.ts';

/** The chunks of one call, which are up to 1 MiB. */
const chunksMax = 4;

/** `after` is the last key that a scan has passed. */
export type Position = { readonly after: string; readonly entries: number; readonly bytes: number };

export class Comparison {
  readonly calls: CallWindow;
  /** The target has stored a blob under another key, so the records of blobs cannot be compared. */
  hasAliases = false;
  /** The scan must return here, because the target had more records in a range than one response lists. */
  unfinished: Position | undefined;
  readonly #context: GroupContext;
  readonly #attempt: Attempt;

  constructor(context: GroupContext, attempt: Attempt) {
    this.#context = context;
    this.#attempt = attempt;
    this.calls = new CallWindow(context.deps.clock, 'the copy differs from the original');
  }

  /** No batch may be in flight until `calls` is drained. */
  async add({ records: found, last }: RecordPage, from: Position): Promise<void> {
    const attempt = this.#attempt;
    const { after } = from;
    const { records, changed } = attempt.facts;
    const unsent = [...changed.keys].filter((key) => key > after && (last === '' || key <= last));
    if (this.hasAliases && !attempt.isResumed)
      unsent.push(...[...found.keys()].filter(isBlobRecordKey));
    const skipped = new Set(unsent.map((key) => attempt.keyOnTarget(key)));
    const range = {
      after: bytesOfText(attempt.keyOnTarget(after)),
      last: bytesOfText(attempt.keyOnTarget(last)),
      skipped: [...skipped].map(bytesOfText),
    };
    await this.#compare(range, select(attempt.forTarget(found), skipped, attempt.isResumed), from);
    if (!attempt.isResumed) return;
    requireNoAlias(found);
    const chunks = [...found].flatMap(([key, record]) => chunkKeysOf(key, record));
    for (let at = 0; at < chunks.length; at += chunksMax) {
      const keys = chunks.slice(at, at + chunksMax);
      const own = await fetchChunks(this.#context, records.database, keys);
      await this.#compare({ chunks: keys.map(bytesOfText) }, own, from);
    }
  }

  async #compare(subject: wire.ICompare, own: Writes, from: Position): Promise<void> {
    const attempt = this.#attempt;
    const { database } = attempt.facts.records;
    const compare = {
      database,
      lists: attempt.isResumed,
      digest: digestWrites('', own),
      ...subject,
    };
    const digests = attempt.isResumed ? digestEach(own) : undefined;
    this.calls.add(async () => {
      const { outcome, listing } = await attempt.call({ compare });
      if (digests === undefined || listing === undefined) return outcome === 'done';
      this.#markDifferences(digests, listing, from);
      return true;
    });
    await this.calls.makeRoom();
  }

  #markDifferences(own: Writes, listing: wire.Listing, from: Position): void {
    const attempt = this.#attempt;
    const [listed, last] = [fromStoredRecords(listing.records), textOfBytes(listing.last)];
    requireNoAlias(listed);
    for (const key of [...own.keys(), ...listed.keys()])
      if (own.get(key) !== listed.get(key) && (last === '' || key <= last))
        attempt.facts.changed.add(attempt.keyOnSource(key));
    if (last === '') return;
    const after = attempt.keyOnSource(last);
    if (this.unfinished === undefined || after < this.unfinished.after)
      this.unfinished = { ...from, after };
  }
}

export async function compareCopy(
  context: GroupContext,
  request: wire.Compare,
): Promise<wire.IGroupResponse> {
  const { database, digest, lists } = request;
  const chunks = request.chunks.slice(0, chunksMax).map((key) => textOfBytes(key));
  const { records, last } =
    chunks.length > 0
      ? { records: await fetchChunks(context, database, chunks), last: '' }
      : await readRange(context, request);
  if (last === '' && digestWrites('', records) === digest) return { outcome: 'done' };
  const listing = lists
    ? { records: toStoredRecords(digestEach(records)), last: bytesOfText(last) }
    : undefined;
  return { outcome: 'differs', listing };
}

/** Returns the records as the sender sent them. `last` is empty unless the range has more than any page of a sender. */
async function readRange(
  context: GroupContext,
  request: wire.Compare,
): Promise<{ readonly records: Writes; readonly last: string }> {
  const { database, lists } = request;
  const records = context.recordsOf(database);
  const localKey = (key: Uint8Array): string => keyInSpace(textOfBytes(key), records.space);
  const skipped = new Set(request.skipped.map(localKey));
  const limit = { countMax: 2 * context.deps.limits.batchRecords, bytesMax: 2 * batchBytesMax };
  const listedMax = lists ? limit.countMax : Infinity;
  const found = new Map<string, string | undefined>();
  let [after, bytes] = [localKey(request.after), 0];
  do {
    const asked = { after, upTo: localKey(request.last), ...limit };
    const page = await context.read(async (view) => await records.readPage(view, asked));
    for (const [key, record] of select(page.records, skipped, lists)) {
      found.set(key, record);
      bytes += key.length + (record?.length ?? 0);
    }
    after = page.last;
  } while (after !== '' && bytes <= 4 * batchBytesMax && found.size < listedMax);
  return { records: recordsInSpace(found, { to: database }), last: keyInSpace(after, database) };
}

/** Leaves out the chunks that are missing, or of another database. */
async function fetchChunks(
  context: GroupContext,
  database: number,
  keys: readonly string[],
): Promise<Writes> {
  const records = context.recordsOf(database);
  const found = keys.map(async (key) => {
    const blobKey = blobKeyOfChunk(key);
    if (blobKey === undefined) return [];
    const [chunk, blob] = await Promise.all([context.fetch(key), context.fetch(blobKey)]);
    return chunk !== undefined && records.includes(key, () => blob) ? [[key, chunk] as const] : [];
  });
  return new Map((await Promise.all(found)).flat());
}

function select(records: Writes, skipped: ReadonlySet<string>, hasAllKinds: boolean): Writes {
  return new Map(
    [...records].filter(([key]) => (hasAllKinds || isCompared(key)) && !skipped.has(key)),
  );
}

function digestEach(records: Writes): Writes {
  return new Map(Array.from(records, (each) => [each[0], digestWrites('', new Map([each]))]));
}

/** The two groups may have such a blob under different keys. */
function requireNoAlias(records: Writes): void {
  if ([...records.keys()].some(isAliasKey))
    throw new GroupConflictError('the ids of blobs collide, so the interrupted copy begins again');
}
