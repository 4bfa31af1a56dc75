/**
 * Loading a database in steps, so that it appears whole or not at all.
 *
 *     begin --> staged --- records, blobs ---------> staged --- publish ---> live
 *                  \------------- dropDatabase, or idle -------------------> dropped
 */
import type * as wire from '../../protos/gen/admin.ts';

/** A staged database may be dropped after this much log time without a step. Changing it changes the log format (N-6). */
export const loadIdleMs = 60_000;

/** About 16 MiB. */
const shortLoadStepsMax = 64;
const hourMs = 3_600_000;
/** More than a repeated restore needs to find its place again, for each step that it has sent. */
const searchMsPerStep = 20;

/** Returns the log time at which a leader proposes that drop. A long load waits for its command to be repeated. */
export function loadExpiresAt({
  activeAt,
  nextStep,
}: {
  readonly activeAt: number;
  readonly nextStep: number;
}): number {
  if (nextStep <= shortLoadStepsMax) return activeAt + loadIdleMs;
  return activeAt + Math.min(24 * hourMs, hourMs + searchMsPerStep * nextStep);
}

export type LoadAction =
  | { readonly kind: 'begin'; readonly name: string }
  /** Entries and queue records in the encoding of a snapshot chunk, with the storage keys of database 0. */
  | { readonly kind: 'records'; readonly chunk: Uint8Array }
  /** Appends chunk `number` to the uploaded blob under the encoded `key`. Chunk 0 replaces a plain entry. */
  | {
      readonly kind: 'blobChunk';
      readonly key: Uint8Array;
      readonly number: number;
      readonly data: Uint8Array;
      /** Unix ms; 0 for none. */
      readonly expiresAt: number;
    }
  /** Gives whole blobs to the entries that have their headers. */
  | { readonly kind: 'blobs'; readonly blobs: readonly LoadedBlob[] }
  | { readonly kind: 'publish' };

export type LoadedBlob = { readonly key: Uint8Array; readonly chunks: readonly Uint8Array[] };

/** The result is a `CatalogResult`. A step that was applied before succeeds again, and does nothing. */
export type LoadCommand = {
  readonly kind: 'loadDatabase';
  /** The database's id: a lowercase UUID. */
  readonly id: string;
  /** 0 for `begin`, then one more for each step. */
  readonly step: number;
  readonly action: LoadAction;
};

/** The group that loads a database, and the region that the database is then bound to, if not empty. */
export type LoadPlace = { readonly group: string; readonly region: string };

/** The log and the Admin service have the same fields for an action. */
type WireAction = Pick<wire.ILoadDatabaseRequest, LoadAction['kind']>;

export function encodeLoadAction(action: LoadAction): WireAction {
  switch (action.kind) {
    case 'begin':
      return { begin: { name: action.name } };
    case 'records':
      return { records: { chunk: action.chunk } };
    case 'blobChunk': {
      const { key, number, data, expiresAt } = action;
      return { blobChunk: { key, number, data, expiresAtMs: expiresAt } };
    }
    case 'blobs':
      return {
        blobs: { blobs: action.blobs.map(({ key, chunks }) => ({ key, chunks: [...chunks] })) },
      };
    case 'publish':
      return { publish: {} };
  }
}
