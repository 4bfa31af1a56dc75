/** Applies the changes of the directory. The proposer decides; apply refuses what a concurrent change has outdated. */
import type * as wire from '../../../protos/gen/groups.ts';
import { joinWrites, noWrites, type Effects } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { KeyText } from '../model/keyspace.ts';
import { kindOf } from '../records/kinds.ts';
import { handOverJobs } from '../schedule/schedules.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import type { Directory } from '../directory/directory.ts';
import { fromStoredRecords, isDirectoryKey } from '../directory/group-records.ts';
import { hasHistories, isNewerGroup, withMerged } from '../directory/history.ts';
import { claimBeforeSwap, isAtRest } from './lost-database.ts';
import { ended, executeMoveStep } from './move-steps.ts';
import { discardPartialLoads } from './placed-load.ts';
import { oldVersions } from '../model/old-versions.ts';

const outdated = ended('notFound');

export function enlist(
  { number, rootId, groups, writeCount, publicId, mergedVersions }: wire.Enlist,
  { catalog, usage, version }: Executor,
): Effects {
  const { directory } = catalog;
  const { identity } = directory;
  if (identity !== undefined && identity.number !== number) return outdated;
  const { writes, messages } = usage.countsOf(0);
  const isEmpty = !catalog.hasHadDatabases && writes + messages === writeCount;
  if (identity === undefined && number !== 0 && !isEmpty) return outdated;
  const isLatest = hasHistories(version.current);
  const before = { version: directory.version, gaps: identity?.gaps ?? [] };
  const history = isLatest
    ? { ...withMerged(before, mergedVersions), publicId }
    : { version: directory.version + (number === 0 ? 1 : 0) };
  const newer = groups
    .map((group) => storable(group, version.current))
    .filter((group) => {
      const listed = directory.groups.get(group.number);
      return isNewerGroup(group, listed && storable(listed, version.current));
    });
  const stored = newer.flatMap((group) => [...directory.putGroup(group)]);
  return ended(
    'done',
    new Map([
      ...stored,
      ...directory.putIdentity({
        number,
        rootId,
        ...history,
        isDetached: false,
        wasDetached: identity?.wasDetached,
      }),
    ]),
  );
}

export function putGroup(
  group: wire.Group,
  { catalog: { directory }, version }: Executor,
): Effects {
  const isNext = group.revision === (directory.groups.get(group.number)?.revision ?? 0) + 1;
  return isNext && directory.ownNumber === 0
    ? ended('done', directory.putGroup(storable(group, version.current)))
    : outdated;
}

/** Leaves out the field that a node of release 0.3.0 would not store. */
function storable(group: wire.Group, clusterVersion: number): wire.Group {
  return hasHistories(clusterVersion) ? group : { ...group, generation: undefined };
}

export function putResidence(given: wire.Residence, { catalog, version, find }: Executor): Effects {
  const location = hasHistories(version.current) ? given : { ...given, ownedEpoch: undefined };
  const { directory } = catalog;
  const { database, revision, target, group, forcedEpoch } = location;
  const before = directory.locationOf(database);
  if (!directory.isAuthority || !catalog.isLive(database) || revision !== before.revision + 1)
    return outdated;
  if (target !== undefined && target !== before.target && !takesDatabases(directory, target))
    return outdated;
  if (forcedEpoch === before.forcedEpoch) return ended('done', directory.putResidence(location));
  if (!takesDatabases(directory, group)) return outdated;
  // Only the lost owner knew the database's slot.
  const { number: spareSlot, writes } = catalog.takeNumber(`${database} ${forcedEpoch}`, {
    clusterVersion: version.current,
    find,
  });
  return ended('done', joinWrites(writes, directory.putResidence({ ...location, spareSlot })));
}

export function createResident(
  { id, name, group, region }: wire.CreateResident,
  at: ApplyPosition,
  { catalog, find, version }: Executor,
): Effects {
  const { directory } = catalog;
  if (!directory.isAuthority || !takesDatabases(directory, group)) return outdated;
  const created = catalog.execute({ kind: 'createDatabase', id, name }, at, {
    clusterVersion: version.current,
    find,
  });
  const database = catalog.findById(id)?.number;
  if (created.writes.size === 0 || database === undefined) return created;
  const location = { ...directory.locationOf(database), revision: 1, group, home: group, region };
  return {
    result: created.result,
    writes: joinWrites(created.writes, directory.putResidence(location)),
  };
}

/** Leaves out the records of the directory that a node of release 0.3.0 does not store. */
function isMirrored(key: KeyText, clusterVersion: number): boolean {
  const name = kindOf(key)?.name;
  if (name === 'dropOrder') return hasHistories(clusterVersion);
  return name === 'keyRing' ? clusterVersion >= oldVersions.signingKeys : isDirectoryKey(key);
}

export function mirror(
  { records, version }: wire.Mirror,
  { now }: ApplyPosition,
  state: Executor,
): Effects {
  const { catalog } = state;
  const { directory } = catalog;
  const { identity } = directory;
  if (identity === undefined || directory.isAuthority) return outdated;
  const given = [...fromStoredRecords(records)].filter(([key]) =>
    isMirrored(key, state.version.current),
  );
  const staged = [...catalog.staged.values()];
  const stored = given.flatMap(([key, record]) => [...catalog.mirror(key, record, now)]);
  const raised =
    version > identity.version ? directory.putIdentity({ ...identity, version }) : noWrites;
  return ended('done', new Map([...stored, ...raised, ...discardPartialLoads(staged, state)]));
}

export function swapData(swap: wire.SwapData, at: ApplyPosition, state: Executor): Effects {
  const { database, copy, kept } = swap;
  const { catalog, usage, version } = state;
  if (catalog.slots.of(kept) !== kept) return ended('done');
  const claim =
    version.current >= oldVersions.placedLoads ? claimBeforeSwap(swap, catalog) : undefined;
  const claimed = (claim && executeMoveStep(claim, at, state).unreported) ?? noWrites;
  // A claim that fails may still have made the group's versionstamps jump.
  if (![database, copy, kept].every((each) => isAtRest(catalog, each)))
    return ended('notFound', claimed);
  const writes = catalog.swapSlots([database, copy, kept], at, version.current);
  usage.onReplaced(at.index);
  // The first group drops the copy later. Until then, nobody may write to it or swap it in again.
  const spent = catalog.directory.putOwnership(copy, {
    ...catalog.directory.ownershipOf(copy),
    state: 'stale',
  });
  const jobs = handOverJobs(database, kept, state);
  return ended('done', new Map([...claimed, ...writes, ...spent, ...jobs]));
}

/** The first group always does. */
export function takesDatabases({ groups }: Pick<Directory, 'groups'>, number: number): boolean {
  const group = groups.get(number);
  return group === undefined
    ? number === 0
    : !group.isJoining && !group.isDraining && !group.isRemoved;
}
