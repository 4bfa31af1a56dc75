const off = () => ({ percent: 0, users: [] });

/** `change` returns the new flag, and may be called more than once. */
export async function changeFlag(kv, name, change) {
  for (;;) {
    const entry = await kv.get(['flags', name]);
    const flag = await change(entry.value ?? off());
    if (!Number.isFinite(flag?.percent) || !Array.isArray(flag.users))
      throw new TypeError('change must return { percent, users }');
    if ((await kv.atomic().check(entry).set(entry.key, flag).commit()).ok) return;
  }
}

export async function isEnabled(kv, name, user) {
  const { percent, users } = (await kv.get(['flags', name])).value ?? off();
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(`${name}/${user}`));
  return users.includes(user) || new DataView(hash).getUint32(0) % 100 < percent;
}
