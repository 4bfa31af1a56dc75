/** What surrounds every handler: the deadline, authorization, decoding and encoding, metrics and the audit log. */
import { owned } from '../../base/byte-arrays.ts';
import { asMonotonicMs, type MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { codeOf } from '../../base/errors.ts';
import { isPromise } from '../../base/realms.ts';
import { endOfFailure } from '../../service/index.ts';
import type { Grant, CallGuard, Gateway } from '../../service/index.ts';
import { CallSink } from './call-sink.ts';
import type { CallAudit, Recorder } from './admin/call-audit.ts';
import {
  backupMethods,
  DatabaseMovingError,
  DeadlineExceededError,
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
  LongLivedCall,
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
  currentAdmin: 'currentAdmin',
} as const;

/** The relay leaves these to the handler, which counts and audits them. */
const finalRefusals: ReadonlySet<unknown> = new Set([
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
  'DATABASE_NOT_FOUND',
]);

/** A shorter timeout counts as expired, since no response would arrive in time. */
const expiredBelowMs = 2;

export class CallWrapper {
  readonly meters: RequestMeter['operations'];
  readonly #deps: CallWrapperDeps;

  constructor(deps: CallWrapperDeps) {
    this.#deps = deps;
    this.meters = (deps.requests ?? new RequestMeter(deps.clock)).operations;
  }

  wrap(route: Route): MethodHandler {
    if (route.streams === 'none') return this.#unary(route);
    if (route.streams === 'both')
      return { kind: 'stream', isLongLived: true, open: (call) => this.#duplex(route, call) };
    return route.isLongLived
      ? { kind: 'single', handle: (call, bytes) => void this.#longLived(route, call, owned(bytes)) }
      : { kind: 'single', handle: (call, bytes) => void this.#stream(route, call, owned(bytes)) };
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
  ): Unary<Grant | undefined> {
    const { guard } = this.#deps;
    const { head } = call;
    try {
      const isBackup = route.path === backupMethods.Save.path;
      const saved =
        isBackup && bytes ? decodeRequest(backupMethods.Save, bytes).database : undefined;
      if (saved === '') return undefined;
      const deadline = this.#deadlineOf(call.timeoutMs);
      const choose = (own: Grant): Unary<Grant> =>
        isBackup ? guard.authorize({ ...head, database: saved }, 'data', deadline) : own;
      const own = this.#admit(route, call, deadline);
      const chosen = isPromise(own) ? own.then(choose) : choose(own);
      if (!isPromise(chosen)) return chosen;
      return chosen.catch((error: unknown) => {
        this.#reportIfBug(error);
        if (finalRefusals.has(codeOf(error))) return undefined;
        throw error;
      });
    } catch (error) {
      this.#reportIfBug(error);
      return undefined;
    }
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
  findRefusal(head: CallHead): CallFailure | undefined {
    try {
      this.#deps.guard.admit(head, 'data');
      return undefined;
    } catch (error) {
      return this.toFailure(error);
    }
  }

  /** Like `findRefusal`, but catches up with the cluster if necessary. */
  async awaitRefusal(head: CallHead): Promise<CallFailure | undefined> {
    try {
      await this.#deps.guard.authorize(head, 'data');
      return undefined;
    } catch (error) {
      return this.toFailure(error);
    }
  }

  #invoke(
    route: RouteOf<Unary>,
    bytes: Uint8Array,
    deadline: MonotonicMs,
    access: Grant,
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
      access.recheck();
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

  #admit(route: Pick<Route, 'access'>, caller: Caller, deadline: MonotonicMs): Unary<Grant> {
    return this.#deps.guard.authorize(caller.head, needs[route.access], deadline);
  }

  #unary(route: RouteOf<Unary>): MethodHandler {
    const meter = this.meters[route.metric];
    const fail = (
      call: ServerCall,
      request: Uint8Array,
      startedAt: number,
      error: unknown,
    ): void => {
      meter.end(startedAt, error)?.({ head: call.head, method: route, request });
      call.fail(this.toFailure(error));
    };
    const succeed = (
      call: ServerCall,
      request: Uint8Array,
      startedAt: number,
      response: object,
    ): void => {
      if (call.tryRespond(encodeResponse(route, response)))
        meter.end(startedAt)?.({ head: call.head, method: route, request, response });
      else fail(call, request, startedAt, droppedResponseError(route.metric === 'atomic'));
    };
    return {
      kind: 'single',
      handle: (call, request) => {
        const startedAt = meter.begin();
        try {
          const response = this.run(route, call, call.timeoutMs, request);
          if (!isPromise(response)) succeed(call, request, startedAt, response);
          else {
            response.then(
              (message: object) => succeed(call, request, startedAt, message),
              (error: unknown) => fail(call, request, startedAt, error),
            );
          }
        } catch (error) {
          fail(call, request, startedAt, error);
        }
      },
    };
  }

  async #stream(route: RouteOf<Stream>, call: ServerCall, bytes: Uint8Array): Promise<void> {
    const meter = this.meters[route.metric];
    // Timed until the first message, because the client sets the pace of the others.
    const startedAt = meter.begin();
    let isTimed = false;
    const measure = (response: object | undefined, error?: unknown): void => {
      if (isTimed && error !== undefined) meter.fail(error);
      else {
        const report = isTimed ? meter.continue() : meter.end(startedAt, error);
        report?.({ head: call.head, method: route, request: bytes, response });
      }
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
        checkAccess: (message) => {
          access.recheck();
          measure(message);
        },
        onGone: () => pending?.cancel?.(),
        onEnding: () =>
          pending?.record?.(
            call.isCancelled ? { outcome: 'failed', code: 'CANCELLED' } : { outcome: 'done' },
          ),
      });
    } catch (error) {
      measure(undefined, error);
      recordFailure(pending?.record, error);
      call.fail(this.toFailure(error));
    }
  }

  async #longLived(route: LongLivedRoute, call: ServerCall, bytes: Uint8Array): Promise<void> {
    await this.#openLongLived(route, call, (context, fail) => {
      const stream = route.handle(decodeRequest(route, bytes), context, new CallSink(call, fail));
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
    const begun = this.#openLongLived(route, call, (context, fail) => {
      const abort = new AbortController();
      const isLost = (): boolean => call.isLost === true;
      session = route.handle({ ...context, signal: abort.signal, isLost });
      const deps = {
        clock: this.#deps.clock,
        method: route,
        onGone: () => abort.abort(),
        checkAccess: context.grant.recheck,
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
    open: (context: LongLivedCall, fail: (error: unknown) => void) => void,
  ): Promise<void> {
    const { timeoutMs } = call;
    const meter = this.meters[route.metric];
    meter.begin();
    const fail = (error: unknown): void => {
      meter.fail(error);
      call.fail(this.toFailure(error));
    };
    try {
      const admitted = this.#admit(route, call, this.#deadlineOf(timeoutMs));
      const access = isPromise(admitted) ? await admitted : admitted;
      requireAccess(route, access);
      const deadline = timeoutMs === undefined ? undefined : this.#deadlineAfter(timeoutMs);
      open({ grant: access, deadline }, fail);
    } catch (error) {
      fail(error);
    }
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

/** The audit log records what the client is told. A call that follows its database is recorded there. */
function recordFailure(record: Recorder | undefined, error: unknown): void {
  if (error instanceof DatabaseMovingError) return;
  record?.(endOfFailure(readDetail(describeFailure(error, undefined).detail)));
}
