/**
 * Evaluates an atomic operation as a pure function: it returns the writes and changes nothing. Checks see the state
 * before the operation, each mutation sees the earlier ones, and enqueues come last. One rejected mutation rejects the
 * whole operation.
 *
 * Clients see the rejection messages, which copy Deno KV's verbatim.
 */
import type { Slot } from '../../base/brand.ts';
import type { Tally } from './mutations/mutation-effects.ts';
import { mutationOf } from './mutations/mutations.ts';
import { CommitDraft } from './commit-draft.ts';
import type { Effects, FindRecord } from './effects.ts';
import { noWrites } from './effects.ts';
import type { AtomicCommand } from './model/command.ts';
import {
  conflictOf,
  formatVersionstamp,
  type AtomicResult,
  type Refusal,
} from '../../api/model/index.ts';
import type { KeyText } from './model/keyspace.ts';
import { textOfBytes, userDataPrefix } from './model/keyspace.ts';
import { recordVersionstamp } from './model/record.ts';
import type { RecordText } from './model/record.ts';
import { QueueCommit, type QueueCommitAt } from './queue/queue-commit.ts';

/** More checks read only the heads of records, and fill no cache: a thousand large values would block apply. */
const cachedChecksMax = 100;

/** Has no writes unless the result is `committed`. */
export type AtomicOutcome = Effects & {
  readonly result: AtomicResult;
  /** Positions of the enqueues that were dropped as duplicates. */
  readonly duplicates?: readonly number[] | undefined;
  readonly blobOwners?: CommitDraft['blobOwners'];
  readonly largeValues?: CommitDraft['largeValues'];
};

export function rejected(message: string): AtomicOutcome {
  return { result: { kind: 'rejected', message }, writes: noWrites };
}

export function refused(refusal: Refusal): AtomicOutcome {
  return { result: { kind: 'rejected', ...refusal }, writes: noWrites };
}

/** Outcome of a write to a database that was dropped or never existed. */
export const databaseNotFound = rejected('The database does not exist; it was dropped.');

/** With `hasRawValues`, the outcome may have `largeValues`. */
type AtomicAt = QueueCommitAt & { readonly slot: Slot; readonly hasRawValues?: boolean };

/** Evaluates `command` against `stored`, treating expired records as absent (N-3). Does not handle separate commits. */
export function executeAtomic(
  command: AtomicCommand,
  { slot, versionstamp, now, hasRawValues = false, keepsDueTimes }: AtomicAt,
  stored: FindRecord,
  heads = stored,
): AtomicOutcome {
  const stampText = formatVersionstamp(versionstamp);
  const draft = new CommitDraft(stampText, now, stored);
  const { writes } = draft;
  const prefix = userDataPrefix(slot);
  const checked =
    command.checks.length > cachedChecksMax ? new CommitDraft(stampText, now, heads) : draft;
  const failedChecks: number[] = [];
  for (const [at, check] of command.checks.entries()) {
    const passes =
      check.range === undefined
        ? passesCheck(checked.find(prefix + textOfBytes(check.key)), check.versionstamp)
        : now < check.range.passesUntil;
    if (!passes) failedChecks.push(at);
  }
  const queues = findQueueCommit(command, { versionstamp, now, keepsDueTimes }, { stored, writes });
  const failedAcknowledgements = queues?.findStale(command, slot) ?? [];
  if (failedAcknowledgements.length > 0) {
    const result = { kind: 'conflict', failedChecks, failedAcknowledgements } as const;
    return { result, writes: noWrites };
  }
  if (failedChecks.length > 0)
    return { result: { kind: 'conflict', failedChecks }, writes: noWrites };

  const tally: Tally = { readBytes: 0, reportedBytes: 0, values: [], missingEntries: [] };
  const commit = { slot, prefix, stampText, now, hasRawValues, draft, tally };
  let position = 0;
  for (const mutation of command.mutations) {
    const key = prefix + textOfBytes(mutation.key);
    const message = mutationOf(mutation).apply(mutation, key, commit, position);
    if (message !== undefined) return rejected(message);
    position += 1;
  }
  const { values, counters } = tally;
  if (tally.missingEntries.length > 0 || tally.outOfBounds)
    return { result: conflictOf({ failedChecks, ...tally }), writes: noWrites };
  const message = queues?.execute(command, slot);
  if (message !== undefined) return rejected(message);
  const reported = command.returnsValues === true ? { values } : {};
  const { deletedRanges, blobOwners, largeValues } = draft;
  return {
    result: { kind: 'committed', versionstamp, ...reported, ...(counters && { counters }) },
    writes,
    deletedRanges,
    blobOwners,
    largeValues,
    duplicates: queues?.duplicates,
  };
}

/** Returns undefined if the operation does not touch queues. */
function findQueueCommit(
  { enqueues, acknowledgements }: AtomicCommand,
  at: QueueCommitAt,
  state: {
    readonly stored: FindRecord;
    readonly writes: Map<KeyText, RecordText | undefined>;
  },
): QueueCommit | undefined {
  if (enqueues === undefined && acknowledgements === undefined) return undefined;
  return new QueueCommit(at, state.stored, state.writes);
}

function passesCheck(record: RecordText | undefined, expected: Uint8Array | undefined): boolean {
  if (record === undefined || expected === undefined) return record === expected;
  return recordVersionstamp(record) === formatVersionstamp(expected);
}
