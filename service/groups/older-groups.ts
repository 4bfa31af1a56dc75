/** What only a cluster with groups of an older release needs. Each function names the last such release. */
import { GroupConflictError } from '../../api/index.ts';
import { featureVersions } from '../../api/model/index.ts';
import {
  claimBeforeSwap,
  fromStoredRecords,
  placeBlobs,
  type groupWire as wire,
} from '../../storage/index.ts';
import type { GroupContext } from './context.ts';

/** Returns the callee's cluster version, if the response shows it. Needed up to 0.4.0, which shows it only in some. */
export function versionShownBy(response: wire.GroupResponse): number | undefined {
  const { clusterVersion, report, description, pulled } = response;
  if (clusterVersion !== undefined) return clusterVersion;
  if (report !== undefined) return report.clusterVersion ?? featureVersions.groups;
  const shown = description ?? pulled;
  return shown && (shown.hasHistories ? featureVersions.groupHistories : featureVersions.groups);
}

/** Before cluster version 4, apply would leave out a blob whose id is taken. Needed up to 0.3.0. */
export function requirePlaceForBlobs(context: GroupContext, step: wire.MoveStep): void {
  const { machine } = context.deps;
  if (step.action !== 'copy' || machine.clusterVersion >= featureVersions.checkedIds) return;
  context.validate({ step });
  const slot = machine.catalog.slots.of(step.database);
  const placed = placeBlobs(slot, fromStoredRecords(step.copy.records), (key) =>
    machine.findStored(key),
  );
  if (placed?.hasAliases !== false)
    throw new GroupConflictError(
      `the ids of blobs collide, so group ${context.own.name} needs cluster version ${featureVersions.checkedIds}; finish its upgrade`,
    );
}

/** Below cluster version 5, a swap's claim is a separate entry. Needed up to 0.4.0. */
export function separateClaimOf(
  { deps }: GroupContext,
  swap: wire.SwapData,
): wire.IMoveStep | undefined {
  const { catalog, clusterVersion } = deps.machine;
  return clusterVersion < featureVersions.placedLoads ? claimBeforeSwap(swap, catalog) : undefined;
}

/** Keeps a database from a group whose nodes would refuse the tokens of its users. Needed up to 0.5.0. */
export function requireKeySupport(
  context: GroupContext,
  database: number,
  target: { readonly number: number; readonly version: number },
): void {
  const { catalog } = context.deps.machine;
  const issuers = catalog.issuersOf(database);
  const needs = [
    ['claim rules', featureVersions.claimRules, issuers.some(({ rules }) => rules)],
    ['issuers', featureVersions.issuers, issuers.length > 0],
    ['signing keys', featureVersions.signingKeys, catalog.signingKeysOf(database).length > 0],
  ] as const;
  for (const [what, needed, isUsed] of needs)
    if (isUsed && target.version < needed)
      throw lacksSupport(what, needed, context.nameOfGroup(target.number));
}

export function lacksSupport(what: string, needed: number, group: string): GroupConflictError {
  return new GroupConflictError(
    `the ${what} of the database need cluster version ${needed} in group ${group}; finish its upgrade`,
  );
}
