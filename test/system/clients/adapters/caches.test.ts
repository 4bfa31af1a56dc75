/** The Keyv store and the unstorage driver inside their frameworks, on a real node, with a token for only their prefix. */
import { Keyv, type KeyvStoreAdapter } from 'keyv';
import { createStorage } from 'unstorage';
import denoKvDriver from 'unstorage/drivers/deno-kv';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { KeyvKvorum } from '../../../../client/adapters/keyv.ts';
import { kvorumDriver } from '../../../../client/adapters/unstorage.ts';
import { openKv, type Kv } from '../../../../client/index.ts';
import { openKv as openWebKv } from '../../../../client/web/open-kv.ts';
import { run } from '../../interop/tools.ts';
import { program, type TestCluster } from '../../../support/cluster/cluster-process.ts';
import { startKvCluster } from '../../../support/cluster/kv-cluster.ts';

const prefix = ['app'];
const large = 'x'.repeat(100_000);
const names = (length: number, pad = 0) =>
  Array.from({ length }, (_, n) => `k${n}`.padEnd(pad, '-'));

async function itemsOf(keyv: Keyv): Promise<Map<string, unknown>> {
  const items = new Map<string, unknown>();
  for await (const [key, value] of keyv.iterator?.(undefined) ?? []) items.set(key, value);
  return items;
}

let cluster: TestCluster;
let token: string;
beforeAll(async () => {
  cluster = await startKvCluster({ count: 1 });
  const line = `token create --prefix app --output raw --timeout=60s --endpoint=${cluster.nodes[0]?.endpoint}`;
  token = String((await run(process.execPath, [program, ...line.split(' ')])).stdout).trim();
});
afterAll(async () => await cluster.close());

describe.each([
  ['main', 'endpoint'],
  ['small', 'httpUrl'],
] as const)('with the %s client', (_, address) => {
  let kv: Kv;
  const newStorage = (options = {}) =>
    createStorage({ driver: kvorumDriver({ kv, prefix, ...options }) });
  const newKeyv = (options = {}) =>
    new Keyv(new KeyvKvorum({ kv, prefix }) satisfies KeyvStoreAdapter, {
      throwOnErrors: true,
      ...options,
    });
  beforeAll(async () => {
    const endpoints = cluster.nodes.map((node) => node[address]);
    const options = { endpoints, token, strict: true, timeoutMs: 60_000 };
    kv = await (address === 'endpoint' ? openKv(options) : openWebKv(options));
  });
  beforeEach(async () => {
    vi.restoreAllMocks();
    await kv.deleteRange({ prefix });
  });
  afterAll(async () => await kv[Symbol.asyncDispose]());

  test('an item is one entry, whatever it held before', async () => {
    const storage = newStorage();
    const values = [
      ...[65_530, 65_531, 65_537, 800_000, 0].map((length) => 'x'.repeat(length)),
      ...[32_765, 32_766, 65_536].map((length) => 'я'.repeat(length)),
      ...['\uFEFF', '\uD800', '😀'].flatMap((start) => [start + large, start]),
      ...[65_536, 65_537, 0].map((length) => new Uint8Array(length).fill(2)),
      { blob: 2, at: new Date(0) },
      false,
    ];
    for (const value of values) {
      await storage.setItemRaw('a', value);
      expect(await storage.getItemRaw('a')).toEqual(value);
      expect([await storage.hasItem('a'), await kv.count({ prefix })]).toEqual([true, 1]);
    }
    await storage.setItemRaw('a', new ArrayBuffer(70_000));
    expect(await storage.getItemRaw('a')).toEqual(new Uint8Array(70_000));
    await storage.removeItem('a');
    expect(await kv.count({ prefix })).toBe(0);
  });

  test.each([
    ['a small value', 'small'],
    ['another blob', `${large}y`],
    ['nothing', undefined],
  ])('a read of a blob that is replaced by %s returns that', async (_name, next) => {
    const storage = newStorage();
    await storage.setItemRaw('a', large);
    vi.spyOn(kv, 'getBlob').mockImplementationOnce(async (key) => {
      await storage.setItemRaw('a', next);
      return await kv.getBlob(key);
    });
    expect(await storage.getItemRaw('a')).toBe(next ?? null);
  });

  test('reads during overwrites are whole', async () => {
    const keyv = newKeyv();
    const values = ['a'.repeat(300_000), 'b', 'c'.repeat(300_000)];
    await keyv.set('a', 'b');
    await Promise.all(
      values.map(async (value) => {
        for (let round = 0; round < 8; round += 1) {
          await keyv.set('a', value);
          expect(values).toContain(await keyv.get('a'));
        }
      }),
    );
  });

  test('the node removes expired items of both sizes', async () => {
    await newKeyv().setMany(['a', large].map((value, n) => ({ key: `${n}`, value, ttl: 20.5 })));
    await newStorage({ ttl: 0.02 }).setItem('b', large);
    await expect.poll(() => kv.count({ prefix })).toBe(0);
  });

  test.each(['a', large])('odd times to live, %#', async (value) => {
    const storage = newStorage({ ttl: 1000 });
    const after = async (ttl: unknown) => {
      await storage.setItem('a', value, { ttl });
      return await storage.getMeta('a');
    };
    expect((await after(null)).ttl).toBeCloseTo(1000, -2);
    expect((await after(500.0001)).ttl).toBeCloseTo(500, -2);
    expect((await after(1e12)).ttl).toBeCloseTo(1e12, -2);
    for (const ttl of [0, Infinity, Number.MAX_SAFE_INTEGER])
      expect(Object.keys(await after(ttl))).toEqual(['versionstamp']);
    for (const ttl of [NaN, '1h']) await expect(after(ttl)).rejects.toThrow('must be a number');
    expect(await after(-1)).toEqual({});
    const keyv = newKeyv();
    for (const ttl of [0, Infinity, -1]) {
      await keyv.set('a', value, ttl);
      expect(await keyv.has('a')).toBe(ttl >= 0);
    }
  });

  test('odd keys stay distinct', async () => {
    const keyv = newKeyv({ useKeyPrefix: false });
    const keys = ['', ':', '\0', '\uD800', '\uDC00', '\uFFFD', '\uFEFF', '"\\ud800"', '__proto__'];
    await keyv.setMany(keys.map((key) => ({ key, value: key })));
    expect(await keyv.getMany(keys)).toEqual(keys);
    expect(await itemsOf(keyv)).toEqual(new Map(keys.map((key) => [key, key])));
  });

  test('the longest key takes a blob, and a longer one is absent', async () => {
    const storage = newStorage();
    const [longest, tooLong] = ['k'.repeat(2019), 'k'.repeat(2020)];
    await storage.setItem(longest, large);
    await expect(storage.setItem(tooLong, 1)).rejects.toThrow('use a hash');
    await storage.removeItem(tooLong);
    expect(await storage.getItem(tooLong)).toBeNull();
    expect(await storage.getItems([tooLong, longest])).toMatchObject([
      { value: null },
      { value: large },
    ]);
    expect(await newKeyv().getMany([tooLong])).toEqual([undefined]);
  });

  test.each([
    ['many keys', names(2100), 'a'],
    ['long keys', names(100, 1900), 'a'],
    ['many bytes', names(140), 'я'.repeat(32_000)],
  ])('batches of %s', async (_name, keys, value) => {
    const keyv = newKeyv();
    const all = keys.map(() => true);
    expect(await keyv.setMany(keys.map((key) => ({ key, value })))).toEqual(all);
    expect((await keyv.getMany(keys)).map((read) => read === value)).toEqual(all);
    expect(await keyv.hasMany([...keys, 'absent'])).toEqual([...all, false]);
    expect((await itemsOf(keyv)).size).toBe(keys.length);
    expect([await keyv.deleteMany(keys), await keyv.deleteMany(keys)]).toEqual([true, false]);
    expect(await kv.count({ prefix })).toBe(0);
  });

  test('the last value for a key in a batch stays', async () => {
    const storage = newStorage();
    for (const values of [
      ['a', large],
      [large, 'a', 'b'],
    ]) {
      await storage.setItems(values.map((value) => ({ key: 'a', value })));
      expect(await storage.getItem('a')).toBe(values.at(-1));
    }
  });

  test('a namespace is cleared alone', async () => {
    const all = [undefined, 'a', 'a:b', 'ab'].map((namespace) => newKeyv({ namespace }));
    for (const keyv of all) await keyv.set('b:c', 1);
    for (const keyv of all) {
      expect(await keyv.get('b:c')).toBe(1);
      await keyv.clear();
    }
    expect(await kv.count({ prefix })).toBe(0);
  });

  test('a store can change its namespace, and refuses a second Keyv', () => {
    const keyv = newKeyv();
    keyv.namespace = 'a';
    expect(keyv.store.namespace).toBe('a');
    expect(() => new Keyv(keyv.store, { namespace: 'b' })).toThrow('each Keyv');
    expect(keyv.store.namespace).toBe('a');
  });

  test('an expired item is absent before the node removes it', async () => {
    const keyv = newKeyv();
    await keyv.set('a', 1, 100_000);
    expect(await keyv.has('a')).toBe(true);
    vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 101_000);
    expect(await keyv.has('a')).toBe(false);
  });

  test('bases, depths and metadata', async () => {
    const driver = kvorumDriver({ kv, prefix });
    const storage = createStorage().mount('m', driver);
    const keys = ['m:a', 'm:a:b', 'm:ab:c', ...names(1100).map((name) => `m:a:b:${name}`)];
    await storage.setItems(keys.map((key) => ({ key, value: 1 })));
    await storage.setMeta('m:a', { owner: 'ada' });
    expect(await storage.getMeta('m:a')).toMatchObject({ owner: 'ada' });
    expect(await storage.getKeys('m:a')).toHaveLength(1101);
    expect(await storage.getKeys('m:a', { maxDepth: 2 })).toEqual(['m:a:b']);
    await driver.clear?.('a:', {});
    expect(await storage.getKeys()).toEqual(['m:a', 'm:ab:c']);
    await storage.clear('m');
    await storage.dispose();
    expect(await kv.count({ prefix })).toBe(0);
  });

  test('a watch sees other writers, and outlives a clear and a failed listener', async () => {
    const logged = vi.spyOn(console, 'error').mockReturnValue();
    const [watcher, writer] = [newStorage(), newStorage()];
    const seen: string[] = [];
    await watcher.watch((event, key) => {
      if (seen.push(`${event} ${key}`) === 1) throw new Error('a bug');
    });
    await writer.setItem('a:b', large);
    await writer.removeItem('a:b');
    await writer.clear();
    await writer.setItem('c', 1, { ttl: 0.05 });
    await expect.poll(() => seen).toEqual(['update a:b', 'remove a:b', 'update c', 'remove c']);
    await watcher.dispose();
    await writer.setItem('d', 1);
    await writer.getItem('d');
    expect([seen.length, logged.mock.calls.length]).toEqual([4, 1]);
  });

  test("the data of unstorage's deno-kv driver is shared", async () => {
    const theirs = createStorage({
      driver: denoKvDriver({ base: 'app:x', openKv: () => kv as never }),
    });
    const ours = newStorage({ prefix: ['app', 'x'] });
    for (const [from, to] of [
      [theirs, ours],
      [ours, theirs],
    ] as const) {
      await from.setItem('a:b', { n: 1 });
      await from.setItemRaw('c', Uint8Array.of(1));
      expect([await to.getItem('a:b'), await to.getItemRaw('c')]).toEqual([
        { n: 1 },
        Uint8Array.of(1),
      ]);
      await to.clear();
    }
  });

  test('a refusal is an error, not a miss', async () => {
    const storage = newStorage({ prefix: ['other'] });
    const denied = { code: 'PERMISSION_DENIED' };
    await expect(storage.getItem('a')).rejects.toMatchObject(denied);
    await expect(storage.setItem('a', large)).rejects.toMatchObject(denied);
    await expect(storage.watch(() => undefined)).rejects.toMatchObject(denied);
  });

  test('a function opens the database once, and again after a failure', async () => {
    const opener = vi
      .fn<() => Promise<Kv>>()
      .mockRejectedValueOnce(new Error('down'))
      .mockResolvedValue(kv);
    const storage = newStorage({ kv: opener });
    await expect(storage.getItem('a')).rejects.toThrow('down');
    await Promise.all([storage.getItem('a'), storage.getItem('b')]);
    expect(opener).toHaveBeenCalledTimes(2);
  });

  test('wrong options are refused', async () => {
    for (const wrong of [undefined, 'https://kv.example', {}])
      expect(() => newStorage({ kv: wrong })).toThrow('the option kv');
    for (const wrong of [
      { prefix: [] },
      { prefix: 'app' },
      { prefix: [undefined] },
      { base: 'app' },
    ])
      expect(() => newStorage(wrong)).toThrow('the option prefix');
    expect(() => new KeyvKvorum({ kv, ttl: 1 } as never)).toThrow('new Keyv()');
    await expect(newStorage().setItemRaw('a', { blob: 2, bytes: 1 })).rejects.toThrow('as JSON');
  });
});
