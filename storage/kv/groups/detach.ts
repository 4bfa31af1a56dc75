/** A restored or recovered group has lost part of its log, so the others must not trust it until an operator says so. */
import * as wire from '../../../protos/gen/groups.ts';
import type { Engine, EngineWrite } from '../../engine/engine.ts';
import { metaIdentityKey, metaIdsKey } from '../model/keyspace.ts';
import { decodeMessage, encodeMessage } from '../directory/group-records.ts';

/** More ids than the lost part of the log has. */
const lostIdsMax = 2 ** 28;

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
