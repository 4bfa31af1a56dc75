/**
 * The fast path for an entry that batches independent commits (docs/internals/decisions.md). Only an index or a
 * limit on size can refuse one, so they are encoded straight into the write buffer. Under load, most writes take this path.
 */
import type { LogIndex } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import type { AtomicCommand } from './model/command.ts';
import type { EncodedWrites } from './memtable/encoded-writes.ts';
import { textOfBytes, userDataPrefix } from './model/keyspace.ts';
import { setOrder, versionstampAt, versionstampWithin } from '../../api/model/index.ts';
import type { Refusal, RefusedCommit } from '../../api/model/index.ts';
import type { PointerDraft } from './indexes/pointer-draft.ts';

/** In no database. The change log numbers commits by position, so a refused one deletes a key under this. */
const placeholderPrefix = userDataPrefix(0xff_ff_ff_ff);

const postponed: Refusal = {
  message: 'The writes of one batch change too many index entries; send fewer at once',
  code: 'OVERLOADED',
};

const noRefusals: readonly RefusedCommit[] = [];

/** Adds each commit to `pointers`, and returns those that are refused (Y-4). With `full`, that is every set. */
export function findRefusals(
  { database, mutations }: AtomicCommand,
  pointers: PointerDraft | undefined,
  full?: Refusal,
): readonly RefusedCommit[] {
  if (pointers === undefined && full === undefined) return noRefusals;
  const prefix = userDataPrefix(database);
  const refusals: RefusedCommit[] = [];
  for (const [position, mutation] of mutations.entries()) {
    const value = mutation.kind === 'set' ? mutation.value : undefined;
    const refusal =
      (value && full) ??
      (pointers?.isSpent === true
        ? postponed
        : pointers?.commit([[prefix + textOfBytes(mutation.key), value]]));
    if (refusal !== undefined) refusals.push({ position, ...refusal });
  }
  return refusals;
}

/** For a caller that takes one outcome for all. The same batch would be too much work again, so that is final. */
export function refusalOfBatch({ message, code }: Refusal, full?: Refusal): Refusal {
  const keepsCode = code !== postponed.code || code === full?.code;
  return {
    message: `${message}. None of the writes that were sent together was applied`,
    ...(code !== undefined && keepsCode && { code }),
  };
}

/** Adds a write for each mutation of the entry at `index`. */
export function commitSeparately(
  { database, mutations }: AtomicCommand,
  index: LogIndex,
  writes: EncodedWrites,
  refusals: readonly RefusedCommit[] = [],
): void {
  const prefix = userDataPrefix(database);
  const within = versionstampWithin(index, 1);
  let order = 0;
  let refusedCount = 0;
  for (const mutation of mutations) {
    order += 1;
    if (refusedCount < refusals.length && refusals[refusedCount]?.position === order - 1) {
      refusedCount += 1;
      writes.add(`${placeholderPrefix}${order}`, undefined);
      continue;
    }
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
