import { crc32 } from 'node:zlib';
import type { Entry } from '../../../raft/index.ts';
import { valueChecksum } from '../../wal/entry-checksum.ts';

/** The CRC-32s of the large values in one entry, which the session's digest and the records' envelopes share. */
export class ValueChecksums {
  readonly #entry: Entry;
  #known: Map<Uint8Array, number> | undefined;

  /** The entry's checksum must be that of its contents, or 0. */
  constructor(entry: Entry) {
    this.#entry = entry;
  }

  of(bytes: Uint8Array): number {
    const entry = this.#entry;
    this.#known ??= new Map();
    const crc =
      this.#known.get(bytes) ?? (entry.crc === 0 ? crc32(bytes) : valueChecksum(entry, bytes));
    this.#known.set(bytes, crc);
    return crc;
  }
}
