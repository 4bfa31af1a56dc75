/** Asks one node how well it can serve reads, and times the call. */
import { kvMethods } from '../../../api/methods.ts';
import type { Clock } from '../../../base/clock.ts';
import * as wire from '../../../protos/gen/kv.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import { KvorumCallError } from '../../core/errors.ts';
import type { ClientChannel } from '../../core/transport.ts';

const { ProbeRequest, ProbeResponse } = wire;

/** Four round trips to the other side of the world, with a margin. */
const connectMsMax = 2000;
const responseMsMax = 1000;

/** See ProbeResponse in protos/kv.proto. A time that the node does not know is infinite. */
export type NodeReport = {
  readonly id: string;
  readonly region: string;
  readonly isServing: boolean;
  readonly isLeader: boolean;
  readonly holdsReadLease: boolean;
  readonly appliedIndex: number;
  readonly stalenessMs: number;
  readonly leaderRoundTripMs: number;
  readonly membershipIndex: number;
  /** Empty if the client has this membership already. */
  readonly members: readonly wire.IProbedMember[];
  readonly group: number;
  /** Empty unless another group owns the database. */
  readonly ownerAddresses: readonly string[];
};

export type ProbeResult =
  | {
      readonly kind: 'report';
      readonly report: NodeReport;
      readonly sentAt: number;
      readonly roundTripMs: number;
    }
  /** A proxy does not pass the call. */
  | { readonly kind: 'unsupported' }
  | { readonly kind: 'failed' };

/** Never rejects: nobody awaits a probe, and an address or a response may be malformed. */
export async function probe(
  channel: ClientChannel,
  membershipIndex: number,
  clock: Clock,
): Promise<ProbeResult> {
  try {
    if (!(await channel.connect(clock.wall() + connectMsMax))) return { kind: 'failed' };
    const request = ProbeRequest.encode({ membershipIndex }).finish();
    const timing = { deadline: clock.wall() + responseMsMax };
    const sentAt = clock.monotonic();
    const response = await channel.unary(kvMethods.Probe.path, request, timing);
    const roundTripMs = clock.monotonic() - sentAt;
    return { kind: 'report', report: decodeReport(response), sentAt, roundTripMs };
  } catch (error) {
    return { kind: isRefusal(error) ? 'unsupported' : 'failed' };
  }
}

function isRefusal(error: unknown): boolean {
  return (
    error instanceof KvorumCallError &&
    (error.grpcCode === grpcCodes.UNIMPLEMENTED || error.httpStatus === 404)
  );
}

function decodeReport(bytes: Uint8Array): NodeReport {
  const response = ProbeResponse.decode(bytes);
  const { region, isServing, isLeader, holdsReadLease, appliedIndex } = response;
  return {
    id: response.nodeId,
    region,
    isServing,
    isLeader,
    holdsReadLease,
    appliedIndex,
    stalenessMs: response.stalenessMs ?? Infinity,
    leaderRoundTripMs: response.leaderRoundTripMs ?? Infinity,
    membershipIndex: response.membershipIndex,
    members: response.members,
    group: response.group,
    ownerAddresses: response.ownerAddresses,
  };
}
