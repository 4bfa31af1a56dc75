import { expect, test, vi } from 'vitest';
import { IndexedUsers, key, setUser } from './indexed-users.ts';

test('lists with and without expiries are cached apart, until an entry expires', async () => {
  const users = await IndexedUsers.open();
  users.now = 1_800_000_000_000;
  users.commit(setUser(1, {}), setUser(2, {}, 100));
  const expiries = async (options) =>
    (await users.list({ prefix: key('users'), ...options })).map(({ expireAtMs }) => expireAtMs);
  const views = vi.spyOn(users.machine, 'openView');
  for (let round = 0; round < 2; round++) {
    expect(await expiries({ withExpiry: true })).toEqual([null, users.now + 100]);
    expect(await expiries({})).toEqual([undefined, undefined]);
  }
  expect(views).toHaveBeenCalledTimes(2);
  expect(await expiries({ withExpiry: true, keysOnly: true })).toEqual([null, users.now + 100]);
  users.pass(100);
  expect(await expiries({ withExpiry: true })).toEqual([null]);
});
