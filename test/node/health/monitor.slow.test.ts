/** Health monitors on real Raft nodes, on a manual clock. The election timeout is 500 ms. */
import { expect, test, vi } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/logger.ts';
import { HealthMonitor } from '../../../node/health/monitor.ts';
import type { MembershipChange } from '../../../raft/index.ts';
import { idOf, memberOf } from '../../support/raft/core-cluster.ts';
import { NodeCluster } from '../../support/raft/node-cluster.ts';

function watch(cluster: NodeCluster, number: number, isReplica: boolean) {
  const { clock } = cluster;
  const { node, log } = cluster.of(number);
  const world = {
    syncMs: 0,
    isFailing: false,
    isLow: false,
    isWaiting: false,
    lacksState: false,
    isRemoved: false,
    isJoiningGroup: false,
    isolationReason: '',
    probes: 0,
  };
  const sync = async () => {
    for (let ms = 0; ms < world.syncMs; ms += 100) await pause(clock, 100);
  };
  // Group commit: the writes that arrive during a sync share the next one.
  let running = Promise.resolve();
  let next: Promise<void> | undefined;
  const append = log.append.bind(log);
  log.append = async (write) => {
    await append(write);
    next ??= running = running.then(async () => {
      next = undefined;
      await sync();
    });
    await next;
  };
  const write = async () => {
    world.probes += 1;
    await sync();
    return !world.isFailing;
  };
  /** The cause after each reported change. */
  const changes: string[] = [];
  const cause = (): string => monitor.sample().unready?.cause ?? 'ready';
  const monitor: HealthMonitor = new HealthMonitor({
    node,
    nodeId: idOf(number),
    probe: { write, close: async () => await Promise.resolve() },
    space: () => world,
    isReplica,
    hasState: true,
    lacksState: () => world.lacksState,
    isolationReason: () => world.isolationReason,
    isJoiningGroup: () => world.isJoiningGroup,
    isRemoved: () => world.isRemoved,
    clock,
    logger: silentLogger,
    onChange: () => changes.push(cause()),
    onFatal: (error) => expect.unreachable(String(error)),
  });
  monitor.start();
  return { number, node, world, monitor, changes, cause, health: () => monitor.sample() };
}

async function start({ isReplica = false } = {}) {
  const cluster = new NodeCluster({ voters: 3, seed: 1 });
  const { clock } = cluster;
  const first = await cluster.leader();
  const leader = watch(cluster, first, false);
  const one = watch(cluster, (first % 3) + 1, isReplica);
  const other = watch(cluster, ((first + 1) % 3) + 1, false);
  const all = [leader, one, other];
  await clock.advance(1000);
  for (const { changes } of all) expect(changes.splice(0).at(-1)).toBe('ready');
  const writeFor = async (ms: number) => {
    for (let passed = 0; passed < ms; passed += 250) {
      for (const { node } of all) node.propose(Uint8Array.of(1), () => undefined);
      await clock.advance(250);
    }
  };
  return { cluster, clock, leader, one, other, all, writeFor };
}

test('a follower whose disk hangs on an idle cluster is unready and does not count, until it recovers', async () => {
  const { clock, leader, one } = await start();
  expect(leader.health().quorum).toEqual({ impaired: [], toleratedFailures: 1 });
  one.world.syncMs = Infinity;
  await clock.advance(7500);
  expect(one.health()).toMatchObject({ disk: { state: 'stalled' }, servesEventual: true });
  expect(one.monitor.readObstacle).toContain('disk is stalled');
  expect(one.world.probes).toBe(1);
  expect(leader.health().quorum).toEqual({
    impaired: [{ id: idOf(one.number), impairment: 'disk stalled' }],
    toleratedFailures: 0,
  });
  one.world.syncMs = 0;
  await clock.advance(5500);
  expect([one.changes, leader.changes]).toEqual([['disk stalled', 'ready'], []]);
});

test('an idle leader whose disk hangs is replaced, and the others stay ready', async () => {
  const { clock, leader, all } = await start();
  leader.world.syncMs = Infinity;
  await clock.advance(7500);
  expect(leader.node.leaderTerm).toBeUndefined();
  expect(all.map(({ changes }) => changes)).toEqual([['disk stalled'], [], []]);
});

test('a node that is to vote is ready only once it does', async () => {
  const manual = { autoPromote: false };
  const cluster = new NodeCluster({ voters: 1, spares: 1, seed: 1, configs: { 1: manual } });
  const { node } = cluster.of(await cluster.leader());
  const joiner = watch(cluster, 2, false);
  const causeAfter = async (change: MembershipChange) => {
    void node.changeMembership({ change, basedOn: node.status().membershipIndex, force: false });
    await cluster.clock.advance(2000);
    return joiner.cause();
  };
  const learners = new Map([[idOf(2), memberOf(2)]]);
  expect(await causeAfter({ kind: 'addLearners', learners })).toBe('catching up');
  expect(await causeAfter({ kind: 'promote', nodes: [idOf(2)] })).toBe('ready');
});

test('a disk whose probes fail is stalled', async () => {
  const { clock, one } = await start();
  one.world.isFailing = true;
  await clock.advance(7500);
  expect(one.changes).toEqual(['disk stalled']);
});

test('a busy node writes no probes', async () => {
  const { all, writeFor } = await start();
  await writeFor(5000);
  expect(all.map(({ world }) => world.probes)).toEqual([0, 0, 0]);
});

test.each([300, 1000])('no node turns unready if all syncs take %i ms', async (syncMs) => {
  const { clock, leader, all, writeFor } = await start();
  for (const { world } of all) world.syncMs = syncMs;
  await writeFor(20_000);
  expect(leader.health()).toMatchObject({ disk: { state: 'slow' }, quorum: { impaired: [] } });
  await clock.advance(8000);
  expect(all.flatMap(({ changes }) => changes)).toEqual([]);
});

test.each(['busy', 'idle'])('a %s node whose every sync is a stall does not flap', async (load) => {
  const { clock, one, writeFor } = await start();
  one.world.syncMs = 6000;
  await (load === 'busy' ? writeFor(30_000) : clock.advance(30_000));
  expect(one.changes.at(-1)).toBe('disk stalled');
  expect(one.changes).not.toContain('ready');
});

test('a follower that lags by seconds is unready, however few the entries', async () => {
  const { leader, one, writeFor } = await start();
  one.world.syncMs = 4000;
  await writeFor(7000);
  expect(leader.health().quorum?.impaired).toMatchObject([{ impairment: 'catching up' }]);
  await writeFor(13_000);
  one.world.syncMs = 0;
  await writeFor(1000);
  expect(one.changes).toEqual(['catching up', 'ready']);
});

test.each(['busy', 'idle'])(
  'a %s leader is unready if its followers cannot write',
  async (load) => {
    const { clock, leader, one, other, writeFor } = await start();
    for (const { world } of [one, other]) world.syncMs = Infinity;
    await (load === 'busy' ? writeFor(7500) : clock.advance(7500));
    expect(leader.cause()).toBe('no quorum');
    expect(leader.health().quorum?.toleratedFailures).toBe(-1);
  },
);

test('a new leader gives the voters time to respond before it reports no quorum', async () => {
  const { clock, leader, one } = await start();
  const core = leader.node.status();
  const [stalled, distant] = core.peers;
  const peers = [
    { ...stalled, disk: { ...stalled.disk, stalledMs: 60_000 } },
    { ...distant, silentMs: undefined },
  ];
  const status = vi.spyOn(one.node, 'status');
  status.mockReturnValue({ ...core, peers });
  expect(one.cause()).toBe('ready');
  await clock.advance(5000);
  expect(one.cause()).toBe('no quorum');
  status.mockRestore();
});

test('a full disk makes a node unready only if the others go on without it, and never dead', async () => {
  const { leader, one, other, all, writeFor } = await start();
  const fill = ({ world, node }: typeof one) => {
    Object.assign(world, { syncMs: Infinity, isLow: true, isWaiting: true });
    node.onDiskSpace(true);
  };
  fill(one);
  await writeFor(6000);
  expect(leader.health().quorum?.impaired).toMatchObject([{ impairment: 'disk nearly full' }]);
  fill(other);
  await writeFor(60_000);
  expect(all.map(({ changes }) => changes)).toEqual([[], ['disk full'], []]);
  expect(one.health().isLive).toBe(true);
});

test('a disk that has hung for a minute asks for a restart, once the cluster has gone on', async () => {
  const { clock, one, writeFor } = await start();
  one.world.syncMs = Infinity;
  await clock.advance(65_000);
  expect(one.health().isLive).toBe(true);
  await writeFor(6000);
  expect(one.health()).toMatchObject({ isLive: false, servesEventual: false });
});

test.each([
  ['voter', 1500],
  ['replica', 10_000],
])('a %s that is cut off is ready for %i ms, and serves eventual reads', async (kind, ms) => {
  const { cluster, clock, one } = await start({ isReplica: kind === 'replica' });
  cluster.isolate(one.number);
  await clock.advance(ms - 300);
  expect(one.changes).toEqual([]);
  await clock.advance(600);
  expect(one.health()).toMatchObject({ servesEventual: true, isLive: true });
  cluster.heal(one.number);
  await clock.advance(1000);
  expect([one.changes[0], one.cause()]).toEqual(['no leader', 'ready']);
});

test('a replica becomes ready although its round trip exceeds two election timeouts', async () => {
  const { cluster, clock, one } = await start();
  const status = one.node.status.bind(one.node);
  one.node.status = () => ({ ...status(), leaderTimeoutMs: 150 });
  one.node.ageMs = () => 400;
  one.node.requestRead = () => undefined;
  const distant = watch(cluster, one.number, true);
  await clock.advance(1000);
  expect(distant.cause()).toBe('ready');
});

test('a node whose heartbeats prove nothing stays ready by strong reads', async () => {
  const { one, writeFor } = await start();
  one.node.ageMs = () => undefined;
  await writeFor(8000);
  expect(one.changes).toEqual([]);
});

test('a pause of the process is no stall of its disk', async () => {
  const { clock, one } = await start();
  one.world.syncMs = 500;
  while (one.world.probes === 0) await clock.advance(50);
  clock.jump(20_000);
  await clock.advance(3000);
  expect(one.changes).not.toContain('disk stalled');
  expect(one.cause()).toBe('ready');
});

test('a node that is stopping, lacks its state or was removed serves no reads', async () => {
  const { leader, one, other, all } = await start();
  leader.monitor.stop();
  one.world.lacksState = true;
  other.world.isRemoved = true;
  expect(all.map(({ cause }) => cause())).toEqual(['stopping', 'catching up', 'removed']);
  expect(all.filter(({ health }) => health().servesEventual)).toEqual([]);
});

test('a node is unready until its group has joined, but may read in order to join', async () => {
  const { clock, leader } = await start();
  leader.world.isJoiningGroup = true;
  await clock.advance(500);
  expect(leader.health().unready?.reason).toContain('has not joined');
  expect(leader.health().servesEventual).toBe(false);
  expect(leader.monitor.readObstacle).toBeUndefined();
  leader.world.isJoiningGroup = false;
  expect(leader.cause()).toBe('ready');
});

test('a node of a detached group is unready, but may read in order to reconnect', async () => {
  const { clock, leader } = await start();
  leader.world.isolationReason = 'group g2 was restored';
  await clock.advance(500);
  expect(leader.health()).toMatchObject({
    unready: { cause: 'detached', reason: 'group g2 was restored' },
    servesEventual: false,
    isLive: true,
  });
  expect(leader.monitor.readObstacle).toBeUndefined();
});
