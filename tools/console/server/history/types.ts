/**
 * The routes under /api/history. Keys and prefixes are text, as under /api/data, and times are Unix milliseconds.
 *
 *   GET    /key?db&key               -> KeyChanges
 *   GET    /prefix?db&prefix&lastMs  -> PrefixChanges; without `lastMs`, all that is retained
 *   GET    /undo                     -> { undo: Undo | null }, the latest of this console
 *   POST   /undo?db                  UndoRequest -> Undo: starts a preview
 *   POST   /undo/ID/confirm          -> Undo: writes what that finished preview was for
 *   DELETE /undo/ID                  stops a preview
 */
import type { Part, ValueNode } from '../data/types.ts';

/** What a result can speak for: the time from `fromMs` to `toMs`, except the gaps. Null is an unknown time. */
export type Covered = {
  /** Where the node's history begins. 0: at the database's creation. */
  readonly retainedFromMs: number | null;
  readonly fromMs: number | null;
  readonly toMs: number;
  readonly gaps: readonly {
    readonly fromMs: number | null;
    readonly toMs: number;
    readonly cause: string;
  }[];
};

export type EntryChange = {
  readonly kind: 'set' | 'deleted' | 'expired' | 'rangeDeleted';
  readonly versionstamp: string;
  readonly timeMs: number | null;
  /** These are present only for a set. A blob has `blobBytes` instead of a value, and `text` is tagged JSON. */
  readonly value?: ValueNode;
  readonly text?: string;
  readonly blobBytes?: number;
  readonly expireAtMs?: number;
};

export type KeyChanges = {
  /** Newest first. */
  readonly changes: readonly EntryChange[];
  /** How many earlier changes are left out. */
  readonly omitted: number;
  readonly coverage: Covered;
};

export type ChangeCounts = {
  readonly sets: number;
  readonly deletes: number;
  readonly expiries: number;
  readonly rangeDeletes: number;
};

/** `part` is the next key part, or null for all those that are not named. */
export type PartCounts = ChangeCounts & { readonly part: Part | null; readonly isFolder: boolean };

/** `fromMs` is inclusive, and `toMs` exclusive. */
export type Span = { readonly fromMs: number; readonly toMs: number };

export type PrefixChanges = {
  readonly prefix: readonly Part[];
  /** Those with changes, oldest first. */
  readonly minutes: readonly { readonly atMs: number; readonly parts: readonly PartCounts[] }[];
  /** The deletions that stand out. Without `deletes`, that is a range deletion. */
  readonly bursts: readonly (Span & { readonly deletes?: number })[];
  /** The changes that have no time, and so are in no minute. */
  readonly untimed: number;
  /** There were too many minutes, so `coverage.fromMs` is later than it could be. */
  readonly isCut: boolean;
  readonly coverage: Covered;
};

export type UndoRequest = Span & {
  readonly prefix: string;
  readonly only: 'deletes' | 'sets' | null;
  readonly isPartial: boolean;
};

export type UndoKeys = {
  readonly count: number;
  readonly examples: readonly {
    readonly key: readonly Part[];
    readonly message?: string | undefined;
  }[];
};

type UndoEffects = Readonly<Record<'restored' | 'reverted' | 'removed', UndoKeys>>;

/** As `kvorum undo` prints it. */
export type UndoOutcome = {
  readonly database: string;
  readonly commits: number;
  readonly alreadyUndone: number;
  readonly expired: number;
  readonly inside: UndoEffects;
  readonly outside: UndoEffects;
  readonly left: Readonly<Record<'writtenSince' | 'tied' | 'refused' | 'tooLarge', UndoKeys>>;
};

export type Undo = {
  readonly id: string;
  readonly db: string | null;
  readonly prefix: readonly Part[];
  readonly request: UndoRequest;
  readonly isPreview: boolean;
} & (
  | { readonly state: 'running' }
  | { readonly state: 'done'; readonly outcome: UndoOutcome }
  | { readonly state: 'failed'; readonly message: string }
);
