/** Runs the handler for one exchange and sends its response, with backpressure if it is streamed. */
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import { isBytes, isPromise } from '../../base/realms.ts';
import { afterStall } from '../../base/timeouts.ts';
import type { Exchange, ExchangeHead } from '../../net/index.ts';
import { isReportable } from '../../api/wire/index.ts';
import { textResponse } from './http-port.ts';
import type { HttpResponse, HttpHandler, HttpHead, HttpRequest, HttpRoutes } from './http-port.ts';

/** The headers that handlers can read; others are not retained. */
export const headerNames: ReadonlySet<string> = new Set([
  'accept',
  'authorization',
  'content-type',
  'grpc-timeout',
  'idempotency-key',
  'if-match',
  'if-none-match',
  'kvorum-cluster',
  'kvorum-database',
  'kvorum-identify',
  'last-event-id',
  'origin',
  'x-denokv-version',
  'x-denokv-database-id',
  'x-forwarded-prefix',
  'x-transaction-domain-id',
]);

const unreadResponses = textResponse(
  503,
  'Too many responses on this node have not been read: this user or this database is at its share.',
);
const internalError = textResponse(500, 'An internal server error occurred.');
const noBytes = new Uint8Array();

export type ServeDeps = {
  readonly handler: HttpHandler;
  readonly explain?: HttpRoutes['explain'];
  readonly clock: Clock;
  /** A streamed response is aborted when a chunk stays unflushed for this long, and the client is not reading. */
  readonly stallMs: number;
  /** The handler threw; the process must end. */
  readonly onBug: (error: unknown) => void;
};

/** Returns undefined if the response is synchronous, or else a promise for the end of the exchange. Never fails. */
export function serveExchange(exchange: Exchange, deps: ServeDeps): Promise<void> | undefined {
  const served = new ServedRequest(exchange, deps);
  const fail = (error: unknown): void => {
    served.fail();
    deps.onBug(error);
  };
  const sendLater = (later: HttpResponse): Promise<void> | undefined => {
    try {
      return served.send(later)?.catch(fail);
    } catch (error) {
      fail(error);
      return undefined;
    }
  };
  try {
    const response = deps.handler(served);
    if (!isPromise(response)) return sendLater(response);
    return response.then(sendLater, fail);
  } catch (error) {
    fail(error);
    return undefined;
  }
}

class ServedRequest implements HttpRequest {
  readonly path: string;
  onAbort: (() => void) | undefined = undefined;
  readonly #exchange: Exchange;
  readonly #deps: ServeDeps;
  #abort: AbortController | undefined = undefined;
  #onGone: (() => void) | undefined = undefined;
  #hasBegun = false;

  constructor(exchange: Exchange, deps: ServeDeps) {
    this.#exchange = exchange;
    this.#deps = deps;
    this.path = pathOf(exchange.target);
    exchange.onCancelled = () => {
      this.#abort?.abort();
      this.onAbort?.();
      this.#onGone?.();
    };
  }

  get method(): string {
    return this.#exchange.method;
  }

  get query(): string | undefined {
    return queryOf(this.#exchange.target);
  }

  get remoteAddress(): string | undefined {
    return this.#exchange.remoteAddress;
  }

  get isReading(): boolean {
    return this.#exchange.isReading === true;
  }

  get identity(): object {
    return this.#exchange.identity;
  }

  get body(): Uint8Array {
    return this.#exchange.body;
  }

  /** Created lazily, since most handlers do not use it. */
  get signal(): AbortSignal {
    this.#abort ??= new AbortController();
    if (this.#exchange.isCancelled) this.#abort.abort();
    return this.#abort.signal;
  }

  readonly header = (name: string): string | undefined => fieldOf(this.#exchange, name);

  /** For a streamed response, returns a promise for its end. */
  send(response: HttpResponse): Promise<void> | undefined {
    const { body } = response;
    if (!isBytes(body)) return this.#stream(response, body);
    if (this.#exchange.tryRespond(response, body)) return undefined;
    const refusal = this.#deps.explain?.(this, unreadResponses, true) ?? unreadResponses;
    this.#exchange.tryRespond(refusal, refusal.body);
    return undefined;
  }

  async #stream(head: HttpResponse, body: AsyncIterable<Uint8Array>): Promise<void> {
    if (this.#exchange.isCancelled || this.method === 'HEAD') {
      await body[Symbol.asyncIterator]().return?.();
      this.#exchange.tryRespond(head, noBytes);
      return;
    }
    this.#hasBegun = true;
    this.#exchange.begin(head);
    if (head.onDraining !== undefined) this.#endWithConnection(head.onDraining);
    const isComplete = await this.#writeAll(body).catch((error: unknown) => {
      // Abort, because a normal end would make the partial body look complete.
      if (isReportable(error)) return false;
      throw error;
    });
    if (isComplete) this.#exchange.end();
    else this.#exchange.abort();
  }

  /**
   * The `fetch` of Node.js 26 may give a request to a connection after GOAWAY, and then waits for the open streams to end.
   * Deno does not, and its watch pauses longer after each end, for as long as the watch lives.
   */
  #endWithConnection(end: () => void): void {
    const exchange = this.#exchange;
    if (exchange.field('user-agent')?.startsWith('Deno/') === true) return;
    if (exchange.isDraining === true) end();
    else exchange.onDraining = end;
  }

  /** Ends the exchange after a bug. */
  fail(): void {
    if (this.#hasBegun) this.#exchange.abort();
    else this.#exchange.tryRespond(internalError, internalError.body);
  }

  /** Returns whether the whole body was written. Always closes the iterator. */
  async #writeAll(chunks: AsyncIterable<Uint8Array>): Promise<boolean> {
    for await (const chunk of chunks) {
      if (this.#exchange.isCancelled) return false;
      if (chunk.length > 0 && !(await this.#write(chunk))) return false;
    }
    return true;
  }

  /** Returns false if the client is gone or too slow, or the chunk exceeds the quota. */
  async #write(chunk: Uint8Array): Promise<boolean> {
    return await new Promise((resolve) => {
      const timer = afterStall(this.#deps.clock, this.#deps.stallMs, this, () => settle(false));
      const settle = (isSent: boolean): void => {
        timer.cancel();
        this.#onGone = undefined;
        resolve(isSent);
      };
      this.#onGone = () => settle(false);
      if (!this.#exchange.tryWrite(chunk, () => settle(true))) settle(false);
    });
  }
}

export function headOf(head: ExchangeHead): HttpHead {
  return {
    method: head.method,
    path: pathOf(head.target),
    query: queryOf(head.target),
    header: (name) => fieldOf(head, name),
    identity: head.identity,
  };
}

function queryOf(target: string): string | undefined {
  const start = target.indexOf('?');
  return start === -1 ? undefined : target.slice(start + 1);
}

function fieldOf(head: ExchangeHead, name: string): string | undefined {
  invariant(headerNames.has(name), `the header ${name} is not kept`);
  return head.field(name);
}

/** Strips the query, and the origin of an absolute-form target (RFC 9112 §3.2.2). */
function pathOf(target: string): string {
  const query = target.indexOf('?');
  const whole = query === -1 ? target : target.slice(0, query);
  if (whole.startsWith('/')) return whole;
  const origin = /^https?:\/\/[^/]*/i.exec(whole);
  if (origin === null) return whole;
  return whole.slice(origin[0].length) || '/';
}
