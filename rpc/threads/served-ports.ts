/** The main thread's part of each client port: it decides whose a call is, and runs the handler. */
import { owned } from '../../base/byte-arrays.ts';
import { administration, type Party } from '../../base/fair-share.ts';
import { invariant } from '../../base/invariant.ts';
import { isPromise } from '../../base/realms.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { ownerOfCall } from '../../net/index.ts';
import type {
  CallHead,
  Exchange,
  GrpcServerDeps,
  MethodHandler,
  ResponseHead,
  ServerBounds,
} from '../../net/index.ts';
import type { AccessControl } from '../../service/index.ts';
import { administrationPath } from '../grpc/administration.ts';
import type { ClientServices } from '../grpc/client-services.ts';
import { isResponse, type HttpAdmission, type HttpHead } from '../http/http-port.ts';
import { headOf, serveExchange } from '../http/serve-exchange.ts';
import type { HttpServerDeps } from '../http/server.ts';
import { requestCredentialsOf } from '../json/json-api.ts';
import { admissionOf } from '../kvconnect/admission.ts';
import type { RequestMeter } from '../request-meter.ts';
import type { CallKind, CallStart, MainMethods, PortName, RequestHead } from './protocol.ts';
import { cloneable, type ThreadCall } from './thread-call.ts';

export type HttpPortDeps = HttpServerDeps & {
  readonly access: AccessControl;
  readonly services: Pick<ClientServices, 'handlers' | 'calls'>;
};

/** Anyone can cause a thread's question about a caller, so each question waits like a request without an owner. */
type AwaitReading = () => Promise<void>;

/** Serves one kind of call. */
export type Served = {
  readonly port: PortName;
  readonly ownerOf: (head: CallHead) => Party | undefined;
  readonly refusesNothing?: boolean;
  /** A returned promise, which must not reject, delays `handle`. */
  readonly prepare: (call: ThreadCall) => Promise<unknown> | undefined;
  readonly handle: (call: ThreadCall, start: CallStart, bytes: Buffer) => void;
};

export type ServedPort = {
  readonly kinds: { readonly [Kind in CallKind]?: Served };
  readonly methods: Partial<MainMethods>;
};

/** Stands for an HTTP request where a call has a `CallHead`. */
export class HttpCallHead implements CallHead {
  readonly authorization = undefined;
  readonly database = undefined;
  readonly request: RequestHead;
  readonly http: HttpHead;

  constructor(request: RequestHead) {
    this.request = request;
    const { method, target, fields } = request;
    this.http = headOf({ method, target, field: (name) => fields.get(name), identity: this });
  }
}

export function servedGrpcPort(
  { handlers, auth }: GrpcServerDeps,
  awaitReading: AwaitReading,
): ServedPort {
  const ownerOf = (head: CallHead): Party | undefined => ownerOfCall(auth, head);
  const grpc: Served = {
    port: 'grpc',
    ownerOf,
    prepare: ({ head }) => auth?.prepare?.(head),
    handle: (call, { path }, bytes) => run(handlers.get(path), call, bytes),
  };
  return {
    kinds: { grpc },
    methods: {
      admitCall: async (head) => {
        await awaitReading();
        await auth?.prepare?.(head);
        const owner = ownerOf(head);
        const refusal = owner === undefined ? auth?.findRefusal?.(head) : undefined;
        const adminOwner = ownerOfCall(auth, head, administrationPath);
        return { owner, adminOwner, refusal: refusal && cloneable(refusal) };
      },
      awaitRefusal: async (head) => await auth?.awaitRefusal?.(head),
    },
  };
}

export function servedHttpPort(
  { unreadMsMax: stallMs }: ServerBounds,
  deps: HttpPortDeps,
  {
    requests,
    awaitReading,
  }: { readonly requests: RequestMeter; readonly awaitReading: AwaitReading },
): ServedPort {
  const { access, services, admit, prepare, health } = deps;
  const json: Served = {
    port: 'http',
    ownerOf: (head) => ownerIn(admissionOf(access, head)),
    // The handlers apply the rules of the gRPC port, which may need no token.
    prepare: (call) => {
      const refuse = (error: unknown): undefined => {
        requests.operations.unknown.reject(error);
        call.fail(services.calls.toFailure(error));
      };
      try {
        const grant = access.authorize(call.head, 'http');
        return isPromise(grant) ? grant.catch(refuse) : undefined;
      } catch (error) {
        return refuse(error);
      }
    },
    handle: (call, { path }, bytes) => run(services.handlers.get(path), call, bytes),
  };
  const http: Served = {
    port: 'http',
    ownerOf: (head) => ownerIn(admissionOf(access, requestCredentialsOf(requestOf(head).http))),
    prepare: ({ head }) => prepare?.(requestOf(head).http),
    handle: (call, { kind }, body) => {
      const head = requestOf(call.head);
      // The thread knew only the token, which may be valid but not for this request.
      const admission = admit(head.http);
      const own = (kind === 'dropped' && deps.onBodyDropped) || deps.handler;
      const handler = isResponse(admission) ? (): typeof admission => admission : own;
      const { explain, clock, onBug } = deps;
      const exchange = new ThreadExchange(call, head, body);
      void serveExchange(exchange, { handler, explain, clock, stallMs, onBug });
    },
  };
  return {
    kinds: { json, jsonWrite: { ...json, refusesNothing: true }, http, dropped: http },
    methods: {
      health,
      admitRequest: async (request) => {
        await awaitReading();
        const head = new HttpCallHead(request).http;
        await prepare?.(head);
        const found = admit(head);
        const admission = isResponse(found)
          ? { ...found, body: new Uint8Array(found.body) }
          : (ownerIn(found) ?? 'unauthenticated');
        return { admission: found === 'authenticated' ? found : admission, health: health() };
      },
    },
  };
}

function run(handler: MethodHandler | undefined, call: ThreadCall, bytes: Buffer): void {
  invariant(handler !== undefined, 'a thread calls only the methods that it was given');
  if (handler.kind === 'single') handler.handle(call, bytes);
  else call.sink = handler.open(call);
}

/** Only the fields of a party, because an admission can be a whole grant. */
function ownerIn(admission: HttpAdmission): Party | undefined {
  if (admission === 'authenticated') return administration;
  if (admission === 'unauthenticated' || isResponse(admission)) return undefined;
  return { database: admission.database, user: admission.user };
}

function requestOf(head: CallHead): HttpCallHead {
  invariant(head instanceof HttpCallHead, 'an HTTP request has the head of one');
  return head;
}

const noBytes = new Uint8Array();

class ThreadExchange implements Exchange {
  readonly method: string;
  readonly target: string;
  readonly identity: HttpCallHead;
  body: Uint8Array;
  onCancelled: (() => void) | undefined = undefined;
  /** The thread reports the draining only after the response has begun. */
  onDraining: (() => void) | undefined = undefined;
  readonly #call: ThreadCall;

  constructor(call: ThreadCall, head: HttpCallHead, body: Uint8Array) {
    this.method = head.request.method;
    this.target = head.request.target;
    this.identity = head;
    this.body = body;
    this.#call = call;
    call.onCancelled = () => this.onCancelled?.();
    call.onDraining = () => this.onDraining?.();
  }

  get remoteAddress(): string | undefined {
    return this.#call.remoteAddress;
  }

  get isReading(): boolean {
    return this.#call.isReading;
  }

  get isCancelled(): boolean {
    return this.#call.isCancelled;
  }

  field(name: string): string | undefined {
    return this.identity.request.fields.get(name);
  }

  tryRespond(head: ResponseHead, body: Uint8Array): boolean {
    return this.#call.tryRespond(body, onlyHead(head));
  }

  begin(head: ResponseHead): void {
    this.body = owned(this.body);
    this.#call.tryWrite(noBytes, () => undefined, onlyHead(head));
  }

  tryWrite(chunk: Uint8Array, onSent: () => void): boolean {
    return this.#call.tryWrite(chunk, onSent);
  }

  end(): void {
    this.#call.end();
  }

  abort(): void {
    this.#call.fail({ code: grpcCodes.ABORTED, message: 'the response is incomplete' });
  }
}

/** The argument is usually a whole response. */
function onlyHead({ status, contentType, fields }: ResponseHead): ResponseHead {
  return contentType === undefined ? { status, fields } : { status, contentType, fields };
}
