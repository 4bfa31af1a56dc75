import { expect, test } from 'vitest';
import { asTerm } from '../../../base/brand.ts';
import type { NodeId } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { exitCodeOfNode, exitCodes } from '../../../cmd/exit-codes.ts';
import { followRebuild, leaderlessMsMax } from '../../../node/repair/rebuild.ts';
import { isStateDamage } from '../../../storage/index.ts';
import { NODE_ID } from '../../support/wal/log-fixtures.ts';
import { ManualClock } from '../../support/manual-clock.ts';

function follow(autoHeal = false) {
  const clock = new ManualClock();
  const removed: string[] = [];
  const fatal: unknown[] = [];
  const node = {
    lacksState: true,
    age: undefined as number | undefined,
    leader: undefined as NodeId | undefined,
    ageMs: () => node.age,
    leadership: () => ({ role: 'follower' as const, term: asTerm(1), leader: node.leader }),
  };
  const disk = {
    removeDirectory: async (path: string) => void removed.push(await Promise.resolve(path)),
  };
  const stop = followRebuild(
    ['/damaged'],
    {
      node,
      disk,
      clock,
      logger: silentLogger,
      onFatal: (error) => fatal.push(error),
    },
    { autoHeal },
  );
  return { clock, node, removed, fatal, stop };
}

test('the damaged state is removed only when the new one has caught up', async () => {
  const { clock, node, removed, fatal, stop } = follow();
  node.leader = NODE_ID;
  node.age = 0;
  await clock.advance(2 * leaderlessMsMax);
  Object.assign(node, { lacksState: false, age: undefined, leader: undefined });
  await clock.advance(2 * leaderlessMsMax);
  expect(removed).toEqual([]);
  node.age = 0;
  await clock.advance(1000);
  await stop();
  expect([removed, fatal]).toEqual([['/damaged'], []]);
});

test('without a leader to send a state, the node exits with 9 and keeps the damaged one', async () => {
  const { clock, removed, fatal, stop } = follow();
  await clock.advance(leaderlessMsMax - 1000);
  expect(fatal).toEqual([]);
  await clock.advance(2000);
  await stop();
  expect(fatal.map((error) => [exitCodeOfNode(error), isStateDamage(error)])).toEqual([
    [exitCodes.corruption, false],
  ]);
  expect(String(fatal[0])).toContain('kept in /damaged');
  expect(removed).toEqual([]);
});

test('with auto-heal, the node keeps waiting for a leader', async () => {
  const { clock, removed, fatal, stop } = follow(true);
  clock.jump(2 * leaderlessMsMax);
  await clock.advance(1000);
  await stop();
  expect([removed, fatal]).toEqual([[], []]);
});
