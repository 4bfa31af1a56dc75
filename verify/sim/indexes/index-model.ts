/**
 * Reference model of indexes. It has no pointers: an index is a function of the visible entries. From the leader's steps
 * it learns only how far a build has come, because a write cannot conflict with an entry that the build has yet to read.
 */
import { asSlot } from '../../../base/brand.ts';
import { encodeKey } from '../../../api/model/index.ts';
import type { IndexState } from '../../../api/model/index.ts';
import { firstSlot, userDataPrefix, type Command } from '../../../storage/index.ts';
import { modelKey, textOf, type ModelValue } from '../oracle/model/model-key.ts';
import { indexKeysOf, type ModelDefinition } from './index-keys.ts';

type ModelIndex = ModelDefinition & {
  readonly id: number;
  readonly slot: number;
  readonly name: string;
  /** The keys that neither the build nor a write has reached. */
  readonly unread: Set<string>;
  /** The results of `indexKeysOf` for the last value of each key. */
  readonly derived: Map<
    string,
    { readonly value: ModelValue | undefined; readonly keys: readonly string[] | undefined }
  >;
  state: IndexState;
  /** The storage key at which the build's next step must begin. */
  next: string;
  /** That of the last step. */
  term?: number;
  failedKeys: readonly string[];
};

/** What a commit would leave under some keys. */
export type Overlay = ReadonlyMap<string, ModelValue | undefined>;

type Entries = {
  readonly keys: readonly string[];
  latest(key: string): { readonly value?: ModelValue };
};
type CommandOf<Kind> = Extract<Command, { readonly kind: Kind }>;

export class IndexModel {
  readonly #entries: Entries;
  #newestId = 0;
  #clusterVersion = 1;
  all: readonly ModelIndex[] = [];
  builtCount = 0;
  failedCount = 0;
  resumedCount = 0;

  constructor(entries: Entries) {
    this.#entries = entries;
  }

  /** Applies the next entry, of `term`. For a client's command on an index, returns how its result must begin. */
  apply(
    command: Command | undefined,
    term: number,
    isLive: (slot: number) => boolean,
  ): string | undefined {
    this.#drop(({ slot }) => !isLive(slot));
    if (command?.kind === 'raiseClusterVersion' && command.term === term)
      this.#clusterVersion = Math.max(this.#clusterVersion, command.version);
    if (command?.kind === 'advanceIndex' && command.term === term) this.#advance(command);
    if (command?.kind !== 'createIndex' && command?.kind !== 'dropIndex') return undefined;
    if (!isLive(command.database)) return 'rejected';
    const existed =
      command.kind === 'createIndex'
        ? this.#create(command)
        : this.#drop(({ slot, name }) => slot === command.database && name === command.name);
    if (existed === undefined) return 'rejected with INDEX_CONFLICT';
    return existed ? 'index found' : 'index not found';
  }

  /** Returns whether the index existed, or undefined if it has another definition. A failed one is replaced. */
  #create({
    database: slot,
    name,
    fields,
    unique,
    depth,
    leadingParts,
    where,
    ...command
  }: CommandOf<'createIndex'>): boolean | undefined {
    const own = textOf(encodeKey([name]));
    const [root, prefix] = [modelKey(slot, own), modelKey(slot, textOf(command.prefix))];
    const same = this.all.find((index) => index.root === root && index.state !== 'failed');
    if (same !== undefined)
      return (
        (same.prefix === prefix &&
          same.unique === unique &&
          same.depth === depth &&
          same.leadingParts === leadingParts &&
          JSON.stringify(same.where) === JSON.stringify(where) &&
          same.fields.join() === fields.join()) ||
        undefined
      );
    this.#drop((index) => index.root === root);
    this.#newestId += 1;
    const definition = {
      id: this.#newestId,
      slot,
      name,
      root,
      prefix,
      fields,
      unique,
      depth,
      leadingParts,
      where,
    };
    const build = { unread: new Set(this.#entries.keys), next: userDataPrefix(asSlot(slot)) + own };
    this.all = [
      ...this.all,
      { ...definition, ...build, state: 'building', failedKeys: [], derived: new Map() },
    ];
    return false;
  }

  /** Returns false if no index matches. */
  #drop(matches: (index: ModelIndex) => boolean): boolean {
    const existed = this.all.some((index) => matches(index));
    this.all = this.all.filter((index) => !matches(index));
    return existed;
  }

  #advance({ id, term, from, next, keys }: CommandOf<'advanceIndex'>): void {
    const index = this.all.find((each) => each.id === id);
    if (index?.state !== 'building' || index.next !== from) return;
    if ((index.term ?? term) !== term) this.resumedCount += 1;
    index.term = term;
    for (const stored of keys) {
      const key = modelKey(index.slot, stored.slice(userDataPrefix(firstSlot).length));
      const { value } = this.#entries.latest(key);
      if (value === undefined) continue;
      index.unread.delete(key);
      const isUnfit = key.startsWith(index.root) || keysOf(index, key, value) === undefined;
      index.failedKeys = isUnfit ? [key] : this.#findRival(index, key);
      if (index.failedKeys.length === 0) continue;
      index.state = 'failed';
      this.failedCount += 1;
      return;
    }
    index.next = next;
    if (next !== '') return;
    // From now on it must have every entry, whatever the steps have listed.
    index.unread.clear();
    index.state = 'ready';
    this.builtCount += 1;
  }

  onWritten(key: string): void {
    for (const { unread } of this.all) unread.delete(key);
  }

  /** Returns the index under whose name `key` lies. One that failed on a stored entry there has no name (Y-7). */
  findByKey(key: string): ModelIndex | undefined {
    return this.all.find(
      ({ root, failedKeys }) =>
        key.startsWith(root) && !failedKeys.some((each) => each.startsWith(root)),
    );
  }

  /** Returns true if the deletion of a range is refused for a bound under an index's name (Y-7). */
  refusesRange(start: string, end: string): boolean {
    const [first, last] = [this.findByKey(start), this.findByKey(end)];
    // The end is exclusive, so an index's bare name lies before the index.
    if (start >= end || (first === undefined && (last?.root ?? end) === end)) return false;
    return first === last || this.#clusterVersion >= 7;
  }

  /** Returns the key of the entry that a check of `key` refers to (Y-8). */
  resolve(key: string): string {
    const index = this.findByKey(key);
    return (index && new Map(this.entriesOf(index)).get(key)) ?? key;
  }

  /** Returns the error code of a commit that an index refuses. `earlier` applies before `writes`. */
  findRefusal(writes: Overlay, earlier: Overlay): string | undefined {
    const maintained = this.all.filter(({ state }) => state !== 'failed');
    for (const [key, value] of writes) {
      const isUnreadable = maintained.some((index) => keysOf(index, key, value) === undefined);
      if (isUnreadable || this.findByKey(key) !== undefined) return 'MUTATION_REJECTED';
    }
    const after = new Map([...earlier, ...writes]);
    return maintained.some((index) => this.#hasDuplicates(index, after))
      ? 'UNIQUE_VIOLATION'
      : undefined;
  }

  /** An entry with an array may duplicate several others. A build names the owner of the first value that is taken. */
  #findRival(index: ModelIndex, key: string): readonly string[] {
    const entries = index.unique ? this.entriesOf(index) : [];
    const owners = new Map(entries.filter(([, owner]) => owner !== key));
    const [rival] = entries.flatMap(([indexKey, owner]) =>
      owner === key ? (owners.get(indexKey) ?? []) : [],
    );
    return rival === undefined ? [] : [rival, key];
  }

  #hasDuplicates(index: ModelIndex, overlay: Overlay): boolean {
    const entries = index.unique ? this.entriesOf(index, overlay) : [];
    return new Map(entries).size < entries.length;
  }

  entriesOf(
    index: ModelIndex,
    overlay: Overlay = new Map(),
  ): readonly (readonly [indexKey: string, primaryKey: string])[] {
    const stored = this.#entries.keys
      .filter((key) => key.startsWith(index.prefix) && !index.unread.has(key) && !overlay.has(key))
      .map((key) => [key, this.#entries.latest(key).value] as const);
    return [...stored, ...overlay].flatMap(([key, value]) =>
      (keysOf(index, key, value) ?? []).map((indexKey) => [indexKey, key] as const),
    );
  }
}

function keysOf(
  index: ModelIndex,
  key: string,
  value: ModelValue | undefined,
): readonly string[] | undefined {
  const known = index.derived.get(key);
  if (known !== undefined && known.value === value) return known.keys;
  const keys = indexKeysOf(index, key, value);
  index.derived.set(key, { value, keys });
  return keys;
}
