/** Reads the records of JSON or NDJSON that have their keys, such as those of an export or of `kvorum kv list`. */
import type { Definition, Item, Notes, Pages, SourcePages } from '../item.ts';
import type { Dialect } from '../ndjson/dialect.ts';
import { toItem } from '../ndjson/reader.ts';
import { readEach, type JsonRecord } from './record.ts';

/** What `JSON.stringify` makes of a KvU64 when bigints are turned into strings, as Deno SaaSKit's dump does. */
const dumpedCounter = /"value"\s*:\s*\{\s*"value"\s*:\s*"\d+"\s*\}\s*\}$/;

export async function* readEntries(
  pages: Pages<JsonRecord>,
  dialect: Dialect,
  notes: Notes,
): SourcePages {
  let counterLine: number | undefined;
  const read = ({ text, line }: JsonRecord): Item | Definition => {
    if (!dialect.isTyped && dumpedCounter.test(text)) counterLine ??= line;
    return toItem(text, line, dialect);
  };
  for await (const records of pages) yield readEach(records, read);
  if (counterLine === undefined) return;
  notes.add(
    `values such as {"value":"5"}, first on line ${counterLine}, were read as objects; if they were KvU64 counters, write them as {"$u64":"5"}`,
  );
}
