/** Reads JSON that has its keys: an array of entries, or the output of `kvorum kv list --output json`. */
import { parseJson } from '../../../api/tagged-json/index.ts';
import type { Definition, Item, Notes, SourcePages } from '../item.ts';
import { Dialect } from '../ndjson/dialect.ts';
import { toItem } from '../ndjson/reader.ts';
import { located, splitJson, type JsonRecord } from './splitter.ts';

/** What `JSON.stringify` makes of a KvU64 when bigints are turned into strings, as Deno SaaSKit's dump does. */
const dumpedCounter = /"value"\s*:\s*\{\s*"value"\s*:\s*"\d+"\s*\}\s*\}$/;

export async function* readEntries(
  chunks: AsyncIterable<string>,
  { isListing, notes }: { readonly isListing: boolean; readonly notes: Notes },
): SourcePages {
  const dialect = new Dialect(notes);
  let counterLine: number | undefined;
  const read = ({ text, line, isWrapper }: JsonRecord): readonly (Item | Definition)[] => {
    if (isWrapper) return checkListing(text, notes);
    if (dumpedCounter.test(text)) counterLine ??= line;
    return [toItem(text, line, dialect)];
  };
  for await (const records of splitJson(chunks, isListing))
    yield records.flatMap((record) => located(record, () => read(record)));
  if (counterLine === undefined) return;
  notes.add(
    `values such as {"value":"5"}, first on line ${counterLine}, were read as objects; if they were KvU64 counters, write them as {"$u64":"5"}`,
  );
}

function checkListing(text: string, notes: Notes): readonly Item[] {
  const fields = parseJson(text).fields();
  if (fields.get('entries')?.source !== '[]')
    throw new RangeError('this object has no array "entries", unlike the one before');
  const cursor = fields.get('cursor');
  if (cursor?.type === 'string' && cursor.text !== '') {
    notes.isPartial = true;
    notes.add(
      'the list has a cursor, so it is partial: the entries after that cursor are not in it',
    );
  }
  return [];
}
