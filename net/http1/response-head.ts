/** Formats HTTP/1.1 response heads as Latin-1 text. */
import type { ResponseHead } from '../socket/exchange.ts';

/** Reason phrases (RFC 9110 §15). Other statuses get an empty phrase, which is valid. */
const phrases: Readonly<Record<number, string>> = {
  200: 'OK',
  304: 'Not Modified',
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  405: 'Method Not Allowed',
  408: 'Request Timeout',
  409: 'Conflict',
  412: 'Precondition Failed',
  413: 'Payload Too Large',
  431: 'Request Header Fields Too Large',
  500: 'Internal Server Error',
  503: 'Service Unavailable',
};

/** On streamed responses: nginx would otherwise hold the frames of a watch until its buffer is full. */
const unbuffered = 'X-Accel-Buffering: no\r\n';

/** How the body is delimited: by Content-Length, the last chunk, or closing the connection. */
export type BodyEnd = number | 'chunk' | 'close';

export class ResponseHeadFormatter {
  /** The fields that announce a persistent connection and its idle timeout. */
  readonly #keepsAlive: string;
  #keepAliveTail = '';
  #closeTail = '';

  constructor(options: { readonly keepAliveMs: number; readonly wallMs: number }) {
    const seconds = Math.floor(options.keepAliveMs / 1000);
    this.#keepsAlive = `Connection: keep-alive\r\nKeep-Alive: timeout=${seconds}\r\n\r\n`;
    this.setTime(options.wallMs);
  }

  /** Updates the Date field (RFC 9110 §6.6.1). Call about once a second. */
  setTime(wallMs: number): void {
    const date = `Date: ${new Date(wallMs).toUTCString()}\r\n`;
    this.#keepAliveTail = date + this.#keepsAlive;
    this.#closeTail = `${date}Connection: close\r\n\r\n`;
  }

  /** `isLast` adds `Connection: close`. */
  encode({ status, contentType, fields }: ResponseHead, bodyEnd: BodyEnd, isLast: boolean): string {
    const type = contentType === undefined ? '' : `Content-Type: ${contentType}\r\n`;
    const rest = isLast ? this.#closeTail : this.#keepAliveTail;
    let start = `HTTP/1.1 ${status} ${phrases[status] ?? ''}\r\n${type}`;
    if (fields !== undefined) for (const [name, value] of fields) start += `${name}: ${value}\r\n`;
    // Its Content-Length would be that of the body that the client already has (RFC 9110 §8.6).
    if (status === 304) return start + rest;
    if (bodyEnd === 'close') return start + unbuffered + rest;
    if (bodyEnd === 'chunk') return `${start}Transfer-Encoding: chunked\r\n${unbuffered}${rest}`;
    return `${start}Content-Length: ${bodyEnd}\r\n${rest}`;
  }
}
