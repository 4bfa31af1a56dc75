/**
 * What the modules in protos/gen consist of. A message `X` has a codec and two types:
 *
 * - `X` is decoded: a plain object with every field. An absent message, `optional` field or member of a oneof is
 *   undefined, and the oneof's own property names its member. Bytes share memory with the input.
 * - `IX` is to be encoded. Every field that is not undefined is written, even a zero: stored bytes depend on that.
 *
 * Enums and 64-bit integers are numbers, and a map is a list of entries. A service is a table of its methods.
 */
import type { MessageReader } from './message-reader.ts';
import type { MessageWriter } from './message-writer.ts';

export { noBytes, readerOf } from './message-reader.ts';
export { MessageWriter } from './message-writer.ts';

export type Codec<Decoded, Input> = {
  readonly encode: (message: Input, writer?: MessageWriter) => MessageWriter;
  /** Throws if the bytes are malformed. */
  readonly decode: (source: Uint8Array | MessageReader) => Decoded;
};
