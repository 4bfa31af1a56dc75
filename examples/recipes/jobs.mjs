/** Returns false if a job with this id exists. */
export async function submit(kv, id, input) {
  const key = ['jobs', id];
  const { ok } = await kv
    .atomic()
    .check({ key, versionstamp: null })
    .set(key, { done: false })
    .enqueue({ key, input }, { topic: 'jobs' })
    .commit();
  return ok;
}

/** Runs jobs until `signal` aborts. */
export function work(kv, run, signal) {
  const handle = async ({ key, input }, message) => {
    const job = { done: true, result: await run(input) };
    await message.atomic().set(key, job, { expireIn: 86_400_000 }).commit();
  };
  return kv.listenQueue(handle, { topic: 'jobs', signal });
}
