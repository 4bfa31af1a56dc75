import { expect, onTestFinished, test, vi } from 'vitest';
import { QueueCommit } from '../../../storage/kv/queue/queue-commit.ts';
import { noChoice } from '../../../verify/sim/options.ts';
import { QueueChecker } from '../../../verify/sim/oracle/queue-checker.ts';
import { simulate } from '../../../verify/sim/run.ts';
import { ScheduleChecker } from '../../../verify/sim/schedules/schedule-checker.ts';

const seeds = 8;

const run = (seed) => simulate({ seed, seconds: 20, faults: noChoice, cronJob: true });

/** Not every seed has a job that fails, or that forbids overlaps. */
async function findFirst() {
  for (let seed = 1; seed <= seeds; seed += 1) {
    const { finding } = await run(seed);
    if (finding !== undefined) return JSON.stringify(finding);
  }
  return 'nothing';
}

function spyOn(object, method) {
  const spy = vi.spyOn(object, method);
  onTestFinished(() => spy.mockRestore());
  return spy;
}

test('no tick of a job has two consumers under faults', async () => {
  const deliveries = spyOn(QueueChecker.prototype, 'onDelivered');
  const listings = spyOn(ScheduleChecker.prototype, 'checkRuns');
  let tickCount = 0;
  for (let seed = 1; seed <= seeds; seed += 1) {
    const { finding } = await run(seed);
    expect([seed, finding]).toEqual([seed, undefined]);
    tickCount += deliveries.mock.calls.filter(([, { key }]) => key.includes('job')).length;
    deliveries.mockClear();
  }
  expect(tickCount).toBeGreaterThan(2 * seeds);
  const runs = listings.mock.calls.flatMap(([listed]) => listed);
  expect(new Set(runs.map(({ outcome }) => outcome))).toEqual(
    new Set(['succeeded', 'failed', 'cancelled', 'skipped']),
  );
  expect(runs.some(({ isManual }) => isManual)).toBe(true);
});

test('a failed run that is recorded without its error is caught', async () => {
  const reject = Reflect.get(QueueCommit.prototype, 'reject');
  spyOn(QueueCommit.prototype, 'reject').mockImplementation(function (delivery, error, space) {
    return reject.call(this, delivery, delivery.key.includes('job') ? '' : error, space);
  });
  expect(await findFirst()).toContain('a schedule lists the runs');
});

test('a manual run that overlaps another is caught', async () => {
  const enqueue = Reflect.get(QueueCommit.prototype, 'enqueue');
  spyOn(QueueCommit.prototype, 'enqueue').mockImplementation(function (slot, message, position) {
    const changed = message.run?.isManual ? { ...message, deduplication: undefined } : message;
    return enqueue.call(this, slot, changed, position);
  });
  expect(await findFirst()).toMatch(/N-12.*overlap/);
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
