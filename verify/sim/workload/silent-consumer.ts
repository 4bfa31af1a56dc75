/** A consumer whose machine freezes, so that its connection stays open and takes messages that nobody starts. */
import { queueMethods } from '../../../api/index.ts';
import type { Random } from '../../../base/random.ts';
import { defaultAccess } from '../../../service/index.ts';
import type { Cluster } from '../cluster.ts';
import type { QueueChecker } from '../oracle/queue-checker.ts';
import { between, pick } from '../seeded-random.ts';
import { ClientStream, messagesOf } from './client-stream.ts';

const { request: requests, response: responses } = queueMethods.Listen;
const leaseMs = 1000;
/** The longest time for which a turn works, and the longest time for which it is silent. */
const workMs = 1000;
const silenceMs = 2000;

/** Takes one turn on a stream: works, goes silent, and then loses its connection. Rejects with `KvorumCallError`. */
export async function goSilent(
  topic: string,
  random: Random,
  { cluster, checker }: { readonly cluster: Cluster; readonly checker: QueueChecker },
): Promise<void> {
  const { scheduler, hosts } = cluster;
  const stream = new ClientStream(pick(random, hosts), { cluster, random }, ({ queues }, gone) => {
    const session = queues.listen({ grant: defaultAccess, signal: gone });
    return { messages: session.messages(), take: (message) => session.take(message) };
  });
  const send = (request: Parameters<typeof requests.encode>[0]): void =>
    stream.send(requests.encode(request).finish());
  const silentAt = scheduler.now + between(random, 0, workMs);
  const lost = new AbortController();
  scheduler.at(silentAt + between(random, 0, silenceMs), () => lost.abort());
  send({ subscribe: { topic, leaseMs, maxInFlight: 3, acceptsPings: true } });
  /** A pong vouches for the next message alone: the consumer may freeze in that message's handler. */
  let hasPonged = false;
  for await (const bytes of messagesOf(stream, lost.signal)) {
    const { ping, delivered } = responses.decode(bytes);
    const isSilent = scheduler.now >= silentAt;
    if (ping && !isSilent) {
      hasPonged = true;
      send({ pong: {} });
    }
    if (!delivered) continue;
    const deliveries = delivered.messages.map(({ delivery }) => delivery);
    checker.onUnstarted(deliveries.slice(hasPonged ? 1 : 0));
    hasPonged = false;
    if (!isSilent) send({ settle: { acknowledge: deliveries } });
  }
}
