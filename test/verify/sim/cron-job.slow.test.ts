import { expect, onTestFinished, test, vi } from 'vitest';
import { QueueCommit } from '../../../storage/kv/queue/queue-commit.ts';
import { noChoice } from '../../../verify/sim/options.ts';
import { QueueChecker } from '../../../verify/sim/oracle/queue-checker.ts';
import { simulate } from '../../../verify/sim/run.ts';

const seeds = 8;

const run = (seed) => simulate({ seed, seconds: 20, faults: noChoice, cronJob: true });

function spyOn(object, method) {
  const spy = vi.spyOn(object, method);
  onTestFinished(() => spy.mockRestore());
  return spy;
}

test('no tick of a job has two consumers under faults', { timeout: 30_000 * seeds }, async () => {
  const deliveries = spyOn(QueueChecker.prototype, 'onDelivered');
  let tickCount = 0;
  for (let seed = 1; seed <= seeds; seed += 1) {
    const { finding } = await run(seed);
    expect([seed, finding]).toEqual([seed, undefined]);
    tickCount += deliveries.mock.calls.filter(([, { key }]) => key.includes('job')).length;
    deliveries.mockClear();
  }
  expect(tickCount).toBeGreaterThan(2 * seeds);
});

test('a tick without its ordering key is caught', async () => {
  const enqueue = Reflect.get(QueueCommit.prototype, 'enqueue');
  spyOn(QueueCommit.prototype, 'enqueue').mockImplementation(function (slot, message, position) {
    const changed = message.tickMs === undefined ? message : { ...message, orderingKey: undefined };
    return enqueue.call(this, slot, changed, position);
  });
  const { finding } = await run(1);
  expect(JSON.stringify(finding)).toContain('an ordered message whose lease runs');
});
