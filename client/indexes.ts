/** Implements the methods of `Kv` for indexes. The node checks the definition. */
import { decodeWhere, encodeWhere, validatePartCounts } from '../api/model/index.ts';
import { IndexCalls } from './core/index-calls.ts';
import type { Calls } from './internal/calls.ts';
import { checkArray, checkStrings, decodeStoredKey, encodeReadKey } from './internal/keys.ts';
import type { KvCallOptions, KvKey, KvKeyPart } from './types.ts';

/** A value to which `where` compares a field. */
type WhereValue = Exclude<KvKeyPart, symbol> | null;

/** The definition of an index, for `createIndex`. */
export type KvIndexOptions = {
  /** The prefix of the entries to index, such as `['users']`. */
  readonly on: KvKey;
  /** The fields to index, as paths such as `email`, `address.city` or `tags[]`. The path `.` is the whole value. */
  readonly fields: readonly string[];
  /** Refuses a commit that would give two entries the same values, with the code `UNIQUE_VIOLATION`. */
  readonly unique?: boolean | undefined;
  /** Covers only keys with exactly this many parts after `on`. Default: keys of any length. */
  readonly depth?: number | undefined;
  /**
   * Puts this many key parts after `on` before the fields. With 1, `['tasks', board, id]` appears under `[name, board]`,
   * which a token may read if it may read `['tasks', board]`. The index covers only keys with more parts.
   */
  readonly leadingParts?: number | undefined;
  /** Covers only entries whose fields equal these values, by path. `null` also matches an absent field. */
  readonly where?:
    | Readonly<Record<string, WhereValue | Date | ArrayBuffer | ArrayBufferView>>
    | undefined;
  /** Waits until the index is ready. Default: true. */
  readonly wait?: boolean | undefined;
};

/** An index as `indexes` lists it. */
export type KvIndex = Pick<KvIndexOptions, 'on' | 'fields'> & {
  /** The index's name, which is also the first part of its keys. */
  readonly name: string;
  /** Whether the index refuses two entries with the same values. */
  readonly unique: boolean;
  /** The `depth` with which the index was created, if any. */
  readonly depth?: number;
  /** The `leadingParts` with which the index was created, if any. */
  readonly leadingParts?: number;
  /** The `where` with which the index was created, if any. A Date is listed as its milliseconds. */
  readonly where?: Readonly<Record<string, WhereValue>>;
  /** `building`, `ready` or `failed`. */
  readonly state: string;
  /** The number of entries that the build has read. */
  readonly scanned: number;
  /** Why the build failed; otherwise empty. */
  readonly failure: string;
  /** Entries that made the build fail. */
  readonly failedKeys: KvKey[];
  /** True for an index of an early release, which omits entries whose field is an `ArrayBuffer`. Replace such an index. */
  readonly skipsArrayBuffers?: boolean;
};

export async function createIndex(
  calls: Calls,
  name: string,
  options: KvIndexOptions & KvCallOptions,
): Promise<void> {
  // oxlint-disable-next-line typescript/no-useless-default-assignment -- the node explains what is missing
  const { on = [], fields = [], wait = true } = options;
  checkArray(fields);
  const counts = {
    depth: options.depth ?? undefined,
    leadingParts: options.leadingParts ?? undefined,
  };
  // Protobuf would round the numbers.
  const problem = validatePartCounts(counts);
  if (problem !== undefined) throw new TypeError(problem);
  const where = encodeWhere(options.where ?? {});
  const definition = { ...options, name, prefix: encodeReadKey(on), ...counts, where };
  await withIndexes(calls, [name, ...fields], options, (all) => all.create(definition), true);
  if (wait) await withIndexes(calls, [], options, (all) => all.untilReady(name));
}

export async function listIndexes(calls: Calls, options: KvCallOptions): Promise<KvIndex[]> {
  const indexes = await withIndexes(calls, [], options, (all) => all.list());
  return indexes.map(({ prefix, readsBuffers, depth, leadingParts, where, ...index }) => ({
    name: index.name,
    fields: index.fields,
    unique: index.unique,
    state: index.state,
    scanned: index.scanned,
    failure: index.failure,
    on: decodeStoredKey(prefix),
    ...(depth !== undefined && { depth }),
    ...(leadingParts !== undefined && { leadingParts }),
    ...(where.length > 0 && { where: decodeWhere(where) }),
    failedKeys: index.failedKeys.map(decodeStoredKey),
    ...(!readsBuffers && { skipsArrayBuffers: true }),
  }));
}

/** Runs `work`, if the arguments in `texts` are strings. */
export async function withIndexes<T>(
  calls: Calls,
  texts: readonly unknown[],
  options: KvCallOptions,
  work: (indexes: IndexCalls) => Promise<T>,
  isWrite?: boolean,
): Promise<T> {
  checkStrings('names', ...texts);
  return await calls.withClient(options, (client) => work(new IndexCalls(client)), isWrite);
}
