/** A node that starts with `--join` changes the membership through the peer port. */
import { isError } from '../../base/realms.ts';
import { PeerUnreachableError } from '../../api/index.ts';
import type { JoinRequest, JoinResult } from '../ports/peer.ts';
import { endOfError } from './audit-log.ts';
import type { AuditLog } from './audit-log.ts';

/** Records the outcome of `joining`, unless the node is only told to ask elsewhere or later. */
export async function auditJoin(
  audit: Pick<AuditLog, 'record'>,
  { nodeId, name, peerAddress, grpcAddress, staysLearner, replaces, replica }: JoinRequest,
  joining: Promise<JoinResult>,
): Promise<JoinResult> {
  const action = {
    action: 'member.join',
    actor: { kind: 'peer', address: peerAddress },
    arguments: {
      nodeId,
      name,
      peerAddress,
      grpcAddress,
      staysLearner,
      replaces,
      ...(replica && { replica }),
    },
  } as const;
  try {
    const result = await joining;
    if (result.kind === 'joined') audit.record(action, { outcome: 'done' });
    return result;
  } catch (error) {
    // Only the failure of a proposed change has a cause, which knows the outcome.
    const cause = isError(error) ? error.cause : undefined;
    if (cause !== undefined || !(error instanceof PeerUnreachableError))
      audit.record(action, endOfError(cause ?? error));
    throw error;
  }
}
