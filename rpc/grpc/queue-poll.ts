/**
 * `Queue.Poll`: a consumer that lasts for one call. Between two polls no node knows the client. Its deliveries stay
 * claimed at the leader for their lease, and the next poll takes them over, on any node.
 */
import { asMonotonicMs } from '../../base/brand.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { Timer } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type * as wire from '../../protos/gen/queue.ts';
import type { Gateway } from '../../service/index.ts';
import { toSubscription } from '../codec/queue-codec.ts';
import { requireServing, takeMessages } from './queue-listen.ts';
import type { ListenDeps } from './queue-listen.ts';
import { requireValid } from '../../api/wire/index.ts';
import { requireDeliveries } from '../codec/enqueue-codec.ts';

/** Short, because a client that stops must wait for its last poll: cancelling it could lose a delivery. */
const waitMsMax = 1000;
/** How long the renewal of the leases may wait for a leader. */
const extendMsMax = 2000;

type PollDeps = Omit<ListenDeps, 'settle'> & { readonly gateway: Pick<Gateway, 'readBarrier'> };

export async function poll(
  request: wire.PollRequest,
  { database, deadline }: { readonly database: number; readonly deadline: MonotonicMs },
  deps: PollDeps,
): Promise<wire.IPollResponse> {
  const { clock, gateway, hub } = deps;
  requireValid(request.subscribe !== undefined, 'The request does not set subscribe.');
  const giveBack = requireDeliveries('deliveries', request.giveBack?.deliveries ?? []);
  const subscription = toSubscription(request.subscribe);
  const held = [...giveBack, ...subscription.held];
  // This node may not have applied the messages that another one delivered.
  if (held.length > 0) await gateway.readBarrier({ deadline });
  requireServing(deps);
  let wake: (() => void) | undefined;
  const consumer = hub.begin({ ...subscription, database, held, onUpdate: () => wake?.() });
  const until = Math.min(deadline, clock.monotonic() + waitMsMax);
  let timer: Timer | undefined;
  try {
    hub.giveBack(consumer, giveBack);
    let messages = takeMessages(consumer, deps);
    while (messages.length === 0 && subscription.wanted > 0 && clock.monotonic() < until) {
      await new Promise<void>((resolve) => {
        wake = resolve;
        timer?.cancel();
        timer = clock.after(Math.max(1, until - clock.monotonic()), resolve);
      });
      requireServing(deps);
      messages = takeMessages(consumer, deps);
    }
    return { messages };
  } finally {
    timer?.cancel();
    const { given } = consumer;
    hub.end(consumer, true);
    if (given.length > 0) void keepLeases(given, database, deps);
  }
}

/** Ending a consumer cuts its leases to a few seconds, which a handler that blocks its process would exceed. */
async function keepLeases(
  deliveries: readonly Uint8Array[],
  database: number,
  { clock, hub }: PollDeps,
): Promise<void> {
  try {
    await hub.extend(database, deliveries, asMonotonicMs(clock.monotonic() + extendMsMax));
  } catch (error) {
    if (!(error instanceof KvorumError)) throw error;
  }
}
