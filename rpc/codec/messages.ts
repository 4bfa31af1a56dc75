/**
 * Decodes the request of any method, and encodes its response. Each `*-codec.ts` then validates one group of requests.
 * Malformed input is always an error response, never a crash.
 */
import { isBytes } from '../../base/realms.ts';
import {
  adminMethods,
  adminRequestBytesMax,
  backupMethods,
  countedRequestBytesMin,
  kvMethods,
  LimitExceededError,
  limits,
  queueMethods,
  settledMax,
} from '../../api/index.ts';
import type { Method } from '../../api/index.ts';
import { decodeMessage, requireWithin } from '../../api/wire/index.ts';
import type { Codec, MessageWriter } from '../../protos/codec.ts';
import { Web } from '../../protos/gen/web.ts';
import { BoundedReader } from '../../protos/message-reader.ts';

export const tooManyKeys = (method: string, max: number): string =>
  `Too many keys in one ${method}: ${max} are allowed.`;

export const tooManyCalls = `Too many calls in one request: ${limits.multiplexedCallsMax} are allowed.`;

/** Allows for the fields that do not repeat, and for those that later versions may add. */
const plainFieldsMax = 64;

/** A check of a key and an entry of a range have three fields each. The fourth is a margin. */
const transactionFieldsMax = 4 * (limits.transactionChecksMax + limits.checkedEntriesMax);

function bound(
  { path }: Pick<Method, 'path'>,
  repeatedMax: number,
  message?: string,
): readonly [string, { readonly repeatedMax: number; readonly message: string | undefined }] {
  return [path, { repeatedMax, message }];
}

/** By path. An admin request that is not listed is bounded by its size instead. */
const bounds = new Map([
  bound(kvMethods.Get, limits.getKeysMax, tooManyKeys('get', limits.getKeysMax)),
  bound(kvMethods.Watch, limits.watchKeysMax, tooManyKeys('watch', limits.watchKeysMax)),
  ...[kvMethods.Atomic, kvMethods.AtomicOnce].map((method) =>
    bound(
      method,
      // 16 fields per check or mutation cover its own, its value's, and future ones.
      (limits.checksMax + limits.mutationsMax) * 16 + settledMax + transactionFieldsMax,
      `Too many checks, mutations or fields of them included in atomic write: ${limits.checksMax} checks and ${limits.mutationsMax} mutations are allowed, and ${limits.checkedEntriesMax} entries in range checks.`,
    ),
  ),
  bound(
    kvMethods.Validate,
    transactionFieldsMax,
    `Too many checks or entries: ${limits.transactionChecksMax} checks are allowed, and ${limits.checkedEntriesMax} entries in range checks.`,
  ),
  ...Object.values(queueMethods).map((method) => bound(method, 3 * settledMax)),
  bound(Web.Multiplex, 8 * limits.multiplexedCallsMax, tooManyCalls),
  bound(adminMethods.Compact, 0),
  bound(adminMethods.Scrub, 0),
  bound(backupMethods.Save, 0),
  // Bounded by `requestBytesMax`.
  bound(adminMethods.LoadDatabase, Infinity),
  bound(adminMethods.LoadPlacedDatabase, Infinity),
]);

/** Returns views of `bytes`. Throws `InvalidRequestError`. */
export function decodeRequest<Request>(
  method: Pick<Method, 'path' | 'access'> & { readonly request: Codec<Request, never> },
  bytes: Uint8Array,
): Request {
  const { path, access, request } = method;
  if ((access === 'admin' || access === 'currentAdmin') && !bounds.has(path)) {
    requireWithin(
      bytes.length <= adminRequestBytesMax,
      `The request has ${bytes.length} bytes; ${adminRequestBytesMax} are allowed.`,
    );
  }
  if (bytes.length < countedRequestBytesMin) return decodeMessage(bytes, request.decode);
  const { repeatedMax = 0, message = 'The request has too many fields.' } = bounds.get(path) ?? {};
  const reader = new BoundedReader(bytes, plainFieldsMax + repeatedMax);
  try {
    return decodeMessage(bytes, () => request.decode(reader));
  } catch (error) {
    throw reader.isExceeded ? new LimitExceededError(message) : error;
  }
}

/** `response` is a message of the method, or the bytes of one from a fast codec. */
export function encodeResponse(
  method: { readonly response: { encode(message: object): MessageWriter } },
  response: object,
): Uint8Array {
  return isBytes(response) ? response : method.response.encode(response).finish();
}
