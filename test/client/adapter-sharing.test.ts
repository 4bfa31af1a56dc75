/** Two users of one adapter must not read, clear or overwrite each other's data by default. */
import session from 'express-session';
import { Keyv } from 'keyv';
import { afterAll, expect, test } from 'vitest';
import { SessionStore } from '../../client/adapters/express-session.ts';
import { KeyvKvorum } from '../../client/adapters/keyv.ts';
import { kvorumDriver } from '../../client/adapters/unstorage.ts';
import { openKv } from '../../client/index.ts';

const kv = await openKv(':memory:');
afterAll(async () => await kv[Symbol.asyncDispose]());

test('the driver of unstorage requires a prefix, and names the place of items without one', () => {
  for (const options of [{ kv }, { kv, prefix: undefined }])
    expect(() => kvorumDriver(options)).toThrow(/prefix is required.*\['unstorage'\]/);
});

test.each([{ namespace: 'cache' }, { namespace: 'auth' }, {}])(
  'a second Keyv with %o throws, and the first keeps its items',
  async (options) => {
    const store = new KeyvKvorum({ kv }).on('error', () => undefined);
    const auth = new Keyv({ store, namespace: 'auth' });
    await auth.set('ada', 1);
    expect(() => new Keyv({ store, ...options })).toThrow('give each Keyv a new KeyvKvorum');
    expect(await auth.get('ada')).toBe(1);
    auth.namespace = 'other';
    expect(await auth.get('ada')).toBeUndefined();
  },
);

/** `begin` reads a session as the middleware does. `save` ends its request, as `resave` does. */
async function signIn(id: string, maxAge?: number) {
  const store = new SessionStore({ kv });
  await store.set(id, { cookie: new session.Cookie(maxAge && { maxAge }), cart: [] });
  const begin = async () => store.createSession({ sessionID: id }, await store.get(id));
  const save = (data: session.Session) => store.set(id, data.touch());
  return { store, begin, save };
}

test.each([3_600_000, undefined])(
  'with the maxAge %s, the save of an unchanged session keeps the change of another request',
  async (maxAge) => {
    const { store, begin, save } = await signIn(`kept ${maxAge}`, maxAge);
    const [slow, quick] = [await begin(), await begin()];
    quick.cart.push('tea');
    await save(quick);
    // The clock may tick between the middleware's two readings.
    if (maxAge !== undefined) slow.cookie.originalMaxAge -= 1;
    await save(slow);
    expect(await store.get(slow.id)).toMatchObject({ cart: ['tea'] });
  },
);

test('the save of an unchanged session renews the session, but undoes no sign-out', async () => {
  const { store, begin, save } = await signIn('renewed', 3_600_000);
  const key = ['express-session', 'renewed'];
  await kv.setExpiry(key, { expireIn: 60_000 });
  const unchanged = await begin();
  await save(unchanged);
  expect((await kv.get(key, { withExpiry: true })).expireAt).toBeGreaterThan(
    Date.now() + 3_000_000,
  );
  await store.destroy('renewed');
  await save(unchanged);
  expect(await store.get('renewed')).toBeNull();
});

test('a change of the cookie alone is saved, and so is a change that is taken back', async () => {
  const { store, begin, save } = await signIn('changed', 3_600_000);
  for (const cookie of [{ originalMaxAge: 7_200_000 }, { sameSite: 'strict' }]) {
    const data = await begin();
    Object.assign(data.cookie, cookie);
    await store.set('changed', data);
    expect(await store.get('changed')).toMatchObject({ cookie });
  }
  const data = await begin();
  for (const cart of [['tea'], []]) {
    await save(Object.assign(data, { cart }));
    expect(await store.get('changed')).toMatchObject({ cart });
  }
});
