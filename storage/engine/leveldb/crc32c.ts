/** CRC-32C (Castagnoli), as LevelDB uses it. zlib offers only CRC-32 (IEEE). */

/** Reflected. */
const POLYNOMIAL = 0x82f63b78;
const MASK_DELTA = 0xa282ead8;

const TABLES = slicingTables(POLYNOMIAL);

/** Slicing-by-8: table n holds the CRC of each byte followed by n zero bytes. */
export function slicingTables(polynomial: number): Int32Array {
  const tables = new Int32Array(8 * 256);
  for (let at = 0; at < tables.length; at += 1) {
    let crc = at < 256 ? at : (tables[at - 256] ?? 0);
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ ((crc & 1) * polynomial);
    tables[at] = crc;
  }
  return tables;
}

export function crc32c(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const { length } = bytes;
  let crc = -1;
  let at = 0;
  for (; at + 8 <= length; at += 8) {
    const low = crc ^ view.getInt32(at, true);
    const high = view.getInt32(at + 4, true);
    crc =
      (TABLES[7 * 256 + (low & 255)] ?? 0) ^
      (TABLES[6 * 256 + ((low >>> 8) & 255)] ?? 0) ^
      (TABLES[5 * 256 + ((low >>> 16) & 255)] ?? 0) ^
      (TABLES[4 * 256 + (low >>> 24)] ?? 0) ^
      (TABLES[3 * 256 + (high & 255)] ?? 0) ^
      (TABLES[2 * 256 + ((high >>> 8) & 255)] ?? 0) ^
      (TABLES[256 + ((high >>> 16) & 255)] ?? 0) ^
      (TABLES[high >>> 24] ?? 0);
  }
  for (; at < length; at += 1) crc = (crc >>> 8) ^ (TABLES[(crc ^ view.getUint8(at)) & 255] ?? 0);
  return ~crc >>> 0;
}

/** Returns the checksum as LevelDB stores it: masked, so that it also works on data that contains checksums. */
export function maskedCrc32c(bytes: Uint8Array): number {
  const crc = crc32c(bytes);
  return (((crc >>> 15) | (crc << 17)) + MASK_DELTA) >>> 0;
}

/**
 * Returns the one bit whose flip makes `block` match the masked checksum in its last four bytes, if there is one.
 * CRC-32C has a Hamming distance of 4, so two flipped bits in the contents never pass for one.
 */
export function findFlippedBit(block: Buffer): number | undefined {
  const contents = block.subarray(0, -4);
  const stored = block.readUInt32LE(contents.length);
  const difference = stored ^ maskedCrc32c(contents);
  if (difference === 0) return undefined;
  if ((difference & (difference - 1)) === 0)
    return 8 * contents.length + 31 - Math.clz32(difference);
  const rotated = stored - MASK_DELTA;
  const syndrome = ((rotated >>> 17) | (rotated << 15)) ^ crc32c(contents);
  // The CRC is linear: the effect of a bit depends only on its distance from the end.
  for (let bit = 8 * contents.length - 1, effect = 1; bit >= 0; bit -= 1) {
    effect = (effect >>> 1) ^ ((effect & 1) * POLYNOMIAL);
    if (effect === syndrome) return bit;
  }
  return undefined;
}
