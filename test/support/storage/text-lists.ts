/** A human-readable list encoding for tests of the list cache. */
import type { EncodedList } from '../../../storage/kv/read/list-cache.ts';
import type { ListEncoding } from '../../../storage/kv/read/list-page.ts';
import { encodeRecord } from '../../../storage/kv/model/record.ts';
import { userDataPrefix } from '../../../storage/kv/model/keyspace.ts';
import { bytesValue } from './kv-fixture.ts';
import type { ListedEntry, Span } from '../../../storage/kv/scan/range-scan.ts';

/** Encodes an entry as its key and a semicolon. */
export const keysEncoding: ListEncoding = {
  bytesOf: ({ key }) => key.length + 1,
  write: (target, at, { key }) => at + target.write(`${key};`, at, 'latin1'),
};

export function textOfList(list: Pick<EncodedList, 'slices'> | undefined): string | undefined {
  return list && Buffer.concat(list.slices).toString('latin1');
}

/** Returns one entry per character. */
export function entriesOf(keys: string, expiresAt?: number): readonly ListedEntry[] {
  const record = encodeRecord(bytesValue(1), '0'.repeat(20), expiresAt);
  return keys.split('').map((key) => ({ key, record }));
}

/** Takes user keys in the default database. */
export function span(
  start: string,
  end: string,
  reverse = false,
): Span & { readonly reverse: boolean } {
  return { start: userDataPrefix(0) + start, end: userDataPrefix(0) + end, reverse };
}
