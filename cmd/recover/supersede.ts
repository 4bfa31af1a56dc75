/**
 * An old member stops for good when it learns that its cluster was recovered without it.
 *
 * Anyone who reaches a clear-text peer port can claim that. Such a node believes it only if it hears the same at the
 * address of one of its own members.
 */
import { PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import type { ClusterId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { Lineage, RecoveryCalls } from '../../rpc/index.ts';
import { markSuperseded, supersededError } from '../../storage/index.ts';
import type { Disk } from '../../storage/index.ts';

/** Lets the response leave before the process exits. */
const stopDelayMs = 20;

export type SupersedeDeps = {
  readonly clusterId: ClusterId;
  readonly dataDir: { readonly directory: string; readonly disk: Disk };
  /** True if every caller has proven a peer credential. */
  readonly trustsCallers: boolean;
  readonly clock: Clock;
  readonly calls: Pick<RecoveryCalls, 'lineage'>;
  readonly memberAddresses: () => readonly string[];
  readonly onFatal: (error: unknown) => void;
};

/** Returns the handler of Supersede. It takes one call at a time, so that callers cannot make it multiply its own. */
export function supersedeHandler(deps: SupersedeDeps): (successor: Lineage) => Promise<void> {
  const { clusterId, dataDir, clock, onFatal } = deps;
  let isBusy = false;
  return async (successor) => {
    if (!successor.formerClusterIds.includes(clusterId)) {
      throw new PeerRefusedError(
        `this node belongs to cluster ${clusterId}, which the caller does not replace`,
      );
    }
    if (isBusy) throw new PeerUnreachableError('this node is checking an earlier call');
    isBusy = true;
    if (!deps.trustsCallers && !(await isConfirmed(deps))) {
      isBusy = false;
      throw new PeerRefusedError(
        'its peer port accepts clear text, and no address of its members confirms the recovery',
      );
    }
    try {
      await markSuperseded(dataDir.directory, dataDir.disk);
    } finally {
      // A node that cannot write the file stops too, and is told again after a restart.
      clock.after(stopDelayMs, () => onFatal(supersededError(dataDir.directory)));
    }
  };
}

/** Resolves at the first confirmation, because the lost members' addresses take long to time out. */
async function isConfirmed({ clusterId, calls, memberAddresses }: SupersedeDeps): Promise<boolean> {
  const confirm = async (address: string): Promise<void> => {
    const { formerClusterIds } = await calls.lineage(address);
    if (!formerClusterIds.includes(clusterId))
      throw new PeerRefusedError(`${address} was not recovered`);
  };
  try {
    await Promise.any(memberAddresses().map(confirm));
    return true;
  } catch (error) {
    if (
      error instanceof AggregateError &&
      error.errors.every((each) => each instanceof KvorumError)
    )
      return false;
    throw error;
  }
}
