import { describe, expect, test } from 'vitest';
import { asLogIndex, asNodeId } from '../../../../base/brand.ts';
import type { NodeId } from '../../../../base/brand.ts';
import { Divergence } from '../../../../raft/core/health/divergence.ts';
import type { VoterSets } from '../../../../raft/core/quorum.ts';
import type { CoreEvent } from '../../../../raft/core/ready.ts';
import type { HashReport } from '../../../../base/node-state.ts';

const idOf = (number: number): NodeId => asNodeId(String(number).padStart(16, '0'));
const [one, two, three, four] = [idOf(1), idOf(2), idOf(3), idOf(4)];
const sets: VoterSets = { voters: [one, two, three] };
const at = (interval: number, hash: string): HashReport => ({
  index: asLogIndex(interval * 256),
  hash,
});

function make(): { divergence: Divergence; events: CoreEvent[] } {
  const events: CoreEvent[] = [];
  return { divergence: new Divergence(one, events), events };
}

test('a node with a persisted fence starts fenced', () => {
  const events: CoreEvent[] = [];
  const fence = { ...at(1, 'a'), quorumHash: 'b' };
  const divergence = new Divergence(one, events, fence);
  expect(divergence.isDiverged).toBe(true);
  expect(events).toEqual([{ kind: 'diverged', node: one, ...fence }]);
  divergence.onStateReplaced();
  expect(divergence.isDiverged).toBe(false);
});

describe('the leader', () => {
  test('reports a diverged peer once and sends it the latest quorum hash', () => {
    const { divergence, events } = make();
    for (const interval of [1, 2]) {
      divergence.onReport(one, at(interval, 'a'), sets);
      divergence.onReport(three, at(interval, 'b'), sets);
      divergence.onReport(two, at(interval, 'a'), sets);
    }
    expect(events).toMatchObject([{ kind: 'diverged', node: three, hash: 'b', quorumHash: 'a' }]);
    expect(divergence.noticeFor(three)).toEqual(at(2, 'a'));
    expect(divergence.noticeFor(two)).toBeUndefined();
    expect(divergence.status.diverged).toEqual([three]);
  });

  test('detects its own divergence', () => {
    const { divergence, events } = make();
    divergence.onReport(one, at(1, 'a'), sets);
    divergence.onReport(two, at(1, 'b'), sets);
    expect(divergence.isDiverged).toBe(false);
    divergence.onReport(three, at(1, 'b'), sets);
    expect(divergence.isDiverged).toBe(true);
    expect(divergence.status.fence).toEqual({ ...at(1, 'a'), quorumHash: 'b' });
    expect(events).toHaveLength(1);
  });

  test('treats a later matching hash as proof that a node was rebuilt', () => {
    const { divergence } = make();
    divergence.onReport(one, at(1, 'a'), sets);
    divergence.onReport(two, at(1, 'a'), sets);
    divergence.onReport(three, at(1, 'b'), sets);
    divergence.onReport(one, at(2, 'c'), sets);
    divergence.onReport(three, at(2, 'c'), sets);
    expect(divergence.noticeFor(three)).toBeUndefined();
  });

  test('compares a report from before its leadership when it is repeated', () => {
    const { divergence } = make();
    divergence.onReport(two, at(1, 'b'), sets);
    divergence.onReport(three, at(1, 'b'), sets);
    // Applied as a follower, which compares nothing; now it leads again.
    divergence.onOwnHash(at(1, 'a'));
    expect(divergence.isDiverged).toBe(false);
    divergence.onReport(two, at(1, 'b'), sets);
    expect(divergence.isDiverged).toBe(true);
  });

  test('compares a learner but does not count it toward the quorum', () => {
    const { divergence } = make();
    divergence.onReport(four, at(1, 'b'), sets);
    divergence.onReport(one, at(1, 'b'), sets);
    expect(divergence.status.comparedIndex).toBe(0);
    divergence.onReport(two, at(1, 'a'), sets);
    divergence.onReport(three, at(1, 'a'), sets);
    expect(divergence.noticeFor(four)).toEqual(at(1, 'a'));
    expect(divergence.isDiverged).toBe(true);
  });

  test('needs both halves of a joint membership (M-5)', () => {
    const { divergence } = make();
    const joint = { voters: [one, two, three], votersOld: [one, four] };
    divergence.onReport(one, at(1, 'a'), joint);
    divergence.onReport(two, at(1, 'a'), joint);
    expect(divergence.status.comparedIndex).toBe(0);
    divergence.onReport(four, at(1, 'a'), joint);
    expect(divergence.status.comparedIndex).toBe(256);
  });

  test('reports a dispute and fences no node when all voters differ', () => {
    const { divergence, events } = make();
    divergence.onReport(one, at(1, 'a'), sets);
    divergence.onReport(two, at(1, 'b'), sets);
    expect(events).toEqual([]);
    divergence.onReport(three, at(1, 'c'), sets);
    divergence.onReport(three, at(1, 'c'), sets);
    expect(events.map(({ kind }) => kind)).toEqual(['stateDisputed']);
    expect(divergence.isDiverged).toBe(false);
  });

  test('reports a dispute when two voters differ and the third is silent (H-3)', () => {
    const { divergence, events } = make();
    divergence.onReport(one, at(1, 'a'), sets);
    divergence.onReport(one, at(1, 'a'), sets);
    divergence.onReport(two, at(1, 'b'), sets);
    expect(events).toEqual([]);
    // Soon, if nothing else happens.
    for (let heartbeat = 0; heartbeat < 9; heartbeat += 1) {
      expect(events).toEqual([]);
      divergence.onReport(one, at(1, 'a'), sets);
      divergence.onReport(two, at(1, 'b'), sets);
    }
    divergence.onReport(one, at(1, 'a'), sets);
    expect(events.map(({ kind }) => kind)).toEqual(['stateDisputed']);
    expect(divergence.status.comparedIndex).toBe(0);
    divergence.onReport(three, at(1, 'a'), sets);
    expect(divergence.noticeFor(two)).toEqual(at(1, 'a'));
  });

  test('reports the dispute under load too, when every report has a new index (H-3)', () => {
    const { divergence, events } = make();
    for (let interval = 1; interval <= 65; interval += 1) {
      expect(events).toEqual([]);
      divergence.onReport(one, at(interval, 'a'), sets);
      divergence.onReport(two, at(interval, 'b'), sets);
    }
    expect(events.map(({ kind }) => kind)).toEqual(['stateDisputed']);
  });

  test('counts reports that it evicts without comparing (H-3)', () => {
    const { divergence } = make();
    divergence.onReport(two, at(1, 'a'), sets);
    for (let interval = 2; interval <= 65; interval += 1) {
      divergence.onReport(one, at(interval, 'a'), sets);
    }
    expect(divergence.status).toMatchObject({ comparedIndex: 0, uncomparedCount: 1 });
    // Too old to compare; a repeat is not counted again.
    divergence.onReport(three, at(1, 'a'), sets);
    divergence.onReport(three, at(1, 'a'), sets);
    expect(divergence.status.uncomparedCount).toBe(2);
  });

  test('does not count a report if a later one from that node was compared', () => {
    const { divergence } = make();
    divergence.onReport(two, at(1, 'a'), sets);
    for (let interval = 2; interval <= 70; interval += 1) {
      divergence.onReport(one, at(interval, 'a'), sets);
      if (interval === 40) divergence.onReport(two, at(interval, 'a'), sets);
    }
    expect(divergence.status.uncomparedCount).toBe(0);
  });

  test('does not count what was compared', () => {
    const { divergence } = make();
    for (let interval = 1; interval <= 100; interval += 1) {
      divergence.onReport(one, at(interval, 'a'), sets);
      divergence.onReport(two, at(interval, 'a'), sets);
    }
    expect(divergence.status).toMatchObject({ comparedIndex: 25_600, uncomparedCount: 0 });
  });
});

describe('a node that receives a notice', () => {
  test('fences itself if its hash differs, and reports that once', () => {
    const { divergence, events } = make();
    divergence.onOwnHash(at(1, 'a'));
    divergence.onOwnHash(at(2, 'b'));
    expect(divergence.report).toEqual(at(2, 'b'));
    divergence.onNotice(at(1, 'c'));
    divergence.onNotice(at(2, 'd'));
    expect(divergence.status.fence).toEqual({ ...at(2, 'b'), quorumHash: 'd' });
    expect(events).toMatchObject([{ kind: 'diverged', node: one, index: 256 }]);
  });

  test('ignores a notice that matches its hash or names an unknown index', () => {
    const { divergence } = make();
    divergence.onOwnHash(at(1, 'a'));
    divergence.onNotice(at(1, 'a'));
    divergence.onNotice(at(9, 'b'));
    expect(divergence.isDiverged).toBe(false);
  });

  test('lifts the fence when its state is replaced (S-12)', () => {
    const { divergence } = make();
    divergence.onOwnHash(at(1, 'a'));
    divergence.onNotice(at(1, 'b'));
    divergence.onStateReplaced();
    expect([divergence.isDiverged, divergence.report]).toEqual([false, undefined]);
    divergence.onNotice(at(1, 'b'));
    expect(divergence.isDiverged).toBe(false);
  });
});
