/** What a node of a chaos run lives under, as the run tells it: an order of plain numbers, sent whole whenever it changes. */

export type Conditions = {
  /** Every write to disk and every sync takes so much longer, in ms. */
  readonly diskDelayMs: number;
  /** What writes and syncs fail with: a disk that is full, or broken. `torn`: the power fails in the middle of the next write to the log. */
  readonly diskError: 'ENOSPC' | 'EIO' | 'torn' | undefined;
  /** How far the wall clock is off, in ms. */
  readonly wallOffsetMs: number;
  /** Seconds on the monotonic clock per second. */
  readonly clockRate: number;
};

export const calm: Conditions = {
  diskDelayMs: 0,
  diskError: undefined,
  wallOffsetMs: 0,
  clockRate: 1,
};

/** Sent in the place of conditions: the node is to end at once, and its disk to forget what was not synced. */
export const powerOff = 'power off';

/** What the harness in a node is started with, in the environment. */
export const setupVariable = 'KVORUM_CHAOS_SETUP';

export type HarnessSetup = {
  /** Ports of this machine that are dialled instead of others, so that every connection goes through a link. */
  readonly detours: Readonly<Record<number, number>>;
  readonly conditions: Conditions;
};

/** What the harness tells, once a second. */
export type Pulse = {
  readonly memoryMiB: number;
  /** The longest that the event loop was late since the last pulse, in ms. */
  readonly eventLoopDelayMs: number;
};
