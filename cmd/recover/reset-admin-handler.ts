/** A node's side of `kvorum token reset-admin`: creates an admin token for a caller who controls the cluster anyway. */
import { PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import { asMonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import type { AdminReset, AdminResetResult, CatalogService } from '../../rpc/index.ts';
import { idOfSharedToken } from '../../storage/index.ts';
import { takeResetProof } from './reset-proof.ts';

const timeoutMsMax = 60_000;

export type ResetAdminDeps = {
  readonly directory: string;
  /** True if every caller has proven a peer credential. */
  readonly trustsCallers: boolean;
  readonly catalog: Pick<CatalogService, 'adminTokenIds' | 'ensureToken' | 'ensureRevoked'>;
  readonly clock: Clock;
  readonly logger: Logger;
};

export async function resetAdmin(
  request: AdminReset,
  deps: ResetAdminDeps,
): Promise<AdminResetResult> {
  const { directory, trustsCallers, catalog, clock, logger } = deps;
  if (!trustsCallers && !(await takeResetProof(directory, request))) {
    throw new PeerRefusedError(
      "the peer port of this node accepts clear text, so it cannot tell who calls; run the command on the node's " +
        "machine, as the node's user or root, with the node's --config or --data",
    );
  }
  const { hash, revokesOthers, timeoutMs } = request;
  const deadline = asMonotonicMs(clock.monotonic() + Math.min(timeoutMs, timeoutMsMax));
  const proof = trustsCallers ? 'peer credential' : 'data directory';
  try {
    // Only tokens from before the new one are revoked, and only once it exists. So an admin token remains whatever
    // fails or runs concurrently, and the gRPC port stays closed.
    const before = await catalog.adminTokenIds(deadline);
    logger.warn(
      { tokenId: idOfSharedToken(hash), proof },
      'creating an admin token for kvorum token reset-admin',
    );
    const token = {
      id: idOfSharedToken(hash),
      hash,
      database: undefined,
      label: 'token reset-admin',
    };
    const id = await catalog.ensureToken({ ...token, tokenKind: 'admin' }, deadline);
    const otherIds = before.filter((other) => other !== id);
    for (const tokenId of revokesOthers ? otherIds : []) {
      logger.warn({ tokenId }, 'revoking an admin token for kvorum token reset-admin');
      await catalog.ensureRevoked(tokenId, deadline);
    }
    return { id, otherIds };
  } catch (error) {
    if (!(error instanceof KvorumError)) throw error;
    const isTransient = error.retryable || error.outcome === 'unknown';
    throw new (isTransient ? PeerUnreachableError : PeerRefusedError)(error.message, {
      cause: error,
    });
  }
}
