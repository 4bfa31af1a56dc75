/** Stores a backup that a node keeps, piece by piece. */
import { formatBytes } from '../../../base/format.ts';
import { invariant } from '../../../base/invariant.ts';
import { completeUpload, hasCode, openUpload } from '../../../storage/backup/index.ts';
import type {
  ArchiveHeader,
  Location,
  Store,
  StoredParts,
  Upload,
} from '../../../storage/backup/index.ts';
import type { BackupContext } from '../context.ts';
import type { ByteProgress } from '../progress.ts';
import { putNote, removeNote, removeSave, type SaveNote } from './note.ts';
import { SaveLostError, SaveStream, type SaveCall } from './stream.ts';
import { StoreOutage } from '../store-outage.ts';

const mib = 1024 * 1024;
/** Some stores allow 1,000 parts. The rest is a margin for the estimate of the size. */
const partCount = 800;
const partBytesMin = 8 * mib;
/** Two parts are in memory. With 10,000 parts, an object has at most 1.9 TiB. */
const partBytesMax = 200 * mib;
/** Some stores take one write a second to a name. An interruption costs the parts of this time. */
const noteIntervalMs = 2000;

export type Saved = {
  readonly header: ArchiveHeader;
  readonly location: string;
  readonly endpoint: string;
  readonly bytes: number;
  /** What an earlier command had stored, and what this command got from the node. */
  readonly resumedBytes: number;
  readonly receivedBytes: number;
};

export type KeptJob = {
  readonly target: Location;
  /** False for standard output. */
  readonly canRestart: boolean;
  readonly progress: ByteProgress;
  readonly endpoints: readonly string[];
};

/** Returns 0 unless the target names one object of S3, which scripts may copy by itself. */
export function choosePartBytes({ kind, store }: Location, totalBytes: number): number {
  const bytes = Math.max(partBytesMin, Math.ceil(totalBytes / partCount / mib) * mib);
  return kind === 'archive' && store.multipart !== undefined ? Math.min(bytes, partBytesMax) : 0;
}

/** Without `begun`, continues the save of an earlier command. Throws `SaveLostError` if the node cannot. */
export async function saveKept(
  outer: BackupContext,
  job: KeptJob,
  given: SaveNote,
  begun?: SaveCall,
): Promise<Saved> {
  const { target, progress } = job;
  const { store } = target;
  const { signal } = outer;
  const ended = new AbortController();
  const context = { ...outer, signal: AbortSignal.any([signal, ended.signal]) };
  const stream = new SaveStream(given, job.endpoints, context, progress);
  const saved = { note: given, resumedBytes: 0, storedBytes: 0 };
  const patient =
    (call: Upload['write']): Upload['write'] =>
    async (...piece) =>
      await new StoreOutage(context, progress.warn).repeat(async () => await call(...piece));
  const upload = async (): Promise<void> => {
    const parts = openParts(outer, target, saved);
    if (begun !== undefined && parts === undefined) await putNote(target, given, signal);
    const opened = parts ?? (await openUpload(store, given, { signal }));
    saved.resumedBytes = saved.storedBytes = opened.storedBytes;
    await completeUpload(
      { ...opened, write: patient(opened.write), finish: patient(opened.finish) },
      stream.read(opened.storedBytes, begun),
      (bytes) => (saved.storedBytes = parts === undefined ? bytes : notedBytesOf(saved.note)),
    );
  };
  try {
    await (job.canRestart ? upload() : store.put(given.name, stream.read(0, begun), signal));
  } catch (error) {
    const loss = error instanceof SaveLostError ? error.loss : undefined;
    // A Ctrl-C has aborted the command's own signal.
    const cleanUp = ended.signal;
    const isOwn = begun !== undefined || stream.header !== undefined;
    const isHopeless = loss === 'gone' || hasCode(error, 'DISK_FULL', 'TOO_LARGE');
    if (isOwn && !isHopeless && saved.storedBytes > 0)
      saved.storedBytes = (await findContinuation(store, given, cleanUp)) ?? saved.storedBytes;
    if (isHopeless || (isOwn && loss !== 'busy' && saved.storedBytes === 0)) {
      await stream.discard();
      const isRemoved =
        !job.canRestart || (await removeSave(target, saved.note, cleanUp).catch(() => false));
      if (!isRemoved && saved.storedBytes > 0)
        progress.warn(`could not remove the unfinished backup ${store.locate(given.name)}`);
    } else if (loss !== 'busy')
      progress.warn(
        `the target keeps the first ${formatBytes(saved.storedBytes)}; repeat the command with --resume within an hour to continue`,
      );
    throw error;
  } finally {
    ended.abort();
  }
  await stream.discard();
  if (job.canRestart) await removeNote(target, given, signal).catch(() => undefined);
  const { header, endpoint, receivedBytes } = stream;
  const { resumedBytes } = saved;
  invariant(header !== undefined, 'a stream that has ended had a header');
  const bytes = resumedBytes + receivedBytes;
  return {
    header,
    location: store.locate(given.name),
    endpoint,
    bytes,
    resumedBytes,
    receivedBytes,
  };
}

/** Returns where a later command would continue a file. A write-once mount continues nothing. */
async function findContinuation(
  store: Store,
  note: SaveNote,
  signal: AbortSignal,
): Promise<number | undefined> {
  if (store.partials === undefined) return undefined;
  return (await openUpload(store, note, { signal }).catch(() => undefined))?.storedBytes;
}

/** Keeps the list of parts in the note, because listing them needs another permission. The first part writes the note. */
function openParts(
  { clock, signal }: BackupContext,
  target: Location,
  saved: { note: SaveNote },
): Upload | undefined {
  const { multipart } = target.store;
  const { name, partBytes } = saved.note;
  if (multipart === undefined || partBytes === 0) return undefined;
  let { parts } = saved.note;
  let notedAt = -Infinity;
  const add = async (part: Buffer, offset: number): Promise<StoredParts> => {
    if (parts === undefined) {
      parts = await multipart.begin(name, signal);
      saved.note = { ...saved.note, parts };
    }
    parts = { ...parts, tags: parts.tags.slice(0, offset / partBytes) };
    if (part.length > 0) parts = await multipart.add(name, parts, part, signal).catch(asLoss);
    return parts;
  };
  return {
    pieceBytes: partBytes,
    storedBytes: notedBytesOf(saved.note),
    async write(part, offset) {
      const note = { ...saved.note, parts: await add(part, offset) };
      if (clock.monotonic() - notedAt < noteIntervalMs) return;
      await putNote(target, note, signal);
      [saved.note, notedAt] = [note, clock.monotonic()];
    },
    finish: async (rest, offset) =>
      await multipart.complete(name, await add(rest, offset), signal).catch(asLoss),
  };
}

function notedBytesOf({ parts, partBytes }: SaveNote): number {
  return (parts?.tags.length ?? 0) * partBytes;
}

function asLoss(error: unknown): never {
  throw hasCode(error, 'NOT_FOUND')
    ? new SaveLostError('gone', 'the store no longer has the uploaded parts')
    : error;
}
