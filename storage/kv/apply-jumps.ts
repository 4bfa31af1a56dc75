/** Applies the jumps of versionstamps (N-10); jumps.ts has their sizes. */
import { importedIndexMax } from '../../api/model/index.ts';
import { joinWrites, noWrites, type Writes } from './effects.ts';
import type { Executor } from './executor.ts';
import { catchUp, floorAbove, floorOfClock, jump, lostEntriesMax, noJumps } from './jumps.ts';
import type { AtomicCommand, ClockReading } from './model/command.ts';
import type { ApplyPosition } from './session/sessions.ts';
import { oldVersions } from './model/old-versions.ts';

type State = Pick<Executor, 'catalog' | 'version'>;

/** Imports that follow each other this closely share a jump. */
const sharedJumpMs = 1000;

export function hasJumps({ version }: State): boolean {
  return version.current >= oldVersions.versionstampJumps;
}

/** A group's first jump counts the time from `sinceMs`, which must not depend on when a copy is put back. */
export function jumpForTerm(
  reading: ClockReading | undefined,
  {
    index,
    now,
    sinceMs,
  }: { readonly index: number; readonly now: number; readonly sinceMs: number },
  state: State,
): Writes {
  if (reading === undefined || !hasJumps(state)) return noWrites;
  const { catalog } = state;
  const jumps = jump(catalog.slots.jumps ?? noJumps(index, sinceMs), index, reading);
  const skewMs = Math.floor(now) - reading.clockMs;
  return catalog.putJumps(skewMs > 0 ? { ...jumps, skewMs } : jumps);
}

/** Call it before a database is raised to a floor. The floor covers the time until now, which the next term would add again. */
export function catchUpGroup({ index, now }: ApplyPosition, { catalog }: State): Writes {
  const jumps = catalog.slots.jumps && catchUp(catalog.slots.jumps, index, now);
  return jumps === undefined ? noWrites : catalog.putJumps(jumps);
}

/** Like `floorAbove`. Log time stalls after a wrong clock, so the group's offset keeps two histories apart. */
export function floorAt(
  { now }: { readonly now: number },
  known: number,
  { catalog }: State,
): number {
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
  const caughtUp = catchUpGroup(at, state);
  const stamp = at.index + catalog.slots.offsetOf(database);
  if (stamp > Math.max(known, lostEntriesMax, floorOfClock(at.now - sharedJumpMs))) return caughtUp;
  const floor = floorAt(at, Math.max(known, stamp), state);
  const raised = catalog.slots.raised(database, at.index, floor);
  return joinWrites(caughtUp, catalog.assign(new Map([[database, raised]])));
}
