/** Continuous backup's uploads of kept backups, in one history of one cluster. */
import type { KeptBackup } from '../kept/kept-backup.ts';
import { ReadBack } from '../read-back.ts';
import { isContinuousFull, nameOfArchive, parseName, putLabel } from '../repository.ts';
import type { CallOptions, Store } from '../stores/store.ts';
import { listPieces } from '../uploads/pieces.ts';
import {
  completeUpload,
  hasObject,
  listUnfinished,
  measureUpload,
  openUpload,
  putMarker,
  removeUpload,
  unfinishedOf,
  type Unfinished,
} from '../uploads/upload.ts';

type Place = {
  readonly clusterId: string;
  readonly history?: number | undefined;
  readonly digests?: Map<string, string>;
  readonly pieceBytes?: number;
};

export class FullUploads {
  readonly #store: Store;
  readonly #place: Place;

  constructor(store: Store, place: Place) {
    this.#store = store;
    this.#place = place;
  }

  /** Stores what the target still lacks of the backup. */
  async complete(
    backup: KeptBackup,
    options: CallOptions,
    onStored: (bytes: number) => void,
  ): Promise<void> {
    const [store, { signal, onProgress }] = [this.#store, options];
    const { header, age } = backup.plan;
    const unfinished = this.#unfinishedOf(backup);
    if (!(await hasObject(store, unfinished.name, options))) {
      if (header.group !== undefined) await putLabel(store, header.clusterId, header.group, signal);
      await putMarker(store, unfinished, signal);
      const upload = await openUpload(store, unfinished, {
        ...options,
        pieceBytes: this.#place.pieceBytes,
      });
      onStored(upload.storedBytes);
      const ended = new AbortController();
      let bytes = backup.read(
        upload.storedBytes,
        AbortSignal.any([signal, ended.signal]),
        onProgress,
      );
      if (age !== undefined && upload.storedBytes === 0)
        bytes = new ReadBack(this.#place.digests).remember(unfinished.name, bytes);
      await completeUpload(upload, bytes, (stored) => {
        onProgress?.();
        onStored(stored);
      }).finally(() => ended.abort());
    }
    // A marker that stays is removed with the abandoned uploads.
    await store.delete(unfinished.marker, signal).catch(() => undefined);
  }

  /** Returns the stored bytes of an unfinished upload; undefined if there is no such upload. */
  async measure(id: string, knownBytes: number, options: CallOptions): Promise<number | undefined> {
    const { clusterId, pieceBytes } = this.#place;
    const all = await listUnfinished(this.#store, clusterId, options.signal);
    const upload = all.find((each) => each.id === id);
    return (
      upload && (await measureUpload(this.#store, upload, { ...options, pieceBytes, knownBytes }))
    );
  }

  /** Removes the chosen uploads, but no complete backup. */
  async removeAbandoned(
    isAbandoned: (id: string, index: number) => boolean,
    options: CallOptions,
  ): Promise<void> {
    const { clusterId, history } = this.#place;
    for (const upload of await listUnfinished(this.#store, clusterId, options.signal)) {
      const full = parseName(upload.name);
      if (full?.clusterId !== clusterId || !isContinuousFull(full) || full.history !== history)
        continue;
      if (!isAbandoned(upload.id, full.last.index)) continue;
      if (!(await hasObject(this.#store, upload.name, options)))
        await removeUpload(this.#store, upload, options);
      await this.#store.delete(upload.marker, options.signal);
    }
  }

  /** Leaves the pieces as an abandoned upload, so that a crash cannot leave pieces of which nothing knows. */
  async removeFull(name: string, signal: AbortSignal): Promise<void> {
    for await (const { id } of listPieces(this.#store, name, { signal })) {
      await putMarker(this.#store, unfinishedOf(this.#place.clusterId, { name, id }), signal);
      break;
    }
    await this.#store.delete(name, signal);
  }

  #unfinishedOf({ id, plan: { header, age } }: KeptBackup): Unfinished {
    return unfinishedOf(header.clusterId, {
      id,
      name: nameOfArchive(header, age !== undefined, true),
    });
  }
}
