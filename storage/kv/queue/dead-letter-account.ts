/**
 * Bounds the bytes of a queue's dead letters, and counts the dead letters that nobody retried or purged. The account is
 * part of the queue's summary. Changing a number here changes the log format (N-6).
 */
import { deadLetterBytesMax } from '../../../api/model/index.ts';
import { decodeNumber, malformed } from './queued-message.ts';

/** Bounds their number too, because a client that lists or retries all dead letters holds them in memory. */
const letterBytesMin = 1024;

export type DeadLetterAccount = {
  /** Dead letters with a lower number were stored before the account began, and are not in `bytes`. */
  readonly firstNumber: number;
  /** The sum of `sizeOf`. */
  readonly bytes: number;
  /** The dead letters that were dropped at the limit on their size or age. */
  readonly dropped: number;
  /** Log time in Unix ms, or 0. */
  readonly droppedAt: number;
};

export function openAccount(firstNumber: number): DeadLetterAccount {
  return { firstNumber, bytes: 0, dropped: 0, droppedAt: 0 };
}

export function sizeOf(key: string, record: string): number {
  return Math.max(letterBytesMin, key.length + record.length);
}

export function hasRoomFor(account: DeadLetterAccount, bytes: number): boolean {
  return account.bytes + bytes <= deadLetterBytesMax;
}

/** `bytes` is negative for a dead letter that is removed. Clamps at 0, because a salvage may have replaced the summary. */
export function withBytes(
  account: DeadLetterAccount,
  number: number,
  bytes: number,
): DeadLetterAccount {
  if (number < account.firstNumber) return account;
  return { ...account, bytes: Math.max(0, account.bytes + bytes) };
}

export function withDrop(account: DeadLetterAccount, now: number): DeadLetterAccount {
  return { ...account, dropped: account.dropped + 1, droppedAt: now };
}

export function encodeAccount(account: DeadLetterAccount): string {
  return `${account.firstNumber},${account.bytes},${account.dropped},${account.droppedAt}`;
}

/** Throws `CorruptionError` on malformed input. */
export function decodeAccount(text: string): DeadLetterAccount {
  const fields = text.split(',').map(decodeNumber);
  if (fields.length !== 4) throw malformed();
  const [firstNumber = 0, bytes = 0, dropped = 0, droppedAt = 0] = fields;
  return { firstNumber, bytes, dropped, droppedAt };
}
