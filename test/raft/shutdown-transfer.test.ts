/** Leadership transfer before shutdown, with real nodes on a manual clock. */
import { expect, test } from 'vitest';
import { changeWaitMs, transferBeforeShutdown, lingerMs } from '../../raft/shutdown-transfer.ts';
import { idOf } from '../support/raft/core-cluster.ts';
import { NodeCluster } from '../support/raft/node-cluster.ts';
import { captureLog } from '../cmd/single-node.ts';

async function start(voters: number) {
  const cluster = new NodeCluster({ voters, spares: 0, seed: 1 });
  const leader = await cluster.leader();
  await cluster.clock.advance(200);
  const { node } = cluster.of(leader);
  const others = [1, 2, 3].filter((number) => number !== leader && number <= voters);
  const { logger, lines } = captureLog();
  /** Begins to remove a follower. */
  const change = (): void => {
    const [gone = 0] = others;
    const { membershipIndex } = node.status();
    void node.changeMembership({
      basedOn: membershipIndex,
      change: { kind: 'remove', nodes: [idOf(gone)] },
    });
  };
  let isDone = false;
  const stop = (): void => {
    void transferBeforeShutdown(node, { clock: cluster.clock, logger }).then(() => (isDone = true));
  };
  return { cluster, node, leader, others, lines, change, stop, isDone: () => isDone };
}

test('a stopping leader transfers leadership at once, then serves briefly', async () => {
  const { cluster, node, stop, isDone } = await start(3);
  stop();
  await cluster.clock.advance(50);
  expect([isDone(), node.leadership().role]).toEqual([false, 'follower']);
  await cluster.clock.advance(lingerMs);
  expect([isDone(), node.leadership().role]).toEqual([true, 'follower']);
});

test('leadership that returns meanwhile is transferred again', async () => {
  const { cluster, node, leader, stop, isDone } = await start(3);
  stop();
  await cluster.clock.advance(50);
  void cluster.of(await cluster.leader()).node.transferLeadership(idOf(leader));
  await cluster.clock.advance(50);
  expect([isDone(), node.leadership().role]).toEqual([false, 'leader']);
  await cluster.clock.advance(lingerMs);
  expect([isDone(), node.leadership().role]).toEqual([true, 'follower']);
});

test('a membership change finishes first', async () => {
  const { cluster, node, change, stop, isDone } = await start(3);
  change();
  stop();
  await cluster.clock.advance(200 + lingerMs);
  expect([isDone(), node.leadership().role]).toEqual([true, 'follower']);
  expect(node.status().membership).toMatchObject({ voters: { length: 2 } });
  expect(node.status().membership.votersOld).toBeUndefined();
});

test('the wait for a stuck membership change times out', async () => {
  const { cluster, node, change, stop, isDone, others } = await start(3);
  for (const number of others) cluster.isolate(number);
  change();
  stop();
  await cluster.clock.advance(changeWaitMs);
  expect(isDone()).toBe(true);
  expect(node.status().isMembershipCommitted).toBe(false);
});

test('a sole voter does not transfer leadership', async () => {
  const { cluster, node, lines, stop, isDone } = await start(1);
  stop();
  await cluster.clock.advance(0);
  expect([isDone(), node.leadership().role]).toEqual([true, 'leader']);
  expect(lines.join()).not.toContain('handed');
});

test('a transfer that takes long leaves half of the 10 s for the rest of the stop', async () => {
  const { cluster, node, stop, isDone } = await start(3);
  // As with a long election timeout, when the successor stops too.
  node.transferLeadership = () => new Promise(() => undefined);
  stop();
  await cluster.clock.advance(4999);
  expect(isDone()).toBe(false);
  await cluster.clock.advance(1);
  expect(isDone()).toBe(true);
});
