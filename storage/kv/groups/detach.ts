/** A restored or recovered group has lost part of its log, so the others must not trust it until an operator says so. */
import * as wire from '../../../protos/gen/groups.ts';
import type { Engine, EngineWrite } from '../../engine/engine.ts';
import { decodeAssignment, encodeAssignment } from '../catalog/catalog-record.ts';
import { metaIdentityKey, metaIdsKey, slotsPrefix } from '../model/keyspace.ts';
import { forEachRecord } from '../read/engine-scan.ts';
import { decodeMessage, encodeMessage } from './group-records.ts';

/** More ids, and more entries, than the lost part of the log has. */
const lostIdsMax = 2 ** 28;
export const lostEntriesMax = 2 ** 32;

/** Returns the writes that remove every offset of versionstamps. The log index must then jump by more than the highest. */
export async function removeOffsets(
  engine: Engine,
): Promise<{ readonly highest: number; readonly writes: readonly EngineWrite[] }> {
  const writes: EngineWrite[] = [];
  let highest = 0;
  await forEachRecord(engine, slotsPrefix, (key, record) => {
    const [, { slot, since, offset = 0 }] = decodeAssignment(key, record);
    highest = Math.max(highest, offset);
    if (offset > 0) writes.push({ kind: 'put', key, value: encodeAssignment({ slot, since }) });
  });
  return { highest, writes };
}

/** Returns the writes for a state that goes on from the log index `index`. */
export function detachGroup(engine: Engine, index: number): readonly EngineWrite[] {
  const stored = engine.get(metaIdentityKey);
  if (stored === undefined) return [];
  const identity = {
    ...decodeMessage(wire.GroupIdentity, stored),
    isDetached: true,
    wasDetached: true,
    fence: undefined,
  };
  // The index depends on the time, so two restores of one backup count from different ids.
  const ids = Number(engine.get(metaIdsKey) ?? 0) + lostIdsMax + (index % lostIdsMax);
  return [
    { kind: 'put', key: metaIdentityKey, value: encodeMessage(wire.GroupIdentity, identity) },
    { kind: 'put', key: metaIdsKey, value: String(ids) },
  ];
}
