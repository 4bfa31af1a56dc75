/** Both ends of the form of FetchRecord with which a node gets the entries that are damaged in its log (W-19). */
import { PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import type { ClusterId, NodeId } from '../../base/brand.ts';
import { asLogIndex, isNodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { ignoreFailure } from '../../base/errors.ts';
import * as wire from '../../protos/gen/raft.ts';
import { decodeMembership, encodeMembership } from '../../raft/index.ts';
import type { LogPart } from '../../storage/index.ts';
import { peerMethods } from './channel.ts';
import type { CallPeer } from './channel.ts';
import { decodeCopy, entryFromWire, entryId, entryToWire, fromU64 } from './codec/raft-codec.ts';
import type { PeerServiceDeps } from './ports.ts';

const timeoutMs = 3000;
/** The commands in one response, which has at least one entry. */
export const logPartBytes = 256 * 1024;

type LogRequest = {
  readonly address: string;
  readonly clusterId: ClusterId;
  /** The caller. */
  readonly nodeId: NodeId;
  readonly index: number;
};

/** Resolves to undefined if the peer does not respond. It declines if the caller was removed. */
export async function fetchLogPart(
  { address, clusterId, nodeId, index }: LogRequest,
  { callPeer, clock }: { readonly callPeer: CallPeer; readonly clock: Clock },
): Promise<LogPart | 'declined' | undefined> {
  const bytes = wire.FetchRecordRequest.encode({ clusterId, nodeId, logIndex: index }).finish();
  try {
    const call = { address, method: peerMethods.fetchRecord, bytes, timeoutMs };
    const { log } = decodeCopy(wire.FetchRecordResponse, await callPeer(call, clock));
    return log ? partFromWire(log) : 'declined';
  } catch (error) {
    return ignoreFailure(error);
  }
}

/** Returns undefined if the request is for a record. Throws a `KvorumError`. */
export function serveLogPart(
  bytes: Uint8Array,
  deps: Pick<PeerServiceDeps, 'cluster' | 'clusterId' | 'readDamagedLog'>,
): Uint8Array | undefined {
  const { clusterId, nodeId, logIndex } = decodeCopy(wire.FetchRecordRequest, bytes);
  if (!(logIndex > 0)) return undefined;
  if (clusterId !== deps.clusterId() || !isNodeId(nodeId))
    throw new PeerRefusedError('the caller is not a node of this cluster');
  const cluster = deps.cluster();
  if (cluster?.isRemoved(nodeId) === true) return wire.FetchRecordResponse.encode({}).finish();
  const part = (cluster?.readLog ?? deps.readDamagedLog)?.(fromU64(logIndex));
  if (part === undefined) throw new PeerUnreachableError('the log of this node is not open');
  return wire.FetchRecordResponse.encode({ log: partToWire(part) }).finish();
}

function partToWire({ entries, committed, last, start }: LogPart): wire.ILogPart {
  return {
    entries: entries.map(entryToWire),
    committedIndex: committed.index,
    committedTerm: committed.term,
    lastIndex: last.index,
    lastTerm: last.term,
    ...(start && {
      baseIndex: start.base.index,
      baseTerm: start.base.term,
      membershipIndex: start.membership.index,
      membership: encodeMembership(start.membership.membership),
    }),
  };
}

function partFromWire(part: wire.LogPart): LogPart {
  const base = entryId(part.baseIndex, part.baseTerm);
  const index = asLogIndex(fromU64(part.membershipIndex));
  const hasStart = base.index > 0 && index <= base.index;
  return {
    entries: part.entries.map(entryFromWire),
    committed: entryId(part.committedIndex, part.committedTerm),
    last: entryId(part.lastIndex, part.lastTerm),
    start: hasStart
      ? { base, membership: { index, membership: decodeMembership(part.membership) } }
      : undefined,
  };
}
