/**
 * The data path as calls of the relay: the chunks of a body are their responses. A watch continues across a move or a
 * failover within one response, because its client would pause before it reconnects.
 */
import { droppedResponseError, kvMethods, OutcomeUnknownError } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { Party } from '../../base/fair-share.ts';
import { codeOf, ignoreFailure } from '../../base/errors.ts';
import { isBytes } from '../../base/realms.ts';
import type { ServerCall } from '../../net/index.ts';
import { writeStream } from '../grpc/stream-writer.ts';
import type { HttpRequest, HttpResponse } from '../http/http-port.ts';
import type { RelayedCall, RelayedMethod } from '../relay/ports.ts';
import { PulledCall } from '../relay/pulled-call.ts';
import type { Relay } from '../relay/relay.ts';
import { keepAliveFrame } from './datapath-encoder.ts';
import { holdMs, outcomeMs } from './limits.ts';
import { releasing } from './releasing.ts';
import type { WebServices } from './web-calls.ts';

type Chunks = AsyncGenerator<Uint8Array, void, undefined>;

export const isWatch = (path: string): boolean => path.endsWith('/watch');
const isWrite = (path: string): boolean => path.endsWith('/atomic_write');

/** A request whose version the entry node has checked. */
export class RelayedRequest implements HttpRequest {
  readonly method = 'POST';
  readonly path: string;
  readonly body: Uint8Array;
  readonly identity: ServerCall['head'];
  readonly writeId: RelayedCall['writeId'];
  readonly gone = new AbortController();

  constructor(path: string, { head, writeId }: RelayedCall, body: Uint8Array) {
    this.path = path;
    this.body = body;
    this.identity = head;
    this.writeId = writeId;
  }

  get signal(): AbortSignal {
    return this.gone.signal;
  }

  readonly header = (name: string): string | undefined => {
    if (name === 'authorization') return this.identity.authorization;
    if (name === 'x-denokv-database-id') return this.identity.database;
    return name === 'x-denokv-version' ? '3' : undefined;
  };
}

/** `serve` throws or rejects, instead of responding with an error. */
export function relayedMethod(
  path: string,
  serve: (request: HttpRequest) => HttpResponse | Promise<HttpResponse>,
  { clock, services }: { readonly clock: Clock; readonly services: WebServices },
): RelayedMethod {
  const respond = async (call: ServerCall, bytes: Uint8Array): Promise<void> => {
    const request = new RelayedRequest(path, call, bytes);
    const onGone = (): void => request.gone.abort();
    call.onCancelled = onGone;
    const { body } = await serve(request);
    // Bytes are written as they are, whatever the method.
    if (!isBytes(body))
      await writeStream(call, generatorOf(body), { clock, onGone, method: kvMethods.Watch });
    else if (!call.tryRespond(body)) throw droppedResponseError(isWrite(path));
  };
  return {
    path,
    isWrite: isWrite(path),
    repetitionOf: () => 'inSession',
    isLongLived: isWatch(path),
    isResumable: isWatch(path),
    waitMsMax: holdMs,
    handler: {
      kind: 'single',
      handle: (call, bytes) =>
        void respond(call, bytes).catch((error: unknown) =>
          call.fail(services.calls.toFailure(error)),
        ),
    },
  };
}

async function* generatorOf(body: AsyncIterable<Uint8Array>): Chunks {
  yield* body;
}

/** Rejects with an error that is meant for the client. */
export async function relayRequest(
  relay: Relay,
  { party, id }: { readonly party: Party; readonly id: string | undefined },
  request: HttpRequest,
): Promise<HttpResponse> {
  const { path, body, remoteAddress } = request;
  const head = { authorization: request.header('authorization'), database: id };
  const call = new PulledCall(head, isWrite(path) ? outcomeMs : undefined, remoteAddress);
  call.client = request;
  const cancel = (): void => call.cancel();
  if (request.signal.aborted) cancel();
  else request.signal.addEventListener('abort', cancel);
  relay.route(path, call, () => party, body);
  const first = await call.next().catch((error: unknown) => {
    // As for a missing leader in watches.ts.
    const isPassing = codeOf(error) === 'NO_LEADER' || codeOf(error) === 'DATABASE_MOVING';
    if (!isWatch(path) || !isPassing) throw error;
    return { bytes: keepAliveFrame, onSent: undefined };
  });
  if (first === undefined) throw new OutcomeUnknownError('the call ended without a response');
  const contentType = isWatch(path) ? 'application/octet-stream' : 'application/x-protobuf';
  if (first.onSent === undefined) return { status: 200, contentType, body: first.bytes };
  async function* chunks(): Chunks {
    for (let next = first; next !== undefined;) {
      yield next.bytes;
      next.onSent?.();
      // A watch always ends cleanly.
      next = await (isWatch(path) ? call.next().catch(ignoreFailure) : call.next());
    }
  }
  const onDraining = isWatch(path) ? () => call.drain() : undefined;
  return { status: 200, contentType, body: releasing(chunks(), cancel), onDraining };
}
