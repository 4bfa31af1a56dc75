/** Membership changes through `ClusterAdmin`, on real Raft nodes with a manual clock. */
import { expect, test } from 'vitest';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import { ClusterAdmin } from '../../../service/admin/cluster-admin.ts';
import type { AdminChange, ChangeResult } from '../../../api/admin.ts';
import { PeerUnreachableError } from '../../../api/peer-errors.ts';
import { clusterA } from '../../support/rpc/peer-nodes.ts';
import { idOf, memberOf } from '../../support/raft/core-cluster.ts';
import { NodeCluster } from '../../support/raft/node-cluster.ts';
import type { JoinResult, PeerInfo } from '../../../service/index.ts';

const electionTimeoutMs = 500;

/** Starts a cluster with an admin on its leader. `spares` are running nodes that wait to join. */
async function start(options: { readonly voters: number; readonly spares: number }) {
  const cluster = new NodeCluster({ ...options, seed: 1 });
  const leader = await cluster.leader();
  await cluster.clock.advance(200);
  const { node } = cluster.of(leader);
  const { clock } = cluster;
  const admin = new ClusterAdmin(
    { nodeId: idOf(leader), clusterId: clusterA, electionTimeoutMs },
    {
      node,
      clock,
      requiredVersion: () => 2,
      hello: async (address) => await Promise.resolve(infoAt(address)),
    },
  );
  /** Advances the clock by `ms` and returns the call's result. */
  const settle = async <T>(call: Promise<T>, ms = 300): Promise<T> => {
    const ended = call.then(
      (value) => ({ value }),
      (error: unknown) => ({ error }),
    );
    await clock.advance(ms);
    const end = await ended;
    if ('error' in end) throw end.error;
    return end.value;
  };
  const change = async (request: AdminChange): Promise<ChangeResult> => {
    const deadline = asMonotonicMs(clock.monotonic() + 10_000);
    return await settle(
      admin.change({ change: request, basedOn: asLogIndex(0), force: false }, { deadline }),
    );
  };
  const join = async (number: number): Promise<JoinResult> => {
    const newNode = {
      ...memberOf(number),
      maxClusterVersion: 2,
      nodeId: idOf(number),
      electionTimeoutMs,
    };
    return await settle(admin.join({ ...newNode, staysLearner: false, replaces: undefined }));
  };
  const voters = (): readonly string[] => node.status().membership.voters;
  const followers = [1, 2, 3].filter((number) => number !== leader);
  return { cluster, admin, change, join, voters, leader, followers };
}

function infoAt(address: string): PeerInfo {
  for (let number = 1; number <= 9; number++) {
    const { name, peerAddress, grpcAddress } = memberOf(number);
    if (peerAddress === address) {
      return {
        name,
        grpcAddress,
        maxClusterVersion: 2,
        nodeId: idOf(number),
        clusterId: undefined,
        electionTimeoutMs,
      };
    }
  }
  throw new PeerUnreachableError('no node at this address');
}

test('a cluster grows from one node to three as nodes join', async () => {
  const { cluster, join, voters, admin } = await start({ voters: 1, spares: 2 });
  for (const number of [2, 3]) {
    cluster.isolate(number);
    expect(await join(number)).toMatchObject({ kind: 'joined' });
    // A retry, as after a lost response, gets the same result.
    expect(await join(number)).toMatchObject({ kind: 'joined' });
    cluster.heal(number);
    await cluster.clock.advance(2_000);
    // An active member that asks to join must have lost its disk (M-11).
    await expect(join(number)).rejects.toThrow('its data directory was rolled back');
  }
  expect(voters()).toEqual([1, 2, 3].map(idOf));
  expect(admin.members().members.map(({ standing }) => standing)).toEqual(
    Array.from({ length: 3 }, () => 'voter'),
  );
});

test('adding a node reports what its promotion is waiting for', async () => {
  const { cluster, change, voters } = await start({ voters: 3, spares: 1 });
  const { peerAddress } = memberOf(4);
  const add = { kind: 'add', peerAddress, staysLearner: false, replaces: undefined } as const;
  cluster.isolate(4);
  expect((await change(add)).waitsFor).toBe('is unreachable');
  expect(voters()).toHaveLength(3);
  expect((await change({ ...add })).waitsFor).toBe('is unreachable');
});

test('a waiting node replaces a dead voter in one change of voters', async () => {
  const { cluster, change, voters, followers } = await start({ voters: 3, spares: 1 });
  const [alive = 0, dead = 0] = followers;
  cluster.isolate(dead);
  await cluster.clock.advance(1_000);
  const { name } = memberOf(dead);
  const replace = { kind: 'replace', dead: name, replacement: memberOf(4).peerAddress } as const;
  const begun = await change(replace);
  expect(begun.nodeId).toBe(idOf(4));
  await cluster.clock.advance(2_000);
  expect(voters()).not.toContain(idOf(dead));
  expect(voters()).toContain(idOf(alive));
  expect(voters()).toContain(idOf(4));
  // A repeated request reports completion and changes nothing.
  const again = await change(replace);
  expect(again.waitsFor).toBeUndefined();
  expect(await change(replace)).toEqual(again);
});

test('a removal that would lose the quorum is refused and names the unreachable node (M-8)', async () => {
  const { cluster, change, voters, followers } = await start({ voters: 3, spares: 0 });
  const [alive = 0, dead = 0] = followers;
  cluster.isolate(dead);
  await cluster.clock.advance(1_000);
  const removal = change({ kind: 'remove', member: memberOf(alive).name });
  await expect(removal).rejects.toMatchObject({ code: 'WOULD_LOSE_QUORUM' });
  await expect(removal).rejects.toThrow(memberOf(dead).name);
  expect(voters()).toHaveLength(3);
  await change({ kind: 'remove', member: memberOf(dead).name });
  expect(voters()).toHaveLength(2);
});

test('after a leadership transfer, the old leader rejects changes', async () => {
  const { cluster, admin, change, followers } = await start({ voters: 3, spares: 0 });
  const [successor = 0, other = 0] = followers;
  const deadline = asMonotonicMs(cluster.clock.monotonic() + 10_000);
  const transferred = admin.transfer(memberOf(successor).name, { deadline });
  await cluster.clock.advance(1_000);
  expect(await transferred).toBe(idOf(successor));
  await expect(change({ kind: 'remove', member: memberOf(other).name })).rejects.toMatchObject({
    code: 'NOT_LEADER',
  });
});
