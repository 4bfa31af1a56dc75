/** Turns Kvorum's errors into KV Connect responses. */
import { NoLeaderError } from '../../api/index.ts';
import { statusesOf } from '../../base/error-codes.ts';
import type { ErrorCode } from '../../base/error-codes.ts';
import { KvorumError } from '../../base/errors.ts';
import { textResponse } from '../http/http-port.ts';
import type { BufferedResponse } from '../http/http-port.ts';

export const stoppingText = 'The server is temporarially unavailable, try again later.';

/** Sent with 409, which no client retries automatically. */
export const outcomeUnknownText =
  'The outcome of this write is unknown: it may have been committed, or may still be. Read before you write again.';

export function notReadyText(reason: string): string {
  return `Not ready: ${reason}. Nothing was written.`;
}

/** These replace the error's message. */
const texts: Readonly<Record<string, string>> = {
  STOPPING: stoppingText,
  NO_LEADER: 'No leader could be reached in time. Nothing was written.',
  VIEW_ENDED: 'The state being read is no longer available. Try again.',
  TOO_STALE: 'This node is still catching up.',
  OVERLOADED: 'This node is overloaded. Nothing was written.',
  DIVERGED: "This node's state has diverged from the cluster.",
} satisfies Partial<Record<ErrorCode, string>>;

/** Any other 503 is delayed, because the client retries immediately. */
const undelayed: ReadonlySet<string> = new Set<ErrorCode>([
  'STOPPING',
  'NO_LEADER',
  'VIEW_ENDED',
  'DATABASE_MOVING',
]);

/** Returns the response for an error; undefined for a bug or a disk failure, after which the node must exit. */
export function toErrorResponse(
  error: unknown,
): { readonly response: BufferedResponse; readonly isDelayed: boolean } | undefined {
  if (!(error instanceof KvorumError)) return undefined;
  const { code, outcome, message } = error;
  const status = statusesOf(code).kvConnect;
  if (status === undefined) return undefined;
  const isDelayed = status === 503 && !undelayed.has(code);
  const text = outcome === 'unknown' ? outcomeUnknownText : (texts[code] ?? message);
  const reason = error instanceof NoLeaderError ? error.obstacle : undefined;
  const body = reason === undefined ? text : notReadyText(reason);
  return { response: textResponse(status, body), isDelayed };
}
