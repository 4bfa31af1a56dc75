/**
 * The services of a database as gRPC-Web beneath the data path, such as `POST /v2/kvorum.kv.v1.KV/Get`, so that Kvorum's
 * client works wherever KV Connect does. The handlers are those of the gRPC port, but the rules are this port's: every
 * call needs a token, even while the gRPC port is open, and there are no admin calls.
 */
import { InvalidRequestError, multiplexedPaths } from '../../api/index.ts';
import { parseGrpcTimeout } from '../../net/index.ts';
import type { CallFailure, CallHead, ServerCall } from '../../net/index.ts';
import { Web } from '../../protos/gen/web.ts';
import type { ClientServices } from '../grpc/client-services.ts';
import { unimplemented } from '../grpc/unimplemented.ts';
import type { HttpRequest, HttpResponse } from '../http/http-port.ts';
import { failureResponse, responseOf, unframe } from '../http/web-call.ts';
import { PulledCall } from '../relay/pulled-call.ts';
import type { OperationMeter } from '../request-meter.ts';
import { multiplex, type Admitted, type MultiplexDeps } from './multiplexed-calls.ts';
import { parseWebCall } from './paths.ts';
import type { AccessControl } from '../../service/index.ts';

export type WebServices = Pick<ClientServices, 'handlers'> & {
  readonly calls: Pick<ClientServices['calls'], 'toFailure'>;
  readonly jsonSlicer: Pick<ClientServices['jsonSlicer'], 'heldBytes'>;
};

const notServed = 'this method is not served on the HTTP port';

/** Handles a request for which `isWebCall` is true. `rejected` counts those that reach no handler. */
export async function serveWebCall(
  request: HttpRequest,
  services: WebServices,
  access: AccessControl,
  rejected: OperationMeter,
): Promise<HttpResponse> {
  const { header } = request;
  const { method, database: inUrl } = parseWebCall(request.path);
  const admit = async (authorization: string | undefined, database = inUrl): Promise<Admitted> => {
    if (database !== (inUrl ?? database)) {
      throw new InvalidRequestError('The URL names one database, and the options name another.');
    }
    // A multiplexed call may bring another token.
    const identity = authorization === header('authorization') ? request.identity : {};
    const grant = await access.authorize({ authorization, database, identity }, 'http');
    const head = { authorization, database, cluster: header('kvorum-cluster'), identity };
    const bytes = services.jsonSlicer.heldBytes;
    return {
      held: { bytes, database: grant.database, user: grant.user },
      head,
    };
  };
  const toFailure = (error: unknown): CallFailure => {
    rejected.reject(error);
    return services.calls.toFailure(error);
  };
  try {
    const { head, held } = await admit(header('authorization'), header('kvorum-database'));
    const handler = services.handlers.get(method);
    if (handler?.kind === 'single') return await serve(request, head, handler);
    if (method !== Web.Multiplex.path)
      return failureResponse(
        unimplemented(notServed, handler ? 'INVALID_REQUEST' : 'UPGRADE_REQUIRED'),
      );
    const deps: MultiplexDeps = {
      handlers: services.handlers,
      held,
      admit: ({ authorization, database }) => admit(authorization, database),
      toFailure,
    };
    return await serve(request, head, { handle: (call, bytes) => multiplex(call, bytes, deps) });
  } catch (error) {
    return failureResponse(toFailure(error));
  }
}

function isLongLived({ path }: HttpRequest): boolean {
  const { method } = parseWebCall(path);
  return method === Web.Multiplex.path || multiplexedPaths.has(method.replace('.json.', '.'));
}

function serve(
  request: HttpRequest,
  head: CallHead,
  handler: { handle(call: ServerCall, message: Buffer): void },
): Promise<HttpResponse> {
  const { header, body, signal, remoteAddress } = request;
  const message = unframe(body);
  if (message === undefined) {
    throw new InvalidRequestError('The body must be one uncompressed gRPC-Web message.');
  }
  const timeoutMs = parseGrpcTimeout(header('grpc-timeout'));
  if (timeoutMs === 'malformed') throw new InvalidRequestError('grpc-timeout is malformed');
  const call = new PulledCall(head, timeoutMs, remoteAddress);
  call.client = request;
  const response = responseOf(call, signal, isLongLived(request));
  handler.handle(call, message);
  return response;
}
