/**
 * The export `kvorum/keyv`: a store for Keyv 4, 5 and 6. It has the contract of Keyv 5, with a relative `ttl`. Keyv 6 wraps
 * such a store in its `KeyvBridgeAdapter`.
 */
import { Storage } from './storage.ts';
import type { Path, StorageOptions } from './storage.ts';

/** The options of `KeyvKvorum`. The default `prefix` is `['keyv']`. */
export type KeyvKvorumOptions = StorageOptions;

/** A result whose type depends on the version of Keyv. */
// oxlint-disable-next-line typescript/no-explicit-any -- Keyv 5 and 6 declare incompatible results
type KeyvResult = any;
/** An item for `setMany`. */
type KeyvEntry = {
  /** The item's key. */
  readonly key: string;
  /** The item's value. */
  readonly value: unknown;
  /** The time to live in milliseconds; 0 means no expiry. */
  readonly ttl?: number | undefined;
};

/** A store for Keyv. A second `Keyv` on the same store throws, because Keyv keeps its namespace in the store. */
export class KeyvKvorum {
  /** Keyv 4 and 5 offer `iterator` only for a fixed list of dialects, and use the name for nothing else. */
  readonly opts = { dialect: 'postgres' };
  readonly #storage: Storage;
  #isKeyv6 = false;
  #namespace: string | undefined;
  #hasOwner = false;
  /**
   * What would show that a new `Keyv` is taking the store. Keyv 4 and 5 call `on`, and then set the namespace. Keyv 6 reads
   * `capabilities`, and then calls `on`. A call of `on` alone may be the application's.
   */
  #awaited: 'namespace' | 'on' | undefined;

  /** Creates a store to pass to `Keyv`. */
  constructor(options: KeyvKvorumOptions) {
    this.#storage = new Storage(options, ['keyv']);
    if ('namespace' in options || 'ttl' in options)
      throw new TypeError('pass namespace and ttl to new Keyv(), not to the store');
    // Only Keyv 6 reads this property, and nothing else shows which result `deleteMany` must have.
    Object.defineProperty(this, 'capabilities', {
      get: () => {
        this.#isKeyv6 = true;
        this.#awaited = 'on';
        return { expires: false };
      },
    });
  }

  /** The namespace of the items, which Keyv sets. */
  get namespace(): string | undefined {
    return this.#namespace;
  }

  set namespace(namespace: string | undefined) {
    if (this.#awaited === 'namespace') this.#take();
    this.#namespace = namespace;
  }

  /** Reads an item. Returns undefined if the item is absent. */
  async get(key: string): Promise<KeyvResult> {
    return await this.#storage.get(this.#pathOf(key));
  }

  /** Reads one item per key, in the order of `keys`. */
  async getMany(keys: readonly string[]): Promise<KeyvResult[]> {
    return await this.#storage.getMany(keys.map((key) => this.#pathOf(key)));
  }

  /** Reports whether an item exists. */
  async has(key: string): Promise<boolean> {
    return (await this.hasMany([key])).includes(true);
  }

  /** Reports for each key whether its item exists. */
  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return await this.#storage.hasMany(keys.map((key) => this.#pathOf(key)));
  }

  /** Writes an item. `ttl` is its time to live in milliseconds; 0 means no expiry. */
  async set(key: string, value: unknown, ttl?: number): Promise<boolean> {
    await this.#storage.set(this.#pathOf(key), value, lifeOf(ttl));
    return true;
  }

  /** Writes the items in order, in as many commits as the limits require. */
  async setMany(entries: readonly KeyvEntry[]): Promise<KeyvResult> {
    await this.#storage.setMany(
      entries.map(({ key, value, ttl }) => ({
        path: this.#pathOf(key),
        value,
        lifeMs: lifeOf(ttl),
      })),
    );
    return entries.map(() => true);
  }

  /** Deletes an item. Returns false if the item was absent. */
  async delete(key: string): Promise<boolean> {
    return await this.#storage.delete(this.#pathOf(key));
  }

  /** Deletes items, and reports whether they existed: for each key in Keyv 6, and for all together in Keyv 5. */
  async deleteMany(keys: readonly string[]): Promise<KeyvResult> {
    const paths = keys.map((key) => this.#pathOf(key));
    const existed = await this.#storage.takeMany(paths);
    return this.#isKeyv6 ? existed : existed.every(Boolean);
  }

  /** Deletes the items of the store's namespace in one commit. */
  async clear(): Promise<void> {
    await this.#storage.clear([this.namespace ?? '']);
  }

  /** Yields the key and value of each item of a namespace. */
  async *iterator(
    namespace: string | undefined = this.namespace,
  ): AsyncGenerator<KeyvResult[], void> {
    for await (const [[, key], value] of this.#storage.entries([namespace ?? '']))
      yield [key, value];
  }

  /** The store emits nothing: a call that fails rejects. */
  on(_event: string, _listener: unknown): this {
    if (this.#awaited === 'on') this.#take();
    else this.#awaited = 'namespace';
    return this;
  }

  /** With two owners, both would use one namespace, so each would read and clear the other's items. */
  #take(): void {
    this.#awaited = undefined;
    if (this.#hasOwner)
      throw new TypeError(
        'another Keyv uses this store; give each Keyv a new KeyvKvorum, and a namespace of its own',
      );
    this.#hasOwner = true;
  }

  /** Keyv passes a number on as it is, unless it adds a namespace. */
  #pathOf(key: string | number): Path {
    return [this.namespace ?? '', typeof key === 'number' ? String(key) : key];
  }
}

function lifeOf(ttl: number | null | undefined): number | undefined {
  return ttl === 0 || ttl === null ? undefined : ttl;
}

// oxlint-disable-next-line import/no-default-export -- the convention of this framework
export default KeyvKvorum;
