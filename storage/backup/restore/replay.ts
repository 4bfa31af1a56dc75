/** Builds the state at a point: loads a full backup into an empty engine, then applies the log to it. Streams throughout. */
import { asLogIndex } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/logger.ts';
import { memoryBudgetBytesMin, memorySizes } from '../../../base/memory-budget.ts';
import type { Entry } from '../../../raft/index.ts';
import {
  collectValueGarbage,
  decodeCommand,
  encodeCommand,
  entryChecksum,
  hasState,
  KvStateMachine,
  replayEntries,
  stateMachineDefaults,
  writeState,
} from '../../index.ts';
import type { EngineDirectory, SnapshotRecord } from '../../index.ts';
import {
  formatVersionstamp,
  versionstampAt,
  versionstampWithin,
} from '../../../api/model/index.ts';
import { damaged } from '../errors.ts';
import type { FullHeader, LogHeader } from '../format/header.ts';
import { stampedIndexOf } from './owner.ts';
import type { Goal } from './plan.ts';
import type { RestoreSource } from './source.ts';
import { findStamp } from './stamp-search.ts';
import type { ArchivePosition, PlacedRecords } from '../format/read-archive.ts';
import { encodedBytesOf } from '../format/entries.ts';

/** How much the value log may grow between collections. */
const valueGrowthMax = 1.25;
/** Each batch of the engine is synced, so blocks are joined up to this size. */
const batchBytes = 1024 * 1024;
/** A source reads each entry's changes at once, before any checkpoint can trim them. */
const readChangesBytesMax = 1024 * 1024;

/** A restore may run in the container of a node, so it takes the sizes of the smallest budget. */
export const replaySizes = memorySizes(memoryBudgetBytesMin);

export const replayOptions: typeof stateMachineDefaults = {
  ...stateMachineDefaults,
  checkpointBytesMax: replaySizes.checkpointBytes,
  cacheBytesMax: replaySizes.cacheBytes,
  changeLogBytesMax: 0,
};

/** Lets a later replay of the same full backup to the same goal continue in the same directory. */
export type ReplayJournal = {
  /** The engine has the full backup's records up to here. */
  readonly position: ArchivePosition | undefined;
  /** `position` is absent for the log, in which the engine itself knows its place. */
  onAdvanced(bytes: number, position?: ArchivePosition): Promise<void>;
  /** The state is about to change in a way that no replay can continue. */
  endReplay(): Promise<void>;
};

export type ReplayDeps = {
  /** Must be empty, or as `journal` describes it. The result owns it, and a failure closes it. */
  readonly directory: EngineDirectory;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly journal?: ReplayJournal | undefined;
};

export type RestoredState = {
  /** The caller closes it. */
  readonly machine: KvStateMachine;
  readonly header: FullHeader;
  /** The last commit that the state includes, and its log time. */
  readonly versionstamp: string;
  readonly time: number;
};

/** Resolves only once every archive was read to its end. Rejects with `BackupError` if one is damaged. */
export async function replay(
  source: RestoreSource,
  goal: Goal,
  deps: ReplayDeps,
): Promise<RestoredState> {
  const { directory, clock, signal } = deps;
  let machine: KvStateMachine | undefined;
  try {
    const full = await source.openFull();
    const { header } = full;
    if (hasState(directory.engine)) await full.close();
    else {
      const placed = full.readAfter?.(deps.journal?.position);
      const batches = placed === undefined ? full.batches : journaled(placed, deps);
      await writeState(directory.engine, header, untilAborted(batches, signal));
    }
    if (source.isStepwise === true) await deps.journal?.endReplay();
    // A failed checkpoint is thrown by the next call, so `onFatal` has nothing to do.
    const changeLogBytesMax = source.readsChanges === true ? readChangesBytesMax : 0;
    machine = await KvStateMachine.open(
      { ...replayOptions, changeLogBytesMax },
      {
        directory,
        clock,
        logger: silentLogger,
        onFatal: () => undefined,
      },
    );
    const commits = await applySegments(machine, source, goal, deps);
    await machine.checkpoint();
    const { lastApplied: index, now: time } = machine;
    const last = commits === undefined ? versionstampAt(index) : versionstampWithin(index, commits);
    return { machine, header, versionstamp: formatVersionstamp(last), time };
  } catch (error) {
    await (machine ?? directory).close();
    throw error;
  }
}

/** The caller has written a batch when it asks for the next. */
async function* journaled(
  blocks: AsyncIterable<PlacedRecords>,
  { directory, journal }: ReplayDeps,
): AsyncGenerator<readonly SnapshotRecord[]> {
  const waiting: PlacedRecords['records'][] = [];
  let written = journal?.position?.bytes ?? 0;
  for await (const { records, end } of blocks) {
    waiting.push(records);
    if (end.bytes - written < batchBytes) continue;
    yield waiting.splice(0).flat();
    await directory.syncNames();
    await journal?.onAdvanced(end.bytes - written, end);
    written = end.bytes;
  }
  yield waiting.flat();
  await directory.syncNames();
}

/** If it applied only a part of the last entry, returns the number of commits in that part. */
async function applySegments(
  machine: KvStateMachine,
  source: RestoreSource,
  goal: Goal,
  { directory: { engine }, signal, journal }: ReplayDeps,
): Promise<number | undefined> {
  let commits: number | undefined;
  let isReached = false;
  let previous: Entry | undefined;
  let collectedBytes = engine.valueBytes ?? 0;
  for await (const { name, header, batches } of source.openSegments(machine)) {
    if (!continues(header, machine, previous))
      throw damaged(name, `it does not continue entry ${machine.lastApplied}`);
    for await (const batch of untilAborted(batches, signal)) {
      previous = batch.at(-1);
      const fresh = batch.filter(({ index }) => index > machine.lastApplied);
      const next: Entry | undefined = isReached ? undefined : await applyUpTo(machine, fresh, goal);
      if (next !== undefined && goal.kind === 'versionstamp') {
        isReached = true;
        if (goal.order > 0) {
          await journal?.endReplay();
          commits = applyFirstCommits(machine, next, goal.order);
        }
      }
      await journal?.onAdvanced(fresh.reduce((sum, entry) => sum + encodedBytesOf(entry), 0));
      if (machine.isFull) await machine.whenDrained();
      // Otherwise the state would keep every large value that the log has overwritten.
      if ((engine.valueBytes ?? 0) > valueGrowthMax * collectedBytes) {
        await collectValueGarbage(engine);
        collectedBytes = engine.valueBytes ?? 0;
      }
    }
    const hash = commits === undefined ? machine.hashAt(header.last.index) : undefined;
    if (hash !== undefined && hash !== (header.hash ?? hash))
      throw damaged(name, `its replay gives the state hash ${hash}, not ${header.hash ?? ''}`);
    if (isReached) break;
  }
  return commits;
}

/** Returns the first entry beyond the goal. */
async function applyUpTo(
  machine: KvStateMachine,
  entries: readonly Entry[],
  goal: Goal,
): Promise<Entry | undefined> {
  if (goal.kind !== 'versionstamp' || goal.stampOf === undefined) {
    await replayEntries(
      machine,
      entries.filter((entry) => isWithin(entry, goal)),
    );
    return entries.find((entry) => !isWithin(entry, goal));
  }
  const { catalog } = machine;
  const { database } = goal.stampOf;
  let found: { slots: unknown; version: number; last: number | undefined } | undefined;
  for (const entry of entries) {
    // Any entry may change the owner or the offsets.
    const { slots, version } = catalog;
    if (found?.slots !== slots || found.version !== version)
      found = { slots, version, last: findStamp(machine, goal.index, database) };
    const stamp =
      (database === undefined ? undefined : stampedIndexOf(machine, database)) ??
      machine.lastApplied + slots.groupOffset;
    if (found.last === undefined ? stamp >= goal.index : entry.index > found.last) return entry;
    machine.apply([entry]);
  }
  return undefined;
}

/** `previous` ends the segment before. A segment that overlaps it is checked by its state hashes alone. */
function continues(
  { first, previousCrc, previousHash }: LogHeader,
  machine: KvStateMachine,
  previous: Entry | undefined,
): boolean {
  const index = asLogIndex(Math.max(0, first.index - 1));
  const crc = previous?.index === index ? previous.crc : undefined;
  return (
    index <= machine.lastApplied &&
    agree(crc, previousCrc) &&
    agree(machine.hashAt(index), previousHash)
  );
}

function agree<Value>(a: Value | undefined, b: Value | undefined): boolean {
  return a === undefined || b === undefined || a === b;
}

function isWithin({ index, stampedAt }: Entry, goal: Goal): boolean {
  if (goal.kind === 'time') return stampedAt <= goal.time;
  return goal.kind === 'end' || index <= goal.index;
}

/** Applies up to `order` commits of an entry, but never its last. Returns how many, if any. */
function applyFirstCommits(
  machine: KvStateMachine,
  entry: Entry,
  order: number,
): number | undefined {
  const command = entry.kind === 'normal' ? decodeCommand(entry.command) : undefined;
  if (command?.kind !== 'atomic' || command.areSeparate !== true) return undefined;
  const kept = command.mutations.slice(0, Math.min(order, command.mutations.length - 1));
  // Without the write that an index refused, the others would succeed.
  if (kept.length === 0 || machine.refusesBatch(command, entry)) return undefined;
  // The last commit takes the entry's own versionstamp, so one that does nothing stands in: no key is empty.
  const mutations = [...kept, { kind: 'delete', key: new Uint8Array() } as const];
  const part = { ...entry, command: encodeCommand({ ...command, mutations }) };
  // Apply derives the checksum of a large value from its entry's.
  machine.apply([{ ...part, crc: entryChecksum(part) }]);
  return kept.length;
}

async function* untilAborted<T>(items: AsyncIterable<T>, signal: AbortSignal): AsyncGenerator<T> {
  for await (const item of items) {
    signal.throwIfAborted();
    yield item;
  }
}
