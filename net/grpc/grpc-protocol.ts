/** Turns HTTP/2 requests into gRPC calls, or into the header block that rejects them. */
import { describeUnknownMethod } from '../../base/pinned-messages.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import type { Party } from '../../base/fair-share.ts';
import type { OwnerQuotas } from '../socket/owner-quotas.ts';
import type { Quota } from '../socket/server-limits.ts';
import { parseGrpcTimeout } from './grpc-timeout.ts';
import type { RequestHead } from '../http2/request-head.ts';
import { encodeHttpStatus, encodeTrailersOnly, type CallFailure } from '../http2/response.ts';
import { ServerStream, type CallHead, type MethodHandler } from './server-stream.ts';
import type { Stream } from '../http2/stream.ts';
import type { BeginDeps, Protocol, StreamStart } from '../http2/protocol.ts';

const httpStatus = {
  405: encodeHttpStatus(405),
  415: encodeHttpStatus(415),
  431: encodeHttpStatus(431),
};
const pathCharactersMax = 256;
/** Health-check calls that each connection may have outside the server's quota. */
const probesMax = 4;
const probeBytesMax = 1024;
const soleOwner: Party = { database: 0, user: undefined };

/** How a server treats unauthenticated calls. */
type AuthPolicy = {
  /** The quota that all unauthenticated calls share. */
  readonly unauthenticated: Quota;
  /** See `Protocol.prepare`. */
  readonly prepare?: (head: CallHead) => Promise<unknown> | undefined;
  /** Runs for every call, and repeatedly for long-lived ones, so it must be cheap. */
  readonly isAuthenticated: (head: CallHead) => boolean;
  /** Whose share an authenticated call counts against; by default the same for all. It must be cheap too. */
  readonly ownerOf?: (head: CallHead, path?: string) => Party;
  /** For a call over quota: returns the failure that it would get anyway, such as an invalid token. */
  readonly findRefusal?: (head: CallHead) => CallFailure | undefined;
  /** Like `findRefusal`, but may wait in order to decide. Never rejects. */
  readonly awaitRefusal?: (head: CallHead) => Promise<CallFailure | undefined>;
};

export type GrpcProtocolDeps = {
  /** Keyed by path, "/package.Service/Method". */
  readonly handlers: ReadonlyMap<string, MethodHandler>;
  /** Returns the failure for a path without a handler. The default is UNIMPLEMENTED. */
  readonly refuseUnhandled?: (path: string) => CallFailure | undefined;
  /** Builds the failure for a call that exceeds a limit, which with `isShare` is its owner's. */
  readonly refusal: (message: string, isShare?: boolean) => CallFailure;
  /** If absent, all calls share one quota. */
  readonly auth?: AuthPolicy;
};

/** Returns undefined for an unauthenticated call. */
export function ownerOfCall(
  auth: AuthPolicy | undefined,
  head: CallHead,
  path?: string,
): Party | undefined {
  return auth?.isAuthenticated(head) === false
    ? undefined
    : (auth?.ownerOf?.(head, path) ?? soleOwner);
}

function isGrpc(contentType: string): boolean {
  return contentType === 'application/grpc' || /^application\/grpc[+;]/.test(contentType);
}

function isProbe(handler: MethodHandler): boolean {
  return handler.kind === 'single' && handler.isProbe === true;
}

export class GrpcProtocol implements Protocol {
  readonly fieldNames: ReadonlySet<string> = new Set();
  readonly #deps: GrpcProtocolDeps;
  readonly #quotas: OwnerQuotas | undefined;
  /** The health-check quota of each socket. */
  readonly #probes = new WeakMap<object, Quota>();

  /** Without `quotas`, all authenticated calls share the server's quota. */
  constructor(deps: GrpcProtocolDeps, quotas?: OwnerQuotas) {
    this.#quotas = quotas;
    this.#deps = deps;
  }

  prepare(head: RequestHead): Promise<unknown> | undefined {
    return this.#deps.auth?.prepare?.(head);
  }

  begin(head: RequestHead, start: StreamStart, deps: BeginDeps): Stream | Uint8Array {
    const { handlers, refusal, auth } = this.#deps;
    if (head.isTooLong) return httpStatus[431];
    if (head.method !== 'POST') return httpStatus[405];
    if (!isGrpc(head.contentType)) return httpStatus[415];
    const handler = handlers.get(head.path);
    if (handler === undefined) {
      const path = head.path.slice(0, pathCharactersMax);
      const message = describeUnknownMethod(path);
      return encodeTrailersOnly(
        this.#deps.refuseUnhandled?.(path) ?? { code: grpcCodes.UNIMPLEMENTED, message },
      );
    }
    const timeoutMs = parseGrpcTimeout(head.grpcTimeout);
    if (timeoutMs === 'malformed') {
      const message = 'grpc-timeout is malformed';
      return encodeTrailersOnly({ code: grpcCodes.INVALID_ARGUMENT, message });
    }
    const probes = this.#probeQuotaFor(handler, deps);
    const owner = ownerOfCall(auth, head, head.path);
    const isAuthenticated = owner !== undefined;
    if (isAuthenticated && this.#quotas?.claim(deps.socket, owner) === false) {
      return encodeTrailersOnly(refusal('too many connections are open on this node', true));
    }
    const isUnauthenticated = probes === undefined && auth !== undefined && !isAuthenticated;
    const { bounds, load } = isUnauthenticated
      ? deps.quotaOf(auth.unauthenticated)
      : (probes ?? this.#quotas?.of(owner ?? soleOwner) ?? deps);
    if (load.calls >= bounds.callsMax) {
      const final = isUnauthenticated && !isProbe(handler) ? auth.findRefusal?.(head) : undefined;
      return encodeTrailersOnly(
        final ?? refusal('too many calls are open on this node', isAuthenticated),
      );
    }
    return new ServerStream(
      handler,
      {
        id: start.id,
        timeoutMs,
        head,
        sinceMs: start.sinceMs,
        sendWindow: start.sendWindow,
      },
      {
        output: deps.output,
        scheduler: deps.scheduler,
        owner,
        bounds,
        load,
        refusal,
        isCallerAuthenticated: auth?.isAuthenticated,
        pendingAuth: isUnauthenticated
          ? {
              authenticatedQuota: () =>
                this.#quotas?.of(auth.ownerOf?.(head, head.path) ?? soleOwner) ?? deps,
              awaitRefusal: auth.awaitRefusal,
            }
          : undefined,
      },
    );
  }

  #probeQuotaFor(handler: MethodHandler, deps: BeginDeps): Quota | undefined {
    if (!isProbe(handler)) return undefined;
    const own = this.#probesOn(deps);
    return own.load.calls < own.bounds.callsMax ? own : undefined;
  }

  #probesOn({ socket, bounds }: BeginDeps): Quota {
    const cached = this.#probes.get(socket);
    if (cached !== undefined) return cached;
    const quota = {
      bounds: {
        ...bounds,
        callsMax: probesMax,
        messageBytesMax: probeBytesMax,
        requestBytesMax: probesMax * probeBytesMax,
      },
      load: { calls: 0, requestBytes: 0, responseBytes: 0 },
    };
    this.#probes.set(socket, quota);
    return quota;
  }
}
