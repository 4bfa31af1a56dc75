/** A follower's check that it could continue the backup. */
import { expect, test } from 'vitest';
import { BackupNode, hourMs } from './backup-node.ts';

const minuteMs = 60_000;

/** Restarts as a follower, with the backup that it took as the leader. */
async function follow(prepare: (node: BackupNode) => void = () => undefined) {
  const node = await BackupNode.start();
  Object.assign(node, { leads: false, isRealStore: true, callCount: 0 });
  prepare(node);
  node.failOver();
  expect(node.backup.targetReach).toMatchObject({ isChecked: false });
  await node.clock.advance(1000);
  return node;
}

test('a follower writes once an hour, and lists every five minutes', async () => {
  const node = await follow();
  expect(node.backup.targetReach).toMatchObject({ isChecked: true, problem: '' });
  await node.clock.advance(hourMs / 4);
  expect([node.probeCount, node.callCount]).toEqual([1, 5]);
});

test('a target that is not shared is reported without a write, until it is mounted', async () => {
  let hidden: BackupNode['objects'] = [];
  const node = await follow((own) => void (hidden = own.objects.splice(0)));
  expect(node.backup.targetReach?.problem).toContain('do not share /backups');
  await node.clock.advance(10 * minuteMs);
  expect(node.probeCount).toBe(0);
  node.objects = hidden;
  await node.clock.advance(5 * minuteMs);
  expect(node.backup.targetReach).toMatchObject({ isChecked: true, problem: '' });
});

test.each([
  [{ store: 'down' }, 'refused'],
  [{ fault: 'probe' }, 'access denied'],
])('a store with %j is reported', async (fault, problem) => {
  const node = await follow((own) => void Object.assign(own, fault));
  expect(node.backup.targetReach?.problem).toContain(problem);
});

test('after a success, only a failure that lasts is reported', async () => {
  const node = await follow();
  node.store = 'down';
  await node.clock.advance(6 * minuteMs);
  expect(node.backup.targetReach?.problem).toBe('');
  await node.clock.advance(2 * minuteMs);
  expect(node.backup.targetReach?.problem).toContain('refused');
});

test('a key that loses its right to write is reported', async () => {
  const node = await follow();
  node.fault = 'probe';
  await node.clock.advance(hourMs + 10 * minuteMs);
  expect(node.backup.targetReach?.problem).toContain('access denied');
});

test('a result ends with its setting', async () => {
  const node = await follow((own) => void (own.store = 'down'));
  node.set({ target: '/other' });
  expect(node.backup.targetReach).toMatchObject({ isChecked: false, problem: '' });
  node.set(undefined);
  const { callCount } = node;
  await node.clock.advance(minuteMs);
  expect([node.backup.targetReach, node.callCount]).toEqual([undefined, callCount]);
});
