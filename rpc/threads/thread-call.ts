/** A call whose connection is in a client thread, as its handler in the main thread sees it. */
import type { Party } from '../../base/fair-share.ts';
import type {
  CallFailure,
  CallHead,
  ReadScheduler,
  RequestSink,
  ResponseHead,
  ServerCall,
} from '../../net/index.ts';
import type { PortQuotas } from './port-quotas.ts';
import type { CallStart, LinkToThread, ToMain } from './protocol.ts';

/** What the calls of one port and one thread have in common. */
export type CallContext = {
  readonly link: LinkToThread;
  readonly quotas: PortQuotas;
  /** One for all threads. */
  readonly scheduler: ReadScheduler;
  /** The calls that their handlers have not ended. */
  readonly calls: Map<number, ThreadCall>;
  /** Returns undefined for an unauthenticated call. */
  readonly ownerOf: (head: CallHead) => Party | undefined;
  /** Overload must not hide the outcome of a write. */
  readonly refusesNothing?: boolean | undefined;
};

/** A returned promise, which must not reject, delays the next step. */
type Step = () => Promise<unknown> | undefined;

export class ThreadCall implements ServerCall {
  readonly head: CallHead;
  readonly timeoutMs: number | undefined;
  readonly remoteAddress: string | undefined;
  isReading = false;
  isCancelled = false;
  isLost = false;
  onCancelled: (() => void) | undefined = undefined;
  /** See `Exchange.onDraining`. */
  onDraining: (() => void) | undefined = undefined;
  /** Set by the step that starts a streaming handler. */
  sink: RequestSink | undefined = undefined;
  readonly #id: number;
  readonly #context: CallContext;
  #steps: Step[] | undefined = undefined;
  #isWaiting = false;
  #onSent: (() => void)[] | undefined = undefined;
  /** The releases of request bytes that are still charged. */
  #kept: Set<() => void> | undefined = undefined;
  #hasSentOwner = false;
  #isEnded = false;
  /** The thread has exited, and its usage is cleared. */
  #isAbandoned = false;

  constructor(start: CallStart, head: CallHead, context: CallContext) {
    this.head = head;
    this.timeoutMs = start.timeoutMs;
    this.remoteAddress = start.remoteAddress;
    this.#id = start.id;
    this.#context = context;
    context.calls.set(start.id, this);
  }

  /** Runs the steps of a call in order, through its owner's fair queue. */
  schedule(step: Step): void {
    if (this.#isWaiting) (this.#steps ??= []).push(step);
    else if (this.#context.scheduler.mayRead) this.#run(step);
    else {
      (this.#steps ??= []).push(step);
      this.#enqueue();
    }
  }

  /** The scheduler's callback. */
  resumeReading(): void {
    this.#isWaiting = false;
    while (this.#hasDueStep) {
      if (this.#context.scheduler.mayRead) this.#run(this.#steps?.shift());
      else this.#enqueue();
    }
  }

  onEvent(event: Extract<ToMain, { id: number }>, bytes: Buffer): void {
    if (event.kind === 'sent') this.#onSent?.shift()?.();
    else if (event.kind === 'reading') this.isReading = event.isReading;
    else if (event.kind === 'draining') this.onDraining?.();
    else if (event.kind === 'message') {
      const release = event.owner && this.#releasing(event.owner, bytes.length);
      this.schedule(() => {
        release?.();
        return this.#deliver(bytes);
      });
    } else if (event.kind === 'halfClose') this.schedule(() => this.#finishRequest());
    else this.#cancel(event.kind === 'lost');
  }

  /** Call when the thread has exited. */
  abandon(): void {
    this.#isAbandoned = true;
    this.#cancel(true);
  }

  tryRespond(message: Uint8Array, head?: ResponseHead): boolean {
    if (this.isCancelled) this.end();
    if (this.#isEnded) return true;
    if (!this.#trySend('respond', message, head)) return false;
    this.#close();
    return true;
  }

  tryWrite(message: Uint8Array, onSent: () => void, head?: ResponseHead): boolean {
    if (this.#isEnded || this.isCancelled) return true;
    if (this.sink !== undefined && !this.#hasSentOwner) this.#sendOwner();
    if (!this.#trySend('write', message, head)) return false;
    (this.#onSent ??= []).push(onSent);
    return true;
  }

  keep(bytes: number): () => void {
    if (this.#isEnded || this.#isAbandoned) return () => undefined;
    const owner = this.#context.ownerOf(this.head);
    this.#context.quotas.of(owner).load.requestBytes += bytes;
    return this.#releasing(owner, bytes);
  }

  end(): void {
    if (this.#isEnded) return;
    this.#context.link.send({ kind: 'end', id: this.#id });
    this.#close();
  }

  fail(failure: CallFailure): void {
    if (this.#isEnded) return;
    this.#context.link.send({ kind: 'fail', id: this.#id, failure: cloneable(failure) });
    this.#close();
  }

  get #hasDueStep(): boolean {
    return !this.#isWaiting && this.#steps?.[0] !== undefined;
  }

  #enqueue(): void {
    this.#isWaiting = true;
    this.#context.scheduler.wait(this, this.#context.ownerOf(this.head));
  }

  #run(step: Step | undefined): void {
    this.#context.scheduler.onRequest();
    const pause = step?.();
    if (pause === undefined) return;
    this.#isWaiting = true;
    void pause.then(() => this.resumeReading());
  }

  #deliver(message: Buffer): Promise<void> | undefined {
    if (this.#isEnded || this.isCancelled) return undefined;
    const report = (): undefined => {
      this.#context.link.send({ kind: 'taken', id: this.#id });
    };
    const pause = this.sink?.onMessage(message);
    return pause === undefined ? report() : pause.then(report);
  }

  #finishRequest(): undefined {
    if (!this.#isEnded && !this.isCancelled) this.sink?.onEnd();
  }

  #cancel(isLost: boolean): void {
    if (this.isCancelled) return;
    this.isCancelled = true;
    this.isLost = isLost;
    this.onCancelled?.();
  }

  #sendOwner(): void {
    const owner = this.#context.ownerOf(this.head);
    this.#hasSentOwner = owner !== undefined;
    if (owner !== undefined) this.#context.link.send({ kind: 'owner', id: this.#id, owner });
  }

  #trySend(kind: 'respond' | 'write', bytes: Uint8Array, head: ResponseHead | undefined): boolean {
    const { link, quotas, ownerOf, refusesNothing = false } = this.#context;
    const id = this.#id;
    if (bytes.length <= quotas.smallResponseBytesMax) {
      link.send(head === undefined ? { kind, id } : { kind, id, head }, bytes);
      return true;
    }
    const owner = ownerOf(this.head);
    const { load, bounds } = quotas.of(owner);
    if (!refusesNothing && load.responseBytes + bytes.length > bounds.responseBytesMax)
      return false;
    load.responseBytes += bytes.length;
    link.send({ kind, id, head, owner }, bytes);
    return true;
  }

  #releasing(owner: Party | undefined, bytes: number): () => void {
    const kept = (this.#kept ??= new Set());
    const release = (): void => {
      if (kept.delete(release) && !this.#isAbandoned)
        this.#context.quotas.of(owner).load.requestBytes -= bytes;
    };
    kept.add(release);
    return release;
  }

  #close(): void {
    this.#isEnded = true;
    this.#context.calls.delete(this.#id);
    if (this.#kept !== undefined) for (const release of this.#kept) release();
  }
}

/** A view would take its whole pooled buffer to the other thread. */
export function cloneable(failure: CallFailure): CallFailure {
  return failure.details ? { ...failure, details: new Uint8Array(failure.details) } : failure;
}
