/** What each method allows a token that is narrowed to key prefixes. A method without a row does not compile. */
import { idempotencyKeyBytesMax } from '../../api/index.ts';
import type { indexMethods, kvMethods, queueMethods } from '../../api/index.ts';
import * as wire from '../../protos/gen/kv.ts';
import type { KeyPrefixes } from '../../service/index.ts';
import { decodeCheckedBounds } from '../codec/check-codec.ts';

type Methods = typeof kvMethods & typeof queueMethods & typeof indexMethods;

/** Surrounds a unary handler. `request` throws, or returns the request to handle. */
export type Narrowing<Request, Response> = {
  request?(request: Request, prefixes: KeyPrefixes): Request;
  response?(response: Response, prefixes: KeyPrefixes): Response;
};

/** Whatever the rule, the keys that the handler reads and writes are checked by `ClientData`. */
export type NarrowedRule<Request, Response> = 'denied' | 'allowed' | Narrowing<Request, Response>;

function commit(request: wire.AtomicRequest, prefixes: KeyPrefixes): wire.AtomicRequest {
  const checks = request.checks.flatMap(({ key, range, count, after }) => {
    const bounds = count ?? range;
    if (after !== undefined) return [];
    return bounds === undefined ? { key } : { key, range: decodeCheckedBounds(bounds) };
  });
  // Refuses early: before the values are validated, and the range checks are paid for.
  prefixes.requireCommit({ ...request, checks });
  const { session, mutations, idempotencyKey } = request;
  return {
    ...request,
    checks: request.checks.map((check) =>
      check.after ? { ...check, after: openPredecessor(check.after, prefixes) } : check,
    ),
    session: session && { ...session, id: prefixes.ids.open(session.id) },
    mutations: mutations.map((mutation) =>
      mutation.kind === wire.MutationKind.MUTATION_KIND_SET_BLOB
        ? openUpload(mutation, prefixes)
        : mutation,
    ),
    idempotencyKey: storedKeyOf(idempotencyKey, prefixes),
  };
}

/** Leaves an invalid key for the handler to refuse. */
function storedKeyOf(key: Uint8Array, prefixes: KeyPrefixes): Uint8Array {
  return key.length > 0 && key.length <= idempotencyKeyBytesMax
    ? prefixes.idempotencyKeyOf(key)
    : key;
}

/** A user can name only that user's own commits. */
function openPredecessor(after: wire.Predecessor, prefixes: KeyPrefixes): wire.Predecessor {
  return after.idempotencyKey.length > 0
    ? { ...after, idempotencyKey: storedKeyOf(after.idempotencyKey, prefixes) }
    : { ...after, session: prefixes.ids.open(after.session) };
}

function openUpload<Message extends { readonly blob: number }>(
  message: Message,
  { ids }: KeyPrefixes,
): Message {
  return { ...message, blob: ids.open(message.blob) };
}

/** The methods that need an admin token, and those for signing keys, are denied too. */
export const narrowedRules: {
  readonly [Name in Exclude<keyof Methods, 'Pipeline' | 'Identify'>]: NarrowedRule<
    ReturnType<Methods[Name]['request']['decode']>,
    Parameters<Methods[Name]['response']['encode']>[0]
  >;
} = {
  Get: 'allowed',
  List: 'allowed',
  Watch: 'allowed',
  WatchList: 'allowed',
  Changes: 'allowed',
  Atomic: { request: commit },
  AtomicOnce: { request: commit },
  Validate: 'allowed',
  OpenSession: { response: ({ session }, { ids }) => ({ session: ids.seal(session ?? 0) }) },
  CloseSession: { request: ({ session }, { ids }) => ({ session: ids.open(session) }) },
  Probe: 'allowed',
  BeginBlob: { response: ({ blob }, { ids }) => ({ blob: ids.seal(blob ?? 0) }) },
  WriteBlob: { request: openUpload },
  AbortBlob: { request: openUpload },
  ReadBlob: 'allowed',
  GetImportRecord: 'denied',
  SetImportRecord: 'denied',

  // Messages and schedules have no keys.
  Listen: 'denied',
  Poll: 'denied',
  Receive: 'denied',
  Settle: 'denied',
  Extend: 'denied',
  Peek: 'denied',
  Stats: 'denied',
  Cancel: 'denied',
  Purge: 'denied',
  ListDeadLetters: 'denied',
  RetryDeadLetters: 'denied',
  PurgeDeadLetters: 'denied',
  SetSchedule: 'denied',
  DeleteSchedule: 'denied',
  RunSchedule: 'denied',
  Release: 'denied',
  ListSchedules: 'denied',

  CreateIndex: 'denied',
  ListIndexes: 'allowed',
  DropIndex: 'denied',
  VerifyIndex: 'denied',
};
