/** The limits of relayed calls, beyond those of the port at which they arrive. */
import { limits } from '../../api/index.ts';

/** The cost of the frames that one stream has sent and its peer has not received. */
export const windowBytes = 512 * 1024;
/** Added to a frame's size, so that the window also bounds the work of one turn of the event loop. */
export const frameCostBytes = 512;
/** Longer data is sent in parts, between which other databases are served. */
export const partBytes = 64 * 1024;
/** The groups that a call asks before it pauses and begins again. */
export const hopsMax = 8;
/** The pause between attempts doubles from the first to the second. A change of the directory ends it. */
export const pauseMsMin = 5;
export const pauseMsMax = 100;
/** Calls whose group is down, or that have waited long for a move. Each counts once more per `stalledUnitBytes`. */
export const stalledMax = 2048;
export const stalledUnitBytes = 8 * 1024;
/** How long others are preferred to a node that has failed. */
export const avoidedMs = 5000;
export const redialMs = 250;
/** How long a call waits for a new connection, rather than use a node that is not ready. */
export const dialWaitMs = 500;
/** A stream that has no calls is closed after one to two times this. Slow readers are reported as often, before they stall. */
export const idleMs = (2 * limits.listStallMs) / 3;
/** How long after its deadline the entry still waits for the first response of a read, which may be large. */
export const readGraceMs = 5000;
/** The commits of one session, counted from the oldest in flight. The owner keeps no more results. */
export const sessionWritesMax = 64;
/** The sessions of one database on one connection. They hold more commits than a node accepts. */
export const sessionsMax = 256;
/** A session takes no new commit after this long without a result. */
export const sessionIdleMs = 60_000;
/** A session outlives the deadline of its last commit, with as much again for the clock of another leader. */
export const sessionTtlMs = sessionIdleMs + 2 * limits.deadlineMsMax;
