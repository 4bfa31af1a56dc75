/** Encodes and decodes pipeline messages, which embed the request and response bytes of the unary calls. */
import { kvMethods } from '../../api/methods.ts';
import * as wire from '../../protos/gen/kv.ts';
import {
  FieldReader,
  fieldBytes,
  varintBytes,
  writeBytes,
  writeTagged,
  readDetail,
  type FailureDetail,
} from '../../api/wire/index.ts';
import type { NodeState } from '../core/transport.ts';

const { Get, Atomic, List, OpenSession, CloseSession, Pipeline } = kvMethods;
export const pipelinePath: string = Pipeline.path;

/** Maps the path of a unary call to the tag of the field that holds its request. */
const tagOf: ReadonlyMap<string, number> = new Map(
  [Get, Atomic, List, OpenSession, CloseSession].map(({ path }, at) => [path, ((at + 3) << 3) | 2]),
);

/** Returns undefined if the call cannot be pipelined. */
export function pipelineTagOf(path: string): number | undefined {
  return tagOf.get(path);
}

export type OutgoingRequest = {
  readonly id: number;
  /** At least 1. */
  readonly timeoutMs: number;
  readonly tag: number;
  readonly bytes: Uint8Array;
};

/** Returns the request's encoded size within a message. */
export function requestFieldBytes(request: OutgoingRequest): number {
  return fieldBytes(requestBytes(request));
}

export function encodeRequests(requests: readonly OutgoingRequest[]): Uint8Array {
  let total = 0;
  for (const request of requests) total += requestFieldBytes(request);
  const message = Buffer.allocUnsafe(total);
  let at = 0;
  for (const request of requests) {
    at = writeTagged(message, at, requestsTag, requestBytes(request));
    at = writeTagged(message, at, idTag, request.id);
    at = writeTagged(message, at, timeoutTag, request.timeoutMs);
    at = writeBytes(message, at, request.tag, request.bytes);
  }
  return message;
}

function requestBytes({ id, timeoutMs, bytes }: OutgoingRequest): number {
  return 2 + varintBytes(id) + varintBytes(timeoutMs) + fieldBytes(bytes.length);
}

const requestsTag = 0x0a;
const idTag = 0x08;
const timeoutTag = 0x10;

type PipelineFailure = FailureDetail & {
  readonly grpcCode: number;
  readonly message: string;
};

export type ResponseSink = {
  /** `bytes` is a view into the message. */
  readonly onResponse: (id: number, bytes: Uint8Array) => void;
  readonly onFailure: (id: number, failure: PipelineFailure) => void;
  readonly onNode: (nodeState: NodeState) => void;
};

/** Throws if the message is malformed. */
export function readResponses(message: Uint8Array, sink: ResponseSink): void {
  const fields = new FieldReader(message, { left: Infinity });
  for (let field = fields.next(); field !== 0; field = fields.next()) {
    if (field === 1) readResponse(fields.message(), sink);
    else if (field === 2) sink.onNode(decodeNode(fields.bytes()));
    else fields.skip();
  }
}

function readResponse(fields: FieldReader, sink: ResponseSink): void {
  let id = 0;
  let kind = 0;
  let bytes: Uint8Array | undefined;
  for (let field = fields.next(); field !== 0; field = fields.next()) {
    if (field === 1) id = fields.int32() >>> 0;
    else {
      kind = field;
      bytes = fields.bytes();
    }
  }
  if (bytes === undefined) throw new Error('a pipeline response is empty');
  if (kind === failureField) sink.onFailure(id, decodeFailure(bytes));
  else sink.onResponse(id, bytes);
}

const failureField = 2;

function decodeFailure(bytes: Uint8Array): PipelineFailure {
  const { code, message, detail } = wire.PipelineFailure.decode(bytes);
  return { grpcCode: code, message, ...readDetail(detail ?? {}) };
}

function decodeNode(bytes: Uint8Array): NodeState {
  const { isLeader, leader, term, isStopping, isRelaying } = wire.PipelineNode.decode(bytes);
  return {
    isLeader,
    leader: leader === '' ? undefined : leader,
    term,
    isStopping,
    ...(isRelaying && { isRelaying }),
  };
}
