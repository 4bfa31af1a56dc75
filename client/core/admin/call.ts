import type { Method } from '../../../api/index.ts';
import { KvorumCallError } from '../errors.ts';

type MayRetry = (error: KvorumCallError) => boolean;

/** Usually an `AdminClient`. */
export type Sender = {
  call(path: string, request: Uint8Array, mayRetry: MayRetry): Promise<Uint8Array>;
};

/** These conditions outlast a call, so the caller decides when to retry. */
const persistentCodes: ReadonlySet<string> = new Set(['LEARNER_BEHIND', 'NODE_UNREACHABLE']);

const mayRetry: Readonly<Record<Method['retry'], MayRetry>> = {
  read: ({ retryable }) => retryable,
  idempotent: ({ retryable, code }) => retryable || code === 'OUTCOME_UNKNOWN',
  write: ({ retryable, outcome, code }) =>
    retryable && outcome === 'not-applied' && !persistentCodes.has(code),
};

/**
 * Calls a unary method, and retries as its row allows. After an attempt with an unknown outcome, the error `doneCode`
 * shows that the attempt succeeded.
 */
export async function call<Request, Response>(
  sender: Sender,
  method: Method<Request, Response>,
  request: NoInfer<Request>,
  doneCode?: string,
): Promise<Response> {
  let unknown: KvorumCallError | undefined;
  const response = await sender
    .call(method.path, method.request.encode(request).finish(), (error) => {
      if (error.outcome === 'unknown' && method.retry !== 'read') unknown ??= error;
      return mayRetry[method.retry](error);
    })
    .catch((error: unknown) => {
      if (unknown === undefined) throw error;
      if (error instanceof KvorumCallError && error.code === doneCode) return new Uint8Array();
      // Its outcome is unknown too, and it names the groups to wait for.
      if (error instanceof KvorumCallError && error.code === 'GROUP_UNAVAILABLE') throw error;
      // A later refusal does not disprove an earlier attempt.
      throw unknown;
    });
  return method.response.decode(response);
}
