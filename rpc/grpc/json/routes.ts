/**
 * Serves `KV`, `Queue` and `Indexes` a second time, with JSON values and keys as paths. They are services of their own,
 * so that no request can be read in the wrong form. Only an authorized call's values are converted.
 */
import {
  DeadlineExceededError,
  kvMethods,
  limits,
  OverloadedError,
  unreadResponsesMessage,
} from '../../../api/index.ts';
import type { Method } from '../../../api/index.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Party } from '../../../base/fair-share.ts';
import { Indexes } from '../../../protos/gen/index_json.ts';
import { MutationKind } from '../../../protos/gen/kv.ts';
import { KV } from '../../../protos/gen/kv_json.ts';
import { Queue } from '../../../protos/gen/queue_json.ts';
import { decodeBound } from '../../codec/json-fields.ts';
import { decodeRequest } from '../../codec/messages.ts';
import type { Slicer } from '../../json/slicer.ts';
import type { LongLivedRoute, Route, Stream } from '../routes.ts';
import { isLast } from '../stream-writer.ts';
import { Converter, toBinaryNow, type Forms } from './converter.ts';

type JsonMethod = Pick<Method, 'path' | 'request'> & Forms['json'];

/** Returns the routes by their new paths. Each keeps the `path` of its binary form, and so its limits. */
export function jsonRoutesOf(
  routes: ReadonlyMap<string, Route>,
  clock: Clock,
  slicer: Slicer,
): ReadonlyMap<string, Route> {
  const converter = new Converter(slicer);
  const jsonRoutes = new Map<string, Route>();
  for (const json of [...Object.values(KV), ...Object.values(Queue), ...Object.values(Indexes)]) {
    const binary = routes.get(json.path.replace('.json.', '.'));
    if (binary !== undefined) jsonRoutes.set(json.path, adapt(binary, json, converter, clock));
  }
  return jsonRoutes;
}

function adapt(binary: Route, json: JsonMethod, converter: Converter, clock: Clock): Route {
  const forms = { binary, json };
  const toBinary = async (party: Party, request: unknown, deadline: number): Promise<void> =>
    await converter.toBinary(party, request, () => {
      if (clock.monotonic() >= deadline) throw new DeadlineExceededError('not-applied');
    });
  async function* toJson(party: Party, messages: Stream): Stream {
    for await (const message of messages) {
      yield isLast(message)
        ? { last: await converter.toJson(party, forms, message.last) }
        : await converter.toJson(party, forms, message);
    }
  }
  if (binary.streams === 'both') {
    const handle: typeof binary.handle = (call) => {
      const session = binary.handle(call);
      return {
        take: (bytes) => session.take(bytes),
        finish: () => session.finish(),
        messages: () => toJson(call.grant, session.messages()),
      };
    };
    return { ...binary, handle };
  }
  if (binary.streams === 'responses' && binary.isLongLived) {
    return { ...binary, request: json.request, handle: adaptLongLived(binary, forms, converter) };
  }
  if (binary.streams === 'none' && binary.audit !== undefined) {
    // The audit log needs the request at once. It has at most a few keys, and the response nothing, as a test checks.
    const handle: typeof binary.handle = (request) => binary.handle(toBinaryNow(request));
    return { ...binary, request: json.request, handle };
  }
  if (binary.audit !== undefined) return binary;
  if (binary.streams === 'none') {
    const handle: typeof binary.handle = async (request, deadline, access, caller) => {
      await toBinary(access, request, deadline);
      return await converter.toJson(
        access,
        forms,
        await binary.handle(request, deadline, access, caller),
      );
    };
    return { ...binary, request: json.request, handle, toAudited: rangeDeletionsOf };
  }
  const handle: typeof binary.handle = async function* (request, deadline, access, caller) {
    await toBinary(access, request, deadline);
    yield* toJson(access, binary.handle(request, deadline, access, caller));
  };
  return { ...binary, request: json.request, handle };
}

function adaptLongLived(
  binary: LongLivedRoute,
  forms: Forms,
  converter: Converter,
): LongLivedRoute['handle'] {
  return (request, call, sink) => {
    const abort = new AbortController();
    const check = (): void => abort.signal.throwIfAborted();
    const end = (error?: unknown): void => {
      if (abort.signal.aborted) return;
      abort.abort();
      sink.end(error);
    };
    const write = async (message: Uint8Array, onSent: () => void): Promise<void> => {
      const converted = await converter.toJson(call.grant, forms, message, check);
      check();
      if (!sink.tryWrite(converted, onSent)) throw new OverloadedError(unreadResponsesMessage);
    };
    const tryWrite = (message: Uint8Array, onSent: () => void): boolean => {
      write(message, onSent).catch(end);
      return true;
    };
    const open = async (): Promise<void> => {
      await converter.toBinary(call.grant, request, check);
      check();
      const stream = binary.handle(request, call, { isTimed: sink.isTimed, tryWrite, end });
      abort.signal.addEventListener('abort', () => stream.close());
    };
    open().catch(end);
    return { close: () => abort.abort() };
  };
}

/** Returns a binary `AtomicRequest` with only the range deletions of one in JSON. */
function rangeDeletionsOf(bytes: Uint8Array): Uint8Array {
  const mutations = decodeRequest({ ...kvMethods.Atomic, request: KV.Atomic.request }, bytes)
    .mutations.filter(({ kind }) => kind === MutationKind.MUTATION_KIND_DELETE_RANGE)
    .slice(0, limits.rangeDeletesMax)
    .map(({ kind, key, end }) => ({ kind, key: decodeBound(key), end: decodeBound(end) }));
  return kvMethods.Atomic.request.encode({ mutations }).finish();
}
