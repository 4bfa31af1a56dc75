const off = () => ({ percent: 0, users: [] });

/** `change` returns the new flag, and may be called more than once. */
export const changeFlag = (kv, name, change) =>
  kv.transaction(async (tx) => {
    const flag = await change((await tx.get(['flags', name])).value ?? off());
    if (!Number.isFinite(flag?.percent) || !Array.isArray(flag.users))
      throw new TypeError('change must return { percent, users }');
    tx.set(['flags', name], flag);
  });

export async function isEnabled(kv, name, user) {
  const { percent, users } = (await kv.get(['flags', name])).value ?? off();
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(`${name}/${user}`));
  return users.includes(user) || new DataView(hash).getUint32(0) % 100 < percent;
}
