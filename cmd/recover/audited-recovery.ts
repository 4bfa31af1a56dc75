/** Passes the peer port's calls for recovery to the audit log. */
import { PeerUnreachableError } from '../../api/index.ts';
import { KvorumError } from '../../base/errors.ts';
import type { RecoveryHandlers } from '../../rpc/index.ts';
import { endOfError } from '../../service/index.ts';
import type { AuditLog } from '../../service/index.ts';
import { idOfSharedToken } from '../../storage/index.ts';

export function auditRecovery(
  audit: Pick<AuditLog, 'record'>,
  { lineage, supersede, resetAdmin }: RecoveryHandlers,
): RecoveryHandlers {
  return {
    lineage,
    supersede: async (successor, address) => {
      const action = {
        action: 'node.supersede',
        actor: { kind: 'peer', address },
        arguments: { clusterId: successor.clusterId },
      } as const;
      await supersede(successor).catch((error: unknown) => {
        // A call during another one is only told to come back.
        if (!(error instanceof PeerUnreachableError)) audit.record(action, endOfError(error));
        throw error;
      });
      audit.record(action, { outcome: 'done' });
    },
    resetAdmin: async (request, address) => {
      const { hash, revokesOthers } = request;
      const action = { action: 'token.resetAdmin', actor: { kind: 'peer', address } } as const;
      const args = { id: idOfSharedToken(hash), revokesOthers };
      const result = await resetAdmin(request).catch((error: unknown) => {
        // A failure with a cause comes from one of several steps, and the earlier ones are done.
        const cause = error instanceof Error ? error.cause : undefined;
        const end =
          cause instanceof KvorumError
            ? ({ outcome: 'unknown', code: cause.code } as const)
            : endOfError(error);
        audit.record({ ...action, arguments: args }, end);
        throw error;
      });
      const revoked = revokesOthers ? result.otherIds : [];
      audit.record({ ...action, arguments: { ...args, revoked } }, { outcome: 'done' });
      return result;
    },
  };
}
