/**
 * The adapters' items: values of any size under a prefix. An item is one entry. A string or byte array that does not fit is
 * a streamed blob, whose chunks go with that entry, so any overwrite, expiry or deletion is atomic and leaves nothing behind.
 */
import { encodeKey, uploadedBlob } from '../../api/model/index.ts';
import { isBytes, isError } from '../../base/realms.ts';
import { saysValueTooLarge } from '../../base/pinned-messages.ts';
import type { Kv } from '../kv.ts';
import { badArgument } from '../internal/keys.ts';
import { ifPresent } from '../internal/markers.ts';
import { holdsKeys } from '../order/held-keys.ts';
import type { KvCallOptions, KvEntryMaybe, KvKey, KvKeyPart } from '../types.ts';
import { Database, requireSource, type Access, type AnyKv } from './database.ts';

/** The options that every adapter has. */
export type StorageOptions = {
  /**
   * An open database of either client, or a promise of one. A function is called at the first use, and again after it
   * has failed. The adapter never closes the database.
   */
  readonly kv: AnyKv | PromiseLike<AnyKv> | (() => AnyKv | PromiseLike<AnyKv>);
  /** The first parts of every key. Keep nothing else under it: clearing deletes the whole range. */
  readonly prefix?: KvKey | undefined;
  /** The time limit of each call to the database, including any wait for `kv` to open. Default: that of `kv`. */
  readonly timeoutMs?: number | undefined;
  /** Whether calls fail at once while the client is offline. Default: true, but false for sessions. */
  readonly failFast?: boolean | undefined;
};

/** The parts of an item's key after the prefix. */
export type Path = readonly string[];

type Item = { readonly path: Path; readonly value: unknown; readonly lifeMs?: number | undefined };
type Write = {
  readonly key: KvKey;
  readonly value: unknown;
  readonly expiry: { expireIn: number } | undefined;
};

/** The limit for a blob. It applies to all items, so that a key does not begin to fail when its value grows. */
const keyBytesMax = 2026;
const entryBytesMax = 65_536;
const stringHeaderBytesMax = 16;
/** Below the limits of a commit. */
const commitMax = { writes: 500, keyBytes: 80_000, bytes: 800_000 } as const;
/** About 30,000 years. A longer life is stored as no expiry. */
const lifeMsMax = 1e15;
/** A blob may be replaced between the read of its entry and the read of its chunks. */
const readsMax = 100;
/** The first byte of a blob. UTF-8 cannot hold a lone surrogate, but JSON can. */
const formats = { bytes: 0, text: 1, json: 2 } as const;
const loneSurrogate = /\p{Surrogate}/u;

/**
 * In all methods, `lifeMs` is rounded up. Undefined and Infinity mean no expiry, and 0 or less has already passed.
 *
 * Each method awaits `begin()` once, and then takes its place in the order of the client's calls. A write of several
 * requests holds its keys meanwhile.
 */
export class Storage {
  readonly prefix: KvKey;
  readonly #database: Database;
  readonly #prefixBytes: number;

  constructor(options: StorageOptions | undefined, defaultPrefix: KvKey, failsFast = true) {
    const { kv, prefix = defaultPrefix, timeoutMs, failFast = failsFast } = options ?? {};
    requireSource(kv);
    // An empty prefix would let `clear` delete the whole database.
    if (!Array.isArray(prefix) || prefix.length === 0 || !prefix.every(isPart)) {
      throw new TypeError("the option prefix must be a key of at least one part, such as ['app']");
    }
    if (timeoutMs !== undefined && !(typeof timeoutMs === 'number' && timeoutMs >= 0))
      throw badArgument('timeoutMs must be a number of milliseconds', timeoutMs);
    if (typeof failFast !== 'boolean')
      throw badArgument('failFast must be true or false', failFast);
    this.prefix = [...prefix];
    this.#prefixBytes = encodeKey(prefix).length;
    this.#database = new Database(kv, { timeoutMs, failFast });
  }

  /** See `Database.begin`. */
  begin(): Promise<Access> {
    return this.#database.begin();
  }

  /** Waits for the database without a time limit, and does not fail fast. */
  kv(): Promise<Kv> {
    return this.#database.opened();
  }

  /** Returns undefined if the key is too long. Such an item is absent, and only `set` fails. */
  keyOf(path: Path): KvKey | undefined {
    const parts = path.map(toPart);
    const fits = this.#prefixBytes + encodeKey(parts).length <= keyBytesMax;
    return fits ? [...this.prefix, ...parts] : undefined;
  }

  pathOf(key: KvKey): Path {
    return key.slice(this.prefix.length).map(fromPart);
  }

  /** Returns undefined if the item is absent. */
  async get(path: Path): Promise<unknown> {
    const key = this.keyOf(path);
    const { kv, call } = await this.begin();
    return key && (await valueOf(kv, await getEntry(kv, key, call), call));
  }

  /** Returns undefined if the item is absent. Reads no blob. */
  async stat(path: Path): Promise<{ expireAt: number | null; versionstamp: string } | undefined> {
    const key = this.keyOf(path);
    if (key === undefined) return undefined;
    const { kv, call } = await this.begin();
    const entry = await kv.get(key, { ...call, withExpiry: true });
    if (entry.versionstamp === null) return undefined;
    return { expireAt: entry.expireAt ?? null, versionstamp: entry.versionstamp };
  }

  async getMany(paths: readonly Path[]): Promise<unknown[]> {
    const { kv, call } = await this.begin();
    const values = [];
    for (const entry of await this.#read(kv, paths, call))
      values.push(entry && (await valueOf(kv, entry, call)));
    return values;
  }

  /** Reads no blob. */
  async hasMany(paths: readonly Path[]): Promise<boolean[]> {
    const { kv, call } = await this.begin();
    return (await this.#read(kv, paths, call)).map(isPresent);
  }

  /** Only a string or a `Uint8Array` may exceed 64 KiB. */
  async set(path: Path, value: unknown, lifeMs?: number): Promise<void> {
    await this.setMany([{ path, value, lifeMs }]);
  }

  /** Like `set`, but writes nothing if the item is absent. The commit itself checks that. */
  async replace(path: Path, value: string, lifeMs: number): Promise<void> {
    const [write] = this.#plan({ path, value, lifeMs });
    const { kv, call } = await this.begin();
    if (write === undefined) return;
    const { key, expiry } = write;
    const replaceEntry = async (options: KvCallOptions): Promise<void> => {
      await kv.atomic().setExpiry(key, null).set(key, value, expiry).commit(options);
    };
    if (!mayNeedBlob(write)) return await replaceEntry(call);
    await kv[holdsKeys]([key], call, async (held) => {
      if (await fitsEntry(value, () => replaceEntry(held))) return;
      const isAbsent = async (): Promise<boolean> =>
        (await kv.get(key, held)).versionstamp === null;
      // This saves an upload.
      if (await isAbsent()) return;
      const options = { ...held, ...expiry, [ifPresent]: true };
      await kv.setBlob(key, toBlob(value), options).catch(async (error: unknown) => {
        if (!isError(error) || error.name !== 'TypeError' || !(await isAbsent())) throw error;
      });
    });
  }

  /** Writes in order, in as many commits as the limits require. Checks all keys and lives first. */
  async setMany(items: readonly Item[]): Promise<void> {
    const writes = items.flatMap((item) => this.#plan(item));
    const { kv, call } = await this.begin();
    const commits = divide(writes);
    if (commits.length <= 1 && !writes.some(mayNeedBlob)) await writeAll(kv, commits, call);
    else
      await kv[holdsKeys](
        writes.map(({ key }) => key),
        call,
        (held) => writeAll(kv, commits, held),
      );
  }

  /** Deletes the items, and returns which of them existed. */
  async takeMany(paths: readonly Path[]): Promise<boolean[]> {
    const writes = paths.flatMap((path) => this.#plan({ path, value: '', lifeMs: 0 }));
    const { kv, call } = await this.begin();
    return await kv[holdsKeys](
      writes.map(({ key }) => key),
      call,
      async (held) => {
        const entries = await this.#read(kv, paths, held);
        await writeAll(kv, divide(writes), held);
        return entries.map(isPresent);
      },
    );
  }

  /** Unlike `delete`, this needs no right to read. */
  async deleteMany(paths: readonly Path[]): Promise<void> {
    await this.setMany(paths.map((path) => ({ path, value: '', lifeMs: 0 })));
  }

  /** Changes only the expiry. Returns false, and writes nothing, if the item is absent or expired. */
  async touch(path: Path, lifeMs: number | undefined): Promise<boolean> {
    const key = this.keyOf(path);
    const expiry = expiryOf(lifeMs);
    if (expiry?.expireIn === 0) return await this.delete(path);
    if (key === undefined) return false;
    const { kv, call } = await this.begin();
    return (await kv.setExpiry(key, expiry ?? null, call)).ok;
  }

  /** Returns false if the item was absent. */
  async delete(path: Path): Promise<boolean> {
    const key = this.keyOf(path);
    const { kv, call } = await this.begin();
    // `setExpiry` makes the commit fail for an absent key.
    return (
      key !== undefined && (await kv.atomic().setExpiry(key, null).delete(key).commit(call)).ok
    );
  }

  /** Deletes the items under `base` in one commit. */
  async clear(base: Path = []): Promise<void> {
    const prefix = this.keyOf(base);
    if (!prefix) return;
    const { kv, call } = await this.begin();
    await kv.deleteRange({ prefix }, call);
  }

  async *paths(base: Path = []): AsyncGenerator<Path, void> {
    const prefix = this.keyOf(base);
    if (!prefix) return;
    const { kv, call } = await this.begin();
    for await (const { key } of kv.listKeys({ prefix }, { ...call, batchSize: 500 }))
      yield this.pathOf(key);
  }

  async *entries(base: Path = []): AsyncGenerator<[Path, unknown], void> {
    const prefix = this.keyOf(base);
    if (!prefix) return;
    const { kv, call } = await this.begin();
    for await (const entry of kv.list({ prefix }, call)) {
      const value = await valueOf(kv, entry, call);
      if (value !== undefined) yield [this.pathOf(entry.key), value];
    }
  }

  async #read(
    kv: Kv,
    paths: readonly Path[],
    call: KvCallOptions,
  ): Promise<(KvEntryMaybe<unknown> | undefined)[]> {
    const keys = paths.map((path) => this.keyOf(path));
    const entries = await kv.getMany(
      keys.filter((key) => key !== undefined),
      { ...call, withExpiry: true },
    );
    let next = 0;
    return keys.map((key) => key && entries[next++]);
  }

  #plan({ path, value, lifeMs }: Item): Write[] {
    const key = this.keyOf(path);
    const expiry = expiryOf(lifeMs);
    if (isBlobHead(value))
      throw new TypeError('this object would be read as a blob; store it as JSON');
    if (key) return [{ key, value, expiry }];
    if (expiry?.expireIn === 0) return [];
    throw new TypeError(
      `Key too large (max ${keyBytesMax} bytes with the prefix); use a hash of it`,
    );
  }
}

/** Only a get without options is batched. */
function getEntry(kv: Kv, key: KvKey, call: KvCallOptions): Promise<KvEntryMaybe<unknown>> {
  return kv.get(key, call.timeoutMs === undefined ? undefined : call);
}

/** An upper bound on the part of a commit's limits that a write uses. Infinity if it may not fit an entry. */
function shareOfCommit({ key, value }: Write): number {
  const valueBytes = typeof value === 'string' ? 2 * value.length + stringHeaderBytesMax : Infinity;
  if (valueBytes > entryBytesMax) return Infinity;
  const keyBytes = encodeKey(key.filter(isPart)).length;
  return Math.max(
    1 / commitMax.writes,
    keyBytes / commitMax.keyBytes,
    (keyBytes + valueBytes) / commitMax.bytes,
  );
}

/** Divides the writes into commits. */
function divide(writes: readonly Write[]): Write[][] {
  const commits: Write[][] = [];
  let used = Infinity;
  for (const write of writes) {
    const share = shareOfCommit(write);
    if (used + share > 1) {
      commits.push([]);
      used = 0;
    }
    commits.at(-1)?.push(write);
    used += share;
  }
  return commits;
}

async function writeAll(kv: Kv, commits: readonly Write[][], call: KvCallOptions): Promise<void> {
  for (const writes of commits) {
    const [first, second] = writes;
    if (first && !second) {
      await writeAlone(kv, first, call);
      continue;
    }
    const commit = kv.atomic();
    for (const { key, value, expiry } of writes) {
      if (expiry?.expireIn === 0) commit.delete(key);
      else commit.set(key, value, expiry);
    }
    await commit.commit(call);
  }
}

function mayNeedBlob({ value }: Write): boolean {
  const bytesPerUnit = typeof value === 'string' ? 2 : 1;
  const isSized = typeof value === 'string' || isBytes(value);
  return isSized && bytesPerUnit * value.length + stringHeaderBytesMax > entryBytesMax;
}

async function writeAlone(
  kv: Kv,
  { key, value, expiry }: Write,
  call: KvCallOptions,
): Promise<void> {
  if (expiry?.expireIn === 0) return await kv.delete(key, call);
  const options = { ...call, ...expiry };
  const set = async (): Promise<void> => void (await kv.set(key, value, options));
  if (typeof value !== 'string' && !isBytes(value)) return await set();
  if (!(await fitsEntry(value, set))) await kv.setBlob(key, toBlob(value), options);
}

/** Runs `write`, which stores the value as an entry. Returns false, with nothing sent, if the value is too large. */
async function fitsEntry(value: string | Uint8Array, write: () => Promise<void>): Promise<boolean> {
  if (value.length > entryBytesMax) return false;
  try {
    await write();
    return true;
  } catch (error) {
    // Only the serializer knows whether a character takes one byte or two.
    if (isError(error) && saysValueTooLarge(error.message)) return false;
    throw error;
  }
}

/** Like Keyv's `get`, this goes by this process's clock, without waiting for the node to remove an item. */
function isPresent(entry: KvEntryMaybe<unknown> | undefined): boolean {
  return (
    entry !== undefined && entry.versionstamp !== null && (entry.expireAt ?? Infinity) > Date.now()
  );
}

function isPart(part: unknown): part is Exclude<KvKeyPart, symbol> {
  return isBytes(part) || ['string', 'number', 'bigint', 'boolean'].includes(typeof part);
}

/** In a string part, every lone surrogate would become U+FFFD, and distinct keys would share an entry. */
function toPart(name: string): string | Uint8Array {
  if (typeof name !== 'string') throw new TypeError(`a key must be a string, not ${typeof name}`);
  return loneSurrogate.test(name) ? new TextEncoder().encode(JSON.stringify(name)) : name;
}

function fromPart(part: KvKeyPart): string {
  return String(isBytes(part) ? JSON.parse(textOf(part)) : part);
}

function expiryOf(lifeMs: number = Infinity): { expireIn: number } | undefined {
  if (typeof lifeMs !== 'number' || Number.isNaN(lifeMs))
    throw new TypeError('a ttl must be a number');
  return lifeMs > lifeMsMax ? undefined : { expireIn: Math.max(0, Math.ceil(lifeMs)) };
}

function isBlobHead(value: unknown): boolean {
  return (
    typeof value === 'object' &&
    value !== null &&
    'bytes' in value &&
    'blob' in value &&
    value.blob === uploadedBlob.layout
  );
}

async function valueOf(
  kv: Kv,
  first: KvEntryMaybe<unknown>,
  call: KvCallOptions,
): Promise<unknown> {
  let entry = first;
  for (let reads = 1; isBlobHead(entry.value); reads += 1) {
    try {
      const { value } = await kv.getBlob(entry.key, call);
      return value === null ? undefined : fromBlob(value);
    } catch (error) {
      const mayBeReplaced =
        isError(error) &&
        (error.name === 'TypeError' || ('code' in error && error.code === 'BLOB_GONE'));
      if (!mayBeReplaced || reads === readsMax) throw error;
      const { versionstamp } = entry;
      entry = await kv.get(entry.key, call);
      if (entry.versionstamp === versionstamp) throw error;
    }
  }
  return entry.versionstamp === null ? undefined : entry.value;
}

async function* toBlob(value: string | Uint8Array): AsyncGenerator<Uint8Array> {
  if (isBytes(value)) return yield* [Uint8Array.of(formats.bytes), value];
  const isJson = loneSurrogate.test(value);
  yield Uint8Array.of(isJson ? formats.json : formats.text);
  yield new TextEncoder().encode(isJson ? JSON.stringify(value) : value);
}

function fromBlob(blob: Uint8Array): unknown {
  // A copy, for callers that use the array's whole buffer.
  if (blob[0] === formats.bytes) return blob.slice(1);
  const text = textOf(blob.subarray(1));
  return blob[0] === formats.json ? JSON.parse(text) : text;
}

function textOf(bytes: Uint8Array): string {
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}
