/**
 * Follows who has access after a restored point, and carries the withdrawals back into the restored state. Otherwise a
 * restore to before an attack would let the attacker in again. What was granted later stays out.
 */
import { termsOfIssuer, type BackupSetting } from '../../api/model/index.ts';
import { GroupChange } from '../../protos/gen/groups.ts';
import type { Entry } from '../../raft/index.ts';
import type { Engine, EngineWrite } from '../engine/engine.ts';
import { decodeBackupState, encodeStoppedBackup } from './backup/backup-codec.ts';
import { keyOfKeptSetting } from './backup/backup-record.ts';
import { decodeDatabase, decodeToken } from './catalog/catalog-record.ts';
import { Catalog } from './catalog/catalog.ts';
import { decodeKeyRing, encodeKeyRing, mergeKeyRings } from './catalog/key-ring.ts';
import { closesPort, isFileToken, portLock } from './catalog/node-tokens.ts';
import { CheckedEngine } from './checked-engine.ts';
import { ClusterVersion } from './cluster-version.ts';
import { decodeCommand } from './command-codec.ts';
import { fromStoredRecords } from './directory/group-records.ts';
import type { Writes } from './effects.ts';
import { changesAccess, type CatalogCommand } from './model/catalog-command.ts';
import type { Command } from './model/command.ts';
import {
  databaseKey,
  idOfTokenKey,
  keyRingsPrefix,
  metaAppliedKey,
  metaBackupKey,
  metaStoppedBackupKey,
  retiredTokenKey,
  tokenKey,
  wordAt,
  type KeyText,
} from './model/keyspace.ts';
import type { RecordText } from './model/record.ts';
import { kindOf } from './records/kinds.ts';
import type { ApplyPosition } from './session/sessions.ts';
import type { SnapshotRecord } from './snapshot/snapshot-format.ts';

const followedKinds: ReadonlySet<string | undefined> = new Set([
  'backup',
  'database',
  'keyRing',
  'retiredToken',
  'token',
]);

export type AccessChanges = {
  readonly revokedTokens: number;
  readonly removedSigningKeys: number;
  /** Changed or removed. */
  readonly changedIssuers: number;
};

export class LaterAccess {
  readonly #engine: Engine;
  /** Executes the later commands, so a command that was refused or repeated has no effect here either. */
  readonly #catalog: Catalog;
  /** The records in which that catalog differs from the engine. A drop deletes none of them. */
  readonly #changed = new Map<KeyText, RecordText | undefined>();
  #clusterVersion: number;
  #setting: BackupSetting | undefined;

  /** No node may have the state open. */
  static async open(stored: Engine): Promise<LaterAccess> {
    const engine = new CheckedEngine(stored, metaAppliedKey);
    return new LaterAccess(engine, await Catalog.read(engine));
  }

  private constructor(engine: Engine, catalog: Catalog) {
    this.#engine = engine;
    this.#catalog = catalog;
    this.#clusterVersion = new ClusterVersion((key) => engine.get(key)).current;
  }

  /** Takes the next entry of the log. */
  follow({ kind, command: bytes, index, term, stampedAt }: Entry): void {
    if (kind !== 'normal' && kind !== 'internal') return;
    const command = decodeCommand(bytes);
    if (isFollowed(command)) this.#execute(command, { index, term, now: stampedAt });
    else if (command.kind === 'setBackup') this.#setting = command.setting ?? this.#setting;
    else if (command.kind === 'raiseClusterVersion' && command.term === term)
      this.#clusterVersion = Math.max(this.#clusterVersion, command.version);
    else if (command.kind === 'changeGroups' && command.term === term) {
      const change = GroupChange.decode(command.change);
      if (change.kind === 'mirror') this.#mirror(fromStoredRecords(change.mirror.records));
      if (change.kind === 'merge') this.#merge(fromStoredRecords(change.merge.records));
    }
  }

  /**
   * Takes a later state of the whole cluster, to which no log leads. Returns the names of the databases that were dropped
   * meanwhile: that state does not tell what was removed from them before.
   */
  async jumpTo(
    batches: AsyncIterable<readonly SnapshotRecord[]>,
    clusterVersion: number,
  ): Promise<readonly string[]> {
    const catalog = this.#catalog;
    const databases = catalog.databasesAfter('', Infinity);
    const tokens = catalog.tokensAfter('', Infinity);
    const records = new Map<KeyText, RecordText | undefined>([
      ...databases.map(({ number }) => [databaseKey(number), undefined] as const),
      ...tokens.map(({ id }) => [tokenKey(id), undefined] as const),
    ]);
    for await (const batch of batches)
      for (const [key, record] of batch)
        if (followedKinds.has(kindOf(key)?.name)) records.set(key, record);
    this.#clusterVersion = Math.max(this.#clusterVersion, clusterVersion);
    this.#mirror(records);
    for (const { id } of tokens)
      if (records.has(retiredTokenKey(id))) this.#store(catalog.mirror(tokenKey(id), undefined));
    const backup = records.get(metaBackupKey) ?? records.get(metaStoppedBackupKey);
    if (backup !== undefined) this.#setting = decodeBackupState(backup).setting;
    return databases.filter(({ number }) => !catalog.isLive(number)).map(({ name }) => name);
  }

  /** Returns the edit of the restored state, whose last entry is `at`. `write` is absent if nothing changes. */
  async conclude(
    at: ApplyPosition,
  ): Promise<{ readonly changes: AccessChanges; readonly write?: () => Promise<void> }> {
    const writes = new Map<KeyText, RecordText | undefined>();
    const changes = {
      revokedTokens: await this.#revokeTokens(at, writes),
      ...this.#narrowRings(writes),
    };
    // An earlier setting may lack the keys, or keep less.
    if (this.#setting !== undefined) {
      const version = new ClusterVersion((key) => this.#engine.get(key)).current;
      writes
        .set(metaBackupKey, undefined)
        .set(keyOfKeptSetting(version), encodeStoppedBackup(this.#setting));
    }
    const batch = Array.from(writes, ([key, value]): EngineWrite =>
      value === undefined ? { kind: 'delete', key } : { kind: 'put', key, value },
    );
    return batch.length === 0
      ? { changes }
      : { changes, write: async () => await this.#engine.write(batch) };
  }

  async #revokeTokens(
    at: ApplyPosition,
    writes: Map<KeyText, RecordText | undefined>,
  ): Promise<number> {
    const engine = this.#engine;
    const restored = await Catalog.read(engine);
    const stored = {
      clusterVersion: new ClusterVersion((key) => engine.get(key)).current,
      find: (key: KeyText): unknown => (writes.has(key) ? writes.get(key) : engine.get(key)),
    };
    const revoked = restored.tokensAfter('', Infinity, at.now).filter(({ id }) => {
      const later = this.#catalog.findTokenById(id);
      return later === undefined || later.isRevoked === true;
    });
    for (const { id } of revoked)
      for (const write of restored.execute({ kind: 'revokeToken', id }, at, stored).writes)
        writes.set(...write);
    // An older state has no lock, so these revocations would open its gRPC port.
    if (revoked.some((token) => closesPort(token) || isFileToken(token))) {
      const lock = { kind: 'createToken', database: 0, ...portLock } as const;
      for (const write of restored.execute(lock, at, stored).writes) writes.set(...write);
    }
    // After a rotation, the operator has only the new admin token.
    if (!restored.hasAdminToken && revoked.some(({ tokenKind }) => tokenKind === 'admin'))
      for (const { id } of this.#catalog.tokensAfter('', Infinity, at.now, 'admins'))
        writes.set(tokenKey(id), this.#find(tokenKey(id)));
    return revoked.length;
  }

  #narrowRings(writes: Map<KeyText, RecordText | undefined>): Omit<AccessChanges, 'revokedTokens'> {
    const counts = { removedSigningKeys: 0, changedIssuers: 0 };
    for (const [key, record] of this.#changed) {
      const stored = key.startsWith(keyRingsPrefix) ? this.#engine.get(key) : undefined;
      if (stored === undefined || record === undefined) continue;
      const [ring, later] = [decodeKeyRing(key, stored), decodeKeyRing(key, record)];
      const keys = later.keys.filter(({ id, publicKey }) =>
        ring.keys.some((each) => each.id === id && each.publicKey === publicKey),
      );
      const issuers = later.issuers.filter(({ name }) =>
        ring.issuers.some((each) => each.name === name),
      );
      const terms = new Set(issuers.map(termsOfIssuer));
      counts.removedSigningKeys += ring.keys.length - keys.length;
      counts.changedIssuers += ring.issuers.filter(
        (each) => !terms.has(termsOfIssuer(each)),
      ).length;
      writes.set(key, encodeKeyRing({ ...later, keys, issuers }));
    }
    return counts;
  }

  #execute(command: CatalogCommand, at: ApplyPosition): void {
    // A backend may create millions of tokens, and none of them returns.
    if (command.kind === 'createToken' && command.tokenKind !== 'admin') return;
    const stored = {
      clusterVersion: this.#clusterVersion,
      find: (key: KeyText) => this.#find(key),
    };
    this.#store(this.#catalog.execute(command, at, stored).writes);
  }

  /** The databases go first, because what a drop has deleted must not count as revoked. */
  #mirror(records: Writes): void {
    const catalog = this.#catalog;
    for (const [key, record] of records) {
      const name = kindOf(key)?.name;
      const isDrop =
        name === 'database' && (record === undefined || decodeDatabase(key, record).isDropped);
      if (isDrop || name === 'dropOrder') this.#store(catalog.mirror(key, record));
    }
    for (const [key, record] of records)
      if (this.#concerns(key, record)) this.#store(catalog.mirror(key, record));
  }

  /** A reconnection joins two histories of the directory. Of its tokens, only the deletions are sure to be applied. */
  #merge(records: Writes): void {
    for (const [key, record] of records) {
      if (!this.#concerns(key, record)) continue;
      if (record === undefined) this.#store(this.#catalog.mirror(key, record));
      else if (key.startsWith(keyRingsPrefix)) {
        const merged = mergeKeyRings(
          decodeKeyRing(key, this.#find(key) ?? record),
          decodeKeyRing(key, record),
        );
        this.#store(this.#catalog.mirror(key, encodeKeyRing(merged)));
      }
    }
  }

  /** Returns true for the key ring or a known token of a live database, and for any admin token. */
  #concerns(key: KeyText, record: RecordText | undefined): boolean {
    const catalog = this.#catalog;
    const name = kindOf(key)?.name;
    if (name === 'keyRing')
      return record !== undefined && catalog.isLive(wordAt(key, keyRingsPrefix.length));
    if (name !== 'token') return false;
    const known = catalog.findTokenById(idOfTokenKey(key));
    if (known !== undefined) return catalog.isLive(known.database);
    return record !== undefined && decodeToken(key, record).tokenKind === 'admin';
  }

  #store(writes: Writes): void {
    for (const write of writes) this.#changed.set(...write);
  }

  #find(key: KeyText): RecordText | undefined {
    return this.#changed.has(key) ? this.#changed.get(key) : this.#engine.get(key);
  }
}

function isFollowed(command: Command): command is CatalogCommand {
  return changesAccess(command) || command.kind === 'dropDatabase';
}
