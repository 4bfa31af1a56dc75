/** Leader behaviour that scripts cannot show: entry timestamps, successor choice and the in-memory window. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { RaftLog } from '../../../raft/core/log.ts';
import { CoreCluster, idOf } from '../../support/raft/core-cluster.ts';
import type { CoreNode } from '../../support/raft/core-cluster.ts';
import { seededRandom } from '../../support/seeded-random.ts';

const hourMs = 3_600_000;
/** The longest message delay, which is also the error of the clock comparison. */
const stepMs = 10;

/** Returns three nodes with correct clocks, and a leader that has compared them. */
function startLed(): { readonly cluster: CoreCluster; readonly leader: CoreNode } {
  const cluster = new CoreCluster({ voters: 3, random: (number) => seededRandom(number) });
  for (const { number } of cluster.nodes) cluster.start(number);
  run(cluster, 3000);
  const leader = cluster.nodes.find(({ core }) => core?.role === 'leader');
  if (leader === undefined) throw new Error('no leader');
  return { cluster, leader };
}

function run(cluster: CoreCluster, ms: number): void {
  for (let passed = 0; passed < ms; passed += stepMs) {
    cluster.advance(stepMs);
    cluster.deliverAll();
  }
}

it('caps timestamps near the median when its own clock jumps before the next comparison (N-2)', () => {
  const { cluster, leader } = startLed();
  expect(cluster.propose(leader.number, ['a']).kind).toBe('accepted');
  const before = leader.issued.at(-1)?.stampedAt ?? 0;
  leader.wallOffset = hourMs;
  // The node loop does this when it sees the jump (T-4).
  cluster.act(leader.number, (core, now) => core.suspectPause(now));
  expect(cluster.propose(leader.number, ['b']).kind).toBe('accepted');
  const after = leader.issued.at(-1)?.stampedAt ?? 0;
  expect(after).toBeGreaterThan(before);
  expect(after - before).toBeLessThanOrEqual(cluster.config.clockSkewMsMax + stepMs);
});

it('follows a median that moves in small steps', () => {
  const { cluster, leader } = startLed();
  expect(cluster.propose(leader.number, ['a']).kind).toBe('accepted');
  const before = leader.issued.at(-1)?.stampedAt ?? 0;
  const partMs = 0.6 * cluster.config.clockSkewMsMax;
  for (let parts = 0; parts < 5; parts += 1) {
    for (const node of cluster.nodes) node.wallOffset += partMs;
    run(cluster, 300);
  }
  expect(cluster.propose(leader.number, ['b']).kind).toBe('accepted');
  expect((leader.issued.at(-1)?.stampedAt ?? 0) - before).toBe(5 * (partMs + 300));
});

/** Returns the followers of `leader` in order; the first wins a tie as transfer target. */
function followersOf(cluster: CoreCluster, leader: CoreNode): readonly number[] {
  return cluster.nodes.map(({ number }) => number).filter((number) => number !== leader.number);
}

it('does not transfer leadership to a voter that waits for a snapshot (S-12)', () => {
  const { cluster, leader } = startLed();
  const [first = 0, second = 0] = followersOf(cluster, leader);
  const { term } = cluster.coreOf(leader.number);
  const message = { kind: 'snapshotRequest' } as const;
  cluster.step({ from: idOf(first), to: leader.id, term, message });
  expect(cluster.transfer(leader.number, undefined)).toEqual({
    kind: 'begun',
    target: idOf(second),
  });
});

it('does not transfer leadership to a diverged voter (H-2)', () => {
  const { cluster, leader } = startLed();
  const [first = 0, second = 0] = followersOf(cluster, leader);
  for (const { number } of cluster.nodes) {
    const hash = (number === first ? 'b' : 'a').repeat(16);
    cluster.act(number, (core, now) => core.onStateHash({ index: asLogIndex(1), hash }, now));
  }
  run(cluster, 300);
  expect(cluster.coreOf(first).isDiverged).toBe(true);
  expect(cluster.transfer(leader.number, undefined)).toEqual({
    kind: 'begun',
    target: idOf(second),
  });
});

it('keeps entries in memory while a peer lacks them, and few afterwards', () => {
  const { cluster, leader } = startLed();
  const append = vi.spyOn(RaftLog.prototype, 'append');
  onTestFinished(() => append.mockRestore());
  const firstLacking = leader.issued.length + 1;
  cluster.partition(leader.number, (leader.number % 3) + 1);
  cluster.propose(
    leader.number,
    Array.from({ length: 20 }, () => 'x'.repeat(50_000)),
  );
  const log = append.mock.contexts[0] as RaftLog;
  run(cluster, 100);
  expect(leader.lastApplied).toBe(log.last.index);
  expect(log.windowStart).toBe(firstLacking);
  cluster.healAll();
  run(cluster, 300);
  cluster.propose(leader.number, ['a']);
  run(cluster, 100);
  expect(log.last.index - log.windowStart).toBeLessThan(5);
});
