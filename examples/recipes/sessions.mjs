const idle = { expireIn: 30 * 60_000 };

/** Returns the text for a cookie. */
export async function signIn(kv, user, data) {
  const secret = crypto.randomUUID();
  await kv.set(['sessions', user, secret], data, idle);
  return secret + user;
}

/** Renews a session, and returns it or null. */
export async function resume(kv, cookie) {
  if (!cookie || cookie.length > 500) return null;
  const key = keyOf(cookie);
  // Unlike a set, this cannot bring back a session that has just ended.
  const { ok } = await kv.setExpiry(key, idle);
  const entry = ok ? await kv.get(key) : null;
  return entry?.versionstamp ? { user: key[1], data: entry.value } : null;
}

export const signOut = (kv, cookie) => kv.delete(keyOf(cookie));
export const signOutEverywhere = (kv, user) => kv.deleteRange({ prefix: ['sessions', user] });

const keyOf = (cookie) => ['sessions', cookie.slice(36), cookie.slice(0, 36)];
