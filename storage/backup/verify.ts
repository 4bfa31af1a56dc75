/** Verifies archives and repositories, without a cluster. */
import { formatDigest, shippedIndexIn } from '../index.ts';
import { BackupError, damaged } from './errors.ts';
import { watched } from './format/byte-reader.ts';
import type { ArchiveHeader } from './format/header.ts';
import { openArchive } from './format/read-archive.ts';
import { findMissingEntries } from './intervals.ts';
import { isContinuousFull, isNameOf, nameOfArchive, requirePieces } from './repository.ts';
import type { RepositoryObject } from './repository.ts';
import type { ObjectReader } from './stores/store.ts';
import { readStored } from './uploads/pieces.ts';

/** Most log segments are small, so a store's latency would set the pace. */
const readersMax = 8;

export type VerifyOptions = {
  readonly identities: readonly string[];
  readonly signal?: AbortSignal;
  /** Gets the length of each chunk that is read. */
  readonly onRead?: (bytes: number) => void;
  /** Gets the size of each archive. */
  readonly onSize?: (bytes: number) => void;
};

export type VerifiedArchive = {
  readonly header: ArchiveHeader;
  readonly isEncrypted: boolean;
  /** Records or log entries. */
  readonly count: number;
  /** The checksum of a segment's last entry. */
  readonly lastCrc: number | undefined;
  /** How far the log was shipped according to the state in a full backup. */
  readonly shippedIndex: number | undefined;
};

/** Reads a whole archive. Throws `BackupError` unless it is intact. */
export async function verifyArchive(
  store: ObjectReader,
  name: string,
  { identities, signal, onRead, onSize }: VerifyOptions,
): Promise<VerifiedArchive> {
  const bytes = watched(readStored(store, name, signal, { onSize }), (chunk) =>
    onRead?.(chunk.length),
  );
  const archive = await openArchive(bytes, { name: store.locate(name), identities });
  const { header, isEncrypted } = archive;
  let count = 0;
  let lastCrc: number | undefined;
  let shippedIndex: number | undefined;
  if (archive.kind === 'log') {
    for await (const batch of archive.batches) {
      count += batch.length;
      lastCrc = batch.at(-1)?.crc;
    }
  } else {
    for await (const batch of archive.batches) {
      count += batch.length;
      shippedIndex ??= shippedIndexIn(batch, header.clusterId);
    }
  }
  return { header, isEncrypted, count, lastCrc, shippedIndex };
}

/**
 * Reads every archive of one history, and checks that they fit together. Returns the problems. Throws `BackupError` if it
 * cannot tell, because the store fails or a key is missing.
 */
export async function verifyRepository(
  store: ObjectReader,
  objects: readonly RepositoryObject[],
  options: VerifyOptions,
): Promise<readonly string[]> {
  const problems: string[] = [];
  const shipped = new Map<string, number>();
  /** What the first archive to say so says about an entry or a state. */
  const claims = new Map<string, { readonly value: unknown; readonly name: string }>();
  const claim = (name: string, subject: string, value: unknown): void => {
    const other = claims.get(subject);
    if (value === undefined || value === other?.value) return;
    if (other === undefined) claims.set(subject, { value, name });
    else problems.push(`${name} and ${other.name} disagree on ${subject}`);
  };
  const verify = async (object: RepositoryObject): Promise<void> => {
    const { name, last } = object;
    requirePieces(store, object);
    const { header, isEncrypted, lastCrc, shippedIndex } = await verifyArchive(
      store,
      name,
      options,
    );
    if (!isNameOf(name, header, isEncrypted)) {
      const ownName = nameOfArchive(header, isEncrypted);
      throw damaged(store.locate(name), `it has the content of ${ownName}`);
    }
    const hash = header.kind === 'log' ? header.hash : formatDigest(header.mark.hash.chain);
    claim(name, `the state at entry ${last.index}`, hash);
    claim(name, `entry ${last.index}`, lastCrc);
    if (header.kind === 'log') {
      claim(name, `the state at entry ${header.first.index - 1}`, header.previousHash);
      claim(name, `entry ${header.first.index - 1}`, header.previousCrc);
    } else if (shippedIndex !== undefined && isContinuousFull(object))
      shipped.set(name, shippedIndex);
  };
  const waiting = objects.filter(({ kind }) => kind !== 'gap');
  const reader = async (): Promise<void> => {
    for (let object = waiting.pop(); object !== undefined; object = waiting.pop()) {
      await verify(object).catch((error: unknown) => {
        const code = error instanceof BackupError ? error.code : undefined;
        if (error instanceof BackupError && code === 'CORRUPTION') problems.push(error.message);
        // Retention has deleted it since the listing.
        else if (code !== 'NOT_FOUND') {
          waiting.length = 0;
          throw error;
        }
      });
    }
  };
  await Promise.all(Array.from({ length: readersMax }, reader));
  const log = `the log of cluster ${objects[0]?.clusterId ?? ''}`;
  for (const { first, last } of findMissingEntries(objects, shipped))
    problems.push(`${log} lacks the entries ${first} to ${last}`);
  if (objects.some(({ kind }) => kind === 'log') && !objects.some(isWholeFull))
    problems.push(`${log} has no full backup to start from`);
  return problems.toSorted();
}

function isWholeFull(object: RepositoryObject): boolean {
  return object.kind === 'full' && object.database === undefined;
}
