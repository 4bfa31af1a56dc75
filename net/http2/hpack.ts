/**
 * HPACK (RFC 7541): the primitives, the encoder and the client's decoder (`field-decoder.ts` is the server's). The
 * client advertises a table size of 0, so it can cache decoded blocks by their bytes. We encode only literals without
 * indexing.
 */
import { areEqual, ownCopyOf } from '../../base/bytes.ts';
import { PeerProtocolError } from '../socket/errors.ts';
import { errorCode } from './frames.ts';
import { decodeHuffman } from './huffman.ts';

/** Headers by lowercase name. The last value of a repeated name wins. */
export type Headers = ReadonlyMap<string, string>;

/** The cache is cleared when full. Successful responses need two entries. */
const cachedBlocksMax = 8;
/** Longer blocks are decoded but not cached. */
const cachedBlockBytesMax = 1024;
const integerMax = 2 ** 28;

export type Field = readonly [name: string, value: string];

/** Index 1 to 61 (RFC 7541 Appendix A). */
const staticTable: readonly Field[] = [
  // "name=value", with _ for a space.
  ':authority= :method=GET :method=POST :path=/ :path=/index.html :scheme=http :scheme=https',
  ':status=200 :status=204 :status=206 :status=304 :status=400 :status=404 :status=500',
  'accept-charset= accept-encoding=gzip,_deflate accept-language= accept-ranges= accept=',
  'access-control-allow-origin= age= allow= authorization= cache-control= content-disposition=',
  'content-encoding= content-language= content-length= content-location= content-range=',
  'content-type= cookie= date= etag= expect= expires= from= host= if-match= if-modified-since=',
  'if-none-match= if-range= if-unmodified-since= last-modified= link= location= max-forwards=',
  'proxy-authenticate= proxy-authorization= range= referer= refresh= retry-after= server=',
  'set-cookie= strict-transport-security= transfer-encoding= user-agent= vary= via=',
  'www-authenticate=',
].flatMap((line) => line.split(' ').map(splitEntry));
export const staticTableSize = staticTable.length;

/** Encodes the request headers of a gRPC call. `path` is "/package.Service/Method", `authority` is "host:port". */
export function encodeRequestHeaders(target: {
  readonly path: string;
  readonly authority: string;
  readonly scheme?: 'http' | 'https';
  readonly fields?: readonly Field[];
}): Uint8Array {
  return encodeFields([
    [':method', 'POST'],
    [':scheme', target.scheme ?? 'http'],
    [':path', target.path],
    [':authority', target.authority],
    ['content-type', 'application/grpc+proto'],
    ['te', 'trailers'],
    ['user-agent', 'kvorum'],
    ...(target.fields ?? []),
  ]);
}

/** Encodes fields as literals without indexing. Values are Latin-1. */
export function encodeFields(fields: readonly Field[]): Uint8Array {
  return Buffer.concat(
    fields.flatMap(([name, value]) => [
      // Literal without indexing, new name (RFC 7541 §6.2.2).
      Buffer.from([0]),
      encodeString(name),
      encodeString(value),
    ]),
  );
}

export class HeaderDecoder {
  #cache: { readonly block: Buffer; readonly headers: Headers }[] = [];

  /** Throws `PeerProtocolError` if the block is malformed. Does not retain `block`. */
  decode(block: Buffer): Headers {
    if (block.length > cachedBlockBytesMax) return decodeBlock(block);
    for (const cached of this.#cache) if (areEqual(cached.block, block)) return cached.headers;
    const headers = decodeBlock(block);
    if (this.#cache.length >= cachedBlocksMax) this.#cache = [];
    this.#cache.push({ block: ownCopyOf(block), headers });
    return headers;
  }
}

function decodeBlock(block: Buffer): Headers {
  const headers = new Map<string, string>();
  const cursor = new Cursor(block);
  while (!cursor.atEnd) {
    const first = cursor.peek();
    if ((first & 0x80) !== 0) {
      const [name, value] = staticEntry(cursor.integer(7));
      headers.set(name, value);
    } else if ((first & 0xe0) === 0x20) {
      if (cursor.integer(5) !== 0)
        throw malformed('it enlarges a table whose advertised size is 0');
    } else {
      // A literal. Incremental indexing has no effect on a table of size 0.
      const nameIndex = cursor.integer((first & 0x40) === 0 ? 4 : 6);
      const name = nameIndex === 0 ? cursor.string() : staticEntry(nameIndex)[0];
      headers.set(name, cursor.string());
    }
  }
  return headers;
}

/** Reads HPACK primitives. Throws `PeerProtocolError` on malformed input. */
export class Cursor {
  readonly #block: Buffer;
  #at = 0;

  constructor(block: Buffer) {
    this.#block = block;
  }

  get atEnd(): boolean {
    return this.#at === this.#block.length;
  }

  peek(): number {
    const byte = this.#block[this.#at];
    if (byte === undefined) throw malformed('it ends in the middle of a header');
    return byte;
  }

  /** Reads an integer with a prefix of `prefixBits` (RFC 7541 §5.1). */
  integer(prefixBits: number): number {
    const prefixMax = 2 ** prefixBits - 1;
    let value = this.peek() & prefixMax;
    this.#at += 1;
    if (value < prefixMax) return value;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.peek();
      this.#at += 1;
      value += (byte & 0x7f) * factor;
      if (value > integerMax) throw malformed('an integer is too large');
      if ((byte & 0x80) === 0) return value;
      if (factor >= integerMax) throw malformed('an integer is too long');
    }
  }

  string(): string {
    const isHuffman = (this.peek() & 0x80) !== 0;
    const length = this.integer(7);
    const end = this.#at + length;
    if (end > this.#block.length) throw malformed('a string is longer than the block');
    const start = this.#at;
    this.#at = end;
    if (length === 0) return '';
    if (!isHuffman) return this.#block.toString('latin1', start, end);
    return decodeHuffman(this.#block.subarray(start, end)).toString('latin1');
  }
}

/** Throws `PeerProtocolError` if there is no such index. */
export function staticEntry(index: number): Field {
  const entry = staticTable[index - 1];
  if (entry === undefined) throw malformed(`index ${index} is not in the static table`);
  return entry;
}

function splitEntry(entry: string): Field {
  const split = entry.indexOf('=');
  return [entry.slice(0, split), entry.slice(split + 1).replace('_', ' ')];
}

/** Encodes a string literal without Huffman coding (RFC 7541 §5.2). */
function encodeString(text: string): Buffer {
  const bytes = Buffer.from(text, 'latin1');
  const length = bytes.length < 127 ? [bytes.length] : [127, ...encodeRest(bytes.length - 127)];
  return Buffer.concat([Buffer.from(length), bytes]);
}

function encodeRest(value: number): number[] {
  return value < 128 ? [value] : [(value % 128) + 128, ...encodeRest(Math.floor(value / 128))];
}

/** Creates a COMPRESSION_ERROR. It is a connection error because the two sides' tables have diverged. */
export function malformed(reason: string): PeerProtocolError {
  return new PeerProtocolError(errorCode.compression, `a header block is malformed: ${reason}`);
}
