/**
 * The cluster's databases, tokens and signing keys: replicated state in key space `m`, mirrored in memory and maintained
 * by apply.
 *
 * A dropped database keeps its number, but not its name, until the leader has deleted its data
 * (`ClearDatabaseCommand`). Apply rejects every write to it, so once it is empty it stays empty. A staged database
 * (../load/) has a number too, but takes its name only when it is published.
 *
 * Database 0, the default, always exists and is not stored. Changing a limit below changes the log format (N-6).
 */
import type { DatabaseNumber, Slot } from '../../../base/brand.ts';
import type { Engine } from '../../engine/engine.ts';
import type { CatalogCommand, ClearDatabaseCommand } from '../model/catalog-command.ts';
import {
  loadExpiresAt,
  loadIdleMs,
  tokenLimits,
  type Replacement,
} from '../../../api/model/index.ts';
import { kindOf } from '../records/kinds.ts';
import { belongsTo } from './owners.ts';
import {
  decodeAssignment,
  decodeCounter,
  decodeDatabase,
  encodeAssignment,
  encodeCounter,
  encodeDatabase,
} from './catalog-record.ts';
import type { Database, StagedDatabase, Token } from './catalog-record.ts';
import { type Effects, type Writes, joinWrites } from '../effects.ts';
import { noWrites } from '../effects.ts';
import { type KeyText, wordAt } from '../model/keyspace.ts';
import {
  databaseKey,
  databasesPrefix,
  dropOrderKey,
  idOfTokenKey,
  keyRingsPrefix,
  metaCatalogKey,
  metaJumpsKey,
  slotKey,
  slotsPrefix,
  tokensPrefix,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { forEachRecord } from '../scan/engine-scan.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { SortedMap } from '../sorted-map.ts';
import { ChangeJournal, type ChangeSource } from '../directory/change-journal.ts';
import { effectsOf, type Stored } from './catalog-effects.ts';
import type { SigningKey, StoredIssuer } from './key-ring.ts';
import { KeyRings } from './key-rings.ts';
import { portLock } from './node-tokens.ts';
import type { TokenLimits } from './token-shares.ts';
import { Tokens, type TokenOwner } from './tokens.ts';
import { firstSlotOf, Slots } from './slots.ts';
import type { Assignment } from './slots.ts';
import { Directory, type DirectoryReads } from '../directory/directory.ts';
import { deriveNumber, hasHistories } from '../directory/history.ts';
import { decodeJumps, encodeJumps, type Jumps } from '../jumps.ts';
import { decodeSpace, encodeSpace, spaceKey, spacesPrefix } from './result-spaces.ts';
import type { ResultSpace, SpaceChanges } from './result-spaces.ts';
import { MapFork } from '../map-fork.ts';
import { oldVersions } from '../model/old-versions.ts';

/** Excludes the default database; includes dropped ones that are not yet cleared. */
const databasesMax = 10_000;

/** The name of database 0. */
export const defaultDatabaseName = 'default';

/** Read-only access to the catalog as of the last applied entry. */
export interface CatalogReads {
  /** Increases with every change, except that a token with an expiry is added or has expired: neither takes access away. */
  readonly version: number;
  /** Returns the databases whose callers a change after `version` concerns; undefined for all. */
  changedSince(version: number): ReadonlySet<number> | undefined;
  /** Has the changes of `version`, and those of counts, sizes, quotas and the number of tokens. */
  readonly usageChanges: ChangeSource;
  /** Of the live databases, without the default database. */
  readonly databaseCount: number;
  /** Includes the default database, and staged and dropped databases. */
  readonly numbers: readonly number[];
  readonly hasAdminToken: boolean;
  /** See `portLock`. */
  readonly hasPortLock: boolean;
  /** The tokens that nodes have created from their token files. */
  readonly fileTokens: ReadonlySet<Token>;
  readonly slots: Slots;
  readonly directory: DirectoryReads;
  readonly hasHadDatabases: boolean;
  /** The databases that this group is loading, by number. */
  readonly staged: ReadonlyMap<number, StagedDatabase>;
  findStaged(id: string): StagedDatabase | undefined;
  /** Returns true if the database exists, in whichever group. */
  isLive(database: DatabaseNumber): boolean;
  /** Returns true if this group may store records in the slot, also of a copy or of a dropped database. */
  isSlotInUse(slot: Slot): boolean;
  findTokenById(id: string): Token | undefined;
  /** Returns up to `countMax` live databases after `name`, sorted by name. Excludes the default database. */
  databasesAfter(name: string, countMax: number): readonly Database[];
  /** Finds a live database other than the default. */
  findByName(name: string): Database | undefined;
  /** Finds a live database other than the default. */
  find(number: number): Database | undefined;
  /** Finds a live database other than the default. */
  findById(id: string): Database | undefined;
  /** Returns up to `countMax` tokens after `id`, sorted by id. Excludes those of dropped databases, and those expired at `now`. */
  tokensAfter(id: string, countMax: number, now?: number, owner?: TokenOwner): readonly Token[];
  /** Counts what `tokensAfter` has for the database. */
  countListedTokens(database: DatabaseNumber, now: number): number;
  /** `hash` is the SHA-256 in hex. The token may have expired. */
  findToken(hash: string): Token | undefined;
  /** Counts the tokens in the database's share. An expired token counts until a creation removes it. */
  countTokens(database: DatabaseNumber): number;
  /** Oldest first. A dropped database has none. */
  signingKeysOf(database: DatabaseNumber): readonly SigningKey[];
  /** These three leave out dropped databases. The first two return the oldest first. */
  issuersOf(database: DatabaseNumber): readonly StoredIssuer[];
  issuersNamed(name: string): readonly StoredIssuer[];
  allIssuers(): readonly StoredIssuer[];
  /** See `KeyRing.secret`. Undefined until the database gets its first signing key or issuer. */
  userSecretOf(database: DatabaseNumber): string | undefined;
  /** Counts the live databases that have, or have had, a signing key. */
  countKeyRings(): number;
}

export class Catalog implements CatalogReads {
  readonly directory: Directory;
  readonly usageChanges = new ChangeJournal();
  readonly #changes = new ChangeJournal();
  /** By number, including dropped ones. */
  #databases = new Map<number, Database>();
  #byId = new Map<string, number>();
  /** Both by name. */
  #live = new Map<string, Database>();
  #sorted = new SortedMap<string, Database>();
  /** By number. */
  #dropped = new SortedMap<number, Database>();
  /** By number. */
  #staged = new Map<number, StagedDatabase>();
  #tokens: Tokens;
  readonly #keyRings = new KeyRings(this);
  readonly #databasesMax: number;
  #slots = new Slots();
  #newest = 0;

  constructor(
    limits: Partial<TokenLimits & { readonly databasesMax: number }> = {},
    directory = new Directory(),
  ) {
    this.directory = directory;
    directory.onChange = (database) => this.markChanged(database);
    this.#databasesMax = limits.databasesMax ?? databasesMax;
    this.#tokens = new Tokens(this, { ...tokenLimits, ...limits });
  }

  static async read(engine: Engine): Promise<Catalog> {
    const catalog = new Catalog();
    const counter = engine.get(metaCatalogKey);
    catalog.#newest = counter === undefined ? 0 : decodeCounter(counter);
    await forEachRecord(engine, databasesPrefix, (key, text) => {
      catalog.#putDatabase(decodeDatabase(key, text));
    });
    await catalog.#tokens.putStored(engine);
    await catalog.#keyRings.putStored(engine);
    const assignments = new Map<number, Assignment>();
    await forEachRecord(engine, slotsPrefix, (key, text) => {
      assignments.set(...decodeAssignment(key, text));
    });
    const jumps = engine.get(metaJumpsKey);
    catalog.#slots = new Slots(assignments, jumps === undefined ? undefined : decodeJumps(jumps));
    const spaces = new Map<number, ResultSpace>();
    await forEachRecord(engine, spacesPrefix, (key, text) => {
      spaces.set(wordAt(key, spacesPrefix.length), decodeSpace(text));
    });
    catalog.#slots = catalog.#slots.withResults(spaces);
    await catalog.directory.putStored(engine);
    return catalog;
  }

  /** See `Executor.fork`. */
  fork(): Catalog {
    const fork = new Catalog({ databasesMax: this.#databasesMax }, this.directory.fork());
    fork.#databases = new MapFork(this.#databases);
    fork.#byId = new MapFork(this.#byId);
    fork.#live = new MapFork(this.#live);
    fork.#staged = new MapFork(this.#staged);
    fork.#slots = this.#slots;
    fork.#newest = this.#newest;
    fork.#tokens = this.#tokens.fork(fork);
    return fork;
  }

  get slots(): Slots {
    return this.#slots;
  }

  get version(): number {
    return this.#changes.version;
  }

  changedSince(version: number): ReadonlySet<number> | undefined {
    return this.#changes.changedSince(version);
  }

  /** Raises `version`. Undefined stands for every database. */
  markChanged(database: DatabaseNumber | undefined): void {
    this.#changes.add(database);
    this.usageChanges.add(database);
  }

  /** Like `markChanged`, if a token of the database ends. On an open gRPC port, the token of `up` reaches every database. */
  markRevoked(database: DatabaseNumber): void {
    this.#changes.add(this.hasAdminToken ? database : undefined);
    this.usageChanges.add(database);
  }

  get databaseCount(): number {
    return this.#live.size;
  }

  get numbers(): readonly number[] {
    return [0, ...this.#databases.keys()];
  }

  get hasHadDatabases(): boolean {
    return this.#newest > 0;
  }

  get hasAdminToken(): boolean {
    return this.#tokens.hasAdmin;
  }

  get hasPortLock(): boolean {
    return this.#tokens.find(portLock.hash) !== undefined;
  }

  get fileTokens(): ReadonlySet<Token> {
    return this.#tokens.ofFiles;
  }

  countTokens(database: DatabaseNumber): number {
    return this.#tokens.countOf(database);
  }

  databasesAfter(name: string, countMax: number): readonly Database[] {
    return this.#sorted.page(name, countMax);
  }

  findByName(name: string): Database | undefined {
    return this.#live.get(name);
  }

  find(number: number): Database | undefined {
    const database = this.#databases.get(number);
    return database?.isDropped === false && database.load === undefined ? database : undefined;
  }

  findById(id: string): Database | undefined {
    return this.find(this.#byId.get(id) ?? 0);
  }

  tokensAfter(id: string, countMax: number, now = 0, owner?: TokenOwner): readonly Token[] {
    return this.#tokens.after(id, countMax, now, owner);
  }

  countListedTokens(database: DatabaseNumber, now: number): number {
    return this.#tokens.countListed(database, now);
  }

  findToken(hash: string): Token | undefined {
    return this.#tokens.find(hash);
  }

  findTokenById(id: string): Token | undefined {
    return this.#tokens.findById(id);
  }

  signingKeysOf(database: DatabaseNumber): readonly SigningKey[] {
    return this.#keyRings.find(database)?.keys ?? [];
  }

  issuersOf(database: DatabaseNumber): readonly StoredIssuer[] {
    return this.#keyRings.find(database)?.issuers ?? [];
  }

  issuersNamed(name: string): readonly StoredIssuer[] {
    return this.#keyRings.issuersNamed(name);
  }

  allIssuers(): readonly StoredIssuer[] {
    return this.#keyRings.allIssuers();
  }

  userSecretOf(database: DatabaseNumber): string | undefined {
    return this.#keyRings.find(database)?.secret;
  }

  countKeyRings(): number {
    return this.#keyRings.count;
  }

  isLive(database: DatabaseNumber): boolean {
    return database === 0 || this.find(database) !== undefined;
  }

  isSlotInUse(slot: Slot): boolean {
    const owner = this.#slots.ownerOf(slot);
    const isKnown = owner === 0 || this.#databases.has(owner);
    return isKnown && this.directory.ownershipOf(owner).state !== 'absent';
  }

  findStaged(id: string): StagedDatabase | undefined {
    return this.#staged.get(this.#byId.get(id) ?? 0);
  }

  get staged(): ReadonlyMap<number, StagedDatabase> {
    return this.#staged;
  }

  /** Returns the number of a staged database whose loader has been silent for too long at `now`. */
  findAbandoned(now: number): number | undefined {
    // The lost part of the log may have published it.
    if (!this.directory.isAuthority) return undefined;
    return [...this.#staged.values()].find(({ load }) => loadExpiresAt(load) <= now)?.number;
  }

  stage(database: Pick<Database, 'id' | 'name'>, at: ApplyPosition, stored: Stored): Effects {
    return this.#createDatabase(database, at, stored, {
      beganAt: at.index,
      nextStep: 1,
      activeAt: at.now,
    });
  }

  /** Creates a database under the number with which another group has loaded it. */
  list(
    database: Pick<Database, 'id' | 'name' | 'number'>,
    at: ApplyPosition,
    stored: Stored,
  ): Effects {
    const { id, number } = database;
    const expected = this.#byId.get(id) ?? this.#nextNumber(id, stored);
    return expected === number
      ? this.#createDatabase(database, at, stored)
      : effectsOf('exists', id);
  }

  countStep(database: StagedDatabase, { now }: ApplyPosition): Writes {
    const { beganAt, nextStep } = database.load;
    return this.#store({ ...database, load: { beganAt, nextStep: nextStep + 1, activeAt: now } });
  }

  publish(database: StagedDatabase): Effects {
    const sameName = this.#live.get(database.name);
    if (sameName !== undefined) return effectsOf('exists', sameName.id);
    return effectsOf('done', database.id, this.#store({ ...database, load: undefined }));
  }

  /** Returns the number of the next dropped database above `after`, or else of the first. */
  findDropped(after: number): number | undefined {
    const next = (from: number): number | undefined =>
      this.#dropped.page(from, 1, ({ number }) => !this.directory.isFrozen(number))[0]?.number;
    return next(after) ?? next(0);
  }

  /** Returns the storage keys of up to `countMax` of the database's tokens. */
  tokenKeysOf(database: DatabaseNumber, countMax: number): readonly KeyText[] {
    return this.#tokens.keysOf(database, countMax);
  }

  /** Applies a command to the in-memory catalog and returns the writes to store. */
  execute(
    command: CatalogCommand | ClearDatabaseCommand,
    at: ApplyPosition,
    stored: Stored,
  ): Effects {
    switch (command.kind) {
      case 'createDatabase':
        return this.#createDatabase(command, at, stored);
      case 'dropDatabase':
        return this.#orderDrop(command.id, stored);
      case 'replaceDatabase':
        return this.#replaceDatabase(command, at, stored);
      case 'clearDatabase':
        return this.#clearDatabase(command, at);
      case 'createToken':
        return this.#tokens.create(command, at, stored);
      case 'revokeToken':
        return this.#tokens.revoke(command.id, at, stored);
      case 'addSigningKey':
        return this.#keyRings.add(command, at.now);
      case 'removeSigningKey':
        return this.#keyRings.remove(command, at.now);
      case 'changeIssuer':
        return this.#keyRings.changeIssuer(command, at.now, stored.clusterVersion);
    }
  }

  /** Returns a number that no database or slot has had. With groups it follows from `seed`, since a count may repeat. */
  takeNumber(seed: string, stored: Stored): { readonly number: number; readonly writes: Writes } {
    const number = this.#nextNumber(seed, stored);
    // The counter is a part of the directory.
    if (this.directory.ownNumber !== 0) return { number, writes: noWrites };
    this.#newest = Math.max(this.#newest, number);
    return { number, writes: new Map([[metaCatalogKey, encodeCounter(this.#newest)]]) };
  }

  #nextNumber(seed: string, stored: Stored): number {
    const isTaken = (each: number): boolean =>
      this.#databases.has(each) ||
      this.#slots.ownerOf(firstSlotOf(each)) !== each ||
      this.#slots.results.ownerOf(each) !== each ||
      stored.find(dropOrderKey(each)) !== undefined;
    return this.#isShared(stored) ? deriveNumber(seed, isTaken) : this.#newest + 1;
  }

  /** Returns true if other groups may outlive a part of this group's log. */
  #isShared({ clusterVersion }: Stored): boolean {
    return this.directory.groups.size > 1 && hasHistories(clusterVersion);
  }

  /** Undefined removes an assignment. */
  assign(changes: ReadonlyMap<number, Assignment | undefined>): Writes {
    this.#slots = this.#slots.with(changes);
    for (const database of changes.keys()) this.markChanged(database);
    return new Map(
      [...changes].map(([database, moved]) => [
        slotKey(database),
        moved && encodeAssignment(moved),
      ]),
    );
  }

  putJumps(jumps: Jumps): Writes {
    this.#slots = this.#slots.withJumps(jumps);
    return new Map([[metaJumpsKey, encodeJumps(jumps)]]);
  }

  assignResultSpaces(changes: SpaceChanges): Writes {
    this.#slots = this.#slots.withResults(changes);
    return new Map(
      [...changes].map(([each, space]) => [spaceKey(each), space && encodeSpace(space)]),
    );
  }

  /** Undefined removes the database's record, if there is one. */
  changeResultSpace(database: DatabaseNumber, change: Partial<ResultSpace> | undefined): Writes {
    const { results } = this.#slots;
    if (change === undefined && !results.has(database)) return noWrites;
    return this.assignResultSpaces(
      new Map([[database, change && { ...results.of(database), ...change }]]),
    );
  }

  /** The copy takes the slot of `kept`, which is empty, so dropping it deletes only its tokens. */
  swapSlots(
    [target, copy, kept]: readonly [number, number, number],
    { index: since }: ApplyPosition,
    clusterVersion: number,
  ): Writes {
    const offset = Math.max(this.#slots.ownOffsetOf(target), this.#slots.ownOffsetOf(copy));
    const from = (database: DatabaseNumber): Assignment => ({
      slot: this.#slots.of(database),
      since,
      offset,
    });
    const writes = this.assign(
      new Map([
        [target, from(copy)],
        [kept, from(target)],
        [copy, from(kept)],
      ]),
    );
    if (clusterVersion < oldVersions.resultSpaces) return writes;
    const spaces = this.#slots.results.swap(target, copy, kept, this.#slots.stampAt(target, since));
    return joinWrites(writes, this.assignResultSpaces(spaces));
  }

  /** Takes a record of another group's directory. That drops a database which it lacks, so the proposer must check Z-15. */
  mirror(key: KeyText, record: RecordText | undefined, now = 0): Writes {
    if (kindOf(key)?.name === 'dropOrder')
      return joinWrites(this.#dropDatabase(record ?? '').writes, new Map([[key, record]]));
    if (key.startsWith(databasesPrefix)) {
      const known = this.#databases.get(wordAt(key, databasesPrefix.length));
      const given = record === undefined ? undefined : decodeDatabase(key, record);
      if (given?.isDropped !== false || given.load !== undefined)
        return known === undefined ? noWrites : this.#dropDatabase(known.id).writes;
      return known?.isDropped === true ? noWrites : this.#store(given);
    }
    if (key.startsWith(tokensPrefix)) return this.#tokens.mirror(key, record, now);
    if (key.startsWith(keyRingsPrefix)) return this.#keyRings.putRecord(key, record);
    if (key !== metaCatalogKey) return this.directory.putRecord(key, record);
    this.#newest = record === undefined ? 0 : decodeCounter(record);
    return new Map([[key, record]]);
  }

  #createDatabase(
    { id, name }: Pick<Database, 'id' | 'name'>,
    at: ApplyPosition,
    stored: Stored,
    load?: Database['load'],
  ): Effects {
    const same = this.#databases.get(this.#byId.get(id) ?? 0);
    if (same !== undefined) {
      // A retry after a drop must not report that the database was created.
      const isRetry = same.name === name && (same.load === undefined) === (load === undefined);
      return effectsOf(isRetry && !same.isDropped ? 'done' : 'exists', id);
    }
    const sameName = this.#live.get(name);
    if (sameName !== undefined) return effectsOf('exists', sameName.id);
    if (name === defaultDatabaseName) return effectsOf('exists', '');
    if (this.#databases.size >= this.#databasesMax) return effectsOf('limit', '');
    const { number, writes: counted } = this.takeNumber(id, stored);
    const database = { number, id, name, createdAt: at.now, isDropped: false };
    const writes = this.#store({ ...database, ...(load && { load }) });
    return effectsOf('done', id, joinWrites(writes, counted));
  }

  /** The order is kept for good, since a group may return from a backup of any age (Z-15). */
  #orderDrop(id: string, stored: Stored): Effects {
    const database = this.findById(id);
    const { result, writes } = this.#dropDatabase(id);
    if (database === undefined || !this.#isShared(stored)) return { result, writes };
    return { result, writes: joinWrites(new Map([[dropOrderKey(database.number), id]]), writes) };
  }

  #dropDatabase(id: string): Effects {
    const database = this.#databases.get(this.#byId.get(id) ?? 0);
    if (database === undefined) return effectsOf('notFound', id);
    if (database.isDropped) return effectsOf('done', id);
    return effectsOf('done', id, this.#store({ ...database, isDropped: true, load: undefined }));
  }

  #replaceDatabase(
    { id, copyId, keptId, keptName }: Replacement,
    at: ApplyPosition,
    stored: Stored,
  ): Effects {
    const target = id === '' ? 0 : this.findById(id)?.number;
    const copy = this.findById(copyId)?.number;
    const same = this.#databases.get(this.#byId.get(keptId) ?? 0);
    if (same !== undefined) {
      const isRetry =
        copy === undefined && same.name === keptName && this.#slots.replacedAt(same.number) > 0;
      return effectsOf(isRetry ? 'done' : 'exists', keptId);
    }
    if (target === undefined) return effectsOf('notFound', id);
    if (copy === undefined || copy === target) return effectsOf('notFound', copyId);
    const created = this.#createDatabase({ id: keptId, name: keptName }, at, stored);
    const kept = this.#byId.get(keptId);
    if (kept === undefined) return created;
    const swapped = this.swapSlots([target, copy, kept], at, stored.clusterVersion);
    const writes = new Map([...created.writes, ...this.#dropDatabase(copyId).writes, ...swapped]);
    return effectsOf('done', keptId, writes);
  }

  #clearDatabase(
    { term, database, keys, isLast }: ClearDatabaseCommand,
    at: ApplyPosition,
  ): Effects {
    const found = this.#databases.get(database);
    if (term === at.term && found !== undefined && isAbandoned(found, at.now))
      return this.#dropDatabase(found.id);
    if (term !== at.term || found?.isDropped !== true) return effectsOf('notFound', '');
    const writes = new Map<KeyText, RecordText | undefined>();
    const address = this.#slots.addressOf(database);
    for (const key of keys) {
      const token = key.startsWith(tokensPrefix)
        ? this.findTokenById(idOfTokenKey(key))
        : undefined;
      if (token?.database === database) this.#tokens.remove(token);
      else if (kindOf(key)?.drop !== 'scan' || !belongsTo(address, key, () => undefined)) continue;
      writes.set(key, undefined);
    }
    if (isLast) {
      this.#databases.delete(database);
      this.#dropped = this.#dropped.with(database, undefined);
      this.#byId.delete(found.id);
      writes.set(databaseKey(database), undefined);
      for (const key of this.#keyRings.forget(database).keys()) writes.set(key, undefined);
      for (const key of this.directory.forget(database).keys()) writes.set(key, undefined);
      for (const key of this.changeResultSpace(database, undefined).keys())
        writes.set(key, undefined);
      if (this.#slots.replacedAt(database) > 0 || this.#slots.ownOffsetOf(database) > 0) {
        this.#slots = this.#slots.with(new Map([[database, undefined]]));
        writes.set(slotKey(database), undefined);
      }
    }
    return effectsOf('done', found.id, writes);
  }

  #store(database: Database): Map<KeyText, RecordText> {
    this.#putDatabase(database);
    return new Map([[databaseKey(database.number), encodeDatabase(database)]]);
  }

  #putDatabase(database: Database): void {
    const { number, load } = database;
    const before = this.#databases.get(number);
    if (before !== undefined) {
      if (this.#live.get(before.name) === before) {
        this.#live.delete(before.name);
        this.#sorted = this.#sorted.with(before.name, undefined);
      }
      this.#byId.delete(before.id);
    }
    this.#databases.set(number, database);
    this.#byId.set(database.id, number);
    this.#keyRings.recount(number);
    this.directory.changes.add(number);
    if (load !== undefined) {
      this.#staged.set(number, { ...database, load });
      return;
    }
    this.#staged.delete(number);
    if (database.isDropped) {
      this.#dropped = this.#dropped.with(number, database);
      this.markRevoked(number);
      return;
    }
    this.#live.set(database.name, database);
    this.#sorted = this.#sorted.with(database.name, database);
    this.markChanged(number);
  }
}

function isAbandoned({ load }: Database, now: number): boolean {
  return load !== undefined && load.activeAt + loadIdleMs <= now;
}
