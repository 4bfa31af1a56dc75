/**
 * Adds to the first group's directory what another history of it has (Z-15). The outcomes other than `done`:
 *
 *     exists   another database has the number of the database `id`, as is possible before cluster version 4
 *     limit    the database `id` must wait until a dropped database with its number is cleared
 */
import * as wire from '../../../protos/gen/groups.ts';
import {
  decodeCounter,
  decodeDatabase,
  decodeToken,
  encodeDatabase,
  type Database,
} from '../catalog/catalog-record.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { decodeKeyRing, encodeKeyRing, mergeKeyRings } from '../catalog/key-ring.ts';
import { joinWrites, noWrites, type Effects, type FindRecord, type Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import {
  databaseKey,
  dropOrderKey,
  keyRingsPrefix,
  retiredTokenKey,
  wordAt,
  type KeyText,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { kindOf, type ByKind } from '../records/kinds.ts';
import { decodeMessage, fromStoredRecords } from '../directory/group-records.ts';
import { isNewerGroup, ownedEpochOf } from '../directory/history.ts';
import { ended } from './move-steps.ts';
import { discardPartialLoads } from './placed-load.ts';

type Obstacle = { readonly outcome: 'exists' | 'limit'; readonly id: string };
type Rule = (
  key: KeyText,
  record: RecordText,
  catalog: Catalog,
  find: FindRecord,
) => Writes | Obstacle;

const rules: ByKind<'scope', 'cluster', Rule> = {
  newestDatabase(key, record, catalog, find) {
    const own = find(key);
    const isHigher = own === undefined || decodeCounter(record) > decodeCounter(own);
    return isHigher ? catalog.mirror(key, record) : noWrites;
  },
  dropOrder: (key, record, catalog) => catalog.mirror(key, record),
  database(key, record, catalog, find) {
    const given = decodeDatabase(key, record);
    const { id, number } = given;
    if (given.isDropped || given.load !== undefined || find(dropOrderKey(number)) === id)
      return noWrites;
    const stored = find(key);
    const own = stored === undefined ? undefined : decodeDatabase(key, stored);
    if (own?.isDropped === true) return { outcome: 'limit', id };
    if (own !== undefined && own.id !== id) return { outcome: 'exists', id };
    return catalog.isLive(number) ? noWrites : list(given, catalog);
  },
  group(key, record, catalog) {
    const given = decodeMessage(wire.Group, record);
    const isNewer = isNewerGroup(given, catalog.directory.groups.get(given.number));
    return isNewer ? catalog.mirror(key, record) : noWrites;
  },
  keyRing(key, record, catalog, find) {
    if (!catalog.isLive(wordAt(key, keyRingsPrefix.length))) return noWrites;
    const merged = mergeKeyRings(
      decodeKeyRing(key, find(key) ?? record),
      decodeKeyRing(key, record),
    );
    return catalog.mirror(key, encodeKeyRing(merged));
  },
  location(_, record, catalog) {
    const given = decodeMessage(wire.Residence, record);
    const own = catalog.directory.locationOf(given.database);
    const merged = catalog.isLive(given.database) ? mergeLocations(own, given) : own;
    return merged === own ? noWrites : catalog.directory.putResidence(merged);
  },
  token(key, record, catalog, find) {
    const { id, database } = decodeToken(key, record);
    const isRevoked =
      find(retiredTokenKey(id)) !== undefined || catalog.findTokenById(id)?.isRevoked === true;
    return isRevoked || !catalog.isLive(database) ? noWrites : catalog.mirror(key, record);
  },
};

/** Only a token may be given as a deletion. */
export function merge({ records }: wire.Merge, state: Executor): Effects {
  const { catalog, find } = state;
  const staged = [...catalog.staged.values()];
  if (catalog.directory.ownNumber !== 0) return ended('notFound');
  const writes = new Map<KeyText, RecordText | undefined>();
  const findLatest: FindRecord = (key) => (writes.has(key) ? writes.get(key) : find(key));
  for (const [key, record] of fromStoredRecords(records)) {
    const kind = kindOf(key);
    if (kind?.scope !== 'cluster' || (record === undefined && kind.name !== 'token')) continue;
    const taken =
      record === undefined
        ? catalog.mirror(key, undefined)
        : rules[kind.name](key, record, catalog, findLatest);
    if ('outcome' in taken)
      return { ...ended(taken.outcome, writes), result: { kind: 'catalog', ...taken } };
    for (const write of joinWrites(taken, discardPartialLoads(staged, state))) writes.set(...write);
  }
  return ended('done', writes);
}

/** Of two databases with one name, the newer keeps it: the older may have been dropped before drops were recorded. */
function list(given: Database, catalog: Catalog): Writes {
  const store = (database: Database): Writes =>
    catalog.mirror(databaseKey(database.number), encodeDatabase(database));
  const rename = (database: Database): Writes => {
    const name = `${database.name.slice(0, 55)}-${database.id.slice(-8)}`;
    return store({ ...database, name: catalog.findByName(name) ? database.id : name });
  };
  const rival = catalog.findByName(given.name);
  if (rival === undefined) return store(given);
  return rival.createdAt >= given.createdAt
    ? rename(given)
    : joinWrites(rename(rival), store(given));
}

/** The group that acquired the database last keeps it (Z-16). */
function mergeLocations(own: wire.Residence, given: wire.Residence): wire.Residence {
  const lead =
    ownedEpochOf(given) - ownedEpochOf(own) ||
    given.epoch - own.epoch ||
    given.revision - own.revision;
  const [winner, loser] = lead > 0 ? [given, own] : [own, given];
  if (winner.epoch >= loser.epoch) return winner;
  // A group takes a directory with a lower epoch than its own to be behind, and waits.
  const atRest = { target: undefined, isCancelled: false, ownedEpoch: ownedEpochOf(winner) };
  return { ...winner, ...atRest, epoch: loser.epoch + 1 };
}
