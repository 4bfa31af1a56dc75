import assert from 'node:assert/strict';
import { expect, test } from 'vitest';
import { asWallMs } from '../../../../base/brand.ts';
import { streamOf } from '../../../../verify/sim/seeded-random.ts';
import type { Mutation } from '../../../../api/model/index.ts';
import { ListCache } from '../../../../storage/kv/read/list-cache.ts';
import type { ListEncoding } from '../../../../storage/kv/read/list-page.ts';
import type { EncodedRange } from '../../../../storage/kv/read/reader.ts';
import type { KvStateMachine } from '../../../../storage/kv/state-machine.ts';
import { HeldEngine } from '../../../support/storage/held-engine.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { atomic, bytesValue, entryOf, openMachine } from '../../../support/storage/kv-fixture.ts';
import { entriesOf, keysEncoding, span, textOfList } from '../../../support/storage/text-lists.ts';
import type { ListedEntry } from '../../../../storage/kv/scan/range-scan.ts';

const all = { countMax: 1000, bytesMax: Infinity };
const now = asWallMs(100);

function open(bytesMax = 1_000_000) {
  const cache = new ListCache(keysEncoding, bytesMax);
  const find = (...range: Parameters<typeof span>) =>
    textOfList(cache.find(span(...range), all, now));
  return { cache, find };
}

test('serves any cached subrange, across pages and in both directions, and misses beyond it', () => {
  const { cache, find } = open();
  cache.keep(span('b', 'f'), entriesOf('bce'));
  cache.keep(span('f', 'm'), entriesOf('gk'));
  cache.keep(span('n', 'p'), entriesOf('o'));
  expect([find('b', 'm'), find('c', 'k'), find('h', 'i')]).toEqual(['b;c;e;g;k;', 'c;e;g;', '']);
  expect([find('b', 'm', true), find('d', 'f', true)]).toEqual(['k;g;e;c;b;', 'e;']);
  for (const reverse of [false, true]) {
    const beyond = [find('a', 'c', reverse), find('k', 'o', reverse), find('o', 'q', reverse)];
    expect(beyond).toEqual([undefined, undefined, undefined]);
  }
});

test('needs nothing after the last requested entry, and misses if the entries are too large', () => {
  const { cache } = open();
  cache.keep(span('b', 'f'), entriesOf('bce'));
  const two = { countMax: 2, bytesMax: 4 };
  expect(cache.find(span('b', 'z'), two, now)).toMatchObject({ count: 2, bytes: 4, lastKey: 'c' });
  expect(cache.find(span('a', 'f', true), two, now)).toMatchObject({ count: 2, lastKey: 'c' });
  expect(cache.find(span('b', 'z'), { ...two, bytesMax: 3 }, now)).toBeUndefined();
});

test('a write invalidates only the page that covers its key, even if the key is new', () => {
  const { cache, find } = open();
  cache.keep(span('b', 'f'), entriesOf('bce'));
  cache.keep(span('f', 'm'), entriesOf('gk'));
  for (const key of ['a', 'm', 'f']) cache.invalidate(span(key, key).start);
  expect([find('b', 'f'), find('k', 'l')]).toEqual(['b;c;e;', undefined]);
});

test('a page is dropped when one of its entries expires (N-3)', () => {
  const { cache, find } = open();
  cache.keep(span('b', 'f'), entriesOf('bce', 101));
  expect(find('b', 'f')).toBe('b;c;e;');
  expect(cache.find(span('b', 'f'), all, asWallMs(101))).toBeUndefined();
  expect(cache.bytes).toBe(0);
});

test('a list that spans too many pages is a miss, and is then cached as one page', () => {
  const { cache, find } = open();
  const letters = Array.from({ length: 41 }, (_, at) => String.fromCharCode(0x41 + at));
  for (let at = 0; at < 40; at += 1) cache.keep(span(letters[at] ?? '', letters[at + 1] ?? ''), []);
  const manyBytes = cache.bytes;
  expect(find('A', 'i')).toBeUndefined();
  cache.keep(span('A', 'i'), []);
  expect(find('A', 'i')).toBe('');
  expect(cache.bytes).toBe(manyBytes / 40);
});

test('stays within its limit and keeps the pages that are read', () => {
  const { cache, find } = open(20_000);
  cache.keep(span('m', 'n'), entriesOf('m'));
  let lossCount = 0;
  for (let count = 0; count < 500; count += 1) {
    const key = `${count % 2 === 0 ? 'a' : 'z'}${count}`;
    cache.keep(span(key, `${key}\0`), []);
    expect(cache.bytes).toBeLessThanOrEqual(20_000);
    if (find('m', 'n') !== undefined) continue;
    lossCount += 1;
    cache.keep(span('m', 'n'), entriesOf('m'));
  }
  // Only if the clock hand makes a full round for one page; the other pages last about 30 steps.
  expect(lossCount).toBeLessThan(5);
});

test('keeps 4096 pages at most, however small they are', () => {
  const { cache } = open(Infinity);
  const keep = (key: number): void => cache.keep(span(`${key}`, `${key}\0`), []);
  keep(10_000);
  const pageBytes = cache.bytes;
  for (let key = 10_001; key < 15_000; key += 1) keep(key);
  expect(cache.bytes).toBe(4096 * pageBytes);
});

test('admits few lists for a while after an eviction', () => {
  const { cache, find } = open(1000);
  cache.keep(span('a', 'b'), []);
  find('a', 'b');
  expect(cache.admits()).toBe(true);
  cache.keep(span('b', 'c'), []);
  expect(cache.admits()).toBe(false);
});

test('admits few lists after an unread page is invalidated, but all after a page that was read', () => {
  const { cache, find } = open();
  const admittedOf20 = (): number =>
    Array.from({ length: 20 }, () => cache.admits()).filter(Boolean).length;
  cache.keep(span('a', 'b'), []);
  cache.invalidate(span('a', 'b').start);
  expect(admittedOf20()).toBe(5);
  cache.keep(span('a', 'b'), []);
  find('a', 'b');
  cache.invalidate(span('a', 'b').start);
  expect(admittedOf20()).toBe(20);
});

const encoding: ListEncoding = {
  bytesOf: (entry) => textOf([entry]).length,
  write: (target, at, entry) => at + target.write(textOf([entry]), at, 'latin1'),
};

function textOf(entries: readonly ListedEntry[]): string {
  return entries.map(({ key, record }) => `${key}=${record};`).join('');
}

/** Scans without an encoding, so that nothing is cached. */
async function scanned(machine: KvStateMachine, range: EncodedRange, countMax: number) {
  const view = machine.openView();
  const scan = view.scan({ ...range, encoding: undefined });
  const entries = await scan.next({ ...all, countMax });
  await scan.close();
  view.close();
  return entries;
}

/** Interleaves scans with writes, expiry and checkpoints. Returns the number of cache hits. */
async function live(seed: number): Promise<number> {
  const random = streamOf(seed, 'lists');
  const below = (count: number): number => Math.floor(random.next() * count);
  const engine = new HeldEngine({ current: new Map() });
  const options = { cacheBytesMax: seed % 2 === 0 ? 4000 : 1_000_000, checkpointBytesMax: 700 };
  const machine = await openMachine(engine, immediateClock, options);
  const drawKey = (): Uint8Array => Uint8Array.of(1 + below(40));
  const drawRange = (): EncodedRange => {
    const start = below(42);
    const [database, reverse, end] = [below(2), below(2) === 0, Uint8Array.of(start + below(12))];
    return { database, start: Uint8Array.of(start), end, reverse, encoding };
  };
  const drawMutation = (): Mutation => {
    const expiry = below(4) === 0 && { expiry: { kind: 'in', ms: 1 + below(9) } as const };
    const set = {
      kind: 'set',
      key: drawKey(),
      value: bytesValue(below(256)),
      ...expiry,
    } as const;
    return below(4) === 0 ? { kind: 'delete', key: set.key } : set;
  };
  const readers: (() => Promise<unknown>)[] = [];
  let hitCount = 0;
  for (let step = 0; step < 1500; step += 1) {
    const choice = below(20);
    if (choice < 2) {
      machine.apply([entryOf(machine.lastApplied + 1, atomic({ mutations: [drawMutation()] }))]);
    } else if (choice < 3) engine.release();
    else if (choice < 6) {
      const scan = machine.openView().scan(drawRange());
      readers[below(4)] = async () => await scan.next({ ...all, countMax: 1 + below(6) });
    } else if (choice < 14) await readers[below(4)]?.();
    else {
      const [range, countMax] = [drawRange(), 1 + below(5)];
      const list = machine.findList(range, { ...all, countMax });
      const entries = await scanned(machine, range, countMax);
      const right = {
        text: textOf(entries),
        count: entries.length,
        lastKey: entries.at(-1)?.key,
      };
      if (list === undefined) continue;
      assert.deepEqual({ text: textOfList(list), count: list.count, lastKey: list.lastKey }, right);
      if (list.count > 0) hitCount += 1;
    }
  }
  return hitCount;
}

test('in a state machine, a cached list equals a fresh scan', async () => {
  let hitCount = 0;
  for (let seed = 1; seed <= 40; seed += 1) hitCount += await live(seed);
  expect(hitCount).toBeGreaterThan(100);
});
