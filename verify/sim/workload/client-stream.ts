/**
 * Carries a client's streaming call to one node. Messages are delayed, and the node produces the next one when the
 * client has taken the last. The connection breaks when the node dies, or at random: with an error, or silently.
 *
 * Delays come from the caller's random stream, so streaming clients do not shift what others draw.
 */
import type { Random } from '../../../base/random.ts';
import type { KvorumCallError } from '../../../client/core/index.ts';
import type { Cluster } from '../cluster.ts';
import type { NodeProcess } from '../node/node-process.ts';
import { between, chance } from '../seeded-random.ts';
import type { Host } from '../world/host.ts';
import { asCallError, failure, isListening } from './client-channel.ts';

export type ClientStreamDeps = {
  readonly cluster: Cluster;
  readonly random: Random;
  /** Further probability that the connection breaks at a message, with an error. */
  readonly cutShare?: number;
  /** The connection does not break at random. */
  readonly isReliable?: boolean | undefined;
};

/** The node's side of the call. */
export type ServedStream = {
  readonly messages: AsyncGenerator<Uint8Array, void, undefined>;
  /** Absent unless the call is bidirectional. */
  readonly take?: (message: Uint8Array) => Promise<void> | undefined;
};
/** Starts the call inside the node's process. `gone` is aborted when the client disconnects. */
type Serve = (process: NodeProcess, gone: AbortSignal) => ServedStream;

/** Range of the one-way delay. */
const delayMs = [0.2, 8] as const;
/** Probability that the connection breaks at a message. Half of the breaks are silent. */
const brokenShare = 0.01;

/** A message, or the end of the stream. */
type Arrival = Uint8Array | { readonly error: unknown };

/** Resolves to whether the node on `host` accepts connections. */
export async function connectTo(
  host: Host,
  { cluster, random }: ClientStreamDeps,
): Promise<boolean> {
  return await new Promise((resolve) => {
    cluster.scheduler.after(between(random, ...delayMs), () => resolve(isListening(cluster, host)));
  });
}

/** Yields the stream's messages until `signal` is aborted. */
export async function* messagesOf(
  stream: ClientStream,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  const onAbort = (): void => stream.cancel();
  signal?.addEventListener('abort', onAbort);
  if (signal?.aborted === true) onAbort();
  try {
    for (;;) {
      const arrival = await stream.next();
      if (arrival instanceof Uint8Array) yield arrival;
      else throw arrival.error;
    }
  } finally {
    signal?.removeEventListener('abort', onAbort);
    stream.cancel();
  }
}

export class ClientStream {
  readonly #host: Host;
  readonly #deps: ClientStreamDeps;
  readonly #serve: Serve;
  readonly #gone = new AbortController();
  #process: NodeProcess | undefined;
  #served: ServedStream | undefined;
  /** Arrival time of the client's last message; later ones must not overtake it. */
  #lastArrivalAt = 0;
  #isTaken = Promise.resolve();
  #unwatch = (): void => undefined;
  /** The node sends nothing more. */
  #isEnded = false;
  #arrived: Arrival | undefined;
  #wake: (() => void) | undefined;

  constructor(host: Host, deps: ClientStreamDeps, serve: Serve) {
    this.#host = host;
    this.#deps = deps;
    this.#serve = serve;
    this.#toNode(() => this.#open());
  }

  /** Sends a client message. */
  send(message: Uint8Array): void {
    this.#toNode(() =>
      this.#enter(() => {
        // The node handles messages one at a time.
        this.#isTaken = this.#isTaken.then(async () => {
          if (!this.#isEnded) await this.#served?.take?.(message);
        });
      }),
    );
  }

  /** Waits for the next arrival. */
  async next(): Promise<Arrival> {
    while (this.#arrived === undefined) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const arrival = this.#arrived;
    if (arrival instanceof Uint8Array) {
      this.#arrived = undefined;
      this.#later(() => this.#enter(() => this.#pull()));
    }
    return arrival;
  }

  /** Cancels the call, and notifies the node. */
  cancel(): void {
    this.#arrive({ error: this.#lost() });
    this.#toNode(() => this.#enter(() => this.#gone.abort()));
  }

  #open(): void {
    const { cluster } = this.#deps;
    const process = cluster.processOn(this.#host.number);
    if (process === undefined || !isListening(cluster, this.#host)) {
      this.#end(this.#lost());
      return;
    }
    this.#unwatch = cluster.watchDeath(this.#host, () => this.#end(this.#lost()));
    this.#host.enter(0, () => {
      if (process.isClosing) {
        this.#end(this.#lost());
        return;
      }
      this.#process = process;
      this.#served = this.#serve(process, this.#gone.signal);
      this.#pull();
    });
  }

  #pull(): void {
    if (this.#isEnded || this.#served === undefined) return;
    this.#served.messages.next().then(
      ({ value, done }) => {
        if (done === true) this.#end(this.#lost());
        else this.#send(value);
      },
      (error: unknown) => this.#end(asCallError(this.#host, error)),
    );
  }

  #send(message: Uint8Array): void {
    const { random, cutShare } = this.#deps;
    if (this.#isEnded) return;
    if (cutShare !== undefined && chance(random, cutShare)) this.#end(this.#lost());
    else if (!chance(random, this.#deps.isReliable === true ? 0 : brokenShare))
      this.#later(() => this.#arrive(message));
    else if (chance(random, 0.5)) this.#end(this.#lost());
    else {
      this.#isEnded = true;
      this.#unwatch();
    }
  }

  #end(error: unknown): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#unwatch();
    this.#later(() => this.#arrive({ error }));
  }

  #arrive(arrival: Arrival): void {
    if (this.#arrived !== undefined && !(this.#arrived instanceof Uint8Array)) return;
    this.#arrived = arrival;
    this.#wake?.();
  }

  #lost(): KvorumCallError {
    return failure(this.#host, 'GRPC', { retryable: true, outcome: 'unknown' });
  }

  /** Runs `callback` in the process that serves the stream, if it is still alive. */
  #enter(callback: () => void): void {
    this.#host.enter(0, () => {
      const process = this.#deps.cluster.processOn(this.#host.number);
      if (process !== undefined && process === this.#process) callback();
    });
  }

  #toNode(callback: () => void): void {
    const { cluster, random } = this.#deps;
    const { scheduler } = cluster;
    this.#lastArrivalAt = Math.max(
      this.#lastArrivalAt,
      scheduler.now + between(random, ...delayMs),
    );
    scheduler.at(this.#lastArrivalAt, callback);
  }

  #later(callback: () => void): void {
    this.#deps.cluster.scheduler.after(between(this.#deps.random, ...delayMs), callback);
  }
}
