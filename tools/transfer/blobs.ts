/**
 * Blobs outside a cluster. The content of an uploaded blob is not among the entries, so it is exported as entries that
 * Deno can read:
 *
 *     key                      { "kvorum.blob": bytes }
 *     key, "kvorum.part", n    the next 65,536 bytes
 *
 * An inline blob already consists of entries, but is readable only if one commit wrote them all.
 */
import { limits } from '../../api/index.ts';
import { deserialize, serialize } from '../../api/values/index.ts';
import { isCount } from '../../base/brand.ts';
import { compareBytes } from '../../base/byte-arrays.ts';
import { toObject } from '../../base/realms.ts';
import {
  encodeKey,
  inlineBlob,
  isSmallBlob,
  uploadedBlob,
  type Value,
} from '../../api/model/index.ts';
import { invalidSource, type TransferError } from './errors.ts';
import { asBuffer, describe, isUnder } from './item.ts';
import type { Entry, Item, Message, Pages } from './item.ts';

const exportedField = 'kvorum.blob';
const partNames = { inline: inlineBlob.chunkPart, exported: 'kvorum.part' };
const encodedNames = Object.values(partNames).map((name) => encodeKey([name]));
const numberPartBytes = 9;
const partBytes = inlineBlob.chunkBytes;
const partsPerChunk = uploadedBlob.chunkBytesMax / partBytes;
const headerBytesMax = 40;

type Header = { readonly layout: 'inline' | 'uploaded' | 'exported'; readonly bytes: number };

/** A piece of a blob to upload. The other fields are those of its header. */
export type Chunk = Omit<Entry, 'kind'> & {
  readonly kind: 'chunk';
  readonly number: number;
  readonly data: Uint8Array;
  readonly blobBytes: number;
  readonly isLast: boolean;
};

/** What an import cannot divide. An entry with `parts` is an inline blob. */
export type Unit =
  | (Entry & { readonly parts?: readonly Entry[]; readonly isAmidBlob?: true })
  | Chunk
  | Message;

export function readHeader({ encoding, bytes }: Value): Header | undefined {
  if (encoding !== 'v8' || bytes.length > headerBytesMax) return undefined;
  if (!asBuffer(bytes).includes('blob')) return undefined;
  const fields = new Map<string, unknown>(Object.entries(toObject(deserialize(bytes)?.value)));
  const size = fields.get(fields.size === 1 ? exportedField : 'bytes');
  if (typeof size !== 'number' || !isCount(size)) return undefined;
  if (fields.size === 1) return { layout: 'exported', bytes: size };
  // A value with more fields, or with a size that no blob has, is a program's own.
  if (fields.size !== 2 || size > limits.blobBytesMax) return undefined;
  if (fields.get('blob') === uploadedBlob.layout) return { layout: 'uploaded', bytes: size };
  const isInline = fields.get('blob') === inlineBlob.layout && isSmallBlob(size);
  return isInline ? { layout: 'inline', bytes: size } : undefined;
}

/** True for a key that ends as those of a blob's parts do. */
export function isBlobPart(key: Uint8Array): boolean {
  const end = key.length - numberPartBytes;
  return encodedNames.some((name) =>
    name.every((byte, at) => key[end - name.length + at] === byte),
  );
}

/** For a source that lists an uploaded blob's header, but cannot have its content. */
export function requireNoDanglingBlob(entry: Entry): Entry {
  if (readHeader(entry.value)?.layout === 'uploaded') throw missingContent(entry);
  return entry;
}

/** Passes the pages on, up to one in which `joinBlobs` would find that a blob lacks content. */
export async function* requireWholeBlobs(pages: Pages): Pages {
  const joiner = new Joiner();
  for await (const page of pages) {
    for (const item of page) joiner.add(item);
    joiner.units.length = 0;
    yield page;
  }
  joiner.end();
}

/** Yields the exported form of a blob. `content` comes in pieces of any size. */
export async function* splitBlob(
  header: Omit<Entry, 'value'>,
  bytes: number,
  content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Pages {
  yield [{ ...header, value: { encoding: 'v8', bytes: serialize({ [exportedField]: bytes }) } }];
  let number = 0;
  const part = (data: Uint8Array): Entry => ({
    ...header,
    key: partKey(header.key, 'exported', number++),
    value: { encoding: 'bytes', bytes: data },
  });
  let rest: Buffer = Buffer.alloc(0);
  for await (const piece of content) {
    rest = Buffer.concat([rest, piece]);
    for (; rest.length >= partBytes; rest = rest.subarray(partBytes)) {
      yield [part(rest.subarray(0, partBytes))];
    }
  }
  if (rest.length > 0) yield [part(rest)];
}

/**
 * Reassembles blobs. Only keys under a blob's key may lie between its header and its parts, as in key order. Refuses a
 * header without its content: a node lets an import write that header, even over a real blob.
 */
export async function* joinBlobs(pages: Pages): Pages<Unit> {
  const joiner = new Joiner();
  for await (const page of pages) {
    for (const item of page) joiner.add(item);
    yield joiner.units.splice(0);
  }
  joiner.end();
  yield joiner.units;
}

type OpenBlob = {
  readonly header: Entry;
  readonly layout: keyof typeof partNames;
  readonly bytes: number;
  /** Those that are not yet in a unit. */
  readonly parts: Entry[];
  count: number;
};

class Joiner {
  readonly units: Unit[] = [];
  /** Each key is under the one before, so the length of a key bounds this. */
  readonly #open: OpenBlob[] = [];

  add(item: Item): void {
    const open = this.#open.at(-1);
    if (open !== undefined) {
      if (item.kind === 'entry' && isNextPart(open, item)) {
        open.parts.push(item);
        open.count += 1;
        return this.#emit(open);
      }
      if (item.kind !== 'entry' || !mayPrecedePart(open, item)) throw missingPart(open);
    }
    const header = item.kind === 'entry' ? readHeader(item.value) : undefined;
    if (item.kind === 'message' || header === undefined) {
      this.units.push(item.kind === 'entry' && open !== undefined ? amidBlob(item) : item);
      return;
    }
    if (header.layout === 'uploaded') throw missingContent(item);
    const blob = { header: item, layout: header.layout, bytes: header.bytes, parts: [], count: 0 };
    this.#open.push(blob);
    this.#emit(blob);
  }

  end(): void {
    const open = this.#open.at(-1);
    if (open !== undefined) throw missingPart(open);
  }

  #emit({ header, layout, bytes, parts, count }: OpenBlob): void {
    const isLast = count * partBytes >= bytes;
    if (isLast) this.#open.pop();
    if (layout === 'inline') {
      if (isLast) this.units.push({ ...header, parts });
    } else if (isLast || parts.length === partsPerChunk) {
      const number = Math.floor((count - parts.length) / partsPerChunk);
      const data = Buffer.concat(parts.splice(0).map(({ value }) => value.bytes));
      this.units.push({ ...header, kind: 'chunk', number, data, blobBytes: bytes, isLast });
    }
  }
}

/** Marks an entry whose unit is not in the source's order. */
function amidBlob(entry: Entry): Unit {
  return { ...entry, isAmidBlob: true };
}

function isNextPart({ header, layout, bytes, count }: OpenBlob, { key, value }: Entry): boolean {
  return (
    value.encoding === 'bytes' &&
    value.bytes.length === Math.min(partBytes, bytes - count * partBytes) &&
    partKey(header.key, layout, count).equals(key)
  );
}

function mayPrecedePart({ header, layout, count }: OpenBlob, { key }: Entry): boolean {
  if (!isUnder(header.key, key)) return false;
  if (layout === 'exported') return count === 0;
  return compareBytes(key, partKey(header.key, layout, count)) < 0;
}

export function partKey(key: Uint8Array, layout: OpenBlob['layout'], number: number): Buffer {
  return Buffer.concat([key, encodeKey([partNames[layout], number])]);
}

function missingContent(header: Entry): TransferError {
  return invalidSource(
    `${describe(header)} is the header of a blob whose content is not in the source; use kvorum export, which includes it. If the content is lost, delete the entry from the source; if the value is your own, rename one of its fields there`,
  );
}

function missingPart({ header, layout, count }: OpenBlob): TransferError {
  if (layout === 'inline') return missingContent(header);
  return invalidSource(
    `${describe(header)} is a blob whose part ${count} is missing, out of order or of the wrong size`,
  );
}
