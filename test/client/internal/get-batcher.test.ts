import { expect, test } from 'vitest';
import { GetBatcher } from '../../../client/internal/get-batcher.ts';

function open(failure?: Error) {
  const reads: number[][] = [];
  const gets = new GetBatcher(
    async (keys) => {
      reads.push(keys.map((key) => key[0] ?? 0));
      if (failure !== undefined) throw failure;
      return await Promise.resolve(
        keys.map((key) => ({ key, value: undefined, versionstamp: undefined })),
      );
    },
    (task) => process.nextTick(task),
  );
  const get = async (number: number): Promise<number | undefined> => {
    const { entries, position } = gets.add(Uint8Array.of(number));
    return (await entries)?.[position]?.key[0];
  };
  return { reads, get };
}

test('the gets of one tick are batched, up to 64 keys per read', async () => {
  const { reads, get } = open();
  const numbers = Array.from({ length: 130 }, (_, at) => at % 100);
  expect(await Promise.all(numbers.map(get))).toEqual(numbers);
  expect(reads.map((keys) => keys.length)).toEqual([64, 64, 2]);
});

test('a get never joins a read that has started, which could be stale for it', async () => {
  let late: ReturnType<GetBatcher['add']> | undefined;
  const lengths: number[] = [];
  const gets = new GetBatcher(
    async (keys) => {
      late ??= gets.add(Uint8Array.of(2));
      lengths.push(keys.length);
      return await Promise.resolve([]);
    },
    (task) => process.nextTick(task),
  );
  await gets.add(Uint8Array.of(1)).entries;
  await late?.entries;
  expect(lengths).toEqual([1, 1]);
});

test('a failed read fails every get in the batch', async () => {
  const reason = new Error('no leader');
  const { get } = open(reason);
  const failed = { status: 'rejected', reason };
  expect(await Promise.allSettled([get(1), get(2)])).toEqual([failed, failed]);
});
