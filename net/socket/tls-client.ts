/** The client side of TLS: connecting, and explaining a failed handshake. */
import { isIP, type TcpNetConnectOpts } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { reasonOf } from '../../base/errors.ts';
import { failIfMoved } from './moved-host.ts';

/** The certificate authorities that a client trusts. */
export type TlsTrust = {
  /** CA certificates in PEM. They replace the default CAs of Node.js. */
  readonly ca?: string | Uint8Array | undefined;
};

/** The socket emits 'secureConnect' once the certificate is verified for `host`, and fails otherwise. */
export function connectTls(
  {
    host,
    port,
    ...tcp
  }: Pick<TcpNetConnectOpts, 'port' | 'autoSelectFamilyAttemptTimeout'> & { readonly host: string },
  { ca }: TlsTrust,
): TLSSocket {
  // Loaded here, so that a client without TLS starts sooner.
  const socket = process
    .getBuiltinModule('node:tls')
    .connect({
      host,
      port,
      ...tcp,
      ALPNProtocols: ['h2'],
      // RFC 9113 §9.2 requires TLS 1.2 or later, and SNI for a host name.
      minVersion: 'TLSv1.2',
      ...(isIP(host) === 0 && { servername: host }),
      ...(ca !== undefined && { ca: typeof ca === 'string' ? ca : Buffer.from(ca) }),
    })
    .setNoDelay(true);
  return failIfMoved(socket, { host, port });
}

/** Returns why `ca` is unusable, or undefined if it is valid. */
export function findCaProblem(ca: string | Uint8Array): string | undefined {
  try {
    void new (process.getBuiltinModule('node:crypto').X509Certificate)(ca);
    // The TLS layer would silently ignore DER.
    return Buffer.from(ca).includes('-----BEGIN ') ? undefined : 'is not in PEM';
  } catch (error) {
    return `holds no certificate in PEM: ${reasonOf(error)}`;
  }
}

const untrusted = 'is not signed by a trusted CA: specify its CA (--tls-ca, or tls.ca)';
const outdated = 'is not valid now: renew it, and check the clocks on both sides';

/** Keyed by OpenSSL error code. */
const certificateProblems: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: outdated,
  CERT_NOT_YET_VALID: outdated,
  // Another CA of the same name signed it.
  CERT_SIGNATURE_FAILURE: untrusted,
  DEPTH_ZERO_SELF_SIGNED_CERT: untrusted,
  SELF_SIGNED_CERT_IN_CHAIN: untrusted,
  UNABLE_TO_GET_ISSUER_CERT: untrusted,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: untrusted,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: untrusted,
};

type SocketError = Error & {
  readonly code?: string;
  readonly syscall?: string;
  readonly cert?: { readonly subjectaltname?: string };
};

/**
 * Explains a failed handshake with `endpoint` and how to fix it. Returns undefined if the failure is unrelated to TLS.
 * `error` is absent if the peer closed the connection before sending anything.
 */
export function explainHandshake(endpoint: string, error?: SocketError): string | undefined {
  const { code = '', syscall = '', cert } = error ?? {};
  // An AggregateError means that no address of the name accepted the connection.
  if (syscall === 'connect' || syscall === 'getaddrinfo' || error instanceof AggregateError) {
    return undefined;
  }
  const isEnded = error === undefined || code === 'ECONNRESET' || code === 'EPIPE';
  if (!endpoint.startsWith('https://')) {
    if (!isEnded) return undefined;
    return `${endpoint} closes cleartext connections at once; if it uses TLS, use https://${endpoint}`;
  }
  const clear = endpoint.slice('https://'.length);
  if (isEnded)
    return `${endpoint} closes TLS connections at once; if it does not use TLS, use ${clear}`;
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER') return `${endpoint} does not use TLS: use ${clear}`;
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = cert?.subjectaltname ?? 'none';
    return `the certificate of ${endpoint} is for other names (${names}): use one of them, or another certificate`;
  }
  const problem = certificateProblems[code];
  if (problem !== undefined) return `the certificate of ${endpoint} ${problem}`;
  return `TLS handshake with ${endpoint} failed: ${error.message.trim()}`;
}
