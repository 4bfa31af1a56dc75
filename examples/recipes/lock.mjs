/** Returns null while another caller holds the lock. */
export async function tryLock(kv, name, leaseMs) {
  if (!(leaseMs > 0)) throw new TypeError('leaseMs must be positive');
  const key = ['locks', name];
  // A renewal changes the versionstamp of `key`, so a second key identifies the holder.
  const holder = [...key, 'holder'];
  const lease = { expireIn: leaseMs };
  const result = await kv
    .atomic()
    .check({ key, versionstamp: null })
    .set(key, true, lease)
    .set(holder, true)
    .commit();
  if (!result.ok) return null;
  const { versionstamp } = result;
  const atomic = () => kv.atomic().check({ key: holder, versionstamp }).setExpiry(key, lease);
  const renew = () => atomic().commit();
  const release = () => atomic().delete(key).delete(holder).commit();
  return { token: versionstamp, atomic, renew, release };
}
