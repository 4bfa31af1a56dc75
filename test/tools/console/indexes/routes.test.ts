import { expect, test } from 'vitest';
import { Store } from '../data/data-console.ts';
import { openTestConsole } from '../server/test-console.ts';

test('creates, lists, verifies and drops indexes, and names the duplicates of a failed build', async () => {
  const { backend, request } = await openTestConsole();
  await new Store(backend).fill('users', [{ email: 'a' }, { email: 'b' }, { email: 'a' }]);
  const send = async (method: string, path = '', body?: unknown): Promise<unknown> =>
    await (await request(method, `/api/indexes${path}`, body)).json();
  const index = { name: 'all', prefix: 'users/', fields: ['email'], unique: false };
  expect(await send('POST', '', { ...index, fields: ['a..b'] })).toMatchObject({
    error: { code: 'INVALID_REQUEST' },
  });
  expect(await send('POST', '', index)).toEqual({ created: true });
  await send('POST', '', { ...index, name: 'one', unique: true });
  await expect
    .poll(() => send('GET'), { timeout: 10_000 })
    .toMatchObject([
      { name: 'all', state: 'ready', prefix: [{ text: 'users' }] },
      {
        name: 'one',
        state: 'failed',
        failure: {
          keys: [
            [{}, { text: '0' }],
            [{}, { text: '2' }],
          ],
        },
      },
    ]);
  expect(await send('GET', '/verify?name=all')).toMatchObject({ checked: 3, problems: [] });
  await send('DELETE', '', { name: 'all' });
  expect(await send('GET', '/verify?name=all')).toMatchObject({
    error: { code: 'INDEX_NOT_FOUND' },
  });
});

test('an index with a selection is listed in a form that creates the same index', async () => {
  const { request } = await openTestConsole();
  const send = async (method: string, body?: unknown): Promise<unknown> =>
    await (await request(method, '/api/indexes', body)).json();
  const index = { name: 'open', prefix: 'tasks', fields: ['due'], unique: false, depth: 1 };
  expect(await send('POST', { ...index, where: 'due>1' })).toMatchObject({
    error: { code: 'INVALID_REQUEST' },
  });
  await send('POST', { ...index, where: 'status=open, at=null' });
  const where = '{"at":null,"status":"open"}';
  expect(await send('GET')).toMatchObject([{ depth: 1, where }]);
  expect(await send('POST', { ...index, where })).toEqual({ created: false });
});
