/** Test helpers: an HTTP port with a few paths, and raw clients. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Clock } from '../../../base/clock.ts';
import type { HttpBounds } from '../../../rpc/http/limits.ts';
import type {
  HttpAdmission,
  HttpResponse,
  HttpHead,
  HttpRequest,
} from '../../../rpc/http/http-port.ts';
import { HttpServer } from '../../../rpc/http/server.ts';
import type { TlsIdentity } from '../../../net/socket/tls-server.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { healthy, unreadyFor } from '../../support/sample-health.ts';

/** A streamed body that the test feeds chunk by chunk. */
export class StreamedBody {
  readonly #waiting: (Uint8Array | 'end')[] = [];
  #wake: () => void = () => undefined;
  /** How many chunks the server has pulled. */
  taken = 0;
  /** The server has closed the iterator. */
  isFinished = false;

  send(chunk: Uint8Array | string): void {
    this.#waiting.push(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
    this.#wake();
  }

  end(): void {
    this.#waiting.push('end');
    this.#wake();
  }

  async *body(signal: AbortSignal): AsyncGenerator<Uint8Array, void, undefined> {
    signal.addEventListener('abort', () => this.end());
    try {
      for (;;) {
        const next = this.#waiting.shift();
        if (next === 'end') return;
        if (next === undefined) {
          await new Promise<void>((resolve) => {
            this.#wake = resolve;
          });
        } else {
          this.taken += 1;
          yield next;
        }
      }
    } finally {
      this.isFinished = true;
    }
  }
}

export type Port = {
  readonly server: HttpServer;
  readonly port: number;
  /** The requests to `/hold`, each with the function that responds to it. */
  readonly held: {
    readonly request: HttpRequest;
    readonly respond: (handle: HttpResponse) => void;
  }[];
  /** The bodies of `/stream` in the order of their requests. */
  readonly streams: StreamedBody[];
  readonly requests: HttpRequest[];
  readonly bugs: unknown[];
  /** Why the node is not ready; undefined if it is. */
  reason: string | undefined;
};

export type StartOptions = {
  readonly bounds?: Partial<HttpBounds>;
  readonly clock?: Clock;
  readonly tls?: TlsIdentity;
  readonly address?: string;
  /** By default every request is authenticated. */
  readonly admit?: (head: HttpHead) => HttpAdmission;
  readonly onDraining?: () => unknown;
};

/** `/echo` echoes the body, the test controls `/hold` and `/stream`, `/large/N` sends N bytes, `/throw` throws. */
export async function startPort(options: StartOptions = {}): Promise<Port> {
  const held: Port['held'] = [];
  const streams: StreamedBody[] = [];
  const requests: HttpRequest[] = [];
  const bugs: unknown[] = [];
  let reason: string | undefined;
  const handle = (request: HttpRequest): HttpResponse | Promise<HttpResponse> => {
    requests.push(request);
    const { path, body, signal } = request;
    if (path === '/echo') return { status: 200, contentType: 'application/x-protobuf', body };
    if (path === '/throw') throw new Error('a bug');
    if (path.startsWith('/large/')) {
      return { status: 200, body: Buffer.alloc(Number(path.slice('/large/'.length)), 'x') };
    }
    if (path === '/hold') {
      return new Promise((resolve) => {
        held.push({ request, respond: resolve });
      });
    }
    if (path === '/stream') {
      const chunks = new StreamedBody();
      streams.push(chunks);
      const octets = 'application/octet-stream';
      const onDraining = request.query === 'endless' ? () => chunks.end() : undefined;
      return { status: 200, contentType: octets, body: chunks.body(signal), onDraining };
    }
    return { status: 404, contentType: 'text/plain', body: Buffer.from('Resource not found.') };
  };
  const server = await HttpServer.open(
    { address: options.address ?? '127.0.0.1:0', tls: options.tls, bounds: options.bounds ?? {} },
    {
      admit: options.admit ?? (() => 'authenticated'),
      handler: handle,
      health: () => (reason === undefined ? healthy : unreadyFor('no leader', reason)),
      onDraining: () => {
        options.onDraining?.();
        for (const chunks of streams) chunks.end();
      },
      onBug: (error) => bugs.push(error),
      clock: options.clock ?? systemClock,
    },
  );
  const port: Port = {
    server,
    port: server.port,
    held,
    streams,
    requests,
    bugs,
    get reason() {
      return reason;
    },
    set reason(given) {
      reason = given;
    },
  };
  return port;
}

/** A client that sends raw bytes and records the text that it receives. */
export class RawClient implements Disposable {
  readonly socket: Socket;
  text = '';
  isClosed = false;
  #wake: () => void = () => undefined;

  static async open(port: number, first: Uint8Array | string = ''): Promise<RawClient> {
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
    socket.on('error', () => undefined);
    await once(socket, 'connect');
    const client = new RawClient(socket);
    client.send(first);
    return client;
  }

  private constructor(socket: Socket) {
    this.socket = socket;
    // With Nagle's algorithm, each small write would wait 40 ms for a delayed ACK.
    socket.setNoDelay(true);
    socket.on('data', (bytes: Buffer) => {
      this.text += bytes.toString('latin1');
      this.#wake();
    });
    const onEnd = (): void => {
      this.isClosed = true;
      this.#wake();
    };
    socket.on('end', onEnd);
    socket.on('close', onEnd);
  }

  [Symbol.dispose](): void {
    this.socket.destroy();
  }

  send(bytes: Uint8Array | string): void {
    if (bytes.length > 0) this.socket.write(bytes);
  }

  /** Resolves when the received text matches; throws if the connection closes first. */
  async find(pattern: RegExp): Promise<void> {
    while (!pattern.test(this.text)) {
      if (this.isClosed) throw new Error(`the connection is closed after ${this.text}`);
      await this.#next();
    }
  }

  async closed(): Promise<void> {
    while (!this.isClosed) await this.#next();
  }

  async #next(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
  }
}

/** Formats an HTTP/1.1 request. */
export function http1(method: string, path: string, body = '', headers = ''): string {
  const length = body === '' ? '' : `Content-Length: ${body.length}\r\n`;
  return `${method} ${path} HTTP/1.1\r\nHost: localhost\r\n${length}${headers}\r\n${body}`;
}

export const nothing = { calls: 0, requestBytes: 0, responseBytes: 0 };
