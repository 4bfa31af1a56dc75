import { promisify } from 'node:util';
import express, { type Request } from 'express';
import session, { type CookieOptions, type SessionData } from 'express-session';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { SessionStore } from '../../../../client/adapters/express-session.ts';
import type { Kv } from '../../../../client/index.ts';
import { clients, hourMs, minuteMs, serve, shareNode, times, Visitor } from './support.ts';

const open = shareNode();
type Handler = (request: Request) => unknown;

const signIn =
  (user: string): Handler =>
  (request) =>
    Object.assign(request.session, { user });
const call =
  (method: 'destroy' | 'regenerate' | 'reload' | 'save'): Handler =>
  (request) =>
    promisify((done: (error: unknown) => void) => void request.session[method](done))();
const lasting = (ms: number): SessionData => ({
  // oxlint-disable-next-line typescript/no-deprecated -- a store gets and returns this field
  cookie: { originalMaxAge: hourMs, expires: new Date(Date.now() + ms) },
});

/** `visit` runs its handlers in one request of one visitor, and returns the session's user. */
async function start(kv: Kv, cookie: CookieOptions = { maxAge: hourMs }) {
  const store = new SessionStore({ kv });
  const requests: Handler[][] = [];
  const app = express().use(
    session({ store, cookie, secret: 'test', resave: false, saveUninitialized: false }),
  );
  // oxlint-disable-next-line no-async-endpoint-handlers -- Express 5 handles a rejection.
  app.get('/:number', async (request, response) => {
    for (const handle of requests[Number(request.params.number)] ?? []) await handle(request);
    response.send((request as Partial<Request>).session?.user ?? 'nobody');
  });
  const url = await serve(app);
  const visitor = new Visitor();
  const visit = async (...handlers: Handler[]) =>
    (await visitor.get(`${url}/${requests.push(handlers) - 1}`)).text;
  const hoursLeft = async () => {
    const { value } = await kv.list({ prefix: [] }, { withExpiry: true }).next();
    return Math.round((Number(value?.expireAt) - Date.now()) / hourMs);
  };
  return { store, visit, hoursLeft };
}

const sizes = [
  ['small', 'ada'],
  ['large', 'ж'.repeat(100_000)],
];

describe.each(clients)('with the %s client', (client) => {
  describe.each(sizes)('a %s session', (_, user) => {
    test('is saved, listed, regenerated and destroyed', async () => {
      const kv = await open(client);
      const { store, visit } = await start(kv);
      await visit(signIn(user));
      expect(await times(5, () => visit(call('reload')))).toEqual(Array(5).fill(user));
      expect(Object.values(await store.all())).toMatchObject([{ user }]);
      await visit(call('regenerate'), signIn('bob'));
      expect([await visit(), await store.length()]).toEqual(['bob', 1]);
      await visit(call('destroy'));
      expect([await visit(), await kv.count({ prefix: [] })]).toEqual(['nobody', 0]);
    });

    test('is not restored by a request that began before its end', async () => {
      const { visit } = await start(await open(client));
      for (const change of [{}, { cart: 1 }]) {
        await visit(signIn(user));
        expect(
          await visit(
            () => visit(call('destroy')),
            (request) => Object.assign(request.session, change),
          ),
        ).toBe(user);
        expect(await visit()).toBe('nobody');
      }
    });

    test('keeps its data and lifetime when an older request ends', async () => {
      const { visit, hoursLeft } = await start(await open(client));
      for (const [change, hours] of [
        [{ maxAge: 720 * hourMs }, 720],
        [{ expires: false }, 24],
      ] as const) {
        await visit(signIn('guest'));
        await visit(() =>
          visit(signIn(user), (request) => Object.assign(request.session.cookie, change)),
        );
        expect([await hoursLeft(), await visit()]).toEqual([hours, user]);
      }
    });
  });

  test('any id works, and clear deletes only its own sessions', async () => {
    const kv = open(client);
    const [store, other] = [new SessionStore({ kv }), new SessionStore({ kv, prefix: ['other'] })];
    const ids = ['', '__proto__', 'a/b', '\ud800', '\ufffd'];
    for (const id of ids) await store.set(id, lasting(hourMs));
    await other.set('a', lasting(hourMs));
    await store.set('past', lasting(-1));
    await store.touch('absent', lasting(hourMs));
    expect(await store.get('x'.repeat(5000))).toBeNull();
    expect(new Set(Object.keys(await store.all()))).toEqual(new Set(ids));
    await new Promise((done) => store.clear(done));
    expect([await store.length(), await other.length()]).toEqual([0, 1]);
  });
});

test.each(sizes)('a %s session lasts while it is used, and then expires', async (_, user) => {
  for (const [cookie, lifeMs] of [
    [{ maxAge: hourMs }, hourMs],
    [{}, 24 * hourMs],
  ] as const) {
    const kv = await open('memory');
    const { store, visit } = await start(kv, cookie);
    await visit(signIn(user));
    for (const handlers of [[], [], [call('save')]]) {
      await kv.advanceTime(lifeMs - 10 * minuteMs);
      expect(await visit(...handlers)).toBe(user);
    }
    await kv.advanceTime(lifeMs);
    expect([await visit(), await store.length(), await store.all()]).toEqual(['nobody', 0, {}]);
  }
});

test('a server whose clock is ahead ends no session', async () => {
  const { visit, hoursLeft } = await start(await open('main'));
  await visit(signIn('ada'));
  onTestFinished(() => void vi.useRealTimers());
  vi.setSystemTime(Date.now() + 5 * hourMs);
  await visit(call('save'));
  expect(await visit()).toBe('ada');
  vi.useRealTimers();
  expect(await hoursLeft()).toBe(1);
});

test('get reports the expiry that touch has set', async () => {
  const store = new SessionStore({ kv: await open('main') });
  await store.set('a', lasting(hourMs));
  await store.touch('a', lasting(5 * hourMs));
  // oxlint-disable-next-line typescript/no-deprecated -- a store gets and returns this field
  const expires = new Date((await store.get('a'))?.cookie.expires ?? 0);
  expect((expires.getTime() - Date.now()) / hourMs).toBeCloseTo(5, 0);
});

test('a failure reaches the callback or the promise, and is never unhandled', async () => {
  const error = new Error('cannot open');
  const store = new SessionStore({ kv: Promise.reject(error) });
  void store.destroy('a');
  expect(await new Promise((done) => store.get('a', done))).toBe(error);
  await expect(store.length()).rejects.toBe(error);
  const kv = await open('main');
  await kv.set(['express-session', 'a'], 1);
  await expect(new SessionStore({ kv }).get('a')).rejects.toThrow('not a session');
  expect(() => new SessionStore({ kv, ttlMs: NaN })).toThrow('ttlMs must be');
});
