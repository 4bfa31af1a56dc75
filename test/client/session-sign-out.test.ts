import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { SessionStore } from '../../client/adapters/express-session.ts';
import { openKv } from '../../client/index.ts';

const kv = await openKv(':memory:', { strict: true });
// Another client of the same database, whose calls do not wait for those of `kv`.
const other = await kv.asUser({
  subject: 'other',
  read: [['express-session']],
  write: [['express-session']],
});
const [store, otherStore] = [new SessionStore({ kv }), new SessionStore({ kv: other })];
afterEach(() => void vi.restoreAllMocks());
afterAll(async () => await kv[Symbol.asyncDispose]());

const texts = [
  ['small', 'a'],
  ['an entry of one-byte characters', 'a'.repeat(40_000)],
  ['a blob of two-byte characters', '€'.repeat(40_000)],
  ['a blob of several chunks', 'a'.repeat(1_000_000)],
];

/** Returns the session as a request has it, with a change. */
async function readAndChange(id: string, text: string) {
  await store.set(id, { cookie: {} });
  return Object.assign(await store.get(id), { id, text });
}

test.each(texts)('a session that is %s is saved', async (id, text) => {
  await store.set(id, await readAndChange(id, text));
  expect((await otherStore.get(id)).text === text).toBe(true);
});

test.each(texts)(
  'a sign-out just before the commit of a session that is %s lasts',
  async (id, text) => {
    const session = await readAndChange(id, text);
    const get = kv.get.bind(kv);
    // The sign-out follows any read by which the store checks the session.
    const spy = vi.spyOn(kv, 'get').mockImplementationOnce(async (...args) => {
      const entry = await get(...args);
      await otherStore.destroy(id);
      return entry;
    });
    await store.set(id, session);
    if (spy.mock.calls.length === 0) {
      await otherStore.destroy(id);
      await store.set(id, session);
    }
    expect(await otherStore.get(id)).toBeNull();
  },
);
