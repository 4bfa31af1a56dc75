import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { openKv } from '../../../client/index.ts';

const kv = await openKv(':memory:');
const warnings: string[] = [];
beforeEach(() => {
  warnings.length = 0;
  vi.spyOn(console, 'warn').mockImplementation((text) => warnings.push(text));
});
afterAll(async () => {
  vi.restoreAllMocks();
  await kv[Symbol.asyncDispose]();
});

/** Calls a method as JavaScript may. */
async function call(target: object, method: string, ...args: unknown[]) {
  const result: unknown = Reflect.apply(Reflect.get(target, method), target, args);
  return result instanceof Promise ? await result : undefined;
}

const handler = () => undefined;
const all = { prefix: ['kept'] };
const targets = { kv, atomic: kv.atomic(), unnamed: kv.queue(), mail: kv.queue('mail') };

test.each<[keyof typeof targets, string, unknown[]]>([
  ['kv', 'queue', [{ name: 'mail' }]],
  ['kv', 'queue', [{ id: 'mail' }]],
  ['kv', 'queue', [undefined, { topic: 'mail' }]],
  ['kv', 'queue', [Promise.resolve('mail')]],
  ['kv', 'listenQueue', [handler, 'mail']],
  ['kv', 'listenQueue', [handler, { queue: 'mail' }]],
  ['kv', 'listenQueue', [handler, { topic: 7 }]],
  ['kv', 'listenQueue', ['mail', handler]],
  ['unnamed', 'purge', [{ topic: 'mail' }]],
  ['unnamed', 'purge', ['mail']],
  ['unnamed', 'receive', [{ topic: 'mail' }]],
  ['unnamed', 'receiveMany', [{ topci: 'mail' }]],
  ['unnamed', 'purgeDeadLetters', [[1], { topic: 'mail' }]],
  ['mail', 'purge', [[]]],
  ['mail', 'purge', [new Set(['id'])]],
  ['mail', 'purge', [{ olderThan: 5 }]],
  ['mail', 'purge', [{}, handler]],
  ['mail', 'purgeDeadLetters', [undefined, { limit: 1 }]],
  ['kv', 'deleteRange', [{ prefix: '' }]],
  ['kv', 'deleteRange', [{ ...all, ende: ['kept', 0] }]],
  ['kv', 'deleteRange', [all, { limit: 1 }]],
  ['atomic', 'deleteRange', [all, { dryRun: true }]],
  ['kv', 'deleteBlob', [['kept', 1], { dryRun: true }]],
  ['kv', 'increment', [['kept', 1], 1, { database: 'shop' }]],
])('%s.%s refuses %j', async (target, method, args) => {
  await kv.atomic().set(['kept', 1], 1).enqueue(1).enqueue(1, { topic: 'mail' }).commit();
  await expect(call(targets[target], method, ...args)).rejects.toThrow(TypeError);
  const { value } = await kv.get(['kept', 1]);
  expect([value, await targets.unnamed.purge(), await targets.mail.purge()]).toEqual([1, 1, 1]);
});

test('the option strict selects nothing', async () => {
  await using other = await openKv(':memory:', { strict: false });
  await expect(call(other, 'set', ['a'], 1, { ttl: 60 })).rejects.toThrow('expireIn');
});

test.each<[string, unknown[], string]>([
  ['increment', [['n'], 1, { expireAt: 5 }], '"expireAt" is unknown; did you mean expireIn?'],
  ['increment', [['n'], 1, { floor: 0 }], 'the options are expireIn, min, max, timeoutMs, signal'],
  ['increment', [['n'], 1, 60_000], 'argument 3 is not an object of options'],
  ['createIndex', ['i', { on: ['u'], fields: ['e'], wait: false, uniqe: true }], 'mean unique?'],
  ['listKeys', [all, { reverse: 'true' }], 'the type string instead of boolean'],
  ['queue', ['mail', { concurrency: 1 }], 'argument 2 is unused'],
])('%s refuses %j, and says why', async (method, args, text) => {
  await expect(call(kv, method, ...args)).rejects.toThrow(text);
});

test("Deno's methods ignore an unknown option in silence", async () => {
  await call(kv, 'set', ['a'], 1, { overwrite: true, exact: true, database: 'library' });
  await call(kv, 'set', ['a'], 1, { ttl: 60, expireIn: 60_000 });
  await call(kv, 'set', ['a'], 1, { ttl: 0, expires: false });
  await kv.list({ ...all, depth: 1 } as never, { start: 'a' } as never).next();
  await call(kv, 'listenQueue', handler, { signal: AbortSignal.abort(), retry: true });
  expect(warnings).toEqual([]);
});

const writes = {
  'kv.set': (db, options) => db.set(['lasting'], 1, options),
  'kv.increment': (db, options) => db.increment(['lasting'], 1, options),
  'kv.setBlob': (db, options) => db.setBlob(['lasting', 'blob'], Uint8Array.of(1), options),
  'atomic.set': async (db, options) => await db.atomic().set(['lasting'], 1, options).commit(),
  'atomic.mutate': async (db, options) =>
    await db
      .atomic()
      .mutate({ type: 'set', key: ['lasting'], value: 1, ...options })
      .commit(),
  'tx.set': (db, options) => db.transaction((tx) => tx.set(['lasting'], 1, options)),
};

test.each(Object.entries(writes))(
  '%s refuses an expiry under another name',
  async (method, write) => {
    const names =
      'ttl TTL ttlMs cacheTtl expiresIn expire_in expirationTtl expiresAt ex PX exat maxAge';
    for (const name of names.split(' ')) {
      const text = `${method}: the option "${name}" is unknown; did you mean expireIn? It counts milliseconds`;
      await expect(write(kv, { [name]: 60 })).rejects.toThrow(new TypeError(text));
    }
    expect(await kv.count({ start: ['lasting'], end: ['lasting', true] })).toBe(0);
  },
);

test('a number in place of the options of set is taken for an expiry', async () => {
  await expect(call(kv, 'set', ['a'], 1, 60_000)).rejects.toThrow('expireIn');
});

test('valid options cause no warning', async () => {
  const options = { expireIn: 60_000, timeoutMs: 5000, signal: new AbortController().signal };
  await kv.increment(['n'], 1, options);
  await kv.setBlob(['b'], new Blob(['text']), options);
  await kv.count(all, new AbortController());
  expect(warnings).toEqual([]);
});

test('every method that Deno lacks refuses a surplus argument', async () => {
  const own = await openKv(':memory:');
  await own.atomic().enqueue(1).enqueue(2).commit();
  const queue = own.queue();
  const messages = [...(await queue.receiveMany()), await queue.receive()];
  const methods = [...messages, queue, own.atomic(), own].flatMap((target) => {
    const names: string[] = [];
    for (let at: object = target; at !== Object.prototype; at = Object.getPrototypeOf(at))
      names.push(...Object.getOwnPropertyNames(at));
    return names
      .filter((name) => name !== 'constructor' && typeof Reflect.get(target, name) === 'function')
      .map((name) => ({ target, name }));
  });
  const silent = [];
  for (const { target, name } of methods) {
    warnings.length = 0;
    const args: unknown[] =
      name === 'listenQueue' ? [handler, { signal: AbortSignal.abort() }] : [];
    args[8] = 1;
    await call(target, name, ...args).catch((error) => warnings.push(String(error)));
    if (!warnings.join().includes('argument 9')) silent.push(name);
  }
  await own[Symbol.asyncDispose]();
  const fromDeno =
    'atomic check close commit commitVersionstamp delete enqueue get getMany list listenQueue max min mutate set sum then watch';
  expect([...new Set(silent)].toSorted().join(' ')).toBe(fromDeno);
});
