/** Read leases through the node loop: tickets, waiting reads and shutdown. */
import { expect, test } from 'vitest';
import { asLogIndex } from '../../base/brand.ts';
import { silentLogger } from '../../base/logger.ts';
import { transferBeforeShutdown } from '../../raft/index.ts';
import type { ReadTicket } from '../../raft/index.ts';
import { NodeCluster } from '../support/raft/node-cluster.ts';

async function start() {
  const cluster = new NodeCluster({ voters: 3, seed: 1 });
  const first = await cluster.leader();
  await cluster.clock.advance(200);
  const leader = cluster.of(first).node;
  const [near = 0, far = 0] = [1, 2, 3].filter((number) => number !== first);
  const holder = cluster.of(near).node;
  expect(holder.tryHolderTicket()).toBeUndefined();
  void leader.changeMembership({
    basedOn: leader.status().membershipIndex,
    change: { kind: 'setPlacement', readLeaseRegions: ['default'] },
  });
  await cluster.clock.advance(200);
  const outcomes: string[] = [];
  const write = async (text: string): Promise<void> => {
    leader.propose(new TextEncoder().encode(text), ({ kind }) => outcomes.push(kind));
    await cluster.clock.advance(1);
  };
  const ticket = (): ReadTicket => {
    const taken = holder.tryHolderTicket();
    if (taken === undefined) throw new Error('the node holds no read lease');
    return taken;
  };
  const waitUnder = (under: ReadTicket): readonly (ReadTicket | undefined)[] => {
    const settled: (ReadTicket | undefined)[] = [];
    holder.whenAppliedUnder(under, (result) => settled.push(result));
    return settled;
  };
  return { cluster, first, leader, holder, near, far, outcomes, write, ticket, waitUnder };
}

test('an isolated holder serves reads until its lease ends', async () => {
  const { cluster, leader, holder, near, ticket } = await start();
  expect(leader.tryHolderTicket()).toBeUndefined();
  expect(leader.status().peers.map(({ holdsReadLease }) => holdsReadLease)).toEqual([true, true]);
  cluster.isolate(near);
  const taken = ticket();
  const kinds: unknown[] = [];
  holder.requestRead((result) => kinds.push(result?.kind));
  await cluster.clock.advance(100);
  expect([kinds, holder.holds(taken)]).toEqual([['readLease'], true]);
  await cluster.clock.advance(350);
  expect([holder.holds(taken), holder.status().holdsReadLease]).toEqual([false, false]);
});

test('a ticket covers uncommitted entries, and a read waits only as far as it asks', async () => {
  const { cluster, holder, far, write, ticket, waitUnder } = await start();
  const applied = holder.status().lastApplied;
  cluster.isolate(far);
  await write('a');
  const taken = ticket();
  expect(taken.readIndex).toBe(applied + 1);
  const entries = holder.unappliedEntries(applied, taken.readIndex);
  expect(entries?.map(({ command }) => new TextDecoder().decode(command))).toEqual(['a']);
  expect(holder.unappliedEntries(applied, applied)).toEqual([]);
  expect(holder.unappliedEntries(applied, asLogIndex(applied + 2))).toBeUndefined();
  expect(holder.unappliedEntries(asLogIndex(0), applied)).toBeUndefined();
  expect(waitUnder({ ...taken, readIndex: applied })).toHaveLength(1);
  const settled = waitUnder(taken);
  await cluster.clock.advance(100);
  expect(settled).toEqual([]);
  await cluster.clock.advance(400);
  expect(settled).toEqual([taken]);
});

test('a waiting read fails when the lease ends, and at once if it has', async () => {
  const { cluster, first, far, write, ticket, waitUnder } = await start();
  cluster.isolate(far);
  await write('a');
  cluster.isolate(first);
  const taken = ticket();
  const settled = waitUnder(taken);
  await cluster.clock.advance(400);
  expect(settled).toEqual([undefined]);
  expect(waitUnder(taken)).toEqual([undefined]);
});

test('a holder that stops gracefully delays no write', async () => {
  const { cluster, holder, near, outcomes, write } = await start();
  let isDone = false;
  void transferBeforeShutdown(holder, { clock: cluster.clock, logger: silentLogger }).then(() => {
    isDone = true;
    cluster.isolate(near);
  });
  await cluster.clock.advance(120);
  expect(isDone).toBe(true);
  await write('a');
  expect(outcomes).toEqual(['committed']);
});

test('a leader that stops gracefully hands over at once, and takes no read lease', async () => {
  const { cluster, leader } = await start();
  void transferBeforeShutdown(leader, { clock: cluster.clock, logger: silentLogger });
  await cluster.clock.advance(1);
  expect(leader.leadership().role).toBe('follower');
  expect(leader.leadership().leader).toBeDefined();
  await cluster.clock.advance(200);
  expect([leader.status().holdsReadLease, leader.mayDelayCommits]).toEqual([false, false]);
});
