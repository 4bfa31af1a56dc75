/** The server side of TLS, and the tracking of unfinished handshakes. */
import { constants } from 'node:crypto';
import type { Server, Socket } from 'node:net';
import { createServer, Server as TlsServer } from 'node:tls';
import type { SecureContextOptions } from 'node:tls';
import type { ServerBounds } from './server-limits.ts';

/** Both in PEM. `cert` may include its chain. */
export type TlsIdentity = {
  readonly cert: Uint8Array;
  readonly key: Uint8Array;
  /** 48 bytes. A client can resume its session on any server that has the same keys. Default: random. */
  readonly ticketKeys?: Uint8Array;
};

/** The TLS 1.2 ciphers that RFC 9113 §9.2.2 allows. TLS 1.3 has its own list. */
const ciphers = 'ECDHE+AESGCM:ECDHE+CHACHA20';

/**
 * Calls `accept` after each successful handshake, and silently closes failed ones. The server emits 'connection' with
 * the TCP socket. Throws if the identity is invalid.
 */
export function createTlsServer(
  identity: TlsIdentity,
  options: {
    /** ALPN names. A client that offers only others is rejected. */
    readonly protocols: readonly string[];
    readonly handshakeMsMax: number;
  },
  accept: (socket: Socket) => void,
): Server {
  const server = createServer(
    {
      ...contextOf(identity),
      ALPNProtocols: [...options.protocols],
      handshakeTimeout: options.handshakeMsMax,
      noDelay: true,
    },
    accept,
  );
  return server.on('tlsClientError', (_error, socket) => socket.destroy());
}

/** Replaces the certificate for new connections, if the server uses TLS. Throws if the identity is invalid. */
export function renewIdentity(server: Server, identity: TlsIdentity): void {
  if (server instanceof TlsServer) server.setSecureContext(contextOf(identity));
}

function contextOf({ cert, key, ticketKeys }: TlsIdentity): SecureContextOptions {
  return {
    cert: Buffer.from(cert),
    key: Buffer.from(key),
    ...(ticketKeys && { ticketKeys: Buffer.from(ticketKeys) }),
    // RFC 9113 §9.2: TLS 1.2 or later, no renegotiation, and no compression (OpenSSL's default).
    minVersion: 'TLSv1.2',
    secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
    ciphers,
  };
}

/** Identifies an open connection. Its TCP socket and its TLS socket have the same value. */
export function addressOf(socket: Socket): string {
  const { remoteAddress, remotePort, localAddress } = socket;
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}

/** The connections of a port that are still in their TLS handshake. */
export class Handshakes {
  /** TCP sockets by `addressOf`, oldest first. */
  readonly #sockets = new Map<string, Socket>();

  get size(): number {
    return this.#sockets.size;
  }

  begin(socket: Socket): void {
    const address = addressOf(socket);
    this.#sockets.set(address, socket);
    socket.on('close', () => {
      if (this.#sockets.get(address) === socket) this.#sockets.delete(address);
    });
  }

  /** `socket` is the TLS socket. */
  finish(socket: Socket): void {
    this.#sockets.delete(addressOf(socket));
  }

  /** Returns false if there is none. */
  dropOldest(): boolean {
    for (const [address, socket] of this.#sockets) {
      this.#sockets.delete(address);
      socket.destroy();
      return true;
    }
    return false;
  }

  destroy(): void {
    while (this.dropOldest());
  }
}

/**
 * Creates a TLS server for HTTP/2 that passes connections to `port` after their handshake. Unfinished handshakes count
 * toward the connection limit and can be evicted, so they cannot lock clients out.
 */
export function serveTls(
  identity: TlsIdentity,
  port: {
    readonly bounds: Pick<ServerBounds, 'arrivalMsMax' | 'connectionsMax'>;
    readonly connectionCount: number;
    readonly accept: (socket: Socket) => void;
    readonly evictUnauthenticated: () => boolean;
  },
  handshakes: Handshakes,
): Server {
  const { arrivalMsMax: handshakeMsMax, connectionsMax } = port.bounds;
  const server = createTlsServer(identity, { protocols: ['h2'], handshakeMsMax }, (socket) => {
    handshakes.finish(socket);
    port.accept(socket);
  });
  return server.on('connection', (socket) => {
    const isFull = port.connectionCount + handshakes.size >= connectionsMax;
    if (isFull && !port.evictUnauthenticated() && !handshakes.dropOldest()) socket.destroy();
    else handshakes.begin(socket);
  });
}
