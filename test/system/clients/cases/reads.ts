/** Cases 123 to 148: get, getMany and list. */
import assert from 'node:assert/strict';
import type { KvKey, KvListSelector } from '@deno/kv';
import type { Case, ClientKv } from '../case.ts';
import { defineCase } from '../case.ts';
import {
  committed,
  entriesOf,
  keysOf,
  failsWith,
  same,
  valueOf,
  valuesOf,
} from '../expectations.ts';
import { scaled } from '../../../support/share.ts';

const ownCursors = 'has its own cursor format';
const checksNoRanges = 'does not validate selectors';

/** Sets ["a", 1] to ["a", count], each to its number. */
async function fill(kv: ClientKv, count: number): Promise<void> {
  for (let from = 1; from <= count; from += 500) {
    const batch = kv.atomic();
    for (let number = from; number < Math.min(from + 500, count + 1); number += 1) {
      batch.set(['a', number], number);
    }
    committed(await batch.commit());
  }
}

function upTo(count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => index + 1);
}

/** Reads `count` entries and returns the cursor after them. */
async function cursorAfter(kv: ClientKv, selector: KvListSelector, count: number): Promise<string> {
  const list = kv.list(selector);
  for (let taken = 0; taken < count; taken += 1) await list.next();
  return list.cursor;
}

export const readCases: readonly Case[] = [
  defineCase(
    123,
    'getMany returns entries in the order of its keys, including duplicates',
    async ({ kv }) => {
      await kv.set(['a'], 1);
      await kv.set(['b'], 2);
      const entries = await kv.getMany([['a'], ['x'], ['b'], ['a']]);
      same(
        entries.map(({ value }) => value),
        [1, null, 2, 1],
      );
      same(entries[1], { key: ['x'], value: null, versionstamp: null });
      same(entries[0], entries[3]);
    },
  ),
  defineCase(124, 'getMany of no keys returns no entries', async ({ kv }) => {
    same(await kv.getMany([]), []);
  }),
  defineCase(
    129,
    'getMany of two keys sees a constant total during transfers',
    async ({ kv, open }) => {
      const reader = await open();
      await kv.atomic().set(['a'], 1000).set(['b'], 0).commit();
      const writing = { isDone: false };
      const reading = (async (): Promise<void> => {
        while (!writing.isDone) {
          const [a, b] = await reader.getMany<[number, number]>([['a'], ['b']]);
          same((a.value ?? 0) + (b.value ?? 0), 1000);
        }
      })();
      try {
        for (let moved = 1; moved <= scaled(1000); moved += 1) {
          await kv
            .atomic()
            .set(['a'], 1000 - moved)
            .set(['b'], moved)
            .commit();
        }
      } finally {
        writing.isDone = true;
      }
      await reading;
    },
  ),
  defineCase(130, 'a list of 250 entries is complete and ordered', async ({ kv }) => {
    await fill(kv, 250);
    same(await valuesOf(kv, { prefix: ['a'] }), upTo(250));
  }),
  defineCase(131, 'a list stops at its limit', async ({ kv }) => {
    await fill(kv, 250);
    same(await valuesOf(kv, { prefix: ['a'] }, { limit: 5 }), upTo(5));
  }),
  defineCase(132, 'a list honors a limit above the batch size', async ({ kv }) => {
    await fill(kv, 700);
    same(await valuesOf(kv, { prefix: ['a'] }, { limit: 600 }), upTo(600));
  }),
  defineCase(
    133,
    'a batchSize above 1000 is rejected',
    async ({ kv }) => {
      await fill(kv, 3);
      await failsWith(
        () => valuesOf(kv, { prefix: ['a'] }, { batchSize: 1001 }),
        'Too many entries (max 1000)',
      );
    },
    { without: { npm: 'caps batchSize at 500 itself' } },
  ),
  defineCase(134, 'a reverse list is in descending order', async ({ kv }) => {
    await fill(kv, 250);
    same(await valuesOf(kv, { prefix: ['a'] }, { reverse: true }), upTo(250).toReversed());
  }),
  defineCase(135, 'a list includes start', async ({ kv }) => {
    await fill(kv, 5);
    same(await valuesOf(kv, { prefix: ['a'], start: ['a', 3] }), [3, 4, 5]);
  }),
  defineCase(136, 'a list excludes end', async ({ kv }) => {
    await fill(kv, 5);
    same(await valuesOf(kv, { prefix: ['a'], end: ['a', 3] }), [1, 2]);
  }),
  defineCase(137, 'a reverse list includes start and excludes end', async ({ kv }) => {
    await fill(kv, 5);
    const selector = { start: ['a', 2], end: ['a', 4] };
    same(await valuesOf(kv, selector, { reverse: true }), [3, 2]);
  }),
  defineCase(138, 'a range from a key to itself is empty', async ({ kv }) => {
    await fill(kv, 5);
    same(await valuesOf(kv, { start: ['a', 2], end: ['a', 2] }), []);
  }),
  defineCase(
    139,
    'contradictory selectors are rejected',
    async ({ kv }) => {
      const wrong: readonly (readonly [object, string])[] = [
        [{ start: ['b'], end: ['a'] }, 'Start key is greater than end key'],
        [{ prefix: ['a'], start: ['b'] }, 'Start key is not in the keyspace defined by prefix'],
        [{ prefix: ['a'], end: ['b'] }, 'End key is not in the keyspace defined by prefix'],
        [{ prefix: ['a'], start: ['a', 1], end: ['a', 2] }, "both 'start' and 'end' key"],
        [{ start: ['a'] }, "either 'prefix' or both 'start' and 'end' key"],
      ];
      for (const [selector, text] of wrong) {
        await failsWith(() => keysOf(kv, selector as KvListSelector), text);
      }
    },
    { without: { npm: checksNoRanges } },
  ),
  defineCase(
    140,
    'a cursor is the base64 of the key after the common prefix',
    async ({ kv }) => {
      const table: readonly (readonly [KvKey, KvListSelector, string])[] = [
        [['a', 'b'], { prefix: ['a'] }, 'AmIA'],
        [['a', 1], { prefix: ['a'] }, 'Ib_wAAAAAAAA'],
        [['a', true], { prefix: ['a'] }, 'Jw=='],
        [['a', new Uint8Array([255, 254])], { prefix: ['a'] }, 'Af_-AA=='],
        [['b'], { prefix: [] }, 'AmIA'],
        [['a'], { start: ['a'], end: ['b'] }, 'YQA='],
        [['a', 'x'], { start: ['a'], end: ['b'] }, 'YQACeAA='],
      ];
      for (const [key, selector, cursor] of table) {
        await kv.set(key, 1);
        same(await cursorAfter(kv, selector, 1), cursor);
        await kv.delete(key);
      }
    },
    { without: { npm: ownCursors } },
  ),
  defineCase(141, 'a list resumes from its cursor without gaps or repeats', async ({ kv }) => {
    await fill(kv, 10);
    for (const reverse of [false, true]) {
      const expected = reverse ? upTo(10).toReversed() : upTo(10);
      const first = kv.list({ prefix: ['a'] }, { reverse });
      const yielded: unknown[] = [];
      for (let taken = 0; taken < 3; taken += 1) yielded.push((await first.next()).value?.value);
      const { cursor } = first;
      yielded.push(...(await valuesOf(kv, { prefix: ['a'] }, { reverse, cursor })));
      same(yielded, expected);
    }
  }),
  defineCase(
    142,
    'a finished list has an empty cursor, which restarts the list',
    async ({ kv }) => {
      await fill(kv, 3);
      const cursor = await cursorAfter(kv, { prefix: ['a'] }, 4);
      same(cursor, '');
      same(await valuesOf(kv, { prefix: ['a'] }, { cursor }), [1, 2, 3]);
    },
    { without: { npm: 'keeps the cursor of the last entry' } },
  ),
  defineCase(
    143,
    'a cursor that is not URL-safe base64 is rejected',
    async ({ kv }) => {
      for (const cursor of ['Jw', 'Ib/wAAAAAAAA', 'Af+-AA==']) {
        await failsWith(() => keysOf(kv, { prefix: ['a'] }, { cursor }), 'invalid cursor');
      }
    },
    { without: { npm: ownCursors } },
  ),
  defineCase(
    144,
    'a cursor outside the range is rejected',
    async ({ kv }) => {
      await fill(kv, 5);
      const low = await cursorAfter(kv, { prefix: ['a'] }, 1);
      const high = await cursorAfter(kv, { prefix: ['a'] }, 5);
      await failsWith(
        () => keysOf(kv, { prefix: ['a'], start: ['a', 3] }, { cursor: low }),
        'cursor out of bounds',
      );
      await failsWith(
        () => keysOf(kv, { prefix: ['a'], end: ['a', 3] }, { cursor: high, reverse: true }),
        'cursor out of bounds',
      );
    },
    { without: { npm: ownCursors } },
  ),
  defineCase(
    145,
    'a list sees changes ahead of its position, but not behind it',
    async ({ kv }) => {
      await fill(kv, 250);
      const list = kv.list<number>({ prefix: ['a'] }, { batchSize: 100 });
      const yielded: unknown[] = [];
      for (let taken = 0; taken < 60; taken += 1) yielded.push((await list.next()).value?.value);
      await kv.set(['a', 200], 'new');
      await kv.delete(['a', 50]);
      for await (const { value } of list) yielded.push(value);
      same(
        yielded,
        upTo(250).map((number) => (number === 200 ? 'new' : number)),
      );
    },
  ),
  defineCase(147, 'a get does not scan the keys that follow', async ({ kv }) => {
    await fill(kv, 20_000);
    // The fastest of many reads, because noise only adds time.
    const timeOf = async (key: KvKey): Promise<number> => {
      let fastestMs = Infinity;
      for (let round = 0; round < 50; round += 1) {
        const beginMs = performance.now();
        await kv.get(key);
        fastestMs = Math.min(fastestMs, performance.now() - beginMs);
      }
      return fastestMs;
    };
    const [first, last] = [await timeOf(['a', 1]), await timeOf(['a', 20_000])];
    assert.ok(first < 20 * last + 4, `${first} ms for the first key, ${last} ms for the last`);
  }),
  defineCase(148, 'an eventual read returns the entry', async ({ kv, client }) => {
    const { versionstamp } = await kv.set(['a'], 1);
    // The other clients stay on the node that took the write. Kvorum's may read from any, so it bounds the staleness.
    const bound = client === 'kvorum' ? { atLeastVersionstamp: versionstamp } : {};
    const options = { consistency: 'eventual', ...bound } as const;
    same((await kv.get(['a'], options)).value, 1);
    const entries = await entriesOf(kv, { prefix: [] }, options);
    same(entries.length, 1);
    same(await valueOf(kv, ['a']), 1);
  }),
];
