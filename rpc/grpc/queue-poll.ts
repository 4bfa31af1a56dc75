/**
 * `Queue.Poll` and `Queue.Receive`: a consumer that lasts for one call. Afterwards no node knows the client. Its
 * deliveries stay claimed at the leader for their lease, and a later poll may take them over, on any node.
 */
import type { MonotonicMs, Slot } from '../../base/brand.ts';
import { Wakeup } from '../../base/waits.ts';
import type * as wire from '../../protos/gen/queue.ts';
import type { Gateway } from '../../service/index.ts';
import { toReceive, toSubscription, type Subscription } from '../codec/queue-codec.ts';
import { requireServing, takeMessages } from './queue-listen.ts';
import type { ListenDeps } from './queue-listen.ts';
import { pollWaitMsMax } from '../../api/index.ts';
import { requireValid } from '../../api/wire/index.ts';
import { requireDeliveries } from '../codec/enqueue-codec.ts';
import type { Caller } from './routes.ts';

type PollCall = {
  readonly slot: Slot;
  readonly deadline: MonotonicMs;
  readonly caller: Caller | undefined;
  /** Throws if the grant has ended, or the slot no longer holds the database's current data. */
  readonly requireSame: () => void;
};
type PollDeps = Omit<ListenDeps, 'settle'> & { readonly gateway: Pick<Gateway, 'readBarrier'> };

export async function poll(
  request: wire.PollRequest,
  { slot, deadline, caller, requireSame }: PollCall,
  deps: PollDeps,
): Promise<wire.IPollResponse> {
  const { clock, gateway } = deps;
  requireValid(request.subscribe !== undefined, 'The request does not set subscribe.');
  const giveBack = requireDeliveries('deliveries', request.giveBack?.deliveries ?? []);
  const subscription = toSubscription(request.subscribe);
  const held = [...giveBack, ...subscription.held];
  // This node may not have applied the messages that another one delivered.
  if (held.length > 0) await gateway.readBarrier({ deadline });
  const until = Math.min(deadline, clock.monotonic() + pollWaitMsMax);
  const options = { ...subscription, slot, held, startsInTurn: true, repeats: true };
  return {
    messages: await consumeOnce(options, { until, caller, requireSame, giveBack }, deps),
  };
}

/** Responds only once the leader has confirmed the leases, so that they outlive this node. */
export async function receive(
  request: wire.ReceiveRequest,
  { slot, deadline, caller, requireSame }: PollCall,
  deps: PollDeps,
): Promise<wire.IPollResponse> {
  const { waitMs, ...subscription } = toReceive(request);
  const now = deps.clock.monotonic();
  // Leaves time for the confirmation.
  const latest = now + 0.9 * (deadline - now);
  const until = Math.min(now + waitMs, latest);
  const messages = await consumeOnce(
    { slot, repeats: request.repeats, ...subscription },
    { until, latest, caller, requireSame },
    deps,
  );
  if (messages.length === 0) {
    // A node that is cut off must fail instead of reporting an empty queue.
    await deps.gateway.readBarrier({ deadline });
    return { messages };
  }
  const deliveries = messages.flatMap(({ delivery }) => (delivery ? [delivery] : []));
  const lost = new Set(await deps.hub.extend(slot, deliveries, deadline));
  return { messages: messages.filter((_, position) => !lost.has(position)) };
}

/** Returns the first messages that arrive before `until`. */
async function consumeOnce(
  options: Subscription & {
    readonly slot: Slot;
    readonly startsInTurn?: boolean;
    /** See `repeats` in ReceiveRequest. */
    readonly repeats: boolean;
  },
  call: Pick<PollCall, 'caller' | 'requireSame'> & {
    readonly until: number;
    /** Replaces `until` while messages are on their way: a slow commit must not make a full queue seem empty. */
    readonly latest?: number;
    readonly giveBack?: readonly Uint8Array[];
  },
  deps: PollDeps,
): Promise<wire.IMessage[]> {
  const { clock, hub } = deps;
  const { until, latest = until, caller, requireSame, giveBack = [] } = call;
  requireServing(deps);
  requireSame();
  const wakeup = new Wakeup(clock);
  const consumer = hub.begin({ onUpdate: () => wakeup.wake(), isPoll: true, ...options });
  // A message that is taken for a client that has left would wait out its lease, and lose an attempt.
  const hasLeft = (): boolean => caller?.isCancelled === true;
  if (caller !== undefined) caller.onCancelled = () => wakeup.wake();
  try {
    hub.giveBack(consumer, giveBack);
    if (hasLeft()) return [];
    let messages = takeMessages(consumer, deps);
    const leftMs = (): number => (consumer.awaitsLeases ? latest : until) - clock.monotonic();
    while (messages.length === 0 && options.wanted > 0 && leftMs() > 0) {
      if (consumer.ping !== undefined) {
        // The client may have frozen during the wait. Its next call counts as the pong.
        if (options.repeats || !consumer.ping.isAlone) break;
        hub.pong(consumer);
      }
      await wakeup.wait(Math.max(1, leftMs()));
      if (hasLeft()) break;
      requireServing(deps);
      requireSame();
      messages = takeMessages(consumer, deps);
    }
    return messages;
  } finally {
    hub.end(consumer, true);
  }
}
