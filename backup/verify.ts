/** Verifies archives and repositories, without a cluster. */
import { formatDigest } from '../storage/index.ts';
import { BackupError, damaged } from './errors.ts';
import type { Bytes } from './format/byte-reader.ts';
import type { ArchiveHeader } from './format/header.ts';
import { openArchive } from './format/read-archive.ts';
import { findMissingEntries } from './intervals.ts';
import { byCluster, isNameOf, nameOfArchive } from './repository.ts';
import type { RepositoryObject } from './repository.ts';
import type { Store } from './stores/store.ts';

/** Most log segments are small, so a store's latency would set the pace. */
const readersMax = 8;

export type VerifyOptions = {
  readonly identities: readonly string[];
  /** Gets the length of each chunk that is read. */
  readonly onRead?: (bytes: number) => void;
};

export type VerifiedArchive = {
  readonly header: ArchiveHeader;
  readonly isEncrypted: boolean;
  /** Records or log entries. */
  readonly count: number;
};

/** Reads a whole archive. Throws `BackupError` unless it is intact. */
export async function verifyArchive(
  store: Store,
  name: string,
  { identities, onRead }: VerifyOptions,
): Promise<VerifiedArchive> {
  const counted = async function* (): Bytes {
    for await (const chunk of store.get(name)) {
      onRead?.(chunk.length);
      yield chunk;
    }
  };
  const archive = await openArchive(counted(), { name: store.locate(name), identities });
  let count = 0;
  for await (const batch of archive.batches) count += batch.length;
  return { header: archive.header, isEncrypted: archive.isEncrypted, count };
}

/**
 * Reads every archive among `objects`, and checks that they fit together. Returns the problems. Throws `BackupError`
 * if it cannot tell, because the store fails or a key is missing.
 */
export async function verifyRepository(
  store: Store,
  objects: readonly RepositoryObject[],
  options: VerifyOptions,
): Promise<readonly string[]> {
  const problems: string[] = [];
  /** The state hash by cluster and index, and the archive that has it. */
  const hashes = new Map<string, { readonly hash: string; readonly name: string }>();
  const verify = async ({ name, clusterId, last }: RepositoryObject): Promise<void> => {
    const { header, isEncrypted } = await verifyArchive(store, name, options);
    if (!isNameOf(name, header, isEncrypted)) {
      const ownName = nameOfArchive(header, isEncrypted);
      throw damaged(store.locate(name), `it has the content of ${ownName}`);
    }
    const hash = header.kind === 'log' ? header.hash : formatDigest(header.mark.hash.chain);
    const other = hashes.get(`${clusterId} ${last.index}`);
    if (hash === undefined || hash === other?.hash) return;
    if (other === undefined) hashes.set(`${clusterId} ${last.index}`, { hash, name });
    else problems.push(`${name} and ${other.name} disagree on the state at entry ${last.index}`);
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
  for (const [clusterId, own] of byCluster(objects)) {
    for (const { first, last } of findMissingEntries(own))
      problems.push(`the log of cluster ${clusterId} lacks the entries ${first} to ${last}`);
    if (own.some(({ kind }) => kind === 'log') && !own.some(isWholeFull))
      problems.push(`the log of cluster ${clusterId} has no full backup to start from`);
  }
  return problems.toSorted();
}

function isWholeFull(object: RepositoryObject): boolean {
  return object.kind === 'full' && object.database === undefined;
}
