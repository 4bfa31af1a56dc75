import { describe, expect, it } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import * as wire from '../../../../protos/gen/raft.ts';
import {
  decodeJoinResponse,
  decodeJoinRequest,
  encodeJoinResponse,
  encodeJoinRequest,
} from '../../../../rpc/peer/codec/join-codec.ts';
import { clusterA, membershipCodec, nodeId } from '../../../support/rpc/peer-nodes.ts';
import { snapshotMeta } from '../../../support/raft/snapshot-fixtures.ts';
import type { JoinRequest, JoinResult } from '../../../../service/index.ts';

const request: JoinRequest = {
  name: 'n4',
  nodeId: nodeId(4),
  peerAddress: 'host:4544',
  grpcAddress: 'host:4543',
  staysLearner: false,
  replaces: undefined,
  maxClusterVersion: 6,
  electionTimeoutMs: 500,
};
const { membership } = snapshotMeta(1).membership;
const joined: JoinResult = {
  kind: 'joined',
  clusterId: clusterA,
  membership: { index: asLogIndex(77), membership },
  electionTimeoutMs: 500,
};

describe('the Join codec', () => {
  it.each([request, { ...request, staysLearner: true }, { ...request, replaces: 'n2' }])(
    'round-trips the request %j',
    (made) => {
      expect(decodeJoinRequest(encodeJoinRequest(made))).toEqual(made);
    },
  );

  it.each<JoinResult>([joined, { kind: 'redirect', leader: 'host:4514' }])(
    'round-trips the response %j',
    (response) => {
      const bytes = encodeJoinResponse(response, membershipCodec.encode);
      expect(decodeJoinResponse(bytes, membershipCodec.decode)).toEqual(response);
    },
  );

  it.each([
    [{ name: '' }, 'name'],
    [{ name: 'n'.repeat(129) }, 'name'],
    [{ nodeId: 'x' }, 'node id'],
    [{ peerAddress: 'nowhere' }, 'address'],
    [{ grpcAddress: ':1 2' }, 'address'],
    [{ protocol: 9 }, 'speaks protocol 1, the caller 9'],
  ])('rejects a request with %j', (change, expected) => {
    const bytes = wire.JoinRequest.encode({
      protocol: 1,
      ...request,
      replaces: '',
      ...change,
    }).finish();
    expect(() => decodeJoinRequest(bytes)).toThrow(expected);
  });

  it.each([
    [{}, 'neither a membership nor'],
    [{ leader: 'nowhere' }, 'neither a membership nor'],
    [{ joined: { clusterId: 'x' } }, 'cluster id'],
    [{ joined: { clusterId: clusterA } }, 'membership'],
  ])('rejects the response %j', (response, expected) => {
    const bytes = wire.JoinResponse.encode(response).finish();
    expect(() => decodeJoinResponse(bytes, membershipCodec.decode)).toThrow(expected);
  });
});
