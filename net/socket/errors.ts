/** Connection errors. The outcome of a call is a value (`CallEnd`), not an error. */
import type { ErrorCode } from '../../base/error-codes.ts';
import { defineError } from '../../base/errors.ts';

/**
 * The peer violated HTTP/2 or gRPC framing. The connection closes and calls in flight end as unknown. Check that the
 * address is a gRPC listener.
 */
export class PeerProtocolError extends defineError('PeerProtocolError', 'PEER_PROTOCOL') {
  /** The error code for GOAWAY (RFC 9113 §7). */
  readonly http2Code: number;

  constructor(http2Code: number, message: string) {
    super(message);
    this.http2Code = http2Code;
  }
}

/** Connecting failed. At most the preface was sent. */
export class ConnectError extends defineError<ErrorCode>('ConnectError', 'CONNECT_FAILED') {}

/** TCP connected, but only one side uses TLS, or the certificate is not trusted. The message gives the fix. */
export class HandshakeError extends ConnectError {
  override readonly name = 'HandshakeError';
  override readonly code = 'HANDSHAKE_FAILED';
}

/** The permission model of Node.js forbids all connections, so no other endpoint or later attempt can succeed. */
export class NetworkDeniedError extends ConnectError {
  override readonly name = 'NetworkDeniedError';
  override readonly code = 'PERMISSION_DENIED';

  constructor(endpoint: string) {
    super(`no permission to connect to ${endpoint}; start Node.js with --allow-net`);
  }
}
