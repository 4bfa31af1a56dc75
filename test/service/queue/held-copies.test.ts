/** The jobs of a restored copy (N-11). The default database plays the original. */
import { beforeEach, expect, test, vi } from 'vitest';
import { messageStateOf } from '../../../api/message-states.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/queue.ts';
import { defaultAccess } from '../../../service/index.ts';
import {
  encodeCommand,
  findQueuedJobs,
  readForLoad,
  type Command,
} from '../../../storage/index.ts';
import { readDatabase, type Database } from '../../../tools/transfer/database.ts';
import { KnownMessages, identifyMessages } from '../../../tools/transfer/import/known-messages.ts';
import { collect } from '../../tools/transfer/fixtures.ts';
import { QueueNode } from '../../support/rpc/queue-node.ts';
import { idOf } from '../../support/storage/every-record.ts';
import { atomic } from '../../support/storage/kv-fixture.ts';

const timing = { cron: '* * * * * *', timeZone: 'UTC', skipIfQueued: false };
const schedule = { ...timing, payload: Buffer.from('tick'), topic: '', backoffMs: [] };

let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
  await apply({ kind: 'raiseClusterVersion', version: 7 } as Command);
});

const callOf = (database: number) =>
  [asMonotonicMs(node.kv.clock.monotonic() + 5000), { ...defaultAccess, database }] as const;

async function apply(command: Command): Promise<void> {
  const { raft, run, clock } = node.kv;
  const { term } = raft.leadership();
  const bytes = encodeCommand({ ...command, term } as Command);
  await run(new Promise((resolve) => raft.proposeInternal(term, bytes, resolve)));
  node.hub.onApplied();
  await clock.run();
}

/** The copy gets the number `copy`. Without `isHeld`, the load has whatever hold the source has. */
async function restore(copy: number, from = 0, isHeld = true): Promise<void> {
  const { machine, run } = node.kv;
  const jobs = await run(findQueuedJobs(machine, from));
  const hold = { ...jobs.hold, origin: { ...jobs.ownHold, name: `copy${from}` } };
  const parts = await run(Array.fromAsync(readForLoad(machine, from, isHeld ? { hold } : {})));
  const actions = [
    { kind: 'begin', name: `copy${copy}` } as const,
    ...parts.map(({ action }) => action),
    { kind: 'publish' } as const,
  ];
  for (const [step, action] of actions.entries())
    await apply({ kind: 'loadDatabase', id: idOf(copy), step, action });
}

async function send(database: number, text: string, rest = {}): Promise<void> {
  const message = { deadlineMs: 0, delayMs: 0, keysIfUndelivered: [], backoffMs: [] };
  const enqueues = [{ ...message, payload: Buffer.from(text), ...rest }];
  await apply({ ...atomic({ database }), enqueues });
}

async function receive(database: number): Promise<string[]> {
  const request = { topic: '', limit: 100, leaseMs: 3_600_000, waitMs: 500 };
  const response = node.service.receive(request, ...callOf(database));
  await node.kv.clock.advance(600);
  return ((await response).messages ?? []).map(({ payload = [] }) => String(Buffer.from(payload)));
}

/** Lets a second pass, and returns the payloads that copy 1 then delivers. */
async function ticks(): Promise<string[]> {
  const { machine, clock, run, raft } = node.kv;
  await clock.advance(1000);
  const found = await run(machine.sweeps.findQueueTimers(clock.wall(), raft.leadership().term));
  for (const command of found?.commands ?? []) await apply(command);
  return [...new Set(await receive(1))].toSorted();
}

const set = (database: number, name: string, payload = name) =>
  apply({ kind: 'setSchedule', database, name, ...schedule, payload: Buffer.from(payload) });
const release = async (database: number) =>
  await node.kv.run(node.service.release().run(...callOf(database)));
const replace = async (database: number, copy: number) =>
  await apply({
    kind: 'replaceDatabase',
    id: database === 0 ? '' : idOf(database),
    copyId: idOf(copy),
    keptId: idOf(9),
    keptName: 'old',
  });

test('a copy delivers only its own messages, until it is released', async () => {
  await node.enqueue(['due']);
  await node.enqueue(['delayed'], { delayMs: 700 });
  await restore(1);
  await send(1, 'own');
  expect([await receive(1), await receive(1), await receive(1)]).toEqual([['own'], [], []]);

  const empty = new Uint8Array();
  const { service, kv } = node;
  const { messages = [] } = await kv.run(
    service.peek(wire.PeekRequest.decode(empty), ...callOf(1)),
  );
  expect(messages.map(({ state = 0 }) => messageStateOf(state))).toEqual([
    'held',
    'running',
    'held',
  ]);
  expect(await kv.run(service.stats(wire.StatsRequest.decode(empty), ...callOf(1)))).toMatchObject({
    hasHold: true,
    queues: [{ messages: 3, isHeldBack: true }],
  });

  expect([await release(1), await release(1)]).toEqual([{ released: true }, { released: false }]);
  expect(await receive(1)).toEqual(['due', 'delayed']);
});

test('an ordered message stays held back when the one before it is cancelled', async () => {
  await node.enqueue(['first', 'second'], { orderingKey: 'ada' });
  await restore(1);
  await send(1, 'own', { orderingKey: 'ada' });
  expect(await receive(1)).toEqual([]);
  const peek = wire.PeekRequest.decode(new Uint8Array());
  const { messages: [head] = [] } = await node.kv.run(node.service.peek(peek, ...callOf(1)));
  await node.kv.run(node.service.cancel({ topic: '', id: head.id }).run(...callOf(1)));
  expect(await receive(1)).toEqual([]);
  await release(1);
  expect(await receive(1)).toEqual(['second']);
});

test('a poll does not scan the restored messages again', async () => {
  await node.enqueue(Array.from({ length: 600 }, () => 'restored'));
  await restore(1);
  await receive(1);
  const openView = vi.spyOn(node.kv.machine, 'openView');
  expect(await receive(1)).toEqual([]);
  expect(openView).not.toHaveBeenCalled();
});

test('a restored schedule skips its ticks, even if a program declares it again', async () => {
  for (const name of ['billing', 'deleted']) await set(0, name);
  await restore(1);
  await set(1, 'billing', 'changed');
  await set(1, 'own');
  expect(await ticks()).toEqual(['own']);
  await apply({ kind: 'deleteSchedule', database: 1, name: 'deleted' });
  await set(1, 'deleted');
  expect(await ticks()).toEqual(['deleted', 'own']);
  await release(1);
  expect(await ticks()).toEqual(['changed', 'deleted', 'own']);
});

test('a replacement releases the jobs, unless it replaces a copy', async () => {
  await node.enqueue(['job']);
  await restore(1);
  await restore(2);
  expect(await receive(1)).toEqual([]);
  await replace(2, 1);
  expect(await receive(2)).toEqual([]);
  await apply({ kind: 'replaceDatabase', id: '', copyId: idOf(2), keptId: idOf(8), keptName: 'a' });
  expect(await receive(0)).toEqual(['job']);
});

test("a copy that gets its own data back runs its own jobs, and still holds the original's", async () => {
  await node.enqueue(['job']);
  await set(0, 'billing');
  await restore(1);
  await send(1, 'own');
  await set(1, 'own tick');
  await restore(2, 1);
  expect(await receive(2)).toEqual([]);
  await replace(1, 2);
  expect(await ticks()).toEqual(['own', 'own tick']);
});

test("a backup of a copy keeps the hold, and a copy of a copy holds the copy's own jobs too", async () => {
  await node.enqueue(['job']);
  await restore(1);
  await send(1, 'own');
  await restore(2, 1, false);
  await restore(3, 1);
  expect([await receive(2), await receive(3)]).toEqual([['own'], []]);
});

/** The copy as a transfer sees it, without entries. */
function transferDatabase(schedules: readonly object[]): Database {
  const { service, kv } = node;
  const empty = new Uint8Array();
  const readAt = { versionstamp: empty };
  const call = async (_: unknown, request: object) => {
    if (!('topic' in request)) return { indexes: [], record: empty };
    const asked = { ...wire.PeekRequest.decode(empty), ...request, after: empty, view: undefined };
    const page = await kv.run(service.peek(asked, ...callOf(1)));
    return wire.PeekResponse.decode(wire.PeekResponse.encode(page).finish());
  };
  return {
    kv: { call, list: () => [{ entries: [], cursor: '', readAt }], read: () => ({ readAt }) },
    queues: { stats: () => [], schedules: async () => await Promise.resolve(schedules) },
    salvage: { database: 'copy1' },
  } as unknown as Database;
}

test('an export leaves out what a copy holds back, and names the release', async () => {
  for (const text of ['first', 'second']) await send(0, text, { orderingKey: 'a' });
  await restore(1);
  for (const text of ['own', 'own next']) await send(1, text, { orderingKey: 'b' });
  const schedules = [
    { ...schedule, name: 'restored', payload: Buffer.from('restored tick'), isHeldBack: true },
    { ...schedule, name: 'own' },
  ];
  const run = async (listed: readonly object[]) => {
    const notes = new Set<string>();
    const items = await collect(readDatabase(transferDatabase(listed), new Uint8Array(), notes));
    const texts = items.map((item) => String(Buffer.from(Reflect.get(item, 'payload'))));
    return { items, texts: texts.toSorted(), notes: [...notes] };
  };
  const held = await run(schedules);
  expect(held.texts).toEqual(['own', 'own next', 'tick']);
  expect(held.notes).toEqual([
    expect.stringMatching(/schedules .* left out.*kvorum queue release --db copy1/),
    expect.stringMatching(/messages .* left out.*kvorum queue release --db copy1/),
  ]);

  // An import of the original's export must not enqueue the held messages a second time.
  const known = new KnownMessages(transferDatabase([]));
  await known.sift([{ importId: '' } as never]);
  await release(1);
  const released = await run([]);
  expect([released.texts, released.notes]).toEqual([['first', 'own', 'own next', 'second'], []]);
  const all = await collect(identifyMessages([released.items] as never));
  expect((await known.sift(all as never)).messages).toEqual([]);
});
