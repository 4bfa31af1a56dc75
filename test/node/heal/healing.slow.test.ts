import { describe, expect, test } from 'vitest';
import { HealingCluster } from './healing-cluster.ts';
import type { HealingNode } from './healing-cluster.ts';

const three = 'n1 n2 n3';
const spare = { staysLearner: true };

function loseDisk(...nodes: readonly HealingNode[]): void {
  for (const node of nodes) node.replaceDisk();
  for (const node of nodes) node.start();
}

function damage(node: HealingNode, paths: RegExp, text = 'damaged'): void {
  const files = [...node.files()].map(
    ([path, bytes]) => [path, paths.test(path) ? Buffer.from(text) : bytes] as const,
  );
  node.replaceDisk(new Map(files));
  node.start();
}

const log = /^\/node\/wal\/.*\.wal$/;
const copiesOf = ({ host }: HealingNode): number =>
  host.disk.paths().filter((path) => path.endsWith('/data/identity')).length;

describe('a node with an empty disk', () => {
  test.each([3, 1])('replaces its member, in a cluster that began with %i', async (count) => {
    const cluster = await HealingCluster.start(count);
    while (cluster.nodes.length < 3) cluster.add();
    await cluster.untilVoters(three);
    const clusterId = cluster.leader?.clusterId;
    for (const node of cluster.nodes) {
      const { id } = node;
      loseDisk(node);
      await cluster.untilVoters(three);
      expect(node.id).not.toBe(id);
      expect(node.parts?.clusterId).toBe(clusterId);
    }
    expect(cluster.audited.filter((action) => action === 'member.replace')).toHaveLength(3);
  });

  test('waits for its turn', async () => {
    const cluster = await HealingCluster.start(5);
    cluster.node(1).host.diskSlowness = 100;
    cluster.node(2).host.diskSlowness = 100;
    loseDisk(cluster.node(1), cluster.node(2));
    await cluster.until(() => {
      const { voters, removed } = cluster.leader?.node.status().membership ?? {};
      expect(voters?.length ?? 5).toBeGreaterThan(3);
      return removed?.size === 2 && voters?.length === 5;
    });
  });

  test('neither joins nor bootstraps without a quorum of the others', async () => {
    const cluster = await HealingCluster.start(3);
    loseDisk(cluster.node(1), cluster.node(2));
    await cluster.run(10_000);
    expect(cluster.node(3).parts?.node.status().membershipIndex).toBe(1);
    cluster.node(3).kill();
    await cluster.run(10_000);
    for (const node of cluster.nodes) expect(node.parts ?? node.failure).toBeUndefined();
  });

  test('bootstraps no second cluster while a read replica of the first one calls', async () => {
    const cluster = await HealingCluster.start(1);
    await cluster.until(() => (cluster.leader?.status().clusterVersion ?? 0) > 1);
    const replica = cluster.add({ admission: { kind: 'replica', members: ['n1:4514'] } });
    await cluster.until(() => replica.parts?.status().leaderId !== undefined);
    loseDisk(cluster.node(1));
    await cluster.run(10_000);
    expect(String(cluster.node(1).failure)).toContain('look for a member at its address');
  });

  test('is refused without auto-heal, unless it names the member at its address', async () => {
    const cluster = await HealingCluster.start(3, { autoHeal: false });
    loseDisk(cluster.node(3));
    await cluster.run(3000);
    expect(String(cluster.node(3).failure)).toContain('is empty');
    cluster.add(
      { autoHeal: false, peerAddress: 'n3:4514', grpcAddress: 'n3:4513' },
      { replaces: 'n3' },
    );
    await cluster.untilVoters('n1 n2 n4');
  });

  test('does not undo its removal', async () => {
    const cluster = await HealingCluster.start(3);
    await cluster.change({ kind: 'remove', member: 'n3' });
    loseDisk(cluster.node(3));
    await cluster.run(5000);
    expect(String(cluster.node(3).failure)).toContain('n3 was removed');
  });

  test('replaces no live member, and no namesake at another address', async () => {
    const cluster = await HealingCluster.start(3);
    cluster.node(3).kill();
    const twin = cluster.add({ name: 'n2', peerAddress: 'n2:4514' });
    const namesake = cluster.add({ name: 'n3' });
    await cluster.run(8000);
    expect(String(twin.failure)).toContain('is alive');
    expect(String(namesake.failure)).toContain('the name n3 is used');
  });
});

describe('an unusable directory', () => {
  test.each([log, /\/identity$/, /\/peers$/, /identity$|\.wal$/])(
    'is set aside after damage to %s',
    async (paths) => {
      const cluster = await HealingCluster.start(3);
      damage(cluster.node(1), paths);
      await cluster.untilVoters(three);
      expect(copiesOf(cluster.node(1))).toBe(1);
      expect(cluster.audited).toContain('node.setAside');
    },
  );

  test.each(['start', 'entry'])('is set aside if it lacks the last %s', async (lacks) => {
    const cluster = await HealingCluster.start(3);
    const node = cluster.node(cluster.node(1).parts === cluster.leader ? 2 : 1);
    const old = node.files();
    if (lacks === 'start') {
      node.kill();
      node.start();
    } else cluster.add({}, spare);
    await cluster.run(3000);
    node.replaceDisk(old);
    node.start();
    cluster.add({}, spare);
    await cluster.until(() => cluster.audited.includes('member.replace'));
    expect(copiesOf(node)).toBe(1);
  });

  test('heals after a loss of power at any step', async () => {
    const cluster = await HealingCluster.start(3);
    const node = cluster.node(3);
    for (let step = 1; step < 50; step += 3) {
      for (const path of node.host.disk.paths())
        if (path.includes('set-aside')) node.host.disk.take(path);
      damage(node, /\/identity$/);
      await cluster.run(1000);
      node.host.crashInOperation(step, 'power loss', step);
      await cluster.until(() => !node.host.isAlive);
      node.start();
      await cluster.untilVoters(three);
      expect(copiesOf(node)).toBe(1);
    }
  });

  test('stays in place until the others have a quorum', async () => {
    const cluster = await HealingCluster.start(3);
    cluster.node(2).kill();
    damage(cluster.node(3), log);
    await cluster.run(15_000);
    expect(copiesOf(cluster.node(3))).toBe(0);
    cluster.node(2).start();
    await cluster.untilVoters(three);
  });

  test('stays in place under a leader whose other voter has a hung disk', async () => {
    const cluster = await HealingCluster.start(3);
    const [hung, damaged] = cluster.nodes.filter(({ parts }) => parts !== cluster.leader);
    if (hung === undefined || damaged === undefined) throw new Error('two nodes must follow');
    hung.host.hangDisk();
    await cluster.run(3000);
    damage(damaged, log);
    await cluster.run(15_000);
    expect(cluster.leader).toBeDefined();
    expect(copiesOf(damaged)).toBe(0);
    hung.host.resumeDisk();
    await cluster.untilVoters(three);
  });

  test('stays in place on a single node, on a removed one, and if a newer build wrote it', async () => {
    const [single, cluster] = [await HealingCluster.start(1), await HealingCluster.start(5)];
    cluster.node(5).kill();
    await cluster.change({ kind: 'remove', member: 'n5' });
    damage(single.node(1), log);
    damage(cluster.node(5), log);
    damage(cluster.node(4), /\/identity$/, 'kvorum identity 99\n');
    for (const each of [single, cluster]) await each.run(10_000);
    expect(String(single.node(1).failure)).toContain('no other voter');
    expect(String(cluster.node(5).failure)).toContain('was removed');
    expect(String(cluster.node(4).failure)).toContain('does not support');
  });

  test('is set aside three times a day, and only the last copy is kept', async () => {
    const cluster = await HealingCluster.start(1);
    while (cluster.nodes.length < 3) cluster.add();
    for (let count = 0; count < 4; count++) {
      await cluster.untilVoters(three);
      damage(cluster.node(1), log);
    }
    await cluster.run(1000);
    expect(String(cluster.node(1).failure)).toContain('3 times already');
    expect(copiesOf(cluster.node(1))).toBe(1);
  });
});

/** Stops the nodes together, and starts them on the given files or their own. Returns the files that they had. */
function restart(
  nodes: readonly HealingNode[],
  copies?: readonly ReturnType<HealingNode['files']>[],
) {
  for (const node of nodes) node.kill();
  const files = nodes.map((node) => node.files());
  for (const [at, node] of nodes.entries()) node.replaceDisk((copies ?? files)[at]);
  for (const node of nodes) node.start();
  return files;
}

describe('voters that are set back', () => {
  test('together keep their files, and the replica and the spare start anew', async () => {
    const cluster = await HealingCluster.start(3);
    const voters = [...cluster.nodes];
    const ids = voters.map(({ id }) => id);
    const learner = cluster.add({}, spare);
    const replica = cluster.add({ admission: { kind: 'replica', members: ['n1:4514'] } });
    await cluster.until(() => [learner, replica].every(({ parts }) => parts?.status().leaderId));
    const copies = restart(voters);
    await cluster.untilVoters(three);
    // The replica and the spare now also take n3 for removed.
    loseDisk(cluster.node(3));
    await cluster.untilVoters(three);
    restart(voters, copies);
    await cluster.until(
      () => copiesOf(learner) === 1 && learner.parts?.health().servesEventual === true,
    );
    expect(replica.failure).toContain('the voters were set back');
    expect(voters.map(({ id, parts }) => parts?.health().servesEventual === true && id)).toEqual(
      ids,
    );
  });

  test('without a third voter neither elect nor give up, and resume once it is set back too', async () => {
    const cluster = await HealingCluster.start(3);
    const ids = cluster.nodes.map(({ id }) => id);
    const copies = restart(cluster.nodes);
    await cluster.untilVoters(three);
    restart(cluster.nodes.slice(0, 2), copies);
    await cluster.run(20_000);
    expect(cluster.leader).toBeUndefined();
    expect(cluster.nodes.map(({ id }) => id)).toEqual(ids);
    restart(cluster.nodes.slice(2), copies.slice(2));
    await cluster.untilVoters(three);
    // They have seen the third voter's later start, and are a quorum without it.
    await cluster.until(() => cluster.audited.includes('member.replace'));
    expect(cluster.nodes.map(copiesOf)).toEqual([0, 0, 1]);
  });

  test('to when there was one voter do not lead beside the others', async () => {
    const cluster = await HealingCluster.start(1);
    const first = cluster.node(1);
    const copies = restart([first]);
    while (cluster.nodes.length < 3) cluster.add();
    await cluster.untilVoters(three);
    restart([first], copies);
    await cluster.until(() => first.failure !== undefined);
    expect(String(first.failure)).toContain('set back to an older copy');
  });
});

describe('a volume that returns', () => {
  test('replaces the member that took its place, once the others have a quorum', async () => {
    const cluster = await HealingCluster.start(3, { exitsIfRemoved: true });
    const node = cluster.node(3);
    const volume = restart([node], [new Map()]);
    await cluster.untilVoters(three);
    cluster.node(2).kill();
    restart([node], volume);
    await cluster.run(10_000);
    expect(copiesOf(node)).toBe(0);
    expect(node.files().has('/node/removed')).toBe(true);
    cluster.node(2).start();
    restart([node]);
    await cluster.untilVoters(three);
    expect(copiesOf(node)).toBe(1);
  });

  test.each([true, false])(
    'of a removed member fails if told to (auto-heal: %s)',
    async (autoHeal) => {
      const cluster = await HealingCluster.start(3, { autoHeal, exitsIfRemoved: true });
      const node = cluster.node(3);
      await cluster.change({ kind: 'remove', member: 'n3' });
      await cluster.run(10_000);
      expect(node.failure).toBeUndefined();
      restart([node]);
      await cluster.until(() => node.failure !== undefined);
      expect(String(node.failure)).toContain('volume claim');
      expect(copiesOf(node)).toBe(0);
    },
  );
});

async function startWithBan(count: number, banned: readonly number[]): Promise<HealingCluster> {
  const cluster = await HealingCluster.start(count);
  for (const node of banned.map((number) => cluster.node(number)))
    node.settings = { ...node.settings, bootstrapBan: 'lift it' };
  return cluster;
}

describe('a ban on bootstrapping', () => {
  test.each([
    [1, [1]],
    [3, [1]],
    [3, [2, 3]],
  ])('keeps %i empty nodes from a second cluster if %j have it', async (count, banned) => {
    const cluster = await startWithBan(count, banned);
    loseDisk(...cluster.nodes);
    await cluster.run(10_000);
    for (const { parts } of cluster.nodes) expect(parts).toBeUndefined();
  });

  test('lets an empty node rejoin', async () => {
    const cluster = await startWithBan(3, [1, 2, 3]);
    loseDisk(cluster.node(1));
    await cluster.untilVoters(three);
    expect(cluster.audited).toContain('member.replace');
  });
});

describe('a spare', () => {
  test('of the same region replaces a dead voter, which returns as a spare', async () => {
    const cluster = await HealingCluster.start(3, { region: 'eu', zone: 'a' });
    cluster.add({ region: 'us', zone: 'a' }, spare);
    const otherZone = cluster.add({ region: 'eu', zone: 'b' }, spare);
    const promoted = cluster.add({ region: 'eu', zone: 'a' }, spare);
    await cluster.run(4000);
    cluster.node(3).kill();
    await cluster.run(9000);
    expect(cluster.audited).not.toContain('member.swap');
    await cluster.untilVoters('n1 n2 n6');

    // Each keeps its present role, whatever its settings say.
    loseDisk(cluster.node(3), promoted);
    await cluster.run(8000);
    await cluster.untilVoters('n1 n2 n6');

    for (const node of [cluster.node(3), otherZone, promoted]) node.kill();
    await cluster.run(16_000);
    expect(cluster.audited.filter((action) => action === 'member.swap')).toHaveLength(1);
    cluster.node(3).start();
    await cluster.untilVoters(three);
  });

  test('replaces a voter whose disk hangs', async () => {
    const cluster = await HealingCluster.start(3);
    const hung = cluster.node(cluster.node(3).parts === cluster.leader ? 2 : 3);
    hung.host.diskSlowness = Infinity;
    cluster.add({}, spare);
    await cluster.untilVoters(`${three} n4`.replace(`${hung.settings.name} `, ''));
    expect(cluster.audited).toContain('member.swap');
  });

  test('replaces a node that died before it had its vote back', async () => {
    const cluster = await HealingCluster.start(3);
    cluster.add({}, spare);
    cluster.node(3).host.diskSlowness = 100;
    loseDisk(cluster.node(3));
    await cluster.until(() => cluster.leader?.node.status().membership.voters.length === 2);
    cluster.node(3).kill();
    await cluster.untilVoters('n1 n2 n4');
    expect(cluster.audited).toContain('member.swap');
  });
});

test('the leader records the addresses of a moved node', async () => {
  const cluster = await HealingCluster.start(3);
  const node = cluster.node(3);
  const moved = { peerAddress: 'n9:4514', grpcAddress: 'n9:4513' };
  node.kill();
  node.settings = { ...node.settings, ...moved };
  node.start();
  await cluster.until(() => cluster.audited.includes('member.move'));
  expect(cluster.leader?.status().members).toContainEqual(expect.objectContaining(moved));
});

test.each([true, false])(
  'a removed node stays out, also alone (auto-heal: %s)',
  async (autoHeal) => {
    const cluster = await HealingCluster.start(3, { autoHeal });
    const node = cluster.node(3);
    node.kill();
    await cluster.change({ kind: 'remove', member: 'n3' });
    await cluster.run(6000);
    node.start();
    await cluster.run(10_000);
    expect(cluster.leader?.status().members).toHaveLength(2);
    for (const each of cluster.nodes) each.kill();
    node.start();
    await cluster.until(() => node.parts !== undefined);
    expect(node.parts?.gateway.lacksState).toBe(true);
  },
);
