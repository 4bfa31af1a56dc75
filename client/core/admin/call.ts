import type { Method } from '../../../api/index.ts';
import type { KvorumCallError } from '../errors.ts';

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

/** Calls a unary method, and retries as its row allows. Failures with an unknown outcome are added to `unknowns`. */
export async function call<Request, Response>(
  sender: Sender,
  method: Method<Request, Response>,
  request: NoInfer<Request>,
  unknowns?: KvorumCallError[],
): Promise<Response> {
  const bytes = method.request.encode(request).finish();
  const response = await sender.call(method.path, bytes, (error) => {
    if (error.outcome === 'unknown') unknowns?.push(error);
    return mayRetry[method.retry](error);
  });
  return method.response.decode(response);
}
