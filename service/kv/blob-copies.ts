/**
 * A read shows a blob as its header (api/model/blob.ts), so a program that renames or rewrites the entry would destroy
 * the content. A bare header is refused whatever the state, because the header may come from another cluster.
 */
import { InvalidRequestError, limits } from '../../api/index.ts';
import {
  encodeKey,
  importMarkerPart,
  inlineBlob,
  inlineChunkKeys,
  isSmallBlob,
  mutationTraits,
  uploadedBlob,
  type Mutation,
  type Value,
} from '../../api/model/index.ts';
import { deserialize, tags } from '../../api/values/index.ts';
import { isCount } from '../../base/brand.ts';
import { compareBytes, hasBytesAt, hexOf } from '../../base/byte-arrays.ts';
import { toObject } from '../../base/realms.ts';
import { readInlineCommit, type AtomicCommand } from '../../storage/index.ts';

/** Enough for a serializer that writes two-byte strings and doubles. */
const headerBytesMax = 64;
/** Both fields of a header begin with this letter. */
const initial = 'b'.charCodeAt(0);
/** The field `blob` with a small integer, as V8 writes it. */
const layoutField = Buffer.from('\u0004blobI', 'latin1');
const objectTag = tags.object.charCodeAt(0);
const chunkPart = encodeKey([inlineBlob.chunkPart]);
const chunkSuffixBytes = encodeKey([inlineBlob.chunkPart, 0]).length;
const markerPrefix = encodeKey([importMarkerPart]);

type Commit = Pick<AtomicCommand, 'checks' | 'mutations' | 'areSeparate'>;
type Header = { readonly layout: number; readonly bytes: number; readonly isBare: boolean };

/**
 * Throws `InvalidRequestError` if the commit sets a blob's header or chunk without the rest of the blob. `find` gives the
 * value that a key has now.
 */
export function requireWholeBlobs(
  commit: Commit,
  find: (key: Uint8Array) => Value | undefined,
): void {
  // Saves every `setBlob` the general test below.
  const inline = readInlineCommit(commit);
  if (inline !== undefined && headerOf(inline.header)?.isBare === true) return;
  if (!commit.mutations.some(resemblesPart) || isOfImport(commit)) return;
  const parts = commit.mutations.filter((each) => isChunk(each) || headerOf(each)?.isBare === true);
  // Separate commits have different versionstamps, which a reader takes as damage.
  const isWhole = parts.length === 0 || (commit.areSeparate !== true && areWhole(parts));
  if (isWhole && !editsHeader(commit, find)) return;
  throw new InvalidRequestError(
    "This value is a blob's header or chunk, not its content, so the write would lose the file. Copy a file with getBlob and setBlob. If the value { blob, bytes } is your own, rename one of its fields.",
  );
}

/** A header with more fields may be a program's own record, unless the commit touches a blob with that header. */
function editsHeader(
  { checks, mutations }: Commit,
  find: (key: Uint8Array) => Value | undefined,
): boolean {
  const edited = new Set(
    mutations.flatMap((each) => {
      const header = headerOf(each);
      return header?.isBare === false ? [nameOf(header)] : [];
    }),
  );
  if (edited.size === 0) return false;
  return [...checks, ...mutations].some((each) => {
    const value = 'key' in each ? find(each.key) : undefined;
    const header = value && readHeader(value);
    return header?.isBare === true && edited.has(nameOf(header));
  });
}

function nameOf({ layout, bytes }: Header): string {
  return `${layout} ${bytes}`;
}

function resemblesPart(mutation: Mutation): boolean {
  return isChunk(mutation) || headerOf(mutation) !== undefined;
}

function isChunk(mutation: Mutation): boolean {
  if (mutation.kind !== 'set' || mutation.value.encoding !== 'bytes') return false;
  const { key } = mutation;
  return key.length > chunkSuffixBytes && hasBytesAt(key, chunkPart, key.length - chunkSuffixBytes);
}

function headerOf(mutation: Mutation): Header | undefined {
  const storesValue = 'value' in mutation && mutationTraits[mutation.kind].stores === 'value';
  return storesValue ? readHeader(mutation.value) : undefined;
}

function readHeader({ encoding, bytes: data }: Value): Header | undefined {
  // Keeps ordinary values from being deserialized. A two-byte string has a byte of padding before it.
  if (encoding !== 'v8' || data[2] !== objectTag) return undefined;
  const mayBeBare = data.length <= headerBytesMax && (data[5] === initial || data[6] === initial);
  if (!mayBeBare && !asBuffer(data).includes(layoutField)) return undefined;
  const fields = new Map<string, unknown>(Object.entries(toObject(deserialize(data)?.value)));
  const [layout, bytes] = [fields.get('blob'), fields.get('bytes')];
  if (typeof bytes !== 'number' || !isCount(bytes)) return undefined;
  const isBare = fields.size === 2;
  if (layout === uploadedBlob.layout && bytes <= limits.blobBytesMax)
    return { layout, bytes, isBare };
  // An empty inline blob has no content to lose.
  const isInline = layout === inlineBlob.layout && bytes > 0 && isSmallBlob(bytes);
  return isInline ? { layout, bytes, isBare } : undefined;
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
  return compareBytes(check, last) === 0 && hasBytesAt(last, markerPrefix, 0);
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
