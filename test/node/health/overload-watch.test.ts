import { expect, test } from 'vitest';
import { OverloadWatch } from '../../../node/health/overload-watch.ts';
import { diagnose, viewCluster } from '../../../tools/doctor/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { SampleCluster } from '../../tools/doctor/sample-cluster.ts';

/** `rates` has the writes a second of `default` and of `shop`. */
async function watch(given) {
  const load = { role: 'leader', busyShare: 1, waitMs: 0, rates: [100, 900], ...given };
  const clock = new ManualClock();
  const now = () => clock.monotonic();
  const countsOf = (database) => ({
    reads: 0,
    messages: 0,
    writes: (load.rates[database] * now()) / 1000,
  });
  const watched = new OverloadWatch({
    clock,
    node: {
      status: () => ({ role: load.role, lastIndex: now(), lastApplied: now() - load.waitMs }),
    },
    machine: {
      catalog: {
        databasesAfter: () => [{ number: 1, name: 'shop' }],
        directory: { serves: () => true },
      },
      usage: { countsOf },
    },
    activeMs: () => load.busyShare * now(),
  });
  await clock.advance(given.ms ?? 35_000);
  return { watched, clock, load };
}

test.each([
  ['a busy thread', {}, 'shop'],
  ['entries that wait', { busyShare: 0.2, waitMs: 1500 }, 'shop'],
  ['a lone database', { rates: [5000, 0] }, 'default'],
  ['spare capacity', { busyShare: 0.7, waitMs: 300 }, undefined],
  ['a shared load', { rates: [500, 600] }, undefined],
  ['few requests', { rates: [0, 5] }, undefined],
  ['a burst', { ms: 20_000 }, undefined],
  ['a follower', { role: 'follower' }, undefined],
])('the cause of an overload, with %s', async (_, load, database) => {
  expect((await watch(load)).watched.overload?.database).toBe(database);
});

test('the doctor names the database until the overload has ended', async () => {
  const { watched, clock, load } = await watch({});
  const { client, endpoints } = new SampleCluster();
  const status = async (endpoint) => {
    const given = await client.status(endpoint);
    return { ...given, details: { ...given.details, overload: watched.overload } };
  };
  const findings = async () => diagnose(await viewCluster({ status }, endpoints)).findings;
  expect(await findings()).toMatchObject([
    {
      code: 'DATABASE_OVERLOADS_GROUP',
      problem: expect.stringContaining('shop has 90 % of the load: 0 reads and 900 writes'),
      command: 'kvorum db quota shop --writes RATE',
    },
  ]);
  load.busyShare = 0;
  await clock.advance(7000);
  expect(await findings()).toEqual([]);
});
