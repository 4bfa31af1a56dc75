/** Returns null while another caller holds the lock. */
export async function tryLock(kv, name, leaseMs) {
  const key = ['locks', name];
  const { ok, versionstamp } = await kv
    .atomic()
    .check({ key, versionstamp: null })
    .set(key, true, { expireIn: leaseMs })
    .commit();
  if (!ok) return null;
  const atomic = () => kv.atomic().check({ key, versionstamp });
  return { token: versionstamp, atomic, release: () => atomic().delete(key).commit() };
}
