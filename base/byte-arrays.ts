/** Byte arrays in any runtime. Where `Buffer` exists they are Buffers, whose pool makes small ones much cheaper. */

type ViewClass = new (memory: ArrayBufferLike, offset: number, length: number) => Uint8Array;
type Pooled = { allocUnsafe(length: number): Uint8Array; [Symbol.species]?: ViewClass };

const { Buffer: pooled }: { Buffer?: Pooled; Object: unknown } = globalThis;

/** The caller must overwrite every byte. */
export function allocate(length: number): Uint8Array {
  return pooled === undefined ? new Uint8Array(length) : pooled.allocUnsafe(length);
}

/** Makes a view at a fifth of the cost of `subarray`. */
export const ByteView: ViewClass = pooled?.[Symbol.species] ?? Uint8Array;
