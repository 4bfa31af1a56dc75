/** The parts of a commit that name index keys: checks (Y-8), and mutations that write no key (Y-7). */
import type { Slot } from '../../../base/brand.ts';
import { featureVersions, type AtomicResult, type Refusal } from '../../../api/model/index.ts';
import type { FindRecord } from '../effects.ts';
import type { AtomicCommand } from '../model/command.ts';
import { bytesOfText, textOfBytes, userDataPrefix } from '../model/keyspace.ts';
import { indexOfSpan, skippedIndexOf } from './index-reads.ts';
import type { IndexSet } from './index-set.ts';
import { readOnly } from './pointer-draft.ts';
import { pointerKeyOfName } from './pointers.ts';
import { indexRefusals } from '../../../base/pinned-messages.ts';
import { oldVersions } from '../model/old-versions.ts';

/**
 * Returns the command with each checked index key replaced by the key of its entry. One
 * without a pointer stays, and is absent, since nothing is stored under the name of a ready index.
 */
export function resolveChecks(
  command: AtomicCommand,
  slot: Slot,
  indexes: IndexSet,
  find: FindRecord,
): AtomicCommand | AtomicResult {
  const prefix = userDataPrefix(slot);
  let { checks } = command;
  for (const [position, { key, versionstamp }] of command.checks.entries()) {
    const dataKey = prefix + textOfBytes(key);
    const index = indexes.findByKey(dataKey);
    if (index === undefined) continue;
    if (index.state !== 'ready') {
      const message = `${indexRefusals.cannotCheck(index.name)}: ${index.state === 'failed' ? 'its build failed' : 'it is still building'}`;
      return { kind: 'rejected', message, code: 'INDEX_NOT_READY' };
    }
    const pointer = find(pointerKeyOfName(index, dataKey));
    if (pointer !== undefined)
      checks = checks.with(position, { key: bytesOfText(pointer), versionstamp });
  }
  // A new expiry checks that its key is stored. That conflict would make a retry loop spin.
  for (const { kind, key } of command.mutations) {
    const index = kind === 'setExpiry' ? indexes.findByKey(prefix + textOfBytes(key)) : undefined;
    if (index !== undefined) return { kind: 'rejected', ...readOnly(index) };
  }
  return checks === command.checks ? command : { ...command, checks };
}

/** Refuses the deletion of a range with a bound in an index. With only one, the range covers unrelated entries. */
export function findRangeRefusal(
  command: AtomicCommand,
  slot: Slot,
  indexes: IndexSet,
  clusterVersion: number,
): Refusal | undefined {
  if (clusterVersion < oldVersions.refusedIndexRanges) return undefined;
  for (const mutation of command.mutations) {
    if (mutation.kind !== 'deleteRange') continue;
    const prefix = userDataPrefix(slot);
    const [start, end] = [prefix + textOfBytes(mutation.key), prefix + textOfBytes(mutation.end)];
    const index = indexOfSpan(indexes, { start, end });
    if (index !== undefined) return readOnly(index);
    const skipped = skippedIndexOf(indexes, { start, end });
    if (skipped !== undefined && clusterVersion >= featureVersions.refusedIndexBounds)
      return {
        message: `The range has one bound inside index "${skipped.name}", so it would delete unrelated entries; list the index with withPrimaryKey, and delete those keys`,
      };
  }
  return undefined;
}
