/** Writes entries. Each write checks the versionstamp that the user saw, so repeating one is always safe. */
import { hexOf } from '../../../../base/byte-arrays.ts';
import { KvorumCallError } from '../../../../client/core/index.ts';
import type { KvorumClient } from '../../../../client/core/index.ts';
import { encodeKey, inlineBlob, inlineChunkKeys } from '../../../../api/model/index.ts';
import type { Expiry, KeyPart, Mutation } from '../../../../api/model/index.ts';
import { ApiError, invalidRequest } from '../errors.ts';
import { findBlob, findBlobReason, readEntries } from './entries.ts';
import type { BlobHeader, Stored } from './entries.ts';
import { append, partsOf, pathOf, readKey } from './keys.ts';
import type { ExpiryChange, Saved, SaveRequest } from './types.ts';
import { readSource } from './value-source.ts';

type Current = { readonly stored: Stored | undefined; readonly blob: BlobHeader | undefined };

export async function saveEntry(
  kv: KvorumClient,
  request: SaveRequest,
  nowMs: number,
): Promise<Saved> {
  const key = readKey(request.key);
  const edited = request.text === undefined ? undefined : readSource(request.text);
  const { stored, blob } = await readCurrent(kv, key, request.versionstamp);
  const chosen = resolveExpiry(request.expiry, stored, nowMs);
  const expiry = chosen && { expiry: chosen };
  const value = edited ?? stored?.value;
  if (value === undefined) throw invalidRequest('a new entry needs a value');
  const refusal = findBlobReason(key, blob);
  let mutations: readonly Mutation[];
  if (blob !== undefined && edited === undefined) {
    mutations = keysOf(key, blob).map((each) => ({ kind: 'setExpiry', key: each, ...expiry }));
  } else if (refusal === undefined) {
    mutations = [{ kind: 'set', key, value, ...expiry }];
  } else {
    throw invalidRequest(refusal);
  }
  return { key: pathOf(key), versionstamp: await commit(kv, [{ key, stored }], mutations) };
}

/** Deletes all of them, or none. */
export async function deleteEntries(
  kv: KvorumClient,
  requests: readonly { readonly key: string; readonly versionstamp: string }[],
): Promise<void> {
  const entries = await Promise.all(
    requests.map(async (request) => {
      const key = readKey(request.key);
      return { key, ...(await readCurrent(kv, key, request.versionstamp)) };
    }),
  );
  const paths = new Set(entries.map(({ key }) => pathOf(key)));
  for (const { key } of entries) {
    const owner = ownerOfParts(partsOf(key).slice(0, -1));
    if (!paths.has(pathOf(encodeKey(owner)))) await requireNoBlobAt(kv, owner);
  }
  const keys = entries.flatMap(({ key, blob }) => keysOf(key, blob));
  await commit(
    kv,
    entries,
    keys.map((key) => ({ kind: 'delete', key })),
  );
}

/** As in a list, the entry at `prefix` is not under it, and stays. */
export async function deleteFolder(kv: KvorumClient, prefix: Uint8Array): Promise<void> {
  const parts = prefix.length === 0 ? [] : partsOf(prefix);
  await requireNoBlobAt(kv, parts);
  await requireNoBlobAt(kv, ownerOfParts(parts));
  const range = { key: append(prefix, 0), end: append(prefix, 0xff) };
  await kv.atomic({ checks: [], mutations: [{ kind: 'deleteRange', ...range }] });
}

/** Returns the key of the inline blob whose parts would lie under `prefix`, or else no key. */
function ownerOfParts(prefix: readonly KeyPart[]): readonly KeyPart[] {
  return prefix.at(-1) === inlineBlob.chunkPart ? prefix.slice(0, -1) : [];
}

/** An inline blob keeps its content in keys under its own, so deleting those would damage it. */
async function requireNoBlobAt(kv: KvorumClient, parts: readonly KeyPart[]): Promise<void> {
  if (parts.length === 0) return;
  const key = encodeKey(parts);
  if ((await readWithBlob(kv, key)).blob?.layout !== 'inline') return;
  throw invalidRequest(`this would damage the blob at ${pathOf(key)}; delete that entry first`);
}

async function readCurrent(
  kv: KvorumClient,
  key: Uint8Array,
  expected: string | null,
): Promise<Current> {
  const { stored, blob } = await readWithBlob(kv, key);
  if ((stored ? hexOf(stored.versionstamp) : null) !== expected) throw conflict(expected === null);
  return { stored, blob };
}

async function readWithBlob(kv: KvorumClient, key: Uint8Array): Promise<Current> {
  try {
    const [stored] = await readEntries(kv, [key]);
    return { stored, blob: stored && (await findBlob(kv, stored)) };
  } catch (error) {
    // Nothing has been written yet.
    throw error instanceof KvorumCallError ? error.withOutcome('not-applied') : error;
  }
}

function resolveExpiry(
  change: ExpiryChange,
  stored: Stored | undefined,
  nowMs: number,
): Expiry | undefined {
  if (change.kind === 'at' && change.ms <= nowMs) {
    throw invalidRequest('the expiry is in the past, so the entry would be deleted at once');
  }
  if ('ms' in change) return change;
  const ms = change.kind === 'never' ? undefined : stored?.expireAtMs;
  return typeof ms === 'number' ? { kind: 'at', ms } : undefined;
}

/** An inline blob is readable only if one commit wrote its header and all its chunks. */
function keysOf(key: Uint8Array, blob: BlobHeader | undefined): readonly Uint8Array[] {
  if (blob?.layout !== 'inline') return [key];
  return [key, ...inlineChunkKeys(key).slice(0, Math.ceil(blob.bytes / inlineBlob.chunkBytes))];
}

async function commit(
  kv: KvorumClient,
  entries: readonly { readonly key: Uint8Array; readonly stored: Stored | undefined }[],
  mutations: readonly Mutation[],
): Promise<string> {
  const checks = entries.map(({ key, stored }) => ({ key, versionstamp: stored?.versionstamp }));
  const outcome = await kv.atomic({ checks, mutations });
  if (outcome.kind === 'committed') return hexOf(outcome.versionstamp);
  throw conflict(entries.every(({ stored }) => stored === undefined));
}

function conflict(isNew: boolean): ApiError {
  const problem = isNew ? 'the key already has an entry' : 'the entry has changed meanwhile';
  return new ApiError(409, 'CHECK_FAILED', `${problem}, so nothing was written`);
}
