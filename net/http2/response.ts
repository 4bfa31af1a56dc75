/** Encodes the header blocks of responses. */
import { owned } from '../../base/byte-arrays.ts';
import type { ResponseHead } from '../socket/exchange.ts';
import { encodeFields, type Field } from './hpack.ts';

export type CallFailure = {
  /** gRPC status code, not 0. */
  readonly code: number;
  /** Truncated to `messageCharactersMax`. */
  readonly message: string;
  /** The `grpc-status-details-bin` trailer. */
  readonly details?: Uint8Array;
  /** Adds `grpc-accept-encoding: identity`, in response to a compressed request. */
  readonly sendsAcceptEncoding?: boolean;
};

const messageCharactersMax = 1024;
const headerFields: readonly Field[] = [
  [':status', '200'],
  ['content-type', 'application/grpc+proto'],
];

export const responseHeaders = encodeFields(headerFields);
export const successTrailers = encodeFields([['grpc-status', '0']]);

/** Encodes the trailers of a response whose headers were sent. */
export function encodeTrailers(failure: CallFailure): Uint8Array {
  return encodeFields(trailerFields(failure));
}

/** Encodes a gRPC Trailers-Only response. */
export function encodeTrailersOnly(failure: CallFailure): Uint8Array {
  return encodeFields([...headerFields, ...trailerFields(failure)]);
}

/** Encodes a response that has only an HTTP status. */
export function encodeHttpStatus(status: number): Uint8Array {
  return encodeFields([[':status', String(status)]]);
}

/** Handlers use few distinct heads. */
const cachedHeadsMax = 256;
/** Content lengths cached per head. */
const cachedLengthsMax = 256;

type CachedHead = {
  readonly status: number;
  readonly contentType: string | undefined;
  readonly block: Uint8Array;
  readonly byLength: Map<number, Uint8Array>;
};

/** Encodes and caches the heads of plain HTTP responses. */
export class ResponseHeadEncoder {
  readonly #cache = new Map<string, CachedHead>();
  /** Consecutive responses usually share a head. */
  #last: CachedHead | undefined = undefined;

  encode(head: ResponseHead, contentLength: number | undefined): Uint8Array {
    const block = this.#encodeCached(head, head.status === 304 ? undefined : contentLength);
    return head.fields === undefined ? block : Buffer.concat([block, encodeFields(head.fields)]);
  }

  #encodeCached(head: ResponseHead, contentLength: number | undefined): Uint8Array {
    const { block, byLength } = this.#find(head);
    if (contentLength === undefined) return block;
    const cached = byLength.get(contentLength);
    if (cached !== undefined) return cached;
    const digits = String(contentLength);
    const bytes = Buffer.allocUnsafeSlow(block.length + 3 + digits.length);
    bytes.set(block);
    // Literal without indexing, named by static index 28, content-length (RFC 7541 §6.2.2).
    bytes.set([0x0f, 28 - 15, digits.length], block.length);
    bytes.write(digits, block.length + 3, 'latin1');
    if (byLength.size >= cachedLengthsMax) byLength.clear();
    byLength.set(contentLength, bytes);
    return bytes;
  }

  #find(head: ResponseHead): CachedHead {
    const { status, contentType } = head;
    const last = this.#last;
    if (last?.status === status && last.contentType === contentType) return last;
    const key = `${status} ${contentType ?? ''}`;
    const cached = this.#cache.get(key) ?? makeCachedHead(head);
    if (this.#cache.size >= cachedHeadsMax) this.#cache.clear();
    this.#cache.set(key, cached);
    this.#last = cached;
    return cached;
  }
}

function makeCachedHead({ status, contentType }: ResponseHead): CachedHead {
  const fields: Field[] = [[':status', String(status)]];
  if (contentType !== undefined) fields.push(['content-type', contentType]);
  return { status, contentType, block: owned(encodeFields(fields)), byLength: new Map() };
}

function trailerFields(failure: CallFailure): Field[] {
  const fields: Field[] = [
    ['grpc-status', String(failure.code)],
    ['grpc-message', percentEncode(failure.message.slice(0, messageCharactersMax))],
  ];
  if (failure.details !== undefined) {
    fields.push(['grpc-status-details-bin', Buffer.from(failure.details).toString('base64')]);
  }
  if (failure.sendsAcceptEncoding === true) fields.push(['grpc-accept-encoding', 'identity']);
  return fields;
}

/** Percent-encodes UTF-8 for `grpc-message`. */
function percentEncode(text: string): string {
  return Buffer.from(text, 'utf8')
    .toString('latin1')
    .replaceAll(
      /[^\w.!~*'();,/?:@&=+$#-]/g,
      (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
    );
}
