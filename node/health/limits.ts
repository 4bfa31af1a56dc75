/** The times by which health is decided. docs/reference/thresholds.md lists them for users. */
import { silentMsMax } from '../../api/index.ts';

export type HealthLimits = {
  /** A disk, or a leader's commit index, is stalled after this long without progress. */
  readonly stallMs: number;
  /** A disk that is stalled for this long is not expected to recover by itself. */
  readonly hungMs: number;
  /** A node that lags by more falls behind, and has caught up again at `caughtUpMs`. The gap keeps it from flapping. */
  readonly behindMs: number;
  readonly caughtUpMs: number;
  /** Replaces `behindMs` while no leader is known. Strong reads wait out an ordinary election. */
  readonly leaderlessMs: number;
  readonly silentMs: number;
};

/** Takes the leader's election timeout, which sets the pace of heartbeats. */
export function healthLimitsOf(electionTimeoutMs: number, isReplica: boolean): HealthLimits {
  // A log write that begins a segment takes several syncs, each of which may take two election timeouts.
  const stallMs = Math.max(5000, 10 * electionTimeoutMs);
  const replicaMs = 20 * electionTimeoutMs;
  // A distant replica lags by a round trip, however short the voters' election timeout is.
  const replicaCaughtUpMs = Math.min(replicaMs / 2, Math.max(1000, 2 * electionTimeoutMs));
  return {
    stallMs,
    hungMs: Math.max(60_000, 3 * stallMs),
    behindMs: isReplica ? replicaMs : stallMs,
    caughtUpMs: isReplica ? replicaCaughtUpMs : stallMs / 2,
    leaderlessMs: isReplica ? replicaMs : Math.max(1000, 3 * electionTimeoutMs),
    silentMs: Math.max(silentMsMax, electionTimeoutMs),
  };
}
