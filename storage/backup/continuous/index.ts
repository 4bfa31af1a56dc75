/** Implements the port of continuous backup (port.ts) over a directory or S3, in the repository's format. */
import type { BackupPoint } from '../../../api/model/index.ts';
import { asLogIndex, asWallMs } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import type {
  BackupRepository,
  ClosedGap,
  Listing,
  LogSegment,
  RepositoryPlace,
  StoredObject,
} from './port.ts';
import { checkCompleteness, type Completeness } from '../completeness.ts';
import { BackupError } from '../errors.ts';
import { joined, only, watched } from '../format/byte-reader.ts';
import type { Bytes } from '../format/byte-reader.ts';
import { encrypt, isRecipient } from '../format/encryption.ts';
import { labelOf } from '../format/group-header.ts';
import type { ArchiveHeader, LogHeader } from '../format/header.ts';
import { writeLog } from '../format/write-archive.ts';
import { openFullBackup } from '../full-backup.ts';
import { ReadBack } from '../read-back.ts';
import {
  folderOf,
  nameOfArchive,
  nameOfGap,
  nameOfStart,
  nameOfStop,
  nameOfWatermark,
  parseName,
  parseStart,
  putLabel,
} from '../repository.ts';
import { DirectoryStore } from '../stores/directory-store.ts';
import { openStore } from '../stores/location.ts';
import { areOnOneDisk } from '../stores/risks.ts';
import type { Store } from '../stores/store.ts';
import { inspectTarget } from './inspect-target.ts';
import { stampOfPoint } from '../../index.ts';
import { FullUploads } from './full-uploads.ts';

export { FullUploads };
export type * from './port.ts';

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
  readonly medium: 'directory' | 's3';
  readonly uploads: FullUploads;
  readonly #readBack: ReadBack;
  readonly #store: Store;
  readonly #place: RepositoryPlace;
  #isLabelled = false;

  constructor(store: Store, place: RepositoryPlace) {
    this.#store = store;
    this.#place = place;
    this.#readBack = new ReadBack(place.digests);
    this.uploads = new FullUploads(store, place);
    this.medium = store instanceof DirectoryStore ? 'directory' : 's3';
  }

  async newestHistory(signal: AbortSignal): Promise<number> {
    let newest = 1;
    for await (const { name } of this.#store.list(`${this.#place.clusterId}/history/`, { signal }))
      newest = Math.max(newest, parseStart(name)?.history ?? 1);
    return newest;
  }

  async putHistory(signal: AbortSignal): Promise<void> {
    const { clusterId, history = 1, clock } = this.#place;
    let since: number = clock.wall();
    // The clock may have been ahead in the abandoned history.
    const folder = folderOf({ clusterId }, 'full');
    for await (const { name } of this.#store.list(folder, { startAfter: `${folder}00`, signal })) {
      const found = parseName(name);
      if (found?.kind === 'full' && !found.isContinuous) since = Math.max(since, found.savedAt);
    }
    await this.#store.put(nameOfStart({ clusterId, history, since }), nothing(), signal);
  }

  async check(
    { name, bytes = 0 }: StoredObject,
    signal: AbortSignal,
    onProgress?: () => void,
  ): Promise<Completeness> {
    return await checkCompleteness(this.#store, { name, bytes }, { signal, onProgress });
  }

  async isDamaged(name: string, signal: AbortSignal, onProgress: () => void): Promise<boolean> {
    return await this.#readBack.isDamaged(this.#store, name, { signal, onProgress });
  }

  async list(
    { kind, from, countMax }: Listing,
    signal: AbortSignal,
    onProgress?: () => void,
  ): Promise<StoredObject[]> {
    const folder = folderOf(this.#place, kind);
    // Every name begins with its first index, in 16 digits.
    const startAfter = folder + String(from).padStart(16, '0');
    const objects: StoredObject[] = [];
    for await (const { name, bytes } of this.#store.list(folder, { startAfter, signal })) {
      onProgress?.();
      const found = parseName(name);
      if (found === undefined || (found.kind === 'full' && !found.isContinuous)) continue;
      const { index, time: timeMs } = found.last;
      const last = { index, timeMs };
      const object =
        found.kind === 'full'
          ? { name, first: index, last, savedAtMs: found.savedAt, bytes }
          : { name, first: found.first.index, last };
      if (objects.push(object) >= countMax) break;
    }
    return objects;
  }

  async putSegment(
    { entries, ...proof }: LogSegment,
    signal: AbortSignal,
    onProgress?: () => void,
  ): Promise<void> {
    const { clusterId, history, stateMachine, clock } = this.#place;
    const [first, last] = [entries[0], entries.at(-1)];
    invariant(first !== undefined && last !== undefined, 'a segment has at least one entry');
    const header: LogHeader = {
      kind: 'log',
      clusterId,
      clusterVersion: stateMachine.clusterVersion,
      savedAt: clock.wall(),
      first: {
        index: first.index,
        time: first.stampedAt,
        ...stampOfPoint(stateMachine.catalog, first.index),
      },
      last: {
        index: last.index,
        term: last.term,
        time: last.stampedAt,
        ...stampOfPoint(stateMachine.catalog, last.index),
      },
      history,
      ...proof,
    };
    await this.#put(header, writeLog(header, [entries]), signal, onProgress);
  }

  async putFull(signal: AbortSignal, onProgress: () => void): Promise<void> {
    const { clusterId, history, stateMachine, clock } = this.#place;
    const full = openFullBackup(stateMachine, { clusterId, history, clock });
    // A store that hangs must not hold the view.
    signal.addEventListener('abort', () => full.close());
    try {
      await this.#put(full.header, full.bytes, signal, onProgress);
    } finally {
      full.close();
    }
  }

  async putGap({ after, until }: ClosedGap, signal: AbortSignal): Promise<void> {
    const name = nameOfGap({
      clusterId: this.#place.clusterId,
      history: this.#place.history,
      first: { index: asLogIndex(after.index + 1), time: asWallMs(after.timeMs) },
      last: { index: until.index, time: asWallMs(until.timeMs) },
    });
    await this.#store.put(name, nothing(), signal);
  }

  async putWatermark({ index, timeMs }: BackupPoint, signal: AbortSignal): Promise<void> {
    // Listed first, so that two calls at once cannot remove each other's.
    const old: string[] = [];
    for await (const { name } of this.#store.list(folderOf(this.#place, 'watermark'), { signal }))
      old.push(name);
    const own = nameOfWatermark(this.#place, { index, time: asWallMs(timeMs) });
    await this.#store.put(own, nothing(), signal);
    for (const name of old) if (name !== own) await this.#store.delete(name, signal);
  }

  async noteStop(signal: AbortSignal): Promise<void> {
    // Without a watermark nothing looks stalled, and this may be an empty mount point.
    for await (const _ of this.#store.list(folderOf(this.#place, 'watermark'), { signal }))
      return await this.#store.put(nameOfStop(this.#place), nothing(), signal);
  }

  async remove(name: string, signal: AbortSignal, onProgress?: () => void): Promise<void> {
    if (parseName(name)?.kind === 'full')
      await this.uploads.removeFull(name, { signal, onProgress });
    else await this.#store.delete(name, signal);
    this.#readBack.forget(name);
  }

  async probe(...[probe, signal]: Parameters<BackupRepository['probe']>): Promise<string[]> {
    const { stateMachine, clusterId } = this.#place;
    // All groups must share the target, so they share this folder.
    const folder = `${labelOf(stateMachine.catalog)?.rootId ?? clusterId}/probe/`;
    await this.#store.put(folder + probe.name, nothing(), signal);
    const names: string[] = [];
    for await (const { name } of this.#store.list(folder, { signal })) {
      names.push(name.slice(folder.length));
    }
    if (probe.removes) await this.#store.delete(folder + probe.name, signal);
    return names;
  }

  async inspect(signal: AbortSignal): ReturnType<typeof inspectTarget> {
    const newest = await this.newestHistory(signal);
    const place = { ...this.#place, history: newest > 1 ? newest : undefined };
    return await inspectTarget(new StoreRepository(this.#store, place), this.#store, place, signal);
  }

  async sharesDiskWith(directory: string): Promise<boolean> {
    return this.medium === 'directory' && (await areOnOneDisk(this.#place.target, directory));
  }

  close(): void {
    this.#store.close();
  }

  async #put(
    header: ArchiveHeader,
    plain: Bytes,
    signal: AbortSignal,
    onProgress?: () => void,
  ): Promise<void> {
    const { recipients, stateMachine, clusterId } = this.#place;
    const label = labelOf(stateMachine.catalog);
    if (label !== undefined && (header.kind === 'full' || !this.#isLabelled)) {
      await putLabel(this.#store, clusterId, label, signal);
      this.#isLabelled = true;
    }
    const name = nameOfArchive(header, recipients.length > 0, true);
    const bytes = joined(watched(encrypt(plain, recipients), () => onProgress?.()));
    const needsDigest = header.kind === 'full' && recipients.length > 0;
    try {
      await this.#store.put(
        name,
        needsDigest ? this.#readBack.remember(name, bytes) : bytes,
        signal,
      );
    } catch (error) {
      this.#readBack.forget(name);
      throw error;
    }
  }
}

function nothing(): Bytes {
  return only(new Uint8Array());
}
