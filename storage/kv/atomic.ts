/**
 * Evaluates an atomic operation as a pure function: it returns the writes and changes nothing. Checks see the state
 * before the operation, each mutation sees the earlier ones, and enqueues come last. One rejected mutation rejects the
 * whole operation.
 *
 * Clients see the rejection messages, which copy Deno KV's verbatim.
 */
import type { WallMs } from '../../base/brand.ts';
import { assertNever } from '../../base/invariant.ts';
import type { CombiningMutation } from './combine.ts';
import { combine } from './combine.ts';
import { CommitDraft } from './commit-draft.ts';
import type { Effects, FindRecord } from './effects.ts';
import { noWrites } from './effects.ts';
import type { AtomicCommand, AtomicResult, Expiry, Mutation, Value } from './model/command.ts';
import type { KeyText } from './model/keyspace.ts';
import { textOfBytes, userDataPrefix } from './model/keyspace.ts';
import {
  decodeRecord,
  encodeRawRecord,
  encodeRecord,
  isLarge,
  recordVersionstamp,
} from './model/record.ts';
import type { RecordText } from './model/record.ts';
import { formatVersionstamp } from './model/versionstamp.ts';
import { QueueCommit } from './queue/queue-commit.ts';

/** Has no writes unless the result is `committed`. */
export type AtomicOutcome = Effects & {
  readonly result: AtomicResult;
  readonly blobOwners?: CommitDraft['blobOwners'];
};

export function rejected(message: string): AtomicOutcome {
  return { result: { kind: 'rejected', message }, writes: noWrites };
}

/** Outcome of a write to a database that was dropped or never existed. */
export const databaseNotFound = rejected('The database does not exist; it was dropped.');

/** The commit's versionstamp and log time. */
type CommitAt = { readonly versionstamp: Uint8Array; readonly now: WallMs };

/** `hasRawValues` only saves work: apply converts large records anyway (`inRawForm`). */
type AtomicAt = CommitAt & { readonly hasRawValues?: boolean };

/** Evaluates `command` against `stored`, treating expired records as absent (N-3). Does not handle separate commits. */
export function executeAtomic(
  command: AtomicCommand,
  { versionstamp, now, hasRawValues = false }: AtomicAt,
  stored: FindRecord,
): AtomicOutcome {
  const stampText = formatVersionstamp(versionstamp);
  const draft = new CommitDraft(stampText, now, stored);
  const { writes } = draft;
  const prefix = userDataPrefix(command.database);
  const failedChecks: number[] = [];
  for (const [at, check] of command.checks.entries()) {
    if (!passesCheck(draft.find(prefix + textOfBytes(check.key)), check.versionstamp)) {
      failedChecks.push(at);
    }
  }
  const queues = findQueueCommit(command, { versionstamp, now }, { stored, writes });
  const failedAcknowledgements = queues?.findStale(command) ?? [];
  if (failedAcknowledgements.length > 0) {
    const result = { kind: 'conflict', failedChecks, failedAcknowledgements } as const;
    return { result, writes: noWrites };
  }
  if (failedChecks.length > 0)
    return { result: { kind: 'conflict', failedChecks }, writes: noWrites };

  const tally: Tally = { readBytes: 0, reportedBytes: 0, values: [], missingEntries: [] };
  const commit = { database: command.database, prefix, stampText, now, hasRawValues, draft, tally };
  let position = 0;
  for (const mutation of command.mutations) {
    const message = executeMutation(mutation, position, commit);
    if (message !== undefined) return rejected(message);
    position += 1;
  }
  const { values, missingEntries } = tally;
  if (missingEntries.length > 0)
    return { result: { kind: 'conflict', failedChecks, missingEntries }, writes: noWrites };
  const message = queues?.execute(command);
  if (message !== undefined) return rejected(message);
  const reported = command.returnsValues === true ? { values } : {};
  const { deletedRanges, blobOwners } = draft;
  return {
    result: { kind: 'committed', versionstamp, ...reported },
    writes,
    deletedRanges,
    blobOwners,
  };
}

/** What the mutations of one operation have read and have to report. */
type Tally = {
  readBytes: number;
  reportedBytes: number;
  readonly values: (Value | undefined)[];
  readonly missingEntries: number[];
};

type Commit = {
  readonly database: number;
  readonly prefix: KeyText;
  readonly stampText: string;
  readonly now: WallMs;
  readonly hasRawValues: boolean;
  readonly draft: CommitDraft;
  readonly tally: Tally;
};

/** Returns a rejection message, if any. */
function executeMutation(mutation: Mutation, position: number, commit: Commit): string | undefined {
  const { database, prefix, stampText, now, draft, tally } = commit;
  const key = prefix + targetKey(mutation, stampText);
  switch (mutation.kind) {
    case 'set':
    case 'setVersionstampedKey': {
      const encode =
        commit.hasRawValues && isLarge(mutation.value) ? encodeRawRecord : encodeRecord;
      draft.put(key, encode(mutation.value, stampText, deadlineOf(mutation.expiry, now)));
      return undefined;
    }
    case 'delete':
      draft.put(key, undefined);
      return undefined;
    case 'sum':
    case 'min':
    case 'max':
      return executeCombining(mutation, key, commit);
    case 'deleteRange':
      draft.deleteRange({ start: key, end: prefix + textOfBytes(mutation.end) });
      return undefined;
    case 'setExpiry': {
      const bytes = draft.setExpiry(key, deadlineOf(mutation.expiry, now));
      if (bytes === undefined) tally.missingEntries.push(position);
      tally.readBytes += bytes ?? 0;
      return tally.readBytes > readBytesMax ? tooMuchToExpire : undefined;
    }
    case 'setBlob': {
      const { blob, bytes, expiry } = mutation;
      return draft.setBlob(key, { database, blob, bytes }, deadlineOf(expiry, now));
    }
    default:
      return assertNever(mutation);
  }
}

/** The new value has no expiry, as in Deno KV. */
function executeCombining(
  mutation: CombiningMutation,
  key: KeyText,
  { stampText, draft, tally }: Commit,
): string | undefined {
  const record = draft.find(key);
  const stored = record === undefined ? undefined : decodeRecord(record).value;
  tally.readBytes += stored?.bytes.length ?? 0;
  if (tally.readBytes > readBytesMax) return tooMuchToSum;
  const combined = combine(mutation, stored);
  if (typeof combined === 'string') return combined;
  const isReported = tally.reportedBytes + combined.bytes.length <= reportedBytesMax;
  if (isReported) tally.reportedBytes += combined.bytes.length;
  tally.values.push(isReported ? combined : undefined);
  draft.put(key, encodeRecord(combined, stampText));
  return undefined;
}

/**
 * Limit on the values returned in one result: fits a thousand numbers, and is small enough for a session to cache.
 * Changing it changes the log format (N-6).
 */
const reportedBytesMax = 16_384;

/** Returns undefined if the operation does not touch queues. */
function findQueueCommit(
  { enqueues, acknowledgements }: AtomicCommand,
  at: CommitAt,
  state: {
    readonly stored: FindRecord;
    readonly writes: Map<KeyText, RecordText | undefined>;
  },
): QueueCommit | undefined {
  if (enqueues === undefined && acknowledgements === undefined) return undefined;
  return new QueueCommit(at, state.stored, state.writes);
}

/**
 * Limit on the stored bytes that one operation's mutations may read; equal to the write size limit. Without it, a 29 kB
 * request of a thousand sums on 64 KiB bigints would block every node for 0.7 s.
 */
const readBytesMax = 819_200;
const tooMuchToSum = `The values to sum are too large together (max ${readBytesMax} bytes)`;
const tooMuchToExpire = `The values whose expiry changes are too large together (max ${readBytesMax} bytes)`;

function deadlineOf(expiry: Expiry | undefined, now: WallMs): number | undefined {
  if (expiry === undefined) return undefined;
  return expiry.kind === 'at' ? expiry.ms : Math.min(now + expiry.ms, Number.MAX_SAFE_INTEGER);
}

function passesCheck(record: RecordText | undefined, expected: Uint8Array | undefined): boolean {
  if (record === undefined || expected === undefined) return record === expected;
  return recordVersionstamp(record) === formatVersionstamp(expected);
}

/** Returns the user key that a mutation writes. `versionstamp` is in hex. */
export function targetKey(mutation: Mutation, versionstamp: string): KeyText {
  const key = textOfBytes(mutation.key);
  // Appends a string key part: tag, hex digits, terminator.
  return mutation.kind === 'setVersionstampedKey' ? `${key}\u0002${versionstamp}\0` : key;
}
