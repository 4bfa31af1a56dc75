/** The admin client over real sockets, against servers with a fake cluster. */
import { afterEach, expect, test } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import { AdminClient } from '../../../../client/core/admin/admin-client.ts';
import {
  DeadlineExceededError,
  LearnerBehindError,
  MembershipBusyError,
  NotLeaderError,
} from '../../../../api/errors.ts';
import { KvorumServer } from '../../../../rpc/grpc/server.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { systemClock } from '../../../support/rpc/peer-nodes.ts';
import { identity } from '../../../support/tls/identities.ts';
import { FakeAdmin, sampleMembers } from '../../../rpc/grpc/fake-admin.ts';
import { FakeGateway } from '../../../rpc/grpc/fake-gateway.ts';
import { openGuard } from '../../../../service/index.ts';

const removal = {
  change: { kind: 'remove', member: 'n3' },
  basedOn: asLogIndex(0),
  force: false,
} as const;
const toClose: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).toReversed()) await close();
});

async function startNode(tls?: typeof identity) {
  const gateway = new FakeGateway();
  const admin = new FakeAdmin();
  const server = await KvorumServer.open(
    { address: '127.0.0.1:0', tls, drainMs: 0 },
    { gateway, guard: openGuard, admin, clock: systemClock, onBug: () => undefined },
  );
  toClose.push(async () => await server.stop());
  return { gateway, admin, endpoint: `127.0.0.1:${server.port}` };
}

/** Starts a node that responds with NOT_LEADER and `leader` as the hint. */
async function startFollower(leader: string | undefined, tls?: typeof identity) {
  const node = await startNode(tls);
  node.gateway.leaderAddress = leader;
  node.admin.failures.push(...Array.from({ length: 100 }, () => new NotLeaderError('no')));
  return node;
}

function open(endpoints: readonly string[], timeoutMs = 5000): AdminClient {
  const client = new AdminClient({ endpoints, timeoutMs }, { clock: systemClock });
  toClose.push(() => client.close());
  return client;
}

test("a follower's leader hint is followed even with a short timeout", async () => {
  const leader = await startNode();
  const follower = await startFollower(leader.endpoint);
  expect(await open([follower.endpoint], 500).members()).toEqual(sampleMembers);
});

test('all calls work with a follower as the only endpoint', async () => {
  const leader = await startNode();
  const follower = await startFollower(leader.endpoint);
  const client = open([follower.endpoint]);
  expect(await client.changeMembership(removal)).toEqual(leader.admin.changeResult);
  expect(await client.members()).toEqual(sampleMembers);
  expect(await client.transferLeadership('n2')).toBe('00000000000000a2');
  expect(leader.admin.changes).toEqual([removal]);
  // The leader is remembered.
  expect(follower.admin.changes).toHaveLength(1);
  expect(follower.admin.transfers).toEqual([]);
});

test('a leader hint received over TLS is dialed with TLS', async () => {
  const leader = await startNode(identity);
  const follower = await startFollower(leader.endpoint, identity);
  const endpoints = [`https://${follower.endpoint}`];
  const options = { endpoints, timeoutMs: 5000, tls: { ca: identity.cert } };
  const client = new AdminClient(options, { clock: systemClock });
  toClose.push(() => client.close());
  expect(await client.changeMembership(removal)).toEqual(leader.admin.changeResult);
});

test("a former leader's hint leads to the new leader", async () => {
  const leader = await startNode();
  const follower = await startFollower(leader.endpoint);
  const client = open([follower.endpoint]);
  await client.changeMembership(removal);
  const next = await startNode();
  follower.gateway.leaderAddress = next.endpoint;
  leader.gateway.leaderAddress = next.endpoint;
  leader.admin.failures.push(new NotLeaderError('no'));
  await client.changeMembership(removal);
  expect(next.admin.changes).toHaveLength(1);
});

test('a dead endpoint and an unreachable leader hint are skipped', async () => {
  const [port] = await freePorts(1);
  const gone = `127.0.0.1:${port}`;
  const leader = await startNode();
  const confused = await startFollower(gone);
  const client = open([gone, confused.endpoint, leader.endpoint]);
  expect(await client.changeMembership(removal)).toEqual(leader.admin.changeResult);
});

test('a change is retried while another one is in progress', async () => {
  const { admin, endpoint } = await startNode();
  admin.failures.push(new MembershipBusyError('busy'), new MembershipBusyError('busy'));
  expect(await open([endpoint]).changeMembership(removal)).toEqual(admin.changeResult);
  expect(admin.changes).toHaveLength(3);
});

test('without a leader, the last error is reported on timeout', async () => {
  const lost = await startFollower(undefined);
  await expect(open([lost.endpoint], 300).members()).rejects.toMatchObject({
    code: 'NOT_LEADER',
    outcome: 'not-applied',
  });
});

test.each([new DeadlineExceededError('unknown'), new LearnerBehindError('n4 is behind')])(
  'a change is not retried after %s',
  async (failure) => {
    const { admin, endpoint } = await startNode();
    admin.failures.push(failure);
    await expect(open([endpoint]).changeMembership(removal)).rejects.toMatchObject({
      code: failure.code,
      outcome: failure.outcome,
    });
    expect(admin.changes).toHaveLength(1);
  },
);
