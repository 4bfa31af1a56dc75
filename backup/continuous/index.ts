/** Implements the port of continuous backup (service/backup/) over a directory or S3, in the repository's format. */
import { asLogIndex, asWallMs } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import type {
  BackupRepository,
  ClosedGap,
  Listing,
  LogSegment,
  RepositoryPlace,
  StoredObject,
} from '../../service/index.ts';
import { BackupError } from '../errors.ts';
import type { Bytes } from '../format/byte-reader.ts';
import { encrypt, isRecipient } from '../format/encryption.ts';
import type { ArchiveHeader, LogHeader } from '../format/header.ts';
import { writeLog } from '../format/write-archive.ts';
import { openFullBackup } from '../full-backup.ts';
import { nameOfArchive, nameOfGap, parseName } from '../repository.ts';
import { openStore } from '../stores/location.ts';
import type { Store } from '../stores/store.ts';
import { inspectTarget } from './inspect-target.ts';

export async function openBackupRepository(
  place: RepositoryPlace,
  environment: Parameters<typeof openStore>[1],
): Promise<BackupRepository> {
  for (const recipient of place.recipients) {
    if (await isRecipient(recipient)) continue;
    throw new BackupError('INVALID_ARGUMENT', `"${recipient}" is not a valid public age key`);
  }
  return new StoreRepository(await openStore(place.target, environment), place);
}

class StoreRepository implements BackupRepository {
  readonly #store: Store;
  readonly #place: RepositoryPlace;

  constructor(store: Store, place: RepositoryPlace) {
    this.#store = store;
    this.#place = place;
  }

  async list({ kind, from, countMax }: Listing, signal: AbortSignal): Promise<StoredObject[]> {
    const folder = `${this.#place.clusterId}/${kind}/`;
    // Every name begins with its first index, in 16 digits.
    const startAfter = folder + String(from).padStart(16, '0');
    const objects: StoredObject[] = [];
    for await (const { name } of this.#store.list(folder, { startAfter, signal })) {
      const found = parseName(name);
      if (found === undefined || (found.kind === 'full' && !found.isContinuous)) continue;
      const { index, time: timeMs } = found.last;
      const first = found.kind === 'full' ? index : found.first.index;
      if (objects.push({ name, first, last: { index, timeMs } }) >= countMax) break;
    }
    return objects;
  }

  async putSegment({ entries, hash }: LogSegment, signal: AbortSignal): Promise<void> {
    const { clusterId, stateMachine, clock } = this.#place;
    const [first, last] = [entries[0], entries.at(-1)];
    invariant(first !== undefined && last !== undefined, 'a segment has at least one entry');
    const header: LogHeader = {
      kind: 'log',
      clusterId,
      clusterVersion: stateMachine.clusterVersion,
      savedAt: clock.wall(),
      first: { index: first.index, time: first.stampedAt },
      last: { index: last.index, term: last.term, time: last.stampedAt },
      hash,
    };
    await this.#put(header, writeLog(header, [entries]), signal);
  }

  async putFull(signal: AbortSignal, onProgress: () => void): Promise<void> {
    const { clusterId, stateMachine, clock } = this.#place;
    const full = openFullBackup(stateMachine, { clusterId, clock });
    const watched = async function* (): Bytes {
      for await (const chunk of full.bytes) {
        onProgress();
        yield chunk;
      }
    };
    // A store that hangs must not hold the view.
    signal.addEventListener('abort', () => full.close());
    try {
      await this.#put(full.header, watched(), signal);
    } finally {
      full.close();
    }
  }

  async putGap({ after, until }: ClosedGap, signal: AbortSignal): Promise<void> {
    const name = nameOfGap({
      clusterId: this.#place.clusterId,
      first: { index: asLogIndex(after.index + 1), time: asWallMs(after.timeMs) },
      last: { index: until.index, time: asWallMs(until.timeMs) },
    });
    await this.#store.put(name, nothing(), signal);
  }

  async remove(name: string, signal: AbortSignal): Promise<void> {
    await this.#store.delete(name, signal);
  }

  async probe(...[probe, signal]: Parameters<BackupRepository['probe']>): Promise<string[]> {
    const folder = `${this.#place.clusterId}/probe/`;
    await this.#store.put(folder + probe.name, nothing(), signal);
    const names: string[] = [];
    for await (const { name } of this.#store.list(folder, { signal })) {
      names.push(name.slice(folder.length));
    }
    if (probe.removes) await this.#store.delete(folder + probe.name, signal);
    return names;
  }

  async inspect(signal: AbortSignal): ReturnType<typeof inspectTarget> {
    return await inspectTarget(this, this.#store, this.#place, signal);
  }

  close(): void {
    this.#store.close();
  }

  async #put(header: ArchiveHeader, plain: Bytes, signal: AbortSignal): Promise<void> {
    const { recipients } = this.#place;
    const name = nameOfArchive(header, recipients.length > 0, true);
    await this.#store.put(name, encrypt(plain, recipients), signal);
  }
}

async function* nothing(): Bytes {
  yield await Promise.resolve(new Uint8Array(0));
}
