/**
 * Connects this node's queue consumers to a remote leader over one Dispatch stream. The requests of one event-loop turn
 * are batched. The stream never reconnects: the caller decides when to open another.
 */
import type { NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import { assertNever } from '../../base/invariant.ts';
import {
  decodeDispatchEvents,
  encodeDispatchHandshake,
  encodeDispatchRequests,
} from './codec/dispatch-codec.ts';
import type { DispatchHandlers, DispatchLink, DispatchRequest } from '../../service/index.ts';
import { createHandshake } from './handshake.ts';
import type { PeerIdentity } from './handshake.ts';
import { peerMethods, takeBatch } from './channel.ts';
import type { Dial, DialPeer, PeerStream } from './channel.ts';

export type DispatchClientDeps = {
  readonly clock: Clock;
  readonly addressOf: (peer: NodeId) => string | undefined;
  readonly dialPeer: DialPeer;
};

/** Opens a link to `leader`. Returns undefined if its address is unknown. */
export function connectDispatch(
  { self, leader }: { readonly self: PeerIdentity; readonly leader: NodeId },
  handlers: DispatchHandlers,
  { clock, addressOf, dialPeer }: DispatchClientDeps,
): DispatchLink | undefined {
  const address = addressOf(leader);
  if (address === undefined) return undefined;
  const dial = dialPeer(address, peerMethods.dispatch, clock);
  const handshake = encodeDispatchHandshake(createHandshake(self, leader));
  return new RemoteDispatch(handshake, { handlers, clock, dial });
}

/** Exported for its tests. */
export class RemoteDispatch implements DispatchLink {
  readonly #handlers: DispatchHandlers;
  readonly #clock: Clock;
  readonly #stream: PeerStream;
  #waiting: DispatchRequest[] = [];
  #isAccepted = false;
  #isFlushing = false;
  #isEnded = false;

  constructor(
    handshake: Uint8Array,
    deps: { readonly handlers: DispatchHandlers; readonly clock: Clock; readonly dial: Dial },
  ) {
    this.#handlers = deps.handlers;
    this.#clock = deps.clock;
    this.#stream = deps.dial({
      onMessage: (bytes) => this.#received(bytes),
      onEnd: () => this.#ended(),
    });
    this.#stream.write(handshake, () => undefined);
  }

  /** The queue needs no limit of its own, because this node's consumers and their deliveries are bounded. */
  send(requests: readonly DispatchRequest[]): void {
    if (this.#isEnded) return;
    this.#waiting.push(...requests);
    if (!this.#isAccepted || this.#isFlushing) return;
    this.#isFlushing = true;
    this.#clock.soon(() => {
      this.#isFlushing = false;
      this.#flush();
    });
  }

  close(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#waiting = [];
    this.#stream.close();
  }

  #flush(): void {
    if (this.#isEnded) return;
    const requests = this.#waiting;
    this.#waiting = [];
    while (requests.length > 0)
      this.#stream.write(encodeDispatchRequests(takeBatch(requests, sizeOf)), () => undefined);
  }

  #received(bytes: Uint8Array): void {
    if (this.#isEnded) return;
    if (!this.#isAccepted) {
      this.#isAccepted = true;
      this.#flush();
      return;
    }
    try {
      for (const event of decodeDispatchEvents(bytes)) this.#handlers.onEvent(event);
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      this.#ended();
    }
  }

  #ended(): void {
    if (this.#isEnded) return;
    this.close();
    this.#handlers.onEnd();
  }
}

function sizeOf(request: DispatchRequest): number {
  return itemsOf(request).reduce((bytes, item) => bytes + item.length, 64);
}

function itemsOf(request: DispatchRequest): readonly (Uint8Array | string)[] {
  switch (request.kind) {
    case 'start':
      return request.held;
    case 'giveBack':
      return request.deliveries;
    case 'extend': {
      const { deliveries, inspection } = request;
      return inspection
        ? [...deliveries, ...inspection.deliveries, ...inspection.topics]
        : deliveries;
    }
    case 'end':
      return request.given;
    case 'grant':
    case 'pong':
      return [];
    default:
      return assertNever(request);
  }
}
