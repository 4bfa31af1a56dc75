/** Writes the messages of a call as one JSON document, or as server-sent events. */
import { hexOf, owned } from '../../base/byte-arrays.ts';
import type { HttpHead, HttpResponse } from '../http/http-port.ts';
import { releasing } from '../kvconnect/releasing.ts';
import { matches } from './conditions.ts';
import {
  eventsHead,
  failureEvent,
  isEventSource,
  positionOf,
  reconnectSoon,
  refuse,
} from './event-source.ts';
import { commonFields, Failure } from './failure.ts';
import type { JsonCall } from './json-call.ts';
import type { Steps } from './slicer.ts';
import type { Event, Route } from './route.ts';

/** A longer response is converted as the client reads it: JSON can be many times the size of the stored values. */
const chunkCharacters = 64 * 1024;
/** After a move, the next request waits in the node for as long as it must. */
const reconnectNow = 'retry: 10\n';
const progress = 'event: progress\ndata: {}\n';

export type Responding = {
  readonly route: Route;
  readonly call: JsonCall;
  readonly head: HttpHead;
  /** Runs the steps in the fair queue, for the call's database. */
  readonly pace: Pace;
};
type Pace = <T>(steps: Steps<T>) => Promise<T>;
type Chunk = { readonly bytes: Buffer; readonly isLast: boolean };
type Chunks = AsyncGenerator<Uint8Array, void, undefined>;
type Events = readonly Event<unknown>[] | Failure;

/** Uses only the call's first message, which for a list is a page. Closes the call. */
export async function respondOnce({ route, call, head, pace }: Responding): Promise<HttpResponse> {
  let isStreamed = false;
  try {
    const message = await call.messageOrFailure();
    if (message instanceof Failure) return message.toResponse();
    const response = route.method.response.decode(message);
    const result = route.result?.(response, head);
    if (result instanceof Failure) return result.toResponse();
    const etag = route.etag?.(response);
    const fields = etag ? [...commonFields, ['etag', `"${hexOf(etag)}"`] as const] : commonFields;
    const known = route.verb === 'GET' ? head.header('if-none-match') : undefined;
    if (etag && known !== undefined && matches(known, etag))
      return { status: 304, fields, body: new Uint8Array() };
    const texts = writeLine(route, result);
    const first = await pace(takeChunk(texts));
    isStreamed = !first.isLast;
    const body = isStreamed
      ? releasing(chunksOf(texts, pace, first), () => call.close())
      : first.bytes;
    return { status: 200, contentType: 'application/json', fields, body };
  } finally {
    if (!isStreamed) call.close();
  }
}

const reconnectSoonBytes = Buffer.from(reconnectSoon);

/** Waits for the first message, so that a refusal has its status. Closes the call. */
export async function respondWithEvents(
  { route, call, head, pace }: Responding,
  toEvents: (response: unknown) => Events,
): Promise<HttpResponse> {
  const next = async (): Promise<Events> => {
    const message = await call.messageOrFailure();
    return message instanceof Failure ? message : toEvents(route.method.response.decode(message));
  };
  let events = await next();
  if (events instanceof Failure) {
    call.close();
    return refuse(head, events);
  }
  // A page does not see comments, so it could not tell an idle stream from a silent node.
  const keepAlive = isEventSource(head) ? progress : ':\n';
  async function* stream(): Chunks {
    let position = positionOf(head);
    yield reconnectSoonBytes;
    for (; !(events instanceof Failure); events = await next()) {
      yield* chunksOf(writeEvents(route, events, keepAlive), pace);
      position = lastIdOf(events) ?? position;
      // An idle stream must not retain its last message.
      events = [];
    }
    yield Buffer.from(
      (events.code === 'DATABASE_MOVING' ? reconnectNow : '') +
        failureEvent(head, events, position),
    );
  }
  const body = releasing(stream(), () => call.close());
  return { ...eventsHead, body, onDraining: () => call.drain() };
}

function lastIdOf(events: readonly Event<unknown>[]): string | undefined {
  const last = events.findLast(({ id }) => id.length > 0);
  return last && hexOf(last.id);
}

function* writeLine({ output }: Route, result: unknown): Generator<string> {
  yield* output.write(result);
  yield '\n';
}

function* writeEvents(
  route: Route,
  events: readonly Event<unknown>[],
  keepAlive: string,
): Generator<string> {
  for (const { id, data } of events) {
    if (data === undefined) yield id.length === 0 ? keepAlive : progress;
    else {
      yield 'data: ';
      yield* writeLine(route, data);
    }
    // The id comes last, so that no client resumes after an event that was cut short.
    yield id.length === 0 ? '\n' : `id: ${hexOf(id)}\n\n`;
  }
}

function* takeChunk(texts: Iterator<string>): Steps<Chunk> {
  let text = '';
  while (text.length < chunkCharacters) {
    const next = texts.next();
    if (next.done === true) break;
    text += next.value;
    yield;
  }
  return { bytes: Buffer.from(text), isLast: text.length < chunkCharacters };
}

async function* chunksOf(texts: Iterator<string>, pace: Pace, first?: Chunk): Chunks {
  let chunk = first;
  if (chunk !== undefined) yield chunk.bytes;
  while (chunk?.isLast !== true) {
    chunk = await pace(takeChunk(texts));
    yield owned(chunk.bytes);
  }
}
