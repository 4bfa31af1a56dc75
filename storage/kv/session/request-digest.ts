/**
 * A 64-bit digest of a request. A session stores it with the result, to detect a sequence number that is reused for a
 * different request. It excludes the origin, `ackedUpTo`, verdicts and predecessors, which may differ between retries.
 */
import { addExpiry } from '../mutations/mutation-fields.ts';
import { mutationOf } from '../mutations/mutations.ts';
import type { AtomicCommand } from '../model/command.ts';
import { encodingNumber, type Enqueue } from '../../../api/model/index.ts';
import type { DigestLanes } from '../digest.ts';
import { Digest } from '../digest.ts';
import type { ValueChecksums } from '../memtable/value-checksums.ts';
import { isLarge } from '../model/record.ts';
import { isCountCheck } from '../model/checked-range.ts';

/** Digests are stored, so these numbers must never change. */
const enqueueNumber = 30;
const deliveredEnqueueNumber = 60;
const acknowledgementNumber = 61;
const orderingKeyNumber = 62;
const returnsValuesNumber = 80;
const separateNumber = 81;

/** With `checksums`, a large value that is set counts only with its length and checksum. */
export function digestRequest(
  {
    database,
    checks,
    mutations,
    enqueues = [],
    acknowledgements = [],
    returnsValues,
    areSeparate,
  }: AtomicCommand,
  checksums?: ValueChecksums,
): DigestLanes {
  const digest = new Digest();
  digest.addWord(database);
  digest.addWord(checks.length);
  for (const { key, versionstamp, range } of checks) {
    digest.addBytes(key);
    if (versionstamp === undefined) digest.addText(undefined);
    else digest.addBytes(versionstamp);
    if (range === undefined) continue;
    digest.addBytes(range.start);
    digest.addBytes(range.end);
    digest.addBytes(range.digest);
    if (range.untouchedSince !== undefined) digest.addBytes(range.untouchedSince);
    if (isCountCheck(range)) digest.addText(`${range.count}${range.atLeast === true ? '+' : ''}`);
  }
  for (const mutation of mutations) {
    const definition = mutationOf(mutation);
    digest.addWord(definition.digestTag);
    digest.addBytes(mutation.key);
    if (checksums !== undefined && mutation.kind === 'set' && isLarge(mutation.value)) {
      const { bytes, encoding } = mutation.value;
      digest.addWord(encodingNumber(encoding));
      digest.addWord(bytes.length);
      digest.addWord(checksums.of(bytes));
      addExpiry(digest, mutation.expiry);
    } else definition.digest(mutation, digest);
  }
  for (const enqueue of enqueues) addEnqueue(digest, enqueue);
  for (const delivery of acknowledgements) {
    digest.addWord(acknowledgementNumber);
    digest.addBytes(delivery);
  }
  if (returnsValues === true) digest.addWord(returnsValuesNumber);
  if (areSeparate === true) digest.addWord(separateNumber);
  return digest.finish();
}

export function isSame(left: DigestLanes, right: DigestLanes): boolean {
  return left.high === right.high && left.low === right.low;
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
  if (enqueue.orderingKey !== undefined) {
    digest.addWord(orderingKeyNumber);
    digest.addBytes(Buffer.from(enqueue.orderingKey));
  }
  digest.addWord(deliveredEnqueueNumber);
  digest.addNumber(delayMs);
  digest.addText(topic);
  digest.addText(deduplication === undefined ? undefined : 'deduplication');
  if (deduplication === undefined) return;
  digest.addBytes(deduplication.key);
  digest.addNumber(deduplication.windowMs);
}
