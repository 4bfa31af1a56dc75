import { expect, test } from 'vitest';
import { ThreadWatch } from '../../../cmd/serve/thread-watch.ts';
import { diagnose, viewCluster } from '../../../tools/doctor/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { SampleCluster } from '../../tools/doctor/sample-cluster.ts';

async function watch(given) {
  const load = { busyShare: 1, cores: 8, idle: 6.5, ms: 30_000, ...given };
  const clock = new ManualClock();
  const watched = new ThreadWatch(load.clientThreads ?? 0, {
    clock,
    activeMs: () => load.busyShare * clock.monotonic(),
    readCpuTimes: () => ({
      cores: load.cores,
      processMs: 1.2 * clock.monotonic(),
      machineIdleMs: load.idle * clock.monotonic(),
    }),
  });
  await clock.advance(load.ms);
  return { watched, clock, load };
}

test.each([
  ['a large machine', {}, 6],
  ['a container of two cores', { cores: 2 }, 1],
  ['a container of one core', { cores: 1 }, undefined],
  ['other busy programs', { idle: 0.4 }, undefined],
  ['spare capacity', { busyShare: 0.8 }, undefined],
  ['a burst', { ms: 25_000 }, undefined],
])('the idle cores beside a full thread, with %s', async (_, load, idleCores) => {
  expect((await watch(load)).watched.full?.idleCores).toBe(idleCores);
});

test('the doctor reports a full thread until the load has ended', async () => {
  const { watched, clock, load } = await watch({});
  const findings = async () => {
    const { client, endpoints } = new SampleCluster().setDetails('n2', {
      fullThread: watched.full,
    });
    return diagnose(await viewCluster(client, endpoints)).findings;
  };
  expect(await findings()).toMatchObject([
    {
      code: 'MAIN_THREAD_FULL',
      problem: 'the main thread of n2 is full, while 6 cores are idle',
      remedy: expect.stringContaining('--client-threads 4'),
    },
  ]);
  watched.full = (await watch({ clientThreads: 2 })).watched.full;
  expect(await findings()).toMatchObject([{ remedy: expect.stringContaining('already in use') }]);
  load.busyShare = 0;
  await clock.advance(10_000);
  expect(await findings()).toEqual([]);
});
