/**
 * KV Connect, the remote protocol of Deno and `@deno/kv`, as one function from request to response; see
 * docs/reference/protocol.md. A request is validated in this order: path, method, version, authorization, database, body.
 *
 * The HTTP server limits the number of requests and handles slow readers. If a streamed body throws, the server must
 * abort the response rather than end it. It must always call `return` on the body's iterator, which releases the view
 * or watch.
 */
import { asMonotonicMs } from '../../base/brand.ts';
import { pause, type Clock } from '../../base/clock.ts';
import { InvariantError } from '../../base/invariant.ts';
import { isPromise } from '../../base/realms.ts';
import type { AtomicCommand, CommandResult } from '../../storage/index.ts';
import { DatabaseMovingError, InvalidRequestError } from '../../api/index.ts';
import { latestClusterVersion } from '../../api/model/index.ts';
import { toRefusalError } from '../codec/refusals.ts';
import { toSessionError } from '../codec/session-codec.ts';
import {
  ClientData,
  deniedDatabase,
  grantedWatches,
  requireBearer,
  SharedBarrier,
} from '../../service/index.ts';
import type {
  AccessControl,
  Gateway,
  Grant,
  HandlerGateway,
  WatchPort,
} from '../../service/index.ts';
import type { HttpResponse, HttpHandler, HttpRequest } from '../http/http-port.ts';
import { RequestMeter, type OperationMeter } from '../request-meter.ts';
import { credentialsOf, dataCredentialsOf, rejectPath } from './admission.ts';
import { decodeAtomicCommand } from './atomic-command.ts';
import { encodeCommitted, encodeConflict } from './datapath-encoder.ts';
import { toErrorResponse } from './failures.ts';
import * as limits from './limits.ts';
import { encodeMetadata, negotiateVersion, type NodeIdentity } from './metadata.ts';
import { databaseNameOf, dataPath, eventualDataPath, hasIgnoredPath, isWebCall } from './paths.ts';
import type { Relay } from '../relay/relay.ts';
import { isWatch, relayedMethod, RelayedRequest, relayRequest } from './relayed.ts';
import { SnapshotReads } from './snapshot-reads.ts';
import { serveWatch, type WatchDeps } from './watches.ts';
import { serveWebCall, type WebServices } from './web-calls.ts';

export type KvConnectDeps = {
  readonly gateway: Gateway;
  readonly clock: Clock;
  readonly access: AccessControl;
  readonly watches: WatchPort;
  readonly services: WebServices;
  readonly relay?: Relay;
  /** Absent: nothing reads the counts of requests. */
  readonly requests?: RequestMeter;
};

type HandlerResult = HttpResponse | Promise<HttpResponse>;
type Route = {
  readonly meter: OperationMeter;
  readonly respond: (request: HttpRequest) => HandlerResult;
};

/** Responds with 404 to unknown paths. Throws or rejects only for errors after which the node must exit. */
export function makeKvConnectHandler(deps: KvConnectDeps): HttpHandler {
  const connect = new KvConnect(deps);
  return (request) => connect.handle(request);
}

class KvConnect {
  readonly #deps: Omit<KvConnectDeps, 'gateway' | 'watches'> & { readonly gateway: HandlerGateway };
  readonly #reads: SnapshotReads;
  readonly #watchDeps: WatchDeps;
  readonly #data: ClientData;
  readonly #meters: RequestMeter['operations'];
  readonly #routes: ReadonlyMap<string, Route>;
  readonly #metadataRoute: Route;

  constructor(deps: KvConnectDeps) {
    this.#deps = deps;
    this.#reads = new SnapshotReads(deps);
    this.#watchDeps = {
      ...deps,
      watch: grantedWatches(deps.watches),
      barrier: new SharedBarrier(deps, limits.holdMs),
    };
    this.#data = new ClientData(deps);
    this.#meters = (deps.requests ?? new RequestMeter(deps.clock)).operations;
    const {
      metadata,
      snapshot_read: snapshotRead,
      atomic_write: atomicWrite,
      watch,
    } = this.#meters;
    this.#metadataRoute = { meter: metadata, respond: (request) => this.#metadata(request) };
    this.#routes = new Map([
      [`${dataPath}/snapshot_read`, this.#onDataPath(snapshotRead, this.#snapshotRead)],
      [`${dataPath}/atomic_write`, this.#onDataPath(atomicWrite, this.#atomicWrite)],
      [`${dataPath}/watch`, this.#onDataPath(watch, this.#watch)],
      [`${eventualDataPath}/snapshot_read`, this.#onDataPath(snapshotRead, this.#eventualRead)],
      [`${eventualDataPath}/atomic_write`, this.#onDataPath(atomicWrite, this.#atomicWrite)],
      [`${eventualDataPath}/watch`, this.#onDataPath(watch, this.#watch)],
    ]);
    for (const [path, route] of this.#routes)
      deps.relay?.add(relayedMethod(path, (request) => this.#serve(route, request, rethrow), deps));
  }

  handle(request: HttpRequest): HandlerResult {
    const rejection = rejectPath(request);
    if (rejection !== undefined) return rejection;
    const route = this.#routes.get(request.path);
    if (route === undefined && isWebCall(request)) {
      return serveWebCall(request, this.#deps.services, this.#deps.access, this.#meters.unknown);
    }
    const { relay } = this.#deps;
    if (route !== undefined && relay?.routing.isNeeded === true)
      return this.#route(route, request, relay);
    return this.#serve(route ?? this.#metadataRoute, request, this.#respondToError);
  }

  /** Serves a request of the data path wherever its database is. */
  #route(route: Route, request: HttpRequest, relay: Relay): HandlerResult {
    const { access } = this.#deps;
    const respond = (grant: Grant): HandlerResult => {
      const follow = (): HandlerResult =>
        relayRequest(relay, { party: grant, id: access.idOf(grant.database) }, request).catch(
          this.#respondToError,
        );
      if (isWatch(request.path) || !relay.isHere(grant.database)) return follow();
      return this.#serve(route, request, (error) =>
        error instanceof DatabaseMovingError ? follow() : this.#respondToError(error),
      );
    };
    const refuse = (error: unknown): HandlerResult => {
      route.meter.reject(error);
      return this.#respondToError(error);
    };
    try {
      const grant = access.authorize(dataCredentialsOf(request), 'httpById');
      return isPromise(grant) ? grant.then(respond, refuse) : respond(grant);
    } catch (error) {
      return refuse(error);
    }
  }

  #serve(
    { meter, respond }: Route,
    request: HttpRequest,
    onError: (error: unknown) => HandlerResult,
  ): HandlerResult {
    const startedAt = meter.begin();
    try {
      const response = respond(request);
      if (!isPromise(response)) {
        meter.end(startedAt)?.({ head: request, request: request.body, response });
        return response;
      }
      return response.then(
        (resolved) => {
          meter.end(startedAt)?.({ head: request, request: request.body, response: resolved });
          return resolved;
        },
        (error: unknown) => {
          meter.end(startedAt, error)?.({ head: request, request: request.body });
          return onError(error);
        },
      );
    } catch (error) {
      meter.end(startedAt, error)?.({ head: request, request: request.body });
      return onError(error);
    }
  }

  readonly #respondToError = (error: unknown): HandlerResult => {
    const failure = toErrorResponse(error);
    if (failure === undefined) throw error;
    const { response, isDelayed } = failure;
    if (!isDelayed) return response;
    return pause(this.#deps.clock, limits.overloadHoldMs).then(() => response);
  };

  /** Validates the body before the authorization, as clients expect. */
  #metadata(request: HttpRequest): HandlerResult {
    const version = negotiateVersion(request.body);
    const refusal = this.#deps.relay?.routing.findIdentityRefusal();
    if (refusal !== undefined) throw refusal;
    const { path, header } = request;
    const name = databaseNameOf(request);
    const kvorum = header('kvorum-identify') === undefined ? undefined : this.#identify(name);
    // Like `KV.Identify`, this needs no token, and says nothing about databases: it only repeats the name.
    if (kvorum !== undefined && header('authorization') === undefined) {
      return json(Buffer.from(JSON.stringify({ kvorum })));
    }
    const { access } = this.#deps;
    const credentials = credentialsOf(request, name);
    const respond = ({ database }: Grant): HttpResponse => {
      const databaseId = access.idOf(database);
      // An admin token may have meant any database.
      if (databaseId === undefined || (hasIgnoredPath(request) && access.isAdmin(credentials)))
        throw deniedDatabase('http', path);
      const token = requireBearer(credentials.authorization);
      const now = this.#deps.clock.wall();
      const prefix = header('x-forwarded-prefix');
      return json(encodeMetadata({ version, databaseId, token, now, prefix, path, kvorum }));
    };
    const grant = access.authorize(credentials, 'http');
    return isPromise(grant) ? grant.then(respond) : respond(grant);
  }

  #identify(database: string | undefined): NodeIdentity {
    const { clusterId = '', clusterVersion } = this.#deps.gateway.status();
    return {
      clusterId: this.#deps.relay?.routing.publicClusterId ?? clusterId,
      clusterVersion,
      latestClusterVersion,
      database,
    };
  }

  #onDataPath(
    meter: OperationMeter,
    respond: (grant: Grant, request: HttpRequest) => HandlerResult,
  ): Route {
    const authorize = (request: HttpRequest): HandlerResult => {
      const grant = this.#deps.access.authorize(dataCredentialsOf(request), 'httpById');
      return isPromise(grant)
        ? grant.then((late) => respond(late, request))
        : respond(grant, request);
    };
    return { meter, respond: authorize };
  }

  readonly #snapshotRead = (grant: Grant, request: HttpRequest): HandlerResult =>
    this.#reads.read(grant, request, 'strong');

  readonly #eventualRead = (grant: Grant, request: HttpRequest): HandlerResult =>
    this.#reads.read(grant, request, 'eventual');

  readonly #atomicWrite = (grant: Grant, request: HttpRequest): HandlerResult => {
    if (grant.isReadOnly) throw new InvalidRequestError('This database is read only.');
    const { database } = grant;
    const command = decodeAtomicCommand(request.body, { database, now: this.#deps.clock.wall() });
    const session = request instanceof RelayedRequest ? request.writeId : undefined;
    return this.#write(grant, session === undefined ? command : { session, ...command });
  };

  /** Waits up to `holdMs` for a leader, and up to `outcomeMs` for the outcome. */
  #write(grant: Grant, command: AtomicCommand): Promise<HttpResponse> {
    const { clock } = this.#deps;
    const deadline = asMonotonicMs(clock.monotonic() + limits.outcomeMs);
    return this.#data
      .write(grant, command, { deadline, holdMs: limits.holdMs })
      .then(toWriteResponse);
  }

  readonly #watch = (grant: Grant, request: HttpRequest): HandlerResult => {
    const { body, signal } = request;
    const isRelayed = request instanceof RelayedRequest;
    return serveWatch(this.#watchDeps, { grant, body, signal, isRelayed });
  };
}

function rethrow(error: unknown): never {
  throw error;
}

function json(body: Uint8Array): HttpResponse {
  return { status: 200, contentType: 'application/json', body };
}

function protobuf(body: Uint8Array): HttpResponse {
  return { status: 200, contentType: 'application/x-protobuf', body };
}

/** Throws if the write was refused. */
function toWriteResponse(result: CommandResult): HttpResponse {
  if (result.kind === 'committed') return protobuf(encodeCommitted(result.versionstamp));
  if (result.kind === 'conflict') return protobuf(encodeConflict(result.failedChecks));
  if (result.kind === 'rejected') throw toRefusalError(result);
  if (result.kind === 'sessionRefused') throw toSessionError(result.reason);
  throw new InvariantError(`an atomic write returned ${result.kind}`);
}
