import { Readable } from 'node:stream';
import { decodeKey } from '../../../api/model/index.ts';
import { deserialize } from '../../../api/values/index.ts';
import type { Entry, Pages } from '../../../tools/transfer/item.ts';
import { openStream, type SourceOptions } from '../../../tools/transfer/source.ts';

export function chunksOf(bytes: Buffer, chunkBytes: number) {
  const chunks = [];
  for (let at = 0; at < bytes.length; at += chunkBytes)
    chunks.push(bytes.subarray(at, at + chunkBytes));
  return Readable.from(chunks);
}

/** Reads `content` as from standard input. */
export async function readEntries(
  content: string | Uint8Array,
  options: Partial<SourceOptions> = {},
) {
  const stream = chunksOf(Buffer.from(content), 65_536);
  const source = await openStream('-', stream, {
    prefix: new Uint8Array(),
    notes: new Set(),
    ...options,
  });
  try {
    return (await collect(source.read())) as Entry[];
  } finally {
    source.close();
  }
}

/** Returns the decoded key and value of each entry. */
export async function readPairs(...args: Parameters<typeof readEntries>) {
  return (await readEntries(...args)).map(({ key, value }) => [
    Reflect.get(decodeKey(key), 'parts'),
    deserialize(value.bytes)?.value,
  ]);
}

export async function collect<T>(pages: Pages<T>): Promise<T[]> {
  const items: T[] = [];
  for await (const page of pages) items.push(...page);
  return items;
}

/** The entry ["n", number], with the number as its value. */
export function typedLine(number: number, more: object = {}): string {
  const value = { type: 'number', value: number };
  return `${JSON.stringify({ key: [{ type: 'string', value: 'n' }, value], value, ...more })}\n`;
}

export function messageLine(number: number, topic = ''): string {
  return typedLine(number, {
    message: { topic, dueAt: '2020-01-01T00:00:00Z', backoffSchedule: [], keysIfUndelivered: [] },
  });
}

/** Any export with messages from a server may have this note, because an idle node also logs its counts of reads. */
export const laterMessagesNote =
  'if the database was written to meanwhile, the messages may be from a later state than the entries';
