/**
 * `Web.Multiplex`: runs each call of a request through its ordinary handler, and writes all their messages to one response.
 * A call has at most one unsent message, so the calls are served round-robin.
 */
import { kvMethods, limits, multiplexedPaths, OverloadedError } from '../../api/index.ts';
import { requireWithin } from '../../api/wire/index.ts';
import type { CallFailure, CallHead, MethodHandler, ServerCall } from '../../net/index.ts';
import { Web } from '../../protos/gen/web.ts';
import type { MultiplexedCall, MultiplexedCaller } from '../../protos/gen/web.ts';
import { decodeRequest, tooManyCalls } from '../codec/messages.ts';
import { unimplemented } from '../grpc/unimplemented.ts';
import { HeldCall, type Held } from '../http/held-call.ts';

export type Admitted = { readonly head: CallHead; readonly held: Held };

export type MultiplexDeps = {
  readonly handlers: ReadonlyMap<string, MethodHandler>;
  /** The quota of the request's caller. */
  readonly held: Held;
  /** Rejects if the port would refuse a request of this caller. */
  readonly admit: (caller: MultiplexedCaller) => Promise<Admitted>;
  readonly toFailure: (error: unknown) => CallFailure;
};

type Response = Parameters<typeof Web.Multiplex.response.encode>[0];

/** What a call holds of the quota until its first message is sent. Before that, no limit of watches may have counted it. */
const openingBytes = limits.smallResponseBytesMax;
/** Tokens of one request that are verified at once. All users of a database share the queue of verifications. */
const admittingMax = 4;
const notServed = unimplemented(
  'only watches, live lists, change feeds and AtomicOnce can be multiplexed',
  'INVALID_REQUEST',
);

/** Throws if the whole request is refused. */
export function multiplex(outer: ServerCall, bytes: Uint8Array, deps: MultiplexDeps): void {
  const { calls } = decodeRequest({ ...Web.Multiplex, access: 'read' }, bytes);
  requireWithin(calls.length <= limits.multiplexedCallsMax, tooManyCalls);
  const { held } = deps;
  if (!held.bytes.hasRoom(held.database, calls.length * openingBytes, held.user))
    throw new OverloadedError('too many streams are opening or unread on this node; try again');
  void new MultiplexedCalls(outer, deps).run(calls);
}

class MultiplexedCalls {
  readonly #outer: ServerCall;
  readonly #deps: MultiplexDeps;
  /** Ends each call, and each wait for a write. */
  readonly #onCancelled = new Set<() => void>();
  /** By token and database. */
  readonly #admissions = new Map<string, Promise<Admitted>>();
  readonly #lastAdmissions: Promise<Admitted>[] = [];

  constructor(outer: ServerCall, deps: MultiplexDeps) {
    this.#outer = outer;
    this.#deps = deps;
    outer.onCancelled = () => {
      for (const cancel of this.#onCancelled) cancel();
    };
  }

  async run(calls: readonly MultiplexedCall[]): Promise<void> {
    await Promise.all([this.#send({}), ...calls.map((call, at) => this.#serve(call, at))]);
    this.#outer.end();
  }

  async #serve(asked: MultiplexedCall, position: number): Promise<void> {
    this.#hold(openingBytes);
    const call = await this.#open(asked);
    let isOpen = await this.#forward(call, position);
    this.#hold(-openingBytes);
    while (isOpen) isOpen = await this.#forward(call, position);
    call.close();
  }

  /** A refused call is returned too, with its failure. */
  async #open({ path, request, caller }: MultiplexedCall): Promise<HeldCall> {
    const { handlers, toFailure } = this.#deps;
    const { timeoutMs, remoteAddress } = this.#outer;
    let { head } = this.#outer;
    let { held } = this.#deps;
    let refusal: CallFailure | undefined;
    try {
      if (caller) ({ head, held } = await this.#admit(caller));
    } catch (error) {
      refusal = toFailure(error);
    }
    const call = new HeldCall({ head, timeoutMs, remoteAddress }, held);
    call.client = this.#outer;
    this.#onCancelled.add(() => call.close());
    const isServed = multiplexedPaths.has(path) || path === kvMethods.AtomicOnce.path;
    const handler = isServed ? handlers.get(path) : undefined;
    if (this.#outer.isCancelled) call.close();
    else if (refusal !== undefined || handler?.kind !== 'single') call.fail(refusal ?? notServed);
    else handler.handle(call, Buffer.from(request.buffer, request.byteOffset, request.length));
    return call;
  }

  #admit(caller: MultiplexedCaller): Promise<Admitted> {
    const key = JSON.stringify([caller.authorization, caller.database]);
    const known = this.#admissions.get(key);
    if (known) return known;
    const { admit, held } = this.#deps;
    // The call of a cancelled request reaches no handler.
    const run = (): Admitted | Promise<Admitted> =>
      this.#outer.isCancelled ? { head: this.#outer.head, held } : admit(caller);
    const lane = this.#admissions.size % admittingMax;
    const admission = Promise.resolve(this.#lastAdmissions[lane]).then(run, run);
    this.#lastAdmissions[lane] = admission;
    this.#admissions.set(key, admission);
    return admission;
  }

  /** Sends the call's next message, or else its status. Returns false after the status. */
  async #forward(call: HeldCall, position: number): Promise<boolean> {
    const response = await call.message();
    await this.#send(
      response ? { call: position, response } : { call: position, status: call.failure ?? {} },
    );
    return response !== undefined;
  }

  #send(response: Response): Promise<void> {
    return new Promise((resolve) => {
      const settle = (): void => {
        this.#onCancelled.delete(settle);
        resolve();
      };
      this.#onCancelled.add(settle);
      if (this.#outer.isCancelled) settle();
      else this.#outer.tryWrite(Web.Multiplex.response.encode(response).finish(), settle);
    });
  }

  #hold(bytes: number): void {
    const { held } = this.#deps;
    held.bytes.add(held.database, bytes, held.user);
  }
}
