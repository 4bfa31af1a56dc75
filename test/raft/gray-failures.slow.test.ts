/** Slow disks, slow links and starved processes, and members with different election timeouts. */
import { describe, expect, it } from 'vitest';
import { asLogIndex, asMonotonicMs } from '../../base/brand.ts';
import { HolderBackoffs } from '../../raft/core/reads/holder-backoffs.ts';
import { CommitTimes } from '../../raft/core/replication/commit-times.ts';
import { idOf } from '../support/raft/core-cluster.ts';
import { NodeCluster } from '../support/raft/node-cluster.ts';

const timeoutMs = 500;
const all = [1, 2, 3];

async function start(options = {}) {
  const cluster = new NodeCluster({ voters: 3, seed: 1, ...options });
  for (const number of all) cluster.diskMs.set(number, 1);
  await cluster.clock.advance(6000);
  void cluster.of(await cluster.leader()).node.transferLeadership(idOf(1));
  await cluster.clock.advance(1000);
  expect(await cluster.leader()).toBe(1);
  return cluster;
}

/** Writes every 100 ms, and returns the sorted latencies; Infinity for a write that failed. */
async function load(cluster: NodeCluster, ms: number) {
  const { clock } = cluster;
  const latencies: number[] = [];
  for (let spent = 0; spent < ms; spent += 100) {
    const began = clock.monotonic();
    const leader = all.find((number) => cluster.of(number).node.leaderTerm !== undefined) ?? 1;
    cluster.of(leader).node.propose(Uint8Array.of(1), ({ kind }) => {
      latencies.push(kind === 'committed' ? clock.monotonic() - began : Infinity);
    });
    await clock.advance(100);
  }
  return latencies.toSorted((a, b) => a - b);
}

const longest = async (cluster: NodeCluster, ms: number) => (await load(cluster, ms)).at(-1);
const termOf = (cluster: NodeCluster) => cluster.of(2).node.leadership().term;

describe('disks that are all slow', () => {
  it.each([0.6, 1.05, 3])(
    'fail no write and cause no election at %f E a sync (Q-10)',
    async (share) => {
      const cluster = await start();
      const term = termOf(cluster);
      for (const number of all) cluster.diskMs.set(number, share * timeoutMs - 20 * (number - 1));
      expect(await longest(cluster, 15_000)).toBeLessThan(2.1 * share * timeoutMs);
      expect(termOf(cluster)).toBe(term);
    },
  );

  it.each([1, 2, 3, 4, 5])('elect a leader at 3 E a sync, seed %i (E-19)', async (seed) => {
    const cluster = new NodeCluster({ voters: 3, seed });
    for (const number of all) cluster.diskMs.set(number, 3 * timeoutMs);
    await cluster.clock.advance(30_000);
    expect(await longest(cluster, 5000)).toBeLessThan(Infinity);
  });

  it('allow a leadership transfer', async () => {
    const cluster = await start();
    for (const number of all) cluster.diskMs.set(number, 2 * timeoutMs);
    await load(cluster, 6000);
    const outcome = cluster.of(1).node.transferLeadership(idOf(2));
    await cluster.clock.advance(8000);
    expect(await outcome).toEqual({ kind: 'transferred', leader: idOf(2) });
  });
});

describe('one slow disk', () => {
  const preferred = { placement: { leaderRegions: ['r1', 'r2'], readLeaseRegions: [] } };
  const leased = { placement: { leaderRegions: [], readLeaseRegions: ['r1', 'r2', 'r3'] } };

  it('loses the leadership, and is preferred again only when it has recovered (Q-12)', async () => {
    const cluster = await start(preferred);
    cluster.diskMs.set(1, 50);
    await load(cluster, 10 * timeoutMs);
    expect(await longest(cluster, 20_000)).toBeLessThan(10);
    expect(await cluster.leader()).toBe(2);
    cluster.diskMs.set(1, 1);
    await load(cluster, 30 * timeoutMs);
    expect(await cluster.leader()).toBe(1);
  });

  it('keeps the leadership if the round trips hide it', async () => {
    const cluster = await start();
    cluster.linkMs = 45;
    cluster.diskMs.set(1, 50);
    await load(cluster, 10_000);
    expect(await cluster.leader()).toBe(1);
  });

  it('keeps the leadership if no quorum exists without it', async () => {
    const cluster = await start();
    cluster.isolate(3);
    await cluster.clock.advance(2 * timeoutMs);
    cluster.diskMs.set(1, 2 * timeoutMs);
    expect(await longest(cluster, 10_000)).toBeLessThan(Infinity);
  });

  it.each([1, 3])('on n%i stops delaying writes under read leases (G-9)', async (slow) => {
    const cluster = await start(leased);
    cluster.diskMs.set(slow, 50);
    await load(cluster, 20 * timeoutMs);
    expect(await longest(cluster, 10_000)).toBeLessThan(10);
    cluster.diskMs.set(slow, 1);
    await load(cluster, 5 * timeoutMs);
    expect(cluster.of(slow).node.status().holdsReadLease).toBe(true);
  });
});

it('a round trip of three election timeouts allows elections, writes and reads (E-13, E-19, Q-4)', async () => {
  const cluster = new NodeCluster({ voters: 3, seed: 1 });
  cluster.linkMs = 1.5 * timeoutMs;
  await cluster.clock.advance(40_000);
  expect(await longest(cluster, 5000)).toBeLessThan(Infinity);
  const { node } = cluster.of(((await cluster.leader()) % 3) + 1);
  let isServed = false;
  const read = () => node.requestRead((ticket) => (ticket ? (isServed = true) : read()));
  read();
  await cluster.clock.advance(15_000);
  expect(isServed).toBe(true);
});

it('processes that pause all the time elect a leader and keep it (T-6)', async () => {
  const cluster = new NodeCluster({ voters: 3, seed: 1 });
  const starve = async () => {
    for (let count = 0; count < 40; count += 1) {
      cluster.clock.jump(600);
      await cluster.clock.advance(10);
    }
    return cluster.of(1).node.leadership();
  };
  const first = await starve();
  expect(first.leader).toBeDefined();
  expect(await starve()).toEqual(first);
});

describe('different election timeouts', () => {
  const long = {
    electionTimeoutMs: 5000,
    leaseMs: 4500,
    heartbeatMs: 1000,
    pauseSuspectMs: 2500,
    stallStepDownMs: 5000,
  };

  it('a lease ends before the shortest promise (Q-13)', async () => {
    const cluster = await start({ configs: { 1: { ...long, heartbeatMs: 50 } } });
    cluster.isolate(1);
    expect(cluster.of(1).node.status().leaseHeld).toBe(true);
    await cluster.clock.advance(0.9 * timeoutMs);
    expect(cluster.of(1).node.status()).toMatchObject({ role: 'leader', leaseHeld: false });
  });

  it('followers wait for the rarer heartbeats of their leader (E-19)', async () => {
    const cluster = await start({ configs: { 1: long } });
    const term = termOf(cluster);
    await cluster.clock.advance(20_000);
    expect(termOf(cluster)).toBe(term);
  });

  it('a restart with a shorter one keeps the earlier promise (E-12)', async () => {
    const cluster = new NodeCluster({ voters: 3, seed: 1, promisedMs: 20_000 });
    await cluster.clock.advance(19_999);
    expect(termOf(cluster)).toBe(1);
    expect(all).toContain(await cluster.leader());
  });
});

it('the back-off of a holder grows to minutes, and is forgotten after a calm period', () => {
  const backoffs = new HolderBackoffs({ electionTimeoutMs: 1000 });
  let now = 0;
  const fail = () => {
    const from = now;
    backoffs.onFailure('replica:1', asMonotonicMs(now));
    while (backoffs.isBackingOff('replica:1', asMonotonicMs(now))) now += 1000;
    return (now - from) / 1000;
  };
  expect(Array.from({ length: 7 }, fail)).toEqual([1, 4, 16, 64, 256, 256, 256]);
  now += 3_600_000;
  expect(fail()).toBe(1);
});

it('a lag is exact while it is short, and never overstated', () => {
  const times = new CommitTimes();
  for (let at = 1; at <= 10_000; at += 1) times.record(asLogIndex(at), asMonotonicMs(at));
  const lagOf = (index: number) => times.lagMs(asLogIndex(index), asMonotonicMs(10_000));
  expect([10_000, 9899, 0].map(lagOf)).toEqual([0, 100, 9999]);
  expect(lagOf(5000)).toBeGreaterThan(256);
  expect(lagOf(5000)).toBeLessThan(5000);
});
