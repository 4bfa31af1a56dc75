/** A stateless consumer, which also cancels and purges messages while they are retried, and reads the dead letters. */
import { queueMethods, type Method } from '../../../api/index.ts';
import { hexOf } from '../../../base/byte-arrays.ts';
import type { Random } from '../../../base/random.ts';
import { QueueCalls } from '../../../client/core/index.ts';
import type { Cluster } from '../cluster.ts';
import { textOf } from '../oracle/model/model-key.ts';
import type { QueueChecker } from '../oracle/queue-checker.ts';
import { chance, pick } from '../seeded-random.ts';
import { callMethod, ignoreCallError } from './single-call.ts';

/** Takes one turn, with each call at a random node. Rejects with `KvorumCallError`. */
export async function manageQueue(
  topic: string,
  random: Random,
  {
    cluster,
    checker,
    ordering,
  }: { readonly cluster: Cluster; readonly checker: QueueChecker; readonly ordering: boolean },
): Promise<void> {
  const call = async <Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> =>
    await callMethod({ host: pick(random, cluster.hosts), cluster }, method, request);
  const queues = new QueueCalls({ call });
  const { messages } = await call(queueMethods.Receive, { topic, limit: 3, leaseMs: 1000 });
  // Otherwise the leases expire.
  if (messages.length > 0 && chance(random, 0.8)) {
    const reject = messages.map(({ delivery }) => delivery);
    const errors = messages.map(({ id, attempt }) => `${hexOf(id)} failed ${attempt} times`);
    void call(queueMethods.Settle, { settle: { reject, errors } }).catch(ignoreCallError);
  }
  const [first] = messages;
  if (chance(random, 0.2)) {
    const payloads = checker.model.payloadsIn(topic);
    await queues.purge(topic);
    checker.onRemoved(topic, payloads);
  } else if (first !== undefined && chance(random, 0.7)) {
    await queues.cancel(topic, hexOf(first.id));
    checker.onRemoved(topic, [textOf(first.payload)]);
  }
  const queued = ordering && chance(random, 0.5) ? await queues.peek(topic, 20) : [];
  if (queued.length > 0) {
    // It may be anywhere in the order of its key.
    const { id, payload } = pick(random, queued);
    await queues.cancel(topic, id);
    checker.onRemoved(topic, [textOf(payload)]);
  }
  for (const { payload, error } of await queues.deadLetters(topic))
    checker.onDeadLetter(textOf(payload), error);
}
