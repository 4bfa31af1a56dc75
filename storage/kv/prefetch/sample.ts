/**
 * Apply cannot pause inside an entry, so a large entry must not be the first to find that the disk is slow. While
 * lookups are fast, a small part of such an entry is rehearsed, which lets the engine time some of its lookups (K-9).
 */
import type { Executor } from '../executor.ts';
import type { AtomicCommand, Command } from '../model/command.ts';

/** A commit with more checks, mutations and messages than this is large. */
const unsampledItemsMax = 32;
/** One item in this many is rehearsed. A prime, so that the sample follows no short pattern of the items. */
const stride = 17;

/** Returns the part to rehearse, or undefined if the command makes few lookups. By default that is the whole command. */
export function sampleOf(command: Command, state: Executor): Command | undefined {
  if (command.kind === 'atomic') return sampleOfCommit(command, state);
  if (command.kind === 'settleMessages') {
    const { acknowledge, reject } = command;
    if (acknowledge.length + reject.length <= unsampledItemsMax) return undefined;
    return { ...command, acknowledge: thin(acknowledge), reject: thin(reject) };
  }
  if (command.kind === 'advanceIndex' || command.kind === 'clearDatabase')
    return { ...command, keys: thin(command.keys) };
  if (command.kind === 'expireEntries') return { ...command, indexKeys: thin(command.indexKeys) };
  if (command.kind === 'endQueueTimers') return { ...command, timers: thin(command.timers) };
  if (command.kind === 'reclaimRanges')
    return { ...command, steps: command.steps.map((step) => ({ ...step, keys: thin(step.keys) })) };
  // A load and an upload write new keys in order, so they look up only what lies next to their last step.
  return command.kind === 'loadDatabase' || command.kind === 'writeBlob' ? undefined : command;
}

function sampleOfCommit(command: AtomicCommand, state: Executor): Command | undefined {
  const { checks, mutations, enqueues, acknowledgements } = command;
  const messages = (enqueues?.length ?? 0) + (acknowledgements?.length ?? 0);
  const isLarge =
    checks.length + mutations.length + messages > unsampledItemsMax ||
    (mutations.length > 1 && hasUniqueElements(command.database, state));
  if (!isLarge || writesBlindly(command, state)) return undefined;
  return {
    ...command,
    checks: thin(checks),
    mutations: thin(mutations),
    ...(enqueues && { enqueues: thin(enqueues) }),
    ...(acknowledgements && { acknowledgements: thin(acknowledgements) }),
  };
}

/** Separate commits look up their keys only for an index, an expiry, a blob or a limit on size. */
function writesBlindly({ areSeparate, database }: AtomicCommand, state: Executor): boolean {
  const { catalog, indexes, expiries, blobs, usage } = state;
  if (areSeparate !== true || expiries.count + blobs.count > 0 || usage.hasSizeLimits) return false;
  return indexes.set.of(catalog.slots.of(database)).length === 0;
}

/** Under such an index, one mutation looks up a pointer for each element of an array. */
function hasUniqueElements(database: number, { catalog, indexes }: Executor): boolean {
  return indexes.set
    .of(catalog.slots.of(database))
    .some(({ unique, fields }) => unique && fields.some((field) => field.includes('[]')));
}

function thin<Item>(items: readonly Item[]): readonly Item[] {
  return items.filter((_, position) => position % stride === 0);
}
