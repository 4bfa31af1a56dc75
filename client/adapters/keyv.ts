/**
 * The export `kvorum/keyv`: a store for Keyv 5 and 6. It has the contract of Keyv 5, with a relative `ttl`. Keyv 6 wraps
 * such a store in its `KeyvBridgeAdapter`.
 */
import { Storage } from './storage.ts';
import type { Path, StorageOptions } from './storage.ts';

/** The default `prefix` is `['keyv']`. */
export type KeyvKvorumOptions = StorageOptions;

// oxlint-disable-next-line typescript/no-explicit-any -- Keyv 5 and 6 declare incompatible results
type KeyvResult = any;
type KeyvEntry = {
  readonly key: string;
  readonly value: unknown;
  readonly ttl?: number | undefined;
};

/** Give each `Keyv` a store of its own, because Keyv keeps its namespace in the store. */
export class KeyvKvorum {
  /** Keyv 5 offers `iterator` only for a fixed list of dialects, and uses the name for nothing else. */
  readonly opts = { dialect: 'etcd' };
  readonly #storage: Storage;
  #isKeyv6 = false;
  #namespace: string | undefined;
  /** Each new `Keyv` calls `on`, and then sets the namespace. */
  #hasNewOwner = false;

  constructor(options: KeyvKvorumOptions) {
    this.#storage = new Storage(options, ['keyv']);
    if ('namespace' in options || 'ttl' in options)
      throw new TypeError('pass namespace and ttl to new Keyv(), not to the store');
    // Only Keyv 6 reads this property, and nothing else shows which result `deleteMany` must have.
    Object.defineProperty(this, 'capabilities', {
      get: () => {
        this.#isKeyv6 = true;
        return { expires: false };
      },
    });
  }

  get namespace(): string | undefined {
    return this.#namespace;
  }

  set namespace(namespace: string | undefined) {
    const isShared = this.#hasNewOwner && this.#namespace !== undefined;
    this.#hasNewOwner = false;
    // Not an error, because Keyv's own test suite passes a store on to a second `Keyv`.
    if (isShared && namespace !== this.#namespace) {
      // oxlint-disable-next-line no-console -- there is no logger in a user's program
      console.warn(
        'kvorum: two Keyv share a store, so the first now uses the namespace of the second; give each Keyv a new KeyvKvorum',
      );
    }
    this.#namespace = namespace;
  }

  async get(key: string): Promise<KeyvResult> {
    return await this.#storage.get(this.#pathOf(key));
  }

  async getMany(keys: readonly string[]): Promise<KeyvResult[]> {
    return await this.#storage.getMany(keys.map((key) => this.#pathOf(key)));
  }

  async has(key: string): Promise<boolean> {
    return (await this.hasMany([key])).includes(true);
  }

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return await this.#storage.hasMany(keys.map((key) => this.#pathOf(key)));
  }

  /** `ttl` is in milliseconds; 0 means no expiry. */
  async set(key: string, value: unknown, ttl?: number): Promise<boolean> {
    await this.#storage.set(this.#pathOf(key), value, lifeOf(ttl));
    return true;
  }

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

  async delete(key: string): Promise<boolean> {
    return await this.#storage.delete(this.#pathOf(key));
  }

  /** Reports whether the keys existed just before: for each key in Keyv 6, and for all together in Keyv 5. */
  async deleteMany(keys: readonly string[]): Promise<KeyvResult> {
    const paths = keys.map((key) => this.#pathOf(key));
    const existed = await this.#storage.hasMany(paths);
    await this.#storage.deleteMany(paths);
    return this.#isKeyv6 ? existed : existed.every(Boolean);
  }

  async clear(): Promise<void> {
    await this.#storage.clear([this.namespace ?? '']);
  }

  async *iterator(
    namespace: string | undefined = this.namespace,
  ): AsyncGenerator<KeyvResult[], void> {
    for await (const [[, key], value] of this.#storage.entries([namespace ?? '']))
      yield [key, value];
  }

  /** The store emits nothing: a call that fails rejects. */
  on(_event: string, _listener: unknown): this {
    this.#hasNewOwner = true;
    return this;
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
