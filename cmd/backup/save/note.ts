/** What an unfinished save leaves in its target, so that the same command can continue it. */
import {
  Fields,
  hasCode,
  hasObject,
  listUnfinished,
  putMarker,
  readHead,
  removeUpload,
  unfinishedOf,
} from '../../../storage/backup/index.ts';
import type { Location, StoredParts, Unfinished } from '../../../storage/backup/index.ts';

/** A save continues only one with the same request. Each field is empty if the command lacks its option. */
export type SaveRequest = {
  /** Of the node that the command called. */
  readonly clusterId: string;
  readonly database: string;
  readonly group: string;
  /** A hash of the public keys. */
  readonly keys: string;
};

export type SaveNote = Unfinished &
  SaveRequest & {
    readonly endpoint: string;
    readonly startedAt: number;
    /** Identifies the last log entry in the backup. */
    readonly point: string;
    /** 0 unless the save is one multipart upload. */
    readonly partBytes: number;
    readonly parts?: StoredParts | undefined;
  };

const suffix = '.kvorum-resume';
const noteBytesMax = 1024 * 1024;

export function placeNote(
  target: Location,
  clusterId: string,
  upload: Omit<Unfinished, 'marker'>,
): Unfinished {
  return target.kind === 'archive'
    ? { ...upload, marker: target.name + suffix }
    : unfinishedOf(clusterId, upload);
}

export async function putNote(
  { store }: Location,
  note: SaveNote,
  signal: AbortSignal,
): Promise<void> {
  await putMarker(
    store,
    note,
    signal,
    JSON.stringify({ ...note, ...note.parts, parts: undefined }),
  );
}

export async function findNotes(
  target: Location,
  clusterId: string,
  signal: AbortSignal,
): Promise<readonly SaveNote[]> {
  const places =
    target.kind === 'archive'
      ? [{ name: target.name, marker: target.name + suffix }]
      : await listUnfinished(target.store, clusterId, signal).catch(ignoreRefusal);
  const notes: SaveNote[] = [];
  for (const place of places ?? []) {
    const note = await readNote(target, place, signal).catch(ignoreRefusal);
    if (note === undefined) continue;
    if (await isComplete(target, note, signal)) await removeNote(target, note, signal);
    else notes.push(note);
  }
  return notes.toSorted((a, b) => b.startedAt - a.startedAt);
}

export async function removeNote(
  { store }: Location,
  { marker }: SaveNote,
  signal: AbortSignal,
): Promise<void> {
  await store.delete(marker, signal).catch(ignoreRefusal);
}

/** Removes what a save has stored, unless another command has completed that save. Returns false if the store refuses. */
export async function removeSave(
  target: Location,
  note: SaveNote,
  signal: AbortSignal,
): Promise<boolean> {
  const { store } = target;
  try {
    if (note.parts !== undefined) await store.multipart?.abort(note.name, note.parts);
    else if (!(await isComplete(target, note, signal))) await removeUpload(store, note, { signal });
  } catch (error) {
    // The note stays, so that a later save tries again.
    ignoreRefusal(error);
    return false;
  }
  await removeNote(target, note, signal);
  return true;
}

/** Under a name that the user chose there may be an earlier backup, and there are no pieces to protect. */
async function isComplete(
  { kind, store }: Location,
  { name }: SaveNote,
  signal: AbortSignal,
): Promise<boolean> {
  if (kind === 'archive') return false;
  return (await hasObject(store, name, { signal }).catch(ignoreRefusal)) ?? true;
}

/** Throws `CORRUPTION` for the empty marker of continuous backup. */
async function readNote(
  { store }: Location,
  place: Omit<Unfinished, 'id'>,
  signal: AbortSignal,
): Promise<SaveNote> {
  const bytes = await readHead(store.get(place.marker, signal), noteBytesMax);
  const fields = new Fields(bytes, place.marker);
  return {
    ...place,
    id: fields.text('id', /^\w+$/),
    clusterId: fields.text('clusterId'),
    database: fields.text('database'),
    group: fields.text('group'),
    keys: fields.text('keys'),
    endpoint: fields.text('endpoint'),
    startedAt: fields.count('startedAt'),
    point: fields.text('point'),
    partBytes: fields.count('partBytes'),
    parts: fields.has('uploadId')
      ? { uploadId: fields.text('uploadId'), tags: fields.checked('tags', areTexts) }
      : undefined,
  };
}

function areTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((each) => typeof each === 'string');
}

/** A save needs only the permission to write. */
function ignoreRefusal(error: unknown): undefined {
  if (!hasCode(error, 'NOT_FOUND', 'PERMISSION_DENIED', 'IO', 'CORRUPTION')) throw error;
  return undefined;
}
