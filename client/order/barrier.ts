/**
 * A write of unknown outcome may still arrive, and overwrite a later write. Its barrier is an empty commit under the same
 * name, and the cluster applies only the first of the two.
 */
import { isBareRefusal } from '../core/call-failures.ts';
import type { AtomicWrite } from '../core/codec/kv-codec.ts';
import { KvorumCallError } from '../core/errors.ts';
import type { CallOptions } from '../core/router.ts';
import type { Deadline } from '../internal/deadline.ts';

/**
 * The cluster's word that a write can no longer be applied. `stored`: the barrier has the name, so the write never was
 * applied. `closed`: the write has a result, or its session has gone.
 */
export type Proof = 'stored' | 'closed';

/** Sends the barrier. A rejection proves nothing. */
export type Barrier = (options: CallOptions) => Promise<Proof>;

/** Only apply produces these. Any other refusal, such as QUOTA_EXCEEDED or a proxy's 404, leaves the name free for the write. */
const closedCodes: readonly string[] = [
  'IDEMPOTENCY_KEY_REUSED',
  'SESSION_MISUSE',
  'SESSION_STALE',
  'SESSION_EXPIRED',
];

/** Takes the response to a barrier's request. */
export function proofOf(response: Promise<unknown>): Promise<Proof> {
  return response.then(
    () => 'stored',
    (error: unknown) => {
      if (error instanceof KvorumCallError && closedCodes.includes(error.code)) return 'closed';
      throw error;
    },
  );
}

/**
 * Fails with the `failure` of a write. A proxy that refuses one request, as with 413, usually passes the next. So after such a
 * refusal the barrier is sent at once, and the caller learns from the cluster that the write was not applied.
 */
export async function failWrite(
  failure: unknown,
  { after }: AtomicWrite,
  barrier: Barrier,
  deadline: Deadline,
): Promise<never> {
  // A barrier must wait for the write's predecessors; see `UnknownWrites`.
  if (!isBareRefusal(failure) || failure.code !== 'GRPC' || after?.().length) throw failure;
  const proof = await barrier(deadline.limits).catch(() => undefined);
  throw proof === 'stored' ? failure.withOutcome('not-applied') : failure;
}
