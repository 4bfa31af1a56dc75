/** Implements the methods of `Kv` for indexes. The node checks the definition. */
import { IndexCalls } from './core/index-calls.ts';
import type { Calls } from './internal/calls.ts';
import { checkArray, checkStrings, decodeStoredKey, encodeReadKey } from './internal/keys.ts';
import type { KvCallOptions, KvKey } from './types.ts';

export type KvIndexOptions = {
  /** The prefix of the entries to index, such as `['users']`. */
  readonly on: KvKey;
  /** Paths such as `email`, `address.city` or `tags[]`; `.` is the whole value. */
  readonly fields: readonly string[];
  /** Refuses a commit that would give two entries the same values, with the code `UNIQUE_VIOLATION`. */
  readonly unique?: boolean;
  /** Waits until the index is ready. Default: true. */
  readonly wait?: boolean;
};

export type KvIndex = Required<Omit<KvIndexOptions, 'wait'>> & {
  readonly name: string;
  /** `building`, `ready` or `failed`. */
  readonly state: string;
  /** The number of entries that the build has read. */
  readonly scanned: number;
  /** Why the build failed; otherwise empty. */
  readonly failure: string;
  /** Entries that made the build fail. */
  readonly failedKeys: KvKey[];
  /** Only if it leaves out entries whose field is an `ArrayBuffer`, because it is older than cluster version 4. */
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
  const definition = { ...options, name, prefix: encodeReadKey(on) };
  await withIndexes(calls, [name, ...fields], options, (all) => all.create(definition), true);
  if (wait) await withIndexes(calls, [], options, (all) => all.untilReady(name));
}

export async function listIndexes(calls: Calls, options: KvCallOptions): Promise<KvIndex[]> {
  const indexes = await withIndexes(calls, [], options, (all) => all.list());
  return indexes.map(({ prefix, readsBuffers, ...index }) => ({
    ...index,
    on: decodeStoredKey(prefix),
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
