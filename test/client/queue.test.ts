/** The pull consumer, against an embedded node. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { KvU64, openKv } from '../../client/index.ts';
import type { Kv } from '../../client/index.ts';

let folder: string;
let kv: Kv;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'kvorum-queue-'));
  // This also loads the server code, hence the long timeout.
  kv = await openKv(folder);
}, 60_000);
afterAll(async () => {
  await kv[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

/** Enqueues one message per value. A rejected message is redelivered immediately. */
async function send(topic: string, ...values: readonly unknown[]): Promise<void> {
  for (const value of values) {
    await kv.enqueue(value, { topic, backoffSchedule: [0, 0, 0] });
  }
}

test('messages are received on request, and settled by accept or reject', async () => {
  const queue = kv.queue<string>({ topic: 'one' });
  const receiving = queue.receive();
  await send('one', 'a', 'b');
  const first = await receiving;
  expect(first).toMatchObject({ value: 'a', attempt: 1 });
  first.reject();
  // The first consumer holds no message that it did not request, so another gets both.
  await using other = kv.queue<string>({ topic: 'one' });
  const [second, third] = [await other.receive(), await other.receive()];
  expect([second, third].map(({ value, attempt }) => `${value} ${attempt}`).toSorted()).toEqual([
    'a 2',
    'b 1',
  ]);
  expect([await second.accept(), await second.accept(), await third.accept()]).toEqual([
    true,
    false,
    true,
  ]);
  await queue.close();
});

test('every receive started before the subscription gets a message', async () => {
  await send('early', 1, 2, 3);
  await using queue = kv.queue<number>({ topic: 'early' });
  const receiving = [1, 2, 3].map(async () => await queue.receive({ timeoutMs: 10_000 }));
  expect((await Promise.all(receiving)).map(({ value }) => value)).toEqual([1, 2, 3]);
});

test('only one commit can acknowledge a message', async () => {
  await using queue = kv.queue<number>({ topic: 'writes' });
  await send('writes', 2);
  const message = await queue.receive();
  const count = async (): Promise<unknown> =>
    await message.atomic().sum(['sum'], BigInt(message.value)).commit();
  expect([await count(), await count()]).toMatchObject([{ ok: true }, { ok: false }]);
  expect((await kv.get(['sum'])).value).toEqual(new KvU64(2n));
});

test('no more than concurrency messages are unsettled at a time', async () => {
  await using queue = kv.queue<number>({ topic: 'few', concurrency: 2 });
  await send('few', 1, 2, 3);
  const [first] = [await queue.receive(), await queue.receive()];
  const receiving = queue.receive({ timeoutMs: 200 });
  await expect(receiving).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  const third = queue.receive();
  await first.accept();
  expect((await third).value).toBe(3);
});

test('an unsettled message is redelivered when its consumer closes', async () => {
  await send('left', 'a', 'b');
  const failure = new Error('on purpose');
  const loop = async (): Promise<void> => {
    for await (const message of kv.queue<string>({ topic: 'left' })) {
      if (message.value === 'b') throw failure;
      await message.accept();
    }
  };
  await expect(loop()).rejects.toBe(failure);
  await using next = kv.queue<string>({ topic: 'left' });
  const again = await next.receive();
  expect(again).toMatchObject({ value: 'b', attempt: 2 });
  await again.accept();
});

test('a signal rejects a pending receive, and ends a loop without an error', async () => {
  const end = new AbortController();
  const queue = kv.queue({ topic: 'quiet', signal: end.signal });
  const reason = new Error('enough');
  await expect(queue.receive({ signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
  const own = new AbortController();
  const waiting = queue.receive({ signal: own.signal });
  own.abort(reason);
  await expect(waiting).rejects.toBe(reason);
  const seen: unknown[] = [];
  const looping = (async () => {
    for await (const message of queue) seen.push(message);
  })();
  end.abort(reason);
  await looping;
  expect(seen).toEqual([]);
  await expect(queue.receive()).rejects.toThrow('Bad resource ID');
});

test('a message that arrives for a cancelled receive goes to the next one', async () => {
  await using queue = kv.queue<string>({ topic: 'late' });
  for (let at = 0; at < 20; at += 1) {
    const end = new AbortController();
    const given = queue.receive({ signal: end.signal });
    const sending = send('late', at);
    if (at % 2 === 0) await Promise.resolve();
    else await sending;
    end.abort();
    const message = await given.catch(async () => await queue.receive());
    expect(message).toMatchObject({ value: at, attempt: 1 });
    await message.accept();
    await sending;
  }
});

test('invalid queue options are rejected', async () => {
  expect(() => kv.queue({ concurrency: 0 })).toThrow('concurrency must be 1 to 1000');
  await expect(kv.queue({ topic: 'a b' }).receive()).rejects.toThrow('name of a queue');
});

test.each(['', 'managed'])(
  'the queue "%s" is counted, listed, cancelled and purged',
  async (topic) => {
    const queue = topic === '' ? kv.queue() : kv.queue(topic);
    await send(`${topic}2`, 'other');
    const sent = await kv.enqueue('later', { topic, delay: 60_000 });
    expect(Object.keys(sent)).toEqual(['ok', 'versionstamp']);
    const both = await kv.atomic().enqueue('a', { topic }).enqueue('b', { topic }).commit();
    const [a, b = ''] = (both.ok && both.messageIds) || [];
    expect(await queue.length()).toBe(3);
    expect(await queue.peek()).toMatchObject([{ id: a, value: 'a' }, { id: b }, { id: sent.id }]);
    expect([
      await queue.cancel(b),
      await queue.cancel(b),
      await queue.cancel(sent.versionstamp),
    ]).toEqual([true, false, true]);
    const [inFlight] = await queue.receiveMany({ waitMs: Infinity });
    expect([
      await queue.purge(),
      await queue.length(),
      await kv.queue(`${topic}2`).length(),
    ]).toEqual([1, 0, 1]);
    expect(await inFlight?.atomic().set(['effect'], 1).commit()).toEqual({ ok: false });
    expect([await inFlight?.extend(), await inFlight?.reject()]).toEqual([false, false]);
    expect(await queue.receiveMany({ waitMs: 0 })).toEqual([]);
  },
);

test('dead letters keep the last error, and are retried or purged', async () => {
  await using queue = kv.queue('dying');
  for (const value of ['a', 'b']) await kv.enqueue(value, { topic: 'dying', backoffSchedule: [] });
  const [first] = await queue.receiveMany({ waitMs: Infinity });
  expect([await first?.extend(), await first?.reject(new RangeError('too big'))]).toEqual([
    true,
    true,
  ]);
  (await queue.receive()).reject('no');
  await queue.close();
  const letters = await queue.deadLetters();
  expect(letters).toMatchObject([
    { id: first?.id, value: 'a', attempts: 1, error: 'RangeError: too big' },
    { error: 'no' },
  ]);
  expect(await queue.purgeDeadLetters([])).toBe(0);
  // A list from before a restore can have the same numbers for other messages.
  const lost = letters.map(({ number }) => ({ number, id: String(number).padStart(24, '0') }));
  expect([await queue.purgeDeadLetters(lost), await queue.retryDeadLetters(lost)]).toEqual([0, 0]);
  expect(await queue.retryDeadLetters(letters.slice(1))).toBe(1);
  expect(await queue.purgeDeadLetters()).toBe(1);
  expect(await queue.peek()).toMatchObject([{ value: 'b', attempt: 1 }]);
});

test('peek tells running, due, delayed and held messages apart', async () => {
  const topic = 'states';
  const queue = kv.queue(topic);
  const ordered = { topic, orderingKey: 'ada', backoffSchedule: [] };
  for (const options of [ordered, ordered, { topic }, { topic, delay: 600_000 }])
    await kv.enqueue(1, options);
  expect(await queue.hasConsumer()).toBe(false);
  const [first] = await queue.receiveMany({ waitMs: Infinity });
  expect(await queue.peek()).toMatchObject([
    { state: 'running', orderingKey: 'ada' },
    { state: 'due' },
    { state: 'delayed' },
    { state: 'held', orderingKey: 'ada' },
  ]);
  await first?.reject(new Error('a', { cause: 'b' }));
  expect(await queue.deadLetters()).toMatchObject([
    { orderingKey: 'ada', error: 'Error: a; caused by b' },
  ]);
});

test('the first message of a new database keeps its error too', async () => {
  await using fresh = await openKv(':memory:');
  await fresh.enqueue(1, { backoffSchedule: [] });
  const [message] = await fresh.queue().receiveMany({ waitMs: Infinity });
  await message?.reject('no');
  expect(await fresh.queue().deadLetters()).toMatchObject([{ error: 'no' }]);
});

test('bad input is refused with its cause', async () => {
  const queue = kv.queue('bad');
  await expect(queue.cancel('7')).rejects.toThrow('24 hex digits');
  await expect(queue.peek({ limit: 0 })).rejects.toThrow('limit must be');
  await expect(queue.receiveMany({ leaseMs: 30 })).rejects.toThrow('leaseMs must be');
  await expect(queue.purgeDeadLetters(3 as never)).rejects.toThrow('an array');
  // Taken for the unnamed queue, these would have it purged.
  for (const name of [7, ['mail'], { topic: 7 }])
    expect(() => kv.queue(name as never)).toThrow('must be a string');
});

test('a result reports duplicates, and keys that differ are never equal', async () => {
  const topic = 'duplicates';
  const add = (key: unknown) => kv.enqueue(1, { topic, deduplicationKey: key as string });
  for (const key of ['7', 7, 7n, '😀', Uint8Array.of(1), Uint8Array.of(2).buffer])
    expect([(await add(key)).duplicate, (await add(key)).duplicate]).toEqual([undefined, true]);
  for (const key of [['welcome', 'ada'], {}, null, Number.NaN, '\uD83D', Uint16Array.of(256)])
    await expect(add(key)).rejects.toThrow('deduplicationKey must be');
  const commit = kv
    .atomic()
    .enqueue(1, { topic })
    .enqueue(1, { topic, deduplicationKey: '7' })
    .commit();
  expect(await commit).toMatchObject({ ok: true, duplicates: [1] });
  expect(await kv.queue(topic).length()).toBe(7);
});

test.each(['cancel', 'purge'])(
  '%s frees the deduplication key of a delayed, held or running message',
  async (method) => {
    const topic = `freed-by-${method}`;
    const queue = kv.queue(topic);
    const add = (options = {}) => kv.enqueue(1, { topic, deduplicationKey: 'a', ...options });
    const remove = (id: string) => (method === 'cancel' ? queue.cancel(id) : queue.purge());
    const delayed = await add({ delay: 60_000 });
    await remove(delayed.id);
    const running = await add();
    const [message] = await queue.receiveMany({ waitMs: 10_000 });
    await remove(running.id);
    await kv.enqueue(0, { topic, orderingKey: 'k' });
    const held = await add({ orderingKey: 'k' });
    await remove(held.id);
    expect([running, held, await add()].map(({ duplicate }) => duplicate)).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    // The earlier messages no longer affect the key.
    expect(await queue.cancel(delayed.id)).toBe(false);
    await message.accept().catch(() => undefined);
    expect((await add()).duplicate).toBe(true);
  },
);

test('a message that was handled or has failed keeps its deduplication key', async () => {
  const topic = 'kept-keys';
  const queue = kv.queue(topic);
  const add = (deduplicationKey: string) =>
    kv.enqueue(1, { topic, deduplicationKey, backoffSchedule: [] });
  for (const method of ['accept', 'reject']) {
    const { id } = await add(method);
    const [message] = await queue.receiveMany({ waitMs: 10_000 });
    await message[method]();
    expect(await queue.cancel(id)).toBe(false);
    await Promise.all([queue.purge(), queue.purgeDeadLetters()]);
    expect((await add(method)).duplicate).toBe(true);
  }
});
