import { createPrivateKey, createPublicKey, generateKeyPairSync } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { InvalidRequestError } from '../../../api/index.ts';
import { readPublicKey, readSigningKey } from '../../../rpc/codec/signing-key-codec.ts';

const json = JSON.stringify;
const pemOf = (base64) => `-----BEGIN PUBLIC KEY-----\n${base64}\n-----END PUBLIC KEY-----`;

function generate(type, options = {}) {
  const { publicKey: pem, privateKey: privatePem } = generateKeyPairSync(type, {
    ...options,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const key = createPublicKey(pem);
  const [jwk, privateJwk] = [key, createPrivateKey(privatePem)].map((each) =>
    each.export({ format: 'jwk' }),
  );
  return { pem, privatePem, jwk, privateJwk, der: key.export({ type: 'spki', format: 'der' }) };
}

const ec = generate('ec', { namedCurve: 'P-256' });
const ed = generate('ed25519');
const rsa = generate('rsa', { modulusLength: 2048 });

describe.each([
  ['ES256', ec],
  ['EdDSA', ed],
  ['RS256', rsa],
])('%s', (algorithm, { pem, privatePem, jwk, privateJwk, der }) => {
  const key = readPublicKey(pem);

  test('every saved form of a public key gives the same key', () => {
    expect([key.algorithm, JSON.parse(key.publicKey)]).toEqual([algorithm, jwk]);
    for (const text of [
      `\uFEFF${pem.replaceAll('\n', '\r\n')}`,
      `PUBLIC_KEY=${json(pem)}`,
      `key: |\n  ${pem.replaceAll('\n', '\n  ')}`,
      pem.replaceAll('\n', ' '),
      der.toString('base64'),
      json({ ...jwk, alg: algorithm, use: 'sig', key_ops: ['verify'], kid: null }, undefined, 2),
      json({ keys: [jwk] }),
      json(json(jwk)),
      `# The shop\nKEY='${json(jwk)}'`,
      ['```json', json(jwk), '```'].join('\n'),
      `'${json(jwk)}'`,
    ])
      expect(readPublicKey(text)).toEqual(key);
  });

  test('of a private key, the command takes the public part, and a node takes nothing', () => {
    for (const text of [
      privatePem,
      pem + privatePem,
      json(privateJwk),
      json({ keys: [privateJwk] }),
    ]) {
      expect(readSigningKey(text)).toEqual({ key, isPrivate: true });
      expect(() => readPublicKey(text)).toThrow('This is a private key');
    }
  });

  test('a damaged key is read, or refused without a quote', async () => {
    const property = fc.property(
      fc.nat(),
      fc.nat(3),
      fc.uint8Array({ maxLength: 3 }),
      (place, cut, added) => {
        const damage = (whole) => {
          const bytes = [...Buffer.from(whole)];
          return Buffer.from(bytes.toSpliced(place % bytes.length, cut, ...added));
        };
        for (const text of [
          pemOf(damage(der).toString('base64')),
          damage(json(privateJwk)),
          damage(privatePem),
        ]) {
          try {
            readSigningKey(String(text));
          } catch (error) {
            if (!(error instanceof InvalidRequestError) || /[\w+/-]{20}/.test(error.message))
              throw error;
          }
        }
      },
    );
    await expect(fc.assert(property, { seed: 1, numRuns: 40 })).resolves.toBeUndefined();
  });
});

test('an id replaces the kid, and chooses from a set', () => {
  const keys = [
    { ...ec.jwk, kid: '007' },
    { ...ed.jwk, kid: 'b' },
  ];
  expect([undefined, 'c'].map((id) => readPublicKey(json(keys[0]), id).id)).toEqual(['007', 'c']);
  expect(readPublicKey(json({ keys }), 'b').algorithm).toBe('EdDSA');
});

test.each([
  ['is empty', ' \n'],
  ['has over', 'x'.repeat(40_000)],
  ['shared secret', 'hunter2'],
  ['shared secret', json({ kty: 'oct', k: 'AAAA' })],
  ['SSH', 'ssh-ed25519 AAAA'],
  ['encrypted', '-----BEGIN ENCRYPTED PRIVATE KEY-----'],
  ['cut off', ec.pem.slice(0, 100)],
  // The point at infinity.
  ['damaged', pemOf('MBkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDAgAA')],
  ['several keys', ec.pem + ed.pem],
  ['has 2 keys', json({ keys: [ec.jwk, ed.jwk] })],
  ['not valid JSON', json(ec.jwk).slice(0, -1)],
  ['damaged', json({ ...ec.jwk, y: ec.jwk.x })],
  ['secp384r1', generate('ec', { namedCurve: 'P-384' }).pem],
  ['x25519', generate('x25519').pem],
  ['has 512', generate('rsa', { modulusLength: 512 }).pem],
  ['exponent', json({ ...rsa.jwk, e: 'AQ' })],
  ['weak', json({ ...ed.jwk, x: 'A'.repeat(43) })],
  ['is not RS256', json({ ...rsa.jwk, alg: 'PS256' })],
  ['not for signatures', json({ ...rsa.jwk, use: 'enc' })],
  ['printable', json({ ...ec.jwk, kid: 'a\n' })],
])('a refusal says: %s', (reason, text) => {
  expect(() => readSigningKey(text)).toThrow(reason);
});
