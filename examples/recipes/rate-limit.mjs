export async function admit(kv, caller, { limit, windowMs }) {
  const { value, expireAt } = await kv.increment(['rate', caller], 1, { expireIn: windowMs });
  return { allowed: value <= limit, remaining: Math.max(0, limit - value), resetAt: expireAt };
}
