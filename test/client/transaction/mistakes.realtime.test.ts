/** Mistakes in a callback, on an embedded node. */
import { AsyncResource } from 'node:async_hooks';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';

const timeoutMs = 60_000;
const client = await openKv(':memory:', { timeoutMs });
const another = await openKv(':memory:', { timeoutMs });
// Like a browser, this client has no AsyncLocalStorage.
const { callerContext } = nativeRuntime;
Object.assign(nativeRuntime, { callerContext: undefined });
const blind = await openKv(':memory:', { timeoutMs });
Object.assign(nativeRuntime, { callerContext });
const clients = [client, another, blind];

const key = ['balances', 'ada'];
const outside = AsyncResource.bind((call) => call());
const balanceIn = async (kv) => (await kv.get(key)).value.credit;
const charge = (kv) =>
  kv.transaction(async (tx) => void tx.set(key, { credit: (await tx.get(key)).value.credit - 1 }));
const checkOut = (kv, read, pay) =>
  kv.transaction(async (tx) => {
    await read(tx);
    await pay(kv);
    tx.set(['order'], 'tea');
  });
const getBalance = (tx) => tx.get(key);

const deposit = (tx) => void tx.set(key, { credit: (tx.get(key).value?.credit ?? 0) + 10 });

const take = async (tx) => (await tx.increment(['stock'], -1)).value;

beforeEach(async () => {
  for (const kv of clients) await kv.atomic().delete(['order']).set(key, { credit: 100 }).commit();
});
afterAll(() => Promise.all(clients.map((kv) => kv[Symbol.asyncDispose]())));

describe('a client that can tell who calls', () => {
  test.each([
    ['kv.transaction', charge],
    ['kv.count', (kv) => kv.count({ prefix: ['seats'] })],
    ['kv.list', (kv) => kv.list({ prefix: ['seats'] })],
    ['kv.set', (kv) => kv.set(key, { credit: 0 })],
    ['atomic.commit', (kv) => kv.atomic().delete(key).commit()],
    ['kv.get', (kv) => kv.get(key).catch(() => 'caught')],
  ])('refuses %s in a callback, and writes nothing', async (method, call) => {
    await expect(checkOut(client, getBalance, call)).rejects.toThrow(`${method} is called in a`);
    expect([await balanceIn(client), (await client.get(['order'])).value]).toEqual([100, null]);
  });

  test('refuses a write beside a read that was not awaited, and the result of a write', async () => {
    await expect(client.transaction(deposit)).rejects.toThrow('is an await missing?');
    await expect(client.transaction(take)).rejects.toThrow('read the key with tx.get');
    expect(await balanceIn(client)).toBe(100);
  });

  test('allows other code meanwhile, another client, and a call after the callback', async () => {
    let release;
    let later: Promise<unknown> = Promise.resolve();
    await checkOut(client, getBalance, async () => {
      await Promise.all([outside(() => client.set(['other'], 1)), charge(another)]);
      later = new Promise((resolve) => (release = resolve)).then(() => charge(client));
    });
    release();
    await later;
    expect([await balanceIn(client), await balanceIn(another)]).toEqual([99, 99]);
  });
});

test('competing callbacks that write through kv change nothing', async () => {
  const buy = () => checkOut(client, getBalance, (kv) => kv.increment(['charges']));
  const results = await Promise.allSettled(Array.from({ length: 10 }, buy));
  expect(new Set(results.map(({ status }) => status))).toEqual(new Set(['rejected']));
  expect((await client.get(['charges'])).value).toBeNull();
});

describe('a client that cannot tell who calls', () => {
  test.each([
    ['a range', (tx) => tx.list({ prefix: ['balances'] }).next(), '{ prefix: ["balances"] }'],
    [
      'an index',
      (tx) => tx.count({ prefix: ['by_credit'], start: ['by_credit', 100] }),
      'by_credit',
    ],
  ])('names %s that its own write has changed', async (_, read, name) => {
    await blind.createIndex('by_credit', { on: ['balances'], fields: ['credit'] });
    let credit = 100;
    const flip = (kv) => kv.set(key, { credit: (credit = 100 - credit) });
    await expect(checkOut(blind, read, flip)).rejects.toThrow(
      new RegExp(`changed .*${RegExp.escape(name)}`),
    );
  });

  test('stops after three attempts that lost to its own writes', async () => {
    await expect(checkOut(blind, getBalance, charge)).rejects.toThrow('all of them stay');
    expect(await balanceIn(blind)).toBe(97);
  });

  test('does not take rivals for such writes', async () => {
    const loop = async () => {
      for (let count = 0; count < 10; count += 1) await charge(blind);
    };
    await Promise.all(Array.from({ length: 8 }, loop));
    expect(await balanceIn(blind)).toBe(20);
  });
});
