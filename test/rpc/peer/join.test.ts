import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { joinCluster, createJoinCall } from '../../../rpc/peer/join.ts';
import { PeerRefusedError, PeerUnreachableError } from '../../../api/peer-errors.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import {
  callPeer,
  clusterA,
  membershipCodec,
  nodeId,
  startPeer,
  systemClock,
} from '../../support/rpc/peer-nodes.ts';
import { snapshotMeta } from '../../support/raft/snapshot-fixtures.ts';
import type { JoinResult } from '../../../service/index.ts';

const self = {
  name: 'n1',
  nodeId: nodeId(1),
  peerAddress: 'h:1',
  grpcAddress: 'h:2',
  staysLearner: false,
  replaces: undefined,
  maxClusterVersion: 6,
  electionTimeoutMs: 500,
};
const joined = {
  kind: 'joined',
  clusterId: clusterA,
  membership: { index: asLogIndex(8), membership: snapshotMeta(1).membership.membership },
  electionTimeoutMs: 500,
} as const;

/** Starts a join against members that return the scripted responses, one per call. */
function setUp(responses: readonly (JoinResult | Error)[]) {
  const clock = new ManualClock();
  const dialed: string[] = [];
  const abort = new AbortController();
  const joining = joinCluster(
    { self, members: ['a:1', 'b:1'], signal: abort.signal },
    {
      clock,
      logger: silentLogger,
      requestJoin: async (address) => {
        await Promise.resolve();
        dialed.push(address);
        const response = responses[dialed.length - 1];
        if (response instanceof Error || response === undefined) {
          throw response ?? new PeerUnreachableError('gone');
        }
        return response;
      },
    },
  );
  return { clock, dialed, abort, joining };
}

test('a node follows the redirect to the leader and becomes a member', async () => {
  const { dialed, joining } = setUp([{ kind: 'redirect', leader: 'c:1' }, joined]);
  expect(await joining).toEqual(joined);
  expect(dialed).toEqual(['a:1', 'c:1']);
});

test('a node tries the members in turn until it has joined', async () => {
  const { clock, dialed, joining } = setUp([
    new PeerUnreachableError('down'),
    { kind: 'redirect', leader: 'c:1' },
    { kind: 'redirect', leader: 'd:1' },
    joined,
  ]);
  for (let turn = 0; turn < 3; turn++) await clock.advance(200);
  expect(await joining).toEqual(joined);
  expect(dialed).toEqual(['a:1', 'b:1', 'c:1', 'a:1']);
});

test.each([
  [
    'the cluster refuses the node',
    new PeerRefusedError('the name n1 is taken'),
    'the name n1 is taken',
  ],
  [
    'the membership omits the node',
    {
      ...joined,
      membership: {
        index: asLogIndex(8),
        membership: { ...joined.membership.membership, members: new Map() },
      },
    },
    'does not list it',
  ],
])('joining fails when %s', async (_what, response, expected) => {
  await expect(setUp([response]).joining).rejects.toThrow(expected);
});

test('joining stops when it is aborted', async () => {
  const { clock, abort, joining } = setUp([]);
  await clock.run();
  abort.abort(new Error('interrupted'));
  await Promise.all([expect(joining).rejects.toThrow('interrupted'), clock.advance(200)]);
});

test('responses and refusals arrive over a real connection', async () => {
  const server = await startPeer({
    id: nodeId(2),
    cluster: {
      join: async ({ name }) => {
        await Promise.resolve();
        if (name === 'n1') return joined;
        throw new PeerRefusedError('the name is taken');
      },
    },
  });
  const ask = createJoinCall({ clock: systemClock, membershipCodec, callPeer });
  const address = `127.0.0.1:${server.port}`;
  try {
    expect(await ask(address, self)).toEqual(joined);
    await expect(ask(address, { ...self, name: 'n2' })).rejects.toThrow(PeerRefusedError);
  } finally {
    server.close();
  }
});
