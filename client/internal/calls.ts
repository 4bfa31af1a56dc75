/**
 * Runs the calls of a `Kv` until it closes: applies timeouts and signals, sends commits, and maps failures to Deno KV's
 * errors. The reads are in reads.ts.
 */
import { withWall, type Clock, type TestTime } from '../../base/clock.ts';
import { InFlight } from '../../base/in-flight.ts';
import { invariant } from '../../base/invariant.ts';
import type { Random } from '../../base/random.ts';
import { builtIn } from '../../base/real-time.ts';
import { isError } from '../../base/realms.ts';
import { nextTurn, within } from '../../base/waits.ts';
import { BadResource } from '../errors.ts';
import { CallOrder } from '../order/call-order.ts';
import { Commit, explainCommitFailure } from '../order/commit.ts';
import { heldTicket, isPlaced, type Placed } from '../order/held-keys.ts';
import type { Holder } from '../order/key-lines.ts';
import type { Ticket } from '../order/ticket.ts';
import { Callbacks } from '../transaction/callbacks.ts';
import type { CallerContext } from '../transaction/caller-context.ts';
import type { Rivals } from '../transaction/rivals.ts';
import type { Scope } from './arguments.ts';
import { Deadline } from './deadline.ts';
import { Reads } from './reads.ts';
import type { Sender } from './sender.ts';
import { badArgument } from './keys.ts';
import type { KvCallOptions, KvCommitResult } from '../types.ts';
import type { ValueCodec } from './values.ts';
import type { KvorumCallError } from '../core/errors.ts';
import type { AtomicOutcome, AtomicWrite } from '../core/codec/kv-codec.ts';
import { timeoutMsMax, type CallOptions } from '../core/router.ts';
import type { KvClient } from '../core/client.ts';
import { Connection } from '../core/connection.ts';
import { CurrentUser } from '../core/current-user.ts';

export type CallsDeps = {
  readonly client: KvClient;
  readonly codec: ValueCodec;
  readonly clock: Clock;
  readonly random: Random;
  readonly sender: (calls: Calls) => Sender;
  /** The connection to which `client` reports. */
  readonly connection?: Connection | undefined;
  /** The user whose tokens `client` has. */
  readonly user?: CurrentUser | undefined;
  /** Returns the calls of the user's successor. */
  readonly reopen?: () => Calls;
  readonly callerContext?: CallerContext | undefined;
  /** See `CallOrder`. */
  readonly isolatesRequests?: boolean;
  /** Keeps the process alive while calls are pending. */
  readonly hold?: { until<T>(work: Promise<T>): Promise<T>; take(): void; release(): void };
  /** Only a database in memory has one. */
  readonly time?: TestTime | undefined;
  /** Stops the embedded node after `last` resolves. Neither promise may reject. */
  readonly closeNode?: (last: Promise<void>) => Promise<void>;
};

/** How long `close` waits for queue consumers, whose handlers may run indefinitely. */
const consumerDrainMsMax = 10_000;

export type Committed = AtomicOutcome | KvCommitResult;

export class Calls {
  readonly client: KvClient;
  readonly codec: ValueCodec;
  readonly clock: Clock;
  readonly random: Random;
  readonly time: TestTime | undefined;
  readonly #timeoutMs: number;
  readonly connection: Connection;
  readonly user: CurrentUser;
  /** Settles like `commit`. Once the client has had a hook, it also waits until the hooks have the result. */
  awaitHooks = <Result extends Committed>(
    _: AtomicWrite['mutations'],
    commit: Promise<Result>,
  ): Promise<Result> => commit;
  readonly order: CallOrder;
  readonly reads = new Reads(this);
  readonly callbacks: Callbacks;
  /** Set by the first transaction that lines up. */
  rivals: Rivals | undefined;
  readonly isolatesRequests: boolean;
  readonly sender: Sender;
  readonly scope: Scope;
  readonly #deps: CallsDeps;
  #isClosed = false;
  /** Set once the user of these calls has gone (U-8). */
  #departure: KvorumCallError | undefined;
  /** Not an `AbortController`: in a worker, one belongs to the request that created it. */
  readonly #onClose = new Set<() => void>();
  /** Rejects each call in flight. Unbounded: the program decides how many there are. */
  readonly #pending = new InFlight<(reason: Error) => void>();
  #callCount = 0;
  /** Queue consumers, which must still settle their messages when the database closes. */
  readonly #consumers = new Set<Promise<void>>();
  /** One object for each running queue handler, which is the handler's caller context. */
  readonly #handlers = new Set<object>();
  #closed: Promise<void> | undefined;
  #transportClosed: Promise<void> | undefined;

  constructor(options: { readonly timeoutMs: number }, deps: CallsDeps) {
    this.#timeoutMs = options.timeoutMs;
    this.#deps = deps;
    this.scope = { checkCaller: (method) => this.callbacks.check(method) };
    this.codec = deps.codec;
    this.client = deps.client;
    const { clock, time } = deps;
    this.time = time;
    // Sessions, and the entries that a transaction has set, expire in the database's time.
    this.clock = time === undefined ? clock : withWall(clock, () => time.now());
    this.random = deps.random;
    const { isolatesRequests = false } = deps;
    this.isolatesRequests = isolatesRequests;
    this.order = new CallOrder(clock, options.timeoutMs, isolatesRequests);
    this.connection = deps.connection ?? new Connection(clock);
    this.user = deps.user ?? new CurrentUser(undefined, { clock, timeoutMs: options.timeoutMs });
    this.connection.prober = {
      probe: (timeoutMs) => this.client.get([], { timeoutMs }),
      hold: (work) => this.holdProcess(work),
    };
    const context = deps.callerContext;
    this.callbacks = new Callbacks({ context, isolatesRequests });
    this.sender = deps.sender(this);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Undefined while the database is open. */
  get closedError(): Error | undefined {
    return this.#isClosed ? this.#closedError() : undefined;
  }

  get departure(): Error | undefined {
    return this.#departure;
  }

  /**
   * Returns a controller that aborts with the reason of `given`, or with `BadResource` when the database closes. The
   * caller must abort it when done, which unlinks it.
   */
  link(given: AbortSignal | undefined): AbortController {
    const end = new AbortController();
    const onClose = (): void => end.abort(this.#closedError());
    const onAbort = (): void => end.abort(given?.reason);
    this.share(given);
    this.#onClose.add(onClose);
    given?.addEventListener('abort', onAbort);
    end.signal.addEventListener('abort', () => {
      this.#onClose.delete(onClose);
      given?.removeEventListener('abort', onAbort);
    });
    if (this.#isClosed) onClose();
    if (given?.aborted === true) onAbort();
    return end;
  }

  /** Call this before listening to a signal that other calls may have too. Node.js 20 warns from the eleventh listener on. */
  share(signal: AbortSignal | undefined): void {
    try {
      if (signal !== undefined) builtIn('events')?.setMaxListeners(0, signal);
    } catch {
      // An imitation of Node.js, or the signal of a simulated DOM, has no such limit.
    }
  }

  checkOpen(): void {
    if (this.#isClosed) throw this.#closedError();
  }

  /** Call this before the program gets data that has waited in a buffer. */
  checkUser(): void {
    if (this.#departure) throw this.#departure;
  }

  /** Fails these calls with `reason`, and returns the calls of the next user. */
  succeed(reason: KvorumCallError): Calls {
    const { reopen } = this.#deps;
    invariant(reopen !== undefined, 'a client that follows its user can reopen');
    this.#departure = reason;
    // The transport's failures no longer concern anybody.
    this.close().catch(() => undefined);
    return reopen();
  }

  #closedError(): Error {
    return this.#departure ?? new BadResource();
  }

  /** Keeps the process alive until `work` settles. */
  holdProcess<T>(work: Promise<T>): Promise<T> {
    return this.#deps.hold?.until(work) ?? work;
  }

  /**
   * Makes `close` wait up to `consumerDrainMsMax` for `work`, which must end by itself; see `link`. After a close, the
   * result also waits for the transport, whose timers Deno's tests would report as leaks.
   */
  async trackConsumer(work: Promise<void>): Promise<void> {
    this.#consumers.add(work);
    try {
      await work;
    } finally {
      this.#consumers.delete(work);
      await this.#transportClosed;
    }
  }

  /** Fails the calls in flight and closes the transport. Consumers still settle their messages. Idempotent. */
  close(): Promise<void> {
    return (this.#closed ??= this.holdProcess(this.#close()));
  }

  /** Runs a queue handler so that `closeForCaller` can recognize it. */
  async runHandler<T>(handler: () => Promise<T>): Promise<T> {
    const { callerContext } = this.#deps;
    const caller = {};
    this.#handlers.add(caller);
    try {
      return await (callerContext ? callerContext.run(caller, handler) : handler());
    } finally {
      this.#handlers.delete(caller);
      callerContext?.release();
    }
  }

  /** Like `close`, but a queue handler does not wait, because the close waits for the handler. The result may be ignored. */
  closeForCaller(): Promise<void> {
    const { callerContext } = this.#deps;
    const mayBeHandler = callerContext
      ? this.#handlers.has(callerContext.current() ?? this)
      : this.#handlers.size > 0;
    const closed = this.close();
    closed.catch(() => undefined);
    return mayBeHandler ? Promise.resolve() : closed;
  }

  async #close(): Promise<void> {
    this.sender.writes?.flush();
    this.#isClosed = true;
    if (!this.#departure) {
      this.connection.close();
      this.user.close();
      this.client.tokens?.close();
    }
    for (const onClose of this.#onClose) onClose();
    // A write that was waiting for a token fails by itself, and knows that it was not sent.
    if (this.#departure) await nextTurn(this.clock);
    const inOrder = [...this.#pending.entries()].toSorted(([a], [b]) => a - b);
    for (const [, reject] of inOrder) reject(this.#interruptedError());
    const closed = Promise.resolve(this.sender.pacing?.close()).then(() => this.client.close());
    this.#transportClosed = closed;
    const last = Promise.all([closed, this.#drainConsumers()]).then(() => undefined);
    await (this.#deps.closeNode?.(last) ?? last);
  }

  /** A call that the user's departure has interrupted may have been sent. */
  #interruptedError(): Error {
    return this.#departure?.withOutcome('unknown') ?? new BadResource();
  }

  async #drainConsumers(): Promise<void> {
    if (this.#consumers.size === 0) return;
    await within(this.clock, consumerDrainMsMax, Promise.allSettled(this.#consumers));
  }

  /** Runs `work` once the ticket is due, synchronously if it is. Then ends the ticket. */
  whenDue<T>(
    ticket: Ticket,
    deadline: Deadline,
    work: () => Promise<T>,
    isProgress?: (result: T) => boolean,
  ): Promise<T> {
    if (ticket.pendingCount === 0) return this.endingTicket(ticket, work, isProgress);
    // Once `work` has begun, only its own commits can say what an abort or a close means for their outcome.
    const wait = (): Promise<void> => this.order.run(ticket, deadline, () => Promise.resolve());
    return this.endingTicket(ticket, () => this.run(wait, deadline.signal).then(work), isProgress);
  }

  /** Ends the ticket when `work` has settled. A result renews the timeouts of later calls, unless `isProgress` says no. */
  endingTicket<T>(
    ticket: Ticket,
    work: () => Promise<T>,
    isProgress?: (result: T) => boolean,
  ): Promise<T> {
    try {
      const result = work();
      result.then(
        (value) =>
          isProgress?.(value) === false ? this.order.end(ticket) : this.order.onSuccess(ticket),
        () => this.order.end(ticket),
      );
      return result;
    } catch (error) {
      this.order.end(ticket);
      throw error;
    }
  }

  /** Returns one ticket for an operation of several requests. Its calls on `keys` must pass the ticket in their options. */
  placeWrites(keys: readonly Uint8Array[], holder: Holder): Ticket<Commit> {
    const { ticket } = new Commit(this, 'sentUnnamed');
    for (const key of keys) this.order.lines.addWrite(ticket, key, holder);
    return ticket;
  }

  /** Implements the method `holdsKeys` of `Kv`. */
  holdKeys<T>(
    keys: readonly Uint8Array[],
    options: KvCallOptions & Placed,
    work: (options: KvCallOptions & Placed) => Promise<T>,
  ): Promise<T> {
    if (isPlaced(options)) return work(options);
    const deadline = this.deadlineOf(options);
    const ticket = this.placeWrites(keys, 'write');
    const { timeoutMs, signal } = options;
    return this.whenDue(ticket, deadline, () => work({ timeoutMs, signal, [heldTicket]: ticket }));
  }

  /**
   * Commits at most once. Rejects with `OutcomeUnknownError` if that is the outcome. Throws if it cannot start. The first
   * `readCount` checks are the reads of a transaction.
   */
  commit(write: AtomicWrite, options: CallOptions & Placed, readCount = 0): Promise<AtomicOutcome> {
    const deadline = this.deadlineOf(options);
    const held = options[heldTicket];
    if (held) return this.awaitHooks(write.mutations, held.owner.send(write, deadline));
    this.checkOpen();
    options.signal?.throwIfAborted();
    this.sender.writes?.flush();
    const commit = new Commit(this, 'waiting');
    this.order.lines.addCommit(commit.ticket, write, readCount);
    const committed = this.endingTicket(commit.ticket, () => commit.send(write, deadline));
    if (readCount > 0) committed.catch(() => commit.coverReads(write));
    return this.awaitHooks(write.mutations, committed);
  }

  async renewToken(options: CallOptions): Promise<void> {
    const timeoutMs = this.timeoutOf(options);
    try {
      await this.run(async () => await this.client.tokens?.renew(timeoutMs), options.signal);
    } catch (error) {
      // Finding the next user is a success.
      if (!this.#departure || this.user.view.state !== 'signed-in') throw error;
    }
  }

  /** Runs `work`, whose calls each get the time limit. If it `isWrite`, it fails as a commit does. */
  async withClient<T>(
    options: CallOptions,
    work: (client: Pick<KvClient, 'call'>) => Promise<T>,
    isWrite = false,
  ): Promise<T> {
    const excludesTransferTime = options.timeoutMs === undefined;
    const timed = { ...options, timeoutMs: this.timeoutOf(options), excludesTransferTime };
    const call: KvClient['call'] = (method, request) => {
      this.checkOpen();
      options.signal?.throwIfAborted();
      return this.client.call(method, request, timed);
    };
    return await this.run(
      () => work({ call }),
      options.signal,
      (error) => (isWrite ? explainCommitFailure(error, true, options.signal) : error),
    );
  }

  /**
   * Runs `work`, and rejects as soon as `signal` aborts or the database closes; throws if either has happened already.
   * Uses a single promise, because each extra one costs as much as encoding the request.
   */
  run<T>(
    work: () => Promise<T>,
    signal: AbortSignal | undefined,
    explain?: (error: unknown) => unknown,
  ): Promise<T> {
    this.checkOpen();
    signal?.throwIfAborted();
    return new Promise<T>((resolve, reject) => {
      const working = work();
      const id = this.#callCount++;
      const end = (): void => {
        if (!this.#pending.delete(id)) return;
        signal?.removeEventListener('abort', onAbort);
        this.#deps.hold?.release();
      };
      const fail = (error: unknown): void => {
        end();
        reject(explain === undefined ? error : explain(error));
      };
      const onAbort = (): void => fail(reasonOf(signal));
      this.share(signal);
      signal?.addEventListener('abort', onAbort);
      this.#pending.set(id, fail);
      this.#deps.hold?.take();
      working.then((result) => {
        if (this.#departure) return fail(this.#interruptedError());
        end();
        resolve(result);
      }, fail);
    });
  }

  deadlineOf(options: CallOptions): Deadline {
    return new Deadline(this, this.timeoutOf(options), options);
  }

  timeoutOf({ timeoutMs = this.#timeoutMs }: CallOptions): number {
    if (typeof timeoutMs === 'number' && timeoutMs >= 0) return Math.min(timeoutMs, timeoutMsMax);
    throw badArgument('timeoutMs must be a number of milliseconds', timeoutMs);
  }
}

/** Wraps an abort reason that is not an `Error`. */
function reasonOf(signal: AbortSignal | undefined): Error {
  const reason: unknown = signal?.reason;
  return isError(reason) ? reason : new Error('aborted', { cause: reason });
}
