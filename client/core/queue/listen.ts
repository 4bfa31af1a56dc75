/** Consumes a queue. Any node serves a consumer, which fails over to the next. */
import type { Clock } from '../../../base/clock.ts';
import { firstBackoffMs, retry } from '../attempt.ts';
import type { KvorumCallError } from '../errors.ts';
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
export function listenToQueue(params: ListenOptions, deps: ConsumerDeps): Promise<void> {
  return consume(new QueueHandlers(params), deps);
}

export async function consume(handlers: QueueHandlers, deps: ConsumerDeps): Promise<void> {
  const { endpoints, timeoutMs, clock, openChannel } = deps;
  const channels = endpoints.map((endpoint) => openChannel(endpoint));
  let servedAt = clock.monotonic();
  let beganAt = servedAt;
  let wasServed = false;
  let turn = 0;
  const onServed = (): void => {
    servedAt = clock.monotonic();
    wasServed = true;
  };
  const attempt = async (): Promise<void> => {
    const channel = channels[turn++ % channels.length];
    if (channel === undefined || handlers.isDone()) return;
    beganAt = clock.monotonic();
    wasServed = false;
    await handlers.listenAt(channel, { clock, timeoutMs, onServed });
    throw failureAt(channel, 'ended the stream');
  };
  const onFailure = (failure: KvorumCallError, backoffMs: number): number => {
    // As in `resumableStream`: the time spent detecting a silent node does not count.
    if (servedAt >= beganAt) servedAt = clock.monotonic();
    const unservedMsMax = handlers.signal.aborted ? drainMsMax : timeoutMs;
    const isOver = handlers.isDone() || clock.monotonic() - servedAt >= unservedMsMax;
    if (isOver || !mayResume(failure)) throw failure;
    return wasServed ? firstBackoffMs : backoffMs;
  };
  try {
    await retry(clock, { attempt, onFailure });
  } catch (error) {
    // A stopping consumer gives up quietly: its unsettled messages will be redelivered.
    if (!handlers.isDone() && !handlers.signal.aborted) throw error;
  } finally {
    for (const channel of channels) channel.close();
    await handlers.end();
  }
}
