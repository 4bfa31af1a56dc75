/** Keeps commands away from what this group does not own (Z-1). */
import { asSlot, type Slot } from '../../../base/brand.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { findBlobRecord } from '../blobs/blob-record.ts';
import { noWrites, type Effects } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { decodeExpiryKey, expiryKeyOfWire } from '../expiry/expiry-key.ts';
import type { Command } from '../model/command.ts';
import { lastSlot, wordAt, type KeyText } from '../model/keyspace.ts';
import { decodeTimerKey, timerKeyOfWire } from '../queue/queue-timers.ts';
import { kindOf } from '../records/kinds.ts';
import { oldVersions } from '../model/old-versions.ts';

export const notOwner: Effects = { result: { kind: 'notOwner' }, writes: noWrites };

export function isFrozenSlot({ directory, slots }: Catalog, slot: Slot): boolean {
  return directory.isFrozen(slots.ownerOf(slot));
}

/** For a storage key with a slot, a space or a database number after its prefix. */
export function isFrozenKey(catalog: Catalog, key: KeyText): boolean {
  const kind = kindOf(key);
  const number = wordAt(key, kind?.prefix.length ?? 1);
  if (kind?.owner === 'space')
    return catalog.directory.isFrozen(catalog.slots.results.ownerOf(number));
  return kind?.owner === 'number'
    ? catalog.directory.isFrozen(number)
    : isFrozenSlot(catalog, asSlot(number));
}

/**
 * Returns the part of the command that this group may apply. Upkeep is filtered too: the leader may have proposed it
 * before a seal, after which the copy must not change.
 */
export function ownedPartOf(
  command: Command,
  { catalog, find, version }: Executor,
): Command | undefined {
  const { directory } = catalog;
  const onlyIf = (isAllowed: boolean): Command | undefined => (isAllowed ? command : undefined);
  const isOwn = (key: KeyText): boolean => !isFrozenKey(catalog, key);
  const isOwnTimer = (timer: Uint8Array): boolean =>
    isOwn(decodeTimerKey(timerKeyOfWire(timer)).key);
  switch (command.kind) {
    case 'atomic':
    case 'openSession':
    case 'closeSession':
    case 'settleMessages':
    case 'changeDeadLetters':
    case 'setSchedule':
    case 'deleteSchedule':
    case 'runSchedule':
    case 'releaseQueues':
    case 'setImportRecord':
    case 'createIndex':
    case 'dropIndex':
    case 'beginBlob':
    case 'writeBlob':
    case 'abortBlob':
    case 'setQuota':
    case 'recordSize':
      return onlyIf(directory.serves(command.database ?? 0));
    case 'createDatabase':
    case 'dropDatabase':
      return onlyIf(directory.isAuthority);
    case 'loadDatabase':
      return onlyIf(
        version.current >= oldVersions.placedLoads ? !directory.isIsolated : directory.isAuthority,
      );
    case 'createToken':
    case 'revokeToken':
    case 'addSigningKey':
    case 'removeSigningKey':
    case 'changeIssuer':
      // An operator may need a new admin token in order to reconnect.
      return onlyIf(directory.isAuthority || directory.isIsolated);
    case 'replaceDatabase':
      // The owner swaps the data instead.
      return undefined;
    case 'clearDatabase':
      return onlyIf(!directory.isFrozen(command.database));
    case 'rejectMessages':
    case 'leaseMessages':
      return onlyIf(!isFrozenSlot(catalog, command.slot));
    case 'enqueueTicks':
      return onlyIf(isOwnTimer(command.timer));
    case 'advanceIndex':
      return onlyIf(isOwn(command.from));
    case 'addReads':
      return {
        ...command,
        reads: command.reads.filter(({ database }) => directory.serves(database)),
      };
    case 'endQueueTimers':
      return { ...command, timers: command.timers.filter(isOwnTimer) };
    case 'reclaimRanges':
      return { ...command, steps: command.steps.filter(({ from }) => isOwn(from)) };
    case 'expireEntries':
      return {
        ...command,
        indexKeys: command.indexKeys.filter((key) =>
          isOwn(decodeExpiryKey(expiryKeyOfWire(key)).dataKey),
        ),
      };
    case 'removeBlobs':
      return {
        ...command,
        blobs: command.blobs.filter(
          (id) => !isFrozenSlot(catalog, findBlobRecord(id, find)?.slot ?? lastSlot),
        ),
      };
    case 'sweepSessions':
    case 'setBackup':
    case 'recordBackup':
    case 'raiseClusterVersion':
    case 'changeGroups':
      return command;
  }
}
