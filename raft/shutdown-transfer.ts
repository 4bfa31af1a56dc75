/** What a node gives up before it stops, so that the cluster need not wait for a timeout: leadership and read leases. */
import { pause } from '../base/clock.ts';
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import { within } from '../base/waits.ts';
import type { RaftNode } from './node.ts';

/**
 * How long a stopping leader waits for a membership change, which blocks a leadership transfer, and a holder for its
 * release. With a live quorum either takes a round trip or two; without one, the node must stop anyway.
 */
export const changeWaitMs = 2000;
const retryMs = 20;
/**
 * How long the old leader keeps serving after the transfer. Its successor is slow until V8 has compiled the leader's
 * code paths, and clients can connect to it in the background instead of after a failed call.
 */
export const lingerMs = 250;
/** A transfer may take four election timeouts, but the whole stop has 10 s. */
const totalMsMax = 5000;

type LeavingNode = Pick<
  RaftNode<unknown>,
  'leadership' | 'status' | 'transferLeadership' | 'releaseReadLease' | 'mayDelayCommits'
>;
type Deps = { readonly clock: Clock; readonly logger: Logger };

/** Releases the read lease and transfers leadership. Resolves at once on a node that has neither. */
export async function transferBeforeShutdown(node: LeavingNode, deps: Deps): Promise<void> {
  await within(deps.clock, totalMsMax, releaseAndTransfer(node, deps));
}

async function releaseAndTransfer(node: LeavingNode, deps: Deps): Promise<void> {
  node.releaseReadLease();
  const deadline = deps.clock.monotonic() + changeWaitMs;
  while (node.mayDelayCommits && deps.clock.monotonic() < deadline)
    await pause(deps.clock, retryMs);
  if (!(await transfer(node, deps))) return;
  await pause(deps.clock, lingerMs);
  // A successor that is also stopping may have transferred leadership back.
  await transfer(node, deps);
}

/** Returns true if leadership moved from this node to another. */
async function transfer(node: LeavingNode, { clock, logger }: Deps): Promise<boolean> {
  const deadline = clock.monotonic() + changeWaitMs;
  for (;;) {
    if (node.leadership().role !== 'leader' || node.status().membership.voters.length < 2)
      return false;
    const outcome = await node.transferLeadership();
    const isBusy = outcome.kind === 'refused' && outcome.reason === 'configBusy';
    if (!isBusy || clock.monotonic() + retryMs > deadline) {
      const reason = outcome.kind === 'refused' ? { reason: outcome.reason } : {};
      logger.info(
        { outcome: outcome.kind, ...reason },
        'leadership transfer before shutdown ended',
      );
      return outcome.kind === 'transferred';
    }
    await pause(clock, retryMs);
  }
}
