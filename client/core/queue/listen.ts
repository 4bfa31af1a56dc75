/** Consumes a queue. Any node serves a consumer, which fails over to the next. */
import { firstBackoffMs, retry } from '../attempt.ts';
import { notApplied, type KvorumCallError } from '../errors.ts';
import { ConsumerRoute, type ConsumerRouteDeps } from '../streams/consumer-route.ts';
import { failureAt, mayResume } from '../streams/resumable-stream.ts';
import { QueueHandlers } from './queue-handlers.ts';
import type { ListenOptions } from './queue-handlers.ts';
import type { TokenSource } from '../token-source.ts';
import { isTokenRefusal, TokenUse } from '../token-use.ts';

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
  const use = new TokenUse(tokens, 'stream');
  return async (refusal) => {
    if (refusal?.wasAccepted) use.onAccepted();
    if (refusal) use.shouldRenew(notApplied('UNAUTHENTICATED', refusal.message, refusal.endpoint));
    // A stopping consumer still needs a token to settle its messages.
    return await (stopping.aborted ? use.next(drainMsMax) : use.next(Infinity, stopping));
  };
}

type ConsumerDeps = ConsumerRouteDeps & {
  readonly nextToken?: NextToken | undefined;
  readonly timeoutMs: number;
};

/**
 * Handles messages until `signal` aborts. Then resolves once the running handlers have finished and their messages
 * are settled; it stops settling after 5 s without a node. Rejects if the request is rejected or no node serves it
 * for the client's timeout.
 */
export function listenToQueue(
  params: ListenOptions,
  deps: Omit<ConsumerDeps, 'nextToken'> & { readonly tokens?: TokenSource | undefined },
): Promise<void> {
  const nextToken = deps.tokens && consumerTokens(deps.tokens, params.signal);
  return consume(new QueueHandlers(params), { nextToken, ...deps });
}

export async function consume(handlers: QueueHandlers, deps: ConsumerDeps): Promise<void> {
  const { timeoutMs, clock, nextToken } = deps;
  const route = new ConsumerRoute(deps);
  let servedAt = clock.monotonic();
  let beganAt = servedAt;
  let wasServed = false;
  let hasBeenServed = false;
  let token: string | undefined;
  let wasAccepted = false;
  const onServed = (): void => {
    servedAt = clock.monotonic();
    wasServed = true;
    hasBeenServed = true;
    wasAccepted = true;
    route.onServed();
  };
  const attempt = async (): Promise<void> => {
    if (handlers.isDone()) return;
    const channel = route.current();
    beganAt = clock.monotonic();
    wasServed = false;
    await handlers.listenAt(channel, { clock, timeoutMs, token, onServed });
    throw failureAt(channel, 'ended the stream');
  };
  const renew = async ({ message, endpoint }: KvorumCallError): Promise<number> => {
    token = await nextToken?.({ message, endpoint, wasAccepted });
    wasAccepted = false;
    // The route stays: the node is healthy, and the next may not be.
    return 0;
  };
  const onFailure = (failure: KvorumCallError, backoffMs: number): number | Promise<number> => {
    // As in `resumableStream`: the time spent detecting a silent node does not count.
    if (servedAt >= beganAt) servedAt = clock.monotonic();
    const unservedMsMax = handlers.signal.aborted ? drainMsMax : timeoutMs;
    const isOver = handlers.isDone() || clock.monotonic() - servedAt >= unservedMsMax;
    if (!isOver && nextToken && isTokenRefusal(failure)) return renew(failure);
    if (isOver || !mayResume(failure, hasBeenServed)) throw failure;
    route.moveOn(failure);
    return wasServed ? firstBackoffMs : backoffMs;
  };
  try {
    if (nextToken) token = await nextToken();
    await retry(clock, { attempt, onFailure });
  } catch (error) {
    // A stopping consumer gives up quietly: its unsettled messages will be redelivered.
    if (!handlers.isDone() && !handlers.signal.aborted) throw error;
  } finally {
    route.close();
    await handlers.end();
  }
}
