/**
 * Keeps a command out of the log until the cluster version allows it (N-6): a member with an older build could not
 * apply it. The node that receives a write decides, by its applied state. An applied version is committed, so whichever
 * node leads appends the command after it.
 */
import { asLogIndex, asMonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { NoLeaderError, UpgradeRequiredError, upgradeWaitMs } from '../../api/index.ts';
import { oldestClusterVersion } from '../../api/model/index.ts';
import type { Gateway, KvReads, TimeLimits } from '../ports/gateway.ts';

type VersionGateDeps = {
  readonly gateway: Pick<Gateway, 'readBarrier' | 'whenApplied'> & {
    readonly state: Pick<KvReads, 'appliedIndex' | 'clusterVersion'>;
  };
  readonly clock: Clock;
};

/** Resolves once this node has applied the version. Rejects with a `KvorumError`. */
export async function awaitClusterVersion(
  needed: number,
  times: TimeLimits,
  { gateway, clock }: VersionGateDeps,
): Promise<void> {
  const { state } = gateway;
  const beganAt = clock.monotonic();
  // This node may only be behind.
  await gateway.readBarrier(times);
  const caughtUpAt = clock.monotonic();
  // Every new cluster rises to the oldest version, and a slow disk must not fail its first write.
  const isRising = needed <= oldestClusterVersion;
  const waitMs = isRising ? Infinity : upgradeWaitMs;
  const deadline = asMonotonicMs(Math.min(times.deadline, caughtUpAt + waitMs));
  while (state.clusterVersion < needed) {
    if (clock.monotonic() >= deadline) {
      // If an election used up most of the time, the new leader had no chance to raise the version.
      const wasCutShort = caughtUpAt - beganAt > times.deadline - caughtUpAt;
      // The rise to the oldest version needs only a working leader. A client repeats after NO_LEADER, but not after UPGRADE_REQUIRED.
      throw wasCutShort || isRising
        ? new NoLeaderError()
        : new UpgradeRequiredError(needed, state.clusterVersion);
    }
    await gateway.whenApplied(asLogIndex(state.appliedIndex + 1), { deadline });
  }
}
