const idle = { expireIn: 30 * 60_000 };

/** Returns the text for a cookie. */
export async function signIn(kv, user, data) {
  const secret = crypto.randomUUID();
  await kv.set([...prefixOf(user), secret], data, idle);
  return secret + user;
}

/** Renews a session, and returns it or null. */
export async function resume(kv, cookie) {
  const key = keyOf(cookie);
  if (!key) return null;
  // Unlike a set, this cannot bring back a session that has just ended.
  const { ok } = await kv.setExpiry(key, idle);
  const entry = ok ? await kv.get(key) : null;
  return entry?.versionstamp ? { user: key[1], data: entry.value } : null;
}

export async function signOut(kv, cookie) {
  const key = keyOf(cookie);
  if (key) await kv.delete(key);
}

export const signOutEverywhere = (kv, user) => kv.deleteRange({ prefix: prefixOf(user) });

function prefixOf(user) {
  if (typeof user === 'string' && user.length <= 464) return ['sessions', user];
  throw new TypeError('user must be a short string');
}

function keyOf(cookie) {
  if (typeof cookie !== 'string' || cookie.length > 500) return null;
  return [...prefixOf(cookie.slice(36)), cookie.slice(0, 36)];
}
