/** How a node that hears from no leader finds out where it stands. */
import type { Clock } from '../../base/clock.ts';
import { reportReplica } from '../../rpc/index.ts';
import type { CallPeer } from '../../rpc/index.ts';
import { unlessFailed } from '../../service/index.ts';
import type { ReplicaReport, ReplicaStanding } from '../../service/index.ts';
import type { NodeSettings } from '../ports.ts';

const timeoutMs = 10_000;

/** `leader` is the address that responded. */
type Response = Exclude<ReplicaStanding, { kind: 'redirect' }> & { readonly leader: string };

/** The peer addresses of the other nodes that the settings name. */
export function configuredPeers({
  name,
  admission,
}: Pick<NodeSettings, 'name' | 'admission'>): readonly string[] {
  if (admission.kind !== 'bootstrap') return admission.members;
  return [...admission.initialCluster].flatMap(([each, address]) => (each === name ? [] : address));
}

/** Follows the redirect of the node at `address`. Returns undefined if no leader responds. */
export async function askLeader(
  address: string,
  caller: Omit<ReplicaReport, 'isLeaving'>,
  deps: { readonly clock: Clock; readonly callPeer: CallPeer },
): Promise<Response | undefined> {
  const call = { address, report: { ...caller, isLeaving: false }, timeoutMs };
  let standing = await unlessFailed(reportReplica(call, deps));
  const leader = standing?.kind === 'redirect' ? standing.leader : address;
  if (standing?.kind === 'redirect')
    standing = await unlessFailed(reportReplica({ ...call, address: leader }, deps));
  return standing?.kind === 'redirect' ? undefined : standing && { kind: standing.kind, leader };
}
