/** Cross-client cases: one client writes and the others read. */
import assert from 'node:assert/strict';
import type { CrossCase, SkippedCase } from '../case.ts';
import { skipCase } from '../case.ts';
import {
  committed,
  holdsU64,
  keysOf,
  mutate,
  pause,
  failsWith,
  same,
  sameBytes,
  valueOf,
} from '../expectations.ts';

/** Values that the V8 versions of Deno and Node both support. */
const values: readonly unknown[] = [
  'text',
  '€',
  1,
  -0.5,
  3n,
  null,
  [1, 'a'],
  { a: { b: [true] } },
  new Map([[1, new Set(['a'])]]),
  new Date(7),
];

export const crossCases: readonly (CrossCase | SkippedCase)[] = [
  {
    number: 32,
    title: 'Deno and kvorum read values written by @deno/kv',
    writer: 'npm',
    readers: ['deno', 'kvorum'],
    write: async ({ kv }) => {
      for (const [index, value] of values.entries()) await kv.set([32, index], value);
    },
    read: async ({ kv }) => {
      for (const [index, value] of values.entries()) same(await valueOf(kv, [32, index]), value);
    },
  },
  {
    number: 33,
    title: 'every client reads a number stored by a sum',
    writer: 'deno',
    readers: ['deno', 'npm', 'kvorum'],
    write: async ({ kv }) => {
      for (const operand of [2, 1.5]) await mutate(kv, 'sum', [33, 'number'], operand);
      for (const operand of [2n ** 70n, 1n]) await mutate(kv, 'sum', [33, 'bigint'], operand);
    },
    read: async ({ kv }) => {
      same(await valueOf(kv, [33, 'number']), 3.5);
      same(await valueOf(kv, [33, 'bigint']), 2n ** 70n + 1n);
    },
  },
  {
    number: 192,
    title: 'kvorum receives a message enqueued by @deno/kv',
    writer: 'npm',
    readers: ['kvorum'],
    write: async ({ kv }) => {
      await kv.enqueue({ from: '@deno/kv' });
    },
    read: async ({ kv }) => {
      const message = await new Promise<unknown>((resolve) => {
        void kv.listenQueue(resolve);
      });
      same(message, { from: '@deno/kv' });
      // Gives the client time to acknowledge the message.
      await pause(500);
    },
  },
  {
    number: 229,
    title: "Node.js reads Deno's KvU64 and bytes; only kvorum reads its newer V8 format",
    writer: 'deno',
    readers: ['npm', 'kvorum'],
    write: async ({ kv, u64 }) => {
      await kv.set([229, 'u64'], u64(7n));
      await kv.set([229, 'bytes'], new Uint8Array([1, 0, 255]));
      await kv.set([229, 'v8'], 'text');
    },
    read: async (context) => {
      await holdsU64(context, [229, 'u64'], 7n);
      sameBytes(await valueOf(context.kv, [229, 'bytes']), new Uint8Array([1, 0, 255]));
      if (context.client === 'kvorum') same(await valueOf(context.kv, [229, 'v8']), 'text');
      else await failsWith(() => valueOf(context.kv, [229, 'v8']), 'unsupported version');
    },
  },
  {
    number: 230,
    title: 'Deno and kvorum read the keys, KvU64, bytes and versionstamps of @deno/kv',
    writer: 'npm',
    readers: ['deno', 'kvorum'],
    write: async ({ kv, u64 }) => {
      const stamp = committed(await kv.set([230, 'u64', 5n, true, new Uint8Array([9])], u64(7n)));
      await kv.set([230, 'bytes'], new Uint8Array([1, 0, 255]));
      await kv.set([230, 'stamp'], stamp);
    },
    read: async (context) => {
      const key = [230, 'u64', 5n, true, new Uint8Array([9])];
      await holdsU64(context, key, 7n);
      sameBytes(await valueOf(context.kv, [230, 'bytes']), new Uint8Array([1, 0, 255]));
      const entry = await context.kv.get(key);
      assert.ok(entry.versionstamp !== null);
      same(entry.versionstamp, await valueOf(context.kv, [230, 'stamp']));
    },
  },
  {
    number: 231,
    title: '@deno/kv stores the key -0 as 0',
    writer: 'npm',
    readers: ['deno', 'npm', 'kvorum'],
    write: async ({ kv }) => {
      await kv.set([231, -0], 'zero');
    },
    read: async ({ kv }) => {
      same(await valueOf(kv, [231, 0]), 'zero');
      same(await keysOf(kv, { prefix: [231] }), [[231, 0]]);
    },
  },
  {
    number: 235,
    title: 'Deno reads values written by kvorum, including nested typed arrays',
    writer: 'kvorum',
    readers: ['deno', 'kvorum'],
    write: async ({ kv }) => {
      for (const [index, value] of values.entries()) await kv.set([235, index], value);
      await kv.set([235, 'bytes'], { some: Buffer.from('ab'), more: [new Float64Array([1.5])] });
    },
    read: async ({ kv }) => {
      for (const [index, value] of values.entries()) same(await valueOf(kv, [235, index]), value);
      same(await valueOf(kv, [235, 'bytes']), {
        some: new Uint8Array([97, 98]),
        more: [new Float64Array([1.5])],
      });
    },
  },
  skipCase(233, 'checks work across gRPC and KV Connect', 'see across-protocols.test.ts'),
];
