/** Warns of changed addresses: the member list keeps those that a node joined with until an operator updates it. */
import type { Member } from '../../raft/index.ts';
import type { NodeWarning } from '../../api/index.ts';
import { formatAddress } from '../input/address.ts';
import type { NodeConfig } from '../config/config.ts';
import { suggestCommand } from '../../base/pinned-messages.ts';

/** `listed` is this node's entry in the member list, if it has one yet. */
export function findOutdatedAddresses(
  { advertised }: Pick<NodeConfig, 'advertised'>,
  listed: Member | undefined,
): readonly NodeWarning[] {
  const [grpc, peer] = [formatAddress(advertised.grpc), formatAddress(advertised.peer)];
  if (listed === undefined || (listed.grpcAddress === grpc && listed.peerAddress === peer))
    return [];
  const message =
    `this node advertises ${grpc} to clients and ${peer} to peers, but the member list has ` +
    `${listed.grpcAddress} and ${listed.peerAddress}; to update the list` +
    suggestCommand(`cluster add ${peer}${listed.staysLearner === true ? ' --learner' : ''}`);
  return [{ code: 'ADDRESS_OUTDATED', message }];
}
