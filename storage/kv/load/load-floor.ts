/**
 * A load's first step may have a floor: the index that the database's versionstamps must exceed, because its data comes
 * from another log (Z-6). It travels as the slot record of database 0.
 */
import { firstSlotOf } from '../catalog/slots.ts';
import type { LoadCommand } from '../../../api/model/index.ts';
import { catchUpGroup, floorAt, hasJumps } from '../apply-jumps.ts';
import type { StagedDatabase } from '../catalog/catalog-record.ts';
import { joinWrites, noWrites, type Writes } from '../effects.ts';
import { slotKey } from '../model/keyspace.ts';
import { decodeChunk, type SnapshotRecord } from '../snapshot/snapshot-format.ts';
import type { Executor } from '../executor.ts';
import type { ApplyPosition } from '../session/sessions.ts';

const floorKey = slotKey(0);

export function toFloor(index: number): SnapshotRecord {
  return [floorKey, String(index)];
}

export function isFloor([key]: SnapshotRecord): boolean {
  return key === floorKey;
}

export function hasFloor({ step, action }: LoadCommand): boolean {
  if (step > 1 || action.kind !== 'records') return false;
  const chunk = decodeChunk(action.chunk);
  return typeof chunk !== 'string' && chunk.kind === 'records' && chunk.records.some(isFloor);
}

export function loadFloor(
  records: readonly SnapshotRecord[],
  { number, load }: StagedDatabase,
  at: ApplyPosition,
  state: Executor,
): Writes {
  const { catalog } = state;
  const given = Number(records.find(isFloor)?.[1] ?? 0);
  if (given === 0) return noWrites;
  const { groupOffset } = catalog.slots;
  const caughtUp = catchUpGroup(at, state);
  const floor = hasJumps(state) ? floorAt(at, given, state) : given;
  const lead = floor - catalog.slots.stampAt(undefined, load.beganAt);
  if (lead <= 0) return caughtUp;
  // The loaded entries get the stamp of the load's beginning, which precedes the group's jump.
  const offset = Math.max(1, lead - (catalog.slots.groupOffset - groupOffset));
  const steps = [
    { index: 0, offset: lead },
    { index: at.index, offset },
  ];
  const assignment = {
    slot: firstSlotOf(number),
    since: load.beganAt,
    offset,
    ...(offset < lead && { steps }),
  };
  return joinWrites(caughtUp, catalog.assign(new Map([[number, assignment]])));
}
