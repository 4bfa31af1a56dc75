/** Finds what makes a place a poor target for backups, although it accepts them. Each risk is a line for people. */
import { randomBytes } from 'node:crypto';
import { realpath, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { reasonOf } from '../../../base/errors.ts';
import { BackupError } from '../errors.ts';
import { only, type Bytes } from '../format/byte-reader.ts';
import { readStored } from '../uploads/pieces.ts';
import { completeUpload, openUpload, removeUpload } from '../uploads/upload.ts';
import { isUrl } from './location.ts';
import type { Store } from './store.ts';

/** A store that lists in random order passes once in 90 times. */
const sample = { count: 6, pageSize: 2 };
const pieceBytes = 4096;
const risks = {
  listing:
    'the store does not list new objects completely and in order, which continuous backup needs; use another store, or backup save',
  bytes: 'the store returns other bytes than it was given',
  versions:
    'the bucket has versions, so retention frees space only if a lifecycle rule deletes noncurrent versions',
};
const writableByOthers = 0o022;

/** `target` need not exist. A URL has none of these risks. */
export async function findDirectoryRisks(target: string): Promise<readonly string[]> {
  if (isUrl(target)) return [];
  const data = await findDataDirectory(resolve(target));
  if (data === undefined) return [];
  return [
    `${target} is inside the data directory ${data}: backups fill its disk, and are lost with it`,
  ];
}

/** Compares file systems, so it misses two partitions of one disk. False if a path does not exist. */
export async function areOnOneDisk(one: string, other: string): Promise<boolean> {
  const found = await Promise.all([stat(one), stat(other)]).catch(() => undefined);
  return found !== undefined && found[0].dev === found[1].dev;
}

/** A directory's owner gets what root saves there, but those who share a directory of root do not. */
export async function isSharedByRoot(target: string): Promise<boolean> {
  const found = await stat(target).catch(() => undefined);
  return found?.isDirectory() === true && found.uid === 0 && (found.mode & writableByOthers) !== 0;
}

async function findDataDirectory(given: string): Promise<string | undefined> {
  const path = await realpath(given).catch(() => given);
  const marks = await Promise.allSettled(
    ['identity', 'wal'].map(async (name) => await stat(join(path, name))),
  );
  if (marks.every(({ status }) => status === 'fulfilled')) return path;
  return dirname(path) === path ? undefined : await findDataDirectory(dirname(path));
}

/**
 * Tries what small and large backups will do, with a few small objects in `folder`, and removes these. Throws if it cannot
 * write or list. Calls run side by side, because a distant store must pass within one timeout.
 */
export async function findStoreRisks(
  store: Store,
  folder: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const id = randomBytes(8).toString('hex');
  const start = `${folder}sample-${id}-`;
  const names = Array.from({ length: sample.count }, (_, at) => `${start}${at}`);
  const [upload, joined] = [{ name: `${folder}pieces-${id}`, id }, `${folder}parts-${id}`];
  const content = randomBytes(1.5 * pieceBytes);
  const putSamples = async (): Promise<void> => {
    // In order, as the log is written: a store that lists by age is good enough.
    for (const name of names) await store.put(name, only(Buffer.from(start)), signal);
  };
  const putPieces = async (): Promise<void> => {
    await completeUpload(await openUpload(store, upload, { signal, pieceBytes }), only(content));
  };
  const found: (string | undefined)[] = [];
  try {
    const [samples, pieces, parts] = await Promise.allSettled([
      putSamples(),
      putPieces(),
      putParts(store, joined, content, signal),
    ]);
    if (samples.status === 'rejected') throw samples.reason;
    const [isListed, misread] = await Promise.all([
      listsInOrder(store, { folder, start, names }, signal),
      pieces.status === 'fulfilled'
        ? findMisread(readStored(store, upload.name, signal), content)
        : undefined,
    ]);
    // A late listing fails an upload too, and has a warning of its own.
    if (isListed && pieces.status === 'rejected') throw largeBackupFails(pieces.reason);
    found.push(isListed ? undefined : risks.listing, misread);
    if (parts.status === 'rejected')
      found.push(
        `a multipart upload, which some full backups need, fails: ${reasonOf(parts.reason)}`,
      );
  } finally {
    await Promise.allSettled([
      ...[...names, upload.name, joined].map(async (name) => await store.delete(name, signal)),
      removeUpload(store, upload, { signal }),
    ]);
  }
  if (store.keepsVersions === true) found.push(risks.versions);
  return found.filter((risk) => risk !== undefined);
}

async function putParts(
  { multipart }: Store,
  name: string,
  content: Buffer,
  signal: AbortSignal,
): Promise<void> {
  if (multipart === undefined) return;
  const begun = await multipart.begin(name, signal);
  try {
    await multipart.complete(name, await multipart.add(name, begun, content, signal), signal);
  } catch (error) {
    await multipart.abort(name, begun);
    throw error;
  }
}

/** Every name begins with `start`. */
type Samples = {
  readonly folder: string;
  readonly start: string;
  readonly names: readonly string[];
};

async function listsInOrder(
  store: Store,
  { folder, start, names }: Samples,
  signal: AbortSignal,
): Promise<boolean> {
  const listed: string[] = [];
  const options = { startAfter: start, pageSize: sample.pageSize, signal };
  for await (const { name } of store.list(folder, options))
    if (name.startsWith(start) && listed.push(name) > names.length) break;
  return listed.join() === names.join();
}

async function findMisread(stored: Bytes, content: Buffer): Promise<string | undefined> {
  return await buffer(stored).then(
    (read) => (read.equals(content) ? undefined : risks.bytes),
    (error: unknown) => `an object cannot be read back: ${reasonOf(error)}`,
  );
}

function largeBackupFails(error: unknown): unknown {
  if (!(error instanceof BackupError)) return error;
  const message = `a large backup, which is stored in pieces, would fail: ${error.message}`;
  return new BackupError(error.code, message, error);
}
