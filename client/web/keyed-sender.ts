import { microtask } from '../../base/real-time.ts';
import { isSameUser } from '../core/token-claims.ts';
import { bytesOfWrite } from '../internal/call-sizes.ts';
import type { Calls } from '../internal/calls.ts';
import { GetBatcher } from '../internal/get-batcher.ts';
import { Pacer } from '../internal/pacer.ts';
import type { Sender } from '../internal/sender.ts';
import { WriteBatcher } from '../internal/write-batcher.ts';
import { failWrite, proofOf, type Barrier } from '../order/barrier.ts';
import { unordered } from '../order/held-keys.ts';

function randomKey(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(16));
}

type KeyedOptions = {
  readonly newKey?: () => Uint8Array;
  /** Whether the gets, and the sets or deletes, of one tick share a request. Default: true. */
  readonly batches?: boolean;
};

/** Gives each commit a random idempotency key, so that it needs no session. */
export function keyedSender(
  calls: Calls,
  { newKey = randomKey, batches = true }: KeyedOptions = {},
): Sender {
  const { client } = calls;
  const commit: Sender['commit'] = (write, deadline, send) => {
    const key = newKey();
    const token = client.tokens?.latest;
    const barrier: Barrier = async (options) => {
      const proof = await proofOf(client.atomicOnce({ checks: [], mutations: [] }, key, options));
      // Another user has other keys, so the write may have a result although this barrier is stored.
      return isSameUser(token, client.tokens?.latest) ? proof : 'closed';
    };
    return send({ idempotencyKey: key }, barrier, () =>
      client
        .atomicOnce(write, key, deadline.limits)
        .catch((error: unknown) => failWrite(error, write, barrier, deadline)),
    );
  };
  // A batch or a queue would belong to one request of workerd.
  if (calls.isolatesRequests) return { commit };
  const pacer = new Pacer(calls.clock);
  const defer = batches ? microtask : undefined;
  return {
    gets: defer && new GetBatcher((keys) => calls.reads.get(keys, unordered), defer),
    writes: new WriteBatcher(calls, defer),
    commit(write, deadline, send) {
      const start = (): ReturnType<typeof commit> => commit(write, deadline, send);
      return write.after ? pacer.run(deadline, () => bytesOfWrite(write), start) : start();
    },
  };
}
