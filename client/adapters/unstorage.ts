/** The export `kvorum/unstorage`: a driver for unstorage. The item `a:b` has the key `[...prefix, 'a', 'b']`. */
import type { Driver, StorageValue, WatchCallback } from 'unstorage';
import { classOf } from '../../base/realms.ts';
import type { Kv } from '../kv.ts';
import type { KvKey } from '../types.ts';
import { Storage } from './storage.ts';
import type { Path, StorageOptions } from './storage.ts';

type Ttl = {
  /** The time to live in seconds; 0 means no expiry. The option of a call overrides that of the driver. */
  readonly ttl?: number | undefined;
};

/** The options of `kvorumDriver`. */
export type KvorumDriverOptions = Omit<StorageOptions, 'prefix'> &
  Ttl & {
    /** The first parts of every key. Each mount needs its own, because clearing deletes the whole range. */
    readonly prefix: KvKey;
  };

/** Returns a driver to pass to unstorage's `createStorage`. */
export function kvorumDriver(
  options: KvorumDriverOptions,
): Driver<KvorumDriverOptions, Promise<Kv>> {
  const storage = new Storage(options, ['unstorage']);
  // Other drivers have this option. Without it, mounts that were meant to be separate would share their items.
  if ('base' in options)
    throw new TypeError("use the option prefix instead of base, as in { prefix: ['app'] }");
  // unstorage does not tell a driver its mount, so two mounts with a default prefix would be one store.
  if (!Array.isArray(options.prefix))
    throw new TypeError(
      "the option prefix is required: give each mount its own, as in { prefix: ['cache'] }. Items that were stored without a prefix are under ['unstorage']",
    );
  const watches = new Set<AbortController>();
  const lifeOf = (call: Ttl | undefined): number | undefined => {
    const ttl = call?.ttl ?? options.ttl ?? 0;
    const lifeMs = ttl * 1000;
    return lifeMs === 0 ? undefined : lifeMs;
  };
  const get = async (key: string): Promise<StorageValue> =>
    (await storage.get(pathOf(key))) ?? null;
  const set = (key: string, value: unknown, call?: Ttl): Promise<void> =>
    storage.set(pathOf(key), isArrayBuffer(value) ? new Uint8Array(value) : value, lifeOf(call));

  return {
    name: 'kvorum',
    options,
    // Without the flag `maxDepth`, unstorage filters the keys itself.
    flags: { ttl: true },
    getInstance: () => storage.kv(),
    hasItem: async (key) => (await storage.stat(pathOf(key))) !== undefined,
    getItem: get,
    getItemRaw: get,
    setItem: set,
    setItemRaw: set,
    removeItem: (key) => storage.deleteMany([pathOf(key)]),
    clear: (base) => storage.clear(baseOf(base)),
    async getItems(items) {
      const values = await storage.getMany(items.map(({ key }) => pathOf(key)));
      return items.map(({ key }, position) => ({ key, value: values[position] ?? null }));
    },
    setItems: (items, common) =>
      storage.setMany(
        items.map((item) => ({
          path: pathOf(item.key),
          value: item.value,
          lifeMs: lifeOf(item.options ?? common),
        })),
      ),
    async getMeta(key) {
      const found = await storage.stat(pathOf(key));
      if (found === undefined) return null;
      const { versionstamp, expireAt } = found;
      if (expireAt === null) return { versionstamp };
      // At least 1, because a caller who passes 0 to `setItem` removes the expiry.
      return { versionstamp, ttl: Math.max(1, Math.round((expireAt - Date.now()) / 1000)) };
    },
    async getKeys(base) {
      const keys = [];
      for await (const path of storage.paths(baseOf(base))) keys.push(path.join(':'));
      return keys;
    },
    async watch(callback) {
      const end = new AbortController();
      watches.add(end);
      await startWatch(storage, callback, end.signal);
      return () => {
        watches.delete(end);
        end.abort();
      };
    },
    dispose() {
      for (const end of watches) end.abort();
      watches.clear();
    },
  };
}

/** Resolves once the feed covers all later commits. */
async function startWatch(
  storage: Storage,
  callback: WatchCallback,
  signal: AbortSignal,
): Promise<void> {
  const feed = (await storage.kv()).changes(
    { prefix: storage.prefix },
    { rangeDeletes: true, signal },
  );
  await feed.next();
  const follow = async (): Promise<void> => {
    for await (const event of feed) {
      for (const { kind, key } of event.kind === 'commit' ? event.changes : []) {
        try {
          callback(kind === 'set' ? 'update' : 'remove', storage.pathOf(key).join(':'));
        } catch (error) {
          report('a listener of a storage failed', error);
        }
      }
    }
  };
  follow().catch((error: unknown) => {
    if (!signal.aborted) report('the watch of a storage has ended', error);
  });
}

function report(message: string, error: unknown): void {
  // oxlint-disable-next-line no-console -- unstorage has no channel for the errors of a watch
  console.error(`kvorum: ${message}:`, error);
}

function pathOf(key: string): Path {
  return key.split(':');
}

function baseOf(base = ''): Path {
  return pathOf(base).filter((part) => part !== '');
}

function isArrayBuffer(value: unknown): value is ArrayBuffer {
  return classOf(value) === 'ArrayBuffer';
}

// oxlint-disable-next-line import/no-default-export -- the convention of this framework
export default kvorumDriver;
