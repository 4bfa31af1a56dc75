/**
 * The messages of `KV.Get` and `KV.Atomic`. Requests are validated here, so nothing invalid reaches the log. An
 * `InvalidRequestError` starts with Deno KV's text, then gives the actual and the allowed value. Decoded values are
 * views of the request's bytes.
 */
import {
  encodeKey,
  encodingNumber,
  hasTarget,
  importedIndexMax,
  importMarkerPart,
  mutationTraits,
  versionstampAt,
} from '../../api/model/index.ts';
import type { AtomicResult, Enqueue, Mutation, Value } from '../../api/model/index.ts';
import type { DatabaseNumber, LogIndex, WallMs } from '../../base/brand.ts';
import { indexNamedBy } from '../../base/pinned-messages.ts';
import * as wire from '../../protos/gen/kv.ts';
import {
  bytesOfCheck,
  type AtomicCommand,
  type CommandCheck,
  type StoredEntry,
} from '../../storage/index.ts';
import { InvalidRequestError, backoffIntervalBytes, limits } from '../../api/index.ts';
import { decodeCheck, requireTransactionLimits } from './check-codec.ts';
import { decodeEnqueue, requireDeliveries, requireAtMost } from './enqueue-codec.ts';
import { encodeGetMessage } from './entries-message.ts';
import { decodeMutation, requireKeySize } from './mutation-codec.ts';
import {
  fieldBytes,
  requireValid,
  requireWithin,
  writeBytes,
  writeTagged,
} from '../../api/wire/index.ts';
import { decodeViewOptions } from './read-options.ts';
import { decodeIdempotency, decodePredecessors, decodeSessionRequest } from './session-codec.ts';
import type { ReadConsistency, ViewRead } from '../../service/index.ts';
import { tooManyKeys } from './messages.ts';

const { AtomicResponse, GetResponse } = wire;
/** Field 1, length-delimited. */
const firstFieldTag = 0x0a;

/** The optional fields of an entry that a read requests. */
export type EntryDetails = { readonly withExpiry: boolean; readonly withPrimaryKey: boolean };

export type GetCall = EntryDetails & {
  readonly keys: readonly Uint8Array[];
  readonly readOptions: ReadConsistency | ViewRead;
};

/** The state that was read, and its staleness; see GetResponse. */
export type ReadAt = {
  readonly appliedIndex: LogIndex;
  readonly stalenessMs: number | undefined;
};

/** Throws `InvalidRequestError`. */
export function decodeGetRequest(request: wire.GetRequest): GetCall {
  const { keys, withExpiry, withPrimaryKey } = request;
  requireWithin(keys.length <= limits.getKeysMax, () => tooManyKeys('get', limits.getKeysMax));
  decodeEach('keys', keys, (key) => {
    requireKeySize(key, limits.keyBytesMax);
  });
  return { keys, readOptions: decodeViewOptions(request), withExpiry, withPrimaryKey };
}

/** Encodes one entry per key; `found` holds undefined for a missing key. */
export function encodeGetResponse(
  keys: readonly Uint8Array[],
  found: readonly (StoredEntry | undefined)[],
  readAt: ReadAt,
): Uint8Array {
  return encodeGetMessage(keys, found, encodeReadAt(readAt));
}

/** If true, neither entries-message.ts nor the list cache can serve the read. */
export function hasDetails({ withExpiry, withPrimaryKey }: EntryDetails): boolean {
  return withExpiry || withPrimaryKey;
}

/** Like `encodeGetResponse`, with the details that the call requests. */
export function encodeDetailedGetResponse(
  call: GetCall,
  found: readonly (StoredEntry | undefined)[],
  readAt: ReadAt,
): Uint8Array {
  const entries = call.keys.map((key, position) => encodeDetailedEntry(key, found[position], call));
  return GetResponse.encode({ entries, ...encodeReadAt(readAt) }).finish();
}

/** Returns the wire fields of `ReadAt`. Staleness is rounded up, and omitted if it overflows a uint32. */
export function encodeReadAt({ appliedIndex, stalenessMs }: ReadAt): {
  readonly readVersionstamp?: Uint8Array;
  readonly stalenessMs?: number;
} {
  const wholeMs = stalenessMs === undefined ? Number.POSITIVE_INFINITY : Math.ceil(stalenessMs);
  if (appliedIndex === 0) return wholeMs < 2 ** 32 ? { stalenessMs: wholeMs } : {};
  const readVersionstamp = versionstampAt(appliedIndex);
  return wholeMs < 2 ** 32 ? { readVersionstamp, stalenessMs: wholeMs } : { readVersionstamp };
}

function encodeEntry(key: Uint8Array, entry: StoredEntry | undefined): wire.IEntry {
  if (entry === undefined) return { key };
  return { key, value: encodeValue(entry.value), versionstamp: entry.versionstamp };
}

export function encodeValue({ bytes, encoding }: Value): wire.IValue {
  return { data: bytes, encoding: encodingNumber(encoding) };
}

export function encodeDetailedEntry(
  key: Uint8Array,
  entry: StoredEntry | undefined,
  { withExpiry, withPrimaryKey }: EntryDetails,
): wire.IEntry {
  const encoded = encodeEntry(key, entry);
  if (withExpiry && entry !== undefined) encoded.expireAtMs = entry.expiresAt ?? 0;
  if (withPrimaryKey && entry?.primaryKey !== undefined) encoded.primaryKey = entry.primaryKey;
  return encoded;
}

/**
 * Throws `InvalidRequestError`. Validates in Deno's order: counts, contents, sizes, total size. `now` bounds the
 * deadlines of enqueues.
 */
export function decodeAtomicRequest(
  message: wire.AtomicRequest,
  { database, now }: { readonly database: DatabaseNumber; readonly now: WallMs },
): AtomicCommand {
  const { mutations: wireMutations } = message;
  const after = decodePredecessors(message);
  const wireChecks = after ? message.checks.slice(0, -after.length) : message.checks;
  if (wireChecks.some(({ range, count }) => (range ?? count) !== undefined))
    requireTransactionLimits(wireChecks);
  else requireAtMost(wireChecks.length, limits.checksMax, 'checks included in atomic write');
  const { enqueues: wireEnqueues } = message;
  requireAtMost(
    wireMutations.length + wireEnqueues.length,
    limits.mutationsMax,
    wireEnqueues.length === 0
      ? 'mutations included in atomic write'
      : 'mutations and enqueues included in atomic write',
  );
  const checks = decodeEach('checks', wireChecks, (check) => decodeCheck(check, wireMutations));
  const mutations = decodeEach('mutations', wireMutations, decodeMutation);
  const enqueues = decodeEach('enqueues', wireEnqueues, (enqueue) => decodeEnqueue(enqueue, now));
  const acknowledgements = requireDeliveries('acknowledge', message.acknowledge);
  requireTotalSize(checks, mutations, enqueues);
  if (message.separate) requireSeparable(message, checks, mutations);
  else requireValid(!message.partial, 'Only separate commits can be partial.');
  const session = message.session ? decodeSessionRequest(message.session) : undefined;
  return {
    kind: 'atomic',
    database,
    checks,
    mutations,
    enqueues: enqueues.length > 0 ? enqueues : undefined,
    acknowledgements: acknowledgements.length > 0 ? acknowledgements : undefined,
    returnsValues: message.returnValues || undefined,
    areSeparate: message.separate || undefined,
    isPartial: message.partial || undefined,
    importedIndex: decodeImportedIndex(message, mutations),
    session,
    idempotency: decodeIdempotency(message),
    after,
  };
}

/** Throws `InvalidRequestError`. */
export function decodeValidateRequest({ checks }: wire.ValidateRequest): readonly CommandCheck[] {
  requireTransactionLimits(checks);
  return decodeEach('checks', checks, (check) => decodeCheck(check));
}

function decodeImportedIndex(
  { importedIndex, separate }: wire.AtomicRequest,
  mutations: readonly Mutation[],
): number | undefined {
  if (importedIndex === undefined) return undefined;
  const [first] = mutations;
  const setsMarker =
    first?.kind === 'set' &&
    encodeKey([importMarkerPart]).every((byte, at) => first.key[at] === byte);
  requireValid(
    setsMarker && mutations.length === 1 && !separate,
    `A commit with imported_index has one mutation, which sets a key under ["${importMarkerPart}"].`,
  );
  requireValid(importedIndex <= importedIndexMax, `imported_index is at most ${importedIndexMax}.`);
  return importedIndex;
}

/** Allows only mutations that only an index or a limit on size can refuse. */
function requireSeparable(
  { enqueues, acknowledge, returnValues }: wire.AtomicRequest,
  checks: readonly CommandCheck[],
  mutations: readonly Mutation[],
): void {
  requireValid(
    mutations.length > 0 &&
      checks.length + enqueues.length + acknowledge.length === 0 &&
      !returnValues,
    'Separate commits need at least one mutation, and have no checks, enqueues, acknowledge or return_values.',
  );
  decodeEach('mutations', mutations, ({ kind }) =>
    requireValid(mutationTraits[kind].isSeparable, 'A separate commit is a set or a delete.'),
  );
}

/** A `rejected` result is not a response but an error; see `toRefusalError`. */
export function encodeAtomicResponse(
  result: Exclude<AtomicResult, { readonly kind: 'rejected' }>,
  areSeparate = false,
): Uint8Array {
  if (result.kind === 'conflict') {
    const conflict = { failedAcknowledge: result.failedAcknowledgements, ...result };
    return AtomicResponse.encode({ conflict }).finish();
  }
  const { versionstamp, refusals, duplicates } = result;
  const counters = result.counters?.map(({ value, expireAtMs }) => ({
    value: encodeValue(value),
    expireAtMs,
  }));
  if ((result.values ?? counters ?? duplicates) === undefined && !areSeparate)
    return encodeCommitted(versionstamp);
  // An omitted value has neither data nor encoding.
  const values = result.values?.map((value) => (value === undefined ? {} : encodeValue(value)));
  const committed = {
    versionstamp,
    values,
    counters,
    refusals: refusals?.map((each) => ({ index: indexNamedBy(each.code, each.message), ...each })),
    duplicates,
    separate: areSeparate || undefined,
  };
  return AtomicResponse.encode({ committed }).finish();
}

export function encodeOutOfWindow(nowMs: number): Uint8Array {
  return AtomicResponse.encode({ outOfWindow: { nowMs } }).finish();
}

/** Fast path for the usual write response: only `committed.versionstamp`. */
function encodeCommitted(versionstamp: Uint8Array): Uint8Array {
  const committedBytes = fieldBytes(versionstamp.length);
  const message = Buffer.allocUnsafe(fieldBytes(committedBytes));
  writeBytes(
    message,
    writeTagged(message, 0, firstFieldTag, committedBytes),
    firstFieldTag,
    versionstamp,
  );
  return message;
}

/** Maps `decode` over the items, and adds the item's position to a validation error if there are several. */
export function decodeEach<Wire, T>(
  field: string,
  items: readonly Wire[],
  decode: (item: Wire) => T,
): readonly T[] {
  let position = 0;
  try {
    return items.map((item, at) => {
      position = at;
      return decode(item);
    });
  } catch (error) {
    if (!(error instanceof InvalidRequestError) || items.length === 1) throw error;
    throw error.at(`${field}[${position}]`);
  }
}

function requireTotalSize(
  checks: readonly CommandCheck[],
  mutations: readonly Mutation[],
  enqueues: readonly Enqueue[],
): void {
  let total = 0;
  let rangeCount = 0;
  for (const check of checks) total += bytesOfCheck(check);
  for (const mutation of mutations) {
    total += mutation.key.length;
    if ('value' in mutation) total += mutation.value.bytes.length;
    if (hasTarget(mutation, 'range')) {
      total += mutation.end.length;
      rangeCount += 1;
    }
    if ('min' in mutation) total += mutation.min.length + mutation.max.length;
  }
  requireAtMost(rangeCount, limits.rangeDeletesMax, 'range deletions included in atomic write');
  for (const { payload, keysIfUndelivered, backoffMs } of enqueues) {
    total += payload.length + backoffIntervalBytes * backoffMs.length;
    for (const key of keysIfUndelivered) total += key.length;
  }
  requireWithin(
    total <= limits.atomicBytesMax,
    () =>
      'The total size of the atomic write is too large: its keys and values have ' +
      `${total} bytes, ${limits.atomicBytesMax} are allowed.`,
  );
}
