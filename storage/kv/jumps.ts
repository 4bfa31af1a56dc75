/**
 * How far versionstamps and ids jump, so that none repeats after history was lost (N-10). A *stamp* is the index in a
 * versionstamp: a log index plus the offsets of catalog/slots.ts. Every number here is part of the log format (N-6).
 *
 * A node cannot know that it runs on an old copy, so every term jumps: by 1,024 for each millisecond since the last jump,
 * which is more than a log can have grown. That time is counted modulo a *lap*. So a wrong clock costs at most a lap, and
 * of two starts from one copy the later jumps further, even if the copy's clock was years ahead.
 */
import { importedIndexMax } from '../../api/model/index.ts';
import { isCount } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { CorruptionError } from '../errors.ts';
import type { ClockReading } from './model/command.ts';
import type { RecordText } from './model/record.ts';

const stampsPerMs = 1024;
/** About two years. A lap halves whenever the jumps have used another 1/32 of the range, so they never use it up. */
const lapMsMax = 2 ** 36;
const offsetPerHalving = 2 ** 48;
/** The share of a lap that a random jump may have. */
const randomShare = 2 ** -10;
/** Separates two starts in the same millisecond, and is too short to reorder two restarts. */
const jitterMax = 16 * stampsPerMs;
/** A clock before 2001 was never set, and may read the same at every boot. */
const plausibleMsMin = 10 ** 12;
/** More than the entries of a backup, so that a point in a backup is never both a log index and a stamp. */
const firstJumpMin = 2 ** 40;
/** More entries than the lost part of a log has. */
export const lostEntriesMax = 2 ** 32;
const spreadMax = 2 ** 36;
/** Bounds how many of the remembered jumps a series of imports or moves uses. */
const catchUpMsMin = 3_600_000;
/** More than a database gains on the clock in one group: by the group's first jump, and by a few floors. */
const leadMsPerRevision = (2 * firstJumpMin) / stampsPerMs;
const leadRevisionsMax = 128;

/** A change feed can resume across this many terms, and across this many imports into its database. */
export const termJumpsMax = 256;
export const importJumpsMax = 16;

/** An offset from the entry at `index` on. What precedes the first step of a list is forgotten. */
export type Step = { readonly index: number; readonly offset: number };

/** A group's jumps. `anchor` is the stamp that stands for `clockMs`, the reading at the last jump. */
export type Jumps = {
  readonly clockMs: number;
  /** How far log time was ahead of that reading, if it was. */
  readonly skewMs?: number;
  readonly anchor: number;
  readonly steps: readonly Step[];
};

export function readClock(clock: Pick<Clock, 'wall'>, random: Random | undefined): ClockReading {
  return {
    clockMs: Math.max(0, Math.floor(clock.wall())),
    random: Math.floor((random?.next() ?? 0) * 2 ** 32),
  };
}

/** Returns the state of a log that has not jumped, and was at `index` at that time. */
export function noJumps(index: number, clockMs: number): Jumps {
  return {
    clockMs: Math.floor(clockMs),
    anchor: index + firstJumpMin,
    steps: [{ index: 0, offset: 0 }],
  };
}

/** Returns the state after the entry at `index` has jumped. */
export function jump(before: Jumps, index: number, { clockMs, random }: ClockReading): Jumps {
  const offset = offsetAt(before.steps, index);
  const stamp = index + offset;
  const lapMs = Math.max(1, lapMsMax / 2 ** Math.floor(offset / offsetPerHalving));
  const aheadMs = (((clockMs - before.clockMs) % lapMs) + lapMs) % lapMs;
  // A clock that is a little behind the last leader's must not cost a lap.
  const elapsedMs = aheadMs > lapMs * (1 - randomShare) ? 0 : aheadMs;
  const due = before.anchor + elapsedMs * stampsPerMs;
  const isTrusted = clockMs >= plausibleMsMin && elapsedMs > 0 && due + jitterMax > stamp;
  const share = random / 2 ** 32;
  const anchor = isTrusted
    ? due
    : Math.max(due, stamp) + Math.floor(share * randomShare * lapMs * stampsPerMs);
  const next = Math.max(anchor + Math.floor(share * jitterMax), stamp + 1);
  const steps = [...before.steps.slice(-termJumpsMax), { index, offset: next - index }];
  return { clockMs, anchor, steps };
}

/**
 * Returns the state after a jump within a term, or undefined if too little time has passed. It counts only what log time
 * has advanced since the last jump, because a log time that stalls is the same in every start of a copy.
 */
export function catchUp(before: Jumps, index: number, now: number): Jumps | undefined {
  const clockMs = Math.floor(now) - (before.skewMs ?? 0);
  if (clockMs - before.clockMs < catchUpMsMin) return undefined;
  return { ...before, ...jump(before, index, { clockMs, random: 0 }) };
}

/** Returns how far ahead of the clock a forced move assumes the stamps of the lost owner to be. The location's revision counts the moves. */
export function leadMsAt(revision: number): number {
  return Math.min(revision, leadRevisionsMax) * leadMsPerRevision;
}

/**
 * Returns the first stamp for data that comes from another log, in which `known` is the highest stamp known. That log may
 * have gone on, and the same data may have arrived before, so the result depends on the time even if `known` is ahead.
 */
export function floorAbove(known: number, clockMs: number): number {
  const spread = (Math.floor(clockMs) * stampsPerMs) % spreadMax;
  return Math.max(known + lostEntriesMax + spread, floorOfClock(clockMs));
}

/** Ignores a clock that is so far ahead that it would use up the range. */
export function floorOfClock(clockMs: number): number {
  const floor = Math.floor(clockMs) * stampsPerMs;
  return floor <= importedIndexMax ? floor : 0;
}

export function offsetAt(steps: readonly Step[], index: number): number {
  return (steps.findLast((step) => step.index <= index) ?? steps[0])?.offset ?? 0;
}

export function encodeStep({ index, offset }: Step): string {
  return `${index}+${offset}`;
}

export function decodeStep(text: string): Step {
  const [, index, offset] = /^(\d+)\+(\d+)$/.exec(text) ?? [];
  return { index: decodeNumber(index), offset: decodeNumber(offset) };
}

export function encodeJumps({ clockMs, skewMs, anchor, steps }: Jumps): RecordText {
  const time = skewMs === undefined ? clockMs : `${clockMs}+${skewMs}`;
  return [time, anchor, ...steps.map(encodeStep)].join(' ');
}

/** Throws `CorruptionError`. */
export function decodeJumps(text: RecordText): Jumps {
  const [time = '', anchor, ...steps] = text.split(' ');
  const [, clockMs, skewMs] = /^(\d+)(?:\+(\d+))?$/.exec(time) ?? [];
  return {
    clockMs: decodeNumber(clockMs),
    ...(skewMs !== undefined && { skewMs: decodeNumber(skewMs) }),
    anchor: decodeNumber(anchor),
    steps: steps.map(decodeStep),
  };
}

function decodeNumber(text = ''): number {
  if (/^\d+$/.test(text) && isCount(Number(text))) return Number(text);
  throw new CorruptionError('a stored jump of versionstamps is malformed');
}
