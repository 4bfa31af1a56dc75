/** Continuous backup's uploads of kept backups, in one history of one cluster. */
import type { BackupPoint } from '../../../api/model/index.ts';
import type { ClusterId } from '../../../base/brand.ts';
import type { KeptBackup } from '../kept/kept-backup.ts';
import { ReadBack } from '../read-back.ts';
import { folderOf, nameOfArchive, parseName, putLabel } from '../repository.ts';
import type { CallOptions, Store, UploadName } from '../stores/store.ts';
import { listPieces, parsePiece, removePieces } from '../uploads/pieces.ts';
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

/** After so many pieces, a search skips the rest of the current backup's. A terabyte has 131,072. */
const piecesListedMax = 1000;
/** So many failed deletes end a removal. */
const failuresMax = 4;

type Place = {
  readonly clusterId: ClusterId;
  readonly history?: number | undefined;
  readonly digests?: Map<string, string>;
  readonly pieceBytes?: number;
};

/** A full backup without its index. Without a marker, it is the rest of a removal, or is being copied into the target. */
export type FoundUpload = {
  readonly id: string;
  readonly last: BackupPoint;
  readonly savedAtMs: number;
  readonly isMarked: boolean;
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

  /** Removes the chosen uploads, but no backup that has its index. A failure does not keep the other uploads. */
  async removeAbandoned(
    isAbandoned: (upload: FoundUpload) => boolean,
    options: CallOptions,
  ): Promise<void> {
    const { clusterId, history } = this.#place;
    const marked = await listUnfinished(this.#store, clusterId, options.signal);
    const unmarked = (await this.#listWithoutIndex(options)).filter(
      ({ name, id }) => !marked.some((each) => each.name === name && each.id === id),
    );
    const failures: unknown[] = [];
    for (const upload of [...marked, ...unmarked]) {
      const full = parseName(upload.name);
      if (full?.kind !== 'full' || !full.isContinuous) continue;
      if (full.clusterId !== clusterId || full.history !== history) continue;
      const last = { index: full.last.index, timeMs: full.last.time };
      const isMarked = 'marker' in upload;
      if (!isAbandoned({ id: upload.id, last, savedAtMs: full.savedAt, isMarked })) continue;
      await this.#removeUpload(upload, options).catch((error: unknown) => failures.push(error));
      if (failures.length >= failuresMax) break;
    }
    if (failures.length > 0) throw failures[0];
  }

  /** The index goes first, so no reader meets a backup with missing pieces. `removeAbandoned` finds what a crash leaves. */
  async removeFull(name: string, options: CallOptions): Promise<void> {
    await this.#store.delete(name, options.signal);
    await removePieces(this.#store, name, () => true, options);
  }

  async #removeUpload(
    upload: UploadName & { readonly marker?: string },
    options: CallOptions,
  ): Promise<void> {
    const store = this.#store;
    if (!(await hasObject(store, upload.name, options))) {
      // `removeUpload` ends at a piece that the store refuses to delete.
      let failures = 0;
      for await (const { name, id } of listPieces(store, upload.name, options)) {
        if (id !== upload.id) continue;
        failures = await store.delete(name, options.signal).then(
          () => 0,
          () => failures + 1,
        );
        if (failures >= failuresMax) break;
      }
      await removeUpload(store, upload, options);
    }
    if (upload.marker !== undefined) await store.delete(upload.marker, options.signal);
  }

  /** Returns the uploads that have pieces and no index. */
  async #listWithoutIndex({ signal, onProgress }: CallOptions): Promise<readonly UploadName[]> {
    const folder = folderOf(this.#place, 'full');
    const uploads = new Map<string, UploadName>();
    let startAfter: string | undefined = folder;
    while (startAfter !== undefined) {
      const listing = this.#store.list(folder, { startAfter, signal });
      let count = 0;
      startAfter = undefined;
      for await (const { name } of listing) {
        onProgress?.();
        const upload = parsePiece(name);
        if (upload === undefined) uploads.delete(name);
        else uploads.set(upload.name, upload);
        if (upload === undefined || (count += 1) < piecesListedMax) continue;
        startAfter = `${name.slice(0, name.lastIndexOf('/'))}/~`;
        break;
      }
    }
    return [...uploads.values()];
  }

  #unfinishedOf({ id, plan: { header, age } }: KeptBackup): Unfinished {
    return unfinishedOf(header.clusterId, {
      id,
      name: nameOfArchive(header, age !== undefined, true),
    });
  }
}
