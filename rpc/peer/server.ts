/** The gRPC server on the peer port. Connections pass `PeerGate`, and their calls go to `PeerService`. */
import { createServer } from 'node:net';
import { KvorumError } from '../../base/errors.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { GrpcProtocol, Http2Server, Listener } from '../../net/index.ts';
import type { CallFailure, MethodHandler, RequestSink, ServerCall } from '../../net/index.ts';
import { peerMethods, responseTimeoutMsOf } from './channel.ts';
import { PeerProtocolError, PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import { PeerGate } from './gate.ts';
import type { PeerSecurity } from './keyring.ts';
import { recoveryMethods } from './recovery-calls.ts';
import type { RecoveryHandlers } from './recovery-calls.ts';
import { decisionBytesMax } from './service.ts';
import type { PeerService } from './service.ts';
import { encodeTokenFiles, type TokenFilesReport } from './token-files-call.ts';
import type { StreamSession, StreamSink } from './ports.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { encodeStatus } from '../../api/wire/index.ts';

/** Backpressure: a stream is not read while more response bytes than this are unsent. */
const waitingBytesMax = 1024 * 1024;

const fixedBounds = {
  evictsWhenFull: true,
  // Heartbeats queued behind non-members could cost the leader its quorum.
  prefersAuthenticated: true,
  // A node opens one connection per stream or call.
  streamsPerConnectionMax: 8,
  resetsMax: 16,
  // Credit returns when half a window is used, so these are twice the entries that a leader keeps in flight.
  streamWindowBytes: 32 * 1024 * 1024,
  connectionWindowBytes: 32 * 1024 * 1024,
  // Holds a full append from each member plus what arrives while it waits. Non-members can use at most a quarter.
  requestBytesMax: 512 * 1024 * 1024,
  // The largest unary request; streams have their own limit.
  messageBytesMax: decisionBytesMax,
  responseBytesMax: 64 * 1024 * 1024,
  smallResponseBytesMax: 1024,
  arrivalMsMax: 10_000,
  // A peer connection without a stream serves no purpose.
  idleMsMax: 30_000,
  // As long as a snapshot waits for an acknowledgement.
  unreadMsMax: 60_000,
  keepaliveIntervalMs: 5000,
};

const refusal = (message: string): CallFailure => ({
  code: grpcCodes.RESOURCE_EXHAUSTED,
  message,
});
const responseOverflow = refusal('too many responses are waiting to be sent to the peer');

export class PeerServer {
  readonly #listener: Listener;
  readonly #gate: PeerGate;
  readonly #http2: Http2Server;
  /** The bound port, which the OS chooses if the address ends in ":0". */
  readonly port: number;

  /** Listens at `address` (host:port). */
  static async open(
    options: {
      readonly address: string;
      readonly security: PeerSecurity;
      readonly connectionsMax?: number;
    },
    deps: {
      readonly service: PeerService;
      readonly recovery?: RecoveryHandlers;
      /** Throws `PeerUnreachableError` until the node has started. */
      readonly tokenFiles?: () => TokenFilesReport;
      readonly clock: Clock;
      readonly logger: Logger;
    },
  ): Promise<PeerServer> {
    const { service, recovery, tokenFiles, clock, logger } = deps;
    const handlers = new Map<string, MethodHandler>([
      [peerMethods.hello, unary(() => service.hello())],
      [peerMethods.adopt, unary(async (request) => await service.adopt(request))],
      [peerMethods.join, unary(async (request) => await service.join(request))],
      [peerMethods.replica, unary(async (request) => await service.replica(request))],
      [peerMethods.fetchRecord, unary((request) => service.fetchRecord(request))],
      [peerMethods.exchange, stream((sink) => service.exchange(sink))],
      [peerMethods.forward, stream((sink) => service.forward(sink))],
      [peerMethods.snapshot, stream((sink) => service.snapshot(sink))],
      [peerMethods.fetchSnapshot, stream((sink) => service.fetchSnapshot(sink))],
      [peerMethods.dispatch, stream((sink) => service.dispatch(sink))],
      [peerMethods.groups, stream((sink) => service.groups(sink))],
      [peerMethods.relay, stream((sink) => service.relay(sink))],
      [peerMethods.probe, stream((sink) => service.probe(sink))],
    ]);
    for (const [method, handler] of recovery === undefined ? [] : recoveryMethods(recovery)) {
      handlers.set(method, unary(handler));
    }
    if (tokenFiles !== undefined)
      handlers.set(
        peerMethods.tokenFiles,
        unary(() => encodeTokenFiles(tokenFiles())),
      );
    const { connectionsMax = 512 } = options;
    const bounds = {
      ...fixedBounds,
      connectionsMax,
      // The sum over all connections, so that no connection can starve another.
      callsMax: connectionsMax * fixedBounds.streamsPerConnectionMax,
      // A replica learns its election timeout later.
      get keepaliveTimeoutMs(): number {
        return responseTimeoutMsOf(service.electionTimeoutMs);
      },
    };
    const load = { calls: 0, requestBytes: 0, responseBytes: 0 };
    const protocol = new GrpcProtocol({ handlers, refusal });
    const http2 = new Http2Server({ bounds, load }, { protocol, clock });
    const gate = new PeerGate(options.security, {
      clock,
      logger,
      admit: (socket) => http2.accept(socket),
    });
    const tcp = createServer({ noDelay: true }, (socket) => gate.accept(socket));
    const onSweep = (): void => http2.sweep();
    return new PeerServer(
      await Listener.open(tcp, options.address, { clock, onSweep }),
      gate,
      http2,
    );
  }

  private constructor(listener: Listener, gate: PeerGate, http2: Http2Server) {
    this.#listener = listener;
    this.#gate = gate;
    this.#http2 = http2;
    this.port = listener.port;
  }

  /** Ends all streams and frees the port. Idempotent. */
  close(): void {
    void this.#listener.close();
    this.#gate.close();
    this.#http2.destroy();
  }
}

function unary(
  handler: (request: Buffer, address: string | undefined) => Uint8Array | Promise<Uint8Array>,
): MethodHandler {
  return {
    kind: 'single',
    handle: (call, request) => {
      void respond(call, () => handler(request, call.remoteAddress));
    },
  };
}

async function respond(
  call: ServerCall,
  handler: () => Uint8Array | Promise<Uint8Array>,
): Promise<void> {
  let bytes: Uint8Array;
  try {
    bytes = await handler();
  } catch (error) {
    if (!(error instanceof KvorumError)) throw error;
    call.fail(toFailure(error));
    return;
  }
  if (!call.tryRespond(bytes)) call.fail(responseOverflow);
}

function stream(open: (sink: StreamSink) => StreamSession): MethodHandler {
  // `PeerService` enforces its own handshake timeout.
  return { kind: 'stream', isLongLived: true, open: (call) => new StreamAdapter(call, open) };
}

/** Connects a gRPC stream to its session. Pauses reading while the session is busy or responses back up. */
class StreamAdapter implements RequestSink {
  readonly #call: ServerCall;
  readonly #session: StreamSession;
  #waitingBytes = 0;
  #onDrained: (() => void) | undefined;
  #isEnded = false;

  constructor(call: ServerCall, open: (sink: StreamSink) => StreamSession) {
    this.#call = call;
    call.onCancelled = () => this.#finish(() => call.end());
    this.#session = open({
      write: (bytes) => this.#write(bytes),
      end: (error) => this.#finish(() => call.fail(toFailure(error))),
    });
  }

  get messageBytesMax(): number {
    return this.#session.messageBytesMax;
  }

  get isAuthenticated(): boolean {
    return this.#session.isAdmitted;
  }

  onMessage(bytes: Buffer): Promise<void> | undefined {
    if (this.#isEnded) return undefined;
    const pause = this.#session.onMessage(bytes);
    if (this.#waitingBytes <= waitingBytesMax) return pause;
    const drained = new Promise<void>((resolve) => {
      this.#onDrained = resolve;
    });
    return pause === undefined ? drained : pause.then(async () => await drained);
  }

  onEnd(): void {
    this.#finish(() => this.#call.end());
  }

  #write(bytes: Uint8Array): void {
    if (this.#isEnded) return;
    this.#waitingBytes += bytes.length;
    const isBuffered = this.#call.tryWrite(bytes, () => {
      this.#waitingBytes -= bytes.length;
      if (this.#waitingBytes <= waitingBytesMax) this.#onDrained?.();
    });
    if (!isBuffered) this.#finish(() => this.#call.fail(responseOverflow));
  }

  #finish(endCall: () => void): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    endCall();
    this.#session.onClose();
  }
}

function toFailure(error: KvorumError): CallFailure {
  const { message, reason } = error;
  const code = codeOf(error);
  if (reason === undefined) return { code, message };
  const { details } = encodeStatus({ code, message, detail: { code: error.code, reason } });
  return { code, message, details };
}

function codeOf(error: KvorumError): number {
  if (error instanceof PeerRefusedError) return grpcCodes.FAILED_PRECONDITION;
  if (error instanceof PeerUnreachableError) return grpcCodes.UNAVAILABLE;
  return error instanceof PeerProtocolError ? grpcCodes.INVALID_ARGUMENT : grpcCodes.INTERNAL;
}
