/**
 * Processes orders from a queue and counts each exactly once, even across crashes: the commit that counts an order also
 * acknowledges it. Run as many workers as you like. Ctrl-C stops one after its current orders.
 *
 *   npx kvorum queue send '{"item":"book","count":2}' --topic orders
 */
import { openKv } from 'kvorum';

const kv = await openKv(process.env.KVORUM_ENDPOINT ?? '127.0.0.1:4513');
const end = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => end.abort());

async function handle({ item, count }, message) {
  // Side effects outside the database may repeat. Use `message.id` to recognize a redelivery.
  const { ok } = await message
    .atomic()
    .sum(['sold', item], BigInt(count))
    .set(['orders', message.id], { item, count })
    .commit();
  // If not ok, this worker's lease expired and another worker took the order. Nothing was counted here.
  if (ok) console.log('sold', count, item);
}

// If the handler throws, the order is redelivered later.
await kv.listenQueue(handle, { topic: 'orders', concurrency: 10, signal: end.signal });
kv.close();
