/**
 * Tells which database and keys an ended call has used, by decoding its messages a second time. Only slow calls and
 * sampled ones pay for that: the handlers record nothing.
 */
import { kvMethods, limits } from '../../api/index.ts';
import { areInlineBlobKeys } from '../../api/model/index.ts';
import { FieldReader } from '../../api/wire/index.ts';
import type { DatabaseNumber } from '../../base/brand.ts';
import { KvorumError } from '../../base/errors.ts';
import { isBytes } from '../../base/realms.ts';
import { noBytes, type Codec } from '../../protos/codec.ts';
import * as binary from '../../protos/gen/kv.ts';
import * as json from '../../protos/gen/kv_json.ts';
import type { CallGuard } from '../../service/index.ts';
import { decodePrefixPath } from '../codec/json-codec.ts';
import { decodeBound } from '../codec/json-fields.ts';
import { decodeRequest, encodeResponse } from '../codec/messages.ts';
import { isLast } from '../grpc/stream-writer.ts';
import type { RangeSize } from '../http/http-port.ts';
import { dataCredentialsOf } from '../kvconnect/admission.ts';
import { decodeAtomicWrite, decodeSnapshotRead } from '../kvconnect/datapath-decoder.ts';
import { isExactKey, isKeyOrNext } from '../kvconnect/snapshot-reads.ts';
import type { CallMessages, MeteredCall } from '../request-meter.ts';

/** The use of one key or range by one call. */
export type Touch = RangeSize & {
  readonly operation: 'get' | 'list' | 'check' | 'write' | 'delete';
  /** Of a range, the bytes that all its keys begin with. It may be malformed. */
  readonly key: Uint8Array;
};

type GrpcCall = Extract<CallMessages, { readonly method: object }> & MeteredCall;
type HttpCall = Exclude<CallMessages, { readonly method: object }> & MeteredCall;
/** The JSON services have paths where the others have bytes. */
type Key = Uint8Array | string;
type Selector = Partial<Record<'prefix' | 'start' | 'end', Key | undefined>>;

const nothing: RangeSize = { entries: 0, bytes: 0 };

/** Returns undefined unless the caller may use a database, so that a stranger puts no text into a log or a sample. */
export function databaseOf(
  { head, code }: MeteredCall,
  guard: Pick<CallGuard, 'admit' | 'partyOf'>,
): DatabaseNumber | undefined {
  if (code === 'UNAUTHENTICATED' || code === 'PERMISSION_DENIED') return undefined;
  return unlessRefused(() => {
    if ('header' in head) return guard.admit(dataCredentialsOf(head), 'httpById')?.database;
    // `admit` decides nothing while later calls with these headers wait for their grant.
    const party =
      guard.admit(head, 'data') ?? (code === undefined ? guard.partyOf?.(head) : undefined);
    return party?.database;
  });
}

/** Returns nothing for a call that has no keys, or is malformed. */
export function touchesOf(call: MeteredCall): readonly Touch[] {
  const read = (): readonly Touch[] | undefined =>
    'method' in call ? readers.get(call.method.request)?.(call) : ofKvConnect(call);
  return joinBlob(unlessRefused(read) ?? []);
}

/** The client reads and writes a small blob as twelve keys, but its user knows of one. */
function joinBlob(touches: readonly Touch[]): readonly Touch[] {
  const [head] = touches;
  if (head === undefined || !areInlineBlobKeys(touches.map(({ key }) => key))) return touches;
  return [{ ...head, bytes: touches.reduce((sum, { bytes }) => sum + bytes, 0) }];
}

function unlessRefused<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch (error) {
    if (error instanceof KvorumError) return undefined;
    throw error;
  }
}

function readersOf<Request>(
  codecs: readonly Codec<Request, never>[],
  read: (request: Request, call: GrpcCall) => readonly Touch[],
): (readonly [object, (call: GrpcCall) => readonly Touch[]])[] {
  return codecs.map((request) => [
    request,
    (call) => read(decodeRequest({ ...call.method, request }, call.request), call),
  ]);
}

/** By the codec of the request. */
const readers = new Map([
  ...readersOf<binary.GetRequest | json.GetRequest>(
    [kvMethods.Get.request, json.KV.Get.request],
    ({ keys }, call) => {
      const { sizes } = readEntries(responseOf(call));
      return keys.map((key, at) => touch('get', keyOf(key), { entries: 1, bytes: sizes[at] ?? 0 }));
    },
  ),
  ...readersOf<binary.ListRequest | json.ListRequest>(
    [kvMethods.List.request, json.KV.List.request],
    (selector, call) => {
      const response = responseOf(call);
      const { sizes, counted } = readEntries(response);
      const size = { entries: sizes.length + counted, bytes: response.length };
      return [touch('list', prefixOf(selector), size)];
    },
  ),
  ...readersOf<binary.AtomicRequest | json.AtomicRequest>(
    [kvMethods.Atomic.request, json.KV.Atomic.request],
    ({ checks, mutations }) => [...checks.flatMap(ofCheck), ...mutations.map(ofMutation)],
  ),
  ...readersOf<binary.ValidateRequest | json.ValidateRequest>(
    [kvMethods.Validate.request, json.KV.Validate.request],
    ({ checks }) => checks.flatMap(ofCheck),
  ),
  ...readersOf<binary.ReadBlobRequest | json.ReadBlobRequest>(
    [kvMethods.ReadBlob.request, json.KV.ReadBlob.request],
    ({ key }, call) => {
      const size = { entries: call.isContinued ? 0 : 1, bytes: responseOf(call).length };
      // A read that resumes has only a cursor.
      return key.length === 0 ? [] : [touch('get', keyOf(key), size)];
    },
  ),
]);

function ofCheck({ key, range, count, after }: binary.Check | json.Check): Touch[] {
  if (after !== undefined) return [];
  const selector = range ?? count;
  if (selector === undefined)
    return [touch('check', keyOf(key), { entries: 1, bytes: key.length })];
  const entries = range?.entries.length ?? count?.count ?? 0;
  return [touch('check', prefixOf(selector), { entries, bytes: 0 })];
}

function ofMutation(mutation: binary.Mutation | json.Mutation): Touch {
  const { key, end, value = '', blobBytes } = mutation;
  if (end.length > 0) return touch('delete', prefixOf({ start: key, end }), nothing);
  const valueBytes = typeof value === 'string' ? value.length : value.data.length;
  const size = { entries: 1, bytes: key.length + valueBytes + blobBytes };
  return touch(isDelete(mutation.kind) ? 'delete' : 'write', keyOf(key), size);
}

/** All three protocols have the same number. */
function isDelete(kind: number): boolean {
  const deletion: number = binary.MutationKind.MUTATION_KIND_DELETE;
  return kind === deletion;
}

function ofKvConnect({ operation, request, response }: HttpCall): readonly Touch[] {
  if (operation === 'atomic_write') {
    const { checks, mutations } = decodeAtomicWrite(request);
    return [
      ...checks.map(({ key }) => touch('check', key, { entries: 1, bytes: key.length })),
      ...mutations.map(({ key, data = noBytes, type }) =>
        touch(isDelete(type) ? 'delete' : 'write', key, {
          entries: 1,
          bytes: key.length + data.length,
        }),
      ),
    ];
  }
  if (operation !== 'snapshot_read') return [];
  const sizes = isBytes(response?.body) ? readRanges(response.body) : response?.rangeSizes;
  return decodeSnapshotRead(request).map((range, at) => {
    const size = sizes?.[at] ?? nothing;
    return isExactKey(range) || isKeyOrNext(range)
      ? touch('get', range.start, { entries: 1, bytes: size.bytes })
      : touch('list', prefixOf(range), size);
  });
}

/** A refused request may have a key of any length. */
function touch(operation: Touch['operation'], key: Uint8Array, size: RangeSize): Touch {
  const kept = key.length > limits.keyBytesMax ? key.subarray(0, limits.keyBytesMax) : key;
  return { operation, key: kept, entries: size.entries, bytes: size.bytes };
}

function keyOf(key: Key): Uint8Array {
  return typeof key === 'string' ? decodePrefixPath(key) : key;
}

function prefixOf({ prefix, start = noBytes, end = noBytes }: Selector): Uint8Array {
  if (prefix !== undefined) return keyOf(prefix);
  const first = typeof start === 'string' ? decodeBound(start) : start;
  const last = typeof end === 'string' ? decodeBound(end) : end;
  let length = 0;
  while (length < first.length && first[length] === last[length]) length += 1;
  return first.subarray(0, length);
}

function responseOf({ method, response = noBytes }: GrpcCall): Uint8Array {
  return isLast(response) ? response.last : encodeResponse(method, response);
}

/** The field that repeats in a `GetResponse`, a `ListResponse`, and the response and the ranges of KV Connect. */
const repeatedField = 1;
/** Of a `ListResponse`. */
const countField = 3;

/** The size of each entry, and the count that a list may have in their place. */
type EntrySizes = { readonly sizes: number[]; counted: number };

function readEntries(message: Uint8Array): EntrySizes {
  const fields = new FieldReader(message, { left: Infinity });
  const read: EntrySizes = { sizes: [], counted: 0 };
  for (let field = fields.next(); field !== 0; field = fields.next()) {
    if (field === repeatedField) read.sizes.push(fields.bytes().length);
    else if (field === countField) read.counted = fields.int32() >>> 0;
    else fields.skip();
  }
  return read;
}

function readRanges(message: Uint8Array): RangeSize[] {
  const fields = new FieldReader(message, { left: Infinity });
  const ranges: RangeSize[] = [];
  for (let field = fields.next(); field !== 0; field = fields.next()) {
    if (field === repeatedField) {
      const range = fields.bytes();
      ranges.push({ entries: readEntries(range).sizes.length, bytes: range.length });
    } else fields.skip();
  }
  return ranges;
}
