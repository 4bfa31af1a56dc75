/**
 * Peer credentials, and the connections that rely on them. Nodes authenticate with the TLS 1.3 of Node.js, using either
 * a pre-shared key derived from a cluster secret with HKDF-SHA-256, or mutual certificates. An ephemeral key exchange
 * gives forward secrecy.
 */
import { constants, hkdfSync, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import type { SecureContext, SecureContextOptions, TLSSocket } from 'node:tls';
import type { Clock } from '../../base/clock.ts';
import type { TlsIdentity } from '../../net/index.ts';

/** At least one kind is present. If both are, a peer needs only one. */
export type PeerCredentials = {
  /** All are accepted. Outgoing connections try them in this order. */
  readonly secrets: readonly string[];
  /** This node's certificate, and the trusted CAs in PEM. */
  readonly certificates: (TlsIdentity & { readonly cas: readonly string[] }) | undefined;
};

/** `identity` is sent in clear text; it does not reveal the key. */
export type PreSharedKey = { readonly identity: string; readonly psk: Buffer };

/** The result of a completed handshake. `reliesOn` lists fingerprints of credentials. */
export type Verdict = { readonly reliesOn: readonly string[] } | { readonly problem: string };

const serverAuth = '1.3.6.1.5.5.7.3.1';
const clientAuth = '1.3.6.1.5.5.7.3.2';

/** Requires both usages, so that a server certificate from the same CA, such as a client port's, admits no peer. */
export function isPeerCertificate(certificate: X509Certificate): boolean {
  // Despite its name and type, `keyUsage` is the extended key usage, and undefined without that extension.
  const usages = new Set(certificate.keyUsage);
  return usages.has(serverAuth) && usages.has(clientAuth);
}

/** One immutable set of credentials, prepared for TLS. */
export class PeerKeys {
  readonly preSharedKeys: readonly PreSharedKey[];
  readonly contextOptions: SecureContextOptions;
  readonly context: SecureContext;
  /** Fingerprints of this node's certificate and the CAs; empty without certificates. */
  readonly #fingerprints: readonly string[];

  constructor({ secrets, certificates }: PeerCredentials) {
    this.preSharedKeys = secrets.map(derivePreSharedKey);
    const all = certificates === undefined ? [] : [certificates.cert, ...certificates.cas];
    this.#fingerprints = all.map((pem) => new X509Certificate(pem).fingerprint256);
    this.contextOptions = {
      minVersion: 'TLSv1.3',
      // OpenSSL binds the keys of `pskCallback` to SHA-256.
      ciphers: 'TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256',
      // Disable resumption, so that every connection proves a current credential. Node.js keeps no session cache.
      secureOptions: constants.SSL_OP_NO_TICKET,
      // Always set, or Node.js would trust the public CAs.
      ca: [...(certificates?.cas ?? [])],
      ...(certificates !== undefined && {
        cert: Buffer.from(certificates.cert),
        key: Buffer.from(certificates.key),
      }),
    };
    this.context = createSecureContext(this.contextOptions);
  }

  get hasCertificate(): boolean {
    return this.#fingerprints.length > 0;
  }

  has(fingerprint: string): boolean {
    return (
      this.#fingerprints.includes(fingerprint) ||
      this.preSharedKeys.some(({ identity }) => identity === fingerprint)
    );
  }

  /**
   * Decides, on either side, whether a completed handshake authenticated a peer. `key` is the pre-shared key that this
   * side gave to TLS. That alone proves nothing: a server may ignore the key and present any certificate.
   */
  authenticate(socket: TLSSocket, key: PreSharedKey | undefined): Verdict {
    // OpenSSL reports a handshake with a pre-shared key as a reused session.
    if (socket.isSessionReused()) {
      return key === undefined ? { problem: 'resumed a session' } : { reliesOn: [key.identity] };
    }
    if (!this.hasCertificate) {
      return { problem: 'authenticates with a certificate, and this node has no peer-tls-ca' };
    }
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined) {
      return { problem: 'has no peer certificate, and no cluster secret of this node' };
    }
    if (!isPeerCertificate(certificate)) {
      return {
        problem: 'has a certificate without both extended key usages, serverAuth and clientAuth',
      };
    }
    if (!socket.authorized) {
      const code = String(socket.authorizationError);
      return { problem: `has a certificate that does not verify against peer-tls-ca (${code})` };
    }
    return { reliesOn: this.#fingerprints };
  }
}

function derivePreSharedKey(secret: string): PreSharedKey {
  const derive = (purpose: string, bytes: number): Buffer =>
    Buffer.from(hkdfSync('sha256', secret, 'kvorum peer tls 1', purpose, bytes));
  return { identity: derive('identity', 8).toString('hex'), psk: derive('key', 32) };
}

/**
 * Connections with a withdrawn credential are closed one at a time. Closing all at once would separate a leader from
 * its quorum, and cause an election if reconnecting takes as long as the election timeout.
 */
const closing = { intervalMs: 500, totalMsMax: 10_000 };

/** The current credentials of a node, shared by its peer port and its dialer. */
export class PeerKeyring {
  readonly #clock: Clock;
  #keys: PeerKeys;
  /** The credentials that each connection relies on. Bounded by the connections of the peer port and the dialer. */
  readonly #connections = new Map<TLSSocket, readonly string[]>();

  constructor(credentials: PeerCredentials, clock: Clock) {
    this.#clock = clock;
    this.#keys = new PeerKeys(credentials);
  }

  get keys(): PeerKeys {
    return this.#keys;
  }

  /**
   * Closes `socket` when one of `reliesOn` is withdrawn. Returns false if that has happened, or the socket is closed.
   */
  track(socket: TLSSocket, reliesOn: readonly string[]): boolean {
    if (socket.destroyed || !this.#hasAll(reliesOn)) return false;
    this.#connections.set(socket, reliesOn);
    socket.once('close', () => this.#connections.delete(socket));
    return true;
  }

  /** Uses `credentials` for new connections, and within 10 s closes those that rely on a withdrawn credential. */
  renew(credentials: PeerCredentials): void {
    this.#keys = new PeerKeys(credentials);
    const withdrawn = [...this.#connections].filter(([, reliesOn]) => !this.#hasAll(reliesOn));
    const intervalMs = Math.min(closing.intervalMs, closing.totalMsMax / withdrawn.length);
    for (const [position, [socket]] of withdrawn.entries()) {
      this.#connections.delete(socket);
      const timer = this.#clock.after(position * intervalMs, () => {
        socket.destroy(new Error('its credential was withdrawn'));
      });
      socket.once('close', () => timer.cancel());
    }
  }

  #hasAll(fingerprints: readonly string[]): boolean {
    return fingerprints.every((fingerprint) => this.#keys.has(fingerprint));
  }
}

/** How a node protects its peer connections, in both directions. */
export type PeerSecurity =
  | { readonly kind: 'clear-text' }
  | {
      readonly kind: 'tls';
      readonly keyring: PeerKeyring;
      /** For migrating a cluster to TLS: peers without TLS are accepted, and dialed in clear text. */
      readonly allowsClearText: boolean;
    };
