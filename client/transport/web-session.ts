/** HTTP/2 to the server at a URL. Deno speaks nothing else to KV Connect, so this reaches whatever Deno can. */
import type { ClientHttp2Session } from 'node:http2';
import { connect } from 'node:net';
import { realDeno } from '../../base/runtime.ts';
import { isError } from '../../base/realms.ts';
import { SystemClock } from '../../base/system.ts';
import {
  ConnectError,
  connectTls,
  explainHandshake,
  failIfMoved,
  HandshakeError,
  NetworkDeniedError,
} from '../../net/index.ts';
import type { Endpoint, TlsTrust } from '../../net/index.ts';

/** How much unread data a server may send on one stream, and on all together. */
const streamWindowBytes = 1024 * 1024;
const connectionWindowBytes = 16 * 1024 * 1024;

/** The server responds, but not in HTTP/2. */
export class NotHttp2Error extends ConnectError {
  override readonly name = 'NotHttp2Error';
}

export function endpointOf({ protocol, hostname, port }: URL, tls: TlsTrust = {}): Endpoint {
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  return protocol === 'https:'
    ? { host, port: Number(port || 443), tls }
    : { host, port: Number(port || 80) };
}

/**
 * Resolves when the server's SETTINGS arrive. Rejects with `ConnectError`. `signal` aborts only the opening. The session
 * does not keep the process alive.
 */
export async function openSession(
  url: URL,
  trust: TlsTrust | undefined,
  signal: AbortSignal,
): Promise<ClientHttp2Session> {
  // Loaded here, because this module is slow to load and only URLs need it.
  const http2 = process.getBuiltinModule('node:http2');
  const { host, port, tls } = endpointOf(url, trust);
  const socket = tls
    ? connectTls({ host, port }, tls)
    : failIfMoved(connect({ host, port, noDelay: true }), { host, port });
  // Each address of a name gets a new handle.
  socket.unref().once('connect', () => socket.unref());
  const settings = { enablePush: false, initialWindowSize: streamWindowBytes };
  const session = http2.connect(url.origin, { createConnection: () => socket, settings });
  if (realDeno !== undefined) deferEndAtGoaway(session);
  const abort = (): void => session.destroy(new Error('it did not respond in time'));
  signal.addEventListener('abort', abort);
  try {
    await new Promise((resolve, reject) => {
      // The listener stays, because later errors reach the streams too.
      session.on('error', reject).once('remoteSettings', resolve);
      session.once('close', () => reject(new Error('the server closed the connection')));
    });
    session.setLocalWindowSize(connectionWindowBytes);
    return session;
  } catch (error) {
    session.destroy();
    socket.destroy();
    throw explain(url, isError(error) ? error : new Error(String(error)));
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/**
 * `node:http2` ends a session while nghttp2 is still reading the GOAWAY frame, which corrupts the heap of Deno 2.9
 * (denoland/deno#36788). So the session ends one turn later.
 */
function deferEndAtGoaway(session: ClientHttp2Session): void {
  const clock = new SystemClock();
  const close = session.close.bind(session);
  const destroy = session.destroy.bind(session);
  session.on('goaway', () => {
    clock.soon(() => void Object.assign(session, { close, destroy }));
    session.close = (...args) => clock.soon(() => close(...args));
    session.destroy = (...args) => clock.soon(() => destroy(...args));
  });
}

function explain({ origin, protocol }: URL, error: Error): ConnectError {
  const code = String(Reflect.get(error, 'code') ?? '');
  if (code === 'ERR_ACCESS_DENIED') return new NetworkDeniedError(origin);
  if (/^ERR_HTTP2_ERROR|NO_APPLICATION_PROTOCOL/.test(code)) {
    return new NotHttp2Error(`${origin} does not speak HTTP/2`, { cause: error });
  }
  const isTls = protocol === 'https:' && /CERT|SSL|TLS|SIGNATURE/.test(code);
  const reason = isTls ? explainHandshake(origin, error) : undefined;
  return reason === undefined
    ? new ConnectError(`no connection to ${origin}: ${error.message || code}`, { cause: error })
    : new HandshakeError(reason);
}
