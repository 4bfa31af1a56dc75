import { expect, test } from 'vitest';
import { HandshakeChecker, handshakeFromWire } from '../../../rpc/peer/handshake.ts';
import { PeerProtocolError } from '../../../api/peer-errors.ts';
import { clusterA, clusterB, nodeId } from '../../support/rpc/peer-nodes.ts';

const good = {
  protocol: 1,
  maxClusterVersion: 6,
  clusterId: clusterA,
  from: nodeId(1),
  to: nodeId(2),
  incarnation: 5,
  electionTimeoutMs: 500,
  peerAddress: 'h:1',
  startedAtMs: 1000,
};
const context = {
  nodeId: nodeId(2),
  clusterId: clusterA,
  clusterVersion: () => 6,
  isRemoved: (id: string): boolean => id === nodeId(9),
};

test('a peer of the same cluster is accepted, also on reconnection and after a restart', () => {
  const checker = new HandshakeChecker(new Map());
  expect(checker.findRejection(good, context)).toBeUndefined();
  expect(checker.findRejection(good, context)).toBeUndefined();
  expect(checker.findRejection({ ...good, incarnation: 6 }, context)).toBeUndefined();
});

test.each([
  [{ protocol: 2 }, 'this node speaks protocol 1, the caller 2'],
  [{ clusterId: clusterB }, `this node belongs to cluster ${clusterA}, the caller to ${clusterB}`],
  [{ to: nodeId(3) }, `this node is ${nodeId(2)}, the caller wants ${nodeId(3)}`],
  [{ from: nodeId(9) }, `the caller ${nodeId(9)} was removed from cluster ${clusterA}`],
  [{ from: nodeId(2) }, `it is ${nodeId(2)}, which is this node`],
])('%j is refused with both sides named', (change, expected) => {
  expect(
    new HandshakeChecker(new Map()).findRejection({ ...good, ...change }, context)?.message,
  ).toContain(expected);
});

test.each([0, 5])(
  'a release of version %i is refused, also by a new node, which stores nothing',
  (version) => {
    const checker = new HandshakeChecker(new Map());
    const handshake = { ...good, maxClusterVersion: version };
    expect(checker.findRejection(handshake, { ...context, clusterVersion: () => 1 })).toEqual({
      reason: 'INCOMPATIBLE',
      message: expect.stringMatching(
        /h:1 runs a release before 0.6.0.*stop all nodes.*rolling upgrade to release 0.6.0/,
      ),
    });
    expect(checker.takeChangedStarts()).toBeUndefined();
  },
);

test('a peer below the cluster version is refused', () => {
  expect(
    new HandshakeChecker(new Map()).findRejection(good, { ...context, clusterVersion: () => 7 })
      ?.message,
  ).toContain('the cluster version is 7, and the node supports at most 6');
});

test('a peer may have another election timeout (Q-13)', () => {
  const handshake = { ...good, electionTimeoutMs: 900 };
  expect(new HandshakeChecker(new Map()).findRejection(handshake, context)).toBeUndefined();
});

test('the start of a read replica is not remembered (M-12)', () => {
  const checker = new HandshakeChecker(new Map());
  const handshake = handshakeFromWire({ ...good, isReplica: true });
  expect(checker.findRejection(handshake, context)).toBeUndefined();
  expect(checker.takeChangedStarts()).toBeUndefined();
});

test('a peer whose incarnation decreases is refused', () => {
  const checker = new HandshakeChecker(new Map());
  checker.findRejection(good, context);
  const rejection = checker.findRejection({ ...good, incarnation: 4 }, context);
  expect(rejection?.message).toContain('has seen start 5');
});

test('a repeated incarnation with another start time is refused as a restored disk', () => {
  const checker = new HandshakeChecker(new Map());
  checker.findRejection(good, context);
  const rejection = checker.findRejection({ ...good, startedAtMs: 2000 }, context);
  expect(rejection?.message).toContain('its disk was set back to an older copy');
  expect(rejection?.reason).toBe('ROLLED_BACK');
});

test('a peer with a restored disk stays refused, however often it restarts', () => {
  const checker = new HandshakeChecker(new Map());
  checker.findRejection(good, context);
  for (const incarnation of [3, 4, 5, 6, 7, 99]) {
    const later = { ...good, incarnation, startedAtMs: 2000 + incarnation };
    expect(checker.findRejection(later, context)?.message).toContain('its disk was set back');
  }
  expect(checker.findRejection({ ...good, from: nodeId(3) }, context)).toBeUndefined();
});

test('recorded starts survive a restart of this node', () => {
  const checker = new HandshakeChecker(new Map());
  expect(checker.takeChangedStarts()).toBeUndefined();
  checker.findRejection(good, context);
  const stored = checker.takeChangedStarts() ?? new Map();
  expect(stored.size).toBe(1);
  checker.findRejection(good, context);
  expect(checker.takeChangedStarts()).toBeUndefined();
  const restarted = new HandshakeChecker(stored);
  expect(restarted.findRejection({ ...good, startedAtMs: 2000 }, context)?.message).toContain(
    'set back',
  );
  const again = new HandshakeChecker(restarted.takeChangedStarts() ?? new Map());
  const later = { ...good, incarnation: 6, startedAtMs: 3000 };
  expect(again.findRejection(later, context)?.message).toContain('set back');
});

test('a late connection from before a restart does not ban the peer', () => {
  const checker = new HandshakeChecker(new Map());
  checker.findRejection({ ...good, incarnation: 6, startedAtMs: 2000 }, context);
  expect(checker.findRejection(good, context)?.message).toContain('seen start 6');
  expect(
    checker.findRejection({ ...good, incarnation: 7, startedAtMs: 3000 }, context),
  ).toBeUndefined();
});

test('a handshake from another cluster does not record a start', () => {
  const checker = new HandshakeChecker(new Map());
  checker.findRejection({ ...good, incarnation: 99, clusterId: clusterB }, context);
  expect(checker.findRejection(good, context)).toBeUndefined();
});

test.each([
  { clusterId: 'x' },
  { from: '' },
  { to: 'f'.repeat(17) },
  { incarnation: 2 ** 53 },
  { startedAtMs: -1 },
  { peerAddress: 'x' },
  { peerAddress: 'h\u001b[2J:1' },
  { peerAddress: 'h\u0000:1' },
  { peerAddress: 'h\u202e:1' },
])('malformed fields are an error: %j', (change) => {
  expect(() => handshakeFromWire({ ...good, ...change })).toThrow(PeerProtocolError);
});
