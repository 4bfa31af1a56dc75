import { inlineBlob } from '../../api/model/index.ts';
import type { Kv, KvKey, KvSetOptions } from '../../client/index.ts';

const { layout, chunkPart, chunkBytes, chunksMax } = inlineBlob;

/** Stores a blob as entries, as `setBlob` did before cluster version 6. With the header last, a node keeps that layout. */
export async function setInlineBlob(kv: Kv, key: KvKey, bytes: Uint8Array, options?: KvSetOptions) {
  const commit = kv.atomic();
  for (let number = 0; number < chunksMax; number += 1) {
    const chunk = bytes.subarray(number * chunkBytes, (number + 1) * chunkBytes);
    if (chunk.length > 0) commit.set([...key, chunkPart, number], chunk, options);
    else commit.delete([...key, chunkPart, number]);
  }
  return await commit.set(key, { blob: layout, bytes: bytes.length }, options).commit();
}
