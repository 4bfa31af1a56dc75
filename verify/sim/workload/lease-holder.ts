/** Consumers that work for seconds, so that their leases span changes of leader and broken connections. */
import { queueMethods, type Method } from '../../../api/index.ts';
import type { Random } from '../../../base/random.ts';
import type { MessageOutcome, QueueMessage } from '../../../client/core/index.ts';
import { defaultCoreConfig } from '../../../raft/index.ts';
import type { Cluster } from '../cluster.ts';
import type { QueueChecker } from '../oracle/queue-checker.ts';
import { between, chance, pick, rotated } from '../seeded-random.ts';
import { queueClient } from './queue-channel.ts';
import { callMethod, ignoreCallError } from './single-call.ts';

const leaseMs = 4000;
/** The lease on the fastest clock. */
const assuredMs = leaseMs / (1 + defaultCoreConfig.clockDriftMax);

/** How long a turn on a stream accepts messages. */
const listenMs = 1000;

type HolderDeps = { readonly cluster: Cluster; readonly checker: QueueChecker };

/** Takes one turn as a stateless consumer, with each call at a random node. Rejects with `KvorumCallError`. */
export async function holdLeases(
  topic: string,
  random: Random,
  { cluster, checker }: HolderDeps,
): Promise<void> {
  const { scheduler } = cluster;
  const call = async <Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> =>
    await callMethod({ host: pick(random, cluster.hosts), cluster }, method, request);
  const onLeased = (deliveries: readonly Uint8Array[], sentAt: number): void =>
    checker.onLeased(deliveries, () => scheduler.now < sentAt + assuredMs);

  const receivedAt = scheduler.now;
  const { messages } = await call(queueMethods.Receive, { topic, limit: 2, leaseMs });
  const deliveries = messages.map(({ delivery }) => delivery);
  if (deliveries.length === 0) return;
  onLeased(deliveries, receivedAt);
  for (let left = pick(random, [0, 1, 4]); left > 0; left -= 1) {
    await scheduler.sleep(between(random, 0, leaseMs / 2));
    const sentAt = scheduler.now;
    try {
      const { failed } = await call(queueMethods.Extend, { extend: { deliveries } });
      onLeased(
        deliveries.filter((_, position) => !failed.includes(position)),
        sentAt,
      );
    } catch (error) {
      ignoreCallError(error);
    }
  }
  // Otherwise the leases expire.
  if (chance(random, 0.7)) await call(queueMethods.Settle, { settle: { acknowledge: deliveries } });
}

/** Takes one turn with the real client, whose connection breaks while its handlers run. Rejects with `KvorumCallError`. */
export async function listenThroughBreaks(
  topic: string,
  random: Random,
  { cluster, checker }: HolderDeps,
): Promise<void> {
  const { scheduler } = cluster;
  const hosts = rotated(random, cluster.hosts);
  const startedAt = scheduler.now;
  const left = new AbortController();
  let connection = new AbortController();
  scheduler.after(listenMs, () => left.abort());
  const handle = async (_: QueueMessage, delivery: Uint8Array): Promise<MessageOutcome> => {
    let isRunning = true;
    checker.onLeased([delivery], () => isRunning && scheduler.now < startedAt + assuredMs);
    for (let breaks = pick(random, [1, 2]); breaks > 0; breaks -= 1) {
      await scheduler.sleep(between(random, 0, listenMs / 2));
      connection.abort();
      connection = new AbortController();
    }
    await scheduler.sleep(between(random, 0, listenMs));
    isRunning = false;
    return 'done';
  };
  const consumerId = `holder ${startedAt}`;
  const client = queueClient(hosts, () => connection.signal, { cluster, random });
  await client.listen({ topic, inFlightMax: 2, leaseMs, consumerId, signal: left.signal, handle });
}
