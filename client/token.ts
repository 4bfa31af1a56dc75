/** `kvorum/token`: signs a user's token (U-1) in any runtime that has Web Crypto, without calling the cluster. */
import { CompactSign, importJWK, type JWK } from 'jose';
import { signedTokenCharactersMax } from '../api/limits.ts';
import { signingAlgorithms } from '../api/model/index.ts';
import { encodeUtf8 } from '../base/byte-arrays.ts';
import { checkSignature, type ShapeOf } from './internal/arguments.ts';
import { claimsOf } from './internal/user-claims.ts';
import type { KvKey } from './types.ts';

/** Whom a token is for, and what it allows. */
export type SignTokenOptions = {
  /** The name of the database that has the signing key. */
  database: string;
  /** Identifies the user, in 1 to 256 characters. Shares, sessions and idempotency keys belong to the subject. */
  subject: string;
  /** The token's lifetime in milliseconds, up to 10 years. The expiry is rounded up to a whole second. */
  expireIn: number;
  /** The key prefixes that the user may read. `[[]]` is the whole database. Default: the user may read nothing. */
  read?: readonly KvKey[] | undefined;
  /** The key prefixes that the user may write. Writing does not imply reading. */
  write?: readonly KvKey[] | undefined;
};

const shape: ShapeOf<SignTokenOptions> = {
  database: 'string',
  subject: 'string',
  expireIn: 'number',
  read: 'parsed',
  write: 'parsed',
};

const algorithmByType: Readonly<Record<string, string>> = {
  EC: 'ES256',
  OKP: 'EdDSA',
  RSA: 'RS256',
};

/**
 * Returns a JWT for one user. `key` is the private JWK that `kvorum signing-key create` printed, as text or parsed.
 * Rejects with a `TypeError` for an invalid argument.
 */
export async function signToken(key: string | object, options: SignTokenOptions): Promise<string> {
  checkSignature('signToken', { parameters: [null, shape] }, arguments);
  const claims = JSON.stringify(claimsOf({ ...options }, Date.now(), invalid));
  const { header, privateKey } = await importKey(key);
  // Under jsdom, encoded text is no instance of the global `Uint8Array`, which jose requires.
  const token = await new CompactSign(new Uint8Array(encodeUtf8(claims)))
    .setProtectedHeader(header)
    .sign(privateKey);
  if (token.length <= signedTokenCharactersMax) return token;
  throw invalid(
    `the token has ${token.length} characters, and ${signedTokenCharactersMax} are allowed; use fewer or shorter prefixes`,
  );
}

async function importKey(key: string | object): Promise<{
  readonly header: { readonly alg: string; readonly kid?: string };
  readonly privateKey: Awaited<ReturnType<typeof importJWK>>;
}> {
  const jwk = jwkOf(key);
  const { kty, d, kid } = jwk;
  if (kty === undefined)
    throw invalid(
      'the key must be the JSON that `kvorum signing-key create` printed, as a string or parsed',
    );
  // A key that another tool exported may lack "alg", or have RFC 9864's name for EdDSA.
  const stated = jwk.alg === undefined || jwk.alg === 'Ed25519' ? algorithmByType[kty] : jwk.alg;
  const alg = signingAlgorithms.find((name) => name === stated);
  if (alg === undefined)
    throw invalid(`the key's "alg" must be one of ${signingAlgorithms.join(', ')}`);
  if (d === undefined) throw invalid('the key is a public key, and signing needs the private key');
  try {
    return {
      header: kid === undefined ? { alg } : { alg, kid },
      privateKey: await importJWK({ ...jwk, alg }),
    };
  } catch {
    throw invalid(`the key is not a valid ${alg} key, or this runtime's Web Crypto lacks ${alg}`);
  }
}

function jwkOf(key: string | object): JWK {
  try {
    const parsed: unknown = typeof key === 'string' ? JSON.parse(key.trim()) : key;
    return typeof parsed === 'object' ? { ...parsed } : {};
  } catch {
    // The parser's message would quote the private key.
    return {};
  }
}

function invalid(problem: string): TypeError {
  return new TypeError(`signToken: ${problem}`);
}
