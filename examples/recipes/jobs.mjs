/** Returns false if a job with this id exists. */
export const submit = (kv, id, input) =>
  kv.transaction(async (tx) => {
    const { key, value } = await tx.get(['jobs', id]);
    if (value) return false;
    tx.set(key, { done: false }).enqueue({ key, input }, { topic: 'jobs' });
    return true;
  });

/** Runs jobs until `signal` aborts. */
export function work(kv, run, signal) {
  const handle = async ({ key, input }, message) => {
    const job = { done: true, result: await run(input) };
    await message.atomic().set(key, job, { expireIn: 86_400_000 }).commit();
  };
  return kv.listenQueue(handle, { topic: 'jobs', signal });
}
