/** Applies the jumps of versionstamps (N-10); jumps.ts has their sizes. */
import { featureVersions, importedIndexMax } from '../../api/model/index.ts';
import { noWrites, type Writes } from './effects.ts';
import type { Executor } from './executor.ts';
import { floorAbove, floorOfClock, jump, lostEntriesMax, noJumps } from './jumps.ts';
import type { AtomicCommand, ClockReading } from './model/command.ts';
import type { ApplyPosition } from './session/sessions.ts';

type State = Pick<Executor, 'catalog' | 'version'>;

/** Imports that follow each other this closely share a jump. */
const sharedJumpMs = 1000;

export function hasJumps({ version }: State): boolean {
  return version.current >= featureVersions.versionstampJumps;
}

/** A group's first jump counts the time from `sinceMs`, which must not depend on when a copy is put back. */
export function jumpForTerm(
  reading: ClockReading | undefined,
  { index, sinceMs }: { readonly index: number; readonly sinceMs: number },
  state: State,
): Writes {
  if (reading === undefined || !hasJumps(state)) return noWrites;
  const { catalog } = state;
  return catalog.putJumps(jump(catalog.slots.jumps ?? noJumps(index, sinceMs), index, reading));
}

/** Like `floorAbove`. Log time stalls after a wrong clock, so the group's offset keeps two histories apart. */
export function floorAt({ now }: ApplyPosition, known: number, { catalog }: State): number {
  return floorAbove(known, now) + (catalog.slots.groupOffset % lostEntriesMax);
}

export function jumpForImport(
  { database, importedIndex = 0 }: AtomicCommand,
  at: ApplyPosition,
  state: State,
): Writes {
  const { catalog } = state;
  if (!hasJumps(state) || !catalog.isLive(database)) return noWrites;
  const known = Math.min(importedIndex, importedIndexMax);
  const stamp = at.index + catalog.slots.offsetOf(database);
  if (stamp > Math.max(known, lostEntriesMax, floorOfClock(at.now - sharedJumpMs))) return noWrites;
  const floor = floorAt(at, Math.max(known, stamp), state);
  return catalog.assign(new Map([[database, catalog.slots.raised(database, at.index, floor)]]));
}
