/** The health of a node, which the probes, `status`, `doctor`, the metrics and the console all report. */
import type { NodeId } from '../base/brand.ts';

export const unreadyCauses = [
  'stopping',
  'removed',
  'diverged',
  'disk stalled',
  'disk full',
  'no leader',
  'no quorum',
  'catching up',
  'detached',
] as const;

export type UnreadyCause = (typeof unreadyCauses)[number];

export const impairments = [
  'cut off',
  'diverged',
  'disk stalled',
  'disk nearly full',
  'catching up',
] as const;

/** Why a voter could not help to commit a client's write now. */
export type Impairment = (typeof impairments)[number];

export const diskStates = ['ok', 'slow', 'nearly full', 'stalled'] as const;

export type DiskHealth = {
  readonly state: (typeof diskStates)[number];
  /** The typical time of a synced write. */
  readonly syncMs: number;
  /** For how long a write has been pending while none has succeeded. */
  readonly stalledMs: number;
  /** The time since a synced write succeeded, or a little more. */
  readonly syncAgeMs: number;
};

/** The voters, as their leader sees them. */
export type QuorumHealth = {
  readonly impaired: readonly { readonly id: NodeId; readonly impairment: Impairment }[];
  /** How many of the others may fail. Negative if they are no quorum. */
  readonly toleratedFailures: number;
};

/** `reason` is for people. */
export type Unready = { readonly cause: UnreadyCause; readonly reason: string };

/** How long the leader may go without hearing from a healthy voter: twice the longest default election timeout. */
export const silentMsMax = 2000;

/** What a voter's own report says against it. */
export function ownImpairment(health: {
  readonly unready: Unready | undefined;
  readonly disk: DiskHealth;
}): Impairment | undefined {
  const { unready, disk } = health;
  if (unready?.cause === 'diverged') return 'diverged';
  if (disk.state === 'stalled' || disk.state === 'nearly full') return `disk ${disk.state}`;
  // A missing leader or quorum is no fault of this voter.
  return unready?.cause === 'catching up' ? 'catching up' : undefined;
}
