/** Sorts a source's entries on disk. */
import type { DatabaseSync } from 'node:sqlite';
import { invariant } from '../../../base/invariant.ts';
import { encodings, type Entry, type Pages } from '../item.ts';

const page = { entriesMax: 1000, bytesMax: 1024 * 1024 };

/** Of the entries with one key, the last stays. `onRepeat` learns that a key was repeated. */
export async function* sortEntries(
  pages: Pages<Entry>,
  scratch: DatabaseSync,
  onRepeat: () => void,
): Pages<Entry> {
  scratch.exec(`create table entries (
    key blob primary key, encoding integer, bytes blob, expiry real, versionstamp blob
  )`);
  const insert = scratch.prepare('insert or replace into entries values (?, ?, ?, ?, ?)');
  let count = 0;
  for await (const entries of pages) {
    for (const { key, value, expireAtMs = null, versionstamp = null } of entries)
      insert.run(key, encodings.indexOf(value.encoding), value.bytes, expireAtMs, versionstamp);
    count += entries.length;
  }
  const rows = scratch.prepare('select * from entries order by key').iterate();
  const entries: Entry[] = [];
  let pageBytes = 0;
  for (const { key, encoding: number, bytes, expiry, versionstamp } of rows) {
    const encoding = encodings[Number(number)];
    invariant(key instanceof Uint8Array && encoding !== undefined, 'a row is an entry');
    // SQLite may take an empty array for null.
    const value = { encoding, bytes: bytes instanceof Uint8Array ? bytes : new Uint8Array() };
    entries.push({
      kind: 'entry',
      key,
      value,
      expireAtMs: expiry === null ? undefined : Number(expiry),
      versionstamp: versionstamp instanceof Uint8Array ? versionstamp : undefined,
    });
    count -= 1;
    pageBytes += key.length + value.bytes.length;
    if (entries.length < page.entriesMax && pageBytes < page.bytesMax) continue;
    pageBytes = 0;
    yield entries.splice(0);
  }
  yield entries;
  if (count > 0) onRepeat();
}
