import { format } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { notApplied } from '../../../client/core/errors.ts';
import { expressionOf } from '../../../client/deno-kv/cron-expression.ts';
import { cronWith, type Cron, type CronSchedule } from '../../../client/deno-kv/cron.ts';
import { openKv, OutcomeUnknownError } from '../../../client/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const noop = () => undefined;
const until = (holds: () => unknown) => vi.waitUntil(holds, { interval: 1, timeout: 10_000 });
/** Far from the real time, which goes on during a test. */
const daily: CronSchedule = { hour: (new Date().getUTCHours() + 12) % 24 };

/** A database in memory, and instances of a program that share it. */
async function setUp() {
  const kv = await openKv(':memory:');
  const dispose = vi.spyOn(kv, Symbol.asyncDispose).mockResolvedValue();
  const listen = vi.spyOn(kv, 'listenQueue');
  const open = vi.fn<() => Promise<typeof kv>>().mockResolvedValue(kv);
  const clock = new ManualClock();
  const lines: string[] = [];
  const print = vi.spyOn(console, 'error').mockImplementation((...args) => {
    lines.push(format(...args));
  });
  const stops: (() => Promise<void>)[] = [];
  onTestFinished(async () => {
    await Promise.allSettled(stops.map((stop) => stop()));
    print.mockRestore();
    kv.close();
  });
  const instance = (env = {}): Cron => cronWith({ open, env: (name) => env[name], clock });
  const register = (cron, name, schedule, handler, options = {}) => {
    const controller = new AbortController();
    const ended = cron(name, schedule, { ...options, signal: controller.signal }, handler);
    const stop = () => (controller.abort(), ended);
    stops.push(stop);
    return { ended, stop };
  };
  const start = async (...args: Parameters<typeof register>) => {
    const before = listen.mock.calls.length;
    const job = register(...args);
    await until(() => listen.mock.calls.length > before);
    await clock.run();
    return job;
  };
  return { kv, open, dispose, listen, clock, lines, instance, register, start };
}

test('each tick runs once across three instances', async () => {
  const { kv, lines, instance, start } = await setUp();
  const handler = vi.fn<() => void>();
  for (let count = 0; count < 3; count += 1) await start(instance(), 'Clean up', daily, handler);
  const [schedule] = await kv.schedules();
  // Another name would make two releases each run the job.
  expect(schedule).toMatchObject({ name: 'cron/Clean-up.5f8a2f67e834a377', value: 'Clean up' });
  expect(schedule).toMatchObject({ topic: schedule.name, skipIfQueued: true, orderingKey: 'run' });
  expect(lines[0]).toBe(
    `kvorum: the cron job "Clean up" has its next tick at ${schedule.nextTick.toUTCString()} (schedule ${schedule.name})`,
  );
  await kv.advanceTime(3 * dayMs);
  expect(handler.mock.calls).toEqual([[], [], []]);
});

test('the ticks while no instance runs are merged into one run', async () => {
  const { kv, instance, start } = await setUp();
  const handler = vi.fn<() => void>();
  await (await start(instance(), 'job', daily, handler)).stop();
  await kv.advanceTime(3 * dayMs);
  expect(await kv.schedules()).toHaveLength(1);
  await start(instance(), 'job', daily, handler);
  await until(() => handler.mock.calls.length > 0);
  await kv.advanceTime(hourMs);
  expect(handler).toHaveBeenCalledTimes(1);
});

test.each([
  [undefined, 1],
  [[1000, -1, 1.5, Number.NaN], 5],
])('with the backoff %j, a run that fails has %i attempts', async (backoffSchedule, attempts) => {
  const { kv, lines, instance, start } = await setUp();
  const handler = vi.fn<() => Promise<void>>().mockRejectedValue(new Error('no disk'));
  await start(instance(), '100%s', daily, handler, { backoffSchedule });
  await kv.advanceTime(2 * dayMs);
  const printed = expect.stringMatching(/^Exception in cron handler 100%s Error: no disk\n/);
  expect(lines.slice(1)).toEqual(Array.from({ length: 2 * attempts }, () => printed));
  const [{ topic }] = await kv.schedules();
  expect(await kv.queue(topic).deadLetters()).toHaveLength(2);
});

test('every name and every prefix has its own schedule', async () => {
  const { kv, instance, start } = await setUp();
  const long = 'é'.repeat(255);
  const names = ['', 'a b', 'a-b', 'A b', '\0\n', '\uD800', '\uD801', `${long}a`, 'x'.repeat(256)];
  for (const cron of [instance(), instance({ KVORUM_CRON_PREFIX: 'p'.repeat(32) })])
    for (const name of names) await start(cron, name, daily, noop);
  const schedules = await kv.schedules();
  expect(new Set(schedules.map(({ topic }) => topic)).size).toBe(2 * names.length);
  for (const KVORUM_CRON_PREFIX of ['my app', 'p'.repeat(33)])
    expect(() => instance({ KVORUM_CRON_PREFIX })('a', daily, noop)).toThrow('KVORUM_CRON_PREFIX');
});

test('an abort frees the name at once, and the last job closes the client after its run', async () => {
  const { kv, open, dispose, instance, start } = await setUp();
  const cron = instance();
  let finish;
  const first = await start(cron, 'job', daily, () => new Promise((done) => (finish = done)));
  expect(() => cron('job', daily, noop)).toThrow('Cron with this name already exists');
  const [{ topic }] = await kv.schedules();
  await kv.enqueue(null, { topic, orderingKey: 'run' });
  await until(() => finish);
  void first.stop();
  await (await start(cron, 'job', daily, noop)).stop();
  expect(dispose).not.toHaveBeenCalled();
  finish();
  await first.ended;
  expect([open.mock.calls.length, dispose.mock.calls.length]).toEqual([1, 1]);
  expect(await kv.queue(topic).length()).toBe(0);

  await cron('job', daily, { signal: AbortSignal.abort() }, noop);
  expect(open).toHaveBeenCalledTimes(1);
  await start(cron, 'job', daily, noop);
  expect(open).toHaveBeenCalledTimes(2);
});

test('a schedule that was lost, or that an older version declared last, returns within a minute', async () => {
  const { kv, clock, instance, start } = await setUp();
  await start(instance(), 'job', '0 4 * * *', noop);
  await (await start(instance(), 'job', '0 3 * * *', noop)).stop();
  const [{ name, cron }] = await kv.schedules();
  expect(cron).toBe('0 3 * * *');
  const declare = vi.spyOn(kv, 'schedule');
  for (const count of [1, 2]) {
    await clock.advance(60_000);
    await until(() => declare.mock.settledResults[count - 1]?.type === 'fulfilled');
    expect(await kv.schedules()).toMatchObject([{ name, cron: '0 4 * * *' }]);
    await kv.unschedule(name);
  }
});

test('a job waits out an outage and an upgrade, and says so', async () => {
  const { kv, open, listen, clock, lines, instance, register } = await setUp();
  open.mockRejectedValueOnce(notApplied('UNREACHABLE', 'no node responds'));
  vi.spyOn(kv, 'schedule')
    .mockRejectedValueOnce(new OutcomeUnknownError('timed out'))
    .mockRejectedValueOnce(notApplied('UPGRADE_REQUIRED', 'finish the upgrade'));
  register(instance(), 'job', daily, noop);
  await clock.advance(7000);
  expect(lines.slice(0, 3)).toEqual([
    'kvorum: the cron job "job" cannot start, and tries again in 1 s: no node responds',
    'kvorum: the cron job "job" cannot start, and tries again in 2 s: timed out',
    'kvorum: the cron job "job" cannot start, and tries again in 4 s: finish the upgrade',
  ]);
  await until(() => listen.mock.calls.length > 0);
});

test('an abort ends the wait for a cluster', async () => {
  const { open, clock, instance, register } = await setUp();
  open.mockRejectedValue(notApplied('UNREACHABLE', 'no node responds'));
  const job = register(instance(), 'job', daily, noop);
  await clock.advance(hourMs);
  await expect(job.stop()).resolves.toBeUndefined();
});

test('a mistake that keeps a job from starting is printed, and rejects', async () => {
  const { kv, open, lines, instance } = await setUp();
  const cron = instance();
  open.mockRejectedValueOnce(new TypeError('no variable'));
  await expect(cron('job', daily, noop)).rejects.toThrow('no variable');
  expect(lines).toEqual(['kvorum: the cron job "job" cannot start: no variable']);
  await expect(cron('job', '0 0 30 2 *', noop)).rejects.toThrow('matches no date');
  for (let count = 0; count < 100; count += 1) await kv.schedule(`${count}`, '@yearly', null);
  await expect(cron('job', daily, noop)).rejects.toThrow('Too many schedules');
});

test('a job that has started survives a refusal, and says so', async () => {
  const { kv, listen, clock, lines, instance, start } = await setUp();
  const refusal = notApplied('UNAUTHENTICATED', 'the token is not valid');
  listen.mockRejectedValueOnce(refusal);
  const handler = vi.fn<() => void>();
  await start(instance(), 'job', daily, handler);
  vi.spyOn(kv, 'schedule').mockRejectedValueOnce(refusal);
  await clock.advance(60_000);
  expect(lines.slice(1)).toEqual([
    expect.stringMatching(/cannot receive its ticks, .*: the token is not valid/),
    expect.stringMatching(/cannot confirm its schedule, .*: the token is not valid/),
  ]);
  await kv.advanceTime(dayMs);
  expect(handler).toHaveBeenCalledTimes(1);
});

test.each([
  [[], "a unique name is required: received 'undefined'"],
  [['a'], "a schedule is required: received 'undefined'"],
  [['a', daily], 'Cannot create cron job: a handler is required'],
  [['a', daily, {}, 'run'], 'Cannot create cron job: a handler is required'],
  [['a', daily, noop, {}], 'two handlers were specified'],
  [[5, daily, noop], 'must be a string'],
  [['x'.repeat(257), daily, noop], 'Cron name cannot exceed 256 characters: current length 257'],
  [['a', { hours: 1 }, noop], 'hours'],
  [['a', daily, { backoffSchedule: [1, 2, 3, 4, 5, 6] }, noop], 'Invalid backoff schedule'],
  [['a', daily, { backoffSchedule: [hourMs + 1] }, noop], 'Invalid backoff schedule'],
  [['a', daily, { backoffSchedule: ['1'] }, noop], 'Invalid backoff schedule'],
  [['a', daily, { signal: 5 }, noop], 'signal'],
])('the arguments %j throw at once', (args, message) => {
  const cron = cronWith({ open: () => Promise.reject(new Error('opened')), env: noop });
  expect(() => cron(...args)).toThrow(TypeError);
  expect(() => cron(...args)).toThrow(message);
});

test.each(
  [
    ['', '@daily', '* * * * * *', '60 * * * *', '*/60 * * * *', '*/0 * * * *', '0 0 ? * 2'],
    ['0 0 L,1 * *', '0 0 0 * *', '0 0 * 13 *', '0 0 * * 0', '0 0 * * 0-3', '0 0 * * 8'],
    ['0 0 * * */7', '0 0 * * MONDAY', '0 0 * * 2#6', '0 0 * * 2#1,3', '0 0 * * 0L', '0 0 * * 1,'],
  ].flat(),
)('"%s" is no schedule of Deno', (schedule) => {
  expect(() => expressionOf(schedule)).toThrow('Invalid cron schedule');
});

test.each([
  ['1', 'SUN'],
  ['07', 'SAT'],
  ['tue', 'TUE'],
  ['2-6', 'MON,TUE,WED,THU,FRI'],
  ['1-1', 'SUN'],
  ['6-2', 'SUN,MON,FRI,SAT'],
  ['6-3/2', 'SUN,TUE,FRI'],
  ['*/2', 'SUN,TUE,THU,SAT'],
  ['2/2', 'MON,WED,FRI'],
  ['1,3-WED', 'SUN,TUE,WED'],
  ['L', 'SAT'],
  ['2#3', 'MON#3'],
  ['1L', 'SUNL'],
  [{ start: 6 }, 'FRI,SAT'],
  [{ exact: [1, 7] }, 'SUN,SAT'],
])('the day of week %j is %s', (days, names) => {
  const schedule = typeof days === 'string' ? `0 0 * * ${days}` : { dayOfWeek: days };
  expect(expressionOf(schedule)).toBe(`0 0 * * ${names}`);
});

test('the cluster accepts the special days, and ticks on them', async () => {
  await using kv = await openKv(':memory:');
  const next = async (schedule) => (await kv.schedule('a', expressionOf(schedule), 0)).nextTick;
  const [third, last] = [await next('0 0 * * 2#3'), await next('0 0 * 1 1L')];
  expect([third.getUTCDay(), Math.ceil(third.getUTCDate() / 7)]).toEqual([1, 3]);
  expect([last.getUTCDay(), last.getUTCDate() > 24]).toEqual([0, true]);
  for (const schedule of ['5/15 22-2 15w nov-feb *', '0 0 LW * *', '0 0 L-3W * 2', '*,5 * L * *'])
    expect(await next(schedule)).toBeInstanceOf(Date);
});
