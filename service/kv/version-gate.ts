/**
 * Keeps a command out of the log until the cluster version allows it (N-6): a member with an older build could not
 * apply it. The node that receives a write decides, by its applied state. An applied version is committed, so whichever
 * node leads appends the command after it.
 */
import { asLogIndex, asMonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { NoLeaderError, UpgradeRequiredError, upgradeWaitMs } from '../../api/index.ts';
import { featureVersions, firstClusterVersion } from '../../api/model/index.ts';
import type { Gateway, KvReads, TimeLimits } from '../ports/gateway.ts';

type VersionGateDeps = {
  readonly gateway: Pick<Gateway, 'readBarrier' | 'whenApplied'> & {
    readonly state: Pick<KvReads, 'appliedIndex' | 'clusterVersion'>;
  };
  readonly clock: Clock;
};

/**
 * How long a write waits for its version. The rate limiter has a fallback for bounds, and must not stall during an upgrade.
 * So from that version on, a write waits only where the rise is imminent: in a new cluster, or on a node that has just started.
 */
export function versionWaitMs(needed: number, current: number, uptimeMs: number): number {
  const waitsInFull = needed < featureVersions.boundedIncrement || current === firstClusterVersion;
  return waitsInFull ? upgradeWaitMs : upgradeWaitMs - uptimeMs;
}

/** Resolves once this node has applied the version. Rejects with a `KvorumError`. */
export async function awaitClusterVersion(
  needed: number,
  times: TimeLimits,
  { gateway, clock }: VersionGateDeps,
  waitMs = upgradeWaitMs,
): Promise<void> {
  const { state } = gateway;
  const beganAt = clock.monotonic();
  // This node may only be behind.
  await gateway.readBarrier(times);
  const caughtUpAt = clock.monotonic();
  const deadline = asMonotonicMs(Math.min(times.deadline, caughtUpAt + waitMs));
  while (state.clusterVersion < needed) {
    if (clock.monotonic() >= deadline) {
      // If an election used up most of the time, the new leader had no chance to raise the version.
      const wasCutShort = caughtUpAt - beganAt > times.deadline - caughtUpAt;
      throw wasCutShort
        ? new NoLeaderError()
        : new UpgradeRequiredError(needed, state.clusterVersion);
    }
    await gateway.whenApplied(asLogIndex(state.appliedIndex + 1), { deadline });
  }
}
