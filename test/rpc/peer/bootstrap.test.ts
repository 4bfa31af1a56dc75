import { afterEach, describe, expect, test } from 'vitest';
import type { ClusterId, NodeId } from '../../../base/brand.ts';
import { bootstrapCluster, GrpcBootstrapPeers } from '../../../rpc/peer/bootstrap.ts';
import type { BootstrapPeers } from '../../../rpc/peer/bootstrap.ts';
import {
  BootstrapError,
  PeerRefusedError,
  PeerUnreachableError,
} from '../../../api/peer-errors.ts';
import type { ClusterDecision } from '../../../rpc/peer/ports.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import {
  callPeer,
  clusterA,
  clusterB,
  LineLogger,
  membershipCodec,
  nodeId,
  startPeer,
  systemClock,
} from '../../support/rpc/peer-nodes.ts';

type Disk = {
  nodeId: NodeId;
  name: string;
  up: boolean;
  decided: ClusterDecision | undefined;
  identity: ClusterDecision | undefined;
};

/** In-memory nodes that a test can stop, wipe or misconfigure. */
class World {
  readonly clock = new ManualClock();
  readonly logger = new LineLogger();
  readonly disks = new Map<string, Disk>();
  /** Throws to crash the bootstrap node before or after a step. */
  fault: ((step: string) => void) | undefined;
  /** Host names that resolve to the address of another node. */
  readonly staleNames = new Map<string, string>();
  adoptions = 0;
  decisions = 0;

  constructor(count: number) {
    for (let n = 1; n <= count; n += 1) {
      const blank = { up: true, decided: undefined, identity: undefined };
      this.disks.set(`n${n}`, { nodeId: nodeId(n), name: `n${n}`, ...blank });
    }
  }

  disk(name: string): Disk {
    const disk = this.disks.get(name);
    if (disk === undefined) throw new Error(`no ${name}`);
    return disk;
  }

  #at(address: string): Disk {
    const host = address.slice(0, 2);
    const disk = this.disk(this.staleNames.get(host) ?? host);
    if (!disk.up) throw new PeerUnreachableError(`${address}: down`);
    return disk;
  }

  readonly peers: BootstrapPeers = {
    hello: async (address) => {
      const disk = await Promise.resolve(this.#at(address));
      const { name, nodeId: id } = disk;
      const clusterId = disk.identity?.clusterId;
      return {
        name,
        nodeId: id,
        grpcAddress: `${name}:4512`,
        clusterId,
        electionTimeoutMs: 500,
        maxClusterVersion: 6,
      };
    },
    adopt: async (address, decision) => {
      this.fault?.(`adopt ${address}`);
      const disk = await Promise.resolve(this.#at(address));
      if (disk.identity !== undefined && disk.identity.clusterId !== decision.clusterId) {
        throw new PeerRefusedError('belongs to another cluster');
      }
      disk.identity = decision;
      this.adoptions += 1;
      this.fault?.(`adopted ${address}`);
    },
  };

  /** Runs bootstrap on one node that has no cluster id, as its process would. */
  async run(name: string, signal = new AbortController().signal): Promise<ClusterDecision> {
    const disk = this.disk(name);
    const names = [...this.disks.keys()];
    const decision = await bootstrapCluster(
      {
        self: { name, nodeId: disk.nodeId, grpcAddress: `${name}:4512` },
        initialCluster: new Map(names.map((n) => [n, { peerAddress: `${n}:4511` }])),
        decided: disk.decided,
        signal,
      },
      {
        clock: this.clock,
        random: { next: () => (this.decisions + 0.5) / 16 },
        logger: this.logger,
        peers: this.peers,
        decide: async (made) => {
          this.fault?.('decide');
          disk.decided = await Promise.resolve(made);
          this.decisions += 1;
          this.fault?.('decided');
        },
        adopted: () => disk.identity,
      },
    );
    disk.identity = decision;
    return decision;
  }
}

describe('bootstrap', () => {
  test.each([1, 3, 5])('%i empty nodes become one cluster', async (count) => {
    const world = new World(count);
    const all = Promise.all([...world.disks.keys()].map(async (name) => await world.run(name)));
    await world.clock.advance(1000);
    const decisions = await all;
    expect(new Set(decisions).size).toBe(1);
    expect(decisions[0]?.membership.voters).toEqual(
      Array.from({ length: count }, (_, n) => nodeId(n + 1)),
    );
    expect(decisions[0]?.membership.members.get(nodeId(1))).toEqual({
      name: 'n1',
      peerAddress: 'n1:4511',
      grpcAddress: 'n1:4512',
    });
  });

  test('bootstrap waits for late nodes and logs them every two seconds', async () => {
    const world = new World(3);
    world.disk('n2').up = false;
    world.disk('n3').up = false;
    const bootstrapped = world.run('n1');
    await world.clock.advance(2100);
    world.disk('n2').up = true;
    await world.clock.advance(4000);
    world.disk('n3').up = true;
    await world.clock.advance(500);
    await bootstrapped;
    const waiting = world.logger.lines.filter((line) => line.includes('waiting for nodes'));
    expect(waiting).toEqual([
      'info waiting for nodes to appear {"nodes":"n2 (n2:4511), n3 (n3:4511)","waitsFor":"a response from the peer port of n2, n3, to bootstrap the cluster"}',
      'info waiting for nodes to appear {"nodes":"n2 (n2:4511), n3 (n3:4511)","waitsFor":"a response from the peer port of n2, n3, to bootstrap the cluster"}',
      'info waiting for nodes to appear {"nodes":"n3 (n3:4511)","waitsFor":"a response from the peer port of n3, to bootstrap the cluster"}',
      'info waiting for nodes to appear {"nodes":"n3 (n3:4511)","waitsFor":"a response from the peer port of n3, to bootstrap the cluster"}',
    ]);
  });

  test.each([
    ['n3', 'n2'],
    ['n3', 'n1'],
    ['n1', 'n2'],
  ])('bootstrap waits while the name of %s still leads to %s', async (moved, occupant) => {
    const world = new World(3);
    world.disk(moved).up = false;
    world.staleNames.set(moved, occupant);
    const others = [...world.disks.keys()].filter((name) => name !== moved);
    const waiting = Promise.all(others.map(async (name) => await world.run(name)));
    await world.clock.advance(30_000);
    world.disk(moved).up = true;
    world.staleNames.clear();
    const late = world.run(moved);
    await world.clock.advance(1000);
    expect(new Set([...(await waiting), await late]).size).toBe(1);
    expect(world.logger.lines).toContainEqual(
      expect.stringMatching(`^warn a host name leads to another node.*"found":"${occupant}"`),
    );
  });

  test('an aborted bootstrap rejects with the abort reason', async () => {
    const world = new World(3);
    world.disk('n1').up = false;
    const controller = new AbortController();
    const end = world.run('n2', controller.signal).catch((error: unknown) => error);
    await world.clock.advance(500);
    controller.abort(new Error('stopped'));
    await world.clock.advance(500);
    expect(await end).toEqual(new Error('stopped'));
  });
});

describe('a bootstrap node that crashes resumes with the same cluster', () => {
  const steps = [
    'decide',
    'decided',
    'adopt n2:4511',
    'adopted n2:4511',
    'adopt n3:4511',
    'adopted n3:4511',
  ];
  test.each(steps)('at "%s"', async (step) => {
    const world = new World(3);
    world.fault = (reached) => {
      if (reached === step) throw new Error('crash');
    };
    await expect(world.run('n1')).rejects.toThrow('crash');
    world.fault = undefined;
    const decision = await world.run('n1');
    const ids = [...world.disks.values()].map((disk) => disk.identity?.clusterId);
    expect(ids).toEqual([decision.clusterId, decision.clusterId, decision.clusterId]);
    expect(world.decisions).toBe(1);
  });
});

async function failure(world: World, name: string, waitMs = 1000): Promise<unknown> {
  const end = world.run(name).catch((error: unknown) => error);
  await world.clock.advance(waitMs);
  return await end;
}

describe('bootstrap fails with advice when', () => {
  test.each(['n1', 'n2'])('node %s lost its disk and finds its old cluster', async (wiped) => {
    const world = new World(3);
    const all = Promise.all(['n1', 'n2', 'n3'].map(async (name) => await world.run(name)));
    await world.clock.advance(1000);
    await all;
    Object.assign(world.disk(wiped), {
      nodeId: nodeId(9),
      identity: undefined,
      decided: undefined,
    });
    const error = await failure(world, wiped);
    expect(error).toBeInstanceOf(BootstrapError);
    expect(String(error)).toMatch(/already belongs to cluster .* as a new member/);
    expect(world.decisions).toBe(1);
  });

  test('a node reports a different name than the list has, for a minute', async () => {
    const world = new World(3);
    world.disk('n3').name = 'n2';
    expect(String(await failure(world, 'n1', 61_000))).toContain('the node there is named "n2"');
  });

  test('two nodes have the same id', async () => {
    const world = new World(3);
    world.disk('n3').nodeId = nodeId(2);
    expect(String(await failure(world, 'n1'))).toContain('have the same node id');
    expect(world.decisions).toBe(0);
  });

  test('this node is not in the list', async () => {
    const world = new World(2);
    const self = { name: 'x', nodeId: nodeId(1), grpcAddress: 'x:1' };
    const result = bootstrapCluster(
      {
        self,
        initialCluster: new Map([['n1', { peerAddress: 'n1:1' }]]),
        decided: undefined,
        signal: new AbortController().signal,
      },
      {
        clock: world.clock,
        random: { next: () => 0 },
        logger: world.logger,
        peers: world.peers,
        decide: async () => await Promise.resolve(),
        adopted: () => undefined,
      },
    );
    await expect(result).rejects.toThrow('this node is named "x"');
  });

  test('another cluster adopted a peer in the meantime', async () => {
    const world = new World(3);
    world.fault = (step) => {
      if (step !== 'decided') return;
      const other = { clusterId: clusterB } as ClusterDecision;
      world.disk('n2').identity = other;
    };
    expect(String(await failure(world, 'n1'))).toContain('n2 (n2:4511) refused to join');
  });
});

function decisionFor(clusterId: ClusterId): ClusterDecision {
  return {
    clusterId,
    membership: {
      voters: [nodeId(2)],
      learners: [],
      members: new Map([
        [nodeId(2), { name: 'n2', peerAddress: '127.0.0.1:1', grpcAddress: '127.0.0.1:2' }],
      ]),
    },
    stampedAt: systemClock.wall(),
  };
}

describe('over gRPC', () => {
  const toClose: { close(): void }[] = [];
  afterEach(() => {
    for (const item of toClose.splice(0)) item.close();
  });

  const calls = new GrpcBootstrapPeers('n1', { clock: systemClock, membershipCodec, callPeer });
  async function emptyNode(name: string) {
    const adopted: ClusterDecision[] = [];
    const server = await startPeer({
      id: nodeId(2),
      name,
      cluster: {},
      service: {
        cluster: () => undefined,
        clusterId: () => adopted[0]?.clusterId,
        adopt: async (made) => void (await Promise.resolve(adopted.push(made))),
      },
    });
    toClose.push(server);
    return { address: `127.0.0.1:${server.port}`, adopted };
  }

  test('a node responds to Hello, and Adopt is idempotent', async () => {
    const { address, adopted } = await emptyNode('n2');
    const empty = {
      name: 'n2',
      nodeId: nodeId(2),
      grpcAddress: '127.0.0.1:4500',
      electionTimeoutMs: 500,
      maxClusterVersion: 6,
    };
    expect(await calls.hello(address)).toEqual({ ...empty, clusterId: undefined });
    const made = decisionFor(clusterA);
    await Promise.all([calls.adopt(address, made, 'n2'), calls.adopt(address, made, 'n2')]);
    await calls.adopt(address, made, 'n2');
    expect(adopted).toEqual([made]);
    expect(await calls.hello(address)).toEqual({ ...empty, clusterId: clusterA });
  });

  test('a node rejects a second cluster, and a membership that omits it', async () => {
    const { address } = await emptyNode('n2');
    await calls.adopt(address, decisionFor(clusterA), 'n2');
    await expect(calls.adopt(address, decisionFor(clusterB), 'n2')).rejects.toThrow(
      `node "n2" belongs to cluster ${clusterA}, not to ${clusterB}`,
    );
    const other = await emptyNode('n7');
    await expect(calls.adopt(other.address, decisionFor(clusterA), 'n2')).rejects.toThrow(
      PeerRefusedError,
    );
  });

  test('a node does not acknowledge a decision in place of another member', async () => {
    const { address, adopted } = await emptyNode('n2');
    await expect(calls.adopt(address, decisionFor(clusterA), 'n3')).rejects.toThrow(
      PeerUnreachableError,
    );
    expect(adopted).toEqual([]);
  });

  test('an address without a listener fails with a retryable error', async () => {
    await expect(calls.hello('127.0.0.1:1')).rejects.toThrow(PeerUnreachableError);
  });
});
