/** What LevelDB's tables, logs and MANIFEST have in common. Integers are little-endian. */

export const DELETION = 0;
export const PUT = 1;
/** Follows a key in a table or the MANIFEST: the record's type and a 7-byte sequence number. */
export const TAG_BYTES = 8;
/** The longest varint for the length of a key or a value; it holds up to 256 MiB. */
export const LENGTH_BYTES = 4;

export type Write = {
  readonly key: string;
  /** As LevelDB stores the value; undefined for a deletion. */
  readonly value: Buffer | undefined;
  /** Of two writes to a key, the higher number counts. */
  readonly sequence: number;
};

/** Reads zeros past the end. A varint's length is bounded, so that a search stays linear in a run of 0xff. */
export class Varints {
  at = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** Returns Infinity for a varint of more than `bytesMax`. */
  take(bytesMax = 10): number {
    for (let value = 0, factor = 1, left = bytesMax; left > 0; left -= 1, factor *= 128) {
      const byte = this.#bytes[this.at++] ?? 0;
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
    return Infinity;
  }
}
