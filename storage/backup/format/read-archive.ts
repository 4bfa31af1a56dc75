/** Reads and verifies archives as streams. Every function here throws `BackupError` on a bad one. */
import { promisify } from 'node:util';
import { brotliDecompressSync, gunzip, gunzipSync } from 'node:zlib';
import type { Entry } from '../../../raft/index.ts';
import { decodeChunk, isReplicatedKey } from '../../index.ts';
import type { SnapshotRecord } from '../../index.ts';
import { damaged } from '../errors.ts';
import { ByteReader } from './byte-reader.ts';
import type { Bytes, BytesFrom } from './byte-reader.ts';
import { ageMagic, decrypt } from './encryption.ts';
import { decodeEntries } from './entries.ts';
import { frameTypes, payloadBytesMax, readFrames, writeFrames } from './frames.ts';
import type { Frame, FramePosition } from './frames.ts';
import { decodeHeader, decodeTotals } from './header.ts';
import type { ArchiveHeader, Fields, FullHeader, LogHeader, Totals } from './header.ts';
import { blockBytes } from './write-archive.ts';
import { decryptFrom } from './age-payload.ts';

/** Up to this size, a trip to the thread pool costs more than decompressing. */
const smallPayloadBytes = 16 * 1024;

export type ReadOptions = {
  /** What errors call the archive. */
  readonly name: string;
  /** Private age keys. Needed only if the archive is encrypted. */
  readonly identities?: readonly string[];
  /** Reads the stored bytes again. Without it, `readAfter` reads through what it skips. */
  readonly reopen?: BytesFrom;
};

/** The end of a block in a full backup: the totals up to there, and the last key. */
export type ArchivePosition = FramePosition & Totals & { readonly after: string };

export type PlacedRecords = {
  readonly records: readonly SnapshotRecord[];
  readonly end: ArchivePosition;
};

export function decodePosition(fields: Fields): ArchivePosition {
  return {
    offset: fields.count('offset'),
    digest: fields.text('digest', /^(?:[0-9a-f]{64})?$/),
    count: fields.count('count'),
    bytes: fields.count('bytes'),
    after: fields.text('after'),
  };
}

/**
 * An archive whose header has been read. It is known to be whole only once `batches` has ended without an error.
 * Iterating closes it; a caller that does not iterate must call `close`.
 */
export type Archive = { readonly isEncrypted: boolean; close(): Promise<void> } & (
  | {
      readonly kind: 'full';
      readonly header: FullHeader;
      readonly batches: AsyncIterable<readonly SnapshotRecord[]>;
      /** Replaces `batches`. `position` is from an earlier reading of the same archive. */
      readAfter?(position: ArchivePosition | undefined): AsyncIterable<PlacedRecords>;
    }
  | {
      readonly kind: 'log';
      readonly header: LogHeader;
      readonly batches: AsyncIterable<readonly Entry[]>;
    }
);

export async function openArchive(source: Bytes, options: ReadOptions): Promise<Archive> {
  const { header, frames, isEncrypted, close } = await openFrames(source, options);
  const { name, identities = [], reopen } = options;
  const common = { isEncrypted, close };
  if (header.kind === 'log') {
    const batches = itemsOf(readBlocks(frames, name, entryReader(header, name)));
    return { ...common, kind: 'log', header, batches };
  }
  const blocks = readBlocks(frames, name, recordReader(name));
  async function* seek(from: ArchivePosition, stored: BytesFrom): typeof blocks {
    await close();
    const input = new ByteReader(
      isEncrypted ? decryptFrom(stored, from.offset, { name, identities }) : stored(from.offset),
    );
    try {
      yield* readBlocks(readFrames(input, name, from), name, recordReader(name, from.after), from);
    } finally {
      await input.close();
    }
  }
  async function* readAfter(from: ArchivePosition | undefined): AsyncGenerator<PlacedRecords> {
    for await (const { items, end } of from?.digest && reopen ? seek(from, reopen) : blocks) {
      const after = items.at(-1)?.[0];
      if (after !== undefined && after > (from?.after ?? ''))
        yield { records: items, end: { after, ...end } };
    }
  }
  return { ...common, kind: 'full', header, batches: itemsOf(blocks), readAfter };
}

async function* itemsOf<Item>(blocks: AsyncIterable<Block<Item>>): AsyncGenerator<readonly Item[]> {
  for await (const { items } of blocks) yield items;
}

/** Verifies the checksums of a plain archive without decompressing it. */
export async function checkFrames(source: Bytes, name: string): Promise<void> {
  const frames = (await openFrames(source, { name })).frames[Symbol.asyncIterator]();
  while ((await frames.next()).done !== true);
}

/** Passes a plain archive of format 1 on, and verifies its checksums without decompressing it. A bad one never gets its end. */
export async function relayArchive(
  source: Bytes,
  name: string,
): Promise<{ readonly header: ArchiveHeader; readonly bytes: Bytes }> {
  const { header, frames } = await openFrames(source, { name });
  return { header, bytes: writeFrames(frames) };
}

type OpenFrames = {
  readonly header: ArchiveHeader;
  /** Starts with the header. */
  readonly frames: AsyncIterable<Frame & FramePosition>;
  readonly isEncrypted: boolean;
  readonly close: () => Promise<void>;
};

async function openFrames(
  source: Bytes,
  { name, identities = [] }: ReadOptions,
): Promise<OpenFrames> {
  const stored = new ByteReader(source);
  const close = async (): Promise<void> => await stored.close();
  try {
    const isEncrypted = ageMagic.equals(await stored.peek(ageMagic.length));
    const plain = isEncrypted ? new ByteReader(decrypt(stored.rest(), identities, name)) : stored;
    const rest = readFrames(plain, name);
    const { value: first } = await rest.next();
    if (first?.type !== frameTypes.header) throw damaged(name, 'it has no header');
    const frames = async function* (): AsyncGenerator<Frame & FramePosition> {
      try {
        yield first;
        yield* rest;
      } finally {
        await close();
      }
    };
    return { header: decodeHeader(first.payload, name), frames: frames(), isEncrypted, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Decodes the blocks of one archive, in order. */
type BlockReader<Item> = { decode(block: Uint8Array): readonly Item[]; finish?(): void };

type Block<Item> = { readonly items: readonly Item[]; readonly end: FramePosition & Totals };

async function* readBlocks<Item>(
  frames: OpenFrames['frames'],
  name: string,
  reader: BlockReader<Item>,
  before?: Totals,
): AsyncGenerator<Block<Item>> {
  let { count, bytes } = before ?? { count: 0, bytes: 0 };
  let frameCount = before === undefined ? 0 : 1;
  for await (const { type, payload, offset, digest } of frames) {
    frameCount += 1;
    if (type === frameTypes.block) {
      const block = await decompress(payload, digest === '' ? 'gzip' : 'brotli', name);
      const items = reader.decode(block);
      count += items.length;
      bytes += block.length;
      yield { items, end: { offset, digest, count, bytes } };
    } else if (type === frameTypes.totals) {
      const totals = decodeTotals(payload, name);
      if (totals.count !== count || totals.bytes !== bytes)
        throw damaged(name, 'its content does not match its totals');
      reader.finish?.();
    } else if (frameCount > 1) {
      throw damaged(name, `frame ${frameCount} has an unexpected type`);
    }
  }
}

async function decompress(
  payload: Uint8Array,
  codec: 'gzip' | 'brotli',
  name: string,
): Promise<Buffer> {
  const maxOutputLength = payloadBytesMax;
  try {
    if (codec === 'brotli') return brotliDecompressSync(payload, { maxOutputLength });
    if (payload.length <= smallPayloadBytes) return gunzipSync(payload, { maxOutputLength });
    return await promisify(gunzip)(payload, { maxOutputLength, chunkSize: 2 * blockBytes });
  } catch {
    throw damaged(name, 'a block cannot be decompressed');
  }
}

function recordReader(name: string, after = ''): BlockReader<SnapshotRecord> {
  let last = after;
  return {
    decode(block) {
      const chunk = decodeChunk(block);
      if (typeof chunk === 'string' || chunk.kind !== 'records')
        throw damaged(name, 'a block of records is malformed');
      for (const [key] of chunk.records) {
        if (key <= last || !isReplicatedKey(key))
          throw damaged(name, 'a key is out of order or not allowed');
        last = key;
      }
      return chunk.records;
    },
  };
}

function entryReader({ first, last }: LogHeader, name: string): BlockReader<Entry> {
  let next: number = first.index;
  return {
    decode(block) {
      const entries = decodeEntries(block);
      if (entries === undefined) throw damaged(name, 'a block of log entries is malformed');
      for (const { index } of entries) {
        if (index !== next || index > last.index)
          throw damaged(name, `entry ${index} is misplaced`);
        next += 1;
      }
      return entries;
    },
    finish() {
      if (next !== last.index + 1) throw damaged(name, `entry ${next} is missing`);
    },
  };
}
