import { expect, test } from 'vitest';
import { checkFailedJobs } from '../../../tools/doctor/index.ts';
import { dayMs, nowMs } from './sample-cluster.ts';

const check = (queues: object[], schedules: object[] = []) =>
  checkFailedJobs({ database: 'shop', queues, schedules }, nowMs);
const dead = (topic: string, agoMs = 0) => ({
  topic,
  deadLetters: 1,
  lastDeadLetterMs: nowMs - agoMs,
});
const skipped = (reason) => ({ outcome: 'skipped', reason });
const nothing = { findings: [], unexamined: [] };

test('dead letters are a warning for a day, or until they are gone', () => {
  expect(check([dead('mail', dayMs - 1)]).findings).toMatchObject([
    { code: 'NEW_DEAD_LETTERS', command: 'kvorum queue dlq list --topic mail --db shop' },
  ]);
  expect(check([dead('mail', dayMs), { topic: 'purged', deadLetters: 0 }])).toEqual(nothing);
});

test("a cron job's warning follows its last run, and not its dead letters", () => {
  const job = { name: 'cron/a', topic: 'cron/a' };
  const [failed, succeeded] = [{ outcome: 'failed' }, { outcome: 'succeeded' }];
  const retried = { outcome: 'failed', isRetried: true };
  const codesOf = (runs, more = {}, queues = [dead('cron/a')]) =>
    check(queues, [{ ...job, runs, ...more }]).findings.map(({ code }) => code);
  expect(check([dead('cron/a', 9 * dayMs)], [{ ...job, runs: [failed] }]).findings).toMatchObject([
    { code: 'CRON_JOB_FAILED', command: 'kvorum queue schedule runs cron/a --db shop' },
  ]);
  expect(codesOf([{ outcome: 'cancelled' }, skipped('overlap'), retried, failed])).toEqual([
    'CRON_JOB_FAILED',
  ]);
  expect(codesOf([retried, succeeded, failed])).toEqual([]);
  expect(codesOf([failed], {}, [{ topic: 'cron/a', deadLetters: 0 }])).toEqual([]);
  expect(codesOf([failed], { isHeldBack: true })).toEqual([]);
  expect(codesOf([skipped('paused'), failed])).toEqual([]);
  // The run failed before the cluster kept runs.
  for (const runs of [undefined, []]) expect(codesOf(runs)).toEqual(['NEW_DEAD_LETTERS']);
});

test('what an older node omits, and what exceeds the limit, is named', () => {
  expect(check([{ topic: 'mail', deadLetters: 1 }])).toMatchObject({
    findings: [],
    unexamined: [{ reason: expect.stringContaining('older version') }],
  });
  const many = check(Array.from({ length: 50 }, (_, at) => dead(`q${at}`)));
  expect([many.findings.length, many.unexamined.length]).toEqual([10, 1]);
});
