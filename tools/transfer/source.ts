/** Opens a file or stream. Its format is the given one, else that of its signature, else that of its name. */
import { createReadStream, createWriteStream, statSync, type ReadStream } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { pipeline as connect, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { briefReasonOf } from '../../base/errors.ts';
import type { Reader } from './documents/reader.ts';
import { requireNoRepeats } from './documents/repeats.ts';
import { invalidSource, TransferError } from './errors.ts';
import { overlaps } from './indexes.ts';
import {
  isUnder,
  messagesLeftOut,
  schedulesLeftOut,
  type Definition,
  type Item,
  type Notes,
  type SourcePages,
  type Source,
} from './item.ts';
import { flagOf, formatOfName, textOptionNames, type FileOptions, type Format } from './format.ts';
import { Scratch } from './scratch.ts';

/** Enough for the title and the header of a table. */
const headBytes = 64 * 1024;
const backupAdvice = 'a Kvorum backup is read by kvorum backup restore';

export type SourceOptions = FileOptions & {
  /** The name that shows the format, if the file is a copy. */
  readonly fileName?: string | undefined;
  /** Empty selects all entries, the messages and the schedules. */
  readonly prefix: Uint8Array;
  readonly notes: Notes;
};

/** Like the other functions here, rejects with `TransferError`. */
export async function openFile(given: string, chosen: SourceOptions): Promise<Source> {
  const options = { ...chosen, fileName: chosen.fileName ?? given };
  const stats = await stat(given).catch((error: unknown) => {
    throw invalidSource(`it can't be read: ${briefReasonOf(error)}`);
  });
  if (stats.isDirectory())
    throw invalidSource(`it is a directory; name a file, or note that ${backupAdvice}`);
  if (!stats.isFile()) return await openStream(given, createReadStream(given), options);
  const path = await realpath(given);
  const content = await unpack(createReadStream(path));
  const reader = await findReader(content, options);
  if (reader === 'sqlite' && content.isCompressed)
    return await openCopy(content, async (copy) => await openSqlite(path, copy, options));
  await content.end();
  return await (reader === 'sqlite'
    ? openSqlite(path, path, options)
    : openText(path, path, reader, options));
}

export async function openStream(
  name: string,
  stream: AsyncIterable<Uint8Array>,
  options: SourceOptions,
): Promise<Source> {
  const content = await unpack(stream);
  const reader = await findReader(content, options);
  if (reader === 'sqlite')
    return await openCopy(content, async (copy) => await openSqlite(name, copy, options));
  if (!reader.isStreamed)
    return await openCopy(content, async (copy) => await openText(name, copy, reader, options));
  const read = (): SourcePages => select(reader.read(content.bytes), options);
  return { name, isRepeatable: false, read, close: () => undefined };
}

/** Unless the reader is streamed, reads the whole file first: it must be well formed, and repeat no key. */
async function openText(
  name: string,
  path: string,
  reader: Reader,
  options: SourceOptions,
): Promise<Source> {
  const { begin, position } = watchReads(path);
  const read = async function* (): SourcePages {
    yield* select(reader.read((await begin()).bytes), options);
  };
  if (!reader.isStreamed) await requireNoRepeats(read);
  const hasNoQueues = !reader.hasQueues();
  return { name, isRepeatable: true, hasNoQueues, read, position, close: () => undefined };
}

/** `begin` reads the file from its start. The position counts stored bytes, which may be compressed. */
function watchReads(
  path: string,
): Pick<Required<Source>, 'position'> & { readonly begin: () => Promise<Content> } {
  const total = statSync(path).size;
  let stream: ReadStream | undefined;
  return {
    begin: async () => await unpack((stream = createReadStream(path))),
    position: () => ({ done: stream?.bytesRead ?? 0, total }),
  };
}

async function openSqlite(name: string, path: string, options: SourceOptions): Promise<Source> {
  const { SqliteReader } = await import('./sqlite/reader.ts');
  const reader = new SqliteReader(path, options.notes);
  const read = (): SourcePages => select(reader.read(options.prefix), options);
  const position: Source['position'] = () => reader.position(options.prefix);
  return {
    name,
    isRepeatable: true,
    read,
    readSorted: read,
    position,
    close: () => reader.close(),
  };
}

/** SQLite needs a file, and so does a reader that checks everything first. */
async function openCopy(
  { bytes }: Content,
  open: (path: string) => Promise<Source>,
): Promise<Source> {
  const scratch = new Scratch(tmpdir());
  try {
    await pipeline(bytes, createWriteStream(scratch.path));
    const source = await open(scratch.path);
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

async function* select(pages: SourcePages, { prefix, notes }: SourceOptions): SourcePages {
  const isSelected = (item: Item | Definition): boolean => {
    if (item.kind === 'index') return overlaps(item, prefix);
    if (item.kind === 'schedule') notes.add(schedulesLeftOut);
    if (item.kind === 'message') notes.add(messagesLeftOut);
    return item.kind === 'entry' && isUnder(prefix, item.key);
  };
  for await (const page of pages) yield prefix.length === 0 ? page : page.filter(isSelected);
}

async function findReader(
  { head, end }: Content,
  options: SourceOptions,
): Promise<Reader | 'sqlite'> {
  try {
    const format = formatOf(head, options);
    if (format !== 'sqlite') {
      const { textReader } = await import('./documents/reader.ts');
      return await textReader(head, { ...options, format });
    }
    const given = textOptionNames.find((name) => options[name] !== undefined);
    if (given === undefined) return 'sqlite';
    throw invalidSource(`it is a SQLite file, but ${flagOf(given)} applies only to JSON and CSV`);
  } catch (error) {
    await end();
    throw error;
  }
}

/** Returns undefined for text whose name shows no format. Throws if the file has a signature of another kind. */
function formatOf(head: Buffer, { format, fileName = '' }: SourceOptions): Format | undefined {
  const text = head.toString('latin1');
  if (/^(?:kvorum-backup\n|age-encryption\.org\/)/.test(text)) {
    throw invalidSource(`it is a backup or encrypted; ${backupAdvice}`);
  }
  if (format !== undefined) return format;
  if (text.startsWith('SQLite format 3\0')) return 'sqlite';
  const start = head.toString('hex', 0, 4);
  if (/^377f068[23]/.test(start))
    throw invalidSource('it is the log of a SQLite file; name that file, without -wal');
  if (
    start === 'd0cf11e0' ||
    (start === '504b0304' && /\[Content_Types\]|xl\/|opendocument/.test(text))
  )
    throw invalidSource('it is a workbook or another office document; save the sheet as CSV');
  if (/^(?:504b0304|28b52ffd|fd377a58|425a68)/.test(start)) {
    throw invalidSource('it is compressed, but not with gzip; unpack it first');
  }
  const named = formatOfName(fileName);
  if (named !== 'sqlite') return named;
  throw invalidSource(
    'it has the name of a SQLite file, but not the signature; if it is text, choose its format in --format',
  );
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
  const chunks: Uint8Array[] = [];
  for (let length = 0; length < headBytes;) {
    const { done, value } = await pieces.next();
    if (done === true) break;
    chunks.push(value);
    length += value.length;
  }
  const start = Buffer.concat(chunks);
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
