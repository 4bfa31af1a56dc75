/**
 * The routes under /api/data. Each takes the query parameter `db`. A key or prefix in a request is text as on the
 * command line, such as `users/#42`.
 *
 *   GET    /databases?search                   -> Databases
 *   GET    /access                             -> Access
 *   GET    /folder?prefix&from|before|last     -> FolderPage
 *   GET    /locate?text                        -> Place
 *   GET    /count?prefix&cursor                -> CountStep
 *   GET    /changes?prefix                     events `changed`, the first at once: read again
 *   DELETE /folder                             { prefix }, and { all: true } if that is empty
 *   GET    /entry?key                          -> EntryView
 *   GET    /entry/content?key                  the blob, or the stored bytes of a value
 *   PUT    /entry                              SaveRequest -> Saved, or CHECK_FAILED
 *   DELETE /entry                              { key, versionstamp }, or CHECK_FAILED
 *   DELETE /entries                            { entries: [{ key, versionstamp }] }: all, or CHECK_FAILED
 *   POST   /entries/preview                    { keys, fields } -> (EntrySummary | null)[]
 *   POST   /entries/text                       { keys } -> a string with a line of tagged JSON for each entry
 *   GET    /search                             see search/types.ts
 *
 *   POST   /transfers                          -> { id }, for one export or import
 *   GET    /transfers/ID/export?prefix&format  the file; a table also takes &separator
 *   POST   /transfers/ID/upload                { offset, base64 }: the next chunk of the file to import
 *   POST   /transfers/ID/import                { ifExists, resumes, fileName?, ...FileOptions }: starts the import
 *   GET    /transfers/ID                       -> TransferStatus
 *   DELETE /transfers/ID                       stops it
 */

export type { FileOptions } from '../../../transfer/format.ts';

/** `names` is empty if the token may not list them. */
export type Databases = {
  readonly names: readonly string[];
  /** These two only with `search`, which may be empty. The group of each name, or null. */
  readonly groups?: readonly (string | null)[];
  readonly hasMore?: boolean;
};

export type Access = { readonly isReadOnly: boolean };

export type Part = {
  readonly type: 'string' | 'number' | 'bigint' | 'boolean' | 'bytes';
  /** A string as it is, bytes in hex, and the others as in JavaScript. */
  readonly text: string;
  /** The path of a key is its segments, joined by slashes. */
  readonly segment: string;
};

/** A value for display. */
export type ValueNode = {
  /**
   * The `typeof` of a primitive, `null`, or the class of an object. Or else: `reference` to an object that occurs
   * earlier, `holes` in an array, a `pair` of a Map whose key is an object, and `Unreadable` if the codec refuses it.
   */
  readonly type: string;
  /** A string as it is. For the others a description, such as `Map(3)`. */
  readonly text: string;
  readonly hex?: string;
  readonly children?: readonly ValueChild[];
  /** The end of `text`, `hex` or `children` is left out. */
  readonly isCut?: true;
};

/** `key` is that of a Map, and takes the place of `name`. */
export type ValueChild = {
  readonly name: string;
  readonly key?: ValueNode;
  readonly value: ValueNode;
};

/** `field` is a path, as in an index. */
export type Cell = { readonly field: string; readonly value: ValueNode };

export type EntrySummary = {
  readonly versionstamp: string;
  /** Unix time; null for never. Absent if the node is too old to tell. */
  readonly expireAtMs?: number | null;
  /** The size of the stored value, or of the blob. */
  readonly bytes: number;
  readonly isBlob: boolean;
  readonly value: ValueNode;
  /** Only in a row of the table. */
  readonly cells?: readonly Cell[];
  /** Only if the key belongs to an index: the entry that it points at. */
  readonly primaryKey?: string;
};

/** A key part under a prefix. It may have an entry, keys under it, or both. */
type Row = {
  readonly part: Part;
  readonly entry: EntrySummary | null;
  readonly isFolder: boolean;
};

export type FolderPage = {
  readonly prefix: readonly Part[];
  /** The entry whose key is the prefix itself. */
  readonly own: EntrySummary | null;
  readonly rows: readonly Row[];
  /** The `before` of the previous page, and the `from` of the next. */
  readonly previous: string | null;
  readonly next: string | null;
};

/** Where the page shows a key or prefix. */
export type Place = { readonly prefix: string; readonly from?: string; readonly key?: string };

/** `cursor` continues the count; it is empty at the end. */
export type CountStep = { readonly count: number; readonly cursor: string };

/** The value as tagged JSON, or why it cannot be edited. */
export type Source = { readonly text: string } | { readonly readOnlyReason: string };

export type Entry = EntrySummary & { readonly source: Source };

export type EntryView = { readonly key: readonly Part[]; readonly entry: Entry | null };

export type ExpiryChange =
  | { readonly kind: 'keep' | 'never' }
  | { readonly kind: 'in' | 'at'; readonly ms: number };

export type SaveRequest = {
  readonly key: string;
  /** The version to replace; null if the key must not exist. */
  readonly versionstamp: string | null;
  /** Tagged JSON. If absent, the stored bytes stay. A mistake's message starts with its line and column. */
  readonly text?: string | undefined;
  readonly expiry: ExpiryChange;
};

export type Saved = { readonly key: string; readonly versionstamp: string };

export type IfExists = 'fail' | 'skip' | 'overwrite';

/** What an import does with keys that hold versionstamps of Deno Deploy. */
export type Versionstamps = 'map' | 'keep';

export type TransferStatus = {
  readonly state: 'waiting' | 'exporting' | 'checking' | 'importing' | 'done' | 'failed';
  readonly entries: number;
  readonly messages: number;
  /** Entries that an import left out because their key exists, or because they have expired. */
  readonly skipped: number;
  readonly expired: number;
  /** The sum of those four that an import will reach. Known once the file is checked. */
  readonly total?: number;
  /** What the user should know even if it succeeds, such as what was left out. */
  readonly notes: readonly string[];
  /** Why it failed, and what became of the data. */
  readonly problem?: string;
  /** The import has failed for lack of a choice of `Versionstamps`. */
  readonly asksForVersionstamps?: boolean;
};
