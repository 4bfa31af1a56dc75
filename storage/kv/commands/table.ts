/** All log commands. The compiler rejects a kind without a complete definition. */
import { featureVersions, oldestClusterVersion } from '../../../api/model/index.ts';
import { type Effects, joinWrites, noWrites } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { versionToLoad } from '../load/load-version.ts';
import { bytesOfCheck } from '../model/checked-range.ts';
import type { AtomicCommand, ClientCommand, Command } from '../model/command.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { backupCommands } from './backup.ts';
import { blobCommands } from './blobs.ts';
import { catalogCommands } from './catalog.ts';
import type { Behavior, CommandKind, Cost, Costed, Definitions } from './definition.ts';
import { importRecordCommands } from './import-records.ts';
import { indexCommands } from './indexes.ts';
import { maintenanceCommands } from './maintenance.ts';
import { commitStoresMore, deletesWhatItExpires } from '../mutations/mutations.ts';
import { queueCommands } from './queues.ts';
import { scheduleCommands } from './schedules.ts';
import { sessionCommands } from './sessions.ts';
import { usageCommands } from './usage.ts';
import { notOwner, ownedPartOf } from '../groups/owned-commands.ts';
import { groupCommands } from './groups.ts';
import { jumpForImport } from '../apply-jumps.ts';

const commands: Definitions = {
  ...queueCommands,
  ...scheduleCommands,
  ...indexCommands,
  ...importRecordCommands,
  ...blobCommands,
  ...sessionCommands,
  ...maintenanceCommands,
  ...backupCommands,
  ...catalogCommands,
  ...usageCommands,
  ...groupCommands,
};

export const commandKinds = Object.keys(commands).filter(
  (kind): kind is CommandKind => kind in commands,
);

/** The result must be given only commands and messages of that kind. */
export function definitionOf(kind: CommandKind): Behavior<Command, object, object> {
  return commands[kind];
}

/** Commands must come in log order, and the caller must apply the effects of each before the next. */
export function executeCommand(command: Command, at: ApplyPosition, state: Executor): Effects {
  const { directory } = state.catalog;
  const owned = directory.identity === undefined ? command : ownedPartOf(command, state);
  if (owned === undefined) return notOwner;
  if (owned.kind === 'atomic') {
    if (owned.importedIndex === undefined) return state.commitOnce(owned, at);
    const jumped = jumpForImport(owned, at, state);
    const committed = state.commitOnce(owned, at);
    return { ...committed, unreported: joinWrites(jumped, committed.unreported) };
  }
  const effects = definitionOf(owned.kind).apply(owned, at, state);
  if (directory.identity === undefined) return effects;
  const { writes, unreported = noWrites } = effects;
  return {
    ...effects,
    unreported: joinWrites(
      unreported,
      directory.count(joinWrites(writes, unreported), at, state.version.current),
    ),
  };
}

/** Returns the lowest cluster version at which `command` may be proposed. An older member would stop on the entry (N-7). */
export function clusterVersionOf(command: ClientCommand): number {
  if (command.kind === 'atomic') {
    for (const { range } of command.checks)
      if (range?.untouchedSince !== undefined) return featureVersions.untouchedChecks;
    return oldestClusterVersion;
  }
  if (command.kind === 'releaseQueues') return featureVersions.heldCopies;
  if (command.kind === 'runSchedule') return featureVersions.scheduleRuns;
  return command.kind === 'loadDatabase' ? versionToLoad(command.action) : oldestClusterVersion;
}

/** Returns true if the command stores more than the record of its own execution. */
export function storesMore(command: ClientCommand): boolean {
  if (command.kind === 'setImportRecord' && command.record.length === 0) return false;
  if (command.kind !== 'atomic') return commands[command.kind].storesMore;
  return commitStoresMore(command, deletesWhatItExpires(command));
}

export function costOf(command: ClientCommand): Cost {
  if (command.kind === 'atomic') return costOfCommit(command);
  const definition: Costed<ClientCommand> = commands[command.kind];
  return definition.cost(command);
}

/** A commit without mutations is a log entry too, so it counts as a write unless it only acknowledges messages. */
function costOfCommit({ checks, mutations, enqueues = [], acknowledgements }: AtomicCommand): Cost {
  const writes = mutations.length + enqueues.length;
  if (acknowledgements !== undefined && writes + checks.length === 0) return 'exempt';
  let bytes = 0;
  for (const check of checks) bytes += bytesOfCheck(check);
  for (const each of mutations)
    bytes += each.key.length + ('value' in each ? each.value.bytes.length : 0);
  for (const { payload } of enqueues) bytes += payload.length;
  return { writes: Math.max(1, writes), checks: checks.length, bytes };
}
