/**
 * The fast path for an entry that batches independent commits (docs/internals/decisions.md). Only an index or a
 * limit on size can refuse one, so they are encoded straight into the write buffer. Under load, most writes take this path.
 */
import type { Slot, WallMs } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import type { AtomicCommand } from './model/command.ts';
import type { EncodedWrites } from './memtable/encoded-writes.ts';
import { lastSlot, textOfBytes, userDataPrefix, type KeyText } from './model/keyspace.ts';
import { encodeRecord, type RecordText } from './model/record.ts';
import {
  formatVersionstamp,
  setOrder,
  versionstampAt,
  versionstampWithin,
} from '../../api/model/index.ts';
import type { Refusal, RefusedCommit } from '../../api/model/index.ts';
import { deadlineOf } from './mutations/mutation-effects.ts';
import type { Writes } from './effects.ts';
import type { ApplyPosition } from './session/sessions.ts';
import type { PointerDraft } from './indexes/pointer-draft.ts';

/** In no database. The change log numbers commits by position, so a refused one deletes a key under this. */
const placeholderPrefix = userDataPrefix(lastSlot);

const postponed: Refusal = {
  message: 'The writes of one batch change too many index entries; send fewer at once',
  code: 'OVERLOADED',
};

const noRefusals: readonly RefusedCommit[] = [];

/** Adds each commit to `pointers`, and returns those that are refused (Y-4). With `full`, that is every set. */
export function findRefusals(
  { mutations }: AtomicCommand,
  slot: Slot,
  now: WallMs,
  pointers: PointerDraft | undefined,
  full?: Refusal,
): readonly RefusedCommit[] {
  if (pointers === undefined && full === undefined) return noRefusals;
  const prefix = userDataPrefix(slot);
  const refusals: RefusedCommit[] = [];
  for (const [position, mutation] of mutations.entries()) {
    const value = mutation.kind === 'set' ? mutation.value : undefined;
    // An entry whose deadline has passed gets no pointers.
    const isDue = mutation.kind === 'set' && (deadlineOf(mutation.expiry, now) ?? Infinity) <= now;
    const refusal =
      (value && full) ??
      (pointers?.isSpent === true
        ? postponed
        : pointers?.commit([[prefix + textOfBytes(mutation.key), isDue ? undefined : value]]));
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

/** Adds a write for each mutation. Returns the records that have an expiry, unless a later commit replaces them. */
export function commitSeparately(
  { mutations }: AtomicCommand,
  slot: Slot,
  { index, now }: ApplyPosition,
  writes: EncodedWrites,
  refusals: readonly RefusedCommit[] = [],
): Writes | undefined {
  const prefix = userDataPrefix(slot);
  const within = versionstampWithin(index, 1);
  let expiring: Map<KeyText, RecordText | undefined> | undefined;
  let order = 0;
  let refusedCount = 0;
  for (const mutation of mutations) {
    order += 1;
    if (refusedCount < refusals.length && refusals[refusedCount]?.position === order - 1) {
      refusedCount += 1;
      writes.add(`${placeholderPrefix}${order}`, undefined);
      continue;
    }
    expiring?.delete(prefix + textOfBytes(mutation.key));
    if (mutation.kind === 'delete') {
      writes.add(prefix + textOfBytes(mutation.key), undefined);
      continue;
    }
    invariant(mutation.kind === 'set', 'a separate commit must be a set or a delete');
    setOrder(within, order);
    const versionstamp = order === mutations.length ? versionstampAt(index) : within;
    if (mutation.expiry === undefined) {
      writes.addValue(prefix, mutation.key, mutation.value, versionstamp);
      continue;
    }
    const key = prefix + textOfBytes(mutation.key);
    const deadline = deadlineOf(mutation.expiry, now);
    const record = encodeRecord(mutation.value, formatVersionstamp(versionstamp), deadline);
    writes.add(key, record);
    (expiring ??= new Map()).set(key, record);
  }
  return expiring;
}
