import { describe, expect, it } from 'vitest';
import { asLogIndex, asTerm } from '../../../../base/brand.ts';
import * as wire from '../../../../protos/gen/raft.ts';
import { PeerProtocolError } from '../../../../api/peer-errors.ts';
import {
  decodeSnapshotRequest,
  decodeSnapshotResponse,
  encodeSnapshotRequest,
  encodeSnapshotResponse,
} from '../../../../rpc/peer/codec/snapshot-codec.ts';
import type {
  SnapshotRequest,
  SnapshotResponse,
} from '../../../../rpc/peer/codec/snapshot-codec.ts';
import { clusterA, membershipCodec, nodeId } from '../../../support/rpc/peer-nodes.ts';
import { snapshotMeta } from '../../../support/raft/snapshot-fixtures.ts';

const meta = snapshotMeta(70);

const requests: readonly SnapshotRequest[] = [
  {
    kind: 'handshake',
    handshake: {
      protocol: 1,
      maxClusterVersion: 6,
      clusterId: clusterA,
      from: nodeId(1),
      to: nodeId(2),
      incarnation: 3,
      electionTimeoutMs: 500,
      peerAddress: 'h:1',
      startedAtMs: 1,
    },
  },
  { kind: 'offer', offer: { term: asTerm(9), meta } },
  { kind: 'chunk', chunk: { number: 0, bytes: Uint8Array.of(1, 2), crc: 0xff_ff_ff_ff } },
  { kind: 'chunk', chunk: { number: 2 ** 40, bytes: new Uint8Array(), crc: 0 } },
  { kind: 'end' },
];

const responses: readonly SnapshotResponse[] = [
  { kind: 'wanted', next: 0 },
  { kind: 'wanted', next: 77 },
  { kind: 'done' },
  { kind: 'refused', term: asTerm(0) },
  { kind: 'refused', term: asTerm(12) },
];

const decode = (bytes: Uint8Array): SnapshotRequest =>
  decodeSnapshotRequest(bytes, membershipCodec.decode);

describe('the snapshot codec', () => {
  it.each(requests)('a request round-trips: %j', (request) => {
    expect(decode(encodeSnapshotRequest(request, membershipCodec.encode))).toEqual(request);
  });

  it.each(responses)('a response round-trips: %j', (response) => {
    expect(decodeSnapshotResponse(encodeSnapshotResponse(response))).toEqual(response);
  });

  it.each([
    ['no content', {}],
    ['an id that is a path', { offer: { ...offerOf(), id: '../../etc' } }],
    ['an empty id', { offer: { ...offerOf(), id: '' } }],
    ['a long id', { offer: { ...offerOf(), id: 'a'.repeat(65) } }],
    ['a membership index beyond the last index', { offer: { ...offerOf(), membershipIndex: 71 } }],
    ['a number that is not a safe integer', { chunk: { number: 2 ** 60 } }],
  ])('a request with %s is refused', (_what, request) => {
    expect(() => decode(wire.SnapshotRequest.encode(request).finish())).toThrow(PeerProtocolError);
  });

  it('a membership that cannot be decoded is refused', () => {
    const offer = { ...offerOf(), membership: Uint8Array.of(1) };
    expect(() => decode(wire.SnapshotRequest.encode({ offer }).finish())).toThrow('membership');
  });

  it.each([Uint8Array.of(), Uint8Array.of(0xff, 0xff)])('the response %j is refused', (bytes) => {
    expect(() => decodeSnapshotResponse(bytes)).toThrow(PeerProtocolError);
  });
});

function offerOf() {
  return {
    term: 9,
    id: meta.id,
    lastIndex: asLogIndex(70),
    lastTerm: asTerm(3),
    membership: membershipCodec.encode(meta.membership.membership),
    membershipIndex: 1,
  };
}
