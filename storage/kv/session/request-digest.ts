/**
 * A 64-bit digest of a request. A session stores it with the result, to detect a sequence number that is reused for a
 * different request. It excludes the origin and `ackedUpTo`, which differ between retries.
 */
import { assertNever } from '../../../base/invariant.ts';
import type { AtomicCommand, Enqueue, Expiry, Mutation, Value } from '../model/command.ts';
import type { DigestLanes } from '../digest.ts';
import { Digest } from '../digest.ts';
import { encodingNumber } from '../model/record.ts';

/** Digests are stored, so these numbers must never change. */
const mutationNumbers = {
  set: 1,
  delete: 2,
  sum: 3,
  max: 4,
  min: 5,
  setVersionstampedKey: 9,
  deleteRange: 100,
  setExpiry: 101,
  setBlob: 102,
} as const satisfies Record<Mutation['kind'], number>;
const enqueueNumber = 30;
const deliveredEnqueueNumber = 60;
const acknowledgementNumber = 61;
const returnsValuesNumber = 80;
const separateNumber = 81;

export function digestRequest({
  database,
  checks,
  mutations,
  enqueues = [],
  acknowledgements = [],
  returnsValues,
  areSeparate,
}: AtomicCommand): DigestLanes {
  const digest = new Digest();
  digest.addWord(database);
  digest.addWord(checks.length);
  for (const { key, versionstamp } of checks) {
    digest.addBytes(key);
    if (versionstamp === undefined) digest.addText(undefined);
    else digest.addBytes(versionstamp);
  }
  for (const mutation of mutations) addMutation(digest, mutation);
  for (const enqueue of enqueues) addEnqueue(digest, enqueue);
  for (const delivery of acknowledgements) {
    digest.addWord(acknowledgementNumber);
    digest.addBytes(delivery);
  }
  if (returnsValues === true) digest.addWord(returnsValuesNumber);
  if (areSeparate === true) digest.addWord(separateNumber);
  return digest.finish();
}

function addMutation(digest: Digest, mutation: Mutation): void {
  digest.addWord(mutationNumbers[mutation.kind]);
  digest.addBytes(mutation.key);
  switch (mutation.kind) {
    case 'delete':
      return;
    case 'sum':
      addValue(digest, mutation.value);
      digest.addBytes(mutation.min);
      digest.addBytes(mutation.max);
      digest.addWord(mutation.clamp ? 1 : 0);
      return;
    case 'set':
    case 'setVersionstampedKey':
      addValue(digest, mutation.value);
      if (mutation.expiry !== undefined) addExpiry(digest, mutation.expiry);
      return;
    case 'min':
    case 'max':
      addValue(digest, mutation.value);
      return;
    case 'deleteRange':
      digest.addBytes(mutation.end);
      return;
    case 'setBlob':
      digest.addNumber(mutation.blob);
      digest.addNumber(mutation.bytes);
      if (mutation.expiry !== undefined) addExpiry(digest, mutation.expiry);
      return;
    case 'setExpiry':
      if (mutation.expiry !== undefined) addExpiry(digest, mutation.expiry);
      return;
    default:
      assertNever(mutation);
  }
}

/** Not called for a set without expiry, so that stored digests stay valid. */
function addExpiry(digest: Digest, { kind, ms }: Expiry): void {
  digest.addText(kind);
  digest.addNumber(ms);
}

/** Starts with a tag that no mutation has. Requests without enqueues add nothing, so stored digests stay valid. */
function addEnqueue(digest: Digest, enqueue: Enqueue): void {
  digest.addWord(enqueueNumber);
  digest.addBytes(enqueue.payload);
  digest.addNumber(enqueue.deadlineMs);
  digest.addWord(enqueue.keysIfUndelivered.length);
  for (const key of enqueue.keysIfUndelivered) digest.addBytes(key);
  digest.addWord(enqueue.backoffMs.length);
  for (const intervalMs of enqueue.backoffMs) digest.addWord(intervalMs);
  const { delayMs, topic = '', deduplication } = enqueue;
  if (delayMs === undefined) return;
  digest.addWord(deliveredEnqueueNumber);
  digest.addNumber(delayMs);
  digest.addText(topic);
  digest.addText(deduplication === undefined ? undefined : 'deduplication');
  if (deduplication === undefined) return;
  digest.addBytes(deduplication.key);
  digest.addNumber(deduplication.windowMs);
}

function addValue(digest: Digest, { bytes, encoding }: Value): void {
  digest.addWord(encodingNumber(encoding));
  digest.addBytes(bytes);
}
