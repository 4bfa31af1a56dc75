/** The real client behind a load balancer that knows nothing of groups, so its calls also reach former owners. */
import { kvMethods } from '../../../api/index.ts';
import type { Random } from '../../../base/random.ts';
import { KvorumClient, type ClientChannel, type Connection } from '../../../client/core/index.ts';
import { endOfCall, type PortCall } from '../node/client-port.ts';
import { between, chance, pick } from '../seeded-random.ts';
import { clientClock, failure, isListening } from '../workload/client-channel.ts';
import { ClientStream, messagesOf } from '../workload/client-stream.ts';
import { ignoreCallError } from '../workload/single-call.ts';
import type { Host } from '../world/host.ts';
import type { World } from './world.ts';

/** Of the writes that are safe to repeat, these are sent again after their response, often to the next owner. */
const repeatShare = 0.3;
const repeatedWithinMs = 2000;
const timeoutMs = 2000;

type Deps = Pick<World, 'cluster' | 'spawn'>;

type Route = {
  readonly database: PortCall['database'];
  readonly random: Random;
  readonly hosts: readonly Host[];
  readonly isReliable?: boolean;
  readonly connection?: Connection;
  /** Puts a proxy before each channel. */
  readonly through?: ((channel: ClientChannel) => ClientChannel) | undefined;
};

export function openClient(route: Route, world: Deps): KvorumClient {
  return new KvorumClient(
    { endpoints: ['a', 'b', 'c'], timeoutMs },
    {
      clock: clientClock(world.cluster.scheduler),
      connection: route.connection,
      openChannel: (endpoint) => {
        const channel = new BalancedChannel(endpoint, route, world);
        return route.through?.(channel) ?? channel;
      },
    },
  );
}

type Timing = Parameters<ClientChannel['unary']>[2];

class BalancedChannel implements ClientChannel {
  readonly endpoint: string;
  readonly #route: Route;
  readonly #world: Deps;

  constructor(endpoint: string, route: Route, world: Deps) {
    this.endpoint = endpoint;
    this.#route = route;
    this.#world = world;
  }

  async connect(): Promise<boolean> {
    return await Promise.resolve(this.#listening.length > 0);
  }

  async unary(path: string, request: Uint8Array, timing: Timing): Promise<Uint8Array> {
    const { cluster, spawn } = this.#world;
    const { scheduler } = cluster;
    const { random } = this.#route;
    const { Atomic, AtomicOnce } = kvMethods;
    const response = await firstOf(this.stream(path, request, timing));
    const mayRepeat =
      path === AtomicOnce.path ||
      (path === Atomic.path && Atomic.request.decode(request).session !== undefined);
    if (mayRepeat && chance(random, repeatShare))
      scheduler.after(between(random, 0, repeatedWithinMs), () =>
        spawn(
          firstOf(this.stream(path, request, { deadline: scheduler.now + timeoutMs })).catch(
            ignoreCallError,
          ),
        ),
      );
    return response;
  }

  async *stream(
    path: string,
    request: Uint8Array,
    { deadline, signal }: Timing,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const { scheduler } = this.#world.cluster;
    const host = this.#pickHost();
    const leftMs =
      deadline === Infinity ? undefined : Math.max(0, Math.ceil(deadline - scheduler.now));
    const stream = this.#open(host, { path, request, timeoutMs: leftMs });
    const timer = leftMs === undefined ? undefined : scheduler.after(leftMs, () => stream.cancel());
    try {
      yield* untilEnd(messagesOf(stream, signal));
    } catch (error) {
      throw scheduler.now < deadline
        ? error
        : failure(host, 'DEADLINE_EXCEEDED', { retryable: false, outcome: 'unknown' });
    } finally {
      timer?.cancel();
    }
  }

  readonly openBidi: ClientChannel['openBidi'] = (path, signal) => {
    const stream = this.#open(this.#pickHost(), { path });
    return {
      messages: untilEnd(messagesOf(stream, signal)),
      send: (message) => stream.send(message),
    };
  };

  readonly close = (): void => undefined;

  get #listening(): readonly Host[] {
    return this.#route.hosts.filter((host) => isListening(this.#world.cluster, host));
  }

  #pickHost(): Host {
    const listening = this.#listening;
    return pick(this.#route.random, listening.length > 0 ? listening : this.#route.hosts);
  }

  #open(host: Host, call: Omit<PortCall, 'database'>): ClientStream {
    const { database, random, isReliable } = this.#route;
    return new ClientStream(
      host,
      { cluster: this.#world.cluster, random, isReliable },
      ({ clientPort }, gone) => clientPort({ database, ...call }, gone),
    );
  }
}

async function* untilEnd(
  messages: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const message of messages) {
    if (message === endOfCall) return;
    yield message;
  }
}

async function firstOf(messages: AsyncGenerator<Uint8Array, void, undefined>): Promise<Uint8Array> {
  const { value } = await messages.next();
  await messages.return();
  if (value === undefined) throw new Error('a unary call has ended without a response');
  return value;
}
