/**
 * The fast path for an entry that batches independent commits (docs/internals/decisions.md). They read nothing and
 * cannot fail, so they are encoded straight into the write buffer. Under load, most writes take this path.
 */
import type { LogIndex } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import type { AtomicCommand } from './model/command.ts';
import type { EncodedWrites } from './memtable/encoded-writes.ts';
import { textOfBytes, userDataPrefix } from './model/keyspace.ts';
import { setOrder, versionstampAt, versionstampWithin } from '../../api/model/index.ts';

/** Adds a write for each mutation of the entry at `index`. */
export function commitSeparately(
  { database, mutations }: AtomicCommand,
  index: LogIndex,
  writes: EncodedWrites,
): void {
  const prefix = userDataPrefix(database);
  const within = versionstampWithin(index, 1);
  let order = 0;
  for (const mutation of mutations) {
    order += 1;
    if (mutation.kind === 'delete') {
      writes.add(prefix + textOfBytes(mutation.key), undefined);
      continue;
    }
    invariant(
      mutation.kind === 'set' && mutation.expiry === undefined,
      'a separate commit must be a delete or a set without expiry',
    );
    setOrder(within, order);
    const versionstamp = order === mutations.length ? versionstampAt(index) : within;
    writes.addValue(prefix, mutation.key, mutation.value, versionstamp);
  }
}
