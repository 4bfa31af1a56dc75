/** The program that portable.test.ts bundles for a browser. */
import { deserializeOrThrow, serialize } from '../../api/values/index.ts';
import type { Clock } from '../../base/clock.ts';
import { CoreClient } from '../../client/core/client.ts';
import type { ClientChannel } from '../../client/core/transport.ts';
import { Calls } from '../../client/internal/calls.ts';
import { Kv } from '../../client/kv.ts';

/** Has no bidirectional streams, like `fetch`, and copies the responses into this realm. */
function through(channel: ClientChannel): ClientChannel {
  return {
    endpoint: channel.endpoint,
    connect: (deadline) => channel.connect(deadline),
    unary: async (...call) => new Uint8Array(await channel.unary(...call)),
    async *stream(...call) {
      for await (const message of channel.stream(...call)) yield new Uint8Array(message);
    },
    close: () => channel.close(),
  };
}

export async function run(open: () => ClientChannel, clock: Clock): Promise<object> {
  const options = { endpoints: ['node'], timeoutMs: 10_000, monotonic: true };
  const client = new CoreClient(options, { clock, openChannel: () => through(open()) });
  const codec = { serialize, deserialize: deserializeOrThrow };
  const kv = new Kv(new Calls(options, { client, codec, clock }));
  const key = ['é', 1.5, -2n, Uint8Array.of(0, 255)];
  const prefix = ['é'];
  const feed = kv.changes({ prefix });
  await feed.next();
  const watch = kv.watch([key]).getReader();
  await watch.read();

  const { versionstamp } = await kv.set(key, new Map([['at', new Date(5)]]));
  await kv.atomic().check({ key, versionstamp }).sum(['é', true], 7n).commit();
  const first = kv.list({ prefix }, { limit: 1 });
  await first.next();
  const second = await kv.list({ prefix }, { cursor: first.cursor }).next();
  let change = await feed.next();
  while (change.value?.kind === 'progress') change = await feed.next();
  await kv.setBlob(['blob'], new Uint8Array(1_000_000).fill(3));
  await kv.enqueue({ job: 1 }, { deduplicationKey: 'once' });
  const message = await kv.queue().receive();
  const seen = {
    read: await kv.get(key, { consistency: 'eventual' }),
    watched: (await watch.read()).value,
    change: change.value,
    sum: String(second.value?.value),
    blobSum: (await kv.getBlob(['blob'])).value?.reduce((sum, byte) => sum + byte),
    message: [message.value, await message.accept()],
  };
  kv.close();
  return seen;
}
