/**
 * The cluster's databases and tokens: replicated state in key space `m`, mirrored in memory and maintained by apply.
 *
 * A dropped database keeps its number, but not its name, until the leader has deleted its data
 * (`ClearDatabaseCommand`). Apply rejects every write to it, so once it is empty it stays empty. A staged database
 * (../load/) has a number too, but takes its name only when it is published.
 *
 * From cluster version 2, revoking a token retires every id under which a retry could recreate it: its own, the id
 * derived for token files, and the ids of duplicate creations. Retired ids stay in the engine forever, but not in
 * memory. Only an operator's creation with a new id can reuse the secret.
 *
 * A token with an expiry retires nothing, since log time stops a late retry. Until then, it stays in the catalog even
 * if it is revoked. Each creation removes a few tokens that have expired.
 *
 * Database 0, the default, always exists and is not stored. Changing a limit below changes the log format (N-6).
 */
import type { Engine } from '../../engine/engine.ts';
import type {
  CatalogCommand,
  CatalogResult,
  ClearDatabaseCommand,
} from '../model/catalog-command.ts';
import { featureVersions, loadIdleMs, type Replacement } from '../../../api/model/index.ts';
import { kindOf } from '../records/kinds.ts';
import { belongsTo } from '../records/owners.ts';
import {
  decodeAssignment,
  decodeCounter,
  decodeDatabase,
  decodeToken,
  encodeAssignment,
  encodeCounter,
  encodeDatabase,
  encodeToken,
  idOfSharedToken,
  isSameScope,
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
  metaCatalogKey,
  retiredTokenKey,
  slotKey,
  slotsPrefix,
  tokenKey,
  tokensPrefix,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { forEachRecord } from '../read/engine-scan.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { pageAfter, partitionPoint } from '../search.ts';
import { Slots } from './slots.ts';
import type { Assignment } from './slots.ts';
import { Directory, type DirectoryReads } from '../groups/directory.ts';
import { deriveNumber, hasHistories } from '../groups/history.ts';

/** Excludes the default database; includes dropped ones that are not yet cleared. */
const databasesMax = 10_000;
const tokensMax = 100_000;
/** Expired tokens that one creation removes. */
const expiredPerCreationMax = 16;

/** The name of database 0. */
export const defaultDatabaseName = 'default';

/** Read-only access to the catalog as of the last applied entry. */
export interface CatalogReads {
  /** Increases with every change, except that a token with an expiry is added or has expired: neither takes access away. */
  readonly version: number;
  readonly hasAdminToken: boolean;
  readonly slots: Slots;
  readonly directory: DirectoryReads;
  readonly hasHadDatabases: boolean;
  /** Returns true if the database exists, in whichever group. */
  isLive(database: number): boolean;
  /** Returns true if this group may store records in the slot, also of a copy or of a dropped database. */
  isSlotInUse(slot: number): boolean;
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
  tokensAfter(id: string, countMax: number, now?: number): readonly Token[];
  /** `hash` is the SHA-256 in hex. The token may have expired. */
  findToken(hash: string): Token | undefined;
}

/** State that apply needs besides the in-memory catalog. */
type Stored = {
  readonly clusterVersion: number;
  readonly find: (key: KeyText) => unknown;
};

export class Catalog implements CatalogReads {
  readonly directory = new Directory();
  /** By number, including dropped ones. */
  readonly #databases = new Map<number, Database>();
  readonly #byId = new Map<string, number>();
  readonly #live = new Map<string, Database>();
  /** By number. */
  readonly #staged = new Map<number, StagedDatabase>();
  /** By id. Apply must not depend on the iteration order, which differs after a restart. */
  readonly #tokens = new Map<string, Token>();
  readonly #tokenByHash = new Map<string, Token>();
  /** The tokens with an expiry, sorted by `byExpiry`. */
  readonly #expiring: Token[] = [];
  readonly #limits: { readonly databasesMax: number; readonly tokensMax: number };
  #slots = new Slots();
  #adminCount = 0;
  #newest = 0;
  #version = 0;

  constructor(limits = { databasesMax, tokensMax }) {
    this.#limits = limits;
  }

  static async read(engine: Engine): Promise<Catalog> {
    const catalog = new Catalog();
    const counter = engine.get(metaCatalogKey);
    catalog.#newest = counter === undefined ? 0 : decodeCounter(counter);
    await forEachRecord(engine, databasesPrefix, (key, text) => {
      catalog.#putDatabase(decodeDatabase(key, text));
    });
    const tokens: Token[] = [];
    await forEachRecord(engine, tokensPrefix, (key, text) => {
      tokens.push(decodeToken(key, text));
    });
    for (const token of tokens.toSorted(byExpiry)) catalog.#putToken(token);
    const assignments = new Map<number, Assignment>();
    await forEachRecord(engine, slotsPrefix, (key, text) => {
      assignments.set(...decodeAssignment(key, text));
    });
    catalog.#slots = new Slots(assignments);
    await catalog.directory.putStored(engine);
    return catalog;
  }

  get slots(): Slots {
    return this.#slots;
  }

  get version(): number {
    return this.#version + this.directory.changeCount;
  }

  get hasHadDatabases(): boolean {
    return this.#newest > 0;
  }

  get hasAdminToken(): boolean {
    return this.#adminCount > 0;
  }

  databasesAfter(name: string, countMax: number): readonly Database[] {
    return pageAfter(this.#live.values(), {
      after: name,
      countMax,
      keyOf: (database) => database.name,
    });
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

  tokensAfter(id: string, countMax: number, now = 0): readonly Token[] {
    return pageAfter(this.#tokens.values(), {
      after: id,
      countMax,
      keyOf: (token) => token.id,
      filter: (token) => this.#isInForce(token) && expiryOf(token) > now,
    });
  }

  findToken(hash: string): Token | undefined {
    const token = this.#tokenByHash.get(hash);
    return token !== undefined && this.#isInForce(token) ? token : undefined;
  }

  findTokenById(id: string): Token | undefined {
    return this.#tokens.get(id);
  }

  #isInForce({ database, isRevoked }: Token): boolean {
    return isRevoked !== true && this.isLive(database);
  }

  isLive(database: number): boolean {
    return database === 0 || this.find(database) !== undefined;
  }

  isSlotInUse(slot: number): boolean {
    const owner = this.#slots.ownerOf(slot);
    const isKnown = owner === 0 || this.#databases.has(owner);
    return isKnown && this.directory.holdingOf(owner).state !== 'absent';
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
    return [...this.#staged.values()].find((database) => isAbandoned(database, now))?.number;
  }

  stage(database: Pick<Database, 'id' | 'name'>, at: ApplyPosition, stored: Stored): Effects {
    return this.#createDatabase(database, at, stored, {
      beganAt: at.index,
      nextStep: 1,
      activeAt: at.now,
    });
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
    if (this.#databases.size === this.#live.size) return undefined;
    const dropped = [...this.#databases.values()]
      .flatMap(({ number, isDropped }) =>
        isDropped && !this.directory.isFrozen(number) ? [number] : [],
      )
      .toSorted((a, b) => a - b);
    return dropped.find((number) => number > after) ?? dropped[0];
  }

  /** Returns the storage keys of up to `countMax` of the database's tokens. */
  tokenKeysOf(database: number, countMax: number): readonly KeyText[] {
    const keys: KeyText[] = [];
    for (const token of this.#tokens.values()) {
      if (token.database !== database) continue;
      if (keys.length === countMax) break;
      keys.push(tokenKey(token.id));
    }
    return keys;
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
      case 'createToken': {
        const removed = this.#removeExpired(command.hash, at.now);
        const { result, writes } = this.#createToken(command, at, stored);
        return { result, writes: new Map([...removed, ...writes]) };
      }
      case 'revokeToken':
        return this.#revokeToken(command.id, at, stored);
    }
  }

  /** Returns a number that no database or slot has had. With groups it follows from `seed`, since a count may repeat. */
  takeNumber(seed: string, stored: Stored): { readonly number: number; readonly writes: Writes } {
    const isTaken = (each: number): boolean =>
      this.#databases.has(each) ||
      this.#slots.ownerOf(each) !== each ||
      stored.find(dropOrderKey(each)) !== undefined;
    const number = this.#isShared(stored) ? deriveNumber(seed, isTaken) : this.#newest + 1;
    this.#newest = Math.max(this.#newest, number);
    return { number, writes: new Map([[metaCatalogKey, encodeCounter(this.#newest)]]) };
  }

  /** Returns true if other groups may outlive a part of this group's log. */
  #isShared({ clusterVersion }: Stored): boolean {
    return this.directory.groups.size > 1 && hasHistories(clusterVersion);
  }

  /** Undefined removes an assignment. */
  assign(changes: ReadonlyMap<number, Assignment | undefined>): Writes {
    this.#slots = this.#slots.with(changes);
    this.#version += 1;
    return new Map(
      [...changes].map(([database, moved]) => [
        slotKey(database),
        moved && encodeAssignment(moved),
      ]),
    );
  }

  /** The copy takes the slot of `kept`, which is empty, so dropping it deletes only its tokens. */
  swapSlots(target: number, copy: number, kept: number, { index: since }: ApplyPosition): Writes {
    const offset = Math.max(this.#slots.offsetOf(target), this.#slots.offsetOf(copy));
    const from = (database: number): Assignment => ({
      slot: this.#slots.of(database),
      since,
      offset,
    });
    return this.assign(
      new Map([
        [target, from(copy)],
        [kept, from(target)],
        [copy, from(kept)],
      ]),
    );
  }

  /** Takes a record of another group's directory. That drops a database which it lacks, so the proposer must check Z-15. */
  mirror(key: KeyText, record: RecordText | undefined): Writes {
    if (kindOf(key)?.name === 'dropOrder')
      return joinWrites(this.#dropDatabase(record ?? '').writes, new Map([[key, record]]));
    if (key.startsWith(databasesPrefix)) {
      const known = this.#databases.get(wordAt(key, databasesPrefix.length));
      const given = record === undefined ? undefined : decodeDatabase(key, record);
      if (given?.isDropped !== false || given.load !== undefined)
        return known === undefined ? noWrites : this.#dropDatabase(known.id).writes;
      return known?.isDropped === true ? noWrites : this.#store(given);
    }
    if (key.startsWith(tokensPrefix)) {
      const given = record === undefined ? undefined : decodeToken(key, record);
      const writes = new Map<KeyText, RecordText | undefined>();
      for (const old of new Set([
        this.#tokens.get(idOfTokenKey(key)),
        this.#tokenByHash.get(given?.hash ?? ''),
      ])) {
        if (old === undefined) continue;
        // A token with an expiry is deleted only when it grants nothing, so cached decisions still hold.
        if (given === undefined && expires(old)) this.#forgetToken(old);
        else this.#removeToken(old);
        writes.set(tokenKey(old.id), undefined);
      }
      if (given !== undefined) this.#putToken(given);
      return writes.set(key, record);
    }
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
    if (this.#databases.size >= this.#limits.databasesMax) return effectsOf('limit', '');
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
    const swapped = this.swapSlots(target, copy, kept, at);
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
      const token = key.startsWith(tokensPrefix) ? this.#tokens.get(idOfTokenKey(key)) : undefined;
      if (token?.database === database) this.#removeToken(token);
      else if (kindOf(key)?.drop !== 'scan' || !belongsTo(address, key, () => undefined)) continue;
      writes.set(key, undefined);
    }
    if (isLast) {
      this.#databases.delete(database);
      this.#byId.delete(found.id);
      writes.set(databaseKey(database), undefined);
      for (const key of this.directory.forget(database).keys()) writes.set(key, undefined);
      if (this.#slots.replacedAt(database) > 0) {
        this.#slots = this.#slots.with(new Map([[database, undefined]]));
        writes.set(slotKey(database), undefined);
      }
    }
    return effectsOf('done', found.id, writes);
  }

  /** Includes the token with this hash, whose secret may then be used again. */
  #removeExpired(hash: string, now: number): Writes {
    const writes = new Map<KeyText, undefined>();
    const oldest = this.#expiring.slice(0, expiredPerCreationMax);
    for (const token of new Set([...oldest, this.#tokenByHash.get(hash)])) {
      if (token === undefined || expiryOf(token) > now) continue;
      this.#forgetToken(token);
      writes.set(tokenKey(token.id), undefined);
    }
    return writes;
  }

  #createToken(
    command: Extract<CatalogCommand, { kind: 'createToken' }>,
    at: ApplyPosition,
    stored: Stored,
  ): Effects {
    const { id, hash, tokenKind, database, label, scope, salt } = command;
    if (expiryOf(command) <= at.now) return effectsOf('notFound', id);
    const same = this.#tokenByHash.get(hash);
    if (same !== undefined && this.isLive(same.database)) {
      const isEqual =
        same.tokenKind === tokenKind &&
        same.database === database &&
        isSameScope(same.scope, scope);
      const retired = retire(
        id === same.id || (isEqual && expires(command)) ? [] : [id],
        at,
        stored,
      );
      if (same.isRevoked) return effectsOf('exists', '', retired);
      return effectsOf(isEqual ? 'done' : 'exists', same.id, retired);
    }
    if (this.#tokens.has(id)) return effectsOf('exists', id);
    if (stored.find(retiredTokenKey(id)) !== undefined) return effectsOf('exists', '');
    if (!this.isLive(database)) return effectsOf('notFound', '');
    if (this.#tokens.size >= this.#limits.tokensMax) return effectsOf('limit', '');
    const token = {
      id,
      hash,
      tokenKind,
      database,
      createdAt: at.now,
      label,
      ...(scope && { scope, salt }),
    };
    const writes = new Map<KeyText, RecordText | undefined>();
    if (same !== undefined) {
      // The old token belongs to a dropped database and would be deleted anyway.
      this.#removeToken(same);
      writes.set(tokenKey(same.id), undefined);
    }
    this.#putToken(token);
    return effectsOf('done', id, writes.set(tokenKey(id), encodeToken(token)));
  }

  #revokeToken(id: string, at: ApplyPosition, stored: Stored): Effects {
    const token = this.#tokens.get(id);
    if (token === undefined || token.isRevoked) return effectsOf('notFound', id);
    this.#removeToken(token);
    if (expires(token)) {
      const revoked = { ...token, isRevoked: true } as const;
      this.#putToken(revoked);
      return effectsOf('done', id, new Map([[tokenKey(id), encodeToken(revoked)]]));
    }
    const retired = retire([id, idOfSharedToken(token.hash)], at, stored);
    return effectsOf('done', id, retired.set(tokenKey(id), undefined));
  }

  #store(database: Database): Map<KeyText, RecordText> {
    this.#putDatabase(database);
    return new Map([[databaseKey(database.number), encodeDatabase(database)]]);
  }

  #putDatabase(database: Database): void {
    const { number, load } = database;
    const before = this.#databases.get(number);
    if (before !== undefined) {
      if (this.#live.get(before.name) === before) this.#live.delete(before.name);
      this.#byId.delete(before.id);
    }
    this.#databases.set(number, database);
    this.#byId.set(database.id, number);
    if (load !== undefined) {
      this.#staged.set(number, { ...database, load });
      return;
    }
    this.#staged.delete(number);
    if (!database.isDropped) this.#live.set(database.name, database);
    this.#version += 1;
  }

  #putToken(token: Token): void {
    this.#tokens.set(token.id, token);
    this.#tokenByHash.set(token.hash, token);
    if (token.tokenKind === 'admin') this.#countAdmins(1);
    if (expires(token)) this.#expiring.splice(this.#placeOf(token), 0, token);
    else this.#version += 1;
  }

  #removeToken(token: Token): void {
    this.#forgetToken(token);
    this.#version += 1;
  }

  #forgetToken(token: Token): void {
    this.#tokens.delete(token.id);
    this.#tokenByHash.delete(token.hash);
    if (token.tokenKind === 'admin') this.#countAdmins(-1);
    if (expires(token)) this.#expiring.splice(this.#placeOf(token), 1);
  }

  #countAdmins(change: number): void {
    this.#adminCount += change;
    this.directory.markAdminsChanged();
  }

  #placeOf(token: Token): number {
    return partitionPoint(this.#expiring, (other) => byExpiry(other, token) >= 0);
  }
}

function expiryOf({ scope }: Pick<Token, 'scope'>): number {
  return scope === undefined || scope.expiresMs === 0 ? Infinity : scope.expiresMs;
}

function expires(token: Pick<Token, 'scope'>): boolean {
  return expiryOf(token) < Infinity;
}

function byExpiry(left: Token, right: Token): number {
  if (expiryOf(left) !== expiryOf(right)) return expiryOf(left) - expiryOf(right);
  return Number(left.id > right.id) - Number(left.id < right.id);
}

function isAbandoned({ load }: Database, now: number): boolean {
  return load !== undefined && load.activeAt + loadIdleMs <= now;
}

/** Returns the writes that retire `ids`; none at cluster version 1. */
function retire(
  ids: readonly string[],
  { now }: ApplyPosition,
  { clusterVersion, find }: Stored,
): Map<KeyText, RecordText | undefined> {
  const keys = clusterVersion >= featureVersions.retiredTokens ? ids.map(retiredTokenKey) : [];
  return new Map(keys.filter((key) => find(key) === undefined).map((key) => [key, String(now)]));
}

function effectsOf(
  outcome: CatalogResult['outcome'],
  id: string,
  writes: Effects['writes'] = noWrites,
): Effects {
  return { result: { kind: 'catalog', outcome, id }, writes };
}
