import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { keyToJson } from '../../../api/tagged-json/index.ts';
import { parseClaims } from '../../../service/access/token-claims.ts';
import { encodeToken } from '../../support/signing.ts';

const good = { aud: 'shop', sub: 'ada', exp: 2e9 };
/** The unit 'binary' takes seconds to set up. */
const texts = fc.string({
  unit: fc.constantFrom('a', '0', '"', '\\', '{', '\0', 'é', '\uFEFF', '😀'),
  minLength: 1,
});
const runs = { seed: 1, numRuns: 300 };
const parse = (claims: unknown, header: unknown = { alg: 'ES256' }) =>
  parseClaims(`${encodeToken(header, claims)}.AAAA`);
const problem = (text: string) => ({ problem: expect.stringContaining(text) as unknown });

test.each<[string, object]>([
  ['"exp" is required', { exp: undefined }],
  ['"exp" must be a number of seconds since 1970, not of milliseconds', { exp: 2e12 }],
  ['"exp" must be a number', { exp: '2000000000' }],
  ['"iat" must be a number of seconds since 1970, not of milliseconds', { iat: 2e12 }],
  ['"nbf" must be a number', { nbf: true }],
  ['"aud" must be', { aud: undefined }],
  ['"aud" must be', { aud: ['shop', 7] }],
  ['"aud" must be', { aud: [] }],
  ['"sub" must', { sub: 42 }],
  ['"sub" must', { sub: '' }],
  ['"sub" must', { sub: 'a'.repeat(257) }],
  ['"sub" must', { sub: '\uD800' }],
  ['"read" must be an array of keys, such as [["users","ada"]]', { read: ['users'] }],
  ['"read" must be an array of keys', { read: {} }],
  ['"write" must be an array of keys', { write: 'users' }],
  ['"write" has an invalid key part', { write: [['users', null]] }],
  ['cannot be represented exactly', { read: [['users', 2 ** 60]] }],
  ['"read" has an invalid key part', { read: [[{ $bigint: '9'.repeat(1000) }]] }],
  ['"read" may have 64 prefixes', { read: Array.from({ length: 65 }, () => ['a']) }],
  ['12288 are allowed', { note: 'a'.repeat(9300) }],
])('explains: %s', (text, claims) => {
  expect(parse({ ...good, ...claims })).toEqual(problem(text));
});

test('refuses other algorithms, extensions, ambiguous JSON and a second spelling of a signature', () => {
  for (const alg of ['none', 'HS256', 'es256', undefined, ['ES256']])
    expect(parse(good, { alg })).toEqual(problem('"alg" must be one of'));
  expect(parse(good, { alg: 'ES256', crit: ['b64'], b64: false })).toEqual(problem('"crit"'));
  for (const text of ['{"sub":"ada","sub":"bob"}', '[]', '['.repeat(3000)])
    expect(parse(text)).toEqual(problem('payload must be a JSON object'));
  expect(parseClaims(`${encodeToken({ alg: 'ES256' }, good)}.AB`)).toEqual(problem('altered'));
});

test('accepts what other libraries write', () => {
  expect(parse({ ...good, aud: ['shop'], exp: 2e9 + 0.5, read: null, iss: 'me' })).toMatchObject({
    audiences: ['shop'],
    expiresMs: 2e12 + 500,
    read: [],
    write: [],
  });
});

test('any keys and any subject arrive unchanged', async () => {
  const part = fc.oneof(
    texts,
    fc.double({ noNaN: true }),
    fc.bigInt(),
    fc.boolean(),
    fc.uint8Array(),
  );
  const keys = fc.array(fc.array(part, { maxLength: 3 }), { maxLength: 3 });
  await fc.assert(
    fc.property(texts, keys, keys, (sub, read, write) => {
      expect(
        parse({ ...good, sub, read: read.map(keyToJson), write: write.map(keyToJson) }),
      ).toMatchObject({ subject: sub, read: read.map(encodeKey), write: write.map(encodeKey) });
    }),
    runs,
  );
});

test('any JSON in a claim is accepted, or refused by the name of the claim', async () => {
  const names = fc.constantFrom('aud', 'sub', 'exp', 'nbf', 'iat', 'read', 'write');
  const json = fc.jsonValue({ maxDepth: 1 });
  await fc.assert(
    fc.property(
      names,
      fc.oneof(
        json,
        json.map((part) => [[part]]),
      ),
      (name, value) => {
        const parsed = parse({ ...good, [name]: value });
        return !('problem' in parsed) || parsed.problem.startsWith(`"${name}"`);
      },
    ),
    runs,
  );
  await fc.assert(
    fc.property(texts, (text) => {
      expect(parse(text)).toHaveProperty('problem');
    }),
    runs,
  );
});
