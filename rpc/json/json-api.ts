/**
 * The JSON API on the HTTP port; see docs/guide/json.md. It calls the handlers of the gRPC port, which authorize, time,
 * count and audit. As everywhere on this port, a request needs a token even while the gRPC port is open.
 */
import { limits, OverloadedError, UnauthenticatedError } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { Party } from '../../base/fair-share.ts';
import { invariant } from '../../base/invariant.ts';
import { isPromise } from '../../base/realms.ts';
import type { AccessControl, Credentials } from '../../service/index.ts';
import type {
  BufferedResponse,
  HttpHead,
  HttpRequest,
  HttpResponse,
  HttpRoutes,
} from '../http/http-port.ts';
import { hasLongHead } from '../http/http-port.ts';
import { httpBounds } from '../http/limits.ts';
import { admissionOf, credentialsOf } from '../kvconnect/admission.ts';
import { isJsonCall, parseJsonPath } from '../kvconnect/paths.ts';
import type { WebServices } from '../kvconnect/web-calls.ts';
import type { OperationMeter } from '../request-meter.ts';
import { refuse } from './event-source.ts';
import { Failure } from './failure.ts';
import { JsonCall } from './json-call.ts';
import { describeApi } from './openapi.ts';
import type { Slicer, Steps } from './slicer.ts';
import { findRoute, readMessage, readQuery, tokenOf, wrongVerb } from './request.ts';
import { respondOnce, respondWithEvents } from './response.ts';
import { isRead } from './route.ts';

export type JsonApiDeps = {
  readonly clock: Clock;
  /** Throws or rejects with a `KvorumError`. */
  readonly access: { authorize(credentials: Credentials, need: 'http'): Party | Promise<Party> };
  readonly services: WebServices & { readonly jsonSlicer: Slicer };
  readonly requests: { readonly operations: { readonly unknown: Pick<OperationMeter, 'reject'> } };
};

const overloaded = new Failure(
  503,
  'OVERLOADED',
  'This node is overloaded or stopping, or this user or this database is at its share of it. Try again.',
);
const responseLost = new Failure(
  504,
  'OUTCOME_UNKNOWN',
  'This node is overloaded, and dropped the response.',
  { outcome: 'unknown' },
);
const longHead = new Failure(
  431,
  'LIMIT_EXCEEDED',
  `The URL or the token is too long: ${httpBounds.headBytesMax} bytes are allowed for the URL and all headers. To read many keys, POST {"keys":[...]} to /entries. To shorten a token, leave out large claims, such as a picture.`,
);
const refusals = [
  new Failure(
    408,
    'OVERLOADED',
    `The request did not arrive in time: it stalled for ${limits.arrivalMsMax} ms.`,
    {
      retryable: true,
    },
  ),
  new Failure(
    413,
    'LIMIT_EXCEEDED',
    `The body is too large: ${limits.requestBytesMax} bytes are allowed.`,
  ),
  overloaded,
];

export function withJsonApi(
  others: Required<Omit<HttpRoutes, 'explain'>>,
  deps: JsonApiDeps & { readonly access: AccessControl },
): HttpRoutes {
  const api = new JsonApi(deps);
  return {
    admit: (head) =>
      isJsonCall(head) ? admissionOf(deps.access, jsonCredentialsOf(head)) : others.admit(head),
    handler: (request) => (isJsonCall(request) ? api.handle(request) : others.handler(request)),
    onBodyDropped: (request) =>
      isJsonCall(request) ? api.handle(request, true) : others.onBodyDropped(request),
    explain: explainRefusal,
  };
}

/** See `HttpRoutes.explain`. */
export function explainRefusal(
  head: HttpHead,
  refusal: BufferedResponse,
  wasHandled: boolean,
): BufferedResponse {
  if (hasLongHead(head)) return longHead.toResponse();
  if (!isJsonCall(head)) return refusal;
  const route = findRoute(head, parseJsonPath(head.path));
  if (wasHandled && !('status' in route) && !isRead(route)) return responseLost.toResponse();
  const failure = refusals.find(({ status }) => status === refusal.status);
  return refuse(
    head,
    failure ??
      new Failure(refusal.status, 'INVALID_REQUEST', 'The chunks of the body are malformed.'),
  );
}

/** For any request of the HTTP port; see `CallGuard.prepare`. */
export function prepareRequest(
  head: HttpHead,
  access: AccessControl,
): Promise<unknown> | undefined {
  return access.prepare?.(requestCredentialsOf(head));
}

export function requestCredentialsOf(head: HttpHead): Credentials {
  const mayUseQuery = head.query !== undefined && isJsonCall(head);
  return mayUseQuery ? jsonCredentialsOf(head) : credentialsOf(head);
}

export class JsonApi {
  readonly #deps: JsonApiDeps;
  #document: Buffer | undefined = undefined;

  constructor(deps: JsonApiDeps) {
    this.#deps = deps;
  }

  async handle(request: HttpRequest, isBodyDropped = false): Promise<HttpResponse> {
    const target = parseJsonPath(request.path);
    if (target.name === 'openapi.json') return this.#describe(request);
    const route = findRoute(request, target);
    if ('status' in route) return route;
    const { services, requests, clock } = this.#deps;
    try {
      const credentials = jsonCredentialsOf(request);
      if (credentials.authorization === undefined)
        throw new UnauthenticatedError('Send the header "Authorization: Bearer TOKEN".');
      const opened = this.#deps.access.authorize(credentials, 'http');
      const own = isPromise(opened) ? await opened : opened;
      if (isBodyDropped)
        throw new OverloadedError('This node had not applied the token yet. Try again.');
      const query = readQuery(route, request, target);
      const { database, timeout } = query;
      const head = { ...credentials, database };
      const access = database === undefined ? own : await this.#deps.access.authorize(head, 'http');
      const pace = <T>(steps: Steps<T>): Promise<T> => services.jsonSlicer.run(access, steps);
      const toEvents = route.events?.(request, clock, query);
      const { path, bytes } = await pace(readMessage(route, query, request));
      const handler = services.handlers.get(path);
      invariant(handler?.kind === 'single', 'the method of a route takes one request');
      const { waitMsMax } = route;
      const call = new JsonCall(
        {
          head,
          timeoutMs: timeout ?? (waitMsMax && waitMsMax + limits.defaultDeadlineMs),
          remoteAddress: request.remoteAddress,
        },
        // Overload must not hide the outcome of a write.
        isRead(route) || waitMsMax
          ? { bytes: services.jsonSlicer.heldBytes, database: access.database, user: access.user }
          : undefined,
      );
      if (toEvents ?? waitMsMax) call.closeOn(request.signal);
      handler.handle(call, Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
      const responding = { route, call, head: request, pace };
      return await (toEvents ? respondWithEvents(responding, toEvents) : respondOnce(responding));
    } catch (error) {
      requests.operations.unknown.reject(error);
      const failure = Failure.of(services.calls.toFailure(error));
      return route.events ? refuse(request, failure) : failure.toResponse();
    }
  }

  /** Needs no token: it says nothing about the cluster. */
  #describe({ method }: HttpHead): BufferedResponse {
    if (method !== 'GET' && method !== 'HEAD') return wrongVerb(['GET']);
    this.#document ??= Buffer.from(describeApi());
    return { status: 200, contentType: 'application/json', body: this.#document };
  }
}

function jsonCredentialsOf(head: HttpHead): Credentials {
  const token = tokenOf(head);
  const authorization = token === undefined ? undefined : `Bearer ${token}`;
  return { authorization, database: undefined, identity: head.identity };
}
