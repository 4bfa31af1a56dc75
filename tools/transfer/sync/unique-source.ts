/** Keeps a pass from writing a part of a file that a unique index would refuse. */
import { isBlobPart } from '../blobs.ts';
import type { Database } from '../database.ts';
import type { SourceDefinitions } from '../import/source-definitions.ts';
import { findUnique, UniqueValues } from '../import/unique-values.ts';
import { listIndexes } from '../indexes.ts';
import { isUnder, type Item, type Pages } from '../item.ts';
import { Spool } from '../spool.ts';
import type { SyncOptions } from './options.ts';

/** Beyond this size, the source waits in a temporary file. */
const spoolBytesMax = 16 * 1024 * 1024;

/** If there is a unique index, yields nothing until all pages are checked. The definitions must be known by the first item. */
export async function* requireUnique(
  pages: Pages,
  database: Database,
  definitions: SourceDefinitions,
  { prefix, deletes, notes }: Pick<SyncOptions, 'prefix' | 'deletes' | 'notes'>,
): Pages {
  const indexes = await listIndexes(database.kv);
  await using spool = new Spool<Item>('the source', spoolBytesMax);
  let unique: UniqueValues | undefined;
  let count = 0;
  try {
    for await (const page of pages) {
      if (page.length === 0) continue;
      unique ??= new UniqueValues(database, findUnique(indexes, definitions.indexes));
      if (unique.indexes.length === 0) {
        yield page;
        continue;
      }
      for (const item of page)
        if (item.kind === 'entry' && unique.covers(item.key) && !isBlobPart(item.key))
          unique.add(count++, item);
      await spool.add(page);
    }
    // The source's keys may have taken the place of its index.
    if (unique?.isFor(findUnique(indexes, definitions.indexes)) === true)
      await unique.check({ notes, isDeleted: (key) => deletes && isUnder(prefix, key) });
    unique?.close();
    yield* spool.read();
  } finally {
    unique?.close();
  }
}
