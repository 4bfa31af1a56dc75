/** A handle of `:memory:` with the rights of a user. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { BadResource, KvorumCallError, openKv } from '../../client/index.ts';
import { signToken } from '../../client/token.ts';
import { openKv as openWebKv } from '../../client/web.ts';
import { makeKey } from '../support/signing.ts';

const own = ['users', 'ada'];
const rights = { subject: 'ada', read: [own, ['products']], write: [own] };
const denied = { code: 'PERMISSION_DENIED' };

async function open() {
  const kv = await openKv(':memory:');
  onTestFinished(() => kv[Symbol.asyncDispose]());
  return kv;
}

test.each([
  ['options', () => ({ ...rights, expireIn: 60_000 })],
  [
    'a token',
    () => signToken(makeKey('any').privateKey, { ...rights, database: 'shop', expireIn: 60_000 }),
  ],
])('a user given by %s has exactly those rights, until they expire', async (_, user) => {
  const kv = await open();
  await kv.set(['products', 1], 'tea');
  const ada = await kv.asUser(await user());
  await ada.set([...own, 'cart'], [1]);
  await ada.setBlob([...own, 'photo'], new Uint8Array(200_000));
  expect([(await kv.get([...own, 'cart'])).value, (await ada.get(['products', 1])).value]).toEqual([
    [1],
    'tea',
  ]);
  for (const call of [
    () => ada.get(['users', 'bob']),
    () => ada.set(['products', 1], 'free'),
    () => ada.enqueue('message'),
    () => ada.createIndex('all', { on: own, fields: ['.'] }),
    () =>
      ada
        .watch([['users']])
        .getReader()
        .read(),
  ])
    await expect(call()).rejects.toMatchObject(denied);
  await expect(ada.asUser(rights)).rejects.toThrow(TypeError);
  await kv.advanceTime(62_000);
  await expect(ada.get(own)).rejects.toThrow('the token has expired');
});

test('a handle closes alone, or with its database', async () => {
  const kv = await open();
  const [first, second] = [await kv.asUser(rights), await kv.asUser(rights)];
  first.close();
  const watch = second.watch([own]).getReader();
  await watch.read();
  kv.close();
  expect((await watch.read()).done).toBe(true);
  await expect(second.get(own)).rejects.toThrow(BadResource);
});

test.each([
  [undefined, '"subject"'],
  [{ subject: 'ada', read: own }, 'must be an array of keys'],
  [{ subject: 'ada', reads: [own] }, 'reads'],
  ['', 'not a JWT'],
  ['a stored token', 'not a JWT'],
])('%j is refused', async (user, problem) => {
  await expect((await open()).asUser(user)).rejects.toThrow(problem);
});

test('only `:memory:` acts as a user', async () => {
  const kv = await openWebKv({ endpoints: 'http://127.0.0.1:1', token: 't' });
  await expect(kv.asUser(rights)).rejects.toThrow("needs a database from openKv(':memory:')");
});

test('an error matches the class of another copy of the client, and no other class', async () => {
  const error = await (
    await (await open()).asUser(rights)
  )
    .get(['other'])
    .catch((thrown) => thrown);
  vi.resetModules();
  const copy = await import('../../client/web.ts');
  class Narrower extends copy.KvorumCallError {}
  expect(copy.KvorumCallError).not.toBe(KvorumCallError);
  expect(
    [copy.KvorumCallError, copy.OutcomeUnknownError, Narrower].map((type) => error instanceof type),
  ).toEqual([true, false, false]);
});

test('a denied call fails no other call of its tick', async () => {
  const ada = await (await open()).asUser(rights);
  const keys = [
    [...own, 1],
    ['users', 'bob'],
    [...own, 1],
    ['users', 'bob'],
    [...own, 2],
  ];
  const ends = async (call) =>
    (await Promise.allSettled(keys.map(call))).map(({ reason }) => reason?.code ?? 'ok');
  const expected = ['ok', denied.code, 'ok', denied.code, 'ok'];
  expect(await ends((key, at) => ada.set(key, at))).toEqual(expected);
  expect((await ada.get([...own, 1])).value).toBe(2);
  expect(await ends((key) => ada.get(key))).toEqual(expected);
  expect(
    await ends((key, at) =>
      ada
        .atomic()
        .set([...own, 'last'], at)
        .set(key, at)
        .commit(),
    ),
  ).toEqual(expected);
  expect((await ada.get([...own, 'last'])).value).toBe(4);
  expect(await ends((key) => ada.delete(key))).toEqual(expected);
});
