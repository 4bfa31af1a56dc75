import { expect, test } from 'vitest';
import { ProgressMeter } from '../../base/progress-meter.ts';

function startJob(doneBefore = 0) {
  let done = doneBefore;
  let nowMs = 0;
  const meter = new ProgressMeter({ monotonic: () => nowMs });
  meter.record(done);
  return {
    meter,
    work: (seconds, perSecond) => {
      for (let second = 0; second < seconds; second++) {
        nowMs += 1000;
        meter.record((done += perSecond));
      }
    },
  };
}

test('the earlier work of a resumed job does not count as speed', () => {
  const { meter, work } = startJob(500);
  expect(meter.remainingMs(1000)).toBeUndefined();
  work(10, 10);
  expect(meter.remainingMs(1000)).toBe(40_000);
  expect(meter.remainingMs(550)).toBe(0);
});

test('the estimate follows the recent rate, and a stalled job has none', () => {
  const { meter, work } = startJob();
  work(600, 100);
  work(120, 1);
  expect(meter.remainingMs(60_150)).toBe(30_000);
  work(120, 0);
  expect(meter.remainingMs(60_150)).toBeUndefined();
});

test('a job that starts over is measured anew', () => {
  const { meter, work } = startJob();
  work(10, 100);
  work(1, -1000);
  work(2, 1);
  expect(meter.remainingMs(10)).toBe(8000);
});
