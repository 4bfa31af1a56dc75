/**
 * Cases 105 to 122: expiry. SQLite removes expired entries in a sweep up to 61 s late, and returns them until then.
 * `afterExpiry` forces the sweep, so these cases take seconds on either target.
 */
import assert from 'node:assert/strict';
import type { Case } from '../case.ts';
import { defineCase } from '../case.ts';
import {
  committed,
  holdsU64,
  keysOf,
  lifetimeMs,
  pause,
  failsWith,
  same,
  valueOf,
  WatchReader,
} from '../expectations.ts';

const sweepsLate = 'SQLite returns expired entries until a sweep, up to 61 s later';

export const expiryCases: readonly Case[] = [
  defineCase(
    105,
    'a sum clears the expiry',
    async (context) => {
      const { kv, u64 } = context;
      await kv.set([105, 'summed'], u64(1n), { expireIn: lifetimeMs });
      await kv.set([105, 'left'], u64(1n), { expireIn: lifetimeMs });
      committed(await kv.atomic().sum([105, 'summed'], 1n).commit());
      await context.afterExpiry(Date.now() + lifetimeMs);
      await holdsU64(context, [105, 'summed'], 2n);
      same(await valueOf(kv, [105, 'left']), null);
    },
    { waits: true },
  ),
  defineCase(
    107,
    'an entry exists until its deadline',
    async ({ kv }) => {
      const earliestMs = Date.now() + 2000;
      await kv.set([107], 1, { expireIn: 2000 });
      await pause(1500);
      const value = await valueOf(kv, [107]);
      assert.ok(
        value === 1 || Date.now() >= earliestMs - 50,
        'the entry expired before its deadline',
      );
    },
    { waits: true },
  ),
  defineCase(
    108,
    'an entry is gone after its deadline',
    async (context) => {
      await context.kv.set([108], 1, { expireIn: 2000 });
      await context.afterExpiry(Date.now() + 2000);
      same((await context.kv.get([108])).versionstamp, null);
    },
    { waits: true, differs: sweepsLate },
  ),
  defineCase(
    109,
    'a watch reports an expiry',
    async (context) => {
      const { kv } = context;
      const earliestMs = Date.now() + lifetimeMs;
      await kv.set([109], 1, { expireIn: lifetimeMs });
      const deadlineMs = Date.now() + lifetimeMs;
      const watch = new WatchReader(kv.watch([[109]]));
      same(await watch.values(), [1]);
      // Not awaited yet: SQLite sweeps only when it is reopened, which must happen while the watch is being read.
      const sweep = context.afterExpiry(deadlineMs);
      const [entry] = await watch.next();
      same([entry?.value, entry?.versionstamp], [null, null]);
      assert.ok(Date.now() >= earliestMs - 50, 'the entry expired before its deadline');
      await sweep;
    },
    { waits: true, differs: sweepsLate },
  ),
  defineCase(
    110,
    'a set without expireIn clears the expiry',
    async (context) => {
      const { kv } = context;
      await kv.set([110, 'again'], 1, { expireIn: 1000 });
      await kv.set([110, 'left'], 1, { expireIn: 1000 });
      await kv.set([110, 'again'], 2);
      await context.afterExpiry(Date.now() + 1000);
      same(await valueOf(kv, [110, 'again']), 2);
      same(await valueOf(kv, [110, 'left']), null);
    },
    { waits: true },
  ),
  defineCase(
    111,
    'a set with a later expiry replaces the earlier one',
    async (context) => {
      const { kv } = context;
      await kv.set([111], 1, { expireIn: 1000 });
      await kv.set([111], 2, { expireIn: 60_000 });
      await context.afterExpiry(Date.now() + 1000);
      same(await valueOf(kv, [111]), 2);
    },
    { waits: true },
  ),
  defineCase(
    112,
    'entries committed with the same expiry disappear together',
    async (context) => {
      const { kv } = context;
      const expireIn = 1500;
      await kv.atomic().set([112, 'a'], 1, { expireIn }).set([112, 'b'], 1, { expireIn }).commit();
      const swept = context.afterExpiry(Date.now() + expireIn);
      for (let isThere = true; isThere; await pause(5)) {
        const [a, b] = await kv.getMany([
          [112, 'a'],
          [112, 'b'],
        ]);
        same(a.versionstamp, b.versionstamp);
        isThere = a.versionstamp !== null;
      }
      await swept;
    },
    { waits: true },
  ),
  defineCase(
    113,
    'a check treats an expired entry as absent',
    async (context) => {
      const { kv } = context;
      await kv.set([113], 1, { expireIn: 500 });
      await context.afterExpiry(Date.now() + 500);
      const check = { key: [113], versionstamp: null };
      same((await kv.atomic().check(check).set([113], 2).commit()).ok, true);
    },
    { waits: true, differs: sweepsLate },
  ),
  defineCase(
    114,
    'lists, reads, checks and sums treat an expired entry as absent',
    async (context) => {
      const { kv, u64 } = context;
      const versionstamp = committed(await kv.set([114, 'k'], u64(1n), { expireIn: 500 }));
      await context.afterExpiry(Date.now() + 500);
      same(await keysOf(kv, { prefix: [114] }), []);
      same((await kv.getMany([[114, 'k']]))[0].versionstamp, null);
      same(
        await kv
          .atomic()
          .check({ key: [114, 'k'], versionstamp })
          .commit(),
        { ok: false },
      );
      committed(await kv.atomic().sum([114, 'k'], 3n).commit());
      await holdsU64(context, [114, 'k'], 3n);
    },
    { waits: true, differs: sweepsLate },
  ),
  defineCase(
    161,
    'a watch of several keys reports which one expired',
    async (context) => {
      const { kv } = context;
      await kv.set([161, 'stays'], 1);
      await kv.set([161, 'goes'], 2, { expireIn: lifetimeMs });
      const sweep = context.afterExpiry(Date.now() + lifetimeMs);
      const watch = new WatchReader(
        kv.watch([
          [161, 'stays'],
          [161, 'goes'],
        ]),
      );
      same(await watch.values(), [1, 2]);
      same(await watch.values(), [1, null]);
      await sweep;
    },
    { waits: true, differs: sweepsLate },
  ),
  defineCase(121, 'expireIn must be a non-negative integer', async ({ kv, client }) => {
    for (const expireIn of [-1, 1.5, Number.NaN, Infinity]) {
      const text =
        client !== 'npm'
          ? `expireIn must be a non-negative integer: received ${expireIn}`
          : "Bad 'expireIn'";
      await failsWith(() => kv.set(['k'], 1, { expireIn }), text);
    }
    same(await keysOf(kv, { prefix: [] }), []);
  }),
  defineCase(
    122,
    'Deno accepts an expireIn of 0, and @deno/kv rejects it',
    async ({ kv, client }) => {
      if (client === 'npm') {
        await failsWith(() => kv.set(['k'], 1, { expireIn: 0 }), "Bad 'expireIn'");
      } else {
        committed(await kv.set(['k'], 1, { expireIn: 0 }));
      }
    },
  ),
];
