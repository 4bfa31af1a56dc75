/**
 * Runs a command on a fork of the state, only for the lookups that it makes (K-9). The code is that of apply, so no
 * command declares its keys.
 */
import { asWallMs, type WallMs } from '../../../base/brand.ts';
import type { Entry } from '../../../raft/index.ts';
import { ownerPrefix } from '../blobs/blob-record.ts';
import { executeCommand } from '../commands/table.ts';
import { joinWrites, noWrites, type FindRecord } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { ChangedKeys } from '../groups/changed-keys.ts';
import { EncodedWrites } from '../memtable/encoded-writes.ts';
import { ValueChecksums } from '../memtable/value-checksums.ts';
import type { Command } from '../model/command.ts';
import { sessionsPrefix, type KeyText } from '../model/keyspace.ts';
import type { CutRecord } from '../usage/record-size.ts';
import { oldVersions } from '../model/old-versions.ts';

/** How much of a record a lookup needs; see `get`, `getHead` and `getCut` of `CheckedEngine`. */
export type Form = 'whole' | 'head' | 'cut';

export type LookUp = (key: KeyText, form: Form) => CutRecord | undefined;

export type RehearsedState = {
  readonly executor: Executor;
  readonly applied: { readonly now: WallMs };
  readonly hasFormat5: boolean;
  readonly changedKeys: ReadonlySet<ChangedKeys>;
};

/** A scratch buffer, which no rehearsal keeps. */
const writes = new EncodedWrites();

/** Changes nothing, and never throws. `lookUp` may return undefined for a record that it does not have yet. */
export function rehearse(
  entry: Entry,
  command: Command,
  state: RehearsedState,
  lookUp: LookUp,
): void {
  const { index, term, stampedAt } = entry;
  const now = asWallMs(Math.max(stampedAt, state.applied.now));
  const find: FindRecord = (key) => lookUp(key, 'whole')?.record;
  const findHead: FindRecord = (key) => lookUp(key, 'head')?.record;
  const fork = state.executor.fork({ find, findHead, findUncached: find }, writes);
  const hasStubs = fork.version.current >= oldVersions.valueStubs;
  writes.clear(state.hasFormat5, hasStubs ? new ValueChecksums(entry) : undefined);
  try {
    const effects = executeCommand(command, { index, term, now }, fork);
    // During a move, only its record says whose a removed session was.
    if (state.changedKeys.size > 0)
      for (const key of effects.writes.keys()) if (key.startsWith(sessionsPrefix)) find(key);
    // The filter of blobs' owners asks whether a record existed, also if a move writes the record without a lookup.
    for (const key of joinWrites(effects.writes, effects.unreported).keys())
      if (key.startsWith(ownerPrefix)) find(key);
    if (!fork.usage.hasSizeLimits) return;
    for (const [key, record] of effects.writes) writes.add(key, record);
    for (const [key, record] of effects.unreported ?? noWrites) writes.add(key, record);
    fork.usage.track(writes, index, (key) => lookUp(key, 'cut'), fork.version.current);
  } catch {
    // A record that seems absent may break any rule. Apply meets a real failure again, and reports it.
  } finally {
    writes.clear();
  }
}
