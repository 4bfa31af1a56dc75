const off = { percent: 0, users: [] };

export async function changeFlag(kv, name, change) {
  for (;;) {
    const entry = await kv.get(['flags', name]);
    const flag = change(entry.value ?? off);
    if ((await kv.atomic().check(entry).set(entry.key, flag).commit()).ok) return;
  }
}

export async function isEnabled(kv, name, user) {
  const { percent, users } = (await kv.get(['flags', name])).value ?? off;
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(`${name}/${user}`));
  return users.includes(user) || new DataView(hash).getUint32(0) % 100 < percent;
}
