import { expect, onTestFinished, test, vi } from 'vitest';
import type { LoadAction } from '../../../../api/model/index.ts';
import { asTerm, asWallMs } from '../../../../base/brand.ts';
import { silentLogger } from '../../../../base/logger.ts';
import {
  decodeQueuedMessage,
  encodeDelivery,
  findLoadProblem,
  readForLoad,
  readMessages,
} from '../../../../storage/index.ts';
import type { Schedule } from '../../../../storage/index.ts';
import { decodeCommand, encodeCommand } from '../../../../storage/kv/command-codec.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';

const minute = 60_000;
const day = 1440;
const idOf = (number: number): string => `1111111${number}-1111-4111-8111-111111111111`;
const schedule = {
  name: 'é',
  cron: '* * * * *',
  timeZone: 'UTC',
  payload: Buffer.from('hi'),
  topic: '',
  backoffMs: [],
  skipIfQueued: false,
};

/** Times are in minutes. The schedule is set at 100. */
async function open(first: Partial<Schedule> = {}) {
  const driven = await DrivenMachine.openOld();
  driven.now = 100 * minute;
  driven.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  const set = (change: Partial<Schedule> = {}, database = 0) =>
    driven.apply({ kind: 'setSchedule', database, ...schedule, ...change });
  const remove = () => driven.apply({ kind: 'deleteSchedule', database: 0, name: schedule.name });
  const plan = async (time: number, isDiskFull = false) => {
    driven.now = time * minute;
    return (
      (await driven.machine.sweeps.findQueueTimers(asWallMs(driven.now), term, isDiskFull))
        ?.commands ?? []
    );
  };
  const messages = async (slot = 0) => {
    const view = driven.machine.openView();
    const { items } = await readMessages(
      view,
      { slot, topic: '' },
      { countMax: 1000, bytesMax: Infinity },
    );
    view.close();
    return items;
  };
  /** Acts as the leader, and returns the ticks in the queue. */
  const ticksAt = async (time: number, database = 0) => {
    for (let due = await plan(time); due.length > 0; due = await plan(time))
      for (const command of due) driven.apply(command);
    return (await messages(database)).map(
      ({ record }) => (decodeQueuedMessage(record).tickMs ?? 0) / minute,
    );
  };
  const rejectAll = async (attempts: number) => {
    const reject = (await messages()).map(({ key }) => encodeDelivery({ key, attempts }));
    driven.apply({ kind: 'settleMessages', database: 0, acknowledge: [], reject });
  };
  set(first);
  return { driven, set, remove, plan, messages, ticksAt, rejectAll };
}

test('the stored forms stay as they are', async () => {
  const { driven, ticksAt } = await open({ backoffMs: [5] });
  await ticksAt(101);
  const view = driven.machine.openView();
  const scan = view.scanStored({ start: 'q', end: 'u' });
  const records = await scan.next({ countMax: 10, bytesMax: Infinity });
  await scan.close();
  view.close();
  expect(
    records.map(({ key, record }) => `${Buffer.from(key, 'latin1').toString('hex')} ${record}`),
  ).toMatchInlineSnapshot(`
    [
      "710000000000000000005c77e0000000000000000400000000 0 5 - aGk - 6060000",
      "710000000002 1 0 0 0",
      "710000000010c3a9 6120000 0 KiAqICogKiAq VVRD  0 5 - aGk",
      "710000000011 1",
      "7400000000005d62400000000010c3a9 ",
    ]
  `);
  expect(driven.machine.hashAt(driven.machine.lastApplied)).toMatchInlineSnapshot(
    `"b64f4d583ff86cde"`,
  );
});

test('declaring it again, a restart, or a clock that goes back neither loses nor repeats a tick', async () => {
  const { driven, set, remove, ticksAt } = await open();
  driven.now = 102 * minute;
  set({ payload: Buffer.from('new') });
  await driven.restart();
  expect(await ticksAt(102)).toEqual([101, 102]);
  set({ cron: '*/1 * * * *' });
  expect(await ticksAt(50)).toEqual([101, 102]);
  remove();
  set();
  expect(await ticksAt(103)).toEqual([101, 102, 103]);
});

test('a command has no effect if it is early, of another term, outdated or repeated', async () => {
  const { driven, set, plan, messages } = await open();
  const [command] = await plan(101);
  if (command?.kind !== 'enqueueTicks') throw new Error('no tick is due');
  driven.now -= 1;
  driven.apply(command);
  driven.now += 1;
  driven.apply({ ...command, term: asTerm(2) });
  set({ cron: '0 * * * *' });
  driven.apply(command);
  expect(await messages()).toEqual([]);
  set();
  driven.apply(command);
  driven.apply(command);
  expect(await messages()).toHaveLength(1);
});

test('after a year, it enqueues the ticks of the last hour, or else the newest', async () => {
  const { ticksAt } = await open();
  const lastHour = Array.from({ length: 61 }, (_, at) => 365 * day - 60 + at);
  expect(await ticksAt(365 * day)).toEqual(lastHour);
  for (const skipIfQueued of [false, true]) {
    for (const late of [0, 30, day / 2]) {
      const daily = await open({ cron: '@daily', skipIfQueued });
      expect(await daily.ticksAt(3 * day + late)).toEqual([3 * day]);
    }
  }
});

test('ticks wait while a disk is full', async () => {
  const { plan, ticksAt } = await open();
  expect(await plan(102, true)).toEqual([]);
  expect(await ticksAt(102)).toEqual([101, 102]);
});

test('skipIfQueued keeps one message, whose tick survives retries and the dead letters', async () => {
  const { driven, ticksAt, rejectAll } = await open({ skipIfQueued: true, backoffMs: [5] });
  expect(await ticksAt(150)).toEqual([150]);
  await rejectAll(0);
  expect(await ticksAt(151)).toEqual([150]);
  await rejectAll(1);
  expect(await ticksAt(152)).toEqual([152]);
  driven.apply({ kind: 'changeDeadLetters', database: 0, topic: '', numbers: [1], isRetry: true });
  expect(await ticksAt(152)).toEqual([152, 150]);
});

test('from version 4, a retry of dead letters respects skipIfQueued', async () => {
  const { driven, ticksAt, rejectAll } = await open({ skipIfQueued: true });
  driven.apply({ kind: 'raiseClusterVersion', term, version: 4 });
  for (const time of [101, 102]) {
    await ticksAt(time);
    await rejectAll(0);
  }
  const retry = () =>
    driven.apply({
      kind: 'changeDeadLetters',
      database: 0,
      topic: '',
      numbers: [1, 2],
      isRetry: true,
    });
  expect([retry(), retry()]).toMatchObject([{ count: 1 }, { count: 0 }]);
  expect(await ticksAt(103)).toEqual([101]);
  await rejectAll(0);
  expect(retry()).toMatchObject({ count: 1 });
  expect(await ticksAt(104)).toEqual([102]);
});

test('an ordered schedule is loaded, and its stored forms stay as they are', async () => {
  const { driven, ticksAt } = await open();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  const command = { kind: 'setSchedule', database: 0, ...schedule, orderingKey: 'run' } as const;
  const entry = Buffer.from(encodeCommand(command));
  expect(entry.toString('hex')).toMatchInlineSnapshot(
    `"e20d2308001202c3a91a092a202a202a202a202a22035554432a026869320040004a0372756e"`,
  );
  driven.apply(decodeCommand(entry));
  for await (const { action } of readForLoad(driven.machine, 0)) {
    expect(findLoadProblem(action)).toBeUndefined();
  }

  await ticksAt(102);
  const view = driven.machine.openView();
  const scan = view.scanStored({ start: 'q', end: 'r' });
  const records = await scan.next({ countMax: 10, bytesMax: Infinity });
  await scan.close();
  view.close();
  expect(
    records.map(({ key, record }) => `${Buffer.from(key, 'latin1').toString('hex')} ${record}`),
  ).toMatchInlineSnapshot(`
    [
      "710000000000000000005d6240000000000000000600000000 0 - - aGk - 6060000 cnVu",
      "710000000002 2 0 0 0 1",
      "7100000000050000000000005d6240000000000000000600000001 0 - - aGk - 6120000 cnVu 6120000",
      "710000000006000372756e AAAAAABdYkAAAAAAAAAABgAAAAE AAAAAABdYkAAAAAAAAAABgAAAAE",
      "710000000006000372756e00000000005d6240000000000000000600000001 - -",
      "710000000010c3a9 6180000 0 KiAqICogKiAq VVRD  0 - - aGk - - cnVu",
      "710000000011 1",
    ]
  `);
});

test('a database has at most 100 schedules, and a deleted one leaves nothing', async () => {
  const { driven, set, remove } = await open();
  expect([remove(), remove()]).toMatchObject([{ existed: true }, { existed: false }]);
  expect(await driven.storedKeys('qt')).toEqual([]);
  for (let number = 1; number < 100; number += 1) set({ name: `${number}` });
  expect([set(), set(), set({ name: 'more' }), remove(), set({ name: 'more' })]).toMatchObject([
    { existed: false },
    { existed: true },
    { kind: 'rejected' },
    { existed: true },
    { existed: false },
  ]);
});

test('a leader that does not know a time zone says so once a minute', async () => {
  const { plan } = await open({ timeZone: 'Mars/Olympus' });
  const warn = vi.spyOn(silentLogger, 'warn');
  onTestFinished(() => warn.mockRestore());
  for (const time of [101, 101.5, 102]) await plan(time);
  const fields = { problem: expect.stringMatching(/^é: .*Mars\/Olympus/) as unknown };
  expect(warn.mock.calls.map(([each]) => each)).toEqual([fields, fields]);
});

test('schedules that must wait hold up no other, and go with their database', async () => {
  const { driven, set, ticksAt } = await open({ name: 'elsewhere', timeZone: 'Mars/Olympus' });
  for (let database = 1; database <= 6; database += 1) {
    driven.apply({ kind: 'createDatabase', id: idOf(database), name: `d${database}` });
    for (let number = 0; number < 100; number += 1) set({ name: `${number}` }, database);
    driven.apply({ kind: 'dropDatabase', id: idOf(database) });
  }
  driven.now += 1;
  set();
  expect([await ticksAt(101), await ticksAt(101, 1)]).toEqual([[101], []]);
  await driven.cleanUp();
  expect(await driven.storedKeys('t')).toHaveLength(2);
});

test('a restored schedule needs version 3, ticks once it is published, and follows a replacement', async () => {
  const [source, { driven, ticksAt, remove }] = [await open(), await open({ name: 'other' })];
  const actions: LoadAction[] = [{ kind: 'begin', name: 'copy' }];
  for await (const { action } of readForLoad(source.driven.machine, 0)) actions.push(action);
  actions.push({ kind: 'publish' });
  for (const [step, action] of actions.entries()) {
    const command = { kind: 'loadDatabase', id: idOf(1), step, action } as const;
    expect(findLoadProblem(action)).toBeUndefined();
    expect(await ticksAt(101, 1)).toEqual([]);
    driven.apply(command);
  }
  driven.apply({
    kind: 'replaceDatabase',
    id: '',
    copyId: idOf(1),
    keptId: idOf(2),
    keptName: 'old',
  });
  expect(await ticksAt(102, 1)).toEqual([101, 102]);
  expect(remove()).toMatchObject({ existed: true });
  expect(await ticksAt(103, 1)).toEqual([101, 102]);
});

test('the data that a replacement keeps has no ticks, until an undo or a declaration', async () => {
  const { driven, ticksAt, set } = await open();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 5 });
  driven.apply({ kind: 'createDatabase', id: idOf(1), name: 'copy' });
  const replaceWith = (copy: number) =>
    driven.apply({
      kind: 'replaceDatabase',
      id: '',
      copyId: idOf(copy),
      keptId: idOf(copy + 1),
      keptName: `old${copy}`,
    });
  replaceWith(1);
  expect(await ticksAt(110)).toEqual([]);
  for await (const { action } of readForLoad(driven.machine, 2))
    expect(findLoadProblem(action)).toBeUndefined();
  replaceWith(2);
  expect(await ticksAt(111)).toEqual([111]);
  replaceWith(3);
  expect(await ticksAt(112)).toEqual([111]);
  set({}, 4);
  expect(await ticksAt(113)).toEqual([111, 113]);
});
