/**
 * The node's network front ends. They decode requests, call service/ or raft/, and encode the responses.
 *
 * - codec/      protobuf messages to validated values and back
 * - grpc/       the gRPC services for clients, which serve api/methods.ts on any transport
 * - kvconnect/  KV Connect, the protocol of Deno and `@deno/kv`
 * - json/       the JSON API, which calls the gRPC services
 * - http/       the HTTP port: HTTP/1.1 and HTTP/2 on one socket
 * - threads/    serves both client ports from worker threads
 * - relay/      passes a call to the group that owns its database
 * - peer/       the protocol between nodes
 *
 * An error says `not-applied` only when that is proven. No input from a client or a peer may crash the node.
 */
export { decodeRequest, encodeResponse } from './codec/messages.ts';
export { invoke, routesOf } from './grpc/routes.ts';
export type { Route } from './grpc/routes.ts';
export { BlobService } from './grpc/blob-service.ts';
export { CallAudit } from './grpc/admin/call-audit.ts';
export { CatalogService } from './grpc/admin/catalog-service.ts';
export { ChangesService } from './grpc/changes-service.ts';
export { ClientServices } from './grpc/client-services.ts';
export { InProcessServer } from './grpc/in-process-server.ts';
export { KvService } from './grpc/kv-service.ts';
export { QueueService } from './grpc/queue-service.ts';
export { KvorumServer } from './grpc/server.ts';
export { bytesOfMessage } from './grpc/stream-writer.ts';
export { WatchService } from './grpc/watch-service.ts';
export { withMetrics } from './http/metrics-route.ts';
export { withCors } from './http/cors.ts';
export type { HttpHead, HttpRoutes } from './http/http-port.ts';
export type { MetricsRouteDeps } from './http/metrics-route.ts';
export { HttpServer } from './http/server.ts';
export { prepareRequest, withJsonApi } from './json/json-api.ts';
export { admitKvConnect, makeDroppedBodyHandler } from './kvconnect/admission.ts';
export { makeKvConnectHandler } from './kvconnect/handler.ts';
export { GrpcBootstrapPeers, bootstrapCluster, randomClusterId } from './peer/bootstrap.ts';
export { peerMethods } from './peer/channel.ts';
export type { CallPeer, DialPeer, PeerDialer } from './peer/channel.ts';
export { networkDialer, noDialer } from './peer/dialer.ts';
export {
  dialWaitMs,
  requireSameCluster,
  requireNoExistingCluster,
} from './peer/directory-check.ts';
export { connectDispatch } from './peer/dispatch-client.ts';
export { withStreamTimeouts } from './peer/stream-timeouts.ts';
export { ForwardClient } from './peer/forward-client.ts';
export { isRefusedAs, type StreamEnd } from './peer/channel.ts';
export { disownsCaller, type Rejection } from './peer/handshake.ts';
export type { PeerIdentity } from './peer/handshake.ts';
export { createJoinCall, joinCluster, reportReplica } from './peer/join.ts';
export { PeerKeyring, isPeerCertificate } from './peer/keyring.ts';
export type { PeerCredentials, PeerSecurity } from './peer/keyring.ts';
export { fetchTokenFiles } from './peer/token-files-call.ts';
export type { TokenFilesReport } from './peer/token-files-call.ts';
export { RecoveryCalls } from './peer/recovery-calls.ts';
export type {
  AdminReset,
  AdminResetResult,
  Lineage,
  RecoveryHandlers,
} from './peer/recovery-calls.ts';
export { RoundTrips } from './peer/round-trips.ts';
export { PeerServer } from './peer/server.ts';
export { PeerService } from './peer/service.ts';
export type { ClusterDecision, LocalCluster, StreamSink } from './peer/ports.ts';
export { SnapshotClient } from './peer/snapshot-client.ts';
export { fetchRecord } from './peer/record-fetch.ts';
export { fetchSnapshot } from './peer/snapshot-fetch.ts';
export type { FetchOutcome, FetchRequest } from './peer/snapshot-fetch.ts';
export type { OfferSnapshot } from './peer/snapshot-service.ts';
export { SnapshotSharing } from './peer/snapshot-sharing.ts';
export { PeerTransport } from './peer/transport.ts';
export { Relay } from './relay/relay.ts';
export { openStartingGrpc, openStartingHttp } from './starting-servers.ts';
export { ClientThreads } from './threads/client-threads.ts';
export { serveClients } from './threads/thread/ports.ts';
export { RequestMeter } from './request-meter.ts';
export type { MeteredCall, OperationMeter } from './request-meter.ts';
export { databaseOf, touchesOf } from './traffic/touches.ts';
export { IndexService } from './grpc/index-service.ts';
export { ImportRecordService } from './grpc/import-record-service.ts';
export { ScheduleService } from './grpc/schedule-service.ts';
export { GroupCaller } from './peer/group-calls.ts';
export { PulledCall } from './relay/pulled-call.ts';
export { fetchLogPart, logPartBytes } from './peer/log-fetch.ts';
export { formatKeySet, readKeySet, readSigningKey } from './codec/signing-key-codec.ts';
export { discoverKeysUrl, fetchKeySet } from './http/provider-documents.ts';
