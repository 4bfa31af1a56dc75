/**
 * The idempotency key of an undo's commit says what that commit takes back. The log keeps the key, so a repeated undo can
 * tell its earlier work from a program's later write of the same value.
 */
import { randomUUID } from 'node:crypto';

export type Mark = {
  /** The commit's keys are as they were just before the commit with this versionstamp. */
  readonly before: string;
  /** False if the keys only share the commit for speed. */
  readonly isTied: boolean;
};

export function encodeMark({ before, isTied }: Mark): Uint8Array {
  return Buffer.from(`kvorum.undo ${before} ${isTied ? 'tied' : 'loose'} ${randomUUID()}`);
}

export function decodeMark(idempotencyKey: Uint8Array): Mark | undefined {
  const text = Buffer.from(idempotencyKey).toString('latin1');
  const [, before, kind] = /^kvorum\.undo ([\da-f]{20}) (tied|loose) /.exec(text) ?? [];
  return before === undefined ? undefined : { before, isTied: kind === 'tied' };
}
