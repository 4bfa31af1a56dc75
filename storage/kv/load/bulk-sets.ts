/**
 * The fast path for a commit of many plain sets, as an import sends. No set depends on another, so they are encoded
 * straight into the write buffer. The writes and their order equal those of atomic.ts, and so does the state hash.
 */
import type { Slot } from '../../../base/brand.ts';
import { versionstampAt } from '../../../api/model/index.ts';
import { executeAtomic, type AtomicOutcome } from '../atomic.ts';
import type { FindRecord } from '../effects.ts';
import type { EncodedWrites } from '../memtable/encoded-writes.ts';
import type { AtomicCommand } from '../model/command.ts';
import { userDataPrefix } from '../model/keyspace.ts';
import type { ApplyPosition } from '../session/sessions.ts';

/** Fewer do not repay the test. */
const setsMin = 16;

/** True only if the commit has nothing but checks, and sets of different keys without expiry. */
export function isBulkOfSets({ mutations, enqueues, acknowledgements }: AtomicCommand): boolean {
  if (mutations.length < setsMin || enqueues !== undefined || acknowledgements !== undefined)
    return false;
  // A collision only costs the fast path.
  const hashes = new Set<number>();
  for (const mutation of mutations) {
    if (mutation.kind !== 'set' || mutation.expiry !== undefined) return false;
    hashes.add(hashOf(mutation.key));
  }
  return hashes.size === mutations.length;
}

/** Adds the sets to `writes` if the checks pass. The database must have no index. */
export function commitBulkOfSets(
  command: AtomicCommand,
  slot: Slot,
  { index, now }: ApplyPosition,
  find: FindRecord,
  findHead: FindRecord,
  writes: EncodedWrites,
): AtomicOutcome['result'] {
  const versionstamp = versionstampAt(index);
  const { result } = executeAtomic(
    { ...command, mutations: [] },
    { slot, versionstamp, now },
    find,
    findHead,
  );
  if (result.kind !== 'committed') return result;
  const prefix = userDataPrefix(slot);
  for (const mutation of command.mutations)
    if (mutation.kind === 'set')
      writes.addValue(prefix, mutation.key, mutation.value, versionstamp);
  return result;
}

/** FNV-1a, cut to a small integer. */
function hashOf(key: Uint8Array): number {
  let hash = 0x81_1c_9d_c5 | 0;
  for (let at = key.length - 1; at >= 0; at -= 1)
    hash = Math.imul(hash ^ (key[at] ?? 0), 0x01_00_01_93);
  return hash >> 1;
}
