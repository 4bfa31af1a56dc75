import type { Bytes } from '../format/byte-reader.ts';

export type StoredObject = { readonly name: string; readonly bytes: number };

export type ListOptions = {
  /** Skips the names up to this one. */
  readonly startAfter?: string | undefined;
  /** The objects per request, if the store lists in pages. */
  readonly pageSize?: number;
  readonly signal?: AbortSignal | undefined;
};

export type ReadRange = {
  readonly offset?: number;
  /** Gets the size of the whole object, if the store knows it. */
  readonly onSize?: ((bytes: number) => void) | undefined;
};

export type CallOptions = {
  readonly signal: AbortSignal;
  readonly onProgress?: (() => void) | undefined;
};

/** Sorts before every archive of its folder, so a listing of the archives can skip the pieces. */
export const piecesFolder = '0-pieces';

/** `id` stands for the content: two uploads with one id write the same bytes. */
export type UploadName = { readonly name: string; readonly id: string };

/** An object that is stored piece by piece, and appears with the last. A failed call may be repeated. */
export type Upload = {
  readonly pieceBytes: number;
  /** What was durable at the opening: a multiple of `pieceBytes`. */
  readonly storedBytes: number;
  readonly write: (piece: Buffer, offset: number) => Promise<void>;
  /** `rest` is shorter than a piece, and may be empty. */
  readonly finish: (rest: Buffer, offset: number) => Promise<void>;
  /** Ends the attempt, and leaves what is stored. Never rejects. */
  readonly close?: () => Promise<void>;
};

/** What continues a multipart upload: its id, and the tags of its parts. */
export type StoredParts = { readonly uploadId: string; readonly tags: readonly string[] };

/**
 * Named objects in a directory or under an S3 prefix. Names have slashes. Failures are `BackupError`s; a call whose
 * signal is aborted throws the signal's reason.
 *
 * A store that has no space for a write throws `DISK_FULL`, and still reads, lists and deletes. Every call may be
 * repeated, also at once. contract.realtime.test.ts holds each kind of store to these rules.
 */
export interface Store {
  /** True once a delete has shown that the store only hides a deleted object. */
  readonly keepsVersions?: boolean;
  /** Present if an object can grow under a temporary name. */
  readonly partials?: {
    open(
      upload: UploadName,
      options: CallOptions & { readonly pieceBytes: number },
    ): Promise<Upload>;
    measure(upload: UploadName): Promise<number>;
    remove(upload: UploadName): Promise<void>;
  };
  /** Present if the store joins a limited number of parts into one object. */
  readonly multipart?: {
    begin(name: string, signal?: AbortSignal): Promise<StoredParts>;
    add(name: string, parts: StoredParts, part: Buffer, signal?: AbortSignal): Promise<StoredParts>;
    complete(name: string, parts: StoredParts, signal?: AbortSignal): Promise<void>;
    /** Never rejects. */
    abort(name: string, parts: StoredParts): Promise<void>;
  };
  /** Returns the path or URL of an object, for messages. */
  locate(name: string): string;
  /**
   * Stores an object atomically and durably, replacing any of that name. If `content` throws or `signal` is aborted,
   * it rethrows that and leaves the store as it was.
   */
  put(name: string, content: Bytes, signal?: AbortSignal): Promise<void>;
  /** Throws `NOT_FOUND` on the first read if the object does not exist. */
  get(name: string, signal?: AbortSignal, range?: ReadRange): Bytes;
  /** Yields the objects below `folder`, which is empty or ends with a slash, sorted by name. A few S3 servers fill their pages in the order of writing instead. */
  list(folder: string, options?: ListOptions): AsyncIterable<StoredObject>;
  /** Does nothing if the object does not exist. */
  delete(name: string, signal?: AbortSignal): Promise<void>;
  /** Closes connections. */
  close(): void;
}

export type ObjectReader = Pick<Store, 'locate' | 'get'>;
