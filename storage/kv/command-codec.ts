/**
 * Encodes commands and results as protos/storage.proto. The node that receives a request encodes it once, and the bytes
 * pass through the log unchanged. An undecodable command is never skipped: it stops the node (N-7).
 */
import { asNodeId } from '../../base/brand.ts';
import { assertNever, invariant } from '../../base/invariant.ts';
import * as wire from '../../protos/gen/storage.ts';
import type { Entry } from '../../raft/index.ts';
import { decodeBlobResult, encodeBlobResult } from './blobs/blob-codec.ts';
import { decodeCount, emptyBytes, encodeCount, unknown } from './codec-fields.ts';
import { decodeMutation, mutationOf } from './commands/mutations.ts';
import { commandKinds, definitionOf } from './commands/table.ts';
import { decodeCatalogResult, encodeCatalogResult } from './catalog/catalog-codec.ts';
import type { AtomicCommand, Command, CommandResult, SessionRefusal } from './model/command.ts';
import { encodingNumber, encodingOf, versionstampBytes } from '../../api/model/index.ts';
import type { Check, SessionRequest, Value } from '../../api/model/index.ts';
import { asBuffer } from './model/keyspace.ts';
import {
  decodeEnqueue,
  decodeQueueResult,
  encodeEnqueue,
  encodeQueueResult,
} from './queue/queue-codec.ts';
import type { Origin } from './model/origin.ts';

/** The caller owns the returned bytes. */
export function encodeCommand(command: Command): Uint8Array {
  const origin = command.origin === undefined ? undefined : encodeOrigin(command.origin);
  const message: wire.ICommand = { origin };
  if (command.kind === 'atomic') message[kindOfAtomic(command)] = encodeAtomic(command);
  else message[command.kind] = definitionOf(command.kind).encode(command);
  return wire.Command.encode(message).finish();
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
    checks: checks.map((check) => ({
      key: check.key,
      ...(check.versionstamp !== undefined && { versionstamp: check.versionstamp }),
    })),
    mutations: mutations.map((mutation) => mutationOf(mutation).encode(mutation)),
    ...(enqueues !== undefined && {
      enqueues: enqueues.map((enqueue) => encodeEnqueue(enqueue)),
    }),
    ...(acknowledgements !== undefined && { acknowledgements: [...acknowledgements] }),
    session:
      session === undefined
        ? undefined
        : {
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
  const from = message.origin ? decodeOrigin(message.origin) : undefined;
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
  atomic: wire.IAtomic,
  context: Pick<AtomicCommand, 'origin' | 'returnsValues' | 'areSeparate'> & {
    readonly isDelivered: boolean;
  },
): AtomicCommand {
  const { isDelivered, origin, returnsValues, areSeparate } = context;
  const { database, checks, mutations, enqueues, session } = atomic;
  const acknowledgements = (isDelivered ? atomic.acknowledgements : undefined) ?? [];
  return {
    kind: 'atomic',
    database: database ?? 0,
    checks: (checks ?? []).map((check) => decodeCheck(check)),
    mutations: (mutations ?? []).map((mutation) => decodeMutation(mutation)),
    enqueues: enqueues?.length
      ? enqueues.map((enqueue) => decodeEnqueue(enqueue, isDelivered))
      : undefined,
    acknowledgements: acknowledgements.length > 0 ? acknowledgements : undefined,
    returnsValues,
    areSeparate,
    session: session ? decodeSessionRequest(session) : undefined,
    origin,
  };
}

function decodeSessionRequest(session: wire.ISessionRequest): SessionRequest {
  return {
    id: decodeCount(session.id),
    seq: decodeCount(session.seq),
    ackedUpTo: decodeCount(session.ackedUpTo),
  };
}

const wireRefusal = wire.SessionRefusal;
const numberByRefusal = {
  expired: wireRefusal.SESSION_REFUSAL_EXPIRED,
  stale: wireRefusal.SESSION_REFUSAL_STALE,
  reused: wireRefusal.SESSION_REFUSAL_REUSED,
  ahead: wireRefusal.SESSION_REFUSAL_AHEAD,
} as const satisfies Record<SessionRefusal, number>;
const refusalByNumber: Readonly<Record<number, SessionRefusal>> = {
  [wireRefusal.SESSION_REFUSAL_EXPIRED]: 'expired',
  [wireRefusal.SESSION_REFUSAL_STALE]: 'stale',
  [wireRefusal.SESSION_REFUSAL_REUSED]: 'reused',
  [wireRefusal.SESSION_REFUSAL_AHEAD]: 'ahead',
};

/** The caller owns the returned bytes. */
export function encodeCommandResult(result: CommandResult): Uint8Array {
  switch (result.kind) {
    case 'committed':
      return wire.Result.encode({
        committed: {
          versionstamp: result.versionstamp,
          ...(result.values !== undefined && { values: result.values.map(encodeCombined) }),
        },
      }).finish();
    case 'conflict':
      return wire.Result.encode({ conflict: encodeConflict(result) }).finish();
    case 'rejected':
      return wire.Result.encode({ rejected: { message: result.message } }).finish();
    case 'sessionOpened':
      return wire.Result.encode({ sessionOpened: { session: result.session } }).finish();
    case 'sessionClosed':
      return wire.Result.encode({ sessionClosed: {} }).finish();
    case 'backupSet':
      return wire.Result.encode({ backupSet: {} }).finish();
    case 'sessionRefused':
      return wire.Result.encode({
        sessionRefused: { reason: numberByRefusal[result.reason] },
      }).finish();
    case 'sessionsSwept':
      return wire.Result.encode({ sessionsSwept: { count: result.count } }).finish();
    case 'entriesExpired':
      return wire.Result.encode({ entriesExpired: { count: result.count } }).finish();
    case 'messagesSettled':
    case 'deadLettersChanged':
    case 'queueTimersEnded':
      return wire.Result.encode(encodeQueueResult(result)).finish();
    case 'blob':
      return wire.Result.encode({ blob: encodeBlobResult(result) }).finish();
    case 'catalog':
      return wire.Result.encode({ catalog: encodeCatalogResult(result) }).finish();
    default:
      return assertNever(result);
  }
}

/** Throws `UnrepairableError` if `bytes` are not a result. */
export function decodeCommandResult(bytes: Uint8Array): CommandResult {
  const result = decoding(() => wire.Result.decode(asBuffer(bytes)));
  const { committed, conflict, rejected } = result;
  if (committed) {
    const versionstamp = committed.versionstamp ?? emptyBytes;
    if (versionstamp.length !== versionstampBytes) throw unknown('a malformed versionstamp');
    const values = (committed.values ?? []).map((value) => decodeCombined(value));
    return { kind: 'committed', versionstamp, ...(values.length > 0 && { values }) };
  }
  if (conflict) return decodeConflict(conflict);
  if (rejected) return { kind: 'rejected', message: rejected.message ?? '' };
  const { sessionOpened, sessionClosed, sessionRefused, sessionsSwept } = result;
  if (sessionOpened) return { kind: 'sessionOpened', session: decodeCount(sessionOpened.session) };
  if (sessionClosed) return { kind: 'sessionClosed' };
  if (sessionRefused) {
    const reason = refusalByNumber[sessionRefused.reason ?? 0];
    if (reason !== undefined) return { kind: 'sessionRefused', reason };
  }
  if (sessionsSwept) return { kind: 'sessionsSwept', count: decodeCount(sessionsSwept.count) };
  const { entriesExpired } = result;
  if (entriesExpired) return { kind: 'entriesExpired', count: decodeCount(entriesExpired.count) };
  if (result.backupSet) return { kind: 'backupSet' };
  if (result.blob) return decodeBlobResult(result.blob);
  if (result.catalog) return decodeCatalogResult(result.catalog);
  const queueResult = decodeQueueResult(result);
  if (queueResult === undefined) throw unknown('a result of an unknown kind');
  return queueResult;
}

type ConflictResult = Extract<CommandResult, { readonly kind: 'conflict' }>;

function encodeConflict(result: ConflictResult): wire.IConflict {
  const { failedChecks, failedAcknowledgements = [], missingEntries = [] } = result;
  return {
    failedChecks: [...failedChecks],
    ...(failedAcknowledgements.length > 0 && {
      failedAcknowledgements: [...failedAcknowledgements],
    }),
    ...(missingEntries.length > 0 && { missingEntries: [...missingEntries] }),
  };
}

function decodeConflict(conflict: wire.IConflict): ConflictResult {
  const failedAcknowledgements = conflict.failedAcknowledgements ?? [];
  const missingEntries = conflict.missingEntries ?? [];
  return {
    kind: 'conflict',
    failedChecks: conflict.failedChecks ?? [],
    ...(failedAcknowledgements.length > 0 && { failedAcknowledgements }),
    ...(missingEntries.length > 0 && { missingEntries }),
  };
}

function encodeCombined(value: Value | undefined): wire.ICombinedValue {
  return value === undefined
    ? {}
    : { value: value.bytes, encoding: encodingNumber(value.encoding) };
}

function decodeCombined({ value, encoding: number }: wire.ICombinedValue): Value | undefined {
  const encoding = encodingOf(number ?? 0);
  return encoding === undefined ? undefined : { bytes: value ?? emptyBytes, encoding };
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

function decodeOrigin(origin: wire.IOrigin): Origin {
  const { nodeId, requestId, incarnation } = origin;
  if (nodeId?.length !== 8 || !isSafe(requestId) || !isSafe(incarnation)) {
    throw unknown('a malformed origin');
  }
  return {
    nodeId: asNodeId(asBuffer(nodeId).toString('hex')),
    requestId: requestId ?? 0,
    incarnation: incarnation ?? 0,
  };
}

function isSafe(value: number | undefined): boolean {
  return value === undefined || Number.isSafeInteger(value);
}

function decodeCheck(check: wire.ICheck): Check {
  const versionstamp = check.versionstamp ?? emptyBytes;
  if (versionstamp.length !== 0 && versionstamp.length !== versionstampBytes) {
    throw unknown(`a check with a versionstamp of ${versionstamp.length} bytes`);
  }
  return {
    key: check.key ?? emptyBytes,
    versionstamp: versionstamp.length === 0 ? undefined : versionstamp,
  };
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
