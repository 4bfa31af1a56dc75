/** Passwords and sessions. The database holds only their hashes, under keys that no player may read. */
import { createHash, randomBytes, scrypt, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';

const day = 24 * 60 * 60_000;
const hashOf = (password, salt) => promisify(scrypt)(password, salt, 32, { p: 5 });
const keyOf = (session) => ['sessions', createHash('sha256').update(session).digest('hex')];

/** Returns a new session, or null for a wrong password. The first use of a name creates its account. */
export async function signIn(kv, name, password) {
  const account = await kv.get(['accounts', name]);
  const salt = account.value?.salt ?? randomBytes(16);
  const hash = await hashOf(password, salt);
  if (account.value === null) {
    const { ok } = await kv.atomic().check(account).set(account.key, { salt, hash }).commit();
    // Another request has just taken the name.
    if (!ok) return await signIn(kv, name, password);
  } else if (!timingSafeEqual(hash, account.value.hash)) return null;

  const session = randomBytes(32).toString('hex');
  await kv.set(keyOf(session), name, { expireIn: day });
  return session;
}

/** Returns null if the session has ended. */
export const nameOf = async (kv, session) => (await kv.get(keyOf(session))).value;

export const signOut = (kv, session) => kv.delete(keyOf(session));
