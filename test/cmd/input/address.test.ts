import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatAddress, isWildcardHost, parseAddress } from '../../../cmd/input/address.ts';

test.each([
  [' h:80 ', { host: 'h', port: 80 }],
  ['node-1.example', { host: 'node-1.example', port: 9 }],
  [':1', { host: 'any', port: 1 }],
  ['[::1]:65535', { host: '::1', port: 65_535 }],
  ['[::1]', { host: '::1', port: 9 }],
  ['::1', { host: '::1', port: 9 }],
  ['http://h:1/', { host: 'h', port: 1 }],
])('the address %j is %j', (text, value) => {
  expect(parseAddress(text, { host: 'any', port: 9 })).toEqual({ value });
});

test.each([
  ['', 'is not HOST:PORT'],
  ['h:', 'is not'],
  ['h:1x', 'is not'],
  ['a b:1', 'is not'],
  ['h:-1', 'is not'],
  ['10.0.0.1.4513', 'is not'],
  ['h:0', 'from 1 to 65535'],
  ['h:65536', 'from 1 to 65535'],
  ['4513', 'write 127.0.0.1:4513'],
  ['::1:4513', 'in brackets'],
])('the address %j is refused: %s', (text, cause) => {
  expect(parseAddress(text, { host: 'any', port: 9 })).toHaveProperty(
    'problem',
    expect.stringContaining(cause),
  );
});

test.each(['host', ':1', '[::1]'])('without defaults, %j is incomplete', (text) => {
  expect(parseAddress(text)).toHaveProperty('problem');
});

test('an address round-trips', async () => {
  await fc.assert(
    fc.property(
      fc.oneof(fc.ipV4(), fc.ipV6(), fc.domain()),
      fc.integer({ min: 1, max: 65_535 }),
      (host, port) => {
        expect(parseAddress(formatAddress({ host, port }))).toEqual({ value: { host, port } });
      },
    ),
    { seed: 1 },
  );
});

test('wildcard hosts are recognized', () => {
  expect(['0.0.0.0', '::', '127.0.0.1', 'h'].filter(isWildcardHost)).toEqual(['0.0.0.0', '::']);
});
