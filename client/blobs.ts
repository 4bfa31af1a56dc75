/**
 * Chooses between the two layouts of a blob. A byte array that fits one commit is sent as entries (blob-entries.ts),
 * which every release reads and which needs no upload. Anything else is streamed (blob-streams.ts).
 */
import { isBlob, isBytes, toObject } from '../base/realms.ts';
import {
  blobKeys,
  fitsEntries,
  isWhole,
  joinBlob,
  planDeleteBlob,
  planSetBlob,
  readBlobEntries,
  streamBlob,
} from './blob-entries.ts';
import { fetchBlob, fetchBlobStream, uploadBlob } from './blob-streams.ts';
import type { Calls } from './internal/calls.ts';
import { emptyPlan, type CommitPlan, type PlannedMutation } from './internal/commit.ts';
import { checkKey, encodeReadKey } from './internal/keys.ts';
import { heldTicket, type Placed } from './order/held-keys.ts';
import type {
  KvBlobSource,
  KvBlobStreamEntry,
  KvBytes,
  KvCallOptions,
  KvCommitError,
  KvCommitResult,
  KvEntryMaybe,
  KvKey,
  KvReadOptions,
  KvSetOptions,
} from './types.ts';

/** An error of a Node.js stream that nothing reads yet would end the process. The first read still gets the error. */
export function keepErrors(source: unknown): void {
  const stream: { on?: (event: string, listener: () => void) => void } = toObject(source);
  if (typeof stream.on === 'function') stream.on('error', () => undefined);
}

/** Implements `Kv.setBlob`. */
export async function setBlob<Result>(
  calls: Calls,
  params: {
    readonly key: KvKey;
    readonly source: KvBlobSource;
    readonly options: KvSetOptions & KvCallOptions & Placed;
  },
  commit: (mutations: readonly PlannedMutation[], placed?: KvCallOptions) => Promise<Result>,
): Promise<Result> {
  const { source, options } = params;
  if (fitsEntries(source))
    return await commit(planSetBlob(calls.codec, params.key, source, options));
  checkKey(params.key);
  const key = [...params.key];
  const { timeoutMs, signal } = options;
  const held = options[heldTicket];
  // The chunks need no order, so only the commit waits for the earlier calls on the key.
  const ticket =
    held ??
    calls.placeWrites(
      [encodeReadKey(key)],
      isBytes(source) || isBlob(source) ? 'upload' : 'stream',
    );
  const placed: KvCallOptions & Placed = { timeoutMs, signal, [heldTicket]: ticket };
  const upload = (): Promise<Result> =>
    uploadBlob(calls, { key, source, options, ticket }, (mutations) => commit(mutations, placed));
  return await (held ? upload() : calls.endingTicket(ticket, upload));
}

/** Implements `Kv.moveBlob`. */
export async function moveBlob(
  calls: Calls,
  params: { readonly from: KvKey; readonly to: KvKey; readonly options: KvCallOptions },
  commit: (plan: CommitPlan) => Promise<KvCommitResult | KvCommitError>,
): Promise<KvCommitResult | KvCommitError> {
  const { options } = params;
  checkKey(params.from);
  checkKey(params.to);
  const [from, key] = [[...params.from], [...params.to]];
  const old = await getBlobStream(calls, from, { ...options, withExpiry: true });
  if (old.versionstamp === null) return { ok: false };
  const { expireAt: ms } = old;
  const checks = [
    { key: from, versionstamp: old.versionstamp },
    { key, versionstamp: null },
  ];
  const expiry = ms ? [{ type: 'setExpiry', key, expiry: { kind: 'at', ms } } as const] : [];
  return await uploadBlob(calls, { key, source: old.value, options }, (stored) =>
    commit({ ...emptyPlan, checks, mutations: [...planDeleteBlob(from), ...stored, ...expiry] }),
  );
}

/** Implements `Kv.getBlob`. */
export async function getBlob(
  calls: Calls,
  key: KvKey,
  options: KvReadOptions,
): Promise<KvEntryMaybe<KvBytes>> {
  const entries = await readBlobEntries(calls, blobKeys(key), options);
  return isWhole(entries) ? joinBlob(key, entries) : await fetchBlob(calls, entries, key, options);
}

/** Implements `Kv.getBlobStream`. */
export async function getBlobStream(
  calls: Calls,
  key: KvKey,
  options: KvReadOptions,
): Promise<KvBlobStreamEntry> {
  const entries = await readBlobEntries(calls, blobKeys(key), options);
  return isWhole(entries)
    ? streamBlob(key, entries)
    : await fetchBlobStream(calls, entries, key, options);
}
