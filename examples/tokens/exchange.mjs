/** A backend's route that exchanges an identity provider's token for a token with the user's boards. */
import { createRemoteJWKSet, jwtVerify } from 'jose';
import { signToken } from 'kvorum/token';

const providerKeys = createRemoteJWKSet(new URL('https://id.example/jwks'));
const expected = {
  issuer: 'https://id.example',
  audience: 'https://kv.example',
  requiredClaims: ['sub', 'exp'],
};
/** A token holds 64 prefixes: two for each board, and one for the list of boards. */
const boardsMax = 31;

/**
 * Rejects unless the provider's token is valid.
 * @param {import('kvorum').Kv} kv
 * @param {string} key The database's signing key.
 * @param {string} providerToken
 */
export async function exchange(kv, key, providerToken) {
  const { payload } = await jwtVerify(providerToken, providerKeys, expected);
  // Check your provider's rules here, such as `payload.sts === 'active'`.
  const subject = payload.sub ?? '';
  const memberships = ['members', subject];
  const write = [];
  for await (const entry of kv.listKeys({ prefix: memberships }, { limit: boardsMax })) {
    const [board = ''] = entry.key.slice(memberships.length);
    write.push(['boards', board], ['tasks', board]);
  }
  // The user can list their boards, but only the backend can add a board to that list.
  const read = [memberships, ...write];
  return await signToken(key, { database: 'shop', subject, expireIn: 900_000, read, write });
}
