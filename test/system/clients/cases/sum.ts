/** Cases 76 to 106: sum, min and max on KvU64, number and bigint. */
import type { Case } from '../case.ts';
import { defineCase } from '../case.ts';
import { committed, holdsU64, mutate, failsWith, same, valueOf } from '../expectations.ts';

const key = ['k'];
const nonU64 = (kind: string): string =>
  `Failed to perform '${kind}' mutation on a non-U64 value in the database`;

/** Defines a case in which adding `operand` to `stored` fails with `text` and changes nothing. */
function failingSum(
  number: number,
  title: string,
  {
    stored,
    operand,
    text,
  }: { readonly stored: unknown; readonly operand: unknown; readonly text: string },
): Case {
  return defineCase(number, title, async ({ kv, u64 }) => {
    await kv.set(key, stored === fiveU64 ? u64(5n) : stored);
    const before = await kv.get(key);
    await failsWith(() => mutate(kv, 'sum', key, operand === fiveU64 ? u64(5n) : operand), text);
    same(await kv.get(key), before);
  });
}

/** A placeholder for KvU64(5n), because each client has its own KvU64 class. */
const fiveU64 = Symbol('KvU64 5');

export const sumCases: readonly Case[] = [
  defineCase(76, 'a sum on an absent key stores the operand', async (context) => {
    committed(await context.kv.atomic().sum(key, 3n).commit());
    await holdsU64(context, key, 3n);
  }),
  defineCase(77, 'a sum wraps at 2^64', async (context) => {
    await context.kv.set(key, context.u64(2n ** 64n - 1n));
    committed(await context.kv.atomic().sum(key, 2n).commit());
    await holdsU64(context, key, 1n);
  }),
  defineCase(78, 'adding 2^64 - 1 subtracts one', async (context) => {
    await context.kv.set(key, context.u64(5n));
    await mutate(context.kv, 'sum', key, context.u64(2n ** 64n - 1n));
    await holdsU64(context, key, 4n);
  }),
  failingSum(79, 'adding a KvU64 to a string fails', {
    stored: 'text',
    operand: fiveU64,
    text: nonU64('sum'),
  }),
  defineCase(81, 'min keeps the smaller value, and max the greater', async (context) => {
    const { kv, u64 } = context;
    for (const [kind, operand, expected] of [
      ['min', 3n, 3n],
      ['max', 9n, 9n],
      ['min', 7n, 5n],
      ['max', 1n, 5n],
    ] as const) {
      await kv.set(key, u64(5n));
      committed(await kv.atomic()[kind](key, operand).commit());
      await holdsU64(context, key, expected);
    }
  }),
  defineCase(82, 'min and max on absent keys store the operand', async (context) => {
    await context.kv.atomic().min(['min'], 3n).max(['max'], 9n).commit();
    await holdsU64(context, ['min'], 3n);
    await holdsU64(context, ['max'], 9n);
  }),
  defineCase(83, 'max on a string fails', async ({ kv }) => {
    await kv.set(key, 'text');
    await failsWith(() => kv.atomic().max(key, 1n).commit(), nonU64('max'));
    same(await valueOf(kv, key), 'text');
  }),
  defineCase(84, 'min with a plain bigint operand fails', async ({ kv }) => {
    await failsWith(
      () => mutate(kv, 'min', key, 3n),
      "Failed to perform 'min' mutation on a non-U64 operand",
    );
  }),
  defineCase(85, 'sums of numbers accumulate on an absent key', async ({ kv }) => {
    await mutate(kv, 'sum', key, 5);
    same(await valueOf(kv, key), 5);
    await mutate(kv, 'sum', key, 1.5);
    same(await valueOf(kv, key), 6.5);
  }),
  defineCase(86, 'a sum works on a number serialized as an integer', async ({ kv }) => {
    await kv.set(key, 2);
    await mutate(kv, 'sum', key, 3);
    same(await valueOf(kv, key), 5);
  }),
  defineCase(87, 'a sum of bigints may be negative', async ({ kv }) => {
    await kv.set(key, 5n);
    await mutate(kv, 'sum', key, -7n);
    same(await valueOf(kv, key), -2n);
  }),
  defineCase(88, 'a sum of large bigints is exact', async ({ kv }) => {
    await kv.set(key, 2n ** 100n);
    await mutate(kv, 'sum', key, 1n);
    same(await valueOf(kv, key), 2n ** 100n + 1n);
  }),
  defineCase(89, 'a plain bigint can be added to a KvU64', async (context) => {
    await context.kv.set(key, context.u64(5n));
    await mutate(context.kv, 'sum', key, 3n);
    await holdsU64(context, key, 8n);
  }),
  failingSum(90, 'adding a negative bigint to a KvU64 fails', {
    stored: fiveU64,
    operand: -1n,
    text: 'Cannot sum KvU64 with BigInt',
  }),
  failingSum(91, 'adding a number to a KvU64 fails', {
    stored: fiveU64,
    operand: 1,
    text: 'Cannot sum KvU64 with Number',
  }),
  failingSum(92, 'adding a number to a bigint fails', {
    stored: 5n,
    operand: 1,
    text: 'Cannot sum BigInt with Number',
  }),
  failingSum(93, 'adding a bigint to a number fails', {
    stored: 5,
    operand: 1n,
    text: 'Cannot sum Number with BigInt',
  }),
  failingSum(94, 'adding a KvU64 to a plain bigint fails', {
    stored: 5n,
    operand: fiveU64,
    text: nonU64('sum'),
  }),
  failingSum(95, 'adding a number to a string fails', {
    stored: 'text',
    operand: 1,
    text: 'unsupported value type',
  }),
  defineCase(96, 'a sum rejects string and byte operands', async ({ kv }) => {
    for (const operand of ['x', new Uint8Array(8)]) {
      await failsWith(
        () => mutate(kv, 'sum', key, operand),
        'Some of the parameters are not valid V8 values',
      );
    }
    same((await kv.get(key)).versionstamp, null);
  }),
  defineCase(106, 'adding to NaN gives NaN', async ({ kv }) => {
    await kv.set(key, Number.NaN);
    await mutate(kv, 'sum', key, 1);
    same(await valueOf(kv, key), Number.NaN);
  }),
];
