import { expect, test } from 'vitest';
import { WatchLoad } from '../../../chaos/workload/watch.ts';
import { KvU64 } from '../../../client/index.ts';

type Kvs = ConstructorParameters<typeof WatchLoad>[0];

/** Eight accounts, of which the first has given `moved` to the second. */
function stateAt(versionstamp: string, moved: bigint): readonly object[] {
  return Array.from({ length: 8 }, (_, account) => {
    const value = new KvU64(100n + (account === 0 ? -moved : account === 1 ? moved : 0n));
    return { key: [`bank/${account}`], value, versionstamp };
  });
}

async function judge(told: readonly (readonly object[])[], isCut = false): Promise<string> {
  const kv = {
    getMany: async () => await Promise.resolve(told.at(-1)),
    watch: (_: unknown, { signal }: { readonly signal: AbortSignal }) =>
      new ReadableStream({
        start: (controller) => {
          for (const state of told) controller.enqueue(state);
          if (isCut) controller.close();
          else signal.addEventListener('abort', () => controller.close());
        },
      }),
  };
  const load = new WatchLoad([kv] as unknown as Kvs, { now: () => 0, onCall: () => undefined });
  return (await load.judge()).text;
}

test('what watches are told is judged', async () => {
  const good = [stateAt('01', 0n), stateAt('02', 30n)];
  expect(await judge(good)).toBe('1 watches were told 2 states in order, the last one included');
  expect(await judge(good.toReversed())).toMatch(/^watch 1 was told account 0 at 01 after 02/);
});

test('a watch that ends without a word is found', async () => {
  expect(await judge([stateAt('01', 0n)], true)).toBe('watch 1 ended without an error');
});
