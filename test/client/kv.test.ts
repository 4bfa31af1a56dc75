/** Range deletion, expiry, counters and blobs through the public API, on an embedded node. */
import { createReadStream, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { KvU64, openKv } from '../../client/index.ts';
import type { Kv, KvKey, KvListSelector } from '../../client/index.ts';

const directory = mkdtempSync(join(tmpdir(), 'kvorum-kv-'));
let kv: Kv;
beforeAll(async () => {
  kv = await openKv(directory);
  // The first write of a new directory does not fail on the cluster version.
  await kv.deleteRange({ prefix: [] });
});
afterAll(async () => {
  await kv[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found = [];
  for await (const item of items) found.push(item);
  return found;
}
const keysOf = async (selector: KvListSelector) =>
  (await all(kv.listKeys(selector))).map(({ key }) => key);
const bytesOf = (length: number) => new Uint8Array(length).map((_, at) => at % 251);
const isSame = (a: Uint8Array | null, b: Uint8Array) => a !== null && Buffer.compare(a, b) === 0;

async function* failingAfter(bytes: Uint8Array) {
  yield bytes;
  throw new Error('unplugged');
}

describe('deleteRange', () => {
  const keys: KvKey[] = [['r'], ['r', 1], ['r', 2], ['r', 2, 'x'], ['r', 3], ['r\0'], ['s']];

  test.each<KvListSelector>([
    { prefix: [] },
    { prefix: ['r'] },
    { prefix: ['r'], start: ['r', 2] },
    { prefix: ['r'], end: ['r', 2] },
    { start: [], end: ['r', 3] },
    { start: ['r', 1], end: ['s'] },
  ])('of %j deletes what list selects, and a feed reports that selector', async (selector) => {
    const { versionstamp: since } = await kv.deleteRange({ prefix: [] });
    for (const key of keys) await kv.set(key, 1);
    const listed = await keysOf(selector);
    const { versionstamp } = await kv.deleteRange(selector);
    const left = await keysOf({ prefix: [] });
    expect(new Set([...listed, ...left])).toEqual(new Set(keys));
    expect(listed.length + left.length).toBe(keys.length);
    for await (const event of kv.changes({ prefix: [] }, { since, rangeDeletes: true })) {
      if (event.kind !== 'commit' || event.versionstamp !== versionstamp) continue;
      const [range] = event.deletedRanges ?? [];
      expect(keys.filter((key) => range?.includes(key))).toEqual(listed);
      // The feed's own range begins after the empty key.
      const isClipped = 'start' in selector && selector.start.length === 0;
      expect(range?.selector).toEqual(isClipped ? { prefix: [], end: ['r', 3] } : selector);
      break;
    }
  });

  test('applies in order with the other mutations, and only if the checks pass', async () => {
    const operation = () =>
      kv
        .atomic()
        .set(['o', 1], 1)
        .deleteRange({ prefix: ['o'] })
        .set(['o', 2], 2);
    await kv.set(['o', 0], 0);
    const failed = await operation()
      .check({ key: ['o', 0], versionstamp: null })
      .commit();
    expect([failed.ok, await keysOf({ prefix: ['o'] })]).toEqual([false, [['o', 0]]]);
    await operation().commit();
    expect(await keysOf({ prefix: ['o'] })).toEqual([['o', 2]]);
  });

  test('rejects a selector that list rejects, and too many ranges', async () => {
    await expect(kv.deleteRange({} as never)).rejects.toThrow('Selector must specify');
    await expect(kv.deleteRange({ start: ['b'], end: ['a'] })).rejects.toThrow('greater than');
    const operation = kv.atomic();
    for (let count = 0; count <= 100; count += 1) operation.deleteRange({ prefix: [count] });
    await expect(operation.commit()).rejects.toThrow('Too many range deletions (max 100)');
  });
});

describe('an expiry', () => {
  const withExpiry = { withExpiry: true };
  const expireAt = Date.UTC(2200, 0);

  test('is read only on request, also from a list that is cached', async () => {
    await kv.set(['e', 1], 'a');
    await kv.set(['e', 2], 'b');
    await kv.setExpiry(['e', 2], { expireAt: new Date(expireAt) });
    for (let round = 0; round < 3; round += 1) {
      const [, plain] = await all(kv.list({ prefix: ['e'] }));
      expect(Object.keys(plain ?? {})).toEqual(['key', 'value', 'versionstamp']);
    }
    const expected = [{ expireAt: null }, { expireAt }];
    expect(await all(kv.list({ prefix: ['e'] }, withExpiry))).toMatchObject(expected);
    expect(await all(kv.listKeys({ prefix: ['e'] }, withExpiry))).toMatchObject(expected);
    expect(await kv.get(['e', 2], withExpiry)).toMatchObject({ value: 'b', expireAt });
    expect(await kv.get(['e', 2])).not.toHaveProperty('expireAt');
    expect(await kv.get(['e', 3], withExpiry)).not.toHaveProperty('expireAt');
  });

  test('is cleared without a change of the value', async () => {
    await kv.set(['c'], 'v', { expireIn: 60_000 });
    const result = await kv.setExpiry(['c'], null);
    const versionstamp = result.ok && result.versionstamp;
    const expected = { key: ['c'], value: 'v', versionstamp, expireAt: null };
    expect(await kv.get(['c'], withExpiry)).toEqual(expected);
  });

  test('of an absent key fails the whole commit', async () => {
    const result = await kv.atomic().set(['m', 1], 1).setExpiry(['m', 2], null).commit();
    expect(result).toEqual({ ok: false });
    expect(result).toHaveProperty('missingEntries', [1]);
    expect(await keysOf({ prefix: ['m'] })).toEqual([]);
  });

  test.each([
    [undefined, 'an expiry must be'],
    [{ expiresIn: 5 }, 'did you mean expireIn?'],
    [{ expireIn: 5, expireAt }, 'an expiry must be'],
    [{ expireIn: -1 }, 'non-negative integer'],
    [{ expireAt: new Date(Number.NaN) }, 'received NaN'],
    [{ expireAt: 1_900_000_000 }, 'not seconds'],
  ])('%j is refused', async (expiry, message) => {
    await expect(kv.setExpiry(['c'], expiry as never)).rejects.toThrow(message);
  });
});

describe('a blob', () => {
  const large = bytesOf(720_897);
  const small = bytesOf(70_000);

  test.each([
    ['a small array', () => small, small],
    ['a large array', () => large, large],
    ['a Blob', () => new Blob([large]), large],
    ['a Blob that one get returns', () => new Blob([large.slice(1)]), large.slice(1)],
    ['an empty stream', () => new Blob([]).stream(), new Uint8Array()],
    ['a stream of Node.js', () => Readable.from([small.slice(0, 9), small.slice(9)]), small],
  ])('from %s round-trips and replaces the one before', async (_, source, bytes) => {
    const { versionstamp } = await kv.setBlob(['b'], source(), { expireIn: 60_000 });
    expect((await kv.get(['b'])).value).toEqual({ blob: 2, bytes: bytes.length });
    expect(await kv.count({ prefix: ['b'] })).toBe(0);
    const whole = await kv.getBlob(['b']);
    expect(Object.keys(whole)).toEqual(['key', 'value', 'versionstamp']);
    expect(isSame(whole.value, bytes)).toBe(true);
    const streamed = await kv.getBlobStream(['b'], { withExpiry: true });
    expect(streamed).toMatchObject({ key: ['b'], versionstamp, size: bytes.length });
    expect(streamed.expireAt).toBeGreaterThan(Date.now());
    expect(isSame(new Uint8Array(await new Response(streamed.value).arrayBuffer()), bytes)).toBe(
      true,
    );
  });

  test.each([0, 1, 65_536, 65_537, 720_896, 720_897])(
    'of %i bytes goes away with its key',
    async (size) => {
      const [key, range, bytes] = [['gone', 'file'], { prefix: ['gone'] }, bytesOf(size)];
      await kv.setBlob(key, bytes);
      expect(isSame((await kv.getBlob(key)).value, bytes)).toBe(true);
      await kv.set(key, 'plain');
      expect(await kv.count(range)).toBe(1);
      await kv.setBlob(key, bytes);
      await kv.delete(key);
      expect(await kv.count(range)).toBe(0);
    },
  );

  test('that is deleted during a read is still read whole', async () => {
    await kv.setBlob(['d'], large);
    const { value } = await kv.getBlobStream(['d']);
    await kv.deleteBlob(['d']);
    expect(await kv.getBlobStream(['d'])).toEqual({ key: ['d'], value: null, versionstamp: null });
    expect(isSame(new Uint8Array(await new Response(value).arrayBuffer()), large)).toBe(true);
  });

  test('fails its stream when the signal aborts', async () => {
    await kv.setBlob(['a'], large);
    const end = new AbortController();
    const { value } = await kv.getBlobStream(['a'], { signal: end.signal });
    end.abort(new Error('enough'));
    await expect(new Response(value).arrayBuffer()).rejects.toThrow('enough');
  });

  test('whose source fails or is aborted leaves the key unchanged', async () => {
    await kv.set(['f'], 'before');
    await expect(kv.setBlob(['f'], failingAfter(large))).rejects.toThrow('unplugged');
    const missing = createReadStream(join(directory, 'missing'));
    await expect(kv.setBlob(['f'], missing)).rejects.toThrow('ENOENT');
    await expect(kv.setBlob(['f'], Readable.from(['text']))).rejects.toThrow('received a string');
    await expect(kv.setBlob(['f'], 'text' as never)).rejects.toThrow('a blob must be');
    const end = new AbortController();
    const reasons: unknown[] = [];
    const stalled = new ReadableStream<Uint8Array>(
      { pull: () => end.abort(new Error('enough')), cancel: (reason) => void reasons.push(reason) },
      { highWaterMark: 0 },
    );
    await expect(kv.setBlob(['f'], stalled, { signal: end.signal })).rejects.toThrow('enough');
    expect(reasons).toEqual([end.signal.reason]);
    expect((await kv.get(['f'])).value).toBe('before');
  });

  test('that is too large, or has a bad key, is refused before its upload', async () => {
    const tooLarge = new Uint8Array(256 * 1024 * 1024 + 1);
    await expect(kv.setBlob(['t'], tooLarge)).rejects.toThrow('max 268435456 bytes');
    const unread = new ReadableStream<Uint8Array>();
    await expect(kv.setBlob([], unread)).rejects.toThrow('key cannot be empty');
    await expect(kv.setBlob(['k'.repeat(2025)], unread)).rejects.toThrow('Key too large');
    expect(unread.locked).toBe(false);
  });

  test('cannot be forged with set', async () => {
    await expect(kv.set(['forged'], { blob: 2, bytes: 5 })).rejects.toThrow('getBlob');
    await kv.set(['forged'], { blob: 2, bytes: 5, name: 'a' });
    await expect(kv.getBlob(['forged'])).rejects.toThrow(TypeError);
  });
});

test('a detached array is stored as empty', async () => {
  const bytes = new Uint8Array(3);
  structuredClone(bytes.buffer, { transfer: [bytes.buffer] });
  await kv.set(['detached'], bytes);
  expect((await kv.get(['detached'])).value).toEqual(new Uint8Array());
});

describe('increment', () => {
  const key = ['count'];

  test('concurrent calls get distinct counts and the first expiry, and an expired key is new', async () => {
    const first = await kv.increment(key, 1, { expireIn: 600_000 });
    expect(first.expireAt).toBeGreaterThan(Date.now());
    expect(await kv.get(key, { withExpiry: true })).toEqual({ key, ...first });
    const later = await Promise.all(
      [1, 2, 3].map((expireIn) => kv.increment(key, 1, { expireIn })),
    );
    expect(new Set(later.map(({ value }) => value))).toEqual(new Set([2, 3, 4]));
    for (const { expireAt } of later) expect(expireAt).toBe(first.expireAt);
    await kv.setExpiry(key, { expireIn: 0 });
    expect(await kv.increment(key)).toMatchObject({ value: 1, expireAt: null });
    expect(await kv.increment(key, 0, { expireIn: 5 })).toMatchObject({ value: 1, expireAt: null });
  });

  test.each([
    [1, -2.5, -1.5],
    [1, 2n, 3],
    [1n, -3, -2n],
    [2n ** 127n - 2n, new KvU64(1n), 2n ** 127n - 1n],
    [new KvU64(5n), -5n, new KvU64(0n)],
  ])('%o plus %o keeps its type', async (first, delta, sum) => {
    const { counters } = await kv
      .atomic()
      .delete(key)
      .increment(key, first)
      .increment(key, delta)
      .commit();
    expect(counters).toEqual([first, sum].map((value) => ({ value, expireAt: null })));
    expect((await kv.get(key)).value).toEqual(sum);
  });

  test.each([
    [Number.MAX_SAFE_INTEGER, 1, 'a number and its amount must stay'],
    [-10, 2n ** 53n + 1n, 'a number and its amount must stay'],
    [1, Number.NaN, 'a number and its amount must stay'],
    [1n - 2n ** 127n, -1, 'a bigint must stay'],
    [new KvU64(0n), -1, 'a KvU64 must stay'],
    [new KvU64(2n ** 64n - 1n), 1, 'a KvU64 must stay'],
    [1n, 0.5, 'a safe integer'],
    [1n, Infinity, 'a safe integer'],
    ['1', 1, 'the stored value is not a number'],
    [1, '1', 'the amount is not a number'],
    [1, { expireIn: 5 }, 'the amount is not a number'],
  ])('%o plus %o is rejected', async (value, delta, message) => {
    const { versionstamp } = await kv.set(key, value);
    await expect(kv.increment(key, delta)).rejects.toThrow(message);
    expect((await kv.get(key)).versionstamp).toBe(versionstamp);
  });
});
