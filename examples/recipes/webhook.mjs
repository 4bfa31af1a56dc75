const topic = 'webhooks';
const backoffSchedule = [1000, 10_000, 60_000, 600_000, 3_600_000];

export const notify = (kv, event) => kv.enqueue(JSON.stringify(event), { topic, backoffSchedule });

/** Posts each event to `url`, until `signal` aborts. */
export function deliver(kv, url, secret, signal) {
  const post = async (body, message) => {
    const response = await fetch(url, {
      method: 'POST',
      headers: {
        authorization: `Bearer ${secret}`,
        'content-type': 'application/json',
        'idempotency-key': message.id,
      },
      body,
      // A redirect to a sign-in page must not count as a delivery.
      redirect: 'manual',
      signal: AbortSignal.timeout(20_000),
    });
    await response.body?.cancel();
    if (!response.ok) throw new Error(`the endpoint responded with ${response.status}`);
  };
  return kv.listenQueue(post, { topic, concurrency: 10, signal });
}
