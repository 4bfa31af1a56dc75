/** Signs tokens with node:crypto, so that tests do not check jose against itself, and can get any claim wrong. */
import { createHmac, createPrivateKey, generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';

const generators = {
  ES256: () => generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  EdDSA: () => generateKeyPairSync('ed25519'),
  RS256: () => generateKeyPairSync('rsa', { modulusLength: 2048 }),
};

/** Both keys are the text of a JWK. */
export function makeKey(id: string, algorithm: keyof typeof generators = 'ES256') {
  const pair = generators[algorithm]();
  const publicKey = JSON.stringify(pair.publicKey.export({ format: 'jwk' }));
  const jwk = { ...pair.privateKey.export({ format: 'jwk' }), kid: id, alg: algorithm };
  return { stored: { id, algorithm, publicKey }, privateKey: JSON.stringify(jwk) };
}

/** A string is taken as JSON text. The result lacks the signature and its dot. */
export function encodeToken(header: unknown, claims: unknown): string {
  return [header, claims]
    .map((part) => (typeof part === 'string' ? part : JSON.stringify(part)))
    .map((text) => Buffer.from(text).toString('base64url'))
    .join('.');
}

export function signClaims(privateKey: string, claims: object, header: object = {}): string {
  const jwk = JSON.parse(privateKey) as Record<string, string>;
  const { alg, kid } = jwk;
  const text = encodeToken({ alg, kid, ...header }, claims);
  const key = createPrivateKey({ key: jwk, format: 'jwk' });
  const signature = sign(alg === 'EdDSA' ? null : 'sha256', Buffer.from(text), {
    key,
    dsaEncoding: 'ieee-p1363',
  });
  return `${text}.${signature.toString('base64url')}`;
}

export function signWithSecret(secret: string, claims: object): string {
  const text = encodeToken({ alg: 'HS256' }, claims);
  return `${text}.${createHmac('sha256', secret).update(text).digest('base64url')}`;
}

/** Replaces the claims, and keeps the signature. */
export function alter(token: string, claims: object): string {
  return token.replace(/\..*\./, `${encodeToken('', claims)}.`);
}

/** Returns the first example of docs/guide/users.md as a program that prints its token. */
export function signingProgram(packageName: string): string {
  const page = readFileSync(new URL('../../docs/guide/users.md', import.meta.url), 'utf8');
  const [, block = ''] = /^```js(\n.*?)^```/ms.exec(page) ?? [];
  const example = block.replace('kvorum/', `${packageName}/`);
  return `const key = ${makeKey('key').privateKey};${example}console.log(token);`;
}
