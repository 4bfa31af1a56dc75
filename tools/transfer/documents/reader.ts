/** Chooses the reader of a text file, from its start and the user's options. */
import { invalidSource } from '../errors.ts';
import type { Format, TextOptions } from '../format.ts';
import { shorten, type Notes, type SourcePages } from '../item.ts';
import { readDocuments } from '../json/documents.ts';
import { readEntries } from '../json/entries.ts';
import { KeyTemplate } from './key-template.ts';
import { previewOf, readText } from './text.ts';
import { parseTypes } from './types.ts';

export type Reader = (bytes: AsyncIterable<Uint8Array>) => SourcePages;

type Options = TextOptions & { readonly format?: Format | undefined; readonly notes: Notes };

/** Returns undefined for NDJSON of entries, which needs no options and is read as it arrives. */
export async function chooseReader(head: Buffer, options: Options): Promise<Reader | undefined> {
  const { format, notes } = options;
  const key = options.key === undefined ? undefined : new KeyTemplate(options.key);
  const types = parseTypes(options.type ?? '');
  const encoding = parseEncoding(options.encoding);
  const preview = previewOf(head, encoding);
  const start = preview.trimStart();
  const textOf = (bytes: AsyncIterable<Uint8Array>): AsyncIterable<string> =>
    readText(head, bytes, encoding);
  if (format === 'csv' || (format === undefined && isTable(start, options))) {
    const { tableReader } = await import('../csv/reader.ts');
    const read = tableReader(preview, { ...options, key, types });
    return (bytes) => read(textOf(bytes));
  }
  if (options.separator !== undefined || options.decimal !== undefined)
    throw invalidSource('it is JSON, but --separator and --decimal apply only to CSV');
  if (key !== undefined) return (bytes) => readDocuments(textOf(bytes), key, types);
  if (types.size > 0) throw invalidSource('--type applies only to documents, which need --key');
  const isLines = format === 'ndjson' || (format === undefined && isNdjson(start));
  if (isLines && encoding === undefined) return undefined;
  return (bytes) => readEntries(textOf(bytes), { isListing: isListing(start), notes });
}

/** Text that begins like JSON, or like a comment or a Markdown fence before JSON, gets JSON's errors. */
function isTable(start: string, { key, separator }: TextOptions): boolean {
  if (/^(?:$|\{|\[\s*(?:[[\]{"\d]|$)|(?:\/[/*]|```|#).*\s+[[{])/.test(start)) return false;
  return key !== undefined || separator !== undefined || /[,;\t|]|\$key/.test(start);
}

function isNdjson(start: string): boolean {
  return !/^(?:\[|\{\s*[\r\n])/.test(start) && !isListing(start);
}

/** The output of `kvorum kv list --output json`, whose fields a program may have reordered. */
function isListing(start: string): boolean {
  if (!/^\{\s*(?:"\w+"\s*:\s*(?:"[^"]*"|\d+)\s*,\s*)*"entries"\s*:\s*\[/.test(start)) return false;
  try {
    // An entry may have further fields of any name.
    return !('key' in Object(JSON.parse(start.split(/[\r\n]/, 1).join(''))));
  } catch {
    return true;
  }
}

function parseEncoding(label: string | undefined): string | undefined {
  try {
    return label === undefined ? undefined : new TextDecoder(label).encoding;
  } catch {
    throw invalidSource(
      `"${shorten(label ?? '')}" in --encoding is unknown; name one such as windows-1252, macintosh or shift_jis`,
    );
  }
}
