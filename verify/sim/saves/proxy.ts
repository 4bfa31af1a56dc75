/**
 * A proxy whose routes break for moments. Meanwhile it responds to commits with a status of its own, or not at all, and still
 * passes some of them on, late.
 */
import { kvMethods } from '../../../api/index.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import type { Random } from '../../../base/random.ts';
import {
  deadlineError,
  httpError,
  statusError,
  type ClientChannel,
} from '../../../client/core/index.ts';
import type { World } from '../groups/world.ts';
import { between, chance, pick } from '../seeded-random.ts';
import { ignoreCallError } from '../workload/single-call.ts';

/** Of the commits that find the proxy working, these begin a fault. */
const faultShare = 0.08;
const faultMsMax = 500;
const passedShare = 0.5;
const delayMsMax = 2500;
const timeoutMs = 2000;
const commitPaths: readonly string[] = [kvMethods.Atomic.path, kvMethods.AtomicOnce.path];

/** Returns the error that the client makes of the proxy's response, or undefined for silence. */
type Fault = (endpoint: string) => Error | undefined;

const faults: readonly Fault[] = [
  () => undefined,
  ...[200, 400, 401, 403, 404, 405, 413, 429, 502].map(
    (status): Fault =>
      (endpoint) =>
        httpError(status, endpoint, false),
  ),
  ...[grpcCodes.INVALID_ARGUMENT, grpcCodes.PERMISSION_DENIED, grpcCodes.UNIMPLEMENTED].map(
    (code): Fault =>
      (endpoint) =>
        statusError({ kind: 'responded', code, message: 'from the proxy' }, endpoint),
  ),
];

export class FaultyProxy {
  readonly #random: Random;
  readonly #deps: Pick<World, 'cluster' | 'spawn'>;
  #fault: { readonly respond: Fault; readonly until: number } | undefined;
  #delayedCount = 0;

  constructor(random: Random, deps: Pick<World, 'cluster' | 'spawn'>) {
    this.#random = random;
    this.#deps = deps;
  }

  get isIdle(): boolean {
    return this.#delayedCount === 0;
  }

  /** Returns a channel that reaches `upstream` through this proxy. */
  readonly before = (upstream: ClientChannel): ClientChannel => ({
    endpoint: upstream.endpoint,
    connect: (deadline) => upstream.connect(deadline),
    stream: (...call) => upstream.stream(...call),
    close: () => upstream.close(),
    unary: async (path, request, timing) => {
      const respond = commitPaths.includes(path) ? this.#currentFault() : undefined;
      if (respond === undefined) return await upstream.unary(path, request, timing);
      const { cluster, spawn } = this.#deps;
      if (chance(this.#random, passedShare)) spawn(this.#passLate(upstream, path, request));
      const error = respond(upstream.endpoint);
      await cluster.scheduler.sleep(
        error ? 5 : Math.max(0, timing.deadline - cluster.scheduler.now),
      );
      throw error ?? deadlineError(upstream.endpoint, true);
    },
  });

  #currentFault(): Fault | undefined {
    const random = this.#random;
    const { now } = this.#deps.cluster.scheduler;
    if (this.#fault && now < this.#fault.until) return this.#fault.respond;
    this.#fault = chance(random, faultShare)
      ? { respond: pick(random, faults), until: now + between(random, 0, faultMsMax) }
      : undefined;
    return this.#fault?.respond;
  }

  async #passLate(upstream: ClientChannel, path: string, request: Uint8Array): Promise<void> {
    const { scheduler } = this.#deps.cluster;
    this.#delayedCount += 1;
    await scheduler.sleep(between(this.#random, 0, delayMsMax));
    await upstream
      .unary(path, request, { deadline: scheduler.now + timeoutMs })
      .catch(ignoreCallError);
    this.#delayedCount -= 1;
  }
}
