/**
 * HTTP and gRPC transports on raw sockets, because a general-purpose library costs more CPU per call than the call
 * itself (docs/internals/decisions.md).
 *
 * - socket/: listeners, TLS, connection limits, and fair scheduling of reads
 * - http1/: the HTTP/1.1 server (RFC 9112)
 * - http2/: frames (RFC 9113), HPACK (RFC 7541) and the HTTP/2 server
 * - grpc/: the gRPC server and client on top of http2/
 */
export type { CallEnd, CallHandler } from './grpc/call.ts';
export { Connection } from './grpc/client-connection.ts';
export type {
  ClientConnection,
  ConnectionOptions,
  RequestStream,
} from './grpc/client-connection.ts';
export { GrpcProtocol, ownerOfCall } from './grpc/grpc-protocol.ts';
export { formatGrpcTimeout, parseGrpcTimeout } from './grpc/grpc-timeout.ts';
export { LoadClient } from './grpc/load-client.ts';
export type { CallHead, MethodHandler, RequestSink, ServerCall } from './grpc/server-stream.ts';
export { GrpcServer } from './grpc/server.ts';
export type { GrpcServerDeps, GrpcServerOptions } from './grpc/server.ts';
export type { Http1Bounds } from './http1/server-context.ts';
export { Http1Server } from './http1/server.ts';
export { errorCode, FrameWriter } from './http2/frames.ts';
export type { Field } from './http2/hpack.ts';
export { PlainProtocol } from './http2/plain-stream.ts';
export type { CallFailure } from './http2/response.ts';
export { Http2Server } from './http2/server.ts';
export { anonymousBounds, narrowQuota } from './socket/anonymous-limits.ts';
export { ConnectionGate, type ConnectionCounts } from './socket/connection-gate.ts';
export { locateMember, parseEndpoint } from './socket/endpoint.ts';
export type { Endpoint } from './socket/endpoint.ts';
export {
  ConnectError,
  HandshakeError,
  NetworkDeniedError,
  PeerProtocolError,
} from './socket/errors.ts';
export type { Admit, Refuse, ResponseHead, Exchange, ExchangeHead } from './socket/exchange.ts';
export { localLedger } from './socket/ledger.ts';
export type { LoadLedger } from './socket/ledger.ts';
export { Listener } from './socket/listener.ts';
export { failIfMoved } from './socket/moved-host.ts';
export { NameLookups } from './socket/name-lookup.ts';
export { OwnerQuotas, shareOf } from './socket/owner-quotas.ts';
export { ReadScheduler } from './socket/read-scheduler.ts';
export { SharedLedger } from './socket/shared-ledger.ts';
export { unauthenticatedBounds } from './socket/server-limits.ts';
export type { ServerBounds, ServerLoad, Quota } from './socket/server-limits.ts';
export { withinMs } from './socket/timeout.ts';
export { connectTls, explainHandshake, findCaProblem } from './socket/tls-client.ts';
export type { TlsTrust } from './socket/tls-client.ts';
export { Handshakes, addressOf, createTlsServer, serveTls } from './socket/tls-server.ts';
export type { TlsIdentity } from './socket/tls-server.ts';
