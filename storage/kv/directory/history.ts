/**
 * A restore or a cold copy sets every counter back. So the directory's counters follow the clock, and two histories of
 * one cluster do not reach the same values (Z-13, Z-14).
 */
import { createHash } from 'node:crypto';
import type * as wire from '../../../protos/gen/groups.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { oldVersions } from '../model/old-versions.ts';

/** These are part of the log format (N-6). A version in a forgotten gap passes for a known version. */
const gapsMax = 64;
const versionsPerMs = 1024;
/** Above the numbers that a cluster has counted before it had groups, and with room to count on after a restore. */
const derivedNumbers = { first: 2 ** 24, end: 2 ** 31 };

type History = Pick<wire.GroupIdentity, 'version' | 'term' | 'gaps'>;

export function hasHistories(clusterVersion: number): boolean {
  return clusterVersion >= oldVersions.groupHistories;
}

/** A group that was put back begins a new term, so the versions that it lost lie in that term's gap. */
export function nextVersion({ version, term, gaps }: History, at: ApplyPosition): History {
  const next = Math.floor(at.now) * versionsPerMs;
  if (term === at.term || next <= version) return { version: version + 1, term: at.term, gaps };
  const gap = { after: version, before: next };
  return { version: next, term: at.term, gaps: [...gaps, gap].slice(-gapsMax) };
}

/** Makes `versions` a part of the history. */
export function withMerged(
  { version, gaps }: Omit<History, 'term'>,
  versions: readonly number[],
): History {
  return {
    version: Math.max(version, ...versions),
    term: undefined,
    gaps: gaps.filter((gap) => !versions.some((each) => isInGap(gap, each))),
  };
}

/** Returns true if the first group wrote `version`. */
export function hasWritten(history: History | undefined, version: number): boolean {
  return version <= (history?.version ?? 0) && forkedAtMs(history, version) === Infinity;
}

/** Returns the log time of the first change that the first group made after it had lost `version`. */
export function forkedAtMs(history: History | undefined, version: number): number {
  return (history?.gaps.find((gap) => isInGap(gap, version))?.before ?? Infinity) / versionsPerMs;
}

function isInGap({ after, before }: wire.VersionGap, version: number): boolean {
  return after < version && version < before;
}

/** Returns a number for a database or a slot. */
export function deriveNumber(seed: string, isTaken: (number: number) => boolean): number {
  const { first, end } = derivedNumbers;
  for (let hash = createHash('sha256').update(seed).digest().readUIntBE(0, 6); ; hash += 1) {
    const number = first + (hash % (end - first));
    if (!isTaken(number)) return number;
  }
}

export function isNewerGroup(group: wire.Group, than: wire.Group | undefined): boolean {
  return (generationOf(group) - generationOf(than) || group.revision - (than?.revision ?? 0)) > 0;
}

export function generationOf(group: wire.Group | undefined): number {
  return group?.generation ?? 0;
}

export function ownedEpochOf({ ownedEpoch, epoch }: wire.Residence): number {
  return ownedEpoch ?? epoch;
}
