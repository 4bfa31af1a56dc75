/** What surrounds every handler: the deadline, authorization, decoding and encoding, metrics and the audit log. */
import { asMonotonicMs, type MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import { isPromise } from '../../base/realms.ts';
import { SharedBarrier, endOfFailure } from '../../service/index.ts';
import type { CallAccess, CallGuard, RequiredAccess, Gateway, Sink } from '../../service/index.ts';
import { CallSink } from './call-sink.ts';
import type { CallAudit, Recorder } from './admin/call-audit.ts';
import {
  backupMethods,
  DatabaseMovingError,
  DatabaseNotFoundError,
  DeadlineExceededError,
  NoLeaderError,
  UnauthenticatedError,
  droppedResponseError,
  limits,
  kvMethods,
} from '../../api/index.ts';
import type {
  CallFailure,
  CallHead,
  MethodHandler,
  RequestSink,
  ServerCall,
} from '../../net/index.ts';
import type { ListenCall } from './queue-listen.ts';
import { describeFailure, encodeFailure, isReportable, readDetail } from '../../api/wire/index.ts';
import { RequestMeter } from '../request-meter.ts';
import { writeStream } from './stream-writer.ts';
import type { PipelineFailure } from '../../api/wire/index.ts';
import { decodeRequest, encodeResponse } from '../codec/messages.ts';
import { invoke, requireAccess } from './routes.ts';
import type {
  Action,
  Caller,
  DuplexRoute,
  DuplexSession,
  LongLivedRoute,
  Route,
  RouteOf,
  Stream,
  Unary,
} from './routes.ts';

export type CallWrapperDeps = {
  readonly gateway: Gateway;
  readonly clock: Clock;
  /** The clock as clients see it; defaults to `clock`. */
  readonly callerClock?: Clock;
  /** Absent: nothing reads the counts of requests. */
  readonly requests?: RequestMeter;
  readonly guard: CallGuard;
  /** Absent: no audit log is kept. */
  readonly audit?: CallAudit;
  /** Called for an error that is not meant for the client: a bug or corruption. The process must exit (rule C-4). */
  readonly onBug: (error: unknown) => void;
};

/** An audited call before it is authorized. */
type Pending<Result> = Pick<Action<Result>, 'run' | 'cancel'> & {
  readonly record: Recorder | undefined;
};

const needs = {
  read: 'data',
  write: 'data',
  status: 'status',
  admin: 'admin',
  currentAdmin: 'admin',
} as const;

/** A shorter timeout counts as expired, since no response would arrive in time. */
const expiredBelowMs = 2;

export class CallWrapper {
  readonly meters: RequestMeter['operations'];
  readonly #deps: CallWrapperDeps;
  /** Shared by calls with an unknown token, so together they cost the leader one read index request at a time. */
  readonly #barrier: SharedBarrier;

  constructor(deps: CallWrapperDeps) {
    this.#deps = deps;
    this.meters = (deps.requests ?? new RequestMeter(deps.clock)).operations;
    this.#barrier = new SharedBarrier(deps, limits.electionHoldMs);
  }

  wrap(route: Route): MethodHandler {
    if (route.streams === 'none') return this.#unary(route);
    if (route.streams === 'both')
      return { kind: 'stream', isLongLived: true, open: (call) => this.#duplex(route, call) };
    return route.isLongLived
      ? { kind: 'single', handle: (call, bytes) => void this.#longLived(route, call, bytes) }
      : { kind: 'single', handle: (call, bytes) => void this.#stream(route, call, bytes) };
  }

  /** Authorizes, handles and audits one unary request. The caller meters it, and sends the response. */
  run(
    route: RouteOf<Unary>,
    caller: Caller,
    timeoutMs: number | undefined,
    bytes: Uint8Array,
  ): Unary {
    const pending = this.#beginAudit(route, caller, bytes);
    if (pending !== undefined) return this.#runAudited(route, caller, timeoutMs, pending);
    const deadline = this.#deadlineOf(timeoutMs);
    const access = this.#admit(route, caller, deadline);
    return isPromise(access)
      ? access.then((late) => this.#invoke(route, bytes, deadline, late, caller))
      : this.#invoke(route, bytes, deadline, access, caller);
  }

  /** Authorizes a call only to learn where it must go; see `FindDatabase`. */
  findDatabase(
    route: Pick<Route, 'access' | 'path'>,
    call: ServerCall,
    bytes?: Uint8Array,
  ): Unary<number | undefined> {
    const { guard } = this.#deps;
    const find = (hasCaughtUp: boolean): Unary<number | undefined> => {
      try {
        const isBackup = route.path === backupMethods.Save.path;
        const saved =
          isBackup && bytes ? decodeRequest(backupMethods.Save, bytes).database : undefined;
        if (saved === '') return undefined;
        const access = guard.admit(call.head, needs[route.access], hasCaughtUp);
        const chosen =
          access && isBackup
            ? guard.admit({ ...call.head, database: saved }, 'data', hasCaughtUp)
            : access;
        if (chosen !== undefined) return chosen.database;
        const leftMs = this.#deadlineOf(call.timeoutMs) - this.#deps.clock.monotonic();
        return this.#barrier.passWithin(Math.min(leftMs, limits.tokenWaitMsMax)).then(
          async () => await find(true),
          (error: unknown) => {
            this.#reportIfBug(error);
            throw error;
          },
        );
      } catch (error) {
        this.#reportIfBug(error);
        return undefined;
      }
    };
    return find(false);
  }

  /** Converts an error to a status, and reports it to `onBug` if it is not meant for the client. */
  toFailure(error: unknown): CallFailure {
    this.#reportIfBug(error);
    const { grpcCode, message, details } = encodeFailure(error, this.#deps.gateway.leaderAddress);
    return { code: grpcCode, message, details };
  }

  /** Like `toFailure`, for a pipelined request. */
  describeFailure(error: unknown): PipelineFailure {
    this.#reportIfBug(error);
    return describeFailure(error, this.#deps.gateway.leaderAddress);
  }

  /** Returns the failure of any call with these headers, if this node can decide that without catching up. */
  findRefusal(head: CallHead, hasCaughtUp = false): CallFailure | undefined {
    try {
      // Passes a copy: the guard caches its decision per `head` object, and the call may need more than data access.
      this.#deps.guard.admit({ ...head }, 'data', hasCaughtUp);
      return undefined;
    } catch (error) {
      return this.toFailure(error);
    }
  }

  /** Like `findRefusal`, but catches up with the cluster if necessary. */
  async awaitRefusal(head: CallHead): Promise<CallFailure | undefined> {
    return (
      this.findRefusal(head) ??
      (await this.#barrier.passWithin(limits.tokenWaitMsMax).then(
        () => this.findRefusal(head, true),
        (error: unknown) => this.toFailure(error),
      ))
    );
  }

  #invoke(
    route: RouteOf<Unary>,
    bytes: Uint8Array,
    deadline: MonotonicMs,
    access: CallAccess,
    caller: Caller,
  ): Unary {
    if (
      access.isReadOnly &&
      (route.path === kvMethods.Atomic.path || route.path === kvMethods.AtomicOnce.path)
    ) {
      const { audit, clock, callerClock = clock } = this.#deps;
      audit?.recordReadOnlyWrite(
        caller,
        route.toAudited?.(bytes) ?? bytes,
        access.database,
        callerClock.wall(),
      );
    }
    const response = invoke(route, bytes, deadline, access, caller);
    if (!isPromise(response) || !route.isRechecked) return response;
    return response.then((late: object) => {
      this.#requireSame(caller, access);
      return late;
    });
  }

  /** Returns undefined unless the method is audited. Only an authorized caller learns that its request is invalid. */
  #beginAudit<Result>(
    route: RouteOf<Result>,
    caller: Caller,
    bytes: Uint8Array,
  ): Pending<Result> | undefined {
    if (route.audit === undefined) return undefined;
    let action: Action<Result> | undefined;
    let invalid: unknown;
    try {
      action = route.handle(decodeRequest(route, bytes));
    } catch (error) {
      this.#reportIfBug(error);
      invalid = error;
    }
    return {
      record: this.#deps.audit?.begin(route.audit, caller, action),
      run: (deadline, access) => {
        requireAccess(route, access);
        if (action === undefined) throw invalid;
        return action.run(deadline, access);
      },
      cancel: () => action?.cancel?.(),
    };
  }

  async #runAudited(
    route: RouteOf<Unary>,
    caller: Caller,
    timeoutMs: number | undefined,
    pending: Pending<Unary>,
  ): Promise<object> {
    try {
      const deadline = this.#deadlineOf(timeoutMs);
      const response = await pending.run(deadline, await this.#admit(route, caller, deadline));
      pending.record?.({ outcome: 'done' }, response);
      return response;
    } catch (error) {
      recordFailure(pending.record, error);
      throw error;
    }
  }

  #admit(route: Pick<Route, 'access'>, caller: Caller, deadline: MonotonicMs): Unary<CallAccess> {
    const { gateway, guard } = this.#deps;
    const need = needs[route.access];
    const access = guard.admit(caller.head, need);
    if (access === undefined) return this.#admitAfterCatchUp(caller, need, deadline);
    if (route.access !== 'currentAdmin') return access;
    return gateway.readBarrier({ deadline }).then(() => this.#admitCaughtUp(caller, need));
  }

  /** Waits for this node to catch up with the cluster, then authorizes the call. */
  async #admitAfterCatchUp(
    call: Caller,
    need: RequiredAccess,
    deadline: MonotonicMs,
  ): Promise<CallAccess> {
    const { clock } = this.#deps;
    await this.#barrier.passWithin(Math.min(deadline - clock.monotonic(), limits.tokenWaitMsMax));
    return this.#admitCaughtUp(call, need);
  }

  #admitCaughtUp({ head }: Caller, need: RequiredAccess): CallAccess {
    const access = this.#deps.guard.admit(head, need, true);
    invariant(access !== undefined, 'the guard must decide once the node has caught up');
    return access;
  }

  #unary(route: RouteOf<Unary>): MethodHandler {
    const meter = this.meters[route.metric];
    const fail = (call: ServerCall, startedAt: number, error: unknown): void => {
      meter.end(startedAt, call.head, error);
      call.fail(this.toFailure(error));
    };
    const succeed = (call: ServerCall, startedAt: number, response: object): void => {
      if (call.tryRespond(encodeResponse(route, response))) meter.end(startedAt, call.head);
      else fail(call, startedAt, droppedResponseError(route.metric === 'atomic'));
    };
    return {
      kind: 'single',
      handle: (call, request) => {
        const startedAt = meter.begin();
        try {
          const response = this.run(route, call, call.timeoutMs, request);
          if (!isPromise(response)) succeed(call, startedAt, response);
          else {
            response.then(
              (message: object) => succeed(call, startedAt, message),
              (error: unknown) => fail(call, startedAt, error),
            );
          }
        } catch (error) {
          fail(call, startedAt, error);
        }
      },
    };
  }

  async #stream(route: RouteOf<Stream>, call: ServerCall, bytes: Uint8Array): Promise<void> {
    const meter = this.meters[route.metric];
    // Timed until the first message, because the client sets the pace of the others.
    const startedAt = meter.begin();
    let isTimed = false;
    const measure = (error?: unknown): void => {
      if (!isTimed) meter.end(startedAt, call.head, error);
      else if (error !== undefined) meter.fail(error);
      isTimed = true;
    };
    const pending = this.#beginAudit(route, call, bytes);
    try {
      const deadline = this.#deadlineOf(call.timeoutMs);
      const admitted = this.#admit(route, call, deadline);
      const access = isPromise(admitted) ? await admitted : admitted;
      const messages =
        pending?.run(deadline, access) ?? invoke(route, bytes, deadline, access, call);
      await writeStream(call, messages, {
        clock: this.#deps.clock,
        method: route,
        // A stream can last minutes, so access is rechecked for each message.
        checkAccess: () => {
          if (needs[route.access] === 'data') this.#requireSame(call, access);
          else this.#admitCaughtUp(call, needs[route.access]);
          measure();
        },
        onGone: () => pending?.cancel?.(),
        onEnding: () =>
          pending?.record?.(
            call.isCancelled ? { outcome: 'failed', code: 'CANCELLED' } : { outcome: 'done' },
          ),
      });
    } catch (error) {
      measure(error);
      recordFailure(pending?.record, error);
      call.fail(this.toFailure(error));
    }
  }

  async #longLived(route: LongLivedRoute, call: ServerCall, bytes: Uint8Array): Promise<void> {
    await this.#openLongLived(route, call, (context, fail, checkExpiry) => {
      const plain = new CallSink(call, fail);
      const sink = checkExpiry ? checkedSink(plain, checkExpiry, () => stream.close()) : plain;
      const stream: { close(): void } = route.handle(decodeRequest(route, bytes), context, sink);
      const end = (): void => {
        stream.close();
        call.end();
      };
      call.onCancelled = end;
      // `onCancelled` does not fire for an earlier cancellation.
      if (call.isCancelled) end();
    });
  }

  /** Decodes no message before the client is authorized. */
  #duplex(route: DuplexRoute, call: ServerCall): RequestSink {
    let session: DuplexSession | undefined;
    const begun = this.#openLongLived(route, call, (context, fail, checkExpiry) => {
      const abort = new AbortController();
      const isLost = (): boolean => call.isLost === true;
      session = route.handle({ ...context, signal: abort.signal, isLost });
      const deps = {
        clock: this.#deps.clock,
        method: route,
        onGone: () => abort.abort(),
        ...(checkExpiry && { checkAccess: checkExpiry }),
      };
      writeStream(call, session.messages(), deps).catch(fail);
    });
    return {
      onMessage: (bytes) =>
        session === undefined
          ? begun.then(async () => await session?.take(bytes))
          : session.take(bytes),
      onEnd: () => void begun.then(() => session?.finish()),
    };
  }

  /** Counts and authorizes a stream that is not timed and has no default deadline. Never rejects. */
  async #openLongLived(
    route: LongLivedRoute | DuplexRoute,
    call: ServerCall,
    open: (
      context: Omit<ListenCall, 'signal'> & Pick<CallAccess, 'prefixes'>,
      fail: (error: unknown) => void,
      /** Present if the token expires, which no log entry announces. It must precede each message, even a keepalive. */
      checkExpiry: (() => void) | undefined,
    ) => void,
  ): Promise<void> {
    const { head, timeoutMs } = call;
    const meter = this.meters[route.metric];
    meter.begin();
    const fail = (error: unknown): void => {
      meter.fail(error);
      call.fail(this.toFailure(error));
    };
    try {
      const need = needs[route.access];
      const access =
        this.#deps.guard.admit(head, need) ??
        (await this.#admitAfterCatchUp(call, need, this.#deadlineOf(timeoutMs)));
      requireAccess(route, access);
      const { database, prefixes, expiresMs } = access;
      const deadline = timeoutMs === undefined ? undefined : this.#deadlineAfter(timeoutMs);
      const checkAccess = (): void => this.#requireSame(call, access);
      const checkExpiry = expiresMs === undefined ? undefined : checkAccess;
      open({ deadline, database, prefixes, checkAccess }, fail, checkExpiry);
    } catch (error) {
      fail(error);
    }
  }

  /** Throws if a new call with the same headers would be rejected, or would reach other data. */
  #requireSame(call: Caller, { database, prefixes }: CallAccess): void {
    const access = this.#deps.guard.admit(call.head, 'stream');
    // The token is unknown, and this node may be too far behind to reject it.
    if (access === undefined) throw new NoLeaderError();
    if (access.database !== database) {
      throw new DatabaseNotFoundError('the database of this call no longer exists');
    }
    if (access.prefixes?.digest !== prefixes?.digest)
      throw new UnauthenticatedError(
        'the token was revoked, and created again with other prefixes',
      );
  }

  /** Returns a deadline slightly before the client's, so that the client still receives the outcome. */
  #deadlineOf(timeoutMs: number | undefined): MonotonicMs {
    if (timeoutMs === undefined) {
      return asMonotonicMs(this.#deps.clock.monotonic() + limits.defaultDeadlineMs);
    }
    if (timeoutMs < expiredBelowMs) throw new DeadlineExceededError('not-applied');
    return this.#deadlineAfter(Math.min(timeoutMs, limits.deadlineMsMax));
  }

  #deadlineAfter(timeoutMs: number): MonotonicMs {
    const marginMs = Math.min(limits.deadlineMarginMs, timeoutMs / 10);
    return asMonotonicMs(this.#deps.clock.monotonic() + timeoutMs - marginMs);
  }

  #reportIfBug(error: unknown): void {
    if (!isReportable(error)) this.#deps.onBug(error);
  }
}

/** Once `check` throws, closes the stream and ends the call instead of writing. */
function checkedSink(sink: Sink, check: () => void, close: () => void): Sink {
  return {
    get isTimed() {
      return sink.isTimed;
    },
    end: (error) => sink.end(error),
    tryWrite(message, onSent) {
      try {
        check();
      } catch (error) {
        // The stream may be writing from its constructor.
        queueMicrotask(close);
        sink.end(error);
        return true;
      }
      return sink.tryWrite(message, onSent);
    },
  };
}

/** The audit log records what the client is told. A call that follows its database is recorded there. */
function recordFailure(record: Recorder | undefined, error: unknown): void {
  if (error instanceof DatabaseMovingError) return;
  record?.(endOfFailure(readDetail(describeFailure(error, undefined).detail)));
}
