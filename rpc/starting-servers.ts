/**
 * The client ports of a node that cannot serve yet. They pass `/livez`, and refuse every request as not applied, with the
 * reason. They check no token, because the tokens are in the state that the node lacks.
 */
import { kvMethods, NoLeaderError } from '../api/index.ts';
import { encodeFailure } from '../api/wire/index.ts';
import type { Clock } from '../base/clock.ts';
import { describeStart, describeUnknownMethod } from '../base/pinned-messages.ts';
import { withFacts, type StartingNode } from '../base/errors.ts';
import { GrpcServer, unauthenticatedBounds } from '../net/index.ts';
import type { CallFailure, ConnectionGate, TlsIdentity } from '../net/index.ts';
import { HealthService } from './grpc/health-service.ts';
import { grpcBounds, healthNames } from './grpc/server.ts';
import { unimplemented } from './grpc/unimplemented.ts';
import { withCors } from './http/cors.ts';
import { textResponse } from './http/http-port.ts';
import type { BufferedResponse, HttpHead } from './http/http-port.ts';
import { HttpServer } from './http/server.ts';
import { failureResponse } from './http/web-call.ts';
import { refuse } from './json/event-source.ts';
import { Failure } from './json/failure.ts';
import { notReadyText } from './kvconnect/failures.ts';
import { isJsonCall, isWebCall } from './kvconnect/paths.ts';

/** Keeps a refusal within the size of an `HttpAdmission`. gRPC-Web has the reason twice. */
const refusalCharactersMax = 240;
/** Probes fail during a pause of the HTTP port, so after a burst the pauses take at most a tenth of the time. */
const pauses = { ms: 250, everyMs: 2500, burst: 5 };

type Options = { readonly address: string; readonly tls: TlsIdentity | undefined };

type Deps = {
  readonly starting: () => StartingNode;
  readonly clock: Clock;
  readonly gate: ConnectionGate;
};

export async function openStartingGrpc(
  options: Options,
  { starting, clock, gate }: Deps,
): Promise<GrpcServer> {
  const refusal = (): CallFailure => failureOf(describeStart(starting()), starting());
  const load = { calls: 0, requestBytes: 0, responseBytes: 0 };
  return await GrpcServer.open(
    { ...options, bounds: grpcBounds },
    {
      handlers: new HealthService(healthNames, () => false, clock).handlers,
      // Only UNIMPLEMENTED tells a client that nothing in its pipeline was applied. The client then makes single calls.
      refuseUnhandled: (path) =>
        path === kvMethods.Pipeline.path
          ? unimplemented(describeUnknownMethod(path), 'NO_LEADER')
          : refusal(),
      refusal,
      auth: {
        unauthenticated: { bounds: unauthenticatedBounds(grpcBounds), load },
        isAuthenticated: () => false,
      },
      clock,
      gate,
    },
  );
}

export async function openStartingHttp(
  { corsOrigins, ...options }: Options & { readonly corsOrigins: readonly string[] | undefined },
  { starting, ...deps }: Deps,
): Promise<HttpServer> {
  const respond = (head: HttpHead): BufferedResponse =>
    refuseRequest(head, describeStart(starting()).slice(0, refusalCharactersMax));
  let pauseAllowedAt = -Infinity;
  // `Deno.openKv` fails on a 503, and Deno tries the next address of a name only if it cannot connect. It does repeat a
  // refused stream at once, on a new connection, which the pause then sends elsewhere.
  const diverts = (head: HttpHead, userAgent: string): boolean => {
    const isKvConnect = head.method === 'POST' && !isJsonCall(head) && !isWebCall(head);
    if (!isKvConnect || !userAgent.startsWith('Deno/')) return false;
    const { ms, everyMs, burst } = pauses;
    const now = deps.clock.monotonic();
    if (now >= pauseAllowedAt && server.pause(ms))
      pauseAllowedAt = Math.max(pauseAllowedAt, now - (burst - 1) * everyMs) + everyMs;
    return true;
  };
  const server: HttpServer = await HttpServer.open(
    // It keeps no connection, so that a load balancer can send the retry to another node.
    { ...options, bounds: { unreadyMsMax: 0 } },
    {
      ...deps,
      ...withCors({ admit: respond, handler: respond }, corsOrigins),
      diverts,
      health: () => ({
        unready: { cause: 'catching up', reason: describeStart(starting()) },
        servesEventual: false,
        isLive: true,
      }),
      onDraining: () => undefined,
      onBug: (error) => {
        throw error;
      },
    },
  );
  return server;
}

function refuseRequest(head: HttpHead, reason: string): BufferedResponse {
  if (isJsonCall(head)) return refuse(head, Failure.of(failureOf(reason)));
  // To a gRPC-Web client, a plain 503 may come from a proxy that has passed the write on.
  if (isWebCall(head)) return failureResponse(failureOf(reason));
  return textResponse(503, notReadyText(reason));
}

/** The error of any node that is not ready, which clients retry at another node. */
function failureOf(text: string, starting?: StartingNode): CallFailure {
  const error = withFacts(new NoLeaderError(text), { reason: 'STARTING', starting });
  const { grpcCode, message, details } = encodeFailure(error, undefined);
  return { code: grpcCode, message, details };
}
