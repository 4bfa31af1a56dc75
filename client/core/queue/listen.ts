/** Consumes a queue. Any node serves a consumer, which fails over to the next. */
import { pause } from '../../../base/clock.ts';
import type { Clock } from '../../../base/clock.ts';
import { backoffMsMax, firstBackoffMs } from '../attempt.ts';
import { KvorumCallError } from '../errors.ts';
import { failureAt, mayResume } from '../streams/resumable-stream.ts';
import { QueueHandlers } from './queue-handlers.ts';
import type { ListenOptions } from './queue-handlers.ts';
import type { ClientChannel } from '../transport.ts';

/** A stopping consumer abandons its unsettled messages after this long without a node. */
const drainMsMax = 5000;

type ConsumerDeps = {
  readonly endpoints: readonly string[];
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly openChannel: (endpoint: string) => ClientChannel;
};

/**
 * Handles messages until `signal` aborts. Then resolves once the running handlers have finished and their messages
 * are settled; it stops settling after 5 s without a node. Rejects if the request is rejected or no node serves it
 * for the client's timeout.
 */
export async function listenToQueue(params: ListenOptions, deps: ConsumerDeps): Promise<void> {
  const { endpoints, timeoutMs, clock, openChannel } = deps;
  const channels = endpoints.map((endpoint) => openChannel(endpoint));
  let servedAt = clock.monotonic();
  let backoffMs = firstBackoffMs;
  const handlers = new QueueHandlers(params);
  const isStopping = (): boolean => handlers.signal.aborted;
  try {
    for (let turn = 0; !handlers.isDone(); turn += 1) {
      const channel = channels[turn % channels.length];
      if (channel === undefined) break;
      const beganAt = clock.monotonic();
      let failure: unknown = failureAt(channel, 'ended the stream');
      try {
        await handlers.listenAt(channel, {
          clock,
          timeoutMs,
          onServed: () => {
            servedAt = clock.monotonic();
            backoffMs = firstBackoffMs;
          },
        });
      } catch (error) {
        failure = error;
      }
      if (handlers.isDone()) break;
      // As in `resumableStream`: the time spent detecting a silent node does not count.
      if (servedAt >= beganAt) servedAt = clock.monotonic();
      const isPermanent = !(failure instanceof KvorumCallError) || !mayResume(failure);
      const unservedMs = clock.monotonic() - servedAt;
      if (isPermanent || unservedMs >= (isStopping() ? drainMsMax : timeoutMs)) {
        // Unsettled messages will be redelivered.
        if (isStopping()) break;
        throw failure;
      }
      await pause(clock, backoffMs);
      backoffMs = Math.min(2 * backoffMs, backoffMsMax);
    }
  } finally {
    for (const channel of channels) channel.close();
    await handlers.end();
  }
}
