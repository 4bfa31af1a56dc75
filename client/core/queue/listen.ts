/** Consumes a queue. Any node serves a consumer, which fails over to the next. */
import type { Clock } from '../../../base/clock.ts';
import { firstBackoffMs, retry } from '../attempt.ts';
import { notApplied, type KvorumCallError } from '../errors.ts';
import { failureAt, mayResume } from '../streams/resumable-stream.ts';
import { QueueHandlers } from './queue-handlers.ts';
import type { ListenOptions } from './queue-handlers.ts';
import type { TokenSource } from '../token-source.ts';
import { isTokenRefusal, streamRefusedMsMax, TokenUse } from '../token-use.ts';
import type { ClientChannel } from '../transport.ts';

/** A stopping consumer abandons its unsettled messages after this long without a node. */
const drainMsMax = 5000;

/** A node's refusal of a consumer's token, in a form that can be sent to another thread. */
export type TokenRefusal = {
  readonly message: string;
  readonly endpoint: string;
  readonly wasAccepted: boolean;
};

/** Returns a consumer's first token, or the successor of a refused token. A rejection ends the consumer. */
export type NextToken = (refusal?: TokenRefusal) => Promise<string>;

export function consumerTokens(tokens: TokenSource, stopping: AbortSignal): NextToken {
  const use = new TokenUse(tokens, streamRefusedMsMax);
  return async (refusal) => {
    if (refusal?.wasAccepted) use.onAccepted();
    if (refusal) use.shouldRenew(notApplied('UNAUTHENTICATED', refusal.message, refusal.endpoint));
    // A stopping consumer still needs a token to settle its messages.
    return await (stopping.aborted ? use.next(drainMsMax) : use.next(Infinity, stopping));
  };
}

type ConsumerDeps = {
  readonly nextToken?: NextToken | undefined;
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
  const { endpoints, timeoutMs, clock, openChannel, nextToken } = deps;
  const channels = endpoints.map((endpoint) => openChannel(endpoint));
  let servedAt = clock.monotonic();
  let beganAt = servedAt;
  let wasServed = false;
  let turn = 0;
  let token: string | undefined;
  let wasAccepted = false;
  const onServed = (): void => {
    servedAt = clock.monotonic();
    wasServed = true;
    wasAccepted = true;
  };
  const attempt = async (): Promise<void> => {
    const channel = channels[turn++ % channels.length];
    if (channel === undefined || handlers.isDone()) return;
    beganAt = clock.monotonic();
    wasServed = false;
    await handlers.listenAt(channel, { clock, timeoutMs, token, onServed });
    throw failureAt(channel, 'ended the stream');
  };
  const renew = async ({ message, endpoint }: KvorumCallError): Promise<number> => {
    token = await nextToken?.({ message, endpoint, wasAccepted });
    wasAccepted = false;
    // The node is healthy, and the next may not be.
    turn -= 1;
    return 0;
  };
  const onFailure = (failure: KvorumCallError, backoffMs: number): number | Promise<number> => {
    // As in `resumableStream`: the time spent detecting a silent node does not count.
    if (servedAt >= beganAt) servedAt = clock.monotonic();
    const unservedMsMax = handlers.signal.aborted ? drainMsMax : timeoutMs;
    const isOver = handlers.isDone() || clock.monotonic() - servedAt >= unservedMsMax;
    if (!isOver && nextToken && isTokenRefusal(failure)) return renew(failure);
    if (isOver || !mayResume(failure)) throw failure;
    return wasServed ? firstBackoffMs : backoffMs;
  };
  try {
    if (nextToken) token = await nextToken();
    await retry(clock, { attempt, onFailure });
  } catch (error) {
    // A stopping consumer gives up quietly: its unsettled messages will be redelivered.
    if (!handlers.isDone() && !handlers.signal.aborted) throw error;
  } finally {
    for (const channel of channels) channel.close();
    await handlers.end();
  }
}
