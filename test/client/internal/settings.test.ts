import { expect, test } from 'vitest';
import { accessShape, readSettings } from '../../../client/internal/settings.ts';
import { resolveTarget } from '../../../client/target.ts';
import { identity } from '../../support/tls/identities.ts';

const tls = { ca: identity.cert };

test.each<[unknown[], object]>([
  [['a:1, b:2,'], { endpoints: ['a:1', 'b:2'] }],
  [[{ endpoints: ['a:1,b:2'] }], { endpoints: ['a:1', 'b:2'] }],
  [
    [{ endpoints: 'http://a/shop,http://b/shop' }],
    { endpoints: ['http://a/shop', 'http://b/shop'] },
  ],
  [['http://a/x,y/shop'], { endpoints: ['http://a/x,y/shop'] }],
  [[new URL('http://a/shop')], { endpoints: ['http://a/shop'] }],
  [['./a,b', { timeoutMs: 5 }], { path: './a,b', timeoutMs: 5 }],
  [['a:1', 0, ['a:1']], { endpoints: ['a:1'] }],
  [['./a', 0, ['./a']], { path: './a' }],
  [[{ path: './http://a' }], { path: './http://a' }],
  [['a:1', { accessToken: 't' }], { token: 't' }],
  [
    [{ endpoints: 'a:1', accessToken: 't' }, { database: 'shop' }],
    { token: 't', database: 'shop' },
  ],
  [['https://a:1,a:1', { tls }], { endpoints: ['https://a:1', 'a:1'], tls }],
  [['a:1', { tls: { ca: undefined }, strict: true }], { endpoints: ['a:1'] }],
])('arguments are used: %#', (args, expected) => {
  expect(resolveTarget(...args)).toMatchObject(expected);
});

test.each<[unknown[], string]>([
  [['a:1', { tls }], 'no endpoint uses TLS'],
  [['http://a/shop', { tls: true }], 'instead of object'],
  [['a:1', tls], '"ca" is unknown'],
  [['http://a/?ssl=true'], 'clear text'],
  [['a:1', 'hunter2'], 'not an object of options'],
  [['a:1', { tokne: 'hunter2' }], 'did you mean token?'],
  [['a:1', { authToken: 'hunter2' }], 'is unknown'],
  [['a:1', { token: 't', accessToken: 'hunter2' }], 'differ'],
  [[{ endpoints: 'a:1', token: 't' }, { token: 'hunter2' }], 'twice'],
  [['http://ada:hunter2@a/'], 'another database'],
  [['http://a/?database=shop'], 'another database'],
  [['a:1', { db: 'shop' }], 'is unknown'],
  [['a:1', { implementation: 'in-memory' }], 'is unknown'],
  [[{ path: './a', endpoints: ['a:1'] }], 'is unknown'],
  [['./a', { database: 'shop' }], 'is unknown'],
  [['a:1', { env: { DENO_KV_ACCESS_TOKEN: 'hunter2' } }], 'either endpoints or env'],
  [[{ env: { DENO_KV_ACCESS_TOKEN: 'hunter2' } }], 'no KVORUM_ENDPOINT'],
  [['a:1', { timeout: 5 }], 'did you mean timeoutMs?'],
  [['a:1', { env: 'production' }], 'instead of object'],
  [['https://a:1', { tls: { servername: 'b' } }], 'is unknown'],
  [['./a', { token: 'hunter2' }], 'is unknown'],
  [[{ path: 'http://ada:hunter2@a/shop' }], 'begin a directory with ./'],
  [[{ path: '127.0.0.1:4513' }], 'begin a directory with ./'],
])('arguments are refused, and no secret is quoted: %#', (args, text) => {
  expect(() => resolveTarget(...args)).toThrow(text);
  expect(() => resolveTarget(...args)).not.toThrow('hunter2');
});

const read = (env: object, more?: object) =>
  readSettings([{ env }, more], { shape: accessShape, readFile: (path) => `in-${path}` });

test('a token file with two tokens gives the first', () => {
  const env = { KVORUM_ENDPOINT: 'a:1', KVORUM_TOKEN_FILE: 'new\nold\n' };
  expect(read(env).token).toBe('in-new');
});

test('a token of the environment goes with its own address', () => {
  const up = { DENO_KV_DEFAULT_PATH: 'http://up/shop', DENO_KV_ACCESS_TOKEN: 'up' };
  const init = {
    KVORUM_ENDPOINT: 'https://a:1,https://b:1',
    KVORUM_TOKEN_FILE: 'admin',
    KVORUM_TLS_CA: 'ca',
  };
  const nodes = ['https://a:1', 'https://b:1'];
  expect(read(up)).toEqual({ endpoints: ['http://up/shop'], token: 'up' });
  expect(read(init)).toEqual({ endpoints: nodes, token: 'in-admin', tls: { ca: 'in-ca' } });
  expect(read(init, { accessToken: 'own' }).token).toBe('own');
  expect(read({ ...init, ...up, DENO_KV_ACCESS_TOKEN: '' })).toEqual({
    endpoints: ['http://up/shop'],
    named: nodes,
  });
  expect(() => read({ ...init, KVORUM_ENDPOINT: 'a:1' })).toThrow('no endpoint uses TLS');
});
