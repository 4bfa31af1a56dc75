/** Reads entries for display. */
import { keyBytesMax } from '../../../../api/index.ts';
import { hexOf } from '../../../../base/byte-arrays.ts';
import { KvorumCallError } from '../../../../client/core/index.ts';
import type { ClientEntry, KvorumClient } from '../../../../client/core/index.ts';
import { fieldCharactersMax, formatField } from '../../../../api/model/index.ts';
import type { Value } from '../../../../api/model/index.ts';
import { isBlobPart, readHeader } from '../../../transfer/index.ts';
import { columnsMax } from '../search/types.ts';
import { decode, isRecord, readField, valuesAt } from './fields.ts';
import { describePart, partsOf, pathOf, startingAt } from './keys.ts';
import type { Cell, EntrySummary, EntryView, ValueNode } from './types.ts';
import { sourceOf } from './value-source.ts';
import { describeCell, describeValue, previewBounds, wholeBounds } from './value-tree.ts';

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
  const entries = await read(kv, keys);
  return entries.map((entry) => {
    const { value, versionstamp } = entry ?? {};
    return entry && value && versionstamp && { ...entry, value, versionstamp };
  });
}

async function read(
  kv: KvorumClient,
  keys: readonly Uint8Array[],
): Promise<readonly (ClientEntry | undefined)[]> {
  if (keys.every((key) => key.length <= keyBytesMax))
    return await kv.get(keys, { withExpiry: true, withPrimaryKey: true });
  // Only a list reaches a key that its versionstamp has made longer than the limit.
  const prefix = new Uint8Array();
  const list = async (key: Uint8Array): Promise<ClientEntry | undefined> => {
    for await (const page of kv.list({
      prefix,
      ...startingAt(prefix, key),
      limit: 1,
      withExpiry: true,
    })) {
      return page.entries.find((entry) => Buffer.compare(entry.key, key) === 0);
    }
    return undefined;
  };
  return await Promise.all(keys.map(list));
}

/** Takes whatever looks like a blob's header for one, because `findBlob` costs a call. */
export function previewEntry(stored: Stored, fields: readonly string[] = []): EntrySummary {
  const header = headerOf(stored);
  const summary = summarize(stored, describeValue(stored.value, previewBounds).root, header);
  return header ? summary : { ...summary, cells: cellsOf(decode(stored.value), fields) };
}

/** The first properties of a plain object, and the `fields` that a search names. */
function cellsOf(root: unknown, fields: readonly string[]): readonly Cell[] {
  const own = (isRecord(root) ? Object.keys(root) : [])
    .filter((name) => name !== '' && name.length <= fieldCharactersMax)
    // One more shows the page that some are left out.
    .slice(0, columnsMax + 1)
    .map((name) => formatField({ names: [name] }));
  const named = fields
    .filter((field) => field !== '')
    .map((field) => formatField({ names: readField(field).names }));
  return [...new Set([...own, ...named])].flatMap((field) => {
    const [value] = valuesAt(root, readField(field));
    return field === '.' || value === undefined ? [] : [{ field, value: describeCell(value) }];
  });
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
    throw error;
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
  const { versionstamp, expireAtMs, key, primaryKey = key } = stored;
  return {
    versionstamp: hexOf(versionstamp),
    ...(expireAtMs !== undefined && { expireAtMs }),
    ...(Buffer.compare(primaryKey, key) !== 0 && { primaryKey: pathOf(primaryKey) }),
    bytes: blob?.bytes ?? stored.value.bytes.length,
    isBlob: blob !== undefined,
    value,
  };
}

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof KvorumCallError && error.code === code;
}
