/** Members that store the log in time, but apply it late (K-12, K-13). */
import { expect, it } from 'vitest';
import { idOf } from '../support/raft/core-cluster.ts';
import { NodeCluster } from '../support/raft/node-cluster.ts';

const limits = {
  applyAheadBytesMax: 10_000,
  applyBatchBytesMax: 1000,
  appendBytesMax: 1000,
  inflightBytesMax: 5000,
  windowBytesMax: 1000,
};
/** An entry then counts as 1000 bytes. */
const large = new Uint8Array(936);

/** n1 leads. `write` returns how many of its writes were committed, each within 20 ms. */
async function start(config = {}) {
  const configs = Object.fromEntries([1, 2, 3].map((each) => [each, { ...limits, ...config }]));
  const cluster = new NodeCluster({ voters: 3, seed: 1, configs });
  void cluster.of(await cluster.leader()).node.transferLeadership(idOf(1));
  await cluster.clock.advance(1000);
  const write = async (count: number, command = large) => {
    let committed = 0;
    for (let left = count; left > 0; left -= 1) {
      let isCommitted = false;
      cluster.of(1).node.propose(command, ({ kind }) => (isCommitted = kind === 'committed'));
      await cluster.clock.advance(20);
      committed += Number(isCommitted);
    }
    return committed;
  };
  const unapplied = (number: number) => {
    const { lastIndex, lastApplied } = cluster.of(number).node.status();
    return lastIndex - lastApplied;
  };
  return { cluster, write, unapplied };
}

it.each([
  ['large', {}, large],
  ['tiny', { applyLagEntriesMax: 10, inflightMessagesMax: 5 }, new Uint8Array(1)],
])(
  'a slow follower holds few %s entries, slows nobody, and catches up',
  async (_, config, command) => {
    const { cluster, write, unapplied } = await start(config);
    const { node, machine } = cluster.of(3);
    machine.isFull = true;
    expect(await write(100, command)).toBe(100);
    expect(unapplied(3)).toBeLessThanOrEqual(10 + 5);
    machine.drain();
    await cluster.clock.advance(200);
    expect(node.status().lastApplied).toBe(cluster.of(1).node.status().lastIndex);
  },
);

it('a slow follower keeps the entries beyond its backlog only on disk', async () => {
  const { cluster, write } = await start({ inflightBytesMax: 100_000 });
  const { node, machine } = cluster.of(3);
  machine.isFull = true;
  await write(50);
  const { lastIndex } = node.status();
  expect(lastIndex).toBe(cluster.of(1).node.status().lastIndex);
  expect(node.unappliedEntries(lastIndex - 5, lastIndex)).toBeUndefined();
});

it('a slow majority makes the leader refuse writes, and no log grows', async () => {
  const { cluster, write, unapplied } = await start({
    entryBytesMax: 1000,
    uncommittedBytesMax: 8000,
  });
  for (const number of [2, 3]) cluster.of(number).machine.isFull = true;
  expect(await write(100)).toBeLessThanOrEqual(11);
  expect(Math.max(unapplied(1), unapplied(2), unapplied(3))).toBeLessThanOrEqual(11 + 8);
  cluster.of(2).machine.drain();
  await cluster.clock.advance(200);
  expect(await write(20)).toBe(20);
});

it('a leader that applies late transfers leadership to a voter that does not', async () => {
  const { cluster, write } = await start();
  for (const number of [1, 2]) cluster.of(number).machine.isFull = true;
  await write(1);
  await cluster.clock.advance(2500);
  expect(await cluster.leader()).toBe(1);
  await cluster.clock.advance(1000);
  expect(await cluster.leader()).toBe(3);
});

it('a leader stays if all voters apply late', async () => {
  const { cluster, write } = await start();
  const { term } = cluster.of(1).node.leadership();
  for (const number of [1, 2, 3]) cluster.of(number).machine.isFull = true;
  await write(1);
  await cluster.clock.advance(10_000);
  expect(cluster.of(1).node.leaderTerm).toBe(term);
});
