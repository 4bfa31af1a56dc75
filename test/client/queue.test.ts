/** Messages that are asked for, from a node in the same process. */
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
  // Loads the server, too.
  kv = await openKv(folder);
}, 60_000);
afterAll(async () => {
  await kv[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

/** Sends one message for each value. A message that is rejected comes again at once. */
async function send(topic: string, ...values: readonly unknown[]): Promise<void> {
  for (const value of values) {
    await kv.enqueue(value, { topic, backoffSchedule: [0, 0, 0] });
  }
}

test('a message comes when it is asked for, and is done when the program says so', async () => {
  const queue = kv.queue<string>({ topic: 'one' });
  const asked = queue.receive();
  await send('one', 'a', 'b');
  const first = await asked;
  expect(first).toMatchObject({ value: 'a', attempt: 1 });
  first.reject();
  // Another consumer is not held up by what this one has not asked for.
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

test('all who ask before the node is reached get a message', async () => {
  await send('early', 1, 2, 3);
  await using queue = kv.queue<number>({ topic: 'early' });
  const asked = [1, 2, 3].map(async () => await queue.receive({ timeoutMs: 10_000 }));
  expect((await Promise.all(asked)).map(({ value }) => value)).toEqual([1, 2, 3]);
});

test('a commit can be what makes it done, once', async () => {
  await using queue = kv.queue<number>({ topic: 'writes' });
  await send('writes', 2);
  const message = await queue.receive();
  const count = async (): Promise<unknown> =>
    await message.atomic().sum(['sum'], BigInt(message.value)).commit();
  expect([await count(), await count()]).toMatchObject([{ ok: true }, { ok: false }]);
  expect((await kv.get(['sum'])).value).toEqual(new KvU64(2n));
});

test('no more are received at a time than was said', async () => {
  await using queue = kv.queue<number>({ topic: 'few', concurrency: 2 });
  await send('few', 1, 2, 3);
  const [first] = [await queue.receive(), await queue.receive()];
  const receiving = queue.receive({ timeoutMs: 200 });
  await expect(receiving).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  const third = queue.receive();
  await first.accept();
  expect((await third).value).toBe(3);
});

test('what was received and not accepted goes back with its consumer', async () => {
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

test('who waits is ended by a signal, and a loop ends without a word', async () => {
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

test('a message that came for somebody who had given up is for who asks next', async () => {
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

test('a queue that cannot be is refused', async () => {
  expect(() => kv.queue({ concurrency: 0 })).toThrow('concurrency must be 1 to 1000');
  await expect(kv.queue({ topic: 'a b' }).receive()).rejects.toThrow('name of a queue');
});
