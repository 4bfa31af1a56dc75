import { expect, test } from 'vitest';
import { encodeKey } from '../../api/model/index.ts';
import { signToken, type SignTokenOptions } from '../../client/token.ts';
import { parseClaims } from '../../service/access/token-claims.ts';
import { makeKey } from '../support/signing.ts';

const { privateKey } = makeKey('k1');
const jwk = JSON.parse(privateKey) as { d: string };
const options = { database: 'shop', subject: 'ada', expireIn: 60_000 };

test.each([
  ['text', `${privateKey}\n`],
  ['an object', jwk],
])('signs with a key that is %s', async (_, key) => {
  const read = [['users', 'zoë', 1, -0, 2n ** 70n, true, Uint8Array.of(0, 255)], []];
  const before = Date.now();
  const claims = parseClaims(await signToken(key, { ...options, read }));
  expect(claims).toEqual({
    algorithm: 'ES256',
    keyId: 'k1',
    audiences: ['shop'],
    subject: 'ada',
    issuedMs: expect.toSatisfy((ms: number) => ms > before - 1000 && ms <= Date.now()),
    expiresMs: expect.toSatisfy((ms: number) => ms >= before + 60_000 && ms < Date.now() + 61_000),
    read: read.map(encodeKey),
    write: [],
  });
});

test.each([
  ['ES256', undefined],
  ['RS256', undefined],
  ['EdDSA', 'Ed25519'],
] as const)('signs with an exported %s key whose "alg" is %s', async (algorithm, alg) => {
  const key = { ...(JSON.parse(makeKey('', algorithm).privateKey) as object), alg, kid: undefined };
  expect(parseClaims(await signToken(key, options))).toMatchObject({ algorithm, keyId: undefined });
});

test.each<[string, object]>([
  ['"database" must be', { database: undefined }],
  ['"subject" must', { subject: '' }],
  ['"subject" must', { subject: 'a'.repeat(257) }],
  ['"subject" has the type number', { subject: 42 }],
  ['"expireIn" must be', { expireIn: undefined }],
  ['"expireIn" must be', { expireIn: 0 }],
  ['"expireIn" must be a duration', { expireIn: 1.8e12 }],
  ['"expireIn" has the type string', { expireIn: '1h' }],
  ['"expiresIn" is unknown', { expiresIn: 1 }],
  ['"read" must be an array of keys', { read: ['users'] }],
  ['"write" has an invalid key part', { write: [['users', undefined]] }],
  ['"read" may have 64 prefixes', { read: Array.from({ length: 65 }, () => ['a']) }],
  ['12288 are allowed', { read: [['a'.repeat(9200)]] }],
])('refuses options: %s', async (text, wrong) => {
  const given: SignTokenOptions = { ...options, ...wrong };
  await expect(signToken(privateKey, given)).rejects.toThrow(text);
});

test.each<[string, unknown]>([
  ['signing-key create', undefined],
  ['signing-key create', 'key.json'],
  ['signing-key create', privateKey.slice(0, -1)],
  ['is a public key', { ...jwk, d: undefined }],
  ['"alg" must be one of', { ...jwk, alg: 'HS256' }],
  ['not a valid RS256 key', { ...jwk, alg: 'RS256' }],
])('refuses a key without quoting it: %s', async (text, key) => {
  const message = await signToken(key as string, options).catch(String);
  expect(message).toMatch(new RegExp(`^TypeError: signToken: .*${text}`));
  expect(message).not.toContain(jwk.d);
});

test('the most prefixes fit into a token, with a UUID in each', async () => {
  const prefixes = Array.from({ length: 64 }, () => ['projects', crypto.randomUUID(), 'tasks']);
  const most = {
    database: 'shop',
    subject: crypto.randomUUID(),
    expireIn: 1000,
    read: prefixes,
    write: prefixes,
  };
  expect((await signToken(makeKey('key', 'RS256').privateKey, most)).length).toBeGreaterThan(
    10_000,
  );
});
