/** Uses every method of `Kv`. Each runtime must see what the client with sockets sees. */
import type { Kv } from '../../../../client/kv.ts';
import { show } from './values.ts';

/** `own` is a key part, a topic and a name that nothing else uses. */
type Scenario = (kv: Kv, own: string) => AsyncGenerator;

export const failureOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => 'no failure',
    ({ name, code, outcome, message }: Record<string, unknown>) => ({
      name,
      code,
      outcome,
      message,
    }),
  );

const scenarios: Record<string, Scenario> = {
  async *entries(kv, own) {
    const key = [own, 'é', -1.5, -2n, true, Uint8Array.of(0, 255)];
    yield kv.set(key, 1, { expireIn: 600_000 });
    yield kv.getMany([key, [own]], { withExpiry: true });
    yield kv.setExpiry(key, null);
    yield kv.setExpiry([own], { expireIn: 5 });
    const atLeastVersionstamp = kv.seenVersionstamp();
    yield kv.get(key, {
      consistency: 'eventual',
      maxStalenessMs: 60_000,
      atLeastVersionstamp,
      withExpiry: true,
    });
    yield kv.delete(key);
    yield kv.get(key);
    yield failureOf(kv.set([], 1));
    yield failureOf(kv.set(key, new Uint8Array(70_000)));
    yield failureOf(kv.get(key, { signal: AbortSignal.abort(new Error('stop')) }));
  },
  async *commits(kv, own) {
    const key = [own, 1];
    const commit = kv
      .atomic()
      .check({ key, versionstamp: null })
      .sum(key, 7n)
      .min(key, 5n)
      .max(key, 6n);
    yield commit.commit({ returnValues: true });
    yield commit.commit();
    yield kv.atomic().mutate({ type: 'set', key, value: 'text' }).commit();
    yield failureOf(kv.atomic().sum(key, 1n).commit());
    yield kv.increment([own, 2], -3, { expireIn: 600_000 });
    yield kv.atomic().increment([own, 2]).commit();
  },
  async *ranges(kv, own) {
    const all = { prefix: [own] };
    await Promise.all([1, 2, 3, 4].map((at) => kv.set([own, at], at)));
    yield kv.set([own, kv.commitVersionstamp()], 0);
    const first = kv.list(all, { limit: 2, reverse: true });
    for await (const entry of first) yield entry;
    for await (const entry of kv.listKeys(all, {
      cursor: first.cursor,
      reverse: true,
      batchSize: 2,
    }))
      yield entry;
    yield kv.deleteRange({ start: [own, 1], end: [own, 3] });
    yield kv.count(all);
  },
  async *transactions(kv, own) {
    const all = { prefix: [own] };
    let attempts = 0;
    let onCounted;
    const rival = new Promise((resolve) => (onCounted = resolve)).then(() => kv.set([own, 2], 2));
    yield kv.transaction(async (tx) => {
      const count = await tx.set([own, 1], 1).count(all);
      onCounted();
      if (++attempts === 1) await rival;
      return count;
    });
    yield kv.transaction(async (tx) => [await tx.count(all), await tx.get([own, 1])]);
    yield failureOf(kv.transaction((tx) => tx.setExpiry([own], null).get(['absent'])));
  },
  async *streams(kv, own) {
    const feed = kv.changes({ prefix: [own] }, { rangeDeletes: true });
    yield (await feed.next()).value;
    const watch = kv.watch([[own, 1]]).getReader();
    yield (await watch.read()).value;
    await kv.set([own, 1], new Date(5));
    yield (await watch.read()).value;
    await watch.cancel();
    await kv.delete([own, 1]);
    await kv.deleteRange({ prefix: [own] });
    for await (const event of feed) {
      if (event.kind === 'commit') yield { ...event, time: event.time instanceof Date };
      else if (event.kind === 'resync') yield event;
      if ('deletedRanges' in event) break;
    }
  },
  async *blobs(kv, own) {
    yield kv.setBlob([own], Uint8Array.of(1, 2));
    yield kv.get([own]);
    yield kv.getBlob([own]);
    yield kv.setBlob([own], new Blob([new Uint8Array(600_000).map((_, at) => at % 251)]));
    yield (await kv.getBlob([own])).value?.reduce((hash, byte) => (hash * 31 + byte) % 1e9);
    const { value, ...entry } = await kv.getBlobStream([own], { withExpiry: true });
    await value?.cancel();
    yield entry;
    await kv.deleteBlob([own]);
    yield kv.getBlob([own]);
  },
  async *queues(kv, topic) {
    const queue = kv.queue(topic);
    const later = await kv.enqueue('later', { topic, delay: 600_000 });
    yield later;
    // `hasConsumer` is null while the leader is new.
    yield (await queue.peek()).map(({ hasConsumer, ...peeked }) => [peeked, hasConsumer === true]);
    yield queue.cancel(later.id);
    await kv.enqueue(1n, {
      topic,
      backoffSchedule: [],
      keysIfUndelivered: [[topic]],
      deduplicationKey: 'a',
    });
    const message = await queue.receive();
    yield message;
    message.reject(new Error('no good', { cause: new RangeError('too far') }));
    for await (const [entry] of kv.watch([[topic]])) if (entry.value === 1n) break;
    yield queue.deadLetters();
    yield queue.retryDeadLetters();
    yield (await queue.receive()).accept();
    await kv.enqueue(2, { topic, delay: 600_000 });
    yield queue.length();
    yield queue.purge();
    yield queue.purgeDeadLetters();
    await queue.close();
  },
  async *leases(kv, topic) {
    await kv.enqueue(1, { topic });
    for (const settle of ['reject', 'accept'] as const) {
      const [message] = await kv.queue(topic).receiveMany({ waitMs: 60_000, leaseMs: 60_000 });
      yield [message, await message?.extend(), await message?.[settle]()];
    }
  },
  async *listener(kv, topic) {
    const end = new AbortController();
    await kv.atomic().enqueue({ job: 1 }, { topic }).commit();
    await kv.listenQueue((...delivery) => end.abort(delivery), { topic, signal: end.signal });
    yield end.signal.reason;
    yield kv.queue(topic).length();
  },
  async *schedules(kv, topic) {
    yield kv.schedule(topic, '0 0 29 2 *', new Set([1]), { topic, timeZone: 'Europe/Oslo' });
    yield (await kv.schedules()).filter(({ name }) => name === topic);
    yield failureOf(kv.schedule(topic, 'often', 1));
    yield kv.unschedule(topic);
    yield kv.runSchedule(topic);
  },
};

/** Returns what each scenario saw, without versionstamps and times. */
export async function runScenarios(kv: Kv, runtime: string): Promise<Record<string, string[]>> {
  const seen: Record<string, string[]> = {};
  for (const [name, scenario] of Object.entries(scenarios)) {
    const own = `${runtime}-${name}`;
    for await (const result of scenario(kv, own)) {
      (seen[name] ??= []).push(
        show(result)
          .replaceAll(own, 'own')
          .replaceAll(/[\da-f]{13,}/g, '…'),
      );
    }
  }
  return seen;
}
