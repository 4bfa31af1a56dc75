export async function admit(kv, caller, { limit, windowMs }) {
  const key = ['rate', caller, windowMs];
  const { value, expireAt } = await kv.increment(key, 1, { expireIn: windowMs });
  return { allowed: value <= limit, remaining: Math.max(0, limit - value), resetAt: expireAt };
}
