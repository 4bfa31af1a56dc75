/** The request and response types of the HTTP port's handler, for either HTTP version. */
import type { ResponseHead } from '../../net/index.ts';
import type { Party } from '../../base/fair-share.ts';

export type HttpHead = {
  readonly method: string;
  /** Without the query. */
  readonly path: string;
  /** Still percent-encoded, and without the `?`. */
  readonly query?: string | undefined;
  /** Returns a header by its lowercase name, which must be in `headerNames`. */
  readonly header: (name: string) => string | undefined;
  /** Shared only by requests with the same head, so it can key a cache. */
  readonly identity: object;
};

export type HttpRequest = HttpHead & {
  /** Complete, and within the server's size limit. */
  readonly body: Uint8Array;
  /** The client's IP address, while it is connected. */
  readonly remoteAddress?: string | undefined;
  /** See `Exchange.isReading`. */
  readonly isReading?: boolean | undefined;
  /** Aborted when the client disconnects, cancels or is dropped; at shutdown, only after the grace period. */
  readonly signal: AbortSignal;
  /** Takes far less memory than `signal`. Called at the abort, if it is set when the handler starts. */
  onAbort?: (() => void) | undefined;
};

export type RangeSize = { readonly entries: number; readonly bytes: number };

export type HttpResponse = ResponseHead & {
  /**
   * Complete, or streamed. The next chunk is pulled once the previous one is flushed, and the iterator is always
   * closed. A reportable error (`isReportable`) aborts the response, so that the client sees the truncation. Any other
   * error, such as corruption, also ends the process (C-4).
   */
  readonly body: Uint8Array | AsyncIterable<Uint8Array>;
  /** For a body that never ends by itself. Called at most once, and must end the body so that its client resumes. */
  readonly onDraining?: (() => void) | undefined;
  /** Of a streamed read of KV Connect, whose body the meter cannot inspect. */
  readonly rangeSizes?: readonly RangeSize[];
};

export type BufferedResponse = HttpResponse & { readonly body: Uint8Array };

/**
 * Either an immediate response of at most 1 KiB, which discards the body, or the quota that the request counts against.
 * A party is that of a valid token, and `authenticated` is for a request of the node itself, such as a scrape.
 * The quota of unauthenticated requests is much smaller.
 */
export type HttpAdmission = BufferedResponse | Party | 'authenticated' | 'unauthenticated';

export function isResponse(admission: HttpAdmission): admission is BufferedResponse {
  return typeof admission === 'object' && 'status' in admission;
}

/** Must not reject on any client input: a rejection is a bug and ends the process. */
export type HttpHandler = (request: HttpRequest) => HttpResponse | Promise<HttpResponse>;

export type HttpRoutes = {
  /** Called for each request except probes, before its body is read. */
  readonly admit: (head: HttpHead) => HttpAdmission;
  readonly handler: HttpHandler;
  /** Responds to an unauthenticated request whose body exceeded the quota. The default is 503. */
  readonly onBodyDropped?: HttpHandler;
  /** Rewrites a refusal by the server itself, within 1 KiB. `wasHandled`: it replaces the handler's response. */
  readonly explain?: (
    head: HttpHead,
    refusal: BufferedResponse,
    wasHandled: boolean,
  ) => BufferedResponse;
};

export function textResponse(status: number, text: string): BufferedResponse {
  return { status, contentType: 'text/plain', body: Buffer.from(text) };
}

export function lineResponse(status: number, line: string): BufferedResponse {
  return textResponse(status, `${line}\n`);
}

/** Of such a request, `explain` gets only the method (`headOfTooLong`). */
export function hasLongHead({ path }: HttpHead): boolean {
  return path === '';
}
