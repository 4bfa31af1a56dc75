/** Ordering keys in the state machine. golden/ordering*.json are never regenerated. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { versionstampAt, type Enqueue } from '../../../../api/model/index.ts';
import { asLogIndex, asTerm, asWallMs } from '../../../../base/brand.ts';
import {
  decodeCommand,
  decodeQueuedMessage,
  encodeDelivery,
  isHeldKey,
  readAllMessages,
  readDeadLetters,
  readSummaries,
} from '../../../../storage/index.ts';
import { findLoadProblem } from '../../../../storage/kv/load/load-checks.ts';
import { countEnqueued } from '../../../../storage/kv/queue/queue-changes.ts';
import { QueueCommit } from '../../../../storage/kv/queue/queue-commit.ts';
import { isLinkKey, isMessageKey } from '../../../../storage/kv/queue/queue-keys.ts';
import { digestRequest } from '../../../../storage/kv/session/request-digest.ts';
import { encodeRecords } from '../../../../storage/kv/snapshot/snapshot-format.ts';
import { chance, pick, streamOf } from '../../../../verify/sim/seeded-random.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic } from '../../../support/storage/kv-fixture.ts';

const everything = { countMax: 100_000, bytesMax: Infinity };

function message(
  text: string,
  orderingKey: string | undefined,
  rest: Partial<Enqueue> = {},
): Enqueue {
  const plain = { deadlineMs: 0, delayMs: 0, keysIfUndelivered: [], backoffMs: [] };
  return { payload: Buffer.from(text), orderingKey, ...plain, ...rest };
}

async function open(): Promise<DrivenMachine> {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 4 });
  return driven;
}

async function read({ machine }: DrivenMachine, topic = '') {
  const queue = { slot: 0, topic };
  const view = machine.openView();
  const { items } = await readAllMessages(view, queue, everything);
  const [counts] = (await readSummaries(view, { slot: 0, only: topic }, everything)).items;
  const letters = (await readDeadLetters(view, { queue, after: 0 }, everything)).items;
  view.close();
  const messages = items.map(({ key, record }) => {
    const { payload, attempts, orderingKey } = decodeQueuedMessage(record);
    const delivery = encodeDelivery({ key, attempts });
    return { text: String(payload), orderingKey, attempts, isHeld: isHeldKey(key), delivery };
  });
  return { messages, summary: counts?.summary, letters };
}

/** Records without a state machine, so that a test can choose each commit's index, count lookups and lose records. */
class Records extends Map<string, string> {
  lookups = 0;

  commit(index: number, write: { enqueues?: Enqueue[]; acknowledgements?: Uint8Array[] }) {
    const at = { versionstamp: versionstampAt(asLogIndex(index)), now: asWallMs(index) };
    const commit = new QueueCommit(at, (key) => {
      this.lookups += 1;
      return this.get(key);
    });
    const refusal = commit.execute(write, 0);
    for (const [key, record] of refusal === undefined ? commit.writes : []) {
      if (record === undefined) this.delete(key);
      else if (key.startsWith('q')) this.set(key, record);
    }
    const { writes } = commit;
    return { refusal, writeCount: writes.size, enqueued: countEnqueued(writes, at.versionstamp) };
  }

  get heads(): Uint8Array[] {
    return [...this.keys()].filter(isMessageKey).map((key) => encodeDelivery({ key, attempts: 0 }));
  }

  get texts(): string[] {
    return [...this.keys()]
      .filter((key) => isMessageKey(key) || isHeldKey(key))
      .toSorted()
      .map((key) => String(decodeQueuedMessage(this.get(key) ?? '').payload));
  }
}

test.each(['', 'mail'])(
  'the queue "%s" agrees with a list for each key, and ends empty',
  async (topic) => {
    const random = streamOf(1, topic);
    const driven = await open();
    const keys = ['a', 'a\0', 'é -', '-'];
    let model: { text: string; orderingKey: string | undefined }[] = [];
    const settle = { kind: 'settleMessages', database: 0, acknowledge: [], reject: [] } as const;
    for (let step = 0; step < 400 || model.length > 0; step += 1) {
      driven.now += pick(random, [0, 0, 7]);
      if (step % 150 === 149) await driven.restart();
      const { messages, summary, letters } = await read(driven, topic);
      for (const key of keys) {
        const found = messages.filter(({ orderingKey }) => orderingKey === key);
        const expected = model.filter(({ orderingKey }) => orderingKey === key);
        expect(found.map(({ text, isHeld }) => [text, isHeld])).toEqual(
          expected.map(({ text }, at) => [text, at > 0]),
        );
      }
      expect([summary?.messages ?? 0, summary?.held ?? 0]).toEqual([
        model.length,
        messages.filter(({ isHeld }) => isHeld).length,
      ]);

      const target = messages.length > 0 ? pick(random, messages) : undefined;
      const without = model.filter(({ text }) => text !== target?.text);
      const action =
        step < 400 ? pick(random, ['enqueue', 'delete', 'reject', 'reject', 'retry']) : 'delete';
      if (action === 'enqueue' || target === undefined) {
        const added = [0, 1].map((at) => ({
          text: `${step}.${at}`,
          orderingKey: chance(random, 0.8) ? pick(random, keys) : undefined,
        }));
        const enqueues = added.map(({ text, orderingKey }) =>
          message(text, orderingKey, { topic, delayMs: pick(random, [0, 50]), backoffMs: [5] }),
        );
        const acknowledged = chance(random, 0.5) ? target : undefined;
        driven.apply({
          ...atomic({}),
          enqueues,
          acknowledgements: acknowledged && [acknowledged.delivery],
        });
        if (acknowledged?.isHeld !== true) model = [...(acknowledged ? without : model), ...added];
      } else if (action === 'delete') {
        driven.apply({ ...settle, acknowledge: [target.delivery] });
        model = without;
      } else if (action === 'reject') {
        driven.apply({ ...settle, reject: [target.delivery] });
        if (target.attempts === 1) model = without;
      } else {
        const numbers = letters.map(({ number }) => number);
        driven.apply({ kind: 'changeDeadLetters', database: 0, topic, numbers, isRetry: true });
        for (const {
          message: { payload, orderingKey },
        } of letters)
          model.push({ text: String(payload), orderingKey });
      }
    }
    const { summary, letters } = await read(driven, topic);
    expect(summary?.newestDeadLetter).toBeGreaterThan(5);
    expect(await driven.storedKeys('q')).toHaveLength(1 + letters.length);
  },
);

test('a commit that acknowledges and enqueues does the same work for any backlog', () => {
  const [short, long] = [5, 1000].map((length) => {
    const records = new Records();
    records.commit(1, { enqueues: Array.from({ length }, () => message('x', 'a')) });
    records.lookups = 0;
    const done = records.commit(2, {
      acknowledgements: records.heads,
      enqueues: [message('y', 'a')],
    });
    return { lookups: records.lookups, heads: records.heads.length, ...done };
  });
  expect(long).toEqual(short);
  expect(long).toMatchObject({ heads: 1, enqueued: 1 });
});

test('restored messages stay ahead of new ones with lower ids and times', () => {
  const records = new Records();
  for (const index of [900, 901, 5, 6])
    records.commit(index, { enqueues: [message(`${index}`, 'a')] });
  for (const left of [['900', '901', '5', '6'], ['901', '5', '6'], ['5', '6'], ['6']]) {
    expect(records.texts).toEqual(left);
    records.commit(7, { acknowledgements: records.heads });
  }
  expect(records.size).toBe(0);
});

test('a duplicate takes no place, and a held message keeps its deduplication key', () => {
  const records = new Records();
  const once = { deduplication: { key: Uint8Array.of(1), windowMs: 0 } };
  records.commit(1, { enqueues: [message('1', 'a'), message('2', 'a', once)] });
  records.commit(2, { enqueues: [message('3', 'a', once), message('4', 'b', once)] });
  expect(records.texts).toEqual(['1', '2']);
  for (const index of [3, 4]) records.commit(index, { acknowledgements: records.heads });
  expect(records.size).toBe(0);
});

test('a commit may release only so many bytes', () => {
  const records = new Records();
  const large = 'x'.repeat(65_536);
  const pair = (at: number) => [message('', `${at}`), message(large, `${at}`)];
  records.commit(1, { enqueues: Array.from({ length: 100 }, (_, at) => pair(at)).flat() });
  expect(records.commit(2, { acknowledgements: records.heads }).refusal).toMatch(
    /acknowledge fewer/,
  );
  expect(
    records.commit(3, { acknowledgements: records.heads.slice(0, 64) }).refusal,
  ).toBeUndefined();
});

const three = new Records();
three.commit(1, { enqueues: ['1', '2', '3'].map((text) => message(text, 'a')) });

test('if a salvage skips a link or a held message, apply loses no other message', () => {
  for (const lost of [...three.keys()].filter((key) => isLinkKey(key) || isHeldKey(key))) {
    const records = new Records(three);
    records.delete(lost);
    const expected = [...records.texts.slice(1), '4'];
    records.commit(2, { acknowledgements: records.heads, enqueues: [message('4', 'a')] });
    expect(records.texts.toSorted()).toEqual(expected);
  }
});

test('a load refuses each record if it is malformed', () => {
  expect(three.size).toBe(7);
  for (const [key, record] of three) {
    const check = (text: string) =>
      findLoadProblem({ kind: 'records', chunk: encodeRecords([[key, text]]) });
    expect(check(record)).toBeUndefined();
    expect(check(`${record} 1`)).toMatch(/no valid/);
  }
});

test('a key makes another request', () => {
  const commands = [undefined, 'a', 'b'].map((key) => ({
    ...atomic({}),
    enqueues: [message('', key)],
  }));
  expect(new Set(commands.map((command) => digestRequest(command).low)).size).toBe(3);
});

test('only an ordered first message takes a lease, which ends with its attempt', async () => {
  const driven = await open();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 5 });
  const enqueues = [
    message('1', 'a', { backoffMs: [5] }),
    message('plain', undefined),
    message('2', 'a'),
  ];
  driven.apply({ ...atomic({}), enqueues });
  const hasLease = async () =>
    (await driven.storedKeys('q')).some(
      (key) =>
        isMessageKey(key) &&
        decodeQueuedMessage(driven.machine.findStored(key)).leaseMs !== undefined,
    );
  for (const failedReject of [
    [1, 2],
    [0, 2],
  ]) {
    const deliveries = (await read(driven)).messages.map(({ delivery }) => delivery);
    const lease = { kind: 'leaseMessages', slot: 0, deliveries, leaseMs: 1000 } as const;
    driven.apply({ ...lease, term: asTerm(term + 1) });
    expect(await hasLease()).toBe(false);
    expect(driven.apply({ ...lease, term })).toMatchObject({ failedReject });
    expect(await hasLease()).toBe(true);
    const reject = deliveries.filter((_, position) => !failedReject.includes(position));
    driven.apply({ kind: 'settleMessages', database: 0, acknowledge: [], reject });
    expect(await hasLease()).toBe(false);
  }
  expect((await read(driven)).letters).toHaveLength(1);
});

test.each([
  ['ordering', ['2', '3', '5', '6']],
  ['ordering-5', ['2', '5', '4', '3']],
])('the log that an earlier build wrote to %s.json gives the same records', async (name, texts) => {
  const path = join(import.meta.dirname, `../../golden/${name}.json`);
  const { log, records } = JSON.parse(await readFile(path, 'utf8'));
  const driven = await open();
  for (const [now, command] of log) {
    driven.now = now;
    driven.apply(decodeCommand(Buffer.from(command, 'base64')));
  }
  const keys = await driven.storedKeys('iqt');
  expect(keys.map((key) => [key, driven.machine.findStored(key)])).toEqual(records);
  expect((await read(driven, 'mail')).messages.map(({ text }) => text)).toEqual(texts);
});
