import { expect, test } from 'vitest';
import { PeerRefusedError, PeerUnreachableError } from '../../../api/index.ts';
import type { ReplicaStanding } from '../../../service/index.ts';
import { pause } from '../../../base/clock.ts';
import { ReplicaLifecycle } from '../../../node/replica/lifecycle.ts';
import { FakeAdminNode, membership } from '../../service/admin/fake-admin-node.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { clusterA, LineLogger, nodeId } from '../../support/rpc/peer-nodes.ts';

/** Only the addresses in `world.responses` are reachable. The leader is h1. */
function startReplica(joinAddresses = ['join:1']) {
  const clock = new ManualClock();
  const logger = new LineLogger();
  const status = new FakeAdminNode(membership({ voters: [1, 2] })).status();
  const world = {
    ageMs: undefined as number | undefined,
    isDiverged: false,
    delayMs: 0,
    responses: new Map<string, ReplicaStanding | Error>(),
    calls: [] as string[],
    ended: [] as string[],
  };
  const replica = new ReplicaLifecycle({
    self: { clusterId: clusterA, nodeId: nodeId(9), peerAddress: 'r:1', electionTimeoutMs: 500 },
    joinAddresses,
    node: {
      ageMs: () => world.ageMs,
      get isDiverged() {
        return world.isDiverged;
      },
      status: () => status,
    },
    report: async ({ address, report, timeoutMs }) => {
      world.calls.push(`${report.isLeaving ? 'leave' : 'ask'} ${address}`);
      if (timeoutMs === 0) throw new PeerUnreachableError('no time to connect');
      if (world.delayMs > 0) await pause(clock, world.delayMs);
      const response = await Promise.resolve(world.responses.get(address));
      if (response === undefined) throw new PeerUnreachableError('no response');
      if (response instanceof Error) throw response;
      return response;
    },
    clock,
    logger,
    onCurrent: () => undefined,
    onEnded: (reason) => world.ended.push(reason),
    onFatal: (error) => expect.unreachable(String(error)),
  });
  return { clock, logger, world, replica };
}

test('has caught up from when its state is first current', async () => {
  const { clock, world, replica } = startReplica();
  const after = async (ageMs: number | undefined, waitMs: number) => {
    world.ageMs = ageMs;
    await clock.advance(waitMs);
    return replica.hasCaughtUp;
  };
  expect(await after(undefined, 200)).toBe(false);
  expect(await after(5000, 200)).toBe(false);
  expect(await after(100, 200)).toBe(true);
  expect(await after(undefined, 11_000)).toBe(true);
});

test('follows a redirect that was slow to arrive', async () => {
  const { clock, world } = startReplica();
  world.delayMs = 5000;
  world.responses.set('h1:4514', { kind: 'redirect', leader: 'new:1' });
  world.responses.set('new:1', { kind: 'removed' });
  await clock.advance(15_000);
  expect(world.ended).toEqual(['this replica is no longer a member of the cluster']);
});

test('asks nobody while it is current', async () => {
  const { clock, world } = startReplica();
  world.ageMs = 100;
  await clock.advance(10_000);
  expect(world.calls).toEqual([]);
});

test('outlasts a partition, and ends once the leader says that it was removed', async () => {
  const { clock, world, replica } = startReplica();
  world.responses.set('h1:4514', new PeerRefusedError('another cluster has this address now'));
  await clock.advance(20_000);
  expect(world.ended).toEqual([]);
  world.responses.set('join:1', { kind: 'redirect', leader: 'h7:4514' });
  world.responses.set('h7:4514', { kind: 'removed' });
  await clock.advance(10_000);
  expect(world.ended).toEqual(['this replica is no longer a member of the cluster']);
  await replica.leave();
  expect(world.calls.at(-1)).toBe('ask h7:4514');
});

test('ends if the address that it joined through belongs to another cluster', async () => {
  const { clock, world } = startReplica();
  world.responses.set('join:1', new PeerRefusedError('another cluster'));
  await clock.advance(10_000);
  expect(world.ended).toHaveLength(1);
});

test('goes on while only some of its join addresses belong to another cluster', async () => {
  const { clock, world } = startReplica(['join:1', 'join:2']);
  world.responses.set('join:1', new PeerRefusedError('another cluster'));
  await clock.advance(30_000);
  expect(world.ended).toEqual([]);
  world.responses.set('join:2', new PeerRefusedError('another cluster'));
  await clock.advance(30_000);
  expect(world.ended).toHaveLength(1);
});

test('ends when it is fenced', async () => {
  const { clock, world } = startReplica();
  world.isDiverged = true;
  await clock.advance(1000);
  expect(world.ended).toEqual(["this replica's state has diverged from the cluster"]);
});

test('leaves through the next member if the leader does not respond', async () => {
  const { clock, world, replica } = startReplica();
  world.responses.set('h2:4514', { kind: 'removed' });
  await Promise.all([replica.leave(), clock.advance(100)]);
  expect(world.calls).toEqual(['leave h1:4514', 'leave h2:4514']);
});

test('gives up leaving after 3 s', async () => {
  const { clock, logger, replica } = startReplica();
  await Promise.all([replica.leave(), clock.advance(3000)]);
  expect(logger.lines.at(-1)).toContain('could not leave');
});
