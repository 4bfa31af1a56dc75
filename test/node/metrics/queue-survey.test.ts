import { expect, test, vi } from 'vitest';
import { QueueSurvey } from '../../../node/metrics/index.ts';
import { CorruptionError, ViewEndedError } from '../../../storage/errors.ts';
import type { ReadView } from '../../../storage/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { DrivenMachine } from '../../support/storage/driven-machine.ts';
import { atomic } from '../../support/storage/kv-fixture.ts';

async function open() {
  const clock = new ManualClock();
  const driven = await DrivenMachine.open();
  driven.now = clock.wall();
  const enqueue = (topics: readonly string[], { database = 0, delayMs = 0, ...rest } = {}) => {
    const message = { payload: Buffer.of(1), keysIfUndelivered: [], backoffMs: [], delayMs };
    const enqueues = topics.map((topic) => ({
      ...message,
      ...rest,
      deadlineMs: clock.wall() + delayMs,
      ...(topic !== '' && { topic }),
    }));
    driven.apply({ ...atomic({ database }), enqueues });
  };
  const onFatal = vi.fn<(error: unknown) => void>();
  const survey = new QueueSurvey({ state: driven.machine, clock, onFatal });
  return { clock, driven, enqueue, survey, onFatal };
}

test('the messages that a copy holds back have no age', async () => {
  const { clock, driven, enqueue, survey } = await open();
  enqueue(['mail']);
  vi.spyOn(driven.machine, 'holdOf').mockReturnValue({ stamp: 100, schedules: [] });
  clock.jump(5000);
  expect(await survey.latest()).toMatchObject({ depths: [{ messages: 1, ageMs: 0 }] });
});

test('reports the depth and age of the queues of every live database', async () => {
  const { clock, driven, enqueue, survey } = await open();
  for (const [at, name] of ['empty', 'dropped', 'shop'].entries()) {
    driven.apply({ kind: 'createDatabase', id: uuidOf(at), name });
  }
  enqueue(['', '']);
  enqueue(['mail'], { database: 2 });
  enqueue(['mail'], { database: 3, delayMs: 1000 });
  enqueue(['later'], { database: 3, delayMs: 60_000 });
  driven.apply({ kind: 'dropDatabase', id: uuidOf(1) });
  clock.jump(5000);
  expect(await survey.latest()).toEqual({
    isTruncated: false,
    depths: [
      { database: 'default', topic: '', messages: 2, deadLetters: 0, ageMs: 5000 },
      { database: 'shop', topic: 'later', messages: 1, deadLetters: 0, ageMs: 0 },
      { database: 'shop', topic: 'mail', messages: 1, deadLetters: 0, ageMs: 4000 },
    ],
  });
});

test('reads only the databases that have changed', async () => {
  const { clock, driven, enqueue, survey } = await open();
  for (let at = 1; at <= 20; at += 1) {
    driven.apply({ kind: 'createDatabase', id: uuidOf(at), name: `d${at}` });
    if (at !== 7) enqueue(['mail'], { database: at });
  }
  await survey.latest();
  const surveyAgain = async () => {
    const view = driven.machine.openView();
    const scans = vi.spyOn(view, 'scanStored');
    vi.spyOn(driven.machine, 'openView').mockReturnValueOnce(view);
    clock.jump(10_000);
    const { depths = [] } = (await survey.latest()) ?? {};
    return { depths, scanCount: scans.mock.calls.length };
  };
  const idle = await surveyAgain();
  expect([idle.depths.length, idle.depths[0]?.ageMs, idle.scanCount]).toEqual([19, 10_000, 0]);
  for (const database of [1, 7]) enqueue(['mail'], { database });
  driven.apply({ kind: 'dropDatabase', id: uuidOf(2) });
  const { depths, scanCount } = await surveyAgain();
  expect([depths[0]?.messages, depths[1]?.database, depths[5]?.database]).toEqual([2, 'd3', 'd7']);
  expect(scanCount).toBeLessThan(10);
});

test('held messages have their own count and age', async () => {
  const { clock, enqueue, survey } = await open();
  const delayed = { orderingKey: 'a', delayMs: 60_000 };
  enqueue(['', '', ''], delayed);
  clock.jump(5000);
  expect((await survey.latest())?.depths).toMatchObject([
    { messages: 3, ageMs: 0, held: { count: 2, ageMs: 5000 } },
  ]);
});

test.each([
  [100, undefined, false],
  [150, 50, false],
  [1200, 900, true],
])('of %i queues, 100 have a name and %s share one', async (count, messages, isTruncated) => {
  const { enqueue, survey } = await open();
  for (let at = 0; at < count; at += 1) enqueue([`topic-${at}`]);
  const found = await survey.latest();
  expect(found?.isTruncated).toBe(isTruncated);
  expect(found?.depths.slice(100)).toMatchObject(
    messages === undefined ? [] : [{ database: '(other)', topic: '(other)', messages }],
  );
});

test('scrapes within 10 seconds share one survey', async () => {
  const { clock, driven, enqueue, survey } = await open();
  const openView = vi.spyOn(driven.machine, 'openView');
  await Promise.all([survey.latest(), survey.latest()]);
  enqueue(['mail']);
  clock.jump(9999);
  expect(await survey.latest()).toMatchObject({ depths: [] });
  expect(openView).toHaveBeenCalledTimes(1);
  clock.jump(1);
  expect(await survey.latest()).toMatchObject({ depths: [{ topic: 'mail' }] });
});

function viewWhoseScans(next: () => Promise<never>): ReadView {
  const scanStored = () => ({ next, close: async () => undefined });
  return { scanStored, close: () => undefined } as unknown as ReadView;
}

test('a scrape does not wait for a slow survey', async () => {
  const { clock, driven, enqueue, survey } = await open();
  enqueue(['mail']);
  const first = await survey.latest();
  const stalled = viewWhoseScans(async () => await new Promise<never>(() => undefined));
  vi.spyOn(driven.machine, 'openView').mockReturnValue(stalled);
  clock.jump(10_000);
  enqueue(['mail']);
  const second = survey.latest();
  await clock.advance(250);
  expect(await second).toBe(first);
});

test.each([
  [new ViewEndedError('a snapshot was installed'), 0],
  [new CorruptionError('a record is damaged'), 1],
])('only damage stops the node: %s', async (error, fatalCount) => {
  const { driven, survey, onFatal } = await open();
  const failing = viewWhoseScans(async () => {
    throw error;
  });
  vi.spyOn(driven.machine, 'openView').mockReturnValue(failing);
  expect(await survey.latest()).toBeUndefined();
  expect(onFatal).toHaveBeenCalledTimes(fatalCount);
});
