/** Opens a file or stream, and tells its format from its content. */
import { createReadStream, createWriteStream } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { pipeline as connect, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { briefReasonOf } from '../../base/errors.ts';
import { invalidSource, TransferError } from './errors.ts';
import {
  isUnder,
  messagesLeftOut,
  type Item,
  type Notes,
  type Pages,
  type Source,
} from './item.ts';
import type { Format } from './format.ts';
import { readNdjson } from './ndjson/reader.ts';
import { Scratch } from './scratch.ts';

const headBytes = 64;
const backupAdvice = 'a Kvorum backup is read by kvorum backup restore';

export type SourceOptions = {
  readonly format?: Format | undefined;
  /** Empty selects all entries, and the messages. */
  readonly prefix: Uint8Array;
  readonly notes: Notes;
};

/** Like the other functions here, rejects with `TransferError`. */
export async function openFile(given: string, options: SourceOptions): Promise<Source> {
  const stats = await stat(given).catch((error: unknown) => {
    throw invalidSource(`it can't be read: ${briefReasonOf(error)}`);
  });
  if (stats.isDirectory())
    throw invalidSource(`it is a directory; name a file, or note that ${backupAdvice}`);
  if (!stats.isFile()) return await openStream(given, createReadStream(given), options);
  const path = await realpath(given);
  const content = await unpack(createReadStream(path));
  const format = detectFormat(content.head, options);
  if (format === 'sqlite' && content.isCompressed)
    return await openSqliteCopy(path, content, options);
  await content.end();
  if (format === 'sqlite') return await openSqlite(path, path, options);
  const read = async function* (): Pages {
    const { head, bytes } = await unpack(createReadStream(path));
    yield* select(readNdjson(head, bytes, options.notes), options);
  };
  return { name: path, isRepeatable: true, read, close: () => undefined };
}

export async function openStream(
  name: string,
  stream: AsyncIterable<Uint8Array>,
  options: SourceOptions,
): Promise<Source> {
  const content = await unpack(stream);
  if (detectFormat(content.head, options) === 'sqlite')
    return await openSqliteCopy(name, content, options);
  const read = (): Pages => select(readNdjson(content.head, content.bytes, options.notes), options);
  return { name, isRepeatable: false, read, close: () => undefined };
}

async function openSqlite(name: string, path: string, options: SourceOptions): Promise<Source> {
  const { SqliteReader } = await import('./sqlite/reader.ts');
  const reader = new SqliteReader(path, options.notes);
  const read = (): Pages => select(reader.read(options.prefix), options);
  return { name, isRepeatable: true, read, close: () => reader.close() };
}

/** SQLite needs a file. */
async function openSqliteCopy(
  name: string,
  { bytes }: Content,
  options: SourceOptions,
): Promise<Source> {
  const scratch = new Scratch(tmpdir());
  try {
    await pipeline(bytes, createWriteStream(scratch.path));
    const source = await openSqlite(name, scratch.path, options);
    const close = (): void => {
      source.close();
      scratch.remove();
    };
    return { ...source, close };
  } catch (error) {
    scratch.remove();
    throw error;
  }
}

async function* select(pages: Pages, { prefix, notes }: SourceOptions): Pages {
  const isSelected = (item: Item): boolean => {
    if (item.kind === 'message') notes.add(messagesLeftOut);
    return item.kind === 'entry' && isUnder(prefix, item.key);
  };
  for await (const page of pages) yield prefix.length === 0 ? page : page.filter(isSelected);
}

function detectFormat(head: Buffer, { format }: SourceOptions): Format {
  const text = head.toString('latin1');
  if (/^(?:kvorum-backup\n|age-encryption\.org\/)/.test(text)) {
    throw invalidSource(`it is a backup or encrypted; ${backupAdvice}`);
  }
  if (format !== undefined) return format;
  if (text.startsWith('SQLite format 3\0')) return 'sqlite';
  const start = head.toString('hex', 0, 4);
  if (/^377f068[23]/.test(start))
    throw invalidSource('it is the log of a SQLite file; name that file, without -wal');
  if (/^(?:504b0304|28b52ffd|fd377a58|425a68)/.test(start)) {
    throw invalidSource('it is compressed, but not with gzip; unpack it first');
  }
  return 'ndjson';
}

/** `bytes` includes `head`. `end` releases the stream, if `bytes` is not read. */
type Content = {
  readonly head: Buffer;
  readonly bytes: AsyncIterable<Uint8Array>;
  readonly isCompressed: boolean;
  readonly end: () => Promise<unknown>;
};

async function unpack(stream: AsyncIterable<Uint8Array>): Promise<Content> {
  const content = await peek(stream);
  if (content.head.toString('hex', 0, 2) !== '1f8b') return content;
  // A failure reaches the reader of the last stream.
  const unpacked = connect(
    Readable.from(content.bytes),
    createGunzip({ chunkSize: 64 * 1024 }),
    () => undefined,
  );
  return { ...(await peek(unpacked)), isCompressed: true };
}

async function peek(stream: AsyncIterable<Uint8Array>): Promise<Content> {
  const pieces = (async function* (): AsyncGenerator<Uint8Array, void> {
    try {
      yield* stream;
    } catch (error) {
      throw error instanceof TransferError
        ? error
        : invalidSource(`it is damaged or can't be read: ${briefReasonOf(error)}`);
    }
  })();
  let start: Buffer = Buffer.alloc(0);
  while (start.length < headBytes) {
    const { done, value } = await pieces.next();
    if (done === true) break;
    start = Buffer.concat([start, value]);
  }
  const end = async (): Promise<unknown> => await pieces.return();
  const bytes = async function* (): AsyncGenerator<Uint8Array> {
    try {
      yield start;
      yield* pieces;
    } finally {
      await end();
    }
  };
  return { head: start.subarray(0, headBytes), bytes: bytes(), isCompressed: false, end };
}
