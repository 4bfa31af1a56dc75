/** The leader's end of one node's dispatch link. Maps that node's consumer numbers to the dispatcher's consumers. */
import type { Slot } from '../../base/brand.ts';
import type {
  Activity,
  ConsumerEnd,
  DispatchHandlers,
  DispatchLink,
  DispatchRequest,
  Inspection,
} from '../ports/dispatch.ts';

export type StartRequest = Extract<DispatchRequest, { readonly kind: 'start' }>;

/** The dispatcher's operations on its consumers. */
export type SessionPorts<Consumer> = {
  readonly start: (request: StartRequest, handlers: DispatchHandlers) => Consumer;
  readonly grant: (consumer: Consumer, count: number) => void;
  readonly pong: (consumer: Consumer, readyCount: number) => void;
  readonly giveBack: (consumer: Consumer, deliveries: readonly Uint8Array[]) => void;
  readonly end: (consumer: Consumer, end: ConsumerEnd) => void;
  /** Called when the consumer's node disconnects. */
  readonly orphan: (consumer: Consumer) => void;
  /** Returns the positions of the deliveries that have no claim. */
  readonly extend: (slot: Slot, deliveries: readonly Uint8Array[]) => readonly number[];
  readonly inspect: (slot: Slot, inspection: Inspection) => Activity;
  readonly onClosed: () => void;
};

/** Ignores requests for unknown consumers, which may have just ended. */
export class DispatchSession<Consumer> implements DispatchLink {
  readonly #handlers: DispatchHandlers;
  readonly #ports: SessionPorts<Consumer>;
  readonly #consumers = new Map<number, Consumer>();
  #isOpen = true;

  constructor(handlers: DispatchHandlers, ports: SessionPorts<Consumer>) {
    this.#handlers = handlers;
    this.#ports = ports;
  }

  send(requests: readonly DispatchRequest[]): void {
    for (const request of requests) if (this.#isOpen) this.#handle(request);
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#ports.onClosed();
    for (const consumer of this.#consumers.values()) this.#ports.orphan(consumer);
    this.#consumers.clear();
  }

  /** Ends the session because this node has stepped down, and notifies the other node. */
  onStepDown(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#consumers.clear();
    this.#handlers.onEnd();
  }

  #handle(request: DispatchRequest): void {
    if (request.kind === 'extend') {
      const failed = this.#ports.extend(request.slot, request.deliveries);
      const activity = request.inspection && this.#ports.inspect(request.slot, request.inspection);
      this.#handlers.onEvent({ kind: 'extended', request: request.request, failed, activity });
      return;
    }
    const known = this.#consumers.get(request.consumer);
    if (request.kind === 'start') {
      if (known !== undefined) return;
      this.#consumers.set(request.consumer, this.#ports.start(request, this.#handlers));
      return;
    }
    if (known === undefined) return;
    if (request.kind === 'grant') this.#ports.grant(known, request.count);
    else if (request.kind === 'pong') this.#ports.pong(known, request.readyCount);
    else if (request.kind === 'giveBack') this.#ports.giveBack(known, request.deliveries);
    else {
      this.#consumers.delete(request.consumer);
      this.#ports.end(known, request);
    }
  }
}
