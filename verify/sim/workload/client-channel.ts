/**
 * Carries a client's unary calls to one node. Requests and responses are delayed and may be lost, and the connection
 * breaks when the node dies. Some writes are sent again much later to any node, as a proxy might do.
 */
import { asMonotonicMs, asWallMs } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { KvorumError } from '../../../base/errors.ts';
import type { WriteOutcome } from '../../../base/errors.ts';
import type { Random } from '../../../base/random.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import type { ClientChannel } from '../../../client/core/index.ts';
import type { Cluster } from '../cluster.ts';
import { between, chance, pick } from '../seeded-random.ts';
import type { Host } from '../world/host.ts';
import type { Scheduler } from '../world/scheduler.ts';
import { kvMethods } from '../../../api/index.ts';

export type ChannelDeps = {
  readonly cluster: Cluster;
  readonly random: Random;
  readonly clock: Clock;
  /** Fraction of the writes that are sent again. */
  readonly repeatShare: number;
  /** Called for every request that the client sends. */
  readonly onSent: (request: Uint8Array) => void;
};

/** The longest delay before a write is sent again. */
const repeatedWithinMs = 8000;
/** Deadline of a write that is sent again. */
const repeatedTimeoutMs = 1500;

/** A client's clock shows true virtual time. */
export function clientClock(scheduler: Scheduler): Clock {
  return {
    monotonic: () => asMonotonicMs(scheduler.now),
    wall: () => asWallMs(Math.floor(scheduler.now)),
    after: (delayMs, callback) => scheduler.after(delayMs, callback),
    soon: (callback) => {
      scheduler.after(0, callback);
    },
  };
}

/** Opens a channel to the node on `host`, for session calls. */
export function clientChannel(host: Host, deps: ChannelDeps): ClientChannel {
  const { cluster, random, clock, repeatShare, onSent } = deps;
  const { scheduler, network } = cluster;
  const connect = async (): Promise<boolean> =>
    await new Promise((resolve) => {
      scheduler.after(network.delay(), () => resolve(isListening(cluster, host)));
    });
  const repeatLater = (request: Uint8Array): void => {
    if (!chance(random, repeatShare)) return;
    scheduler.after(between(random, 0, repeatedWithinMs), () => {
      const { path } = kvMethods.Atomic;
      const other = pick(random, cluster.hosts);
      deliver({ cluster, host: other, timeoutMs: repeatedTimeoutMs, path, request }).catch(
        ignoreCallError,
      );
    });
  };
  const unary: ClientChannel['unary'] = async (path, request, { deadline }) => {
    onSent(request);
    const timeoutMs = deadline - clock.wall();
    const lossShare = network.rates.dropShare / 4;
    const [isRequestLost, isResponseLost] = [chance(random, lossShare), chance(random, lossShare)];
    const attempt = new Promise<Uint8Array>((resolve, reject) => {
      const timer = scheduler.after(timeoutMs, () =>
        reject(failure(host, 'DEADLINE_EXCEEDED', { retryable: false, outcome: 'unknown' })),
      );
      if (isRequestLost) return;
      const response = deliver({ cluster, host, timeoutMs, path, request });
      if (isResponseLost) {
        response.catch(ignoreCallError);
        return;
      }
      response.finally(() => timer.cancel()).then(resolve, reject);
    });
    if (path !== kvMethods.Atomic.path) return await attempt;
    try {
      const response = await attempt;
      repeatLater(request);
      return response;
    } catch (error) {
      // A write reported as not applied must never be sent again, or the report would become false.
      const isUnknown = error instanceof KvorumCallError && error.outcome === 'unknown';
      if (isUnknown) repeatLater(request);
      throw error;
    }
  };
  return {
    endpoint: host.name,
    connect,
    unary,
    stream: () => {
      throw new Error('this channel supports only unary calls');
    },
    close: () => undefined,
  };
}

/** True if the node on `host` accepts calls. */
export function isListening(cluster: Cluster, host: Host): boolean {
  const process = host.isAlive ? cluster.processOn(host.number) : undefined;
  return process !== undefined && !process.isClosing;
}

/** Delivers a request and returns the response. Rejects with `KvorumCallError`. */
async function deliver(call: {
  readonly cluster: Cluster;
  readonly host: Host;
  readonly timeoutMs: number;
  readonly path: string;
  readonly request: Uint8Array;
}): Promise<Uint8Array> {
  const { cluster, host, timeoutMs, path, request } = call;
  const { scheduler, network } = cluster;
  const lost = (): KvorumCallError =>
    failure(host, 'GRPC', { retryable: true, outcome: 'unknown' });
  return await new Promise((resolve, reject) => {
    const later = (settle: () => void): void => {
      scheduler.after(network.delay(), settle);
    };
    scheduler.after(network.delay(), () => {
      const process = cluster.processOn(host.number);
      if (process === undefined || !isListening(cluster, host)) {
        later(() => reject(lost()));
        return;
      }
      const unwatch = cluster.watchDeath(host, () => later(() => reject(lost())));
      host.enter(0, () => {
        // A paused host gets here late, and the node may be shutting down by then.
        if (process.isClosing) {
          unwatch();
          later(() => reject(lost()));
          return;
        }
        const deadline = asMonotonicMs(host.clock.monotonic() + timeoutMs);
        process.serve(path, request, deadline).then(
          (response) => {
            unwatch();
            later(() => resolve(response));
          },
          (error: unknown) => {
            unwatch();
            later(() => reject(asCallError(host, error)));
          },
        );
      });
    });
  });
}

/** Returns the error that a client sees when a call fails on `host`. */
export function failure(
  { name }: Host,
  code: string,
  details: { readonly retryable: boolean; readonly outcome: WriteOutcome },
): KvorumCallError {
  return new KvorumCallError(code, { code, ...details, grpcCode: 0, endpoint: name });
}

/** Converts a service's error to what the client sees. */
export function asCallError(host: Host, error: unknown): unknown {
  if (!(error instanceof KvorumError)) return error;
  const { code, retryable, outcome } = error;
  return failure(host, code, { retryable, outcome });
}

function ignoreCallError(error: unknown): void {
  if (!(error instanceof KvorumCallError)) throw error;
}
