/**
 * Encodes commands and results as protos/storage.proto. The node that receives a request encodes it once, and the bytes
 * pass through the log unchanged. An undecodable command is never skipped: it stops the node (N-7).
 */
import { owned } from '../../base/byte-arrays.ts';
import { nameOf } from '../../base/enum.ts';
import { isCount, asNodeId } from '../../base/brand.ts';
import { assertNever, invariant } from '../../base/invariant.ts';
import * as wire from '../../protos/gen/storage.ts';
import type { Entry } from '../../raft/index.ts';
import { decodeCount, decodeRefusal, encodeCount, unknown } from './codec-fields.ts';
import { decodeMutation, mutationOf } from './mutations/mutations.ts';
import { commandKinds, definitionOf } from './commands/table.ts';
import { decodeCatalogResult, encodeCatalogResult } from './catalog/catalog-codec.ts';
import type {
  AtomicCommand,
  ClockReading,
  Command,
  CommandCheck,
  CommandResult,
  Idempotency,
  SessionRefusal,
} from './model/command.ts';
import {
  conflictOf,
  encodingNumber,
  encodingOf,
  versionstampBytes,
} from '../../api/model/index.ts';
import type { Counter, Predecessor, SessionRequest, Value } from '../../api/model/index.ts';
import { asBuffer } from './model/keyspace.ts';
import { decodeEnqueue, encodeEnqueue } from './queue/queue-codec.ts';
import type { Origin } from './model/origin.ts';
import { isCaller } from './results/result-record.ts';
import type { BlobOutcome, BlobResult } from './model/blob.ts';

/** The caller owns the returned bytes. They are unpooled, because the log keeps its latest entries in memory. */
export function encodeCommand(command: Command): Uint8Array {
  const origin = command.origin === undefined ? undefined : encodeOrigin(command.origin);
  const message: wire.ICommand = { origin };
  if (command.kind === 'atomic') message[kindOfAtomic(command)] = encodeAtomic(command);
  else message[command.kind] = definitionOf(command.kind).encode(command);
  return owned(wire.Command.encode(message).finish());
}

/** Each feature has its own command kind, so that a build without it stops instead of silently ignoring fields. */
function kindOfAtomic(
  command: AtomicCommand,
): 'atomic' | 'enqueuingAtomic' | 'queueAtomic' | 'reportingAtomic' | 'separateCommits' {
  if (command.areSeparate === true) return 'separateCommits';
  if (command.returnsValues === true) return 'reportingAtomic';
  const { enqueues = [], acknowledgements = [] } = command;
  if (acknowledgements.length > 0) return 'queueAtomic';
  const [first] = enqueues;
  if (first === undefined) return 'atomic';
  return first.delayMs === undefined ? 'enqueuingAtomic' : 'queueAtomic';
}

function encodeAtomic(command: AtomicCommand): wire.IAtomic {
  const { database, checks, mutations, enqueues, acknowledgements, session } = command;
  invariant(database >>> 0 === database, 'a database id must fit in 32 bits');
  return {
    database,
    checks,
    mutations: mutations.map((mutation) => mutationOf(mutation).encode(mutation)),
    enqueues: enqueues?.map((enqueue) => encodeEnqueue(enqueue)),
    acknowledgements,
    idempotency: command.idempotency,
    partial: command.isPartial,
    importedIndex: command.importedIndex,
    after: command.after,
    session: session && {
      id: encodeCount(session.id),
      seq: encodeCount(session.seq),
      ackedUpTo: encodeCount(session.ackedUpTo),
    },
  };
}

/** The result shares memory with `bytes`. Throws `UnrepairableError` for anything this build does not know. */
export function decodeCommand(bytes: Uint8Array): Command {
  const message = decoding(() => wire.Command.decode(asBuffer(bytes)));
  const { queueAtomic, reportingAtomic, separateCommits } = message;
  const atomic = message.atomic ?? message.enqueuingAtomic;
  const from = message.origin && decodeOrigin(message.origin);
  if (atomic) return decodeAtomic(atomic, { isDelivered: false, origin: from });
  if (queueAtomic) return decodeAtomic(queueAtomic, { isDelivered: true, origin: from });
  if (reportingAtomic) {
    const context = { isDelivered: true, returnsValues: true, origin: from } as const;
    return decodeAtomic(reportingAtomic, context);
  }
  if (separateCommits) {
    return decodeAtomic(separateCommits, { isDelivered: false, areSeparate: true, origin: from });
  }
  for (const kind of commandKinds) {
    const fields = message[kind];
    if (!fields) continue;
    const command = definitionOf(kind).decode(fields);
    // A leader's own commands are never forwarded.
    return from === undefined || 'term' in command ? command : { ...command, origin: from };
  }
  throw unknown('a command of an unknown kind');
}

/** Always sets the same properties, so that V8 sees one object shape. */
function decodeAtomic(
  atomic: wire.Atomic,
  context: Pick<AtomicCommand, 'origin' | 'returnsValues' | 'areSeparate'> & {
    readonly isDelivered: boolean;
  },
): AtomicCommand {
  const { isDelivered, origin, returnsValues, areSeparate } = context;
  const { database, checks, mutations, enqueues, acknowledgements, session } = atomic;
  return {
    kind: 'atomic',
    database,
    checks: checks.map((check) => decodeCheck(check)),
    mutations: mutations.map((mutation) => decodeMutation(mutation)),
    enqueues:
      enqueues.length > 0
        ? enqueues.map((enqueue) => decodeEnqueue(enqueue, isDelivered))
        : undefined,
    acknowledgements: isDelivered && acknowledgements.length > 0 ? acknowledgements : undefined,
    returnsValues,
    areSeparate,
    isPartial: atomic.partial || undefined,
    importedIndex: atomic.importedIndex,
    session: session && decodeSessionRequest(session),
    idempotency: atomic.idempotency && decodeIdempotency(atomic.idempotency),
    after: atomic.after.length > 0 ? atomic.after.map(decodePredecessor) : undefined,
    origin,
  };
}

function decodePredecessor({ session, seq, idempotencyKey }: wire.Predecessor): Predecessor {
  return idempotencyKey.length > 0
    ? { idempotencyKey }
    : { session: decodeCount(session), seq: decodeCount(seq) };
}

function decodeSessionRequest(session: wire.SessionRequest): SessionRequest {
  return {
    id: decodeCount(session.id),
    seq: decodeCount(session.seq),
    ackedUpTo: decodeCount(session.ackedUpTo),
  };
}

function decodeIdempotency({ key, deadlineMs, caller }: wire.Idempotency): Idempotency {
  if (caller === '') return { key, deadlineMs: decodeCount(deadlineMs) };
  if (!isCaller(caller)) throw unknown('a malformed caller');
  return { key, deadlineMs: decodeCount(deadlineMs), caller };
}

const wireRefusal = wire.SessionRefusal;
const numberByRefusal = {
  expired: wireRefusal.SESSION_REFUSAL_EXPIRED,
  stale: wireRefusal.SESSION_REFUSAL_STALE,
  reused: wireRefusal.SESSION_REFUSAL_REUSED,
  ahead: wireRefusal.SESSION_REFUSAL_AHEAD,
  replaced: wireRefusal.SESSION_REFUSAL_REPLACED,
} as const satisfies Record<SessionRefusal, number>;

/** The caller owns the returned bytes. They are unpooled, because the log keeps its latest entries in memory. */
export function encodeCommandResult(result: CommandResult): Uint8Array {
  return wire.Result.encode(resultToWire(result)).finish();
}

function resultToWire(result: CommandResult): wire.IResult {
  if (result.kind === 'committed') {
    const { versionstamp, refusals, duplicates } = result;
    const values = result.values?.map(encodeCombined);
    const counters = result.counters?.map(({ value, expireAtMs }) => ({
      value: encodeCombined(value),
      expireAtMs,
    }));
    return { committed: { versionstamp, values, counters, refusals, duplicates } };
  }
  if (result.kind === 'sessionRefused') {
    return { sessionRefused: { reason: numberByRefusal[result.reason] } };
  }
  if (result.kind === 'blob') return { blob: encodeBlobResult(result) };
  if (result.kind === 'catalog') return { catalog: encodeCatalogResult(result) };
  return { [result.kind]: result satisfies LikeItsMessage<typeof result> };
}

/** Keeps the results that have the name of a message, and only fields of that message. */
type LikeItsMessage<Result> = Result extends { kind: infer Kind extends keyof wire.IResult }
  ? Exclude<keyof Result, 'kind'> extends keyof NonNullable<wire.IResult[Kind]>
    ? Result & wire.IResult[Kind]
    : never
  : never;

/** Throws `UnrepairableError` if `bytes` are not a result. */
export function decodeCommandResult(bytes: Uint8Array): CommandResult {
  const result = decoding(() => wire.Result.decode(asBuffer(bytes)));
  const { committed, conflict, rejected } = result;
  if (committed) return decodeCommitted(committed);
  if (conflict) return conflictOf(conflict);
  if (rejected) return { kind: 'rejected', ...decodeRefusal(rejected) };
  const { sessionOpened, sessionClosed, sessionRefused, sessionsSwept } = result;
  if (sessionOpened) return { kind: 'sessionOpened', session: decodeCount(sessionOpened.session) };
  if (sessionClosed) return { kind: 'sessionClosed' };
  if (sessionRefused) {
    const reason = nameOf(numberByRefusal, sessionRefused.reason);
    if (reason !== undefined) return { kind: 'sessionRefused', reason };
  }
  if (result.notOwner) return { kind: 'notOwner' };
  if (result.keyReused) return { kind: 'keyReused' };
  if (result.outOfWindow) return { kind: 'outOfWindow', ...result.outOfWindow };
  if (sessionsSwept) return { kind: 'sessionsSwept', ...sessionsSwept };
  const { entriesExpired, messagesSettled, deadLettersChanged, queueTimersEnded } = result;
  if (entriesExpired) return { kind: 'entriesExpired', ...entriesExpired };
  if (messagesSettled) return { kind: 'messagesSettled', ...messagesSettled };
  if (deadLettersChanged) return { kind: 'deadLettersChanged', ...deadLettersChanged };
  if (queueTimersEnded) return { kind: 'queueTimersEnded', ...queueTimersEnded };
  if (result.backupSet) return { kind: 'backupSet' };
  if (result.importRecordSet) return { kind: 'importRecordSet' };
  if (result.scheduleChanged) return { kind: 'scheduleChanged', ...result.scheduleChanged };
  if (result.runRequested) return { kind: 'runRequested', ...result.runRequested };
  if (result.indexChanged) return { kind: 'indexChanged', ...result.indexChanged };
  if (result.blob) return decodeBlobResult(result.blob);
  if (result.catalog) return decodeCatalogResult(result.catalog);
  throw unknown('a result of an unknown kind');
}

function decodeCommitted({
  versionstamp,
  values,
  counters,
  refusals,
  duplicates,
}: wire.Committed): CommandResult {
  if (versionstamp.length !== versionstampBytes) throw unknown('a malformed versionstamp');
  return {
    kind: 'committed',
    versionstamp,
    ...(values.length > 0 && { values: values.map(decodeCombined) }),
    ...(counters.length > 0 && { counters: counters.map(decodeCounter) }),
    ...(duplicates.length > 0 && { duplicates }),
    ...(refusals.length > 0 && {
      refusals: refusals.map((each) => ({ position: each.position, ...decodeRefusal(each) })),
    }),
  };
}

function decodeCounter(counter: wire.Counter): Counter {
  const value = counter.value && decodeCombined(counter.value);
  if (value === undefined) throw unknown('a counter without a value');
  return { value, expireAtMs: decodeCount(counter.expireAtMs) };
}

function encodeCombined(value: Value | undefined): wire.ICombinedValue {
  return value === undefined
    ? {}
    : { value: value.bytes, encoding: encodingNumber(value.encoding) };
}

function decodeCombined({ value, encoding: number }: wire.CombinedValue): Value | undefined {
  const encoding = encodingOf(number);
  return encoding === undefined ? undefined : { bytes: value, encoding };
}

function encodeOrigin(origin: Origin): wire.IOrigin {
  invariant(
    Number.isSafeInteger(origin.requestId) && Number.isSafeInteger(origin.incarnation),
    'request ids must be safe integers',
  );
  return {
    nodeId: Buffer.from(origin.nodeId, 'hex'),
    requestId: origin.requestId,
    incarnation: origin.incarnation,
  };
}

function decodeOrigin(origin: wire.Origin): Origin {
  const { nodeId, requestId, incarnation } = origin;
  if (nodeId.length !== 8 || !isCount(requestId) || !isCount(incarnation)) {
    throw unknown('a malformed origin');
  }
  return { nodeId: asNodeId(asBuffer(nodeId).toString('hex')), requestId, incarnation };
}

function decodeCheck({ key, versionstamp, range }: wire.Check): CommandCheck {
  if (range !== undefined) return { key, versionstamp: undefined, range };
  if (versionstamp.length !== 0 && versionstamp.length !== versionstampBytes) {
    throw unknown(`a check with a versionstamp of ${versionstamp.length} bytes`);
  }
  return { key, versionstamp: versionstamp.length === 0 ? undefined : versionstamp };
}

function decoding<Message>(decode: () => Message): Message {
  try {
    return decode();
  } catch (error) {
    throw unknown('bytes that are not protobuf', error);
  }
}

/** Decodes the entry's command, if it has one. Throws on an unknown command (N-7). */
export function commandOf(entry: Entry): Command | undefined {
  switch (entry.kind) {
    case 'leaderStart':
    case 'config':
      return undefined;
    case 'normal':
    case 'internal':
      return decodeCommand(entry.command);
    default:
      return assertNever(entry.kind);
  }
}

export function encodeReading(reading: ClockReading): Uint8Array {
  return wire.ClockReading.encode(reading).finish();
}

/** Returns the reading in a term's first entry. Releases up to 0.4.0 wrote none. */
export function readingOf({ kind, command }: Entry): ClockReading | undefined {
  if (kind !== 'leaderStart' || command.length === 0) return undefined;
  return decoding(() => wire.ClockReading.decode(asBuffer(command)));
}

const wireOutcome = wire.BlobOutcome;
const outcomes: readonly (readonly [BlobOutcome, wire.BlobOutcome])[] = [
  ['done', wireOutcome.BLOB_OUTCOME_DONE],
  ['notFound', wireOutcome.BLOB_OUTCOME_NOT_FOUND],
  ['tooLarge', wireOutcome.BLOB_OUTCOME_TOO_LARGE],
  ['chunkDiffers', wireOutcome.BLOB_OUTCOME_CHUNK_DIFFERS],
];

function encodeBlobResult({ outcome, blob }: BlobResult): wire.IBlobResult {
  return { outcome: outcomes.find(([name]) => name === outcome)?.[1], blob };
}

function decodeBlobResult(result: wire.BlobResult): BlobResult {
  const outcome = outcomes.find(([, number]) => number === result.outcome)?.[0];
  if (outcome === undefined) throw unknown('a blob result of an unknown kind');
  return { kind: 'blob', outcome, blob: decodeCount(result.blob) };
}
