/** Mistakes in a callback, on an embedded node. */
import { AsyncResource } from 'node:async_hooks';
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';

const timeoutMs = 60_000;
const strict = await openKv(':memory:', { strict: true, timeoutMs });
const lenient = await openKv(':memory:', { timeoutMs });
// Like a browser, this client has no AsyncLocalStorage.
const { callerContext } = nativeRuntime;
Object.assign(nativeRuntime, { callerContext: undefined });
const blind = await openKv(':memory:', { timeoutMs });
Object.assign(nativeRuntime, { callerContext });
const clients = [strict, lenient, blind];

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

let warn;
beforeEach(async () => {
  warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  for (const kv of clients) await kv.atomic().delete(['order']).set(key, { credit: 100 }).commit();
});
afterEach(() => warn.mockRestore());
afterAll(() => Promise.all(clients.map((kv) => kv[Symbol.asyncDispose]())));

describe('a strict client', () => {
  test.each([
    ['kv.transaction', charge],
    ['kv.count', (kv) => kv.count({ prefix: ['seats'] })],
    ['kv.list', (kv) => kv.list({ prefix: ['seats'] })],
    ['kv.set', (kv) => kv.set(key, { credit: 0 })],
    ['atomic.commit', (kv) => kv.atomic().delete(key).commit()],
    ['kv.get', (kv) => kv.get(key).catch(() => 'caught')],
  ])('refuses %s in a callback, and writes nothing', async (method, call) => {
    await expect(checkOut(strict, getBalance, call)).rejects.toThrow(`${method} is called in a`);
    expect([await balanceIn(strict), (await strict.get(['order'])).value]).toEqual([100, null]);
  });

  test('refuses a write beside a read that was not awaited, and the result of a write', async () => {
    await expect(strict.transaction(deposit)).rejects.toThrow('is an await missing?');
    await expect(strict.transaction(take)).rejects.toThrow('read the key with tx.get');
    expect(await balanceIn(strict)).toBe(100);
  });

  test('allows other code meanwhile, another client, and a call after the callback', async () => {
    let release;
    let later: Promise<unknown> = Promise.resolve();
    await checkOut(strict, getBalance, async () => {
      await Promise.all([outside(() => strict.set(['other'], 1)), charge(lenient)]);
      later = new Promise((resolve) => (release = resolve)).then(() => charge(strict));
    });
    release();
    await later;
    expect([await balanceIn(strict), await balanceIn(lenient)]).toEqual([99, 99]);
  });
});

describe('any other client', () => {
  test.each([
    ['a key', getBalance, '["balances", "ada"]'],
    ['a range', (tx) => tx.list({ prefix: ['balances'] }).next(), '{ prefix: ["balances"] }'],
    ['an index', (tx) => tx.get(['by_credit', 100]), '["by_credit", 100]'],
  ])('never repeats a callback that has changed %s of its own reads', async (_, read, name) => {
    await lenient.createIndex('by_credit', { on: ['balances'], fields: ['credit'], unique: true });
    const error = await checkOut(lenient, read, charge).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(TypeError);
    expect(error.message).toContain(`write through kv cannot be undone). It has read ${name}`);
    expect([await balanceIn(lenient), (await lenient.get(['order'])).value]).toEqual([99, null]);
  });

  test('warns of a harmless call, and retries after the conflict with another writer', async () => {
    let attempts = 0;
    await checkOut(lenient, getBalance, async (kv) => {
      await kv.increment(['attempts']);
      if (++attempts === 1) await outside(() => charge(kv));
    });
    expect([attempts, (await lenient.get(['order'])).value]).toEqual([2, 'tea']);
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('use tx.increment'));
  });

  test('does not call a failed transaction retryable if its callback has written', async () => {
    const run = lenient.transaction(async (tx) => {
      await lenient.set(['mail'], 'sent');
      tx.check({ key, versionstamp: null });
    });
    await expect(run).rejects.toMatchObject({
      retryable: false,
      message: expect.stringContaining('write through kv cannot be undone'),
    });
  });
});

describe('a client that cannot tell who calls', () => {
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
