/** Both ends of FetchRecord, with which a damaged node gets a record, or learns whether a peer has a better state. */
import { PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import type { ClusterId, NodeId } from '../../base/brand.ts';
import { isNodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { ignoreFailure } from '../../base/errors.ts';
import { FetchRecordRequest, FetchRecordResponse } from '../../protos/gen/raft.ts';
import { textOfBytes } from '../../storage/index.ts';
import type { RecordCopy } from '../../storage/index.ts';
import { peerMethods } from './channel.ts';
import type { CallPeer } from './channel.ts';
import { decodeCopy, fromU64 } from './codec/raft-codec.ts';
import type { LocalCluster } from './ports.ts';

const timeoutMs = 10_000;
/** Fits every storage key, and no key that the engine rejects. */
export const recordRequestBytesMax = 8000;

type RecordRequest = {
  readonly address: string;
  readonly clusterId: ClusterId;
  /** The caller. */
  readonly nodeId: NodeId;
  readonly key: string;
};

/** Resolves to undefined if the peer does not respond. */
export async function fetchRecord(
  { address, clusterId, nodeId, key }: RecordRequest,
  { callPeer, clock }: { readonly callPeer: CallPeer; readonly clock: Clock },
): Promise<RecordCopy | undefined> {
  const bytes = FetchRecordRequest.encode({
    clusterId,
    nodeId,
    key: Buffer.from(key, 'latin1'),
  }).finish();
  try {
    const response = await callPeer(
      { address, method: peerMethods.fetchRecord, bytes, timeoutMs },
      clock,
    );
    const { record, index, isHealthy } = decodeCopy(FetchRecordResponse, response);
    return {
      stored: record.length === 0 ? undefined : textOfBytes(record),
      index: fromU64(index),
      isHealthy,
    };
  } catch (error) {
    return ignoreFailure(error);
  }
}

/** Throws a `KvorumError`. */
export function serveRecord(
  bytes: Uint8Array,
  cluster: Pick<LocalCluster, 'clusterId' | 'readRecord'>,
): Uint8Array {
  const { clusterId, nodeId, key } = decodeCopy(FetchRecordRequest, bytes);
  if (clusterId !== cluster.clusterId || !isNodeId(nodeId))
    throw new PeerRefusedError('the caller is not a node of this cluster');
  const copy = cluster.readRecord?.(nodeId, textOfBytes(key));
  if (copy === undefined) throw new PeerUnreachableError('this node sends the caller no records');
  const { stored = '', index, isHealthy } = copy;
  return FetchRecordResponse.encode({
    record: Buffer.from(stored, 'latin1'),
    index,
    isHealthy,
  }).finish();
}
