/**
 * The services of a database as gRPC-Web beneath the data path, such as `POST /v2/kvorum.kv.v1.KV/Get`, so that Kvorum's
 * client works wherever KV Connect does. The handlers are those of the gRPC port, but the rules are this port's: every
 * call needs a token, even while the gRPC port is open, and there are no admin calls.
 */
import { InvalidRequestError } from '../../api/index.ts';
import { parseGrpcTimeout } from '../../net/index.ts';
import type { MethodHandler } from '../../net/index.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import type { ClientServices } from '../grpc/client-services.ts';
import type { HttpRequest, HttpResponse } from '../http/http-port.ts';
import { failureResponse, responseOf, unframe } from '../http/web-call.ts';
import { PulledCall } from '../relay/pulled-call.ts';
import type { OperationMeter } from '../request-meter.ts';
import { bearerToken } from './admission.ts';
import { parseWebCall } from './paths.ts';
import type { TokenCheck } from './token-check.ts';

export type WebServices = Pick<ClientServices, 'handlers'> & {
  readonly calls: Pick<ClientServices['calls'], 'toFailure'>;
};

const notServed = failureResponse({
  code: grpcCodes.UNIMPLEMENTED,
  message: 'this method is not served on the HTTP port',
});

/** Handles a request for which `isWebCall` is true. `rejected` counts those that reach no handler. */
export async function serveWebCall(
  request: HttpRequest,
  services: WebServices,
  tokens: TokenCheck,
  rejected: OperationMeter,
): Promise<HttpResponse> {
  try {
    const { method, database } = parseWebCall(request.path);
    const handler = services.handlers.get(method);
    const name = request.header('kvorum-database') ?? database;
    if (name !== (database ?? name)) {
      throw new InvalidRequestError('The URL names one database, and the options name another.');
    }
    await tokens.open(bearerToken(request), name === undefined ? undefined : { name });
    return handler?.kind === 'single' ? await serve(request, handler, name) : notServed;
  } catch (error) {
    rejected.reject(error);
    return failureResponse(services.calls.toFailure(error));
  }
}

function serve(
  request: HttpRequest,
  handler: Extract<MethodHandler, { readonly kind: 'single' }>,
  database: string | undefined,
): Promise<HttpResponse> {
  const { header, body, signal, remoteAddress } = request;
  const message = unframe(body);
  if (message === undefined) {
    throw new InvalidRequestError('The body must be one uncompressed gRPC-Web message.');
  }
  const timeoutMs = parseGrpcTimeout(header('grpc-timeout'));
  if (timeoutMs === 'malformed') throw new InvalidRequestError('grpc-timeout is malformed');
  const head = {
    authorization: header('authorization'),
    database,
    cluster: header('kvorum-cluster'),
  };
  const call = new PulledCall(head, timeoutMs, remoteAddress);
  call.client = request;
  const response = responseOf(call, signal);
  handler.handle(call, message);
  return response;
}
