/** All faults by name. To add one, write a `Fault` and list it here. */
import { chooseFaults } from '../../sim/index.ts';
import * as damage from './damage-faults.ts';
import type { Fault } from './fault.ts';
import * as gray from './gray-faults.ts';
import * as holder from './holder-faults.ts';
import * as machine from './machine-faults.ts';
import { hitMove } from './move-faults.ts';
import * as network from './network-faults.ts';
import * as operator from './operator-faults.ts';
import * as processes from './process-faults.ts';
import * as region from './region-faults.ts';
import { crashInSnapshot } from './snapshot-fault.ts';

type CatalogEntry = {
  readonly fault: Fault;
  /** Only degrades the cluster, so it runs concurrently with other faults. */
  readonly isBackground?: boolean;
  /** No background fault runs at the same time. */
  readonly isExclusive?: boolean;
  /** Outlasts the limits on outages and false health reports, so that a cluster which only waits for its end fails. */
  readonly isLong?: boolean;
  /** Ends early only if the cluster fails to heal by itself, so one early end fails the run. */
  readonly mustComplete?: boolean;
};

/** A gray fault heals by resetting all conditions of its nodes or links, so it must run alone. */
const grayTraits = { isExclusive: true, isLong: true };
const healingTraits = { isExclusive: true, mustComplete: true };

const networkCatalog = {
  isolation: { fault: network.isolateLeader },
  partition: { fault: network.partition },
  'one-way': { fault: network.oneWayPartition },
  bridge: { fault: network.bridge },
  flapping: { fault: network.flappingLink },
  'lost-clients': { fault: network.isolateFromClients },
  delay: { fault: network.delay, isBackground: true },
  loss: { fault: network.loss, isBackground: true },
} satisfies Record<string, CatalogEntry>;

/** These need a run with regions. */
const regionCatalog = {
  'region-loss': { fault: region.loseRegion },
  'region-partition': { fault: region.isolateRegion },
  'read-leases': { fault: region.toggleReadLeases },
  replica: { fault: region.replaceReplica },
  'holder-pause': { fault: holder.pauseHolder },
  'holder-partition': { fault: holder.partitionHolder },
  'holder-slow': { fault: holder.slowHolder },
  'holder-drift': { fault: holder.driftHolder },
  'holder-transfer': { fault: holder.transferPastHolder },
  'holder-voters': { fault: holder.changeVotersPastHolder },
} satisfies Record<string, CatalogEntry>;

/** These need a run with groups. */
const moveCatalog = {
  'move-waiting': { fault: hitMove('waiting'), ...healingTraits },
  'move-copying': { fault: hitMove('copying'), ...healingTraits },
  'move-verifying': { fault: hitMove('verifying'), ...healingTraits },
  'move-switching': { fault: hitMove('switching'), ...healingTraits },
  'move-arrived': { fault: hitMove('arrived'), ...healingTraits },
} satisfies Record<string, CatalogEntry>;

export const catalog = {
  ...networkCatalog,
  kill: { fault: processes.killLeader, isExclusive: true },
  'kill-all': { fault: processes.killAll },
  'short-pause': { fault: processes.pauseBriefly },
  pause: { fault: processes.pauseLeader },
  restart: { fault: processes.restart },
  'rolling-restart': { fault: processes.rollingRestart },
  'slow-disk': { fault: machine.slowDisk, isBackground: true },
  'full-disk': { fault: machine.fullDisk },
  'failing-sync': { fault: machine.failingSync },
  'torn-log': { fault: machine.tornLog },
  'power-cut': { fault: machine.powerCut },
  'clock-jump': { fault: machine.clockJump, isBackground: true },
  'clock-drift': { fault: machine.clockDrift, isBackground: true },
  transfer: { fault: operator.transferLeadership },
  voters: { fault: operator.changeVoters },
  'lost-disk': { fault: operator.replaceNode },
  'wiped-disk': { fault: operator.wipeDisk, mustComplete: true },
  'damaged-log': { fault: damage.damagedLog, ...healingTraits },
  'damaged-old-logs': { fault: damage.damagedOldLogs, ...healingTraits },
  'damaged-state': { fault: damage.damagedState, ...healingTraits },
  snapshot: { fault: crashInSnapshot, isExclusive: true },
  'slow-sync': { fault: gray.slowSync, ...grayTraits },
  'slow-sync-all': { fault: gray.slowSyncAll, ...grayTraits },
  'hung-disk': { fault: gray.hungDisk, ...grayTraits },
  'hung-disk-all': { fault: gray.hungDiskAll, ...grayTraits },
  'slow-accept': { fault: gray.slowAccept, ...grayTraits },
  'slow-link': { fault: gray.slowLink, ...grayTraits },
  'starved-cpu': { fault: gray.starvedCpu, ...grayTraits },
  ...regionCatalog,
  ...moveCatalog,
} satisfies Record<string, CatalogEntry>;

export type FaultKind = keyof typeof catalog;

const networkKinds = kindsOf(networkCatalog);
const regionKinds = kindsOf(regionCatalog);
const moveKinds = kindsOf(moveCatalog);

/** The kinds that every run can have. */
export const faultKinds = kindsOf(catalog).filter(
  (kind) => !regionKinds.includes(kind) && !moveKinds.includes(kind),
);

/** Parses `--faults`: the syntax of `chooseFaults`, or `network` or `moves` for all such faults. Throws RangeError. */
export function parseFaultKinds(
  text: string,
  { hasRegions = false, hasGroups = false } = {},
): readonly FaultKind[] {
  for (const word of text.split(',')) {
    if (!hasRegions && Object.hasOwn(regionCatalog, word))
      throw new RangeError(`${word} needs --regions`);
    if (!hasGroups && (word === 'moves' || Object.hasOwn(moveCatalog, word)))
      throw new RangeError(`${word} needs --groups`);
  }
  if (text === 'network') return networkKinds;
  if (text === 'moves') return moveKinds;
  return chooseFaults(text, [
    ...faultKinds,
    ...(hasRegions ? regionKinds : []),
    ...(hasGroups ? moveKinds : []),
  ]);
}

export function mustComplete(kind: string): boolean {
  return isFaultKind(kind) && 'mustComplete' in catalog[kind];
}

function kindsOf(entries: Readonly<Record<string, CatalogEntry>>): readonly FaultKind[] {
  return Object.keys(entries).filter(isFaultKind);
}

function isFaultKind(name: string): name is FaultKind {
  return Object.hasOwn(catalog, name);
}
