/**
 * Every kind of stored record, and what each job does with it. A job that needs code for some kinds keeps that code in
 * a `ByKind`, so a new row does not compile until every job handles it. docs/internals/formats.md has the stored forms.
 *
 * Apply reads `scope`, `owner`, `move`, `load`, `drop` and `size`, so changing those changes the log format (N-6).
 */
import { invariant } from '../../../base/invariant.ts';

type Columns = {
  readonly name: string;
  /** The start of its keys. A prefix is never reassigned, and does not begin another prefix. */
  readonly prefix: string;
  /**
   * Who has the same record:
   * - `node`: no other node. Snapshots and backups leave it out.
   * - `group`: every node of the Raft group.
   * - `cluster`: the first group writes it, and every other group copies it (Z-2).
   */
  readonly scope: 'node' | 'group' | 'cluster';
  /**
   * How a record names its database:
   * - `slot`, `space`, `number`: in the 4 bytes after the prefix (catalog/slots.ts, catalog/result-spaces.ts).
   * - `content`: elsewhere in the key, or in a value (owners.ts).
   */
  readonly owner: 'slot' | 'space' | 'number' | 'content' | 'none';
  /**
   * When the database moves to another group (Z-9):
   * - `copy`: sent as it is, and compared before the seal.
   * - `uncompared`: only sent.
   * - `withBlob`: sent with its blob's record, and not found by a scan.
   * - `derive`: each group writes its own while it applies the move.
   */
  readonly move: 'copy' | 'uncompared' | 'withBlob' | 'derive' | 'stay';
  /** A backup of one database has the database's `own` records, `all` records, or a `custom` choice. */
  readonly backupOfOne: 'own' | 'all' | 'custom' | 'omit';
  /** When a restored state starts a new cluster. `edit`: `detachState` may change or delete the record. */
  readonly restore: 'keep' | 'delete' | 'edit';
  /**
   * When a database is restored into a running cluster:
   * - `first`: sent in the first step.
   * - `records`, `chunks`: sent in later steps, as records or as the content of blobs.
   * - `derive`: apply writes it.
   */
  readonly load: 'first' | 'records' | 'chunks' | 'derive' | 'omit';
  /**
   * When the database is dropped:
   * - `scan`: the leader lists the keys in `clearDatabase` commands.
   * - `apply`: those commands delete it with a scanned record, or with the database's place in the catalog.
   * - `sweep`: the sweeper of its feature deletes it later.
   */
  readonly drop: 'scan' | 'apply' | 'sweep' | 'keep';
  /**
   * What counts for the database's size: the key and the user's `value`, the key and the `record`, or the `blob`. A kind
   * that is `free` needs another bound, which docs/operations/tenants.md states.
   */
  readonly size: 'value' | 'record' | 'blob' | 'free';
  /**
   * When a salvage reads a damaged record:
   * - `skip`: the record is absent.
   * - `count`, `standIn`: intact records depend on it, so a high number or another substitute takes its place.
   * - `stop`: the read fails.
   */
  readonly salvage: 'skip' | 'count' | 'standIn' | 'stop';
  /** Whether the export of a salvage has a `note` of the lost record. It finds lost blobs by reading them. */
  readonly export: 'note' | 'omit';
};

/** Rules out a choice that needs a slot in the key, or an owner, for a kind that has none. */
type Row = Columns &
  (
    | { readonly owner: 'slot' }
    | {
        readonly drop: 'apply' | 'sweep' | 'keep';
        readonly size: 'blob' | 'free';
        readonly export: 'omit';
      }
  ) &
  (
    | {
        readonly owner: 'slot' | 'space' | 'number' | 'content';
        readonly drop: 'scan' | 'apply' | 'sweep';
      }
    | {
        readonly owner: 'none';
        readonly move: 'derive' | 'stay';
        readonly backupOfOne: 'all' | 'custom' | 'omit';
      }
  );

/** In key order, which moves and backups rely on. */
// prettier-ignore
export const recordKinds = [
  { name: 'blob', prefix: 'bb', scope: 'group', owner: 'content', move: 'copy', backupOfOne: 'custom',
    restore: 'keep', load: 'derive', drop: 'sweep', size: 'blob', salvage: 'standIn', export: 'omit' },
  { name: 'blobChunk', prefix: 'bc', scope: 'group', owner: 'content', move: 'withBlob', backupOfOne: 'custom',
    restore: 'keep', load: 'chunks', drop: 'sweep', size: 'free', salvage: 'skip', export: 'omit' },
  { name: 'blobOwner', prefix: 'bo', scope: 'group', owner: 'slot', move: 'copy', backupOfOne: 'own',
    restore: 'keep', load: 'derive', drop: 'apply', size: 'free', salvage: 'skip', export: 'omit' },
  { name: 'blobTimer', prefix: 'bt', scope: 'group', owner: 'content', move: 'derive', backupOfOne: 'omit',
    restore: 'keep', load: 'omit', drop: 'sweep', size: 'free', salvage: 'skip', export: 'omit' },
  // It sorts before the other counted kinds, because a stored `SizeScan` numbers its parts from the end.
  { name: 'importRecord', prefix: 'c', scope: 'group', owner: 'slot', move: 'copy', backupOfOne: 'own',
    restore: 'keep', load: 'omit', drop: 'scan', size: 'record', salvage: 'skip', export: 'omit' },
  { name: 'entry', prefix: 'd', scope: 'group', owner: 'slot', move: 'copy', backupOfOne: 'custom',
    restore: 'keep', load: 'records', drop: 'scan', size: 'value', salvage: 'skip', export: 'note' },
  { name: 'expiry', prefix: 'e', scope: 'group', owner: 'content', move: 'derive', backupOfOne: 'own',
    restore: 'keep', load: 'derive', drop: 'apply', size: 'free', salvage: 'skip', export: 'omit' },
  // Free, like a session: a deletion stores this record too, and must make a database smaller. X-10 bounds both.
  { name: 'idempotency', prefix: 'i', scope: 'group', owner: 'space', move: 'copy', backupOfOne: 'custom',
    restore: 'keep', load: 'records', drop: 'sweep', size: 'free', salvage: 'skip', export: 'omit' },
  { name: 'journal', prefix: 'j', scope: 'node', owner: 'none', move: 'stay', backupOfOne: 'omit',
    restore: 'delete', load: 'omit', drop: 'keep', size: 'free', salvage: 'skip', export: 'omit' },
  { name: 'marker', prefix: 'l', scope: 'node', owner: 'none', move: 'stay', backupOfOne: 'omit',
    restore: 'edit', load: 'omit', drop: 'keep', size: 'free', salvage: 'skip', export: 'omit' },
  // A snapshot has the mark in its header.
  { name: 'checkpointMark', prefix: 'mapplied', scope: 'node', owner: 'none', move: 'stay', backupOfOne: 'omit',
    restore: 'edit', load: 'omit', drop: 'keep', size: 'free', salvage: 'stop', export: 'omit' },
  { name: 'backup', prefix: 'mbackup', scope: 'group', owner: 'none', move: 'stay', backupOfOne: 'omit',
    restore: 'edit', load: 'omit', drop: 'keep', size: 'free', salvage: 'skip', export: 'omit' },
  { name: 'blobCount', prefix: 'mblobs', scope: 'group', owner: 'none', move: 'derive', backupOfOne: 'custom',
    restore: 'keep', load: 'derive', drop: 'keep', size: 'free', salvage: 'count', export: 'omit' },
  { name: 'newestDatabase', prefix: 'mcatalog', scope: 'cluster', owner: 'none', move: 'stay', backupOfOne: 'custom',
    restore: 'keep', load: 'derive', drop: 'keep', size: 'free', salvage: 'stop', export: 'omit' },
  // It outlives its database, and sorts before the databases, so a copy of the directory has the order to drop first.
  { name: 'dropOrder', prefix: 'mcleared', scope: 'cluster', owner: 'none', move: 'stay', backupOfOne: 'omit',
    restore: 'keep', load: 'omit', drop: 'keep', size: 'free', salvage: 'skip', export: 'omit' },
  { name: 'database', prefix: 'md', scope: 'cluster', owner: 'number', move: 'stay', backupOfOne: 'own',
    restore: 'keep', load: 'derive', drop: 'apply', size: 'free', salvage: 'stop', export: 'omit' },
  { name: 'expiringCount', prefix: 'mexpiring', scope: 'group', owner: 'none', move: 'derive', backupOfOne: 'custom',
    restore: 'keep', load: 'derive', drop: 'keep', size: 'free', salvage: 'count', export: 'omit' },
  { name: 'group', prefix: 'mg', scope: 'cluster', owner: 'none', move: 'stay', backupOfOne: 'omit',
    restore: 'keep', load: 'omit', drop: 'keep', size: 'free', salvage: 'standIn', export: 'omit' },
  // Without an ownership, a location or the identity, a salvage could export a partial or empty copy as the database.
  { name: 'ownership', prefix: 'mh', scope: 'group', owner: 'number', move: 'derive', backupOfOne: 'omit',
    restore: 'keep', load: 'omit', drop: 'apply', size: 'free', salvage: 'stop', export: 'omit' },
  { name: 'idempotencyCount', prefix: 'midempotency', scope: 'group', owner: 'none', move: 'derive', backupOfOne: 'custom',
    restore: 'keep', load: 'derive', drop: 'keep', size: 'free', salvage: 'count', export: 'omit' },
  { name: 'newestIndex', prefix: 'mindexes', scope: 'group', owner: 'none', move: 'derive', backupOfOne: 'all',
    restore: 'keep', load: 'derive', drop: 'keep', size: 'free', salvage: 'count', export: 'omit' },
  { name: 'jumps', prefix: 'mjumps', scope: 'group', owner: 'none', move: 'stay', backupOfOne: 'all',
    restore: 'edit', load: 'omit', drop: 'keep', size: 'free', salvage: 'standIn', export: 'omit' },
  { name: 'keyRing', prefix: 'mk', scope: 'cluster', owner: 'number', move: 'stay', backupOfOne: 'own',
    restore: 'keep', load: 'omit', drop: 'apply', size: 'free', salvage: 'skip', export: 'omit' },
  { name: 'idCount', prefix: 'mnext', scope: 'group', owner: 'none', move: 'stay', backupOfOne: 'omit',
    restore: 'edit', load: 'omit', drop: 'keep', size: 'free', salvage: 'count', export: 'omit' },
  { name: 'location', prefix: 'mp', scope: 'cluster', owner: 'number', move: 'stay', backupOfOne: 'omit',
    restore: 'keep', load: 'omit', drop: 'apply', size: 'free', salvage: 'stop', export: 'omit' },
  { name: 'retiredToken', prefix: 'mr', scope: 'group', owner: 'none', move: 'stay', backupOfOne: 'custom',
    restore: 'keep', load: 'omit', drop: 'keep', size: 'free', salvage: 'standIn', export: 'omit' },
  { name: 'identity', prefix: 'mself', scope: 'group', owner: 'none', move: 'stay', backupOfOne: 'omit',
    restore: 'edit', load: 'omit', drop: 'keep', size: 'free', salvage: 'stop', export: 'omit' },
  { name: 'slot', prefix: 'mslot', scope: 'group', owner: 'number', move: 'derive', backupOfOne: 'custom',
    restore: 'edit', load: 'first', drop: 'apply', size: 'free', salvage: 'stop', export: 'omit' },
  { name: 'resultSpace', prefix: 'mspace', scope: 'group', owner: 'number', move: 'derive', backupOfOne: 'custom',
    restore: 'keep', load: 'derive', drop: 'apply', size: 'free', salvage: 'skip', export: 'omit' },
  // Without its admin token, a salvaged node would accept anyone.
  { name: 'token', prefix: 'mt', scope: 'cluster', owner: 'content', move: 'stay', backupOfOne: 'custom',
    restore: 'keep', load: 'omit', drop: 'apply', size: 'free', salvage: 'stop', export: 'omit' },
  { name: 'usage', prefix: 'mu', scope: 'group', owner: 'number', move: 'derive', backupOfOne: 'custom',
    restore: 'keep', load: 'omit', drop: 'apply', size: 'free', salvage: 'skip', export: 'omit' },
  { name: 'clusterVersion', prefix: 'mversion', scope: 'group', owner: 'none', move: 'stay', backupOfOne: 'all',
    restore: 'keep', load: 'omit', drop: 'keep', size: 'free', salvage: 'stop', export: 'omit' },
  { name: 'index', prefix: 'n', scope: 'group', owner: 'slot', move: 'copy', backupOfOne: 'own',
    restore: 'keep', load: 'first', drop: 'sweep', size: 'free', salvage: 'skip', export: 'note' },
  { name: 'pointer', prefix: 'p', scope: 'group', owner: 'slot', move: 'copy', backupOfOne: 'own',
    restore: 'keep', load: 'derive', drop: 'sweep', size: 'record', salvage: 'skip', export: 'omit' },
  { name: 'queue', prefix: 'q', scope: 'group', owner: 'slot', move: 'copy', backupOfOne: 'own',
    restore: 'keep', load: 'records', drop: 'scan', size: 'record', salvage: 'standIn', export: 'note' },
  { name: 'tombstone', prefix: 'r', scope: 'group', owner: 'slot', move: 'copy', backupOfOne: 'own',
    restore: 'keep', load: 'omit', drop: 'sweep', size: 'free', salvage: 'skip', export: 'note' },
  // Each group expires sessions by itself, and orders them by its own log, so two copies may differ.
  { name: 'session', prefix: 's', scope: 'group', owner: 'content', move: 'uncompared', backupOfOne: 'omit',
    restore: 'delete', load: 'omit', drop: 'sweep', size: 'free', salvage: 'skip', export: 'omit' },
  { name: 'queueTimer', prefix: 't', scope: 'group', owner: 'content', move: 'derive', backupOfOne: 'own',
    restore: 'keep', load: 'derive', drop: 'apply', size: 'free', salvage: 'skip', export: 'omit' },
  { name: 'resultBytes', prefix: 'u', scope: 'group', owner: 'space', move: 'derive', backupOfOne: 'own',
    restore: 'keep', load: 'derive', drop: 'sweep', size: 'free', salvage: 'skip', export: 'omit' },
  // When damage stops the read, the node drops the whole change log and goes on.
  { name: 'changeLog', prefix: 'w', scope: 'node', owner: 'none', move: 'stay', backupOfOne: 'omit',
    restore: 'keep', load: 'omit', drop: 'keep', size: 'free', salvage: 'stop', export: 'omit' },
] as const satisfies readonly Row[];

export type RecordKind = (typeof recordKinds)[number];

export type KindWith<Column extends keyof Columns, Choice extends Columns[Column]> = Extract<
  RecordKind,
  Record<Column, Choice>
>;

/** Has a `Value` for exactly the kinds with that choice in that column. */
export type ByKind<Column extends keyof Columns, Choice extends Columns[Column], Value> = Readonly<
  Record<KindWith<Column, Choice>['name'], Value>
>;

const kindsByFirstByte: readonly (readonly RecordKind[])[] = Array.from(
  { length: 128 },
  (_, byte) => recordKinds.filter(({ prefix }) => prefix.charCodeAt(0) === byte),
);

/** Returns undefined for an unknown key. */
export function kindOf(key: string): RecordKind | undefined {
  const kinds = kindsByFirstByte[key.charCodeAt(0)];
  if (kinds === undefined) return undefined;
  for (const kind of kinds)
    if (kind.prefix.length === 1 || key.startsWith(kind.prefix)) return kind;
  return undefined;
}

export function prefixOf(name: RecordKind['name']): string {
  const found = recordKinds.find((kind) => kind.name === name);
  invariant(found !== undefined, 'every name has a row');
  return found.prefix;
}
