/**
 * Joins an existing cluster from an empty data directory. The node tries the given members in turn and follows their
 * redirect to the leader, which responds once the node is a committed learner. Retries are safe, because the node id
 * was fixed when the data directory was created.
 */
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import {
  decodeJoinResponse,
  decodeReplicaStanding,
  encodeJoinRequest,
  encodeReplicaReport,
} from './codec/join-codec.ts';
import { peerMethods } from './channel.ts';
import type { CallPeer } from './channel.ts';
import { BootstrapError, PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import type { MembershipCodec } from './ports.ts';
import type {
  JoinedCluster,
  JoinRequest,
  JoinResult,
  ReplicaReport,
  ReplicaStanding,
} from '../../service/index.ts';

/** Longer than a membership change takes with a healthy quorum. */
const callTimeoutMs = 5000;
const retryMs = 200;
/** Interval between progress log lines. */
const reportMs = 2000;

export type JoinOptions = {
  readonly self: JoinRequest;
  /** Peer addresses (host:port) of members; at least one. */
  readonly members: readonly string[];
  readonly signal: AbortSignal;
};

/** The Join RPC. Throws `PeerUnreachableError` if a retry may help, `PeerRefusedError` if not. */
type JoinCall = (address: string, request: JoinRequest) => Promise<JoinResult>;

export type JoinDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly requestJoin: JoinCall;
};

export function createJoinCall(deps: {
  readonly clock: Clock;
  readonly membershipCodec: MembershipCodec;
  readonly callPeer: CallPeer;
}): JoinCall {
  return async (address, request) => {
    const bytes = encodeJoinRequest(request);
    const call = { address, method: peerMethods.join, bytes, timeoutMs: callTimeoutMs };
    return decodeJoinResponse(await deps.callPeer(call, deps.clock), deps.membershipCodec.decode);
  };
}

/** The Replica RPC. Throws as `CallPeer` does. */
export async function reportReplica(
  call: { readonly address: string; readonly report: ReplicaReport; readonly timeoutMs: number },
  deps: { readonly clock: Clock; readonly callPeer: CallPeer },
): Promise<ReplicaStanding> {
  const { address, report, timeoutMs } = call;
  const bytes = encodeReplicaReport(report);
  const method = peerMethods.replica;
  // A replica that leaves must exit in time.
  const isDeadline = report.isLeaving;
  const reply = await deps.callPeer({ address, method, bytes, timeoutMs, isDeadline }, deps.clock);
  return decodeReplicaStanding(reply);
}

/** Resolves once this node's membership is committed. Throws `BootstrapError` if retrying cannot help. */
export async function joinCluster(options: JoinOptions, deps: JoinDeps): Promise<JoinedCluster> {
  const { clock, logger } = deps;
  let reportAt: number = clock.monotonic();
  for (let turn = 0; ; turn++) {
    options.signal.throwIfAborted();
    const member = options.members[turn % options.members.length] ?? '';
    const outcome = await tryMember(member, options, deps);
    if (outcome.kind === 'joined') return outcome;
    if (clock.monotonic() >= reportAt) {
      const waitsFor = 'the leader of its cluster to let it join';
      logger.info({ member, reason: outcome.reason, waitsFor }, 'waiting to join the cluster');
      reportAt = clock.monotonic() + reportMs;
    }
    await pause(clock, retryMs);
  }
}

type Attempt =
  | ({ readonly kind: 'joined' } & JoinedCluster)
  | { readonly kind: 'waiting'; readonly reason: string };

async function tryMember(member: string, { self }: JoinOptions, deps: JoinDeps): Promise<Attempt> {
  try {
    let result = await deps.requestJoin(member, self);
    if (result.kind === 'redirect') result = await deps.requestJoin(result.leader, self);
    if (result.kind === 'redirect') return { kind: 'waiting', reason: 'the leader is changing' };
    checkJoined(result, self);
    return result;
  } catch (error) {
    if (error instanceof PeerRefusedError) {
      throw new BootstrapError(`this node cannot join the cluster: ${error.message}`, {
        cause: error,
      });
    }
    if (error instanceof PeerUnreachableError) return { kind: 'waiting', reason: error.message };
    throw error;
  }
}

function checkJoined(joined: JoinedCluster, { nodeId }: JoinRequest): void {
  if (!joined.membership.membership.members.has(nodeId)) {
    throw new BootstrapError('the cluster accepted this node, but its membership does not list it');
  }
}
