/**
 * A read shows a blob as its header (api/model/blob.ts), so a program that renames or rewrites the entry would destroy
 * the content. The test needs no state, because the header may come from another cluster.
 */
import { InvalidRequestError, limits } from '../../api/index.ts';
import {
  encodeKey,
  importMarkerPart,
  inlineBlob,
  inlineChunkKeys,
  isSmallBlob,
  uploadedBlob,
  type Mutation,
} from '../../api/model/index.ts';
import { deserialize, tags } from '../../api/values/index.ts';
import { isCount } from '../../base/brand.ts';
import { compareBytes, hexOf } from '../../base/byte-arrays.ts';
import { toObject } from '../../base/realms.ts';
import type { AtomicCommand } from '../../storage/index.ts';

/** Enough for a serializer that writes two-byte strings and doubles. */
const headerBytesMax = 64;
/** Both fields of a header begin with this letter. */
const initial = 'b'.charCodeAt(0);
const objectTag = tags.object.charCodeAt(0);
const chunkPart = encodeKey([inlineBlob.chunkPart]);
const chunkSuffixBytes = encodeKey([inlineBlob.chunkPart, 0]).length;
const markerPrefix = encodeKey([importMarkerPart]);

type Commit = Pick<AtomicCommand, 'checks' | 'mutations' | 'areSeparate'>;
type Header = { readonly layout: number; readonly bytes: number };

/** Throws `InvalidRequestError` if the commit sets a blob's header or chunk without the rest of the blob. */
export function requireWholeBlobs(commit: Commit): void {
  if (!commit.mutations.some(isPartOfBlob) || isOfImport(commit)) return;
  // Separate commits have different versionstamps, which a reader takes as damage.
  if (commit.areSeparate !== true && areWhole(commit.mutations.filter(isPartOfBlob))) return;
  throw new InvalidRequestError(
    "This value is a blob's header or chunk, not its content, so the write would lose the file. Copy a file with getBlob and setBlob. If the value { blob, bytes } is your own, rename one of its fields.",
  );
}

function isPartOfBlob(mutation: Mutation): boolean {
  return isChunk(mutation) || headerOf(mutation) !== undefined;
}

function isChunk(mutation: Mutation): boolean {
  if (mutation.kind !== 'set' || mutation.value.encoding !== 'bytes') return false;
  const { key } = mutation;
  return key.length > chunkSuffixBytes && hasAt(key, chunkPart, key.length - chunkSuffixBytes);
}

function headerOf(mutation: Mutation): Header | undefined {
  if (mutation.kind !== 'set' && mutation.kind !== 'setVersionstampedKey') return undefined;
  const { encoding, bytes: data } = mutation.value;
  // Keeps ordinary values from being deserialized. A two-byte string has a byte of padding before it.
  if (encoding !== 'v8' || data.length > headerBytesMax || data[2] !== objectTag) return undefined;
  if (data[5] !== initial && data[6] !== initial) return undefined;
  const fields = new Map<string, unknown>(Object.entries(toObject(deserialize(data)?.value)));
  const [layout, bytes] = [fields.get('blob'), fields.get('bytes')];
  if (fields.size !== 2 || typeof bytes !== 'number' || !isCount(bytes)) return undefined;
  if (layout === uploadedBlob.layout && bytes <= limits.blobBytesMax) return { layout, bytes };
  // An empty inline blob has no content to lose.
  const isInline = layout === inlineBlob.layout && bytes > 0 && isSmallBlob(bytes);
  return isInline ? { layout, bytes } : undefined;
}

/** Returns true if `parts` are exactly the headers and chunks of inline blobs. */
function areWhole(parts: readonly Mutation[]): boolean {
  const needed = new Set<string>();
  for (const part of parts) {
    const header = headerOf(part);
    if (header === undefined) continue;
    if (header.layout !== inlineBlob.layout || part.kind !== 'set') return false;
    const count = Math.ceil(header.bytes / inlineBlob.chunkBytes);
    for (const key of inlineChunkKeys(part.key).slice(0, count)) needed.add(hexOf(key));
  }
  const given = new Set(parts.filter(isChunk).map(({ key }) => hexOf(key)));
  return needed.symmetricDifference(given).size === 0;
}

/**
 * Each commit of an import ends with its progress marker. An import must store every value of its source, and itself
 * refuses a header whose content the source lacks.
 */
function isOfImport({ checks, mutations }: Commit): boolean {
  const [check, last] = [checks.at(-1)?.key, mutations.at(-1)?.key];
  if (check === undefined || last === undefined) return false;
  return compareBytes(check, last) === 0 && hasAt(last, markerPrefix, 0);
}

function hasAt(key: Uint8Array, part: Uint8Array, start: number): boolean {
  for (let at = 0; at < part.length; at += 1) if (key[start + at] !== part[at]) return false;
  return true;
}
