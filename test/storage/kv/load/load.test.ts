import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { loadDatabase } from '../../../../storage/backup/restore/index.ts';
import { asLogIndex, asWallMs } from '../../../../base/brand.ts';
import { OutcomeUnknownError } from '../../../../api/index.ts';
import {
  countOverdue,
  decodeChunk,
  encodeDelivery,
  encodeRecords,
  findLoadProblem,
  readDeadLetters,
  readForLoad,
  readMessages,
  readSummaries,
} from '../../../../storage/index.ts';
import { encodeKey, formatVersionstamp, loadIdleMs } from '../../../../api/model/index.ts';
import type { LoadAction } from '../../../../api/model/index.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, bytesValue, setOf, u64 } from '../../../support/storage/kv-fixture.ts';

const id = '11111111-1111-4111-8111-111111111111';
const otherId = '22222222-2222-4222-8222-222222222222';
const key = (name: string) => encodeKey([name]);
const chunks = [Buffer.from('first'), Buffer.from('second')];
const page = { countMax: 10, bytesMax: Infinity };
const topic = 'mail';

/** A default database with one of everything, and an entry that a tombstone hides. */
async function openSource() {
  const source = await DrivenMachine.openOld();
  source.commit(
    setOf(['plain'], u64(7n)),
    setOf(['hidden'], bytesValue(1)),
    setOf(['large'], { bytes: Buffer.alloc(5000, 200), encoding: 'bytes' }),
    { kind: 'set', key: key('brief'), value: bytesValue(2), expiry: { kind: 'in', ms: 10_000 } },
  );
  source.commit({ kind: 'deleteRange', key: key('hidden'), end: key('i') });
  source.commit({ kind: 'setBlob', key: key('blob'), blob: source.upload(chunks), bytes: 11 });
  source.commit({ kind: 'setBlob', key: key('empty'), blob: source.upload([]), bytes: 0 });
  const message = {
    payload: Buffer.from('hi'),
    deadlineMs: 0,
    delayMs: 0,
    backoffMs: [],
    keysIfUndelivered: [],
    topic,
  };
  const deduplication = { key: Buffer.from('once'), windowMs: 5000 };
  source.apply({ ...atomic({}), enqueues: [message, { ...message, deduplication }] });
  const [doomed] = (await queuesOf(source, 0)).messages;
  const reject = [encodeDelivery({ key: doomed?.key ?? '', attempts: 0 })];
  source.apply({ kind: 'settleMessages', database: 0, acknowledge: [], reject });
  return source;
}

async function queuesOf({ machine }: DrivenMachine, slot: number) {
  const view = machine.openView();
  const queue = { slot, topic };
  const messages = (await readMessages(view, queue, page)).items;
  const letters = (await readDeadLetters(view, { queue, after: 0 }, page)).items;
  const summaries = (await readSummaries(view, { slot }, page)).items;
  view.close();
  return { messages, letters, summaries };
}

async function actionsOf(source: DrivenMachine) {
  const actions: LoadAction[] = [];
  for await (const { action } of readForLoad(source.machine, 0)) actions.push(action);
  return actions;
}

function send(target: DrivenMachine, step: number, action: LoadAction) {
  expect(findLoadProblem(action)).toBeUndefined();
  const result = target.apply({ kind: 'loadDatabase', id, step, action });
  return result?.kind === 'catalog' ? result.outcome : undefined;
}

/** Returns the target, and the number of the publishing step. */
async function stage() {
  const target = await DrivenMachine.open();
  const actions = [
    { kind: 'begin', name: 'copy' } as const,
    ...(await actionsOf(await openSource())),
  ];
  for (const [step, action] of actions.entries()) expect(send(target, step, action)).toBe('done');
  return { target, last: actions.length };
}

test('a load whose every response is lost once, across restarts, copies everything once', async () => {
  const [source, target] = [await openSource(), await DrivenMachine.open()];
  let calls = 0;
  const client = {
    loadDatabase: async ({ step, action }: { step: number; action: LoadAction }) => {
      expect(send(target, step, action)).toBe('done');
      expect(target.machine.catalog.findByName('copy') !== undefined).toBe(
        action.kind === 'publish',
      );
      await target.restart();
      if (++calls % 2 === 1) throw new OutcomeUnknownError('the leader died');
    },
    dropDatabase: async () => await Promise.reject(new Error('not expected')),
  };
  const clock = {
    ...immediateClock,
    after: (_: number, run: () => void) => (setImmediate(run), { cancel: () => undefined }),
  };
  const deps = {
    client,
    clock,
    signal: new AbortController().signal,
    onSent: () => undefined,
    onPublishing: () => undefined,
  };
  expect(
    await loadDatabase({ machine: source.machine, database: 0 }, { id, name: 'copy' }, deps),
  ).toBe(5);

  for (const name of ['plain', 'large', 'brief', 'hidden', 'blob', 'empty']) {
    const [was, is] = [source.machine.get(0, key(name)), target.machine.get(1, key(name))];
    expect([is?.value, is?.expiresAt]).toEqual([was?.value, was?.expiresAt]);
    expect(is && formatVersionstamp(is.versionstamp)).toBe(was && '0000000000000002ffff');
  }
  const { blob = 0, ...size } = target.machine.findBlob(1, key('blob')) ?? {};
  expect(size).toMatchObject({ bytes: 11, chunkCount: 2 });
  expect([0, 1].map((chunk) => target.machine.readBlobChunk(1, blob, chunk))).toEqual(chunks);
  expect(target.machine.findBlob(1, key('empty'))).toMatchObject({ bytes: 0, chunkCount: 0 });
  const [was, is] = [await queuesOf(source, 0), await queuesOf(target, 1)];
  expect([is.messages.length, is.letters.length]).toEqual([1, 1]);
  expect([is.letters, is.summaries, is.messages[0]?.record]).toEqual([
    was.letters,
    was.summaries,
    was.messages[0]?.record,
  ]);
  expect(await target.storedKeys('t')).toHaveLength(2);
  expect(target.machine.expiringCount).toBe(1);
  expect(await countOverdue(target.machine, target.now + 9999)).toBe(0);
  expect(await countOverdue(target.machine, target.now + 10_000)).toBe(1);
  expect(await countOverdue(target.machine, target.now + 10_000, 0)).toBe(0);
});

test('a staged database is not listed, and takes no writes or tokens', async () => {
  const { target } = await stage();
  expect(target.machine.catalog.databasesAfter('', 10)).toEqual([]);
  expect(target.machine.catalog.findById(id)).toBeUndefined();
  expect(target.apply(atomic({ database: 1, mutations: [setOf(['k'], u64(1n))] }))?.kind).toBe(
    'rejected',
  );
  const token = { id: '0'.repeat(16), hash: '0'.repeat(64), tokenKind: 'full', label: '' } as const;
  expect(target.apply({ kind: 'createToken', ...token, database: 1 })).toMatchObject({
    outcome: 'notFound',
  });
  expect(target.apply({ kind: 'createDatabase', id, name: 'copy' })).toMatchObject({
    outcome: 'exists',
  });
});

test('a load with a missing step cannot be published', async () => {
  const { target, last } = await stage();
  for (const step of [last - 1, last + 1])
    expect(send(target, step, { kind: 'publish' })).toBe('notFound');
});

test('a database that takes the name meanwhile keeps it, also when the load is dropped', async () => {
  const { target, last } = await stage();
  target.apply({ kind: 'createDatabase', id: otherId, name: 'copy' });
  expect(send(target, last, { kind: 'publish' })).toBe('exists');
  target.apply({ kind: 'dropDatabase', id });
  await target.cleanUp();
  expect(target.machine.catalog.findByName('copy')?.id).toBe(otherId);
});

test('the leader drops a silent load, and nothing of it remains', async () => {
  const { target, last } = await stage();
  expect(
    target.machine.sweeps.findAbandonedLoad(asWallMs(target.now + loadIdleMs - 1), term),
  ).toBeUndefined();
  const command = target.machine.sweeps.findAbandonedLoad(asWallMs(target.now + loadIdleMs), term)
    ?.commands[0];
  if (command === undefined) throw new Error('the load was not found');
  // Only log time decides.
  expect(target.apply(command)).toMatchObject({ outcome: 'notFound' });
  target.now += loadIdleMs;
  target.apply(command);
  expect(send(target, last, { kind: 'publish' })).toBe('notFound');
  await target.cleanUp();
  target.now += 60_000;
  await target.cleanUp();
  expect(await target.storedKeys('bdeqt')).toEqual([]);
});

test('change feeds see neither the load, nor a deadline that passes during it', async () => {
  const { target, last } = await stage();
  target.now += 10_000;
  await target.cleanUp();
  send(target, last, { kind: 'publish' });
  expect(target.machine.get(1, key('brief'))).toBeUndefined();
  const range = { slot: 1, start: new Uint8Array(), end: Uint8Array.of(255) };
  expect(target.machine.changes.read(range, asLogIndex(0))).toMatchObject({ commits: [] });
});

test.each([
  ['a token', 'mt12345678', 'a 0 1 x'],
  ['an entry of another database', 'd\0\0\0\u0001\u0002a\0', `3${'0'.repeat(20)}`],
  ['a malformed key', 'd\0\0\0\0\u0002a', `3${'0'.repeat(20)}`],
  ['a short counter', 'd\0\0\0\0\u0002a\0', `2${'0'.repeat(20)}AA`],
  ['a dead letter without a number', 'q\0\0\0\0\u0003', '1'],
])('%s is refused', (_, name, record) => {
  expect(findLoadProblem({ kind: 'records', chunk: encodeRecords([[name, record]]) })).toMatch(
    'record 0',
  );
});

test('an altered record that passes the checks can be applied, read and cleaned up', async () => {
  const records = (await actionsOf(await openSource())).flatMap((action) => {
    const decoded = action.kind === 'records' ? decodeChunk(action.chunk) : '';
    return typeof decoded !== 'string' && decoded.kind === 'records' ? decoded.records : [];
  });
  const edit = fc.tuple(
    fc.boolean(),
    fc.nat(60),
    fc.nat(2),
    fc.constantFrom('', ' ', '\0', '\u00FF', '9'.repeat(15), 'a', '-', ','),
  );
  await fc.assert(
    fc.property(
      fc.constantFrom(...records),
      edit,
      async ([name, record], [isKey, place, cut, text]) => {
        const alter = (old: string) =>
          old.slice(0, place % old.length) + text + old.slice((place % old.length) + cut);
        const chunk = encodeRecords([
          ...records,
          isKey ? [alter(name), record] : [name, alter(record)],
        ]);
        if (findLoadProblem({ kind: 'records', chunk }) !== undefined) return;
        const target = await DrivenMachine.openOld();
        send(target, 0, { kind: 'begin', name: 'copy' });
        send(target, 1, { kind: 'records', chunk });
        send(target, 2, { kind: 'publish' });
        const reject = (await queuesOf(target, 1)).messages.map((each) =>
          encodeDelivery({ key: each.key, attempts: 0 }),
        );
        target.apply({ kind: 'settleMessages', database: 1, acknowledge: [], reject });
        target.apply({ kind: 'dropDatabase', id });
        await target.cleanUp();
        expect(await target.storedKeys('deqt')).toEqual([]);
      },
    ),
    { seed: 1, numRuns: 400 },
  );
});

test('after a load with a floor, entries and commits have versionstamps above it', async () => {
  const [source, target] = [await openSource(), await DrivenMachine.openOld()];
  const actions: LoadAction[] = [{ kind: 'begin', name: 'copy' }];
  for await (const { action } of readForLoad(source.machine, 0, { floor: 2 ** 40 }))
    actions.push(action);
  for (const [step, action] of actions.entries()) expect(send(target, step, action)).toBe('done');
  const [, floor = expect.unreachable()] = actions;
  expect(send(target, actions.length, floor)).toBe('limit');
  expect(send(target, actions.length, { kind: 'publish' })).toBe('done');
  await target.restart();
  target.apply({ ...atomic({ mutations: [setOf(['new'], u64(1n))] }), database: 1 });
  const stamps = ['plain', 'blob', 'new'].map((name) =>
    formatVersionstamp(target.machine.get(1, key(name))?.versionstamp ?? new Uint8Array(10)),
  );
  expect(stamps).toEqual([
    '0000010000000000ffff',
    '0000010000000000ffff',
    expect.stringMatching(/^00000100000000(?!00)/),
  ]);
});
