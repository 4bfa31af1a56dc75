/** What the model's indexes hold after each log entry, and so what a read of them must return at each position. */
import type { KvModel, Version } from '../oracle/model/kv-model.ts';
import { printable } from '../oracle/result-text.ts';
import type { Found, Read } from '../workload/operation.ts';
import type { Findings } from '../world/findings.ts';

/** The indexes of the default database, the only ones that clients read. */
type State = {
  /** The primary key for each key of a ready index. */
  readonly owners: ReadonlyMap<string, string>;
  /** The key `[name]` of each other index. */
  readonly unready: readonly string[];
  readonly listing: string;
};

type Listed = {
  readonly name: string;
  readonly state: string;
  readonly failedKeys: readonly string[];
};

const empty: State = { owners: new Map(), unready: [], listing: '' };
/** No response matches it. */
const unreadable: Version = { index: -1, value: 'not ready' };

export class IndexHistory {
  readonly #model: KvModel;
  readonly #findings: Findings;
  /** By log index. */
  readonly #states = new Map<number, State>();
  /** The key `[name]` of every index so far. */
  readonly #roots = new Set<string>();

  constructor(model: KvModel, findings: Findings) {
    this.#model = model;
    this.#findings = findings;
  }

  get stamps(): KvModel['stamps'] {
    return this.#model.stamps;
  }

  get lastIndex(): number {
    return this.#model.lastIndex;
  }

  /** The keys of the ready indexes. */
  get keys(): readonly string[] {
    return [...this.#stateAt(this.lastIndex).owners.keys()];
  }

  /** The index keys for which the last entry changed the result of a read. */
  get changedKeys(): readonly string[] {
    const before = this.lastIndex - 1;
    const keys = new Set([...this.#stateAt(before).owners.keys(), ...this.keys]);
    return [...keys].filter((key) => this.at(key, before).version !== this.latest(key));
  }

  /** Call it when the model has applied an entry. */
  record(): void {
    const { indexes, lastIndex } = this.#model;
    const own = indexes.all.filter(({ slot }) => slot === 0);
    if (own.length === 0) return;
    for (const { root } of own) this.#roots.add(root);
    const entries = own.flatMap((index) =>
      index.state === 'ready' ? indexes.entriesOf(index) : [],
    );
    const owners = new Map(entries);
    this.#findings.require(
      owners.size === entries.length,
      'Y-4',
      () => `a unique value has two owners after entry ${lastIndex}`,
    );
    const unready = own.filter(
      ({ root, state }) => state !== 'ready' && indexes.findByKey(root) !== undefined,
    );
    this.#states.set(lastIndex, {
      owners,
      unready: unready.map(({ root }) => root),
      listing: describeListing(own),
    });
  }

  /** True if the read names a key that is or was under the name of an index. */
  concerns(read: Read): boolean {
    return [...this.#roots].some((root) => namedBy(read).some((key) => key.startsWith(root)));
  }

  isReadable(key: string, position = this.lastIndex): boolean {
    return !this.#stateAt(position).unready.some((root) => key.startsWith(root));
  }

  /** Like `KvModel.at`, for index keys too. */
  at(key: string, position: number): { readonly version: Version } {
    if (!this.isReadable(key, position)) return { version: unreadable };
    return this.#model.at(this.#stateAt(position).owners.get(key) ?? key, position);
  }

  latest(key: string): Version {
    return this.at(key, this.lastIndex).version;
  }

  /** Returns the lowest position from `floor` on at which the read finds `entries`, or is refused if that is undefined. */
  positionOf(read: Read, entries: readonly Found[] | undefined, floor: number): number | undefined {
    return this.#findPosition(floor, (position) => {
      const isReadable = namedBy(read).every((key) => this.isReadable(key, position));
      if (entries === undefined || !isReadable) return entries === undefined && !isReadable;
      const keys = this.#keysFoundBy(read, position);
      return (
        keys.length === entries.length &&
        entries.every((found, at) => found.key === keys[at] && this.#matches(read, found, position))
      );
    });
  }

  /** Checks a list of the indexes that was requested after the entry at `floor` had been applied. */
  checkListing(listed: readonly Listed[], floor: number): void {
    const listing = describeListing(listed);
    this.#findings.require(
      this.#findPosition(floor, (position) => this.#stateAt(position).listing === listing) !==
        undefined,
      'Y-6',
      () =>
        `the indexes are listed as "${listing}", but were "${this.#stateAt(floor).listing}" at index ${floor}`,
    );
  }

  #keysFoundBy(read: Read, position: number): readonly string[] {
    if (read.kind === 'get') return read.keys;
    const { prefix, reverse, limit } = read;
    const keys = [...this.#stateAt(position).owners.keys(), ...this.#model.keys]
      .filter(
        (key) =>
          key.startsWith(prefix) &&
          key !== prefix &&
          this.at(key, position).version.value !== undefined,
      )
      .toSorted();
    return (reverse ? keys.toReversed() : keys).slice(0, limit || undefined);
  }

  #matches({ withExpiry, withPrimaryKey }: Read, found: Found, position: number): boolean {
    const { value, index, expiresAt = null } = this.at(found.key, position).version;
    if (value === undefined) return found.value === undefined;
    return (
      found.value === value &&
      found.index === index &&
      (withExpiry !== true || found.expiresAt === expiresAt) &&
      (withPrimaryKey !== true ||
        found.primaryKey === this.#stateAt(position).owners.get(found.key))
    );
  }

  #findPosition(floor: number, holds: (position: number) => boolean): number | undefined {
    for (let position = floor; position <= this.lastIndex; position += 1)
      if (holds(position)) return position;
    return undefined;
  }

  #stateAt(position: number): State {
    return this.#states.get(position) ?? empty;
  }
}

function namedBy(read: Read): readonly string[] {
  return read.kind === 'get' ? read.keys : [read.prefix];
}

function describeListing(listed: readonly Listed[]): string {
  return listed
    .map(({ name, state, failedKeys }) =>
      [name, state, ...failedKeys.map(printable).toSorted()].join(' '),
    )
    .toSorted()
    .join(', ');
}
