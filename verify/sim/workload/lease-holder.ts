/** A stateless consumer that works for seconds, so that its leases span changes of leader. */
import { queueMethods, type Method } from '../../../api/index.ts';
import type { Random } from '../../../base/random.ts';
import { defaultCoreConfig } from '../../../raft/index.ts';
import type { Cluster } from '../cluster.ts';
import type { QueueChecker } from '../oracle/queue-checker.ts';
import { between, chance, pick } from '../seeded-random.ts';
import { callMethod, ignoreCallError } from './single-call.ts';

const leaseMs = 4000;
/** The lease on the fastest clock. */
const assuredMs = leaseMs / (1 + defaultCoreConfig.clockDriftMax);

/** Takes one turn, with each call at a random node. Rejects with `KvorumCallError`. */
export async function holdLeases(
  topic: string,
  random: Random,
  { cluster, checker }: { readonly cluster: Cluster; readonly checker: QueueChecker },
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
