/** A link between a client and a node in one thread, on which messages travel only when the test says so. */
import { frameOf } from '../../../client/core/web-frames.ts';
import type { CallHandler, ClientConnection } from '../../../net/index.ts';
import { Web } from '../../../protos/gen/web.ts';
import type { ManualClock } from '../manual-clock.ts';

export const roundTripMs = 10;
const roundTripsMax = 5000;

export class LockstepLink {
  /** Includes those in which the program only waited for a timer. */
  roundTrips = 0;
  readonly #clock: ManualClock;
  readonly #requests: (() => void)[] = [];
  readonly #responses: (() => void)[] = [];

  constructor(clock: ManualClock) {
    this.#clock = clock;
  }

  /** Makes round trips until `work` settles. Each carries all that the client has sent, and then all responses. */
  async finish<T>(work: Promise<T>): Promise<T> {
    const state = { isOver: false };
    const end = (): void => void (state.isOver = true);
    work.then(end, end);
    await this.#clock.advance(0);
    for (let left = roundTripsMax; !state.isOver; left -= 1) {
      if (left === 0) throw new Error(`not finished after ${roundTripsMax} round trips`);
      this.roundTrips += 1;
      for (const deliver of this.#requests.splice(0)) deliver();
      await this.#clock.advance(roundTripMs);
      for (const deliver of this.#responses.splice(0)) deliver();
      await this.#clock.advance(0);
    }
    return await work;
  }

  /** Returns `connection` as the client sees it through this link. */
  hold(connection: ClientConnection): ClientConnection {
    const stream: ClientConnection['stream'] = (path, handler, options) => {
      const held: CallHandler = {
        onMessage: (message) => this.#responses.push(() => handler.onMessage(message)),
        onEnd: (end) => this.#responses.push(() => handler.onEnd(end)),
      };
      const call = connection.stream(path, held, options);
      return {
        write: (message, onWritten) => {
          const copy = Buffer.from(message);
          this.#requests.push(() => call.write(copy, () => undefined));
          this.#clock.soon(onWritten);
        },
        end: (last) => this.#requests.push(() => call.end(last)),
        cancel: (reason) => this.#requests.push(() => call.cancel(reason)),
        hold: (isHeld) => call.hold(isHeld),
      };
    };
    return Object.create(connection, { stream: { value: stream } });
  }
}

/** Returns a `fetch` that turns each request of gRPC-Web into a call on `connection`. */
export function fetchThrough(connection: ClientConnection) {
  const headers = new Headers({ 'content-type': 'application/grpc-web' });
  return (url: string, init: RequestInit) => {
    const start = (body: ReadableStreamDefaultController<Uint8Array>): void => {
      const path = url.slice(url.indexOf('/v2/') + 3);
      const request = (init.body as Uint8Array).subarray(5);
      const handler: CallHandler = {
        onMessage: (message) => body.enqueue(frameOf(message)),
        onEnd: (end) => {
          if (end.kind !== 'responded') return body.error(new Error(end.message));
          const status = [
            `grpc-status: ${end.code}`,
            `grpc-message: ${encodeURIComponent(end.message)}`,
            `grpc-status-details-bin: ${Buffer.from(end.details ?? []).toString('base64')}`,
          ];
          body.enqueue(frameOf(Buffer.from(status.join('\r\n'))).fill(0x80, 0, 1));
          body.close();
        },
      };
      if (path === Web.Multiplex.path) return multiplex(connection, request, handler);
      const call = connection.stream(path, handler);
      init.signal?.addEventListener('abort', () => call.cancel('aborted'));
      call.end(request);
    };
    return Promise.resolve({ status: 200, headers, body: new ReadableStream({ start }) });
  };
}

/** Only the HTTP port serves `Web.Multiplex`, and this node has no port. */
function multiplex(connection: ClientConnection, bytes: Uint8Array, outer: CallHandler): void {
  const { calls } = Web.Multiplex.request.decode(bytes);
  const send = (message: object) =>
    outer.onMessage(Web.Multiplex.response.encode(message).finish());
  let left = calls.length;
  for (const [call, { path, request }] of calls.entries()) {
    const onEnd: CallHandler['onEnd'] = (end) => {
      send({ call, status: end });
      if (--left === 0) outer.onEnd({ ...end, code: 0 });
    };
    connection
      .stream(path, { onMessage: (response) => send({ call, response }), onEnd })
      .end(request);
  }
}
