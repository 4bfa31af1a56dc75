/** Whether a group is fit to take a database. The command, placement, the balancer and the sender all ask here. */
import { oldestClusterVersion } from '../../../api/model/index.ts';
import { formatBytes, formatSeconds } from '../../../base/format.ts';
import type { groupWire as wire } from '../../../storage/index.ts';

/** A group's log time, less the clock of the node that asked. The round trip leaves a range. */
export type ClockOffset = { readonly minMs: number; readonly maxMs: number };

export type SurveyedGroup = wire.Group & {
  /** Undefined if its leader did not respond, and `problem` says why. */
  readonly report: wire.GroupReport | undefined;
  readonly problem: string;
  readonly clock?: ClockOffset | undefined;
};

/** A move waits while its target has one of these. An operator may accept the other concerns. */
const obstacles = ['down', 'directory', 'clock', 'space'] as const;

export type Concern = {
  readonly kind: (typeof obstacles)[number] | 'room' | 'redundancy' | 'reads' | 'version';
  readonly text: string;
};

/** A new database has no `source`. `region` is empty unless the database must stay there. */
export type Arrival = {
  readonly source?: SurveyedGroup | undefined;
  readonly bytes?: number | undefined;
  readonly region?: string;
};

/** Clients wait for a target that is behind, and entries expire early on a target that is ahead (Z-7). */
const behindMsMax = 250;
const aheadMsMax = 1000;

/** Unasked, a group takes a database only if this share of its disk then stays free. */
const targetFreeShareMin = 0.3;

/** A larger disk needs no more free space than one of this size. */
const countedDiskBytesMax = 50 * 1024 ** 3;

export function findConcerns(target: SurveyedGroup, arrival: Arrival = {}): readonly Concern[] {
  const { name, report, problem } = target;
  const { source, bytes = 0, region = '' } = arrival;
  if (report === undefined) return [{ kind: 'down', text: problem }];
  const shortage = findShortage(report, bytes);
  const found: readonly (readonly [Concern['kind'], string | undefined])[] = [
    ['directory', report.directoryProblem],
    ['clock', findSkew(target, source)],
    ['space', shortage],
    ['room', shortage || hasRoom(target, bytes) ? undefined : 'has little disk space to spare'],
    ['redundancy', source && findWeakness(target, source, region)],
    ['reads', source && findLostReads(target, source, region)],
    [
      'version',
      source && clusterVersionOf(target) < clusterVersionOf(source)
        ? `has a lower cluster version than ${source.name}`
        : undefined,
    ],
  ];
  return found.flatMap(([kind, text]) => (text ? [{ kind, text: `group ${name} ${text}` }] : []));
}

export function findObstacle(target: SurveyedGroup, arrival?: Arrival): Concern | undefined {
  return findConcerns(target, arrival).find(({ kind }) => obstacles.some((each) => each === kind));
}

export function clusterVersionOf({ report }: SurveyedGroup): number {
  return report?.clusterVersion ?? oldestClusterVersion;
}

/** Data takes about twice its size on disk. */
export function hasRoom(
  { report }: SurveyedGroup,
  bytes: number,
  share = targetFreeShareMin,
): boolean {
  if (report?.isDiskTight === true) return false;
  if (report === undefined || report.diskBytes === 0) return true;
  return report.diskFreeBytes - 2 * bytes >= share * countedDiskBytesOf(report);
}

export function countedDiskBytesOf({ diskBytes }: wire.GroupReport): number {
  return Math.min(diskBytes, countedDiskBytesMax);
}

/** A move to the group would delete that copy. */
export function keepsAside({ report }: SurveyedGroup, database: number): boolean {
  return report?.kept.some((copy) => copy.database === database && copy.keptUntilMs > 0) === true;
}

/** A group learns of its moves from the directory. */
export function canSend({ report }: SurveyedGroup): boolean {
  return report !== undefined && !report.directoryProblem;
}

export function isActive({ isJoining, isDraining, isRemoved }: wire.Group): boolean {
  return !isJoining && !isDraining && !isRemoved;
}

function findShortage(
  { isDiskTight, diskBytes, diskFreeBytes }: wire.GroupReport,
  bytes: number,
): string | undefined {
  if (isDiskTight) return 'is short of disk space';
  if (diskBytes === 0 || diskFreeBytes >= bytes) return undefined;
  return `is short of disk space: ${formatBytes(diskFreeBytes)} are free, and the database has ${formatBytes(bytes)}`;
}

type Timed = Pick<SurveyedGroup, 'name' | 'clock'>;

/** Without a source, it compares the target with the clock of this node. */
export function findSkew({ clock }: Pick<Timed, 'clock'>, source?: Timed): string | undefined {
  const other = source === undefined ? { minMs: 0, maxMs: 0 } : source.clock;
  if (clock === undefined || other === undefined) return undefined;
  const whose = source === undefined ? "the asking node's clock" : `that of ${source.name}`;
  const [aheadMs, behindMs] = [clock.minMs - other.maxMs, other.minMs - clock.maxMs];
  if (aheadMs > aheadMsMax) return `has a log clock that is ${roughly(aheadMs)} ahead of ${whose}`;
  if (behindMs > (source === undefined ? aheadMsMax : behindMsMax))
    return `has a log clock that is ${roughly(behindMs)} behind ${whose}`;
  return undefined;
}

/** A problem is logged and shown whenever its text changes. */
function roughly(ms: number): string {
  return formatSeconds(Number(ms.toPrecision(2)));
}

function findWeakness(
  target: SurveyedGroup,
  source: SurveyedGroup,
  region: string,
): string | undefined {
  const [has, had] = [redundancyOf(target), redundancyOf(source)];
  const tolerated = Math.max(0, has.toleratedFailures - has.impairedVoters);
  if (tolerated < had.toleratedFailures)
    return `survives the loss of fewer nodes than ${source.name}: ${tolerated} instead of ${had.toleratedFailures}`;
  // The source's spread may rest on the very nodes that the database must leave.
  if (region !== '' && source.members.some((member) => member.region !== region)) return undefined;
  if (had.survivesRegion && !has.survivesRegion)
    return `does not survive the loss of a region, as ${source.name} does`;
  if (had.survivesZone && !has.survivesZone)
    return `does not survive the loss of a zone, as ${source.name} does`;
  return undefined;
}

function findLostReads(
  target: SurveyedGroup,
  source: SurveyedGroup,
  region: string,
): string | undefined {
  const [has, had] = [redundancyOf(target), redundancyOf(source)];
  const lacking = (of: 'replicaRegions' | 'leaseRegions'): string =>
    had[of].filter((each) => !has[of].includes(each) && (region || each) === each).join(', ');
  const [replicas, leases] = [lacking('replicaRegions'), lacking('leaseRegions')];
  if (replicas !== '') return `lacks the read replicas that ${source.name} has in ${replicas}`;
  if (leases !== '') return `lacks the read leases that ${source.name} has in ${leases}`;
  return undefined;
}

/** Without a report, all members count as voters. */
function redundancyOf({ report, members }: SurveyedGroup): wire.Redundancy {
  return (
    report?.redundancy ?? {
      ...redundancyOfVoters(members),
      impairedVoters: 0,
      replicaRegions: [],
      leaseRegions: [],
    }
  );
}

export function redundancyOfVoters(
  voters: readonly { readonly region?: string; readonly zone?: string }[],
): Pick<wire.Redundancy, 'toleratedFailures' | 'survivesRegion' | 'survivesZone'> {
  const toleratedFailures = Math.max(0, Math.ceil(voters.length / 2) - 1);
  const survivesAny = (places: readonly string[]): boolean =>
    places.every((lost) => places.filter((each) => each === lost).length <= toleratedFailures);
  return {
    toleratedFailures,
    survivesRegion: survivesAny(voters.map(({ region = '' }) => region)),
    survivesZone: survivesAny(voters.map(({ region = '', zone = '' }) => `${region} ${zone}`)),
  };
}
