/**
 * The server side of the `KV.Pipeline` envelopes. The requests and responses inside them have the same bytes as in the
 * individual calls, and are not decoded here.
 */
import * as wire from '../../protos/gen/kv.ts';
import {
  InvalidRequestError,
  getResponseBytesMax,
  valueBytesMax,
  kvMethods,
} from '../../api/index.ts';
import {
  FieldReader,
  fieldBytes,
  lengthDelimited,
  varintBytes,
  writeBytes,
  writeTagged,
} from '../../api/wire/index.ts';
import type { PipelineFailure } from '../../api/wire/index.ts';
import { encodeResponse } from './messages.ts';

/** Each behaves like the call of that name, except that `list` returns one page. */
export const pipelinedMethods = {
  get: kvMethods.Get,
  atomic: kvMethods.Atomic,
  list: kvMethods.List,
  openSession: kvMethods.OpenSession,
  closeSession: kvMethods.CloseSession,
};
export type PipelinedMethod = keyof typeof pipelinedMethods;

export type PipelinedRequest = {
  readonly id: number;
  readonly timeoutMs: number | undefined;
  readonly method: PipelinedMethod;
  /** A view of the enclosing message. */
  readonly bytes: Uint8Array;
};
/** A request whose method this node does not know. */
export type UnknownRequest = Omit<PipelinedRequest, 'method'> & { readonly method: undefined };

/** A request and its response use the same field number. */
export const fieldOf = {
  get: 3,
  atomic: 4,
  list: 5,
  openSession: 6,
  closeSession: 7,
} as const satisfies {
  readonly [method in PipelinedMethod]: number;
};
const methodOf: Readonly<Record<number, PipelinedMethod>> = {
  3: 'get',
  4: 'atomic',
  5: 'list',
  6: 'openSession',
  7: 'closeSession',
};
const failureField = 2;

const emptyBytes = new Uint8Array();
/** No field limit is needed: each request is parsed only when it can start. */
const unlimited = { left: Infinity };

/** Iterates lazily over the requests of one message. */
export class PipelinedRequests {
  readonly #fields: FieldReader;

  constructor(message: Uint8Array) {
    this.#fields = new FieldReader(message, unlimited);
  }

  /** Returns undefined at the end. Throws `InvalidRequestError` for malformed input. */
  next(): PipelinedRequest | UnknownRequest | undefined {
    for (let field = this.#fields.next(); field !== 0; field = this.#fields.next()) {
      if (field === 1) return decodeRequest(this.#fields.message());
      this.#fields.skip();
    }
    return undefined;
  }
}

function decodeRequest(fields: FieldReader): PipelinedRequest | UnknownRequest {
  let id = 0;
  let timeoutMs = 0;
  let method: PipelinedMethod | undefined;
  let bytes: Uint8Array = emptyBytes;
  for (let field = fields.next(); field !== 0; field = fields.next()) {
    if (field === 1) id = fields.int32() >>> 0;
    else if (field === 2) timeoutMs = fields.int32() >>> 0;
    else if (methodOf[field] === undefined) fields.skip();
    else {
      method = methodOf[field];
      bytes = fields.bytes();
    }
  }
  const given = timeoutMs === 0 ? undefined : timeoutMs;
  // The identical branches let TypeScript narrow the union.
  return method === undefined
    ? { id, timeoutMs: given, method, bytes }
    : { id, timeoutMs: given, method, bytes };
}

/** A get of this many keys can already produce the largest response. */
const weightMax = getResponseBytesMax / valueBytesMax;

/** Returns a request's weight against the in-flight limit. A get counts once per key, since each value may be large. */
export function weightOf({ method, bytes }: PipelinedRequest): number {
  if (method !== 'get') return 1;
  const fields = new FieldReader(bytes);
  let keys = 0;
  try {
    for (let field = fields.next(); field !== 0 && keys < weightMax; field = fields.next()) {
      if (field === 1) keys += 1;
      fields.skip();
    }
  } catch (error) {
    if (!(error instanceof InvalidRequestError)) throw error;
    return weightMax;
  }
  return Math.max(1, keys);
}

/** An encoded response without its envelope. */
export type PipelinedResponse = {
  readonly id: number;
  readonly field: number;
  readonly bytes: Uint8Array;
};

export function responseOf(
  id: number,
  method: PipelinedMethod,
  response: object,
): PipelinedResponse {
  return { id, field: fieldOf[method], bytes: encodeResponse(pipelinedMethods[method], response) };
}

export function failureOf(id: number, failure: PipelineFailure): PipelinedResponse {
  const bytes = wire.PipelineFailure.encode(failure).finish();
  return { id, field: failureField, bytes };
}

/** The node status sent to the client. */
export type PipelineNode = {
  readonly isLeader: boolean;
  readonly leader: string;
  readonly term: number;
  readonly isStopping: boolean;
  readonly isRelaying?: boolean;
};

export function encodeResponses(
  responses: readonly PipelinedResponse[],
  changedNode: PipelineNode | undefined,
): Uint8Array {
  const node = changedNode && wire.PipelineNode.encode(changedNode).finish();
  let total = node === undefined ? 0 : fieldBytes(node.length);
  for (const response of responses) total += fieldBytes(responseBytes(response));
  const message = Buffer.allocUnsafe(total);
  let at = 0;
  for (const response of responses) {
    at = writeTagged(message, at, responsesTag, responseBytes(response));
    at = writeTagged(message, at, idTag, response.id);
    at = writeBytes(message, at, (response.field << 3) | lengthDelimited, response.bytes);
  }
  if (node !== undefined) writeBytes(message, at, nodeTag, node);
  return message;
}

function responseBytes({ id, bytes }: PipelinedResponse): number {
  return 1 + varintBytes(id) + fieldBytes(bytes.length);
}

const responsesTag = 0x0a;
const nodeTag = 0x12;
const idTag = 0x08;
