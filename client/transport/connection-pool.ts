/**
 * Several connections to one endpoint, used as one. A client must respect the server's stream limit (RFC 9113 §5.1.2),
 * about 100 at a proxy, and each watch holds a stream. When all connections are full, a stream waits for a new one.
 */
import { KvorumError } from '../../base/errors.ts';
import type { CallHandler, ClientConnection, Connection, RequestStream } from '../../net/index.ts';

/** At 100 streams each, this exceeds a node's watch limit. */
const connectionsMax = 128;

export type PooledConnection = ClientConnection &
  Pick<Connection, 'closed' | 'hasFreeStream' | 'closeWhenIdle'>;

type StreamOptions = Parameters<PooledConnection['stream']>[2];

export class ConnectionPool implements ClientConnection {
  readonly #first: PooledConnection;
  readonly #dial: (signal: AbortSignal) => Promise<PooledConnection>;
  readonly #connections = new Set<PooledConnection>();
  /** In FIFO order. Bounded by the caller's open calls. */
  readonly #waiting = new Set<WaitingStream>();
  #dialing: AbortController | undefined;

  /** `dial` must settle in bounded time, and reject with a `KvorumError` if it cannot connect. */
  constructor(first: PooledConnection, dial: (signal: AbortSignal) => Promise<PooledConnection>) {
    this.#first = first;
    this.#dial = dial;
    this.#add(first);
    // The owner replaces the pool when its first connection closes, so the others only finish their calls.
    void first.closed.then(() => this.#retire());
  }

  get isOpen(): boolean {
    return this.#first.isOpen;
  }

  get callsInFlight(): number {
    let count = this.#waiting.size;
    for (const { callsInFlight } of this.#connections) count += callsInFlight;
    return count;
  }

  stream(path: string, handler: CallHandler, options?: StreamOptions): RequestStream {
    const connection = this.isOpen ? this.#findFree() : this.#first;
    if (connection !== undefined) return connection.stream(path, handler, options);
    const waiting: WaitingStream = new WaitingStream({ path, handler, options }, () =>
      this.#waiting.delete(waiting),
    );
    this.#waiting.add(waiting);
    if (this.#dialing === undefined) void this.#grow();
    return waiting;
  }

  checkAlive(): void {
    for (const connection of this.#connections) connection.checkAlive();
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
    this.#retire();
  }

  #findFree(): PooledConnection | undefined {
    for (const connection of this.#connections) if (connection.hasFreeStream) return connection;
    return undefined;
  }

  #add(connection: PooledConnection): void {
    this.#connections.add(connection);
    void connection.closed.then(() => this.#connections.delete(connection));
  }

  /** Adds connections until no stream waits. */
  async #grow(): Promise<void> {
    const { signal } = (this.#dialing = new AbortController());
    let reason = 'the server allows no further stream';
    try {
      while (this.#waiting.size > 0 && this.#connections.size < connectionsMax) {
        const added = await this.#dial(signal);
        if (signal.aborted || !added.hasFreeStream) {
          added.close();
          break;
        }
        this.#add(added);
        for (const waiting of this.#waiting) {
          const connection = this.#findFree();
          if (connection === undefined) break;
          waiting.begin(connection);
        }
      }
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      reason = error.message;
    } finally {
      this.#dialing = undefined;
    }
    this.#failWaiting(reason);
  }

  #retire(): void {
    this.#dialing?.abort();
    this.#failWaiting('the connection was closed');
    for (const connection of this.#connections) connection.closeWhenIdle();
  }

  #failWaiting(reason: string): void {
    // Copied, because a handler may open another stream.
    for (const waiting of Array.from(this.#waiting)) waiting.cancel(reason);
  }
}

type StreamRequest = {
  readonly path: string;
  readonly handler: CallHandler;
  readonly options: StreamOptions;
};

/** Records the operations on a stream until it has a connection, then replays them. */
class WaitingStream implements RequestStream {
  readonly #request: StreamRequest;
  readonly #leaveQueue: () => void;
  /** Undefined once the stream has started or was cancelled. */
  #steps: ((stream: RequestStream) => void)[] | undefined = [];
  #stream: RequestStream | undefined;

  constructor(request: StreamRequest, leaveQueue: () => void) {
    this.#request = request;
    this.#leaveQueue = leaveQueue;
  }

  begin(connection: PooledConnection): void {
    const { path, handler, options } = this.#request;
    const steps = this.#steps ?? [];
    this.#steps = undefined;
    this.#leaveQueue();
    this.#stream = connection.stream(path, handler, options);
    for (const step of steps) step(this.#stream);
  }

  write(message: Uint8Array, onWritten: () => void): void {
    this.#stream?.write(message, onWritten);
    if (this.#steps === undefined) return;
    const copy = Buffer.from(message);
    this.#steps.push((stream) => stream.write(copy, onWritten));
  }

  end(last?: Uint8Array): void {
    this.#stream?.end(last);
    if (this.#steps === undefined) return;
    const copy = last && Buffer.from(last);
    this.#steps.push((stream) => stream.end(copy));
  }

  cancel(why: string): void {
    this.#stream?.cancel(why);
    if (this.#steps === undefined) return;
    this.#steps = undefined;
    this.#leaveQueue();
    this.#request.handler.onEnd({ kind: 'unsent', message: why });
  }

  hold(isHeld: boolean): void {
    this.#stream?.hold(isHeld);
    this.#steps?.push((stream) => stream.hold(isHeld));
  }
}
