/** Ordering keys through the client's methods, on an embedded database. */
import { expect, test, vi } from 'vitest';
import { openKv } from '../../client/index.ts';

const ada = { orderingKey: 'ada', backoffSchedule: [1] };

test('a retry does not let later jobs overtake, however they were enqueued', async () => {
  vi.spyOn(console, 'error').mockReturnValue();
  await using kv = await openKv(':memory:');
  await kv.enqueue(1, ada);
  await kv.atomic().enqueue(2, ada).enqueue(3, ada).commit();
  await kv.transaction((tx) => void tx.enqueue(4, ada));
  const end = new AbortController();
  const finished: string[] = [];
  await kv.listenQueue<number>(
    async (job, { attempt, orderingKey, atomic }) => {
      if (job === 1 && attempt === 1) throw new Error('not yet');
      if (finished.push(`${orderingKey} ${job}`) === 5) end.abort();
      if (job === 2) await atomic().enqueue(5, ada).commit();
    },
    { signal: end.signal },
  );
  expect(finished).toEqual(['ada 1', 'ada 2', 'ada 3', 'ada 4', 'ada 5']);
});

test("the guide's numbered steps stop at a dead letter, and continue in order after a retry", async () => {
  vi.spyOn(console, 'error').mockReturnValue();
  await using kv = await openKv(':memory:');
  for (const step of [0, 1, 2]) await kv.enqueue(step, ada);
  let isBroken = true;
  const finished: number[] = [];
  void kv.listenQueue<number>(async (step, message) => {
    const { value: next } = await kv.get(['next step']);
    if (step !== (next ?? 0) || (isBroken && step === 1)) throw new Error('not now');
    await message
      .atomic()
      .set(['next step'], step + 1)
      .commit();
    finished.push(step);
  });
  await expect.poll(() => kv.queue().deadLetters()).toMatchObject([{ value: 1 }, { value: 2 }]);
  isBroken = false;
  await kv.queue().retryDeadLetters();
  await expect.poll(() => finished).toEqual([0, 1, 2]);
});

test('pull consumers get one message of a key at a time', async () => {
  await using kv = await openKv(':memory:');
  await using queue = kv.queue();
  await kv.atomic().enqueue(1, ada).enqueue(2, ada).commit();
  const batch = await queue.receiveMany({ limit: 10, waitMs: 20_000 });
  expect(batch).toMatchObject([{ value: 1, orderingKey: 'ada' }]);
  await batch[0]?.accept();
  const second = await queue.receive();
  expect(second).toMatchObject({ value: 2, orderingKey: 'ada' });
  await second.accept();
});

test('anything but a string of 1 to 128 bytes is refused', async () => {
  await using kv = await openKv(':memory:');
  for (const orderingKey of ['', 7, null, ['ada'], '\uD800', 'é'.repeat(65)])
    await expect(kv.enqueue(1, { orderingKey } as never)).rejects.toThrow('orderingKey');
  await kv.enqueue(1, { orderingKey: 'é'.repeat(64) });
  expect(await kv.queue().length()).toBe(1);
});
