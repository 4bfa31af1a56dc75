/**
 * Joins the table of methods to the services. The handler of `OpenSession` is the `openSession` of some service, and
 * its row in the table determines its type. Handlers throw, or reject with, a `KvorumError`.
 */
import {
  adminMethods,
  backupMethods,
  indexMethods,
  kvMethods,
  PermissionDeniedError,
  queueMethods,
  signingKeyMethods,
} from '../../api/index.ts';
import type { Method } from '../../api/index.ts';
import type { SessionRequest } from '../../api/model/index.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { ServerCall } from '../../net/index.ts';
import type { Codec } from '../../protos/codec.ts';
import type { Grant, Sink } from '../../service/index.ts';
import { decodeRequest } from '../codec/messages.ts';
import { narrowedRules, type NarrowedRule, type Narrowing } from './narrowed-methods.ts';
import type { ListenCall, ListenSession } from './queue-listen.ts';
import type { StreamedMessage } from './stream-writer.ts';

const methods = {
  ...kvMethods,
  ...queueMethods,
  ...indexMethods,
  ...signingKeyMethods,
  ...adminMethods,
  ...backupMethods,
};
type Methods = typeof methods;

export type Caller = Pick<ServerCall, 'head' | 'remoteAddress'> &
  Partial<Pick<ServerCall, 'isCancelled' | 'onCancelled'>> & {
    /** The identity that a relaying node gave to a commit without its own. */
    readonly writeId?: SessionRequest | undefined;
  };

export type LongLivedCall = {
  readonly grant: Grant;
  /** Absent: no deadline. */
  readonly deadline?: MonotonicMs | undefined;
};

/** Synchronous where possible, so that the fast path allocates no promise. */
export type Unary<Response = object> = Response | Promise<Response>;
export type Stream<Response = object> = AsyncGenerator<Response, void, undefined>;

/**
 * What the handler of an audited method returns. The handler runs before the caller is authorized, so that a refusal is
 * recorded with its arguments: it validates the request, and leaves every effect to `run`.
 */
export type Action<Result> = {
  /** Picks what may be logged, which is never a secret. `database` names the caller's. */
  describe(database: string | undefined): Readonly<Record<string, unknown>>;
  /** Adds what only the response shows. */
  describeResult?(response: Awaited<Result>): Readonly<Record<string, unknown>>;
  /** A poll or an intermediate step, whose success is not recorded. */
  readonly isRoutine?: boolean;
  /** For a call that clients repeat to poll: it is recorded again only if this changes. */
  versionOf?(response: Awaited<Result>): number | undefined;
  run(deadline: MonotonicMs, access: Grant): Result;
  /** Called if the client leaves a stream. */
  cancel?(): void;
};

type Plain<Request, Result> = (
  request: Request,
  deadline: MonotonicMs,
  access: Grant,
  caller?: Caller,
) => Result;
type Audited<Request, Result> = (request: Request) => Action<Result>;
type LongLived<Request> = (request: Request, call: LongLivedCall, to: Sink) => { close(): void };
export type DuplexSession = Pick<ListenSession, 'take' | 'finish'> & { messages(): Stream };
export type DuplexCall = LongLivedCall & Pick<ListenCall, 'signal' | 'isLost'>;
type Duplex = (call: DuplexCall) => DuplexSession;

/** A handler with a fast codec returns the bytes of its response. */
type ResultOf<M, Response> = M extends { streams: 'none' }
  ? Unary<Response | Uint8Array>
  : Stream<Response | StreamedMessage>;

type HandlerOf<
  M extends Method,
  Request = ReturnType<M['request']['decode']>,
  Result = ResultOf<M, Parameters<M['response']['encode']>[0]>,
> = M extends { streams: 'both' }
  ? Duplex
  : M extends { isLongLived: true }
    ? LongLived<Request>
    : M extends { audit: string }
      ? Audited<Request, Result>
      : Plain<Request, Result>;

/** The two exceptions belong to the gRPC port; see server.ts. */
type Name = Exclude<keyof Methods, 'Pipeline' | 'Identify'>;
type Handlers = { readonly [N in Name as Uncapitalize<N>]: HandlerOf<Methods[N]> };

type KeysOf<Service> = Service extends unknown ? keyof Service : never;
/** `services satisfies Complete<typeof services>` fails with the name of any method that has no handler. */
export type Complete<Services extends readonly unknown[]> = Record<
  'length' | Exclude<keyof Handlers, KeysOf<Services[number]>>,
  number
>;

type Row = Omit<Method, 'response' | 'audit' | 'isLongLived'> &
  Pick<Methods[Name], 'access' | 'metric'> & {
    readonly response: Codec<unknown, object>;
    /** A token with key prefixes may call it. */
    readonly allowsPrefixes?: boolean;
    /** Converts a refused write that is not in the binary form, for the audit log. */
    readonly toAudited?: (request: Uint8Array) => Uint8Array;
  };
export type RouteOf<Result> = Row &
  (
    | { readonly audit?: undefined; readonly handle: Plain<unknown, Result> }
    | { readonly audit: string; readonly handle: Audited<unknown, Result> }
  );
export type LongLivedRoute = Row & { readonly handle: LongLived<unknown> };
export type DuplexRoute = Row & { readonly handle: Duplex };

/** A row with its handler. The types of their messages are checked by `routesOf`, and then forgotten. */
export type Route =
  | (RouteOf<Unary> & { readonly streams: 'none' })
  | (RouteOf<Stream> & { readonly streams: 'responses'; readonly isLongLived?: undefined })
  | (LongLivedRoute & { readonly streams: 'responses'; readonly isLongLived: true })
  | (DuplexRoute & { readonly streams: 'both' });

/** Declared as a method, so that every handler fits it. */
type Handler = { handle(...args: unknown[]): unknown }['handle'];

/** Returns the methods that these services handle, by path. */
export function routesOf(
  services: readonly (Partial<Handlers> | undefined)[],
): ReadonlyMap<string, Route>;
export function routesOf(
  services: readonly (Record<string, Handler> | undefined)[],
): ReadonlyMap<string, object> {
  const routes = new Map<string, object>();
  const rules: Readonly<Record<string, NarrowedRule<unknown, unknown>>> = narrowedRules;
  for (const [name, method] of Object.entries(methods)) {
    const rule = rules[name] ?? 'denied';
    for (const service of services) {
      const handle = service?.[name.charAt(0).toLowerCase() + name.slice(1)]?.bind(service);
      if (handle === undefined) continue;
      routes.set(method.path, {
        ...method,
        allowsPrefixes: rule !== 'denied',
        handle: typeof rule === 'string' ? handle : narrow(handle, rule),
      });
    }
  }
  return routes;
}

function narrow(handle: Plain<unknown, unknown>, rule: Narrowing<unknown, unknown>): typeof handle {
  return (request, deadline, access, caller) => {
    const { prefixes } = access;
    if (prefixes === undefined) return handle(request, deadline, access, caller);
    const checked = rule.request?.(request, prefixes) ?? request;
    return Promise.resolve(handle(checked, deadline, access, caller)).then(
      (response) => rule.response?.(response, prefixes) ?? response,
    );
  };
}

/** Decodes and handles the request of a caller with this access. */
export function invoke<Result>(
  route: RouteOf<Result>,
  bytes: Uint8Array,
  deadline: MonotonicMs,
  access: Grant,
  caller?: Caller,
): Result {
  requireAccess(route, access);
  const request = decodeRequest(route, bytes);
  return route.audit === undefined
    ? route.handle(request, deadline, access, caller)
    : route.handle(request).run(deadline, access);
}

export function requireAccess(
  { access, allowsPrefixes }: Row,
  { isReadOnly, prefixes }: Grant,
): void {
  if (prefixes !== undefined && allowsPrefixes !== true) {
    throw new PermissionDeniedError(
      'a token with key prefixes cannot use queues or schedules, manage indexes or signing keys, or sample traffic',
    );
  }
  if (isReadOnly && access === 'write') throw new PermissionDeniedError('the token is read-only');
}
