/** Purges some dead letters while others arrive, and reads what the queue's summary says of them. */
import type { Method } from '../../../api/index.ts';
import type { Random } from '../../../base/random.ts';
import { QueueCalls } from '../../../client/core/index.ts';
import type { Cluster } from '../cluster.ts';
import type { QueueChecker } from '../oracle/queue-checker.ts';
import { chance, pick } from '../seeded-random.ts';
import { callMethod } from './single-call.ts';

/** Takes one turn, with each call at a random node. Rejects with `KvorumCallError`. */
export async function purgeDeadLetters(
  topic: string,
  random: Random,
  { cluster, checker }: { readonly cluster: Cluster; readonly checker: QueueChecker },
): Promise<void> {
  const call = async <Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> =>
    await callMethod({ host: pick(random, cluster.hosts), cluster }, method, request);
  const queues = new QueueCalls({ call });
  const chosen = (await queues.deadLetters(topic)).filter(() => chance(random, 0.3));
  const numbers = chosen.map(({ number }) => number);
  await queues.changeDeadLetters('purge', topic, numbers);
  for (const stats of await queues.statsPage({ topic, storedOnly: true }))
    checker.onDeadLetterStats(stats);
}
