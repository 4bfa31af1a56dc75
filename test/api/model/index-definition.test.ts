import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  encodeKey,
  formatField,
  isSameIndex,
  parseField,
  validateIndex,
} from '../../../api/model/index.ts';
import type { IndexDefinition } from '../../../api/model/index.ts';

const valid = { name: 'by_email', prefix: encodeKey(['users']), fields: ['email'], unique: true };

test.each([
  ['.', { names: [] }],
  ['address.city', { names: ['address', 'city'] }],
  ['[]', { names: [], elementNames: [] }],
  ['[].id', { names: [], elementNames: ['id'] }],
  ['cart.items[].sku', { names: ['cart', 'items'], elementNames: ['sku'] }],
  [String.raw`a\.b\[]\\.é f`, { names: ['a.b[]\\', 'é f'] }],
])('parses %s', (field, path) => {
  expect(parseField(field)).toEqual(path);
});

test.each([
  '',
  '..',
  '.a',
  'a.',
  'a..b',
  'a[',
  'a[0]',
  'a[]b',
  'a.[]',
  'a[][]',
  'a[].b[]',
  'a\\',
  '\\a',
])('"%s" is not a path', (field) => {
  expect(validateIndex({ ...valid, fields: [field] })).toContain('is not a path');
});

test('any path reads back', async () => {
  const names = fc.array(
    fc.string({ unit: fc.constantFrom(...'a . [ ] \\ $ &'.split(' ')), minLength: 1 }),
  );
  const paths = fc.record({ names, elementNames: names }, { requiredKeys: ['names'] });
  for (const path of await fc.sample(paths, { seed: 1, numRuns: 200 }))
    expect(parseField(formatField(path))).toEqual(path);
});

test.each<[string, Partial<IndexDefinition>]>([
  ['1 to 64', { name: '' }],
  ['1 to 64', { name: 'a/b' }],
  ['1 to 64', { name: 'a'.repeat(65) }],
  ['its own keys', { name: 'users' }],
  ['at least one key part', { prefix: new Uint8Array() }],
  ['malformed', { prefix: Uint8Array.of(2, 97) }],
  ['shorter than', { prefix: encodeKey(['a'.repeat(2046)]) }],
  ['1 to 8 fields', { fields: [] }],
  ['1 to 8 fields', { fields: 'abcdefghi'.split('') }],
  ['256 characters', { fields: ['a'.repeat(257)] }],
  ['8 levels', { fields: ['a.b.c.d[].e.f.g.h.i'] }],
  ['control characters', { fields: ['a\n'] }],
  ['lone surrogates', { fields: ['\uD800'] }],
  ['twice', { fields: ['a', 'a'] }],
  ['only one field', { fields: ['a[]', 'b[]'] }],
])('refuses a definition with "%s"', (message, change) => {
  expect(validateIndex({ ...valid, ...change })).toContain(message);
});

test.each([
  { name: 'user' },
  { prefix: encodeKey(['by_email\0']) },
  { fields: ['email', '😀[]'] },
  { unique: false },
])('a change makes another valid index: %#', (change) => {
  const changed = { ...valid, ...change };
  expect(validateIndex(changed)).toBeUndefined();
  expect(isSameIndex(changed, valid)).toBe(false);
  expect(isSameIndex(changed, structuredClone(changed))).toBe(true);
});
