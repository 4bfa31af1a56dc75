/** golden/runs.json has the commands and records of runs, as cluster version 7 wrote them. The file is never regenerated. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { noRunReasons } from '../../../../api/model/index.ts';
import { asWallMs } from '../../../../base/brand.ts';
import { clusterVersionOf, decodeCommand, encodeCommand } from '../../../../storage/index.ts';
import { decodeDelivery, encodeDelivery, readForLoad } from '../../../../storage/index.ts';
import { findQueuedJobs, readMessages, readRuns } from '../../../../storage/index.ts';
import { versionOfRecords } from '../../../../storage/kv/load/load-version.ts';
import { isRunsKey } from '../../../../storage/kv/queue/run-record.ts';
import { isValidRecord } from '../../../../storage/kv/validation/record-checks.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { storeOf } from '../../../support/storage/every-record.ts';

const minute = 60_000;
const name = 'é';
const schedule = {
  name,
  cron: '* * * * *',
  timeZone: 'UTC',
  payload: Buffer.from('hi'),
  topic: '',
  backoffMs: [],
  skipIfQueued: true,
};

async function open(version = 7, change = {}) {
  const driven = await DrivenMachine.openOld();
  driven.now = 100 * minute;
  driven.apply({ kind: 'raiseClusterVersion', term, version });
  driven.apply({ kind: 'setSchedule', database: 0, ...schedule, ...change });
  const read = async (reader) => {
    const view = driven.machine.openView();
    return await reader(view).finally(() => view.close());
  };
  const runs = async (slot = 0) => await read((view) => readRuns(view, slot, name));
  const runNow = (database = 0) => driven.apply({ kind: 'runSchedule', database, name });
  const tick = async () => {
    driven.now += minute;
    const due = await driven.machine.sweeps.findQueueTimers(asWallMs(driven.now), term, false);
    for (const command of due.commands) driven.apply(command);
  };
  /** Ends the first message, with a failure if there is an error. */
  const end = async ({ startedMs, error } = {}) => {
    const page = { countMax: 1, bytesMax: 1 };
    const { items } = await read((view) => readMessages(view, { slot: 0, topic: '' }, page));
    const deliveries = [encodeDelivery({ key: items[0].key, attempts: 0, startedMs })];
    const [acknowledge, reject] = error === undefined ? [deliveries, []] : [[], deliveries];
    return driven.apply({
      kind: 'settleMessages',
      database: 0,
      acknowledge,
      reject,
      errors: reject.map(() => error),
    });
  };
  const queueRecords = async () =>
    [...(await storeOf(driven))].filter(([key]) => key.startsWith('q'));
  return { driven, runs, runNow, tick, end, queueRecords };
}

test('the commands and records of cluster version 7 stay as they were written', async () => {
  const path = join(import.meta.dirname, '../../golden/runs.json');
  const { run, reject, records } = JSON.parse(await readFile(path, 'utf8'));
  const { driven, runs, tick, queueRecords } = await open();
  const replay = (text) => {
    const command = decodeCommand(Buffer.from(text, 'base64'));
    expect(Buffer.from(encodeCommand(command)).toString('base64')).toBe(text);
    driven.apply(command);
    return clusterVersionOf(command);
  };
  expect(replay(run)).toBe(7);
  await tick();
  replay(reject);
  await tick();
  await driven.restart();
  expect(await queueRecords()).toEqual(records);
  const times = { tickMs: 100 * minute, startedMs: 100 * minute + 5, endedMs: 101 * minute };
  expect(await runs()).toEqual([
    {
      outcome: 'failed',
      isManual: true,
      count: 1,
      attempt: 1,
      isRetried: false,
      error: 'no',
      ...times,
    },
    {
      outcome: 'skipped',
      reason: 'overlap',
      isManual: false,
      count: 1,
      tickMs: 101 * minute,
      endedMs: 101 * minute,
    },
  ]);
  expect(records.every(([key, record]) => isValidRecord(key, record))).toBe(true);
  // The message, the dead letter and the runs each keep a move away from a group of version 6.
  const own = records.filter(([key]) => '\x00\x03\x13'.includes(key[5]));
  expect(own.map((record) => versionOfRecords([record]))).toEqual([7, 7, 7]);
});

test('below version 7 nothing is recorded, and a delivery with a start is stale as in release 0.6.0', async () => {
  const { driven, runs, tick, end, queueRecords } = await open(6);
  await tick();
  await tick();
  expect(await end({ startedMs: driven.now })).toMatchObject({ failedAcknowledge: [0] });
  expect(versionOfRecords(await queueRecords())).toBe(6);
  driven.apply({ kind: 'raiseClusterVersion', term, version: 7 });
  expect(await end()).toMatchObject({ failedAcknowledge: [] });
  expect(await runs()).toEqual([]);
});

test('the last 20 runs stay, however many ticks are skipped, and an error is cut', async () => {
  const { runs, tick, end, queueRecords } = await open();
  for (let run = 1; run <= 25; run += 1) {
    for (let ticks = 0; ticks < 3; ticks += 1) await tick();
    await end({ error: `\n${run} ${'€'.repeat(300)}` });
  }
  const all = await runs();
  const errors = all.flatMap(({ error }) => error ?? []);
  expect(errors.map((error) => Number.parseInt(error, 10))).toEqual(
    Array.from({ length: 20 }, (_, at) => 25 - at),
  );
  expect(errors[0]).toBe(`25 ${'€'.repeat(65)}`);
  expect(all.slice(0, 2)).toMatchObject([{ outcome: 'failed' }, { outcome: 'skipped', count: 2 }]);
  const [key, record] = (await queueRecords()).find(([each]) => isRunsKey(each));
  expect([isValidRecord(key, record), record.length < 10 * 1024]).toEqual([true, true]);
  expect(isValidRecord(key, record.replace('failed', 'lost'))).toBe(false);
});

test('a start that is missing, or after the end, is unknown', async () => {
  const { driven, runs, runNow, end } = await open();
  for (const startedMs of [undefined, driven.now + 1, driven.now]) {
    runNow();
    await end({ startedMs });
  }
  expect((await runs()).map(({ startedMs }) => startedMs)).toEqual([
    driven.now,
    undefined,
    undefined,
  ]);
});

test('a retried dead letter is a run again, and a deleted schedule leaves no runs behind', async () => {
  const { driven, runs, runNow, end, queueRecords } = await open();
  runNow();
  await end({ error: 'no' });
  driven.apply({ kind: 'changeDeadLetters', database: 0, topic: '', numbers: [1], isRetry: true });
  expect(noRunReasons[runNow().reason]).toBe('overlap');
  await end();
  expect(await runs()).toMatchObject([
    { outcome: 'succeeded', isManual: true },
    { outcome: 'failed' },
  ]);
  runNow();
  driven.apply({ kind: 'deleteSchedule', database: 0, name });
  await end();
  expect((await queueRecords()).filter(([key]) => isRunsKey(key))).toEqual([]);
  expect(noRunReasons[runNow().reason]).toBe('notFound');
});

test('a restored copy has the runs, and runs nothing until its release', async () => {
  const { driven, runs, runNow, tick, end } = await open();
  runNow();
  await end();
  const { hold } = await findQueuedJobs(driven.machine, 0);
  const parts = await Array.fromAsync(readForLoad(driven.machine, 0, { hold }));
  const actions = [
    { kind: 'begin', name: 'copy' },
    ...parts.map(({ action }) => action),
    { kind: 'publish' },
  ];
  const id = '11111111-1111-4111-8111-111111111111';
  for (const [step, action] of actions.entries())
    driven.apply({ kind: 'loadDatabase', id, step, action });
  expect(noRunReasons[runNow(1).reason]).toBe('heldBack');
  await tick();
  expect(await runs(1)).toMatchObject([{ reason: 'heldBack' }, { outcome: 'succeeded' }]);
  driven.apply({ kind: 'releaseQueues', database: 1 });
  expect(runNow(1)).toMatchObject({ tickMs: driven.now });
});

test('a full database runs only a schedule with skipIfQueued, and records why it skips the others', async () => {
  const { driven, runs, runNow, tick, end } = await open(7, { skipIfQueued: false });
  driven.apply({ kind: 'setQuota', database: 0, quota: { bytes: 10 } });
  const index = driven.machine.lastApplied;
  driven.apply({ kind: 'recordSize', term, database: 0, index, bytes: 100, added: 0 });
  expect(noRunReasons[runNow().reason]).toBe('full');
  await tick();
  driven.apply({ kind: 'setSchedule', database: 0, ...schedule });
  runNow();
  await end({ error: 'no' });
  expect(await runs()).toMatchObject([{ outcome: 'failed', error: 'no' }, { reason: 'full' }]);
});

test('a delivery with a start fits the limit of release 0.6.0, which may relay it', () => {
  const key = `q\0\0\0\0\x01${'t'.repeat(128)}\0${'\0'.repeat(20)}`;
  const delivery = { key, attempts: 3, startedMs: Date.UTC(2100, 0) };
  const bytes = encodeDelivery(delivery);
  expect([bytes.length, decodeDelivery(0, bytes)]).toEqual([160, delivery]);
});
