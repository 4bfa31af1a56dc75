/**
 * The KV, Queue and Admin services as handlers by path, independent of the transport. Computes deadlines, authorizes
 * calls, and converts errors to statuses.
 */
import { asMonotonicMs, type MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import { SharedBarrier } from '../../service/index.ts';
import type {
  CallAccess,
  CallGuard,
  ChangesPort,
  CompactionPort,
  ContinuousBackupPort,
  Outlet,
  RequiredAccess,
  ScrubPort,
  WatchPort,
} from '../../service/index.ts';
import { AdminService, type AdminServiceDeps } from './admin/admin-service.ts';
import { BackupService, type OpenBackup } from './admin/backup-service.ts';
import { BlobService } from './blob-service.ts';
import { CallOutlet } from './call-outlet.ts';
import type { CallAudit } from './admin/call-audit.ts';
import type { CatalogService } from './admin/catalog-service.ts';
import { ChangesService } from './changes-service.ts';
import { continuousBackupMethods } from './admin/continuous-backup-service.ts';
import {
  DatabaseNotFoundError,
  DeadlineExceededError,
  NoLeaderError,
  OverloadedError,
  unreadResponsesMessage,
  limits,
} from '../../api/index.ts';
import type {
  CallFailure,
  CallHead,
  MethodHandler,
  RequestSink,
  ServerCall,
} from '../../net/index.ts';
import { KvService, type UnaryResponse } from './kv-service.ts';
import { PipelineService } from './pipeline-service.ts';
import { respondToProbe } from './probe-service.ts';
import type { ListenSession } from './queue-listen.ts';
import type { QueueService } from './queue-service.ts';
import { describeFailure, encodeFailure, isReportable } from '../../api/wire/index.ts';
import { RequestMeter, type OperationMeter } from '../request-meter.ts';
import { writeStream, type StreamedMessage } from './stream-writer.ts';
import { WatchService, type LongLivedCall } from './watch-service.ts';

export type ClientServicesDeps = AdminServiceDeps & {
  readonly clock: Clock;
  /** The clock as clients see it; defaults to `clock`. */
  readonly callerClock?: Clock;
  /** Absent: nothing reads the counts of requests. */
  readonly requests?: RequestMeter;
  /** Absent: Watch is not served. */
  readonly watch?: WatchPort;
  /** Absent: the Backup service is not served. */
  readonly openBackup?: OpenBackup;
  /** Absent: Changes is not served. */
  readonly changes?: ChangesPort;
  /** Absent: the Queue service is not served. */
  readonly queues?: QueueService;
  /** Authorizes every call. */
  readonly guard: CallGuard;
  /** Absent: the calls for continuous backup are not served. */
  readonly continuousBackup?: ContinuousBackupPort;
  /** Absent: Compact is not served. */
  readonly compaction?: CompactionPort;
  /** Absent: Scrub is not served. */
  readonly scrub?: ScrubPort;
  /** Absent: the database and token calls are not served. */
  readonly catalog?: CatalogService;
  /** Absent: no audit log is kept. */
  readonly audit?: CallAudit;
  /** Called for an error that is not meant for the client: a bug or corruption. The process must exit (rule C-4). */
  readonly onBug: (error: unknown) => void;
};

type UnaryHandler = (
  request: Uint8Array,
  deadline: MonotonicMs,
  access: CallAccess,
) => UnaryResponse;
type StreamHandler = (
  request: Uint8Array,
  deadline: MonotonicMs,
  access: CallAccess,
) => AsyncGenerator<StreamedMessage, void, undefined>;

type LongLivedHandler = (
  request: Uint8Array,
  call: LongLivedCall,
  outlet: Outlet,
) => { close(): void };

/** A shorter timeout counts as expired, since no response would arrive in time. */
const expiredBelowMs = 2;

export const kvServiceName = 'kvorum.kv.v1.KV';
const queueServiceName = 'kvorum.queue.v1.Queue';
const backupServiceName = 'kvorum.backup.v1.Backup';
const adminServiceName = 'kvorum.admin.v1.Admin';

export class ClientServices {
  /** By path. `KV.Pipeline` is served by `pipelines`. */
  readonly handlers: ReadonlyMap<string, MethodHandler>;
  readonly pipelines: PipelineService;
  readonly #deps: ClientServicesDeps;
  readonly #meters: RequestMeter['operations'];
  /** Shared by calls with an unknown token, so together they cost the leader one read index request at a time. */
  readonly #barrier: SharedBarrier;

  constructor(deps: ClientServicesDeps) {
    this.#deps = deps;
    this.#meters = (deps.requests ?? new RequestMeter(deps.clock)).operations;
    this.#barrier = new SharedBarrier(deps, limits.electionHoldMs);
    const kv = new KvService({ ...deps, clock: deps.callerClock ?? deps.clock });
    this.pipelines = new PipelineService({
      ...deps,
      kv,
      meters: this.#meters,
      admit: (...args) => this.#admit(...args),
      admitRead: (...args) => this.#admitRead(...args),
      isAuthenticated: (head) => deps.guard.isAuthenticated(head),
      toFailure: (error) => {
        this.#reportIfBug(error);
        return describeFailure(error, deps.gateway.leaderAddress);
      },
      toCallFailure: (error) => this.toFailure(error),
    });
    const services = {
      [kvServiceName]: this.#kvMethods(kv),
      [queueServiceName]: this.#queueMethods(),
      [backupServiceName]: this.#backupMethods(),
      [adminServiceName]: this.#adminMethods(),
    };
    this.handlers = new Map(
      Object.entries(services).flatMap(([service, methods]) =>
        Object.entries(methods).map(([name, handler]) => {
          const path = `/${service}/${name}`;
          return [path, deps.audit?.wrap(path, handler) ?? handler] as const;
        }),
      ),
    );
  }

  /** Converts an error to a status, and reports it to `onBug` if it is not meant for the client. */
  toFailure(error: unknown): CallFailure {
    this.#reportIfBug(error);
    const { grpcCode, message, details } = encodeFailure(error, this.#deps.gateway.leaderAddress);
    return { code: grpcCode, message, details };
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

  #kvMethods(kv: KvService): Readonly<Record<string, MethodHandler>> {
    const { watch, changes } = this.#deps;
    const watchService = watch && new WatchService({ ...this.#deps, watch });
    const changesService = changes && new ChangesService({ ...this.#deps, changes });
    const blobs = new BlobService(this.#deps);
    const { get, list, atomic, session, blobWrite, blobRead } = this.#meters;
    const read = kv.get.bind(kv);
    return {
      ...(watchService && {
        Watch: this.#longLived(this.#meters.watch, (...call) => watchService.watch(...call)),
      }),
      ...(changesService && {
        Changes: this.#longLived(this.#meters.changes, (...call) =>
          changesService.changes(...call),
        ),
      }),
      Get: this.#responding(get, (call, request) => this.#admitRead(call, request, read)),
      Probe: this.#unary(this.#meters.status, (request, _, access) =>
        respondToProbe(request, this.#deps.gateway, access),
      ),
      List: this.#streaming(list, (...call) => kv.list(...call)),
      Atomic: this.#responding(atomic, (call, request) =>
        this.#admit(call, request, (...args) => kv.atomic(...args, call)),
      ),
      OpenSession: this.#unary(session, (...call) => kv.openSession(...call)),
      CloseSession: this.#unary(session, (...call) => kv.closeSession(...call)),
      BeginBlob: this.#unary(blobWrite, async (...call) => await blobs.begin(...call)),
      WriteBlob: this.#unary(blobWrite, async (...call) => await blobs.write(...call)),
      AbortBlob: this.#unary(blobWrite, async (...call) => await blobs.abort(...call)),
      ReadBlob: this.#streaming(blobRead, (...call) => blobs.read(...call)),
    };
  }

  #adminMethods(): Readonly<Record<string, MethodHandler>> {
    const admin = new AdminService(this.#deps);
    const { compaction, scrub } = this.#deps;
    return {
      Status: this.#status((request, head) => admin.status(request, head)),
      ...continuousBackupMethods(this.#deps.continuousBackup, (handle) =>
        this.#strictlyAdministrative(handle),
      ),
      Members: this.#administrative((request) => admin.members(request)),
      ChangeMembership: this.#administrative(
        async (request, deadline) => await admin.changeMembership(request, deadline),
      ),
      TransferLeadership: this.#administrative(
        async (request, deadline) => await admin.transferLeadership(request, deadline),
      ),
      SetPlacement: this.#administrative(
        async (request, deadline) => await admin.setPlacement(request, deadline),
      ),
      ...(compaction && {
        Compact: this.#administrative((request) => admin.compact(request, compaction)),
      }),
      ...(scrub && { Scrub: this.#administrative((request) => admin.scrub(request, scrub)) }),
      ...this.#catalogMethods(),
    };
  }

  #queueMethods(): Readonly<Record<string, MethodHandler>> {
    const { queues } = this.#deps;
    if (queues === undefined) return {};
    const { queuePoll, queueRead, queueWrite } = this.#meters;
    const change = (isRetry: boolean): MethodHandler =>
      this.#unary(
        queueWrite,
        async (request, deadline, access) =>
          await queues.changeDeadLetters(request, { deadline, isRetry }, access),
      );
    return {
      Listen: { kind: 'stream', isLongLived: true, open: (call) => this.#listen(call, queues) },
      Poll: this.#unary(queuePoll, async (...call) => await queues.poll(...call)),
      Settle: this.#unary(queueWrite, async (...call) => await queues.settle(...call)),
      Extend: this.#unary(queueWrite, async (...call) => await queues.extend(...call)),
      Peek: this.#unary(queueRead, async (...call) => await queues.peek(...call)),
      Stats: this.#unary(queueRead, async (...call) => await queues.stats(...call)),
      ListDeadLetters: this.#unary(
        queueRead,
        async (...call) => await queues.listDeadLetters(...call),
      ),
      RetryDeadLetters: change(true),
      PurgeDeadLetters: change(false),
    };
  }

  #backupMethods(): Readonly<Record<string, MethodHandler>> {
    const { openBackup, guard } = this.#deps;
    if (openBackup === undefined) return {};
    const backups = new BackupService({ ...this.#deps, openBackup });
    const save = async (call: ServerCall, request: Uint8Array): Promise<void> => {
      const deadline = this.#deadlineOf(call);
      if (guard.admit(call.head, 'admin') === undefined)
        await this.#admitAfterCatchUp(call, 'admin', deadline);
      const checkAccess = (): void => void guard.admit(call.head, 'admin', true);
      await backups.save(call, request, { deadline, checkAccess });
    };
    const handle = (call: ServerCall, request: Uint8Array): void => {
      save(call, request).catch(this.#beginStream(this.#meters.backup, call));
    };
    return { Save: { kind: 'single', handle } };
  }

  /** Decodes no message before the client is authorized. */
  #listen(call: ServerCall, queues: QueueService): RequestSink {
    let session: ListenSession | undefined;
    const fail = this.#beginStream(this.#meters.queueListen, call);
    const begun = this.#beginListening(call, queues, fail).then((opened) => {
      session = opened;
    }, fail);
    return {
      onMessage: (bytes) =>
        session === undefined
          ? begun.then(async () => await session?.take(bytes))
          : session.take(bytes),
      onEnd: () => {
        void begun.then(() => session?.finish());
      },
    };
  }

  async #beginListening(
    call: ServerCall,
    queues: QueueService,
    fail: (error: unknown) => void,
  ): Promise<ListenSession> {
    const { clock, guard } = this.#deps;
    const access =
      guard.admit(call.head, 'data') ??
      (await this.#admitAfterCatchUp(call, 'data', this.#deadlineOf(call)));
    const { database } = access;
    const abort = new AbortController();
    const deadline = call.timeoutMs === undefined ? undefined : this.#deadlineAfter(call.timeoutMs);
    const checkAccess = (): void => this.#requireDatabase(call, database);
    const session = queues.listen(
      { database, deadline, signal: abort.signal, checkAccess },
      access,
    );
    writeStream(call, session.messages(), { clock, onGone: () => abort.abort() }).catch(fail);
    return session;
  }

  #catalogMethods(): Readonly<Record<string, MethodHandler>> {
    const { catalog } = this.#deps;
    if (catalog === undefined) return {};
    type Change = (request: Uint8Array, deadline: MonotonicMs) => Promise<Uint8Array>;
    const strict = (handle: Change): MethodHandler => this.#strictlyAdministrative(handle);
    return {
      CreateDatabase: strict(async (...call) => await catalog.createDatabase(...call)),
      DropDatabase: strict(async (...call) => await catalog.dropDatabase(...call)),
      LoadDatabase: strict(async (...call) => await catalog.loadDatabase(...call)),
      ReplaceDatabase: strict(async (...call) => await catalog.replaceDatabase(...call)),
      ListDatabases: strict(async (...call) => await catalog.listDatabases(...call)),
      CreateToken: strict(async (...call) => await catalog.createToken(...call)),
      RevokeToken: strict(async (...call) => await catalog.revokeToken(...call)),
      ListTokens: strict(async (...call) => await catalog.listTokens(...call)),
    };
  }

  /** Needs no leader for a known token, because operators call it to diagnose an isolated node. */
  #status(handle: (request: Uint8Array, head: CallHead) => Uint8Array): MethodHandler {
    return this.#responding(this.#meters.status, (call, request) => {
      const deadline = this.#deadlineOf(call);
      return this.#deps.guard.admit(call.head, 'status') === undefined
        ? this.#admitAfterCatchUp(call, 'status', deadline).then(() => handle(request, call.head))
        : handle(request, call.head);
    });
  }

  #unary(meter: OperationMeter, handle: UnaryHandler): MethodHandler {
    return this.#responding(meter, (call, request) => this.#admit(call, request, handle));
  }

  #admit(
    call: Pick<ServerCall, 'head' | 'timeoutMs'>,
    request: Uint8Array,
    handle: UnaryHandler,
  ): UnaryResponse {
    const deadline = this.#deadlineOf(call);
    const access = this.#deps.guard.admit(call.head, 'data');
    return access === undefined
      ? this.#admitAfterCatchUp(call, 'data', deadline).then((late) =>
          handle(request, deadline, late),
        )
      : handle(request, deadline, access);
  }

  /** Like `#admit`, and checks again after a wait: the awaited entries may have revoked the token or dropped the database. */
  #admitRead(
    call: Pick<ServerCall, 'head' | 'timeoutMs'>,
    request: Uint8Array,
    handle: UnaryHandler,
  ): UnaryResponse {
    return this.#admit(call, request, (bytes, deadline, access) => {
      const response = handle(bytes, deadline, access);
      if (response instanceof Uint8Array) return response;
      return response.then((late) => {
        this.#requireDatabase(call, access.database);
        return late;
      });
    });
  }

  #administrative(
    handle: (request: Uint8Array, deadline: MonotonicMs) => UnaryResponse,
  ): MethodHandler {
    return this.#responding(this.#meters.admin, (call, request) => {
      const deadline = this.#deadlineOf(call);
      return this.#deps.guard.admit(call.head, 'admin') === undefined
        ? this.#admitAfterCatchUp(call, 'admin', deadline).then(() => handle(request, deadline))
        : handle(request, deadline);
    });
  }

  /** Authorizes after a read barrier: a stale decision could let a revoked token create new ones. */
  #strictlyAdministrative(
    handle: (request: Uint8Array, deadline: MonotonicMs) => Promise<Uint8Array>,
  ): MethodHandler {
    return this.#responding(this.#meters.admin, async (call, request) => {
      const deadline = this.#deadlineOf(call);
      const { gateway, guard } = this.#deps;
      if (guard.admit(call.head, 'admin') === undefined)
        await this.#admitAfterCatchUp(call, 'admin', deadline);
      else {
        await gateway.readBarrier({ deadline });
        guard.admit(call.head, 'admin', true);
      }
      return await handle(request, deadline);
    });
  }

  /** Waits for this node to catch up with the cluster, then authorizes the call. */
  async #admitAfterCatchUp(
    call: Pick<ServerCall, 'head'>,
    need: RequiredAccess,
    deadline: MonotonicMs,
  ): Promise<CallAccess> {
    const { clock, guard } = this.#deps;
    await this.#barrier.passWithin(Math.min(deadline - clock.monotonic(), limits.tokenWaitMsMax));
    const access = guard.admit(call.head, need, true);
    invariant(access !== undefined, 'the guard must decide once the node has caught up');
    return access;
  }

  #responding(
    meter: OperationMeter,
    handle: (call: ServerCall, request: Uint8Array) => UnaryResponse,
  ): MethodHandler {
    const fail = (call: ServerCall, startedAt: number, error: unknown): void => {
      meter.end(startedAt, call.head, error);
      call.fail(this.toFailure(error));
    };
    // A write's response is always small enough to be accepted, so overload never hides a write's outcome.
    const succeed = (call: ServerCall, startedAt: number, response: Uint8Array): void => {
      if (call.tryRespond(response)) meter.end(startedAt, call.head);
      else fail(call, startedAt, new OverloadedError(unreadResponsesMessage));
    };
    return {
      kind: 'single',
      handle: (call, request) => {
        const startedAt = meter.begin();
        try {
          const response = handle(call, request);
          if (response instanceof Uint8Array) succeed(call, startedAt, response);
          else {
            response.then(
              (message) => succeed(call, startedAt, message),
              (error: unknown) => fail(call, startedAt, error),
            );
          }
        } catch (error) {
          fail(call, startedAt, error);
        }
      },
    };
  }

  #streaming(meter: OperationMeter, handle: StreamHandler): MethodHandler {
    const { clock, guard } = this.#deps;
    const stream = async (call: ServerCall, request: Uint8Array): Promise<void> => {
      // Timed until the first message, because the client sets the pace of the others.
      const startedAt = meter.begin();
      let isTimed = false;
      const record = (error?: unknown): void => {
        if (!isTimed) meter.end(startedAt, call.head, error);
        else if (error !== undefined) meter.fail(error);
        isTimed = true;
      };
      try {
        const deadline = this.#deadlineOf(call);
        const access =
          guard.admit(call.head, 'data') ?? (await this.#admitAfterCatchUp(call, 'data', deadline));
        // A list can last minutes, so access is rechecked for each message.
        const checkAccess = (): void => {
          this.#requireDatabase(call, access.database);
          record();
        };
        await writeStream(call, handle(request, deadline, access), { clock, checkAccess });
      } catch (error) {
        record(error);
        call.fail(this.toFailure(error));
      }
    };
    return { kind: 'single', handle: (call, request) => void stream(call, request) };
  }

  /** Counts a stream that is not timed, and returns the function that fails it. */
  #beginStream(meter: OperationMeter, call: ServerCall): (error: unknown) => void {
    meter.begin();
    return (error) => {
      meter.fail(error);
      call.fail(this.toFailure(error));
    };
  }

  /** A long-lived stream: it has no default deadline. */
  #longLived(meter: OperationMeter, handle: LongLivedHandler): MethodHandler {
    return {
      kind: 'single',
      handle: (call, request) => {
        const fail = this.#beginStream(meter, call);
        this.#runLongLived(call, request, handle, fail).catch(fail);
      },
    };
  }

  async #runLongLived(
    call: ServerCall,
    request: Uint8Array,
    handle: LongLivedHandler,
    fail: (error: unknown) => void,
  ): Promise<void> {
    const { database } =
      this.#deps.guard.admit(call.head, 'data') ??
      (await this.#admitAfterCatchUp(call, 'data', this.#deadlineOf(call)));
    const deadline = call.timeoutMs === undefined ? undefined : this.#deadlineAfter(call.timeoutMs);
    const checkAccess = (): void => this.#requireDatabase(call, database);
    const outlet = new CallOutlet(call, fail);
    const stream = handle(request, { deadline, database, checkAccess }, outlet);
    const end = (): void => {
      stream.close();
      call.end();
    };
    call.onCancelled = end;
    // `onCancelled` does not fire for an earlier cancellation.
    if (call.isCancelled) end();
  }

  /** Throws if a new call with the same headers would be rejected, or would reach a different database. */
  #requireDatabase(call: Pick<ServerCall, 'head'>, database: number): void {
    const access = this.#deps.guard.admit(call.head, 'stream');
    // The token is unknown, and this node may be too far behind to reject it.
    if (access === undefined) throw new NoLeaderError();
    if (access.database !== database) {
      throw new DatabaseNotFoundError('the database of this call no longer exists');
    }
  }

  /** Returns a deadline slightly before the client's, so that the client still receives the outcome. */
  #deadlineOf({ timeoutMs }: Pick<ServerCall, 'timeoutMs'>): MonotonicMs {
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
