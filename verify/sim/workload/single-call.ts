/** One call to one node, without retries. The oracle learns its outcome from the log. */
import type { Method } from '../../../api/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { KvorumError } from '../../../base/errors.ts';
import type { Cluster } from '../cluster.ts';
import type { NodeProcess } from '../node/node-process.ts';
import type { Host } from '../world/host.ts';
import { asCallError, failure } from './client-channel.ts';

/** The request's deadline, and how much longer the caller waits. */
const timeoutMsDefault = 1500;
const graceMs = 500;

export type NodeCall = (process: NodeProcess, deadline: MonotonicMs) => Promise<Uint8Array>;

/** Rejects with `KvorumCallError`. */
export async function callOnce(
  host: Host,
  cluster: Cluster,
  call: NodeCall,
  timeoutMs = timeoutMsDefault,
): Promise<Uint8Array> {
  const { scheduler, network } = cluster;
  return await new Promise((resolve, reject) => {
    const unknown = failure(host, 'OUTCOME_UNKNOWN', { retryable: false, outcome: 'unknown' });
    scheduler.after(timeoutMs + graceMs, () => reject(unknown));
    scheduler.after(network.delay(), () => {
      const process = host.isAlive ? cluster.processOn(host.number) : undefined;
      if (process === undefined) {
        reject(failure(host, 'UNAVAILABLE', { retryable: true, outcome: 'not-applied' }));
        return;
      }
      host.enter(0, () => {
        if (process.isClosing) return;
        const deadline = asMonotonicMs(host.clock.monotonic() + timeoutMs);
        call(process, deadline).then(
          (response) => scheduler.after(network.delay(), () => resolve(response)),
          (error: unknown) => reject(asCallError(host, error)),
        );
      });
    });
  });
}

/** Like `callOnce`, for a unary method. */
export async function callMethod<Request, Response>(
  {
    host,
    cluster,
    database,
  }: { readonly host: Host; readonly cluster: Cluster; readonly database?: number },
  method: Method<Request, Response>,
  request: NoInfer<Request>,
): Promise<Response> {
  const bytes = method.request.encode(request).finish();
  return method.response.decode(
    await callOnce(host, cluster, (node, deadline) =>
      node.serve(method.path, bytes, deadline, database),
    ),
  );
}

export function ignoreCallError(error: unknown): void {
  if (!(error instanceof KvorumError)) throw error;
}
