/**
 * Decodes and validates request headers (RFC 9113 §8.1 to §8.3). Results are cached, because a client's calls to one
 * method usually have identical blocks. `host` is not compared with `:authority` (§8.3.1): no response depends on
 * either.
 */
import { areEqual, ownCopyOf } from '../../base/bytes.ts';
import { FieldDecoder, type FieldSink } from './field-decoder.ts';

/** The fields that the server uses. Immutable, and shared between calls. */
export type RequestHead = {
  /** Why the request is malformed, in which case its stream must be reset (RFC 9113 §8.1.1). */
  readonly malformed: string | undefined;
  /** The fields exceed `fieldListBytesMax`, so the other properties are unreliable. */
  readonly isTooLong: boolean;
  /** Trailers have no pseudo-header fields. */
  readonly hasPseudoFields: boolean;
  readonly method: string;
  readonly path: string;
  readonly contentType: string;
  readonly grpcTimeout: string | undefined;
  readonly contentLength: number | undefined;
  /** The fields in `Protocol.fieldNames`. Repeated ones are joined with ", " (RFC 9110 §5.3). */
  readonly fields: ReadonlyMap<string, string>;
  /** Empty if repeated. */
  readonly authorization: string | undefined;
  /** `kvorum-database`; empty if repeated. */
  readonly database: string | undefined;
  /** `kvorum-cluster`; empty if repeated. */
  readonly cluster?: string | undefined;
};

const requestPseudoFields = [':method', ':scheme', ':path', ':authority'] as const;
type RequestPseudoField = (typeof requestPseudoFields)[number];
/** Connection-specific fields are forbidden (RFC 9113 §8.2.2). */
const connectionFields = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'upgrade',
]);
/** Visible ASCII except uppercase letters and the colon (RFC 9113 §8.2.1). */
const validName = /^[!-9;-@[-~]+$/;
const invalidValue = /[\0\r\n]|^[ \t]|[ \t]$/;
const validLength = /^\d{1,15}$/;

/** Cache limits per connection. The bytes are those of all blocks, and fit a block with the largest signed token. */
const cachedHeadsMax = 8;
const cachedBytesMax = 5120;

const noFields: ReadonlyMap<string, string> = new Map();

export class RequestHeadDecoder {
  readonly #decoder = new FieldDecoder();
  readonly #fieldNames: ReadonlySet<string>;
  #cache: { readonly block: Buffer; readonly head: RequestHead }[] = [];
  #cacheChanges = 0;

  /** `fieldNames` are the lowercase names to retain in `RequestHead.fields`. */
  constructor(fieldNames: ReadonlySet<string>) {
    this.#fieldNames = fieldNames;
  }

  /** Does not retain `block`. Throws `PeerProtocolError`, a connection error, if it cannot be decoded. */
  decode(block: Buffer): RequestHead {
    if (this.#cacheChanges === this.#decoder.changes) {
      for (const cached of this.#cache) {
        if (areEqual(cached.block, block)) return cached.head;
      }
    }
    const builder = new HeadBuilder(this.#fieldNames);
    const isComplete = this.#decoder.decode(block, builder);
    const head = builder.finish(!isComplete);
    if (this.#cacheChanges !== this.#decoder.changes) {
      this.#cacheChanges = this.#decoder.changes;
      // This block changed the table, so the same bytes may decode differently next time.
      this.#cache = [];
    } else if (block.length <= cachedBytesMax) {
      const bytes = this.#cache.reduce((sum, cached) => sum + cached.block.length, block.length);
      if (this.#cache.length >= cachedHeadsMax || bytes > cachedBytesMax) this.#cache = [];
      this.#cache.push({ block: ownCopyOf(block), head });
    }
    return head;
  }
}

/** Returns how many bytes of client input `head` retains. */
export function keptBytesOf(head: RequestHead): number {
  let bytes = 0;
  for (const value of Object.values(head)) if (typeof value === 'string') bytes += value.length;
  // Some fields are stored in both places.
  let fieldBytes = head.path.length;
  for (const value of head.fields.values()) fieldBytes += value.length;
  return Math.max(bytes, fieldBytes);
}

class HeadBuilder implements FieldSink {
  readonly #pseudo = new Map<string, string>();
  #malformed: string | undefined = undefined;
  #hasRegularFields = false;
  #contentType = '';
  #grpcTimeout: string | undefined = undefined;
  #contentLength: number | undefined = undefined;
  readonly #fieldNames: ReadonlySet<string>;
  #fields: Map<string, string> | undefined = undefined;

  constructor(fieldNames: ReadonlySet<string>) {
    this.#fieldNames = fieldNames;
  }
  #authorization: string | undefined = undefined;
  #database: string | undefined = undefined;
  #cluster: string | undefined = undefined;

  field(name: string, value: string): void {
    if (invalidValue.test(value)) this.#malformed = 'a field has an invalid value';
    if (name.startsWith(':')) {
      this.#onPseudoField(name, value);
      return;
    }
    this.#hasRegularFields = true;
    if (!validName.test(name)) this.#malformed = 'a field has an invalid name';
    else if (connectionFields.has(name)) this.#malformed = `the field ${name} is not allowed`;
    else if (name === 'te' && value !== 'trailers') this.#malformed = 'te is not "trailers"';
    else if (name === 'content-type') this.#contentType = value;
    else if (name === 'grpc-timeout') this.#grpcTimeout = value;
    else if (name === 'content-length') this.#onContentLength(value);
    else if (name === 'authorization') {
      this.#authorization = this.#authorization === undefined ? value : '';
    } else if (name === 'kvorum-database') {
      this.#database = this.#database === undefined ? value : '';
    } else if (name === 'kvorum-cluster') {
      this.#cluster = this.#cluster === undefined ? value : '';
    }
    if (this.#fieldNames.has(name)) this.#keep(name, value);
  }

  finish(isTooLong: boolean): RequestHead {
    const method = this.#pseudo.get(':method') ?? '';
    const path = this.#pseudo.get(':path') ?? '';
    const hasPseudoFields = this.#pseudo.size > 0;
    if (hasPseudoFields) this.#malformed ??= findWrongTarget(this.#pseudo);
    return {
      malformed: this.#malformed,
      isTooLong,
      hasPseudoFields,
      method,
      path,
      contentType: this.#contentType,
      grpcTimeout: this.#grpcTimeout,
      contentLength: this.#contentLength,
      fields: this.#fields ?? noFields,
      authorization: this.#authorization,
      database: this.#database,
      cluster: this.#cluster,
    };
  }

  #keep(name: string, value: string): void {
    this.#fields ??= new Map();
    const earlier = this.#fields.get(name);
    this.#fields.set(name, earlier === undefined ? value : `${earlier}, ${value}`);
  }

  #onPseudoField(name: string, value: string): void {
    if (!isRequestPseudoField(name)) this.#malformed = 'a pseudo-header field is unknown';
    else if (this.#hasRegularFields) this.#malformed = 'a pseudo-header field follows a field';
    else if (this.#pseudo.has(name)) this.#malformed = 'a pseudo-header field is repeated';
    else this.#pseudo.set(name, value);
  }

  #onContentLength(value: string): void {
    const isRepeated = this.#contentLength !== undefined && this.#contentLength !== Number(value);
    if (!validLength.test(value) || isRepeated) this.#malformed = 'content-length is invalid';
    else this.#contentLength = Number(value);
  }
}

/** Returns why the pseudo-header fields form no valid request, or undefined if they do. */
function findWrongTarget(pseudo: ReadonlyMap<string, string>): string | undefined {
  const path = pseudo.get(':path');
  const method = pseudo.get(':method') ?? '';
  if (method === 'CONNECT') {
    // CONNECT has only an authority (RFC 9113 §8.5). A well-formed one gets 405 later.
    const isRight = pseudo.has(':authority') && !pseudo.has(':scheme') && path === undefined;
    return isRight ? undefined : 'CONNECT has other pseudo-header fields than :authority';
  }
  if (method === '' || path === undefined || !pseudo.has(':scheme')) {
    return 'a pseudo-header field is missing';
  }
  // RFC 9113 §8.3.1.
  const isPath = path.startsWith('/') || (path === '*' && method === 'OPTIONS');
  if (!isPath) return ':path is not absolute';
  return pseudo.get(':authority')?.includes('@') === true ? ':authority names a user' : undefined;
}

function isRequestPseudoField(name: string): name is RequestPseudoField {
  return (requestPseudoFields as readonly string[]).includes(name);
}
