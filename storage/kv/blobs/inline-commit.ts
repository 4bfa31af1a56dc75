/**
 * Clients of every release send a small blob in the inline layout (api/model/blob.ts), which takes one commit. From
 * `oldVersions.wholeBlobs` on, apply stores such a commit as an uploaded blob, so that the chunks go with the key.
 */
import { areInlineBlobKeys, inlineBlob, type Mutation } from '../../../api/model/index.ts';
import { readInlineBlobSize } from '../model/blob.ts';
import type { AtomicCommand } from '../model/command.ts';

export type InlineCommit = {
  readonly header: Extract<Mutation, { readonly value: unknown }>;
  readonly chunks: readonly Uint8Array[];
  readonly bytes: number;
};

/**
 * Recognizes a commit that only sets a header, sets its chunks in order with the same expiry, and deletes the other
 * chunk keys. An empty blob has no chunks to leave behind. Changing this test changes the log format (N-6).
 */
export function readInlineCommit({
  mutations,
  areSeparate,
}: Pick<AtomicCommand, 'mutations' | 'areSeparate'>): InlineCommit | undefined {
  if (mutations.length !== 1 + inlineBlob.chunksMax || areSeparate === true) return undefined;
  const [header, ...rest] = mutations;
  if (header?.kind !== 'set' || header.value.encoding !== 'v8') return undefined;
  if (!areInlineBlobKeys(mutations.map(({ key }) => key))) return undefined;
  const bytes = readInlineBlobSize(header.value.bytes) ?? 0;
  const chunks: Uint8Array[] = [];
  for (const [number, mutation] of rest.entries()) {
    const expected = Math.min(inlineBlob.chunkBytes, bytes - number * inlineBlob.chunkBytes);
    if (expected <= 0 && mutation.kind === 'delete') continue;
    if (mutation.kind !== 'set' || expected <= 0) return undefined;
    const { value, expiry } = mutation;
    const expiresAlike = expiry?.kind === header.expiry?.kind && expiry?.ms === header.expiry?.ms;
    if (value.encoding !== 'bytes' || value.bytes.length !== expected || !expiresAlike)
      return undefined;
    chunks.push(value.bytes);
  }
  return bytes === 0 ? undefined : { header, chunks, bytes };
}
