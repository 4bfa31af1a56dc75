/**
 * How a stream of events fails. A browser's EventSource cannot read a response unless its status is 200, and then never
 * reconnects. So an EventSource gets every failure as an event.
 *
 * The event of a final failure has the id `POSITION.CODE`. A page that ignores the event reconnects with that id, and
 * then gets the status, which stops its EventSource.
 */
import type { BufferedResponse, HttpHead } from '../http/http-port.ts';
import { commonFields, type Failure } from './failure.ts';

export const eventsHead = { status: 200, contentType: 'text/event-stream', fields: commonFields };
export const reconnectSoon = 'retry: 1000\n';

/** A client that can set headers can also read a status. */
export function isEventSource({ method, header }: HttpHead): boolean {
  return (
    method === 'GET' &&
    header('authorization') === undefined &&
    header('accept') === eventsHead.contentType
  );
}

/** Returns the id to resume from, without a failure's code. Empty for a new stream. */
export function positionOf({ header }: HttpHead): string {
  return header('last-event-id')?.replace(/\.[A-Z_]+$/, '') ?? '';
}

/** Responds to a request whose stream has not begun. Any client that resumes gets a 503 as an event. */
export function refuse(head: HttpHead, failure: Failure): BufferedResponse {
  const id = head.header('last-event-id') ?? '';
  const isEvent = isEventSource(head)
    ? !id.endsWith(`.${failure.code}`)
    : head.method === 'GET' && failure.status === 503 && id !== '';
  if (!isEvent) return failure.toResponse();
  // A malformed id must not make the response large.
  const event = failureEvent(head, failure, positionOf(head).slice(0, 32));
  return { ...eventsHead, body: Buffer.from(reconnectSoon + event) };
}

/** `position` is the id of the client's last event. */
export function failureEvent(head: HttpHead, failure: Failure, position: string): string {
  if (!isEventSource(head)) return `event: failure\ndata: ${failure.json}\n\n`;
  const { status, code, error } = failure;
  // A stream changes nothing, so it can also be repeated after a deadline or an unknown outcome.
  const retryable = error.retryable === true || status >= 500;
  const data = JSON.stringify({ error: { ...error, retryable } });
  return `event: failure\ndata: ${data}\n${retryable ? '' : `id: ${position}.${code}\n`}\n`;
}
