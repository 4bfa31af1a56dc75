/**
 * A load's first step may have a floor: the index that the database's versionstamps must exceed, because its data comes
 * from another log (Z-6). It travels as the slot record of database 0.
 */
import { floorAt, hasJumps } from '../apply-jumps.ts';
import type { StagedDatabase } from '../catalog/catalog-record.ts';
import { noWrites, type Writes } from '../effects.ts';
import { slotKey } from '../model/keyspace.ts';
import type { SnapshotRecord } from '../snapshot/snapshot-format.ts';
import type { Executor } from '../executor.ts';
import type { ApplyPosition } from '../session/sessions.ts';

const floorKey = slotKey(0);

export function toFloor(index: number): SnapshotRecord {
  return [floorKey, String(index)];
}

export function isFloor([key]: SnapshotRecord): boolean {
  return key === floorKey;
}

export function loadFloor(
  records: readonly SnapshotRecord[],
  { number, load }: StagedDatabase,
  at: ApplyPosition,
  state: Executor,
): Writes {
  const { catalog } = state;
  const given = Number(records.find(isFloor)?.[1] ?? 0);
  const floor = given > 0 && hasJumps(state) ? floorAt(at, given, state) : given;
  const offset = floor - catalog.slots.stampAt(undefined, load.beganAt);
  return offset > 0
    ? catalog.assign(new Map([[number, { slot: number, since: load.beganAt, offset }]]))
    : noWrites;
}
