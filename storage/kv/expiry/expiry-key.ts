/**
 * Keys of the expiry index. They sort by deadline, then by commit.
 *
 *     +---+----------+--------------+----------+----------+
 *     | e | deadline | versionstamp | database | user key |
 *     |   | 8        | 10           | 4        |          |
 *     +---+----------+--------------+----------+----------+
 *
 * For an idempotency record, the database is `ffffffff`, and its key without the first byte follows. So the sweep gives
 * all of them together one database's share.
 */
import { isCount } from '../../../base/brand.ts';
import { CorruptionError } from '../../errors.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  bytesOfText,
  expiryPrefix,
  idempotencyPrefix,
  textOfBytes,
  textOfWord,
  userDataKey,
} from '../model/keyspace.ts';
import { formatVersionstamp, versionstampBytes } from '../../../api/model/index.ts';

const deadlineStart = expiryPrefix.length;
const stampStart = deadlineStart + 8;
const userStart = stampStart + versionstampBytes;
const noSlot = textOfWord(0xff_ff_ff_ff);

/** The record that an index key refers to. */
export type ExpiryTarget = {
  readonly dataKey: KeyText;
  readonly expiresAt: number;
  /** 20 hex digits. */
  readonly versionstamp: string;
};

/** `expiresAt` must be a safe integer. */
export function expiryKey({ dataKey, expiresAt, versionstamp }: ExpiryTarget): KeyText {
  const high = textOfWord(Math.floor(expiresAt / 0x1_0000_0000));
  const stamp = Buffer.from(versionstamp, 'hex').toString('latin1');
  const marker = dataKey.startsWith(idempotencyPrefix) ? noSlot : '';
  return expiryPrefix + high + textOfWord(expiresAt) + stamp + marker + dataKey.slice(1);
}

/** Throws `CorruptionError` if the key is malformed. */
export function decodeExpiryKey(key: KeyText): ExpiryTarget {
  const expiresAt = deadlineOfExpiryKey(key);
  if (key.length <= userStart + 4) throw malformed();
  const versionstamp = formatVersionstamp(bytesOfText(key.slice(stampStart, userStart)));
  const dataKey = isOfIdempotencyRecord(key)
    ? idempotencyPrefix + key.slice(userStart + noSlot.length)
    : userDataKey(key.slice(userStart));
  return { dataKey, expiresAt, versionstamp };
}

export function isOfIdempotencyRecord(key: KeyText): boolean {
  return key.startsWith(noSlot, userStart);
}

/** Throws `CorruptionError` if the key is malformed. */
export function deadlineOfExpiryKey(key: KeyText): number {
  let deadline = 0;
  for (let at = deadlineStart; at < stampStart; at += 1) {
    deadline = deadline * 256 + key.charCodeAt(at);
  }
  if (!key.startsWith(expiryPrefix) || !isCount(deadline)) throw malformed();
  return deadline;
}

/** Returns the prefix shared by keys with the same deadline and commit. */
export function groupOfExpiryKey(key: KeyText): string {
  return key.slice(0, userStart);
}

/** Returns the four characters that number the database. */
export function slotOfExpiryKey(key: KeyText): string {
  return key.slice(userStart, userStart + 4);
}

/** Returns the key as commands carry it: without the key space byte. */
export function wireOfExpiryKey(key: KeyText): Uint8Array {
  return bytesOfText(key.slice(expiryPrefix.length));
}

export function expiryKeyOfWire(bytes: Uint8Array): KeyText {
  return expiryPrefix + textOfBytes(bytes);
}

function malformed(): CorruptionError {
  return new CorruptionError('a key of the expiry index is malformed');
}
