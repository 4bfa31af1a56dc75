/** A pass gives the database the source's messages in their order, at a cost that follows their number. */
import { expect, test, vi } from 'vitest';
import { queueMethods } from '../../../api/index.ts';
import { deserialize } from '../../../api/values/index.ts';
import { pick, seededRandom } from '../../../verify/sim/seeded-random.ts';
import { typedLine } from './fixtures.ts';
import { openMemoryDatabase } from './memory-database.ts';

const past = '2020-01-01T00:00:00Z';
const inDays = (days: number) => new Date(Date.now() + days * 86_400_000).toISOString();
const deletes = { deletes: true };

function line(number: number, orderingKey?: string, dueAt = past): string {
  const message = { topic: '', dueAt, orderingKey, backoffSchedule: [], keysIfUndelivered: [] };
  return typedLine(number, { message });
}

/** The entry keeps the source from being empty. */
const fileOf = (lines: readonly string[]) => typedLine(0) + lines.join('');
const sequence = (numbers: readonly number[]) => fileOf(numbers.map((each) => line(each, 'a')));

async function start() {
  const database = await openMemoryDatabase();
  const queued = async (key?: string) =>
    (await Array.fromAsync(database.queues.pages('')))
      .flat()
      .filter(({ orderingKey }) => (orderingKey ?? undefined) === key);
  const values = async (key?: string) =>
    (await queued(key)).map(({ payload }) => deserialize(payload)?.value);
  return { ...database, queued, values };
}

test.each([
  { before: [1, 2], after: [2, 1], kept: 1 },
  { before: [1, 2, 3], after: [2, 3, 4], kept: 2 },
  { before: [1, 2, 3], after: [1, 4, 2, 3], kept: 1 },
  { before: [1, 2, 1, 2], after: [2, 1, 2, 1], kept: 3 },
])('the sequence $before becomes $after', async ({ before, after, kept }) => {
  const { sync, values, queued } = await start();
  await sync(sequence(before));
  const ids = new Set((await queued('a')).map(({ id }) => id.join()));
  await sync(sequence(after), deletes);
  expect(await values('a')).toEqual(after);
  expect((await queued('a')).filter(({ id }) => ids.has(id.join()))).toHaveLength(kept);
});

test('an ordered message takes the due time of the source, and keeps its place', async () => {
  const { sync, queued, values } = await start();
  const dueAt = inDays(1);
  await sync(sequence([1, 2]));
  await sync(fileOf([line(1, 'a', dueAt), line(2, 'a')]));
  expect(await values('a')).toEqual([1, 2]);
  expect((await queued('a'))[0]?.dueMs).toBe(Date.parse(dueAt));
});

test.each([1, 2])('passes follow random sequences, with seed %i', async (seed) => {
  const random = seededRandom(seed);
  const { sync, values } = await start();
  const draw = () => Array.from({ length: pick(random, [3, 4, 6]) }, () => pick(random, [1, 2, 3]));
  for (let round = 0; round < 8; round += 1) {
    const [a, b] = [draw(), draw()];
    const lines = [...a.map((each) => line(each, 'a')), ...b.map((each) => line(each, 'b'))];
    await sync(fileOf(lines), deletes);
    expect([await values('a'), await values('b')]).toEqual([a, b]);
  }
});

test.each([false, true])(
  'a pass that is killed at any request doubles no message, with deletes: %s',
  async (isDeleting) => {
    const [early, late] = [inDays(1), inDays(2)];
    const before = fileOf([line(1, 'a'), line(2, 'a'), line(3, 'a'), line(9, undefined, early)]);
    const after = fileOf([line(3, 'a'), line(1, 'a'), line(2, 'a'), line(9, undefined, late)]);
    let isKilled = true;
    for (let killedAt = 1; isKilled; killedAt += 1) {
      const { kv, sync, values } = await start();
      await sync(before);
      let writes = 0;
      const [atomic, call] = [kv.atomic.bind(kv), kv.call.bind(kv)];
      const step = (): void => {
        if ((writes += 1) >= killedAt) throw new Error('killed');
      };
      const spies = [
        vi.spyOn(kv, 'atomic').mockImplementation(async (write) => (step(), await atomic(write))),
        vi.spyOn(kv, 'call').mockImplementation(async (method, request) => {
          if (method.access === 'write') step();
          return await call(method, request);
        }),
      ];
      isKilled = await sync(after, { deletes: isDeleting }).then(
        () => false,
        () => writes >= killedAt,
      );
      for (const spy of spies) spy.mockRestore();
      await sync(after, { deletes: isDeleting });
      expect([await values('a'), await values()]).toEqual([[3, 1, 2], [9]]);
    }
  },
);

test('a pass cancels many messages with one scan and one request', async () => {
  const { kv, sync, queues } = await start();
  const lines = Array.from({ length: 300 }, (_, at) => line(at, at % 2 === 0 ? 'a' : undefined));
  await sync(fileOf(lines));
  const call = vi.spyOn(kv, 'call');
  await sync(fileOf(lines.slice(100)), deletes);
  const countOf = (wanted: unknown) =>
    call.mock.calls.filter(([method]) => method === wanted).length;
  expect([countOf(queueMethods.Cancel), countOf(queueMethods.Settle)]).toEqual([0, 1]);
  expect(countOf(queueMethods.Peek)).toBeLessThanOrEqual(3);
  expect(await queues.length('')).toBe(200);
});
