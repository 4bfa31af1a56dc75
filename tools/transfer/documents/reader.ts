/** Puts together the reader of a text file, from its format and the user's options. */
import { invalidSource, TransferError } from '../errors.ts';
import { declarationOf, flagOf, textOptionNames } from '../format.ts';
import type { Format, TextOptions } from '../format.ts';
import type { Notes, Pages, SourcePages } from '../item.ts';
import { readDocuments } from '../json/documents.ts';
import { readEntries } from '../json/entries.ts';
import type { JsonRecord } from '../json/record.ts';
import { Dialect } from '../ndjson/dialect.ts';
import { splitLines } from '../ndjson/lines.ts';
import { parseLayout, type Layout } from './layout.ts';
import { decodeText } from './text.ts';

export type Reader = {
  readonly read: (bytes: AsyncIterable<Uint8Array>) => SourcePages;
  /** NDJSON of entries may repeat a key, and is imported as it arrives. */
  readonly isStreamed: boolean;
  /** Whether the file would have the messages of its database. Unless it is streamed, that is known after a read. */
  readonly hasQueues: () => boolean;
};

type TextFormat = Exclude<Format, 'sqlite'>;
type Options = TextOptions & { readonly format: TextFormat | undefined; readonly notes: Notes };

/** `head` is the start of the file. Rejects with `TransferError`, as the reader does. */
export async function textReader(head: Buffer, options: Options): Promise<Reader> {
  const layout = parseLayout(options);
  const preview = (await decodeText([head], options.encoding).next()).value ?? '';
  if (preview.slice(0, 2).includes('\0')) {
    throw invalidSource(
      'it begins with a zero byte; for UTF-16 without a byte order mark, name utf-16le or utf-16be in --encoding, and save UTF-32 as UTF-8',
    );
  }
  const apparent = formatOfStream(preview);
  const format = options.format ?? apparent;
  const kind = format === 'csv' ? 'csv' : 'json';
  // A wrong format fails with a puzzling error, such as one about the syntax of JSON in a table.
  const mayBeOtherFormat =
    (kind === 'csv') !== (apparent === 'csv') ||
    (options.format === undefined && /^\s*[[{][^"[{]/.test(preview));
  const explain = (error: unknown): unknown =>
    mayBeOtherFormat && error instanceof TransferError
      ? invalidSource(`${error.message}; it was read as ${format}, unless --format names another`)
      : error;
  try {
    const stray = textOptionNames.find(
      (name) => options[name] !== undefined && (declarationOf(name).only ?? kind) !== kind,
    );
    if (stray !== undefined) {
      throw invalidSource(
        `${flagOf(stray)} does not apply to ${format}; if that is not its format, name the format in --format`,
      );
    }
    const reader = await readerOf(format, layout);
    const read = async function* (bytes: AsyncIterable<Uint8Array>): SourcePages {
      try {
        yield* reader.read(decodeText(bytes, options.encoding));
      } catch (error) {
        throw explain(error);
      }
    };
    return { ...reader, read };
  } catch (error) {
    throw explain(error);
  }
}

/** For a pipe, which has no name. Each line of an export begins with its key, and other JSON with a bracket. */
function formatOfStream(preview: string): TextFormat {
  if (/^\s*(?:\{"key":|$)/.test(preview)) return 'ndjson';
  return /^\s*[[{]/.test(preview) ? 'json' : 'csv';
}

async function readerOf(
  format: TextFormat,
  layout: Layout,
): Promise<Omit<Reader, 'read'> & { read: (text: AsyncIterable<string>) => SourcePages }> {
  const withoutQueues = { isStreamed: false, hasQueues: (): boolean => false };
  if (format === 'csv') {
    const { readTable } = await import('../csv/reader.ts');
    return { ...withoutQueues, read: (text) => readTable(text, layout) };
  }
  const { key, records, notes } = layout;
  const isLines = format === 'ndjson' && records === undefined;
  const recordsOf = async function* (text: AsyncIterable<string>): Pages<JsonRecord> {
    if (isLines) {
      yield* splitLines(text);
      return;
    }
    const { selectRecords } = await import('../json/select.ts');
    yield* selectRecords(text, { records, hasEntries: key === undefined, notes });
  };
  if (key !== undefined)
    return { ...withoutQueues, read: (text) => readDocuments(recordsOf(text), key, layout) };
  if (layout.types.size > 0 || layout.timeZone !== undefined) {
    const flag = layout.types.size > 0 ? '--type' : '--time-zone';
    throw invalidSource(`${flag} applies only to documents, which need --key`);
  }
  let dialect: Dialect | undefined;
  return {
    read: (text) => readEntries(recordsOf(text), (dialect = new Dialect(notes)), notes),
    isStreamed: isLines,
    hasQueues: () => isLines || dialect?.isTyped === true,
  };
}
