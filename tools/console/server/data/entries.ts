/** Reads entries for display. */
import { keyBytesMax } from '../../../../api/index.ts';
import { hexOf } from '../../../../base/byte-arrays.ts';
import { KvorumCallError } from '../../../../client/core/index.ts';
import type { ClientEntry, KvorumClient } from '../../../../client/core/index.ts';
import type { Value } from '../../../../api/model/index.ts';
import { isBlobPart, readHeader } from '../../../transfer/index.ts';
import { describePart, partsOf, startingAt } from './keys.ts';
import type { EntrySummary, EntryView, ValueNode } from './types.ts';
import { sourceOf } from './value-source.ts';
import { describeValue, previewBounds, wholeBounds } from './value-tree.ts';

const blobReasons = {
  whole: 'A blob is too large to edit here. Replace it with kvorum kv blob put.',
  part: 'This entry is a part of a blob, which any change to it would damage.',
};

export type Stored = ClientEntry & { readonly value: Value; readonly versionstamp: Uint8Array };

export type BlobHeader = { readonly layout: string; readonly bytes: number };

/** Returns undefined for each key that is absent. */
export async function readEntries(
  kv: KvorumClient,
  keys: readonly Uint8Array[],
): Promise<readonly (Stored | undefined)[]> {
  const entries = await read(kv, keys, { withExpiry: true }).catch(async (error: unknown) => {
    if (!hasCode(error, 'UPGRADE_REQUIRED')) throw error;
    return await read(kv, keys, { withExpiry: false });
  });
  return entries.map((entry) => {
    const { value, versionstamp } = entry ?? {};
    return entry && value && versionstamp && { ...entry, value, versionstamp };
  });
}

async function read(
  kv: KvorumClient,
  keys: readonly Uint8Array[],
  options: { readonly withExpiry: boolean },
): Promise<readonly (ClientEntry | undefined)[]> {
  if (keys.every((key) => key.length <= keyBytesMax)) return await kv.get(keys, options);
  // Only a list reaches a key that its versionstamp has made longer than the limit.
  const prefix = new Uint8Array();
  const list = async (key: Uint8Array): Promise<ClientEntry | undefined> => {
    for await (const page of kv.list({
      prefix,
      ...startingAt(prefix, key),
      limit: 1,
      ...options,
    })) {
      return page.entries.find((entry) => Buffer.compare(entry.key, key) === 0);
    }
    return undefined;
  };
  return await Promise.all(keys.map(list));
}

/** Takes whatever looks like a blob's header for one, because `findBlob` costs a call. */
export function previewEntry(stored: Stored | undefined): EntrySummary | null {
  if (stored === undefined) return null;
  return summarize(stored, describeValue(stored.value, previewBounds).root, headerOf(stored));
}

export async function viewEntry(kv: KvorumClient, key: Uint8Array): Promise<EntryView> {
  const parts = partsOf(key).map(describePart);
  const [stored] = await readEntries(kv, [key]);
  if (stored === undefined) return { key: parts, entry: null };
  const blob = await findBlob(kv, stored);
  const tree = describeValue(stored.value, wholeBounds);
  const readOnlyReason = findBlobReason(key, blob);
  const source = readOnlyReason === undefined ? sourceOf(stored.value, tree) : { readOnlyReason };
  return { key: parts, entry: { ...summarize(stored, tree.root, blob), source } };
}

/** Says why the value must not be replaced, if a blob is the reason. */
export function findBlobReason(key: Uint8Array, blob: BlobHeader | undefined): string | undefined {
  if (blob !== undefined) return blobReasons.whole;
  return isBlobPart(key) ? blobReasons.part : undefined;
}

/** Returns undefined for an ordinary value, also one that resembles a blob's header. */
export async function findBlob(kv: KvorumClient, stored: Stored): Promise<BlobHeader | undefined> {
  const header = headerOf(stored);
  if (header === undefined) return undefined;
  const parts = kv.blobs.read(stored.key);
  try {
    await parts.next();
  } catch (error) {
    if (hasCode(error, 'NOT_A_BLOB')) return undefined;
    if (!hasCode(error, 'UPGRADE_REQUIRED')) throw error;
  } finally {
    await parts.return();
  }
  return header;
}

function headerOf({ value }: Stored): BlobHeader | undefined {
  const header = readHeader(value);
  return header?.layout === 'exported' ? undefined : header;
}

function summarize(stored: Stored, value: ValueNode, blob: BlobHeader | undefined): EntrySummary {
  const { versionstamp, expireAtMs } = stored;
  return {
    versionstamp: hexOf(versionstamp),
    ...(expireAtMs !== undefined && { expireAtMs }),
    bytes: blob?.bytes ?? stored.value.bytes.length,
    isBlob: blob !== undefined,
    value,
  };
}

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof KvorumCallError && error.code === code;
}
