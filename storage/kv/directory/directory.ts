/**
 * The groups, where each database is, and what this group holds: replicated state in key space `m`, mirrored in memory.
 * A cluster that has never used groups stores none of it, and owns every database.
 */
import * as wire from '../../../protos/gen/groups.ts';
import type { Engine } from '../../engine/engine.ts';
import { noWrites, type Writes } from '../effects.ts';
import {
  groupsPrefix,
  ownershipsPrefix,
  metaIdentityKey,
  locationsPrefix,
  textOfWord,
  wordAt,
  type KeyText,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { forEachRecord } from '../scan/engine-scan.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import {
  decodeMessage,
  encodeMessage,
  groupRecordOf,
  isDirectoryKey,
  locationRecordOf,
} from './group-records.ts';
import { hasHistories, nextVersion } from './history.ts';
import {
  decodeOwnership,
  encodeOwnership,
  heldFromCreation,
  isFrozen,
  isServed,
  neverHeld,
  type Ownership,
} from './ownership.ts';
import { MapFork } from '../map-fork.ts';
import { ChangeJournal } from './change-journal.ts';

/** The changed keys that are remembered. A group that is further behind compares the whole directory. */
const changedKeysMax = 2048;

const inFirstGroup = wire.Residence.decode(new Uint8Array());

export type DirectoryReads = Omit<
  Directory,
  `put${string}` | 'fork' | 'onChange' | 'forget' | 'count' | 'markAdminsChanged'
>;

export class Directory {
  /** Called whenever `changeCount` rises, with the database if the change concerns only one. */
  onChange: ((database: number | undefined) => void) | undefined;
  /** Has every write of a location or an ownership, and the creation and drop of each database. */
  readonly changes = new ChangeJournal();
  #identity: wire.GroupIdentity | undefined;
  #groups = new Map<number, wire.Group>();
  #locations = new Map<number, wire.Residence>();
  #ownerships = new Map<number, Ownership>();
  readonly #frozen = new Set<number>();
  #changeCount = 0;
  /** Not replicated: the version at which each key last changed, oldest first, complete above `#changedSince`. */
  readonly #changed = new Map<KeyText, number>();
  #changedSince = 0;
  #adminsChangedAt = 0;

  /** Apply must not depend on the order of the maps, which differs after a restart. */
  async putStored(engine: Engine): Promise<void> {
    const identity = engine.get(metaIdentityKey);
    if (identity === undefined) return;
    this.putRecord(metaIdentityKey, identity);
    for (const prefix of [groupsPrefix, ownershipsPrefix, locationsPrefix])
      await forEachRecord(engine, prefix, (key, record) => void this.putRecord(key, record));
  }

  /** See `Executor.fork`. */
  fork(): Directory {
    const fork = new Directory();
    fork.#groups = new MapFork(this.#groups);
    fork.#locations = new MapFork(this.#locations);
    fork.#ownerships = new MapFork(this.#ownerships);
    fork.#identity = this.#identity;
    return fork;
  }

  /** Undefined unless the cluster has used groups. */
  get identity(): wire.GroupIdentity | undefined {
    return this.#identity;
  }

  get ownNumber(): number {
    return this.#identity?.number ?? 0;
  }

  get version(): number {
    return this.#identity?.version ?? 0;
  }

  /** True if this group's log may change databases and tokens. */
  get isAuthority(): boolean {
    return this.ownNumber === 0 && !this.isIsolated;
  }

  /** True while this group is detached or fenced, and calls no other. */
  get isIsolated(): boolean {
    return this.#identity?.isDetached === true || this.#identity?.fence !== undefined;
  }

  /** By number, including removed ones. */
  get groups(): ReadonlyMap<number, wire.Group> {
    return this.#groups;
  }

  get ownerships(): ReadonlyMap<number, Ownership> {
    return this.#ownerships;
  }

  /** The databases for which `isFrozen` holds. */
  get frozen(): ReadonlySet<number> {
    return this.#frozen;
  }

  /** Not replicated. It increases whenever the way to a database may have changed. */
  get changeCount(): number {
    return this.#changeCount;
  }

  /** A copy below this version may be wrong about who is an administrator. */
  get adminsChangedAt(): number {
    return this.#adminsChangedAt;
  }

  locationOf(database: number): wire.Residence {
    return this.#locations.get(database) ?? { ...inFirstGroup, database };
  }

  ownershipOf(database: number): Ownership {
    const home = this.#locations.get(database)?.home ?? 0;
    return (
      this.#ownerships.get(database) ?? (home === this.ownNumber ? heldFromCreation : neverHeld)
    );
  }

  /** Returns true if this group may read and write the database, provided that it exists (Z-1). */
  serves(database: number): boolean {
    if (this.#identity === undefined) return true;
    return (
      this.#identity.fence === undefined &&
      isServed(this.ownershipOf(database)) &&
      this.#groups.get(this.ownNumber)?.isRemoved !== true
    );
  }

  isFrozen(database: number): boolean {
    const ownership = this.#ownerships.get(database);
    return ownership !== undefined && isFrozen(ownership);
  }

  /** Returns the keys that changed after `version`; undefined if that is too long ago. */
  changedAfter(version: number): readonly KeyText[] | undefined {
    if (version < this.#changedSince) return undefined;
    if (version >= this.version) return [];
    return [...this.#changed].flatMap(([key, at]) => (at > version ? [key] : []));
  }

  putIdentity(identity: wire.IGroupIdentity): Writes {
    return this.putRecord(metaIdentityKey, encodeMessage(wire.GroupIdentity, identity));
  }

  putGroup(group: wire.Group): Writes {
    return this.putRecord(...groupRecordOf(group));
  }

  putResidence(location: wire.Residence): Writes {
    return this.putRecord(...locationRecordOf(location));
  }

  putOwnership(database: number, ownership: Ownership): Writes {
    if (ownership.state !== this.ownershipOf(database).state) this.#countChange(database);
    return this.putRecord(ownershipsPrefix + textOfWord(database), encodeOwnership(ownership));
  }

  /** Removes the records of a dropped database. */
  forget(database: number): Writes {
    const [location, ownership] = [
      locationsPrefix + textOfWord(database),
      ownershipsPrefix + textOfWord(database),
    ];
    return new Map([
      ...(this.#locations.has(database) ? this.putRecord(location, undefined) : []),
      ...(this.#ownerships.has(database) ? this.putRecord(ownership, undefined) : []),
    ]);
  }

  putRecord(key: KeyText, record: RecordText | undefined): Writes {
    const number = wordAt(key, key.length - 4);
    const put = <Value>(map: Map<number, Value>, decode: (text: RecordText) => Value): void => {
      if (record === undefined) map.delete(number);
      else map.set(number, decode(record));
    };
    if (key === metaIdentityKey) {
      const fence = this.#identity?.fence;
      this.#identity = record === undefined ? undefined : decodeMessage(wire.GroupIdentity, record);
      if (this.#identity?.fence !== fence) this.#countChange(undefined);
      this.#changed.clear();
      this.#changedSince = this.version;
      this.#adminsChangedAt = this.version;
    } else if (key.startsWith(ownershipsPrefix)) {
      put(this.#ownerships, decodeOwnership);
      this.changes.add(number);
      if (this.isFrozen(number)) this.#frozen.add(number);
      else this.#frozen.delete(number);
    } else if (key.startsWith(groupsPrefix)) {
      put(this.#groups, (text) => decodeMessage(wire.Group, text));
      this.#countChange(undefined);
    } else {
      put(this.#locations, (text) => decodeMessage(wire.Residence, text));
      this.#countChange(number);
    }
    return new Map([[key, record]]);
  }

  #countChange(database: number | undefined): void {
    this.#changeCount += 1;
    this.changes.add(database);
    this.onChange?.(database);
  }

  /** Call before `count`, in an entry that creates or revokes an admin token. */
  markAdminsChanged(): void {
    if (this.#identity !== undefined && this.isAuthority) this.#adminsChangedAt = this.version + 1;
  }

  /** Raises the version if an entry's `writes` change the directory. Returns the write that stores it. */
  count(writes: Writes, at: ApplyPosition, clusterVersion: number): Writes {
    if (this.#identity === undefined || !this.isAuthority) return noWrites;
    const keys = [...writes.keys()].filter((key) => isDirectoryKey(key));
    if (keys.length === 0) return noWrites;
    const next = hasHistories(clusterVersion)
      ? nextVersion(this.#identity, at)
      : { version: this.version + 1 };
    this.#identity = { ...this.#identity, ...next };
    // An enlistment follows changes that were not counted, so every group must compare the whole directory.
    if (writes.has(metaIdentityKey)) this.#changedSince = this.#adminsChangedAt = this.version;
    for (const key of keys) {
      this.#changed.delete(key);
      this.#changed.set(key, this.version);
    }
    for (const [key, version] of this.#changed) {
      if (this.#changed.size <= changedKeysMax) break;
      this.#changed.delete(key);
      this.#changedSince = version;
    }
    return new Map([[metaIdentityKey, encodeMessage(wire.GroupIdentity, this.#identity)]]);
  }
}
