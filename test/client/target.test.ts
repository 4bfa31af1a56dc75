import { describe, expect, test } from 'vitest';
import { resolveTarget } from '../../client/target.ts';
import { identity } from '../support/tls/identities.ts';

describe('a string', () => {
  test.each([
    './data',
    '../data',
    '.',
    '..',
    '/var/lib/x',
    '.\\data',
    '\\\\server\\share',
    'C:\\x',
    'c:/x',
    './localhost:4513',
    ':memory:',
  ])('is a directory: %s', (path) => {
    expect(resolveTarget(path)).toEqual({ path });
  });

  test.each([
    ['localhost:4513', 'localhost:4513'],
    ['http://127.0.0.1:4513/', '127.0.0.1:4513'],
    ['https://node1:4513', 'https://node1:4513'],
    ['[::1]:4513', '[::1]:4513'],
    ['c:4513', 'c:4513'],
    ['https://node1', 'https://node1/'],
    ['http://node1:4512/shop', 'http://node1:4512/shop'],
  ])('is an address: %s', (text, endpoint) => {
    expect(resolveTarget(text)).toHaveProperty('endpoints', [endpoint]);
  });

  test.each(['data', 'data/kv', '.data', ':memory', 'kv.sqlite3', '', 'ftp://node1'])(
    'is neither, and the error shows both forms: "%s"',
    (text) => {
      const both = /not the address of a node.*like 127\.0\.0\.1:4513.*a directory like \.\/data/;
      expect(() => resolveTarget(text)).toThrow(both);
    },
  );
});

test('tls.ca must be a certificate', () => {
  const endpoints = ['https://node1:4513'];
  const tls = { ca: identity.cert };
  expect(resolveTarget({ endpoints, tls })).toMatchObject({ endpoints, tls });
  const wrong = { endpoints, tls: { ca: 'ca.pem' } };
  expect(() => resolveTarget(wrong)).toThrow('tls.ca holds no certificate in PEM');
});

describe('a token and a database', () => {
  const endpoints = ['node1:4513'];

  test('are trimmed of surrounding whitespace', () => {
    const options = { endpoints, token: ' secret-token\r\n', database: 'shop\n' };
    const claims = { token: 'secret-token', database: 'shop' };
    expect(resolveTarget(options)).toEqual({ endpoints, ...claims });
    expect(resolveTarget({ endpoints, token: '\n', database: '' })).toEqual({ endpoints });
  });

  test.each(['secret\ntoken', 'secret token', 'sécret-token'])(
    'that are invalid in an HTTP header are rejected without being echoed: %j',
    (text) => {
      for (const name of ['token', 'database']) {
        expect(() => resolveTarget({ endpoints, [name]: text })).toThrow(
          new TypeError(`${name} must be ASCII characters without spaces`),
        );
      }
      const wrong = { endpoints, token: 5 };
      expect(() => resolveTarget(wrong)).toThrow('token must be');
    },
  );
});

test.each([undefined, null, 5, {}, { endpoint: 'node1:4513' }, { endpoints: 4513 }])(
  'an invalid target is rejected with examples: %j',
  (target) => {
    const opening = (): unknown => resolveTarget(target);
    expect(opening).toThrow(TypeError);
    expect(opening).toThrow(/openKv needs .*'127\.0\.0\.1:4513'.*'\.\/data'.*endpoints: \[/);
  },
);

test('an options object decides between directory and address', () => {
  expect(resolveTarget({ path: 'data' })).toEqual({ path: 'data' });
  expect(() => resolveTarget({ path: '' })).toThrow('not a directory: ""');
  expect(() => resolveTarget({ endpoints: ['./data'] })).toThrow('not the address of a node');
});
